/**
 * A round asks a quorum at once, and the spare instances a moment later. Tests which come first, and that the spares
 * miss nothing.
 */
import { describe, expect, it } from 'vitest';
import { Lock } from '../../../../src/locks/redlock/api/lock.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  type Node,
  type QuorumFixture,
  quorumFixture,
} from '../../../support/redlock/quorum.ts';

const QUORUM_FIRST = { spareAfterMs: 2 } as const;

async function initialisedQuorum(instances: number): Promise<QuorumFixture> {
  const quorum = quorumFixture(instances);
  await (await quorum.client().acquire('begin')).release();
  await flushPending();
  for (const node of quorum.nodes) node.receivedScriptNames.length = 0;
  return quorum;
}

function instancesAsked(nodes: readonly Node[], script: string): readonly number[] {
  return nodes.flatMap(({ receivedScriptNames }, index) =>
    receivedScriptNames.includes(script) ? [index] : [],
  );
}

describe('sending lock requests to only a majority of the instances at first', () => {
  it('sends no request to the remaining instances for a short-lived lock', async () => {
    const { nodes, client } = await initialisedQuorum(5);
    const lock = await client(QUORUM_FIRST).acquire('a');
    expect(lock.verdicts.map(({ kind }) => kind).sort()).toEqual([
      ...['granted', 'granted', 'granted'],
      ...['unanswered', 'unanswered'],
    ]);
    const { wasHeld, verdicts } = await lock.release();
    await flushPending();
    expect([wasHeld, verdicts.filter(({ kind }) => kind === 'not-asked').length]).toEqual([true, 2]);
    expect(instancesAsked(nodes, 'acquire')).toHaveLength(3);
    expect(instancesAsked(nodes, 'release')).toEqual(instancesAsked(nodes, 'acquire'));
  });

  it('copies a long-lived lock and its token to all instances, and releases it on all', async () => {
    const { nodes, trueClock, client } = await initialisedQuorum(5);
    const lock = await client(QUORUM_FIRST).acquire('a', { ttlMs: 10_000 });
    await advanceTime(trueClock, 11);
    expect(nodes.map((node) => node.holder('a'))).toEqual(Array(5).fill(`${lock.value}|${lock.token}`));
    await lock.release();
    await flushPending();
    expect(nodes.map((node) => node.holder('a'))).toEqual(Array(5).fill(null));
  });

  it('picks the same instances in every client for one resource, and spreads different resources', async () => {
    const { nodes, client } = await initialisedQuorum(5);
    const firsts = new Set<string>();
    for (let i = 0; i < 16; i++) {
      for (const node of nodes) node.receivedScriptNames.length = 0;
      await (await client(QUORUM_FIRST).acquire(`r${i}`)).release();
      const mine = instancesAsked(nodes, 'acquire').join();
      for (const node of nodes) node.receivedScriptNames.length = 0;
      await (await client(QUORUM_FIRST).acquire(`r${i}`)).release();
      expect(instancesAsked(nodes, 'acquire').join()).toBe(mine);
      firsts.add(mine);
    }
    expect(firsts.size).toBe(5);
  });
});

describe('a slow or failed instance', () => {
  it('delays one acquire briefly, and is then left out of the majority that is contacted first until it replies', async () => {
    const { nodes, trueClock, client } = await initialisedQuorum(5);
    const locks = client(QUORUM_FIRST);
    await (await locks.acquire('a')).release();
    const silent = nodes[instancesAsked(nodes, 'acquire')[0] ?? 0];
    if (silent === undefined) throw new Error('nobody was asked');
    silent.linkBehaviour = () => ({ fault: 'request-lost' });
    const took: number[] = [];
    for (let i = 0; i < 4; i++) {
      const { value, tookMs } = await advanceUntilSettled(trueClock, locks.acquire('a'));
      took.push(tookMs);
      if (value instanceof Lock) await advanceUntilSettled(trueClock, value.release());
    }
    expect(took).toEqual([2, 0, 0, 0]);
    silent.linkBehaviour = () => ({});
    silent.receivedScriptNames.length = 0;
    await (await locks.acquire('a')).release();
    expect(silent.receivedScriptNames).toEqual([]);
    await advanceTime(trueClock, 300, 50);
    await (await locks.acquire('a')).release();
    await flushPending();
    expect(silent.receivedScriptNames).toEqual(['acquire', 'release']);
  });

  it('is left out of the majority that is contacted first during its grace period after a restart', async () => {
    const { nodes, client } = await initialisedQuorum(5);
    const locks = client(QUORUM_FIRST);
    await (await locks.acquire('a')).release();
    const wiped = nodes[instancesAsked(nodes, 'acquire')[0] ?? 0];
    if (wiped === undefined) throw new Error('nobody was asked');
    wiped.restartEmpty();
    await (await locks.acquire('a')).release();
    await flushPending();
    wiped.receivedScriptNames.length = 0;
    for (let i = 0; i < 3; i++) await (await locks.acquire('a')).release();
    expect(wiped.receivedScriptNames).toEqual([]);
  });

  it('is contacted without delay if the healthy instances alone are too few for a quorum', async () => {
    const { nodes, trueClock, client } = await initialisedQuorum(3);
    const locks = client(QUORUM_FIRST);
    for (const node of nodes) node.linkBehaviour = () => ({ fault: 'refused' });
    await advanceUntilSettled(
      trueClock,
      locks.acquire('a', { waitMs: 0 }).catch(() => {}),
    );
    for (const node of nodes) node.linkBehaviour = () => ({});
    const { tookMs, value } = await advanceUntilSettled(trueClock, locks.acquire('a'));
    expect([tookMs, value instanceof Lock]).toEqual([0, true]);
    expect(instancesAsked(nodes, 'acquire')).toHaveLength(3);
  });
});
