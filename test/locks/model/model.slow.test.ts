/** Model-checks the locks with small bounds, and checks that each assumption and each safeguard is needed. */

import { describe, expect, it } from 'vitest';
import { sampleCases } from '../../support/effort.ts';
import { AUDITED_MUTANTS } from './mutant.ts';
import { explain } from './report.ts';
import { NEEDS } from './scenario/assumption.ts';
import { scenarioOf, scenariosOf, scenarioWithout } from './scenario.ts';
import { type Counterexample, newCaches, search } from './search.ts';
import { ASSUMPTIONS, type Assumption } from './world/assumption.ts';
import { FAULT_KINDS, MOVES, type MoveKind } from './world/move.ts';

const caches = newCaches();

it.each(sampleCases(scenariosOf('quick'), 80))(
  "the model checker finds no violation of the lock's guarantees in the scenario $name",
  async (scenario) => {
    const { counterexample, states } = await search(scenario, { caches });
    if (counterexample !== undefined) expect.fail((await explain(scenario, counterexample)).text);
    expect(states).toBeGreaterThan(scenario.name.startsWith('assumption') ? 1 : 5);
  },
);

describe("the model checker's scenarios", () => {
  const scenarios = scenariosOf('large');
  /** Only random walks keep the history of a server's data, or are long enough for the other move to matter. */
  const WALKS_ONLY: readonly string[] = ['roll back', 'acquire briefly'];

  it('together use every kind of state transition', () => {
    const unused = Object.keys(MOVES).filter(
      (kind) => !scenarios.some(({ moves }) => moves.includes(kind as MoveKind)),
    );
    expect(unused.toSorted()).toEqual(WALKS_ONLY.toSorted());
  });

  it('combine every fault with a delayed message', () => {
    const delayed = scenarios
      .filter(({ bounds }) => bounds.delays > 0 && bounds.faults > 0)
      .flatMap(({ moves }) => moves);
    expect(FAULT_KINDS.filter((kind) => !delayed.includes(kind))).toEqual(['roll back']);
  });
});

it.each(ASSUMPTIONS)(
  'the model checker finds a violated guarantee when the assumption %s is dropped',
  async (assumption) => {
    const { counterexample } = await search(scenarioWithout(assumption), { caches });
    expect(counterexample?.property).toBe(NEEDS[assumption][0]);
  },
);

it('only needs INFO to notice a failback if a process has never seen the master in between', async () => {
  const propertyFor = async (identity: 'all' | 'witness', clients: number, switchedOff: Assumption[]) => {
    const scenario = scenarioOf('replica, failback without INFO', 'small', {
      identity,
      clients,
      goals: [],
      moves: ['try', 'pause', 'failback'],
      small: [2, 3, 0, 0],
    });
    return (await search(scenario, { caches, switchedOff })).counterexample?.property;
  };
  expect(await propertyFor('witness', 3, ['identifiable'])).toBe('one holder');
  expect(await propertyFor('witness', 3, [])).toBeUndefined();
  expect(await propertyFor('witness', 2, ['identifiable'])).toBeUndefined();
  expect(await propertyFor('all', 3, ['identifiable'])).toBeUndefined();
});

it.each(['conflicting lists, both start at once', 'conflicting lists, a long lock'] as const)(
  'the scenario %s has two holders if the clients do not compare their lists',
  async (name) => {
    const scenario = scenarioOf(name, 'quick', { comparesLists: false });
    expect((await search(scenario, { caches, only: 'one holder' })).counterexample?.property).toBe(
      'one holder',
    );
  },
);

it.each(AUDITED_MUTANTS)(
  'the model checker finds a violated guarantee in a deliberately broken lock with $name',
  async ({ scenario, subject, breaks }) => {
    const { counterexample } = await search(scenario, { ...subject, caches, only: breaks });
    expect(counterexample?.property).toBe(breaks);
  },
);

it('reports the shortest counterexample as text, a timeline and an HTML page', async () => {
  const scenario = scenarioWithout('holders-return');
  const { counterexample } = await search(scenario);
  const { text, page } = await explain(scenario, counterexample as Counterexample);
  expect(text.match(/^ {2}\d\. .*/gm)).toEqual([
    '  1. Client 1 is paused',
    '  2. Server 1 restarts with older data',
    '  3. Client 2 tries to acquire',
    '  4. 12000 ms pass',
  ]);
  expect(text).toContain('Server 1 restarts without its latest writes.');
  expect(text).toMatch(/client 2 \(c2\) │.*▓/);
  expect(page).toContain('<svg');
});
