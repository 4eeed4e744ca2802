/**
 * Sends one request to all instances, and collects their answers until there are enough or the request times out. This
 * is for requests that aren't part of a voting round on a lock.
 */

import { isQuorum } from '../core/quorum.ts';
import type { Failure, ScriptReply } from '../message/answer.ts';
import type { Request } from '../message/request.ts';
import { instanceTimeoutOf, replyTimeoutMs } from '../option.ts';
import type { Cancellation } from '../scheduling/cancellation.ts';
import type { QuorumContext } from './quorum-context.ts';

const KEEP_ALIVE_TIMER_OPTIONS = { keepsAlive: true };
/** Lets a busy process read the replies that have already arrived. */
const MIN_EXTRA_WAIT_MS = 50;

/** A request for all instances, with the rule for when to stop waiting. */
export interface BroadcastRequest<Reply extends ScriptReply, Answer> {
  /** The request, or a function that returns each instance's own, and undefined for an instance to leave out. */
  readonly request: Request<Reply> | ((instance: number) => Request<Reply> | undefined);
  /** The TTL of the lock concerned, from which the timeout is derived. */
  readonly ttlMs: number;
  /** Returns what the caller needs of a reply, or undefined if the reply doesn't count. */
  readonly select: (reply: Reply | Failure, instance: number) => Answer | undefined;
  /** Whether these answers suffice, so that the remaining instances needn't be waited for. */
  readonly isEnough: (answers: readonly Answer[]) => boolean;
  /** Stops the wait at once. The caller must then check it, because it gets the answers so far. */
  readonly cancellation?: Cancellation;
  /** Whether to wait beyond the instance timeout for answers that a quorum needs. The default is true. */
  readonly awaitsSlowReplies?: boolean;
  /** Shortens that wait to this time after the request, unless the request is queued behind a burst. */
  readonly maxReplyWaitMs?: number;
}

/**
 * Resolves to the answers that arrived in time, and never rejects. Slow and unresponsive instances are only waited for
 * while fewer than a quorum have answered.
 */
export function askAll<Reply extends ScriptReply, Answer>(
  { batchers, allInstances, settings, quorum, throttle }: QuorumContext,
  broadcast: BroadcastRequest<Reply, Answer>,
): Promise<readonly Answer[]> {
  const { request, ttlMs, select, isEnough, cancellation, awaitsSlowReplies = true } = broadcast;
  const { maxReplyWaitMs = Number.POSITIVE_INFINITY } = broadcast;
  if (cancellation?.isCancelled) return Promise.resolve([]);
  const { world } = settings;
  const timeoutMs = instanceTimeoutOf(settings, ttlMs);
  const leftMs = Math.max(maxReplyWaitMs - timeoutMs, MIN_EXTRA_WAIT_MS);
  // Answers that a quorum needs get this long after the instance timeout.
  const extraWaitMs = Math.min(replyTimeoutMs(settings, 0), ttlMs, leftMs);
  const requests = batchers.map((_, index) => (typeof request === 'function' ? request(index) : request));
  const awaited = new Set(allInstances.filter((index) => requests[index] !== undefined));
  const awaitedHealth = () => [...awaited].map((index) => batchers[index]!.health);
  const startMs = world.monotonicMs();
  const answers: Answer[] = [];
  throttle.enter();
  return new Promise((resolve) => {
    let isLate = false;
    let isFinished = false;
    const finish = () => {
      if (isFinished) return;
      isFinished = true;
      timer.cancel();
      stopListening?.();
      throttle.leave();
      resolve([...answers]);
    };
    const onTimeout = () => {
      const mayWait = !isLate || awaitedHealth().some((health) => health.isBusyAheadOf(startMs));
      const mayAnswerCount = awaitedHealth().filter((health) => health.mayAnswer()).length;
      isLate = true;
      if (!mayWait || isQuorum(quorum, answers.length) || !isQuorum(quorum, answers.length + mayAnswerCount))
        finish();
      else timer = world.setTimer(onTimeout, extraWaitMs, KEEP_ALIVE_TIMER_OPTIONS);
    };
    const onAnswer = (reply: Reply | Failure, instance: number) => {
      const answer = select(reply, instance);
      if (answer !== undefined) answers.push(answer);
      awaited.delete(instance);
      const skipsOthers =
        isQuorum(quorum, answers.length) &&
        (isLate || !awaitedHealth().some(({ isResponsive }) => isResponsive));
      if (awaited.size === 0 || skipsOthers || isEnough(answers)) finish();
    };
    // Timers run before I/O, so a busy process may have replies that it hasn't read yet.
    const onFirstTimeout = awaitsSlowReplies ? onTimeout : () => world.defer(finish);
    let timer = world.setTimer(onFirstTimeout, timeoutMs, KEEP_ALIVE_TIMER_OPTIONS);
    const stopListening = cancellation?.onCancel(finish);
    for (const [index, each] of requests.entries())
      if (each !== undefined) batchers[index]?.send(each, onAnswer);
  });
}
