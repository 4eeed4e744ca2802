/**
 * Times two calls on a busy lock beside the simplest peer, in CPU time of this process and of Redis together: a `tryAcquire` that
 * is refused, and a permit while nine tenths of them are held. Run: npm run ts -- bench/lock/refusal.ts
 */
import { Redis } from 'ioredis';
import { Semaphore } from 'redis-semaphore';
import { Redlock } from 'tidelock/redlock';
import { median } from '../part/table.ts';
import { readServerMicros, startServers } from './setup.ts';

const ROUNDS = 15;
const CALLS = 400;
const TTL_MS = 600_000;

const [server] = await startServers(1);
const [admin, own, other, peer] = Array.from({ length: 4 }, () => new Redis(server!.port)) as [
  Redis,
  Redis,
  Redis,
  Redis,
];
// With `maxTtlMs`, the holders don't poll during the measurement.
const options = { quarantineNewServers: false, maxTtlMs: TTL_MS };
const [locks, holders] = [new Redlock([own], options), new Redlock([other], options)];

async function readMicros(): Promise<number> {
  const serverMicros = await readServerMicros(admin);
  const { user, system } = process.cpuUsage();
  return serverMicros + user + system;
}

async function time(call: () => Promise<unknown>): Promise<number> {
  const before = await readMicros();
  for (let i = 0; i < CALLS; i++) await call();
  return ((await readMicros()) - before) / CALLS;
}

async function compare(
  title: string,
  ours: () => Promise<unknown>,
  theirs: () => Promise<unknown>,
): Promise<void> {
  const rounds: (readonly [number, number])[] = [];
  for (let round = 0; round < 2 * ROUNDS; round++) rounds.push([await time(ours), await time(theirs)]);
  const warm = rounds.slice(ROUNDS);
  const [a, b] = [0, 1].map((side) => median(warm.map((each) => each[side]!)).toFixed(0));
  console.log(
    `${title.padEnd(50)} ${a} µs against ${b} µs: ${median(warm.map(([x, y]) => x / y)).toFixed(2)} times`,
  );
}

await holders.acquire('taken', TTL_MS);
await peer.set('taken', 'other');
await compare(
  'A refused tryAcquire, beside SET NX',
  () => locks.tryAcquire('taken'),
  () => peer.set('taken', 'me', 'PX', 10_000, 'NX'),
);

for (const permits of [10, 100, 1_000]) {
  const name = `api-${permits}`;
  const createPeer = () => new Semaphore(peer, name, permits, { lockTimeout: TTL_MS, refreshInterval: 0 });
  for (let i = 0; i < 0.9 * permits; i++)
    await Promise.all([holders.acquire(name, { permits, ttlMs: TTL_MS }), createPeer().acquire()]);
  await compare(
    `A permit of ${permits}, beside redis-semaphore`,
    async () => (await locks.acquire(name, { permits })).release(),
    async () => {
      const semaphore = createPeer();
      await semaphore.acquire();
      await semaphore.release();
    },
  );
}
server!.stop();
process.exit();
