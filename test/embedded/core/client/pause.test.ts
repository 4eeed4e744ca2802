import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';

it('a failover pause and CLIENT PAUSE end independently, and the stricter one applies', () => {
  const engine = new Engine({ clock: 'manual' });
  const { clock } = engine;
  const { clients } = engine.core;
  const held = () => clients.pause && [clients.pause.mode, clients.pause.expiresAtMs - clock.nowMs()];
  clients.startPause('failover', { timeoutMs: 1000, mode: 'write' });
  engine.call('CLIENT', 'PAUSE', 100, 'ALL');
  expect(held()).toEqual(['all', 100]);
  engine.call('CLIENT', 'PAUSE', 300, 'WRITE');
  expect(held()).toEqual(['all', 300]);
  clock.advance(300);
  expect(held()).toEqual(['write', 700]);
  engine.call('CLIENT', 'PAUSE', 2000, 'WRITE');
  expect(held()).toEqual(['write', 2000]);
  engine.call('CLIENT', 'UNPAUSE');
  expect(held()).toEqual(['write', 700]);
  clients.endPause('failover');
  expect(held()).toBeUndefined();
});

it('keys that expire during CLIENT PAUSE are hidden, and deleted after the pause', async () => {
  const engine = new Engine({ clock: 'manual' });
  engine.call('SET', 'session', '1', 'PX', 100);
  engine.call('CLIENT', 'PAUSE', 1000, 'WRITE');
  engine.clock.advance(500);
  expect([engine.call('GET', 'session'), engine.call('DBSIZE')]).toEqual([null, 1]);
  engine.clock.advance(500);
  await setImmediate();
  engine.clock.advance(500);
  expect(engine.core.keyspace.databases[0]?.size).toBe(0);
});

it('nothing is evicted while clients are paused', () => {
  const engine = new Engine({
    clock: 'manual',
    config: { maxmemory: 1_000_000, 'maxmemory-policy': 'allkeys-lru' },
  });
  for (let key = 0; key < 50; key++) engine.call('SET', key, 'v'.repeat(1000));
  engine.call('CLIENT', 'PAUSE', 1000, 'WRITE');
  engine.call('CONFIG', 'SET', 'maxmemory', 10_000);
  engine.clock.advance(500);
  expect(engine.call('DBSIZE')).toBe(50);
  engine.call('CLIENT', 'UNPAUSE');
  engine.clock.advance(500);
  expect(engine.call('DBSIZE')).toBeLessThan(10);
});
