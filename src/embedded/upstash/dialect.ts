/**
 * Translates Upstash commands to Redis commands. It rejects commands that the REST API forbids or that tidelock doesn't
 * support, and implements Upstash's extensions.
 */

import { type ByteString, bytes } from '../../base/bytes.ts';
import { replaceLineBreaks } from '../../base/error-reply.ts';
import { ErrorReply, type Reply } from '../../base/reply.ts';
import type { CommandTable } from '../core/command/command-table.ts';
import type { RestCommand } from './request.ts';

type Argv = readonly ByteString[];

/** Runs commands in order on one connection, and returns a reply for each. */
export type SendCommands = (commands: readonly Argv[]) => Promise<readonly Reply[]>;

/** The Redis command to run for an Upstash command, and optionally a function that converts its reply. */
export interface Translation {
  readonly argv: Argv;
  readonly finish?: (reply: Reply, send: SendCommands) => Reply | Promise<Reply>;
}

/** Commands that block, need a connection of their own, or administer the server. */
const COMMANDS_BLOCKED_OVER_REST: ReadonlySet<string> = new Set(
  `blpop brpop brpoplpush blmove blmpop bzpopmin bzpopmax bzmpop wait waitaof
  multi exec discard watch unwatch auth hello select quit reset
  subscribe psubscribe ssubscribe unsubscribe punsubscribe sunsubscribe monitor
  cluster asking readonly readwrite sync psync replconf replicaof slaveof failover migrate
  acl config debug module shutdown save bgsave bgrewriteaof`.split(/\s+/),
);

const UNSUPPORTED_COMMAND_PATTERN =
  /^(?:(search|vector)\.|ar(?:count|del|delrange|get|getrange|grep|info|insert|lastitems|len|mget|mset|next|op|ring|scan|seek|set)$)/;

/** The latest expiry of a hash field that Redis accepts, in the year 4199. */
const MAX_FIELD_EXPIRY_SECONDS = Math.floor(2 ** 46 / 1000);

/**
 * Translators for commands that behave differently on Upstash, according to its SDK's test suite. A translator returns
 * undefined to leave the command unchanged.
 */
const TRANSLATORS = new Map<string, (argv: Argv) => Translation | undefined>([
  ['scan', translateScan],
  ['zrange', translateRange],
  ['unlink', (argv) => (argv.length === 1 ? translateToFixedReply(0) : undefined)],
  [
    'copy',
    (argv) =>
      argv[1] === argv[2] && (argv.length === 3 || argv.length === 4) ? translateToFixedReply(0) : undefined,
  ],
  // Upstash trims exactly, even when `~` allows it to approximate.
  [
    'xtrim',
    (argv) => (argv.length === 5 && argv[3] === '~' ? { argv: argv.with(3, bytes('=')) } : undefined),
  ],
  [
    'hexpireat',
    (argv) =>
      Number(argv[2]) > MAX_FIELD_EXPIRY_SECONDS
        ? { argv: argv.with(2, bytes(String(MAX_FIELD_EXPIRY_SECONDS))) }
        : undefined,
  ],
]);

const INTERNAL_REQUEST = Symbol('internal request');

/** Creates a request that the client didn't send, so `rename-command` doesn't apply to it. */
export function createInternalRequest(name: string, ...args: Argv): Argv {
  return Object.defineProperty([bytes(name), ...args], INTERNAL_REQUEST, { value: true });
}

export function isInternalRequest(argv: Argv): boolean {
  return INTERNAL_REQUEST in argv;
}

/**
 * Translates a command to its Redis form, or returns an error reply if it isn't allowed or supported.
 * @param table the server's commands, if they may have been renamed
 */
export function translateCommand(command: RestCommand, table?: CommandTable): Translation | ErrorReply {
  if (command instanceof ErrorReply) return command;
  const name = table?.find(command[0] ?? '')?.name ?? argumentAt(command, 0);
  if (!isAllowedOverRest(name, command))
    return new ErrorReply(`ERR Command "${name.toUpperCase()}" is not allowed in REST`);
  const missing = UNSUPPORTED_COMMAND_PATTERN.exec(name);
  if (missing !== null)
    return new ErrorReply(
      replaceLineBreaks(
        `ERR tidelock does not support Upstash's ${missing[1]?.toUpperCase() ?? 'array'} commands: '${name.slice(0, 64)}'`,
      ),
    );
  return TRANSLATORS.get(name)?.(command) ?? { argv: command };
}

function isAllowedOverRest(name: string, argv: Argv): boolean {
  if (name === 'client') return argumentAt(argv, 1) === 'setinfo';
  if (name === 'script') return argumentAt(argv, 1) !== 'debug';
  if (name !== 'xread' && name !== 'xreadgroup') return !COMMANDS_BLOCKED_OVER_REST.has(name);
  // Look for BLOCK only among the options, which come after `GROUP group consumer` and before STREAMS.
  const options = argv.slice(name === 'xread' ? 1 : 4).map((arg) => arg.toLowerCase());
  return !options.slice(0, options.indexOf('streams')).includes('block');
}

/** Implements Upstash's `SCAN … WITHTYPE`, whose reply alternates keys and their types. */
function translateScan(argv: Argv): Translation {
  const at = argv.findIndex((_, i) => i >= 2 && i % 2 === 0 && argumentAt(argv, i) === 'withtype');
  if (at < 0) return { argv };
  const finish = async (reply: Reply, send: SendCommands): Promise<Reply> => {
    const [cursor, keys] = reply as readonly [ByteString, Argv];
    const types = await send(keys.map((key) => createInternalRequest('TYPE', key)));
    return [cursor, keys.flatMap((key, i) => [key, types[i] ?? null])];
  };
  return { argv: argv.toSpliced(at, 1), finish };
}

/** Upstash accepts LIMIT in a range by rank, where Redis needs BYSCORE or BYLEX. */
function translateRange(argv: Argv): Translation {
  const options = argv.slice(4).map((arg) => arg.toLowerCase());
  const at = options.indexOf('limit');
  if (at < 0 || options.includes('byscore') || options.includes('bylex')) return { argv };
  const [offset, count] = [Number(options[at + 1]), Number(options[at + 2])];
  if (!Number.isInteger(offset) || !Number.isInteger(count)) return { argv };
  const width = options.includes('withscores') ? 2 : 1;
  const end = count < 0 ? undefined : (offset + count) * width;
  const finish = (reply: Reply): Reply => (offset < 0 ? [] : (reply as Argv).slice(offset * width, end));
  return { argv: argv.toSpliced(4 + at, 3), finish };
}

function translateToFixedReply(reply: Reply): Translation {
  return { argv: createInternalRequest('PING'), finish: () => reply };
}

function argumentAt(argv: Argv, index: number): string {
  return argv[index]?.toLowerCase() ?? '';
}
