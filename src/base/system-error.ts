/** Short descriptions of operating system errors, for messages that show no error code or stack trace. */

const DESCRIPTION_BY_CODE: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or directory',
  EACCES: 'permission denied',
  EEXIST: 'a file with that name already exists',
  EISDIR: 'it is a directory',
  ENOTDIR: 'part of the path is not a directory',
  EADDRINUSE: 'address already in use (another server may be running)',
  EADDRNOTAVAIL: 'address not available on this machine',
  ECONNREFUSED: 'connection refused (is the server running?)',
  ECONNRESET: 'connection reset',
  ENOTFOUND: 'host not found',
  ENOSPC: 'no space left on device',
  ETIMEDOUT: 'timed out',
};

/** Describes an error in a few words. Falls back to its own message if its code isn't listed above. */
export function describeSystemError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { code } = error as NodeJS.ErrnoException;
  return DESCRIPTION_BY_CODE[code ?? ''] ?? error.message;
}
