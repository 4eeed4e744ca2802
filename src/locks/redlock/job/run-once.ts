/**
 * Runs a periodic job once per period, in only one of the processes that try. The job's lock keeps runs from
 * overlapping, and makes reading and advancing the schedule (schedule.lua) atomic. Any two quorums share an instance,
 * so the lock's next holder sees the new schedule.
 */
import { checkInteger } from '../../../base/input/option-value.ts';
import { warn } from '../../../base/input/warning.ts';
import { MAX_TIMEOUT_MS, type Timer, type World } from '../../../base/world.ts';
import { textOf } from '../../../client/normalise-reply.ts';
import { keysOf } from '../core/key.ts';
import { jobScheduleRequest } from '../core/request.ts';
import { LockLost, LockUnavailable } from '../error.ts';
import { pauseLeftMs } from '../failure/advice.ts';
import type { Lock } from '../lock.ts';
import { type LockOptions, MAX_DURATION_MS, MIN_TTL_MS, resolveLockOptions } from '../option.ts';
import type { Outcome, QuorumLocks } from '../quorum-locks.ts';
import { isSimulation } from '../scheduling/async-context.ts';
import { sleep } from '../scheduling/sleep.ts';
import type { LockCallback } from '../using.ts';
import { askQuorum } from '../voting/ask-quorum.ts';
import { areClientsClosed, type QuorumContext } from '../voting/quorum-context.ts';
import { retryDelayMs } from '../wait/retry.ts';

/** Options for {@link Redlock.runOnce}. */
export interface RunOnceOptions extends Pick<LockOptions, 'ttlMs' | 'label' | 'maxHoldMs' | 'signal'> {
  /** The interval at which your scheduler calls `runOnce`, in milliseconds. Use the same value in all processes, except while a deployment changes it. */
  readonly periodMs: number;
  /**
   * How long to keep trying while Redis is down or in its grace period, in milliseconds. Set it for a job that runs
   * rarely, so that an outage doesn't cost a run. The call never waits for another process's run, and stops trying after
   * `close()`, even with `drainMs`.
   * @defaultValue No wait for an outage. A grace period is waited out, for up to a minute or one period if that is longer
   */
  readonly waitMs?: number;
}

/** Covers the grace periods of default options. */
const MIN_GRACE_WAIT_MS = 60_000;

export async function runOnce<T>(
  locks: QuorumLocks,
  name: string,
  { periodMs, waitMs, ...options }: RunOnceOptions,
  callback: LockCallback<T>,
): Promise<Outcome<T>> {
  const { settings, cancellations, quorum } = locks.context;
  checkInteger('periodMs', periodMs, MIN_TTL_MS, MAX_DURATION_MS);
  resolveLockOptions(settings, { ...options, waitMs: waitMs ?? 0 });
  const startMs = settings.world.monotonicMs();
  let limitMs = waitMs ?? 0;
  let hasHeld = false;
  let isSkipped = false;
  const runIfDue = async (lock: Lock): Promise<Outcome<T>> => {
    hasHeld = true;
    isSkipped = !(await claimPeriod(locks.context, name, periodMs));
    if (isSkipped) return { ran: false };
    lock.ensureValid();
    lock.signal.throwIfAborted();
    const stopWatching = warnIfOverdue(settings.world, name, periodMs);
    try {
      return { ran: true, value: await callback(lock) };
    } finally {
      stopWatching();
    }
  };
  for (let attempt = 1; ; attempt++) {
    try {
      const outcome = await locks.tryUsing(name, options, runIfDue);
      return outcome.ran ? outcome.value : outcome;
    } catch (error) {
      // A call that has skipped the job did nothing under its lock, so it doesn't matter whether it lost that.
      if (isSkipped && error instanceof LockLost) return { ran: false };
      // Once the lock was held, the schedule may have been advanced, and another attempt would be skipped silently.
      if (hasHeld || !(error instanceof LockUnavailable)) throw error;
      if (error.isClosing || areClientsClosed(locks.context)) throw error;
      if (waitMs === undefined && pauseLeftMs(error.verdicts, quorum) > 0)
        limitMs = Math.max(periodMs, MIN_GRACE_WAIT_MS);
      const leftMs = startMs + limitMs - settings.world.monotonicMs();
      if (leftMs <= 0) throw error;
      locks.outage.warnIfLong(startMs, error.verdicts, () => error);
      const delayMs = retryDelayMs(settings.retry, attempt, () => settings.world.random());
      await sleep(settings.world, Math.min(delayMs, leftMs), cancellations.forSignal(options.signal));
    }
  }
}

/** Warns of a run that makes all processes skip the job, because to them that looks normal. Returns a function that stops it. */
function warnIfOverdue(world: World, name: string, periodMs: number): () => void {
  // Another timer would also change the schedules that replay tokens refer to.
  if (isSimulation(world)) return () => {};
  let timer: Timer;
  const waitFor = (ms: number) => {
    const onDue = () =>
      ms > MAX_TIMEOUT_MS
        ? waitFor(ms - MAX_TIMEOUT_MS)
        : warn(
            'TIDELOCK_SLOW_JOB',
            `The job ${name} has been running for two periods of ${periodMs} ms, and all processes skip it while this run ` +
              'holds the lock. Find out why it hangs, and set maxHoldMs to limit a run.',
          );
    timer = world.setTimer(onDue, Math.min(ms, MAX_TIMEOUT_MS));
  };
  waitFor(2 * periodMs);
  return () => timer.cancel();
}

/** Advances the schedule if the job is due, and returns whether it was. @throws LockUnavailable if no quorum answers */
async function claimPeriod(context: QuorumContext, name: string, periodMs: number): Promise<boolean> {
  const { lock: key } = keysOf(`${context.settings.prefix}due:`, name);
  const readings = await askQuorum(context, {
    resource: name,
    action: 'read the schedule of',
    request: jobScheduleRequest(key, periodMs),
    parse: (answer, instance) => {
      const [word, nextDue] = answerToStrings(answer);
      return word === 'due' || word === 'early' ? { instance, nextDue } : undefined;
    },
    // An instance that has lost its data always replies `due`, so one `due` proves nothing. Only an `early` reply lets
    // us stop waiting for the other instances.
    isEnough: (answers) => answers.some(isNotDueYet),
  });
  if (readings.some(isNotDueYet)) return false;
  await askQuorum(context, {
    resource: name,
    action: 'advance the schedule of',
    // Each instance gets the time that it proposed, by its own clock. One that hasn't answered keeps its old schedule.
    request: (instance) => {
      const nextDue = readings.find((reading) => reading.instance === instance)?.nextDue;
      return nextDue === undefined ? undefined : jobScheduleRequest(key, periodMs, nextDue);
    },
    parse: (answer) => answerToStrings(answer)[0] === 'stored' || undefined,
  });
  return true;
}

function isNotDueYet({ nextDue }: { readonly nextDue: string | undefined }): boolean {
  return nextDue === undefined;
}

function answerToStrings(answer: unknown): readonly (string | undefined)[] {
  return Array.isArray(answer) ? answer.map(textOf) : [];
}
