/** A member that runs in its own process: `tidelock serve`, Redis or Valkey. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort, type GuardedServer, startGuarded } from '../../../../support/redis/guarded-server.ts';
import { TcpProxy } from '../../../../support/redis/tcp-proxy.ts';
import { call, connectOverSocket, NO_REPLY } from '../client.ts';
import type { Clock } from '../clock.ts';
import type { Member, Settings } from './member.ts';

export interface ProcessOptions {
  readonly name: string;
  /** The command that starts the server, without its settings. */
  readonly command: readonly string[];
  readonly settings: Settings;
  readonly clock: Clock;
}

export async function createProcessMember({
  name,
  command,
  settings,
  clock,
}: ProcessOptions): Promise<Member> {
  const port = await freePort();
  const proxy = await TcpProxy.startForPort(port);
  const dir = mkdtempSync(join(tmpdir(), 'tidelock-walk-'));
  const options = Object.entries({ ...settings, port, dir, bind: '127.0.0.1' }).flatMap(([key, value]) => [
    `--${key}`,
    String(value),
  ]);
  let server: GuardedServer | undefined;
  const member: Member = {
    ...{ name, port, proxy, settings },
    ports: [port, proxy.port],
    connect: () => connectOverSocket(port),
    async start(masterPort) {
      const role = masterPort === undefined ? [] : ['--replicaof', '127.0.0.1', String(masterPort)];
      server = await startGuarded({
        title: name,
        argv: [...command, ...options, ...role],
        dir,
        ready: 'Ready to accept connections',
      });
    },
    async shutDown() {
      // Redis refuses while it writes its first AOF.
      await clock.waitFor(`${name} to shut down`, async () => (await call(member, 'SHUTDOWN')) === NO_REPLY);
      await member.crash();
    },
    crash: async () => server?.stop({ keepsDir: true }),
    async close() {
      await Promise.all([member.crash(), proxy.close()]);
      rmSync(dir, { recursive: true, force: true });
    },
  };
  return member;
}
