/**
 * A Linux network namespace for servers that listen on all addresses. Its only interface is loopback, with a second address
 * that makes a client look remote. Tests reach its ports through Unix sockets, which a process inside forwards.
 */
import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { captureOutput, type RunningProcess } from './command-line.ts';

export const HOSTS = { local: '127.0.0.1', remote: '192.0.2.1' } as const;
export type Origin = keyof typeof HOSTS;

const IS_ROOT = process.getuid?.() === 0;
const SETUP = `ip link set lo up && ip address add ${HOSTS.remote}/32 dev lo && exec "$@"`;
const UNSHARE_ARGS = [IS_ROOT ? '-n' : '-rn', 'sh', '-c', SETUP, 'sh'];
/** Runs the command that follows in a new namespace. */
export const IN_NEW_NAMESPACE: readonly [string, ...string[]] = ['unshare', ...UNSHARE_ARGS];
const FORWARDER = `
const net = require('node:net');
for (const { path, host, port } of JSON.parse(process.argv[1]))
  net.createServer((client) => {
    const server = net.connect({ host, port, localAddress: host, noDelay: true });
    server.on('error', () => client.end().resume());
    client.on('error', () => server.destroy());
    client.pipe(server).pipe(client);
  }).listen(path);
process.stdin.resume().on('end', () => process.exit());
console.log('ready');`;

export interface NetworkNamespace {
  /** Returns the Unix socket that leads to a port. */
  pathTo(origin: Origin, port: number): string;
  start(argv: readonly string[], cwd?: string): RunningProcess;
  /** Lists the listening IPv4 ports. */
  listPorts(): readonly { readonly port: number; readonly isLoopback: boolean }[];
  close(): void;
}

export function canCreateNamespace(): boolean {
  return spawnSync('unshare', [...UNSHARE_ARGS, 'true']).status === 0;
}

export async function createNamespace(ports: readonly number[]): Promise<NetworkNamespace> {
  const directory = mkdtempSync(join(tmpdir(), 'tidelock-netns-'));
  const pathTo = (origin: string, port: number): string => join(directory, `${origin}-${port}`);
  const routes = Object.entries(HOSTS).flatMap(([origin, host]) =>
    ports.map((port) => ({ path: pathTo(origin, port), host, port })),
  );
  const forwarder = spawn('unshare', [
    ...UNSHARE_ARGS,
    process.execPath,
    '-e',
    FORWARDER,
    JSON.stringify(routes),
  ]);
  await captureOutput(forwarder, null).waitForOutput(/ready/);
  const enter = ['-t', String(forwarder.pid), '-n', ...(IS_ROOT ? [] : ['-U', '--preserve-credentials'])];
  return {
    pathTo,
    start: (argv, cwd) => captureOutput(spawn('nsenter', [...enter, ...argv], { cwd })),
    listPorts: () =>
      Array.from(
        readFileSync(`/proc/${forwarder.pid}/net/tcp`, 'latin1').matchAll(/: (\w{8}):(\w{4}) \S+ 0A /g),
        ([, address, port = '']) => ({ port: Number.parseInt(port, 16), isLoopback: address === '0100007F' }),
      ),
    close() {
      forwarder.kill();
      rmSync(directory, { recursive: true });
    },
  };
}
