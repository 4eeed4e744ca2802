/**
 * Works out each lock's claims. A claim is a period during which the library tells the client that it holds the lock.
 *
 * A claim starts at the grant, or at an extension that arrives after the previous claim has expired. It ends at the
 * deadline, or earlier if the library reports a loss, the client releases the lock, or the client dies.
 */
import type { EventOf } from '../../history/event.ts';
import type { Span } from './span.ts';

/** How a claim ended, or `open` if it lasted until the end of the history. */
export type ClaimEndReason = 'deadline' | 'told' | 'released' | 'killed' | 'denied' | 'open';

/** A period during which the library says that the client holds the lock. `requestedAtUs` is when the client requested it. */
export interface OwnershipClaim extends Span {
  readonly requestedAtUs: number;
}

/** A granted lock. */
export interface GrantedLock {
  readonly name: string;
  readonly acquireEvent: EventOf<'acquire'>;
  readonly grantEvent: EventOf<'granted'>;
  /**
   * The lock's claims, in chronological order and without overlaps. A lock that had already expired when it was granted
   * has a claim of one microsecond.
   */
  readonly claims: readonly OwnershipClaim[];
  /** The latest deadline that the library reported, or Infinity if it reports none. */
  readonly deadlineUs: number;
  readonly endReason: ClaimEndReason;
  /** The first notification that the lock was lost, if any. */
  readonly lossNotification: EventOf<'told'> | undefined;
  /** When the client first released the lock or died. */
  readonly releasedOrKilledAtUs: number | undefined;
}

interface MutableGrantedLock extends GrantedLock {
  readonly claims: { readonly requestedAtUs: number; readonly fromUs: number; untilUs: number }[];
  deadlineUs: number;
  endReason: ClaimEndReason;
  lossNotification: EventOf<'told'> | undefined;
  releasedOrKilledAtUs: number | undefined;
  hasEnded: boolean;
}

/** The minimum length of a claim (a period during which a client is told that it holds a lock). */
const MIN_CLAIM_US = 1;

export class ClaimTracker {
  readonly #holds = new Map<string, MutableGrantedLock>();
  readonly #holdsByClient = new Map<string, Set<MutableGrantedLock>>();

  onGranted(acquireEvent: EventOf<'acquire'>, grantEvent: EventOf<'granted'>): void {
    const name = `${acquireEvent.client}/${acquireEvent.op}`;
    const deadlineUs = grantEvent.untilUs ?? Number.POSITIVE_INFINITY;
    const hold: MutableGrantedLock = {
      name,
      acquireEvent,
      grantEvent,
      claims: [createClaim(acquireEvent.at, grantEvent.at, deadlineUs)],
      deadlineUs,
      endReason: 'open',
      lossNotification: undefined,
      releasedOrKilledAtUs: undefined,
      hasEnded: false,
    };
    this.#holds.set(name, hold);
    this.#openHoldsOf(acquireEvent.client).add(hold);
  }

  extend({ client, lock, at: requestedAtUs }: EventOf<'extend'>, { at, untilUs }: EventOf<'granted'>): void {
    const hold = this.#holds.get(`${client}/${lock}`);
    if (hold !== undefined && untilUs !== undefined) renewClaim(hold, { requestedAtUs, fromUs: at, untilUs });
  }

  onLossNotified(name: string, event: EventOf<'told'>): void {
    const hold = this.#holds.get(name);
    if (hold === undefined || hold.lossNotification !== undefined) return;
    hold.lossNotification = event;
    this.endHold(name, event.at, 'told');
  }

  /**
   * Records the library's answer when the client asks whether it still holds the lock. If the answer is yes, the
   * library is claiming that the lock is held at that moment, even if its deadline has passed.
   */
  onIsHeldResult(name: string, { at, held, untilUs }: EventOf<'asked'>): void {
    const hold = this.#holds.get(name);
    const last = hold?.claims.at(-1);
    if (hold === undefined || last === undefined || hold.hasEnded) return;
    if (!held) this.endHold(name, at, 'denied');
    else if (untilUs !== undefined) renewClaim(hold, { requestedAtUs: at, fromUs: at, untilUs });
    else if (at >= last.untilUs) hold.claims.push(createClaim(at, at, at));
  }

  endHold(name: string, at: number, end: ClaimEndReason): void {
    const hold = this.#holds.get(name);
    if (hold === undefined) return;
    if (end !== 'told') hold.releasedOrKilledAtUs ??= at;
    if (hold.hasEnded) return;
    hold.hasEnded = true;
    this.#openHoldsOf(hold.acquireEvent.client).delete(hold);
    const last = hold.claims.at(-1);
    hold.endReason = last !== undefined && last.untilUs <= at ? 'deadline' : end;
    if (last !== undefined) last.untilUs = Math.max(last.fromUs, Math.min(last.untilUs, at));
  }

  endHoldsOfClient(client: string, at: number): void {
    for (const { name } of this.#openHoldsOf(client)) this.endHold(name, at, 'killed');
  }

  finish(endAt: number): readonly GrantedLock[] {
    for (const open of this.#holdsByClient.values()) for (const hold of open) finishClaim(hold, endAt);
    return [...this.#holds.values()].flatMap(splitByResource);
  }

  #openHoldsOf(client: string): Set<MutableGrantedLock> {
    let open = this.#holdsByClient.get(client);
    if (open === undefined) {
      open = new Set();
      this.#holdsByClient.set(client, open);
    }
    return open;
  }
}

/** Splits a multi-resource lock into one lock per resource. */
function splitByResource(hold: GrantedLock): readonly GrantedLock[] {
  const { resources } = hold.acquireEvent;
  if (resources === undefined) return [hold];
  return resources.map((resource) => ({ ...hold, acquireEvent: { ...hold.acquireEvent, resource } }));
}

/** Extends the lock's current claim to a new deadline, or starts a new claim if that one has expired. */
function renewClaim(hold: MutableGrantedLock, { requestedAtUs, fromUs, untilUs }: OwnershipClaim): void {
  const last = hold.claims.at(-1);
  if (last === undefined || hold.hasEnded) return;
  hold.deadlineUs = untilUs;
  if (fromUs <= last.untilUs) last.untilUs = Math.max(untilUs, fromUs + MIN_CLAIM_US);
  else hold.claims.push(createClaim(requestedAtUs, fromUs, untilUs));
}

/**
 * Closes the lock's last claim (a period during which the client is told that it holds the lock) at the end of the
 * history, if the claim has no deadline. A claim with a deadline is left unchanged, even if the deadline is after the
 * end of the history.
 */
function finishClaim({ claims }: MutableGrantedLock, endAt: number): void {
  const last = claims.at(-1);
  if (last?.untilUs === Number.POSITIVE_INFINITY) last.untilUs = Math.max(last.fromUs, endAt) + MIN_CLAIM_US;
}

function createClaim(
  requestedAtUs: number,
  fromUs: number,
  deadlineUs: number,
): MutableGrantedLock['claims'][number] {
  return { requestedAtUs, fromUs, untilUs: Math.max(deadlineUs, fromUs + MIN_CLAIM_US) };
}
