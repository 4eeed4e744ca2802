/**
 * Command: one object per command, with its arity, flags, key specs and handler. Request validation, COMMAND, ACL and
 * the docs all read this metadata. A handler returns its reply, and never writes to a connection.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { type IntroducedIn, includesFeature, type Release } from '../../compat/release.ts';
import type { KeySpec } from './key-spec.ts';
import type { Outcome } from './outcome.ts';
import type { CommandSyntax } from './syntax.ts';

/** A tuple of `Count` byte strings. */
type ArgumentTuple<
  Count extends number,
  Built extends readonly ByteString[] = readonly [],
> = Built['length'] extends Count ? Built : ArgumentTuple<Count, readonly [...Built, ByteString]>;

/**
 * A request: the command name followed by its arguments. Arity is checked before a handler is called, so the type
 * reflects it: `Argv<3>` has exactly three elements, and `Argv<-3>` has three or more. To read a later element after
 * checking the length yourself, use `arg`.
 */
export type Argv<Arity extends number = -1> = number extends Arity
  ? readonly [ByteString, ...ByteString[]]
  : `${Arity}` extends `-${infer Least extends number}`
    ? readonly [...ArgumentTuple<Least>, ...ByteString[]]
    : ArgumentTuple<Arity>;

/** The argument at a position that is known to exist. */
export function arg(argv: readonly ByteString[], position: number): ByteString {
  return argv[position]!;
}

/** Redis's command flags as bits, in the order in which COMMAND INFO lists them. */
export const FLAGS = {
  write: 1 << 0,
  readonly: 1 << 1,
  denyoom: 1 << 2,
  admin: 1 << 3,
  pubsub: 1 << 4,
  noscript: 1 << 5,
  blocking: 1 << 6,
  loading: 1 << 7,
  stale: 1 << 8,
  skip_monitor: 1 << 9,
  skip_slowlog: 1 << 10,
  /** Valkey's name for `skip_slowlog`. */
  skip_commandlog: 1 << 10,
  asking: 1 << 11,
  fast: 1 << 12,
  no_auth: 1 << 13,
  may_replicate: 1 << 14,
  no_mandatory_keys: 1 << 15,
  no_async_loading: 1 << 16,
  no_multi: 1 << 17,
  allow_busy: 1 << 18,
  movablekeys: 1 << 19,
  module: 1 << 20,
} as const;
export type Flag = keyof typeof FLAGS;

/** The group under which COMMAND DOCS lists a command. */
export type Group =
  | 'bitmap'
  | 'cluster'
  | 'connection'
  | 'generic'
  | 'geo'
  | 'hash'
  | 'hyperloglog'
  | 'json'
  | 'list'
  | 'pubsub'
  | 'scripting'
  | 'server'
  | 'set'
  | 'sorted-set'
  | 'stream'
  | 'string'
  | 'transactions'
  | 'vector-set';

/**
 * The work that redis-server does for a command, whatever our own data structures do. Every command is charged for its
 * arguments, its reply, and the members that it adds or removes. A cost model names the work on top of that:
 *
 * - `list-index`: walks to a position in a list. `list-remove`, `list-insert` and `list-find` compare elements up to a match.
 * - `skiplist-range`: finds one position in a sorted set, and skips the offset of LIMIT. `skiplist-members` finds each member.
 * - `all-inputs`: reads every member or byte of its keys.
 * - `first-input` and `smallest-input`: looks up the members of that key in the others.
 * - `keyspace`: reads every key. `cursor` reads up to COUNT keys or members.
 * - `sort`: sorts its key. `string-product` compares each byte of one string with each byte of another.
 * - `area-search`: reads the members around a place. `pending-range` walks through a group's pending entries.
 * - `relink`: moves or unlinks a value without visiting it, so its members aren't charged.
 *
 * script-tools/profiler/command-work.ts does the counting, and cost-coverage.ts lists the commands that need no model.
 */
export type CostModel =
  | 'list-index'
  | 'list-remove'
  | 'list-insert'
  | 'list-find'
  | 'skiplist-range'
  | 'skiplist-members'
  | 'all-inputs'
  | 'first-input'
  | 'smallest-input'
  | 'keyspace'
  | 'cursor'
  | 'sort'
  | 'string-product'
  | 'area-search'
  | 'pending-range'
  | 'relink';

export interface CommandSpec extends IntroducedIn {
  /** The lowercase name. For a subcommand, this excludes the container's name. */
  readonly name: string;
  readonly summary: string;
  /** The Redis version that introduced the command, or an empty string if Redis doesn't have it. */
  readonly since: string;
  readonly group: Group;
  /** The time complexity, or an empty string if it isn't documented. */
  readonly complexity: string;
  /** Set if redis-server visits elements that the command neither returns, adds nor removes. */
  readonly cost?: CostModel | undefined;
  /** The number of arguments, including the command name. -N means at least N. */
  readonly arity: number;
  /** Command flags, separated by spaces, such as `write denyoom fast`. */
  readonly flags: string;
  /** ACL categories without the @, space separated, such as `write string fast`. */
  readonly acl: string;
  readonly keys?: readonly KeySpec[] | undefined;
  /** Command tips for clients, such as `nondeterministic_output`. */
  readonly tips?: readonly string[] | undefined;
  /** The arguments in the notation of syntax.ts, such as `key value [NX|XX] [EX seconds|PX milliseconds]`. */
  readonly syntax: string;
  /**
   * The shape of the reply, such as `string? | string[] with count` (see reply-shape.ts). Undefined if it is too complex
   * for that notation.
   */
  readonly reply?: string | undefined;
  /**
   * History notes, each starting with a version. New options aren't listed here, since `syntax` already has their
   * versions.
   */
  readonly history?: readonly string[] | undefined;
  /** The version that deprecated the command, and its replacement. */
  readonly deprecated?: readonly [since: string, instead: string] | undefined;
  /** Whether the command is only meant for other servers or for Redis's own tests. */
  readonly isInternal?: boolean | undefined;
  /** Returns the positions of passwords in a request, which MONITOR and SLOWLOG redact. */
  readonly secretsIn?: ((argv: readonly ByteString[]) => readonly number[]) | undefined;
  /** The subcommands of a container command such as CONFIG. Most containers have no handler of their own. */
  readonly subcommands?: readonly Command[] | undefined;
}

/** A row of the command table. Rows are immutable, and shared by all engines in the process. */
export interface Command extends CommandSpec, CommandSyntax {
  /** `get`, or `config|get` for a subcommand. */
  readonly fullName: string;
  /** `flags` as a bit mask (see FLAGS). */
  readonly mask: number;
  /** The ID assigned by the command table, used to index per-command statistics. Subcommands have their own IDs. */
  readonly id: number;
  /**
   * The implementation. `ctx` is typed `never` so that this file needn't depend on Context; run/handler.ts has the real
   * type.
   */
  readonly handler: ((ctx: never, argv: Argv) => Outcome) | undefined;
  readonly subcommandNamed: ReadonlyMap<string, Command> | undefined;
}

/** The `id` of a command that is not in a table yet. */
const NO_ID = -1;

/** Creates a command that isn't in a table yet. Command families call this through `command` in run/handler.ts. */
export function createUnregisteredCommand(spec: CommandSpec, handler: Command['handler']): Command {
  return buildCommand(spec, { fullName: spec.name, id: NO_ID, handler });
}

/**
 * Collects the commands that the given modules export, individually or in arrays. Exporting a new command is therefore
 * enough to register it.
 */
export function collectCommands(...modules: readonly object[]): readonly Command[] {
  return modules.flatMap((each): readonly unknown[] => Object.values(each).flat()).filter(isCommand);
}

function isCommand(value: unknown): value is Command {
  return typeof value === 'object' && value !== null && 'fullName' in value && 'handler' in value;
}

/** The values that a command table supplies when a command is added to it. */
export interface RegistrationOptions {
  readonly nextId: () => number;
  /** If set, subcommands that this release lacks are dropped. */
  readonly release?: Release | undefined;
  /** Adjusts a command's metadata to match `release`. */
  readonly adjustSpec?: (spec: CommandSpec, fullName: string) => CommandSpec;
}

/**
 * Prepares a command for a table: assigns IDs to it and its subcommands, and gives them full names such as
 * `config|get`.
 */
export function assignIds(declared: Command, options: RegistrationOptions, prefix = ''): Command {
  const { nextId, release, adjustSpec } = options;
  const fullName = `${prefix}${declared.name}`;
  const all = declared.subcommands?.map((sub) => assignIds(sub, options, `${declared.name}|`));
  const subcommands = release === undefined ? all : all?.filter((sub) => includesFeature(release, sub));
  const row = { ...declared, subcommands };
  return buildCommand(adjustSpec?.(row, fullName) ?? row, {
    fullName,
    id: nextId(),
    handler: declared.handler,
  });
}

/**
 * Builds a Command with every property present and in a fixed order, so that all commands share one V8 hidden class.
 * With a separate class for each combination of optional properties, a GET from a script takes 15 ns longer.
 */
function buildCommand(spec: CommandSpec, own: Pick<Command, 'fullName' | 'id' | 'handler'>): Command {
  return {
    name: spec.name,
    fullName: own.fullName,
    mask: parseFlagMask(spec.flags),
    arity: spec.arity,
    id: own.id,
    handler: own.handler,
    subcommandNamed: spec.subcommands && new Map(spec.subcommands.map((sub) => [sub.name, sub])),
    summary: spec.summary,
    since: spec.since,
    valkeySince: spec.valkeySince,
    group: spec.group,
    complexity: spec.complexity,
    cost: spec.cost,
    flags: spec.flags,
    acl: spec.acl,
    keys: spec.keys,
    tips: spec.tips,
    syntax: spec.syntax,
    parsedSyntax: undefined,
    reply: spec.reply,
    history: spec.history,
    deprecated: spec.deprecated,
    isInternal: spec.isInternal,
    secretsIn: spec.secretsIn,
    subcommands: spec.subcommands,
  };
}

function parseFlagMask(flags: string): number {
  let mask = 0;
  for (const flag of flags.split(' ')) {
    if (flag === '') continue;
    if (!(flag in FLAGS)) throw new Error(`unknown command flag: ${flag}`);
    mask |= FLAGS[flag as Flag];
  }
  return mask;
}

/** Whether `count` arguments, including the command name, satisfy the arity. */
export function fitsArity(arity: number, count: number): boolean {
  return arity >= 0 ? count === arity : count >= -arity;
}
