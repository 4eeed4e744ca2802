/** The transaction fence's view of a lock, and the error for a holder that it rejects. */
import { findLockView, type LockView } from '../../hold/lock-view.ts';
import { assertFenced, StaleToken } from '../fence.ts';

/** A {@link Lock} that isn't a permit or a read lock, or a lock of `tidelock/node-redlock`. Pass the lock itself, not a copy. */
export interface ExclusiveLock {
  /** The value that identifies the holder in Redis. */
  readonly value: string;
  /** The holder's fencing token. */
  readonly token?: number | undefined;
}

export interface Holder extends LockView {
  readonly token: number;
}

export function toHolder(lock: ExclusiveLock): Holder {
  assertFenced(lock);
  const view = findLockView(lock);
  if (view === undefined || view.resources.length === 0)
    throw new TypeError('a transaction fence needs the lock itself, and not a copy of its fields');
  if (view.kind !== 'exclusive')
    throw new TypeError(
      `a transaction fence needs an exclusive lock, but got ${view.kind === 'permit' ? 'a permit' : 'a read lock'} for ` +
        `${view.resources.join(', ')}, whose holders would shut each other out. Take an exclusive lock for the data that you write`,
    );
  return { ...view, token: lock.token };
}

export function createStaleToken(
  { token }: Holder,
  resource: string,
  detail = 'another holder has entered since',
): StaleToken {
  return new StaleToken({ resource, token, highest: undefined, reason: 'stale', detail });
}
