/**
 * A stamp identifies a data directory's snapshot by its contents. The snapshot carries it in an auxiliary field, and
 * the AOF's manifest lists the stamps of the snapshots that it supersedes, one for each `dbfilename`. So a snapshot that
 * somebody has put there is recognised, without trusting any file's time. The snapshot also carries its position
 * in the AOF, which shows which of the two is newer. redis-server ignores all of this.
 */
import { createHash, randomBytes } from 'node:crypto';
import { basename } from 'node:path';
import { toText } from '../../../base/bytes.ts';
import { RdbParser } from '../../rdb/file/file-parser.ts';
import { AOF_POSITION_AUX_FIELD, STAMP_AUX_FIELD } from '../../rdb/rdb-format.ts';
import type { FileStart } from '../disk/disk.ts';

export interface SnapshotStamp {
  /** A random name for the snapshots of one engine. Within it, `count` grows with each snapshot. */
  readonly series: string;
  readonly count: number;
  /** Identifies one file, or is `NO_SNAPSHOT`. */
  readonly id: string;
}

/** A point in an AOF: a byte offset in the incremental file with this sequence number. */
export interface AofPosition {
  readonly aofId: string;
  /** 0 if the AOF didn't exist yet. */
  readonly sequence: number;
  readonly offset: number;
}

export const NO_SNAPSHOT = 'none';

/** Returns the stamp that an engine starts from, given the ID of the snapshot that is already there. */
export function startSeries(id: string): SnapshotStamp {
  return { series: createRandomId(), count: 0, id };
}

export function nextStamp({ series, count }: SnapshotStamp): SnapshotStamp {
  return { series, count: count + 1, id: createRandomId() };
}

/** Doesn't use the engine's `World`, because two runs with the same seed must not share IDs. */
export function createRandomId(): string {
  return randomBytes(8).toString('hex');
}

/** Returns the auxiliary fields of a snapshot. */
export function formatStampFields(stamp: SnapshotStamp, { aofId, sequence, offset }: AofPosition) {
  return {
    [STAMP_AUX_FIELD]: formatStamp(stamp),
    [AOF_POSITION_AUX_FIELD]: `${aofId} ${sequence} ${offset}`,
  };
}

/** Returns undefined for a snapshot from Redis, or from tidelock 0.18 or earlier. */
export function aofPositionOf({ start }: FileStart): AofPosition | undefined {
  const text = readAuxFields(start).get(AOF_POSITION_AUX_FIELD) ?? '';
  const [, aofId, sequence, offset] = /^(\w+) (\d+) (\d+)$/.exec(text) ?? [];
  return aofId === undefined ? undefined : { aofId, sequence: Number(sequence), offset: Number(offset) };
}

function formatStamp({ series, count, id }: SnapshotStamp): string {
  return `${series} ${count} ${id}`;
}

function parseStamp(text: string | undefined): SnapshotStamp | undefined {
  const [, series, count, id] = /^(\w+) (\d{1,15}) ([\w-]+)$/.exec(text ?? '') ?? [];
  return series === undefined || id === undefined ? undefined : { series, count: Number(count), id };
}

/** The stamps of a directory's snapshots, by `recordedName`. The last one is the latest. */
export type SnapshotRecord = ReadonlyMap<string, SnapshotStamp>;

/** Returns a file's name in printable ASCII, so that it fits into one line of the manifest. */
export function recordedName(path: string): string {
  return basename(path).replace(/[^!-$&-~]/g, (char) => `%${char.charCodeAt(0).toString(16)}`);
}

export function formatRecord(record: SnapshotRecord): readonly string[] {
  return [...record].map(([name, stamp]) => `${name} ${formatStamp(stamp)}`);
}

export function parseRecord(lines: readonly string[] = []): SnapshotRecord {
  return new Map(
    lines.flatMap((line) => {
      const [name = '', ...words] = line.split(' ');
      const stamp = parseStamp(words.join(' '));
      return stamp === undefined ? [] : [[name, stamp]];
    }),
  );
}

const ROLLED_BACK_PREFIX = 'before-';

/** Records that the AOF has been truncated, so that these snapshots may contain writes that it lacks. */
export function rollBack(record: SnapshotRecord): SnapshotRecord {
  const mark = (id: string) => (id.startsWith(ROLLED_BACK_PREFIX) ? id : ROLLED_BACK_PREFIX + id);
  return new Map([...record].map(([name, stamp]) => [name, { ...stamp, id: mark(stamp.id) }]));
}

/** Whether two IDs belong to one snapshot, although it or its AOF may have been truncated since. */
export function isSameSnapshot(id: string, other: string): boolean {
  const toRandomPart = (each: string) => each.replace(ROLLED_BACK_PREFIX, '').split('-')[0];
  return toRandomPart(id) === toRandomPart(other);
}

/** Adds the file's size to the stamp inside it, so that a truncated copy doesn't pass for the original. */
export function addSize(stamp: SnapshotStamp, size: number): SnapshotStamp {
  return { ...stamp, id: `${stamp.id}-${size}` };
}

/** Returns a file's stamp. Files from Redis and from earlier versions have none, and are identified by a hash. */
export function stampOf({ start, size }: FileStart): SnapshotStamp {
  const own = parseStamp(readAuxFields(start).get(STAMP_AUX_FIELD));
  return addSize(own ?? { series: '', count: 0, id: createHash('sha1').update(start).digest('hex') }, size);
}

/** Reads the auxiliary fields at the start of an RDB file. */
export function readAuxFields(start: Buffer): ReadonlyMap<string, string> {
  const fields = new Map<string, string>();
  try {
    new RdbParser({ onAuxField: (name, value) => void fields.set(name, toText(value)), key() {} }).push(
      start,
    );
  } catch {
    // Loading the file reports that it is corrupt, or isn't an RDB file.
  }
  return fields;
}
