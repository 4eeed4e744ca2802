/**
 * The kinds of locks: what differs between them while they are acquired. An Acquisition makes the rounds and waits
 * (redlock/acquisition.ts). The kind decides what each round requests, and what else is done after a refusal.
 */

import type { ResourceKeys } from '../instance/key.ts';
import { acquireRequest, type Claim, type Request, shareRequest } from '../instance/request.ts';
import type { Verdict } from '../round/error.ts';

/** The request of one round. */
export interface Ask {
  readonly claim: Claim;
  readonly request: Request;
  /** Gives a grant back if the round is lost. Default: a release. */
  readonly undo?: Request;
}

/** How locks of one kind are requested; created for each acquisition. */
export interface LockKind {
  /** Channels with releases that may change the result of the next round. */
  readonly channels: readonly string[];
  /** Names of the queues in this process in which the caller waits for its turn. */
  readonly queues: readonly string[];
  /**
   * True if the next caller in this process may only try when this lock has ended; false if it may as soon as this
   * one has its lock.
   */
  readonly keepsTurn: boolean;
  /** The resource whose queue at the instances the caller joins while it waits, if it can. */
  readonly queued?: ResourceKeys | undefined;
  /** For kinds that have an order of their own: whether it is this caller's turn. */
  mayAsk?(): Promise<boolean>;
  /** The request of the next round. @param value identifies the holder */
  ask(value: string): Ask;
  /**
   * Called after a lost round. Returns true if another one should follow immediately, which happens only a limited
   * number of times in a row.
   */
  refused(verdicts: readonly Verdict[]): Promise<boolean> | boolean;
  /** The longest wait before the next round, whatever the refusals say, ms. */
  readonly longestWaitMs: number;
  /** The acquisition has ended, with or without a lock. */
  over(isAcquired: boolean): void;
}

/** What every kind is created with. */
export interface LockKindTerms {
  readonly keys: readonly ResourceKeys[];
  readonly ttlMs: number;
  /** The highest known counter at the time of the call. */
  readonly hint: () => number;
}

/**
 * A waiting caller tries again after this time at the latest, because a subscription may have failed without any
 * sign.
 */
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

  /** @param want asks all instances to admit no new readers for this time; undefined for callers that do not wait */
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

  /** New readers could keep a writer out for ever, so it asks the instances to admit no more of them. */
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

  /** A writer that gives up lets readers in again. One that gets its lock has overwritten the mark. */
  over(isAcquired: boolean): void {
    if (this.#hasWanted && !isAcquired) this.#want?.(0);
  }
}

/** Added to the time of the last reader: the random delay of the writer's next round, and its way to the instance. */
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
