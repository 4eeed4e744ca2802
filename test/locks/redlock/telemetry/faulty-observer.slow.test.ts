/** Every lock call has the same outcome, whatever its telemetry and its channels' subscribers do. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { describe, expect, it, onTestFinished } from 'vitest';
import { TransactionFence } from '../../../../src/locks/redlock/fence/transaction/transaction-fence.ts';
import DropIn from '../../../../src/node-redlock.ts';
import { LOCK_CHANNELS, type Lock, type LockTelemetry, type Redlock } from '../../../../src/redlock.ts';
import { serviceFixture } from '../../../support/redlock/quorum.ts';
import { captureWarnings, expectWarning } from '../../../support/warnings.ts';
import { openSqlite } from '../fence/transaction/sqlite.ts';

type Scene = ReturnType<typeof serviceFixture> & { readonly locks: Redlock };

const describeLock = ({ resources, isHeld }: Lock) => ({ resources: [...resources], isHeld });
const extend = (lock: Lock) => lock.extend().then(() => describeLock(lock));

/** Each call is given the name of a free lock, and then that of a taken one. */
const CALLS: Readonly<Record<string, (scene: Scene, name: string) => Promise<unknown>>> = {
  acquire: async ({ locks }, name) => {
    const lock = await locks.acquire(name);
    return [await extend(lock), await lock.release()];
  },
  tryAcquire: async ({ locks }, name) => (await locks.tryAcquire(name))?.release(),
  using: ({ locks }, name) => locks.using(name, extend),
  'using with two names': ({ locks }, name) => locks.using([name, 'other'], extend),
  'using that renews its lock': ({ locks, pause }, name) => locks.using(name, () => pause(2_000)),
  'using that loses its lock': ({ locks, pause }, name) =>
    locks.using(name, { maxHoldMs: 1_000 }, () => pause(1_500)),
  'using whose callback throws': ({ locks }, name) =>
    locks.using(name, () => Promise.reject(new RangeError())),
  'a nested using': ({ locks }, name) =>
    locks.using(name, { reentrant: true }, () => locks.using(name, { reentrant: true }, extend)),
  tryUsing: ({ locks }, name) => locks.tryUsing(name, extend),
  runOnce: ({ locks }, name) => locks.runOnce(name, { periodMs: 60_000 }, extend),
  adopt: async ({ locks }, name) => locks.adopt(await (await locks.acquire(name)).transfer(), extend),
  elect: async ({ locks, pause }, name) => {
    const errors: unknown[] = [];
    const election = locks.elect(name, extend, { onError: (error) => errors.push(error) });
    await pause(100);
    return [election.isLeader, await election.resign(), errors];
  },
  'fence.using': ({ locks, trueClock }, name) =>
    new TransactionFence(openSqlite().glue, trueClock).using(locks, name, (entry, lock) =>
      entry.transaction(() => describeLock(lock)),
    ),
  "the drop-in's using": ({ node, trueClock }, name) => {
    const client = { ...node.instance, [Symbol.for('tidelock.world')]: trueClock };
    return new DropIn([client] as never, { retryCount: 0 }).using(
      [`lock:{${name}}`],
      1_000,
      async () => 'done',
    );
  },
  'using after a restart': async ({ locks, node, pause }, name) => {
    await pause(5_000);
    node.restartWith('kept');
    return locks.using(name, { waitMs: 15_000 }, extend);
  },
  close: async ({ locks }, name) => {
    expectWarning('TIDELOCK_SHUTDOWN');
    const lock = await locks.acquire(name);
    await locks.close();
    return describeLock(lock);
  },
};

async function runAllCalls(telemetry?: LockTelemetry): Promise<unknown> {
  const fixture = serviceFixture();
  const { trueClock, node, pod } = fixture;
  node.engine.call('SET', 'lock:{taken}', 'rival');
  const outcomes = Object.entries(CALLS).flatMap(([title, call], index) =>
    [`free-${index}`, 'taken'].map(async (name) => {
      const locks = pod({ ttlMs: 1_000, waitMs: 100, ...(telemetry && { telemetry }) });
      const outcome = await call({ ...fixture, locks }, name).catch((error: Error) => `throws ${error.name}`);
      const { held, grants, releases } = locks.counters;
      return { title, name, outcome, held, grants, releases };
    }),
  );
  return trueClock.advanceUntil(Promise.all(outcomes));
}

const fail = (): never => {
  throw new Error('the exporter is down');
};
const hang = () => new Promise<never>(() => {});

function erase(event: unknown): void {
  for (const value of Object.values(event as object)) if (Array.isArray(value)) value.length = 0;
}

const RECORD_FAULTS: Readonly<Record<string, readonly [LockTelemetry['record'], warnings: number]>> = {
  throws: [fail, 1],
  'throws a value without a prototype': [
    () => {
      throw Object.create(null);
    },
    1,
  ],
  rejects: [async () => fail(), 1],
  hangs: [hang, 0],
  'changes its event': [erase, 0],
};

const SPAN_FAULTS: Readonly<Record<string, readonly [LockTelemetry['span'], warnings: number]>> = {
  'throws before the operation': [fail, 1],
  'rejects before the operation': [async () => fail(), 1],
  'rejects after the operation': [(_, run) => run().finally(fail), 1],
  'hangs before the operation': [hang, 0],
  'hangs after the operation': [(_, run) => run().finally(hang), 0],
  'skips the operation': [() => undefined as never, 0],
  'repeats the operation': [(_, run) => run().then(run, run), 0],
  'replaces the outcome': [(_, run) => run().then(String, String) as never, 0],
  'changes its description': [(span, run) => run().finally(() => erase(span)), 0],
};

const WORKING: LockTelemetry = { span: (_, run) => run(), record() {} };

describe.each([
  ['record', RECORD_FAULTS],
  ['span', SPAN_FAULTS],
])('no call changes its outcome if telemetry.%s', (method, faults) => {
  it.each(Object.entries(faults))('%s', async (_, [fault, warningCount]) => {
    const warnings = captureWarnings('TIDELOCK_TELEMETRY');
    expect(await runAllCalls({ ...WORKING, [method]: fault })).toEqual(await runAllCalls());
    expect(warnings).toHaveLength(warningCount);
  });
});

it.each(Object.values(LOCK_CHANNELS))(
  'no call changes its outcome if a subscriber of %s changes its event and throws',
  async (channel) => {
    const expected = await runAllCalls();
    const subscriber = (event: unknown) => {
      erase(event);
      fail();
    };
    // Node reports a subscriber's error as an uncaught exception.
    const uncaught = new Set<string>();
    process.setUncaughtExceptionCaptureCallback((error) => uncaught.add((error as Error).message));
    subscribe(channel, subscriber);
    onTestFinished(() => {
      unsubscribe(channel, subscriber);
      process.setUncaughtExceptionCaptureCallback(null);
    });
    expect(await runAllCalls()).toEqual(expected);
    await new Promise(setImmediate);
    expect([...uncaught]).toEqual(['the exporter is down']);
  },
);
