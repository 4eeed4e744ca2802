/** Written for 0.10.0: a suspended machine, a reset connection, and options that follow a TTL. */
import { Redis } from 'ioredis';
import { Engine, manualClock } from 'tidelock';
import { Redlock } from 'tidelock/redlock';

const clock = manualClock({ startMs: new Date('2030-01-01T00:00:00Z') });
const machine = clock.withRate(1);
const locks = new Redlock([new Engine({ clock })], { clock: machine });
console.log(new Date(clock.nowMs()).getUTCFullYear()); // 2030
const permits = await Promise.all([0, 1, 2].map(() => locks.tryAcquire('api', 5_000, { permits: 2 })));
console.log(permits.filter(Boolean).length); // 2
await clock.advanceUntil(machine.suspend(6_000));
console.log(permits.some((permit) => permit?.isHeld)); // false
await locks.close();

const engine = new Engine();
const redis = new Redis(engine.ioredis());
const failure = new Promise<NodeJS.ErrnoException>((resolve) => redis.on('error', resolve));
engine.loseReply({ command: 'INCR', reset: true });
console.log(await redis.incr('visits')); // 2
console.log((await failure).code); // ECONNRESET
redis.disconnect();
