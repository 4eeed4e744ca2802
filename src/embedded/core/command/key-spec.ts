/**
 * Key specifications describe where the keys are in a request. COMMAND INFO shows them, and COMMAND GETKEYS and ACL use
 * them.
 */
import type { ByteString } from '../../../base/bytes.ts';

type BeginSearch =
  | { readonly kind: 'index'; readonly index: number }
  | { readonly kind: 'keyword'; readonly keyword: string; readonly startFrom: number }
  | { readonly kind: 'unknown' };

type FindKeys =
  | { readonly kind: 'range'; readonly lastKey: number; readonly step: number; readonly limit: number }
  | {
      readonly kind: 'keynum';
      readonly keyNumIndex: number;
      readonly firstKey: number;
      readonly step: number;
    }
  | { readonly kind: 'unknown' };

export interface KeySpec {
  /** Key flags, separated by spaces, such as `RW ACCESS UPDATE`. */
  readonly flags: string;
  /** Computes the flags when they depend on the request (VARIABLE_FLAGS), as for SET with or without GET. */
  readonly flagsOf?: (argv: readonly ByteString[], compat?: { readonly readsComparedKey: boolean }) => string;
  readonly begin: BeginSearch;
  readonly find: FindKeys;
  readonly notes?: string;
  /** Finds the positions of the keys, if `begin` and `find` cannot describe them. */
  readonly positionsOf?: (argv: readonly ByteString[]) => readonly number[];
  /**
   * Returns whether this key spec applies to a request. If it returns false, `begin` and `find` are ignored. If
   * omitted, the spec applies to every request.
   */
  readonly appliesTo?: (argv: readonly ByteString[]) => boolean;
}

/** A single key at `index`, where 1 is the first argument after the command name. */
export function keyAt(index: number, flags: string): KeySpec {
  return keyRange(index, 0, 1, flags);
}

/** A range of keys starting at `index`. `lastKey` is relative to `index`, or to the end of the request if negative. */
export function keyRange(index: number, lastKey: number, step: number, flags: string): KeySpec {
  return { flags, begin: { kind: 'index', index }, find: { kind: 'range', lastKey, step, limit: 0 } };
}

/** A key count at `index`, followed by that many keys, each with `step - 1` further arguments. */
export function keysByNumkeys(index: number, flags: string, step = 1): KeySpec {
  return {
    flags,
    begin: { kind: 'index', index },
    find: { kind: 'keynum', keyNumIndex: 0, firstKey: 1, step },
  };
}

/**
 * Keys after a keyword such as STREAMS. A `limit` of 2 means that the first half of the remaining arguments are keys.
 */
export function keysAfterKeyword(
  keyword: string,
  startFrom: number,
  find: { lastKey: number; step: number; limit: number },
  flags: string,
): KeySpec {
  return { flags, begin: { kind: 'keyword', keyword, startFrom }, find: { kind: 'range', ...find } };
}

/** Keys that can only be found by the command itself, or that depend on the data. */
export function unknownKeySpec(spec: Pick<KeySpec, 'flags' | 'notes' | 'positionsOf'>): KeySpec {
  return { ...spec, begin: { kind: 'unknown' }, find: { kind: 'unknown' } };
}

/**
 * Returns the positions of the keys in a request, or undefined if its key count is invalid or arguments are missing.
 */
export function keyPositions(
  specs: readonly KeySpec[],
  argv: readonly ByteString[],
): readonly number[] | undefined {
  const positions: number[] = [];
  for (const spec of specs) {
    if (spec.appliesTo?.(argv) === false) continue;
    if (spec.positionsOf !== undefined) positions.push(...spec.positionsOf(argv));
    const first = findFirstKeyIndex(spec.begin, argv);
    if (first === undefined) continue;
    if (!collectKeyPositions(spec.find, first, argv, positions)) return undefined;
  }
  return positions;
}

function findFirstKeyIndex(begin: BeginSearch, argv: readonly ByteString[]): number | undefined {
  if (begin.kind === 'index') return begin.index < argv.length ? begin.index : undefined;
  if (begin.kind === 'unknown') return undefined;
  const forward = begin.startFrom > 0;
  const step = forward ? 1 : -1;
  const start = forward ? begin.startFrom : argv.length + begin.startFrom;
  for (let i = start; i > 0 && i < argv.length; i += step)
    if (argv[i]?.toLowerCase() === begin.keyword.toLowerCase()) return i + 1;
  return undefined;
}

function collectKeyPositions(
  find: FindKeys,
  first: number,
  argv: readonly ByteString[],
  positions: number[],
): boolean {
  if (find.kind === 'unknown') return true;
  if (find.kind === 'range') {
    const last = findLastKeyIndex(find, first, argv.length);
    for (let i = first; i <= last; i += find.step) positions.push(i);
    return last < argv.length;
  }
  const count = Number(argv[first + find.keyNumIndex]);
  if (!Number.isInteger(count) || count < 0) return false;
  const firstKey = first + find.firstKey;
  const last = firstKey + (count - 1) * find.step;
  for (let i = firstKey; i <= last && i < argv.length; i += find.step) positions.push(i);
  return last < argv.length;
}

function findLastKeyIndex(range: { lastKey: number; limit: number }, first: number, argc: number): number {
  if (range.lastKey >= 0) return first + range.lastKey;
  if (range.limit <= 1) return argc + range.lastKey;
  return first + Math.floor((argc - first) / range.limit) + range.lastKey;
}
