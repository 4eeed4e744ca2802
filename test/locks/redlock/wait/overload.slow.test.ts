/**
 * Calls arrive much faster than they can be served, so the first waiter is always about to give up. The lock must stay in use
 * nonetheless. Time is virtual, and a round trip takes about 10 ms.
 */
import { describe, expect, it } from 'vitest';
import { type LockOptions, LockUnavailable, Redlock } from '../../../../src/redlock.ts';
import { NetworkLink } from '../../../support/redlock/network.ts';
import { DriftingWorld, quorumFixture } from '../../../support/redlock/quorum.ts';

const PATIENCE_MS = 200;
const WARM_UP_MS = 500;
const MEASURED_MS = 1_000;

interface Load {
  readonly options: LockOptions;
  readonly givesUp: 'waitMs' | 'signal' | 'never';
  /** The time between two calls, which two clients make in turn. */
  readonly intervalMs: number;
  readonly holdMs: number;
  readonly silentServer?: number;
}

/** Returns the share of the time for which the lock, or an average permit, is held. */
async function measureUse(servers: number, { options, givesUp, intervalMs, holdMs, silentServer }: Load) {
  const { trueClock: clock, nodes } = quorumFixture(servers);
  const links = [0, 1].map((client) =>
    nodes.map((node, at) => new NetworkLink(clock, node, 5 + ((client + at) % 3))),
  );
  const clients = links.map(
    (own) =>
      new Redlock(
        own.map(({ instance }) => instance),
        { world: new DriftingWorld(clock) },
      ),
  );
  for (const locks of clients) await clock.advanceUntil(locks.using('warm', () => {}));
  if (silentServer !== undefined) for (const own of links) own[silentServer]!.dropsRequests = true;
  let [elapsedMs, heldMs] = [0, 0];
  const hold = () => {
    const ms = holdMs * (0.5 + clock.random());
    if (elapsedMs >= WARM_UP_MS) heldMs += ms;
    return clock.sleep(ms);
  };
  for (let index = 0; elapsedMs < WARM_UP_MS + MEASURED_MS; index++, elapsedMs += intervalMs) {
    const caller = new AbortController();
    if (givesUp === 'signal') clock.setTimer(() => caller.abort(), PATIENCE_MS);
    const limit = givesUp === 'waitMs' ? { waitMs: PATIENCE_MS } : { signal: caller.signal };
    clients[index % 2]!.using('job', { ...options, ...limit }, hold).catch((error: unknown) => {
      if (!(caller.signal.aborted || error instanceof LockUnavailable)) throw error;
    });
    await clock.advanceAsync(intervalMs);
  }
  return heldMs / MEASURED_MS / (options.permits ?? 1);
}

describe.each([1, 3])('on %i servers', (servers) => {
  it.each([
    ['a mutex', {}],
    ['a mutex with a long TTL', { ttlMs: 30_000 }],
    ['a semaphore', { permits: 2 }],
    ['a semaphore with a long TTL', { permits: 2, ttlMs: 30_000 }],
  ])('%s stays in use if most calls exceed their waitMs', async (_, options) => {
    expect(
      await measureUse(servers, { options, givesUp: 'waitMs', intervalMs: 4, holdMs: 50 }),
    ).toBeGreaterThan(0.6);
  });

  it('a semaphore stays in use if half of its calls are aborted', async () => {
    const load = { options: { permits: 10 }, givesUp: 'signal', intervalMs: 5, holdMs: 100 } as const;
    expect(await measureUse(servers, load)).toBeGreaterThan(0.6);
  });

  it('a mutex that an aborted call has just won goes to the next caller in its process', async () => {
    const load = { options: { ttlMs: 30_000 }, givesUp: 'signal', intervalMs: 14, holdMs: 20 } as const;
    expect(await measureUse(servers, load)).toBeGreaterThan(0.3);
  });
});

it.each([0, 1, 2])('a semaphore stays in use while server %i of three is silent', async (silentServer) => {
  const load = { options: { permits: 10 }, givesUp: 'never', intervalMs: 3, holdMs: 20 } as const;
  expect(await measureUse(3, { ...load, silentServer })).toBeGreaterThan(0.3);
});
