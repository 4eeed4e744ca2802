/** A confirmation writes the lock back to a server that has lost it, so only a valid lock may send one. */
import { expect, it, vi } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { keysOf } from '../../../../src/locks/redlock/core/key.ts';
import { LockMaintainer } from '../../../../src/locks/redlock/hold/lock-maintainer.ts';
import type { RequestBatcher } from '../../../../src/locks/redlock/instance/request-batcher.ts';
import { buildContext } from '../../../../src/locks/redlock/quorum/quorum-context.ts';

it.each([
  { state: 'is still valid', isHeld: true, count: 1 },
  { state: 'expired while its process was paused', isHeld: false, count: 0 },
])('a lock that $state sends $count confirmations after a reconnect', ({ isHeld, count }) => {
  const context = buildContext(
    [{ name: 'instance', evaluate: () => new Promise(() => {}) }],
    { world: new ManualWorld() },
    {},
    { layout: { naming: 'prefixed' }, onReconnect: () => {}, onGracePeriod: () => {} },
  );
  const send = vi.spyOn(context.batchers[0] as RequestBatcher, 'send').mockImplementation(() => {});
  new LockMaintainer(context, {
    claim: { resources: [keysOf('lock:', 'a')], value: 'me' },
    token: 1,
    isHeld,
    keyTtlLeftMs: 5,
    onStoredAtInstance: () => {},
    markLost: () => {},
  }).confirmLockHeld();
  expect(send).toHaveBeenCalledTimes(count);
});
