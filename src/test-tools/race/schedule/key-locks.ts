/**
 * Recognises the locks of other libraries, and hand-written ones, by what the callers do to a key.
 *
 * A caller _claims_ a key if it tests and creates it in one request, as with `SET NX` or a script. The key is a lock if two
 * callers claim it, a successful call deletes its own claim, and no successful call leaves one behind. That is learned in runs
 * without a fault, and rules out idempotency keys, sessions and caches.
 *
 * A claim that is left behind is a _gate_ if it has a TTL, and turns away another caller, which doesn't write to it. That rules out
 * counters and sessions. If there is no other lock, a gate that its owner overwrites, as with "done", is a lock until then. A gate
 * that is only left to expire can't be told from an idempotency key, so it is never taken away.
 */
import { toText } from '../../../base/bytes.ts';
import { type KeyAccess, type KeyLocation, type RedisServer, resourceName } from '../redis/server.ts';
import type { Actor, CallOutcome } from '../runtime/actor.ts';
import type { RaceRuntime } from '../runtime/race-runtime.ts';
import type { LockSteps } from './lock-steps.ts';

interface Evidence {
  readonly callers: Set<number>;
  isDeleted: boolean;
  isLeftBehind: boolean;
  /** The traits of all claims together. */
  readonly traits: Set<Trait>;
}

type Trait =
  'has a TTL' | 'overwritten by its owner' | 'refused another caller' | 'written by another caller';

interface Claim {
  readonly actor: Actor;
  readonly location: KeyLocation;
  readonly position: string;
  /** The evidence that has decided whether to treat the claim as a lock. */
  readonly evidence: Evidence;
  readonly value: string | undefined;
  readonly traits: Set<Trait>;
  state: 'stored' | 'deleted by its owner' | 'lost';
}

/** A key that a caller has claimed, but that isn't taken away. */
export interface Lookalike {
  readonly name: string;
  readonly isGate: boolean;
}

export class KeyLocks {
  /** The keys of the last run that had any claims, and no fault. Empty if the callers have a lock. */
  #lookalikes: readonly Lookalike[] = [];
  /** The locks of the last run that had any, and no fault. */
  latestNames: readonly string[] = [];
  readonly #runtime: RaceRuntime;
  readonly #server: RedisServer;
  readonly #lockSteps: LockSteps;
  readonly #evidenceByKey = new Map<string, Evidence>();
  /** A key may contain an ID that is new in each schedule. It is then identified as, say, the first key that caller a tests. */
  readonly #evidenceByPosition = new Map<string, Evidence>();
  readonly #testedKeysByActor = new WeakMap<Actor, Set<string>>();
  #claims: Claim[] = [];
  /** The keys that were claimed in the last run that had any claims, and no fault. */
  #latestClaimNames: ReadonlyMap<string, string> = new Map();

  constructor(runtime: RaceRuntime, server: RedisServer, lockSteps: LockSteps) {
    this.#runtime = runtime;
    this.#server = server;
    this.#lockSteps = lockSteps;
  }

  /** Beside a tidelock lock, such a key is the application's second line of defence, so it isn't taken away. */
  get isActive(): boolean {
    return this.#runtime.locks.canBeLost && !this.#lockSteps.isUsedByCallers;
  }

  get hasFoundLock(): boolean {
    return [...this.#evidenceByKey.values()].some((each) => this.#isLock(each));
  }

  /** The keys that may be locks, but aren't taken away because the callers have another lock. */
  get sparedNames(): readonly string[] {
    const { locks } = this.#runtime;
    if (!locks.canBeLost || locks.coverage === 'no loss') return [];
    return [...this.#latestClaimNames].flatMap(([resource, name]) => {
      const evidence = getEvidence(this.#evidenceByKey, resource);
      const mayBeLock = provesDeletedLock(evidence) || provesGate(evidence);
      return mayBeLock && !this.#isLock(evidence) && !locks.ownResources.has(resource) ? name : [];
    });
  }

  get lookalikes(): readonly Lookalike[] {
    return this.#lockSteps.isUsedByCallers ? [] : this.#lookalikes;
  }

  get #hasDeletedLock(): boolean {
    return [...this.#evidenceByKey.values()].some(provesDeletedLock);
  }

  #isLock(evidence: Evidence): boolean {
    if (!this.isActive) return false;
    const isOverwrittenGate = provesGate(evidence) && evidence.traits.has('overwritten by its owner');
    return provesDeletedLock(evidence) || (isOverwrittenGate && !this.#hasDeletedLock);
  }

  beginSchedule(): void {
    this.#claims = [];
  }

  /** Call this after each of a caller's requests. */
  recordRequest(accesses: readonly KeyAccess[]): void {
    const actor = this.#runtime.activeActor;
    this.#endClaims(actor);
    for (const { location, hasExisted, isTested } of accesses)
      if (isTested) this.#recordTest(actor, location, !hasExisted && this.#server.hasKey(location));
    for (const access of accesses)
      for (const claim of this.#claims)
        if (claim.state === 'stored' && resourceName(claim.location) === resourceName(access.location))
          this.#recordTrait(claim, actor, access);
  }

  #recordTrait({ actor: owner, value, traits }: Claim, actor: Actor, access: KeyAccess): void {
    const { location, isTested, mayOverwrite } = access;
    if (actor !== owner) {
      if (mayOverwrite) traits.add('written by another caller');
      else if (isTested) traits.add('refused another caller');
    } else if (this.#readString(location) !== value) traits.add('overwritten by its owner');
    else if (Number(this.#server.runInternalCommand(location.db, 'PTTL', location.key)) > 0)
      traits.add('has a TTL');
  }

  #readString({ db, key }: KeyLocation): string | undefined {
    const value = this.#server.runInternalCommand(db, 'GET', key);
    return typeof value === 'string' ? value : undefined;
  }

  /** Notices the keys that have expired. */
  endMove(): void {
    this.#endClaims(undefined);
  }

  #endClaims(sender: Actor | undefined): void {
    for (const claim of this.#claims)
      if (claim.state === 'stored' && !this.#server.hasKey(claim.location))
        claim.state = claim.actor === sender ? 'deleted by its owner' : 'lost';
  }

  #recordTest(actor: Actor, location: KeyLocation, isCreated: boolean): void {
    const name = resourceName(location);
    if (this.#server.isQueueKey(name) || this.#runtime.locks.ownResources.has(name)) return;
    const tested = (this.#testedKeysByActor.get(actor) ?? new Set<string>()).add(name);
    this.#testedKeysByActor.set(actor, tested);
    const position = `${actor.index} ${[...tested].indexOf(name)}`;
    const evidence = this.#evidenceByKey.get(name) ?? getEvidence(this.#evidenceByPosition, position);
    if (!isCreated) {
      // A release or a renewal tests the key too.
      const isOwn = this.#claims.some((each) => each.actor === actor && resourceName(each.location) === name);
      if (!isOwn && this.#isLock(evidence)) this.#runtime.locks.lockedOutActors.add(actor);
      return;
    }
    const value = this.#readString(location);
    const claim: Claim = { actor, location, position, evidence, value, traits: new Set(), state: 'stored' };
    this.#claims.push(claim);
    if (this.#isLock(evidence)) this.#recordGrant(claim);
  }

  #recordGrant(claim: Claim): void {
    const { actor, location, evidence, traits } = claim;
    const isMarkedDone = () => traits.has('overwritten by its owner') && !provesDeletedLock(evidence);
    const lock = {
      resources: [toText(location.key)],
      get isStored() {
        return claim.state === 'stored' && !isMarkedDone();
      },
      // The release of a lost key can't be told from a check or a renewal.
      get isReleased() {
        return claim.state === 'deleted by its owner' || isMarkedDone() || actor.isFinished;
      },
      remove: () => void this.#server.runInternalCommand(location.db, 'DEL', location.key),
    };
    this.#runtime.locks.recordGrant({ kind: 'key', actor, lock, keys: [resourceName(location)] });
  }

  /** Call this at the end of a run without a fault. The search restarts if the run has mistaken a key. */
  learn(isFailure: (outcome: CallOutcome) => boolean): void {
    const listVerdicts = () => this.#claims.map(({ evidence }) => this.#isLock(evidence)).join();
    const before = listVerdicts();
    const claims = this.#claims;
    for (const { actor, location, position, state, traits } of claims) {
      const name = resourceName(location);
      const rivals = this.#claims.filter((each) => resourceName(each.location) === name);
      const hasSucceeded = actor.callOutcome === undefined || !isFailure(actor.callOutcome);
      for (const evidence of [
        getEvidence(this.#evidenceByKey, name),
        getEvidence(this.#evidenceByPosition, position),
      ]) {
        for (const rival of rivals) evidence.callers.add(rival.actor.index);
        evidence.isDeleted ||= hasSucceeded && state === 'deleted by its owner';
        evidence.isLeftBehind ||= hasSucceeded && state === 'stored';
        for (const trait of traits)
          if (hasSucceeded || trait !== 'overwritten by its owner') evidence.traits.add(trait);
      }
    }
    if (claims.length > 0) {
      this.#lookalikes = this.#listLookalikes();
      this.#latestClaimNames = new Map(
        claims.map(({ location }) => [resourceName(location), toText(location.key)]),
      );
    }
    const { locks } = this.#runtime;
    if (locks.names.length > 0) this.latestNames = locks.names;
    if (listVerdicts() === before) return;
    this.#runtime.needsRestart = true;
    locks.forgetCoverage();
  }

  #listLookalikes(): readonly Lookalike[] {
    if (this.#hasDeletedLock || this.hasFoundLock) return [];
    const locations = new Map(this.#claims.map(({ location }) => [resourceName(location), location]));
    return [...locations].flatMap(([name, { key }]) => {
      const evidence = getEvidence(this.#evidenceByKey, name);
      return evidence.traits.has('written by another caller')
        ? []
        : { name: toText(key), isGate: provesGate(evidence) };
    });
  }
}

function provesDeletedLock({ callers, isDeleted, isLeftBehind }: Evidence): boolean {
  return callers.size > 1 && isDeleted && !isLeftBehind;
}

function provesGate({ isLeftBehind, traits }: Evidence): boolean {
  const keepsOthersOut = traits.has('refused another caller') && !traits.has('written by another caller');
  return isLeftBehind && traits.has('has a TTL') && keepsOthersOut;
}

function getEvidence(all: Map<string, Evidence>, id: string): Evidence {
  return all.getOrInsertComputed(id, () => ({
    callers: new Set(),
    isDeleted: false,
    isLeftBehind: false,
    traits: new Set(),
  }));
}
