/** Locks on five redis-server processes that are stalled, killed and restarted. */
import { Redis } from 'ioredis';
import { describe, expect, it } from 'vitest';
import { type Lock, LockUnavailable, Redlock, type RedlockOptions } from '../../../../src/redlock.ts';
import { oracleAvailable } from '../../../support/redis/oracle.ts';
import { type RedisProcess, startServers } from '../../../support/redis/redis-process.ts';
import { until } from '../../../support/until.ts';

const FSYNC_ALWAYS = ['--appendonly', 'yes', '--appendfsync', 'always'];
/** The grace period of a server that has lost data: just long enough to send it a request meanwhile on a slow machine. */
const SHORT: RedlockOptions = { ttlMs: 400, maxTtlMs: 3_000 };

interface FiveServers {
  readonly servers: readonly RedisProcess[];
  /** Creates the locks of another client process, with its own connections. It asks all servers at once. */
  client(options?: RedlockOptions): Redlock;
  /** Waits until all clients are connected, because a request doesn't wait for a client that is known not to be. */
  untilConnected(): Promise<unknown>;
}

/** Defines a test with five servers and an initialised quorum, and stops everything afterwards. */
function itWithFiveServers(
  title: string,
  body: (itWithFiveServers: FiveServers) => Promise<void>,
  serverArgs: readonly string[] = [],
): void {
  it(title, async () => {
    const servers = await startServers(5, serverArgs);
    const cleanups: (() => Promise<void>)[] = [];
    const connections: Redis[] = [];
    const untilConnected = () => Promise.all(connections.map((each) => each.ping()));
    const client = (options: RedlockOptions = {}) => {
      const clients = servers.map(({ port }) =>
        new Redis({ port, retryStrategy: () => 20, maxRetriesPerRequest: null }).on('error', () => {}),
      );
      connections.push(...clients);
      const locks = new Redlock(clients, { spareAfterMs: 0, ...options });
      cleanups.push(async () => {
        await locks.close();
        for (const each of clients) each.disconnect();
      });
      return locks;
    };
    try {
      // Closed, because it would ask restarted servers for its own grace period.
      const first = client({ maxTtlMs: 1_000 });
      await (await first.acquire('begin')).release();
      await first.close();
      await body({ servers, client, untilConnected });
    } finally {
      for (const server of servers) if (server.isStalled) server.resume();
      await Promise.all(cleanups.map((end) => end()));
      await Promise.all(servers.map((server) => server.stop()));
    }
  });
}

function kinds(verdicts: readonly { readonly kind: string }[]): readonly string[] {
  return verdicts.map(({ kind }) => kind);
}

/** Waits until no server stores anything but records, counters and tombstones. */
async function untilNobodyHolds(servers: readonly RedisProcess[]): Promise<void> {
  await until('no key to be held', async () =>
    (await Promise.all(servers.map((server) => server.keys('lock:{*}')))).every((keys) => keys.length === 0),
  );
}

async function refusalOf(acquiring: Promise<Lock>): Promise<LockUnavailable> {
  const outcome = await acquiring.catch((error: unknown) => error);
  if (!(outcome instanceof LockUnavailable)) throw new Error(`no refusal: ${String(outcome)}`);
  return outcome;
}

describe.skipIf(!oracleAvailable)('five redis-servers (needs redis-server)', () => {
  itWithFiveServers(
    'grants and releases locks with two servers stalled, and leaves no lock on them',
    async (world) => {
      const { servers } = world;
      const locks = world.client();
      await (await locks.acquire('warm')).release();
      for (const server of servers.slice(0, 2)) server.stall();
      for (let i = 0; i < 50; i++) {
        const lock = await locks.acquire(`r${i}`);
        expect(kinds(lock.verdicts).slice(0, 2)).toEqual(['unanswered', 'unanswered']);
        expect((await lock.release()).wasHeld).toBe(true);
      }
      for (const server of servers.slice(0, 2)) server.resume();
      await untilNobodyHolds(servers);
      const lock = await locks.acquire('r0');
      await until('all five to have voted', () => !kinds(lock.verdicts).includes('unanswered'));
      expect(kinds(lock.verdicts)).toEqual(Array(5).fill('granted'));
    },
  );

  itWithFiveServers(
    'rejects with the servers that timed out if three are stalled, and leaves no lock',
    async (world) => {
      const { servers } = world;
      const locks = world.client();
      await world.untilConnected();
      for (const server of servers.slice(0, 3)) server.stall();
      const refusal = await refusalOf(locks.acquire('a', { waitMs: 300 }));
      expect(kinds(refusal.verdicts)).toEqual([
        'timed-out',
        'timed-out',
        'timed-out',
        expect.stringMatching(/granted|released/),
        expect.stringMatching(/granted|released/),
      ]);
      for (const server of servers) if (server.isStalled) server.resume();
      await untilNobodyHolds(servers);
      expect((await (await locks.acquire('a')).release()).wasHeld).toBe(true);
    },
  );

  itWithFiveServers(
    'keeps granting locks with two servers killed, which rejoin after an empty restart and a grace period',
    async (world) => {
      const { servers } = world;
      const locks = world.client(SHORT);
      for (const server of servers.slice(0, 2)) await server.kill();
      let last = 0;
      const take = async () => {
        const lock = await locks.acquire('a');
        expect(lock.token).toBeGreaterThan(last);
        last = lock.token;
        const seen = lock.verdicts;
        await lock.release();
        return kinds(seen);
      };
      for (let i = 0; i < 20; i++) await take();
      for (const server of servers.slice(0, 2)) await server.restartEmpty();
      const others = servers.slice(3);

      for (const server of others) server.stall();
      await expect(locks.acquire('a', { waitMs: 0 })).rejects.toMatchObject({ isContention: false });
      for (const server of others) server.resume();

      // The two take their fencing counters from the other three, so those must stay reachable meanwhile.
      const recovering = new Set([0, 1]);
      await until('the two to vote again', async () => {
        for (const [index, kind] of (await take()).entries())
          if (kind === 'granted') recovering.delete(index);
        return recovering.size === 0;
      });

      for (const server of others) server.stall();
      expect((await take()).slice(0, 3)).toEqual(['granted', 'granted', 'granted']);
    },
  );

  itWithFiveServers(
    'keeps a lock when three servers are killed and restarted from their AOFs',
    async (world) => {
      const { servers } = world;
      const trusting = world.client({ restart: 'disk', maxTtlMs: 60_000 });
      const lock = await trusting.acquire('a', { ttlMs: 60_000 });
      for (const server of servers.slice(0, 3)) await server.kill();
      for (const server of servers.slice(0, 3)) await server.restart();
      await world.untilConnected();
      const refusal = await refusalOf(trusting.acquire('a', { waitMs: 0 }));
      expect(kinds(refusal.verdicts).filter((kind) => kind === 'held').length).toBeGreaterThanOrEqual(3);
      expect(await lock.extend()).toBeGreaterThan(50_000);
      expect((await lock.release()).wasHeld).toBe(true);
      // Their AOFs have every write, which a client with default options detects too.
      expect((await world.client().acquire('a')).token).toBeGreaterThan(lock.token);
    },
    FSYNC_ALWAYS,
  );

  itWithFiveServers(
    "doesn't grant a lock twice when one of the three servers that store it restarts empty",
    async (world) => {
      const { servers } = world;
      const [first, , , fourth, fifth] = servers;
      await Promise.all([fourth?.kill(), fifth?.kill()]);
      const lock = await world.client().acquire('a', { ttlMs: 60_000 });
      await Promise.all([fourth?.restart(), fifth?.restart(), first?.restartEmpty()]);
      const other = world.client();
      await refusalOf(other.acquire('a', { ttlMs: 20_000, waitMs: 1_000 }));
      // A round ends once a quorum has refused, so it may not include the first server's reply.
      await until('the empty one to wait', async () => {
        const { verdicts } = await refusalOf(other.acquire('a', { waitMs: 0 }));
        return kinds(verdicts)[0] === 'quarantined';
      });
      expect(lock.isHeld).toBe(true);
    },
    FSYNC_ALWAYS,
  );

  itWithFiveServers(
    "doesn't grant a lock twice when one of the three servers that store it restarts from an old snapshot",
    async (world) => {
      const { servers } = world;
      const [first, , , fourth, fifth] = servers;
      await Promise.all(servers.map((server) => server.call('SAVE')));
      await Promise.all([fourth?.kill(), fifth?.kill()]);
      const lock = await world.client().acquire('a', { ttlMs: 60_000 });
      await first?.kill();
      await Promise.all([first?.restart(), fourth?.restart(), fifth?.restart()]);
      const refusal = await refusalOf(world.client().acquire('a', { waitMs: 0 }));
      expect(kinds(refusal.verdicts)).toContain('quarantined');
      expect(lock.isHeld).toBe(true);
    },
  );

  itWithFiveServers(
    'grants larger fencing tokens, based on the clock, after all five servers restart empty',
    async (world) => {
      const { servers } = world;
      const locks = world.client();
      const before = await locks.acquire('a');
      await Promise.all(servers.map((server) => server.restartEmpty()));
      const after = await world.client().acquire('a');
      expect(after.token).toBeGreaterThan(before.token);
      expect(before.token).toBeGreaterThan(1_600_000_000_000);
    },
  );

  itWithFiveServers(
    'using keeps its lock for several TTLs while one server hangs and another is dead',
    async (world) => {
      const { servers } = world;
      const locks = world.client();
      const rival = world.client();
      let rounds = 0;
      await locks.using('a', { ttlMs: 3_000 }, async (lock) => {
        servers[0]?.stall();
        await servers[1]?.kill();
        const endAtMs = performance.now() + 9_000;
        await until('the time to be over', async () => {
          rounds++;
          lock.ensureValid();
          if ((await rival.tryAcquire('a')) !== undefined) throw new Error('two hold the lock');
          return performance.now() > endAtMs;
        });
      });
      expect(rounds).toBeGreaterThan(3);
      expect((await (await rival.acquire('a')).release()).wasHeld).toBe(true);
    },
  );
});
