/**
 * Command: one object for each command of the server, with its arity, flags and keys, and its handler. The checks
 * before a call, COMMAND, ACL and the docs all read it. A handler returns its reply; it never writes to a connection.
 */
import type { ByteString } from '../../base/bytes.ts';
import { isIn, type Origin, type Release } from '../../compat/release.ts';
import type { KeySpec } from './key-spec.ts';
import type { Outcome } from './outcome.ts';
import type { RowSyntax } from './syntax.ts';

/** `Count` words, as a tuple. */
type Words<
  Count extends number,
  Built extends readonly ByteString[] = readonly [],
> = Built['length'] extends Count ? Built : Words<Count, readonly [...Built, ByteString]>;

/**
 * A request: the command's name, then its arguments. The type promises what the arity promises, for the arity has been
 * checked before a handler is called: `Argv<3>` has three words, `Argv<-3>` three or more. Further ones may be missing;
 * where the code knows better (it has looked at the length), it says so with `arg`.
 */
export type Argv<Arity extends number = -1> = number extends Arity
  ? readonly [ByteString, ...ByteString[]]
  : `${Arity}` extends `-${infer Least extends number}`
    ? readonly [...Words<Least>, ...ByteString[]]
    : Words<Arity>;

/** The argument at a position that is known to exist. */
export function arg(argv: readonly ByteString[], position: number): ByteString {
  return argv[position] as ByteString;
}

/** The server's own flag words, one bit each, in the order in which COMMAND INFO lists them. */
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
  /** What Valkey calls the same. */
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

export interface CommandSpec extends Origin {
  /** Lower case; a subcommand gives only its own word. */
  readonly name: string;
  readonly summary: string;
  /** The version of Redis that brought it; empty where Redis does not have it. */
  readonly since: string;
  readonly group: Group;
  /** Empty where it is not told. */
  readonly complexity: string;
  /** Number of words with the name itself; negative: at least that many. */
  readonly arity: number;
  /** The server's flag words, space separated, such as `write denyoom fast`. */
  readonly flags: string;
  /** ACL categories without the @, space separated, such as `write string fast`. */
  readonly acl: string;
  readonly keys?: readonly KeySpec[] | undefined;
  /** COMMAND's tips, such as `nondeterministic_output`. */
  readonly tips?: readonly string[] | undefined;
  /** The arguments as the documentation writes them: `key value [NX|XX] [EX seconds|PX milliseconds]` (syntax.ts). */
  readonly syntax: string;
  /** What it replies, as `string? | string[] with count` (reply-form.ts); undefined where that cannot be said in short. */
  readonly reply?: string | undefined;
  /** What has changed beside new options, which the syntax tells: `7.0.0 It takes several sections.` */
  readonly history?: readonly string[] | undefined;
  /** Since when nobody should use it any more, and what to use instead. */
  readonly deprecated?: readonly [since: string, instead: string] | undefined;
  /** Only servers send it, or their tests. */
  readonly isInternal?: boolean | undefined;
  /** The positions of passwords in a request: MONITOR and SLOWLOG do not show them. */
  readonly secretsIn?: ((argv: readonly ByteString[]) => readonly number[]) | undefined;
  /** A container's parts; a container has no handler of its own unless it says otherwise. */
  readonly subcommands?: readonly Command[] | undefined;
}

/** A row of the command table. Immutable; shared by every engine of the process. */
export interface Command extends CommandSpec, RowSyntax {
  /** `get`, or `config|get` for a subcommand. */
  readonly fullName: string;
  /** Bits of FLAGS. */
  readonly mask: number;
  /** Its number in the command table, which gives it: the index of its counters. Subcommands have their own. */
  readonly id: number;
  /** Its code. Who reads a row need not know what that works with; run/handler.ts does. */
  readonly handler: ((ctx: never, argv: Argv) => Outcome) | undefined;
  readonly subcommandNamed: ReadonlyMap<string, Command> | undefined;
}

/** The `id` of a command that is not in a table yet. */
const NO_ID = -1;

/** The command of a row that is in no table yet. Families declare theirs with `command` (run/handler.ts). */
export function declared(spec: CommandSpec, handler: Command['handler']): Command {
  return makeRow(spec, { fullName: spec.name, id: NO_ID, handler });
}

/** The commands that modules export, one by one or in lists: a new one needs no other mention. */
export function commandsIn(...modules: readonly object[]): readonly Command[] {
  return modules.flatMap((each): readonly unknown[] => Object.values(each).flat()).filter(isCommand);
}

function isCommand(value: unknown): value is Command {
  return typeof value === 'object' && value !== null && 'fullName' in value && 'handler' in value;
}

/** What a table gives to its commands. */
export interface TableFacts {
  readonly nextId: () => number;
  /** Only what this release has. */
  readonly release?: Release | undefined;
  /** The row of a command of this name, as that release has it. */
  readonly rowOf?: (spec: CommandSpec, fullName: string) => CommandSpec;
}

/**
 * The command as a table holds it, with ids for itself and its subcommands; those are called `config|get` and so on.
 */
export function numbered(declared: Command, facts: TableFacts, prefix = ''): Command {
  const { nextId, release, rowOf } = facts;
  const fullName = `${prefix}${declared.name}`;
  const all = declared.subcommands?.map((sub) => numbered(sub, facts, `${declared.name}|`));
  const subcommands = release === undefined ? all : all?.filter((sub) => isIn(release, sub));
  const row = { ...declared, subcommands };
  return makeRow(rowOf?.(row, fullName) ?? row, { fullName, id: nextId(), handler: declared.handler });
}

/**
 * All rows have all properties in one order, and so one hidden class: with a class for each set of optional ones, V8
 * takes 15 ns more for a GET from a script.
 */
function makeRow(spec: CommandSpec, own: Pick<Command, 'fullName' | 'id' | 'handler'>): Command {
  return {
    name: spec.name,
    fullName: own.fullName,
    mask: maskOf(spec.flags),
    arity: spec.arity,
    id: own.id,
    handler: own.handler,
    subcommandNamed: spec.subcommands && new Map(spec.subcommands.map((sub) => [sub.name, sub])),
    summary: spec.summary,
    since: spec.since,
    valkeySince: spec.valkeySince,
    group: spec.group,
    complexity: spec.complexity,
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

function maskOf(flags: string): number {
  let mask = 0;
  for (const word of flags.split(' ')) {
    if (word === '') continue;
    if (!(word in FLAGS)) throw new Error(`unknown command flag: ${word}`);
    mask |= FLAGS[word as Flag];
  }
  return mask;
}

/** True when a request of `count` words fits the arity. */
export function fitsArity(arity: number, count: number): boolean {
  return arity >= 0 ? count === arity : count >= -arity;
}
