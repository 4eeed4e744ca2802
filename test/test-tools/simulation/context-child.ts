/**
 * A host process that first uses AsyncLocalStorage after simulated code was terminated inside a promise hook. It prints
 * the stored value.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { createClocks, Machine } from '../../../src/test-tools/lab/world/machine.ts';
import { SeededRandom } from '../../../src/test-tools/lab/world/random.ts';
import { watchForRealTime } from '../../../src/test-tools/lab/world/real-time-watch.ts';
import { runTimeline } from '../../../src/test-tools/lab/world/run-timeline.ts';
import { Timeline } from '../../../src/test-tools/lab/world/timeline.ts';

/** Most terminations happen inside a hook, but not all, so this runs several. */
const TERMINATIONS = 4;

async function awaitForEver(): Promise<void> {
  for (;;) await null;
}

for (let attempt = 0; attempt < TERMINATIONS; attempt++) {
  const chance = new SeededRandom(1);
  const timeline = new Timeline(chance);
  const clocks = createClocks({ wallUs: 0, monotonicUs: 0, driftPpm: 0 });
  const bad = new Machine(timeline, 'bad', { chance, clocks });
  timeline.onUncaughtError = () => bad.kill();
  const stop = watchForRealTime(timeline, () => {});
  bad.scheduleAfter(1, () => void awaitForEver());
  await runTimeline(timeline, { untilUs: 20_000, eventTimeoutMs: 150 });
  stop();
}

const storage = new AsyncLocalStorage<string>();
await storage.run('kept', async () => {
  await null;
  console.log(storage.getStore());
});
