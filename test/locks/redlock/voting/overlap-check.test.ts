/** Each letter is a server, and a capital letter is another host name for it. A digit is the `quorum` option. */
import { expect, it } from 'vitest';
import { type LockOptions, Redlock, type RedlockOptions } from '../../../../src/redlock.ts';
import { type Node, quorumFixture } from '../../../support/redlock/quorum.ts';
import { captureWarnings } from '../../../support/warnings.ts';

let fixtureCount = 0;

function fixture() {
  const { trueClock: clock, nodes } = quorumFixture(5);
  // A warning is printed once per process, so each test has its own prefix.
  const prefix = `overlap-${++fixtureCount}:`;
  const start = (setup: string, options: RedlockOptions = {}) => {
    const [, names = '', quorum] = /(\D+)(\d)?/.exec(setup) ?? [];
    const instances = [...names].map((name) => ({
      ...nodes['abcde'.indexOf(name.toLowerCase())]!.instance,
      name,
    }));
    return new Redlock(instances, { clock, prefix, ...(quorum && { quorum: Number(quorum) }), ...options });
  };
  /** Lets each client lock a name of its own, all at the same moments. */
  const use = async (clients: readonly Redlock[], times = 6, pauseMs = 30_000) => {
    for (let count = 0; count < times; count++) {
      await clock.advanceUntil(
        Promise.all(clients.map((locks, index) => locks.using(`job:${index}`, () => {}))),
      );
      await clock.advanceAsync(pauseMs);
    }
  };
  const countSurveys = () => nodes[0]!.receivedScriptNames.filter((name) => name === 'identify').length;
  return {
    clock,
    nodes,
    prefix,
    start,
    use,
    countSurveys,
    warnings: captureWarnings('TIDELOCK_OTHER_SETUP'),
  };
}

it.each([
  ['abc', 'abd', 'uses 3 servers, and shares only a, b with'],
  ['abc', 'ABD', 'uses 3 servers, and shares only a, b with'],
  ['abc', 'ade', 'shares only a with'],
  ['ab', 'bcd', 'shares only b with'],
  ['abc', 'abcde', 'shares only a, b, c with'],
  ['aAb', 'aAb', 'A and a are the same server'],
])('warns of %s beside %s', async (first, second, text) => {
  const { start, use, warnings } = fixture();
  await use([start(first), start(second)]);
  expect(warnings).toContainEqual(expect.stringContaining(text));
});

it.each([
  ['abc', 'cab'],
  ['abc', 'Abc'],
  ['ab', 'abc'],
  ['ab', 'bc'],
  ['abc', 'abcd'],
  ['abc', 'abd3'],
  ['abc', 'abcde4'],
  ['abc', 'a'],
])("doesn't warn of %s beside %s", async (first, second) => {
  const { start, use, countSurveys, warnings } = fixture();
  await use([start(first), start(second)]);
  expect(countSurveys()).toBeGreaterThanOrEqual(5);
  expect(warnings).toEqual([]);
});

it.each<[string, string, LockOptions, number]>([
  ['a', 'abc', {}, 1],
  ['a', 'abc', { permits: 1, label: 'worker' }, 1],
  ['a', 'ab', {}, 0],
  ['a', 'abc3', {}, 0],
  ['ab', 'abc', {}, 0],
])('a lock on %s that refuses %s with %o causes %i warning(s)', async (first, second, options, count) => {
  const { clock, start, use, warnings } = fixture();
  const [holder, rival] = [start(first), start(second, { spareAfterMs: 0 })];
  await use([holder, rival], 2);
  await holder.acquire('order', options);
  await clock.advanceUntil(rival.tryAcquire('order', options));
  expect(warnings).toEqual(new Array(count).fill(expect.stringContaining('locks the same names on a alone')));
});

it("doesn't warn of a quorum that is no longer in use", async () => {
  const { start, use, warnings } = fixture();
  await use([start('abc')]);
  await use([start('abd')]);
  expect(warnings).toEqual([]);
});

it.each<[string, (node: Node, other: Node) => void]>([
  ['restarts without data', (node) => node.restartEmpty()],
  ['is flushed', (node) => node.engine.call('FLUSHALL')],
  ['is cloned from another', (node, other) => node.engine.restore(other.engine.snapshot())],
])("doesn't warn if a server %s, even without a reconnect", async (_, change) => {
  const { nodes, start, use, warnings } = fixture();
  const [busy, idle] = [start('abc'), start('abc')];
  await use([busy, idle]);
  change(nodes[2]!, nodes[1]!);
  await use([busy], 3);
  await use([idle, busy], 3);
  expect(warnings).toEqual([]);
});

it("doesn't warn while a move to the new server is announced", async () => {
  const { clock, nodes, prefix, start, use, warnings } = fixture();
  const old = start('abc');
  await use([old], 1);
  const untilMs = clock.nowMs() + 3_600_000;
  nodes[3]!.engine.call('HSET', `${prefix}record`, 'since', untilMs, 'until', untilMs, 'why', 'replaced');
  await use([old, start('abd')]);
  expect(warnings).toEqual([]);
});

it('sends one request every 30 s while locks are taken, and none otherwise', async () => {
  const { clock, start, use, countSurveys } = fixture();
  const locks = start('abc');
  await use([locks], 8);
  const before = countSurveys();
  await use([locks], 18, 5_000);
  await clock.advanceAsync(600_000);
  expect(countSurveys() - before).toBe(3);
});

it.each<[string, string, RedlockOptions, number]>([
  ['a single server', 'a', {}, 30_000],
  ['a cheap lock', 'abc', { restart: 'nothing' }, 30_000],
  ['a short-lived client', 'abc', {}, 50],
])('sends nothing for %s', async (_, setup, options, pauseMs) => {
  const { start, use, countSurveys } = fixture();
  await use([start(setup, options)], 6, pauseMs);
  expect(countSurveys()).toBe(0);
});

it.each(['request-lost', 'refused'] as const)(
  'delays no lock if its own request fails (%s)',
  async (fault) => {
    const { clock, nodes, start, use } = fixture();
    for (const node of nodes) node.linkBehaviour = (script) => (script === 'identify' ? { fault } : {});
    await use([start('abc')], 6, 1_000);
    expect(clock.monotonicMs()).toBe(6_000);
  },
);

it('sends nothing in a simulation, whose replay codes depend on every request', async () => {
  const { clock, start, use, countSurveys } = fixture();
  Object.assign(clock, { isSimulated: true });
  await use([start('abc')]);
  expect(countSurveys()).toBe(0);
});
