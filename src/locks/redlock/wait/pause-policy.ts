/** Decides which pauses a call waits out, beyond the time for which it waits for a holder. */

import type { Verdict } from '../error.ts';
import { pauseLeftMs } from '../failure/advice.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';
import { isPrecaution } from './pause-log.ts';

export interface PausePolicy {
  /**
   * The first two only cover a grace period that will end in time. `'grace and outage'` uses up the whole time once the wait has begun,
   * also for an outage such as a reconnect in the middle of a failover.
   */
  readonly waitsOut: 'precaution' | 'grace' | 'grace and outage';
  /** The longest wait. For a precaution, the length of a grace period is added, so that it is waited out whatever `maxTtlMs` is. */
  readonly maxMs: number;
}

/** With default options, a failover's grace period takes 25 s. A call with its own `waitMs` has no policy. */
export const PAUSE_POLICIES = {
  /** `acquire` and `using`. Most of these calls wait in a queue and send nothing, so `Pause` applies this row for all of them. */
  default: { waitsOut: 'grace', maxMs: 30_000 },
  /** `tryAcquire` and `tryUsing` fail fast, but a short-lived process could meet a precaution in every run. */
  try: { waitsOut: 'precaution', maxMs: 30_000 },
  /** A job that fails isn't run until its next period, so it also waits for one period if that is longer. */
  job: { waitsOut: 'grace and outage', maxMs: 60_000 },
  /** A candidate keeps campaigning anyway, so this only decides what its `onError` hears of. */
  election: { waitsOut: 'grace', maxMs: 60_000 },
  /** To callers of the `redlock` package, a grace period is the end of an outage, so they wait no longer than their clients queue commands. */
  'drop-in': { waitsOut: 'grace', maxMs: 60_000 },
} as const satisfies Record<string, PausePolicy>;

export function findPauseLimitMs(
  policy: PausePolicy,
  verdicts: readonly Verdict[],
  context: QuorumContext,
): number {
  return policy.maxMs + (isPrecaution(verdicts) ? context.restartPolicy.graceMs : 0);
}

/** The time that one call may spend in pauses. It begins with the first grace period that the call meets. */
export class PauseBudget {
  readonly #context: QuorumContext;
  readonly #policy: PausePolicy;
  readonly #adjust: (limitMs: number) => number;
  #endsAtMs: number | undefined;

  /** @param adjust returns the call's own limit, given that of the policy */
  constructor(context: QuorumContext, policy: PausePolicy, adjust = (limitMs: number) => limitMs) {
    this.#context = context;
    this.#policy = policy;
    this.#adjust = adjust;
  }

  get leftMs(): number {
    return (this.#endsAtMs ?? Number.NEGATIVE_INFINITY) - this.#context.settings.world.monotonicMs();
  }

  /** Whether the call waits after these replies of an outage or a grace period. */
  covers(verdicts: readonly Verdict[]): boolean {
    const { waitsOut } = this.#policy;
    const graceMs = pauseLeftMs(verdicts, this.#context.quorum);
    if (graceMs === 0) return waitsOut === 'grace and outage' && this.leftMs > 0;
    if (waitsOut === 'precaution' && !isPrecaution(verdicts)) return false;
    this.begin(verdicts);
    return waitsOut === 'grace and outage' ? this.leftMs > 0 : graceMs <= this.leftMs;
  }

  /** Starts the time, unless it is running. */
  begin(verdicts: readonly Verdict[] = []): void {
    const limitMs = this.#adjust(findPauseLimitMs(this.#policy, verdicts, this.#context));
    this.#endsAtMs ??= this.#context.settings.world.monotonicMs() + limitMs;
  }

  /** Gives the call its whole time again for the next pause. */
  reset(): void {
    this.#endsAtMs = undefined;
  }
}
