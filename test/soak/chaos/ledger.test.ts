import { describe, expect, it } from 'vitest';
import { checkLedger, type Entry } from './ledger.ts';

const claim = (hold: string, atMs: number, token = 0, isShared = false): Entry => ({
  ...{ kind: 'claim', resource: 'a', isShared, hold, token, atMs },
});
const write = (hold: string, token: number, value: number): Entry => ({
  ...{ kind: 'write', resource: 'a', hold, token, value },
});

describe("checkLedger, which checks the chaos test's record of lock holders and writes", () => {
  it.each<[string, readonly Entry[]]>([
    ['consecutive holders', [claim('x', 1, 1), claim('x', 5, 1), claim('y', 6, 2)]],
    [
      'holders of different resources',
      [claim('x', 1, 1), { ...claim('y', 2, 1), resource: 'b' }, claim('x', 3, 1)],
    ],
    ['concurrent readers', [claim('x', 1, 3, true), claim('y', 2, 3, true), claim('x', 3, 3, true)]],
    [
      'writes that are each based on the previous one',
      [write('x', 1, 1), write('x', 1, 2), write('y', 4, 3)],
    ],
  ])('finds no violation in %s', (_, entries) => {
    expect(checkLedger(entries)).toEqual([]);
  });

  it.each<[string, readonly Entry[], string]>([
    ['two holders', [claim('x', 1), claim('y', 2), claim('x', 4)], 'a was held by x and y for 2 ms'],
    [
      'a reader and a writer holding the lock together',
      [claim('x', 1, 1, true), claim('y', 2, 2), claim('x', 3, 1, true)],
      'a was held by x and y for 1 ms',
    ],
    ['a decreasing fencing token', [claim('x', 1, 2), claim('y', 2, 1)], 'a: token 1 of y came after 2 of x'],
    ['a duplicate fencing token', [claim('x', 1, 7), claim('y', 2, 7)], 'a: token 7 of y came after 7 of x'],
    [
      'a write with a stale fencing token',
      [write('y', 2, 1), write('x', 1, 2)],
      'a: a write of x with token 1 after y with 2',
    ],
    ['a lost update', [write('x', 0, 1), write('y', 0, 1)], 'a: y wrote over an update of x'],
  ])('reports a violation for %s', (_, entries, found) => {
    expect(checkLedger(entries)).toEqual([found]);
  });
});
