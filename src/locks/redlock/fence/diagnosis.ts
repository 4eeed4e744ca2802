/**
 * Explains mistakes with the fences that compare tokens. They must not replace a foreign token, as the transaction fence does:
 * a holder that entered again would then commit what it had read before.
 */

import type { Host } from '../../../base/host/host.ts';
import { findLockView } from '../hold/lock-view.ts';

/** Whether Redis confirms that a rejected holder still has its exclusive lock, which rules out a later holder. */
export async function isStillHolder(fenced: object, host: Host): Promise<boolean> {
  const view = findLockView(fenced);
  if (view?.kind !== 'exclusive' || host.hasRemovedLock(view.value)) return false;
  // Without an answer, the fence's own error stands.
  return host.runCheck(() => view.confirm()).catch(() => false);
}

export function assertNoPermit(fenced: object): void {
  if ('slot' in fenced && fenced.slot !== undefined && findLockView(fenced) !== undefined)
    throw new TypeError(
      "A semaphore's permit can't enter a fence. Two permits can have the same token, so the fence would let both holders write. " +
        'Take an exclusive lock. If each permit has its own data, pass { resources, token } with lock.slot in the name or the row.',
    );
}
