/**
 * Detects an AOF that is older than the snapshot in the same data directory. redis-server leaves such an AOF behind
 * when `appendonly` is turned off, because it keeps writing snapshots without deleting the AOF. tidelock never leaves
 * one behind, so a snapshot that tidelock wrote never marks an AOF as outdated.
 */
import { statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { retryWhileBusyAsync } from '../../../base/busy-file.ts';
import { toText } from '../../../base/bytes.ts';
import { RdbParser } from '../../rdb/file/file-parser.ts';
import { WRITER_MARK_AUX_FIELD } from '../../rdb/rdb-format.ts';
import { runProcedureAsync } from '../disk/disk-operation.ts';
import { pathExists } from '../disk/path-exists.ts';
import { AofDirectory, type AofNames, type SetAsideOptions } from './aof-directory.ts';

/** How much of a snapshot to read for its auxiliary fields, which come before the data. */
const AUX_FIELDS_READ_BYTES = 4096;
/** All time zone offsets are multiples of this. */
const TIME_ZONE_STEP_SECONDS = 15 * 60;
/** ZIP archives store times with a resolution of two seconds. */
const ZIP_TIME_RESOLUTION_SECONDS = 2;

/** Whether the snapshot was started after the last write to the AOF. @throws AofFileError */
export async function isAofOlderThanSnapshot(aof: AofDirectory, snapshot: string): Promise<boolean> {
  if (!pathExists(snapshot)) return false;
  const paths = await aof.readFilePaths();
  if (paths.length === 0) return false;
  const auxFields = await readAuxFields(snapshot);
  const lastWriteSeconds =
    Math.max(...paths.map(modifiedAtSeconds)) - estimateMtimeSkewSeconds(auxFields, snapshot);
  if (auxFields.has(WRITER_MARK_AUX_FIELD) || createdAtSeconds(auxFields) <= lastWriteSeconds) return false;
  // Some copy and archive tools reset modification times, which can make the AOF look older than it is. To detect that,
  // read the creation time recorded in the AOF's base file. If that is later than the AOF's last modification, the
  // modification times can't be trusted.
  return createdAtSeconds(await readAuxFields(paths[0] as string)) <= lastWriteSeconds;
}

/**
 * Estimates the error in the files' modification times, in seconds. ZIP archives store local times, so unpacking them
 * in another time zone shifts the times. This is detected when the snapshot's modification time is earlier than the
 * creation time recorded in it.
 */
function estimateMtimeSkewSeconds(auxFields: ReadonlyMap<string, string>, snapshot: string): number {
  const aheadSeconds = modifiedAtSeconds(snapshot) - createdAtSeconds(auxFields);
  if (aheadSeconds > -TIME_ZONE_STEP_SECONDS) return 0;
  return (
    Math.floor((aheadSeconds + ZIP_TIME_RESOLUTION_SECONDS) / TIME_ZONE_STEP_SECONDS) * TIME_ZONE_STEP_SECONDS
  );
}

function modifiedAtSeconds(path: string): number {
  return statSync(path).mtimeMs / 1000;
}

/** Returns the creation time that an RDB file records in `ctime`, or 0 if it has none. */
function createdAtSeconds(auxFields: ReadonlyMap<string, string>): number {
  return Number(auxFields.get('ctime') ?? 0);
}

/** An AOF that is older than the snapshot. */
export interface OutdatedAof {
  /** Renames the AOF so that it is no longer used. Call it after the snapshot has been loaded. */
  renameAsOutdated(): Promise<void>;
}

/**
 * Checks whether the AOF is older than the snapshot. Returns undefined if it isn't, or if there is no AOF.
 * @throws AofFileError
 */
export async function findOutdatedAof(
  { directory, ...options }: SetAsideOptions & { readonly directory: string },
  snapshot: string,
  names: AofNames,
): Promise<OutdatedAof | undefined> {
  const files = new AofDirectory(directory, names);
  if (!(await isAofOlderThanSnapshot(files, snapshot))) return undefined;
  return {
    renameAsOutdated: async () => {
      await runProcedureAsync(files.setAsideLegacyFile(snapshot, options));
      if (pathExists(files.manifestPath)) await runProcedureAsync(files.setAside(files.path, options));
    },
  };
}

/** Reads an RDB file's auxiliary fields. Parse errors are ignored here, because loading the file reports them. */
async function readAuxFields(snapshot: string): Promise<ReadonlyMap<string, string>> {
  const auxFields = new Map<string, string>();
  const file = await retryWhileBusyAsync(() => open(snapshot, 'r'));
  try {
    const { buffer, bytesRead } = await file.read(
      Buffer.alloc(AUX_FIELDS_READ_BYTES),
      0,
      AUX_FIELDS_READ_BYTES,
      0,
    );
    const parser = new RdbParser({
      onAuxField: (name, value) => void auxFields.set(name, toText(value)),
      key: () => {},
    });
    parser.push(buffer.subarray(0, bytesRead));
  } catch {
    // The file is corrupt. Return the fields that were read before the error.
  } finally {
    await file.close();
  }
  return auxFields;
}
