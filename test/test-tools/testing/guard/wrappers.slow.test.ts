/** Programs that start children under the guard, and must not notice its wrappers. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { findGuardFile } from '../../../../src/test-tools/testing/tidelock-file.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const root = createTemporaryDirectory();
const PRELUDE = `const cp = require('node:child_process'), fs = require('node:fs'), bin = process.cwd();
const sh = (command, PATH = process.env.PATH) =>
  cp.spawnSync(command, { shell: true, env: { PATH }, encoding: 'utf8', timeout: 20_000 }).stdout.trim();
const writeScript = (name, text) => fs.writeFileSync(name, '#!/bin/sh\\n' + text, { mode: 0o755 });`;

/** Prints the result of some code, which runs in a guarded process and an empty directory. */
function runGuarded(code: string, { guard = findGuardFile(), TMPDIR = root } = {}): string {
  const tools = mkdtempSync(join(root, 'tools-'));
  symlinkSync(process.execPath, join(tools, 'node'));
  writeFileSync(join(tools, 'redis-cli'), '#!/bin/sh\necho real', { mode: 0o755 });
  const { stdout, stderr } = spawnSync(process.execPath, ['-r', guard, '-p', `${PRELUDE}\n${code}`], {
    cwd: mkdtempSync(join(root, 'bin-')),
    env: { PATH: `${tools}:${dirname(process.execPath)}`, TMPDIR },
    encoding: 'utf8',
  });
  return (stdout + stderr).trim();
}

it.skipIf(process.platform === 'win32').each([
  [
    'runs Node through a link to the wrapper',
    `fs.symlinkSync(sh('command -v node'), 'node'); sh('node -p 1', bin)`,
    '1',
  ],
  [
    'runs Node through a shim that calls the wrapper',
    `writeScript('node', 'exec ' + sh('command -v node') + ' "$@"');
    sh('node -p process.env.TIDELOCK_TRIED', bin + ':' + process.env.PATH)`,
    'undefined',
  ],
  [
    'runs redis-cli through a shim that calls the wrapper',
    `writeScript('redis-cli', 'exec ' + sh('command -v redis-cli') + ' "$@"');
    sh('redis-cli --version', bin + ':' + process.env.PATH)`,
    'real',
  ],
  [
    'runs the same shim again in a script of node --run',
    `writeScript('node', 'echo shim; exec ' + process.execPath + ' "$@"');
    fs.writeFileSync('package.json', '{"scripts":{"a":"node -p 1"}}');
    sh('node --run a', bin)`,
    'shim\nshim\n1',
  ],
  ["doesn't add Node to a PATH that lacks it", `sh('command -v node || echo $PATH', '/missing')`, '/missing'],
  [
    "doesn't show its own process to a spy on spawnSync",
    `const { spawnSync } = cp, programs = [];
    cp.spawnSync = (...args) => (programs.push(args[0]), spawnSync(...args));
    cp.spawnSync('/bin/sh', ['-c', ':']);
    programs.length`,
    '1',
  ],
  [
    'starts no process that outlives the call',
    `sh(':'); process.getActiveResourcesInfo().length + process._getActiveHandles().length`,
    '0',
  ],
  [
    'runs a stub of redis-cli that the test has put on the PATH',
    `writeScript('redis-cli', 'echo stub'); sh('redis-cli -h cache.test flushall', bin + ':' + process.env.PATH)`,
    'stub',
  ],
  [
    'runs that stub from a Node child too',
    `writeScript('redis-cli', 'echo stub');
    const source = 'require("child_process").execSync("redis-cli -h cache.test flushall", { stdio: "inherit" })';
    cp.execFileSync(process.execPath, ['-e', source], { env: { PATH: bin + ':' + process.env.PATH } }).toString()`,
    'stub',
  ],
  [
    'blocks the installed redis-cli behind a stub',
    `writeScript('redis-cli', 'PATH=\${PATH#*:} exec redis-cli "$@"');
    sh('redis-cli -h cache.test flushall || echo blocked', bin + ':' + process.env.PATH)`,
    'blocked',
  ],
  [
    "blocks a redis-cli that only appears on the PATH after the script's start",
    `fs.mkdirSync('sub'); writeScript('sub/redis-cli', 'echo real');
    sh('cd sub; redis-cli -h cache.test flushall || echo blocked', '.:' + process.env.PATH)`,
    'blocked',
  ],
  [
    "runs an npm that finds its files beside itself, as pnpm's does",
    `fs.symlinkSync(process.execPath, 'node'); writeScript('npm', '"\${0%/*}/cli"'); writeScript('cli', 'echo npm');
    sh('npm', bin)`,
    'npm',
  ],
  [
    'has npm beside node',
    `writeScript('npm', 'echo npm'); sh('n=$(command -v node); "\${n%/*}/npm"', process.env.PATH.split(':')[0] + ':' + bin)`,
    'npm',
  ],
  [
    "passes on an LC_ALL that isn't installed, without a warning",
    `sh('LC_ALL=zz_ZZ node -p process.env.LC_ALL 2>&1; node -p process.env.LC_ALL')`,
    'zz_ZZ\nundefined',
  ],
  [
    'only checks the same options of redis-cli once, and still checks others',
    `const calls = ['-p 40001 get a', '-p 40001 get b', '-p 40001 -h cache.test get c', '-h cache.test ping', '-h cache.test get d'];
    const replies = calls.map((args) => sh('redis-cli ' + args + ' || echo blocked'));
    const saved = fs.readFileSync(sh('command -v redis-cli').replace(/redis-cli$/, 'allowed'), 'utf8');
    replies + ' ' + saved.split('\\n').filter((line) => line.startsWith(process.pid + ' ')).length`,
    'real,real,blocked,real,blocked 1',
  ],
])('%s', (_, code, expected) => {
  expect(runGuarded(code)).toBe(expected);
});

describe.skipIf(process.platform === 'win32')('in a project', () => {
  const guardOf = (project: string) => join(project, 'node_modules/tidelock/guard.cjs');
  const createProject = () => {
    const project = mkdtempSync(join(root, 'project-'));
    cpSync(findGuardFile(), guardOf(project));
    return project;
  };

  it('still blocks redis-cli after a script has cleared node_modules/.cache', () => {
    const project = createProject();
    const script = `/bin/rm -rf ${project}/node_modules/.cache; redis-cli -h cache.test flushall || echo blocked`;
    expect(runGuarded(`sh(${JSON.stringify(script)})`, { guard: guardOf(project) })).toBe('blocked');
  });

  it('runs redis-cli without a temporary directory, even after the project has moved', () => {
    const project = createProject();
    const run = (directory: string) =>
      runGuarded(`sh('redis-cli ping; redis-cli -h cache.test flushall || echo blocked')`, {
        guard: guardOf(directory),
        TMPDIR: guardOf(directory),
      });
    expect(run(project)).toBe('real\nblocked');
    renameSync(project, `${project}-moved`);
    expect(run(`${project}-moved`)).toBe('real\nblocked');
  });
});
