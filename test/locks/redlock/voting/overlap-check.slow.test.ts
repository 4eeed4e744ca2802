/** Each letter is a server, and a capital letter is another host name for it. A digit is the `quorum` option. */

import * as fc from 'fast-check';
import { beforeEach, describe, expect, it } from 'vitest';
import DropIn from '../../../../src/node-redlock.ts';
import {
  type Lock,
  type LockOptions,
  LockUnavailable,
  Redlock,
  type RedlockOptions,
} from '../../../../src/redlock.ts';
import { NetworkLink } from '../../../support/redlock/network.ts';
import { type Node, quorumFixture } from '../../../support/redlock/quorum.ts';
import { allowWarning, captureWarnings } from '../../../support/warnings.ts';
import { runParameters } from '../../deployment.ts';
import { LAST_RELEASE } from '../released/index.ts';

const TTL_MS = 10_000;
const REFUSAL = 'is already using the servers';

let fixtureCount = 0;

function fixture() {
  const { trueClock: clock, nodes } = quorumFixture(5);
  // A warning is printed once per process, so each test has its own prefix.
  const prefix = `overlap-${++fixtureCount}:`;
  const connect = (names: string) =>
    [...names].map((name) => ({ ...nodes['abcde'.indexOf(name.toLowerCase())]!.instance, name }));
  const start = (setup: string, options: RedlockOptions = {}) => {
    const [, names = '', quorum] = /(\D+)(\d)?/.exec(setup) ?? [];
    return new Redlock(connect(names), {
      clock,
      prefix,
      ...(quorum && { quorum: Number(quorum) }),
      ...options,
    });
  };
  /** Resolves to `granted`, `refused` for a conflicting list, or the message of any other error. */
  const attempt = (locks: Pick<Redlock, 'using'>, name = 'job', options: LockOptions = {}) =>
    locks
      .using(name, { waitMs: 30_000, ...options }, () => 'granted')
      .catch(({ message }: Error) => (message.includes(REFUSAL) ? 'refused' : message));
  const lock = (...given: Parameters<typeof attempt>) => clock.advanceUntil(attempt(...given));
  /** Lets each client lock a name of its own once a second, and expects all of them to get it. */
  const use = async (clients: readonly Pick<Redlock, 'using'>[], seconds = 8) => {
    for (let count = 0; count < seconds; count++) {
      const results = Promise.all(clients.map((locks, index) => attempt(locks, `job:${index}`)));
      expect(await clock.advanceUntil(results)).toEqual(clients.map(() => 'granted'));
      await clock.advanceAsync(1_000);
    }
  };
  /** Makes all servers known and ready to vote, as after earlier deployments. */
  const warmUp = async () => {
    const locks = start('abcde');
    await lock(locks);
    await clock.advanceUntil(locks.close());
    await clock.advanceAsync(TTL_MS);
  };
  const count = (script: string, node = 0) =>
    nodes[node]!.receivedScriptNames.filter((name) => name === script).length;
  return { clock, nodes, prefix, connect, start, attempt, lock, use, warmUp, count };
}

const CONFLICTS = [
  ['abc', 'abd'],
  ['abc', 'ABD'],
  ['abc', 'ade'],
  ['ab', 'bcd'],
  ['abc', 'abcde'],
  ['abcde', 'abc'],
];

describe("a quorum that needn't overlap an earlier one", () => {
  // Some of the lists contain servers that nobody has used yet.
  beforeEach(() => allowWarning('TIDELOCK_NEW_SERVER'));

  it.each(CONFLICTS)(
    'beside %s, %s is refused before its first grant, and without waiting',
    async (first, second) => {
      const { clock, start, lock, use, warmUp } = fixture();
      await warmUp();
      const [service, stray] = [start(first), start(second)];
      await use([service], 1);
      const startMs = clock.monotonicMs();
      for (const name of ['x', 'y', 'z']) expect(await lock(stray, name)).toBe('refused');
      expect(clock.monotonicMs()).toBe(startMs);
      await use([service, start(first), start(first.toUpperCase())], 2);
    },
  );

  it('gets an error that is not contention, and says what to do', async () => {
    const { clock, prefix, start, warmUp } = fixture();
    await warmUp();
    await start('abc').acquire('order');
    const error = await clock.advanceUntil(start('abd').tryAcquire('order')).catch((each) => each);
    expect(error).toBeInstanceOf(LockUnavailable);
    expect(error.isContention).toBe(false);
    expect(error.message).toContain(
      `: conflicting setup). Another client with the prefix "${prefix}" is already using the servers a, b, c, and shares only a, b with this one`,
    );
  });

  it.each<LockOptions>([{ shared: true }, { fair: true }, { permits: 2 }, { reentrant: true }])(
    'is refused a lock with %o',
    async (options) => {
      const { start, lock, use, warmUp } = fixture();
      await warmUp();
      await use([start('abc')], 1);
      const stray = start('ade');
      expect([await lock(stray, 'x', options), await lock(stray, 'x', options)]).toEqual([
        'refused',
        'refused',
      ]);
    },
  );

  it('is refused in the drop-in, even with endless retries', async () => {
    const { clock, nodes, warmUp, prefix } = fixture();
    await warmUp();
    const start = (...indexes: number[]) =>
      new DropIn(
        indexes.map((index) => nodes[index]!.engine),
        { retryCount: -1, tidelockPrefix: prefix },
      );
    await clock.advanceUntil(start(0, 1, 2).acquire(['order'], TTL_MS));
    await expect(clock.advanceUntil(start(0, 3, 4).acquire(['order'], TTL_MS))).rejects.toThrow(REFUSAL);
  });

  it.each(CONFLICTS)(
    'beside %s, %s never holds the lock on unused servers, and is soon refused',
    async (first, second) => {
      const { clock, start, lock, attempt } = fixture();
      const held = await clock.advanceUntil(start(first).acquire('order', { renew: true }));
      expect(await lock(start(second), 'order')).toBe('refused');
      expect(await clock.advanceUntil(attempt(start(first)))).toBe('granted');
      expect(held.isHeld).toBe(true);
    },
  );

  it("asks for no lock once it is refused, and can't get a later deployment refused", async () => {
    const { start, lock, use, warmUp, count } = fixture();
    await warmUp();
    const [service, stray] = [start('abc'), start('ade', { spareAfterMs: 0 })];
    await use([service], 1);
    await lock(stray);
    const before = count('acquire');
    expect(await lock(stray)).toBe('refused');
    expect(count('acquire')).toBe(before);
    await use([service, start('abcd')], 2);
  });

  it.each([2_000, TTL_MS])(
    'works once the other has stopped and its TTL of %i ms has passed',
    async (ttlMs) => {
      const { clock, start, lock, use, warmUp } = fixture();
      await warmUp();
      const [service, stray] = [start('abc', { ttlMs }), start('ade')];
      await use([service]);
      expect(await lock(stray)).toBe('refused');
      await clock.advanceUntil(service.close());
      await clock.advanceAsync(ttlMs);
      expect(await lock(stray, 'job', { waitMs: 0 })).toBe('granted');
    },
  );

  it('is refused while the other only holds a long lock', async () => {
    const { clock, start, lock, warmUp } = fixture();
    await warmUp();
    await start('abc').acquire('order', 3_600_000);
    await clock.advanceAsync(120_000);
    expect(await lock(start('ade'), 'order')).toBe('refused');
  });

  it('is refused between the rare locks of a service', async () => {
    const { clock, start, lock, warmUp } = fixture();
    await warmUp();
    const service = start('abc');
    await clock.advanceAsync(120_000);
    await lock(service);
    await clock.advanceAsync(100_000);
    expect([await lock(start('ade')), await lock(service)]).toEqual(['refused', 'granted']);
  });

  it('is the one that wakes after its lease has expired', async () => {
    const { clock, start, lock, warmUp } = fixture();
    await warmUp();
    const sleeper = start('abc');
    await lock(sleeper);
    await clock.advanceAsync(TTL_MS);
    await start('ade').acquire('order');
    expect(await lock(sleeper, 'order')).toBe('refused');
  });

  it('stays refused while their only shared server is down', async () => {
    const { nodes, start, lock, use, warmUp } = fixture();
    await warmUp();
    const stray = start('ade');
    await use([start('abc')], 1);
    await lock(stray);
    nodes[0]!.linkBehaviour = () => ({ fault: 'request-lost' });
    expect(await lock(stray)).toBe('refused');
  });

  it.each([
    [2, 3],
    [3, 2],
  ])(
    'is the later of two processes that each have their own engine, %i and %i, under the same name',
    async (...own) => {
      const { clock, nodes, prefix, connect, lock, use, warmUp } = fixture();
      await warmUp();
      const [first, second] = own.map(
        (each) =>
          new Redlock([{ ...nodes[each]!.instance, name: 'engine' }, ...connect('ab')], { clock, prefix }),
      );
      await use([first!], 1);
      expect([await lock(second!), await lock(first!)]).toEqual(['refused', 'granted']);
    },
  );

  it('is told that equal names stand for different servers', async () => {
    const { clock, nodes, prefix, use, warmUp } = fixture();
    await warmUp();
    const [first, second] = [
      [0, 1, 2],
      [0, 3, 4],
    ].map(
      (indexes) =>
        new Redlock(
          indexes.map((each, at) => ({ ...nodes[each]!.instance, name: `instance-${at + 1}` })),
          { clock, prefix },
        ),
    );
    await use([first!], 1);
    await expect(clock.advanceUntil(second!.acquire('order'))).rejects.toThrow(
      'instance-3 (the same names as here, but not the same servers), and shares only instance-1 with',
    );
  });

  it('loses its lock if their only shared server was down at first', async () => {
    const { clock, nodes, start, use, warmUp } = fixture();
    await warmUp();
    const service = start('abc');
    await use([service], 1);
    nodes[0]!.linkBehaviour = () => ({ fault: 'refused' });
    const held = await clock.advanceUntil(start('ade').acquire('order', { renew: true }));
    nodes[0]!.linkBehaviour = () => ({});
    await use([service], 20);
    expect(held.isHeld).toBe(false);
  });

  it('is exactly one of two that start at once, in whatever order their requests arrive', () =>
    fc.assert(
      fc.asyncProperty(
        fc.constantFrom(...CONFLICTS),
        fc.noBias(fc.array(fc.nat(6), { minLength: 61, maxLength: 61 })),
        fc.boolean(),
        async (lists, delaysMs, isWarm) => {
          const { clock, nodes, start, attempt, warmUp } = fixture();
          if (isWarm) await warmUp();
          let count = 0;
          const nextDelayMs = () => delaysMs[count++ % delaysMs.length]!;
          for (const node of nodes)
            node.linkBehaviour = () => ({
              requestDelayMs: nextDelayMs(),
              replyDelayMs: nextDelayMs(),
            });
          const clients = lists.map((list) => start(list));
          const held: Lock[] = [];
          const calls = clients.map((locks) =>
            locks.acquire('order', { renew: true, waitMs: 30_000 }).then(
              (lock) =>
                held.push(lock) && held.filter(({ isHeld }) => isHeld).length > 1
                  ? 'second holder'
                  : 'granted',
              ({ message }) => (message.includes(REFUSAL) ? 'refused' : message),
            ),
          );
          const first = await clock.advanceUntil(Promise.all(calls));
          // On new servers, the later client can win with servers that are on both lists, and is only refused afterwards.
          expect(first.toSorted()).toEqual([
            'granted',
            isWarm ? 'refused' : expect.stringMatching(/^(granted|refused)$/),
          ]);
          const later = await clock.advanceUntil(
            Promise.all(clients.map((locks) => attempt(locks, 'other'))),
          );
          expect(later.toSorted()).toEqual(['granted', 'refused']);
        },
      ),
      runParameters(20),
    ));
});

it('refuses a server that is listed twice', async () => {
  const { start, lock } = fixture();
  expect(await lock(start('aAb'))).toContain('A and a are the same server');
});

it.each([
  ['abc', 'cab'],
  ['abc', 'Abc'],
  ['ab', 'abc'],
  ['ab', 'bc'],
  ['abc', 'abcd'],
  ['abc', 'abc3'],
  ['abc', 'abd3'],
  ['abc', 'abcde4'],
  ['abc', 'a'],
])('%s and %s work side by side, in either order, without a warning', async (...lists) => {
  // A server that only the second list contains has no lock data yet.
  allowWarning('TIDELOCK_NEW_SERVER');
  const warnings = captureWarnings('TIDELOCK_OTHER_SETUP');
  for (const order of [lists, lists.toReversed()]) {
    const { start, use } = fixture();
    const clients = order.map((list) => start(list));
    await use(clients.slice(0, 1), 1);
    await use(clients);
  }
  expect(warnings).toEqual([]);
});

it.each(['ab abc abcd abcde', 'abc abcd abd', 'abc ab abd ad ade'])(
  'the deployments %s and their rollback are never refused, with no more than a TTL between them',
  async (steps) => {
    const { clock, start, lock, use, warmUp } = fixture();
    await warmUp();
    const [first = '', ...later] = [...steps.split(' '), ...steps.split(' ').toReversed().slice(1)];
    let old = start(first);
    await use([old], 1);
    for (const list of later) {
      const updated = start(list);
      expect(await lock(updated, 'job', { waitMs: 0 })).toBe('granted');
      await use([old, updated], 4);
      await clock.advanceUntil(old.close());
      await clock.advanceAsync(TTL_MS);
      old = updated;
    }
  },
);

describe('a service is never refused for a fault of its servers', () => {
  beforeEach(() => allowWarning('TIDELOCK_NEW_SERVER'));

  const FAULTS: Record<
    string,
    (node: Node, other: Node, backup: ReturnType<Node['engine']['snapshot']>, prefix: string) => void
  > = {
    'restarts without data': (node) => node.restartEmpty(),
    'restarts with its data': (node) => node.restartWith('kept'),
    'is flushed': (node) => node.engine.call('FLUSHALL'),
    'evicts its record': (node, _, __, prefix) => node.engine.call('DEL', `${prefix}record`),
    'is restored from a backup': (node, _, backup) => node.engine.restore(backup),
    'is cloned from another': (node, other) => {
      node.engine.restore(other.engine.snapshot());
      node.restartWith('kept');
    },
    'is down': (node) => {
      node.linkBehaviour = () => ({ fault: 'refused' });
    },
    hangs: (node) => {
      node.linkBehaviour = () => ({ fault: 'request-lost' });
    },
  };

  it('in its running, idle and new processes, whatever their host names', () =>
    fc.assert(
      fc.asyncProperty(
        fc.array(
          fc.record({
            fault: fc.constantFrom(...Object.keys(FAULTS)),
            server: fc.nat(2),
            reconnects: fc.boolean(),
            pauseMs: fc.constantFrom(0, 0, 1_000, 4_000, 12_000),
            names: fc.constantFrom('abc', 'ABC', 'cAb'),
          }),
          { minLength: 1, maxLength: 4 },
        ),
        async (steps) => {
          const { clock, nodes, prefix, start, attempt, use } = fixture();
          const clients = [start('abc'), start('ABC')];
          await use(clients, 4);
          const backups = nodes.map(({ engine }) => engine.snapshot());
          for (const { fault, server, reconnects, pauseMs, names } of steps) {
            FAULTS[fault]!(nodes[server]!, nodes[(server + 1) % 3]!, backups[server]!, prefix);
            if (reconnects) nodes[server]!.reconnect();
            await clock.advanceAsync(pauseMs);
            const calls = [start(names), clients[0]!].map((locks, index) =>
              attempt(locks, `job:${index}`, { waitMs: 0 }),
            );
            expect((await clock.advanceUntil(Promise.all(calls))).join()).not.toMatch(
              /refused$|refused,|conflicting/,
            );
            nodes[server]!.linkBehaviour = () => ({});
          }
          await use(clients, 1);
        },
      ),
      runParameters(20),
    ));

  it('in a move that is announced, even if the pause is ended early', async () => {
    const { clock, nodes, prefix, start, use, warmUp } = fixture();
    await warmUp();
    const [old, updated] = [start('abc'), start('abd')];
    await use([old], 1);
    const untilMs = clock.nowMs() + 3_600_000;
    nodes[3]!.engine.call('HSET', `${prefix}record`, 'since', untilMs, 'until', untilMs, 'why', 'replaced');
    await use([old, updated, start('abc')]);
    nodes[3]!.engine.call(
      'HSET',
      `${prefix}record`,
      'since',
      clock.nowMs(),
      'ended',
      clock.nowMs(),
      'until',
      1,
    );
    await clock.advanceUntil(old.close());
    await use([updated, start('abd')], 2);
  });
});

describe('beside a client of one server', () => {
  const cases = ['a', 'b', 'c'].flatMap((single) =>
    [{}, { permits: 1 }, { fair: true }].flatMap((options) =>
      [0, 20].map((spareAfterMs) => [single, options, spareAfterMs] as const),
    ),
  );

  it.each(cases)(
    'a quorum waits for its lock on %s, with %o and spareAfterMs: %i',
    async (single, options, spareAfterMs) => {
      const warnings = captureWarnings('TIDELOCK_OTHER_SETUP');
      const { clock, start, lock, warmUp } = fixture();
      await warmUp();
      const held = await start(single).acquire('order', options);
      const quorum = start('abc', { spareAfterMs });
      for (let count = 0; count < 2; count++)
        expect(await clock.advanceUntil(quorum.tryAcquire('order', options))).toBeUndefined();
      expect(await lock(quorum, 'other')).toBe('granted');
      const waiting = quorum.acquire('order', options);
      await clock.advanceAsync(500);
      await held.release();
      expect((await clock.advanceUntil(waiting)).isHeld).toBe(true);
      expect(warnings).toEqual([expect.stringContaining(`locks the same names on ${single} alone`)]);
    },
  );

  it.each(['a', 'b', 'c'])(
    "a quorum's lock is on %s at once, so that client is refused it",
    async (single) => {
      const { clock, start, use, warmUp } = fixture();
      await warmUp();
      const [alone, quorum] = [start(single), start('abc')];
      await use([alone], 1);
      await use([quorum], 1);
      await quorum.acquire('order');
      expect(await clock.advanceUntil(alone.tryAcquire('order'))).toBeUndefined();
    },
  );

  it('a quorum keeps working while that server hangs', async () => {
    const { nodes, start, use, warmUp } = fixture();
    await warmUp();
    const quorum = start('abc');
    await use([start('a'), quorum], 5);
    nodes[0]!.linkBehaviour = () => ({ fault: 'request-lost' });
    await use([quorum], 3);
  });

  it.each(['ab', 'abc3'])('%s needs that server, so there is no warning', async (list) => {
    const warnings = captureWarnings('TIDELOCK_OTHER_SETUP');
    const { clock, start, warmUp } = fixture();
    await warmUp();
    await start('a').acquire('order');
    expect(await clock.advanceUntil(start(list).tryAcquire('order'))).toBeUndefined();
    expect(warnings).toEqual([]);
  });
});

it('clients of the last release with the same servers work beside these, without a warning', async () => {
  const { clock, prefix, connect, start, use, warmUp } = fixture();
  await warmUp();
  const warnings = captureWarnings('TIDELOCK_OTHER_SETUP');
  await use([start('abc'), new LAST_RELEASE.Redlock(connect('abc'), { clock, prefix })], 20);
  expect(warnings).toEqual([]);
});

describe('the comparison', () => {
  it("adds no round trip to a process's first lock", async () => {
    const { clock, nodes, start, lock, warmUp } = fixture();
    await warmUp();
    for (const node of nodes) node.linkBehaviour = () => ({ replyDelayMs: 10 });
    const startMs = clock.monotonicMs();
    await clock.advanceUntil(start('abc').acquire('order'));
    expect(clock.monotonicMs() - startMs).toBe(10);
    expect(await lock(start('abc'))).toBe('granted');
  });

  it('costs three requests per TTL, however many locks there are, and none once the client has been idle for long', async () => {
    const { clock, start, use, count } = fixture();
    const locks = start('abc');
    await use([locks], 1);
    const before = count('identify');
    await use(new Array(5).fill(locks), 20);
    expect(count('identify') - before).toBe(6);
    await clock.advanceAsync(30_000);
    const idle = count('identify');
    await clock.advanceAsync(600_000);
    expect(count('identify')).toBe(idle);
  });

  it('leaves no requests behind for a Redlock that takes one lock', async () => {
    const { clock, start, lock, use, count } = fixture();
    await use([start('abc')], 1);
    const before = count('identify');
    await lock(start('abc'));
    await clock.advanceAsync(600_000);
    expect(count('identify') - before).toBe(1);
  });

  it.each([
    ['refused', 0],
    ['request-lost', 200],
  ] as const)(
    'with a server that fails (%s), delays the first lock by %i ms and no other',
    async (fault, delayMs) => {
      const { clock, nodes, start, use, warmUp } = fixture();
      await warmUp();
      nodes[0]!.linkBehaviour = () => ({ fault });
      const startMs = clock.monotonicMs();
      await use([start('abc', { spareAfterMs: 0 })], 12);
      expect(clock.monotonicMs() - startMs).toBe(12_000 + delayMs);
    },
  );

  it('sends nothing for a single server', async () => {
    const { start, use, count } = fixture();
    await use([start('a')]);
    expect(count('identify')).toBe(0);
  });
});

describe('if a conflicting client has taken a lock while a service was cut off', () => {
  async function cutOff(options: LockOptions) {
    const { clock, prefix, connect, start, lock, warmUp } = fixture();
    await warmUp();
    const unreachable = new Set<string>();
    const servers = connect('abc').map((server) => ({
      ...server,
      evaluate: (...request: Parameters<typeof server.evaluate>) =>
        unreachable.has(server.name)
          ? Promise.reject(new Error('ECONNREFUSED'))
          : server.evaluate(...request),
    }));
    const service = new Redlock(servers, { clock, prefix });
    expect(await lock(service)).toBe('granted');
    await clock.advanceUntil(service.acquire('leader', 3_600_000));
    for (const name of 'abc') unreachable.add(name);
    await clock.advanceAsync(1.5 * TTL_MS);
    const stray = await clock.advanceUntil(start('cde').acquire('order', options));
    const findStrayInside = () =>
      clock.advanceUntil(service.using('order', { waitMs: 30_000 }, () => stray.isHeld));
    return { clock, service, lock, unreachable, stray, findStrayInside };
  }

  it('the service waits for it even if their shared server comes back last', async () => {
    const { clock, service, lock, unreachable, findStrayInside } = await cutOff({ renew: true });
    for (const name of 'ab') unreachable.delete(name);
    expect(await lock(service)).toBe('granted');
    unreachable.clear();
    await clock.advanceAsync(TTL_MS / 2);
    expect(await findStrayInside()).toBe(false);
  });

  it.each<LockOptions>([{}, { shared: true }, { skipGracePeriod: true }])(
    'that client gives up a long lock with %o, which would outlast the wait',
    async (options) => {
      const { unreachable, stray, findStrayInside } = await cutOff({ ttlMs: 60_000, ...options });
      unreachable.clear();
      expect(await findStrayInside()).toBe(false);
      expect(stray.signal.reason.message).toContain('conflicting setup');
    },
  );
});

it.each([
  [260, 260, 260],
  [450, 450, 450],
  [150, 300, 450],
])("a process's first call needn't wait if its servers are %i, %i and %i ms away", async (...delaysMs) => {
  const { clock, nodes, prefix, start, lock } = fixture();
  await lock(start('abc'));
  const startFar = () =>
    new Redlock(
      delaysMs.map((delayMs, index) => new NetworkLink(clock, nodes[index]!, delayMs).instance),
      { clock, prefix },
    );
  expect(await clock.advanceUntil(startFar().tryAcquire('order'))).toMatchObject({ isHeld: true });
  const job = startFar().runOnce('report', { periodMs: 60_000 }, () => {});
  expect(await clock.advanceUntil(job)).toMatchObject({ ran: true });
});
