/** The requests of a lock that has been won. */

import { describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { Ballot, type BallotRules } from '../../../../src/locks/redlock/core/ballot.ts';
import { Holder } from '../../../../src/locks/redlock/core/holder-requests.ts';
import { quorumOf } from '../../../../src/locks/redlock/core/quorum.ts';
import { keysOf } from '../../../../src/locks/redlock/message/key.ts';
import { LockValues } from '../../../../src/locks/redlock/message/lock-value.ts';
import type { LeaseRequest } from '../../../../src/locks/redlock/message/request.ts';
import { acquireRequest } from '../../../../src/locks/redlock/script/acquire.ts';
import { releaseRequest } from '../../../../src/locks/redlock/script/release.ts';

/** The TTL of 1,000 ms, less the allowance for clock drift: twice `clockRateBound`, and 2 ms for the resolution of expiry. */
const VALID_MS = 988;
const SERVER = { restartRecordKeyFor: () => 'lock:record' };
const contested = (why: string) => ({ kind: 'contested', graceEnd: '900', why }) as const;
const down = (message: string) => ({ kind: 'down', cause: new Error(message) }) as const;

function fixture(servers: number) {
  const world = new ManualWorld();
  const rules: BallotRules = {
    settings: { world, clockRateBound: 0.005 },
    quorum: quorumOf(servers),
    safeguards: { validity: true, drift: true, releaseOnAll: true, protectedTtlMs: 10_000 },
  };
  const values = new LockValues(world, 'test');
  const instancesToAsk = [...new Array(servers).keys()];
  const open = (request: LeaseRequest) => new Ballot(rules, { request, minValidityMs: 0, instancesToAsk });
  const win = (request: LeaseRequest) => {
    const ballot = open(request);
    for (const instance of instancesToAsk) ballot.countVote(instance, { kind: 'granted', token: 7 });
    return ballot;
  };
  const ask = () => acquireRequest({ resources: [keysOf('lock:', 'a')], value: values.next('x') }, 1_000, 0);
  return { world, open, win, ask, holder: new Holder(rules, win(ask()), () => true) };
}

const ENDS = [
  ['has expired', ({ world }: ReturnType<typeof fixture>) => world.advance(VALID_MS)],
  ['is being released', ({ holder }: ReturnType<typeof fixture>) => holder.release(true)],
] as const;

describe.each(ENDS)('a lock that %s', (_, end) => {
  it('has no time left, and can be neither confirmed, copied nor extended', () => {
    const all = fixture(3);
    const { holder } = all;
    const extension = all.win(holder.extension(5_000, false));
    expect([holder.confirmation()?.script.name, holder.copy()?.script.name]).toEqual(['extend', 'join']);
    end(all);
    expect([holder.confirmation(), holder.copy(), holder.deadline.extend(extension)]).toEqual([
      undefined,
      undefined,
      false,
    ]);
    expect(holder.deadline.remainingMs).toBe(0);
  });

  it("isn't revived by an extension that is handled before anything has read the clock", () => {
    const all = fixture(3);
    const extension = all.win(all.holder.extension(5_000, false));
    end(all);
    expect(all.holder.deadline.extend(extension)).toBe(false);
  });

  it("doesn't insist when its delayed confirmation is contested", () => {
    const all = fixture(3);
    const confirmation = all.holder.confirmation();
    end(all);
    expect(confirmation?.fallback?.(contested('restarted'), SERVER)).toBeUndefined();
  });
});

it.each([
  [3, 'restarted', '900'],
  [1, 'failback', '900'],
  [1, 'emptied', undefined],
  [1, 'promoted', undefined],
])(
  'on %i servers, a holder that is contested after "%s" insists on the grace period %s',
  (servers, why, insistsOn) => {
    const answer = contested(why);
    const { holder } = fixture(servers);
    for (const request of [
      holder.confirmation(),
      holder.extension(1_000, false),
      holder.extension(1_000, true).fallback?.({ kind: 'lost', graceEnd: undefined, why: undefined }, SERVER),
    ]) {
      const repeated = request?.fallback?.(answer, SERVER);
      expect([repeated?.args.at(-1), repeated?.fallback?.(answer, SERVER)]).toEqual([insistsOn, undefined]);
    }
  },
);

it("another lock's ballot doesn't extend a deadline", () => {
  const { world, holder, win, ask } = fixture(1);
  world.advance(500);
  expect([holder.deadline.extend(win(ask())), holder.deadline.remainingMs]).toEqual([false, VALID_MS - 500]);
});

it('a hand-over only counts for the request whose value it names', () => {
  const { open, ask } = fixture(1);
  const ballot = open(ask());
  ballot.countVote(0, { kind: 'held', pttlMs: 100, token: 7 });
  const handOver = (value: string) => ballot.acceptHandOver(new Map([[0, { value, token: 8, waitedMs: 0 }]]));
  expect([handOver(ask().claim.value), handOver(ballot.claim.value)?.token]).toEqual([undefined, 8]);
});

it('hand-overs of different permits make no quorum, even with the same token', () => {
  const { open, ask } = fixture(3);
  const ballot = open(ask());
  const { value, resources } = ballot.claim;
  for (const instance of [0, 1, 2]) ballot.countVote(instance, { kind: 'held', pttlMs: 100, token: 7 });
  const handOver = (...slots: number[]) => {
    const grants = slots.map((slot) => ({ value, token: 8, waitedMs: 0, slot }));
    return ballot.acceptHandOver(new Map(grants.entries()), { resources, slot: 1 });
  };
  expect([handOver(1, 2), handOver(2, 2), handOver(1, 2, 1)?.claim.slot]).toEqual([undefined, undefined, 1]);
});

it.each([
  [100, 600],
  [600, 100],
])('a hand-over after waits of %i and %i ms on two servers lasts from the earlier grant', (...waitsMs) => {
  const { world, open, ask } = fixture(3);
  const ballot = open(ask());
  for (const instance of [0, 1, 2]) ballot.countVote(instance, { kind: 'held', pttlMs: 100, token: 7 });
  world.advance(600);
  const grants = waitsMs.map((waitedMs) => ({ value: ballot.claim.value, token: 8, waitedMs }));
  const won = ballot.acceptHandOver(new Map(grants.entries()));
  expect(won?.elapsedMs).toBeGreaterThanOrEqual(500);
  expect(won?.elapsedMs).toBeLessThan(510);
});

it("a release during a slot migration falls back to a request for the lock's key alone", () => {
  const { claim } = fixture(1).ask();
  const { fallback } = releaseRequest(claim, 'waiters', 1_000);
  expect(fallback?.(down('TRYAGAIN Multiple keys request during rehashing of slot'), SERVER)).toMatchObject({
    script: { name: 'touch' },
  });
  expect(fallback?.(down('ECONNRESET'), SERVER)).toBeUndefined();
});
