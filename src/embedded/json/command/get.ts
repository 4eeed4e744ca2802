/** The JSON commands that return values: JSON.GET, MGET and RESP. */

import { bytes } from '../../../base/bytes.ts';
import { REPLY_TOO_LARGE, wrongArity } from '../../../base/error-reply.ts';
import { formatShortest } from '../../../base/number/shortest-double.ts';
import { Double, ErrorReply, MapReply, type Reply, Status } from '../../../base/reply.ts';
import { type Argv, arg } from '../../core/command/command.ts';
import { keyRange } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { BYTES_PER_ELEMENT } from '../../keyspace/value/value.ts';
import type { Path } from '../path/parse-path.ts';
import { JsonDocument } from '../value/document.ts';
import { COMPACT_LAYOUT, formatJsonReply, type JsonLayout } from '../value/format.ts';
import {
  deepHeapBytes,
  isInteger,
  isNumber,
  type Json,
  type JsonNumber,
  type JsonObject,
  numericValue,
} from '../value/json.ts';
import { JsonMembers } from '../value/members.ts';
import {
  lookUpDocumentForRead,
  missingPathError,
  parsePathArg,
  readSpec,
  requireFirstMatchValue,
  selectValues,
} from './shared.ts';

export const WRONG_FORMAT = new ErrorReply('ERR wrong reply format');
export const FORMAT_IN_RESP2 = new ErrorReply('ERR FORMAT argument is not supported on RESP2');

/** The FORMAT options that return RESP3 types instead of text. EXPAND1 does so only for numbers, booleans and null. */
export type ExpandFormat = 'EXPAND' | 'EXPAND1';

export const get = command(
  {
    ...readSpec,
    name: 'json.get',
    summary: 'Returns the JSON text of the values at one or more paths.',
    arity: -2,
    syntax:
      'key [INDENT indent] [NEWLINE newline] [SPACE space] [NOESCAPE] [FORMAT format(STRING|EXPAND1|EXPAND)] [path ...]',
    reply: 'string? | other? with FORMAT',
  },
  (ctx, argv) => {
    const { paths, layout, expandFormat } = parseGet(ctx, argv);
    const document = lookUpDocumentForRead(ctx, argv[1]);
    if (document === undefined) return null;
    if (expandFormat !== undefined)
      return paths.map((path) =>
        path.isValid
          ? requireReplyMemory(ctx, selectValues(document, path)).map((value) =>
              toExpandedReply(value, expandFormat, layout),
            )
          : [],
      );
    return formatJsonReply(
      paths.length === 1 ? evaluatePath(ctx, document, paths[0]!) : resultsByPath(ctx, document, paths),
      layout,
    );
  },
);

interface GetOptions {
  readonly paths: readonly Path[];
  readonly layout: JsonLayout;
  readonly expandFormat: ExpandFormat | undefined;
}

function parseGet(ctx: Context, argv: Argv): GetOptions {
  const { resp } = ctx;
  const paths: Path[] = [];
  let layout = COMPACT_LAYOUT;
  let expandFormat: ExpandFormat | undefined;
  for (let at = 2; at < argv.length; at++) {
    const argument = arg(argv, at);
    const option = /^(indent|newline|space|format|noescape)$/i.test(argument)
      ? argument.toLowerCase()
      : undefined;
    if (option === undefined) paths.push(parsePathArg(ctx, argument));
    if (option === undefined || option === 'noescape') continue;
    if (option === 'format' && resp === 2 && paths.length === 0) throw FORMAT_IN_RESP2;
    const value: string | undefined = argv[++at];
    if (value === undefined) throw wrongArity('json.get');
    if (option !== 'format') layout = { ...layout, [option]: value };
    else if (value === 'EXPAND' || value === 'EXPAND1') expandFormat = resp === 3 ? value : undefined;
    else if (value === 'STRING') expandFormat = undefined;
    else throw WRONG_FORMAT;
  }
  return { paths: paths.length === 0 ? [parsePathArg(ctx)] : paths, layout, expandFormat };
}

function evaluatePath(ctx: Context, document: JsonDocument, path: Path): Json {
  return path.isLegacy ? requireFirstMatchValue(ctx, document, path) : selectValues(document, path);
}

/** Maps each path to its matches, or to its first match if all paths are legacy. Redis ignores invalid paths here. */
function resultsByPath(ctx: Context, document: JsonDocument, paths: readonly Path[]): JsonObject {
  const areLegacy = paths.every(({ isLegacy }) => isLegacy);
  const results: JsonObject = new JsonMembers();
  for (const path of paths.filter(({ isValid }) => isValid)) {
    const values = selectValues(document, path);
    if (areLegacy && values.length === 0) throw missingPathError(ctx, path.originalText);
    results.set(path.originalText, areLegacy ? (values[0] as Json) : values);
  }
  return results;
}

export const mget = command(
  {
    ...readSpec,
    name: 'json.mget',
    summary: 'Returns the JSON text of the values at a path in several documents.',
    arity: -3,
    keys: [keyRange(1, -2, 1, 'RO ACCESS')],
    syntax: 'key ... path',
    reply: 'string?[]',
  },
  (ctx, argv) => {
    const path = parsePathArg(ctx, argv.at(-1));
    return argv.slice(1, -1).map((key) => {
      const document = ctx.db.lookUpForRead(key);
      if (!(document instanceof JsonDocument) || !path.isValid) return null;
      const values = selectValues(document, path);
      const result = path.isLegacy ? values[0] : values;
      return result === undefined ? null : formatJsonReply(result);
    });
  },
);

/** Returns the values if there is enough memory to convert them to replies. Nested matches are converted repeatedly. */
function requireReplyMemory<Values extends readonly Json[]>({ server }: Context, values: Values): Values {
  for (const value of values)
    if (!server.memory.tryReserveForCopy(deepHeapBytes(value) / BYTES_PER_ELEMENT)) throw REPLY_TOO_LARGE;
  return values;
}

/** Converts a number to an integer reply, or a double reply if it is a float or exceeds 63 bits. */
export function numberReply(number: JsonNumber): Reply {
  const value = numericValue(number);
  return isInteger(number) && value < 2n ** 63n
    ? value
    : new Double(Number(value), formatShortest(Number(value)));
}

export function toExpandedReply(value: Json, expansion: ExpandFormat, layout = COMPACT_LAYOUT): Reply {
  if (value === null || typeof value === 'boolean') return value;
  if (isNumber(value)) return numberReply(value);
  if (expansion === 'EXPAND1') return formatJsonReply(value, layout);
  if (typeof value === 'string') return value;
  if (Array.isArray(value)) return value.map((element) => toExpandedReply(element, expansion));
  return new MapReply([...value].flatMap(([name, member]) => [name, toExpandedReply(member, expansion)]));
}

export const resp = command(
  {
    ...readSpec,
    name: 'json.resp',
    summary: 'Returns the JSON values at a path as nested RESP arrays.',
    arity: -2,
    syntax: 'key [path]',
    reply: 'other?',
  },
  (ctx, [, key, given]) => {
    const path = parsePathArg(ctx, given);
    const document = lookUpDocumentForRead(ctx, key);
    if (document === undefined) return null;
    const replies = requireReplyMemory(
      ctx,
      path.isLegacy ? [requireFirstMatchValue(ctx, document, path)] : selectValues(document, path),
    ).map(toResp);
    return path.isLegacy ? (replies[0] as Reply) : replies;
  },
);

const [ARRAY_MARK, OBJECT_MARK] = [new Status(bytes('[')), new Status(bytes('{'))];

function toResp(value: Json): Reply {
  if (value === null || typeof value === 'string') return value;
  if (typeof value === 'boolean') return new Status(bytes(`${value}`));
  if (isNumber(value)) return numberReply(value);
  if (Array.isArray(value)) return [ARRAY_MARK, ...value.map(toResp)];
  return [OBJECT_MARK, ...[...value].flatMap(([name, member]) => [name, toResp(member)])];
}
