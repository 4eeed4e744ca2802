/**
 * Fair locks: the callers wait in a queue at every instance, in the order of their tickets, and only the first one
 * asks for the lock. Tickets are those of Lamport's bakery algorithm: a waiter takes the largest ticket that a quorum
 * of instances gave it. A client that comes later has at least one instance in common with that quorum. There it gets
 * a larger ticket, and finds the earlier waiter in front until that one has the lock, has given up, or has not
 * renewed its place for `PLACE_TTL_MS`.
 *
 * So a waiter is never overtaken by clients that came after its ticket was final. It can only be overtaken by those
 * that took their tickets at the same time, and by those that do not ask for fairness. The queues only decide the
 * order; the locks are safe whatever the queues contain.
 */

import { numberOf, textOf } from '../../client/reply-word.ts';
import { keysOf, type ResourceKeys } from '../instance/key.ts';
import { queueRequest } from '../instance/request.ts';
import { askAll } from '../quorum/ask-all.ts';
import type { QuorumContext } from '../quorum/quorum-context.ts';
import type { Ask, LockKind } from './lock-kind.ts';

/** How long a waiter that has died keeps its place, by the instance's clock. */
const PLACE_TTL_MS = 2_000;
/** A waiter renews its place at least this often. */
const RENEW_MS = 500;
/** Tickets by which a waiter leaves the queue: with the lock, whose release will wake the next one, or without it. */
const LEAVE = -1;
const GIVE_UP = -2;

/** The keys of one resource's queue. */
export interface QueueKeys {
  readonly queue: string;
  readonly alive: string;
}

/** They share the hash slot of the resource. */
export function queueKeysOf(prefix: string, { resource }: ResourceKeys): QueueKeys {
  return {
    queue: keysOf(`${prefix}line:`, resource).lock,
    alive: keysOf(`${prefix}alive:`, resource).lock,
  };
}

/** What one instance answers about a waiter. */
interface Place {
  readonly before: number;
  readonly ticket: number;
}

export class FairKind implements LockKind {
  readonly channels: readonly string[];
  /** Empty: callers of the same process also wait in the queues of the instances. */
  readonly queues: readonly string[] = [];
  readonly keepsTurn = true;
  readonly longestWaitMs = RENEW_MS;
  readonly #context: QuorumContext;
  readonly #inner: LockKind;
  readonly #keys: readonly QueueKeys[];
  readonly #waiter: string;
  readonly #ttlMs: number;
  #ticket = 0;
  #firstSinceMs: number | undefined;

  /** @param inner the kind of lock that is requested when it is this caller's turn */
  constructor(
    context: QuorumContext,
    inner: LockKind,
    terms: { readonly keys: readonly ResourceKeys[]; readonly ttlMs: number; readonly waiter: string },
  ) {
    this.#context = context;
    this.#inner = inner;
    this.#keys = terms.keys.map((keys) => queueKeysOf(context.settings.prefix, keys));
    this.#waiter = terms.waiter;
    this.#ttlMs = terms.ttlMs;
    this.channels = [...inner.channels, ...this.#keys.map(({ queue }) => queue)];
  }

  /**
   * Whether this waiter is first in the queue at a quorum. Also renews its place. If too few instances answer, the
   * result is true, and the attempt to get the lock reports the reason.
   */
  async mayAsk(): Promise<boolean> {
    const nowMs = this.#context.settings.world.monotonicMs();
    if (this.#firstSinceMs !== undefined && nowMs - this.#firstSinceMs < RENEW_MS) return true;
    let places = await this.#takePlaces();
    const ticket = Math.max(...places.map((place) => place.ticket), this.#ticket);
    const isSettled = places.every((place) => place.ticket === ticket);
    this.#ticket = ticket;
    if (!isSettled) places = await this.#takePlaces();
    const { votes } = this.#context.quorum;
    const isFirst = places.length < votes || places.filter(({ before }) => before === 0).length >= votes;
    this.#firstSinceMs = isFirst ? nowMs : undefined;
    return isFirst;
  }

  ask(value: string): Ask {
    return this.#inner.ask(value);
  }

  refused(...verdicts: Parameters<LockKind['refused']>): ReturnType<LockKind['refused']> {
    return this.#inner.refused(...verdicts);
  }

  over(isAcquired: boolean): void {
    this.#inner.over(isAcquired);
    const ticket = isAcquired ? LEAVE : GIVE_UP;
    const request = queueRequest(this.#keys, this.#waiter, ticket, PLACE_TTL_MS);
    for (const batcher of this.#context.batchers) batcher.send(request, () => {});
  }

  /**
   * Takes or renews the place at all instances. Resolves to the places at a quorum, or at fewer if the time is over.
   */
  #takePlaces(): Promise<readonly Place[]> {
    return askAll(this.#context, {
      request: queueRequest(this.#keys, this.#waiter, this.#ticket, PLACE_TTL_MS),
      ttlMs: this.#ttlMs,
      read: readPlace,
      isEnough: (places) => isDecided(places, this.#context.quorum.votes),
    });
  }
}

/**
 * If a quorum agrees, that is enough. Otherwise the remaining instances are waited for: one that is out of date must
 * not make the caller wait.
 */
function isDecided(places: readonly Place[], votes: number): boolean {
  const first = places.filter(({ before }) => before === 0).length;
  return first >= votes || places.length - first >= votes;
}

function readPlace(answer: unknown): Place | undefined {
  if (!Array.isArray(answer) || textOf(answer[0]) !== 'place') return undefined;
  const [before, ticket] = [numberOf(answer[1]), numberOf(answer[2])];
  return before >= 0 && ticket >= 0 ? { before, ticket } : undefined;
}
