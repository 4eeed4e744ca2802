/**
 * Locks on a quorum of in-process engines, which behave like three Redis servers, of which one fails, and then two.
 * Use this in tests: these engines don't listen on a port, so their locks only exclude callers in this process.
 * Run: npm run example -- examples/06-embedded-quorum.ts
 */
import { Engine } from 'tidelock';
import { LockUnavailable, Redlock } from 'tidelock/redlock';

const engines = Array.from({ length: 3 }, () => new Engine());
const locks = new Redlock(engines, { ttlMs: 10_000 });

/** Locks both accounts in one call, so that opposite transfers can't deadlock. */
const balance = { alice: 100, bob: 100 };
async function transfer(from: 'alice' | 'bob', to: 'alice' | 'bob', amount: number): Promise<void> {
  await using lock = await locks.acquire([`account:${from}`, `account:${to}`]);
  const [left, right] = [balance[from], balance[to]];
  await new Promise(setImmediate); // other transfers can run here, but they wait for the lock
  lock.ensureValid(); // only a fence also stops a holder that doesn't know of its loss
  balance[from] = left - amount;
  balance[to] = right + amount;
}

await Promise.all([
  ...Array.from({ length: 30 }, () => transfer('alice', 'bob', 1)),
  ...Array.from({ length: 20 }, () => transfer('bob', 'alice', 2)),
]);
console.log(`after 50 transfers at once: alice ${balance.alice}, bob ${balance.bob}`);

// A second Redlock plays the part of another process. Its error contains each server's answer.
const elsewhere = new Redlock(engines, { waitMs: 0 });
const held = await locks.acquire('report');
const refusal = await elsewhere.acquire('report').catch((error: unknown) => error);
if (refusal instanceof LockUnavailable)
  console.log(`refused: ${refusal.verdicts.filter(({ kind }) => kind === 'held').length} instances say held`);

await held.release();
const next = await elsewhere.acquire('report');
console.log(`then granted, with a larger token: ${next.token > held.token}`);

await next.release();

// Two of three servers are still a majority, but one isn't.
for (const [index, engine] of engines.slice(0, 2).entries()) {
  await engine.kill();
  const outcome = await elsewhere
    .using('report', () => 'granted')
    .catch((error: unknown) => (error as Error).message);
  console.log(`with ${index + 1} of 3 engines killed: ${outcome}`);
}

await Promise.all([locks.close(), elsewhere.close()]);
await Promise.all(engines.map((engine) => engine.close()));
