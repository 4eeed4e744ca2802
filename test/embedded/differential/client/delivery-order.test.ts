/** Tests who receives data first: the client that makes a change, or the clients that are notified of it. */
import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type CallTarget, type CallTargets, openCallTargets } from '../../../support/client/call-target.ts';
import { oracleAvailable } from '../../../support/redis/oracle.ts';

type Notification = (
  actor: Redis,
  other: Redis,
) => Promise<readonly [heard: Promise<unknown>, act: () => Promise<unknown>]>;

const NOTIFICATIONS: Readonly<Record<string, Notification>> = {
  'a message': async (actor, other) => {
    await other.subscribe('news');
    return [once(other, 'message'), () => actor.publish('news', 'hello')];
  },
  'a sharded message': async (actor, other) => {
    await other.ssubscribe('news');
    return [once(other, 'smessage'), () => actor.spublish('news', 'hello')];
  },
  'a keyspace event': async (actor, other) => {
    await actor.config('SET', 'notify-keyspace-events', 'KA');
    await other.psubscribe('__key*');
    return [once(other, 'pmessage'), () => actor.set('key', 'value')];
  },
  'an element for a blocked client': async (actor, other) => {
    const heard = other.blpop('queue', 0);
    while (!(await actor.info('clients')).includes('blocked_clients:1'));
    return [heard, () => actor.rpush('queue', 'element')];
  },
};

async function orderAt({ port, engine }: CallTarget, notification: Notification): Promise<readonly string[]> {
  const options = engine === undefined ? { port: port ?? 0 } : engine.ioredis();
  const [actor, other] = [new Redis(options), new Redis(options)];
  await Promise.all([actor.ping(), other.ping()]);
  const order: string[] = [];
  const [heard, act] = await notification(actor, other);
  // The OS reports a socket that was just read before other sockets.
  for (let turn = 0; turn < 3; turn++) await setImmediate();
  await Promise.all([heard.then(() => order.push('the other')), act().then(() => order.push('the actor'))]);
  actor.disconnect();
  other.disconnect();
  return order;
}

describe.skipIf(!oracleAvailable)(
  "order of the sender's reply and another client's notification (needs redis-server)",
  () => {
    let places: CallTargets;
    beforeAll(async () => {
      places = await openCallTargets();
    });
    afterAll(() => places?.close());

    it.each(Object.entries(NOTIFICATIONS))(
      'matches redis-server over TCP for %s',
      async (_name, notification) => {
        expect(await orderAt(places.overPort, notification)).toEqual(
          await orderAt(places.redisServer, notification),
        );
      },
    );

    it.each(Object.entries(NOTIFICATIONS))(
      "with in-process clients, the sender's reply arrives first for %s",
      async (_name, notification) => {
        expect(await orderAt(places.inProcess, notification)).toEqual(['the actor', 'the other']);
      },
    );
  },
);
