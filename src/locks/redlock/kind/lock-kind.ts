/**
 * Defines `LockKind`, the part of acquiring a lock that differs between mutexes, read locks, semaphores and fair locks.
 * An Acquisition runs the rounds and waits (see locks/redlock/acquisition.ts). The LockKind decides what each round requests,
 * and what to do after a refusal.
 */

import type { ResourceKeys } from '../core/key.ts';
import type { NewValue } from '../core/lock-value.ts';
import { acquireRequest, type LeaseRequest, type Request } from '../core/request.ts';
import type { Verdict } from '../failure/error.ts';
import type { GroupMember } from '../wait/caller-group.ts';
import type { LocalQueue } from '../wait/local-queue.ts';
import { MAX_POLL_INTERVAL_MS } from '../wait/retry.ts';
import type { HeldBackPermit } from './held-back-permit.ts';

/** The request of one round. */
export interface RoundRequest {
  readonly request: LeaseRequest;
  /** The request that undoes an instance's grant if the round is lost. By default, a release request is sent. */
  readonly undoRequest?: Request;
  /** The instances to ask at once. By default, a quorum is asked first. */
  readonly instancesToAsk?: readonly number[];
}

/** The strategy for requesting one kind of lock. Each acquisition creates its own. */
export interface LockKind {
  /**
   * The pub/sub channels to listen on while waiting. A release announced on one of them may let the next round succeed.
   */
  readonly channels: readonly string[];
  /** Names of the queues in this process in which the caller waits for its turn. */
  readonly localQueueNames: readonly string[];
  /**
   * If true, the next caller in this process must wait until this lock is no longer held. If false, the next caller may
   * make its attempt as soon as this lock has been acquired.
   */
  readonly keepsTurnWhileHeld: boolean;
  /** The mutex or the permits whose queue in Redis the caller joins while waiting, if it uses that queue. */
  readonly queued?: readonly ResourceKeys[] | undefined;
  /** The caller's rank in that queue. By default, it is the time at which the caller joins. */
  readonly queueTicket?: number;
  /** The permit that the next round should ask for. */
  readonly slot?: number;
  /** Shares a turn with other callers in this process. Only kinds that allow several holders implement this. */
  joinGroup?(queue: LocalQueue): GroupMember;
  /** Set once the caller has joined a group whose members must be served in order. */
  readonly heldBack?: HeldBackPermit | undefined;
  /**
   * Resolves to true if it is this caller's turn to request the lock. Only lock kinds that decide the order of callers
   * themselves implement this method.
   */
  mayRequest?(): Promise<boolean>;
  /** Builds the request for the next round. @param value identifies the holder */
  buildRequest(value: NewValue): RoundRequest;
  /** Called right after a round's requests have been sent, if a release can wake the caller. */
  afterRequest?(): void;
  /**
   * Called after a round has failed to acquire the lock. Return true to retry immediately. An implementation must limit
   * how many times in a row it returns true.
   */
  onRefused(verdicts: readonly Verdict[]): Promise<boolean> | boolean;
  /** The maximum time to wait before the next round, even if the current holder's lock has a longer TTL remaining. */
  readonly maxRetryDelayMs: number;
  /** Replaces the `retry` option after any refusal but a split vote. */
  retryDelayMs?(): number;
  /** Called when the acquisition has finished, with or without a lock. */
  onFinished(isAcquired: boolean): void;
}

/** The constructor arguments that all kinds share. */
export interface LockKindParams {
  readonly keys: readonly ResourceKeys[];
  readonly ttlMs: number;
  /** Returns the highest value of the fencing token counter that this client currently knows of. */
  readonly tokenHint: () => number;
}

/** A mutex, and the writer's side of a read/write lock. Most other kinds only override a part of it. */
export class ExclusiveKind implements LockKind {
  channels: readonly string[];
  localQueueNames: readonly string[];
  readonly keepsTurnWhileHeld: boolean = true;
  readonly queued: readonly ResourceKeys[] | undefined;
  protected readonly params: LockKindParams;
  readonly #blockReaders: ((ms: number) => void) | undefined;
  #hasBlockedReaders = false;

  /**
   * @param blockReaders asks all instances to admit no new readers for the given time. It is undefined for callers with
   * `waitMs: 0`
   */
  constructor(params: LockKindParams, blockReaders?: (ms: number) => void, queued?: readonly ResourceKeys[]) {
    this.queued = queued;
    this.params = params;
    this.#blockReaders = blockReaders;
    this.channels = params.keys.map(({ channel }) => channel);
    this.localQueueNames = params.keys.map(({ resource }) => resource);
  }

  get maxRetryDelayMs(): number {
    return MAX_POLL_INTERVAL_MS;
  }

  buildRequest(value: NewValue): RoundRequest {
    const { keys, ttlMs, tokenHint } = this.params;
    return { request: acquireRequest({ resources: keys, value }, ttlMs, tokenHint()) };
  }

  /** Asks the instances to admit no new readers, which could otherwise starve the writer. */
  onRefused(verdicts: readonly Verdict[]): boolean {
    const readersMs = verdicts.flatMap((one) =>
      one.kind === 'held' && one.by === 'readers' ? [one.pttlMs] : [],
    );
    if (readersMs.length > 0 && this.#blockReaders !== undefined) {
      this.#hasBlockedReaders = true;
      this.#blockReaders(Math.min(Math.max(...readersMs), MAX_POLL_INTERVAL_MS) + READER_BLOCK_MARGIN_MS);
    }
    return false;
  }

  /**
   * Removes the "writer waiting" marker if the writer gives up, so that readers can acquire the lock again. If the
   * writer acquired the lock, acquiring it has already removed the marker.
   */
  onFinished(isAcquired: boolean): void {
    if (this.#hasBlockedReaders && !isAcquired) this.#blockReaders?.(0);
  }
}

/**
 * Readers are kept out for this much longer than the last reader's remaining time, to cover the jitter and network
 * delay of the writer's next round.
 */
const READER_BLOCK_MARGIN_MS = 100;
