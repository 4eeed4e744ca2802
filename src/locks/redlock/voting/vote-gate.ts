/**
 * Holds back or discards the replies to a round while clients with other servers may have the same lock. Most rounds need no
 * gate. It can delay a vote or turn it against the lock, but never creates a grant.
 *
 * - Replies wait for the comparison of server lists (overlap-check.ts), and then count as far as its result allows.
 * - So do the replies to a round in which a server votes that was missing from the last comparison.
 * - Grants wait briefly for a server that other clients use alone. If such a client holds the lock, they count as refusals.
 */

import { isQuorum } from '../core/quorum.ts';
import type { LeaseReply } from '../core/vote.ts';
import { warnOfOtherServers } from '../instance/warning.ts';
import type { Failure } from '../message/answer.ts';
import { isSingleServerValue } from '../message/lock-value.ts';
import type { LeaseRequest } from '../message/request.ts';
import { DEFAULT_SPARE_AFTER_MS, instanceTimeoutOf } from '../option.ts';
import type { TimedOperation } from '../scheduling/shared-timer.ts';
import type { Held } from '../script/acquire.ts';
import type { OverlapCheck } from './overlap-check.ts';
import type { QuorumContext } from './quorum-context.ts';

type Reply = LeaseReply | Failure;

export interface GatedRound {
  readonly request: LeaseRequest;
  send(instance: number): void;
  /** Sends the request to an instance, unless it has been asked. */
  include(instance: number): void;
  count(reply: Reply, instance: number): void;
  releaseGrant(instance: number): void;
}

export class UnprovenVote extends Error {
  override message = 'another client with this prefix lists other servers, and may not use this one';
}

/** Whether a client of one server holds the lock, although this quorum could win it without that server. */
export function isHeldAlone({ quorum }: QuorumContext, reply: Reply): reply is Held {
  return reply.kind === 'held' && quorum.mayBeSilent > 0 && isSingleServerValue(reply.holder ?? '');
}

export class VoteGate implements TimedOperation {
  dueAtMs = 0;
  timerLink: TimedOperation['timerLink'];
  readonly #context: QuorumContext;
  readonly #round: GatedRound;
  readonly #heldBack: (readonly [Reply, number])[] = [];
  /** A refused client sends no request, because its grants would get in the way of the other client. */
  readonly #unsent = new Set<number>();
  readonly #answered = new Set<number>();
  readonly #granted: number[] = [];
  /** The instances whose grants were counted while they were gaps. No later grant counts unless these have been proven. */
  readonly #countedGaps: number[] = [];
  #stopWaitingForCheck: (() => void) | undefined;
  /** A round starts at most one exchange of its own. */
  #mayRecheck: boolean;
  #hasRechecked = false;
  #awaitsSharedServers: boolean;
  #singleServerHolder: Held | undefined;

  /** @param check set if the round must wait for its exchange */
  constructor(context: QuorumContext, round: GatedRound, check: OverlapCheck | undefined) {
    this.#context = context;
    this.#round = round;
    this.#awaitsSharedServers = round.request.isAcquisition;
    this.#mayRecheck = round.request.isAcquisition;
    this.#stopWaitingForCheck = check?.onFinished(() => this.#onChecked());
  }

  ask(instance: number): void {
    if (this.#stopWaitingForCheck === undefined || this.#context.overlapCheck?.conflict === undefined) {
      this.#round.send(instance);
      return;
    }
    this.#unsent.add(instance);
    this.#startTimer();
  }

  onReply(reply: Reply, instance: number): void {
    const { settings, batchers, instanceSelector } = this.#context;
    this.#answered.add(instance);
    if (this.#round.request.isAcquisition && isHeldAlone(this.#context, reply)) {
      this.#singleServerHolder = reply;
      instanceSelector.addShared(instance);
      warnOfOtherServers(
        settings.prefix,
        `locks the same names on ${batchers[instance]!.instance.name} alone`,
      );
    }
    if (reply.kind === 'granted') this.#granted.push(instance);
    this.#heldBack.push([reply, instance]);
    this.#advance();
  }

  onDue(): void {
    if (this.#stopWaitingForCheck === undefined) this.#awaitsSharedServers = false;
    // An exchange that began after the grants needs a whole round trip, which can take longer than this timer.
    else if (
      isQuorum(this.#context.quorum, this.#granted.length) &&
      this.#context.overlapCheck?.isUnanswered
    ) {
      this.#startTimer();
      return;
    }
    this.#context.overlapCheck?.stopWaiting();
    this.#onChecked();
  }

  /** Called once the round is decided, so that its late grants are released without delay. */
  open(): void {
    this.#awaitsSharedServers = false;
    this.#mayRecheck = false;
    this.#unsent.clear();
    this.#onChecked();
  }

  #recheckIfNeeded(): void {
    const { overlapCheck: check, quorum } = this.#context;
    if (check === undefined || !this.#mayRecheck || this.#stopWaitingForCheck !== undefined) return;
    // Too few grants win nothing, and the error for a missing quorum should show which servers work.
    if (!check.isAdmitted && !isQuorum(quorum, this.#granted.length)) return;
    if (!this.#granted.some((instance) => check.needsRecheck(instance))) return;
    this.#mayRecheck = false;
    this.#hasRechecked = true;
    if (check.recheck()) this.#stopWaitingForCheck = check.onFinished(() => this.#onChecked());
  }

  #onChecked(): void {
    const cause = this.#context.overlapCheck?.conflict;
    this.#stopWaitingForCheck?.();
    this.#stopWaitingForCheck = undefined;
    this.#context.sharedTimer.delete(this);
    for (const instance of this.#unsent)
      if (cause === undefined) this.#round.send(instance);
      else this.#heldBack.push([{ kind: 'down', cause }, instance]);
    this.#unsent.clear();
    this.#advance();
  }

  #advance(): void {
    this.#recheckIfNeeded();
    const hasAnswer = this.#heldBack.some(([{ kind }]) => kind !== 'down');
    if (hasAnswer && (this.#stopWaitingForCheck !== undefined || this.#askSharedServers())) {
      this.#startTimer();
      return;
    }
    if (this.#stopWaitingForCheck === undefined) this.#context.sharedTimer.delete(this);
    for (const [reply, instance] of this.#heldBack.splice(0)) {
      const refusal = this.#findRefusal(reply, instance);
      if (reply.kind === 'granted') {
        if (refusal !== undefined) this.#round.releaseGrant(instance);
        else if (this.#context.overlapCheck?.isGap(instance)) this.#countedGaps.push(instance);
      }
      this.#round.count(refusal ?? reply, instance);
    }
  }

  /** Returns whether the reply of a server that other clients use alone is still to come. */
  #askSharedServers(): boolean {
    const { instanceSelector, batchers, overlapCheck } = this.#context;
    if (!this.#awaitsSharedServers || overlapCheck?.conflict !== undefined) return false;
    const awaited = instanceSelector.shared.filter(
      (each) => !this.#answered.has(each) && batchers[each]!.health.isPreferred,
    );
    for (const instance of awaited) this.#round.include(instance);
    return awaited.length > 0;
  }

  #findRefusal(reply: Reply, instance: number): Reply | undefined {
    const check = this.#context.overlapCheck;
    if (check?.conflict !== undefined) return { kind: 'down', cause: check.conflict };
    if (reply.kind !== 'granted' && reply.kind !== 'extended') return undefined;
    if (this.#singleServerHolder !== undefined) return this.#singleServerHolder;
    const isUnproven = [instance, ...this.#countedGaps].some(
      (each) => check?.isUnproven(each) || (this.#hasRechecked && check?.isGap(each)),
    );
    return isUnproven ? { kind: 'down', cause: new UnprovenVote() } : undefined;
  }

  #startTimer(): void {
    const { settings, sharedTimer } = this.#context;
    if (this.timerLink !== undefined) return;
    const timeoutMs = instanceTimeoutOf(settings, this.#round.request.ttlMs);
    const sharedMs = Math.min(Math.max(settings.spareAfterMs, DEFAULT_SPARE_AFTER_MS), timeoutMs);
    this.dueAtMs =
      settings.world.monotonicMs() + (this.#stopWaitingForCheck === undefined ? sharedMs : timeoutMs);
    sharedTimer.add(this);
  }
}
