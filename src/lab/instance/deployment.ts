/**
 * The servers behind one simulated instance: a single one, a master with replicas and sentinels, or a cluster. All of
 * them lose data in the same way: a replica that lacks the last writes is promoted.
 */
import type { Core } from '../../core/core.ts';
import type { Engine } from '../../engine/engine.ts';

/**
 * The servers that make up one Redis instance: a single server, a master with one replica and three sentinels, or a
 * cluster of three masters with one replica each.
 */
export type Topology = 'single' | 'sentinel' | 'cluster';

/** All topologies. */
export const TOPOLOGIES: readonly Topology[] = ['single', 'sentinel', 'cluster'];

/** An earlier state of an instance, as its snapshot file has it. */
export interface Snapshot {
  /** True time at which it was taken. */
  readonly takenUs: number;
  /** Which share of its keys is missing. */
  readonly losesShare: number;
}

/** How much data an instance loses: none, all, the writes of the last µs, or whatever is not in a snapshot. */
export type Loss = 'nothing' | 'all' | { readonly lastUs: number } | Snapshot;

/** Other engines are the masters now. `memory`: whether they have all data, those of an earlier time, or none. */
export interface Change {
  readonly kind: 'back' | 'failover';
  readonly memory: 'kept' | 'stale' | 'empty';
}

export interface Deployment {
  /** The engines that clients can write to; none while the instance is down. */
  readonly masters: readonly Engine[];
  /** Clients use one address, and all their connections end with the master. */
  readonly hasOneAddress: boolean;
  /** The ports that may be open. */
  readonly ports: readonly number[];
  /** Starts what does not run from the beginning. */
  start(): Promise<void>;
  /** What listens on a port; undefined if nothing does. */
  coreAt(port: number): Core | undefined;
  /** The master's process ends. */
  crash(): void;
  /** It starts again. */
  restart(loss: Loss): void;
  /** A replica becomes the master, without the writes of the last µs. */
  failover(lagUs: number): void;
  /** What the master writes reaches its replicas this much later, µs. */
  lag(byUs: number): void;
  /** The master is cut off from its replicas and sentinels, but not from clients. */
  isolate(): void;
  /** Ends that. */
  rejoin(): void;
  close(): void;
}

export function isSnapshot(loss: Loss): loss is Snapshot {
  return typeof loss === 'object' && 'takenUs' in loss;
}
