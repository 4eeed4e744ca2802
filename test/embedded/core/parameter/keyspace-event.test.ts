import { describe, expect, it } from 'vitest';
import type { Push } from '../../../../src/base/reply.ts';
import {
  formatEventClasses,
  parseEventClasses,
} from '../../../../src/embedded/core/parameter/keyspace-event.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';

describe('keyspace events', () => {
  it.each([
    ['', ''],
    ['KEA', 'AKE'],
    ['Kg$lshzxetd', 'AK'],
    ['Kgnm', 'gnKm'],
    ['AKEn', 'AKE'],
    ['xK', 'xK'],
  ])('normalizes the flags %j to %j', (given, written) => {
    expect(formatEventClasses(parseEventClasses(given) ?? -1)).toBe(written);
  });

  it('rejects an unknown flag', () => {
    expect(parseEventClasses('KEq')).toBeUndefined();
  });

  it('are published only if both a channel type (K or E) and an event class are enabled', () => {
    const engine = new Engine();
    const received: unknown[] = [];
    const listener = engine.core.clients.open({
      push: (reply) => received.push((reply as Push).items.slice(-2)),
      answer: () => {},
      close: () => {},
      describe: () => ({ addr: '', laddr: '', fd: -1, inputBytes: 0, outputBytes: 0 }),
    });
    engine.core.pubsub.subscribePattern(listener, '__key*' as never);
    engine.call('SET', 'a', '1');
    engine.call('CONFIG', 'SET', 'notify-keyspace-events', 'g$');
    engine.call('SET', 'a', '1');
    expect(received).toEqual([]);
    engine.call('CONFIG', 'SET', 'notify-keyspace-events', 'KE$');
    engine.call('SET', 'a', '1');
    engine.call('DEL', 'a');
    expect(received).toEqual([
      ['__keyspace@0__:a', 'set'],
      ['__keyevent@0__:set', 'a'],
    ]);
  });
});
