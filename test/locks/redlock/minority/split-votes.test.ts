/** One server of three is down, and the other two disagree about a lock. */
import { expect, it } from 'vitest';
import { LockUnavailable, Redlock } from '../../../../src/redlock.ts';
import { Network } from '../../../support/redlock/virtual-network.ts';

const KEY = 'lock:{job}';

async function startQuorum() {
  const network = new Network(3, [2, 2], 1);
  const [locks, other] = [0, 1].map(() => new Redlock(network.connect(), { world: network.world })) as [
    Redlock,
    Redlock,
  ];
  for (const each of [locks, other]) await network.run(each.using('warm', () => network.sleep(50)));
  const setState = (server: number, state: 'refused' | 'slow' | 'silent') => {
    for (const links of network.links) links[server]!.setState(state);
  };
  /** Stores another client's grant on one server. */
  const plant = (server: number, name: string, ttlMs = 60_000) =>
    network.engines[server]!.call('SET', KEY, `${name}@host:1|1`, 'PX', ttlMs);
  return { network, locks, other, setState, plant };
}

it('reports a lock as taken if the same rival stays for longer than an attempt can', async () => {
  const { network, locks, setState, plant } = await startQuorum();
  setState(2, 'refused');
  plant(0, 'holder');
  expect(await network.run(locks.tryAcquire('job'))).toBeUndefined();
});

it('gets the lock if the rival turns out to be a contender', async () => {
  const { network, locks, setState, plant } = await startQuorum();
  setState(2, 'refused');
  plant(0, 'contender', 100);
  expect((await network.run(locks.tryAcquire('job')))?.isHeld).toBe(true);
});

it("throws if new contenders keep splitting the votes, because it can't tell whether the lock is taken", async () => {
  const { network, locks, setState, plant } = await startQuorum();
  setState(2, 'refused');
  const contend = (count: number) => {
    plant(0, `contender-${count}`);
    network.after(1, () => contend(count + 1));
  };
  contend(0);
  const error = await network.run(locks.tryAcquire('job').catch((thrown: unknown) => thrown));
  expect(error).toBeInstanceOf(LockUnavailable);
  expect(error).toMatchObject({
    isContention: false,
    message: expect.stringContaining('kept splitting the votes'),
  });
});

it.each(['acquire', 'tryAcquire'] as const)(
  "%s doesn't wait for a server that freezes between its grant and the raise of its token",
  async (method) => {
    const network = new Network(3, [2, 2], 1);
    const locks = new Redlock(network.connect(), { world: network.world, spareAfterMs: 0 });
    await network.run(locks.using('warm', () => network.sleep(50)));
    network.engines[0]!.call('SET', KEY, 'contender@host:1|1', 'PX', 100);
    network.engines[2]!.call('SET', 'lock:token:{job}', 900_000_000_000_000);
    const link = network.links[0]![1]!;
    const { evaluate } = link.instance;
    let raiseCount = 0;
    link.instance.evaluate = (script, ...rest) => {
      if (script.name.startsWith('raise') && ++raiseCount === 1) link.setState('silent');
      return evaluate(script, ...rest);
    };
    const startMs = network.nowMs;
    expect((await network.run(locks[method]('job')))?.isHeld).toBe(true);
    expect(raiseCount).toBeGreaterThan(0);
    expect(network.nowMs - startMs).toBeLessThan(1_000);
  },
);

it("copies a lock to a server as soon as a contender's grant there has ended", async () => {
  const { network, locks, plant } = await startQuorum();
  plant(0, 'contender', 100);
  const lock = await network.run(locks.acquire('job'));
  await network.run(network.sleep(300));
  expect(network.engines[0]!.call('GET', KEY)).toBe(`${lock.value}|${lock.token}`);
});

it("counts a slow server's vote if an extension can't do without it", async () => {
  const { network, locks, setState, plant } = await startQuorum();
  plant(0, 'crashed');
  const lock = await network.run(locks.acquire('job'));
  setState(1, 'slow');
  for (let count = 0; count < 3; count++) expect(await network.run(lock.extend())).toBeGreaterThan(9_000);
});

it("releases a lock without waiting for a silent server once it can't block a quorum", async () => {
  const { network, locks, other, setState, plant } = await startQuorum();
  plant(0, 'crashed');
  const lock = await network.run(locks.acquire('job'));
  setState(1, 'silent');
  await network.run(Promise.all([locks.inspect('job'), network.sleep(300)]));
  network.engines[0]!.call('DEL', KEY);
  const startMs = network.nowMs;
  await network.run(lock.release());
  expect(network.nowMs - startMs).toBeLessThan(5);
  expect((await network.run(other.tryAcquire('job')))?.isHeld).toBe(true);
});

it.each([[[0]], [[1]], [[2]], [[0, 1, 2]]])(
  'finds out whether a lock was held if the servers %j are only late with the release',
  async (late) => {
    const { network, locks, setState } = await startQuorum();
    const lock = await network.run(locks.acquire('job'));
    for (const server of late) setState(server, 'slow');
    expect((await network.run(lock.release())).wasHeld).toBe(true);
  },
);
