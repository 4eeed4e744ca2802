/** Logs the size of the data being loaded, the progress of a long load, and the total time. */
import type { World } from '../../../base/world.ts';
import type { ReadOptions } from './rdb-input.ts';

const LOG_INTERVAL_MS = 5000;

type Progress = Parameters<NonNullable<ReadOptions['onProgress']>>[0];

export class LoadProgressLogger {
  readonly #world: World;
  readonly #log: (message: string) => void;
  readonly #startMs: number;
  #lastLoggedMs: number | undefined;

  constructor(world: World, log: (message: string) => void) {
    this.#world = world;
    this.#log = log;
    this.#startMs = world.monotonicMs();
  }

  logProgress({ bytes, totalBytes }: Progress): void {
    const nowMs = this.#world.monotonicMs();
    if (this.#lastLoggedMs !== undefined && nowMs - this.#lastLoggedMs < LOG_INTERVAL_MS) return;
    const megabytes = (totalBytes / 2 ** 20).toFixed(1);
    this.#log(
      this.#lastLoggedMs === undefined
        ? `Loading ${megabytes} MB`
        : `Loading: ${Math.floor((100 * bytes) / totalBytes)} % of ${megabytes} MB`,
    );
    this.#lastLoggedMs = nowMs;
  }

  /** Logs the total time, unless nothing was loaded. `source` uses redis-server's wording. */
  logFinished(source: 'disk' | 'append only file'): void {
    if (this.#lastLoggedMs === undefined) return;
    const seconds = (this.#world.monotonicMs() - this.#startMs) / 1000;
    this.#log(`DB loaded from ${source}: ${seconds.toFixed(3)} seconds`);
  }
}
