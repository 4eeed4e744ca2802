/**
 * A property test of your own code: jobs add to a balance under a lock, while fast-check chooses pauses, clock drift and
 * failovers. The lock alone loses an update, and a fence prevents that.
 * Run: npm run example -- examples/23-fault-property.ts
 */
import assert from 'node:assert';
import * as fc from 'fast-check';
import { Engine, manualClock } from 'tidelock';
import { LockLost, LockUnavailable, MemoryFence, Redlock, StaleToken } from 'tidelock/redlock';

// Otherwise each of the simulated failovers prints a warning.
process.removeAllListeners('warning');

const seconds = fc.integer({ min: 0, max: 30 });
const step = fc.oneof(
  fc.record({
    do: fc.constant('start a job' as const),
    pauseS: seconds,
    rate: fc.constantFrom(1, 0.995, 0.8),
  }),
  fc.record({ do: fc.constant('wait' as const), s: seconds }),
  fc.record({ do: fc.constant('fail over' as const), loseLastS: seconds, overlapS: fc.nat(14) }),
);

const noUpdateIsLost = (isFenced: boolean) =>
  // In fast-check 5, you can also write fc.property.
  fc.asyncProperty(fc.array(step), async (steps) => {
    const time = manualClock();
    const redis = new Engine({ clock: time, replica: true });
    const account = { balance: 0, deposits: 0, fence: isFenced ? new MemoryFence() : undefined }; // your database

    /** Each job runs in its own process, which has its own clock, and pauses between its read and its write. */
    async function deposit(rate: number, pauseMs: number): Promise<void> {
      const clock = time.withRate(rate);
      await new Redlock([redis], { clock, waitMs: 60_000 }).using('account', async (lock) => {
        account.fence?.enter(lock);
        const { balance } = account;
        await clock.pause(pauseMs);
        const write = () => (account.balance = balance + 1);
        if (account.fence === undefined) write();
        else account.fence.run(lock, write); // throws if a later holder has entered
        account.deposits++;
      });
    }

    const jobs = [deposit(1, 0)]; // the application has been running for a minute
    await time.advanceAsync(60_000);
    for (const each of steps) {
      if (each.do === 'start a job') jobs.push(deposit(each.rate, each.pauseS * 1_000).catch(ignoreRefusal));
      if (each.do === 'fail over')
        await redis.failover({ loseLastMs: each.loseLastS * 1_000, overlapMs: each.overlapS * 1_000 });
      await time.advanceAsync(each.do === 'wait' ? each.s * 1_000 : 0);
    }
    await time.advanceUntil(Promise.all(jobs));
    const { deposits, balance } = account;
    const history = steps.map((each) => `\n  ${JSON.stringify(each)}`).join('');
    assert(
      balance === deposits,
      `${deposits} deposits, but a balance of ${balance}, after these steps:${history}`,
    );
  });

/** A job that reports its failure can be retried, so only a silent loss counts. */
function ignoreRefusal(error: unknown): void {
  if (![LockLost, LockUnavailable, StaleToken].some((type) => error instanceof type)) throw error;
}

// The cause of fast-check's error is the failure of the smallest run.
await fc
  .assert(noUpdateIsLost(false), { seed: 1 })
  .catch(({ cause }) => console.log(`without a fence: ${cause.message}`));

await fc.assert(noUpdateIsLost(true), { seed: 1 });
console.log('with a fence: no update is lost in 100 runs');
