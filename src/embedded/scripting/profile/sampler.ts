/**
 * A sampling profiler's worker thread, which records the running script's position several times per millisecond.
 * Scripts only write a position ID to shared memory, so profiling barely slows them down.
 */
import { Worker } from 'node:worker_threads';

/**
 * Indices into the shared memory: the current position ID (0 outside scripts), whether the worker runs, and a cell to
 * sleep on.
 */
const [POSITION, IS_RUNNING, PAUSE] = [0, 1, 2] as const;
const SHARED_CELL_COUNT = 3;
/** Maximum number of position IDs. Any further positions are counted under the last ID. */
const MAX_POSITIONS = 2 ** 16;
/** Minimum sleep between samples. In practice the interval is about 0.1 ms. */
const MIN_SAMPLE_INTERVAL_MS = 0.05;
/** The worker exits after this many consecutive samples with no script running, which takes a few seconds. */
const MAX_IDLE_SAMPLES = 20_000;
/** How long to wait for the worker to start. */
const WORKER_START_TIMEOUT_MS = 5_000;

const WORKER_SOURCE = `
const { cells, samples } = require('node:worker_threads').workerData;
Atomics.store(cells, ${IS_RUNNING}, 1);
Atomics.notify(cells, ${IS_RUNNING});
for (let idle = 0; idle < ${MAX_IDLE_SAMPLES}; ) {
  Atomics.wait(cells, ${PAUSE}, 0, ${MIN_SAMPLE_INTERVAL_MS});
  const place = Atomics.load(cells, ${POSITION});
  if (place === 0) idle++;
  else {
    idle = 0;
    samples[Math.min(place, ${MAX_POSITIONS - 1})]++;
  }
}
Atomics.store(cells, ${IS_RUNNING}, 0);
`;

function createSharedInt32Array(length: number): Int32Array {
  return new Int32Array(new SharedArrayBuffer(length * Int32Array.BYTES_PER_ELEMENT));
}

export class Sampler {
  /** Shared memory. `cells[0]` is the ID of the script's current position. */
  readonly sharedCells = createSharedInt32Array(SHARED_CELL_COUNT);
  /** Number of samples for each position ID. */
  readonly sampleCountsByPosition = createSharedInt32Array(MAX_POSITIONS);

  /** Starts the worker if it isn't running, and blocks until it is ready. */
  start(): void {
    if (this.sharedCells[IS_RUNNING] !== 0) return;
    const { sharedCells: cells, sampleCountsByPosition: samples } = this;
    new Worker(WORKER_SOURCE, { eval: true, workerData: { cells, samples }, env: {}, execArgv: [] }).unref();
    Atomics.wait(cells, IS_RUNNING, 0, WORKER_START_TIMEOUT_MS);
  }
}
