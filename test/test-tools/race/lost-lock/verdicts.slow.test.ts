/** A failure that does no harm isn't a race, but no excuse hides damage. */

import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Redis } from 'ioredis';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { type ExploreOptions, explore } from '../../../../src/race.ts';
import { type Lock, Redlock } from '../../../../src/redlock.ts';
import { openPglite } from '../../../support/pglite.ts';
import { hasPostgres } from '../../../support/race/postgres.ts';
import { messageOf } from '../../../support/race/reserve.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';
import { connect, count, openPool } from './clients.ts';

type Using = (work: (lock: Lock) => Promise<unknown>) => Promise<unknown>;
type Handler = (request: { redis: Redis; using: Using; id: number }) => Promise<unknown>;

interface Database {
  query(sql: string): Promise<{ readonly rows: readonly unknown[] }>;
  transaction(work: (tx: Pick<Database, 'query'>) => Promise<unknown>): Promise<unknown>;
}

const db = await openPglite();
afterAll(() => db.close());
await db.exec('CREATE TABLE seats (id INT PRIMARY KEY); CREATE TABLE "AuditLog" (caller INT)');

/** Two requests, which don't wait for the lock, and answer any error with a 500. */
function prepare(handle: Handler, options?: Partial<ExploreOptions>): ExploreOptions {
  const redis = connect();
  const locks = new Redlock([redis]);
  const using: Using = (work) => locks.using('it', { waitMs: 0 }, work);
  const clients = [1, 10].map((id) => () => handle({ redis, using, id }).catch(() => ({ status: 500 })));
  return { clients, faults: ['lost lock'], sharesMemory: false, ...options };
}

const reportOf = (...args: Parameters<typeof prepare>) => messageOf(explore(prepare(...args)));
const fail = () => Promise.reject(new Error('conflict'));

it('has no verdict if the callers query a database, but change nothing except their lock', async () => {
  const look: Handler = ({ using }) => using(async () => (await db.query('SELECT * FROM seats')).rows);
  expect(await noVerdictOf(prepare(look))).toContain('no caller changed anything');
});

describe('a failed call', () => {
  const bookSeat =
    (pay: () => unknown, sql: Database = db): Handler =>
    ({ using }) =>
      using(async () => {
        if ((await sql.query('SELECT * FROM seats')).rows.length > 0) return 'taken';
        await sql.transaction(async (tx) => {
          await pay();
          await tx.query('INSERT INTO seats VALUES (1)');
        });
        return 'booked';
      });
  const setup = () => db.exec('DELETE FROM seats');

  it.runIf(hasPostgres)('passes if it was locked out, or has rolled back after a loss', async () => {
    const pool = await openPool();
    await pool.exec('CREATE TABLE seats (id INT PRIMARY KEY)');
    const options = prepare(
      bookSeat(() => {}, pool),
      { setup: () => pool.exec('DELETE FROM seats') },
    );
    expect((await explore(options)).summary).toBe('all orders');
  });

  it("fails if its rollback can't undo a payment", async () => {
    const payments = { charge: async () => 'paid' };
    expect(
      await reportOf(
        bookSeat(() => payments.charge()),
        { setup, steps: { payments } },
      ),
    ).toContain('payments.charge() runs twice');
  });

  it('has no verdict if it has repeated a synchronous call', async () => {
    const payments = { charge: vi.fn() };
    const pay: Handler = ({ redis, using }) =>
      using(async () => {
        if (await redis.get('paid')) return;
        payments.charge();
        if (!(await redis.setnx('paid', 1))) await fail();
      });
    expect(await noVerdictOf(prepare(pay, { steps: { payments } }))).toContain(
      'a lost lock can repeat payments.charge',
    );
  });

  it('fails if it has done its work without losing its lock', async () => {
    const debit: Handler = ({ redis, using, id }) =>
      using(async () => {
        const old = Number(await redis.get('debited'));
        if ((await redis.incrby('debited', id)) !== old + id) await fail();
      });
    const report = await reportOf(debit);
    expect(report).toMatch(/^Race condition: /);
    expect(report).not.toContain('ignore:');
  });

  it('has no verdict if nobody has done the work', async () => {
    const handle: Handler = ({ redis, using }) =>
      using(async () => {
        await redis.incr('inside');
        const isAlone = (await redis.get('inside')) === '1';
        await redis.decr('inside');
        await (isAlone ? redis.incr('total') : fail());
      });
    expect(await noVerdictOf(prepare(handle, { setup: (redis) => redis.set('inside', 0) }))).toMatch(
      /nobody did the work after a lost lock.*result\?\.status === 500/s,
    );
  });

  it("isn't excused if its caller takes no lock, and is named by its error's code", async () => {
    const { clients, ...options } = prepare(({ redis, using }) =>
      using(() => redis.incr('total').then(() => redis.incr('total'))),
    );
    const read = async (redis: Redis) => {
      if ((await redis.get('total')) === '1') throw Object.assign(new Error('odd total 1'), { code: 'ODD' });
    };
    expect(await noVerdictOf({ ...options, clients: [clients[0]!, read] })).toContain(
      "refused: (result) => result?.code === 'ODD'",
    );
  });
});

describe('a report', () => {
  it('shows a wrong result if the data is right', async () => {
    const issue: Handler = ({ redis, using }) =>
      using(() => redis.incr('tickets').then(() => redis.get('tickets')));
    expect(await reportOf(issue)).toContain('Only the results differ');
  });

  it('prefers damaged data to a wrong result, and lists each write without the lock', async () => {
    const handle: Handler = ({ redis, using }) =>
      using(async () => {
        const before = await redis.get('total');
        await count(redis);
        await redis.set('done', 1);
        return before;
      });
    const report = await reportOf(handle);
    expect(report).not.toContain('Only the results differ');
    expect(report).toMatch(/Without the lock, .*SET total 1\nWithout the lock, .*SET done 1\n/);
  });

  it("doesn't wait for all serial orders of a Promise.all", async () => {
    const prices = { get: async (id: number) => id };
    const handle: Handler = ({ redis, using }) =>
      using(() => Promise.all([1, 2, 3, 4, 5].map((id) => prices.get(id))).then(() => count(redis)));
    const found = await explore(prepare(handle, { steps: { prices } })).catch((error) => error);
    expect(found.message).toMatch(/^Race condition: total is 1/);
    expect(found.tried).toBeLessThan(100);
  });
});

describe('ignore', () => {
  it.each<readonly [string, Handler, string]>([
    [
      'rate:*',
      ({ redis, id }) => redis.multi().incr(`rate:${id}`).expire(`rate:${id}`, 60).exec(),
      'the keys rate:1, rate:10',
    ],
    ['AuditLog', ({ id }) => db.query('INSERT INTO "AuditLog" VALUES ($1)', [id]), 'the table AuditLog'],
  ])('is suggested for %s, which a pass then lists', async (pattern, record, listed) => {
    const handlerOf =
      (work: typeof count): Handler =>
      (request) =>
        record(request).then(() => request.using(() => work(request.redis)));
    const atomic = handlerOf(async (redis) => void (await redis.incr('total')));
    expect(await reportOf(atomic)).toContain(`ignore: ['${pattern}'],`);
    expect((await explore(prepare(atomic, { ignore: [pattern] }))).summary).toBe(
      `all orders; ignored ${listed}`,
    );
    const report = await reportOf(handlerOf(count), { ignore: [pattern] });
    expect(report).toMatch(/^Race condition: total is 1/);
    expect(report).not.toContain('ignore:');
  });

  it('is suggested for jobs that are numbered in another order than their commits', async () => {
    const handle: Handler = ({ redis, using, id }) =>
      using(() => redis.incr('total').finally(() => redis.rpush('mails', id)));
    expect(await reportOf(handle)).toContain("ignore: ['mails'],");
  });

  it("isn't suggested for a value that a stale caller has overwritten", async () => {
    const handle: Handler = ({ redis, using, id }) =>
      using(() => redis.set('left', id).finally(() => redis.set('right', id)));
    const report = await reportOf(handle);
    expect(report).toMatch(/^Race condition: (left|right) is /);
    expect(report).not.toContain('ignore:');
  });

  it('is suggested for the counter of a hand-written fence', async () => {
    const script = "return redis.call('GET', 'epoch') == ARGV[1] and redis.call('INCRBY', 'total', ARGV[2])";
    const handle: Handler = ({ redis, using, id }) =>
      using(async () => (await redis.eval(script, 0, await redis.incr('epoch'), id)) ?? fail());
    expect(await reportOf(handle)).toContain("ignore: ['epoch'],");
  });

  it('must be an array of strings', async () => {
    await expect(explore({ clients: [count], ignore: 'rate:*' as never })).rejects.toThrow(
      'ignore must be an array',
    );
  });
});

describe('an HTTP request', () => {
  const [savedFetch, savedRequest] = [fetch, http.request];
  const post = (url: string, send = fetch) =>
    send(url, { method: 'POST' }).then((response) => response.text());

  async function startProvider(): Promise<string> {
    const server = http.createServer((_, response) => response.end()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    onTestFinished(() => server.close().closeAllConnections());
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}/charges?key=secret`;
  }

  it.each<readonly [string, (url: string) => Promise<unknown>, string]>([
    ['fetch', (url) => post(url), 'fetch'],
    [
      'a saved http.request',
      (url) => once(savedRequest(url, { method: 'POST' }, (reply) => reply.resume()).end(), 'close'),
      'payments',
    ],
    ['a saved fetch', (url) => post(url, savedFetch), 'payments'],
    [
      'node:http',
      (url) => once(http.request(url, { method: 'POST' }, (reply) => reply.resume()).end(), 'close'),
      'payments',
    ],
  ])('through %s is a warning under a lock, whose advice finds a second charge', async (_, send, target) => {
    const url = await startProvider();
    const payments = { charge: async () => void (await send(url)) };
    const pay: Handler = ({ redis, using }) =>
      using(async () => {
        if (!(await redis.get('paid'))) await payments.charge().then(() => redis.set('paid', 1));
      });
    expect(await noVerdictOf(prepare(pay))).toMatch(
      new RegExp(`POST \\S+/charges under its lock.*steps: \\{ ${target} }`),
    );
    expect(await reportOf(pay, { steps: target === 'fetch' ? { fetch } : { payments } })).toMatch(
      /^Race condition: .* runs twice/,
    );
  });

  it('passes outside the lock', async () => {
    const url = await startProvider();
    const handle: Handler = ({ redis, using }) => using(() => redis.incr('total')).then(() => post(url));
    // A holder that fails after a loss never sends its request.
    expect((await explore(prepare(handle))).summary).toMatch(
      /^all orders; ignored the calls of POST \S+\/charges$/,
    );
  });
});
