/**
 * A stamp identifies a data directory's snapshot by its contents. The snapshot carries it in an auxiliary field, and
 * the AOF's manifest repeats the stamp of the last snapshot that it supersedes. So a snapshot that somebody has put
 * there is recognised, without trusting any file's time. redis-server ignores the stamp in both places.
 */
import { createHash } from 'node:crypto';
import { toText } from '../../../base/bytes.ts';
import { RdbParser } from '../../rdb/file/file-parser.ts';
import { STAMP_AUX_FIELD } from '../../rdb/rdb-format.ts';
import type { FileStart } from '../disk/disk.ts';

export interface SnapshotStamp {
  /** A random name for a run of snapshots. Within it, `count` grows with each snapshot. */
  readonly series: string;
  readonly count: number;
  /** Identifies one file, or is `NO_SNAPSHOT`. */
  readonly id: string;
}

export const NO_SNAPSHOT = 'none';

export function formatStamp({ series, count, id }: SnapshotStamp): string {
  return `${series} ${count} ${id}`;
}

export function parseStamp(text: string | undefined): SnapshotStamp | undefined {
  const [, series, count, id] = /^(\w+) (\d{1,15}) ([\w-]+)$/.exec(text ?? '') ?? [];
  return series === undefined || id === undefined ? undefined : { series, count: Number(count), id };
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

/**
 * Compares a snapshot with a recorded stamp. It is `later` if a crash or a disk error came between writing it and
 * recording it.
 */
export function compareStamps(found: SnapshotStamp, recorded: SnapshotStamp): 'same' | 'later' | 'other' {
  if (found.id === recorded.id) return 'same';
  return found.series === recorded.series && found.count > recorded.count ? 'later' : 'other';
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
