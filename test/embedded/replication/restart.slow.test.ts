/** Tests that replicas resync partially from their snapshot after a restart, and after a restart of their master. */
import { rmSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { oracleAvailable, RawConnection, requireOracle } from '../../support/redis/oracle.ts';
import { fieldsOf } from '../../support/replication/engines.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { until } from '../../support/until.ts';

type Kind = 'tidelock' | 'redis-server';

/** A PING between a master's snapshot and its exit would advance the stream beyond the snapshot. */
const NO_PING = ['--repl-ping-replica-period', '3600'] as const;

/** A server that can be stopped and restarted as either implementation, with the same port and files. */
class Member {
  readonly port: number;
  readonly #dir = createTemporaryDirectory();
  readonly #master: Member | undefined;
  #end: () => Promise<unknown> = async () => {};

  readonly #save: string;

  private constructor(port: number, master: Member | undefined, save: string) {
    this.port = port;
    this.#master = master;
    this.#save = save;
  }

  static async start(kind: Kind, master?: Member, save = ''): Promise<Member> {
    const member = new Member(await freePort(), master, save);
    onTestFinished(async () => {
      await member.#end();
      rmSync(member.#dir, { recursive: true, force: true });
    });
    await member.start(kind);
    return member;
  }

  async start(kind: Kind): Promise<void> {
    const master = this.#master && { host: '127.0.0.1', port: this.#master.port };
    if (kind === 'redis-server') {
      const args = master === undefined ? [] : ['--replicaof', master.host, String(master.port)];
      const oracle = await requireOracle([...args, '--repl-diskless-sync-delay', '0', ...NO_PING], {
        port: this.port,
        dir: this.#dir,
      });
      this.#end = () => oracle.stop({ keepsDir: true });
      return;
    }
    const engine = await Engine.open({
      dir: this.#dir,
      save: this.#save,
      config: { 'repl-ping-replica-period': NO_PING[1] },
      onLoading: ({ core }) => {
        if (master !== undefined) core.config.replicaof = `${master.host} ${master.port}`;
      },
    });
    if (master !== undefined) engine.core.replication.get()?.replicaOf(master);
    await engine.listen(this.port);
    this.#end = () => engine.close();
  }

  /** Saves the data and stops. */
  async stop(): Promise<void> {
    await until('the data to be saved', async () => (await this.call('SAVE')) === '+OK\r\n');
    await this.end();
  }

  async end(): Promise<void> {
    await this.#end();
    this.#end = async () => {};
  }

  async call(...args: string[]): Promise<string> {
    const connection = await RawConnection.connect(this.port);
    try {
      return await connection.call(...args);
    } finally {
      connection.close();
    }
  }

  async info(): Promise<Readonly<Record<string, string>>> {
    return fieldsOf(await this.call('INFO', 'everything'));
  }
}

/** Sends requests on one connection, in database 3. */
async function write(member: Member, ...requests: string[]): Promise<void> {
  const connection = await RawConnection.connect(member.port);
  for (const request of ['SELECT 3', ...requests]) await connection.call(...request.split(' '));
  connection.close();
}

/** The keys in database 3. */
async function keysOf(member: Member): Promise<readonly string[]> {
  const connection = await RawConnection.connect(member.port);
  await connection.call('SELECT', '3');
  const reply = await connection.call('KEYS', '*');
  connection.close();
  return (reply.match(/^[a-z]+$/gm) ?? []).sort();
}

async function waitUntilSynced(master: Member, replica: Member): Promise<void> {
  await until('the replica to be in step', async () => {
    const [theirs, ours] = [await replica.info(), await master.info()];
    return theirs.master_link_status === 'up' && theirs.master_repl_offset === ours.master_repl_offset;
  });
  // A key may expire between two of these reads.
  const [before, copied, after] = [await keysOf(master), await keysOf(replica), await keysOf(master)];
  expect([before, after]).toContainEqual(copied);
}

describe.skipIf(!oracleAvailable)('after a restart (needs redis-server)', () => {
  it.each<[Kind, Kind, Kind]>([
    ['redis-server', 'tidelock', 'tidelock'],
    ['redis-server', 'redis-server', 'tidelock'],
    ['redis-server', 'tidelock', 'redis-server'],
    ['tidelock', 'redis-server', 'tidelock'],
    ['tidelock', 'tidelock', 'redis-server'],
  ])('with a %s master, a %s replica restarted as %s resyncs partially', async (kind, before, after) => {
    const master = await Member.start(kind);
    const replica = await Member.start(before, master);
    await write(master, 'SET early 1', 'SET short 1 PX 300');
    await waitUntilSynced(master, replica);
    await replica.stop();
    await write(master, 'SET late 1');
    await replica.start(after);
    await waitUntilSynced(master, replica);
    expect(await master.info()).toMatchObject({
      sync_full: '1',
      sync_partial_ok: '1',
      sync_partial_err: '0',
    });
    expect((await replica.info()).master_replid).toBe((await master.info()).master_replid);
  });

  it('a replica with save points saves its full sync even without later writes, and resyncs partially', async () => {
    const master = await Member.start('redis-server');
    await write(master, 'SET early 1');
    const replica = await Member.start('tidelock', master, '3600 1');
    await waitUntilSynced(master, replica);
    await replica.end();
    await replica.start('tidelock');
    await waitUntilSynced(master, replica);
    expect(await master.info()).toMatchObject({ sync_full: '1', sync_partial_ok: '1' });
  });

  it.each<[Kind, Kind, Kind]>([
    ['tidelock', 'tidelock', 'redis-server'],
    ['redis-server', 'tidelock', 'redis-server'],
    ['tidelock', 'redis-server', 'tidelock'],
    ['redis-server', 'redis-server', 'tidelock'],
  ])('a %s master restarted as %s lets its %s replica resync partially', async (before, after, kind) => {
    const master = await Member.start(before);
    const replica = await Member.start(kind, master);
    await write(master, 'SET early 1', 'SET short 1 PX 300');
    await waitUntilSynced(master, replica);
    const id = (await master.info()).master_replid;
    // Suspends expiry, because a DEL after the snapshot would move the replica past it.
    await master.call('CLIENT', 'PAUSE', '60000', 'WRITE');
    await waitUntilSynced(master, replica);
    await master.stop();
    await new Promise((resolve) => setTimeout(resolve, 300));
    await master.start(after);
    await write(master, 'SET late 1');
    await waitUntilSynced(master, replica);
    const info = await master.info();
    expect(info).toMatchObject({ sync_full: '0', sync_partial_ok: '1', master_replid2: id });
    expect(info.master_replid).not.toBe(id);
    expect((await replica.info()).master_replid).toBe(info.master_replid);
  });
});
