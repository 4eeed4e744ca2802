/** The fast path of a round, which only counts equal grants, must reach the same state as the reducer. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import {
  createRound,
  type Round,
  type RoundRule,
  stepRound,
} from '../../../../src/locks/redlock/core/round.ts';
import { toVote } from '../../../../src/locks/redlock/core/vote.ts';
import { keysOf } from '../../../../src/locks/redlock/message/key.ts';
import type { NewValue } from '../../../../src/locks/redlock/message/lock-value.ts';
import { acquireRequest, parseGrant } from '../../../../src/locks/redlock/script/acquire.ts';
import { resolveProfile } from '../../../../src/locks/redlock/voting/api-profile.ts';
import { buildContext } from '../../../../src/locks/redlock/voting/quorum-context.ts';
import { RoundRunner } from '../../../../src/locks/redlock/voting/round-runner.ts';
import { resolveHost } from '../../../../src/locks/redlock/wiring/host.ts';
import { tagReply } from '../../../support/redlock/reply-tag.ts';

const INSTANCES = 5;
const TTL_MS = 1_000;
const tick = () => new Promise(setImmediate);

/** Starts a round that asks the instances in `instancesToAsk`. Also returns a function that delivers an instance's answer. */
async function openRunner(instancesToAsk: readonly number[]) {
  const settles = new Map<number, (reply: string) => void>();
  const instances = Array.from({ length: INSTANCES }, (_, index) => ({
    name: `instance-${index}`,
    evaluate: ({ name }: { name: string }, _: unknown, args: readonly string[]) =>
      new Promise((resolve) => {
        if (name === 'check') resolve('checked signs=both id=id since=0 node_term=id/');
        else if (name === 'identify') resolve(`identified identity=${index} now_ms=0 age_ms=0`);
        else if (!settles.has(index)) settles.set(index, resolve);
      }).then((reply) => tagReply(args, reply)),
  }));
  const context = buildContext(
    instances,
    { world: new ManualWorld(), clockRateBound: 0 },
    { host: resolveHost(), profile: resolveProfile({}), without: {} },
  );
  const claim = { resources: [keysOf('lock:', 'a')], value: 'me' as NewValue };
  const runner = new RoundRunner(context, {
    request: acquireRequest(claim, TTL_MS, 0),
    minValidityMs: 0,
    cancellation: context.cancellations.forSignal(undefined),
    instancesToAsk,
    maxReplyWaitMs: TTL_MS,
  });
  void runner.run();
  await tick();
  const answer = async (index: number, reply: string) => {
    settles.get(index)?.(reply);
    await tick();
  };
  return { runner, answer };
}

/** Returns the state that the reducer reaches when it gets each vote as it arrives. */
function runReducer(asked: readonly number[], replies: readonly (readonly [number, string])[]): Round {
  // Subtracts 2 ms for clock resolution, and 1 ms for the minimum validity of a lock.
  const rule: RoundRule = { instances: INSTANCES, votes: 3, budgetMs: TTL_MS - 3, releaseOnLoss: 'all' };
  const spares = [...Array(INSTANCES).keys()].filter((instance) => !asked.includes(instance));
  let round = createRound(rule, spares);
  for (const [instance, reply] of replies)
    [round] = stepRound(round, {
      kind: 'vote',
      instance,
      vote: toVote(parseGrant(reply.split(' '))!),
      elapsedMs: 0,
    });
  return round;
}

const anyReply = fc.constantFrom(
  'granted 7',
  'granted 7',
  'granted 7',
  'granted 8',
  'held left_ms=50 counter=7',
  'released',
);

describe('RoundRunner', () => {
  it('decides a vote the same way on its fast path as the general state machine does, for any order of replies', async () => {
    const anyOrder = fc.shuffledSubarray([...Array(INSTANCES).keys()], { minLength: 3 });
    await fc.assert(
      fc.property(anyOrder, fc.array(anyReply, { maxLength: INSTANCES }), async (asked, answers) => {
        const replies = answers.slice(0, asked.length).map((reply, i) => [asked[i] ?? 0, reply] as const);
        const { runner, answer } = await openRunner(asked);
        for (const [instance, reply] of replies) await answer(instance, reply);
        const expected = runReducer(asked, replies);
        expect([runner.isWon, runner.hasRefusal]).toEqual([
          expected.phase === 'won',
          expected.instanceStates.some(({ kind }) => kind === 'against'),
        ]);
        if (expected.phase === 'won') expect(runner.token).toBe(expected.token);
        expect(runner.round).toEqual(expected);
      }),
      { numRuns: 200 },
    );
  });

  it('releases a grant that arrives after the lock has been released, also on the fast path', async () => {
    const { runner, answer } = await openRunner([0, 1, 2, 3]);
    for (const instance of [0, 1, 2]) await answer(instance, 'granted 7');
    expect([runner.isWon, runner.mayGrantLate]).toEqual([true, true]);
    runner.onLockReleased();
    expect(runner.isWon).toBe(false);
    await answer(3, 'granted 7');
    expect(runner.round.phase).toBe('released');
    expect(runner.round.instanceStates[3]?.kind).toBe('against');
  });
});
