/** What the processes of a service run do until the run ends. They all compete for one name. */
import { Election } from '../../../../src/redlock/job/election.ts';
import { runOnce } from '../../../../src/redlock/job/run-once.ts';
import type { Lock } from '../../../../src/redlock/lock.ts';
import { LONG_TTLS, pick, type WorkloadName } from './plan.ts';
import type { Hold } from './referee.ts';
import type { ServiceProcess } from './service-process.ts';

export const NAME = 'job';
/** Holders look at their locks this often in one TTL. */
const STEPS_IN_TTL = 8;

export const WORKLOADS: Readonly<Record<WorkloadName, (process: ServiceProcess) => Promise<void>>> = {
  /** Holders renew their lock, rely on its TTL, or abandon it. */
  locks: (process) =>
    process.repeat(async () => {
      const { locks, chance } = process;
      await think(process);
      const { options, holdOf } = request(process);
      if (chance.happens(0.5)) return locks.using(NAME, options, (lock) => work(process, holdOf(lock)));
      const lock = await locks.acquire(NAME, options);
      await work(process, holdOf(lock));
      if (chance.happens(0.9)) await lock.release();
    }),

  /** Timers are not aligned, and fire twice as often as they should. */
  jobs: (process) =>
    process.repeat(async () => {
      const { locks, plan, chance, referee } = process;
      await process.sleep(chance.whole(1, plan.periodMs));
      const { options, holdOf } = request(process);
      await runOnce(locks, NAME, { ttlMs: options.ttlMs, periodMs: plan.periodMs }, async (lock) => {
        const hold = holdOf(lock);
        referee.ran(hold);
        if (chance.happens(0.3)) await work(process, hold);
      });
    }),

  /** Leaders resign after a while, and campaign again. */
  leader: (process) =>
    process.repeat(async () => {
      const { options, holdOf } = request(process);
      const lead = async (lock: Lock) => {
        await work(process, holdOf(lock));
        resign();
      };
      let resign = () => {};
      const hasLed = new Promise<void>((resolve) => (resign = resolve));
      const onError = (error: unknown) => process.expect(error);
      const election = new Election(process.locks, NAME, lead, { ttlMs: options.ttlMs, onError });
      await hasLed;
      await election.resign();
      await think(process);
    }),

  /** Each ticket is delivered to every process, some of them at the same moment. */
  transfer: (process) =>
    process.repeat(async () => {
      const { locks, chance, plan } = process;
      const { options, holdOf } = request(process);
      const lock = await locks.acquire(NAME, options);
      const { isLong } = holdOf(lock);
      const ticket = await lock.transfer();
      process.broadcast(
        () => pick(chance, [0, 0, 0.05, 0.5, 2]) * plan.ttlMs,
        (receiver) => adopt(receiver, ticket, isLong),
      );
      await think(process);
    }),
};

async function adopt(process: ServiceProcess, ticket: string, isLong: boolean): Promise<void> {
  const { options, holdOf } = request(process);
  await process.locks.usingAdopted(ticket, options, (lock) => {
    const hold = holdOf(lock);
    process.referee.adopted(ticket, hold, isLong);
    return work(process, hold);
  });
}

/** The options of one call, and the function that reports its lock to the referee. */
function request(process: ServiceProcess) {
  const { plan, chance, referee } = process;
  const isLong = chance.happens(plan.longShare);
  const [askedAtMs, wasOnOldMaster] = [process.nowMs, process.isOnOldMaster];
  const holdOf = (lock: Lock): Hold => {
    const isFromOldMaster = wasOnOldMaster || process.isOnOldMaster;
    const hold = { party: process, lock, isLong, askedAtMs, atMs: process.nowMs, isFromOldMaster };
    if (lock.isHeld) referee.granted(hold);
    return hold;
  };
  return { options: { ttlMs: plan.ttlMs * (isLong ? LONG_TTLS : 1), waitMs: 2 * plan.ttlMs }, holdOf };
}

async function work(process: ServiceProcess, hold: Hold): Promise<void> {
  const { plan, chance, referee } = process;
  const steps = chance.whole(1, pick(chance, [1, STEPS_IN_TTL, 4 * STEPS_IN_TTL]));
  for (let step = 0; step < steps && !process.isOver && referee.works(hold); step++)
    await process.sleep(plan.ttlMs / STEPS_IN_TTL);
  if (!process.isOver) referee.finished(hold);
}

function think(process: ServiceProcess): Promise<void> {
  return process.sleep(process.chance.whole(1, process.plan.ttlMs / 4));
}
