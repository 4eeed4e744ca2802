/** `fence.using` and a blocked `enter`, on a virtual clock. Each outcome is compared with the rows that were committed. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Engine } from '../../../../../src/index.ts';
import { Lock } from '../../../../../src/locks/redlock/api/lock.ts';
import { TransactionFence } from '../../../../../src/locks/redlock/fence/transaction/transaction-fence.ts';
import { Redlock as DropIn } from '../../../../../src/node-redlock.ts';
import {
  type FencedCallback,
  type FencedCallOptions,
  LockLost,
  LockUnavailable,
  OutcomeUnknown,
  StaleToken,
} from '../../../../../src/redlock.ts';
import { advanceTime, advanceUntilSettled, serviceFixture } from '../../../../support/redlock/quorum.ts';
import { captureWarnings } from '../../../../support/warnings.ts';
import type { Glue } from './pauses.ts';
import { openSqlite } from './sqlite.ts';

type Work = FencedCallback<unknown, unknown>;
const STEP_MS = 50;

function createService() {
  const { pod, node, pause, trueClock } = serviceFixture();
  const { glue, select } = openSqlite();
  const query = vi.fn(glue.query);
  const transaction = vi.fn(glue.transaction);
  const fence = new TransactionFence({ ...glue, query, transaction }, trueClock);
  const locks = pod({ restart: 'nothing', ttlMs: 1_000 });
  const settle = <T>(promise: Promise<T>) => advanceUntilSettled(trueClock, promise, STEP_MS);
  const loseLock = () => node.engine.call('DEL', 'lock:{a}');
  return {
    fence,
    locks,
    node,
    pod,
    pause,
    trueClock,
    glue,
    select,
    query,
    transaction,
    settle,
    loseLock,
    write: (tx: unknown) => glue.query('INSERT INTO ledger VALUES (1)', tx),
    async takeOver() {
      loseLock();
      await pod({ restart: 'nothing' }).using('a', (lock) => fence.enter(lock));
    },
    /** Makes a call, and counts the writes once its work has had time to finish. */
    async call(options: FencedCallOptions, work: Work) {
      const counted = vi.fn(work);
      const result = await settle(fence.using(locks, 'a', options, counted));
      await advanceTime(trueClock, 10_000, 500);
      return {
        ...result,
        runs: counted.mock.calls.length,
        writes: (await select('SELECT * FROM ledger')).length,
      };
    },
  };
}

type Service = ReturnType<typeof createService>;

describe('the outcome of fence.using', () => {
  it("is the callback's result, after the lock's release", async () => {
    const { fence, locks, settle } = createService();
    expect((await settle(fence.using(locks, ['b', 'a'], (_, lock) => lock.resources))).value).toEqual([
      'a',
      'b',
    ]);
    expect(locks.counters).toMatchObject({ held: 0, releases: 1 });
  });

  it.each(['before', 'during', 'after'])(
    'is a success if the lock is lost long %s a transaction that commits',
    async (when) => {
      const { call, loseLock, pause, write } = createService();
      const loseAt = (now: string) => now === when && loseLock() && pause(5_000);
      const result = await call({ retries: 3 }, async (entry, lock) => {
        await loseAt('before');
        await entry.transaction((tx) => Promise.all([write(tx), loseAt('during')]));
        await loseAt('after');
        return lock.error?.reason;
      });
      expect(result).toMatchObject({ value: 'lost', runs: 1, writes: 1 });
    },
  );

  it('is StaleToken after a takeover, without a retry by default', async () => {
    const { call, takeOver, write } = createService();
    const result = await call({}, (entry) => takeOver().then(() => entry.transaction(write)));
    expect(result).toMatchObject({ value: expect.any(StaleToken), runs: 1, writes: 0 });
  });

  it.each([
    [0, expect.any(StaleToken), 1],
    [3, 2, 2],
  ])('is never what the callback read after a takeover, with %i retries', async (retries, value, runs) => {
    const { call, takeOver } = createService();
    let count = 0;
    const result = await call({ retries }, async () => {
      if (++count === 1) await takeOver();
      return count;
    });
    expect(result).toMatchObject({ value, runs });
  });

  it('is OutcomeUnknown after a takeover if only a nested call has committed', async () => {
    const { call, fence, locks, takeOver, write } = createService();
    const result = await call({ retries: 3 }, async () => {
      await fence.using(locks, 'b', (entry) => entry.transaction(write));
      await takeOver();
    });
    expect(result).toMatchObject({ value: expect.any(OutcomeUnknown), runs: 1, writes: 1 });
  });

  it("is the callback's own error, which is never retried", async () => {
    const { call, loseLock, pause } = createService();
    const error = new Error('out of stock');
    const result = await call(
      { retries: 3 },
      () => loseLock() && pause(3_000).then(() => Promise.reject(error)),
    );
    expect(result).toMatchObject({ value: error, runs: 1 });
  });

  it('is a success if the callback handles a rollback', async () => {
    const { call } = createService();
    const result = await call({}, (entry) =>
      entry.transaction(() => Promise.reject(new Error())).catch(() => 'duplicate'),
    );
    expect(result.value).toBe('duplicate');
  });

  it.each([
    ['commits', () => {}, { value: 'done', writes: 1 }],
    ['rolls back', () => Promise.reject('failed'), { value: 'failed', writes: 0 }],
  ])("waits for a transaction that isn't awaited, and %s", async (_, finish, expected) => {
    const { call, pause, write } = createService();
    const result = await call({}, (entry) => {
      entry.transaction((tx) => Promise.all([write(tx), pause(3_000)]).then(finish)).catch(() => {});
      return 'done';
    });
    expect(result).toMatchObject(expected);
    expect(result.tookMs).toBeGreaterThanOrEqual(3_000);
  });

  it.each(['throws', 'swallows'])(
    "is unknown if a commit's reply is lost, and the callback %s that error",
    async (how) => {
      const { call, glue, transaction, write } = createService();
      const cause = new Error('ECONNRESET');
      const result = await call({ retries: 3 }, (entry) => {
        transaction.mockImplementationOnce(async (work) => {
          await glue.transaction(work, undefined);
          throw cause;
        });
        return entry.transaction(write).catch((error) => how === 'throws' && Promise.reject(error));
      });
      expect(result).toMatchObject({ value: { name: 'OutcomeUnknown', cause }, runs: 1, writes: 1 });
    },
  );

  it.each([
    ['confirms the rollback', false, { message: 'refused' }],
    ["doesn't answer", true, { name: 'OutcomeUnknown' }],
  ])('depends on the database after a failed commit, which %s', async (_, hangs, value) => {
    const { call, glue, query, transaction, write } = createService();
    const result = await call({ retries: 3 }, (entry) => {
      const refuse = () => {
        if (hangs) query.mockImplementationOnce(() => new Promise(() => {}));
        throw new Error('refused');
      };
      transaction.mockImplementationOnce((work) =>
        glue.transaction((tx) => work(tx).then(refuse), undefined),
      );
      return entry.transaction(write);
    });
    expect(result).toMatchObject({ value, runs: 1, writes: 0 });
  });

  it("is a transaction function's timeout, after which that transaction can't commit", async () => {
    const { call, glue, pause, transaction, write } = createService();
    const result = await call({}, (entry) => {
      const timeout = pause(500).then(() => Promise.reject('timed out'));
      transaction.mockImplementationOnce((work) =>
        Promise.race([glue.transaction(work, undefined), timeout]),
      );
      return entry.transaction((tx) => pause(3_000).then(() => write(tx)));
    });
    expect(result).toMatchObject({ value: 'timed out', writes: 0 });
  });

  it('is unknown if the driver repeats a transaction that has committed, and the fence rejects that', async () => {
    const { call, glue, takeOver, transaction, write } = createService();
    const result = await call({ retries: 3 }, (entry) => {
      transaction.mockImplementationOnce(async (work) => {
        await glue.transaction(work, undefined);
        await takeOver();
        await glue.transaction(work, undefined);
      });
      return entry.transaction(write);
    });
    expect(result).toMatchObject({ value: expect.any(OutcomeUnknown), runs: 1, writes: 1 });
  });

  it.each<[string, (service: Service) => Work]>([
    [
      'its entry',
      ({ write }) =>
        (entry) =>
          entry.transaction(write),
    ],
    [
      'a second entry',
      ({ fence, write }) =>
        async (_, lock) =>
          (await fence.enter(lock)).transaction(write),
    ],
    [
      'a reentrant call',
      ({ fence, locks, write }) =>
        () =>
          fence.using(locks, 'a', { reentrant: true }, (inner) => inner.transaction(write)),
    ],
    [
      'a call for another name',
      ({ fence, locks, write }) =>
        () =>
          fence.using(locks, 'b', (inner) => inner.transaction(write)),
    ],
  ])('is unknown if the callback is rejected after a commit through %s', async (_, commit) => {
    const service = createService();
    const result = await service.call({ retries: 3, reentrant: true }, async (entry, lock) => {
      await commit(service)(entry, lock);
      await service.takeOver();
      await entry.transaction(service.write);
    });
    expect(result).toMatchObject({
      value: { name: 'OutcomeUnknown', cause: expect.any(StaleToken) },
      runs: 1,
      writes: 1,
    });
  });

  it.each([
    ['knows', true],
    ["doesn't know yet", false],
  ])(
    'starts over, without a write, if a nested call runs when its caller %s that it has lost the lock',
    async (_, knows) => {
      const { call, fence, locks, takeOver, write } = createService();
      const tokens: number[] = [];
      const result = await call({ retries: 1, reentrant: true }, async (_entry, { signal, token }) => {
        if (tokens.push(token) === 1) await Promise.all([knows && once(signal, 'abort'), takeOver()]);
        await fence.using(locks, 'a', { reentrant: true, retries: 3 }, (inner) => inner.transaction(write));
        return token;
      });
      expect(result).toMatchObject({ value: tokens[1], runs: 2, writes: 1 });
    },
  );

  describe.each([
    ['smaller', 1],
    ['larger', Number.MAX_SAFE_INTEGER],
  ])('after a holder on another master has entered with a %s token', (_, token) => {
    const enterElsewhere = ({ select }: Service) =>
      select(`UPDATE tidelock_fences SET token = ${token}, entry = 'foreign'`);

    it.each<[string, (service: Service) => Promise<unknown>]>([
      [
        'fence.using',
        ({ fence, locks, write }) =>
          fence.using(locks, 'a', { reentrant: true, retries: 1 }, (inner) => inner.transaction(write)),
      ],
      [
        'fence.enter',
        ({ fence, locks, write }) =>
          locks.using('a', { reentrant: true }, async (lock) => (await fence.enter(lock)).transaction(write)),
      ],
    ])("rejects a nested %s, which could write its caller's stale reads", async (_, nest) => {
      captureWarnings('TIDELOCK_FENCE');
      const service = createService();
      const result = await service.call({ reentrant: true }, async () => {
        await enterElsewhere(service);
        await nest(service);
      });
      expect(result).toMatchObject({ value: expect.any(StaleToken), writes: 0 });
    });

    it("lets a nested call start over if its caller hasn't entered", async () => {
      captureWarnings('TIDELOCK_FENCE');
      const service = createService();
      const { fence, locks, select, settle, write } = service;
      let runs = 0;
      const nest = () =>
        fence.using(locks, 'a', { reentrant: true, retries: 1 }, async (entry) => {
          if (++runs === 1) await enterElsewhere(service);
          await entry.transaction(write);
          return runs;
        });
      expect((await settle(locks.using('a', { reentrant: true }, nest))).value).toBe(2);
      expect(await select('SELECT * FROM ledger')).toHaveLength(1);
    });
  });

  describe('with a database for each tenant', () => {
    function createTenants() {
      const { locks, trueClock, settle } = createService();
      const [first, second] = [openSqlite(), openSqlite()];
      type Tenant = typeof first;
      const current = new AsyncLocalStorage<Tenant>();
      const glue = () => current.getStore()!.glue;
      const fence = new TransactionFence<unknown>(
        {
          dialect: 'sqlite',
          query: (sql, tx) => glue().query(sql, tx),
          transaction: (work, options) => glue().transaction(work, options),
        },
        trueClock,
      );
      const bill = (tenant: Tenant, before?: () => Promise<unknown>) =>
        current.run(tenant, () =>
          fence.using(locks, 'a', { reentrant: true }, async (entry) => {
            await before?.();
            await entry.transaction((tx) => glue().query('INSERT INTO ledger VALUES (1)', tx));
          }),
        );
      const countWrites = () =>
        Promise.all([first, second].map(async ({ select }) => (await select('SELECT * FROM ledger')).length));
      /** Runs `work` under the lock, and lets it enter tenants by hand. */
      const hold = (work: (enter: (tenant: Tenant) => Promise<unknown>) => Promise<unknown>) =>
        locks.using('a', { reentrant: true }, (lock) =>
          work((tenant) => current.run(tenant, () => fence.enter(lock))),
        );
      return { tenants: [first, second] as const, bill, hold, settle, countWrites };
    }

    it.each([
      ['first other rival', 0],
      ['first rival other', 0],
      ['first rival first', 1],
      ['first other rival first', 1],
      ['first other', 1],
    ])(
      "after the entries '%s', a nested call writes %i times for the first tenant",
      async (steps, writes) => {
        captureWarnings('TIDELOCK_FENCE');
        const { tenants, bill, hold, settle, countWrites } = createTenants();
        const { value } = await settle(
          hold(async (enter) => {
            for (const step of steps.split(' '))
              if (step === 'rival')
                await tenants[0].select("UPDATE tidelock_fences SET token = 1, entry = 'foreign'");
              else await enter(tenants[step === 'first' ? 0 : 1]);
            await bill(tenants[0]);
          }),
        );
        expect([value instanceof StaleToken, await countWrites()]).toEqual([writes === 0, [writes, 0]]);
      },
    );

    it("doesn't revisit a lock's earlier entries when it enters again", async () => {
      captureWarnings('TIDELOCK_FENCE');
      const { tenants, hold, settle } = createTenants();
      const isHeld = vi.spyOn(Lock.prototype, 'isHeld', 'get');
      onTestFinished(() => isHeld.mockRestore());
      const readCounts = new Set<number>();
      await settle(
        hold(async (enter) => {
          await enter(tenants[0]);
          for (let i = 0; i < 20; i++) {
            // Each new entry looks like one in another tenant's database.
            await tenants[0].select('DELETE FROM tidelock_fences');
            isHeld.mockClear();
            await enter(tenants[0]);
            readCounts.add(isHeld.mock.calls.length);
          }
        }),
      );
      expect(readCounts.size).toBe(1);
    });

    it('lets nested calls write for other tenants, and for their own', async () => {
      const { tenants, bill, settle, countWrites } = createTenants();
      const [first, second] = tenants;
      await settle(bill(first, () => bill(second, () => Promise.all([bill(first), bill(second)]))));
      expect(await countWrites()).toEqual([2, 2]);
    });

    it.each([
      [0, 0],
      [0, 1],
      [1, 0],
      [1, 1],
    ] as const)(
      'rejects a nested call if tenant %i has another holder, and it writes for tenant %i',
      async (taken, written) => {
        captureWarnings('TIDELOCK_FENCE');
        const { tenants, bill, settle, countWrites } = createTenants();
        const innermost = async () => {
          await tenants[taken].select("UPDATE tidelock_fences SET token = 1, entry = 'foreign'");
          await bill(tenants[written]);
        };
        const { value } = await settle(bill(tenants[0], () => bill(tenants[1], innermost)));
        expect([value, await countWrites()]).toEqual([expect.any(StaleToken), [0, 0]]);
      },
    );
  });

  it('gives no new lock to a nested call of a callback that has outlasted maxHoldMs', async () => {
    const { call, locks, pause } = createService();
    let nested: unknown;
    await call({ maxHoldMs: 1_000, reentrant: true }, async () => {
      await pause(5_000);
      nested = await locks.acquire('a', { reentrant: true }).catch((error) => error);
    });
    expect(nested).toBeInstanceOf(LockLost);
  });

  it("can't be changed through an entry that has escaped", async () => {
    const { fence, locks, write } = createService();
    const entry = await fence.using(locks, 'a', (escaped) => escaped);
    await expect(entry.transaction(write)).rejects.toThrow('callback has finished');
  });

  it("doesn't affect a background job that the callback has started", async () => {
    const { call, fence, locks, pause, write } = createService();
    const job = () => fence.using(locks, 'b', (entry) => entry.transaction(write));
    expect(await call({ maxHoldMs: 1_000 }, () => void pause(3_000).then(job))).toMatchObject({
      tookMs: 0,
      writes: 1,
    });
  });
});

describe.each<[string, (service: Service) => Work]>([
  [
    'a nested call',
    ({ fence, locks, pause, write }) =>
      () =>
        fence.using(locks, 'b', (inner) => pause(3_000).then(() => inner.transaction(write))),
  ],
  [
    'a nested call that is waiting for its lock',
    ({ fence, locks, pause, write }) =>
      () => {
        void locks.using('b', () => pause(3_000));
        return fence.using(locks, 'b', (inner) => inner.transaction(write));
      },
  ],
  [
    'a second entry',
    ({ fence, pause, write }) =>
      async (_, lock) => {
        const second = await fence.enter(lock);
        await pause(3_000);
        await second.transaction(write);
      },
  ],
])('%s, left running by its callback,', (_, branch) => {
  it.each([
    [0, { value: expect.any(LockLost), runs: 1, writes: 0 }],
    [1, { value: 'done', runs: 2, writes: 1 }],
  ])("can't commit after a loss, with %i retries", async (retries, expected) => {
    const service = createService();
    void service.pause(100).then(service.loseLock);
    const result = await service.call({ retries }, async (entry, lock) => {
      await Promise.all([branch(service)(entry, lock), service.pause(1_500).then(() => lock.ensureValid())]);
      return 'done';
    });
    expect(result).toMatchObject(expected);
  });

  it.each([
    ['returns', () => 'done'],
    ['throws its own error', () => Promise.reject('done')],
  ])('still commits if the callback %s', async (_, finish) => {
    const service = createService();
    const result = await service.call({ maxHoldMs: 1_000 }, (entry, lock) => {
      void branch(service)(entry, lock);
      return service.pause(100).then(finish);
    });
    expect(result).toMatchObject({ value: 'done', writes: 1 });
  });
});

describe('retries', () => {
  it.each<[string, (service: Service) => Work]>([
    [
      'is rejected',
      ({ write }) =>
        (entry) =>
          entry.transaction(write),
    ],
    [
      'swallows StaleToken',
      ({ write }) =>
        (entry) =>
          entry.transaction(write).catch(() => {}),
    ],
    [
      'replaces StaleToken',
      ({ write }) =>
        (entry) =>
          entry.transaction(write).catch(() => Promise.reject(new Error())),
    ],
    [
      "throws its signal's reason",
      () => (_, lock) => once(lock.signal, 'abort').then(() => lock.ensureValid()),
    ],
    [
      'throws an AbortError',
      () =>
        (_, { signal }) =>
          once(new EventTarget(), 'never', { signal }),
    ],
    [
      'returns when its signal aborts',
      () =>
        (_, { signal }) =>
          once(signal, 'abort'),
    ],
  ])('repeat a callback that loses its lock and %s', async (_, react) => {
    const service = createService();
    const work = vi.fn<Work>((entry) => entry.transaction(service.write).then(() => 'done'));
    work.mockImplementationOnce((entry, lock) => service.takeOver().then(() => react(service)(entry, lock)));
    expect(await service.call({ retries: 1 }, (entry, lock) => work(entry, lock))).toMatchObject({
      value: 'done',
      runs: 2,
      writes: 1,
    });
  });

  it('are limited, and wait for a random time that grows', async () => {
    const { call, takeOver, trueClock, write } = createService();
    const startsMs: number[] = [];
    const result = await call({ retries: 5 }, (entry) => {
      startsMs.push(trueClock.monotonicMs());
      return takeOver().then(() => entry.transaction(write));
    });
    expect(result).toMatchObject({ value: expect.any(StaleToken), runs: 6, writes: 0 });
    const delaysMs = startsMs.slice(1).map((atMs, retry) => atMs - startsMs[retry]!);
    expect(delaysMs.filter((ms, retry) => ms === 0 || ms > 400 * 2 ** retry)).toEqual([]);
    expect(Math.max(...delaysMs)).toBeGreaterThan(800);
  });

  it('let two holders on different masters finish', async () => {
    captureWarnings('TIDELOCK_FENCE');
    const { fence, locks, pause, pod, select, settle, write } = createService();
    const work: Work = (entry) => pause(300).then(() => entry.transaction(write));
    await settle(
      Promise.all(
        [locks, pod({ prefix: 'other:' })].map((each) => fence.using(each, 'a', { retries: 3 }, work)),
      ),
    );
    expect(await select('SELECT * FROM ledger')).toHaveLength(2);
  });

  it("don't apply to a lock that is taken", async () => {
    const { call, pod } = createService();
    await pod().acquire('a');
    expect(await call({ retries: 3, waitMs: 0 }, () => {})).toMatchObject({
      value: expect.any(LockUnavailable),
      tookMs: 0,
    });
  });

  it.each(['signal', 'close'])('are cancelled by %s during their backoff', async (how) => {
    const { call, locks, pause, takeOver, write } = createService();
    const controller = new AbortController();
    void pause(1).then(() =>
      how === 'close' ? locks.close({ drainMs: 5_000 }) : controller.abort('cancelled'),
    );
    const result = await call({ retries: 3, signal: controller.signal }, (entry) =>
      takeOver().then(() => entry.transaction(write)),
    );
    expect(result).toMatchObject({
      value: how === 'close' ? { isClosing: true } : 'cancelled',
      runs: 1,
      tookMs: STEP_MS,
    });
  });
});

/** Each of these ends a call after three seconds. */
const LIMITS: [string, (service: Service) => FencedCallOptions, unknown][] = [
  ['maxHoldMs', () => ({ maxHoldMs: 3_000 }), expect.any(LockLost)],
  [
    'a signal',
    ({ pause }) => {
      const controller = new AbortController();
      void pause(3_000).then(() => controller.abort('cancelled'));
      return { signal: controller.signal };
    },
    'cancelled',
  ],
  [
    'a drain',
    ({ locks, pause }) => {
      captureWarnings('TIDELOCK_SHUTDOWN');
      void pause(2_500).then(() => locks.close({ drainMs: 250, timeoutMs: 250 }));
      return {};
    },
    expect.any(LockLost),
  ],
];

describe.each(LIMITS)('%s', (_, limit, error) => {
  describe.each(['held', 'lost'])('with a lock that is %s', (state) => {
    it.each<[string, (service: Service) => Work, object]>([
      [
        'refuses the next transaction',
        ({ pause, write }) =>
          (entry) =>
            pause(3_200).then(() => entry.transaction(write)),
        { value: error, writes: 0 },
      ],
      [
        "doesn't wait for slow work",
        ({ pause, write }) =>
          (entry) =>
            pause(8_000).then(() => entry.transaction(write)),
        { value: error, writes: 0 },
      ],
      [
        'refuses the transaction of a nested call',
        ({ fence, pause, pod, write }) =>
          () =>
            pause(8_000).then(() => fence.using(pod(), 'b', (inner) => inner.transaction(write))),
        { value: error, writes: 0 },
      ],
      [
        'lets a transaction finish within a second',
        ({ pause, write }) =>
          (entry) =>
            entry.transaction((tx) => pause(3_500).then(() => write(tx))),
        { value: [], writes: 1 },
      ],
      [
        'reports a slower transaction as unknown',
        ({ pause, write }) =>
          (entry) =>
            entry.transaction((tx) => pause(8_000).then(() => write(tx))),
        { value: { name: 'OutcomeUnknown', cause: error }, writes: 1 },
      ],
      [
        'reports unfinished work that has committed as unknown',
        ({ pause, write }) =>
          (entry) =>
            entry.transaction(write).then(() => pause(8_000)),
        { value: { name: 'OutcomeUnknown', cause: error }, writes: 1 },
      ],
    ])('%s', async (_, work, expected) => {
      const service = createService();
      if (state === 'lost') void service.pause(100).then(service.loseLock);
      const result = await service.call({ retries: 3, ...limit(service) }, work(service));
      expect(result).toMatchObject({ ...expected, runs: 1 });
      expect(result.tookMs).toBeLessThanOrEqual(4_000 + STEP_MS);
      expect(service.locks.counters.held).toBe(0);
    });
  });

  it("aborts the lock's signal, and fails a callback that then returns early", async () => {
    const service = createService();
    const result = await service.call({ retries: 3, ...limit(service) }, (_, { signal }) =>
      once(signal, 'abort'),
    );
    expect(result).toMatchObject({ value: error, runs: 1 });
    expect(result.tookMs).toBeLessThanOrEqual(3_000);
  });
});

it.each<[string, (service: Service) => unknown[], string]>([
  ['no locks', () => ['a', vi.fn()], 'must be a Redlock'],
  ['the drop-in', () => [new DropIn([new Engine()]), 'a', vi.fn()], 'call fence.enter(lock)'],
  ['no callback', ({ locks }) => [locks, 'a', {}], 'must be a function'],
  ['a bare TTL', ({ locks }) => [locks, 'a', 5_000, vi.fn()], 'in one object'],
  ['a misspelled option', ({ locks }) => [locks, 'a', { retires: 3 }, vi.fn()], 'retries'],
  [
    'endless retries',
    ({ locks }) => [locks, 'a', { retries: Number.POSITIVE_INFINITY }, vi.fn()],
    'retries must be',
  ],
  ['a semaphore', ({ locks }) => [locks, 'a', { permits: 2 }, vi.fn()], 'needs an exclusive lock'],
])('fence.using rejects %s', async (_, args, message) => {
  const service = createService();
  await expect(Reflect.apply(service.fence.using, service.fence, args(service))).rejects.toThrow(message);
  expect(service.locks.counters.held).toBe(0);
});

describe('an enter that the database blocks', () => {
  /** Holds back the next statements for ten seconds. */
  async function block(statements: number) {
    const service = createService();
    const { fence, glue, locks, pause, query } = service;
    const enter = (name: string, options = {}) =>
      locks.using(name, options, (lock) => fence.enter(lock).then(() => 'entered'));
    await enter('a');
    const unblocked = pause(10_000);
    const delay: Glue['query'] = (sql, tx) => unblocked.then(() => glue.query(sql, tx));
    query.mockClear();
    for (let i = 0; i < statements; i++) query.mockImplementationOnce(delay);
    return { ...service, enter, warnings: captureWarnings('TIDELOCK_FENCE') };
  }

  it('ends with its lock, leaves at most two statements behind, and warns once', async () => {
    const { enter, query, settle, warnings } = await block(2);
    for (let call = 0; call < 5; call++)
      expect(await settle(enter('a', { maxHoldMs: 1_000 }))).toEqual({
        value: expect.any(StaleToken),
        tookMs: 1_000,
      });
    expect(query).toHaveBeenCalledTimes(2);
    expect(warnings).toEqual([expect.stringContaining('for the database')]);
    expect(await settle(enter('b'))).toEqual({ value: 'entered', tookMs: 0 });
    expect((await settle(enter('a'))).value).toBe('entered');
  });

  it("doesn't let one dead connection block the next holder", async () => {
    const { enter, settle } = await block(1);
    await settle(enter('a', { maxHoldMs: 1_000 }));
    expect(await settle(enter('a'))).toEqual({ value: 'entered', tookMs: 0 });
  });

  it('waits for as long as its lock is held', async () => {
    const { enter, settle } = await block(1);
    expect(await settle(enter('a'))).toEqual({ value: 'entered', tookMs: 10_000 });
  });

  it("doesn't hold up close", async () => {
    const { enter, locks, pause, settle } = await block(1);
    void pause(100).then(() => locks.close());
    expect(await settle(enter('a'))).toEqual({ value: expect.any(StaleToken), tookMs: 250 });
  });
});
