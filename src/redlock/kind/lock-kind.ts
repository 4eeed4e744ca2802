/**
 * Defines `LockKind`, the part of acquiring a lock that differs between mutexes, read locks, semaphores and fair locks.
 * An Acquisition runs the rounds and waits (see redlock/acquisition.ts). The LockKind decides what each round requests,
 * and what to do after a refusal.
 */

import type { ResourceKeys } from '../instance/key.ts';
import { acquireRequest, type Claim, type Request, shareRequest } from '../instance/request.ts';
import type { Verdict } from '../round/error.ts';

/** The request of one round. */
export interface Ask {
  readonly claim: Claim;
  readonly request: Request;
  /** Undoes a grant if the round is lost. By default, the grant is released. */
  readonly undo?: Request;
}

/** The strategy for requesting one kind of lock. Each acquisition creates its own. */
export interface LockKind {
  /** The channels on which a release may change the result of the next round. */
  readonly channels: readonly string[];
  /** Names of the queues in this process in which the caller waits for its turn. */
  readonly queues: readonly string[];
  /**
   * If true, the next caller in this process must wait until this lock has ended. If false, it may try as soon as this
   * lock is acquired.
   */
  readonly keepsTurn: boolean;
  /**
   * The resource whose queue in Redis the caller joins while waiting. Undefined for kinds that don't use that queue.
   */
  readonly queued?: ResourceKeys | undefined;
  /** Resolves to whether it is this caller's turn. Only kinds with their own ordering implement it. */
  mayAsk?(): Promise<boolean>;
  /** Builds the request for the next round. @param value identifies the holder */
  ask(value: string): Ask;
  /**
   * Called after a lost round. Returns true to retry immediately, which it must only do a bounded number of times in a
   * row.
   */
  refused(verdicts: readonly Verdict[]): Promise<boolean> | boolean;
  /** The longest wait before the next round, however long the lock's remaining TTL is. */
  readonly longestWaitMs: number;
  /** Called when the acquisition has finished, with or without a lock. */
  over(isAcquired: boolean): void;
}

/** The constructor arguments that all kinds share. */
export interface LockKindTerms {
  readonly keys: readonly ResourceKeys[];
  readonly ttlMs: number;
  /** Returns the highest fencing counter known at the moment. */
  readonly hint: () => number;
}

/** A waiting caller retries at least this often, because a subscription can fail silently. */
export const MAX_SILENCE_MS = 1_000;

/** A mutex. It is also the writer's side of a read/write lock. */
export class ExclusiveKind implements LockKind {
  readonly channels: readonly string[];
  readonly queues: readonly string[];
  readonly keepsTurn = true;
  readonly queued: ResourceKeys | undefined;
  readonly longestWaitMs = MAX_SILENCE_MS;
  readonly #terms: LockKindTerms;
  readonly #want: ((ms: number) => void) | undefined;
  #hasWanted = false;

  /**
   * @param want asks all instances to admit no new readers for the given time. It is undefined for callers with
   * `waitMs: 0`
   */
  constructor(terms: LockKindTerms, want: ((ms: number) => void) | undefined, queued?: ResourceKeys) {
    this.queued = queued;
    this.#terms = terms;
    this.#want = want;
    this.channels = terms.keys.map(({ lock }) => lock);
    this.queues = terms.keys.map(({ resource }) => resource);
  }

  ask(value: string): Ask {
    const { keys, ttlMs, hint } = this.#terms;
    const claim: Claim = { resources: keys, value };
    return { claim, request: acquireRequest(claim, ttlMs, hint()) };
  }

  /** Asks the instances to admit no new readers, which could otherwise starve the writer. */
  refused(verdicts: readonly Verdict[]): boolean {
    const readersMs = verdicts.flatMap((one) =>
      one.kind === 'held' && one.by === 'readers' ? [one.pttlMs] : [],
    );
    if (readersMs.length > 0 && this.#want !== undefined) {
      this.#hasWanted = true;
      this.#want(Math.min(Math.max(...readersMs), MAX_SILENCE_MS) + WANT_GRACE_MS);
    }
    return false;
  }

  /**
   * If the writer gives up, lets readers in again. If it got the lock, that has already removed its "writer waiting"
   * marker.
   */
  over(isAcquired: boolean): void {
    if (this.#hasWanted && !isAcquired) this.#want?.(0);
  }
}

/**
 * Readers are kept out for this much longer than the last reader's remaining time, to cover the jitter and network
 * delay of the writer's next round.
 */
const WANT_GRACE_MS = 100;

/** The reader's side of a read/write lock. */
export class SharedKind implements LockKind {
  readonly channels: readonly string[];
  readonly queues: readonly string[];
  readonly keepsTurn = false;
  readonly longestWaitMs = MAX_SILENCE_MS;
  readonly #terms: LockKindTerms;

  constructor(terms: LockKindTerms) {
    this.#terms = terms;
    this.channels = terms.keys.map(({ lock }) => lock);
    this.queues = terms.keys.map(({ resource }) => resource);
  }

  ask(value: string): Ask {
    const { keys, ttlMs, hint } = this.#terms;
    const claim: Claim = { resources: keys, value, mode: 'shared' };
    return { claim, request: shareRequest(claim, ttlMs, hint()) };
  }

  refused(): boolean {
    return false;
  }

  over(): void {}
}
