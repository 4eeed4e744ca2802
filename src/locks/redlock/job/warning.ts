/** The warnings about `runOnce` jobs. */
import type { Host } from '../../../base/host/host.ts';
import { MAX_TIMEOUT_MS, type Timer } from '../../../base/world.ts';

/** Reports a failure that no call may reject with, because a retry can follow it. */
export function warnOfJob(host: Host, message: string): void {
  host.warn('TIDELOCK_JOB', message);
}

/** Warns of a run that makes all processes skip the job, because to them that looks normal. Returns a function that stops it. */
export function warnIfOverdue(host: Host, name: string, periodMs: number): () => void {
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
