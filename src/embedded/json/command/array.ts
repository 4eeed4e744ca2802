/** The JSON commands that change arrays: JSON.ARRAPPEND, JSON.ARRINSERT, JSON.ARRPOP and JSON.ARRTRIM. */
import { parseInt64 } from '../../../base/number/number.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import { isKeyword } from '../../core/command/argument.ts';
import type { Argv } from '../../core/command/command.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { formatJson } from '../value/format.ts';
import { cloneJson, type Json } from '../value/json.ts';
import { parseJson } from '../value/parse.ts';
import { type ExpandFormat, FORMAT_IN_RESP2, toExpandedReply, WRONG_FORMAT } from './get.ts';
import {
  checkGrowthLimits,
  denyOomWriteSpec,
  maxDepthOf,
  missingPathError,
  parseIndexArg,
  parsePathArg,
  replyForPath,
  updateEachMatch,
  writeSpec,
} from './shared.ts';

const OUT_OF_BOUNDS = new ErrorReply('ERR index out of bounds');
const LEGACY_PATH_FORMAT_ERROR = new ErrorReply('Legacy paths are supported only with FORMAT STRINGS');

const isArray = (value: Json): value is Json[] => Array.isArray(value);

export const arrappend = command(
  {
    ...denyOomWriteSpec,
    name: 'json.arrappend',
    summary: 'Appends JSON values to the arrays at a path.',
    arity: -4,
    syntax: 'key path value ...',
  },
  (ctx, argv) => insertIntoArrays(ctx, argv, undefined),
);

export const arrinsert = command(
  {
    ...denyOomWriteSpec,
    name: 'json.arrinsert',
    summary: 'Inserts JSON values into the arrays at a path, before an index.',
    arity: -5,
    syntax: 'key path index value ...',
  },
  (ctx, argv) => insertIntoArrays(ctx, argv, parseIndexArg(argv[3])),
);

/** @param index where to insert, or undefined to append */
function insertIntoArrays(ctx: Context, argv: Argv<-4>, index: number | undefined): Reply {
  const path = parsePathArg(ctx, argv[2]);
  const parsed = argv.slice(index === undefined ? 3 : 4).map((text) => parseJson(text));
  const results = updateEachMatch(
    ctx,
    { key: argv[1], path },
    {
      keyspaceEvent: index === undefined ? 'json.arrappend' : 'json.arrinsert',
      accepts: isArray,
      noMatchError: () =>
        missingPathError(ctx, index === undefined ? path.originalText : path.jsonPath, 'not an array'),
      check: (document, matches) => {
        if (matches.some(({ value }) => Math.abs(index ?? 0) > (value as Json[]).length)) throw OUT_OF_BOUNDS;
        const bytes = matches.length * parsed.reduce((sum, each) => sum + each.bytes, 0);
        checkGrowthLimits(ctx, document, { bytes, depth: maxDepthOf(matches) + 1 + maxDepthOf(parsed) });
      },
      apply: (document, array) => {
        const at = index === undefined ? array.length : index < 0 ? array.length + index : index;
        document.insert(
          array,
          at,
          parsed.map(({ value }) => cloneJson(value)),
        );
        return array.length;
      },
    },
  );
  return replyForPath(path, results);
}

export const arrpop = command(
  {
    ...writeSpec,
    name: 'json.arrpop',
    summary: 'Removes an element from the arrays at a path, by default the last one, and returns it.',
    arity: -2,
    syntax: 'key [FORMAT format(STRINGS|EXPAND1|EXPAND)] [path(path [index])]',
    reply: 'other?',
  },
  (ctx, argv) => {
    const format = isKeyword(argv[2], 'FORMAT') ? argv[3] : undefined;
    const expansion = format === undefined ? undefined : parseFormat(ctx, format);
    const rest = argv.slice(format === undefined ? 2 : 4);
    const [given, indexText] = rest;
    const path = parsePathArg(ctx, given);
    if (path.isLegacy && expansion !== undefined) throw LEGACY_PATH_FORMAT_ERROR;
    // As in Redis, an invalid index means the last element.
    const index = Number((indexText === undefined ? undefined : parseInt64(indexText)) ?? -1);
    const popped = updateEachMatch(
      ctx,
      { key: argv[1], path },
      {
        keyspaceEvent: 'json.arrpop',
        accepts: isArray,
        noMatchError: () => missingPathError(ctx, path.jsonPath, 'not an array'),
        apply: (document, array) =>
          array.length === 0 ? null : document.remove(array, clampIndex(index, array), 1),
      },
    );
    // Replicas and the AOF use RESP2, which has no FORMAT.
    if (format !== undefined && popped.some((removed) => removed !== null))
      ctx.propagateArgv([argv[0], argv[1], ...rest]);
    const replies = popped.map((removed) => {
      if (removed === null) return null;
      const value = removed[0] as Json;
      return expansion === undefined ? formatJson(value) : toExpandedReply(value, expansion);
    });
    return replyForPath(path, replies);
  },
);

function parseFormat({ resp, keyspace }: Context, format: string): ExpandFormat | undefined {
  if (format !== 'STRINGS' && format !== 'EXPAND' && format !== 'EXPAND1') throw WRONG_FORMAT;
  // tidelock 0.3 propagated the option.
  if (resp === 2 && !keyspace.isReplaying) throw FORMAT_IN_RESP2;
  return format === 'STRINGS' ? undefined : format;
}

/** Converts an index that may count from the end to the index of the nearest element. */
export function clampIndex(index: number, { length }: readonly Json[]): number {
  return Math.max(0, index < 0 ? length + index : Math.min(index, length - 1));
}

export const arrtrim = command(
  {
    ...writeSpec,
    name: 'json.arrtrim',
    summary: 'Trims the arrays at a path to an inclusive range of indexes.',
    arity: -5,
    syntax: 'key path start stop',
  },
  (ctx, argv) => {
    const path = parsePathArg(ctx, argv[2]);
    const [start, stop] = [parseIndexArg(argv[3]), parseIndexArg(argv[4])];
    const results = updateEachMatch(
      ctx,
      { key: argv[1], path },
      {
        keyspaceEvent: 'json.arrtrim',
        accepts: isArray,
        noMatchError: () => missingPathError(ctx, path.jsonPath, 'not an array'),
        apply: (document, array) => {
          const first = start >= array.length ? array.length : clampIndex(start, array);
          document.remove(array, clampIndex(stop, array) + 1, array.length);
          document.remove(array, 0, first);
          return array.length;
        },
      },
    );
    return replyForPath(path, results);
  },
);
