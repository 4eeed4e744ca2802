/**
 * Releases the grants of a lost round. An instance that has answered `held` wrote nothing, and needs no release. If another
 * client holds the lock, the instances that have yet to answer will probably say the same, so their releases wait for that.
 */

import { isHeldByOther, type Round } from '../core/round.ts';
import type { Vote } from '../core/vote.ts';
import type { SharedTimer, TimedOperation } from '../scheduling/shared-timer.ts';
import type { PendingReleases } from './pending-releases.ts';

export class RoundUndo implements TimedOperation {
  timerLink: TimedOperation['timerLink'];
  /** The round's own timeout, at which the postponed releases are sent. */
  readonly dueAtMs: number;
  readonly #sharedTimer: SharedTimer;
  readonly #runner: { readonly pendingReleases: PendingReleases; cancel(): void };
  readonly #postponed = new Set<number>();

  constructor(
    sharedTimer: SharedTimer,
    runner: { readonly pendingReleases: PendingReleases; cancel(): void },
    dueAtMs: number,
  ) {
    this.#sharedTimer = sharedTimer;
    this.#runner = runner;
    this.dueAtMs = dueAtMs;
  }

  /** @param hasResent whether the round has repeated its request, so that one answer doesn't show what is stored */
  undo(instance: number, { instanceStates }: Round, hasResent: boolean): void {
    const state = instanceStates[instance]!;
    if (!hasResent && isHeldByOther(state)) return;
    if (!hasResent && state.kind === 'asked' && instanceStates.some(isHeldByOther)) {
      this.#postponed.add(instance);
      this.#sharedTimer.add(this);
    } else this.#runner.pendingReleases.releaseUnusedGrant(instance);
  }

  /** The ballot releases a late grant itself. */
  onVote(instance: number, { kind }: Vote): void {
    if (!this.#postponed.delete(instance)) return;
    if (this.#postponed.size === 0) this.#sharedTimer.delete(this);
    if (kind !== 'held' && kind !== 'granted') this.#runner.pendingReleases.releaseUnusedGrant(instance);
  }

  onDue(): void {
    this.#sharedTimer.delete(this);
    for (const instance of this.#postponed) this.#runner.pendingReleases.releaseUnusedGrant(instance);
    this.#postponed.clear();
  }

  cancel(): void {
    this.#runner.cancel();
  }
}
