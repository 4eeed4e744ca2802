/**
 * Tests a voting round with events in every order. A model tracks, alongside the reducer, what each instance really
 * did, and the invariants are checked against the model after every event.
 */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { quorumOf } from '../../../../src/locks/redlock/core/quorum.ts';
import {
  askedInstances,
  createRound,
  instancesWithoutLock,
  type Round,
  type RoundEffect,
  type RoundEvent,
  type RoundRule,
  stepRound,
} from '../../../../src/locks/redlock/core/round.ts';
import type { Vote } from '../../../../src/locks/redlock/core/vote.ts';

const granted = (token: number): Vote => ({ kind: 'granted', token });
const HELD: Vote = { kind: 'held', pttlMs: 50, token: 3 };
const LOST: Vote = { kind: 'lost' };
const DOWN: Vote = { kind: 'down', cause: new Error('ECONNREFUSED') };

function ruleOf(instances: number, changes: Partial<RoundRule> = {}): RoundRule {
  return { instances, votes: quorumOf(instances).votes, budgetMs: 100, releaseOnLoss: 'all', ...changes };
}

function vote(instance: number, given: Vote, elapsedMs = 1): RoundEvent {
  return { kind: 'vote', instance, vote: given, elapsedMs };
}

function raised(instance: number, given: Vote, elapsedMs = 1): RoundEvent {
  return { kind: 'raise-vote', instance, vote: given, elapsedMs };
}

const TIME_OUT: RoundEvent = { kind: 'time-out', afterMs: 20, elapsedMs: 20 };

/** Applies events, and describes each resulting state as `phase token: effects`. */
function applyEvents(
  rule: RoundRule,
  events: readonly RoundEvent[],
  spares: readonly number[] = [],
): readonly string[] {
  let round = createRound(rule, spares);
  return events.map((event) => {
    const [next, effects] = stepRound(round, event);
    round = next;
    return `${round.phase} ${round.token}: ${effects.map(describeEffect).join(' ')}`.trimEnd();
  });
}

function describeEffect(effect: RoundEffect): string {
  if (effect.kind === 'raise') return `raise${effect.instance}→${effect.token}`;
  return effect.kind === 'decide' ? 'decide' : `${effect.kind}${effect.instance}`;
}

describe('a voting round (one attempt to get a lock from a quorum of instances)', () => {
  it('is won without a second round trip if a quorum grants the same fencing token', () => {
    expect(applyEvents(ruleOf(3), [vote(0, granted(8)), vote(2, granted(8))])).toEqual([
      'voting 0:',
      'won 8: decide',
    ]);
  });

  it('is lost, and raises no more counters, if a grant with a lower token arrives after the time budget', () => {
    const events = [vote(0, granted(8)), vote(1, granted(9)), vote(2, granted(7), 101)];
    const last = applyEvents(ruleOf(3), events).at(-1);
    expect(last).toMatch(/^lost .*release2/);
    expect(last).not.toContain('raise');
  });

  it('raises the fencing counters that are behind, and is won once they confirm', () => {
    const events = [vote(0, granted(8)), vote(1, granted(9)), raised(0, granted(9))];
    expect(applyEvents(ruleOf(3), events)).toEqual(['voting 0:', 'raising 9: raise0→9', 'won 9: decide']);
  });

  it('is lost if an instance no longer has the lock when its fencing counter is raised, and no other can confirm', () => {
    const events = [vote(2, DOWN), vote(0, granted(8)), vote(1, granted(9)), raised(0, LOST)];
    expect(applyEvents(ruleOf(3), events).at(-1)).toBe('lost 9: decide release0 release1 release2');
  });

  it.each([DOWN, HELD])('counts no other answer to a raise as a confirmation, such as $kind', (answer) => {
    const events = [vote(2, DOWN), vote(0, granted(8)), vote(1, granted(9)), raised(0, answer)];
    expect(applyEvents(ruleOf(3), events).at(-1)).toMatch(/^lost /);
  });

  it('is lost as soon as a quorum is impossible, and releases the lock on every instance', () => {
    expect(applyEvents(ruleOf(3), [vote(0, HELD), vote(1, HELD)])).toEqual([
      'voting 0:',
      'lost 0: decide release0 release1 release2',
    ]);
  });

  it('is won by three grants out of five, despite one refusal and one failure', () => {
    const events = [
      vote(0, HELD),
      vote(1, DOWN),
      vote(2, granted(5)),
      vote(3, granted(5)),
      vote(4, granted(5)),
    ];
    expect(applyEvents(ruleOf(5), events).at(-1)).toBe('won 5: decide');
  });

  it('is lost if an even number of instances splits in half', () => {
    const halves = [vote(0, granted(1)), vote(1, granted(1)), vote(2, HELD), vote(3, HELD)];
    expect(applyEvents(ruleOf(4), halves).at(-1)).toMatch(/^lost/);
  });

  it('releases a grant that arrives after the round is lost', () => {
    const events = [TIME_OUT, vote(1, granted(4)), vote(1, granted(4))];
    expect(applyEvents(ruleOf(3), events)).toEqual([
      'lost 0: decide release0 release1 release2',
      'lost 0: release1',
      // The answer to a second copy of the request, which may have arrived after that release.
      'lost 0: release1',
    ]);
  });

  it('raises the counter of a late grant with a smaller token, and ignores one with a larger token', () => {
    const events = [vote(0, granted(8)), vote(1, granted(8)), vote(2, granted(5)), raised(2, granted(8))];
    expect(applyEvents(ruleOf(3), events).slice(2)).toEqual(['won 8: raise2→8', 'won 8:']);
    expect(
      applyEvents(ruleOf(3), [vote(0, granted(8)), vote(1, granted(8)), vote(2, granted(9))]).at(-1),
    ).toBe('won 8:');
  });

  it("doesn't count a grant with a larger token that arrives after the token was chosen", () => {
    const events = [vote(0, granted(8)), vote(1, granted(9)), vote(2, granted(12)), raised(0, LOST)];
    expect(applyEvents(ruleOf(3), events)).toEqual([
      'voting 0:',
      'raising 9: raise0→9',
      'raising 9:',
      'lost 9: decide release0 release1 release2',
    ]);
  });

  it('is lost if the deciding grant arrives after the time budget', () => {
    expect(applyEvents(ruleOf(3), [vote(0, granted(8), 99), vote(1, granted(8), 99.9)]).at(-1)).toBe(
      'won 8: decide',
    );
    expect(applyEvents(ruleOf(3), [vote(0, granted(8), 99), vote(1, granted(8), 100)]).at(-1)).toBe(
      'lost 0: decide release0 release1 release2',
    );
  });

  it('releases nothing if it is a failed attempt to extend the lock', () => {
    expect(applyEvents(ruleOf(3, { releaseOnLoss: 'nothing' }), [vote(0, LOST), vote(1, LOST)]).at(-1)).toBe(
      'lost 0: decide',
    );
  });

  it('releases the lock only once if it is cancelled twice', () => {
    expect(applyEvents(ruleOf(1), [{ kind: 'cancel' }, { kind: 'cancel' }, vote(0, granted(2))])).toEqual([
      'lost 0: decide release0',
      'lost 0:',
      'lost 0: release0',
    ]);
  });

  it('releases a grant that arrives after the lock has been released', () => {
    const events: RoundEvent[] = [
      vote(0, granted(8)),
      vote(1, granted(8)),
      { kind: 'release' },
      vote(2, granted(7)),
    ];
    expect(applyEvents(ruleOf(3), events).slice(2)).toEqual(['released 8:', 'released 8: release2']);
  });

  it('is decided without contacting the remaining instances if the majority that was asked first agrees', () => {
    const yes = [0, 1, 2].map((instance) => vote(instance, granted(5)));
    expect(applyEvents(ruleOf(5), yes, [3, 4]).at(-1)).toBe('won 5: decide');
    const no = [0, 1, 2].map((instance) => vote(instance, HELD));
    expect(applyEvents(ruleOf(5), no, [3, 4]).at(-1)).toBe('lost 0: decide release0 release1 release2');
  });

  it('contacts the remaining instances if the majority that was asked first disagrees or is slow', () => {
    const split = [vote(0, granted(5)), vote(1, HELD), vote(2, granted(5)), vote(3, granted(5))];
    expect(applyEvents(ruleOf(5), split, [3, 4])).toEqual([
      'voting 0:',
      'voting 0:',
      'voting 0: ask3 ask4',
      'won 5: decide',
    ]);
    const slow: RoundEvent[] = [vote(0, granted(5)), { kind: 'ask-spares' }, { kind: 'ask-spares' }];
    expect(applyEvents(ruleOf(3), slow, [2])).toEqual(['voting 0:', 'voting 0: ask2', 'voting 0:']);
    expect(applyEvents(ruleOf(5), [vote(0, granted(5)), TIME_OUT, TIME_OUT], [3, 4])).toEqual([
      'voting 0:',
      'voting 0: ask3 ask4',
      'lost 0: decide release0 release1 release2 release3 release4',
    ]);
  });

  it('contacts one more instance if one no longer has the lock when its fencing counter is raised', () => {
    const events = [vote(0, granted(8)), vote(1, granted(9)), raised(0, LOST), vote(2, granted(9))];
    expect(applyEvents(ruleOf(3), events, [2]).slice(1)).toEqual([
      'raising 9: raise0→9',
      'raising 9: ask2',
      'won 9: decide',
    ]);
  });

  it('ignores a duplicate grant from an instance that timed out while its fencing counter was being raised', () => {
    const events = [vote(1, granted(1)), vote(0, granted(4)), TIME_OUT, vote(1, granted(4))];
    expect(applyEvents(ruleOf(3), events, [2])).toEqual([
      'voting 0:',
      'raising 4: raise1→4',
      'raising 4: ask2',
      'raising 4:',
    ]);
  });

  it("lists the instances that don't hold the lock", () => {
    let round = createRound(ruleOf(3));
    for (const event of [vote(0, granted(1)), vote(1, DOWN), vote(2, granted(1))])
      [round] = stepRound(round, event);
    expect(instancesWithoutLock(round)).toEqual([1]);
  });
});

/** The model of one instance: what it really did, independently of the reducer. */
interface InstanceModel {
  counter: number | undefined;
  wasGranted: boolean;
}

const EVENT = fc.record({
  instance: fc.nat({ max: 6 }),
  what: fc.constantFrom(
    'granted',
    'granted',
    'granted',
    'held',
    'down',
    'raise',
    'raise',
    'lost',
    'time-out',
    'ask-spares',
    'cancel',
  ),
  token: fc.integer({ min: 1, max: 4 }),
  stepMs: fc.integer({ min: 0, max: 12 }),
});

/** The number of instances, and how many of them are spares. At least a quorum is asked at once. */
const SIZES = fc
  .integer({ min: 1, max: 7 })
  .chain((n) => fc.tuple(fc.constant(n), fc.nat({ max: n - quorumOf(n).votes })));

function eventOf(
  { instance, what, token }: { instance: number; what: string; token: number },
  round: Round,
  elapsed: number,
): RoundEvent {
  const at = instance % round.rule.instances;
  if (what === 'time-out') return { kind: 'time-out', afterMs: 20, elapsedMs: elapsed };
  if (what === 'cancel' || what === 'ask-spares') return { kind: what };
  if (what === 'raise') return raised(at, granted(round.token), elapsed);
  if (what === 'lost') return raised(at, LOST, elapsed);
  return vote(at, what === 'granted' ? granted(token) : what === 'held' ? HELD : DOWN, elapsed);
}

describe('with votes, lost messages, duplicates and late replies in any order', () => {
  it('a voting round stays in a consistent state for any random sequence of these events', async () => {
    await fc.assert(
      fc.property(SIZES, fc.array(EVENT, { maxLength: 30 }), ([n, spares], plan) => {
        const rule = ruleOf(n);
        let round = createRound(
          rule,
          Array.from({ length: spares }, (_, i) => n - 1 - i),
        );
        const model: InstanceModel[] = Array.from({ length: n }, () => ({
          counter: undefined,
          wasGranted: false,
        }));
        const raises = new Set<number>();
        let decided = 0;
        let elapsed = 0;
        for (const step of plan) {
          elapsed += step.stepMs;
          const event = eventOf(step, round, elapsed);
          const before = round;
          const [next, effects] = stepRound(round, event);
          round = next;
          updateModel(model, raises, event, before);
          for (const effect of effects) {
            if (effect.kind === 'decide') decided++;
            if (effect.kind === 'raise') {
              expect(model[effect.instance]?.wasGranted).toBe(true);
              expect(effect.token).toBe(round.token);
              raises.add(effect.instance);
            }
          }
          checkInvariants({ before, round, effects, model, elapsed, decided, event });
        }
      }),
      { numRuns: 3_000 },
    );
  });
});

/** Updates the model. Only an instance's first answer counts, and a raise only counts if one was sent to it. */
function updateModel(
  model: InstanceModel[],
  raises: ReadonlySet<number>,
  event: RoundEvent,
  before: Round,
): void {
  if (event.kind === 'vote') {
    const state = before.instanceStates[event.instance];
    const isNews = state?.kind === 'asked' || (state?.kind === 'against' && state.vote.kind === 'timed-out');
    const one = model[event.instance];
    if (!isNews || one === undefined || event.vote.kind !== 'granted' || one.wasGranted) return;
    one.counter = event.vote.token;
    one.wasGranted = true;
  }
  if (event.kind === 'raise-vote' && event.vote.kind === 'granted' && raises.has(event.instance)) {
    const one = model[event.instance];
    if (one !== undefined) one.counter = Math.max(one.counter ?? 0, event.vote.token);
  }
}

interface StepObservation {
  readonly before: Round;
  readonly round: Round;
  readonly effects: readonly RoundEffect[];
  readonly model: readonly InstanceModel[];
  readonly elapsed: number;
  readonly decided: number;
  readonly event: RoundEvent;
}

function checkInvariants({ before, round, effects, model, elapsed, decided, event }: StepObservation): void {
  const { votes, budgetMs, instances } = round.rule;
  const wasOpen = before.phase === 'voting' || before.phase === 'raising';
  const isOpen = round.phase === 'voting' || round.phase === 'raising';
  assert.equal(decided, isOpen ? 0 : 1);
  if (wasOpen && round.phase === 'won') {
    const behind = model.filter(({ wasGranted, counter }) => wasGranted && (counter ?? 0) >= round.token);
    expect(behind.length).toBeGreaterThanOrEqual(votes);
    expect(elapsed).toBeLessThan(budgetMs);
  }
  if (wasOpen && round.phase === 'lost')
    expect(effects.filter(({ kind }) => kind === 'release')).toHaveLength(askedInstances(before).length);
  if (isOpen) {
    const hopeful = round.instanceStates.filter(
      (state) => state.kind !== 'against' && state.kind !== 'surplus',
    ).length;
    assert.ok(hopeful >= votes);
    assert.ok(round.instanceStates.filter((state) => state.kind === 'confirmed').length < votes);
    const isFirstOfTwo = askedInstances(before).length < instances;
    if (!isFirstOfTwo) assert.notEqual(event.kind, 'time-out');
  }
  if (!wasOpen) assert.equal(round.phase, before.phase);
  if (before.token !== 0) assert.equal(round.token, before.token);
  assert.equal(round.instanceStates.length, instances);
}
