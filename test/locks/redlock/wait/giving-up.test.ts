/** A caller that gives up must leave nothing in Redis that holds others up. Time is virtual, and a round trip takes 10 ms. */
import { describe, expect, it } from 'vitest';
import { parseLockKey } from '../../../../src/locks/redlock/message/key.ts';
import { type LockOptions, Redlock } from '../../../../src/redlock.ts';
import { splitCases } from '../../../support/quick-sample.ts';
import { Network } from '../../../support/redlock/virtual-network.ts';

const ROUND_TRIP_MS = 10;

async function startClients(servers: number, count: number) {
  const network = new Network(servers, [ROUND_TRIP_MS, ROUND_TRIP_MS], 1, ROUND_TRIP_MS);
  const clients = Array.from(
    { length: count },
    () => new Redlock(network.connect(), { world: network.world }),
  );
  for (const locks of clients) await network.run(locks.using('warm', () => network.sleep(50)));
  return { network, clients };
}

describe.each(splitCases([3], [1]))('on %i servers', (servers) => {
  it.each(['signal', 'waitMs'] as const)(
    'a reader goes on as soon as the writer ahead of it gives up (%s)',
    async (limit) => {
      const { network, clients } = await startClients(servers, 3);
      const [first, writer, second] = clients as [Redlock, Redlock, Redlock];
      await network.run(first.acquire('job', { shared: true }));
      const caller = new AbortController();
      network.after(300, () => caller.abort());
      const gaveUpAtMs = writer
        .acquire('job', limit === 'signal' ? { signal: caller.signal } : { waitMs: 300 })
        .catch(() => network.nowMs);
      await network.run(network.sleep(150));
      await network.run(second.acquire('job', { shared: true }));
      expect(network.nowMs - ((await gaveUpAtMs) as number)).toBeLessThan(5 * ROUND_TRIP_MS);
    },
  );

  it.each<[string, LockOptions, string[]?]>([
    ['a mutex', {}],
    ['a fair lock', { fair: true }],
    ['a read lock', { shared: true }],
    ['a permit', { permits: 3 }],
    ['two names', {}, ['job', 'other']],
  ])(
    'a program that aborts a call for %s and quits leaves no lock, whenever it does so',
    async (_, options, names = ['job']) => {
      const { network, clients } = await startClients(servers, 1);
      const lockKeys = () =>
        network.engines
          .flatMap((engine) => engine.call('KEYS', '*') as string[])
          .filter((key) => parseLockKey('lock:', key));
      // The call is aborted in its first rounds, while it waits, and while the lock is on its way to it.
      for (const abortAfterMs of [1, 7, 12, 27, 50, 102, 106, 109, 112, 117]) {
        const program = new Redlock(network.connect(), { world: network.world });
        await network.run(program.using('warm', () => network.sleep(50)));
        const rivals = Array.from({ length: options.permits ?? 1 }, () =>
          clients[0]!.acquire('job', { ...options, shared: false }),
        );
        const held = await network.run(Promise.all(rivals));
        network.after(abortAfterMs < 10 ? 0 : 100, () => held.map((lock) => lock.release()));
        const caller = new AbortController();
        network.after(abortAfterMs, () => caller.abort());
        const lock = await network.run(
          program.acquire(names, { ...options, signal: caller.signal }).catch(() => {
            for (const link of network.links.at(-1)!) link.quit();
          }),
        );
        await network.run(Promise.all([lock?.release(), network.sleep(200)]));
        expect(lockKeys(), `after ${abortAfterMs} ms`).toEqual([]);
      }
    },
  );
});
