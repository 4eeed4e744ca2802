/** Wakes sleeping callers while the operations of others are ready, in one run. timer-policy.ts explains the model. */
import { resourceName } from '../redis/server.ts';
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
  /** Whether a key has expired that would still exist if no operation had been slow. */
  hasExpiredKey = false;
  readonly #sandbox: Sandbox;
  readonly #actors: readonly Actor[];
  readonly #rounds = new PollingRounds();
  /** How much of each key's TTL has been spent on latency. */
  readonly #latencyMsByKey = new Map<string, number>();
  #hasPolledInVain = false;
  /** The callers that latency has woken since the last move of another kind. */
  #wokenCallers: readonly number[] = [];
  #sleepersBeforeMove: readonly Sleeper[] = [];

  constructor(sandbox: Sandbox, actors: readonly Actor[]) {
    this.#sandbox = sandbox;
    this.#actors = actors;
  }

  /** Whether the search can learn nothing from the different ways in which this schedule may continue. */
  get isRedundant(): boolean {
    return this.#hasPolledInVain || this.hasExpiredKey;
  }

  hasJustWoken(caller: number): boolean {
    return this.#wokenCallers.includes(caller);
  }

  /** Returns the move that lets the next sleeper wake, if there is one. */
  listMoves(): readonly Move[] {
    const { timerPolicy, host, runtime } = this.#sandbox;
    const sleepers = this.#actors.filter(
      (each) => timerPolicy.findSleep(each) && !this.#rounds.isLooping(each),
    );
    const ms = timerPolicy.findLatencyMs(sleepers, this.#actors);
    const isPossible =
      ms !== undefined &&
      host.nextTimeoutAtMs > runtime.clock.elapsedMs + ms &&
      this.#listTtls().every(({ ttlMs }) => ttlMs > ms);
    for (const each of sleepers)
      if (each.role === 'client' && !each.isFinished && this.#rounds.mayBeWaiting(each))
        timerPolicy.recordEarlyWakeUp(each, isPossible);
    if (!isPossible) return [];
    return [
      { kind: 'wait', ms, isLatency: true, polls: sleepers.map((each) => this.#rounds.identifyPoll(each)) },
    ];
  }

  beginMove(move: Move): void {
    this.#sleepersBeforeMove = this.#actors.flatMap((actor) => {
      const timer = this.#sandbox.timerPolicy.findSleep(actor);
      return timer === undefined ? [] : [{ actor, timer, activityCount: actor.activityCount }];
    });
    if (move.kind !== 'wait' || !(isLatency(move) || this.#latencyMsByKey.size > 0)) return;
    for (const { name, ttlMs } of this.#listTtls()) {
      const lostMs = this.#latencyMsByKey.get(name) ?? 0;
      if (isLatency(move)) this.#latencyMsByKey.set(name, lostMs + move.ms);
      else this.hasExpiredKey ||= ttlMs <= move.ms && ttlMs + lostMs > move.ms;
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
    if (timerPolicy.findSleep(step.actor) && this.#rounds.hasPolledInVain(step.actor)) {
      this.#hasPolledInVain = true;
      // A longer round must still be tried at every step, because the data may change in the middle of it.
      const poll = this.#rounds.hasTakenOneStep(step.actor) && this.#rounds.identifyPoll(step.actor);
      if (poll) timerPolicy.recordPoll(poll);
    }
    for (const { actor, timer, activityCount } of this.#sleepersBeforeMove)
      if (actor.activityCount !== activityCount && actor.role === 'client') timerPolicy.recordTimeout(timer);
  }

  #listTtls(): readonly { readonly name: string; readonly ttlMs: number }[] {
    const { server } = this.#sandbox.host;
    return server.keysWithTtl.map((place) => ({
      name: resourceName(place),
      ttlMs: server.runInternalCommand(place.db, 'PTTL', place.key) as number,
    }));
  }
}
