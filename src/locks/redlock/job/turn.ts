/** One turn of a `runOnce` call under the job's lock: it reads the schedule, claims an attempt, runs it and records the outcome. */
import type { Host } from '../../../base/host/host.ts';
import type { Timer } from '../../../base/world.ts';
import { MAX_TIMEOUT_MS } from '../../../base/world.ts';
import type { Lock } from '../api/lock.ts';
import type { LockCallback } from '../call/callback.ts';
import { sleep } from '../scheduling/sleep.ts';
import { areClientsClosed } from '../voting/quorum-context.ts';
import type { Outcome, QuorumLocks } from '../wiring/quorum-locks.ts';
import { type Attempt, formatAttemptId } from './attempt-record.ts';
import { indexJob } from './job-index.ts';
import { type JobTerms, type Plan, pauseAfterMs, planAttempt } from './plan.ts';
import { Schedule } from './schedule.ts';

export interface Job<T> extends JobTerms {
  readonly locks: QuorumLocks;
  readonly name: string;
  readonly callback: LockCallback<T>;
  /** When the call began, on the monotonic clock. */
  readonly calledAtMs: number;
  /** The runs whose callback is running in this process. */
  readonly runningJobs: Set<string>;
}

export type TurnState<T> =
  | { readonly kind: 'waiting' | 'claiming' }
  | Exclude<Plan, { readonly kind: 'start' }>
  | { readonly kind: 'attempted'; readonly attempt: Attempt }
  | { readonly kind: 'succeeded'; readonly value: T };

/** A claim only fails if a former holder has written since the read, and each of those writes at most twice. */
const MAX_CLAIMS = 3;
const MAX_RECORD_TRIES = 10;
const RECORD_RETRY_MS = 1_000;

export class Turn<T> {
  /** How far the turn has got. It can outlast its lock, so this is how the call learns what an error has interrupted. */
  state: TurnState<T> = { kind: 'waiting' };
  readonly #job: Job<T>;
  readonly #ownRun: number | undefined;
  readonly #schedule: Schedule;

  /** @param ownRun the run of which the call has already made an attempt */
  constructor(job: Job<T>, ownRun: number | undefined) {
    this.#job = job;
    this.#ownRun = ownRun;
    this.#schedule = new Schedule(job.locks.context, job.name);
  }

  async take(lock: Lock): Promise<Outcome<T>> {
    const { periodMs } = this.#job;
    let indexed: Promise<void> | undefined;
    this.state = { kind: 'claiming' };
    for (let claims = 0; claims < MAX_CLAIMS; claims++) {
      const readings = await this.#read();
      const plan = planAttempt(readings, {
        ...this.#job,
        token: lock.token,
        ownRun: this.#ownRun,
        isRunningHere: (run) => this.#job.runningJobs.has(this.#formatRunKey(run)),
      });
      if (plan.kind !== 'start') {
        this.state = plan;
        return { ran: false };
      }
      // Leave the period to another process, if this one already knows that it can't use it.
      ensureUsable(lock);
      const id = formatAttemptId(plan.attempt, lock);
      const claimed = this.#schedule.claim(readings, { id, periodMs, timesOn: plan.timesOn });
      // Sent with the claim, because the process may not survive the attempt.
      indexed ??= indexJob(this.#job.locks, this.#job.name, periodMs);
      if (await claimed) return this.#attempt(lock, plan.attempt, indexed);
    }
    this.state = { kind: 'pause', ms: pauseAfterMs(1, periodMs) };
    return { ran: false };
  }

  #read() {
    const { locks, periodMs, retries, when, calledAtMs } = this.#job;
    if (when !== 'due') return this.#schedule.read();
    // The job is due again after half a period. A call that has waited for that long must not start the next run.
    const waitedMs = locks.context.settings.world.monotonicMs() - calledAtMs;
    return this.#schedule.read(periodMs, waitedMs, retries === 0);
  }

  async #attempt(lock: Lock, attempt: Attempt, indexed: Promise<void>): Promise<Outcome<T>> {
    const { locks, name, periodMs, retries, callback, runningJobs } = this.#job;
    const { held } = lock;
    const runKey = this.#formatRunKey(attempt.run);
    const stopWatching = warnIfOverdue(locks.context.settings.host, name, periodMs);
    const notifier = held.upkeep.watch();
    this.state = { kind: 'attempted', attempt };
    runningJobs.add(runKey);
    try {
      ensureUsable(lock);
      const value = await callback(lock);
      // A job that watches its signal returns early, for example in a shutdown. That isn't a success.
      // Reading `isHeld` or `signal.aborted` after a blocked event loop would give up a long lock that Redis still has.
      if (held.state === 'transferred' || (held.checkHeld() && !notifier.wasAborted))
        this.state = { kind: 'succeeded', value };
      else if (retries > 0) lock.signal.throwIfAborted();
      return { ran: true, value };
    } finally {
      runningJobs.delete(runKey);
      stopWatching();
      await Promise.all([this.#record(lock, attempt), indexed]);
    }
  }

  /** Insists on a success that others would otherwise retry, for as long as the lock keeps them out. Never rejects. */
  async #record(lock: Lock, attempt: Attempt): Promise<void> {
    const { locks, name, periodMs } = this.#job;
    const { settings, renewalCancellations } = locks.context;
    const outcome = this.state.kind === 'succeeded' ? 'succeeded' : 'failed';
    const [id, pauseMs] = [formatAttemptId(attempt, lock), pauseAfterMs(attempt.attempt, periodMs)];
    for (let tries = 1; !(await this.#schedule.end(id, outcome, pauseMs)); tries++) {
      if (outcome === 'failed' || attempt.attempt > attempt.retries) return;
      if (tries === MAX_RECORD_TRIES || !lock.held.checkHeld() || areClientsClosed(locks.context)) {
        const message = `The job ${name} has succeeded, but Redis is unavailable and didn't record that, so it may be retried.`;
        return settings.host.warn('TIDELOCK_JOB', message);
      }
      await sleep(settings.world, RECORD_RETRY_MS, renewalCancellations.forSignal(undefined));
    }
  }

  #formatRunKey(run: number): string {
    return `${run} ${this.#job.name}`;
  }
}

/** @throws LockLost if the lock is lost, or `close()` has asked its holder to stop */
function ensureUsable(lock: Lock): void {
  lock.ensureValid();
  if (lock.held.upkeep.watch().wasAborted) lock.signal.throwIfAborted();
}

/** Warns of a run that makes all processes skip the job, because to them that looks normal. Returns a function that stops it. */
function warnIfOverdue(host: Host, name: string, periodMs: number): () => void {
  let timer: Timer;
  const waitFor = (ms: number) => {
    const onDue = () =>
      ms > MAX_TIMEOUT_MS
        ? waitFor(ms - MAX_TIMEOUT_MS)
        : host.warn(
            'TIDELOCK_SLOW_JOB',
            `The job ${name} has been running for two periods of ${periodMs} ms, and all processes skip it while this run ` +
              'holds the lock. Find out why it hangs, and set maxHoldMs to limit a run.',
          );
    timer = host.setWatchdog(onDue, Math.min(ms, MAX_TIMEOUT_MS));
  };
  waitFor(2 * periodMs);
  return () => timer.cancel();
}
