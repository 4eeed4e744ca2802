/** `tidelock cluster`: runs a Redis Cluster in this process until a signal stops it or all its nodes have shut down. */

import { describeSystemError } from '../../base/system-error.ts';
import type { CompatServer } from '../../embedded/compat/compat.ts';
import { Cluster } from '../../embedded/topology/cluster.ts';
import { type ExposureOptions, exposureWarnings, toExposureConfig } from '../terminal/exposure.ts';

export interface ClusterCommandOptions extends ExposureOptions {
  readonly masters: number;
  readonly replicas: number;
  readonly port: number;
  readonly host: string;
  readonly requirepass?: string;
  readonly nodeTimeout: number;
  readonly compat?: CompatServer;
}

export async function serveCluster(options: ClusterCommandOptions): Promise<void> {
  const { masters, replicas, port, host, requirepass, nodeTimeout, compat } = options;
  const cluster = await Cluster.start({
    ...{ masters, replicas, port, host, nodeTimeoutMs: nodeTimeout, config: toExposureConfig(options) },
    ...(requirepass !== undefined && { password: requirepass }),
    ...(compat !== undefined && { compat }),
  }).catch((error: unknown) => {
    const isOfSystem = error instanceof Error && 'syscall' in error;
    throw isOfSystem
      ? new Error(
          `cannot start the nodes on consecutive ports from ${host}:${port}: ${describeSystemError(error)}`,
        )
      : error;
  });
  for (const warning of exposureWarnings(cluster.nodes[0]!.engine.core, [host])) console.log(warning);
  for (const node of cluster.nodes) console.log(`${node.host}:${node.port} ${node.role} ${node.id}`);
  console.log(`Ready: ${cluster.nodes.length} nodes`);
  const stop = (): void => void cluster.close();
  process.once('SIGINT', stop);
  process.once('SIGTERM', stop);
}
