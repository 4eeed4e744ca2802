import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { startPair } from '../../../support/replication/engines.ts';

describe('a replica', () => {
  it('hides expired keys until its master deletes them', () => {
    const { world, master, replica } = startPair();
    master.call('SET', 'k', 'v', 'PX', 100);
    master.call('DEBUG', 'SET-ACTIVE-EXPIRE', '0');
    expect(replica.call('GET', 'k')).toBe('v');
    world.advance(101);
    expect(replica.call('GET', 'k')).toBeNull();
    expect(replica.call('KEYS', '*')).toEqual([]);
    expect(replica.call('SCAN', 0)).toEqual(['0', []]);
    expect(replica.call('DBSIZE')).toBe(1);
    expect(replica.call('RANDOMKEY')).toBe('k');
    expect(master.call('GET', 'k')).toBeNull();
    expect(replica.call('DBSIZE')).toBe(0);
  });
});

it('DEBUG OBJECT and DEBUG DIGEST-VALUE see an expired key until it is deleted', () => {
  const engine = new Engine({ clock: 'manual' });
  engine.call('DEBUG', 'SET-ACTIVE-EXPIRE', 0);
  engine.call('SET', 'k', 'v', 'PX', 10);
  const digest = engine.call('DEBUG', 'DIGEST-VALUE', 'k');
  engine.clock.advance(11);
  expect(engine.call('DEBUG', 'DIGEST-VALUE', 'k')).toEqual(digest);
  expect(engine.call('DEBUG', 'OBJECT', 'k')).toContain('encoding:embstr');
  expect(engine.eval("return redis.call('EXISTS', 'k')")).toBe(0);
  expect(() => engine.call('DEBUG', 'OBJECT', 'k')).toThrow('ERR no such key');
});
