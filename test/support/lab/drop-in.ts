/** The lab's adapter for tidelock/node-redlock, which uses only what a user of the `redlock` package would. */

import type { Client } from '../../../src/locks/node-redlock/error.ts';
import { ACQUIRED_STATE_KEY } from '../../../src/locks/node-redlock/lock.ts';
import { getSharedQuorum } from '../../../src/locks/node-redlock/plain-quorum.ts';
import Redlock, { ExecutionError, type Lock } from '../../../src/node-redlock.ts';
import type { PortAdapter } from '../../../src/test-tools/lab/adapter/adapter.ts';
import { planRetries } from '../../../src/test-tools/lab/adapter/retry-interval.ts';

const holderOf = (value: string) => value.slice(0, value.lastIndexOf('|'));

export const dropInAdapter: PortAdapter = {
  name: 'tidelock/node-redlock',
  fenced: true,
  takesSeveral: true,
  tells: { byUs: 1_000, afterJumpUs: 1_001_000 },
  readLock: (key, value) =>
    key.startsWith('tidelock:') ? undefined : { resource: key, holder: holderOf(value) },
  start: ({ world, instances, terms: { ttlMs, waitMs, clockRateBound } }) => {
    const { delayMs, retryCount } = planRetries(waitMs);
    const redlock = new Redlock(instances, {
      retryCount,
      retryDelay: delayMs,
      retryJitter: delayMs / 2,
      driftFactor: 2 * clockRateBound,
    });
    // Give the quorum the simulated clock, and grace periods in proportion to the lab's short TTLs.
    const { locks } = getSharedQuorum(instances as unknown as Client[], redlock.settings, {
      options: { world, maxTtlMs: 2 * ttlMs, label: '' },
      safeguardOverrides: { overlapMs: 1.5 * ttlMs },
    });
    const automaticExtensionThreshold = Math.min(ttlMs / 2, ttlMs - 100);
    return {
      acquire: ({ resource, resources = [resource], ttlMs }) => redlock.acquire(resources, ttlMs),
      extend: (lock: Lock, ttlMs) => lock.extend(ttlMs),
      release: (lock: Lock) => lock.release(),
      ...(automaticExtensionThreshold > 0 && {
        using: ({ resource, resources = [resource], ttlMs }, routine) =>
          redlock.using(resources, ttlMs, { automaticExtensionThreshold }, (signal, context) =>
            routine({
              signal,
              token: context.lock.token as number,
              get remainingMs() {
                return context.lock.expiration - world.nowMs();
              },
            }),
          ),
      }),
      remainingMs: (lock: Lock) => lock.expiration - world.nowMs(),
      // Only `using` has a signal in redlock's API, but the lab expects one for every lock.
      signal: (lock: Lock) => lock[ACQUIRED_STATE_KEY]?.heldLock.upkeep.watchSignal() as AbortSignal,
      token: (lock: Lock) => lock.token ?? 0,
      holder: (lock: Lock) => holderOf(lock.value),
      isRefusal: (error) => error instanceof ExecutionError,
      close: () => locks.close(),
    };
  },
};
