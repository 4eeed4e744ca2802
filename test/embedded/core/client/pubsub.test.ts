import { describe, expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import type { Push } from '../../../../src/base/reply.ts';
import type { Session } from '../../../../src/embedded/core/client/session.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';

function listener(engine: Engine): { session: Session; heard: unknown[] } {
  const received: unknown[] = [];
  const session = engine.core.clients.open({
    push: (reply) => received.push((reply as Push).items),
    answer: () => {},
    close: () => {},
    describe: () => ({ addr: '', laddr: '', fd: -1, inputBytes: 0, outputBytes: 0 }),
  });
  return { session, heard: received };
}

describe('pub/sub', () => {
  it('delivers a message once for the channel and once for each matching pattern', () => {
    const engine = new Engine();
    const { session, heard: received } = listener(engine);
    const { pubsub } = engine.core;
    pubsub.subscribe(session, bytes('news'));
    pubsub.subscribePattern(session, bytes('n*'));
    pubsub.subscribePattern(session, bytes('*s'));
    expect(engine.call('PUBLISH', 'news', 'hi')).toBe(3);
    expect(received).toEqual([
      ['message', 'news', 'hi'],
      ['pmessage', 'n*', 'news', 'hi'],
      ['pmessage', '*s', 'news', 'hi'],
    ]);
  });

  it('removes the subscriptions of a closed session', () => {
    const engine = new Engine();
    const { session } = listener(engine);
    engine.core.pubsub.subscribe(session, bytes('a'));
    engine.core.pubsub.subscribePattern(session, bytes('*'));
    engine.core.pubsub.subscribeShard(session, bytes('s'));
    engine.core.clients.close(session);
    expect([engine.call('PUBLISH', 'a', 'x'), engine.call('SPUBLISH', 's', 'x')]).toEqual([0, 0]);
    expect(engine.core.pubsub.patternCount).toBe(0);
  });

  it('treats shard channels and regular channels as separate namespaces', () => {
    const engine = new Engine();
    const { session } = listener(engine);
    engine.core.pubsub.subscribeShard(session, bytes('a'));
    expect([engine.call('PUBLISH', 'a', 'x'), engine.call('SPUBLISH', 'a', 'x')]).toEqual([0, 1]);
  });
});
