/**
 * Decides which file of a data directory to load, from the `appendonly` setting and the files' contents. The manual's
 * page on persistence has the table.
 */
import { closeSync, openSync, readSync } from 'node:fs';
import { WRITER_MARK_AUX_FIELD } from '../../rdb/rdb-format.ts';
import { CHECKSUM_LINE_LENGTH, CHECKSUM_PREFIX } from '../aof/file/batch.ts';
import type { Manifest } from '../aof/manifest.ts';
import type { Disk } from '../disk/disk.ts';
import {
  compareStamps,
  parseRecord,
  readAuxFields,
  recordedName,
  type SnapshotStamp,
} from '../snapshot/snapshot-stamp.ts';

/**
 * What is known about a snapshot that is beside an AOF.
 *
 * - `superseded`: the manifest names this snapshot, so the AOF continues its data.
 * - `unrecorded`: tidelock wrote the AOF, but didn't note which snapshot it supersedes. It was an earlier version, or
 *   it crashed right after the snapshot. That process would have gone on with the AOF.
 * - `unlisted`: the AOF has never been used with this `dbfilename`. The file may be a backup, or left over from earlier.
 * - `unrelated`: somebody has put this snapshot there, or redis-server wrote the AOF. Either file may be the right one.
 */
export type SnapshotRelation = 'superseded' | 'unrecorded' | 'unlisted' | 'unrelated';

export function mayBeBackup(relation: SnapshotRelation): boolean {
  return relation === 'unrelated' || relation === 'unlisted';
}

export interface DirectoryContents {
  readonly hasAof: boolean;
  /** Undefined if there is no snapshot. Without an AOF, a snapshot is `unrelated`. */
  readonly snapshot: SnapshotRelation | undefined;
}

export interface FileChoice {
  readonly load: 'aof' | 'snapshot' | 'nothing';
  /**
   * What happens to the other file, if it has different data. With `leave`, the next snapshot replaces it as usual.
   */
  readonly other: 'leave' | 'keep' | 'refuse';
}

export function chooseFile(
  { hasAof, snapshot }: DirectoryContents,
  appendonly: boolean | undefined,
): FileChoice {
  if (!hasAof) return { load: snapshot === undefined ? 'nothing' : 'snapshot', other: 'leave' };
  if (snapshot === undefined) return { load: 'aof', other: 'leave' };
  if (mayBeBackup(snapshot) && appendonly === false) return { load: 'snapshot', other: 'keep' };
  if (snapshot === 'unrelated') return { load: 'aof', other: appendonly ? 'keep' : 'refuse' };
  // With `appendonly no`, the user may have meant the snapshot after all, and tidelock is about to replace it.
  return { load: 'aof', other: snapshot === 'superseded' && appendonly !== false ? 'leave' : 'keep' };
}

export interface FoundAof {
  /** Undefined for a single-file AOF. */
  readonly manifest: Manifest | undefined;
  readonly paths: readonly string[];
}

/** @throws Error if the AOF's files can't be read */
export function relateSnapshot(
  path: string,
  stamp: SnapshotStamp,
  aof: FoundAof,
  disk: Disk,
): SnapshotRelation {
  const record = parseRecord(aof.manifest?.superseded);
  if (record.size === 0) return isWrittenByTidelock(aof, disk) ? 'unrecorded' : 'unrelated';
  const recorded = record.get(recordedName(path));
  const isRecorded = [...record.values()].some(({ id }) => id === stamp.id);
  // A recorded snapshot under a new name has been renamed. Under the name of another one, it has been restored.
  if (recorded === undefined) return isRecorded ? 'superseded' : 'unlisted';
  const comparison = compareStamps(stamp, recorded);
  if (comparison === 'same') return 'superseded';
  return comparison === 'later' && !isRecorded ? 'unrecorded' : 'unrelated';
}

/** Whether tidelock created the AOF or has appended to it. @throws Error if its files can't be read */
export function isWrittenByTidelock({ manifest, paths }: FoundAof, disk: Disk): boolean {
  if (manifest === undefined) return false;
  if (manifest.superseded !== undefined) return true;
  const base = disk.peek(paths[0]!);
  if (base !== undefined && readAuxFields(base.start).has(WRITER_MARK_AUX_FIELD)) return true;
  return paths.some((path) => !path.endsWith('.rdb') && containsBatchHeader(path));
}

const SCAN_CHUNK_BYTES = 2 ** 20;

/** Only tidelock writes batch headers. They may come after any number of commands from redis-server. */
function containsBatchHeader(path: string): boolean {
  const file = openSync(path, 'r');
  try {
    const buffer = Buffer.allocUnsafe(SCAN_CHUNK_BYTES + CHECKSUM_LINE_LENGTH);
    for (let position = 0; ; position += SCAN_CHUNK_BYTES) {
      const chunk = buffer.subarray(0, readSync(file, buffer, 0, buffer.length, position));
      if (chunk.length === 0) return false;
      if (chunk.includes(`\n${CHECKSUM_PREFIX}`) || (position === 0 && chunk.indexOf(CHECKSUM_PREFIX) === 0))
        return true;
    }
  } finally {
    closeSync(file);
  }
}
