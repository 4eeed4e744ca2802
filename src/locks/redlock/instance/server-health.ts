/**
 * Tracks how well one server answers. Every step that waits for several servers asks this class whom to ask first and how
 * long to wait. It never decides whether a vote counts, so a wrong guess can only cost time.
 *
 * Like TCP, it times one call at a time. The timeout runs on the SharedTimer, which first reads the replies that have
 * arrived, so a blocked event loop doesn't make a server look slow.
 */
import type { World } from '../../../base/world.ts';
import type { Instance } from '../../../client/instance.ts';
import type { SharedTimer, TimedOperation } from '../scheduling/shared-timer.ts';

/** How often a round also asks a server that it would otherwise avoid, to find out whether it has recovered. */
const RETRY_INTERVAL_MS = 250;
/** A probe of a host that drops packets doesn't fail until it times out. */
const MAX_PROBE_WAIT_MS = 1_000;
/** A server is stalled if it stays silent for this long after a timeout, or if its replies are this far behind. */
const MAX_SILENCE_MS = 1_000;
const MAX_LAG_MS = 30_000;
/** With this many unanswered requests, a late reply may only be queued behind the others. */
const MIN_BUSY_REQUESTS = 256;

export interface HealthOptions {
  readonly world: World;
  readonly sharedTimer: SharedTimer;
  /** The instance timeout. */
  readonly timeoutMs: number;
  readonly spareAfterMs: number;
  /** See `Safeguards.failsFast`. */
  readonly failsFast: boolean;
}

/** One script call. */
export interface HealthSample {
  /** When its first request was made, on the monotonic clock. */
  readonly requestedAtMs: number;
  readonly batch: readonly unknown[];
}

export class ServerHealth implements TimedOperation {
  /** When the timed call times out. */
  dueAtMs = 0;
  timerLink: TimedOperation['timerLink'];
  readonly #instance: Instance;
  readonly #options: HealthOptions;
  #timedCall: HealthSample | undefined;
  /** Set from a timeout or an error until a timed call is answered in time. */
  #unresponsiveSinceMs = Number.POSITIVE_INFINITY;
  /** Whether the last vote was a failure or a refusal to grant any lock, as in a grace period. */
  #isRefusing = false;
  /** The first timeout since the last reply. */
  #silentSinceMs = Number.POSITIVE_INFINITY;
  #timedOutAtMs = Number.NEGATIVE_INFINITY;
  #retryAtMs = 0;
  #unansweredCount = 0;
  /** When a call was last sent behind many others. */
  #busyAtMs = Number.NEGATIVE_INFINITY;
  /** When the last call that was answered had been requested, and how long it took. */
  #answeredUpToMs = Number.NEGATIVE_INFINITY;
  #lagMs = 0;

  constructor(instance: Instance, options: HealthOptions) {
    this.#instance = instance;
    this.#options = options;
  }

  /** Whether the server is expected to answer within the instance timeout. If not, the others needn't wait for it. */
  get isResponsive(): boolean {
    return this.#unresponsiveSinceMs === Number.POSITIVE_INFINITY && !this.#isDisconnected;
  }

  /** Whether the server was already unresponsive when a request was made, so that its reply isn't merely late. */
  wasUnresponsiveAt(requestedAtMs: number): boolean {
    return (
      this.#isDisconnected ||
      (this.#unresponsiveSinceMs <= requestedAtMs && !this.isBusyAheadOf(requestedAtMs))
    );
  }

  /** Whether the server is expected to grant a free lock before the spares are asked. */
  get isPreferred(): boolean {
    if (this.#isRefusing || !this.isResponsive) return false;
    return this.#timedCall === undefined || this.#timedCallAgeMs < this.#options.spareAfterMs;
  }

  /** Whether the server has stopped working through its requests, so that sending more would only use up memory. */
  get isStalled(): boolean {
    const silentMs = this.#options.world.monotonicMs() - this.#silentSinceMs;
    return this.#isDisconnected || silentMs >= MAX_SILENCE_MS || this.#lagMs > MAX_LAG_MS;
  }

  /** When the server last failed to answer in time, on the monotonic clock. */
  get timedOutAtMs(): number {
    return this.#silentSinceMs === Number.POSITIVE_INFINITY
      ? this.#timedOutAtMs
      : this.#options.world.monotonicMs();
  }

  /** Whether the server is still working through a burst, and hasn't passed a request made at this time. That one isn't lost. */
  isBusyAheadOf(requestedAtMs: number): boolean {
    return this.#answeredUpToMs <= requestedAtMs && requestedAtMs <= this.#busyAtMs && !this.isStalled;
  }

  /**
   * Whether a reply may still come, so that a step that can't do without it should wait.
   * @param sinceMs asks for a connection error to be confirmed by a probe from this time on, because it may be seconds old
   */
  mayAnswer(sinceMs = Number.NEGATIVE_INFINITY): boolean {
    const [instance, { world, failsFast }] = [this.#instance, this.#options];
    if (instance.isClosed?.() === true) return false;
    if (!failsFast || !this.#isDisconnected) return true;
    if (instance.isReconnecting?.() !== true || world.monotonicMs() - sinceMs >= MAX_PROBE_WAIT_MS)
      return false;
    return (instance.lastFailedProbeAtMs?.() ?? Number.POSITIVE_INFINITY) < sinceMs;
  }

  /** Whether it is time for a round to try a server that isn't preferred. If so, the next try is scheduled. */
  takeRetry(): boolean {
    if (this.#timedCall !== undefined || this.#options.world.monotonicMs() < this.#retryAtMs) return false;
    this.#postponeRetry();
    return true;
  }

  onCall(call: HealthSample): void {
    const { world, sharedTimer, timeoutMs } = this.#options;
    this.#unansweredCount += call.batch.length;
    if (this.#unansweredCount >= MIN_BUSY_REQUESTS) this.#busyAtMs = world.monotonicMs();
    if (this.#timedCall !== undefined || sharedTimer.isClosing) return;
    this.#timedCall = call;
    this.dueAtMs = world.monotonicMs() + timeoutMs;
    sharedTimer.add(this);
  }

  onReply(call: HealthSample, isError: boolean): void {
    const nowMs = this.#options.world.monotonicMs();
    this.#unansweredCount = Math.max(0, this.#unansweredCount - call.batch.length);
    this.#answeredUpToMs = call.requestedAtMs;
    this.#lagMs = isError ? 0 : nowMs - call.requestedAtMs;
    if (this.#silentSinceMs !== Number.POSITIVE_INFINITY) this.#timedOutAtMs = nowMs;
    this.#silentSinceMs = Number.POSITIVE_INFINITY;
    if (isError) this.#unresponsiveSinceMs = Math.min(this.#unresponsiveSinceMs, nowMs);
    else if (call === this.#timedCall) this.#unresponsiveSinceMs = Number.POSITIVE_INFINITY;
    if (call === this.#timedCall) this.#stopTiming();
  }

  /** A server that can't grant locks still answers releases, so only its votes say whether it can. */
  onVote(isRefusing: boolean): void {
    this.#isRefusing = isRefusing;
    if (isRefusing) this.#postponeRetry();
  }

  /** Forgets the timeouts of the previous connection. */
  onReconnect(): void {
    this.#stopTiming();
    this.#unresponsiveSinceMs = Number.POSITIVE_INFINITY;
    this.#silentSinceMs = Number.POSITIVE_INFINITY;
    this.#unansweredCount = 0;
    this.#lagMs = 0;
  }

  onDue(): void {
    this.#timedCall = undefined;
    this.#timedOutAtMs = this.#options.world.monotonicMs();
    this.#unresponsiveSinceMs = Math.min(this.#unresponsiveSinceMs, this.#timedOutAtMs);
    this.#silentSinceMs = Math.min(this.#silentSinceMs, this.#timedOutAtMs);
    this.#retryAtMs = this.#timedOutAtMs - this.#options.timeoutMs + RETRY_INTERVAL_MS;
  }

  get #isDisconnected(): boolean {
    return this.#instance.connectionError?.() !== undefined;
  }

  get #timedCallAgeMs(): number {
    return this.#options.world.monotonicMs() - (this.dueAtMs - this.#options.timeoutMs);
  }

  #stopTiming(): void {
    this.#timedCall = undefined;
    this.#options.sharedTimer.delete(this);
  }

  #postponeRetry(): void {
    this.#retryAtMs = this.#options.world.monotonicMs() + RETRY_INTERVAL_MS;
  }
}
