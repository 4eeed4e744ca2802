/**
 * Tracks one server's health: whether it answers (responsiveness.ts), how far behind it is (server-progress.ts), and whether
 * it grants locks. Every step that waits for several servers asks this class whom to ask first and how long to wait, and a
 * call that gives up asks it whether there is an outage. It never decides whether a vote counts.
 *
 * Like TCP, it times one call at a time. The timeout runs on the SharedTimer, which first reads the replies that have
 * arrived, so a blocked event loop doesn't make a server look slow.
 */
import type { World } from '../../../base/world.ts';
import { isKeyError } from '../../../client/classify-error.ts';
import type { InternalInstance } from '../../../client/internal-instance.ts';
import { isUnavailableVote, type Vote } from '../core/vote.ts';
import type { SharedTimer, TimedOperation } from '../scheduling/shared-timer.ts';
import { afterError, afterReply, afterTimeout, RESPONSIVE } from './responsiveness.ts';
import { type HealthSample, ServerProgress } from './server-progress.ts';

/** How often a round also asks a server that it would otherwise avoid, to find out whether it has recovered. */
const RETRY_INTERVAL_MS = 250;
/** A probe of a host that drops packets doesn't fail until it times out. */
const MAX_PROBE_WAIT_MS = 1_000;
/** A server is stalled if it stays silent for this long after a timeout, or if its replies are this far behind. */
const MAX_SILENCE_MS = 1_000;
const MAX_LAG_MS = 30_000;

export interface HealthOptions {
  readonly world: World;
  readonly sharedTimer: SharedTimer;
  /** The instance timeout. */
  readonly timeoutMs: number;
  readonly spareAfterMs: number;
  /** See `ApiProfile.failsFast`. */
  readonly failsFast: boolean;
}

export class ServerHealth implements TimedOperation {
  /** When the timed call times out. */
  dueAtMs = 0;
  timerLink: TimedOperation['timerLink'];
  readonly #instance: InternalInstance;
  readonly #options: HealthOptions;
  readonly #progress: ServerProgress;
  readonly #onLateReply: (call: HealthSample) => void;
  #timedCall: HealthSample | undefined;
  #state = RESPONSIVE;
  /** The last vote, if it was a failure or a refusal to grant any lock, as in a grace period. */
  #refusal: { readonly vote: Vote; readonly atMs: number } | undefined;
  /** Whether the last vote was one key's error. That isn't an outage, but other servers are more likely to grant a lock. */
  #hasRejectedKey = false;
  /** When the server was last known to be silent, if ever. */
  #lastSilentAtMs: number | undefined;
  #retryAtMs = 0;
  /**
   * When each hash slot, named by its restart record, was first asked after its last reply. In a cluster, the replies of
   * other nodes hide that one has stalled.
   */
  readonly #slotAskedAtMs = new Map<string, number>();

  constructor(instance: InternalInstance, options: HealthOptions, onLateReply: (call: HealthSample) => void) {
    this.#onLateReply = onLateReply;
    this.#instance = instance;
    this.#options = options;
    this.#progress = new ServerProgress(options.world);
  }

  /** Whether the server is expected to answer within the instance timeout. If not, the others needn't wait for it. */
  get isResponsive(): boolean {
    return this.#state.kind === 'responsive' && !this.#isDisconnected;
  }

  /** Whether the client has lost its connection, and is trying to get it back. */
  get isReconnecting(): boolean {
    return this.#instance.isReconnecting?.() === true;
  }

  /** Whether the server was already unresponsive when a request was made, so that its reply isn't merely late. */
  wasUnresponsiveAt(requestedAtMs: number): boolean {
    const state = this.#state;
    if (this.#isDisconnected) return true;
    return (
      state.kind !== 'responsive' && state.sinceMs <= requestedAtMs && !this.isBusyAheadOf(requestedAtMs)
    );
  }

  /** Whether the server is expected to grant a free lock before the spares are asked. */
  get isPreferred(): boolean {
    if (this.#refusal !== undefined || this.#hasRejectedKey || !this.isResponsive) return false;
    return this.#timedCall === undefined || this.#timedCallAgeMs < this.#options.spareAfterMs;
  }

  /** Whether the server has stopped working through its requests, so that sending more would only use up memory. */
  get isStalled(): boolean {
    return this.#isDisconnected || this.#silentMs >= MAX_SILENCE_MS || this.#progress.lagMs > MAX_LAG_MS;
  }

  /** When the server last failed to answer in time, on the monotonic clock, if it ever has. */
  get timedOutAtMs(): number | undefined {
    return this.#state.kind === 'silent' ? this.#options.world.monotonicMs() : this.#lastSilentAtMs;
  }

  /**
   * Returns why the server can't grant locks now, or undefined if it works as far as this client knows.
   * @param maxAgeMs ignores older errors and refusals, which may have ended without anyone asking again
   */
  describeFailure(maxAgeMs: number): Vote | undefined {
    const [state, { world, timeoutMs }] = [this.#state, this.#options];
    const nowMs = world.monotonicMs();
    const cause = this.#instance.connectionError?.();
    if (cause !== undefined) return { kind: 'down', cause };
    if (state.kind === 'failing' && nowMs - state.failedAtMs <= maxAgeMs)
      return { kind: 'down', cause: state.cause };
    // On a slow network, every reply misses the timeout.
    if (state.kind === 'silent' && this.#silentMs >= Math.min(this.#progress.lagMs, MAX_SILENCE_MS))
      return { kind: 'timed-out', afterMs: Math.round(timeoutMs + this.#silentMs) };
    if (this.#refusal === undefined) return undefined;
    const [vote, ageMs] = [this.#refusal.vote, nowMs - this.#refusal.atMs];
    if (vote.kind !== 'quarantined') return ageMs <= maxAgeMs ? vote : undefined;
    return ageMs < vote.leftMs ? { ...vote, leftMs: Math.ceil(vote.leftMs - ageMs) } : undefined;
  }

  /** Whether the server is still working through a burst, and hasn't passed a request made at this time. That one isn't lost. */
  isBusyAheadOf(requestedAtMs: number): boolean {
    return this.#progress.isQueuedInBurst(requestedAtMs) && !this.isStalled;
  }

  /** Like `isStalled`, but also true if only the cluster node with this restart record has stopped answering. */
  isStalledFor(record: string): boolean {
    const { world, timeoutMs } = this.#options;
    const askedAtMs = this.#slotAskedAtMs.get(record) ?? Number.POSITIVE_INFINITY;
    return this.isStalled || world.monotonicMs() - askedAtMs >= timeoutMs + MAX_SILENCE_MS;
  }

  /**
   * Whether a reply may still come, so that a step that can't do without it should wait.
   * @param sinceMs asks for a connection error to be confirmed by a probe from this time on, because it may be seconds old
   */
  mayAnswer(sinceMs?: number): boolean {
    const [instance, { world, failsFast }] = [this.#instance, this.#options];
    if (instance.isClosed?.() === true) return false;
    if (!failsFast || !this.#isDisconnected) return true;
    if (sinceMs === undefined || !this.isReconnecting) return false;
    if (world.monotonicMs() - sinceMs >= MAX_PROBE_WAIT_MS) return false;
    const failedAtMs = instance.lastFailedProbeAtMs?.();
    return failedAtMs !== undefined && failedAtMs < sinceMs;
  }

  /** Whether it is time for a round to try a server that isn't preferred. If so, the next try is scheduled. */
  takeRetry(): boolean {
    if (this.#timedCall !== undefined || this.#options.world.monotonicMs() < this.#retryAtMs) return false;
    this.#postponeRetry();
    return true;
  }

  onCall(call: HealthSample): void {
    const { world, sharedTimer, timeoutMs } = this.#options;
    this.#progress.onCall(call);
    if (this.#timedCall !== undefined || sharedTimer.isClosing) return;
    this.#timedCall = call;
    this.dueAtMs = world.monotonicMs() + timeoutMs;
    sharedTimer.add(this);
  }

  onReply(call: HealthSample, error: Error | undefined): void {
    const nowMs = this.#options.world.monotonicMs();
    const isTimed = call === this.#timedCall;
    const hasFailed = error !== undefined && !isKeyError(error);
    this.#progress.onReply(call, hasFailed, nowMs);
    if (this.#state.kind === 'silent') this.#lastSilentAtMs = nowMs;
    this.#state = hasFailed ? afterError(this.#state, error, nowMs) : afterReply(this.#state, isTimed);
    if (isTimed) this.#stopTiming();
  }

  onSlotCall(record: string): void {
    if (!this.#slotAskedAtMs.has(record)) this.#slotAskedAtMs.set(record, this.#options.world.monotonicMs());
  }

  /** An error doesn't count as a reply, because it may be the client's own timeout. */
  onSlotReply(record: string): void {
    this.#slotAskedAtMs.delete(record);
  }

  /** A server that can't grant locks still answers releases, so only its votes say whether it can. */
  onVote(vote: Vote): void {
    this.#hasRejectedKey = vote.kind === 'down' && isKeyError(vote.cause);
    if (!this.#hasRejectedKey)
      this.#refusal = isUnavailableVote(vote) ? { vote, atMs: this.#options.world.monotonicMs() } : undefined;
    if (isUnavailableVote(vote)) this.#postponeRetry();
  }

  /** Forgets the timeouts of the previous connection. */
  onReconnect(): void {
    this.#stopTiming();
    this.#state = RESPONSIVE;
    this.#progress.onReconnect();
  }

  onDue(): void {
    const nowMs = this.#options.world.monotonicMs();
    if (this.#timedCall !== undefined) this.#onLateReply(this.#timedCall);
    this.#timedCall = undefined;
    this.#state = afterTimeout(this.#state, nowMs);
    this.#lastSilentAtMs = nowMs;
    this.#retryAtMs = nowMs - this.#options.timeoutMs + RETRY_INTERVAL_MS;
  }

  /** The time since the first timeout that no reply has followed. */
  get #silentMs(): number {
    return this.#state.kind === 'silent' ? this.#options.world.monotonicMs() - this.#state.silentSinceMs : 0;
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
