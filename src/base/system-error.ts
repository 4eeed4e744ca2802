/** Short descriptions of operating system errors, for messages that show no error code or stack trace. */

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EACCES: 'permission denied',
  EEXIST: 'a file is where a folder should be',
  EISDIR: 'it is a directory',
  ENOTDIR: 'a file is where a folder should be',
  EADDRINUSE: 'the address is taken (another server may be running)',
  EADDRNOTAVAIL: 'this machine has no such address',
  ECONNREFUSED: 'nothing listens there',
  ECONNRESET: 'the connection was reset',
  ENOTFOUND: 'there is no such host',
  ENOSPC: 'no space is left',
  ETIMEDOUT: 'no answer came in time',
};

/** Describes an error in a few words. Falls back to its own message if its code isn't listed above. */
export function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { code } = error as NodeJS.ErrnoException;
  return REASONS[code ?? ''] ?? error.message;
}
