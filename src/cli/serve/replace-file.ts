/** Replaces a file atomically, so that a crash leaves either the old or the new contents intact. */
import {
  closeSync,
  fchmodSync,
  fchownSync,
  fsyncSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  type Stats,
  statSync,
  writeFileSync,
} from 'node:fs';
import { retryWhileBusy } from '../../base/busy-file.ts';
import { type ByteString, toBuffer } from '../../base/bytes.ts';
import { tryOrUndefined } from '../../base/error.ts';

/** A new file may contain passwords, so only its owner can read it. */
const OWNER_ONLY_MODE = 0o600;

/**
 * Keeps the old file's permissions, and its owner and group if this process may. If the path is a symlink, replaces its target.
 * @throws Error from node:fs
 */
export function replaceFile(path: string, content: ByteString): void {
  const old = statSync(path, { throwIfNoEntry: false });
  const target = old === undefined ? path : realpathSync(path);
  const temporary = `${target}.${process.pid}.tmp`;
  const file = openSync(temporary, 'w', old?.mode ?? OWNER_ONLY_MODE);
  try {
    try {
      if (old !== undefined) copyAccess(old, file);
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

/** Otherwise a file that root saves would belong to root, and the umask would take away its group's access. */
function copyAccess({ uid, gid, mode }: Stats, file: number): void {
  // Only root can give a file away, and some file systems have no owners.
  tryOrUndefined(() => fchownSync(file, uid, -1));
  // If the file stays in another group, the umask still limits that group's access.
  tryOrUndefined(() => {
    fchownSync(file, -1, gid);
    fchmodSync(file, mode);
  });
}
