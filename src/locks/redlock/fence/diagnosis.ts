/**
 * Explains mistakes with the fences that compare tokens. They must not replace a foreign token, as the transaction fence does:
 * a holder that entered again would then commit what it had read before.
 */
import { warnOnce } from '../../../base/input/warning.ts';
import { findLockView } from '../hold/lock-view.ts';
import { isExploring } from '../scheduling/async-context.ts';

/** Whether Redis confirms that a rejected holder still has its exclusive lock, which rules out a later holder. */
export async function isStillHolder(fenced: object): Promise<boolean> {
  // More requests would change the race explorer's schedules, and break replay codes.
  if (isExploring()) return false;
  const view = findLockView(fenced);
  // Without an answer, the fence's own error stands.
  return view?.kind === 'exclusive' && view.confirm().catch(() => false);
}

export function warnIfPermit(fenced: object): void {
  if ('slot' in fenced && fenced.slot !== undefined && findLockView(fenced) !== undefined)
    warnOnce(
      'TIDELOCK_FENCE',
      "A semaphore's permit has entered a fence. Two permits can have the same token, so the fence may let both holders write. " +
        'Take an exclusive lock. If each permit has its own data, pass { resources, token } with lock.slot in the name or the row.',
    );
}
