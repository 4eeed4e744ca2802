/**
 * Lists the servers that listen on this machine. Each has a short ID, because the list travels in `NODE_OPTIONS`:
 *
 * - A TCP port's ID is its number.
 * - Linux hands a closed ephemeral port to the next server, which may belong to the tests. So the ID of such a port
 *   includes its socket's inode, as in `41234-99881`.
 * - A Unix socket's ID is a hash of its path.
 */
import { readFileSync, realpathSync } from 'node:fs';
import { basename, isAbsolute } from 'node:path';
import { tryOrUndefined } from '../../../base/error.ts';
import { loadBuiltIn } from './built-in.ts';
import { withoutChildHooks } from './child-hook.ts';

export const FIRST_EPHEMERAL_PORT = 32_768;
/** The row of a listener in `/proc/net/tcp`, with its port and inode. A busy machine has thousands of other rows. */
const TCP_LISTENER_PATTERN = /:(\w{4}) \w+:0000 0A(?: +\S+){5} +(\d+)/g;
/** The flags of a listener in `/proc/net/unix`. */
const UNIX_ACCEPT_FLAGS = '00010000';
/** The peer of a listener in netstat's table: `*.*` on macOS, `0.0.0.0:0` on Windows, and `:::*` on Linux. */
const NO_PEER_PATTERN = /^\*\.\*$|:[0*]$/;
const PROGRAM_TIMEOUT_MS = 10_000;
const MAX_OUTPUT_BYTES = 2 ** 26;

/**
 * Returns undefined if the operating system doesn't tell.
 * @param exceptInodes the sockets to leave out, on Linux
 */
export function listListeners(exceptInodes: readonly string[] = []): readonly string[] | undefined {
  const tcp = readTcpListeners();
  if (tcp === undefined) return parseNetstat(readProgramOutput('netstat', ['-an']));
  const ports = tcp
    .filter(({ inode }) => !exceptInodes.includes(inode))
    .map(({ port, inode }) => (port < FIRST_EPHEMERAL_PORT ? `${port}` : `${port}-${inode}`));
  const paths = splitTable(readProcTable('unix') ?? '')
    .filter((row) => row[3] === UNIX_ACCEPT_FLAGS && !exceptInodes.includes(row[6] ?? ''))
    .map((row) => row.slice(7).join(' '))
    // Redis can't listen on an abstract socket.
    .filter((path) => path !== '' && !path.startsWith('@'));
  return [...new Set([...ports, ...paths.map(identifyListedPath)])];
}

/** Returns the inodes of the sockets that listen on a port, or undefined on other systems than Linux. */
export function listPortInodes(port: number): readonly string[] | undefined {
  return readTcpListeners()?.flatMap((each) => (each.port === port ? each.inode : []));
}

/** Returns an empty string if the program fails. */
export function readProgramOutput(program: string, args: readonly string[]): string {
  const run = () =>
    loadBuiltIn('child_process').execFileSync(program, args, {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: PROGRAM_TIMEOUT_MS,
      maxBuffer: MAX_OUTPUT_BYTES,
      windowsHide: true,
    });
  return tryOrUndefined(() => withoutChildHooks(run)) ?? '';
}

function readTcpListeners(): readonly { readonly port: number; readonly inode: string }[] | undefined {
  const tcp = readProcTable('tcp');
  if (tcp === undefined) return undefined;
  const rows = `${tcp}${readProcTable('tcp6') ?? ''}`.matchAll(TCP_LISTENER_PATTERN);
  return Array.from(rows, ([, port = '', inode = '']) => ({ port: Number.parseInt(port, 16), inode }));
}

function readProcTable(name: string): string | undefined {
  if (process.platform !== 'linux') return undefined;
  return tryOrUndefined(() => readFileSync(`/proc/net/${name}`, 'utf8'));
}

/**
 * Windows translates the states, so a listener is recognised by its missing peer. macOS may hide the TCP table without
 * an error, so a table without any port counts as a failure.
 */
export function parseNetstat(table: string): readonly string[] | undefined {
  const rows = splitTable(table);
  const ports = rows
    .filter(([protocol = '']) => /^tcp/i.test(protocol))
    .flatMap((row) => {
      const local = row[row.findLastIndex((cell) => NO_PEER_PATTERN.test(cell)) - 1] ?? '';
      return /[.:](\d{1,5})$/.exec(local)?.[1] ?? [];
    });
  const paths = rows
    .filter((row) => row[1] === 'stream' && row.length > 8)
    .map((row) => row.slice(8).join(' '));
  return ports.length === 0 ? undefined : [...new Set([...ports, ...paths.map(identifyListedPath)])];
}

/** Whether the server on a local port is in an earlier list. */
export function includesPort(listeners: readonly string[], port: number): boolean {
  if (listeners.includes(`${port}`)) return true;
  const sockets = listeners.filter((id) => id.startsWith(`${port}-`));
  return sockets.length > 0 && (listListeners()?.some((id) => sockets.includes(id)) ?? true);
}

/** Whether the server on a Unix socket is in an earlier list. */
export function includesPath(listeners: readonly string[], path: string): boolean {
  const real = resolveLinks(path);
  return [real, basename(real)].some((each) => listeners.includes(hashText(each)));
}

/** The tables don't say which directory a relative path starts from, so it stands for every socket with that name. */
function identifyListedPath(path: string): string {
  return hashText(isAbsolute(path) ? resolveLinks(path) : basename(path));
}

function resolveLinks(path: string): string {
  return tryOrUndefined(() => realpathSync.native(path)) ?? path;
}

/** FNV-1a. Loading `node:crypto` would slow down every process. */
export function hashText(text: string): string {
  let hash = 0x811c9dc5;
  for (let index = 0; index < text.length; index++)
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  return `u${(hash >>> 0).toString(36)}`;
}

function splitTable(table: string): readonly (readonly string[])[] {
  return table.split('\n').map((line) => line.trim().split(/\s+/));
}
