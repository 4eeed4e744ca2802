/**
 * A log that is older than the snapshot beside it. redis-server leaves one behind when its log is switched off: it goes on
 * with snapshots, and the files of the log stay as they were. This package never does, so its own snapshots are no sign.
 */
import { existsSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { toText } from '../../base/bytes.ts';
import { RdbParser } from '../../rdb/file/file-parser.ts';
import { OWN_NOTE } from '../../rdb/rdb-format.ts';
import type { Disk } from '../disk/disk.ts';
import { LogFolder, type LogNames } from './log-folder.ts';

/** What a snapshot says of itself stands before its data. */
const HEAD_BYTES = 4096;
/** Time zones differ by multiples of it. */
const ZONE_STEP_SECONDS = 15 * 60;
/** The times in a ZIP archive are even seconds. */
const ZIP_SECONDS = 2;

/** Whether a snapshot was begun after the last write into the log. @throws AofFileError */
export async function isOutdated(log: LogFolder, snapshot: string): Promise<boolean> {
  if (!existsSync(snapshot)) return false;
  const paths = await log.paths();
  if (paths.length === 0) return false;
  const notes = await notesOf(snapshot);
  const lastWriteSeconds = Math.max(...paths.map(writtenSeconds)) - clockError(notes, snapshot);
  if (notes.has(OWN_NOTE) || begunSeconds(notes) <= lastWriteSeconds) return false;
  // Some tools that copy or unpack files give them a time of long ago. The base of the log shows that.
  return begunSeconds(await notesOf(paths[0] as string)) <= lastWriteSeconds;
}

/**
 * By how many seconds the files seem older than they are. ZIP archives have local times, which are read as those of another
 * zone; then the snapshot seems to have been written before it was begun.
 */
function clockError(notes: ReadonlyMap<string, string>, snapshot: string): number {
  const aheadSeconds = writtenSeconds(snapshot) - begunSeconds(notes);
  if (aheadSeconds > -ZONE_STEP_SECONDS) return 0;
  return Math.floor((aheadSeconds + ZIP_SECONDS) / ZONE_STEP_SECONDS) * ZONE_STEP_SECONDS;
}

function writtenSeconds(path: string): number {
  return statSync(path).mtimeMs / 1000;
}

/** When a file was begun, as it says of itself; 0 if it does not. */
function begunSeconds(notes: ReadonlyMap<string, string>): number {
  return Number(notes.get('ctime') ?? 0);
}

/** A log that is older than the snapshot. */
export interface OutdatedLog {
  /** Gives it another name, so that it counts no more. To be called when the snapshot has been loaded. */
  setAside(): Promise<void>;
}

/** Undefined if the log is not outdated, or there is none. @throws AofFileError */
export async function findOutdated(
  { folder, disk, log }: { folder?: string; disk: Disk; log?: (message: string) => void },
  snapshot: string | undefined,
  names?: LogNames,
): Promise<OutdatedLog | undefined> {
  if (folder === undefined || snapshot === undefined) return undefined;
  const files = new LogFolder(folder, names);
  if (!(await isOutdated(files, snapshot))) return undefined;
  return {
    setAside: async () => {
      const path = existsSync(files.manifestPath) ? files.path : files.singlePath;
      const kept = unusedName(`${path}.outdated`);
      await disk.rename(path, kept).later();
      await disk.syncFolder(folder).later();
      log?.(`The AOF is older than the snapshot, which was loaded instead. The AOF was moved to ${kept}`);
    },
  };
}

function unusedName(path: string): string {
  let name = path;
  for (let count = 2; existsSync(name); count++) name = `${path}.${count}`;
  return name;
}

/** None if the file cannot be read: whoever loads it says why. */
async function notesOf(snapshot: string): Promise<ReadonlyMap<string, string>> {
  const notes = new Map<string, string>();
  const file = await open(snapshot, 'r');
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(HEAD_BYTES), 0, HEAD_BYTES, 0);
    const parser = new RdbParser({
      aux: (name, value) => void notes.set(name, toText(value)),
      key: () => {},
    });
    parser.push(buffer.subarray(0, bytesRead));
  } catch {
    // What stands before the damage counts.
  } finally {
    await file.close();
  }
  return notes;
}
