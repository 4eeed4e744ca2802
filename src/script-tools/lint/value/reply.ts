/**
 * Infers the Lua value that a command returns to a script, from the command table. It assumes RESP2, where doubles are
 * strings and nested pairs are flattened; `redis.setresp(3)` changes these types.
 */

import type { Command } from '../../../embedded/core/command/command.ts';
import {
  type ListLengthKind,
  parseReplyNotation,
  type ReplyCase,
  type ReplyShape,
} from '../../../embedded/core/command/reply-shape.ts';
import { type Argument, parseSyntax } from '../../../embedded/core/command/syntax.ts';
import { isSameExpression } from '../syntax/request.ts';
import type { CallArguments } from './call-argument.ts';
import { isOptional } from './syntax-match.ts';
import {
  NUMBER,
  ofType,
  REPLY_FORM,
  replyFormOf,
  SOURCE,
  STRING,
  TYPE,
  UNKNOWN,
  type Value,
  withFacts,
} from './value.ts';

const { reply } = SOURCE;
const STRING_REPLY = withFacts(STRING, { sourceBits: reply });

/** Infers the reply to a command call. */
export function inferReply(command: Command, request: CallArguments): Value {
  const cases = parseReplyNotation(command.reply ?? 'other');
  const values = cases.map(({ shape }) => valueOfReplyShape(shape, request));
  const value = cases.length === 1 ? values[0]! : selectReply(values, cases, optionsOf(command, request));
  const unboundedCommand = isUnboundedReply(command.fullName, value, request) ? command.fullName : undefined;
  if (value === UNKNOWN)
    return unboundedCommand === undefined ? value : withFacts(value, { unboundedCommand });
  const commandOffset = value.table?.kind === 'list' ? request.args[0]?.at : value.commandOffset;
  return withFacts(value, { command: command.fullName, commandOffset, unboundedCommand });
}

/** Commands that return every matching element, each paired with the option that limits the size of the reply. */
const LIMIT_OPTION_BY_COMMAND: readonly (readonly [commands: RegExp, option: string])[] = [
  [/^(?:z(?:rev)?rangeby(?:score|lex)|sort(?:_ro)?|z(?:diff|inter|union))$/, 'LIMIT'],
  [/^(?:x(?:rev)?range|geosearch|georadius\w*)$/, 'COUNT'],
];

/** Whether a reply can grow with the stored data, because nothing in the command limits its length. */
function isUnboundedReply(name: string, { table }: Value, { args, mayHaveMore }: CallArguments): boolean {
  if (table?.kind === 'list' && table.lengthKind === 'unbounded') return true;
  const options = (): readonly (string | undefined)[] => args.slice(2).map(({ text }) => text?.toUpperCase());
  const isByValue = name === 'zrange' && options().some((each) => each === 'BYSCORE' || each === 'BYLEX');
  const limit = isByValue ? 'LIMIT' : LIMIT_OPTION_BY_COMMAND.find(([commands]) => commands.test(name))?.[1];
  // An index range is unbounded if it runs from a fixed start to the end of the collection.
  if (limit === undefined)
    return /^(?:l|z|zrev)range$/.test(name) && Number(args[2]?.text) >= 0 && Number(args[3]?.text) < 0;
  const [, , from, to] = args;
  if (mayHaveMore || isSameExpression(from?.expression, to?.expression) || options().includes('STORE'))
    return false;
  const at = options().indexOf(limit);
  return at < 0
    ? !options().slice(2).includes(undefined)
    : limit === 'LIMIT' && Number(options()[at + 2]) < 0;
}

/** Picks the reply that applies to these options. `values` has one entry for each of the `cases`. */
function selectReply(
  values: readonly Value[],
  cases: readonly ReplyCase[],
  { areOptionsConstant, hasOption }: CallOptions,
): Value {
  if (!areOptionsConstant) return mergeReplies(values);
  return values[
    cases.findLastIndex(({ triggerOptions }) => triggerOptions.length === 0 || triggerOptions.some(hasOption))
  ]!;
}

/** Returns every reply that a command can have, with any options. */
export function possibleRepliesOf({ fullName, reply: forms = 'other' }: Command): readonly Value[] {
  const page = scanReplyOf(fullName);
  const request: CallArguments = { args: [], mayHaveMore: true };
  return page === undefined
    ? parseReplyNotation(forms).map(({ shape }) => valueOfReplyShape(shape, request))
    : [page];
}

function valueOfReplyShape(shape: ReplyShape, request: CallArguments): Value {
  switch (shape.kind) {
    case 'integer':
      return NUMBER;
    case 'string':
    case 'double':
    case 'choice':
      return STRING_REPLY;
    case 'decimal':
      return withFacts(STRING_REPLY, { fractionLikelihood: 'likely' });
    case 'status':
      return ofType(TYPE.table, { table: { kind: 'status' } });
    case 'map':
      return arrayValue(STRING_REPLY, 'unbounded');
    case 'tuple':
      return arrayValue(
        shape.shapes.every(({ kind }) => kind === 'integer') ? NUMBER : STRING_REPLY,
        'given',
      );
    case 'list': {
      const isWhole = shape.length === 'any' && isWholeRange(request);
      const element =
        shape.element.kind === 'tuple' ? STRING_REPLY : valueOfReplyShape(shape.element, request);
      return arrayValue(element, isWhole ? 'unbounded' : shape.length);
    }
    case 'optional': {
      const value = valueOfReplyShape(shape.shape, request);
      const { types, likelyTypes } = value;
      const commandOffset = request.args[0]?.at;
      return withFacts(value, {
        types: types | TYPE.false,
        likelyTypes: likelyTypes | TYPE.false,
        sourceBits: reply,
        commandOffset,
      });
    }
    case 'other':
      return UNKNOWN;
  }
}

function arrayValue(element: Value, lengthKind: ListLengthKind): Value {
  return ofType(TYPE.table, { table: { kind: 'list', element, lengthKind } });
}

/** Whether the range covers all elements, as in `LRANGE key 0 -1`. */
function isWholeRange({ args }: CallArguments): boolean {
  return args[2]?.text === '0' && args[3]?.text === '-1';
}

interface CallOptions {
  /** Whether all options of the call are constants. */
  readonly areOptionsConstant: boolean;
  /**
   * Whether the call has an option such as `GET`. A lower-case name refers to an optional argument such as `count`,
   * which is assumed to be present if the call has any optional arguments.
   */
  readonly hasOption: (name: string) => boolean;
}

function optionsOf(command: Command, { args: argv, mayHaveMore }: CallArguments): CallOptions {
  const { arity, fullName } = command;
  if (!mayHaveMore && argv.length === Math.abs(arity))
    return { areOptionsConstant: true, hasOption: () => false };
  const args = parseSyntax(command);
  const first = args.findIndex(isOptional);
  const taking = new Set(tokensWithValue(args));
  const found = argv
    .slice(first + (fullName.includes('|') ? 2 : 1))
    .map(({ text }) => text?.toUpperCase())
    .filter((_, i, all) => !taking.has(all[i - 1] ?? ''));
  // Some commands, such as ZADD, take elements after their options. If the first argument that could be an option is a
  // constant, assume that later non-constant arguments are elements, not options.
  const hasMore = args.slice(first).some((each) => !isOptional(each));
  const isKnown = hasMore ? found[0] !== undefined : !found.includes(undefined);
  return {
    areOptionsConstant: isKnown && !mayHaveMore,
    hasOption: (name) => name === name.toLowerCase() || found.includes(name),
  };
}

function tokensWithValue(args: readonly Argument[]): readonly string[] {
  return args.flatMap(({ token, type, parts = [] }) => [
    ...(token === undefined || type === 'pure-token' ? [] : [token]),
    ...tokensWithValue(parts),
  ]);
}

/**
 * Merges a command's possible replies, for a call whose options aren't known. Returns UNKNOWN unless the replies have
 * the same type, apart from whether they can be `false`.
 */
function mergeReplies(values: readonly Value[]): Value {
  const [first = UNKNOWN] = values;
  if (!values.every((value) => hasSameType(value, first))) return UNKNOWN;
  return values.find(({ types }) => (types & TYPE.false) !== 0) ?? first;
}

function hasSameType(a: Value, b: Value): boolean {
  if (((a.types ^ b.types) & ~TYPE.false) !== 0) return false;
  if (a.table?.kind === 'list' && b.table?.kind === 'list')
    return hasSameType(a.table.element, b.table.element);
  return a.table?.kind === b.table?.kind;
}

/**
 * Adapts a reply for `redis.pcall`, which returns errors as tables. Scripts are expected to check for errors, so the
 * table type is added to `types` but not to `likely`, where it would trigger type errors.
 */
export function withPcallError(value: Value): Value {
  if (value.types === UNKNOWN.types) return value;
  return withFacts(value, {
    types: value.types | TYPE.table,
    table: undefined,
    replyFormBits: replyFormOf(value) | REPLY_FORM.error,
  });
}

const STRING_ARRAY_REPLY = ofType(TYPE.table, {
  table: { kind: 'list', element: STRING_REPLY, lengthKind: 'any' },
});
/** The reply of SCAN and its relatives: a cursor, which is a string, and an array. */
const SCAN_REPLY = ofType(TYPE.table, {
  table: { kind: 'list', element: UNKNOWN, lengthKind: 'given', items: [STRING_REPLY, STRING_ARRAY_REPLY] },
});

/** Returns the reply of SCAN, HSCAN, SSCAN or ZSCAN, and undefined for other commands. */
export function scanReplyOf(name: string): Value | undefined {
  return /^[hsz]?scan$/.test(name) ? withFacts(SCAN_REPLY, { command: name }) : undefined;
}
