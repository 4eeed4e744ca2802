/**
 * One row for each place where the explorer excuses a socket, a timer, a key, a failure or a difference between outcomes. Each
 * plants a bug behind that exemption, which must be found, leave no verdict or be named in the summary. Its correct twin must pass.
 */
import { AsyncResource } from 'node:async_hooks';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect as connectSocket, createServer, type Socket } from 'node:net';
import { Worker } from 'node:worker_threads';
import { Queue } from 'bullmq';
import type { Redis } from 'ioredis';
import pg from 'pg';
import postgres from 'postgres';
import { afterAll, afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { type ExploreOptions, explore, NoVerdict, RaceFound } from '../../../../src/race.ts';
import { type Lock, Redlock } from '../../../../src/redlock.ts';
import { hasPostgres, startPostgres } from '../../../support/race/postgres.ts';
import { connect, sleep } from './clients.ts';

interface Call {
  readonly redis: Redis;
  /** 1 or 10. */
  readonly amount: number;
  readonly lock: Lock;
}

interface Section extends Partial<ExploreOptions> {
  readonly waitMs?: number;
  /** Uses a lock without timers, which could fire while a slow machine answers on a real socket. */
  readonly usesSockets?: boolean;
  /** Makes that lock's release throw after a loss, as redlock's does. */
  readonly checksRelease?: boolean;
  /** Runs under the lock. */
  work(call: Call): Promise<unknown>;
  /** Runs around the lock. */
  around?(locked: () => Promise<unknown>, call: Omit<Call, 'lock'>): Promise<unknown>;
}

/** `always no verdict` means that the explorer can't see that part at all, so the twin has no verdict either. */
type Verdict = `${'found' | 'no verdict' | 'always no verdict' | 'ignored'}: ${string}`;
/** The exemption, the verdict on the bug, and the application with or without that bug. */
type Row = readonly [string, Verdict, (isBuggy: boolean) => Section | Promise<Section>];
type Query = (sql: string) => Promise<unknown>;

const UNLOCK = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end";
const savedSetTimeout = setTimeout;
const server = hasPostgres ? await startPostgres() : undefined;
const address = { host: server?.host ?? '', user: 'postgres', database: 'postgres' };
afterAll(() => server?.stop());
afterEach(() => vi.restoreAllMocks());

const fail = () => Promise.reject(new Error('conflict'));

/** Loses an update if it is buggy and the lock is lost. */
async function add(isBuggy: boolean, { redis, amount }: Omit<Call, 'lock'>, key = 'total'): Promise<void> {
  await (isBuggy ? redis.set(key, Number(await redis.get(key)) + amount) : redis.incrby(key, amount));
}

async function addInSql(isBuggy: boolean, query: Query, amount: number): Promise<void> {
  const before = isBuggy ? await query('SELECT balance FROM wallet') : 'balance';
  await query(`UPDATE wallet SET balance = ${before} + ${amount}`);
}

async function openDatabase(max = 2) {
  const pool = new pg.Pool({ ...address, max });
  onTestFinished(() => pool.end());
  const query: Query = async (text) => (await pool.query({ text, rowMode: 'array' })).rows?.[0]?.[0];
  await query(`DROP TABLE IF EXISTS wallet, entry, lamp; CREATE TABLE wallet AS SELECT 0 AS balance, now() AS at;
    CREATE TABLE entry (id SERIAL PRIMARY KEY, value TEXT); CREATE TABLE lamp (side INT, colour INT)`);
  const setup = () =>
    query(
      'UPDATE wallet SET balance = 0; DELETE FROM entry; DELETE FROM lamp; INSERT INTO lamp VALUES (1), (2)',
    );
  return { pool, query, setup };
}

/** This driver doesn't reveal its sockets, so the explorer excuses other traffic to its server. */
function openPostgresJs(): Query {
  const sql = postgres(address);
  onTestFinished(() => sql.end());
  return (text) => sql.unsafe(text);
}

/** A driver that the explorer doesn't know. Its queries return their last value. */
async function openUnknownDriver(): Promise<{ readonly query: Query; readonly socket: Socket }> {
  const socket = connectSocket(`${address.host}/.s.PGSQL.5432`);
  const waiting: ((value: unknown) => void)[] = [];
  let [received, value] = [Buffer.alloc(0), ''];
  socket.on('data', (chunk: Buffer) => {
    received = Buffer.concat([received, chunk]);
    while (received.length >= 5 && received.length > received.readInt32BE(1)) {
      const [type, end] = [received.toString('latin1', 0, 1), 1 + received.readInt32BE(1)];
      if (type === 'D') value = received.toString('utf8', 11, end);
      if (type === 'Z') waiting.shift()?.(value);
      received = received.subarray(end);
    }
  });
  const send = (type: string, text: string) => {
    const size = Buffer.alloc(4);
    size.writeInt32BE(4 + text.length);
    socket.write(Buffer.concat([Buffer.from(type), size, Buffer.from(text)]));
    return new Promise((resolve) => waiting.push(resolve));
  };
  await send('', '\0\x03\0\0user\0postgres\0\0');
  return { query: (sql) => send('Q', `${sql}\0`), socket };
}

/** Sends a request on a new connection, and returns all that the server sends before it closes that. */
async function ask(port: number, request: string): Promise<string> {
  const socket = connectSocket(port, '127.0.0.1');
  socket.write(request);
  return (await socket.toArray()).join('');
}

async function startServerInThread(handler: string): Promise<number> {
  const worker = new Worker(
    `const server = require('node:net').createServer((socket) => socket.once('data', () => ${handler}));
     server.listen(0, '127.0.0.1', () => require('node:worker_threads').parentPort.postMessage(server.address().port));`,
    { eval: true, execArgv: [] },
  );
  onTestFinished(async () => void (await worker.terminate()));
  return (await once(worker, 'message'))[0];
}

/** Tells a service about a payment: twice, if it is buggy and the lock is lost. */
function payOnce(isBuggy: boolean, pay: () => unknown): Section['work'] {
  return async ({ redis }) => {
    if (isBuggy ? await redis.get('paid') : !(await redis.setnx('paid', 1))) return;
    await pay();
    await redis.set('paid', 1);
  };
}

/** Reports the running total, which a stale caller does after its successor. The twin reports what it has added. */
function report(isBuggy: boolean, send: (value: number, redis: Redis) => Promise<unknown>): Section['work'] {
  return async ({ redis, amount }) => {
    const total = await redis.incrby('total', amount);
    await send(isBuggy ? total : amount, redis);
  };
}

/** Flushes a buffer from a timer that is due after the schedule. The flush loses the writes that it overlaps if it is buggy. */
function flushLater(isBuggy: boolean, start: (flush: () => void) => unknown) {
  const flush = async (redis: Redis) => {
    const total = await (isBuggy ? redis.get('total') : redis.getdel('total'));
    await redis.incrby('flushed', total ?? 0);
    if (isBuggy) await redis.del('total');
  };
  return { work: (call: Call) => add(false, call), arm: (redis: Redis) => void start(() => flush(redis)) };
}

const SOCKETS: readonly Row[] = [
  [
    'a socket of another process',
    'always no verdict: the callers talked to 127.0.0.1',
    async (isBuggy) => {
      const port = await startServerInThread("socket.end('paid')");
      return { usesSockets: true, work: payOnce(isBuggy, () => ask(port, 'pay')) };
    },
  ],
  [
    'a server that closes without a reply',
    'no verdict: runs twice',
    async (isBuggy) => {
      const port = await startServerInThread('socket.end()');
      return { usesSockets: true, work: payOnce(isBuggy, () => ask(port, 'pay')) };
    },
  ],
  [
    'a server in this process',
    'no verdict: runs twice',
    async (isBuggy) => {
      const mock = createServer((socket) => socket.once('data', () => socket.end('paid')));
      await once(mock.listen(0, '127.0.0.1'), 'listening');
      onTestFinished(() => void mock.close());
      return {
        usesSockets: true,
        work: payOnce(isBuggy, () => ask((mock.address() as AddressInfo).port, 'pay')),
      };
    },
  ],
  [
    'a mocked HTTP request',
    'always no verdict: under its lock',
    (isBuggy) => {
      vi.spyOn(globalThis, 'fetch').mockResolvedValue(new Response());
      return { work: payOnce(isBuggy, () => fetch('http://127.0.0.1/pay')) };
    },
  ],
];

const TIMERS: readonly Row[] = [
  [
    'a timer that a caller leaves behind',
    'found: total is',
    (isBuggy) => ({
      work: (call) => call.redis.incr('calls').then(() => void setTimeout(() => add(isBuggy, call), 50)),
      finally: async (redis: Redis) => expect(await redis.get('total'), 'total is').toBe('11'),
    }),
  ],
  [
    'an interval of `setup`',
    'always no verdict: an interval that `setup` started',
    (isBuggy) => {
      const { work, arm } = flushLater(isBuggy, (flush) => setInterval(flush, 5_000));
      return { work, setup: arm };
    },
  ],
  [
    'a timeout of `setup`',
    'ignored: pending timers of `setup`',
    (isBuggy) => {
      const { work, arm } = flushLater(isBuggy, (flush) => setTimeout(flush, 5_000));
      return { work, setup: arm };
    },
  ],
  [
    'an unrefed interval of `setup`',
    'ignored: pending timers of `setup`',
    (isBuggy) => {
      const { work, arm } = flushLater(isBuggy, (flush) => setInterval(flush, 5_000).unref());
      return { work, setup: arm };
    },
  ],
  [
    'a timer of a background caller',
    'always no verdict: still had a timer pending',
    (isBuggy) => {
      const { work, arm } = flushLater(isBuggy, (flush) => setTimeout(flush, 5_000).unref());
      return { work, background: [arm] };
    },
  ],
  [
    'a timer of a background caller that seems idle',
    'ignored: pending timers of `background`',
    (isBuggy) => {
      const { work, arm } = flushLater(isBuggy, (flush, ticks = 0) =>
        setInterval(() => ++ticks % 100 === 0 && flush(), 200).unref(),
      );
      return { work, background: [arm] };
    },
  ],
  [
    'a long unrefed timer of a saved function',
    'ignored: long `unref`ed timers',
    (isBuggy) => {
      const timers: NodeJS.Timeout[] = [];
      onTestFinished(() => timers.forEach(clearTimeout));
      const { work, arm } = flushLater(isBuggy, (flush) =>
        timers.push(savedSetTimeout(flush, 3_600_000).unref()),
      );
      return { work: (call) => work(call).then(() => arm(call.redis)) };
    },
  ],
];

const KEYS: readonly Row[] = [
  [
    'a key in `ignore`',
    'ignored: the key total',
    (isBuggy) => ({ work: (call) => add(isBuggy, call), ignore: ['total'] }),
  ],
  ...(
    [
      ['a missing key with a TTL', 'no verdict: the key is only a cache', {}],
      ['a missing key in `cacheKeys`', 'ignored: missing keys', { cacheKeys: ['cart'] }],
    ] as const
  ).map(
    ([name, verdict, options]): Row => [
      name,
      verdict,
      (isBuggy) => ({
        ...options,
        async work({ redis, amount }) {
          if (amount === 10) await redis.set('cart', 'book', 'EX', 60);
          else if (!(await redis.exists('cart'))) await redis.del(isBuggy ? 'cart' : 'draft');
        },
      }),
    ],
  ),
  [
    'the length of a TTL',
    'ignored: the length of TTLs',
    (isBuggy) => ({
      setup: (redis: Redis) => redis.set('plan', 'paid', 'EX', 100),
      async work({ redis, amount }) {
        const script = "redis.call('EXPIRE', KEYS[1], redis.call('TTL', KEYS[1]) + ARGV[1])";
        if (isBuggy) await redis.expire('plan', (await redis.ttl('plan')) + amount);
        else await redis.eval(script, 1, 'plan', amount);
      },
    }),
  ],
  ...(['deleted', 'left to expire'] as const).map(
    (kind): Row => [
      `a second lock that is ${kind}`,
      'ignored: a loss of guard',
      (isBuggy) => ({
        async work(call) {
          if (!(await call.redis.set('guard', 1, 'EX', 60, 'NX'))) return 409;
          await payOnce(isBuggy, () => call.redis.incr('charges'))(call);
          if (kind === 'deleted') await call.redis.del('guard');
          return 200;
        },
      }),
    ],
  ),
  [
    "a key with the prefix of tidelock's locks",
    'found: lock:total',
    (isBuggy) => ({ work: (call) => add(isBuggy, call, 'lock:total') }),
  ],
  [
    "a key that is named like a queue's",
    'found: bull:mail:total',
    (isBuggy) => {
      const queue = new Queue('mail', { connection: connect() as never });
      return { work: (call) => add(isBuggy, call, 'bull:mail:total'), setup: () => queue.add('send', {}) };
    },
  ],
];

const FAILURES: readonly Row[] = [
  [
    'the failure of the caller that lost its lock',
    'found: credited',
    (isBuggy) => ({
      async work({ redis, amount, lock }) {
        await redis.incrby('debited', amount);
        if (isBuggy) lock.signal.throwIfAborted();
        await redis.incrby('credited', amount);
      },
    }),
  ],
  [
    'the failure of its successor',
    'found: ',
    (isBuggy) => ({
      async work({ redis, amount }) {
        const before = Number(await redis.get('total'));
        if ((await redis.incrby('total', amount)) !== before + amount && isBuggy) await fail();
      },
    }),
  ],
  [
    'the failure of every caller',
    'no verdict: nobody did the work',
    (isBuggy) => ({
      ignore: ['inside'],
      async work(call) {
        await call.redis.incr('inside');
        const isAlone = (await call.redis.get('inside')) === '1';
        await call.redis.decr('inside');
        await (isAlone || !isBuggy ? add(false, call) : fail());
      },
    }),
  ],
  [
    'the failure of a caller that was locked out',
    'found: quota',
    (isBuggy) => ({
      waitMs: 0,
      work: (call) =>
        isBuggy
          ? add(false, call)
          : call.redis
              .multi()
              .decr('quota')
              .incr('total')
              .exec()
              .then(() => {}),
      async around(locked, { redis }) {
        if (isBuggy) await redis.decr('quota');
        return locked();
      },
    }),
  ],
  ...(
    [
      ['a declared refusal', 'found: ', 409],
      ['a result that may be a refusal', 'no verdict: has noticed the conflict', false],
    ] as const
  ).map(
    ([name, verdict, refusal]): Row => [
      name,
      verdict,
      (isBuggy) => ({
        async work({ redis, amount }) {
          const before = await redis.get('total');
          if (refusal === 409) await redis.incrby('total', amount);
          const isStale =
            Number(await redis.get('total')) !== Number(before) + (refusal === 409 ? amount : 0);
          if (isBuggy && isStale) return refusal;
          if (refusal === false) await redis.incrby('total', amount);
          return 200;
        },
      }),
    ],
  ),
  [
    'a failed release after the same change',
    'no verdict: The calls make the same change',
    (isBuggy) => ({
      work: (call) => add(isBuggy, { ...call, amount: 1 }),
      usesSockets: true,
      checksRelease: true,
    }),
  ],
  [
    'a read that is repeated so often that it seems to be a wait',
    'always no verdict: repeats one read more than 100 times',
    (isBuggy) => ({
      // These take the lock away before the write. The whole sweep would take 900.
      schedules: 10,
      async work(call) {
        for (let each = 0; each < 110; each++) await call.redis.get('price');
        await add(isBuggy, call);
      },
    }),
  ],
  [
    'the reads of a refused caller',
    'ignored: the calls of tickets.getNext',
    (isBuggy) => {
      const tickets = { getNext: async () => 7 };
      return {
        steps: { tickets },
        async work({ redis }) {
          if (isBuggy) await tickets.getNext();
          if (!(await redis.setnx('seat', 1))) return 409;
          return isBuggy ? 7 : tickets.getNext();
        },
      };
    },
  ],
  ...(
    [
      ['a call that is named like a read', 'no verdict: gateway.getReceipt', 'getReceipt'],
      ['a synchronous call', 'no verdict: gateway.charge', 'charge'],
    ] as const
  ).map(
    ([name, verdict, method]): Row => [
      name,
      verdict,
      (isBuggy) => {
        const gateway = { getReceipt: async () => 'paid', charge: () => 'paid' };
        return { steps: { gateway }, work: payOnce(isBuggy, () => gateway[method]()) };
      },
    ],
  ),
];

const DIFFERENCES: readonly Row[] = [
  [
    'random IDs',
    'found: ',
    (isBuggy) => ({
      async work({ redis }) {
        if (!isBuggy || !(await redis.exists('session')))
          await redis.call('SET', 'session', randomUUID(), ...(isBuggy ? [] : ['NX']));
        return redis.get('session');
      },
    }),
  ],
  [
    'the values of fencing tokens',
    'ignored: the values of fencing tokens',
    (isBuggy) => ({
      work: ({ redis, lock }) =>
        redis.call('ZADD', 'newest', ...(isBuggy ? [] : ['GT']), String(lock.token), 'token').then(() => {}),
    }),
  ],
  [
    'the timestamps of a caller that has waited',
    'ignored: timestamps',
    (isBuggy) => ({
      async work({ redis, amount }) {
        await sleep(amount);
        await redis.call('ZADD', 'seen', ...(isBuggy ? [] : ['GT']), Date.now(), 'last');
      },
    }),
  ],
  [
    'durations',
    'ignored: durations',
    (isBuggy) => {
      const started = new Map<number, number>();
      return {
        around: (locked, { amount }) => started.set(amount, performance.now()) && locked(),
        async work({ redis, amount }) {
          await redis.incr('calls');
          await sleep(amount);
          return { billedMs: isBuggy ? performance.now() - started.get(amount)! : amount };
        },
      };
    },
  ],
  [
    'the order of calls to `steps`',
    'ignored: the order of calls to display.show',
    (isBuggy) => {
      const display = { show: async (_: number) => {} };
      return { steps: { display }, work: report(isBuggy, (value) => display.show(value)) };
    },
  ],
  [
    'the order of messages',
    'ignored: the order of messages',
    (isBuggy) => ({ work: report(isBuggy, (value, redis) => redis.publish('total', String(value))) }),
  ],
  [
    'the order of jobs',
    'ignored: the order of jobs',
    (isBuggy) => {
      const queue = new Queue('mail', { connection: connect() as never });
      return { work: report(isBuggy, (value) => queue.add('show', { value })) };
    },
  ],
  [
    'the ID of a job',
    'ignored: the IDs of jobs',
    (isBuggy) => {
      const queue = new Queue('mail', { connection: connect() as never });
      return {
        async work({ redis, amount }) {
          const place = await redis.rpush('line', amount);
          const job = await queue.add('serve', {});
          return { place: isBuggy ? job.id : String(place) };
        },
      };
    },
  ],
  [
    'a repeated message',
    'no verdict: paid',
    (isBuggy) => ({ work: (call) => payOnce(isBuggy, () => call.redis.publish('orders', 'paid'))(call) }),
  ],
  [
    'a header',
    'no verdict: x-total',
    (isBuggy) => ({
      async work({ redis, amount }) {
        const total = await redis.incrby('total', amount);
        return new Response('', { headers: { 'x-total': `${isBuggy ? await redis.get('total') : total}` } });
      },
    }),
  ],
];

const DATABASES: readonly Row[] = [
  [
    "another driver's connection to a known database",
    'always no verdict: the callers talked to',
    async (isBuggy) => {
      const [{ setup }, query, unknown] = [await openDatabase(), openPostgresJs(), await openUnknownDriver()];
      onTestFinished(() => void unknown.socket.destroy());
      return {
        setup,
        usesSockets: true,
        work: ({ amount }) => query('SELECT 1').then(() => addInSql(isBuggy, unknown.query, amount)),
      };
    },
  ],
  [
    'another driver that connects for each call',
    'ignored: traffic to',
    async (isBuggy) => {
      const [{ setup }, query] = [await openDatabase(), openPostgresJs()];
      return {
        setup,
        usesSockets: true,
        async work({ amount }) {
          await query('SELECT 1');
          const unknown = await openUnknownDriver();
          await addInSql(isBuggy, unknown.query, amount);
          unknown.socket.destroy();
        },
      };
    },
  ],
  [
    'a pool of one without transactions',
    'always no verdict: The pool needs at least two connections',
    async (isBuggy) => {
      const { query, setup } = await openDatabase(1);
      return {
        setup,
        async work({ amount }) {
          for (const sides of isBuggy ? ['1', '2'] : ['1, 2'])
            await query(`UPDATE lamp SET colour = ${amount} WHERE side IN (${sides})`);
        },
      };
    },
  ],
  [
    'the victim of a deadlock between two holders',
    'found: charges',
    async (isBuggy) => {
      const { pool, setup } = await openDatabase();
      const work: Section['work'] = async ({ redis, amount }) => {
        if (isBuggy) await redis.incr('charges');
        const client = await pool.connect();
        try {
          await client.query('BEGIN');
          // PostgreSQL picks a victim by timing, so this raises the same error instead of waiting for a row.
          for (const side of amount === 1 ? [1, 2] : [2, 1])
            await client.query(`DO $$ BEGIN PERFORM FROM lamp WHERE side = ${side} FOR UPDATE NOWAIT;
              EXCEPTION WHEN lock_not_available THEN RAISE deadlock_detected; END $$`);
          await client.query(`UPDATE lamp SET colour = ${amount}`);
        } finally {
          // After an error, this rolls back.
          await client.query('COMMIT').finally(() => client.release());
        }
      };
      return { setup, work };
    },
  ],
  [
    'the order of auto-increment IDs',
    'ignored: the order of auto-increment IDs',
    async (isBuggy) => {
      const { query, setup } = await openDatabase();
      const work: Section['work'] = async ({ amount }) => {
        const balance = await query(`UPDATE wallet SET balance = balance + ${amount} RETURNING balance`);
        await query(`INSERT INTO entry (value) VALUES (${isBuggy ? balance : amount})`);
      };
      return { setup, work };
    },
  ],
  [
    'the timestamps of a database',
    'ignored: timestamps',
    async (isBuggy) => {
      const { query, setup } = await openDatabase();
      const work = async () => {
        const now = await query('SELECT now()::text');
        await query(`UPDATE wallet SET at = ${isBuggy ? `'${now}'` : `greatest(at, '${now}')`}`);
      };
      return { setup, work };
    },
  ],
  [
    'a table in `ignore`',
    'ignored: the table',
    async (isBuggy) => {
      const { query, setup } = await openDatabase();
      return { setup, ignore: ['wallet'], work: ({ amount }) => addInSql(isBuggy, query, amount) };
    },
  ],
  [
    'a table that is too large to compare',
    'always no verdict: the rows of',
    async (isBuggy) => {
      const { query } = await openDatabase();
      await query('ALTER TABLE wallet ADD id INT; INSERT INTO wallet (id) SELECT generate_series(1, 2000)');
      return {
        setup: () => query('UPDATE wallet SET balance = 0 WHERE id < 3'),
        async work({ amount }) {
          for (const ids of isBuggy ? ['1', '2'] : ['1, 2'])
            await query(`UPDATE wallet SET balance = ${amount} WHERE id IN (${ids})`);
        },
      };
    },
  ],
  [
    'a column that differs between two runs',
    'always no verdict: differed between two runs',
    async (isBuggy) => {
      const { query, setup } = await openDatabase();
      const work: Section['work'] = async ({ amount }) => {
        const before = isBuggy ? await query('SELECT colour FROM lamp') : 'colour';
        await query(`UPDATE lamp SET colour = coalesce(${before}, 0) + ${amount} + nextval('entry_id_seq')`);
      };
      return { setup, work };
    },
  ],
];

/** Returns a line that begins with `found`, `warns` or `passes`. */
async function findVerdict(section: Section): Promise<string> {
  const {
    work,
    around = (locked) => locked(),
    waitMs = 5_000,
    usesSockets,
    checksRelease,
    ...options
  } = section;
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  const redis = connect();
  const locks = new Redlock([redis]);
  const using = async (run: (lock: Lock) => Promise<unknown>) => {
    if (!usesSockets) return locks.using('it', { waitMs }, run);
    const id = randomUUID();
    if (!(await redis.set('it', id, 'EX', 60, 'NX'))) return 423;
    return run(undefined as never).finally(async () => {
      if (!(await redis.eval(UNLOCK, 1, 'it', id)) && checksRelease) await fail();
    });
  };
  const clients = [1, 10].map(
    (amount) => () => around(() => using((lock) => work({ redis, amount, lock })), { redis, amount }),
  );
  try {
    const { summary } = await explore({
      clients,
      faults: ['lost lock'],
      sharesMemory: false,
      stopAfterSweep: true,
      ...options,
    });
    return warn.mock.lastCall ? `warns: ${warn.mock.lastCall[0]}` : `passes: ${summary}`;
  } catch (error) {
    if (error instanceof NoVerdict) return `no verdict: ${error.message}`;
    if (error instanceof RaceFound) return `found: ${error.message}`;
    throw error;
  }
}

async function checkRow([, expected, create]: Row): Promise<void> {
  const [kind, detail] = expected.split(/: (.*)/) as [string, string];
  const verdict = await findVerdict(await create(true));
  expect(verdict).toMatch(
    kind === 'ignored' ? /^passes: .*; ignored / : new RegExp(`^${kind.replace('always ', '')}: `),
  );
  expect(verdict).toContain(detail);
  vi.restoreAllMocks();
  expect(await findVerdict(await create(false))).toMatch(
    kind === 'always no verdict' ? /^no verdict: / : /^passes: /,
  );
}

it.for([...SOCKETS, ...TIMERS, ...KEYS, ...FAILURES, ...DIFFERENCES])('no bug hides behind %s', checkRow);

const mailer = { send: async (_: number) => {} };

it.each<readonly [string, Section]>([
  ['a TTL', { work: ({ redis, amount }) => redis.set('plan', 'paid', 'EX', 60 * amount) }],
  ['messages', { work: report(false, (value, redis) => redis.publish('total', String(value))) }],
  ['calls', { steps: { mailer }, work: report(false, (value) => mailer.send(value)) }],
])("doesn't list %s as ignored if a serial execution has the same", async (_, section) => {
  expect(await findVerdict(section)).toMatch(/^passes: [^;]*$/);
});

it("doesn't list a timer that unrelated code starts while `setup` runs", async () => {
  const setup = AsyncResource.bind(() => void setTimeout(() => {}, 10_000));
  expect(await findVerdict({ setup, work: (call) => add(false, call) })).toMatch(/^passes: [^;]*$/);
});

describe.runIf(hasPostgres)('with a database', () => {
  it.for(DATABASES)('no bug hides behind %s', checkRow);

  const DRIVERS: Readonly<Record<string, () => { readonly query: Query; end(): Promise<unknown> }>> = {
    'a pg pool': () => {
      const pool = new pg.Pool(address);
      return { query: (sql) => pool.query(sql), end: () => pool.end() };
    },
    'a pg client': () => {
      const client = new pg.Client(address);
      const connected = client.connect();
      return { query: (sql) => connected.then(() => client.query(sql)), end: () => client.end() };
    },
    ...Object.fromEntries(
      [1, 10].map((max) => [
        `postgres.js with up to ${max} connections`,
        () => {
          const sql = postgres({ ...address, max });
          return { query: (text: string) => sql.unsafe(text), end: () => sql.end() };
        },
      ]),
    ),
  };

  it.each(Object.entries(DRIVERS))(
    '%s causes no warning, whether or not each call connects',
    async (_, open) => {
      const { setup } = await openDatabase();
      const shared = open();
      onTestFinished(async () => void (await shared.end()));
      await shared.query('SELECT 1');
      expect(await findVerdict({ setup, work: ({ amount }) => addInSql(false, shared.query, amount) })).toBe(
        'passes: survived the loss of it at its only step',
      );
      const work: Section['work'] = async ({ amount }) => {
        const own = open();
        await addInSql(false, own.query, amount).finally(own.end);
      };
      expect(await findVerdict({ setup, work, usesSockets: true })).toMatch(/^passes: [^;]*$/);
    },
  );

  it.each([[[]], [['lost lock']]] as const)(
    "doesn't list the handshakes of postgres.js as ignored, with the faults %j",
    async (faults) => {
      const { setup } = await openDatabase();
      const sql = postgres(address);
      onTestFinished(() => sql.end());
      const work: Section['work'] = ({ amount }) =>
        sql.begin((tx) => addInSql(false, (text) => tx.unsafe(text), amount));
      expect(await findVerdict({ setup, work, faults, usesSockets: true })).toMatch(/^passes: [^;]*$/);
    },
  );

  it('finds the bug in the order of IDs with an assertion', async () => {
    const { query, setup } = await openDatabase();
    const work: Section['work'] = async ({ amount }) => {
      const balance = await query(`UPDATE wallet SET balance = balance + ${amount} RETURNING balance`);
      await query(`INSERT INTO entry (value) VALUES (${balance})`);
    };
    const isNewestRight = async () => (await query('SELECT value FROM entry ORDER BY id DESC')) === '11';
    expect(await findVerdict({ setup, work, finally: isNewestRight })).toMatch(/^found: /);
  });
});
