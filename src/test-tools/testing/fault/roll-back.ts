/** Returns the servers of a test, with their data, to a healthy state. */
import type { Engine } from '../../../embedded/engine/engine.ts';
import type { Snapshot } from '../../../embedded/engine/snapshot.ts';
import type { StartedCluster, StartedNode, StartedReplicaSet } from '../../intercept/base/started-group.ts';

/** Like `engine.restore`, but also undoes a REPLICAOF. */
export function rollBack(engine: Engine, snapshot: Snapshot): void {
  engine.restore(snapshot);
  const { config, replication } = engine.core;
  if (config.replicaof === '') replication.ifCreated?.promote();
}

/** Ends a group's faults, and empties its nodes. */
export function resetGroup(group: StartedCluster | StartedReplicaSet): void {
  group.clearFaults?.();
  group.nodes.forEach(flushNode);
}

/**
 * Flushes a node's scripts, and on a master also its data and functions. Replicas get those flushes through
 * replication.
 */
function flushNode({ isRunning, engine }: StartedNode): void {
  if (!isRunning) return;
  engine.call('SCRIPT', 'FLUSH');
  const [role] = engine.call('ROLE') as readonly string[];
  if (role !== 'master') return;
  engine.call('FLUSHALL');
  engine.call('FUNCTION', 'FLUSH');
}
