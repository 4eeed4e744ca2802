/** COMMAND and its subcommands, which show the command table to clients. */

import { type ByteString, bytes } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply, MapReply, type Reply, SetReply } from '../../../base/reply.ts';
import { compileGlob } from '../../../base/structs/glob.ts';
import { isKeyword } from '../../core/command/argument.ts';
import {
  type Argv,
  arg,
  type Command,
  type CommandSpec,
  FLAGS,
  fitsArity,
} from '../../core/command/command.ts';
import { type KeySpec, keyPositions } from '../../core/command/key-spec.ts';
import { command, containerCommand } from '../../core/run/handler.ts';
import { helpCommand } from '../../core/run/help.ts';
import type { Server } from '../../core/run/server.ts';
import { commandDocs } from './command-docs.ts';
import { commandInfoReply, displayName, keyFlags } from './command-info.ts';

const INVALID_COMMAND = new ErrorReply('ERR Invalid command specified');
const NO_KEYS = new ErrorReply('ERR The command has no key arguments');
const INVALID_COUNT = new ErrorReply('ERR Invalid number of arguments specified for command');
const INVALID_ARGUMENTS = new ErrorReply('ERR Invalid arguments specified for command');

const baseSpec = {
  group: 'server',
  since: '2.8.13',
  complexity: 'O(n) where n is the number of commands',
  flags: 'loading stale',
  acl: 'slow connection',
} as const satisfies Partial<CommandSpec>;
const UNORDERED_OUTPUT_TIPS = ['nondeterministic_output_order'];

function allCommandInfoReplies({ commands, compat }: Server): readonly Reply[] {
  return [...commands.values()].map((each) => commandInfoReply(each, compat));
}

const count = command(
  { ...baseSpec, name: 'count', summary: 'Counts the commands.', complexity: 'O(1)', arity: 2, syntax: '' },
  ({ server }) => server.commands.size,
);

const info = command(
  {
    ...baseSpec,
    name: 'info',
    summary: 'Returns the arity, flags and key positions of commands.',
    arity: -2,
    tips: UNORDERED_OUTPUT_TIPS,
    syntax: '[command-name ...]',
    history: ['7.0.0 Describes all commands if no names are given.'],
  },
  ({ server }, argv) => {
    if (argv.length === 2) return allCommandInfoReplies(server);
    return argv.slice(2).map((name) => {
      const found = server.commands.findByFullName(name);
      return found === undefined ? null : commandInfoReply(found, server.compat);
    });
  },
);

const docs = command(
  {
    ...baseSpec,
    name: 'docs',
    summary: 'Returns the documentation of commands.',
    since: '7.0.0',
    arity: -2,
    tips: UNORDERED_OUTPUT_TIPS,
    syntax: '[command-name ...]',
  },
  ({ server }, argv) => {
    const wanted =
      argv.length === 2
        ? [...server.commands.values()]
        : argv.slice(2).flatMap((name) => server.commands.findByFullName(name) ?? []);
    return new MapReply(
      wanted.flatMap((each): Reply[] => [displayName(each), commandDocs(each, server.compat.release)]),
    );
  },
);

const list = command(
  {
    ...baseSpec,
    name: 'list',
    summary: 'Lists the names of commands.',
    since: '7.0.0',
    arity: -2,
    tips: UNORDERED_OUTPUT_TIPS,
    syntax: '[FILTERBY filterby(MODULE module-name|ACLCAT category|PATTERN pattern)]',
  },
  ({ server }, argv) => filterCommands(server, argv).map(displayName),
);

/** Returns the commands that match the filter of COMMAND LIST. @throws ErrorReply for a syntax error */
function filterCommands({ commands }: Server, argv: Argv): readonly Command[] {
  const { all, byCategory } = commands.categories;
  if (argv.length === 2) return all;
  if (argv.length !== 5 || !isKeyword(argv[2], 'FILTERBY')) throw SYNTAX_ERROR;
  if (isKeyword(argv[3], 'MODULE')) return [];
  if (isKeyword(argv[3], 'ACLCAT')) return byCategory.get(arg(argv, 4).toLowerCase()) ?? [];
  if (!isKeyword(argv[3], 'PATTERN')) throw SYNTAX_ERROR;
  const matches = compileGlob(arg(argv, 4), { nocase: true });
  return all.filter((each) => matches(bytes(each.fullName)));
}

/** Returns the keys in a request, each with the flags of the key spec that found it. */
function requestKeys(server: Server, argv: Argv): readonly { key: ByteString; flags: string }[] {
  const request = argv.slice(2);
  let found = server.commands.find(request[0]!);
  if (found?.subcommandNamed !== undefined && request.length > 1)
    found = found.subcommandNamed.get((request[1] ?? '').toLowerCase());
  if (found === undefined) throw INVALID_COMMAND;
  if (found.keys === undefined || found.keys.every(({ flags }) => flags === 'not_key')) throw NO_KEYS;
  if (!fitsArity(found.arity, request.length)) throw INVALID_COUNT;
  if (found.keys.some((spec) => hasUnbalancedStreams(spec, request))) throw INVALID_ARGUMENTS;
  const loose = parseLenientKeyCount(found.keys, request);
  const keys: { key: ByteString; flags: string }[] = [];
  for (const spec of loose?.specs ?? found.keys) {
    const positions = keyPositions([spec], loose?.request ?? request);
    const isMiscounted = positions === undefined || (positions.length === 0 && spec.find.kind === 'keynum');
    if (isMiscounted && !allowsNoKeys(found)) throw INVALID_ARGUMENTS;
    const flags = loose === undefined ? (spec.flagsOf?.(request, server.compat) ?? spec.flags) : '';
    for (const position of positions ?? []) keys.push({ key: request[position]!, flags });
  }
  if (keys.length === 0 && !allowsNoKeys(found)) throw INVALID_ARGUMENTS;
  return keys;
}

/**
 * Whether an XREAD request has different numbers of keys and IDs. Only versions that mark the key spec as INCOMPLETE
 * check this.
 */
function hasUnbalancedStreams({ begin, flags }: KeySpec, request: readonly ByteString[]): boolean {
  if (begin.kind !== 'keyword' || begin.keyword !== 'STREAMS' || !flags.includes('INCOMPLETE')) return false;
  const at = request.findIndex((argument, i) => i >= begin.startFrom && isKeyword(argument, 'STREAMS'));
  return at >= 0 && (request.length - at - 1) % 2 === 1;
}

/**
 * Handles a malformed key count, such as `01` or `2x`. Redis then falls back to a lenient parser, which reads the
 * leading digits, reports no flags and lists the destination key last. Returns undefined for a well-formed count.
 */
function parseLenientKeyCount(
  specs: readonly KeySpec[],
  request: readonly ByteString[],
): { readonly specs: readonly KeySpec[]; readonly request: readonly ByteString[] } | undefined {
  for (const spec of specs) {
    if (spec.find.kind !== 'keynum' || spec.begin.kind !== 'index') continue;
    const at = spec.begin.index + spec.find.keyNumIndex;
    const argument = request[at] ?? '';
    if (/^(0|-?[1-9]\d*)$/.test(argument)) return undefined;
    const count = Number.parseInt(argument, 10) || 0;
    return {
      specs: [spec, ...specs.filter((other) => other !== spec)],
      request: request.with(at, bytes(String(count))),
    };
  }
  return undefined;
}

/** Whether the command may be called without keys, as EVAL can. */
function allowsNoKeys(command: Command): boolean {
  return (command.mask & FLAGS.no_mandatory_keys) !== 0;
}

const getkeys = command(
  {
    ...baseSpec,
    name: 'getkeys',
    summary: 'Returns the key arguments of a command.',
    arity: -4,
    syntax: '',
  },
  ({ server }, argv) => requestKeys(server, argv).map(({ key }) => key),
);

const getkeysandflags = command(
  {
    ...baseSpec,
    name: 'getkeysandflags',
    summary: 'Returns the key arguments of a command, and how it accesses each one.',
    since: '7.0.0',
    arity: -4,
    syntax: '',
  },
  ({ server }, argv) =>
    requestKeys(server, argv).map(({ key, flags }): Reply => [key, new SetReply(keyFlags(flags))]),
);

const help = helpCommand('COMMAND', { group: 'server', acl: 'slow connection', since: '5.0.0' }, [
  '(no subcommand)',
  '    Return the details of all commands.',
  'COUNT',
  '    Count the commands.',
  'LIST [FILTERBY (MODULE <name>|ACLCAT <category>|PATTERN <pattern>)]',
  '    List the names of commands.',
  'INFO [<command-name> ...]',
  '    Return the details of the given commands (all by default).',
  'DOCS [<command-name> ...]',
  '    Return the documentation of the given commands (all by default).',
  'GETKEYS <full-command>',
  '    Return the key arguments of a command.',
  'GETKEYSANDFLAGS <full-command>',
  '    Return the key arguments of a command, and how it accesses each one.',
]);

export const commandCommand = containerCommand(
  {
    ...baseSpec,
    name: 'command',
    summary: 'Returns the command table.',
    arity: -1,
    tips: UNORDERED_OUTPUT_TIPS,
    syntax: '',
    subcommands: [count, info, docs, list, getkeys, getkeysandflags, help],
  },
  ({ server }) => allCommandInfoReplies(server),
);
