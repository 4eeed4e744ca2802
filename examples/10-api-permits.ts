/**
 * Uses a semaphore to stay within an API's limit of three concurrent calls, across all processes.
 * Run: npm run example -- examples/10-api-permits.ts
 */
import { Engine } from 'tidelock';
import { Redlock } from 'tidelock/redlock';

const ALLOWED = 3;

/** A fake API, which answers after a moment and refuses calls beyond its limit. */
const api = { running: 0, most: 0, refused: 0 };
async function call(): Promise<void> {
  if (api.running === ALLOWED) {
    api.refused++;
    return;
  }
  api.most = Math.max(api.most, ++api.running);
  await new Promise((resolve) => setTimeout(resolve, 5));
  api.running--;
}

const engines = Array.from({ length: 3 }, () => new Engine());
/** Each worker has its own Redlock, as a separate process would. In production, pass Redis clients instead. */
const workers = Array.from({ length: 8 }, () => new Redlock(engines));

await Promise.all(Array.from({ length: 40 }, call));
console.log(`all at once: ${api.refused} of 40 calls refused`);

api.refused = 0;
const work = async (locks: Redlock) => {
  const slots = new Set<number | undefined>();
  for (let i = 0; i < 5; i++)
    await locks.using('api', { permits: ALLOWED, waitMs: 60_000 }, async (permit) => {
      slots.add(permit.slot);
      await call();
    });
  return slots;
};
const used = await Promise.all(workers.map(work));
const slots = new Set(used.flatMap((some) => [...some]));
console.log(
  `with permits: ${api.refused} of 40 refused, ${api.most} at a time, permits ${[...slots].sort().join(', ')}`,
);

await Promise.all(workers.map((locks) => locks.close()));
await Promise.all(engines.map((engine) => engine.close()));
