/** Wherever `tidelock/redlock` gives a reason or a warning, so does the drop-in, as a `cause` or a warning. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { InternalInstance } from '../../../src/client/internal-instance.ts';
import { walkCauseChain } from '../../../src/locks/redlock/failure/cause-chain.ts';
import DropIn, { type ExecutionError, type Settings } from '../../../src/node-redlock.ts';
import { Redlock } from '../../../src/redlock.ts';
import { dropInFixture } from '../../support/redlock/drop-in.ts';
import { advanceTime } from '../../support/redlock/quorum.ts';

type Fixture = ReturnType<typeof dropInFixture>;
type Wrap = (instance: InternalInstance) => InternalInstance;

/** The calls that both APIs have. `key` is where the API stores the lock `a`. */
interface Api {
  readonly key: string;
  using(work: () => unknown): Promise<unknown>;
  /** Acquires the lock, and extends it after `work`. */
  extend(work: () => unknown): Promise<unknown>;
  waitForever(): Promise<unknown>;
}

const TTL_MS = 5_000;

const APIS = {
  'tidelock/redlock': ({ nodes, trueClock }: Fixture, settings: object, wrap: Wrap): Api => {
    const locks = new Redlock(
      nodes.map(({ instance }) => wrap(instance)),
      { clock: trueClock, ...settings },
    );
    return {
      key: 'lock:{a}',
      using: (work) => locks.using('a', { ttlMs: TTL_MS, waitMs: 500 }, work),
      extend: async (work) => {
        const lock = await locks.acquire('a', TTL_MS);
        await work();
        await lock.extend();
      },
      waitForever: () => locks.acquire('a', { waitMs: Number.POSITIVE_INFINITY }),
    };
  },
  'the drop-in': ({ pod }: Fixture, settings: object, wrap: Wrap): Api => {
    const redlock = pod({ retryCount: 2, ...settings }, wrap);
    return {
      key: 'a',
      using: (work) => redlock.using(['a'], TTL_MS, async () => work()),
      extend: async (work) => {
        const lock = await redlock.acquire(['a'], TTL_MS);
        await work();
        await lock.extend(TTL_MS);
      },
      waitForever: () => redlock.acquire(['a'], TTL_MS, { retryCount: -1 }),
    };
  },
};

type Run = (api: Api, fixture: Fixture) => Promise<unknown>;

interface Case {
  readonly explanation: RegExp;
  readonly run?: Run;
  readonly settings?: object;
  readonly wrap?: Wrap;
}

const nothing = () => {};
const failWith =
  (message: string): Wrap =>
  (instance) => ({ ...instance, evaluate: () => Promise.reject(new Error(message)) });
const silent: Wrap = (instance) => ({ ...instance, evaluate: () => new Promise(nothing) });
const reconnecting: Wrap = (instance) => ({
  ...silent(instance),
  isReconnecting: () => true,
  connectionError: () => Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET' }),
});
const waitForever: Run = (api) => api.waitForever();
const afterCommand =
  (...command: [string, ...string[]]): Run =>
  async (api, { everywhere }) => {
    everywhere(...command);
    await api.using(nothing);
  };

const CASES: Readonly<Record<string, Case>> = {
  'another holder': {
    explanation: /is taken by another client/,
    run: (api, { everywhere }) => everywhere('SET', api.key, 'other', 'PX', '60000') && api.using(nothing),
  },
  'a key of another type': {
    explanation: /WRONGTYPE/,
    run: (api, { everywhere }) => everywhere('LPUSH', api.key, 'x') && api.using(nothing),
  },
  'a refused connection': { explanation: /ECONNREFUSED/, wrap: failWith('connect ECONNREFUSED') },
  'a wrong password': {
    explanation: /WRONGPASS/,
    wrap: failWith('WRONGPASS invalid username-password pair'),
  },
  'a replica': {
    explanation: /connected to a replica/,
    wrap: failWith("READONLY You can't write against a read only replica."),
  },
  'full memory': { explanation: /OOM/, run: afterCommand('CONFIG', 'SET', 'maxmemory', '1') },
  'an evicted record': {
    explanation: /evicted its lock data.*maxmemory-policy/,
    run: async (api, { everywhere }) => {
      everywhere('SET', 'cached', 'x');
      everywhere('CONFIG', 'SET', 'maxmemory', '1', 'maxmemory-policy', 'allkeys-lru');
      everywhere('CONFIG', 'SET', 'maxmemory', '1gb');
      await api.using(nothing);
    },
  },
  'a new server': { explanation: /has no lock data/, wrap: ({ isEngine: _, ...instance }) => instance },
  'a mock': {
    explanation: /ioredis-mock/,
    wrap: failWith("UNSUPPORTED locks need Lua scripts that ioredis-mock can't run"),
    run: waitForever,
  },
  'a server that never answers': { explanation: /no answer within|doesn't answer/, wrap: silent },
  'a client that never connects': { explanation: /requires a password or TLS/, wrap: reconnecting },
  'a long wait for a silent server': {
    explanation: /Lock calls are paused.*doesn't answer/,
    wrap: silent,
    run: waitForever,
  },
  'a long wait for a connection': {
    explanation: /Lock calls are paused.*ECONNRESET/,
    wrap: reconnecting,
    run: waitForever,
  },
  'a long wait for a server that fails': {
    explanation: /Lock calls are paused.*LOADING/,
    wrap: failWith('LOADING'),
    run: waitForever,
  },
  'a long grace period': {
    explanation: /grace period/,
    settings: { maxTtlMs: 55_000 },
    run: async (api, { node }) => {
      await api.using(nothing);
      node.restartEmpty();
      node.reconnect();
      await api.using(nothing);
    },
  },
  'a lock that expires in the callback': {
    explanation: /has expired \(its TTL was 5000 ms\)/,
    run: (api, { node, sleep }) =>
      api.using(() => {
        node.linkBehaviour = (script) => (script === 'extend' ? { fault: 'refused' } : {});
        return sleep(TTL_MS + 500);
      }),
  },
  'a lock that is removed in a long callback': {
    explanation: /is no longer held in Redis/,
    run: (api, { everywhere, sleep }) => api.using(() => everywhere('DEL', api.key) && sleep(TTL_MS)),
  },
  'a later holder': {
    explanation: /another client acquired it/,
    wrap: (instance) => ({ ...instance, showsResends: () => true }),
    run: (api, { everywhere }) => api.using(() => everywhere('SET', api.key, `rival@|${2 ** 52}`)),
  },
  'an extension that comes too late': {
    explanation: /has expired/,
    run: (api, { sleep }) => api.extend(() => sleep(TTL_MS)),
  },
  'an extension of a removed lock': {
    explanation: /is no longer held in Redis/,
    run: (api, { everywhere }) => api.extend(() => everywhere('DEL', api.key)),
  },
  'a misspelt setting': { explanation: /did you mean 'maxTtlMs'/, settings: { maxTTLMs: 60_000 } },
  'a misspelt field of tolerate': {
    explanation: /did you mean 'dataLoss'/,
    settings: { tolerate: { dataloss: 0 } },
  },
  'a string for a number': {
    explanation: /maxTtlMs must be a whole number/,
    settings: { maxTtlMs: '60000' },
  },
  'a string for a flag': { explanation: /must be true or false/, settings: { quarantineNewServers: 'true' } },
  'an unknown restart mode': { explanation: /restart must be one of/, settings: { restart: 'never' } },
  'a TTL above maxTtlMs': { explanation: /at most maxTtlMs/, settings: { maxTtlMs: 1_000 } },
};

describe.each(Object.entries(APIS))('%s', (_, open) => {
  it.each(Object.entries(CASES))(
    'explains %s',
    async (_, { explanation, run, settings = {}, wrap = (each) => each }) => {
      const said: string[] = [];
      const spy = vi
        .spyOn(process, 'emitWarning')
        .mockImplementation((message) => void said.push(String(message)));
      onTestFinished(() => spy.mockRestore());
      const fixture = dropInFixture();
      const call = async () => {
        const api = open(fixture, settings, wrap);
        await (run === undefined ? api.using(nothing) : run(api, fixture));
      };
      call().catch((error: unknown) => said.push(...[...walkCauseChain(error)].map(String)));
      for (let s = 0; s < 50 && !explanation.test(said.join()); s++)
        await advanceTime(fixture.trueClock, 1_000, 100);
      expect(said.join('\n')).toMatch(explanation);
    },
  );
});

describe('the drop-in', () => {
  const lockWith = async (settings: object, perCall: object = {}) =>
    dropInFixture()
      .pod(settings)
      .using(['a'], TTL_MS, perCall, async () => 'ran');

  it.each<[object, RegExp]>([
    [{ maxHoldMs: 1_000 }, /Only tidelock\/redlock has it/],
    [{ clockRateBound: 0.1 }, /Set driftFactor/],
  ])('refuses %j, in the constructor and in a call', async (settings, message) => {
    await expect(lockWith(settings)).rejects.toThrow(message);
    await expect(lockWith({}, settings)).rejects.toThrow(message);
  });

  it.each<object>([
    {
      host: 'cache',
      port: 6379,
      password: 'secret',
      ttl: 5_000,
      keyPrefix: 'app:',
      duration: 1_000,
      isGlobal: true,
    },
    { retryCount: -1, retryDelay: 0, retryJitter: 0, driftFactor: 0, label: undefined, db: null },
    { retryDelay: 50, retryDelayMs: 50 },
    { retryCount: '3', retryDelay: Number.NaN, retrycount: 0, quorum: 2, label: 7 },
    { retryDelayOnFailover: 100, wait: 1, max: 10, auto: true, start: 0, labels: [] },
    { db: 2, tidelockPrefix: 'app:', allowShardingProxy: false },
    { db: '0' },
    { RESTART: 'always' },
    { maxHoldMs: undefined, clockRateBound: null },
  ])('accepts %j, in the constructor and again in a call', async (settings) => {
    expect(await lockWith(settings, settings)).toBe('ran');
  });

  // They come from `isUrgent && { retryCount: 0 }`, or from the index in `locks.map(redlock.release, redlock)`.
  it.each([false, 0, 1, ''])('takes %j for no settings, as redlock does', async (settings) => {
    expect(await lockWith(settings as never, settings as never)).toBe('ran');
  });

  it('obeys the settings of acquire after a string', async () => {
    const { pod } = dropInFixture();
    await pod().acquire(['a'], TTL_MS);
    await expect(pod().acquire('a' as never, TTL_MS, { retryCount: 0 })).rejects.toMatchObject({
      attempts: 1,
    });
  });

  it.each([{ db: 2 }, { tidelockPrefix: 'app:' }])('refuses %j in a call', async (settings) => {
    await expect(lockWith({}, settings)).rejects.toThrow('Pass it to the constructor');
  });

  it.each([{ db: 2 }, { db: 20 }, { database: 2 }])('demands db for a client with %j', async (options) => {
    const { pod, everywhere } = dropInFixture();
    const inDatabase: Wrap = (instance) => ({ ...instance, options }) as InternalInstance;
    await expect(pod({}, inDatabase).acquire(['a'], TTL_MS)).rejects.toThrow(
      /needs the setting db.*db: 'client'.*db: 0/,
    );
    expect(everywhere('DBSIZE')).toEqual([0]);
    await pod({ db: 'client' }, inDatabase).acquire(['a'], TTL_MS);
    expect(everywhere('EXISTS', 'a')).toEqual([1]);
  });

  it('reports the quorum that tolerate requires, and follows a change of that object', async () => {
    const { pod } = dropInFixture(5);
    const [redlock, tolerate] = [pod(), { dataLoss: 0 }];
    const readQuorumSize = async (name: string, settings: Settings) =>
      (await (await redlock.acquire([name], TTL_MS, settings)).attempts.at(-1))?.quorumSize;
    expect(await readQuorumSize('a', { tolerate })).toBe(3);
    tolerate.dataLoss = 1;
    expect(await readQuorumSize('b', { tolerate })).toBe(4);
  });

  it('says that a lock was already released', async () => {
    const lock = await new DropIn([dropInFixture().node.engine]).acquire(['a'], TTL_MS);
    await lock.release();
    const { cause } = (await lock.release().catch((error: ExecutionError) => error)) as ExecutionError;
    expect(cause).toMatchObject({ name: 'LockLost', reason: 'released' });
  });
});
