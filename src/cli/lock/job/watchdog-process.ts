/**
 * The watchdog of `tidelock lock`, a dead man's switch. It lets a job run only for as long as the main process keeps
 * reporting that the lock is valid. That one rule covers an outage of Redis, Ctrl+Z, a hang and SIGKILL.
 *
 * It runs in its own session, so signals from the terminal or to a process group don't reach it.
 */
import { onSignals, STOP_SIGNALS } from '../../terminal/signal.ts';
import { Job, type JobIdentity } from './job.ts';

export type WatchdogMessage =
  | { readonly kind: 'job'; readonly identity: JobIdentity }
  /** Replaces the times of SIGTERM and SIGKILL. They count from `sentAtMs`, which is a wall-clock time. */
  | {
      readonly kind: 'lease';
      readonly sentAtMs: number;
      readonly stopAfterMs: number;
      readonly killAfterMs: number;
    }
  | { readonly kind: 'stop' }
  /** Dismisses the watchdog. If it is stopping the job, it finishes that first. */
  | { readonly kind: 'finish' };

/** The watchdog's exit code if it has stopped the job. */
export const EXIT_STOPPED_JOB = 70;

const SIGKILL_DELAY_MS = 5_000;
/** Timers don't count the time that the machine sleeps, so the wall clock is read at least this often. */
const CLOCK_CHECK_INTERVAL_MS = 250;

export function runWatchdog(): void {
  let job: Job | undefined;
  let isStopping = false;
  let cancels: readonly (() => void)[] = [];
  const stop = (): void => {
    if (isStopping || job === undefined || job.pids().length === 0) return;
    isStopping = true;
    job.signal('SIGTERM');
    // A suspended process can't handle SIGTERM until it continues.
    job.signal('SIGCONT');
    setTimeout(() => job?.kill(), SIGKILL_DELAY_MS);
  };
  const finish = async (): Promise<void> => {
    if (isStopping) await job?.waitForExit();
    process.exit(isStopping ? EXIT_STOPPED_JOB : 0);
  };
  const kill = (): void => {
    stop();
    job?.kill();
  };
  process.on('message', (message: WatchdogMessage) => {
    if (message.kind === 'job') job = new Job(message.identity);
    else if (message.kind === 'stop') stop();
    else if (message.kind === 'finish') void finish();
    else {
      for (const cancel of cancels) cancel();
      const { sentAtMs, stopAfterMs, killAfterMs } = message;
      cancels = [callAfter(sentAtMs, stopAfterMs, stop), callAfter(sentAtMs, killAfterMs, kill)];
    }
  });
  process.on('disconnect', () => {
    job?.kill();
    process.exitCode = EXIT_STOPPED_JOB;
    for (const cancel of cancels) cancel();
    // On Windows, killing is asynchronous.
    setTimeout(() => process.exit(), CLOCK_CHECK_INTERVAL_MS);
  });
  // systemd signals every process of a unit. The job still needs its watchdog while it cleans up.
  onSignals([...STOP_SIGNALS, 'SIGUSR1', 'SIGUSR2'], () => {});
  process.send?.('ready', undefined, undefined, () => {});
}

/** Calls back when either the wall clock or the monotonic clock says that the delay is over. Returns a cancel function. */
export function callAfter(sinceMs: number, delayMs: number, callback: () => void): () => void {
  const monotonicAtMs = performance.now() + delayMs - Math.max(0, Date.now() - sinceMs);
  const leftMs = () => Math.min(monotonicAtMs - performance.now(), sinceMs + delayMs - Date.now());
  const schedule = () => setTimeout(check, Math.max(0, Math.min(leftMs(), CLOCK_CHECK_INTERVAL_MS)));
  const check = (): void => {
    if (leftMs() <= 0) callback();
    else timer = schedule();
  };
  let timer = schedule();
  return () => clearTimeout(timer);
}
