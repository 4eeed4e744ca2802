/**
 * Takes locks from their holders in one run.
 *
 * No time passes in a loss. The operation that the holder has issued still runs, so it loses its lock after any check.
 */
import type { HeldLock } from '../../../locks/redlock/hold/held-lock.ts';
import { type KeyLocation, resourceName } from '../redis/server.ts';
import type { Actor, Footprint } from '../runtime/actor.ts';
import type { Gap } from '../runtime/gap.ts';
import type { Move } from './move.ts';
import type { Sandbox } from './sandbox.ts';

const OWN_SERVER_GAP: Gap = {
  kind: 'untested fault',
  problem: "a lock isn't stored on the explorer's server, so it couldn't be given to another caller",
  remedy: 'Pass your Redlock an ioredis or node-redis client',
};

export type LossMove = Extract<Move, { kind: 'lost lock' }>;

/** A loss, as a report shows it. */
export interface LossEvent extends LossMove {
  readonly resources: readonly string[];
  /** Whether the locks are keys that only behave like locks. */
  readonly isRecognised: boolean;
  /** The keys that stored the locks, named as in a footprint. */
  readonly keys: readonly string[];
}

export function listLosses({ runtime }: Sandbox, actors: readonly Actor[]): readonly LossMove[] {
  return actors.flatMap((actor) => {
    const [grant] = runtime.locks.listHeldBy(actor);
    if (grant === undefined || (actor.role !== 'background' && actor.isFinished)) return [];
    // Only tidelock's clients can be told about a pause.
    const kinds = grant.kind === 'client' ? [true, false] : [false];
    return kinds.map((isNoticed) => ({ kind: 'lost lock', caller: actor.index, isNoticed }));
  });
}

export function takeLocks({ runtime, lockSteps }: Sandbox, move: LossMove, footprint: Footprint): LossEvent {
  const grants = runtime.locks.held.filter(({ actor }) => actor.index === move.caller);
  for (const grant of grants) {
    const { actor } = grant;
    runtime.activeActor = actor;
    runtime.locks.recordLoss(grant);
    if (grant.keys.length === 0) runtime.setAside(OWN_SERVER_GAP);
    for (const key of grant.keys) footprint.writes.add(key);
    if (grant.kind === 'key') grant.lock.remove();
    else {
      lockSteps.removeLock(grant);
      runtime.run({ actor }, () => (move.isNoticed ? grant.lock.expire() : concealLoss(grant.lock)));
    }
  }
  return {
    ...move,
    isRecognised: grants[0]?.kind === 'key',
    resources: grants.flatMap(({ lock }) => lock.resources),
    keys: grants.flatMap(({ keys }) => keys),
  };
}

/** Lets a key expire early. If it is a lock, its holder isn't told. */
export function expireKey({ runtime: { locks }, host }: Sandbox, location: KeyLocation): void {
  for (const grant of locks.held.filter(({ keys }) => keys.includes(resourceName(location)))) {
    locks.recordLoss(grant);
    if (grant.kind === 'client') grant.lock.leaveLocalQueue();
  }
  // A release that is on its way finds the lock gone, and `using` may then throw.
  for (const grant of locks.clientGrants) {
    const isReleasing = grant.actor.pendingOperations.some((each) => each.releasedLock === grant);
    if (isReleasing && grant.keys.includes(resourceName(location))) locks.recordLoss(grant);
  }
  host.server.runInternalCommand(location.db, 'DEL', location.key);
}

/**
 * Lets even the release of a lost lock succeed, as it does on a master that has been replaced. A holder that reports no
 * error must have done its work, which reveals a write that its successor has overwritten.
 */
function concealLoss(lock: HeldLock): void {
  const release = lock.release.bind(lock);
  lock.release = async () => ({ ...(await release()), wasHeld: true });
  lock.leaveLocalQueue();
}
