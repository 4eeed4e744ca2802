/** The default budget counts work, and an incomplete search is visible in CI. */
import type { Redis } from 'ioredis';
import { afterEach, expect, it, vi } from 'vitest';
import { findRunningTest, readTestTimeoutMs } from '../../../../src/test-tools/race/environment.ts';
import { Budget } from '../../../../src/test-tools/race/run/budget.ts';
import { warningOf } from '../../../support/race/warning.ts';

afterEach(() => void [vi.restoreAllMocks(), vi.unstubAllEnvs()]);

const RUN = { moves: Array(10).fill({ kind: 'wait', ms: 1 }), events: [] };

it('the search budget allows a fixed number of schedules by default', () => {
  const budget = new Budget({ timeoutMs: Number.POSITIVE_INFINITY });
  while (!budget.isExhausted()) budget.spend(RUN, 0);
  expect([budget.scheduleCount, budget.hasTimedOut]).toEqual([3_750, false]);
});

it("the search budget runs out before the test's timeout, unless the `schedules` option is set", () => {
  const [byDefault, own] = [new Budget({ timeoutMs: 0 }), new Budget({ timeoutMs: 0, schedules: 5 })];
  expect([byDefault.isExhausted(), byDefault.hasTimedOut, own.isExhausted()]).toEqual([true, true, false]);
});

it("the essential schedules may use nearly all of the test's timeout, but no more than the `schedules` option", () => {
  const cut = (budget: Budget) => vi.spyOn(budget, 'isExhausted').mockReturnValue(true) && budget;
  const budgets = [{ timeoutMs: 600_000 }, { timeoutMs: 0 }, { timeoutMs: 600_000, schedules: 1 }].map(
    (each) => cut(new Budget(each)),
  );
  for (const budget of budgets) budget.spend(RUN, 0);
  expect(budgets.map((each) => each.isExhaustedForEssentials())).toEqual([false, true, true]);
});

it('a slow search goes on for as long as its next schedule fits', () => {
  const budget = new Budget({ timeoutMs: 600_000, abortsInMs: 600_000 });
  const hasTimeFor = vi.spyOn(budget, 'hasTimeFor').mockImplementation((schedules) => schedules <= 1);
  expect([budget.isExhausted(), budget.isNearTimeout]).toEqual([false, false]);
  hasTimeFor.mockReturnValue(false);
  expect([budget.isExhausted(), budget.isNearTimeout]).toEqual([true, true]);
});

it('reads the timeout of the running test', { timeout: 77_000 }, () => {
  expect(readTestTimeoutMs()).toBeGreaterThanOrEqual(77_000 / 2);
  expect(readTestTimeoutMs()).toBeLessThanOrEqual(77_000);
});

it('finds a test of Jest that has the default timeout, and notices when it fails', () => {
  const test = { type: 'test', startedAt: Date.now(), errors: [] as unknown[] };
  const key = Symbol('JEST_STATE_SYMBOL');
  Reflect.set(globalThis, key, { currentlyRunningTest: test, testTimeout: 77_000 });
  const running = findRunningTest();
  Reflect.deleteProperty(globalThis, key);
  expect(running?.leftMs).toBeLessThanOrEqual(77_000);
  const listener = vi.fn();
  running?.onTimeout(listener);
  test.errors.push('timeout');
  expect([listener.mock.calls.length, test.errors.length]).toEqual([1, 1]);
});

it.each([
  ['GITHUB_ACTIONS', /^::warning title=Incomplete race search::explore\(\) at .* ran out after 20 schedules/],
  ['CI', /^explore\(\) at .* ran out after 20 schedules/],
])('writes the incomplete-search warning directly to stderr if %s is set', async (variable, expected) => {
  vi.stubEnv(variable, 'true');
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const draw = async (redis: Redis) => {
    for (let each = 0; each < 6; each++) await redis.incr('drawn');
  };
  await warningOf({ clients: [draw, draw], schedules: 20 });
  expect(write.mock.lastCall?.[0]).toMatch(expected);
});
