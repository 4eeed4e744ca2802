/**
 * A caller's place in a mutex's queue in Redis (see wait.lua). A release grants the lock directly to the first waiter
 * and notifies only that waiter (see part/hand-over.lua), which takes two network hops instead of four.
 *
 * These hand-over messages count as votes on the caller's last request. They form a lock if a quorum carries the same
 * token and every instance had refused that request, so that no release of its value can be in flight. In any other
 * case, such as a lost message or instances that chose different waiters, the caller asks again with a new value, which
 * takes over whatever the previous value was granted.
 */
import type { Timer } from '../../base/world.ts';
import type { ResourceKeys } from '../instance/key.ts';
import { type Claim, type Request, releaseRequest, waitRequest } from '../instance/request.ts';
import type { QuorumContext } from '../quorum/quorum-context.ts';
import { RoundRunner, type RoundTerms } from '../quorum/round-runner.ts';
import { CLOCK_GRAIN_MS, type Moment, momentOf } from '../round/validity.ts';
import type { Vote } from '../round/vote.ts';

/** After the first hand-over message, the caller waits this long for the others before it asks again. */
const GRANTS_WITHIN_MS = 20;

/**
 * When told to retry later, a queued caller waits this long, so that waiters that can't join the queue, such as
 * readers, go first.
 */
const OTHERS_FIRST_MS = 5;

/** A hand-over message from part/hand-over.lua. */
export interface HandOver {
  readonly value: string;
  readonly token: number;
  /** The time from the request's arrival to the grant, on the instance's clock. */
  readonly waitedMs: number;
}

/** Parses a hand-over message. Returns undefined for a message that only invites the caller to retry. */
export function parseHandOver(message: string): HandOver | undefined {
  const [value = '', token, waitedMs] = message.split(' ');
  const handOver = { value, token: Number(token), waitedMs: Number(waitedMs) };
  return Number.isSafeInteger(handOver.token) && handOver.waitedMs >= 0 ? handOver : undefined;
}

/** Returns a client's *inbox*: the channel on which instances send it messages about one lock. */
export function inboxOf({ lock }: ResourceKeys, client: string): string {
  return `${lock}:to:${client}`;
}

export interface QueuePlaceTerms {
  readonly keys: ResourceKeys;
  readonly client: string;
  readonly ttlMs: number;
  /** Wakes the waiting caller, so that it takes the lock or asks again. */
  readonly wake: () => void;
  /** Releases a grant that no caller is waiting for. */
  readonly onStray: (message: string, instance: number) => void;
}

export class QueuePlace {
  readonly #context: QuorumContext;
  readonly #terms: QueuePlaceTerms;
  readonly #ticket: number;
  /** The grants for the last request, by instance. */
  readonly #grants = new Map<number, HandOver>();
  #last: { readonly runner: RoundRunner; readonly terms: RoundTerms } | undefined;
  #previous = '-';
  #timer: Timer | undefined;

  constructor(context: QuorumContext, terms: QueuePlaceTerms) {
    this.#context = context;
    this.#terms = terms;
    this.#ticket = context.settings.world.nowMicros();
  }

  /**
   * Creates a round that takes or renews the place in the queue. It includes the instances where the previous request
   * is queued.
   */
  round(terms: Omit<RoundTerms, 'request' | 'asked'>): RoundRunner {
    const { firstAsked, hints } = this.#context;
    const { keys, ttlMs } = this.#terms;
    const asked = [
      ...new Set([...firstAsked.ofQueue(keys.lock), ...this.#queuedAt(), ...this.#grants.keys()]),
    ];
    this.#releasePrevious();
    this.#previous = this.#last?.runner.claim.value ?? '-';
    this.#forgetGrants();
    const all = { ...terms, request: this.#request(terms.claim, ttlMs, hints.of([keys.resource])), asked };
    this.#last = { runner: new RoundRunner(this.#context, all), terms: all };
    return this.#last.runner;
  }

  /** Handles a message in the client's inbox. */
  hear(message: string, instance: number): void {
    const { wake, onStray } = this.#terms;
    const handOver = parseHandOver(message);
    if (message === 'later') this.#timer ??= this.#context.settings.world.setTimer(wake, OTHERS_FIRST_MS);
    else if (handOver === undefined) wake();
    else if (handOver.value === this.#last?.runner.claim.value) this.#addGrant(handOver, instance);
    else if (handOver.value !== this.#previous || !this.#last?.terms.asked.includes(instance))
      onStray(message, instance);
  }

  /** Returns a won round if the hand-over messages received so far form a lock. */
  takeLock(): RoundRunner | undefined {
    const last = this.#last;
    const grants = [...this.#grants];
    const token = grants[0]?.[1].token;
    const same = grants.filter(([, grant]) => grant.token === token);
    if (last === undefined || token === undefined || same.length < this.#context.quorum.votes)
      return undefined;
    if (!last.runner.isCleanRefusal) return undefined;
    const { verdicts, asked, lease } = last.runner;
    const since = this.#leaseStart(lease.since, Math.min(...same.map(([, { waitedMs }]) => waitedMs)));
    const runner = new RoundRunner(this.#context, { ...last.terms, asked, since });
    const granted: Vote = { kind: 'granted', token };
    const others = asked.filter((instance) => this.#grants.get(instance)?.token !== token);
    this.#last = { runner, terms: last.terms };
    this.#forgetGrants();
    runner.replay([
      ...same.map(([instance]) => [instance, granted] as const),
      ...others.flatMap((instance) => {
        const verdict = verdicts[instance];
        return verdict?.kind === 'held' ? [[instance, verdict] as const] : [];
      }),
    ]);
    return runner.isWon ? runner : undefined;
  }

  /** Leaves the queues. If the caller didn't get the lock, it releases anything it was granted meanwhile. */
  leave(isAcquired: boolean): void {
    const runner = this.#last?.runner;
    const instances = new Set([...this.#queuedAt(), ...(isAcquired ? [] : this.#grants.keys())]);
    this.#forgetGrants();
    if (runner === undefined) return;
    this.#releasePrevious();
    for (const instance of instances) {
      const batcher = this.#context.batchers[instance];
      batcher?.send(this.#request(runner.claim, 0, 0), () => {});
      if (!isAcquired) batcher?.send(releaseRequest(runner.claim, 'if-held', this.#terms.ttlMs), () => {});
    }
  }

  /**
   * Releases the previous value on instances that may have missed the last request, and so may still hold a grant for
   * it.
   */
  #releasePrevious(): void {
    const runner = this.#last?.runner;
    if (runner === undefined || this.#previous === '-' || (runner.isWon && !runner.mayGrantLate)) return;
    const { verdicts, asked, claim } = runner;
    const request = releaseRequest({ ...claim, value: this.#previous }, 'nobody', this.#terms.ttlMs);
    for (const instance of asked)
      if (!['held', 'granted'].includes(verdicts[instance]?.kind ?? ''))
        this.#context.batchers[instance]?.send(request, () => {});
  }

  #addGrant(handOver: HandOver, instance: number): void {
    const { quorum, hints, settings } = this.#context;
    const { keys, wake } = this.#terms;
    hints.learn(keys.resource, handOver.token);
    this.#grants.set(instance, handOver);
    if (this.#grants.size >= quorum.votes) wake();
    else this.#timer ??= settings.world.setTimer(wake, GRANTS_WITHIN_MS);
  }

  #forgetGrants(): void {
    this.#grants.clear();
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** The instances that may have the last request in their queue. */
  #queuedAt(): readonly number[] {
    const runner = this.#last?.runner;
    if (runner === undefined || (runner.isWon && !runner.mayGrantLate)) return [];
    const { verdicts, asked } = runner;
    return asked.filter((instance) => ['held', 'unanswered'].includes(verdicts[instance]?.kind ?? ''));
  }

  /**
   * Returns the earliest time at which the grants can have been made: when the request was sent, plus its wait in the
   * queue.
   */
  #leaseStart(sent: Moment, waitedMs: number): Moment {
    const { clockRateBound, world } = this.#context.settings;
    const leastMs = Math.max(0, waitedMs * (1 - 2 * clockRateBound) - CLOCK_GRAIN_MS);
    const now = momentOf(world);
    return {
      wallMs: Math.min(sent.wallMs + leastMs, now.wallMs),
      monotonicMs: Math.min(sent.monotonicMs + leastMs, now.monotonicMs),
    };
  }

  #request(claim: Claim, ttlMs: number, hint: number): Request {
    return waitRequest(claim, ttlMs, hint, {
      ticket: this.#ticket,
      client: this.#terms.client,
      previous: this.#previous,
    });
  }
}
