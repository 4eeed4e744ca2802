/** Measures the CPU time of each kind of lock, in this process and in redis-server together. */
import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';
import { Mutex, RedlockMutex, Semaphore } from 'redis-semaphore';
import Redlock5 from 'redlock';
import type { LockOptions } from 'tidelock/redlock';
import { startServers } from '../lock/setup.ts';
import { readCpuMicros, type ServerProcess } from '../part/server-process.ts';
import type { Row } from '../part/table.ts';
import { compare, type Filter, type Measure } from './compare.ts';

const built = (file: string): string => new URL(`../../dist/${file}`, import.meta.url).href;
const { Redlock, redisFence } = (await import(built('redlock.js'))) as typeof import('tidelock/redlock');
const { Redlock: DropIn } = (await import(
  built('node-redlock.js')
)) as typeof import('tidelock/node-redlock');

/** The number of calls at once, of names in a call, or of permits. */
const SIZES = [10, 100];
const CALLS_PER_RUN = 200;
const TTL_MS = 60_000;
const WRITE = "return redis.call('SET', KEYS[1], ARGV[1])";

type Call = (name: string) => Promise<unknown>;
interface Kind {
  readonly peerName: string;
  readonly ours: Call;
  readonly peer: Call;
  /** Set if the size isn't the number of calls at once. */
  readonly isSerial?: true;
  readonly prepare?: () => Promise<unknown>;
}

const nothing = async (): Promise<void> => {};

async function cycle(
  lock: Pick<Mutex, 'acquire' | 'release'>,
  work: () => Promise<unknown> = nothing,
): Promise<void> {
  await lock.acquire();
  await work();
  await lock.release();
}

function createKinds(clients: Redis[], size: number): Readonly<Record<string, Kind>> {
  const [redis, ...others] = clients as [Redis, ...Redis[]];
  const [locks, quorum] = [new Redlock([redis]), new Redlock(others)];
  const [dropIn, redlock5, fence] = [new DropIn([redis]), new Redlock5([redis]), redisFence(redis)];
  const mutex = { peerName: 'redis-semaphore', peer: (name: string) => cycle(new Mutex(redis, name)) };
  const setNx = { peerName: 'SET NX', peer: (name: string) => redis.set(name, '1', 'PX', TTL_MS, 'NX') };
  const using = (options: LockOptions): Kind => ({
    ...mutex,
    ours: (name) => locks.using(name, options, nothing),
  });
  const namesOf = (name: string): string[] => Array.from({ length: size }, (_, i) => `${name}:${i}`);
  const [taken, pool] = [randomUUID(), randomUUID()];
  const createPermit = () => new Semaphore(redis, pool, size, { lockTimeout: TTL_MS, refreshInterval: 0 });
  return {
    acquire: { ...mutex, ours: async (name) => (await locks.acquire(name)).release() },
    using: using({}),
    shared: using({ shared: true }),
    fair: using({ fair: true }),
    reentrant: using({ reentrant: true }),
    'three servers': {
      peerName: 'redis-semaphore',
      ours: (name) => quorum.using(name, nothing),
      peer: (name) => cycle(new RedlockMutex(others, name)),
    },
    'several names': {
      peerName: 'redlock 5',
      isSerial: true,
      ours: (name) => locks.using(namesOf(name), nothing),
      peer: (name) => redlock5.using(namesOf(name), TTL_MS, nothing),
    },
    'drop-in': {
      peerName: 'redlock 5',
      ours: (name) => dropIn.using([name], TTL_MS, nothing),
      peer: (name) => redlock5.using([name], TTL_MS, nothing),
    },
    'a permit, 90% held': {
      peerName: 'redis-semaphore',
      isSerial: true,
      async prepare() {
        for (let held = 0; held < size * 0.9; held++)
          await Promise.all([
            locks.acquire(pool, { permits: size, ttlMs: TTL_MS }),
            createPermit().acquire(),
          ]);
      },
      ours: () => locks.using(pool, { permits: size }, nothing),
      peer: () => cycle(createPermit()),
    },
    'refused tryAcquire': {
      ...setNx,
      prepare: () => new Redlock([redis]).acquire(taken, { ttlMs: TTL_MS }),
      ours: () => locks.tryAcquire(taken),
    },
    runOnce: { ...setNx, ours: (name) => locks.runOnce(name, { periodMs: 3_600_000 }, nothing) },
    election: {
      ...mutex,
      ours: (name) =>
        new Promise((resolve) => {
          const election = locks.elect(name, async () => resolve(election.resign()));
        }),
    },
    'fenced write': {
      peerName: 'redis-semaphore',
      ours: (name) =>
        locks.using(name, async (lock) => {
          await fence.enter(lock);
          await fence.eval(lock, WRITE, [`data:${name}`], ['1']);
        }),
      peer: (name) => cycle(new Mutex(redis, name), () => redis.eval(WRITE, 1, `data:${name}`, '1')),
    },
  };
}

export async function* sweepLocks(isSelected: Filter): AsyncGenerator<Row> {
  const servers = await startServers(4);
  const clients = servers.map(({ port }) => new Redis(port).setMaxListeners(0));
  for (const size of SIZES)
    for (const [name, { peerName, isSerial, prepare, ...calls }] of Object.entries(
      createKinds(clients, size),
    )) {
      const label = `lock: ${name} (${size})`;
      if (!isSelected(label)) continue;
      await prepare?.();
      const measure =
        (call: Call): Measure =>
        () =>
          measureCalls(call, isSerial ? 1 : size, servers);
      yield* compare({
        label,
        peerName,
        ours: measure(calls.ours),
        peer: measure(calls.peer),
        warmUps: 5,
      });
    }
  for (const client of clients) client.disconnect();
  for (const server of servers) server.stop();
}

/** Each call gets a name that has never been locked, as a lock for an order or a job does. */
async function measureCalls(call: Call, atOnce: number, servers: readonly ServerProcess[]): Promise<number> {
  const readTotalMicros = async (): Promise<number> => {
    const { user, system } = process.cpuUsage();
    const ofServers = await Promise.all(servers.map(({ pid }) => readCpuMicros(pid)));
    return ofServers.reduce((sum, micros) => sum + micros, user + system);
  };
  const before = await readTotalMicros();
  for (let done = 0; done < CALLS_PER_RUN; done += atOnce)
    await Promise.all(Array.from({ length: atOnce }, () => call(randomUUID())));
  return ((await readTotalMicros()) - before) / CALLS_PER_RUN;
}
