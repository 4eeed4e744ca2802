/** The `exec` subcommand and its options. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { createCompatOption } from '../terminal/compat-option.ts';
import { parsePort } from '../terminal/port.ts';
import { exec } from './exec.ts';
import { parsePorts, REDIRECT_DESCRIPTION } from './test-run.ts';

const MAX_COUNT_OPTION_VALUE = 1_000;

const HELP_FOOTER = `
The command gets these environment variables:
  REDIS_URL, REDIS_HOST, REDIS_PORT  the first server
  REDIS_PASSWORD                     the password, with --requirepass
  REDIS_URLS                         all independent servers, comma-separated
  REDIS_CLUSTER_NODES                host:port of each cluster node
  REDIS_SENTINELS                    host:port of each sentinel
  REDIS_SENTINEL_NAME                the name of the monitored master
  UPSTASH_REDIS_REST_URL and _TOKEN  if the project uses @upstash/redis
  KV_REST_API_URL and _TOKEN         the same values, for @vercel/kv

Examples:
  # Use a free port, which the tests read from REDIS_URL
  npx tidelock exec -- npm test

  # For tests that connect to Redis's default port
  npx tidelock exec --port 6379 -- npm test

  # The same, while your own Redis is running there
  npx tidelock exec --redirect --addresses localhost:6379 -- npm test

  # Start a six-node cluster on ports 7000 to 7005
  npx tidelock exec --cluster-port 7000 --replicas 1 -- npm test`;

export function addExecCommand(program: Command): void {
  const command = program
    .command('exec')
    .description(
      "Start one or more Redis servers, run a command with REDIS_URL set, and stop the servers when it exits. This works with any test runner, client or language.\n\nThe exit code is the command's, or 127 if the command isn't found and 126 if it can't be executed. If a port is already in use, tidelock exits with code 1 and doesn't run the command.",
    )
    .argument('<command...>', 'the command to run, such as npm test');
  addServerOptions(command)
    .addOption(
      new Option(
        '--start-error-file <file>',
        'internal: where to write why the command did not start',
      ).hideHelp(),
    )
    .passThroughOptions()
    .addHelpText('after', HELP_FOOTER)
    .action((args, options) => exec(args, options));
}

/** Adds the options that choose the servers to start. */
export function addServerOptions(command: Command): Command {
  return command
    .option(
      '-p, --port <ports>',
      'start a server on each of these comma-separated ports (default: one free port)',
      parsePorts,
    )
    .option('--redirect', REDIRECT_DESCRIPTION)
    .option(
      '--addresses <list>',
      'with --redirect, answer only at these comma-separated addresses, such as localhost:6379 (default: every address)',
      (list) => list.split(','),
    )
    .option('--servers <count>', 'start this many independent servers on free ports', createCountParser(1))
    .option('-a, --requirepass <password>', 'password that clients must send (default: none)')
    .option(
      '--databases <count>',
      'number of databases in each independent server (default: 16)',
      createCountParser(1),
    )
    .option('--config <name=value>', 'a redis.conf setting for every server; can be repeated', parseSetting)
    .addOption(createCompatOption())
    .optionsGroup('Cluster and Sentinel options:')
    .option('--cluster', 'start a Redis Cluster on free ports')
    .option('--cluster-port <port>', 'start a Redis Cluster on consecutive ports from this one', parsePort)
    .option('--masters <count>', 'number of masters in the cluster (default: 3)', createCountParser(1))
    .option('--sentinel', 'start a master, replicas and sentinels on free ports')
    .option(
      '--sentinel-port <port>',
      'like --sentinel, with the sentinels on consecutive ports from this one',
      parsePort,
    )
    .option('--sentinels <count>', 'number of sentinels (default: 3)', createCountParser(1))
    .option('--master-name <name>', 'name of the monitored master (default: mymaster)')
    .option(
      '--master-port <port>',
      'port of the monitored master; its replicas use the next ports',
      parsePort,
    )
    .option(
      '--replicas <count>',
      'number of replicas per master (default: 0 in a cluster, 1 with sentinels)',
      createCountParser(0),
    );
}

function createCountParser(min: number): (text: string) => number {
  return (text) => {
    const count = /^\d+$/.test(text) ? Number(text) : -1;
    if (count < min || count > MAX_COUNT_OPTION_VALUE)
      throw new InvalidArgumentError(`Expected an integer from ${min} to ${MAX_COUNT_OPTION_VALUE}.`);
    return count;
  };
}

function parseSetting(text: string, previous: Record<string, string> = {}): Record<string, string> {
  const at = text.indexOf('=');
  if (at < 1) throw new InvalidArgumentError('Expected name=value, such as maxmemory=10mb.');
  return { ...previous, [text.slice(0, at)]: text.slice(at + 1) };
}
