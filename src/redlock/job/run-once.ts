/**
 * Runs a periodic job once per period, in only one of the processes that try. The job's lock keeps runs from
 * overlapping, and makes reading and advancing the schedule (schedule.lua) atomic. Any two quorums share an instance,
 * so the lock's next holder sees the new schedule.
 */
import { textOf } from '../../client/reply-word.ts';
import { keysOf } from '../instance/key.ts';
import { scheduleRequest } from '../instance/request.ts';
import { askQuorum } from '../quorum/ask-all.ts';
import { LONGEST_MS, type LockOptions, SHORTEST_TTL_MS, whole } from '../quorum/option.ts';
import type { QuorumContext } from '../quorum/quorum-context.ts';
import type { Outcome, QuorumLocks } from '../quorum-locks.ts';
import type { LockCallback } from '../using.ts';

/** Options for {@link Redlock.runOnce}. */
export interface RunOnceOptions extends Pick<LockOptions, 'ttlMs' | 'label' | 'maxHoldMs' | 'signal'> {
  /** The interval at which your scheduler calls `runOnce`, in milliseconds. All processes must use the same value. */
  readonly periodMs: number;
}

export async function runOnce<T>(
  locks: QuorumLocks,
  name: string,
  { periodMs, ...options }: RunOnceOptions,
  callback: LockCallback<T>,
): Promise<Outcome<T>> {
  whole('periodMs', periodMs, SHORTEST_TTL_MS, LONGEST_MS);
  const outcome = await locks.tryUsing(name, options, async (lock): Promise<Outcome<T>> => {
    const read = await askSchedule(locks.context, name, periodMs, 'read');
    if (read.includes('early')) return { ran: false };
    await askSchedule(locks.context, name, periodMs, 'advance');
    lock.ensureValid();
    lock.signal.throwIfAborted();
    return { ran: true, value: await callback(lock) };
  });
  return outcome.ran ? outcome.value : outcome;
}

/** @throws LockUnavailable if no quorum answers */
function askSchedule(
  context: QuorumContext,
  name: string,
  periodMs: number,
  action: 'read' | 'advance',
): Promise<readonly string[]> {
  const { lock: key } = keysOf(`${context.settings.prefix}due:`, name);
  return askQuorum(context, {
    resource: name,
    action: `${action} the schedule of`,
    request: scheduleRequest(key, periodMs, action),
    read: (answer) => ['due', 'early'].find((word) => Array.isArray(answer) && textOf(answer[0]) === word),
    // An instance that has lost its data always replies `due`, so one `due` proves nothing. Only an `early` reply lets
    // us stop waiting for the other instances.
    isEnough: (answers) => action === 'read' && answers.includes('early'),
  });
}
