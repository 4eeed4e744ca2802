/** Traces a call that acquires a lock. */
import { ignoreContention } from '../error.ts';
import type { LockSubject } from './event.ts';
import type { EventReporter } from './event-reporter.ts';

interface TracedCall {
  /** For `tryAcquire`, contention isn't recorded as an error in the span, and is rethrown after it. */
  readonly isTry: boolean;
  readonly caller: LockSubject & { readonly attempts: number };
}

export async function traceAcquisition<Lock extends { readonly token: number }>(
  reporter: EventReporter,
  { isTry, caller }: TracedCall,
  run: () => Promise<Lock>,
): Promise<Lock> {
  const { resources, purpose } = caller;
  let outcome: Promise<Lock> | undefined;
  const describe = (lock: Lock | undefined) => ({
    outcome: lock === undefined ? 'refused' : 'granted',
    token: lock?.token ?? 0,
    attempts: caller.attempts,
  });
  await reporter.span({ operation: 'acquire', resources, purpose, describe }, () => {
    outcome = run();
    // A probe's refusal is its result.
    if (purpose === 'probe') return outcome.catch(() => undefined);
    return isTry ? outcome.catch(ignoreContention) : outcome;
  });
  return outcome as Promise<Lock>;
}
