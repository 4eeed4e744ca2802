/** Written for 0.17.0: a job with `retries` is finished once, and `close()` keeps a lock that is in use. */
import { Engine } from 'tidelock';
import { Redlock } from 'tidelock/redlock';

const warnings: unknown[] = [];
process.removeAllListeners('warning').on('warning', (warning) => warnings.push(Reflect.get(warning, 'code')));

const engine = new Engine();
const [first, second] = [new Redlock([engine]), new Redlock([engine])];

const options = { periodMs: 5_000, retries: 1 };
let attempts = 0;
const billed = await first.runOnce('bill', options, () => {
  if (++attempts === 1) throw new Error('the payment service is down');
  return 'billed';
});
console.log(billed.ran, attempts); // true 2
console.log((await second.lastRun('bill'))?.outcome); // succeeded
console.log((await second.runOnce('bill', { ...options, when: 'unfinished' }, () => 'again')).ran); // false

const lock = await first.acquire('report');
await first.close();
console.log((await second.inspect('report'))?.token === lock.token); // true

const misspelt = await second
  .tryAcquire('api', 5_000, { permit: 2 } as object)
  .catch((error: unknown) => error);
console.log(misspelt instanceof TypeError); // true
await new Promise((resolve) => setImmediate(resolve));
console.log(warnings.join(' ')); // TIDELOCK_JOB TIDELOCK_SHUTDOWN
process.exit();
