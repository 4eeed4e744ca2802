/** The AOF manifest, which lists the AOF's files in the format of Redis 7.0. */
import { bytes, fromText, toText } from '../../../base/bytes.ts';
import { quoteArgument, splitArguments } from '../../../base/split-arguments.ts';

export interface AofPart {
  readonly name: string;
  readonly sequence: number;
  /**
   * The file's length when another process took over the directory. Anything after that is a late write of the former
   * owner, which was never acknowledged. redis-server ignores this field.
   */
  readonly sealedBytes?: number | undefined;
}

export interface Manifest {
  /** The snapshot that the AOF starts from, or undefined if it started empty. */
  readonly base: AofPart | undefined;
  /** The incremental files with the writes since the base, in order. */
  readonly incrementalFiles: readonly AofPart[];
  /** Files that are no longer needed. */
  readonly history: readonly AofPart[];
  /** The snapshots that this AOF supersedes (see snapshot-stamp.ts). Redis and tidelock 0.4.0 don't record any. */
  readonly superseded?: readonly string[] | undefined;
  /** The ID by which snapshots give their position in this AOF. It stays the same across restarts and rewrites. */
  readonly id?: string | undefined;
  /** Whether the AOF is only kept until its engine closes (see temporary-aof.ts). */
  readonly isTemporary?: boolean | undefined;
}

const ID_LINE_PATTERN = /^# tidelock: (temporary )?AOF (\w+)$/m;

/** Precedes each entry of `Manifest.superseded`. The line is a comment to redis-server, which drops it when it rewrites the AOF. */
const SUPERSEDED_PREFIX = '# tidelock: supersedes snapshot ';

/**
 * The only line of the manifest while the AOF's first base file is being written. It means that there is no valid AOF
 * yet.
 */
const UNFINISHED_MARKER = '# tidelock: the first base is not written yet';
export const UNFINISHED_MANIFEST = `${UNFINISHED_MARKER}\n`;

/** Whether the manifest is the placeholder for an AOF that is being created or removed. */
export function isUnfinishedManifest(text: string): boolean {
  return text.trim() === UNFINISHED_MARKER;
}

export function formatManifest(manifest: Manifest): string {
  const { base, incrementalFiles, history, superseded = [], id, isTemporary } = manifest;
  const line = (type: string) => (part: AofPart) =>
    `file ${quoteFileName(part.name)} seq ${part.sequence} type ${type}${part.sealedBytes === undefined ? '' : ` sealed ${part.sealedBytes}`}\n`;
  const bases = base === undefined ? [] : [base];
  const lines = [...bases.map(line('b')), ...history.map(line('h')), ...incrementalFiles.map(line('i'))];
  if (id !== undefined) lines.push(`# tidelock: ${isTemporary ? 'temporary ' : ''}AOF ${id}\n`);
  return [...lines, ...superseded.map((entry) => `${SUPERSEDED_PREFIX}${entry}\n`)].join('');
}

/**
 * Quotes a file name as `aofInfoFormat` in aof.c does. Unlike redis-server, it also quotes names that contain a single
 * quote; redis-server doesn't, and then can't read its own manifest.
 */
function quoteFileName(name: string): string {
  return /[^!-~]|["'\\]/.test(name) ? quoteArgument(fromText(name)) : name;
}

/** Returns the files to load, in order. */
export function partsOf({ base, incrementalFiles }: Manifest): readonly AofPart[] {
  return base === undefined ? incrementalFiles : [base, ...incrementalFiles];
}

/**
 * Matches a manifest line whose file name isn't quoted, even if the name needs quoting. Older tidelock versions didn't
 * quote names that contain spaces or quotes, and redis-server doesn't quote names that contain a single quote.
 */
const UNQUOTED_LINE_PATTERN = /^file ([^"].*\.\d+\.(?:base\.(?:rdb|aof)|incr\.aof)) seq (\d+) type ([bhi])$/;

export function listSupersededSnapshots(text: string): readonly string[] {
  const lines = text.split('\n').filter((line) => line.startsWith(SUPERSEDED_PREFIX));
  return lines.map((line) => line.slice(SUPERSEDED_PREFIX.length).trim());
}

/** @returns the manifest, or a string that says what is wrong with it */
export function parseManifest(text: string): Manifest | string {
  let base: AofPart | undefined;
  const superseded = listSupersededSnapshots(text);
  const incrementalFiles: AofPart[] = [];
  const history: AofPart[] = [];
  for (const [index, line] of text.replace(/\n$/, '').split('\n').entries()) {
    if (line.startsWith('#')) continue;
    const found = parseLine(line);
    if (found === undefined) return `line ${index + 1} is not a valid manifest entry`;
    const { type, ...part } = found;
    if (type === 'h') history.push(part);
    else if (type === 'i') {
      if (part.sequence <= (incrementalFiles.at(-1)?.sequence ?? 0)) return 'its files are out of order';
      incrementalFiles.push(part);
    } else if (base === undefined) base = part;
    else return 'it lists two base files';
  }
  if (base === undefined && incrementalFiles.length === 0) return 'it lists no files';
  const [, temporary, id] = ID_LINE_PATTERN.exec(text) ?? [];
  const identity = id !== undefined && { id, isTemporary: temporary !== undefined };
  return { base, incrementalFiles, history, ...(superseded.length > 0 && { superseded }), ...identity };
}

function parseLine(line: string): (AofPart & { readonly type: string }) | undefined {
  const [, unquoted] = UNQUOTED_LINE_PATTERN.exec(line) ?? [];
  const args = splitArguments(
    unquoted === undefined ? line : line.replace(unquoted, () => quoteArgument(bytes(unquoted))),
  );
  if (args === undefined || args.length < 6 || args.length % 2 !== 0) return undefined;
  const pairs = new Map<string, string>();
  for (let i = 0; i < args.length; i += 2) pairs.set(args[i]!.toLowerCase(), args[i + 1]!);
  const name = toText(bytes(pairs.get('file') ?? ''));
  const type = pairs.get('type') ?? '';
  const sequence = Number(pairs.get('seq'));
  const isWhole = name !== '' && !/[\\/]/.test(name) && /^[bhi]$/.test(type) && sequence > 0;
  if (!isWhole || !Number.isSafeInteger(sequence)) return undefined;
  const sealed = pairs.get('sealed');
  if (sealed === undefined) return { name, sequence, type };
  return /^\d{1,15}$/.test(sealed) ? { name, sequence, type, sealedBytes: Number(sealed) } : undefined;
}
