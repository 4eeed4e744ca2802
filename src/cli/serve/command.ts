/** The `serve` subcommand: its own options, every parameter of redis-server by name, and its configuration file. */
import { type Command, InvalidArgumentError } from 'commander';
import type { CompatServer } from '../../compat/compat.ts';
import { compatOption } from '../terminal/compat-option.ts';
import { port } from '../terminal/port.ts';
import { readOptionLines } from './option-lines.ts';
import { type ServeRequest, serve } from './serve.ts';

/** Options with a short form or a meaning of their own; each stands for a setting. */
interface ServeOptions {
  readonly port?: number;
  readonly host?: string;
  readonly unixsocket?: string;
  readonly requirepass?: string;
  readonly httpPort?: number;
  readonly httpToken?: string;
  readonly databases?: number;
  readonly compat?: CompatServer;
  readonly skipModules?: boolean;
  readonly quiet?: boolean;
}

export function addServe(program: Command): void {
  program
    .command('serve')
    .description('Run a server that any Redis client can connect to.')
    .usage('[redis.conf] [options] [--any-setting-of-redis.conf value ...]')
    .option('-p, --port <port>', 'TCP port; 0 takes a free one (default: 6379)', port)
    .option('-h, --host <address>', 'address to listen on (default: 127.0.0.1)')
    .option('-s, --unixsocket <path>', 'listen on a unix socket; on TCP, too, only where --port is given')
    .option('-a, --requirepass <password>', 'password that clients must give with AUTH (none: anyone may)')
    .option('--http-port <port>', "also serve Upstash's REST protocol on this port; 0 takes a free one", port)
    .option('--http-token <token>', 'token that HTTP clients must send (required unless the host is local)')
    .option('--databases <count>', 'number of databases (default: 16)', positive)
    .addOption(compatOption())
    .option('--skip-modules', 'leave out the data of modules (RediSearch …) that are in the files')
    .option('--quiet', 'print nothing but errors')
    .helpOption('--help', 'show this help')
    .allowUnknownOption()
    .allowExcessArguments()
    .addHelpText(
      'after',
      `
Every redis.conf setting is also an option, and overrides the configuration file. Settings that tidelock doesn't
implement are rejected. The most common ones:
  --dir <directory>          persist the data there (default: only in memory)
  --save <seconds> <writes>  when to write a snapshot
  --appendonly yes           also write an append-only file (AOF)
  --replicaof <host> <port>  run as a replica of that server
  --tls-port <port>          accept TLS, with --tls-cert-file and --tls-key-file
  --maxmemory <bytes>        limit the memory, with --maxmemory-policy

SIGINT and SIGTERM shut the server down cleanly. The line that says "Ready" has its address, also with --port 0.

Examples:
  tidelock serve redis.conf --port 7000 &
  redis-cli -p 7000 set greeting hello`,
    )
    .action((options: ServeOptions, command: Command) => serve(requestOf(command, options)));
}

/** Exits with an error for an argument that is not a known option. */
function requestOf(command: Command, options: ServeOptions): ServeRequest {
  const {
    port,
    host,
    unixsocket,
    requirepass,
    databases,
    compat,
    skipModules = false,
    quiet = false,
  } = options;
  const { httpPort, httpToken } = options;
  if (httpPort === undefined && httpToken !== undefined)
    command.error('error: --http-token needs --http-port');
  const http = httpPort === undefined ? undefined : { port: httpPort, token: httpToken };
  const own = command.options.flatMap(({ long }) => long?.slice(2) ?? []);
  const [first] = command.args;
  const file = first === '-' || first?.startsWith('-') === false ? first : undefined;
  // Their values begin with anything, a dash too, and so are one word each.
  const named = { port, bind: host, unixsocket, requirepass, databases };
  const words = Object.entries(named).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}=${value}`],
  );
  try {
    const given = file === undefined ? command.args : command.args.slice(1);
    // `--bind`, which may name several addresses, counts more than `--host`.
    const lines = [...readOptionLines(words, own), ...readOptionLines(given, own)];
    return { file, lines, http, compat, skipModules, isQuiet: quiet };
  } catch (error) {
    return command.error(`error: ${error instanceof Error ? error.message : error}`);
  }
}

function positive(text: string): number {
  const count = Number(text);
  if (!Number.isInteger(count) || count < 1 || count > 10_000)
    throw new InvalidArgumentError('expected a whole number from 1 to 10000');
  return count;
}
