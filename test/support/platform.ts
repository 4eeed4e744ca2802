/** Differences between operating systems that tests have to know. */
import { lstatSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export const IS_WINDOWS = process.platform === 'win32';

/** Returns the path for a Unix socket in the temporary directory, or for a named pipe on Windows. */
export function localSocketPath(name: string): string {
  const file = `tidelock-${name}-${process.pid}.sock`;
  return IS_WINDOWS ? `\\\\.\\pipe\\${file}` : join(tmpdir(), file);
}

/** Windows only allows symbolic links with a privilege. Wine reports success, but creates neither them nor junctions. */
export function canCreateLinks(type: 'file' | 'junction' = 'file'): boolean {
  if (!IS_WINDOWS) return true;
  const directory = mkdtempSync(join(tmpdir(), 'tidelock-link-'));
  try {
    symlinkSync(tmpdir(), join(directory, 'link'), type);
    return lstatSync(join(directory, 'link')).isSymbolicLink();
  } catch {
    return false;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** macOS has no other loopback address than 127.0.0.1, unless one is added. */
export function hasSecondLoopbackAddress(): Promise<boolean> {
  const server = createServer();
  return new Promise((resolve) =>
    server.on('error', () => resolve(false)).listen(0, '127.0.0.2', () => server.close(() => resolve(true))),
  );
}
