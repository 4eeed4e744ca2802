/**
 * Extends the default `waitMs` of the calls that a grace period or an outage has held up, directly or through the queue that
 * has built up meanwhile.
 *
 * A first-come, first-served queue that stops for a time delays no call by more than that time, so that is the most that a call
 * gets. If the lock is at most 80% busy, the queue is back to normal after four times as long, and the extension shrinks to nothing
 * over that time. It only counts while the lock changes hands, so a call behind a stuck holder fails after its usual `waitMs`.
 */
import type { RoundRunner } from '../voting/round-runner.ts';
import { MAX_REPORT_GAP_MS } from './retry.ts';

const DRAIN_TO_PAUSE_RATIO = 4;
/** The queue that has been quiet for the longest is forgotten first. Its callers then fail after their usual `waitMs`. */
const MAX_QUEUES = 10_000;

interface Queue {
  movedAtMs: number;
  /** The holder that a refusal has last named, for the lock or for each permit. */
  readonly holdersBySlot: Map<number | undefined, string>;
}

/** One call's wait. All times are on the monotonic clock. */
export interface Wait {
  readonly resources: readonly string[];
  readonly sinceMs: number;
}

export class PauseBacklog {
  readonly #maxExtensionMs: number;
  readonly #queuesByResource = new Map<string, Queue>();
  #beganAtMs = Number.NEGATIVE_INFINITY;
  #endsAtMs = Number.NEGATIVE_INFINITY;
  /** Unlike an outage, a grace period has a known end, so its callers wait for that. */
  #graceEndsAtMs = Number.NEGATIVE_INFINITY;
  /** The extension that an earlier pause still gave when this one began. */
  #carriedMs = 0;

  constructor(maxExtensionMs: number) {
    this.#maxExtensionMs = maxExtensionMs;
  }

  /** The length of the last pause. */
  get pausedMs(): number {
    return this.#endsAtMs - this.#beganAtMs;
  }

  /** Records that calls have been held up since `sinceMs`, and for how much longer if that is known. */
  recordPause(sinceMs: number, nowMs: number, graceLeftMs: number): void {
    if (sinceMs > this.#endsAtMs + MAX_REPORT_GAP_MS) {
      this.#carriedMs = this.#extensionMs(sinceMs);
      this.#beganAtMs = sinceMs;
    }
    if (graceLeftMs > 0) this.#graceEndsAtMs = nowMs + graceLeftMs;
    this.#endsAtMs = Math.max(nowMs, this.#graceEndsAtMs);
  }

  /** Records that a caller has moved up in the queue of a fair lock. */
  recordMove(resources: readonly string[], nowMs: number): void {
    if (this.#extensionMs(nowMs) > 0) for (const each of resources) this.#touchQueue(each).movedAtMs = nowMs;
  }

  /** Records a round that Redis has answered as usual. */
  recordAnswer(resources: readonly string[], runner: RoundRunner, nowMs: number): void {
    if (this.#extensionMs(nowMs) === 0) return;
    // An operator may have ended the grace period. If another hash slot still has one, its callers report it again.
    this.#graceEndsAtMs = Math.min(this.#graceEndsAtMs, nowMs);
    this.#endsAtMs = Math.min(this.#endsAtMs, nowMs);
    const { slot, value } = runner.claim;
    const holder = runner.isWon ? value : runner.rivalValues.find(Boolean);
    if (holder === undefined) return;
    for (const queue of resources.map((each) => this.#touchQueue(each))) {
      if ((queue.holdersBySlot.get(slot) ?? holder) !== holder) queue.movedAtMs = nowMs;
      queue.holdersBySlot.set(slot, holder);
    }
  }

  /** Returns the time from which a call's default `waitMs` counts. */
  findWaitStartMs(wait: Wait): number {
    const { sinceMs } = wait;
    const extensionMs = this.#extensionMs(sinceMs);
    if (extensionMs === 0) return sinceMs;
    const afterGraceMs = Math.min(this.#graceEndsAtMs, sinceMs + this.#maxExtensionMs);
    return Math.max(sinceMs, afterGraceMs, Math.min(this.#findLastMoveMs(wait), sinceMs + extensionMs));
  }

  /**
   * Whether the pause is to blame for a call that times out now: it can account for much of the wait, and the queue is moving.
   * @param isExtended whether the call has the default `waitMs`. Other calls time out too soon to pass a backlog on to later ones
   */
  isToBlame(wait: Wait, waitMs: number, isExtended: boolean, nowMs: number): boolean {
    const lostMs = isExtended
      ? this.#extensionMs(wait.sinceMs)
      : this.#endsAtMs - Math.max(wait.sinceMs, this.#beganAtMs);
    return lostMs >= waitMs / 2 && nowMs - this.#findLastMoveMs(wait) < waitMs;
  }

  #extensionMs(sinceMs: number): number {
    if (this.#beganAtMs === Number.NEGATIVE_INFINITY) return 0;
    const drainedMs = Math.max(0, sinceMs - this.#endsAtMs) / DRAIN_TO_PAUSE_RATIO;
    return Math.max(0, Math.min(this.#carriedMs + this.pausedMs, this.#maxExtensionMs) - drainedMs);
  }

  #findLastMoveMs({ resources }: Wait): number {
    const timesMs = resources.map((each) => this.#queuesByResource.get(each)?.movedAtMs ?? -Infinity);
    return Math.max(...timesMs);
  }

  #touchQueue(resource: string): Queue {
    const queues = this.#queuesByResource;
    const queue = queues.get(resource) ?? { movedAtMs: Number.NEGATIVE_INFINITY, holdersBySlot: new Map() };
    queues.delete(resource);
    queues.set(resource, queue);
    if (queues.size > MAX_QUEUES) queues.delete(queues.keys().next().value as string);
    return queue;
  }
}
