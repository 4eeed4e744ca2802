/**
 * The interface to the servers behind one simulated instance: a single server, a Sentinel group or a cluster. All three
 * model partial data loss the same way, by promoting a replica that is missing the latest writes.
 */
import type { Core } from '../../../embedded/core/core.ts';
import type { Engine } from '../../../embedded/engine/engine.ts';

/**
 * The servers that make up one Redis instance: a single server, a master with one replica and three sentinels, or a
 * cluster of three masters with one replica each.
 */
export type Topology = 'single' | 'sentinel' | 'cluster';

export const TOPOLOGIES: readonly Topology[] = ['single', 'sentinel', 'cluster'];

/** An earlier state of an instance, as saved in a snapshot file. */
export interface Snapshot {
  /** When the snapshot was taken, in simulated time. */
  readonly takenAtUs: number;
  /** The fraction of keys that are missing from the snapshot. */
  readonly missingKeyFraction: number;
  /** When the new process started, if it has been loading the snapshot since then. */
  readonly loadingSinceUs?: number;
}

/**
 * How much data an instance loses: nothing, everything, the writes of the last `lossWindowUs`, or everything not in a
 * snapshot.
 */
export type DataLoss = 'nothing' | 'all' | { readonly lossWindowUs: number } | Snapshot;

/**
 * Reports that a restart or failover has replaced a master. `dataState` says whether the new master has all the data, an
 * older state, or nothing.
 */
export interface MasterReplacement {
  readonly kind: 'back' | 'failover';
  readonly dataState: 'kept' | 'stale' | 'empty';
}

export interface Deployment {
  /** The engines that clients can write to; none while the instance is down. */
  readonly masters: readonly Engine[];
  /** Whether clients use a single address, so that all their connections close when the master goes down. */
  readonly hasOneAddress: boolean;
  /** The ports on which the servers may listen. */
  readonly ports: readonly number[];
  /** Starts any servers that the constructor hasn't already started. */
  start(): Promise<void>;
  /** Returns the server that listens on a port, if any. */
  coreAt(port: number): Core | undefined;
  /** Kills the master's process. */
  crash(): void;
  /** Restarts the crashed master. */
  restart(loss: DataLoss): void;
  /** Promotes a replica that is missing the writes of the last `lagUs`. */
  failover(lagUs: number): void;
  /** Like `failover`, after which the old master follows the new one and is promoted again. Only a single server has it. */
  failback?(lagUs: number): void;
  /** Delays replication by `byUs`. */
  setReplicationLag(byUs: number): void;
  /** Cuts the master off from its replicas and sentinels, but not from clients. */
  isolate(): void;
  /** Undoes `isolate`. */
  rejoin(): void;
  close(): void;
}

export function isSnapshot(loss: DataLoss): loss is Snapshot {
  return typeof loss === 'object' && 'takenAtUs' in loss;
}
