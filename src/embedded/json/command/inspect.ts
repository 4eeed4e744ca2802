/**
 * The JSON commands that describe values: JSON.TYPE, STRLEN, ARRLEN, ARRINDEX, OBJLEN, OBJKEYS and DEBUG. In Redis, each
 * of them treats a missing key or path in its own way, and so do we.
 */

import { bytes } from '../../../base/bytes.ts';
import { wrongArity } from '../../../base/error-reply.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import { isKeyword } from '../../core/command/argument.ts';
import type { Command, CommandSpec } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import type { Path } from '../path/parse-path.ts';
import type { JsonDocument } from '../value/document.ts';
import { areEqual, deepHeapBytes, type Json, typeOfJson } from '../value/json.ts';
import { JsonMembers } from '../value/members.ts';
import { parseJson } from '../value/parse.ts';
import { clampIndex } from './array.ts';
import {
  lookUpDocumentForRead,
  missingPathError,
  NO_KEY,
  parseIndexArg,
  parsePathArg,
  readSpec,
  requireFirstMatchValue,
  selectValues,
  wrongValueTypeError,
} from './shared.ts';

/** A command of the form `JSON.NAME key [path]`. */
interface InspectCommandSpec extends Pick<CommandSpec, 'name' | 'summary'> {
  /** Describes a value, or returns null if it has another type. */
  readonly describe: (value: Json) => Reply;
  /** The error for a JSONPath if the key doesn't exist. A legacy path gets null. */
  readonly noKeyError: (ctx: Context, path: Path) => ErrorReply;
  /** The error for a legacy path without a match. Without it, the reply is null. */
  readonly noMatchError?: (ctx: Context, path: Path) => ErrorReply;
  /** The error for a legacy path whose match has another type. */
  readonly wrongTypeError: (ctx: Context, path: Path, value: Json) => ErrorReply;
}

const INSPECT_COMMAND_SPECS: readonly InspectCommandSpec[] = [
  {
    name: 'json.strlen',
    summary: 'Returns the length in bytes of the JSON strings at a path.',
    describe: (value) => (typeof value === 'string' ? value.length : null),
    noKeyError: () => NO_KEY,
    noMatchError: (ctx, { jsonPath }) => missingPathError(ctx, jsonPath),
    wrongTypeError: (ctx, _, value) => wrongValueTypeError(ctx, 'string', typeOfJson(value)),
  },
  {
    name: 'json.arrlen',
    summary: 'Returns the length of the arrays at a path.',
    describe: (value) => (Array.isArray(value) ? value.length : null),
    noKeyError: () => NO_KEY,
    noMatchError: (ctx, { originalText }) => missingPathError(ctx, originalText),
    wrongTypeError: (ctx, { originalText }) => missingPathError(ctx, originalText, 'not an array'),
  },
  {
    name: 'json.objlen',
    summary: 'Returns the number of members of the objects at a path.',
    describe: (value) => (value instanceof JsonMembers ? value.size : null),
    noKeyError: (ctx, { jsonPath }) => missingPathError(ctx, jsonPath, 'not an object'),
    wrongTypeError: (ctx, _, value) => wrongValueTypeError(ctx, 'object', typeOfJson(value)),
  },
  {
    name: 'json.objkeys',
    summary: 'Returns the member names of the objects at a path.',
    describe: (value) => (value instanceof JsonMembers ? value.keys() : null),
    noKeyError: () => NO_KEY,
    wrongTypeError: (ctx, { jsonPath }) => missingPathError(ctx, jsonPath, 'not an object'),
  },
];

export const inspectionCommands: readonly Command[] = INSPECT_COMMAND_SPECS.map(
  ({ name, summary, describe, noKeyError, noMatchError, wrongTypeError }) =>
    command(
      { ...readSpec, name, summary, arity: -2, syntax: 'key [path]', reply: 'other?' },
      (ctx, [, key, given]) => {
        const path = parsePathArg(ctx, given);
        const document = lookUpDocumentForRead(ctx, key);
        if (document === undefined) return path.isLegacy ? null : noKeyError(ctx, path);
        if (!path.isLegacy) return selectValues(document, path).map(describe);
        const [value] = noMatchError === undefined && !path.isValid ? [] : selectValues(document, path);
        return value === undefined
          ? (noMatchError?.(ctx, path) ?? null)
          : (describe(value) ?? wrongTypeError(ctx, path, value));
      },
    ),
);

export const type = command(
  {
    ...readSpec,
    name: 'json.type',
    summary: 'Returns the types of the JSON values at a path.',
    arity: -2,
    syntax: 'key [path]',
    reply: 'other?',
  },
  (ctx, [, key, given]) => {
    const document = lookUpDocumentForRead(ctx, key);
    const reply = document === undefined ? null : typesAt(document, parsePathArg(ctx, given));
    return ctx.resp === 3 ? [reply] : reply;
  },
);

function typesAt(document: JsonDocument, path: Path): Reply {
  if (path.isLegacy && !path.isValid) return null;
  const types = selectValues(document, path).map((value) => bytes(typeOfJson(value)));
  return path.isLegacy ? (types[0] ?? null) : types;
}

export const arrindex = command(
  {
    ...readSpec,
    name: 'json.arrindex',
    summary: 'Returns the first index of a JSON value in the arrays at a path, or -1.',
    arity: -4,
    syntax: 'key path value [range(start [stop])]',
  },
  (ctx, [, key, given, text, ...range]) => {
    const path = parsePathArg(ctx, given);
    const [start = 0, stop = 0] = range.slice(0, 2).map(parseIndexArg);
    if (range.length > 2) throw wrongArity('json.arrindex');
    const wanted = parseJson(text).value;
    const document = lookUpDocumentForRead(ctx, key);
    if (document === undefined) throw missingPathError(ctx, path.originalText);
    const indexIn = (array: Json): number | null => {
      if (!Array.isArray(array)) return null;
      const end = stop > 0 ? Math.min(stop, array.length) : array.length + stop;
      for (let at = clampIndex(start, array); at < end; at++)
        if (areEqual(wanted, array[at], true)) return at;
      return -1;
    };
    if (!path.isLegacy) return selectValues(document, path).map(indexIn);
    const value = requireFirstMatchValue(ctx, document, path);
    return indexIn(value) ?? wrongValueTypeError(ctx, 'array', typeOfJson(value));
  },
);

const UNKNOWN_SUBCOMMAND = new ErrorReply('ERR unknown subcommand - try `JSON.DEBUG HELP`');
const JSON_DEBUG_HELP_LINES = [
  'MEMORY <key> [path] - reports memory usage',
  'HELP                - this message',
].map(bytes);

export const debug = command(
  {
    ...readSpec,
    name: 'json.debug',
    summary: 'Returns the estimated memory usage of the JSON values at a path, in bytes.',
    arity: -2,
    keys: [keyAt(2, 'RO')],
    syntax: 'subcommand(HELP|MEMORY memory(key [path]))',
  },
  (ctx, [, subcommand, key, given]) => {
    if (isKeyword(subcommand, 'HELP')) return JSON_DEBUG_HELP_LINES;
    if (!isKeyword(subcommand, 'MEMORY')) throw UNKNOWN_SUBCOMMAND;
    if (key === undefined) throw wrongArity('json.debug');
    const path = parsePathArg(ctx, given);
    const document = lookUpDocumentForRead(ctx, key);
    if (document === undefined) return path.isLegacy ? 0 : [];
    return path.isLegacy
      ? deepHeapBytes(requireFirstMatchValue(ctx, document, path))
      : selectValues(document, path).map(deepHeapBytes);
  },
);
