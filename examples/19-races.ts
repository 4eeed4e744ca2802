/**
 * A race condition that ordinary tests miss, because they run only one interleaving: two customers buy the last ticket. `explore` tries
 * all interleavings, first of code that reads and then writes, and then of a script that does both atomically.
 * Run: npm run example -- examples/19-races.ts
 */
import type { Redis } from 'ioredis';
import { explore, type RaceFound } from 'tidelock/race';

const setup = (redis: Redis) => redis.set('tickets', 1);

async function buy(redis: Redis): Promise<boolean> {
  const tickets = Number(await redis.get('tickets'));
  if (tickets === 0) return false;
  await redis.set('tickets', tickets - 1);
  return true;
}

const BUY = `
if tonumber(redis.call('GET', KEYS[1])) == 0 then return 0 end
return redis.call('DECR', KEYS[1]) + 1`;

async function buyAtOnce(redis: Redis): Promise<boolean> {
  return (await redis.eval(BUY, 1, 'tickets')) !== 0;
}

const race = await explore({ setup, clients: [buy, buy] }).catch((found: RaceFound) => found);
console.log('message' in race ? race.message : 'no race');

const { tried } = await explore({ setup, clients: [buyAtOnce, buyAtOnce] });
console.log(`\nwith a script: no race in ${tried} schedules`);
