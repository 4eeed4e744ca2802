/** Runs one table of fake-timer scenarios, app/timer-scenarios.cjs, in every test runner that the manual lists. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { BUN_VERSIONS, isInstalled, RUNTIME_PATHS, runOffline } from '../support/runtimes.ts';
import { run, tool, writeProject } from './run.ts';

const JEST_METHODS = `advance: (ms) => api.advanceTimersByTime(ms), runAll: () => api.runAllTimers(),
  runPending: () => api.runOnlyPendingTimers(), count: () => api.getTimerCount()`;
const likeJest = (api: string, beforeSetDate = '') => `((api) => ({ ${JEST_METHODS}, fakesDate: true,
  install: () => api.useFakeTimers(), restore: () => api.useRealTimers(), setDate(ms) { ${beforeSetDate}; api.setSystemTime(ms); } }))(${api})`;
const LEGACY_JEST = `((api) => ({ ${JEST_METHODS}, install: () => api.useFakeTimers({ legacyFakeTimers: true }),
  restore: () => api.restoreAllMocks().useRealTimers(), setDate: (ms) => api.spyOn(Date, 'now').mockReturnValue(ms) }))(jest)`;
const SINON = `((sinon, clock) => ({ fakesDate: true, restore: () => sinon.restore(),
  install() { clock = sinon.useFakeTimers({ now: Date.now(), toFake: ['setTimeout', 'clearTimeout', 'Date'] }); },
  advance: (ms) => clock.tick(ms), runAll: () => clock.runAll(), runPending: () => clock.runToLast(), count: () => clock.countTimers(),
  setDate: (now) => sinon.useFakeTimers({ now, toFake: ['Date'] }) }))(require('sinon'))`;
const NODE = `((timers) => ({ fakesDate: true, install: () => timers.enable({ apis: ['setTimeout', 'Date'], now: Date.now() }),
  restore: () => timers.reset(), advance: (ms) => timers.tick(ms), runAll: () => timers.runAll(),
  setDate: (now) => timers.enable({ apis: ['Date'], now }) }))(require('node:test').mock.timers)`;
const JASMINE = `((clock) => ({ fakesDate: true, install: () => clock.install().mockDate(), restore: () => clock.uninstall(),
  advance: (ms) => clock.tick(ms), setDate: (ms) => clock.install().mockDate(new Date(ms)) }))(jasmine.clock())`;

const FILE = 'a.test.cjs';
const REGISTER = '--require=tidelock/register';
const JEST = [tool('jest/bin/jest.js')];

function createProject(title: string, body: string): string {
  return writeProject(`timers ${title}`, {
    'scenarios.cjs': readFileSync(new URL('app/timer-scenarios.cjs', import.meta.url), 'utf8'),
    'package.json': JSON.stringify({
      ava: { require: ['tidelock/register'], timeout: '2m', failWithoutAssertions: false },
    }),
    'jest.config.cjs':
      "module.exports = require('tidelock/jest').withTidelock({ transform: {}, testRegex: 'test.cjs$' });",
    'vitest.config.mjs':
      "import { tidelock } from 'tidelock/vitest'; export default { plugins: [tidelock()] };",
    [FILE]: `const define = require('./scenarios.cjs'); ${body}`,
  });
}

it.each<[runner: string, scenarioCount: number, body: string, args: string[]]>([
  [
    'Vitest',
    10,
    `define(test, ${likeJest('vi')})`,
    [tool('vitest/vitest.mjs'), 'run', '--globals', '--testTimeout=60000'],
  ],
  ['Jest', 10, `define(test, ${likeJest('jest', 'api.useFakeTimers()')})`, JEST],
  ['Jest with legacy timers', 9, `define(test, ${LEGACY_JEST})`, JEST],
  ['node:test', 8, `define(require('node:test').test, ${NODE})`, [REGISTER, FILE]],
  [
    'Jasmine',
    6,
    `define((title, run) => it(title, run, 60000), ${JASMINE})`,
    [tool('jasmine/bin/jasmine.js'), REGISTER, '--random=false', FILE],
  ],
  ['Mocha', 10, `define(it, ${SINON})`, [tool('mocha/bin/mocha.js'), REGISTER, '--timeout=60000', FILE]],
  ['AVA', 10, `define(require('ava').default.serial, ${SINON})`, [tool('ava/entrypoints/cli.js'), FILE]],
  [
    'Japa',
    10,
    `import('@japa/runner').then(({ configure, run, test }) => {
      configure({ files: ['${FILE}'], timeout: 60000, importer: () => define(test, ${SINON}) });
      return run();
    })`,
    [REGISTER, FILE],
  ],
])('%s passes the %i scenarios that its fake timers can express', async (runner, count, body, args) => {
  const output = await run(createProject(runner, body), process.execPath, ...args);
  expect(output.match(/scenario passed/g), output).toHaveLength(count);
});

it.skipIf(!BUN_VERSIONS.every(isInstalled)).each(
  BUN_VERSIONS.flatMap(
    (bun) =>
      [
        [bun, 'jest'],
        [bun, 'vi'],
      ] as const,
  ),
)('%s passes all scenarios with its %s object', async (bun, api) => {
  const timers = `{ ...${likeJest(`bun.${api}`)}, setDate: (ms) => bun.setSystemTime(new Date(ms)) }`;
  const root = createProject(`${bun} ${api}`, `const bun = require('bun:test'); define(bun.test, ${timers})`);
  const { stdout } = await runOffline(root, [
    RUNTIME_PATHS[bun],
    'test',
    '--preload=tidelock/register',
    '--timeout=60000',
  ]);
  expect(stdout.match(/scenario passed/g)).toHaveLength(10);
});
