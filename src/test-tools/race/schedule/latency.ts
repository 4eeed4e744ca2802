/**
 * Wakes sleeping callers while the operations of others are ready, as if those operations were slow.
 *
 * No timeout may fire, no key expire and no deadline pass just because of such latency. So in a search, the time only
 * passes for the sleepers, and stands still for the server and the other callers. That can lead to impossible schedules,
 * such as one in which a key outlives a sleep as long as its TTL. So a failure only counts if it also occurs when the
 * time passes for everybody.
 */
import type { Actor, Step } from '../runtime/actor.ts';
import type { VirtualTimer } from '../runtime/clock.ts';
import { isLatency, type Move } from './move.ts';
import { PollingRounds } from './polling.ts';
import type { Sandbox } from './sandbox.ts';

interface Sleeper {
  readonly actor: Actor;
  readonly timer: VirtualTimer;
  readonly activityCount: number;
}

export class Latency {
  /** Whether the search can learn nothing from the different ways in which this schedule may continue. */
  isRedundant = false;
  readonly #sandbox: Sandbox;
  readonly #actors: readonly Actor[];
  readonly #rounds = new PollingRounds();
  /** The callers that latency has woken since the last move of another kind. */
  #wokenCallers: readonly number[] = [];
  #sleepersBeforeMove: readonly Sleeper[] = [];

  constructor(sandbox: Sandbox, actors: readonly Actor[]) {
    this.#sandbox = sandbox;
    this.#actors = actors;
  }

  hasJustWoken(caller: number): boolean {
    return this.#wokenCallers.includes(caller);
  }

  /** Returns the move that lets the next sleeper wake, if there is one. */
  listMoves(): readonly Move[] {
    const sleepers = this.#listSleepers().filter(({ actor }) => !this.#rounds.isLooping(actor));
    if (sleepers.length === 0) return [];
    const ms =
      Math.min(...sleepers.map(({ timer }) => timer.dueAtMs)) - this.#sandbox.runtime.clock.elapsedMs;
    const polls = sleepers.map(({ actor }) => this.#rounds.describePoll(actor));
    return [{ kind: 'wait', ms, isLatency: true, polls }];
  }

  beginMove(): void {
    this.#sleepersBeforeMove = this.#listSleepers();
  }

  shortenSleeps(ms: number): void {
    for (const { actor, timer } of this.#sleepersBeforeMove) {
      timer.dueAtMs -= ms;
      actor.skippedMs += ms;
    }
  }

  /** @param step the latest step of the run */
  endMove(move: Move, step: Step | undefined): void {
    const { timerPolicy, runtime } = this.#sandbox;
    const woken = this.#sleepersBeforeMove.filter(({ timer }) => timer.dueAtMs <= runtime.clock.elapsedMs);
    for (const { actor } of woken) this.#rounds.recordWakeUp(actor, isLatency(move));
    this.#wokenCallers = isLatency(move)
      ? [...this.#wokenCallers, ...woken.map(({ actor }) => actor.index)]
      : [];
    if (move.kind !== 'step' || step === undefined) return;
    this.#rounds.recordStep(step);
    const round = timerPolicy.findSleep(step.actor) && this.#rounds.findIdleRound(step.actor);
    this.isRedundant ||= round !== undefined;
    if (round !== undefined) timerPolicy.recordIdleRound(round);
    for (const { actor, timer, activityCount } of this.#sleepersBeforeMove)
      if (actor.activityCount !== activityCount && actor.role === 'client') timerPolicy.recordTimeout(timer);
  }

  #listSleepers(): readonly Sleeper[] {
    return this.#actors.flatMap((actor) => {
      const timer = this.#sandbox.timerPolicy.findSleep(actor);
      return timer === undefined ? [] : [{ actor, timer, activityCount: actor.activityCount }];
    });
  }
}
