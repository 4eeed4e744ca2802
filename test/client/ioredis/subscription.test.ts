/** Subscriber connections that are opened with ioredis. */
import { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { watchOf } from '../../../src/client/ioredis/outage.ts';
import { type DuplicableClient, singleSubscriptionSource } from '../../../src/client/ioredis/subscription.ts';
import { subscriptionMethodsOf } from '../../../src/client/subscriber.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { handlesLeftBy } from '../../support/open-handles.ts';

it('a subscriber connection leaves no timer that keeps the process alive after its server has gone', async () => {
  const server = await new Engine().listen({ port: 0 });
  const client = new Redis(server.port as number, '127.0.0.1', { retryStrategy: () => null });
  const subscriber = subscriptionMethodsOf(
    watchOf(client),
    singleSubscriptionSource(client as DuplicableClient),
  );
  const loseServer = () =>
    new Promise<void>((lost) => void subscriber.subscribe('news', () => {}, lost).then(() => server.close()));
  expect(await handlesLeftBy(loseServer)).toEqual([]);
  subscriber.close();
});
