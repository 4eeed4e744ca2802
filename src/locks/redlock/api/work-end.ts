/** Decides whether work has kept its lock to the end. `using` and `await using` share these checks, so they report the same losses. */
import type { LockLost } from '../error.ts';
import type { HeldLock } from '../hold/held-lock.ts';
import type { Release } from '../hold/release.ts';

interface Handle {
  readonly held: HeldLock;
  readonly isNested: boolean;
  ensureValid(): void;
}

/** Call it before the release. @throws LockLost unless the lock is still within its deadline, or was transferred */
export function ensureHeldAtEnd(lock: Handle): void {
  const { held } = lock;
  // If the holder hasn't asked, the release decides about a lock that is merely unconfirmed.
  if (held.state !== 'transferred') (lock.isNested || held.doubt !== undefined ? lock : held).ensureValid();
}

/** A TTL above the grace period only protects the lock while Redis keeps confirming it. Otherwise the release must find it. */
export function isUnconfirmed(held: HeldLock): boolean {
  return held.state === 'held' && held.trustedMs < 1;
}

/** A lock can be lost within its deadline, as in a failover. Only its release shows that. */
export function findLossAtRelease(
  held: HeldLock,
  release: Release | undefined,
  wasUnconfirmed: boolean,
): LockLost | undefined {
  if (release?.wasHeld !== false) return undefined;
  return held.takeover ?? (wasUnconfirmed ? held.lossRecord?.loss : undefined);
}
