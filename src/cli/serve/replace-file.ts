/** Replaces a file atomically, so that a crash leaves either the old or the new contents intact. */
import {
  closeSync,
  fsyncSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { retryWhileBusy } from '../../base/busy-file.ts';
import { type ByteString, toBuffer } from '../../base/bytes.ts';

/** A new file may contain passwords, so only its owner can read it. */
const OWNER_ONLY_MODE = 0o600;

/**
 * Keeps the old file's permissions. If the path is a symlink, replaces its target.
 * @throws Error from node:fs
 */
export function replaceFile(path: string, content: ByteString): void {
  const old = statSync(path, { throwIfNoEntry: false });
  const target = old === undefined ? path : realpathSync(path);
  const temporary = `${target}.${process.pid}.tmp`;
  const file = openSync(temporary, 'w', old?.mode ?? OWNER_ONLY_MODE);
  try {
    try {
      writeFileSync(file, toBuffer(content));
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
    retryWhileBusy(() => renameSync(temporary, target));
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
}
