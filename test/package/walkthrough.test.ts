/** Follows each page of the manual as a reader would, in a directory of its own, with the installed package. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { transformSync } from 'esbuild';
import { expect, it } from 'vitest';
import { readGuides } from '../support/docs/page.ts';
import { parseSteps, type ShellStep, type Step } from '../support/docs/walkthrough.ts';
import { sampleCases } from '../support/effort.ts';
import { ROOT, readProjectFile } from '../support/project-files.ts';
import { APP, tool } from './run.ts';

/** Packages that only the recipes use. They are linked from the checkout, which is faster than installing them. */
const LINKED = [
  '@electric-sql/pglite',
  '@nestjs/common',
  '@nestjs/schedule',
  '@nestjs/testing',
  '@upstash/ratelimit',
  '@upstash/redis',
  'bullmq',
  'connect-redis',
  'express',
  'express-session',
  'rate-limiter-flexible',
];
/** Like redis-cli, `tidelock eval` prints the type of a reply only in a terminal. */
const REPLY_TYPE = /^\((error|integer)\) /;
const TIMEOUT_MS = 100_000;

const walkthroughs = [...readGuides()]
  .map(([page, text]) => ({ page, steps: parseSteps(text) }))
  .filter(({ steps }) => steps.some(({ kind }) => kind !== 'file'));

/** These recipes need MongoDB, Next.js or a whole service, so other tests run their samples. */
const RUN_ELSEWHERE = {
  'docs/recipes/checkout.md': 'test/docs/recipes/checkout.slow.test.ts',
  'docs/recipes/mongodb.md': 'test/docs/recipes/mongodb.slow.test.ts',
  'docs/recipes/nextjs.md': 'test/soak/hosts/nextjs.ts',
  'docs/recipes/shutdown.md': 'test/docs/recipes/recipes.slow.test.ts',
};

it.each(Object.entries(RUN_ELSEWHERE))('%s is read by %s', (page, test) => {
  expect(readProjectFile(test)).toContain(page);
});

it('the walkthrough tests cover the README, every quick start and every recipe with code', () => {
  const expected = [...readGuides().keys()].filter(
    (page) => /^README|quick-start|recipes\/(?!ci)/.test(page) && !(page in RUN_ELSEWHERE),
  );
  expect(walkthroughs.map(({ page }) => page)).toEqual(expect.arrayContaining(expected));
});

const isEntryPage = ({ page }: { page: string }) => /^README|quick-start/.test(page);
const otherPages = walkthroughs.filter((each) => !isEntryPage(each));

it.each([...walkthroughs.filter(isEntryPage), ...sampleCases(otherPages, 5)])(
  'the steps in $page run, print the documented output and exit',
  ({ page, steps }) => {
    const directory = createProject(page);
    let output = '';
    for (const step of steps) {
      if (step.kind !== 'output') output = runStep(step, directory);
      else for (const line of step.lines) expect(output).toContain(line.replace(REPLY_TYPE, ''));
    }
  },
);

function createProject(page: string): string {
  // Hidden, so that the test runners of other tests don't collect its files.
  const directory = join(APP, '.manual', page.replace(/\W/g, '-'));
  for (const name of LINKED) {
    const link = join(directory, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(join(ROOT, 'node_modules', name), link, 'junction');
  }
  writeFileSync(join(directory, 'package.json'), '{ "private": true }');
  return directory;
}

/** Performs a step, and returns what it printed. Samples reach an embedded server, whatever address they name. */
function runStep(step: Exclude<Step, { kind: 'output' }>, directory: string): string {
  const save = (name: string, text: string): void => {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  };
  switch (step.kind) {
    case 'file':
      save(step.name, step.text);
      return '';
    case 'shell':
      return runShell(step, directory);
    case 'test':
      save('sample.config.mjs', "export default { test: { setupFiles: ['tidelock/register'] } };");
      save('sample.test.ts', step.text);
      return runNode(
        directory,
        tool('vitest/vitest.mjs'),
        'run',
        '-c',
        'sample.config.mjs',
        'sample.test.ts',
      );
    case 'program': {
      const { program, launcher } = prepareProgram(step.text);
      save('sample.mjs', transformSync(program, { loader: 'ts', target: 'node26' }).code);
      const output = runNode(directory, ...launcher, 'sample.mjs');
      expect(output.split('\n').slice(0, -1)).toEqual(step.prints);
      return output;
    }
  }
}

/**
 * Gives a program a server, and returns the arguments for Node. Unless it uses tidelock's own servers, it connects over
 * TCP, so a sample that doesn't close its clients times out here, as it would hang for the reader.
 */
function prepareProgram(text: string): { readonly program: string; readonly launcher: readonly string[] } {
  if (/from 'tidelock\/(register|ioredis)'/.test(text))
    return { program: text, launcher: ['--import', 'tidelock/register'] };
  if (text.includes("from 'tidelock'")) return { program: text, launcher: [] };
  return {
    program: text.replaceAll(/'redis:\/\/\w+:6379'/g, 'process.env.REDIS_URL'),
    launcher: [tool('tidelock/dist/cli.js'), 'exec', '--', process.execPath],
  };
}

function runNode(cwd: string, ...args: readonly string[]): string {
  return check(spawnSync(process.execPath, args, processOptions(cwd)), 0);
}

function runShell({ text, input, needsServer, fails }: ShellStep, cwd: string): string {
  const server = needsServer ? [tool('tidelock/dist/cli.js'), 'exec', '--'] : [];
  const [command = '', ...args] = [...server, 'sh', '-ec', text];
  return check(spawnSync(command, args, { ...processOptions(cwd), input }), fails ? 1 : 0);
}

function processOptions(cwd: string) {
  // npx must not download anything that it doesn't find installed.
  const env = { ...process.env, NODE_OPTIONS: '', NO_COLOR: '1', npm_config_offline: 'true' };
  return { cwd, env, encoding: 'utf8', timeout: TIMEOUT_MS } as const;
}

function check(result: { status: number | null; stdout: string; stderr: string }, exitCode: number): string {
  const output = result.stdout + result.stderr;
  expect(result.status, output).toBe(exitCode);
  return output;
}
