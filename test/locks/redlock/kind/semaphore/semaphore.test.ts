/** Semaphores on a quorum of servers. */
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../../src/index.ts';
import { Lock } from '../../../../../src/locks/redlock/api/lock.ts';
import { LockUnavailable } from '../../../../../src/locks/redlock/error.ts';
import { Redlock } from '../../../../../src/redlock.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  quorumFixture,
} from '../../../../support/redlock/quorum.ts';

const TWO_PERMITS = { permits: 2, ttlMs: 1_000 } as const;

describe('a semaphore', () => {
  it('grants no more than its number of permits, within one process and across several', async () => {
    const { client, trueClock } = quorumFixture(3);
    const locks = client();
    const held = [await locks.acquire('api', TWO_PERMITS), await client().acquire('api', TWO_PERMITS)];
    expect(held[0]?.resources).toEqual(['api']);
    expect(held.map(({ slot }) => slot).sort()).toEqual([0, 1]);
    expect((await client().acquire('no permit')).slot).toBeUndefined();
    for (const who of [locks, client()]) {
      expect(await who.tryAcquire('api', TWO_PERMITS)).toBeUndefined();
      const { value } = await advanceUntilSettled(
        trueClock,
        who.acquire('api', { ...TWO_PERMITS, waitMs: 20 }),
      );
      expect(value).toBeInstanceOf(LockUnavailable);
    }
    await held[0]?.release();
    expect(await client().tryAcquire('api', TWO_PERMITS)).toBeInstanceOf(Lock);
    expect(await client().tryAcquire('api', TWO_PERMITS)).toBeUndefined();
  });

  it.each([
    [64, 3, ['scan']],
    [1_000, 1, ['scan', 'scan']],
  ])(
    'finds the only free permit out of %i, on %i servers, with the lookups %j',
    async (permits, servers, lookups) => {
      const { client, nodes } = quorumFixture(servers);
      const locks = client();
      const options = { permits, ttlMs: 10_000 };
      const held = await Promise.all(Array.from({ length: permits }, () => locks.acquire('api', options)));
      expect(new Set(held.map(({ value }) => value)).size).toBe(permits);
      expect(new Set(held.map(({ slot }) => slot)).size).toBe(permits);
      await held[17]?.release();
      await flushPending();
      const before = nodes[0]?.receivedScriptNames.length ?? 0;
      const found = await client().tryAcquire('api', options);
      expect(found).toBeInstanceOf(Lock);
      expect(found?.slot).toBe(held[17]?.slot);
      const asked = nodes[0]?.receivedScriptNames.slice(before).filter((name) => name !== 'release');
      expect(asked).toEqual([
        ...(servers > 1 ? ['identify'] : []),
        'check',
        'acquire',
        ...lookups,
        'acquire',
      ]);
    },
  );

  it('costs the server as few commands with 1,000 permits as with 100, while a tenth of them is free', async () => {
    const countCommands = async (permits: number) => {
      const engine = new Engine({ clock: 'manual', seed: 1 });
      const [holders, locks] = [new Redlock([engine]), new Redlock([engine])];
      for (let i = 0; i < 0.9 * permits; i++) await holders.acquire('api', { permits });
      engine.call('CONFIG', 'RESETSTAT');
      const counts: number[] = [];
      for (let i = 0; i < 50; i++) {
        await locks.using('api', { permits }, () => {});
        counts.push(Number(/total_commands_processed:(\d+)/.exec(String(engine.call('INFO', 'stats')))![1]));
        engine.call('CONFIG', 'RESETSTAT');
      }
      return counts.sort((a, b) => a - b)[45]!;
    };
    expect(await countCommands(1_000)).toBeLessThanOrEqual(await countCommands(100));
  });

  it('wakes a waiter when any permit is released', async () => {
    const { client, trueClock } = quorumFixture(3);
    const held = [
      await client().acquire('api', TWO_PERMITS),
      await client().acquire('api', { ...TWO_PERMITS, ttlMs: 60_000 }),
    ];
    await held[0]?.extend({ ttlMs: 60_000 });
    const waiting = client().acquire('api', { ...TWO_PERMITS, waitMs: 30_000 });
    await advanceTime(trueClock, 100);
    await held[1]?.release();
    expect(await advanceUntilSettled(trueClock, waiting)).toMatchObject({
      value: expect.any(Lock),
      tookMs: 0,
    });
  });

  it("grants a permit once a crashed holder's TTL has expired", async () => {
    const { client, trueClock } = quorumFixture(3);
    await client().acquire('api', { ...TWO_PERMITS, ttlMs: 60_000 });
    await client().acquire('api', { ...TWO_PERMITS, ttlMs: 2_000 });
    const { value, tookMs } = await advanceUntilSettled(
      trueClock,
      client().acquire('api', { ...TWO_PERMITS, waitMs: 30_000 }),
    );
    expect(value).toBeInstanceOf(Lock);
    expect(tookMs).toBeGreaterThan(1_990);
    expect(tookMs).toBeLessThan(2_020);
  });

  it("doesn't wait for an unresponsive minority, and is independent of a mutex with the same name", async () => {
    const { client, nodes, trueClock } = quorumFixture(5);
    await (await client().acquire('begin')).release();
    await client().acquire('api');
    for (const node of nodes.slice(0, 2)) node.linkBehaviour = () => ({ fault: 'request-lost' });
    for (let i = 0; i < 2; i++)
      expect(await advanceUntilSettled(trueClock, client().acquire('api', TWO_PERMITS))).toMatchObject({
        value: expect.any(Lock),
        tookMs: 0,
      });
    expect(await client().tryAcquire('api', TWO_PERMITS)).toBeUndefined();
  });

  it('rejects more than one resource', async () => {
    await expect(quorumFixture(1).client().acquire(['a', 'b'], TWO_PERMITS)).rejects.toThrow(
      'a semaphore (permits) needs exactly one resource, got 2',
    );
  });
});
