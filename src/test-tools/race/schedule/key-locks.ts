/**
 * Recognises the locks of other libraries, and hand-written ones, by what the callers do to a key.
 *
 * A caller _claims_ a key if it tests and creates it in one request, as with `SET NX` or a script. The key is a lock if two
 * callers claim it, a successful call deletes its own claim, and no successful call leaves one behind. That is learned in runs
 * without a fault, and rules out idempotency keys, sessions and caches.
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
}

interface Claim {
  readonly actor: Actor;
  readonly location: KeyLocation;
  readonly position: string;
  /** The evidence that has decided whether to treat the claim as a lock. */
  readonly evidence: Evidence;
  state: 'stored' | 'deleted by its owner' | 'lost';
}

export class KeyLocks {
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
    return this.isActive && [...this.#evidenceByKey.values()].some(provesLock);
  }

  beginSchedule(): void {
    this.#claims = [];
  }

  /** Call this after each of a caller's requests. */
  recordRequest(accesses: readonly KeyAccess[]): void {
    if (!this.isActive) return;
    const actor = this.#runtime.activeActor;
    this.#endClaims(actor);
    for (const { location, hasExisted, isTested } of accesses)
      if (isTested) this.#recordTest(actor, location, !hasExisted && this.#server.hasKey(location));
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
    if (this.#server.isQueueKey(name)) return;
    const tested = (this.#testedKeysByActor.get(actor) ?? new Set<string>()).add(name);
    this.#testedKeysByActor.set(actor, tested);
    const position = `${actor.index} ${[...tested].indexOf(name)}`;
    const evidence = this.#evidenceByKey.get(name) ?? getEvidence(this.#evidenceByPosition, position);
    if (!isCreated) {
      // A release or a renewal tests the key too.
      const isOwn = this.#claims.some((each) => each.actor === actor && resourceName(each.location) === name);
      if (!isOwn && provesLock(evidence)) this.#runtime.locks.lockedOutActors.add(actor);
      return;
    }
    const claim: Claim = { actor, location, position, evidence, state: 'stored' };
    this.#claims.push(claim);
    if (provesLock(evidence)) this.#recordGrant(claim);
  }

  #recordGrant(claim: Claim): void {
    const { actor, location } = claim;
    const lock = {
      resources: [toText(location.key)],
      get isStored() {
        return claim.state === 'stored';
      },
      // The release of a lost key can't be told from a check or a renewal.
      get isReleased() {
        return claim.state === 'deleted by its owner' || actor.isFinished;
      },
      remove: () => void this.#server.runInternalCommand(location.db, 'DEL', location.key),
    };
    this.#runtime.locks.recordGrant({ kind: 'key', actor, lock, keys: [resourceName(location)] });
  }

  /** Call this at the end of a run without a fault. The search restarts if the run has mistaken a key. */
  learn(isFailure: (outcome: CallOutcome) => boolean): void {
    const listVerdicts = () => this.#claims.map(({ evidence }) => provesLock(evidence)).join();
    const before = listVerdicts();
    for (const { actor, location, position, state } of this.isActive ? this.#claims : []) {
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
      }
    }
    const { locks } = this.#runtime;
    if (locks.names.length > 0) this.latestNames = locks.names;
    if (listVerdicts() === before) return;
    this.#runtime.needsRestart = true;
    locks.forgetCoverage();
  }
}

function provesLock({ callers, isDeleted, isLeftBehind }: Evidence): boolean {
  return callers.size > 1 && isDeleted && !isLeftBehind;
}

function getEvidence(all: Map<string, Evidence>, id: string): Evidence {
  const evidence = all.get(id) ?? { callers: new Set(), isDeleted: false, isLeftBehind: false };
  all.set(id, evidence);
  return evidence;
}
