/** Deleting the keys of jobs that are out of use, on engines with a manual clock. */
import { describe, expect, it } from 'vitest';
import type { Instance } from '../../../../src/client/instance.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { advanceTime, flushPending, serviceFixture } from '../../../support/redlock/quorum.ts';
import { expectWarning } from '../../../support/warnings.ts';
import { LAST_RELEASE } from '../released/index.ts';

const PERIOD = { periodMs: 1_000 };
const RAN = { ran: true, value: undefined };
const work = () => {};

/** Lets a cleanup finish, which takes one turn of the event loop for each page. */
async function finishCleanup(pages = 3): Promise<void> {
  for (let page = 0; page < pages; page++) await flushPending();
}

/** Calls `intercept` before each request. If that returns a promise, the request waits for it. */
const delayRequests =
  (intercept: (args: readonly string[], keys: readonly string[]) => Promise<unknown> | undefined) =>
  (instance: Instance): Instance => ({
    ...instance,
    evaluate: (script, keys, args, signal) => {
      const send = () => instance.evaluate(script, keys, args, signal);
      return intercept(args, keys)?.then(send) ?? send();
    },
  });

/** Runs `heartbeat` and some reports once, and then lets three periods pass. */
async function fixture(servers: number, reports: number) {
  const service = serviceFixture(servers);
  const locks = service.pod();
  await locks.runOnce('heartbeat', PERIOD, work);
  for (let n = 0; n < reports; n++) await locks.runOnce(`report ${n}`, PERIOD, work);
  service.trueClock.advance(3_000);
  const countOnEach = (count: (engine: typeof service.node.engine) => unknown) =>
    new Set(service.nodes.map(({ engine }) => count(engine)));
  return {
    ...service,
    locks,
    beat: (from: Redlock = locks) => from.runOnce('heartbeat', PERIOD, work),
    countKeys: () => countOnEach((engine) => (engine.call('KEYS', 'lock:[dr]u*report*') as []).length),
    countListed: () => countOnEach((engine) => engine.call('ZCARD', 'lock:run:index')),
  };
}

describe.each([1, 3])('on %i servers', (servers) => {
  it('a run of an old job deletes the jobs that are out of use', async () => {
    const { beat, countKeys, countListed } = await fixture(servers, 40);
    expect(await beat()).toEqual(RAN);
    await finishCleanup();
    expect([countKeys(), countListed()]).toEqual([new Set([0]), new Set([1])]);
  });

  it('a run sends no further request if no job is out of use', async () => {
    const { pod, beat } = await fixture(servers, 0);
    const actions = new Set<string | undefined>();
    await beat(
      pod(
        {},
        delayRequests(([action], [key]) => void (/:(due|run):/.test(key!) && actions.add(action))),
      ),
    );
    await finishCleanup();
    expect([...actions]).toEqual(['read', 'claim', 'index', 'end']);
  });

  it.each([
    ['are never answered', () => new Promise(() => {})],
    ['fail', () => Promise.reject(new Error('down'))],
  ])('deletions that %s neither hold up the caller, nor get lost', async (_, fault) => {
    const { pod, beat, trueClock, countKeys } = await fixture(servers, 5);
    const faulty = pod(
      {},
      delayRequests(([action]) => (action === 'forget' ? fault() : undefined)),
    );
    expect(await beat(faulty)).toEqual(RAN);
    await advanceTime(trueClock, 1_000, 500);
    await beat();
    await finishCleanup();
    expect(countKeys()).toEqual(new Set([0]));
  });

  it('a request that the client has dropped only stops cleanups for a minute', async () => {
    const { pod, beat, trueClock, countKeys } = await fixture(servers, 5);
    let drops = true;
    const locks = pod(
      {},
      delayRequests(([action]) => (drops && action === 'forget' ? new Promise(() => {}) : undefined)),
    );
    await beat(locks);
    await finishCleanup();
    drops = false;
    trueClock.advance(60_000);
    await beat(locks);
    await finishCleanup();
    expect(countKeys()).toEqual(new Set([0]));
  });

  it("a job that can't be deleted doesn't keep the others", async () => {
    const { nodes, beat, countKeys } = await fixture(servers, 30);
    for (const { engine } of nodes) engine.call('SET', 'lock:run:{report 0}', 'of the wrong type');
    await beat();
    await finishCleanup();
    expect(countKeys()).toEqual(new Set([2]));
  });

  it.each(['current', 'last'])(
    'a job of the %s release runs if a cleanup meets it between its read and its claim',
    async (release) => {
      const { nodes, trueClock, beat, locks } = await fixture(servers, 1);
      let cleanup: Promise<unknown> | undefined;
      const delay = delayRequests(([action]) =>
        action === 'claim' || action === 'index'
          ? (cleanup ??= beat().then(() => finishCleanup()))
          : undefined,
      );
      // In a quorum, the claim reaches one server before the cleanup, and the others after it.
      const instances = nodes.map(({ instance }, index) => (index === 1 ? instance : delay(instance)));
      const Locks = release === 'last' ? LAST_RELEASE.Redlock : Redlock;
      const returning = new Locks(instances, { world: trueClock });
      const call = returning.runOnce('report 0', PERIOD, work);
      expect([await call, await locks.runOnce('report 0', PERIOD, work)]).toEqual([RAN, { ran: false }]);
    },
  );

  it('a job that runs again just after its deletion stays listed', async () => {
    const { pod, beat, locks, countListed } = await fixture(servers, 1);
    let rerun: Promise<unknown> | undefined;
    const runAgain = () => (rerun ??= locks.runOnce('report 0', PERIOD, work));
    await beat(
      pod(
        {},
        delayRequests(([action]) => (action === 'prune' ? runAgain() : undefined)),
      ),
    );
    await finishCleanup();
    expect([await rerun, countListed()]).toEqual([RAN, new Set([2])]);
  });

  it('a run that lasts for many periods keeps its record, which is deleted later', async () => {
    const { locks, beat, trueClock, countKeys } = await fixture(servers, 0);
    const { promise, resolve } = Promise.withResolvers<void>();
    expectWarning('TIDELOCK_SLOW_JOB');
    const call = locks.runOnce('report', PERIOD, () => promise);
    await advanceTime(trueClock, 4_000, 1_000);
    await beat();
    await finishCleanup();
    resolve();
    await call;
    expect(await locks.lastRun('report')).toMatchObject({ outcome: 'succeeded' });
    trueClock.advance(60_000);
    await beat();
    await finishCleanup();
    expect(countKeys()).toEqual(new Set([0]));
  });
});

it('a server that was down deletes its jobs later', async () => {
  const { nodes, beat, trueClock, countKeys } = await fixture(3, 30);
  nodes[2]!.linkBehaviour = () => ({ fault: 'refused' });
  await beat();
  await finishCleanup();
  expect(countKeys()).toEqual(new Set([0, 60]));
  nodes[2]!.linkBehaviour = () => ({});
  await advanceTime(trueClock, 1_000, 500);
  await beat();
  await finishCleanup();
  expect(countKeys()).toEqual(new Set([0]));
});

it('one run deletes about a thousand jobs at most, and close() stops it', async () => {
  const { node, locks, beat, trueClock } = await fixture(1, 0);
  for (let n = 0; n < 2_000; n++) node.engine.call('ZADD', 'lock:run:index', 1, `"${n}"`);
  const countListed = () => node.engine.call('ZCARD', 'lock:run:index') as number;
  await beat();
  await finishCleanup(100);
  expect(countListed()).toSatisfy((count) => count > 980 && count <= 1_001);
  trueClock.advance(1_000);
  await beat();
  await locks.close();
  await finishCleanup(100);
  expect(countListed()).toBeGreaterThan(900);
});

it("with waitForDisk, deletions don't wait for the disk, which would block lock calls", async () => {
  const { pod, beat, countKeys } = await fixture(1, 5);
  const actions = new Set<string | undefined>();
  const withDisk = (instance: Instance): Instance => ({
    ...instance,
    evaluateOnDisk: async (script, keys, args, { signal }) => {
      if (script.name === 'schedule') actions.add(args[0]);
      return instance.evaluate(script, keys, args, signal);
    },
  });
  await beat(pod({ waitForDisk: true }, withDisk));
  await finishCleanup();
  expect([[...actions], countKeys()]).toEqual([['read', 'claim', 'index', 'end'], new Set([0])]);
});
