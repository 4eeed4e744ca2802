/** Model-checks the locks with small bounds, and checks that each assumption and each safeguard is needed. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { loadScripts } from '../../src/redlock/instance/script.ts';
import { SEED } from '../support/seed.ts';
import { checkBatches } from './batch.ts';
import { AUDITED_MUTANTS } from './mutant.ts';
import { explain } from './report.ts';
import { HALF_WARM, type Outline, scenarioOf, scenariosOf, WARM } from './scenario.ts';
import { type Counterexample, newCaches, search } from './search.ts';
import { ASSUMPTIONS, type Assumption } from './world/assumption.ts';
import type { Property } from './world/property.ts';

const caches = newCaches();

it.each(scenariosOf('small'))('no property is violated: $name', async (scenario) => {
  const { counterexample, states } = await search(scenario, { caches });
  if (counterexample !== undefined) expect.fail((await explain(scenario, counterexample)).text);
  expect(states).toBeGreaterThan(20);
});

it('a batch of requests has the same effect as its requests one at a time', () => {
  const result = checkBatches(loadScripts(), { seed: Number(SEED), runner: caches.runner });
  expect(fc.defaultReportMessage(result)).toBeUndefined();
});

const HELD = 'c1 tries to acquire';
const HELD_LONG = 'c1 tries to acquire for a minute';

const NEEDS: Record<Assumption, readonly [Property, Partial<Outline>]> = {
  'timely-writes': [
    'one holder',
    {
      setup: [...WARM, HELD],
      moves: ['try', 'pause before a write', 'wait for a deadline'],
      small: [1, 1, 0, 1],
    },
  ],
  'clock-rate': [
    'one holder',
    {
      setup: [...WARM, HELD],
      moves: ['try', 'pause', 'clock jump', 'wait for a deadline'],
      small: [1, 2, 0, 1],
    },
  ],
  'one-working-clock': [
    'one holder',
    {
      setup: [...WARM, HELD],
      moves: ['try', 'pause', 'suspend and set back', 'wait for a deadline'],
      small: [1, 1, 0, 1],
    },
  ],
  'holders-return': [
    'one holder',
    {
      setup: [...WARM, HELD_LONG],
      moves: ['try', 'pause', 'restart older', 'wait long'],
      small: [1, 2, 0, 1],
    },
  ],
  'load-time': [
    'one holder',
    {
      setup: [...HALF_WARM, HELD_LONG],
      moves: ['try', 'crash', 'load slowly', 'wait very long'],
      small: [1, 1, 1, 1],
    },
  ],
  'old-master-stops': [
    'one holder',
    { setup: WARM, moves: ['try', 'two masters for ever', 'reset', 'wait very long'], small: [2, 2, 0, 1] },
  ],
  'holders-stay': [
    'one holder',
    {
      setup: [...WARM, 'i1 fails over, and the old master lives on', HELD],
      moves: ['try', 'extend', 'reset', 'wait', 'wait for a deadline'],
      small: [2, 1, 0, 2],
    },
  ],
  'witnessed-loss': [
    'one holder',
    { setup: [...HALF_WARM, HELD], moves: ['try', 'restart empty'], small: [1, 1, 1, 0] },
  ],
  'clock-after-loss': [
    'increasing tokens',
    {
      setup: [...HALF_WARM, HELD],
      moves: ['release', 'restart behind'],
      goals: ['lock'],
      small: [1, 1, 0, 0],
    },
  ],
  'token-rate': [
    'increasing tokens',
    {
      setup: HALF_WARM,
      moves: ['try', 'release', 'flood', 'restart older'],
      goals: ['lock'],
      small: [2, 2, 0, 0],
    },
  ],
  'records-survive': [
    'one run per period',
    { setup: WARM, moves: ['job', 'restart older', 'wait long'], small: [2, 1, 0, 1] },
  ],
  identifiable: [
    'one holder',
    { identity: 'none', setup: [...HALF_WARM, HELD], moves: ['try', 'restart older'], small: [1, 1, 1, 0] },
  ],
  'no-eviction': ['one holder', { setup: [...WARM, HELD], moves: ['try', 'evict'], small: [1, 1, 0, 0] }],
  'aof-intact': [
    'one holder',
    { isSynced: true, setup: [...WARM, HELD], moves: ['try', 'restart older'], small: [1, 1, 1, 0] },
  ],
};

function scenarioFor(assumption: Assumption, changes: Partial<Outline> = {}) {
  return scenarioOf('one server, clocks', 'small', { goals: [], ...NEEDS[assumption][1], ...changes });
}

describe.each(ASSUMPTIONS)('the assumption %s', (assumption) => {
  const [property] = NEEDS[assumption];

  it(`is needed for "${property}"`, async () => {
    const { counterexample } = await search(scenarioFor(assumption), {
      caches,
      switchedOff: [assumption],
      only: property,
    });
    expect(counterexample?.property).toBe(property);
  });

  it('rules that violation out', async () => {
    const { counterexample } = await search(scenarioFor(assumption, { identity: 'all' }), { caches });
    expect(counterexample).toBeUndefined();
  });
});

it('quarantineNewServers makes a restart without data safe, even if only a new client sees it', async () => {
  const scenario = scenarioFor('witnessed-loss', {
    options: { quarantineNewServers: true },
    moves: ['try', 'restart empty', 'pause', 'wait for a deadline'],
    small: [1, 2, 1, 1],
  });
  expect(
    (await search(scenario, { caches, switchedOff: ['witnessed-loss'] })).counterexample,
  ).toBeUndefined();
});

it.each(AUDITED_MUTANTS)('finds the mutant with $name', async ({ scenario, subject, breaks }) => {
  const { counterexample } = await search(scenario, { ...subject, caches, only: breaks });
  expect(counterexample?.property).toBe(breaks);
});

it('tells and draws the shortest counterexample like a lab run', async () => {
  const [scenario, options] = [
    scenarioFor('holders-return'),
    { switchedOff: ['holders-return'], only: 'one holder' } as const,
  ];
  const { counterexample } = await search(scenario, options);
  const { text, page } = await explain(scenario, counterexample as Counterexample, options);
  expect(text.match(/^ {2}\d\. .*/gm)).toEqual([
    '  1. Client 1 is paused',
    '  2. Server 1 restarts with older data',
    '  3. 12000 ms pass',
    '  4. Client 2 tries to acquire',
  ]);
  expect(text).toContain('Server 1 restarts without its latest writes.');
  expect(text).toMatch(/client 2 \(c2\) │.*▓/);
  expect(page).toContain('<svg');
});
