/** Outages with each client's default options, because a quick retry strategy would hide what these tests look for. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { describe, expect, it } from 'vitest';
import type { ClientCluster } from '../../../src/client/node-redis/subscription.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { startSingleNodeCluster } from '../../../src/embedded/topology/single-node-cluster.ts';
import { type Lock, Redlock } from '../../../src/redlock.ts';
import { IS_SOAK, sampleCases } from '../../support/effort.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { oracleAvailable, RawConnection, requireOracle } from '../../support/redis/oracle.ts';
import { until } from '../../support/until.ts';
import { CLIENT_ROWS, type ClientRow } from '../client-version.ts';
import { clusterOfOne } from '../cluster-of-one.ts';

const HOST = '127.0.0.1';
const OUTAGE_MS = 4_000;
/** The pods share this process. If all recovered at once, they could delay a probe by more than the second that a call waits for it. */
const STAGGER_MS = 300;

async function openPod({ open }: ClientRow, port: number, extraOptions?: object) {
  const { client, end } = await open(port, extraOptions);
  (client as Redis).on('error', () => {});
  return { client, end, locks: new Redlock([client]) };
}

/** Closes a pod's own port for a while, and reports what the pod can do as soon as it is back. */
async function surviveOutage(engine: Engine, row: ClientRow) {
  const port = await freePort();
  const server = await engine.listen({ host: HOST, port });
  const { end, locks } = await openPod(row, port);
  try {
    const held: Lock[] = [];
    // The locks are at different points between two renewals.
    for (let index = 0; index < 10; index++) {
      const [lock] = await Promise.all([locks.acquire(`${row.title}:${index}`, { renew: true }), sleep(480)]);
      held.push(lock);
    }
    await Promise.all([server.close(), sleep(OUTAGE_MS)]);
    await engine.listen({ host: HOST, port });
    const { ran } = await locks.runOnce(row.title, { periodMs: 3_600_000 }, () => {});
    const extended = await Promise.allSettled(held.map((lock) => lock.extend()));
    return { title: row.title, ran, lost: extended.filter(({ status }) => status === 'rejected').length };
  } finally {
    await locks.close().then(end);
  }
}

// node-redis's back-off leaves a lock only 400 ms of real time to spare, so only the soak runs this.
// server-probe.slow.test.ts tests the probes without a deadline.
if (IS_SOAK)
  it('an outage of 4 s costs no renewed lock, and a job runs as soon as it is over', async () => {
    // The server is in this process, so that a busy machine doesn't make the outage longer.
    await using engine = new Engine();
    const rows = CLIENT_ROWS.filter(({ isCluster }) => !isCluster);
    const seen = rows.map((row, index) => sleep(index * STAGGER_MS).then(() => surviveOutage(engine, row)));
    await Promise.allSettled(seen);
    expect(await Promise.all(seen)).toEqual(rows.map(({ title }) => ({ title, ran: true, lost: 0 })));
  });

// node-redis sends its queued commands with the handshake, and may deliver their replies before it emits `ready`.
it.concurrent.for(CLIENT_ROWS.filter(({ isCluster }) => !isCluster))(
  "$title gets no lock that it requested during an outage from a server that it can't identify",
  async (row, { expect, onTestFinished }) => {
    const [engine, port] = [new Engine(), await freePort()];
    engine.call('ACL', 'SETUSER', 'default', '-info');
    const server = await engine.listen({ host: HOST, port });
    const { end, locks } = await openPod(row, port);
    onTestFinished(async () => {
      await locks.close().then(end);
      await engine.close();
    });
    await locks.using('warm', () => {});
    await server.close();
    // Without INFO, only the reconnect tells this from a flush.
    engine.call('FLUSHALL');
    await expect(locks.tryAcquire('refused')).rejects.toThrow('could not acquire');
    const outcome = locks.acquire('job', { waitMs: 60_000 }).then(() => 'granted', String);
    await sleep(20);
    await engine.listen({ host: HOST, port });
    await expect.poll(() => locks.acquire('other', { waitMs: 0 }).catch(String)).toContain('grace period');
    await locks.close({ timeoutMs: 0 });
    expect(await outcome).toContain('the locks are closed');
  },
);

const nodeRetryRows = CLIENT_ROWS.filter(({ title }) => title.startsWith('a Cluster of')).map(
  (row): ClientRow => ({
    ...row,
    title: `${row.title} with clusterNodeRetryStrategy`,
    open: (port) => row.open(port, { clusterNodeRetryStrategy: () => 50 }),
  }),
);

it
  .skipIf(!oracleAvailable)
  .concurrent.for([...CLIENT_ROWS.filter(({ isCluster }) => isCluster), ...nodeRetryRows])(
  "$title notices the reconnect of a node that it can't identify (needs redis-server)",
  async (row, { expect, onTestFinished }) => {
    const server = await clusterOfOne();
    const admin = await RawConnection.connect(server.port);
    await admin.call('ACL', 'SETUSER', 'default', '-info');
    const { end, locks } = await openPod(row, server.port);
    onTestFinished(async () => {
      admin.close();
      await locks.close({ timeoutMs: 0 }).then(end);
      await server.stop();
    });
    await locks.using('job', () => {});
    await admin.call('CLIENT', 'KILL', 'TYPE', 'normal');
    await admin.call('FLUSHALL');
    await sleep(100);
    const outcomes: string[] = [];
    await until('a grant or a grace period', async () => {
      outcomes.unshift(await locks.acquire('job', { waitMs: 0 }).then(() => 'granted', String));
      return /granted|grace period/.test(outcomes[0]!);
    });
    expect(outcomes[0]).toContain('grace period');
  },
);

describe.skipIf(!oracleAvailable)('while Redis is down (needs redis-server)', () => {
  // node-redis 4 has only `quit()`, which waits for the server whatever is in its queue.
  // A pool's `close()` waits for any connection that it is still opening, so the manual says to destroy a pool.
  const rows = CLIENT_ROWS.filter(({ title }) => !/node-redis 4|pool/.test(title));

  it.concurrent.each(rows)('$title closes gracefully after locks.close()', async (row) => {
    const server = row.isCluster ? await clusterOfOne() : await requireOracle();
    const { client, locks } = await openPod(row, server.port);
    await locks.acquire('held', { renew: true });
    await server.stop();
    await expect(locks.acquire('refused', { waitMs: 0 })).rejects.toThrow('could not acquire');
    const waiting = locks.acquire('waiting').catch(({ message }) => message);
    await locks.close();
    expect(await waiting).toBe('the locks are closed');
    // A queued request would make this wait for the server, and the test time out.
    const closable = client as unknown as { close?(): Promise<unknown>; quit(): Promise<unknown> };
    await (closable.close ?? closable.quit).call(client);
  });
});

describe("locks.close() during an outage keeps the application's commands", () => {
  // A pool doesn't keep commands in order, and ioredis's Cluster can't connect to a node that announces no IP.
  const rows = CLIENT_ROWS.filter(({ title }) => !/pool|Cluster/.test(title));
  // The client's queue: `u` is a command of the application, and `a` and `b` are requests of two Redlock objects.
  const cases = rows.flatMap((row) =>
    sampleCases(['aa', 'uaau', 'auau', 'ab', 'uab', 'abab'], 2, row.title).map((queue) => ({
      ...row,
      queue,
    })),
  );

  // node-redis 6 rejects a command after 5 s in its queue, and a busy machine can make the outage that long.
  const patient = { commandOptions: { timeout: 120_000 } };

  it.concurrent.for(cases)('$title with the queue $queue', async (row, { expect, onTestFinished }) => {
    const [engine, port] = [new Engine(), await freePort()];
    if (row.isCluster) {
      startSingleNodeCluster(engine.core, { port, savedConfig: undefined, saveConfig: () => {} });
      engine.call('CLUSTER', 'ADDSLOTSRANGE', 0, 16_383);
    }
    const server = await engine.listen({ host: HOST, port });
    const {
      client,
      end,
      locks: a,
    } = await openPod(row, port, row.title.includes('node-redis 6') ? patient : {});
    const b = new Redlock([client]);
    onTestFinished(async () => {
      await end();
      await engine.close();
    });
    for (const locks of [a, b]) await locks.using('warm', () => {});
    const redis = client as Redis;
    const node = (client as Partial<ClientCluster>).getSlotMaster?.(0).client ?? client;
    await Promise.all([
      new Promise((resolve) => (node as Redis).once('reconnecting', resolve)),
      server.close(),
    ]);
    const replies: Promise<number>[] = [];
    for (const [index, sender] of [...row.queue].entries()) {
      if (sender === 'u') replies.push(redis.incr('count'));
      else (sender === 'a' ? a : b).acquire(`name:${index}`).catch(() => {});
      await sleep(10);
    }
    for (const locks of [a, b]) await locks.close();
    replies.push(redis.incr('count'));
    await engine.listen({ host: HOST, port });
    // A lost command would make the test time out.
    expect(await Promise.all(replies)).toEqual(replies.map((_, index) => index + 1));
  });
});
