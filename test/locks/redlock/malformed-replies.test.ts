/**
 * Instances that reply with arbitrary values. Each reply must become a vote: no internal error, and no call that hangs.
 */
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Instance } from '../../../src/client/instance.ts';
import { Lock } from '../../../src/locks/redlock/api/lock.ts';
import { LockUnavailable } from '../../../src/locks/redlock/error.ts';
import { quickOrFull } from '../../support/effort.ts';
import { advanceUntilSettled, flushPending, quorumFixture } from '../../support/redlock/quorum.ts';
import { tagReply } from '../../support/redlock/reply-tag.ts';

const unhandled: unknown[] = [];
const recordUnhandled = (reason: unknown) => void unhandled.push(reason);

beforeAll(() => void process.on('unhandledRejection', recordUnhandled));
afterAll(() => void process.off('unhandledRejection', recordUnhandled));

const keyword = fc.constantFrom(
  ...['granted', 'extended', 'held', 'released', 'lost', 'amnesiac', 'quarantined', 'unrecovered', 'broken'],
  ...['voting', 'admitted', 'unchanged', 'OK', ''],
);
const number = fc.oneof(fc.integer(), fc.double(), fc.constantFrom(2 ** 53, -1, Number.NaN, 10n ** 30n));
/** Malformed replies that resemble those of the lock scripts. */
const nearMiss = fc.array(fc.tuple(fc.oneof(keyword, fc.anything()), number, fc.oneof(number, fc.string())), {
  maxLength: 3,
});
const nearLines = nearMiss.map((rows) =>
  rows.map((row) => row.map((each) => (typeof each === 'object' ? '' : String(each))).join(' ')).join('\n'),
);
const answer = fc.oneof(nearMiss, nearLines, fc.anything(), fc.uint8Array());
/** How the reply is delivered: returned, returned with the call's tag, resolved, thrown or rejected. */
const delivery = fc.constantFrom('given', 'tagged', 'promised', 'thrown', 'rejected');

function answering(how: string, what: unknown): Instance['evaluate'] {
  return (_script, _keys, args) => {
    if (how === 'tagged') return typeof what === 'string' ? tagReply(args, what) : what;
    if (how === 'thrown') throw what;
    if (how === 'given') return what;
    return how === 'promised' ? Promise.resolve(what) : Promise.reject(what);
  };
}

/** Whether a reply looks like a grant. Such an instance stores nothing, so the test doesn't check its results. */
function seemsGranted(what: unknown): boolean {
  return typeof what === 'string' && what.startsWith('granted ');
}

describe('with an instance that replies with arbitrary values', () => {
  it('the other two instances still grant, extend and release the lock', async () => {
    await fc.assert(
      fc.property(answer, delivery, async (what, how) => {
        const { nodes, trueClock, client } = quorumFixture(3);
        await (await client().acquire('begin')).release();
        Object.assign(nodes[0]?.instance ?? {}, { evaluate: answering(how, what) });
        const { value } = await advanceUntilSettled(trueClock, client().acquire('a', { waitMs: 5_000 }));
        if (!(value instanceof Lock)) throw value;
        await advanceUntilSettled(trueClock, value.extend());
        const { value: release } = await advanceUntilSettled(trueClock, value.release());
        expect(release).toMatchObject({ verdicts: [{}, {}, {}] });
        await flushPending();
      }),
      { numRuns: quickOrFull(15, 200) },
    );
    expect(unhandled).toEqual([]);
  });

  it('acquire with only that instance either succeeds or rejects with a LockUnavailable that gives the reason', async () => {
    await fc.assert(
      fc.property(answer, delivery, async (what, how) => {
        const { nodes, trueClock, client } = quorumFixture(1);
        Object.assign(nodes[0]?.instance ?? {}, { evaluate: answering(how, what) });
        const { value } = await advanceUntilSettled(trueClock, client().acquire('a', { waitMs: 0 }));
        if (seemsGranted(what)) return;
        expect(value).toBeInstanceOf(LockUnavailable);
        expect((value as LockUnavailable).verdicts).toHaveLength(1);
        expect((value as LockUnavailable).message).toMatch(
          /^could not acquire the lock on a \(node-1: |is taken by another client/,
        );
      }),
      { numRuns: 75 },
    );
    expect(unhandled).toEqual([]);
  });
});

describe('on a cluster', () => {
  it('rejects resources in different hash slots without sending a request', async () => {
    const { nodes, client } = quorumFixture(1);
    Object.assign(nodes[0]?.instance ?? {}, { isCluster: true });
    for (const acquiring of [client().acquire(['a', 'b']), client().tryAcquire(['b', 'a'])])
      await expect(acquiring).rejects.toThrow(
        new RangeError('a and b are in different hash slots of the cluster: give them the same {hash tag}'),
      );
    expect(nodes[0]?.receivedScriptNames).toEqual([]);
  });
});
