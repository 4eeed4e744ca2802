/** Implements `lastRun`, which reports a job's last attempt. */

import { inspect } from '../inspect/inspect.ts';
import { normalizeResources } from '../option.ts';
import type { QuorumLocks } from '../wiring/quorum-locks.ts';
import { findLatest, type JobRun, toJobRun } from './attempt-record.ts';
import { Schedule } from './schedule.ts';

/** @throws LockUnavailable if no quorum answers */
export async function lastRun(locks: QuorumLocks, name: string): Promise<JobRun | undefined> {
  locks.context.cancellations.throwIfClosed(normalizeResources(name));
  const schedule = new Schedule(locks.context, name);
  const readLatest = async () => findLatest((await schedule.read()).map(({ last }) => last));
  const record = await readLatest();
  if (record?.outcome !== 'running' || (await inspect(locks, name))?.token === record.token)
    return record && toJobRun(record, false);
  // The attempt may have ended properly between those two requests.
  const again = await readLatest();
  return again && toJobRun(again, again.id === record.id);
}
