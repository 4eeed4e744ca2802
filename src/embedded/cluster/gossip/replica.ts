/** A replica's cluster duties: replacing a failed master, and migrating to a master that has no replicas. */

import type { ClusterStep } from '../state/cluster-step.ts';
import { isMaster, type Member, MIN_SYNCED_OFFSET } from '../state/member.ts';
import { becomeReplicaOf } from './claim.ts';
import { runElection } from './election.ts';

/** How long a master must be without replicas before another master's replica migrates to it. */
const REPLICA_MIGRATION_DELAY_MS = 5000;

/** Called on every tick, and after any message that may let an election proceed. */
export function runReplicaTasks(step: ClusterStep): void {
  const { manualFailover } = step.state;
  if (manualFailover?.masterOffset !== undefined && !manualFailover.mayStartElection) {
    step.data.catchUp();
    manualFailover.mayStartElection =
      Math.max(MIN_SYNCED_OFFSET, manualFailover.masterOffset) === step.data.replicationOffset;
  }
  runElection(step);
  if (!isMaster(step.state.myself)) migrateToOrphanedMaster(step);
}

/**
 * Replica migration: moves a spare replica to an orphaned master (one without working replicas). The candidates are the
 * replicas of the masters with the most replicas, and the candidate with the smallest ID moves.
 */
function migrateToOrphanedMaster(step: ClusterStep): void {
  const { state, nowMs } = step;
  const { myself, settings } = state;
  if (!settings.allowsReplicaMigration || myself.master === undefined) return;
  const working = (master: Member): readonly Member[] =>
    state.replicasOf(master).filter(({ health }) => health === 'ok');
  const siblings = working(myself.master);
  if (siblings.length <= Math.max(settings.migrationBarrier, 1)) return;
  const masters = state.mastersWithSlots();
  for (const master of masters) {
    const isOrphaned = master.health === 'ok' && working(master).length === 0;
    if (!isOrphaned) master.orphanedAtMs = 0;
    else if (master.orphanedAtMs === 0) master.orphanedAtMs = nowMs;
  }
  const groups = masters.map(working);
  const max = Math.max(...groups.map(({ length }) => length));
  const candidates = groups.filter(({ length }) => length === max).flat();
  if (siblings.length < max || candidates.some(({ id }) => id < myself.id)) return;
  const orphan = masters.find(
    ({ orphanedAtMs }) => orphanedAtMs !== 0 && nowMs - orphanedAtMs > REPLICA_MIGRATION_DELAY_MS,
  );
  if (orphan !== undefined) becomeReplicaOf(step, orphan);
}
