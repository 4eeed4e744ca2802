/** Sets up a measurement: redis-servers, and a library with its own connection to each. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { type ServerProcess, startRedis } from '../part/server-process.ts';
import type { Acquire, Contender } from './contender.ts';

// Every benchmark starts new servers, whose first wait would otherwise be measured. Child processes inherit this.
process.env.TIDELOCK_TEST = '1';

export interface ConnectedLibrary {
  readonly name: string;
  readonly acquire: Acquire;
  readonly clients: readonly Redis[];
  /** Commands sent to all instances so far. */
  commands(): number;
  close(): void;
}

/** A server's address. */
type Address = Pick<ServerProcess, 'port'>;

export function startServers(count: number, ...options: string[]): Promise<ServerProcess[]> {
  return Promise.all(Array.from({ length: count }, () => startRedis(...options)));
}

/** Starts a proxy that delays each request, and resolves to its port for each server. It exits with this process. */
export async function startDelayProxies(
  ports: readonly number[],
  delayMs: number,
  jitterMs = 0,
): Promise<number[]> {
  const main = fileURLToPath(new URL('delay-main.ts', import.meta.url));
  const { stdout } = spawn(process.execPath, [
    ...process.execArgv,
    main,
    ...[delayMs, jitterMs, ...ports].map(String),
  ]);
  return JSON.parse(String(await once(stdout, 'data')));
}

export async function startDelayProxy(port: number, delayMs: number): Promise<number> {
  return (await startDelayProxies([port], delayMs))[0]!;
}

/** Connects a library and warms it up. */
export async function connectLibrary(
  contender: Contender,
  servers: readonly Address[],
  isPatient = false,
): Promise<ConnectedLibrary> {
  const clients = servers.map(({ port }) =>
    new Redis(port, contender.clientOptions ?? {}).on('error', () => {}),
  );
  await Promise.all(clients.map((client) => client.ping()));
  const commands = countCommands(clients);
  const acquire = contender.createAcquire(clients, isPatient);
  await (await acquire('warm'))();
  const close = () => {
    for (const client of clients) client.disconnect();
  };
  return { name: contender.name, acquire, clients, commands, close };
}

/** Returns a function that counts the commands that these clients send from now on, including on new subscriber connections. */
export function countCommands(clients: readonly Redis[]): () => number {
  let sent = 0;
  const watch = (client: Redis): Redis => {
    const send = client.sendCommand.bind(client);
    const duplicate = client.duplicate.bind(client);
    client.sendCommand = (...call: Parameters<typeof send>) => {
      sent++;
      return send(...call);
    };
    return Object.assign(client, { duplicate: (options?: object) => watch(duplicate(options)) });
  };
  for (const client of clients) watch(client);
  return () => sent;
}

/** Resolves to the CPU time that a redis-server has used, in microseconds. */
export async function readServerMicros(admin: Redis): Promise<number> {
  const [, system, user] = /used_cpu_sys:(\S+)\s+used_cpu_user:(\S+)/.exec(await admin.info('cpu')) ?? [];
  return (Number(system) + Number(user)) * 1e6;
}
