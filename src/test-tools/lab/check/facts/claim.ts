/**
 * Works out each lock's claims. A claim is a period during which the library tells the client that it holds the lock.
 *
 * A claim starts at the grant, or at an extension that arrives after the previous claim has expired. It ends at the
 * deadline, or earlier if the library reports a loss, the client releases the lock, or the client dies.
 *
 * A lock with only a TTL tells its client nothing. Its work is assumed to end within the TTL, so its claim ends when its
 * key is due to expire. It only claims the lock after that by renewing a key that is no longer its own. If it is
 * granted without a key, its TTL counts from the grant, however long the call has waited. It may delete its own key once
 * the TTL is over on its own clock, which can be a little earlier than on the server's.
 *
 * If such a lock renews itself or aborts its signal, its work may take longer, so its claim outlasts its key. That only
 * holds until its process is paused: without a deadline to check, no lock can notice a pause in time.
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
   * has a claim of one microsecond, or none if it has only a TTL.
   */
  readonly claims: readonly OwnershipClaim[];
  /** The latest deadline: the library's own, or the key's if the lock has only a TTL. Otherwise Infinity. */
  readonly deadlineUs: number;
  readonly endReason: ClaimEndReason;
  /** The first notification that the lock was lost, if any. */
  readonly lossNotification: EventOf<'told'> | undefined;
  /** When the client first released the lock or died. */
  readonly releasedOrKilledAtUs: number | undefined;
}

export function isMutex({ acquireEvent }: GrantedLock): boolean {
  return acquireEvent.mode === 'exclusive' && acquireEvent.limit === 1;
}

interface MutableGrantedLock extends GrantedLock {
  readonly claims: { readonly requestedAtUs: number; readonly fromUs: number; untilUs: number }[];
  deadlineUs: number;
  endReason: ClaimEndReason;
  lossNotification: EventOf<'told'> | undefined;
  releasedOrKilledAtUs: number | undefined;
  hasEnded: boolean;
  /** When and why the client stopped relying on the lock, whatever its deadline. */
  stop: { readonly atUs: number; readonly reason: ClaimEndReason } | undefined;
  /** Whether the client is still in its critical section. */
  isWorking: boolean;
  /** The latest successful call to acquire or extend the lock. */
  confirmedRequest: EventOf<'acquire' | 'extend'>;
  /** The latest call to extend the lock, unless it has succeeded. */
  unconfirmedExtension: EventOf<'extend'> | undefined;
  /** When that call renewed another client's key. This only becomes a claim if the call succeeds. */
  foreignRenewalAtUs: number | undefined;
}

/** The minimum length of a claim (a period during which a client is told that it holds a lock). */
const MIN_CLAIM_US = 1;
/** The part of its TTL that a key is sure to last. The rest allows for clock drift. */
const SAFE_TTL_FRACTION = 0.9;
/**
 * Redis keeps a key throughout the millisecond in which it expires, but a script that compares a stored deadline with
 * `TIME` may already remove it. The excess allows for clock drift.
 */
const LAST_MILLISECOND_US = 1_100;

/** Returns when the keys of an `acquire` call are due to expire, or undefined if it has none. */
type FindKeyExpiry = (acquireEvent: EventOf<'acquire'>) => number | undefined;

export class ClaimTracker {
  readonly #findKeyExpiryUs: FindKeyExpiry;
  readonly #holds = new Map<string, MutableGrantedLock>();
  readonly #holdsByClient = new Map<string, Set<MutableGrantedLock>>();

  constructor(findKeyExpiryUs: FindKeyExpiry) {
    this.#findKeyExpiryUs = findKeyExpiryUs;
  }

  /** @param isKeyless whether the client is known to have had no key, as opposed to one that the lab can't see */
  onGranted(acquireEvent: EventOf<'acquire'>, grantEvent: EventOf<'granted'>, isKeyless: boolean): void {
    const name = `${acquireEvent.client}/${acquireEvent.op}`;
    const deadlineUs = grantEvent.isTtlOnly
      ? (this.#findKeyExpiryUs(acquireEvent) ??
        earliestExpiryUs(isKeyless ? { ...acquireEvent, at: grantEvent.at } : acquireEvent))
      : (grantEvent.untilUs ?? Number.POSITIVE_INFINITY);
    const hasNoClaim = grantEvent.isTtlOnly && deadlineUs <= grantEvent.at;
    const hold: MutableGrantedLock = {
      name,
      acquireEvent,
      grantEvent,
      claims: hasNoClaim ? [] : [createClaim(acquireEvent.at, grantEvent.at, deadlineUs)],
      deadlineUs,
      endReason: 'open',
      lossNotification: undefined,
      releasedOrKilledAtUs: undefined,
      hasEnded: false,
      stop: undefined,
      isWorking: true,
      confirmedRequest: acquireEvent,
      unconfirmedExtension: undefined,
      foreignRenewalAtUs: undefined,
    };
    this.#holds.set(name, hold);
    this.#openHoldsOf(acquireEvent.client).add(hold);
  }

  onExtendRequested(request: EventOf<'extend'>): void {
    const hold = this.#holds.get(`${request.client}/${request.lock}`);
    if (hold === undefined) return;
    hold.unconfirmedExtension = request;
    hold.foreignRenewalAtUs = undefined;
  }

  extend(request: EventOf<'extend'>, { at, untilUs }: EventOf<'granted'>): void {
    const hold = this.#holds.get(`${request.client}/${request.lock}`);
    if (hold === undefined || hold.hasEnded) return;
    hold.confirmedRequest = request;
    hold.unconfirmedExtension = undefined;
    if (untilUs !== undefined) renewClaim(hold, { requestedAtUs: request.at, fromUs: at, untilUs });
    if (!hold.grantEvent.isTtlOnly) return;
    const { foreignRenewalAtUs } = hold;
    if (foreignRenewalAtUs !== undefined) claimAgain(hold, foreignRenewalAtUs, foreignRenewalAtUs);
    const expiryUs = this.#findKeyExpiryUs(hold.acquireEvent);
    if (expiryUs === undefined) moveDeadline(hold, request.at, earliestExpiryUs(request));
    else if (expiryUs <= request.at) claimAgain(hold, request.at, at);
  }

  /** Records that a lock's key has a new expiry time. */
  onKeyExpiryChanged(name: string, at: number): void {
    const hold = this.#holds.get(name);
    if (hold?.grantEvent.isTtlOnly !== true || hold.hasEnded) return;
    moveDeadline(hold, at, this.#findKeyExpiryUs(hold.acquireEvent) ?? hold.deadlineUs);
  }

  /** Ends the claim of a lock with only a TTL, if that was over when its key was deleted: by its own clock, or the server's. */
  onKeyDeleted(
    name: string,
    { at, ownTtlStartUs = Number.POSITIVE_INFINITY }: EventOf<'key-released'>,
  ): void {
    const hold = this.#holds.get(name);
    if (hold?.grantEvent.isTtlOnly !== true || hold.hasEnded) return;
    const request = hold.confirmedRequest;
    const isOverForHolder = at >= earliestExpiryUs({ ...request, at: Math.max(request.at, ownTtlStartUs) });
    if (isOverForHolder || at >= hold.deadlineUs - LAST_MILLISECOND_US) moveDeadline(hold, at, at);
  }

  /**
   * Records that a client has changed the TTL of its own key. If it has asked for a shorter TTL and got it, it can't
   * rely on the old deadline, even if the reply hasn't arrived.
   */
  onOwnRenewal(
    name: string,
    { at, untilUs = Number.POSITIVE_INFINITY }: EventOf<'key-granted' | 'key-extended'>,
  ): void {
    const hold = this.#holds.get(name);
    const last = hold?.claims.at(-1);
    if (
      hold?.unconfirmedExtension === undefined ||
      last === undefined ||
      hold.grantEvent.untilUs === undefined
    )
      return;
    const askedUntilUs = Math.max(at, earliestExpiryUs(hold.unconfirmedExtension));
    if (untilUs < last.untilUs) last.untilUs = Math.min(last.untilUs, askedUntilUs);
  }

  /** Records that a client has renewed another client's key, as if it were its own: in `extend`, or else in a timer. */
  onForeignRenewal(client: string, { key, at }: EventOf<'key-granted' | 'key-extended'>): void {
    for (const hold of this.#openHoldsOf(client)) {
      if (!hold.grantEvent.isTtlOnly || !hold.isWorking || hold.acquireEvent.resource !== key) continue;
      if (hold.unconfirmedExtension === undefined) claimAgain(hold, at, at);
      else hold.foreignRenewalAtUs = at;
    }
  }

  onLeave(name: string): void {
    const hold = this.#holds.get(name);
    if (hold !== undefined) hold.isWorking = false;
  }

  /** Whether a client is still working under this lock. */
  isInUse(name: string): boolean {
    const hold = this.#holds.get(name);
    return hold?.isWorking === true && !hold.hasEnded;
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
    else if (hold.grantEvent.isTtlOnly) return;
    else if (untilUs !== undefined) renewClaim(hold, { requestedAtUs: at, fromUs: at, untilUs });
    else if (at >= last.untilUs) hold.claims.push(createClaim(at, at, at));
  }

  endHold(name: string, at: number, end: ClaimEndReason): void {
    const hold = this.#holds.get(name);
    if (hold === undefined) return;
    if (end !== 'told') hold.releasedOrKilledAtUs ??= at;
    if (hold.hasEnded) return;
    hold.hasEnded = true;
    hold.stop = { atUs: at, reason: end };
    this.#openHoldsOf(hold.acquireEvent.client).delete(hold);
    const last = hold.claims.at(-1);
    hold.endReason = last !== undefined && last.untilUs <= at ? 'deadline' : end;
    if (last !== undefined) last.untilUs = Math.max(last.fromUs, Math.min(last.untilUs, at));
  }

  endHoldsOfClient(client: string, at: number): void {
    for (const { name } of this.#openHoldsOf(client)) this.endHold(name, at, 'killed');
  }

  finish(endAt: number, pauses: ReadonlyMap<string, readonly Span[]>): readonly GrantedLock[] {
    for (const hold of this.#holds.values())
      if (hold.grantEvent.isHeldUntilReleased)
        claimUntilStopped(hold, endAt, pauses.get(hold.acquireEvent.client) ?? []);
    for (const open of this.#holdsByClient.values()) for (const hold of open) finishClaim(hold, endAt);
    return [...this.#holds.values()].flatMap(splitByResource);
  }

  #openHoldsOf(client: string): Set<MutableGrantedLock> {
    return this.#holdsByClient.getOrInsertComputed(client, () => new Set());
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

/** Moves the end of a claim that is still running at `at`. */
function moveDeadline(hold: MutableGrantedLock, at: number, untilUs: number): void {
  const last = hold.claims.at(-1);
  if (last === undefined || last.untilUs < at) return;
  hold.deadlineUs = untilUs;
  last.untilUs = Math.max(untilUs, at);
}

/** Adds a momentary claim, unless the lock is still claimed at `at`. */
function claimAgain({ claims }: MutableGrantedLock, requestedAtUs: number, at: number): void {
  if ((claims.at(-1)?.untilUs ?? 0) <= at) claims.push(createClaim(requestedAtUs, at, at));
}

/** Lets a lock's first claim last until the client stops relying on the lock, or is paused. */
function claimUntilStopped(hold: MutableGrantedLock, endAtUs: number, pauses: readonly Span[]): void {
  const { acquireEvent, grantEvent, claims, stop = { atUs: endAtUs, reason: 'open' } } = hold;
  const pausedAtUs =
    pauses.find(({ untilUs }) => untilUs > acquireEvent.at)?.fromUs ?? Number.POSITIVE_INFINITY;
  const untilUs = Math.min(stop.atUs, pausedAtUs);
  if (untilUs <= (claims[0]?.untilUs ?? grantEvent.at)) return;
  const later = claims.filter(({ fromUs }) => fromUs >= untilUs);
  claims.splice(0, claims.length, createClaim(acquireEvent.at, grantEvent.at, untilUs), ...later);
  if (untilUs === stop.atUs) hold.endReason = stop.reason;
}

/** Returns a time before which the key of a call won't have expired. */
function earliestExpiryUs({ at, ttlUs }: EventOf<'acquire' | 'extend'>): number {
  return at + Math.floor(ttlUs * SAFE_TTL_FRACTION);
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
