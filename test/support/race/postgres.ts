/** Starts a throwaway PostgreSQL server on a Unix socket. It is found on PATH, or where Debian installs it. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { POSTGRES_BIN } from '../installed.ts';

/** PostgreSQL refuses to run as root. */
const NON_ROOT_USER = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};

export const hasPostgres = POSTGRES_BIN !== undefined;

/**
 * Resolves to the socket's directory, which clients take as their host.
 * @param port also listens on this loopback port
 */
export async function startPostgres(
  port?: number,
): Promise<{ readonly host: string; stop(): Promise<void> }> {
  const host = mkdtempSync(join(tmpdir(), 'tidelock-postgres-'));
  chmodSync(host, 0o777);
  const [data, options] = [join(host, 'data'), { ...NON_ROOT_USER, cwd: host }];
  execFileSync(
    join(POSTGRES_BIN ?? '', 'initdb'),
    ['-A', 'trust', '-U', 'postgres', '--no-sync', '--no-locale', data],
    options,
  );
  const network = port === undefined ? ['listen_addresses='] : ['listen_addresses=127.0.0.1', `port=${port}`];
  const settings = [...network, 'fsync=off', 'deadlock_timeout=200'].flatMap((each) => ['-c', each]);
  const server = spawn(join(POSTGRES_BIN ?? '', 'postgres'), ['-D', data, '-k', host, ...settings], options);
  await new Promise((resolve, reject) => {
    server.stderr.on('data', (line) => String(line).includes('ready to accept') && resolve(line));
    server.once('exit', (code) => reject(new Error(`PostgreSQL exited with ${code}`)));
  });
  const stop = async () => {
    server.kill('SIGQUIT');
    await once(server, 'exit');
    rmSync(host, { recursive: true });
  };
  return { host, stop };
}
