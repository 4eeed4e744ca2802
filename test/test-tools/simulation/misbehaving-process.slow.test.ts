/** Misbehaving simulated processes are stopped or reported, and the rest of the simulation continues. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { BusyLoopGuard } from '../../../src/test-tools/lab/world/busy-loop.ts';
import { createClocks, Machine } from '../../../src/test-tools/lab/world/machine.ts';
import { SeededRandom } from '../../../src/test-tools/lab/world/random.ts';
import { watchForRealTime } from '../../../src/test-tools/lab/world/real-time-watch.ts';
import { runTimeline } from '../../../src/test-tools/lab/world/run-timeline.ts';
import { isTimeoutError } from '../../../src/test-tools/lab/world/time-limit.ts';
import { Timeline } from '../../../src/test-tools/lab/world/timeline.ts';
import { ModuleGraph } from '../../../src/test-tools/simulation/module-graph.ts';
import { NO_MONITOR } from '../../../src/test-tools/simulation/process-monitor.ts';
import { RUN_FROM_SOURCE_FLAGS } from '../../support/source/option.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const here = fileURLToPath(import.meta.url);
const directory = createTemporaryDirectory();

let files = 0;

/**
 * Runs `body` in the process `bad` while the process `good` counts its event loop turns. Returns the problems that were
 * detected.
 */
async function run(body: string, eventTimeoutMs = 20_000) {
  const chance = new SeededRandom(1);
  const timeline = new Timeline(chance);
  const clocks = createClocks({ wallUs: 0, monotonicUs: 0, driftPpm: 0 });
  const [bad, good] = ['bad', 'good'].map((name) => new Machine(timeline, name, { chance, clocks }));
  const found: string[] = [];
  const drawn: string[] = [];
  timeline.onUncaughtError = ({ name }, error, kind) => {
    found.push(`${name} ${kind} ${isTimeoutError(error) ? 'time limit' : error}`);
    bad?.kill();
  };
  const stop = watchForRealTime(timeline, (name, kind) => found.push(`${name} ${kind}`));
  const bound = new BusyLoopGuard(timeline);
  const monitor = {
    ...NO_MONITOR,
    onClockReadOrTick: () => bound.countCall(),
    onRandomValue: (text: string) => void drawn.push(text),
  };
  const file = join(directory, `${++files}.cjs`);
  writeFileSync(file, body);
  const graph = new ModuleGraph(bad as Machine, { monitor });
  bad?.scheduleAfter(1, () => void graph.require(file, here));
  let turns = 0;
  for (let ms = 1; ms <= 10; ms++) good?.setTimer(() => void turns++, ms);
  try {
    await runTimeline(timeline, { untilUs: 20_000, eventTimeoutMs });
  } finally {
    stop();
  }
  return { found, drawn, turns, exports: graph.require(file, here) };
}

describe('a simulated process that never yields', () => {
  it.each([
    ['waits for its clock', 'while (Date.now() < 1e15);'],
    ['busy-waits on its monotonic clock', 'while (performance.now() < 1e15);'],
    [
      'busy-waits on its clock and catches the error',
      'for (let i = 0; i < 1.01e5; i++) try { Date.now() } catch {}; Date.now()',
    ],
    ['calls nextTick recursively', 'const more = () => process.nextTick(more); more();'],
  ])('is stopped with a BusyLoop error when it %s', async (_, body) => {
    const { found, turns } = await run(body);
    expect(found).toEqual([
      'bad threw BusyLoop: it read the clock or called nextTick more than 100000 times without yielding',
    ]);
    expect(turns).toBe(10);
  });

  it.each([
    ['loops', 'for (;;);'],
    ['loops and catches every error', 'for (;;) try { for (;;); } catch {} finally {}'],
    ['loops in a nextTick callback', 'process.nextTick(() => { for (;;); })'],
    // Terminating a microtask discards the rest of the queue. These start from a timer, because Vitest's module hooks
    // queue microtasks while the file loads, and its worker would wait for them forever.
    ['loops in a promise callback', 'setTimeout(() => Promise.resolve().then(() => { for (;;); }), 1)'],
    ['awaits in an infinite loop', 'setTimeout(async () => { for (;;) await null; }, 1)'],
  ])('is terminated at the time limit when it %s', async (_, body) => {
    const { found, turns } = await run(body, 1_000);
    expect(found).toEqual(['bad threw time limit']);
    expect(turns).toBe(10);
  });
});

it("the real process's AsyncLocalStorage still works after a stuck simulated process is terminated", async () => {
  const child = fileURLToPath(new URL('./context-child.ts', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [...RUN_FROM_SOURCE_FLAGS, child]);
  expect(stdout).toBe('kept\n');
});

describe('the check for code that bypasses the simulation', () => {
  it.each([
    ['a real timer', "Function('return setTimeout')()(() => {}, 1)", 'Timeout'],
    ['a real immediate', "Function('return setImmediate')()(() => {})", 'Immediate'],
    [
      'real random key generation',
      "require('crypto').generateKeyPair('ed25519', {}, () => {})",
      'KEYPAIRGENREQUEST',
    ],
    [
      'a job on the real thread pool',
      "require('crypto').pbkdf2('a', 'b', 1, 8, 'sha1', () => {})",
      'PBKDF2REQUEST',
    ],
  ])('reports %s', async (_, body, kind) => {
    const { found, turns } = await run(body);
    expect(found).toEqual([`bad ${kind}`]);
    expect(turns).toBe(10);
  });

  it.each([
    'Promise.resolve().then(() => {})',
    'process.nextTick(() => {})',
    'queueMicrotask(() => {})',
    'setTimeout(() => {}, 1); setImmediate(() => {})',
    "const { AsyncLocalStorage } = require('async_hooks'); new AsyncLocalStorage().run(1, () => {})",
    "require('stream').Readable.from([1, 2]).resume()",
    "require('fs').promises.readFile('nothing').catch(() => {})",
  ])('does not report %s', async (body) => {
    const { found } = await run(body);
    expect(found).toEqual([]);
  });
});

describe('an unhandled error in a simulated process', () => {
  it.each([
    ["setTimeout(() => { throw new Error('late') }, 1)", 'bad threw Error: late'],
    ["process.nextTick(() => { throw new Error('tick') })", 'bad threw Error: tick'],
    ["Promise.reject(new Error('lost'))", 'bad unhandled-rejection Error: lost'],
  ])("is reported and doesn't affect other processes: %s", async (body, finding) => {
    const { found, turns } = await run(body);
    expect(found).toEqual([finding]);
    expect(turns).toBe(10);
  });

  it('is not reported if the rejection is handled in time', async () => {
    const { found } = await run("const p = Promise.reject(new Error('x')); p.catch(() => {});");
    expect(found).toEqual([]);
  });
});

describe('random IDs in a simulated process', () => {
  it("are reported to the simulation's observer callback with the same values that the process receives", async () => {
    const { drawn, exports } = await run(
      "const crypto = require('crypto'); module.exports = [crypto.randomBytes(8).toString('hex'), crypto.randomUUID()]",
    );
    expect(drawn).toEqual(expect.arrayContaining(exports as string[]));
  });
});
