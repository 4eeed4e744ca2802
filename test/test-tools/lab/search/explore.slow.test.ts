/**
 * The lab's `explore` tries every run within the limit, smallest first. A replay token reproduces each violation that
 * it finds.
 */
import { describe, expect, it } from 'vitest';
import type { LabAdapter } from '../../../../src/test-tools/lab/adapter/adapter.ts';
import { libraryOf } from '../../../../src/test-tools/lab/adapter/library.ts';
import { tidelockAdapter } from '../../../../src/test-tools/lab/adapter/tidelock.ts';
import { hashHistory } from '../../../../src/test-tools/lab/history/history.ts';
import { planOf } from '../../../../src/test-tools/lab/run/plan.ts';
import { run } from '../../../../src/test-tools/lab/run/run.ts';
import { explore } from '../../../../src/test-tools/lab/search/explore.ts';
import { readToken } from '../../../../src/test-tools/lab/search/replay-token.ts';
import { repeat } from '../../../../src/test-tools/lab/search/search.ts';
import { IS_SOAK, quickOrFull } from '../../../support/effort.ts';

const directory = import.meta.dirname;

describe("the lab's explore()", () => {
  it("tries every run with one delayed message, and finds no violation in tidelock's locks", async () => {
    const seen: number[] = [];
    const { runs, messages, delaysMs, isComplete, findings } = await explore({
      adapter: tidelockAdapter(),
      late: 1,
      ...quickOrFull({ plan: { instances: 1 } }, {}),
      onRun: (count) => seen.push(count),
    });
    expect(messages).toBeGreaterThan(quickOrFull(10, 30));
    expect([runs, isComplete]).toEqual([1 + messages * delaysMs.length, true]);
    expect(seen).toHaveLength(runs);
    expect(findings).toEqual([]);
  });

  it('tries every pair of delayed messages', async () => {
    const delaysMs = [2];
    const plan = { clients: 1, instances: 1 } as const;
    const { runs, messages } = await explore({
      adapter: libraryOf('redlock@4').open(),
      delaysMs,
      plan,
      directory,
    });
    const atLeast = (messages * (messages - 1)) / 2;
    expect(runs).toBeGreaterThanOrEqual(1 + messages + messages + atLeast);
  });

  it('finds the bug in a deliberately broken lock with the fewest possible delayed messages', async () => {
    // Without the validity check, a reply that arrives after the TTL still counts as a grant.
    const adapter = tidelockAdapter({ without: { validity: false } });
    const { findings } = await explore({ adapter, late: 1, plan: { clients: 1, instances: 1 } });
    const [deadline] = findings.filter(({ promise }) => promise === 'deadline');
    expect(deadline?.late).toHaveLength(1);
    expect(deadline?.verdict).toBe('inside');
  });

  it('finds that a failover plus one delayed reply makes redlock 4 lose a lock, but not tidelock', async () => {
    const failoverOf = async (adapter: LabAdapter, instances: number) => {
      const { findings } = await explore({
        adapter,
        late: 1,
        delaysMs: [60],
        plan: { topology: 'sentinel', instances },
        directory,
      });
      return findings.find(({ promise }) => promise === 'failover')?.late.length;
    };
    expect(await failoverOf(tidelockAdapter(), 1)).toBe(0);
    expect(await failoverOf(libraryOf('redlock@4').open(), 3)).toBe(1);
    if (IS_SOAK) expect(await failoverOf(tidelockAdapter(), 3)).toBeUndefined();
  });

  it('finds a lock that is granted after its deadline, and returns a replay token that reproduces it', async () => {
    const adapter = libraryOf('redlock@5').open();
    const { findings } = await explore({ adapter, late: 1, directory });
    const [finding] = findings;
    expect(finding).toMatchObject({ promise: 'deadline', verdict: 'inside', late: [{ byMs: 120 }] });
    const again = await repeat(adapter, readToken(finding?.token ?? ''), { directory });
    expect(hashHistory(again)).toBe(finding && hashHistory(finding.history));
  });

  it('stops at the time limit and reports that the search is incomplete', async () => {
    const { isComplete, runs } = await explore({ adapter: tidelockAdapter(), seconds: 0 });
    expect([isComplete, runs]).toEqual([false, 1]);
  });
});

describe('a delayed message', () => {
  it('does not slow down the other messages on its link', async () => {
    const network = { leastUs: 1_000, mostUs: 1_000, lossShare: 0, jitterShare: 1 };
    const plan = planOf({ clients: 1, network, workload: { rounds: 1 }, late: [{ nth: 2, byMs: 7 }] });
    const { events } = await run({ seed: 1, plan, adapter: tidelockAdapter(), messages: true });
    const timesOf = (message: number) =>
      events.flatMap((event) => ('message' in event && event.message === message ? [event.at] : []));
    const underWay = [1, 2, 3, 4].map((message) => timesOf(message)).map(([from = 0, to = 0]) => to - from);
    expect(underWay[1]).toBeGreaterThan(7_900);
    for (const us of [underWay[0], underWay[3]]) expect(us).toBeLessThan(4_000);
    expect(events.filter(({ kind }) => kind === 'delay')).toHaveLength(1);
  });
});
