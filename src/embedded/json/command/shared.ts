/** Helpers that the JSON commands share: command table fields, key lookups, errors, and the loop over a path's matches. */
import type { ByteString } from '../../../base/bytes.ts';
import { OUT_OF_MEMORY, replaceLineBreaks } from '../../../base/error-reply.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import { integerArg } from '../../core/command/argument.ts';
import type { CommandSpec } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { BYTES_PER_ELEMENT, type Value } from '../../keyspace/value/value.ts';
import { Path } from '../path/parse-path.ts';
import { selectMatches } from '../path/select.ts';
import { JsonDocument, type PathMatch } from '../value/document.ts';
import type { Json } from '../value/json.ts';
import { DOCUMENT_TOO_LARGE, MAX_DOCUMENT_BYTES, MAX_DOCUMENT_DEPTH, TOO_DEEP } from '../value/limit.ts';

const baseSpec = {
  since: '8.0.0',
  group: 'json',
  complexity:
    'O(N) where N is the number of values that the path visits, plus the size of the values read or written',
} as const satisfies Partial<CommandSpec>;

export const readSpec = {
  ...baseSpec,
  flags: 'readonly',
  acl: 'read json',
  keys: [keyAt(1, 'RO ACCESS')],
} as const;
export const writeSpec = {
  ...baseSpec,
  flags: 'write',
  acl: 'write json',
  keys: [keyAt(1, 'RW ACCESS UPDATE')],
} as const;
/** For commands that can make a document larger. */
export const denyOomWriteSpec = { ...writeSpec, flags: 'write denyoom' } as const;

const WRONG_KEY_TYPE = new ErrorReply('Existing key has wrong Redis type');
const NOT_AN_INTEGER = new ErrorReply("Couldn't parse as integer");
export const NO_KEY = new ErrorReply("ERR could not perform this operation on a key that doesn't exist");

/** Looks up a document for reading. @throws ErrorReply if the key holds another type */
export function lookUpDocumentForRead(ctx: Context, key: ByteString): JsonDocument | undefined {
  return expectDocument(ctx.db.lookUpForRead(key));
}

/** Looks up a document for writing. @throws ErrorReply if the key holds another type */
export function lookUpDocumentForWrite(ctx: Context, key: ByteString): JsonDocument | undefined {
  return expectDocument(ctx.db.lookUpForWrite(key));
}

function expectDocument(value: Value | undefined): JsonDocument | undefined {
  if (value === undefined || value instanceof JsonDocument) return value;
  throw WRONG_KEY_TYPE;
}

/** @param given the default is the root, as a legacy path */
export function parsePathArg({ client }: Context, given?: ByteString): Path {
  return new Path(given, client.isUpstash);
}

export function parseIndexArg(text: ByteString): number {
  return integerArg(text, NOT_AN_INTEGER);
}

/** The error for a legacy path without a suitable match. `or` names the other possible cause. */
export function missingPathError({ compat }: Context, path: ByteString, or?: string): ErrorReply {
  const quoted = compat.shortensJsonErrors ? '' : ` '${path}'`;
  return new ErrorReply(
    replaceLineBreaks(`ERR Path${quoted} does not exist${or === undefined ? '' : ` or ${or}`}`),
  );
}

export function wrongValueTypeError({ compat }: Context, expected: string, found: string): ErrorReply {
  const actual = compat.shortensJsonErrors ? '' : ` but found ${found}`;
  return new ErrorReply(
    replaceLineBreaks(`WRONGTYPE wrong type of path value - expected ${expected}${actual}`),
  );
}

export function selectValues(document: JsonDocument, path: Path): Json[] {
  return selectMatches(document, path.steps).map(({ value }) => value);
}

/** Returns the value that a legacy path selects. @throws ErrorReply if there is none */
export function requireFirstMatchValue(ctx: Context, document: JsonDocument, path: Path): Json {
  const [first] = selectMatches(document, path.steps);
  if (first === undefined) throw missingPathError(ctx, path.jsonPath);
  return first.value;
}

/** An upper bound for what a command adds to a document. */
export interface GrowthEstimate {
  readonly bytes: number;
  /** The nesting depth that the new values reach, counted from the root. */
  readonly depth: number;
}

/** Call this before changing anything. @throws ErrorReply if the document would exceed a limit, or memory is short */
export function checkGrowthLimits(
  ctx: Context,
  document: Pick<JsonDocument, 'bytes'>,
  { bytes, depth }: GrowthEstimate,
): void {
  if (depth > MAX_DOCUMENT_DEPTH) throw TOO_DEEP;
  if (document.bytes + bytes > MAX_DOCUMENT_BYTES) throw DOCUMENT_TOO_LARGE;
  if (!ctx.server.memory.tryReserveForCopy(bytes / BYTES_PER_ELEMENT)) throw OUT_OF_MEMORY;
}

export function maxDepthOf(matches: readonly Pick<PathMatch, 'depth'>[]): number {
  return matches.reduce((deepest, { depth }) => Math.max(deepest, depth), 0);
}

/** Describes a command that changes every match of a certain type. */
export interface MatchUpdate<Target extends Json, Result> {
  readonly keyspaceEvent: string;
  readonly accepts: (value: Json) => value is Target;
  /** The error for a legacy path without a match of that type. Without it, the path is treated like a JSONPath. */
  readonly noMatchError: (() => ErrorReply) | undefined;
  /** Throws if the change is impossible for any of the matches. `apply` must not fail afterwards. */
  readonly check?: (document: JsonDocument, matches: readonly PathMatch[]) => void;
  /** Changes one match. It returns null if there was nothing to change. */
  readonly apply: (document: JsonDocument, value: Target, match: PathMatch) => Result | null;
}

/** Applies an update, and returns a result for each match: null if it has another type. A legacy path omits those. */
export function updateEachMatch<Target extends Json, Result>(
  ctx: Context,
  { key, path }: { readonly key: ByteString; readonly path: Path },
  { keyspaceEvent, accepts, noMatchError, check, apply }: MatchUpdate<Target, Result>,
): (Result | null)[] {
  const document = lookUpDocumentForWrite(ctx, key);
  if (document === undefined) throw NO_KEY;
  const matches = selectMatches(document, path.steps);
  const targets = matches.filter(({ value }) => accepts(value));
  const isLegacy = path.isLegacy && noMatchError !== undefined;
  if (targets.length === 0 && isLegacy) throw noMatchError();
  if (targets.length > 0) check?.(document, targets);
  const results = new Map<PathMatch, Result | null>();
  for (const match of sortInnermostFirst(targets))
    results.set(match, apply(document, document.currentValueAt(match) as Target, match));
  const replies = (isLegacy ? targets : matches).map((match) => results.get(match) ?? null);
  if (replies.some((reply) => reply !== null)) ctx.recordWrite('d', keyspaceEvent, key);
  return replies;
}

/** Orders matches so that changing one never moves or removes another that is still to be changed. */
export function sortInnermostFirst(matches: readonly PathMatch[]): readonly PathMatch[] {
  return matches.length < 2 ? matches : matches.toSorted((a, b) => b.depth - a.depth);
}

/** A JSONPath gets all results, and a legacy path only the last. */
export function replyForPath({ isLegacy }: Path, results: readonly Reply[]): Reply {
  return isLegacy ? (results.at(-1) ?? null) : results;
}
