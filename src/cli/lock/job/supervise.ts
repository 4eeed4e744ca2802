/**
 * Runs a job under a lock that is already held. This process renews the lock, and reports each renewal to the watchdog,
 * which stops the job before the lock can expire. If either process dies, the other kills the job.
 */
import type { ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { closeSync, constants, openSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Lock } from '../../../locks/redlock/api/lock.ts';
import { forwardSignals, onSignals } from '../../terminal/signal.ts';
import { startCommand } from '../../terminal/start-command.ts';
import { currentSessionId, Job, jobEnvironment } from './job.ts';
import { SignalWitness } from './signal-witness.ts';
import { selfCommandLine, type Watchdog } from './watchdog.ts';
import { callAfter } from './watchdog-process.ts';

export interface SupervisionOptions {
  readonly lock: Lock;
  readonly ttlMs: number;
  readonly watchdog: Watchdog;
  readonly maxHoldMs: number | undefined;
  readonly leavesBackgroundRunning: boolean;
  /** Called if the command has exited, but the job is still running a second later. */
  readonly onBackgroundProcesses: (pids: readonly number[]) => void;
}

/** The job didn't run to its end under the lock. */
export class JobStopped extends Error {}

/** The lock is renewed this early and often so that a short outage of Redis doesn't stop the job. */
const RENEW_AFTER_TTL_FRACTION = 0.1;
const MAX_RENEWAL_INTERVAL_MS = 1_000;
/** The job gets SIGTERM when this share of the TTL is left. */
const SIGTERM_TTL_LEFT_FRACTION = 0.2;
const MAX_STOP_LEAD_MS = 5_000;
/** The job gets SIGKILL when this share of the TTL is left, because finding its processes takes time. */
const SIGKILL_TTL_LEFT_FRACTION = 0.05;
const MAX_KILL_LEAD_MS = 500;
const REPORT_BACKGROUND_AFTER_MS = 1_000;
/** These signals have a meaning only for the command itself, and would kill most of its children. */
const USER_SIGNALS: readonly NodeJS.Signals[] = process.platform === 'win32' ? [] : ['SIGUSR1', 'SIGUSR2'];

/**
 * Resolves to the command's exit code, once the job has exited.
 * @throws JobStopped, CommandNotStarted, or LockLost if the lock expired before the command could start
 */
export async function supervise(
  commandLine: readonly string[],
  supervision: SupervisionOptions,
): Promise<number> {
  const { lock, watchdog, maxHoldMs } = supervision;
  const subject = `the lock on ${lock.resources.join(', ')}`;
  const done = new AbortController();
  let reason: string | undefined;
  const stop = (why: string): void => {
    reason ??= why;
    watchdog.send({ kind: 'stop' });
  };
  const onLoss = (): void => {
    // The watchdog's timers may be late if the machine has slept.
    if (lock.error?.reason === 'expired') sendLeaseToWatchdog(supervision);
    stop(lock.error?.message ?? `${subject} was lost`);
  };
  lock.ensureValid();
  lock.signal.addEventListener('abort', onLoss, { signal: done.signal });
  void keepLockRenewed(supervision, done.signal);
  if (maxHoldMs !== undefined)
    done.signal.onabort = callAfter(Date.now(), maxHoldMs, () =>
      stop(`${subject} has reached its --max-hold`),
    );
  try {
    const code = await runJob(commandLine, supervision);
    const outcome = await watchdog.finish();
    if (outcome === 'died') throw new JobStopped('the watchdog process died, so the command was killed');
    if (outcome === 'dismissed' && lock.isHeld) return code;
    if (outcome === 'dismissed') throw new JobStopped(`${lock.error?.message}, and the command has exited`);
    throw new JobStopped(
      `${reason ?? `${subject} could not be renewed in time`}, so the command was stopped`,
    );
  } finally {
    done.abort();
  }
}

async function runJob(commandLine: readonly string[], supervision: SupervisionOptions): Promise<number> {
  const { lock, watchdog, leavesBackgroundRunning, onBackgroundProcesses } = supervision;
  const id = randomUUID();
  // The ID is enough to find the command, in case this process is killed before it can report the process ID.
  watchdog.send({ kind: 'job', identity: { id } });
  const detached = process.platform !== 'win32' && !hasTerminal();
  const environment = { TIDELOCK_TOKEN: String(lock.token), ...jobEnvironment(id) };
  // Listen first: the command may already be running when `startCommand` returns, and these signals would kill us.
  let command: ChildProcess | undefined;
  const stopUserSignals = onSignals(USER_SIGNALS, (signal) => command?.kill(signal));
  const { child, exited } =
    process.platform === 'win32'
      ? startCommand([...selfCommandLine('lock-launcher'), ...commandLine], environment, {
          stdio: 'inherit',
          shell: true,
        })
      : startCommand(commandLine, environment, { stdio: 'inherit', detached });
  command = child;
  const { pid } = child;
  if (pid === undefined) return exited;
  const job = new Job({ id, pid, session: detached ? pid : currentSessionId() });
  watchdog.send({ kind: 'job', identity: job.identity });
  void watchdog.exited.then((outcome) => outcome === 'died' && job.kill());
  // Started after the command, so that a stop that finds the witness has found the command too.
  const witness = new SignalWitness();
  const forward = (signal: NodeJS.Signals) =>
    witness.whenKnown(signal, (hasReachedUnit) =>
      hasReachedUnit ? job.signalOtherControlGroups(signal) : job.signal(signal),
    );
  const stopForwarding = forwardSignals(child, forward, !detached);
  const code = await exited;
  if (!leavesBackgroundRunning) {
    const timer = setTimeout(() => onBackgroundProcesses(job.pids()), REPORT_BACKGROUND_AFTER_MS);
    await job.waitForExit();
    clearTimeout(timer);
  }
  witness.close();
  stopForwarding();
  stopUserSignals();
  return code;
}

/** Renews the lock until it is lost or `signal` aborts. */
async function keepLockRenewed(supervision: SupervisionOptions, signal: AbortSignal): Promise<void> {
  const { lock, ttlMs } = supervision;
  while (lock.isHeld && !signal.aborted) {
    sendLeaseToWatchdog(supervision);
    // After a failure, try again. The lock's signal reports a loss, and the watchdog enforces the deadline.
    await sleep(Math.min(ttlMs * RENEW_AFTER_TTL_FRACTION, MAX_RENEWAL_INTERVAL_MS), undefined, { signal })
      .then(() => lock.extend({ signal }))
      .catch(() => {});
  }
}

function sendLeaseToWatchdog({ lock, ttlMs, watchdog }: SupervisionOptions): void {
  const sentAtMs = Date.now();
  const { remainingMs } = lock;
  watchdog.send({
    kind: 'lease',
    sentAtMs,
    stopAfterMs: remainingMs - Math.min(ttlMs * SIGTERM_TTL_LEFT_FRACTION, MAX_STOP_LEAD_MS),
    killAfterMs: remainingMs - Math.min(ttlMs * SIGKILL_TTL_LEFT_FRACTION, MAX_KILL_LEAD_MS),
  });
}

/** Whether this process has a controlling terminal. It may have one although all of its streams are redirected. */
function hasTerminal(): boolean {
  try {
    closeSync(openSync('/dev/tty', constants.O_RDONLY | constants.O_NONBLOCK));
    return true;
  } catch {
    return false;
  }
}
