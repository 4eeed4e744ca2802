/** The `cluster` subcommand and its options. */

import { type Command, InvalidArgumentError } from 'commander';
import { createCompatOption } from '../terminal/compat-option.ts';
import { createDebugCommandOption, createProtectedModeOption } from '../terminal/exposure.ts';
import { type ClusterCommandOptions, serveCluster } from './serve-cluster.ts';

const DEFAULT_PORT = 7000;

export function addClusterCommand(program: Command): void {
  program
    .command('cluster')
    .description(
      'Start a Redis Cluster for development and tests. All nodes run in one process and keep their data in memory. tidelock prints "Ready" once every node serves its slots. SIGINT or SIGTERM stops all nodes.',
    )
    .option('-m, --masters <count>', 'number of masters', parseInteger, 3)
    .option('-r, --replicas <count>', 'number of replicas per master', parseInteger, 0)
    .option(
      '-p, --port <port>',
      'port of the first node; the others use the next ports, and 0 picks free ones',
      parseInteger,
      DEFAULT_PORT,
    )
    .option('-h, --host <address>', 'address that the nodes listen on and announce to clients', '127.0.0.1')
    .option('-a, --requirepass <password>', 'password that clients must send (default: none)')
    .option(
      '--node-timeout <ms>',
      'how long a master can be unreachable before a replica takes over',
      parseInteger,
      100,
    )
    .addOption(createProtectedModeOption())
    .addOption(createDebugCommandOption())
    .addOption(createCompatOption())
    .helpOption('--help', 'show this help')
    .addHelpText(
      'after',
      `
Examples:
  # Start three masters and three replicas on ports 7000 to 7005
  npx tidelock cluster --masters 3 --replicas 1 --port 7000

  # In another terminal, write a key, then stop a master to cause a failover
  redis-cli -c -p 7000 set greeting hello
  redis-cli -p 7000 shutdown`,
    )
    .action((options: ClusterCommandOptions) => serveCluster(options));
}

function parseInteger(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError('Expected an integer of 0 or more.');
  return Number(text);
}
