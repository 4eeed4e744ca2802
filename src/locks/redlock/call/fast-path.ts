/**
 * The first round of an uncontended mutex, which is the common case. It uses no LockKind and no promise of its own, because
 * before V8 has warmed up, each promise costs as much as a network message.
 */
import { acquireRequest } from '../message/request.ts';
import { replyTimeoutMs } from '../option.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';
import { RoundRunner } from '../voting/round-runner.ts';
import type { SharedServices } from '../wait/caller.ts';
import { NO_TURN, type Turn } from '../wait/local-queue.ts';
import { inboxChannelOf } from '../wait/queue-entry.ts';
import { isPlainMutex, type LockRequest } from './lock-request.ts';

/** Takes the caller's turn in this process if the request qualifies for the fast path. */
export function takeTurnIfUncontended(services: SharedServices, request: LockRequest): Turn | undefined {
  const { releaseFeed, localQueue } = services;
  const { clientId } = services.context.values;
  if (!isPlainMutex(request) || request.options.reentrant) return undefined;
  if (request.options.waitMs === 0) return NO_TURN;
  const keys = request.keys[0]!;
  const wasContended =
    releaseFeed.isActive &&
    (releaseFeed.isOpen(inboxChannelOf(keys, clientId)) || releaseFeed.remainingYieldMs([keys.channel]) > 0);
  return wasContended ? undefined : localQueue.tryTakeTurn(request.resources);
}

export function createFirstRound(
  context: QuorumContext,
  { keys, options, calledAtMs }: LockRequest,
): RoundRunner {
  const { ttlMs, minValidityMs, signal, label, waitMs, awaitsSlowReplies } = options;
  const { tokenHints, cancellations, instanceSelector, settings } = context;
  const leftMs = calledAtMs === undefined ? waitMs : calledAtMs + waitMs - settings.world.monotonicMs();
  const claim = { resources: keys, value: context.values.next(label) };
  return new RoundRunner(context, {
    request: acquireRequest(claim, ttlMs, tokenHints.next()),
    minValidityMs,
    cancellation: signal === undefined ? undefined : cancellations.forSignal(signal),
    instancesToAsk: instanceSelector.selectFor(keys[0]!.lock),
    maxReplyWaitMs: replyTimeoutMs(settings, awaitsSlowReplies ? undefined : leftMs),
  });
}
