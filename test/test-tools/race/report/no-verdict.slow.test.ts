/** Each thing that `explore` can't judge fails the test, and the line that the message names makes a correct program pass. */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, get } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { PGlite } from '@electric-sql/pglite';
import type { Redis } from 'ioredis';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { type ExploreOptions, explore, NoVerdict, type NoVerdictCause } from '../../../../src/race.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

type Call = (redis: Redis) => unknown;

const directory = createTemporaryDirectory();
const twice = (call: Call): ExploreOptions => ({ clients: [call, call], sharesMemory: false });
const count = async (redis: Redis) => void (await redis.incr('n'));
const unlessDone = (effect: Call) =>
  twice(async (redis) => {
    if (await redis.exists('done')) return;
    await effect(redis);
    await redis.set('done', 1);
  });
const unlessLocked = (refuse: () => unknown) =>
  twice(async (redis) => {
    if (!(await redis.set('lock', 1, 'NX'))) return refuse();
    await count(redis);
    await redis.del('lock');
    return true;
  });
const fillCache = (key: string) =>
  twice(async (redis) => {
    const version = await redis.incr('version');
    await redis.set(key, 1, 'EX', 60);
    if (Number(await redis.get('version')) !== version) await redis.del(key);
  });
const LOST_LOCK = { faults: ['lost lock'], stopAfterSweep: true } as const;
const ASSERTION = { finally: async (redis: Redis) => (await redis.dbsize()) > 0 };

const SERVER_SOURCE = `const server = require('http').createServer((_, response) => response.end('7'));
server.listen(0, '127.0.0.1', () => console.log(server.address().port));`;
const service = spawn(process.execPath, ['-e', SERVER_SOURCE]);
const serviceUrl = `http://127.0.0.1:${Number(await once(service.stdout, 'data'))}/`;
afterAll(() => void service.kill());

interface Case {
  readonly cause: NoVerdictCause;
  readonly options: ExploreOptions;
  /** What the message must contain. If `change` is missing, this is also the option that settles the test. */
  readonly line: string;
  readonly change?: Partial<ExploreOptions>;
}

async function expectLineToSettle({ cause, options, line, change }: Case): Promise<void> {
  const error = await explore(options).catch((thrown) => thrown);
  expect(error, error.message ?? error.summary).toBeInstanceOf(NoVerdict);
  expect(error.causes, error.message).toEqual([cause]);
  expect(error.message).toMatch(/^Can't judge: /);
  expect(error.message).toContain(line);
  if (cause === 'possible race')
    expect(error.message.split(line)[0]).toMatch(/\n1 .*no-verdict.slow.test.ts:\d+\n/);
  const settled = await explore({ ...options, ...(change ?? new Function(`return { ${line} }`)()) });
  expect(settled.isConclusive, settled.summary).toBe(!line.startsWith('unchecked'));
}

const logger = { info() {} };
const origin = { getPage: async () => 'html' };
const metrics = { getGauge: async (_uptime: number) => {} };
const failing = async (redis: Redis) => count(redis).then(() => Promise.reject(new Error('wrong password')));
const httpClient = {
  read: () => new Promise((resolve) => get(serviceUrl, (response) => response.resume().on('end', resolve))),
};
let uptime = 0;

const CASES: Readonly<Record<string, Case>> = {
  'a call that returns null': {
    cause: 'possible race',
    options: unlessLocked(() => null),
    line: 'refused: (result) => result === null',
  },
  'a call that returns false': {
    cause: 'possible race',
    options: unlessLocked(() => false),
    line: 'refused: (result) => result === false',
  },
  'a call that throws': {
    cause: 'possible race',
    options: unlessLocked(() => Promise.reject(Object.assign(new Error('busy'), { code: 'BUSY' }))),
    line: "refused: (result) => result?.code === 'BUSY'",
  },
  'a call that throws a string': {
    cause: 'possible race',
    options: unlessLocked(() => Promise.reject('busy')),
    line: "refused: (result) => result === 'busy'",
  },
  'a call that throws an error with a random ID in its message': {
    cause: 'possible race',
    options: unlessLocked(() => Promise.reject(new Error(`busy, request ${randomUUID()}`))),
    line: "refused: (result) => result?.message?.startsWith('busy, request ')",
  },
  'a call that throws an error with a timestamp in its message': {
    cause: 'possible race',
    options: unlessLocked(() => Promise.reject(new Error(`busy at ${Date.now()}`))),
    line: "refused: (result) => result?.message?.startsWith('busy at ')",
  },
  'a call that throws an error with a date in its message': {
    cause: 'possible race',
    options: unlessLocked(() => Promise.reject(new Error(`busy at ${new Date().toISOString()}`))),
    line: "refused: (result) => result?.message?.startsWith('busy at ')",
  },
  'a missing key with a TTL': {
    cause: 'possible race',
    options: fillCache('price'),
    line: "cacheKeys: ['price']",
  },
  "a missing key whose name isn't ASCII": {
    cause: 'possible race',
    options: fillCache('price:café'),
    line: "cacheKeys: ['price:café']",
  },
  'a repeated synchronous call': {
    cause: 'possible race',
    options: { ...unlessDone(() => logger.info()), steps: { logger } },
    line: 'take `logger` out of `steps`',
    change: { steps: [] },
  },
  'a synchronous call that a lost lock repeats': {
    cause: 'possible race',
    options: {
      ...twice((redis) =>
        new Redlock([redis]).using('job', async () => {
          if (await redis.exists('done')) return;
          logger.info();
          if (!(await redis.setnx('done', 1))) throw new Error('too late');
        }),
      ),
      ...LOST_LOCK,
      refused: (error) => error instanceof Error,
      steps: { logger },
    },
    line: 'take `logger` out of `steps`',
    change: { steps: [] },
  },
  'a repeated call that is named like a read': {
    cause: 'possible race',
    options: { ...unlessDone(() => origin.getPage()), steps: { origin } },
    line: "mayRepeat: ['origin.getPage']",
  },
  'a repeated message': {
    cause: 'possible race',
    options: unlessDone((redis) => redis.publish('news', 'x')),
    line: '`finally`',
    change: ASSERTION,
  },
  'a repeated request': {
    cause: 'possible race',
    options: unlessDone(async () => (await fetch(serviceUrl, { method: 'POST' })).text()),
    line: "mayRepeat: ['POST 127.0.0.1:*/']",
  },
  "a timer's effect": {
    cause: 'possible race',
    options: twice(async (redis) => {
      const seen = Number(await redis.get('n'));
      setTimeout(() => redis.set('n', seen + 1), 10);
    }),
    line: '`finally`',
    change: { finally: async (redis) => Number(await redis.get('n')) <= 2 },
  },
  'ZADD now now': {
    cause: 'possible race',
    options: twice(async (redis) => void (await redis.zadd('hits', Date.now(), Date.now()))),
    line: '`finally`',
    change: ASSERTION,
  },
  'an unstable value': {
    cause: 'uncomparable value',
    options: { ...twice((redis) => metrics.getGauge(uptime++).then(() => count(redis))), steps: { metrics } },
    line: '`finally`',
    change: ASSERTION,
  },
  'a test in which no lock is lost': {
    cause: 'untested fault',
    options: { ...twice(count), ...LOST_LOCK },
    line: "remove `'lost lock'` from `faults`",
    change: { faults: [] },
  },
  'an expiry that the default check accepts': {
    cause: 'untested fault',
    options: {
      ...twice(async (redis) => void ((await redis.set('sent', 1, 'EX', 60, 'NX')) && (await count(redis)))),
      faults: ['expiry'],
    },
    line: '`finally`',
    change: ASSERTION,
  },
  'a caller that always throws': {
    cause: 'unreached code',
    options: { ...twice(failing), ...ASSERTION },
    line: 'return the failure as an ordinary result',
    change: twice((redis) => failing(redis).catch((error) => error.message)),
  },
  'a socket, with `steps`': {
    cause: 'other I/O',
    options: twice((redis) => httpClient.read().then(() => count(redis))),
    line: 'to `steps`',
    change: { steps: { httpClient } },
  },
  'a file': {
    cause: 'other I/O',
    options: twice((redis) => {
      writeFileSync(join(directory, 'upload'), '1');
      return redis.incrby('n', readFileSync(join(directory, 'upload'), 'utf8'));
    }),
    line: "unchecked: ['other I/O']",
  },
  'a pending timer': {
    cause: 'pending timers',
    options: { ...twice(count), setup: () => setInterval(() => {}, 1_000) },
    line: "unchecked: ['pending timers']",
  },
};

it.each(Object.entries(CASES))('has no verdict on %s, until the test has the line that it names', (_, each) =>
  expectLineToSettle(each),
);

it('fails in the same way if it replays the schedule', async () => {
  const options = unlessLocked(() => null);
  const { schedule, message } = await explore(options).catch((error) => error);
  expect(await noVerdictOf({ ...options, schedule })).toContain(message.split('\n')[0]);
});

it('only leaves out the parts in `unchecked`, and names them without a warning', async () => {
  const warn = vi.spyOn(console, 'warn');
  onTestFinished(() => warn.mockRestore());
  const both = { ...CASES['a pending timer']!.options, ...CASES['a file']!.options };
  expect(await noVerdictOf({ ...both, unchecked: ['other I/O'] })).toContain(
    "`unchecked: ['other I/O', 'pending timers']`",
  );
  const unchecked = ['other I/O', 'pending timers'] as const;
  expect((await explore({ ...both, unchecked })).summary).toMatch(
    /^left other I\/O unchecked: .* left pending timers/,
  );
  expect(warn).not.toHaveBeenCalled();
  await noVerdictOf({ ...unlessLocked(() => null), unchecked });
  await expect(explore({ ...both, unchecked: ['files' as never] })).rejects.toThrow(
    /^unchecked must be an array of 'other I\/O', /,
  );
});

describe('on PGlite', () => {
  const db = new PGlite();
  afterAll(() => db.close());
  const setup = () =>
    db.exec('CREATE TABLE IF NOT EXISTS sums (n int); DELETE FROM sums; INSERT INTO sums VALUES (0)');
  const add = () => db.transaction(async (tx) => void (await tx.query('UPDATE sums SET n = n + 1')));

  it('has no verdict on transactions that wait for each other', async () => {
    await setup();
    await expectLineToSettle({
      cause: 'one database connection',
      options: { ...twice(add), setup },
      line: "unchecked: ['one database connection']",
    });
  });

  it('passes transactions that Redis keeps apart', async () => {
    const addOnce = async (redis: Redis) => void ((await redis.setnx('seat', 1)) && (await add()));
    expect(await explore({ ...twice(addOnce), setup })).toMatchObject({ isComplete: true });
  });

  it('has no verdict on a table that is too large to compare', async () => {
    await db.exec('CREATE TABLE events AS SELECT generate_series(1, 2001) AS n');
    const update = async () => void (await db.query('UPDATE sums SET n = n + 1'));
    await expectLineToSettle({
      cause: 'uncompared rows',
      options: { ...twice(update), setup },
      line: "unchecked: ['uncompared rows']",
    });
  });
});

describe('fetch', () => {
  const post = async () => void (await (await fetch(serviceUrl, { method: 'POST' })).text());

  it('passes if each caller reads from another process', async () => {
    const add = async (redis: Redis) => redis.incrby('n', await (await fetch(serviceUrl)).text());
    expect(await explore(twice(add))).toMatchObject({ isComplete: true });
  });

  it('is a race if it is listed in `steps` and repeated', async () => {
    await expect(explore({ ...unlessDone(post), steps: { fetch } })).rejects.toThrow(
      /^Race condition: fetch POST \S+ runs twice/,
    );
  });

  it('is a step if `setup` replaces it with a mock', async () => {
    onTestFinished(() => void vi.unstubAllGlobals());
    const setup = () => vi.stubGlobal('fetch', async () => new Response('paid'));
    expect(await noVerdictOf({ ...unlessDone(post), setup })).toMatch(
      /^Can't judge: fetch POST \S+ runs twice/,
    );
  });

  it('is no step in a test with faults', async () => {
    const charge = (redis: Redis) => post().then(() => count(redis));
    expect(await noVerdictOf({ ...twice(charge), faults: ['crash'] })).toContain(
      'the callers talked to 127.0.0.1',
    );
  });

  it("is no step if it calls the application under test, so that its handler's commands are", async () => {
    let client: Redis;
    const server = createServer(async (_, response) => {
      await client.set('n', Number(await client.get('n')) + 1);
      response.end();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close().closeAllConnections());
    const visit = async () =>
      (await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`)).status;
    const setup = (redis: Redis) => void (client = redis);
    await expect(explore({ ...twice(visit), setup })).rejects.toMatchObject({
      name: 'RaceFound',
      schedule: 'abba',
    });
  });
});

it.each([false, true])(
  'passes a caller that keeps a lock of 60 s (one Redlock for all: %s)',
  async (isShared) => {
    let shared: Redlock | undefined;
    const claim = async (redis: Redis) => {
      const lock = await (shared ?? new Redlock([redis])).tryAcquire('report', { ttlMs: 60_000 });
      if (lock !== undefined) await count(redis);
    };
    const setup = (redis: Redis) => void (shared ??= isShared ? new Redlock([redis]) : undefined);
    const isCountedOnce = async (redis: Redis) => (await redis.get('n')) === '1';
    expect(await explore({ ...twice(claim), setup, finally: isCountedOnce })).toMatchObject({
      isComplete: true,
    });
  },
);

it("shows a key whose name isn't ASCII as it was written", async () => {
  expect(await noVerdictOf(fillCache('price:café'))).toMatch(/^Can't judge: price:café is missing/);
});
