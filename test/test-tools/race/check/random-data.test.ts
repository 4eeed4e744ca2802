/** Data that is part of the same string as a random ID must still be compared. */
import { randomBytes, randomUUID } from 'node:crypto';
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { explore } from '../../../../src/race.ts';

it.each<[string, (count: string | null) => string]>([
  ['an invoice number', (count) => `INV-${count}-${randomBytes(4).toString('hex')}`],
  [
    'an encoded token',
    (seat) => Buffer.from(JSON.stringify({ seat, id: randomUUID() })).toString('base64url'),
  ],
])(
  'explore() finds that two callers get the same counter value, even if it is mixed with random data in %s',
  async (_, format) => {
    const next = async (redis: Redis) => {
      await redis.incr('count');
      return format(await redis.get('count'));
    };
    await expect(explore({ clients: [next, next] })).rejects.toThrow('Race condition');
  },
);
