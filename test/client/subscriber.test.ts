/** Subscriptions: confirmation, sharing, reporting a lost connection, and subscribing again. */
import { describe, expect, it } from 'vitest';
import { ManualWorld } from '../../src/base/world.ts';
import { connectionWatchOf } from '../../src/client/connection-watch.ts';
import {
  type ConnectionOwner,
  createChannelPrefixer,
  type SubscribedConnection,
  type SubscriptionSource,
  subscriptionMethodsOf,
  withShardedFallback,
} from '../../src/client/subscriber.ts';

/** A fake server that accepts every operation and logs it. */
class FakeSource implements SubscriptionSource {
  readonly log: string[] = [];
  readonly owners: ConnectionOwner[] = [];
  refusal: Error | undefined;

  readonly resolveChannelName = async (channel: string) => channel;
  readonly serverOfChannel = (channel: string) => channel.slice(0, 1);

  async open(channel: string, owner: ConnectionOwner): Promise<SubscribedConnection> {
    const server = this.serverOfChannel(channel);
    this.owners.push(owner);
    this.log.push(`open ${server}`);
    owner.signal.addEventListener('abort', () => this.log.push(`close ${server}`));
    const answer = async (words: string) => {
      this.log.push(words);
      if (this.refusal !== undefined) throw this.refusal;
    };
    return {
      subscribe: (name) => answer(`subscribe ${name}`),
      unsubscribe: (name) => answer(`unsubscribe ${name}`),
    };
  }
}

function subscriberOf(source: FakeSource) {
  const heard: string[] = [];
  const subscriber = subscriptionMethodsOf(connectionWatchOf(source), source);
  const listen = (channel: string, who = channel) =>
    subscriber.subscribe(
      channel,
      (message) => heard.push(`${who} ${message}`),
      () => heard.push(`${who} lost`),
    );
  return { subscriber, heard, listen };
}

const settled = () => new Promise((resolve) => setImmediate(resolve));

describe('a subscriber', () => {
  it('shares its connection with other subscribers on the same client, until the last one closes', async () => {
    const source = new FakeSource();
    const [first, second] = [subscriberOf(source), subscriberOf(source)];
    await Promise.all([first.listen('a1'), second.listen('a1'), first.listen('a2')]);
    first.subscriber.close();
    await settled();
    source.owners[0]?.onMessage('a1', 'hello');
    expect([first.heard, second.heard]).toEqual([[], ['a1 hello']]);
    second.subscriber.close();
    expect(source.log).toEqual(['open a', 'subscribe a1', 'subscribe a2', 'unsubscribe a2', 'close a']);
  });

  it('opens one connection per server, and one subscription per channel', async () => {
    const source = new FakeSource();
    const { heard, listen } = subscriberOf(source);
    const stops = [
      await listen('a1', 'first'),
      await listen('a1', 'second'),
      await listen('a2'),
      await listen('b1'),
    ];
    expect(source.log).toEqual(['open a', 'subscribe a1', 'subscribe a2', 'open b', 'subscribe b1']);
    source.owners[0]?.onMessage('a1', 'hello');
    expect(heard).toEqual(['first hello', 'second hello']);
    for (const stop of stops) {
      stop();
      await settled();
    }
    // A connection is closed with its last subscription.
    expect(source.log.slice(5)).toEqual(['unsubscribe a1', 'close a', 'close b']);
  });

  it('reports a lost connection once, closes it, and opens a new one for the next subscription', async () => {
    const source = new FakeSource();
    const { heard, listen } = subscriberOf(source);
    const stop = await listen('a1');
    source.owners[0]?.onLost();
    source.owners[0]?.onLost();
    expect(heard).toEqual(['a1 lost']);
    stop();
    await listen('a1');
    source.owners[1]?.onMessage('a1', 'hello');
    expect(heard).toEqual(['a1 lost', 'a1 hello']);
    expect(source.log).toEqual(['open a', 'subscribe a1', 'close a', 'open a', 'subscribe a1']);
  });

  it("doesn't cache a refused subscription, so the next attempt subscribes again", async () => {
    const source = new FakeSource();
    const { heard, listen } = subscriberOf(source);
    source.refusal = new Error('NOPERM no channels');
    await expect(listen('a1')).rejects.toThrow('NOPERM no channels');
    source.refusal = undefined;
    await listen('a1');
    source.owners[0]?.onMessage('a1', 'hello');
    expect(heard).toEqual(['a1 hello']);
    expect(source.log).toEqual(['open a', 'subscribe a1', 'subscribe a1']);
  });

  it('waits for UNSUBSCRIBE to be confirmed before it subscribes to the same channel again', async () => {
    const source = new FakeSource();
    const { listen } = subscriberOf(source);
    await listen('a2');
    const stop = await listen('a1');
    stop();
    await listen('a1');
    expect(source.log.slice(2)).toEqual(['subscribe a1', 'unsubscribe a1', 'subscribe a1']);
  });

  it('rejects a pending subscription when the connection is lost', async () => {
    const source = new FakeSource();
    const { listen, heard } = subscriberOf(source);
    const listening = listen('a1');
    await Promise.resolve();
    source.owners[0]?.onLost(new Error('ECONNRESET'));
    await expect(listening).rejects.toThrow('ECONNRESET');
    expect(heard).toEqual([]);
  });

  it('closes all connections on close, without notifying its listeners', async () => {
    const source = new FakeSource();
    const { subscriber, heard, listen } = subscriberOf(source);
    await listen('a1');
    await listen('b1');
    subscriber.close();
    subscriber.close();
    expect(source.log.slice(-2)).toEqual(['close a', 'close b']);
    expect(heard).toEqual([]);
  });
});

describe('a server without sharded pub/sub', () => {
  it('is subscribed to with plain SUBSCRIBE instead', async () => {
    const log: string[] = [];
    const answering = (kind: string, error?: Error): SubscribedConnection => ({
      subscribe: async (channel) => {
        log.push(`${kind} ${channel}`);
        if (error !== undefined) throw error;
      },
      unsubscribe: async (channel) => log.push(`${kind} not ${channel}`),
    });
    const unknown = new Error("ERR unknown command 'ssubscribe'");
    const either = withShardedFallback(answering('plain'), answering('sharded', unknown));
    await either.subscribe('a');
    await either.subscribe('b');
    await either.unsubscribe('a');
    expect(log).toEqual(['sharded a', 'plain a', 'plain b', 'plain not a']);
    const moved = withShardedFallback(
      answering('plain'),
      answering('sharded', new Error('MOVED 1 127.0.0.1:1')),
    );
    await expect(moved.subscribe('a')).rejects.toThrow('MOVED');
  });
});

it("looks up a client's key prefix only once, and adds it to channel names", async () => {
  let lookups = 0;
  const nameOf = createChannelPrefixer(async (key) => {
    lookups++;
    return `app:${key}`;
  });
  expect([await nameOf('a'), await nameOf('b'), lookups]).toEqual(['app:a', 'app:b', 1]);
});

it('in an outage, all channels and Redlock objects share one back-off for each server', async () => {
  const [source, clock] = [new FakeSource(), new ManualWorld()];
  const open = source.open.bind(source);
  let isDown = true;
  source.open = (channel, owner) =>
    open(channel, owner).then((opened) =>
      isDown && channel[0] === 'a' ? Promise.reject(new Error('down')) : opened,
    );
  const subscribe = (channel: string) =>
    subscriptionMethodsOf(connectionWatchOf(source), source)
      .subscribe(channel, () => {}, undefined, clock)
      .then(() => 'subscribed', String);
  for (let ms = 0; ms < 5_000; ms += 10, clock.advance(10))
    expect(await subscribe(`a${ms}`)).toBe('Error: down');
  expect(source.log.filter((line) => line === 'open a')).toHaveLength(6);
  expect(await subscribe('b')).toBe('subscribed');
  isDown = false;
  clock.advance(2_000);
  expect(await subscribe('a')).toBe('subscribed');
  // A connection that has worked is replaced at once.
  source.owners.at(-1)?.onLost();
  expect(await subscribe('a')).toBe('subscribed');
});

it('closing rejects a subscription whose connection never opens', async () => {
  const source = new FakeSource();
  source.open = () => new Promise(() => {});
  const { subscriber, listen } = subscriberOf(source);
  const subscription = listen('a');
  await settled();
  subscriber.close();
  await expect(subscription).rejects.toThrow('the connection was lost');
});
