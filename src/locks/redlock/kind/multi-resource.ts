/**
 * A mutex on several resources. It first waits for all of them to be free at once, which may never happen if each is
 * busy. So after a while it gathers them: it reserves one after another as they are released (see wait.lua).
 *
 * A holder of a later resource may itself be waiting for a reserved one. To resolve that deadlock, the caller gives up
 * its reservations from time to time, and keeps the next ones twice as long.
 */

import type { NewValue } from '../core/lock-value.ts';
import {
  acquireOrReserveRequest,
  type Claim,
  releaseRequest,
  stopReservingRequest,
} from '../core/request.ts';
import type { Caller } from '../wait/caller.ts';
import { ExclusiveKind, type RoundRequest } from './exclusive.ts';

const BASE_RESERVATION_MS = 1_000;

export class MultiResourceKind extends ExclusiveKind {
  #queueTicket: number;
  #reservation: Claim | undefined;
  #reservationMs = BASE_RESERVATION_MS;
  #reservedUntilMs: number;

  constructor(caller: Caller) {
    super(caller);
    const { world } = caller.context.settings;
    this.#queueTicket = world.nowMicros();
    this.#reservedUntilMs = world.monotonicMs() + BASE_RESERVATION_MS;
  }

  protected override buildRequest(value: NewValue): RoundRequest {
    const { keys, options } = this.caller;
    const nowMs = this.context.settings.world.monotonicMs();
    if (nowMs >= this.#reservedUntilMs) {
      this.#giveUpReservations();
      // Go to the back of the queues, so that those who waited for a reservation get their turn.
      if (this.#reservation !== undefined) this.#queueTicket = this.context.settings.world.nowMicros();
      this.#reservation = { resources: keys, value: `r${value}` };
      this.#reservationMs *= 2;
      this.#reservedUntilMs = nowMs + this.#reservationMs;
    }
    if (this.#reservation === undefined) return super.buildRequest(value);
    const place = { ticket: this.#queueTicket, reservation: this.#reservation.value };
    return {
      request: acquireOrReserveRequest(
        { resources: keys, value },
        options.ttlMs,
        this.context.tokenHints.highest,
        place,
      ),
    };
  }

  protected override cleanUp(isAcquired: boolean): void {
    super.cleanUp(isAcquired);
    // On a single server, the grant has replaced the reservations.
    if (!isAcquired || this.context.batchers.length > 1) this.#giveUpReservations();
  }

  #giveUpReservations(): void {
    const claim = this.#reservation;
    if (claim === undefined) return;
    const leave = stopReservingRequest(claim, this.#queueTicket);
    const release = releaseRequest(claim, 'waiters', this.caller.options.ttlMs);
    for (const batcher of this.context.batchers)
      for (const request of [leave, release]) batcher.send(request, () => {});
  }
}
