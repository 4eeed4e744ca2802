/** The cluster commands. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as cluster from './cluster/cluster.ts';
import * as clusterscan from './cluster/clusterscan.ts';
import * as routing from './cluster/routing.ts';

export const clusterCommands: readonly Command[] = collectCommands(cluster, clusterscan, routing);
