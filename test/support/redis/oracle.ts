/** The oracle: a real redis-server for differential tests, started on a free loopback port, under a guard. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findOnPath } from '../installed.ts';
import { freePort, type GuardedServer, startGuarded } from './guarded-server.ts';
import { REFERENCE_BINARY } from './reference-server.ts';

export { canonicalizeReply, type ReplyOrdering } from '../commands/canonical.ts';
export { RawConnection } from '../wire/raw-connection.ts';

/** A running redis-server. */
export interface Oracle {
  readonly port: number;
  readonly pid: number;
  /** The version that it reported at startup, such as `7.0.15`. */
  readonly version: string;
  /** Its working directory; removed by `stop` unless it is to be kept. */
  readonly dir: string;
  /** Kills it by its pid and removes its directory; stopping twice does nothing. */
  readonly stop: GuardedServer['stop'];
}

/** Overrides for where and which server runs. By default, the port and directory are random. */
export interface OracleOptions {
  readonly port?: number;
  readonly dir?: string;
  /** The server's executable on the PATH. Defaults to the reference server for differential tests. */
  readonly server?: ServerName;
}

/** The machine's own server, which is 7.0, and the newer ones that `.ci/newer-servers` builds. */
export type ServerName =
  'redis-server' | 'redis-server-8' | 'redis-server-8.8' | 'valkey-server' | 'valkey-server-9';

/** True when that server is on the PATH: `describe.skipIf(!oracleAvailable)('… (needs redis-server)', …)`. */
export const oracleAvailable = isInstalled(REFERENCE_BINARY);

/** True when this server is on the PATH. */
export function isInstalled(server: ServerName): boolean {
  return findOnPath(server) !== undefined;
}

/** Returns a version such as `8.0.2`, or '' if the server is not on the PATH. Even patch releases add options. */
export function versionOf(server: ServerName): string {
  const binary = findOnPath(server);
  const output = binary === undefined ? '' : execFileSync(binary, ['--version'], { encoding: 'utf8' });
  return /v=([\d.]+)/.exec(output)?.[1] ?? '';
}

/**
 * Arguments for a server whose AOF a test reads, or loads after killing it. With the default, `everysec`, Redis replies
 * but postpones the write to the file while a background fsync is running.
 */
export const WRITE_AOF_BEFORE_REPLY = ['--appendfsync', 'no'] as const;

/** Another process may take the port between our check and the server's bind. */
const PORT_ATTEMPTS = 5;

/** Starts the server with extra arguments such as `['--maxmemory', '1mb']`. Returns undefined if it is not installed. */
export async function startOracle(
  args: readonly string[] = [],
  place: OracleOptions = {},
): Promise<Oracle | undefined> {
  const binary = findOnPath(place.server ?? REFERENCE_BINARY);
  if (binary === undefined) return undefined;
  for (let attempt = 1; ; attempt++) {
    try {
      return await startAt(binary, args, place);
    } catch (error) {
      const portTaken = error instanceof Error && error.message.includes('Address already in use');
      if (!portTaken || attempt === PORT_ATTEMPTS) throw error;
    }
  }
}

/** Like startOracle, for tests that only run if `oracleAvailable` is true. */
export async function requireOracle(
  args: readonly string[] = [],
  place: OracleOptions = {},
): Promise<Oracle> {
  const oracle = await startOracle(args, place);
  if (oracle === undefined) throw new Error(`${place.server ?? REFERENCE_BINARY} is not on the PATH`);
  return oracle;
}

async function startAt(path: string, args: readonly string[], place: OracleOptions): Promise<Oracle> {
  const port = place.port ?? (await freePort());
  const dir = place.dir ?? mkdtempSync(join(tmpdir(), 'tidelock-oracle-'));
  const where = ['--port', `${port}`, '--bind', '127.0.0.1', '--dir', dir];
  const settings = ['--save', '', '--appendonly', 'no', '--daemonize', 'no', '--logfile', ''];
  const { pid, output, stop } = await startGuarded({
    title: `redis-server on port ${port}`,
    argv: [path, ...where, ...settings, ...args],
    dir,
    ready: 'Ready to accept connections',
  }).catch((error: unknown) => {
    if (place.dir === undefined) rmSync(dir, { recursive: true, force: true });
    throw error;
  });
  return { port, pid, version: /version=([\d.]+)/i.exec(output)?.[1] ?? 'unknown', dir, stop };
}
