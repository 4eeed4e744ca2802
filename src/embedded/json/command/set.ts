/** The JSON commands that store and delete whole values: JSON.SET, MSET, MERGE, DEL, FORGET and CLEAR. */

import type { ByteString } from '../../../base/bytes.ts';
import { SYNTAX_ERROR, wrongArity } from '../../../base/error-reply.ts';
import { ErrorReply, OK, type Reply } from '../../../base/reply.ts';
import { type Argv, arg, type Command } from '../../core/command/command.ts';
import { keyRange } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import type { Path } from '../path/parse-path.ts';
import { rootMatch, selectMatches } from '../path/select.ts';
import { JsonDocument, type PathMatch } from '../value/document.ts';
import {
  type Container,
  cloneJson,
  deepHeapBytes,
  isContainer,
  isNumber,
  type Json,
  type JsonNumber,
  type JsonObject,
  memberBytes,
  numericValue,
} from '../value/json.ts';
import { DOCUMENT_TOO_LARGE, MAX_DOCUMENT_BYTES } from '../value/limit.ts';
import { JsonMembers } from '../value/members.ts';
import { FLOAT_FORMATS, type FloatFormat, narrowFloatArrays } from '../value/narrow-float.ts';
import { type ParsedJson, parseJson } from '../value/parse.ts';
import {
  checkGrowthLimits,
  denyOomWriteSpec,
  type GrowthEstimate,
  lookUpDocumentForWrite,
  maxDepthOf,
  parsePathArg,
  sortInnermostFirst,
  updateEachMatch,
  writeSpec,
} from './shared.ts';

const NOT_AT_ROOT = new ErrorReply('ERR new objects must be created at the root');
const PATH_NOT_STATIC = new ErrorReply('Err wrong static path');
const OUT_OF_RANGE = new ErrorReply('ERR array index out of range');

/** Where a value is stored: in place of existing values, or as a new member of an object. */
interface WriteTargets {
  readonly existing: readonly PathMatch[];
  readonly newMember?: { readonly object: PathMatch; readonly name: ByteString };
}

const NO_TARGETS: WriteTargets = { existing: [] };

export const set = command(
  {
    ...denyOomWriteSpec,
    name: 'json.set',
    summary:
      'Sets the JSON values at a path. It can create a document at the root, or add a member to an object.',
    arity: -4,
    syntax: 'key path value [condition!one(NX|XX)] [FPHA type(FP16|BF16|FP32|FP64) +8.8.0]',
    reply: 'OK?',
  },
  (ctx, argv) => {
    const key = argv[1];
    const path = parsePathArg(ctx, argv[2]);
    const { condition, floatFormat } = parseOptions(ctx, argv, 'json.set');
    const document = lookUpDocumentForWrite(ctx, key);
    const parsed = parseValue(argv[3], floatFormat);
    if (document === undefined)
      return condition === 'XX' ? null : createDocument(ctx, { key, path, parsed }, 'json.set');
    const { existing, ...rest } = findTargets(document, path, condition);
    const targets = { ...rest, existing: outermostMatches(existing) };
    if (!path.isRoot) checkGrowthLimits(ctx, document, estimateGrowth(targets, parsed));
    if (!storeAtTargets(document, targets, parsed)) return null;
    ctx.recordWrite('d', 'json.set', key);
    return OK;
  },
);

interface SetOptions {
  condition?: string;
  floatFormat?: FloatFormat;
}

/** Parses the options after the value. FORMAT, which JSON.MERGE has too, is accepted for the formats that are text. */
function parseOptions({ compat }: Context, argv: Argv, name: 'json.set' | 'json.merge'): SetOptions {
  const options: SetOptions = {};
  for (let at = 4; at < argv.length; at++) {
    const argument = arg(argv, at).toUpperCase();
    if (name === 'json.set' && options.condition === undefined && (argument === 'NX' || argument === 'XX')) {
      options.condition = argument;
      continue;
    }
    if (argument !== 'FORMAT' && !(argument === 'FPHA' && name === 'json.set' && compat.hasJsonFpha))
      throw SYNTAX_ERROR;
    const value: string | undefined = argv[++at];
    if (value === undefined) throw wrongArity(name);
    if (argument === 'FPHA') options.floatFormat = floatFormatOf(value.toUpperCase());
    else if (value === 'BSON') throw new ErrorReply('ERR tidelock does not support FORMAT BSON');
    else if (value !== 'JSON' && value !== 'STRING') throw new ErrorReply('ERR wrong format');
  }
  return options;
}

function floatFormatOf(name: string): FloatFormat {
  if (!Object.hasOwn(FLOAT_FORMATS, name)) throw new ErrorReply('ERR invalid FPHA type');
  return FLOAT_FORMATS[name as keyof typeof FLOAT_FORMATS];
}

function parseValue(text: ByteString, floatFormat: FloatFormat | undefined): ParsedJson {
  const parsed = parseJson(text);
  if (floatFormat === undefined) return parsed;
  const value = narrowFloatArrays(parsed.value, floatFormat);
  const bytes = deepHeapBytes(value);
  if (bytes > MAX_DOCUMENT_BYTES) throw DOCUMENT_TOO_LARGE;
  return { ...parsed, value, bytes };
}

interface PathAssignment {
  readonly key: ByteString;
  readonly path: Path;
  readonly parsed: ParsedJson;
}

function createDocument(ctx: Context, { key, path, parsed }: PathAssignment, event: string): Reply {
  if (!path.isRoot) throw NOT_AT_ROOT;
  ctx.db.put(key, new JsonDocument(parsed.value, parsed.bytes));
  ctx.recordWrite('d', event, key);
  return OK;
}

/** Returns the path's matches. If there are none, only its last name can be created, and only if the path is static. */
function findTargets(document: JsonDocument, { steps }: Path, condition?: string): WriteTargets {
  const existing = selectMatches(document, steps);
  if (condition === 'XX' || (existing.length > 0 && condition !== 'NX')) return { existing };
  const isStatic = steps.every(
    (step) =>
      (step.kind === 'names' && step.names.length === 1) ||
      (step.kind === 'indexes' && step.indexes.length === 1),
  );
  if (!isStatic) throw PATH_NOT_STATIC;
  if (existing.length > 0) return NO_TARGETS;
  const last = steps.at(-1);
  if (last?.kind !== 'names') throw OUT_OF_RANGE;
  const [object] = selectMatches(document, steps.slice(0, -1));
  return object?.value instanceof JsonMembers
    ? { existing, newMember: { object, name: last.names[0]! } }
    : NO_TARGETS;
}

function estimateGrowth({ existing, newMember }: WriteTargets, { bytes, depth }: ParsedJson): GrowthEstimate {
  if (newMember === undefined) return { bytes: existing.length * bytes, depth: maxDepthOf(existing) + depth };
  return { bytes: memberBytes(newMember.name) + bytes, depth: newMember.object.depth + 1 + depth };
}

/** Stores a value at the targets that still exist. Returns whether there were any. */
function storeAtTargets(
  document: JsonDocument,
  { existing, newMember }: WriteTargets,
  { value, bytes }: ParsedJson,
): boolean {
  if (newMember !== undefined) {
    const object = document.currentValueAt(newMember.object);
    if (!(object instanceof JsonMembers) || object.has(newMember.name)) return false;
    document.setMember(object, newMember.name, value);
    return true;
  }
  const left = existing.filter((match) => document.currentValueAt(match) !== undefined);
  for (const [i, match] of left.entries()) document.replace(match, i === 0 ? value : cloneJson(value), bytes);
  return left.length > 0;
}

/** Groups matches by their container. The root has none, and is left out. */
function groupByContainer(matches: readonly PathMatch[]): Map<Container, Set<PathMatch['key']>> {
  const keys = new Map<Container, Set<PathMatch['key']>>();
  for (const { parent, key } of matches)
    if (parent !== undefined)
      keys.set(
        parent.value as Container,
        (keys.get(parent.value as Container) ?? new Set<PathMatch['key']>()).add(key),
      );
  return keys;
}

/** Drops the matches that are inside another match. */
function outermostMatches(matches: readonly PathMatch[]): readonly PathMatch[] {
  if (matches.length < 2) return matches;
  const keys = groupByContainer(matches);
  return matches.filter((match) => {
    for (let outer = match.parent; outer?.parent !== undefined; outer = outer.parent)
      if (keys.get(outer.parent.value as Container)?.has(outer.key)) return false;
    return true;
  });
}

export const mset = command(
  {
    ...denyOomWriteSpec,
    name: 'json.mset',
    summary: 'Sets JSON values in several documents atomically.',
    arity: -4,
    keys: [keyRange(1, -1, 3, 'RW ACCESS UPDATE')],
    syntax: 'triplet(key path value) ...',
    reply: 'OK',
  },
  (ctx, argv) => {
    if (argv.length % 3 !== 1) throw wrongArity('json.mset');
    // As in Redis, all paths are evaluated before the first change.
    const planned: (PathAssignment & { readonly targets: WriteTargets })[] = [];
    const sizes = new Map<ByteString, number>();
    for (let at = 1; at < argv.length; at += 3) {
      const [key, path] = [arg(argv, at), parsePathArg(ctx, argv[at + 1])];
      const document = lookUpDocumentForWrite(ctx, key);
      if (document === undefined && !path.isRoot) throw NOT_AT_ROOT;
      const found = document === undefined ? { existing: [rootMatch(null)] } : findTargets(document, path);
      const targets = { ...found, existing: outermostMatches(found.existing) };
      const parsed = parseJson(arg(argv, at + 2));
      const { bytes, depth } = estimateGrowth(targets, parsed);
      sizes.set(key, bytes + (path.isRoot ? 0 : (sizes.get(key) ?? document?.bytes ?? 0)));
      checkGrowthLimits(ctx, { bytes: (sizes.get(key) ?? 0) - bytes }, { bytes, depth });
      planned.push({ key, path, parsed, targets });
    }
    for (const assignment of planned) {
      const { key, targets, parsed } = assignment;
      const document = lookUpDocumentForWrite(ctx, key);
      if (document === undefined) createDocument(ctx, assignment, 'json.mset');
      else if (storeAtTargets(document, targets, parsed)) ctx.recordWrite('d', 'json.mset', key);
    }
    return OK;
  },
);

export const merge = command(
  {
    ...denyOomWriteSpec,
    name: 'json.merge',
    summary:
      'Merges a JSON value into the values at a path, as in RFC 7396. A null member deletes that member.',
    arity: -4,
    syntax: 'key path value',
    reply: 'OK?',
  },
  (ctx, argv) => {
    const key = argv[1];
    const path = parsePathArg(ctx, argv[2]);
    parseOptions(ctx, argv, 'json.merge');
    const document = lookUpDocumentForWrite(ctx, key);
    const parsed = parseJson(argv[3]);
    if (document === undefined) return createDocument(ctx, { key, path, parsed }, 'json.merge');
    const targets = findTargets(document, path);
    checkGrowthLimits(ctx, document, estimateGrowth(targets, parsed));
    if (targets.existing.length === 0 && !storeAtTargets(document, targets, parsed)) return null;
    for (const match of sortInnermostFirst(targets.existing)) {
      const old = document.currentValueAt(match);
      if (old instanceof JsonMembers && parsed.value instanceof JsonMembers)
        mergeInto(document, old, parsed.value);
      else document.replace(match, withoutNulls(parsed.value));
    }
    ctx.recordWrite('d', 'json.merge', key);
    return OK;
  },
);

function mergeInto(document: JsonDocument, object: JsonObject, patch: JsonObject): void {
  for (const [name, value] of patch) {
    const old = object.get(name);
    if (value === null) document.deleteMember(object, name);
    else if (old instanceof JsonMembers && value instanceof JsonMembers) mergeInto(document, old, value);
    else document.setMember(object, name, withoutNulls(value));
  }
}

/** Returns the result of merging a patch into a value that isn't an object. */
function withoutNulls(patch: Json): Json {
  if (!(patch instanceof JsonMembers)) return cloneJson(patch);
  const object: JsonObject = new JsonMembers();
  for (const [name, value] of patch) if (value !== null) object.set(name, withoutNulls(value));
  return object.compact();
}

export const deleteCommands: readonly Command[] = ['json.del', 'json.forget'].map((name) =>
  command(
    {
      ...writeSpec,
      name,
      summary: 'Deletes the JSON values at a path, and the key if that leaves the document empty.',
      arity: -2,
      syntax: 'key [path]',
      reply: 'integer',
    },
    (ctx, [, key, given]) => {
      const path = parsePathArg(ctx, given);
      const document = lookUpDocumentForWrite(ctx, key);
      if (document === undefined) return 0;
      const count = path.isRoot
        ? 1
        : deleteMatches(document, outermostMatches(selectMatches(document, path.steps)));
      if (count === 0) return 0;
      if (path.isRoot || !isClearable(document.root)) ctx.db.delete(key);
      ctx.recordWrite('d', 'json.del', key);
      return count;
    },
  ),
);

function deleteMatches(document: JsonDocument, matches: readonly PathMatch[]): number {
  let count = 0;
  for (const [container, keys] of groupByContainer(matches)) {
    count += keys.size;
    if (Array.isArray(container)) document.removeAll(container, keys);
    else for (const name of keys) document.deleteMember(container, name as ByteString);
  }
  return count;
}

/** Whether a value is a container with elements, or a number other than zero. */
function isClearable(value: Json): value is Container | JsonNumber {
  if (isNumber(value)) return Number(numericValue(value)) !== 0;
  return isContainer(value) && (Array.isArray(value) ? value.length : value.size) > 0;
}

export const clear = command(
  {
    ...writeSpec,
    name: 'json.clear',
    summary: 'Empties the arrays and objects at a path, and sets the numbers to 0.',
    arity: -2,
    syntax: 'key [path]',
    reply: 'integer',
  },
  (ctx, [, key, given]) =>
    updateEachMatch(
      ctx,
      { key, path: parsePathArg(ctx, given) },
      {
        keyspaceEvent: 'json.clear',
        accepts: isClearable,
        noMatchError: undefined,
        apply: (document, value, match) => {
          document.replace(
            match,
            Array.isArray(value) ? [] : value instanceof JsonMembers ? new JsonMembers() : 0,
          );
          return true;
        },
      },
    ).filter(Boolean).length,
);
