/**
 * The `sentinel` subcommand: runs a master, its replicas and their sentinels in this process, until a signal stops
 * them.
 */

import { type Command, InvalidArgumentError } from 'commander';
import { describeSystemError } from '../../base/system-error.ts';
import type { CompatServer } from '../../embedded/compat/compat.ts';
import { ReplicaSet } from '../../embedded/topology/replica-set.ts';
import { createCompatOption } from '../terminal/compat-option.ts';
import {
  createDebugCommandOption,
  createProtectedModeOption,
  type ExposureOptions,
  exposureWarnings,
  toExposureConfig,
} from '../terminal/exposure.ts';

interface SentinelOptions extends ExposureOptions {
  readonly name: string;
  readonly replicas: number;
  readonly sentinels: number;
  readonly port: number;
  readonly serverPort: number;
  readonly host: string;
  readonly requirepass?: string;
  readonly compat?: CompatServer;
}

export function addSentinelCommand(program: Command): void {
  program
    .command('sentinel')
    .description(
      'Start a Redis master with replicas and sentinels, so that you can test how your application handles a failover. All of them run in one process and keep their data in memory.',
    )
    .option('-n, --name <name>', 'master name that clients ask the sentinels for', 'mymaster')
    .option('-r, --replicas <count>', 'number of replicas', parseCount, 2)
    .option('-s, --sentinels <count>', 'number of sentinels', parseCount, 3)
    .option(
      '-p, --port <port>',
      'port of the first sentinel; the others use the next ports, and 0 picks free ones',
      parseCount,
      26379,
    )
    .option(
      '--server-port <port>',
      'port of the master; the replicas use the next ports, and 0 picks free ones',
      parseCount,
      6379,
    )
    .option('-h, --host <address>', 'address to listen on', '127.0.0.1')
    .option(
      '-a, --requirepass <password>',
      'password of the master, the replicas and the sentinels (default: none)',
    )
    .addOption(createProtectedModeOption())
    .addOption(createDebugCommandOption())
    .addOption(createCompatOption())
    .helpOption('--help', 'show this help')
    .addHelpText(
      'after',
      `
Examples:
  # Start a master on port 6379, two replicas, and three sentinels from port 26379
  npx tidelock sentinel

  # In another terminal, cause a failover
  redis-cli -p 26379 sentinel failover mymaster`,
    )
    .action(runSentinel);
}

async function runSentinel(given: SentinelOptions): Promise<void> {
  const { port, serverPort, requirepass, protectedMode, enableDebugCommand, ...options } = given;
  const config = toExposureConfig({ protectedMode, enableDebugCommand });
  const { host, name } = options;
  const password = requirepass === undefined ? {} : { password: requirepass, sentinelPassword: requirepass };
  const sentinelProtectedMode = protectedMode !== 'no';
  const network = { port: serverPort, sentinelPort: port, sentinelProtectedMode };
  const group = await ReplicaSet.start({ ...options, ...network, ...password, config }).catch(
    (error: unknown) => {
      const isOfSystem = error instanceof Error && 'syscall' in error;
      throw isOfSystem
        ? new Error(
            `cannot listen on consecutive ports from ${host}:${serverPort} and ${host}:${port}: ${describeSystemError(error)}`,
          )
        : error;
    },
  );
  for (const warning of exposureWarnings(group.master.engine.core, [host])) console.log(warning);
  for (const node of group.nodes)
    console.log(`${node === group.master ? 'master  ' : 'replica '} ${node.host}:${node.port}`);
  for (const sentinel of group.sentinels) console.log(`sentinel ${sentinel.host}:${sentinel.port}`);
  console.log(`Ready: connect to the sentinels with the master name ${name}`);
  const stop = (): void => void group.close();
  process.once('SIGINT', stop);
  process.once('SIGTERM', stop);
}

function parseCount(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 0 || value > 65_535)
    throw new InvalidArgumentError('Expected an integer from 0 to 65535.');
  return value;
}
