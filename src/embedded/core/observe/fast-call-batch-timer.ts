/**
 * FastCallBatchTimer: detects when a normally fast command is slow, because of an unusually large value, a garbage collection,
 * or the OS descheduling the process. Reading the clock costs a tenth of a SET, so it is only read once per batch of up
 * to MAX_CALLS_PER_BATCH pipelined requests.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { World } from '../../../base/world.ts';
import type { Session } from '../client/session.ts';

/** The clock is read after this many calls. */
const MAX_CALLS_PER_BATCH = 16;

/** Receives a batch of requests whose total duration reached the slow threshold. */
export type SlowBatchHandler = (
  session: Session,
  requests: readonly (readonly ByteString[])[],
  ms: number,
) => void;

export class FastCallBatchTimer {
  /** The threshold for a slow batch. Infinity disables batch timing. */
  slowThresholdMs = Number.POSITIVE_INFINITY;
  readonly #world: Pick<World, 'monotonicMs'>;
  readonly #onSlowBatch: SlowBatchHandler;
  /** The client whose requests are being timed. */
  #session: Session | undefined;
  /**
   * The requests since the clock was last read. Each batch gets a new array, because V8 writes to a newly allocated
   * array faster than to a long-lived one.
   */
  #requests: (readonly ByteString[])[] = [];
  #batchStartedAtMs = 0;

  constructor(world: Pick<World, 'monotonicMs'>, onSlowBatch: SlowBatchHandler) {
    this.#world = world;
    this.#onSlowBatch = onSlowBatch;
  }

  /** Whether a batch is being timed. */
  get isOpen(): boolean {
    return this.#session !== undefined;
  }

  /** Starts timing the requests that arrived together from a client. */
  open(session: Session): void {
    if (this.slowThresholdMs === Number.POSITIVE_INFINITY) return;
    this.#session = session;
    this.#batchStartedAtMs = this.#world.monotonicMs();
  }

  /** Finishes timing the requests started by `open`. */
  close(): void {
    if (this.#requests.length > 0) this.startNextBatch(this.#world.monotonicMs());
    this.#session = undefined;
  }

  /** Adds a finished request to the current batch. Only for requests that weren't timed individually. */
  add(request: readonly ByteString[]): void {
    if (this.#requests.push(request) === MAX_CALLS_PER_BATCH) this.startNextBatch(this.#world.monotonicMs());
  }

  /**
   * Ends the current batch and starts a new one. Also called around an individually timed command, to exclude its time.
   */
  startNextBatch(nowMs: number): void {
    const ms = nowMs - this.#batchStartedAtMs;
    if (ms >= this.slowThresholdMs && this.#session !== undefined && this.#requests.length > 0)
      this.#onSlowBatch(this.#session, this.#requests, ms);
    this.#startBatch(nowMs);
  }

  /** Attributes the current batch's time to a script that turned out to be slow. Returns the batch's start time. */
  claimBatchTime(nowMs: number): number {
    const sinceMs = this.isOpen ? this.#batchStartedAtMs : nowMs;
    this.#startBatch(nowMs);
    return sinceMs;
  }

  #startBatch(nowMs: number): void {
    this.#batchStartedAtMs = nowMs;
    if (this.#requests.length > 0) this.#requests = [];
  }
}
