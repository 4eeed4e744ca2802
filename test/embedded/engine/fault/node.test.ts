/** The nodes of a Cluster and a ReplicaSet restart as a plain engine does. table.test.ts covers their clients. */
import { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { manualClock } from '../../../../src/index.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { GROUPS } from './targets.ts';

describe.each(GROUPS)('a node of a $name', ({ start }) => {
  it('has a grace period after a restart from a snapshot, even for a user who may not call INFO', async () => {
    const { node } = await start();
    node.engine.call('ACL', 'SETUSER', 'app', 'on', '>secret', '~*', '&*', '+@all', '-@dangerous');
    const connect = () => {
      const user = { username: 'app', password: 'secret', enableReadyCheck: false };
      const redis = new Redis({ port: node.port, ...user, retryStrategy: () => null });
      const locks = new Redlock([redis]);
      onTestFinished(() => redis.disconnect());
      return locks;
    };
    const locks = connect();
    await locks.using('job', () => {});
    const earlier = node.engine.snapshot();
    await locks.acquire('job');
    await node.restart({ memory: earlier });
    await expect(connect().tryAcquire('job')).rejects.toThrow('grace period');
  });

  it('keeps the listeners and the Redlock of its engine', async () => {
    const time = manualClock();
    const { node } = await start({ clock: time });
    const locks = new Redlock([node.engine]);
    const keys: unknown[] = [];
    node.engine.on('effect', ([effect]) => keys.push(effect?.argv[1]));
    await node.restart();
    node.engine.call('SET', 'seen', 1);
    expect(keys).toContain('seen');
    expect((await time.advanceUntil(locks.acquire('job'))).isHeld).toBe(true);
  });

  it.each(['kill', 'close', 'SHUTDOWN'] as const)(
    'can be inspected and restarted after %s on its engine',
    async (how) => {
      const { node } = await start();
      node.engine.call('SET', 'key', 'value');
      await (how === 'SHUTDOWN' ? node.engine.call('SHUTDOWN', 'NOSAVE') : node.engine[how]());
      await expect.poll(() => node.isRunning).toBe(false);
      expect(node.engine.call('GET', 'key')).toBe('value');
      await node.restart();
      expect([node.isRunning, node.engine.call('GET', 'key')]).toEqual([true, 'value']);
    },
  );

  it("doesn't acknowledge writes as a replica while it is stalled", async () => {
    const { group, node } = await start();
    const redis = new Redis(node.engine.ioredis());
    onTestFinished(() => redis.disconnect());
    group.nodes[1]!.engine.stall();
    await redis.set('key', 'value');
    expect(await redis.wait(1, 10)).toBe(0);
    group.nodes[1]!.engine.resume();
    expect(await redis.wait(1, 0)).toBe(1);
  });

  it('rejects invalid faults, and keeps running', async () => {
    const { node } = await start();
    await expect(node.restart({ memroy: 'lost' } as never)).rejects.toThrow("did you mean 'memory'?");
    await expect(node.engine.failover()).rejects.toThrow('call failover() on its Cluster or ReplicaSet');
    expect([node.isRunning, node.role]).toEqual([true, 'master']);
  });
});
