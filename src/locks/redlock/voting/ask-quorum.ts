/** Sends a query that a quorum must answer, and keeps track of why instances have failed to. */

import { isQuorum } from '../core/quorum.ts';
import { toVote, type Vote } from '../core/vote.ts';
import { createUnavailable, type Verdict } from '../error.ts';
import { type Failure, type ScriptReply, unexpectedReplyError } from '../message/answer.ts';
import type { Quarantined } from '../script/acquire.ts';
import { askAll, type BroadcastRequest } from './ask-all.ts';
import type { QuorumContext } from './quorum-context.ts';
import { verdictOf } from './verdict.ts';

export interface Query<Reply extends ScriptReply, Answer>
  extends Omit<BroadcastRequest<Reply | Quarantined, Answer>, 'ttlMs' | 'isEnough' | 'select'> {
  /** Returns what the caller needs of a reply, or undefined if it is invalid. An error or a grace period is a failure anyway. */
  readonly select: (reply: Reply, instance: number) => Answer | undefined;
  /** The TTL from which the timeout is derived. The default is `maxTtlMs`. */
  readonly ttlMs?: number;
  /**
   * Returns true if the answers from a quorum already decide the result, so that there is no need to wait for more. By
   * default, the query waits for every instance that isn't slow.
   */
  readonly isEnough?: (answers: readonly Answer[]) => boolean;
}

export interface QueryResult<Answer> {
  readonly answers: readonly Answer[];
  /** Each instance's failure, or undefined if it has given a valid answer. */
  readonly failures: readonly (Vote | undefined)[];
}

/** A query about one resource. */
export interface QuorumRequest<Reply extends ScriptReply, Answer> extends Query<Reply, Answer> {
  readonly resource: string;
  /** The verb that names the failed action in the error message, if there is no quorum. */
  readonly action: string;
}

/** Never rejects. */
export async function runQuery<Reply extends ScriptReply, Answer>(
  context: QuorumContext,
  query: Query<Reply, Answer>,
): Promise<QueryResult<Answer>> {
  const { allInstances, quorum, settings } = context;
  const answered = new Set<number>();
  const errors = new Map<number, Vote>();
  const startMs = settings.world.monotonicMs();
  const answers = await askAll(context, {
    ...query,
    ttlMs: query.ttlMs ?? settings.maxTtlMs,
    select: (reply, instance) => {
      const answer = isUnable(reply) ? undefined : query.select(reply, instance);
      if (isUnable(reply)) errors.set(instance, toVote(reply));
      else if (answer === undefined)
        errors.set(instance, { kind: 'down', cause: unexpectedReplyError(reply) });
      else answered.add(instance);
      return answer;
    },
    isEnough: (all) => isQuorum(quorum, all.length) && query.isEnough?.(all) === true,
  });
  const timeout: Vote = { kind: 'timed-out', afterMs: Math.round(settings.world.monotonicMs() - startMs) };
  const failures = allInstances.map((index) =>
    answered.has(index) ? undefined : (errors.get(index) ?? timeout),
  );
  return { answers, failures };
}

/** @throws LockUnavailable if fewer than a quorum give a valid answer */
export async function askQuorum<Reply extends ScriptReply, Answer>(
  context: QuorumContext,
  { resource, action, ...query }: QuorumRequest<Reply, Answer>,
): Promise<readonly Answer[]> {
  const { answers, failures } = await runQuery(context, query);
  if (isQuorum(context.quorum, answers.length)) return answers;
  const verdicts = toVerdicts(context, failures);
  throw createUnavailable(context.quorum, { resources: [resource], verdicts, action });
}

/** An instance without a vote, as after a query that it has answered, has the public verdict `unanswered`. */
export function toVerdicts(
  { batchers }: QuorumContext,
  votes: readonly (Vote | Verdict | undefined)[],
): readonly Verdict[] {
  return batchers.map(({ instance }, index) => verdictOf(instance, votes[index] ?? { kind: 'unanswered' }));
}

function isUnable(reply: ScriptReply): reply is Failure | Quarantined {
  return reply.kind === 'down' || reply.kind === 'quarantined';
}
