/**
 * A mutex on several resources. It first waits for all of them to be free at once, which may never happen if each is
 * busy. So after a while it gathers them: it reserves one after another as they are released (see wait.lua).
 *
 * A holder of a later resource may itself be waiting for a reserved one. To resolve that deadlock, the caller gives up
 * its reservations from time to time, and keeps the next ones twice as long.
 */

import { type NewValue, toReservationValue } from '../message/lock-value.ts';
import type { Claim } from '../message/request.ts';
import { releaseRequest } from '../script/release.ts';
import { leaveQueueRequest, reservingPosition, waitRequest } from '../script/wait.ts';
import type { Caller } from '../wait/caller.ts';
import { ExclusiveKind, type RoundRequest } from './exclusive.ts';

const FIRST_PHASE_MS = 1_000;

/** A caller starts out waiting. Each time `endsAtMs` passes on the monotonic clock, it starts to gather afresh. */
type Phase = { readonly durationMs: number; readonly endsAtMs: number; readonly ticket: number } & (
  | { readonly kind: 'waiting' }
  | { readonly kind: 'gathering'; readonly reservation: Claim }
);

export class MultiResourceKind extends ExclusiveKind {
  #phase: Phase;

  constructor(caller: Caller) {
    super(caller);
    const { world } = caller.context.settings;
    this.#phase = {
      kind: 'waiting',
      ticket: world.nowMicros(),
      durationMs: FIRST_PHASE_MS,
      endsAtMs: world.monotonicMs() + FIRST_PHASE_MS,
    };
  }

  protected override buildRequest(value: NewValue): RoundRequest {
    const { keys, options } = this.caller;
    const nowMs = this.context.settings.world.monotonicMs();
    if (nowMs >= this.#phase.endsAtMs) this.#startGathering(value, nowMs);
    const phase = this.#phase;
    if (phase.kind === 'waiting') return super.buildRequest(value);
    const place = reservingPosition(phase.ticket, phase.reservation.value);
    return {
      request: waitRequest({ resources: keys, value }, options.ttlMs, this.context.tokenHints.highest, place),
    };
  }

  protected override cleanUp(isAcquired: boolean): void {
    super.cleanUp(isAcquired);
    // On a single server, the grant has replaced the reservations.
    if (!isAcquired || this.context.batchers.length > 1) this.#giveUpReservations();
  }

  #startGathering(value: NewValue, nowMs: number): void {
    this.#giveUpReservations();
    const last = this.#phase;
    const durationMs = 2 * last.durationMs;
    this.#phase = {
      kind: 'gathering',
      // After giving reservations up, go to the back of the queues, so that those who waited for them get their turn.
      ticket: last.kind === 'gathering' ? this.context.settings.world.nowMicros() : last.ticket,
      reservation: { resources: this.caller.keys, value: toReservationValue(value) },
      durationMs,
      endsAtMs: nowMs + durationMs,
    };
  }

  #giveUpReservations(): void {
    if (this.#phase.kind === 'waiting') return;
    const { reservation, ticket } = this.#phase;
    const leave = leaveQueueRequest(reservation, reservingPosition(ticket, reservation.value));
    const release = releaseRequest(reservation, 'waiters', this.caller.options.ttlMs);
    for (const batcher of this.context.batchers)
      for (const request of [leave, release]) batcher.send(request, () => {});
  }
}
