/**
 * Sends one request to all instances, and collects their answers until there are enough or the request times out. This
 * is for requests that aren't part of a voting round on a lock.
 */
import { isQuorum } from '../core/quorum.ts';
import type { Request } from '../core/request.ts';
import { parseVote, type Vote } from '../core/vote.ts';
import { LockUnavailable } from '../error.ts';
import { instanceTimeoutOf, replyTimeoutMs } from '../option.ts';
import type { QuorumContext } from './quorum-context.ts';
import { verdictOf } from './verdict.ts';

/** A request for all instances, with the rule for when to stop waiting. */
export interface BroadcastRequest<Answer> {
  /** The request, or a function that returns each instance's own, and undefined for an instance to leave out. */
  readonly request: Request | ((instance: number) => Request | undefined);
  /** The TTL of the lock concerned, from which the timeout is derived. */
  readonly ttlMs: number;
  /** Parses an answer. Returns undefined if it is invalid. */
  readonly parse: (answer: unknown, instance: number) => Answer | undefined;
  /** Whether these answers suffice, so that the remaining instances needn't be waited for. */
  readonly isEnough: (answers: readonly Answer[]) => boolean;
}

/**
 * Resolves to the answers that arrived in time, and never rejects. Slow and unresponsive instances are only waited for
 * while fewer than a quorum have answered.
 */
export function askAll<Answer>(
  { batchers, allInstances, settings, quorum, throttle }: QuorumContext,
  { request, ttlMs, parse, isEnough }: BroadcastRequest<Answer>,
): Promise<readonly Answer[]> {
  const { world } = settings;
  const requests = batchers.map((_, index) => (typeof request === 'function' ? request(index) : request));
  const awaited = new Set(allInstances.filter((index) => requests[index] !== undefined));
  const awaitedHealth = () => [...awaited].map((index) => batchers[index]!.health);
  const [startMs, timeoutMs] = [world.monotonicMs(), instanceTimeoutOf(settings, ttlMs)];
  const answers: Answer[] = [];
  throttle.enter();
  return new Promise((resolve) => {
    let [isLate, isFinished] = [false, false];
    const finish = () => {
      if (isFinished) return;
      isFinished = true;
      timer.cancel();
      throttle.leave();
      resolve([...answers]);
    };
    const onTimeout = () => {
      const mayWait = !isLate || awaitedHealth().some((health) => health.isBusyAheadOf(startMs));
      const mayAnswerCount = awaitedHealth().filter((health) => health.mayAnswer()).length;
      isLate = true;
      if (!mayWait || isQuorum(quorum, answers.length) || !isQuorum(quorum, answers.length + mayAnswerCount))
        finish();
      else
        timer = world.setTimer(
          onTimeout,
          Math.min(replyTimeoutMs(settings, 0), ttlMs),
          KEEP_ALIVE_TIMER_OPTIONS,
        );
    };
    const onAnswer = (reply: unknown, instance: number) => {
      const answer = parse(reply, instance);
      if (answer !== undefined) answers.push(answer);
      awaited.delete(instance);
      const skipsOthers =
        isQuorum(quorum, answers.length) &&
        (isLate || !awaitedHealth().some(({ isResponsive }) => isResponsive));
      if (awaited.size === 0 || skipsOthers || isEnough(answers)) finish();
    };
    let timer = world.setTimer(onTimeout, timeoutMs, KEEP_ALIVE_TIMER_OPTIONS);
    for (const [index, each] of requests.entries())
      if (each !== undefined) batchers[index]?.send(each, onAnswer);
  });
}

/** A request about one resource that a quorum must answer. */
export interface QuorumRequest<Answer> extends Pick<BroadcastRequest<Answer>, 'request' | 'parse'> {
  readonly resource: string;
  /** The verb that names the failed action in the error message, if there is no quorum. */
  readonly action: string;
  /**
   * Returns true if the answers from a quorum already decide the result, so that there is no need to wait for more. By
   * default, the request waits for every instance that isn't slow.
   */
  readonly isEnough?: (answers: readonly Answer[]) => boolean;
}

/** Like `askAll`, but requires a quorum. @throws LockUnavailable if there are too few valid answers */
export async function askQuorum<Answer>(
  context: QuorumContext,
  { resource, action, request, parse, isEnough }: QuorumRequest<Answer>,
): Promise<readonly Answer[]> {
  const { batchers, quorum, settings } = context;
  const votes: (Vote | undefined)[] = [];
  const startMs = settings.world.monotonicMs();
  const answers = await askAll(context, {
    request,
    ttlMs: settings.maxTtlMs,
    parse: (reply, instance) => {
      const answer = parse(reply, instance);
      votes[instance] = answer === undefined ? parseVote(reply) : ANSWERED_VOTE;
      return answer;
    },
    isEnough: (all) => all.length >= quorum.votes && isEnough?.(all) === true,
  });
  if (answers.length >= quorum.votes) return answers;
  const afterMs = Math.round(settings.world.monotonicMs() - startMs);
  const verdicts = batchers.map(({ instance }, index) =>
    verdictOf(
      instance,
      votes[index] === ANSWERED_VOTE ? UNANSWERED_VOTE : (votes[index] ?? { kind: 'timed-out', afterMs }),
    ),
  );
  throw new LockUnavailable({
    resources: [resource],
    reason: 'refused',
    verdicts,
    quorum: quorum.votes,
    attempts: 1,
    action,
  });
}

const ANSWERED_VOTE: Vote = { kind: 'granted', token: 0 };
/**
 * The verdict that is substituted for an instance that gave a valid answer. Despite its name, it is used because the
 * error message doesn't list an `unanswered` instance as failing.
 */
const UNANSWERED_VOTE = { kind: 'unanswered' } as const;
const KEEP_ALIVE_TIMER_OPTIONS = { keepsAlive: true };
