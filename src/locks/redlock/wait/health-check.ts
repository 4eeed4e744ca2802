/** Implements `checkHealth`. */
import { isQuorum } from '../core/quorum.ts';
import { graceLeftMs } from '../failure/advice.ts';
import { keysOf } from '../message/key.ts';
import { peekRequest } from '../script/peek.ts';
import { runQuery, toVerdicts } from '../voting/ask-quorum.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';
import { describeCause, type PauseReporter } from './pause-reporter.ts';

/** The result of {@link Redlock.checkHealth}. */
export interface LockHealth {
  /** Whether enough servers answer, and are outside a grace period, to grant a lock. */
  readonly isReady: boolean;
  /** Why they can't, as a sentence for a log. It is undefined if they can. */
  readonly cause: string | undefined;
  /** The time until a grace period ends, in milliseconds. It is undefined if there is none, or if Redis is unavailable. */
  readonly remainingMs: number | undefined;
}

/** Kubernetes allows a probe one second by default. */
const MAX_REPLY_WAIT_MS = 800;
/** Nobody holds this lock, so a server in its grace period can't tell whether it is free. */
const PROBE_NAME = 'tidelock health check';

export async function checkHealth(context: QuorumContext, pauses: PauseReporter): Promise<LockHealth> {
  const { settings, quorum, cancellations, batchers } = context;
  if (cancellations.isClosed)
    return { isReady: false, cause: 'the locks are closed', remainingMs: undefined };
  const { answers, failures } = await runQuery(context, {
    request: peekRequest(keysOf(settings.prefix, PROBE_NAME)),
    select: () => true,
    isEnough: () => true,
    maxReplyWaitMs: MAX_REPLY_WAIT_MS,
  });
  if (!isQuorum(quorum, answers.length)) {
    const verdicts = toVerdicts(context, failures);
    return {
      isReady: false,
      cause: describeCause(verdicts),
      remainingMs: graceLeftMs(verdicts, quorum) || undefined,
    };
  }
  // The probe has only reached one of a cluster's shards.
  const other = batchers.some(({ isSharded }) => isSharded) ? pauses.findGracePeriod() : undefined;
  return {
    isReady: other === undefined,
    cause: other && describeCause(other.verdicts),
    remainingMs: other?.leftMs,
  };
}
