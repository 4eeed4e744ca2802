/** `@upstash/redis` talks to the embedded server, without a socket. */
import { Redis } from '@upstash/redis';
import { expect, it } from 'vitest';
import { explore } from '../../../src/race.ts';
import { messageOf } from '../../support/race/reserve.ts';

const redis = new Redis({ url: 'https://example.upstash.io', token: 'any' });
const setup = () => redis.set('code', 'secret');

it('finds a one-time code that is redeemed twice, with its source lines', async () => {
  const redeem = async () => {
    const code = await redis.get('code');
    await redis.del('code');
    return code;
  };
  const message = await messageOf(explore({ setup, clients: [redeem, redeem] }));
  expect(message).toMatch(/^Race condition: the calls returned \["secret", "secret"\]/);
  expect(message).toMatch(/GET code → secret +test\/race\/redis\/upstash\.test\.ts:12\n/);
  expect(message).toMatch(/DEL code → 1 +test\/race\/redis\/upstash\.test\.ts:13\n/);
});

it('passes a transaction', async () => {
  const redeem = () => redis.multi().get('code').del('code').exec();
  expect(await explore({ setup, clients: [redeem, redeem] })).toMatchObject({ isComplete: true });
});

it('finds that the SDK repeats a request whose reply is lost', async () => {
  const message = await messageOf(explore({ clients: [() => redis.incr('count')], faults: ['lost reply'] }));
  expect(message).toMatch(/^Race condition: the calls returned \[2\]/);
});
