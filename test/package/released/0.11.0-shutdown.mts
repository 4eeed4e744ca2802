/** Written for 0.11.0: a drain lets running work finish, and refuses new calls. */
import { Engine } from 'tidelock';
import { LockUnavailable, Redlock } from 'tidelock/redlock';

const engine = new Engine();
const [leaving, staying] = [new Redlock([engine]), new Redlock([engine])];
const lock = await leaving.acquire('report');
const closed = leaving.close({ drainMs: 60_000, timeoutMs: 1_000 });

const refusal = await leaving.acquire('invoice').catch((error: unknown) => error);
console.log(refusal instanceof LockUnavailable && refusal.isClosing); // true
console.log(lock.signal.aborted); // false
console.log(lock.isHeld); // true
console.log(await staying.tryAcquire('report')); // undefined

await lock.release();
await closed;
console.log(await staying.using('report', () => 'taken over')); // taken over
await staying.close();
