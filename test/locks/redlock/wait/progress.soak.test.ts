/**
 * Property: once the faults have ended, no lock or permit stays idle for more than a few round trips while somebody waits
 * for it, and every client gets turns. Time is virtual.
 */
import assert from 'node:assert';
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { PermitEntry } from '../../../../src/locks/redlock/kind/semaphore/permit-entry.ts';
import { ReleaseFeed } from '../../../../src/locks/redlock/wait/release-feed.ts';
import { LockLost, type LockOptions, LockUnavailable, Redlock } from '../../../../src/redlock.ts';
import { quickOrFull } from '../../../support/effort.ts';
import { WITH_ERROR_IN_REPORT } from '../../../support/property.ts';
import { NetworkLink } from '../../../support/redlock/network.ts';
import { DriftingWorld, type Node, quorumFixture, type TrueClock } from '../../../support/redlock/quorum.ts';
import { SEED } from '../../../support/seed.ts';

const CLIENTS = 3;
const HOLD_MS = 100;
const MEASURED_MS = 4_000;
/** A permit may pass several callers that are just leaving. The other 40 ms cover timers, such as the wait for a quorum. */
const maxIdleMs = (roundTripMs: number) => 10 * roundTripMs + 40;

/** The options of each client's calls. */
const KINDS = {
  mutex: () => ({}),
  fair: () => ({ fair: true }),
  'read-write': (client) => ({ shared: client === 0 }),
  '3 permits': () => ({ permits: 3 }),
  '20 permits': () => ({ permits: 20 }),
} satisfies Record<string, (client: number) => LockOptions>;

interface Network {
  readonly clock: TrueClock;
  readonly nodes: readonly Node[];
  readonly links: readonly NetworkLink[];
}

async function dropFor(ms: number, what: 'dropsMessages' | 'dropsReplies', { clock, links }: Network) {
  for (const link of links) link[what] = true;
  await clock.sleep(ms);
  for (const link of links) link[what] = false;
}

/** Each resolves once the fault and its grace period are over. */
const FAULTS = {
  none: async () => {},
  'lost messages': (network) => dropFor(500, 'dropsMessages', network),
  'lost replies': (network) => dropFor(300, 'dropsReplies', network),
  restart: ({ clock, nodes }) =>
    Promise.all([...nodes.map(({ engine }) => engine.restart()), clock.sleep(10_500)]),
  'planned failover': ({ clock, nodes }) =>
    Promise.all([...nodes.map(({ engine }) => engine.failover({ planned: true })), clock.sleep(25_500)]),
  'a minority is down for good': async ({ clock, nodes }) => {
    if (nodes.length > 1) await nodes[Math.floor(clock.random() * nodes.length)]!.engine.kill();
  },
} satisfies Record<string, (network: Network) => Promise<unknown>>;

const keyOf = <T extends object>(table: T) => fc.constantFrom(...(Object.keys(table) as (keyof T)[]));

const scenarios = fc.record({
  kind: keyOf(KINDS),
  fault: keyOf(FAULTS),
  servers: fc.constantFrom(1, 3),
  ttlMs: fc.constantFrom(10_000, 2_000, 30_000),
  delayMs: fc.constantFrom(1, 4, 12),
  givesUp: fc.constantFrom('never', 'waitMs', 'signal'),
  seed: fc.noShrink(fc.nat()),
});
type Scenario = typeof scenarios extends fc.Arbitrary<infer T> ? T : never;

/** Keeps the lock saturated, so that somebody is always waiting, and measures how long it or any permit is unused. */
async function checkProgress(Version: typeof Redlock, scenario: Scenario): Promise<void> {
  const { kind, fault, servers, ttlMs, delayMs, givesUp, seed } = scenario;
  const { trueClock: clock, nodes } = quorumFixture(servers, seed);
  const optionsOf: (client: number) => LockOptions = KINDS[kind];
  const { permits = 1 } = optionsOf(0);
  const holdMs = HOLD_MS * Math.ceil(permits / 4);
  const slots = Array.from({ length: permits }, () => ({ holders: 0, idleSinceMs: 0 }));
  const clients = Array.from({ length: CLIENTS }, (_, index) => {
    // Each client is at another distance from each server.
    const links = nodes.map(
      (node, at) => new NetworkLink(clock, node, Math.ceil(delayMs / (1 + ((index + at) % 3)))),
    );
    const locks = new Version(
      links.map(({ instance }) => instance),
      { world: new DriftingWorld(clock), ttlMs },
    );
    return { links, locks, options: optionsOf(index), turns: 0 };
  });
  let [startMs, longestIdleMs, isOver] = [Number.POSITIVE_INFINITY, 0, false];
  const measure = ({ holders, idleSinceMs }: (typeof slots)[number]) => {
    if (holders === 0 && !isOver)
      longestIdleMs = Math.max(longestIdleMs, clock.monotonicMs() - Math.max(idleSinceMs, startMs));
  };
  const work = async (client: (typeof clients)[number], isImpatient: boolean) => {
    while (!isOver) {
      const [caller, patienceMs] = [new AbortController(), Math.ceil(holdMs * (1 + 5 * clock.random()))];
      if (isImpatient && givesUp === 'signal') clock.setTimer(() => caller.abort(), patienceMs);
      const waitMs = isImpatient && givesUp === 'waitMs' ? patienceMs : Number.POSITIVE_INFINITY;
      const call = client.locks.using(
        'job',
        { ...client.options, waitMs, signal: caller.signal },
        async (lock) => {
          const slot = slots[lock.slot ?? 0]!;
          measure(slot);
          slot.holders++;
          if (clock.monotonicMs() > startMs && !isOver) client.turns++;
          await clock.sleep(holdMs * (0.5 + clock.random()));
          [slot.holders, slot.idleSinceMs] = [slot.holders - 1, clock.monotonicMs()];
        },
      );
      await call.catch((error: unknown) => {
        if (
          !(isOver || caller.signal.aborted || error instanceof LockUnavailable || error instanceof LockLost)
        )
          throw error;
      });
    }
  };
  for (const { locks } of clients) await clock.advanceUntil(locks.using('warm', () => {}));
  const workers = clients.flatMap((client) =>
    Array.from({ length: permits + 2 }, (_, index) => work(client, index % 2 === 1)),
  );
  await clock.advanceAsync(500);
  await clock.advanceUntil<unknown>(
    FAULTS[fault]({ clock, nodes, links: clients.flatMap(({ links }) => links) }),
  );
  // Waiters poll once a second, and a place in a queue lasts for three.
  await clock.advanceAsync(fault === 'none' ? 0 : 3_000);
  startMs = clock.monotonicMs();
  await clock.advanceAsync(MEASURED_MS);
  slots.forEach(measure);
  isOver = true;
  await clock.advanceUntil(Promise.all([...workers, ...clients.map(({ locks }) => locks.close())]));
  const turns = clients.map((client) => client.turns);
  assert(longestIdleMs <= maxIdleMs(2 * delayMs), `idle for ${longestIdleMs} ms`);
  assert(Math.min(...turns) > Math.max(...turns) / 10, `a client starves: the turns were ${turns}`);
}

it('waiters get their turns, and leave no lock or permit idle', async () => {
  const property = fc.property(fc.noBias(scenarios), (scenario) => checkProgress(Redlock, scenario));
  await fc.assert(property, {
    seed: Number(SEED),
    numRuns: quickOrFull(8, 1_000),
    ...WITH_ERROR_IN_REPORT,
  });
});

describe.each([
  [
    'a planned failover',
    { kind: 'mutex', fault: 'planned failover', ttlMs: 10_000, givesUp: 'never' },
    () => vi.spyOn(ReleaseFeed.prototype, 'followRequest').mockReturnValue(() => {}),
    /starves/,
  ],
  [
    'a long TTL and callers that give up',
    { kind: '3 permits', fault: 'none', ttlMs: 30_000, givesUp: 'waitMs' },
    () => vi.spyOn(PermitEntry.prototype, 'onMessage').mockReturnValue(),
    /idle for \d{4}/,
  ],
] as const)('with %s', (_, given, plantBug, failure) => {
  const scenario = { ...given, servers: 1, delayMs: 12, seed: 1 } as const;

  it('the property holds', () => checkProgress(Redlock, scenario));

  it('the property fails for a mutant without that protection', async () => {
    using _bug = plantBug();
    await expect(checkProgress(Redlock, scenario)).rejects.toThrow(failure);
  });
});
