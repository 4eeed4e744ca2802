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
import type { QuorumContext } from '../quorum/quorum-context.ts';
import { ExclusiveKind, type LockKindParams, type RoundRequest } from './lock-kind.ts';

const BASE_RESERVATION_MS = 1_000;

export class MultiResourceKind extends ExclusiveKind {
  readonly #context: QuorumContext;
  #queueTicket: number;
  #reservation: Claim | undefined;
  #reservationMs = BASE_RESERVATION_MS;
  #reservedUntilMs: number;

  constructor(context: QuorumContext, params: LockKindParams, want: (ms: number) => void) {
    super(params, want);
    const { world } = context.settings;
    this.#context = context;
    this.#queueTicket = world.nowMicros();
    this.#reservedUntilMs = world.monotonicMs() + BASE_RESERVATION_MS;
  }

  override buildRequest(value: NewValue): RoundRequest {
    const { keys, ttlMs, tokenHint } = this.params;
    const nowMs = this.#context.settings.world.monotonicMs();
    if (nowMs >= this.#reservedUntilMs) {
      this.#giveUpReservations();
      // Go to the back of the queues, so that those who waited for a reservation get their turn.
      if (this.#reservation !== undefined) this.#queueTicket = this.#context.settings.world.nowMicros();
      this.#reservation = { resources: keys, value: `r${value}` };
      this.#reservationMs *= 2;
      this.#reservedUntilMs = nowMs + this.#reservationMs;
    }
    if (this.#reservation === undefined) return super.buildRequest(value);
    const place = { ticket: this.#queueTicket, reservation: this.#reservation.value };
    return { request: acquireOrReserveRequest({ resources: keys, value }, ttlMs, tokenHint(), place) };
  }

  override onFinished(isAcquired: boolean): void {
    super.onFinished(isAcquired);
    // On a single server, the grant has replaced the reservations.
    if (!isAcquired || this.#context.batchers.length > 1) this.#giveUpReservations();
  }

  #giveUpReservations(): void {
    const claim = this.#reservation;
    if (claim === undefined) return;
    const leave = stopReservingRequest(claim, this.#queueTicket);
    const release = releaseRequest(claim, 'waiters', this.params.ttlMs);
    for (const batcher of this.#context.batchers)
      for (const request of [leave, release]) batcher.send(request, () => {});
  }
}
