/** Written for 0.16.0: a holder learns from its release that another client has taken over its lock. */
import { Engine } from 'tidelock';
import { type Lock, LockLost, Redlock } from 'tidelock/redlock';

const engine = new Engine();
const [first, second] = [new Redlock([engine]), new Redlock([engine])];

let successor: Lock | undefined;
const overtaken = await first
  .using('job', async (lock) => {
    await second.forceRelease('job', { token: lock.token });
    successor = await second.acquire('job');
  })
  .catch((error: unknown) => error);
console.log(overtaken instanceof LockLost); // true
console.log(first.counters.losses); // 1
console.log(successor?.isHeld); // true
await successor?.release();

const unchallenged = await first.using('report', async (lock) => {
  await second.forceRelease('report', { token: lock.token });
  return 'done';
});
console.log(unchallenged); // done
console.log(first.counters.losses); // 2
process.exit();
