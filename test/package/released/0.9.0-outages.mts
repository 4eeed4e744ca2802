/** Written for 0.9.0: a large semaphore, a planned failover and a lost reply. */
import { Redis } from 'ioredis';
import { Engine } from 'tidelock';
import { Redlock } from 'tidelock/redlock';

const engine = new Engine();
const locks = new Redlock([engine]);
const held = await Promise.all(Array.from({ length: 1_000 }, () => locks.acquire('api', { permits: 1_000 })));
console.log(new Set(held.map(({ slot }) => slot)).size); // 1000
console.log(await locks.tryAcquire('api', { permits: 1_000 })); // undefined
await locks.close();

const redis = new Redis(engine.ioredis()).on('error', () => {});
engine.loseReply({ command: 'INCRBY', key: 'balance' });
console.log(await redis.incrby('balance', 10)); // 20

await engine.failover({ planned: true });
console.log(await redis.incr('balance').catch((error: Error) => error.message.split(' ')[0])); // READONLY
console.log(await redis.get('balance')); // 20
redis.disconnect();
