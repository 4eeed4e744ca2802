/** The `exec` subcommand and its options. */
import { type Command, InvalidArgumentError } from 'commander';
import { compatOption } from '../terminal/compat-option.ts';
import { port } from '../terminal/port.ts';
import { exec } from './exec.ts';

const MAX_COUNT = 1_000;

export function addExec(program: Command): void {
  program
    .command('exec')
    .description('Start Redis servers, run a command with REDIS_URL set, and stop them afterwards.')
    .argument('<command...>', 'the command to run, such as npm test')
    .option('-p, --port <ports>', 'start a server on each of these ports (default: one free port)', addPorts)
    .option('--servers <count>', 'start this many independent servers on free ports', countFrom(1))
    .option('--cluster', 'start a Redis Cluster')
    .option('--cluster-port <port>', 'the same, on consecutive ports from this one', port)
    .option('--masters <count>', 'masters in the cluster (default: 3)', countFrom(1))
    .option('--sentinel', 'start a master and replicas, monitored by sentinels')
    .option('--sentinel-port <port>', 'the same, with the sentinels on consecutive ports from this one', port)
    .option('--sentinels <count>', 'number of sentinels (default: 3)', countFrom(1))
    .option('--master-name <name>', 'name of the monitored master (default: mymaster)')
    .option('--master-port <port>', 'port of the monitored master; its replicas use the next ones', port)
    .option('--replicas <count>', 'replicas per master (default: 0 in a cluster, otherwise 1)', countFrom(0))
    .option('-a, --requirepass <password>', 'password that clients must send')
    .option('--databases <count>', 'databases of each independent server (default: 16)', countFrom(1))
    .option('--config <name=value>', 'a redis.conf setting; repeat it for more', addSetting)
    .addOption(compatOption())
    .passThroughOptions()
    .addHelpText(
      'after',
      `
Examples:
  tidelock exec -- npm test
  tidelock exec --port 6379 -- pytest
  tidelock exec --port 6379,6380,6381 -- npm test
  tidelock exec --port 6379 --cluster-port 7000 --replicas 1 -- npm test

The command gets these environment variables:
  REDIS_URL, REDIS_HOST, REDIS_PORT      the first server
  REDIS_PASSWORD                         with --requirepass
  REDIS_URLS                             all independent servers, separated by commas
  REDIS_CLUSTER_NODES                    host:port of each cluster node, separated by commas
  REDIS_SENTINELS, REDIS_SENTINEL_NAME   host:port of each sentinel, and the master's name
  UPSTASH_REDIS_REST_URL and _TOKEN      if the project uses @upstash/redis; also KV_REST_API_URL and _TOKEN

tidelock exits with the command's exit code. If a port is in use, it exits with 1 and doesn't run the command.`,
    )
    .action(exec);
}

function addPorts(text: string, previous: readonly number[] = []): readonly number[] {
  return [...previous, ...text.split(',').map((each) => port(each.trim() === '' ? 'none' : each))];
}

function countFrom(least: number): (text: string) => number {
  return (text) => {
    const count = /^\d+$/.test(text) ? Number(text) : -1;
    if (count < least || count > MAX_COUNT)
      throw new InvalidArgumentError(`Expected an integer from ${least} to ${MAX_COUNT}.`);
    return count;
  };
}

function addSetting(text: string, previous: Record<string, string> = {}): Record<string, string> {
  const at = text.indexOf('=');
  if (at < 1) throw new InvalidArgumentError('Expected name=value, such as maxmemory=10mb.');
  return { ...previous, [text.slice(0, at)]: text.slice(at + 1) };
}
