/** A reply from before the restart check doesn't count, and its request is repeated. The server may have stored the lock anyway. */
import { expect, it } from 'vitest';
import { advanceTime, serviceFixture } from '../../../support/redlock/quorum.ts';

it.each([
  ['acquire', 0],
  ['join', 20],
])(
  'releases a lock that a late %s has stored, although its repeat is refused',
  async (late, spareAfterMs) => {
    const { trueClock, nodes, pod } = serviceFixture(3);
    const options = { ttlMs: 1_000, maxTtlMs: 1_000, spareAfterMs: 0 };
    const [locks, others] = [pod({ ...options, spareAfterMs }), pod(options)];
    const use = (client: typeof locks) => client.using('other', () => advanceTime(trueClock, 300, 10));
    await use(locks);
    await use(others);
    const node = nodes[2]!;

    // The release overtakes the request, and a restart loses its tombstone.
    node.linkBehaviour = (script) => (script === late ? { requestDelayMs: 5_000 } : {});
    await locks.using('job', () => advanceTime(trueClock, 300, 10));
    node.linkBehaviour = () => ({});
    node.restartEmpty();
    for (let i = 0; i < 10; i++) await use(others);

    // The server grants the request while the client is still checking it.
    node.linkBehaviour = (script) => (script === 'check' ? { requestDelayMs: 2_000 } : {});
    node.reconnect();
    node.linkBehaviour = (script) => (script === 'check' ? { requestDelayMs: 300 } : {});
    await advanceTime(trueClock, 1_900, 10);

    // Another restart begins a grace period, so the repeat is refused.
    node.restartWith('kept');
    expect(node.holder('job')).not.toBeNull();
    await advanceTime(trueClock, 400, 10);
    expect(node.holder('job')).toBeNull();
  },
);
