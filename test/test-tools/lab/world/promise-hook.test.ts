/**
 * AsyncLocalStorage contexts still propagate through promises, in the host and in simulated processes, although promise
 * hooks are mostly disabled.
 */
import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { createClocks, Machine } from '../../../../src/test-tools/lab/world/machine.ts';
import { SeededRandom } from '../../../../src/test-tools/lab/world/random.ts';
import { watchForRealTime } from '../../../../src/test-tools/lab/world/real-time-watch.ts';
import { runTimeline } from '../../../../src/test-tools/lab/world/run-timeline.ts';
import { Timeline } from '../../../../src/test-tools/lab/world/timeline.ts';
import { ModuleGraph } from '../../../../src/test-tools/simulation/module-graph.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const here = fileURLToPath(import.meta.url);
const directory = createTemporaryDirectory();

/** Runs a module in its own simulated process for one second, and returns its exports. */
async function run(body: string): Promise<unknown> {
  const chance = new SeededRandom(1);
  const timeline = new Timeline(chance);
  const machine = new Machine(timeline, 'guest', {
    chance,
    clocks: createClocks({ wallUs: 0, monotonicUs: 0, driftPpm: 0 }),
  });
  const file = join(directory, 'guest.cjs');
  writeFileSync(file, body);
  const graph = new ModuleGraph(machine);
  const stop = watchForRealTime(timeline, () => {});
  machine.scheduleAfter(1, () => void graph.require(file, here));
  try {
    await runTimeline(timeline, { untilUs: 1e6, eventTimeoutMs: 20_000 });
  } finally {
    stop();
  }
  return graph.require(file, here);
}

const AWAITS = '(async () => { for (let i = 0; i < 1000; i++) await null; exports.isDone = true; })()';

it('does not call async hooks for the promises of a simulated process', async () => {
  let promises = 0;
  const hook = createHook({
    init(_, type) {
      if (type === 'PROMISE') promises++;
    },
  }).enable();
  try {
    expect(await run(AWAITS)).toEqual({ isDone: true });
  } finally {
    hook.disable();
  }
  expect(promises).toBeLessThan(100);
});

it('preserves the AsyncLocalStorage context of the real code that awaits a simulation', async () => {
  const storage = new AsyncLocalStorage<string>();
  const seen = await storage.run('host', async () => {
    await run(AWAITS);
    return storage.getStore();
  });
  expect(seen).toBe('host');
});

it('lets simulated code use its own AsyncLocalStorage contexts', async () => {
  const body = `
    const { AsyncLocalStorage } = require('node:async_hooks');
    const storage = new AsyncLocalStorage();
    exports.seen = [];
    const see = async (name) => {
      await null;
      exports.seen.push(name === storage.getStore());
      await new Promise((resolve) => setTimeout(resolve, 5));
      exports.seen.push(name === storage.getStore());
    };
    storage.run('a', () => see('a'));
    storage.run('b', () => see('b'));`;
  expect(await run(body)).toEqual({ seen: [true, true, true, true] });
  expect(await run(AWAITS)).toEqual({ isDone: true });
});
