/**
 * A *bid* is one request for a permit. It is an ordinary round for the permit that it claims, but the coordinator may instead
 * *offer* another one: in its answer, or later, when the bid has reached the head of the queue.
 */
import type { ResourceKeys } from '../core/key.ts';
import type { NewValue } from '../core/lock-value.ts';
import { hasKeyword } from '../core/reply.ts';
import { type NewClaim, type PermitTerms, permitRequest, releaseRequest } from '../core/request.ts';
import { parseVote, type Vote } from '../core/vote.ts';
import { countReleased } from '../failure/release-vote.ts';
import type { AnswerListener } from '../instance/request-batcher.ts';
import type { QuorumContext } from '../quorum/quorum-context.ts';
import { RoundRunner, type RoundTerms } from '../quorum/round-runner.ts';
import { Latch } from '../wait/latch.ts';

/** A permit that the coordinator has stored under the value of a bid. */
export interface Offer {
  readonly bid: Bid;
  readonly slot: number;
  /** 0 unless the offer can count as a vote. */
  readonly token: number;
  readonly waitedMs: number;
}

export interface BidParams extends Omit<PermitTerms, 'alternatives'> {
  readonly value: NewValue;
  readonly ttlMs: number;
  /** The claimed permit, and its alternatives. */
  readonly slots: readonly number[];
  readonly coordinator: number;
  readonly instancesToAsk: readonly number[];
  readonly keysOf: (slot: number) => ResourceKeys;
  /** Receives the coordinator's answer. */
  readonly onAnswer: AnswerListener;
  readonly onOffer: (offer: Offer) => void;
  readonly isCallFinished: () => boolean;
}

export class Bid {
  readonly params: BidParams;
  readonly round: RoundRunner;
  readonly answered = new Latch();
  /** The coordinator's vote on the claimed permit. */
  vote: Vote | undefined;
  readonly #context: QuorumContext;
  readonly #claim: NewClaim;
  readonly #offeredSlots: number[] = [];
  #hasLeft = false;

  constructor(context: QuorumContext, params: BidParams, terms: RoundTerms) {
    const {
      value,
      ttlMs,
      keysOf,
      coordinator: instance,
      instancesToAsk,
      ticket,
      client,
      previousValue,
      waitsFor,
    } = params;
    const [slot = 0, ...others] = params.slots;
    const claim = { resources: [keysOf(slot)], value, slot };
    const hint = context.tokenHints.next();
    const place = { ticket, client, previousValue, waitsFor, alternatives: others.map(keysOf) };
    const plain = { ticket: 0, client, previousValue, waitsFor: 'nothing', alternatives: [] } as const;
    this.params = params;
    this.#context = context;
    this.#claim = claim;
    this.round = new RoundRunner(context, {
      ...terms,
      instancesToAsk,
      request: permitRequest(claim, ttlMs, hint, plain),
      coordinator: { instance, request: permitRequest(claim, ttlMs, hint, place) },
      onAnswer: (answer, from) => from === instance && this.#onAnswer(answer),
    });
  }

  get isQueued(): boolean {
    return this.vote?.kind === 'held' && this.isOpen;
  }

  /** Whether the coordinator may make an offer, or may have made one that hasn't arrived. */
  get isOpen(): boolean {
    if (this.#offeredSlots.length > 0 || this.#hasLeft) return false;
    const { kind = 'down' } = this.vote ?? {};
    return kind === 'down' || (kind === 'held' && this.params.waitsFor !== 'nothing');
  }

  /** Whether the caller may still accept an offer to this bid. Until then, a repeated message must not release it. */
  get isInUse(): boolean {
    return this.#offeredSlots.length > 0 && !this.params.isCallFinished();
  }

  /** Passes an offer to the caller. Each permit is only passed once, so the caller can't accept one that it has declined. */
  offer(slot: number, token = 0, waitedMs = 0): void {
    if (this.#offeredSlots.includes(slot)) return;
    this.#offeredSlots.push(slot);
    if (token > 0) this.#context.tokenHints.recordToken(token);
    this.params.onOffer({ bid: this, slot, token, waitedMs });
  }

  /** Returns a won round if an offer alone is a quorum. Otherwise another bid must take the offer over. */
  accept({ slot, token, waitedMs }: Offer): RoundRunner | undefined {
    const { coordinator, value, keysOf } = this.params;
    const grants = new Map([[coordinator, { value, token, waitedMs }]]);
    return this.round.acceptHandOver(grants, { resources: [keysOf(slot)], slot });
  }

  /** Passes an offered permit to the next waiter. */
  decline(slot: number): void {
    const { coordinator, value, keysOf, ttlMs } = this.params;
    const request = releaseRequest({ resources: [keysOf(slot)], value }, 'waiters', ttlMs);
    this.#context.batchers[coordinator]?.send(request, () => {});
  }

  /** @param onLeft is called if the bid was still in the queue, so that no offer can be on its way */
  leaveQueue(onLeft?: () => void): void {
    if (!this.isOpen || this.params.waitsFor === 'nothing') return;
    const request = permitRequest(this.#claim, 0, 0, { ...this.params, alternatives: [] });
    this.#context.batchers[this.params.coordinator]?.send(request, (answer) => {
      this.#hasLeft ||= countReleased(answer) === 1;
      if (this.#hasLeft) onLeft?.();
    });
  }

  #onAnswer(answer: unknown): void {
    this.vote = parseVote(answer);
    const [word, index, token] = hasKeyword(answer, 'held') ? answer.slice(-3) : [];
    const slot = word === 'offer' ? this.params.slots[Number(index)] : undefined;
    if (slot !== undefined) this.offer(slot, Number(token));
    this.params.onAnswer(answer, this.params.coordinator);
    this.answered.open();
  }
}
