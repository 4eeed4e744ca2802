/** A race that `explore` finds fails the run, whatever the test runner does around it. */
import { describe, expect, it } from 'vitest';
import { run, tool, writeProject } from './run.ts';

const PROGRAMS = `
const racy = async (redis) => void (await redis.set('total', Number(await redis.get('total')) + 1));
const atomic = async (redis) => void (await redis.incr('total'));
const search = (add) => explore({ clients: [add, add], schedules: 1000 });
const pause = () => search(atomic).then(() => {});
let attempts = 0;
// The second attempt finds no race, like one that a busy machine ends too early.
const flaky = () => search(attempts++ === 0 ? racy : atomic);`;

interface Runner {
  readonly file: string;
  readonly head: string;
  readonly args: readonly string[];
}

const NODE_TEST = {
  file: 'race.test.mjs',
  head: "import { it } from 'node:test'; import { explore } from 'tidelock/race';",
};
const MOCHA = { file: 'race.test.mjs', head: "import { explore } from 'tidelock/race';" };
const RUNNERS = {
  Vitest: {
    file: 'race.test.mjs',
    head: "import { afterEach, beforeAll, expect, it } from 'vitest'; import { explore } from 'tidelock/race';",
    args: [tool('vitest/vitest.mjs'), 'run', '--testTimeout=60000', '--retry=2'],
  },
  Jest: {
    file: 'race.test.js',
    head: "const { explore } = require('tidelock/race'); jest.retryTimes(2);",
    args: [tool('jest/bin/jest.js'), '--ci'],
  },
  'node:test': { ...NODE_TEST, args: ['--test', 'race.test.mjs'] },
  Mocha: { ...MOCHA, args: [tool('mocha/bin/mocha.js'), 'race.test.mjs'] },
  'Mocha with --exit': {
    ...MOCHA,
    args: [tool('mocha/bin/mocha.js'), '--exit', 'race.test.mjs'],
  },
} satisfies Record<string, Runner>;

let projectCount = 0;

async function runTests(name: keyof typeof RUNNERS, tests: string) {
  const { file, head, args } = RUNNERS[name];
  const files = { 'package.json': '{}', [file]: `${head}${PROGRAMS}\n${tests}` };
  return run(writeProject(`race runner ${++projectCount}`, files), process.execPath, ...args).then(
    (output) => ({ hasPassed: true, output }),
    ({ message }: Error) => ({ hasPassed: false, output: message }),
  );
}

describe.each(['Vitest', 'Jest'] as const)('under %s', (runner) => {
  it('a retry repeats the race of a test, concurrent or not, and no other test is blamed', async () => {
    const { output } = await runTests(
      runner,
      `it('is retried', () => pause().then(flaky));
      let concurrentAttempts = 0;
      it.concurrent.each([0, 1, 2, 3, 4, 5, 6])('is concurrent %i', (index) =>
        search(index === 1 && concurrentAttempts++ === 0 ? racy : atomic));
      let tries = 0;
      it('is retried for another reason', async () => {
        await pause();
        await search(racy).then(() => Promise.reject(new Error('no race')), () => {});
        if (tries++ === 0) throw new Error('unrelated');
      });`,
    );
    expect(output).toMatch(/Tests:? +2 failed(,| \|) 7 passed/);
    expect(output).toMatch(/(FAIL .*|● )is retried( \(|\n)/);
    expect(output).toMatch(/(FAIL .*|● )is concurrent 1\b/);
    expect(output).not.toContain('TIDELOCK_NOT_AWAITED');
  });

  it.each(['it', 'it.concurrent'])(
    "%s fails the run if it doesn't await a search that finds a race",
    async (define) => {
      const tests = `${define}('forgets', async () => { search(atomic); search(racy); });\n${define}('is quick', async () => {});`;
      const { hasPassed, output } = await runTests(runner, tests);
      expect(hasPassed).toBe(false);
      expect(output).toContain('Race condition: total is 1');
      expect(output).toContain('Write `await explore(…)`');
    },
  );

  it.each([
    ['at the top level', 'search(racy);'],
    ['in beforeAll', 'beforeAll(() => { search(racy); });'],
    ['in afterEach', 'afterEach(() => { search(racy); });'],
  ])("fails the run if a search %s isn't awaited", async (_, start) => {
    const { hasPassed, output } = await runTests(runner, `${start} it('is quick', () => {});`);
    expect(hasPassed).toBe(false);
    expect(output).toContain('The test file ended while explore() was still running');
  });

  it("fails the run if a test doesn't await an `expect` around a search", async () => {
    const { hasPassed, output } = await runTests(
      runner,
      "it('forgets', () => { expect(search(racy)).resolves.toBeDefined(); });",
    );
    expect(hasPassed).toBe(false);
    expect(output).toContain('Race condition: total is 1');
  });

  it('a later test may await a search, and expect its race', async () => {
    const tests = `let found, passed;
      beforeAll(() => { found = search(racy).catch((error) => error); });
      it('starts', () => { passed = search(atomic); });
      it('awaits', async () => { await passed; if (!(await found).schedule) throw new Error('no race'); });`;
    expect(await runTests(runner, tests)).toMatchObject({ hasPassed: true });
  });

  it("a retry doesn't repeat the race that a concurrent test expects", async () => {
    const tests = `it('loads the modules', pause);
      it.concurrent.each([racy, atomic])('searches %#', async (add) => {
        await null;
        const hasPassed = await search(add).then(() => true, () => false);
        if (hasPassed !== (add === atomic)) throw new Error('wrong verdict');
        if (hasPassed && attempts++ === 0) throw new Error('unrelated');
      });`;
    expect(await runTests(runner, tests)).toMatchObject({ hasPassed: true });
  });

  it("a test that doesn't await a search of correct code passes with a warning", async () => {
    const { hasPassed, output } = await runTests(runner, "it('forgets', () => { search(atomic); });");
    expect(output).toContain('Write `await explore(…)`');
    expect(hasPassed).toBe(true);
  });

  it("a concurrent test that runs out of time isn't told to raise its timeout", async () => {
    const { output } = await runTests(
      runner,
      `const block = () => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1000);
      if (typeof jest !== 'undefined') jest.setTimeout(1000);
      // Jest refuses to load modules once another concurrent test has finished.
      it('loads the modules', pause, 120000);
      it.concurrent('searches', () => explore({ setup: block, clients: [atomic, atomic] }).catch((error) => console.warn(error.message)), 120000);
      it.concurrent('has a short timeout', async () => {}, 1000);`,
    );
    expect(output).toContain(
      "Set `seconds` to less than your timeout, which `explore` can't read in a concurrent test",
    );
    expect(output).not.toContain('Raise the timeout');
  });
});

it.each([
  ['node:test', 'Race condition: total is 1'],
  ['Mocha with --exit', 'The process exited while explore() was still running'],
] as const)(
  "under %s, a test that doesn't await a search that finds a race fails the run",
  async (runner, text) => {
    const { hasPassed, output } = await runTests(runner, "it('forgets', () => { search(racy); });");
    expect(output).toContain(text);
    expect(hasPassed).toBe(false);
  },
);

it.each([
  ['fails the run if nothing awaits the race', '', false],
  ['passes if a later test expects the race', 'await found.catch(() => {});', true],
])('a runner that ignores unhandled rejections, like Mocha 12, %s', async (_, later, expected) => {
  const { hasPassed, output } = await runTests(
    'Mocha',
    `let found;
    it('starts', () => {
      process.removeAllListeners('unhandledRejection').on('unhandledRejection', () => {});
      found = search(racy);
    });
    it('is later', async () => { await pause(); await new Promise(setImmediate); ${later} await new Promise(setImmediate); }).timeout(0);`,
  );
  expect(hasPassed).toBe(expected);
  expect(output.includes('Race condition: total is 1')).toBe(!expected);
});
