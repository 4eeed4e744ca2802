/** Sets up a measurement: redis-servers, and a library with its own connection to each. */
import { Redis } from 'ioredis';
import { type ServerProcess, startRedis } from '../part/server-process.ts';
import type { Acquire, Contender } from './contender.ts';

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

export function startServers(count: number): Promise<ServerProcess[]> {
  return Promise.all(Array.from({ length: count }, () => startRedis()));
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
  let sent = 0;
  for (const client of clients) {
    const send = client.sendCommand.bind(client);
    client.sendCommand = (...call: Parameters<typeof send>) => {
      sent++;
      return send(...call);
    };
  }
  const acquire = contender.createAcquire(clients, isPatient);
  await (await acquire('warm'))();
  const close = () => {
    for (const client of clients) client.disconnect();
  };
  return { name: contender.name, acquire, clients, commands: () => sent, close };
}
