/** Wherever the locks call the application's code, a throw may fail that call, but must leave the locks usable. */
import { expect, it, vi } from 'vitest';
import type { InternalInstance } from '../../../src/client/internal-instance.ts';
import { DEFAULT_LIMITS } from '../../../src/locks/redlock/instance/limit.ts';
import { QuorumLocks } from '../../../src/locks/redlock/wiring/quorum-locks.ts';
import DropIn from '../../../src/node-redlock.ts';
import type { LockOptions, LockTelemetry } from '../../../src/redlock.ts';
import { quickSample } from '../../support/quick-sample.ts';
import { flushPending, serviceFixture } from '../../support/redlock/quorum.ts';
import { captureWarnings } from '../../support/warnings.ts';

const KINDS: readonly LockOptions[] = [{}, { fair: true }, { shared: true }, { permits: 1 }];
const HOOKS = [
  ...['evaluate', 'subscribe', 'unsubscribe', 'connectionError', 'isClosed', 'isReconnecting', 'retry'],
  ...['round', 'grant', 'refusal', 'extension', 'loss', 'release'].map((kind) => `record ${kind}`),
  ...['acquire', 'round', 'extend', 'release'].flatMap((name) => [
    `span before ${name}`,
    `span after ${name}`,
  ]),
];

function hookInstance(instance: InternalInstance, call: (hook: string) => undefined): InternalInstance {
  return {
    ...instance,
    evaluate: (...args) => call('evaluate') ?? instance.evaluate(...args),
    subscribe: async (...args) => {
      const stop = call('subscribe') ?? (await instance.subscribe?.(...args));
      return () => call('unsubscribe') ?? stop?.();
    },
    connectionError: () => call('connectionError'),
    isClosed: () => call('isClosed') ?? false,
    isReconnecting: () => call('isReconnecting') ?? false,
  };
}

function hookTelemetry(call: (hook: string) => undefined): LockTelemetry {
  return {
    record: ({ kind }) => call(`record ${kind}`),
    span: ({ operation }, run) =>
      call(`span before ${operation}`) ?? run().finally(() => call(`span after ${operation}`)),
  };
}

it.each(quickSample(HOOKS, 4))(
  'every name can be locked again after %s has thrown for a while',
  async (failing) => {
    const warnings = captureWarnings();
    const { trueClock: clock, node, pod } = serviceFixture();
    const fail = vi.fn((): undefined => {
      throw new Error('not connected');
    });
    const call = (hook: string) => (hook === failing ? fail() : undefined);
    const isTelemetry = /^(record|span)/.test(failing);
    const locks = new QuorumLocks(
      [hookInstance(node.instance, call)],
      {
        world: clock,
        ttlMs: 60_000,
        retry: () => call('retry') ?? 50,
        ...(isTelemetry && { telemetry: hookTelemetry(call) }),
      },
      // A single leaked slot blocks this throttle.
      { limits: { ...DEFAULT_LIMITS, rounds: 1 } },
    );
    const useAll = (waitMs: number) =>
      KINDS.map((kind, i) => locks.using(`job-${i}`, { ...kind, waitMs }, (lock) => lock.extend()));
    const settle = (calls: readonly Promise<unknown>[]) => clock.advanceUntil(Promise.allSettled(calls));

    // Free locks, one that expires, locks that another process holds, and an outage.
    await settle([...useAll(100), locks.acquire('expiring', { ttlMs: 100 })]);
    const rivals = KINDS.map((kind, i) =>
      pod().using(`job-${i}`, { ...kind, shared: false }, () => clock.sleep(300)),
    );
    await flushPending();
    await settle([...rivals, ...useAll(100), ...useAll(500)]);
    node.linkBehaviour = () => ({ fault: 'refused' });
    await settle(useAll(100));
    node.linkBehaviour = () => ({});
    await clock.advanceAsync(15_000);

    expect(fail).toHaveBeenCalled();
    // To the locks, an `evaluate` that keeps throwing is an outage.
    const pause = failing === 'evaluate' ? [expect.stringContaining('Lock calls are paused')] : [];
    expect(warnings).toEqual(isTelemetry ? [expect.stringContaining('telemetry')] : pause);
    fail.mockImplementation(() => undefined);
    await clock.advanceUntil(Promise.all(useAll(1_000)));
    expect([locks.counters.held, locks.work.callbackCount]).toEqual([0, 0]);
  },
);

it('the drop-in releases a lock if an error listener throws while it is being granted', async () => {
  const { nodes, node, trueClock } = serviceFixture(3);
  const redlock = new DropIn(
    nodes.map(({ instance }) => ({ ...instance, [Symbol.for('tidelock.world')]: trueClock })) as never,
  );
  await (await redlock.acquire(['job'], 5_000)).release();
  node.engine.call('SET', 'job', 'other');
  redlock.on('error', () => {
    throw new Error('no logger');
  });
  await expect(redlock.acquire(['job'], 5_000)).rejects.toThrow('no logger');
  await flushPending();
  expect(nodes.map(({ engine }) => engine.call('GET', 'job'))).toEqual(['other', null, null]);
});
