/**
 * Tests the linearizability checker for a fenced mutex: hand-written histories, the search limit, and a comparison with
 * brute force on small histories.
 */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { buildRunFacts } from '../../../../src/test-tools/lab/check/facts/run-facts.ts';
import {
  listMutexOperations,
  type MutexOperation,
} from '../../../../src/test-tools/lab/check/linear/mutex.ts';
import { linearize } from '../../../../src/test-tools/lab/check/linear/search.ts';
import type { LabEvent } from '../../../../src/test-tools/lab/history/event.ts';
import { historyFromEvents, lockEventBuilders } from '../../../support/lab/lab-script.ts';

const a = lockEventBuilders('a', 1);
const b = lockEventBuilders('b', 2);

function steps(...events: readonly (LabEvent | readonly LabEvent[])[]): readonly MutexOperation[] {
  return listMutexOperations(buildRunFacts(historyFromEvents(events)).holds);
}

describe('linearizability of a mutex', () => {
  it.each<[string, 'legal' | 'illegal', readonly (LabEvent | readonly LabEvent[])[]]>([
    [
      'two consecutive holders',
      'legal',
      [a.acquire(0), a.granted(1, 5, 1), b.acquire(2), b.granted(6, 9, 2)],
    ],
    [
      'two simultaneous holders',
      'illegal',
      [a.acquire(0), a.granted(1, 5, 1), b.acquire(2), b.granted(4, 9, 2)],
    ],
    [
      "a grant during the previous holder's release call",
      'legal',
      [a.acquire(0), a.granted(1, 9, 1), a.release(3, 8), b.acquire(2), b.granted(4, 9, 2)],
    ],
    [
      'a decreasing fencing token',
      'illegal',
      [a.acquire(0), a.granted(1, 5, 2), b.acquire(6), b.granted(7, 9, 1)],
    ],
    [
      'a lock extended while another client held it',
      'illegal',
      [a.acquire(0), a.granted(1, 5), b.acquire(2), b.granted(6, 9), a.extend(7, 10, 20)],
    ],
    [
      'a late extension with no other holder in between',
      'legal',
      [a.acquire(0), a.granted(1, 5), a.extend(4, 8, 20), b.acquire(9), b.granted(21, 30)],
    ],
  ])('a history with %s is %s', (_, kind, events) => expect(linearize(steps(...events)).kind).toBe(kind));

  it('is "unknown" when the search reaches its limit', () => {
    const many = Array.from({ length: 9 }, (_, op) => [
      lockEventBuilders('a', op).acquire(0),
      lockEventBuilders('a', op).granted(50 + op, 50 + op),
    ]);
    expect(linearize(steps(...many.flat()), 8).kind).toBe('unknown');
  });

  it('reports the first lock grant that no valid ordering of the operations can explain', () => {
    const found = linearize(steps(a.acquire(0), a.granted(1, 5), b.acquire(2), b.granted(3, 9)));
    expect(found).toMatchObject({ kind: 'illegal', operation: { hold: { name: 'b/2' } } });
  });
});

/** Generates claims on a few locks within a few instants. */
const stepsArbitrary = fc
  .array(
    fc.record({
      askedUs: fc.nat(8),
      calling: fc.nat(6),
      claimed: fc.nat(5),
      token: fc.option(fc.nat(4), { nil: undefined }),
      again: fc.option(fc.record({ gap: fc.nat(4), calling: fc.nat(4), claimed: fc.nat(4) }), {
        nil: undefined,
      }),
    }),
    { minLength: 1, maxLength: 4 },
  )
  .map((drawn) =>
    steps(
      ...drawn.map(({ askedUs, calling, claimed, token, again }, index): readonly LabEvent[] => {
        const one = lockEventBuilders('abcd'[index]!, index);
        const grantedAt = askedUs + calling;
        const untilUs = grantedAt + 1 + claimed;
        const events: LabEvent[] = [one.acquire(askedUs), one.granted(grantedAt, untilUs, token)];
        if (again === undefined) return events;
        const extendedAt = untilUs + 1 + again.gap;
        const calledAt = Math.max(grantedAt, extendedAt - again.calling);
        return [...events, ...one.extend(calledAt, extendedAt, extendedAt + 1 + again.claimed)];
      }),
    ),
  );

/**
 * Tries every ordering in which each step takes effect between its call and its return, and each claim is released at
 * some instant after it ends.
 */
function hasValidOrdering(all: readonly MutexOperation[]): boolean {
  const place = (
    left: readonly MutexOperation[],
    nowUs: number,
    holder: MutexOperation | undefined,
    token: number,
  ): boolean =>
    left.length === 0 ||
    left.some((step) => {
      const rest = left.filter((other) => other !== step);
      const freeAt = (atUs: number) => holder === undefined || holder.untilUs <= atUs;
      for (let atUs = Math.max(nowUs, step.requestedAtUs); atUs <= step.fromUs; atUs++) {
        const { token: own } = step.hold.grantEvent;
        if (!step.isGrant && holder?.hold === step.hold && place(rest, atUs, step, token)) return true;
        const rises = own === undefined || own > token;
        if (step.isGrant && freeAt(atUs) && rises && place(rest, atUs, step, own ?? token)) return true;
      }
      return false;
    });
  return place(all, 0, undefined, -1);
}

describe('the linearizability search', () => {
  it('agrees with a brute-force check of all orderings', async () => {
    let legal = 0;
    let count = 0;
    await fc.assert(
      fc.property(stepsArbitrary, (all) => {
        const fits = hasValidOrdering(all);
        count++;
        if (fits) legal++;
        assert.equal(linearize(all).kind, fits ? 'legal' : 'illegal');
      }),
      { numRuns: 3_000, seed: 20261126 },
    );
    expect(legal).toBeGreaterThan(count / 10);
    expect(legal).toBeLessThan((count * 9) / 10);
  });
});
