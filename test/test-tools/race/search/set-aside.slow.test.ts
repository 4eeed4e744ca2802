/** Ordinary code that could hide a race. The explorer must find it, or fail without a verdict. */
import { execFile } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import type { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type ExploreOptions, explore, type RaceFound } from '../../../../src/race.ts';
import { messageOf } from '../../../support/race/reserve.ts';
import { runInForm, SLEEPS, type Sleep, sleep } from '../../../support/race/rewrites.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';
import type { Services } from '../applications/application.ts';
import { TIMING } from '../applications/timing.ts';

const [savedSetTimeout, savedSetInterval, savedClearTimeout] = [setTimeout, setInterval, clearTimeout];
const increment = (redis: Redis) => redis.incr('n');

async function expectReplayableRace(options: ExploreOptions, code: RegExp): Promise<void> {
  const found: RaceFound = await explore(options).catch((error) => error);
  expect(found.schedule, found.message).toMatch(code);
  const [headline] = found.message.split('\n');
  expect(await messageOf(explore({ ...options, schedule: found.schedule }))).toContain(headline);
}

describe('a lock that expires during a sleep', () => {
  const paying = (pause: Sleep): ExploreOptions => {
    const pay = async (redis: Redis) => {
      if (!(await redis.set('lock', 1, 'PX', 30, 'NX'))) return 423;
      if (await redis.get('paid')) return 'paid before';
      await pause(60);
      return redis.set('paid', 1);
    };
    return { clients: [pay, pay] };
  };

  it.each(['promisify(setTimeout)', 'setTimeout, required from timers'])('is found with %s', (name) =>
    expectReplayableRace(paying(SLEEPS[name]!), /^_/),
  );

  it('is found if a mock sleeps, with a promise or a callback', async () => {
    const gateway = {
      check: async (ms: number) => void (await sleep(ms)),
      verify: (ms: number, done: () => void) => void setTimeout(done, ms),
    };
    const withCallback: Sleep = (ms) => new Promise<void>((resolve) => gateway.verify(ms, resolve));
    for (const pause of [(ms: number) => gateway.check(ms), withCallback])
      await expectReplayableRace({ ...paying(pause), steps: { gateway } }, /^_/);
  });

  it('is found if the sleep is unrefed and has a timeout around it', async () => {
    const pause: Sleep = (ms) => Promise.race([SLEEPS['an unrefed timer']!(ms), sleep(5_000)]);
    await expectReplayableRace(paying(pause), /\+60/);
  });

  it('is found if the sleep is an unrefed timer of a saved function', async () => {
    const pause: Sleep = (ms) => new Promise((resolve) => savedSetTimeout(resolve, ms).unref());
    await expectReplayableRace(paying(pause), /^_/);
  });

  it('is found if a mock waits with an interval', async () => {
    const gateway = {
      check: (ms: number) =>
        new Promise<void>((resolve) => {
          const timer = setInterval(() => resolve(clearInterval(timer)), ms);
        }),
    };
    await expectReplayableRace({ ...paying((ms) => gateway.check(ms)), steps: { gateway } }, /^_/);
  });
});

it('lets an unrefed interval of a saved function renew a lock during a sleep', async () => {
  const work = async (redis: Redis) => {
    if (!(await redis.set('lock', 1, 'PX', 100, 'NX'))) return;
    const heartbeat = savedSetInterval(() => redis.pexpire('lock', 100), 80).unref();
    await SLEEPS['promisify(setTimeout)']!(150);
    clearInterval(heartbeat);
    return redis.exists('lock');
  };
  const peek = (redis: Redis) => redis.exists('lock');
  const exploration = explore({ clients: [work, peek], finally: (_, [isHeld]) => isHeld === 1 });
  expect(await exploration).toMatchObject({ isComplete: true });
});

it("doesn't fire a timer that is cleared by its ID, and reports that it ran in real time", async () => {
  const guarded = async (redis: Redis) => {
    const id = Number(savedSetTimeout(() => redis.set('timed out', 1), 20_000));
    await increment(redis);
    savedClearTimeout(id);
  };
  const isClean = async (redis: Redis) => !(await redis.exists('timed out'));
  expect(await noVerdictOf({ clients: [guarded, increment], finally: isClean })).toContain(
    'converts a timer to a number',
  );
});

it("has no verdict if Node's timers lack a private field that the explorer uses", async () => {
  const timer = savedSetTimeout(() => {}, 0);
  const prototype = Object.getPrototypeOf(timer);
  Object.defineProperty(prototype, '_timerArgs', { configurable: true, get: () => undefined, set: () => {} });
  onTestFinished(() => void delete prototype._timerArgs);
  expect(await noVerdictOf({ clients: [increment, increment] })).toContain("doesn't recognise the timers");
});

it("has no verdict if a background caller's unrefed timer sleeps, and then sends a command", async () => {
  const flushLater = (redis: Redis) => void setTimeout(() => sleep(5).then(() => redis.del('n')), 20).unref();
  expect(await noVerdictOf({ clients: [increment, increment], background: [flushLater] })).toContain(
    'sends commands from an `unref`ed timer',
  );
});

it('replays an older code, in which a call of a mock that sleeps is one step', async () => {
  const mailer = { send: () => sleep(1) };
  const notify = async (redis: Redis) => {
    if (await redis.get('sent')) return;
    await mailer.send();
    await redis.set('sent', 1);
  };
  const exploration = explore({ steps: { mailer }, clients: [notify, notify], schedule: 'abbbaa' });
  expect(await messageOf(exploration)).toContain('mailer.send() runs twice');
});

it('fails for what it sets aside when it replays a single schedule, too', async () => {
  const lock = (redis: Redis) => increment(redis).then(() => () => redis.del('n'));
  expect(await noVerdictOf({ clients: [lock, lock], schedule: 'ab' })).toContain("which can't be compared");
});

it("doesn't fire a saved function's timer after it has been cleared", async () => {
  const guarded = async (redis: Redis) => {
    const timer = savedSetTimeout(() => redis.set('timed out', 1), 50);
    await increment(redis);
    clearTimeout(timer);
    await sleep(100);
  };
  const isClean = async (redis: Redis) => !(await redis.exists('timed out'));
  expect(await explore({ clients: [guarded, increment], finally: isClean })).toMatchObject({
    isComplete: true,
  });
});

it("doesn't fire a timeout while a server in this process delays its reply", async () => {
  const server = createServer((socket) =>
    socket.on('data', () => savedSetTimeout(() => socket.end('price'), 40)),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const ask = async (redis: Redis) => {
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
    socket.write('ask');
    const reply = await Promise.race([once(socket, 'data'), sleep(5_000)]);
    socket.destroy();
    return reply && increment(redis);
  };
  const exploration = explore({ clients: [ask, increment], finally: (_, results) => results.every(Boolean) });
  expect(await exploration).toMatchObject({ isComplete: true });
});

it("has no verdict if a timeout fires before a caller's child process has finished", async () => {
  const convert = async (redis: Redis) => {
    const child = execFile(process.execPath, ['-e', 'process.stdin.resume()']);
    await Promise.race([once(child, 'exit'), sleep(5_000)]);
    child.kill();
    return increment(redis);
  };
  expect(await noVerdictOf({ clients: [convert, increment], sharesMemory: false })).toContain(
    'while its child process was running',
  );
});

describe('a call that is named like a read', () => {
  const origin = { fetchPage: async () => 'html' };

  it('leaves no verdict if two callers make it where one would do', async () => {
    const get = async (redis: Redis) => {
      if (!(await redis.exists('page'))) await redis.set('page', await origin.fetchPage());
    };
    expect(await noVerdictOf({ steps: { origin }, clients: [get, get] })).toContain(
      'origin.fetchPage() runs twice, but if the calls run one at a time, it runs once',
    );
  });

  const withLock = (work: () => Promise<unknown>, isBusy: () => Promise<boolean>) => async (redis: Redis) => {
    await work();
    while (!(await redis.set('lock', 1, 'NX'))) if (await isBusy()) return 423;
    return redis.del('lock');
  };

  it('leaves no verdict if a caller repeats it when it retries', async () => {
    const get = withLock(
      () => origin.fetchPage(),
      () => sleep(10).then(() => origin.fetchPage().then(() => false)),
    );
    expect(await noVerdictOf({ steps: { origin }, clients: [get, get], sharesMemory: false })).toContain(
      'origin.fetchPage() runs 3 times, but if the calls run one at a time, it runs twice',
    );
  });

  it('may be made by a caller that is then refused, or that crashes', async () => {
    const get = withLock(
      () => origin.fetchPage(),
      async () => true,
    );
    const read = (redis: Redis) => origin.fetchPage().then(() => increment(redis));
    const exploration = { steps: { origin }, sharesMemory: false };
    expect(await explore({ ...exploration, clients: [get, get] })).toMatchObject({ isComplete: true });
    expect(await explore({ ...exploration, clients: [read, read], faults: ['crash'] })).toMatchObject({
      isComplete: true,
    });
  });

  it('leaves no verdict, but is no race, if its arguments change from run to run', async () => {
    const api = { getUser: async (_requestNumber: number) => 'ada' };
    let count = 0;
    const get = (redis: Redis) => api.getUser(count++).then(() => increment(redis));
    expect(await noVerdictOf({ steps: { api }, clients: [get, get] })).toContain(
      'the calls of api.getUser differed between two runs',
    );
  });
});

describe.each<[string, string, (id: unknown) => unknown]>([
  ['is synchronous, like a bare mock function', 'send', () => undefined],
  ['is synchronous and returns an object', 'save', () => ({ ok: true })],
  ['throws', 'send', async () => Promise.reject(new Error('timeout'))],
  ['is named like a read', 'fetchToken', async () => 'token'],
  ['is named `emit`', 'emit', () => true],
  ['is capitalised', 'Charge', async () => {}],
])('a call that %s', (_title, name, method) => {
  const api = { [name]: method, execute: () => {} };
  const call = async (argument: unknown) => void (await Promise.allSettled([api[name]?.(argument)]));
  const twice = (handle: (redis: Redis) => unknown) => ({
    steps: { api },
    clients: [handle, handle],
    sharesMemory: false,
  });

  it('leaves no verdict if it is duplicated, each time with a new request ID', async () => {
    const callOnce = (claim: (redis: Redis) => Promise<unknown>) =>
      twice(async (redis) => {
        if (await claim(redis)) await call(crypto.randomUUID()).then(() => redis.set('done', 1));
      });
    expect(await noVerdictOf(callOnce(async (redis) => !(await redis.exists('done'))))).toMatch(
      new RegExp(`api.${name}\\("<random.*runs (once|twice), but`),
    );
    expect(await explore(callOnce((redis) => redis.setnx('done', 1)))).toMatchObject({ isComplete: true });
  });

  it('leaves no verdict if it is skipped', async () => {
    const finishTask = async (redis: Redis) => {
      const isLast = await redis.exists('finished');
      await redis.incr('finished');
      if (isLast) await call('all done');
    };
    expect(await noVerdictOf(twice(finishTask))).toContain(`api.${name}("all done") never runs`);
  });

  it('leaves no verdict if it gets a stale argument', async () => {
    const report = async (redis: Redis) => call(await increment(redis).then(() => redis.get('n')));
    expect(await noVerdictOf(twice(report))).toMatch(/"1"\) never runs|"2"\) runs twice/);
  });
});

it('has no verdict on a synchronous call of a caller that then claims to have done nothing', async () => {
  const mailer = { send: () => {} };
  const notify = async (redis: Redis) => {
    if (await redis.exists('sent')) return 409;
    mailer.send();
    return (await redis.setnx('sent', 1)) ? 200 : 409;
  };
  expect(await noVerdictOf({ steps: { mailer }, clients: [notify, notify] })).toContain('send() runs twice');
});

it("doesn't let a failed call stand in for one that succeeds in a serial execution", async () => {
  let isOpen = false;
  const smtp = { send: async (_to: string) => isOpen };
  const notify = (to: string) => async (redis: Redis) => {
    isOpen = true;
    await increment(redis);
    await smtp.send(to);
    isOpen = false;
  };
  expect(await messageOf(explore({ steps: { smtp }, clients: [notify('ada'), notify('bob')] }))).toMatch(
    /^Race condition: smtp.send\("(ada|bob)"\) never runs/,
  );
});

it.each(['info', 'Info'])(
  'has no verdict if an argument of %s changes slowly, as the uptime does',
  async (name) => {
    const logger = { [name]: (_seconds: number) => (name === 'Info' ? Promise.resolve() : undefined) };
    let scheduleCount = 0;
    const visit = async (redis: Redis) => {
      await logger[name]?.(Math.floor(scheduleCount / 7));
      await increment(redis).then(() => increment(redis));
    };
    const setup = () => scheduleCount++;
    expect(await noVerdictOf({ steps: { logger }, setup, clients: [visit, visit] })).toContain(
      `the calls of logger.${name} differed`,
    );
  },
);

it("interleaves the commands of an emitter's listeners", async () => {
  const bus = Object.assign(new EventEmitter(), { close: () => {} });
  bus.on('visit', async (redis: Redis) => redis.set('n', Number(await redis.get('n')) + 1));
  const visit = (redis: Redis) => bus.emit('visit', redis);
  const isCounted = async (redis: Redis) => (await redis.get('n')) === '2';
  await expectReplayableRace({ steps: { bus }, clients: [visit, visit], finally: isCounted }, /^ab/);
});

describe('a capitalised name in `steps`', () => {
  class User {}
  let row = 0;
  const get = async () => row;
  const set = async (value: number) => void (row = value);
  const api = { User, Get: get, Set: set, Rows: { get, set } };
  const adding = (add: (redis: Redis) => Promise<unknown>): ExploreOptions => ({
    steps: { api },
    setup: () => set(0),
    clients: [add, add],
    finally: () => row === 2,
  });

  it.each([
    ['a method', async () => api.Set((await api.Get()) + 1)],
    ['a nested object', async () => api.Rows.set((await api.Rows.get()) + 1)],
  ])('is interleaved if it belongs to %s', (_title, add) => expectReplayableRace(adding(add), /^_/));

  it("isn't a step in an older replay code, and isn't replaced if it is a class", async () => {
    const options = adding(async (redis) => api.User === User && api.Set(await increment(redis)));
    expect(await explore({ ...options, schedule: 'ab' })).toMatchObject({ isComplete: true });
    expect(await messageOf(explore({ ...options, schedule: 'aa' }))).toContain('has already finished');
  });
});

it('has no verdict on a caller that polls in vain after the other one has finished', async () => {
  const wait = async (redis: Redis) => {
    if (await redis.get('result')) return 'done';
    await redis.del('signal');
    for (let attempt = 0; attempt < 4; attempt++, await sleep(10))
      if (await redis.getdel('signal')) return 'done';
    return 'timed out';
  };
  const finish = async (redis: Redis) => void (await redis.mset('result', 1, 'signal', 1));
  const options = { clients: [wait, finish], cacheKeys: ['signal'], sharesMemory: false };
  expect(await noVerdictOf(options)).toContain('times out after another one has finished');
});

it.each(['ioredis 6, imported', 'node-redis 6, imported'])(
  'finds a race that needs two replies in one packet, with %s',
  (library) => {
    const application = TIMING['a released lock is forgotten after the next holder has stored its own']!;
    const write = (redis: Redis) => application(false, { redis } as Services);
    return runInForm({ library }, write, async (options) => {
      expect(await messageOf(explore(options))).toContain('in one packet with the next reply');
    });
  },
);
