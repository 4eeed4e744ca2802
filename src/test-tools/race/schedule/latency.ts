/** Wakes sleeping callers while the operations of others are ready, in one run. timer-policy.ts explains the model. */
import { ALL_KEYS_RESOURCE, type KeyLocation, resourceName } from '../redis/server.ts';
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
  /** Whether the schedule depends on a key that only expires because an operation was slow. */
  hasExpiredKey = false;
  readonly #sandbox: Sandbox;
  readonly #actors: readonly Actor[];
  readonly #rounds = new PollingRounds();
  /** How much of each key's TTL has been spent on latency. */
  readonly #latencyMsByKey = new Map<string, number>();
  /** The keys that only exist because their TTL was paused. The schedule is possible as long as nobody uses them. */
  readonly #pausedKeys = new Set<string>();
  /** The polling callers for whom they were paused. */
  readonly #pollersWithPause = new Set<Actor>();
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
    const atMs = Math.min(...sleepers.map((actor) => timerPolicy.wakesAtMs(actor)));
    if (!Number.isFinite(atMs)) return [];
    const ms = atMs - runtime.clock.elapsedMs;
    const timeouts = this.#listTimeouts(ms);
    const pausesTimeouts = timeouts.length > 0 || this.#listTtls().some(({ ttlMs }) => ttlMs <= ms);
    const isPossible =
      host.nextTimeoutAtMs > atMs &&
      timeouts.every(canPause) &&
      (!pausesTimeouts || sleepers.some(isRunningClient));
    if (!isPossible || !pausesTimeouts)
      for (const each of this.#listPollers(sleepers)) timerPolicy.recordEarlyWakeUp(each, isPossible);
    if (!isPossible) return [];
    const polls = sleepers.map((each) => this.#rounds.describePoll(each));
    return [{ kind: 'wait', ms, isLatency: true, pausesTimeouts, polls }];
  }

  beginMove(move: Move): void {
    this.#sleepersBeforeMove = this.#actors.flatMap((actor) => {
      const timer = this.#sandbox.timerPolicy.findSleep(actor);
      return timer === undefined ? [] : [{ actor, timer, activityCount: actor.activityCount }];
    });
    if (move.kind !== 'wait' || !(isLatency(move) || this.#latencyMsByKey.size > 0)) return;
    if (move.pausesTimeouts) this.#pauseTimeouts(move.ms);
    for (const { name, ttlMs, place } of this.#listTtls()) {
      const lostMs = (this.#latencyMsByKey.get(name) ?? 0) + (isLatency(move) ? move.ms : 0);
      const isPaused = ttlMs <= move.ms && ttlMs + lostMs > move.ms;
      this.#latencyMsByKey.set(name, isPaused ? 0 : lostMs);
      if (!isPaused) continue;
      this.#sandbox.host.server.postponeExpiry(place, lostMs);
      this.#pausedKeys.add(name).add(ALL_KEYS_RESOURCE);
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
    this.#hasPolledInVain ||= round !== undefined;
    if (round !== undefined) timerPolicy.recordIdleRound(round);
    const used = [...step.footprint.reads, ...step.footprint.writes];
    if (used.some((name) => this.#pausedKeys.has(name))) {
      this.hasExpiredKey = true;
      for (const each of this.#pollersWithPause) timerPolicy.recordEarlyWakeUp(each, false);
    }
    for (const { actor, timer, activityCount } of this.#sleepersBeforeMove)
      if (actor.activityCount !== activityCount && actor.role === 'client') timerPolicy.recordTimeout(timer);
  }

  #listPollers(sleepers: readonly Actor[]): readonly Actor[] {
    return sleepers.filter((each) => isRunningClient(each) && this.#rounds.mayBeWaiting(each));
  }

  #pauseTimeouts(ms: number): void {
    for (const timer of this.#listTimeouts(ms).filter(canPause)) timer.dueAtMs += ms;
    for (const each of this.#listPollers(this.#sleepersBeforeMove.map(({ actor }) => actor)))
      this.#pollersWithPause.add(each);
  }

  /** Returns the timers that fire within `ms`, but end no sleep. */
  #listTimeouts(ms: number): readonly VirtualTimer[] {
    const { timerPolicy, runtime } = this.#sandbox;
    return runtime.clock
      .listTimersDueBy(runtime.clock.elapsedMs + ms)
      .filter(({ owner }) => this.#actors.includes(owner) && !(owner.role === 'client' && owner.isFinished))
      .filter(({ owner, isAbortTimeout }) => isAbortTimeout || timerPolicy.findSleep(owner) === undefined);
  }

  #listTtls(): readonly { readonly name: string; readonly ttlMs: number; readonly place: KeyLocation }[] {
    const { server } = this.#sandbox.host;
    return server.keysWithTtl.map((place) => ({
      name: resourceName(place),
      ttlMs: server.runInternalCommand(place.db, 'PTTL', place.key) as number,
      place,
    }));
  }
}

function isRunningClient({ role, isFinished }: Actor): boolean {
  return role === 'client' && !isFinished;
}

/** Only a search can learn that an idle caller's timer is a timeout, so a replay couldn't pause that one. */
function canPause({ owner, isAbortTimeout }: VirtualTimer): boolean {
  return isAbortTimeout || !owner.isIdle;
}
