/** The options of a cluster, and their validation. */

import { checkInteger } from '../../base/input/option-value.ts';
import type { Complete } from '../../base/input/optional.ts';
import { heapRoomBytes, MAX_UNCHECKED_BYTES } from '../../base/memory/heap.ts';
import { checkOptions, optionNames } from '../../base/option-name.ts';
import {
  GROUP_OPTION_NAMES,
  type GroupOptions,
  MAX_NODES,
  type ResolvedGroupOptions,
  readGroupOptions,
} from './option.ts';

/** Options for {@link Cluster.start}. */
export interface ClusterOptions extends GroupOptions {
  /**
   * The number of masters, which divide the hash slots among them. With 0, the cluster is empty until you call
   * `addNode`.
   * @defaultValue `3`
   */
  readonly masters?: number | undefined;
  /**
   * The number of replicas for each master.
   * @defaultValue `0`
   */
  readonly replicas?: number | undefined;
  /**
   * The address that nodes announce to clients, if it differs from where they listen. Use it to simulate NAT, and to
   * test a client's `natMap` or `nodeAddressMap`. `port` is the first node's port, and the others count up from it.
   * @defaultValue The addresses on which the nodes listen
   */
  readonly announce?: { readonly host?: string | undefined; readonly port?: number | undefined } | undefined;
  /**
   * How long a node may be unreachable before it is considered failed, in milliseconds. The default is far below
   * redis-server's 15,000, so that clients with default settings survive a failover.
   * @defaultValue `100`
   */
  readonly nodeTimeoutMs?: number | undefined;
}

const OPTION_NAMES = optionNames<ClusterOptions>({
  masters: true,
  replicas: true,
  announce: true,
  nodeTimeoutMs: true,
  ...GROUP_OPTION_NAMES,
});
const OPTION_ALIASES = {
  nodes: 'masters',
  size: 'masters',
  timeout: 'nodeTimeoutMs',
  ports: 'port',
  replicasPerMaster: 'replicas',
  slaves: 'replicas',
};

/**
 * Validates the options and fills in defaults. @throws TypeError for an unknown name, RangeError for a number out of
 * range
 */
export function readClusterOptions(
  options: ClusterOptions,
): ResolvedGroupOptions &
  Complete<Pick<ClusterOptions, 'masters' | 'replicas' | 'announce' | 'nodeTimeoutMs'>> {
  checkOptions(options, OPTION_NAMES, { ownerName: 'Cluster.start', aliases: OPTION_ALIASES });
  const { masters = 3, replicas = 0, nodeTimeoutMs = 100, announce = {} } = options;
  checkOptions(announce, ['host', 'port'], { ownerName: "Cluster.start's announce" });
  checkInteger('masters', masters, 0, MAX_NODES);
  checkInteger('replicas', replicas, 0, MAX_NODES);
  checkClusterSize(masters, replicas);
  checkInteger('nodeTimeoutMs', nodeTimeoutMs, 1, Number.MAX_SAFE_INTEGER);
  return { ...readGroupOptions(options), masters, replicas, announce, nodeTimeoutMs };
}

/** Every node keeps a record of every other node, which takes about this much heap (measured with 300 nodes). */
const BYTES_PER_NODE_PAIR = 800;

/** @throws RangeError if such a cluster would fill the heap, which aborts the process */
export function checkClusterSize(masters: number, replicas: number): void {
  const nodes = masters * (1 + replicas);
  const bytes = nodes ** 2 * BYTES_PER_NODE_PAIR;
  if (bytes > MAX_UNCHECKED_BYTES && heapRoomBytes(bytes) < bytes)
    throw new RangeError(
      `a cluster of ${nodes} nodes (${masters} masters with ${replicas} replicas each) does not fit into the Node.js heap: use fewer nodes`,
    );
}
