/** The error replies of the persistence commands. */
import { ErrorReply } from '../../base/reply.ts';
import { rewordForProduct } from '../compat/valkey-messages.ts';
import type { Core } from '../core/core.ts';

export const NO_DATA_DIRECTORY = new ErrorReply(
  'ERR This engine has no data directory: use Engine.open({ dir }) or tidelock serve --dir',
);
export const ENGINE_CLOSED = new ErrorReply('ERR The engine is closed: a write would not be saved');
export const SAVE_IN_PROGRESS = new ErrorReply('ERR Background save already in progress');
export const REWRITE_IN_PROGRESS = new ErrorReply(
  'ERR Background append only file rewriting already in progress',
);
export const AOF_IS_OFF = new ErrorReply('ERR The AOF is off: turn it on with CONFIG SET appendonly yes');
export const SAVE_FAILED = new ErrorReply('ERR');
export const RDB_NOT_LOADED = new ErrorReply('ERR Error trying to load the RDB dump, check server logs.');
export const AOF_NOT_LOADED = new ErrorReply('ERR Error trying to load the AOF files, check server logs.');
const MISCONF = new ErrorReply(
  "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. Commands that may modify the data set are disabled, because this instance is configured to report errors during writes if RDB snapshotting fails (stop-writes-on-bgsave-error option). Please check the Redis logs for details about the RDB error.",
);
export const AOF_REWRITE_IN_PROGRESS = new ErrorReply(
  "ERR Another child process is active (AOF?): can't BGSAVE right now. Use BGSAVE SCHEDULE in order to schedule a BGSAVE whenever possible.",
);
export const DIRECTORY_LOCK_LOST = new ErrorReply(
  'MISCONF This server no longer owns its data directory, so it rejects writes: another process has taken the directory over, or the lock file was deleted. Restart this server, or stop it.',
);
export const SNAPSHOT_FAILED_AOF_STAYS_ON = new ErrorReply(
  'ERR The snapshot could not be saved, so the AOF stays on',
);

export function aofNotDeletedError({ message }: Error): ErrorReply {
  return new ErrorReply(
    `ERR The AOF could not be turned off (${message}). Fix the disk error, and try again`,
  );
}

export function misconfError({ compat }: Core): ErrorReply {
  return rewordForProduct(compat, MISCONF);
}
