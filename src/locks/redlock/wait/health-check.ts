/** Implements `checkHealth`. It takes a real lock, because a server can answer reads although it is full or a replica. */
import { LockUnavailable, type Verdict } from '../error.ts';
import { describeStuckClient, graceLeftMs } from '../failure/advice.ts';
import type { LockOptions } from '../option.ts';
import { toVerdicts } from '../voting/ask-quorum.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';
import type { Pause } from './pause.ts';
import { describeCause } from './pause-log.ts';

/** The result of {@link Redlock.checkHealth}. */
export interface LockHealth {
  /** Whether a lock can be acquired right now. */
  readonly isReady: boolean;
  /** Why not, as a sentence for a log. It is undefined if it can. */
  readonly cause: string | undefined;
  /** The time until a grace period ends, in milliseconds. It is undefined if there is none, or if Redis is unavailable. */
  readonly remainingMs: number | undefined;
}

/** Kubernetes allows a probe one second by default. */
const TIMEOUT_MS = 900;
/** Each probe locks a name of its own, so that it never finds a holder. The hash tag keeps them all in one slot of a cluster. */
const PROBE_PREFIX = '{tidelock:health}:';
const PROBE_TTL_MS = 5_000;

type Acquire = (name: string, options: LockOptions) => Promise<{ release(): Promise<unknown> }>;

export async function checkHealth(
  context: QuorumContext,
  pause: Pause,
  acquire: Acquire,
): Promise<LockHealth> {
  const { settings, batchers, quorum } = context;
  const describe = (verdicts: readonly Verdict[] | undefined): LockHealth => ({
    isReady: verdicts === undefined,
    cause: verdicts && [describeCause(verdicts), ...describeStuckClient(context)].join('. '),
    remainingMs: (verdicts && graceLeftMs(verdicts, quorum)) || undefined,
  });
  const timeout = new AbortController();
  const timer = settings.world.setTimer(() => timeout.abort(), TIMEOUT_MS, { keepsAlive: true });
  try {
    const ttlMs = Math.min(PROBE_TTL_MS, settings.maxTtlMs);
    const options = { ttlMs, minValidityMs: 0, waitMs: 0, renew: false, signal: timeout.signal };
    const lock = await acquire(PROBE_PREFIX + context.values.nextName(), options);
    void lock.release();
  } catch (error) {
    const silence = { kind: 'timed-out', afterMs: TIMEOUT_MS } as const;
    const findFailures = () => batchers.map(({ health }) => health.describeFailure(TIMEOUT_MS) ?? silence);
    if (timeout.signal.aborted) return describe(toVerdicts(context, findFailures()));
    if (!(error instanceof LockUnavailable) || error.verdicts.length === 0)
      return { isReady: false, cause: (error as Error).message, remainingMs: undefined };
    return describe(error.verdicts);
  } finally {
    timer.cancel();
  }
  // The probe has only reached one of a cluster's shards.
  return describe(pause.findPausedShards());
}
