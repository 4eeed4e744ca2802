/** Winds down the callers after a schedule, so that the next one starts from the same state. */
import { type Actor, callerLetter, Step } from '../runtime/actor.ts';
import { MAX_BATCH_TIMER_DELAY_MS } from '../runtime/quiescence.ts';
import type { Sandbox } from './sandbox.ts';

/** How long background callers may keep working, in virtual time, while no other caller is running. */
export const BACKGROUND_GRACE_MS = 1_000;
const MAX_CLEANUP_ROUNDS = 20;
const MAX_CLEANUP_WAIT_MS = 500;
/** Callers that have returned, and still have timers after this many timers and steps, are assumed never to stop. */
const MAX_LEFTOVER_TIMER_ROUNDS = 60;

/**
 * Lets unfinished callers run to completion without scheduling, so that they release what the next schedule needs: pool
 * connections, row locks and mutexes. Background callers are just stopped.
 */
export async function cleanUp(sandbox: Sandbox, actors: readonly Actor[]): Promise<void> {
  const { host, io, runtime, quiescence } = sandbox;
  const stop = (actor: Actor) => releaseResources(sandbox, Object.assign(actor, { hasCrashed: true }));
  if (!runtime.lateReplies.isEmpty) {
    runtime.lateReplies.flush();
    await quiescence.settle([]);
  }
  const clients = actors.filter(({ role, hasStarted }) => role === 'client' && hasStarted);
  const unfinished = clients.filter((actor) => actor.hasCrashed || !actor.isFinished);
  for (const actor of actors.filter(({ role }) => role === 'background')) {
    await checkUnreferencedTimers(sandbox, actor);
    await stop(actor);
  }
  for (const actor of unfinished) Object.assign(actor, { hasCrashed: false }).unschedule();
  for (let round = 0; round < MAX_CLEANUP_ROUNDS && unfinished.some((each) => !each.isFinished); round++) {
    await runOperations(sandbox, unfinished);
    if (!(await fireNextTimer(sandbox, unfinished)) && !unfinished.some(isBusy)) break;
  }
  // A caller that the last timer has woken must send its requests now, or they would count as those of the next schedule.
  if (unfinished.some((each) => !each.isFinished)) await quiescence.settle([]);
  // An interrupted caller is only slow. If it were stopped, it would never return its connection to the pool.
  if (runtime.isInterrupted) await runtime.waitUntil(() => !sandbox.hasRunningCalls, MAX_CLEANUP_WAIT_MS);
  else for (const actor of unfinished) await stop(actor);
  if (unfinished.length === 0 && !sandbox.timerPolicy.hasAbandonedTrailingWork)
    await runLeftoverTimers(sandbox, clients);
  await flushShortTimers(sandbox, actors);
  for (const actor of actors) actor.hasRunEnded = true;
  io.closeAbandonedServers();
  host.endSchedule();
}

/** Simulates the death of a caller's process. */
export async function releaseResources({ host, runtime }: Sandbox, actor: Actor): Promise<void> {
  host.disconnect(actor);
  const releases = actor.crashCallbacks
    .splice(0)
    .map((release) => runtime.run({ actor, isInsideCall: true }, async () => release()));
  // Don't wait for the cleanup if the caller has a blocked query. The rollback is queued behind that query, so it
  // can't run until the query is unblocked.
  let isDone = releases.length === 0 || actor.openCalls.size > 0;
  void Promise.allSettled(releases).then(() => (isDone = true));
  await runtime.waitUntil(() => isDone, MAX_CLEANUP_WAIT_MS);
}

/** No schedule waits for a worker's unreferenced timers, so this fires them to see whether that has left anything out. */
async function checkUnreferencedTimers({ runtime, quiescence }: Sandbox, actor: Actor): Promise<void> {
  const { clock } = runtime;
  const listDue = () =>
    clock
      .listTimers(actor)
      .filter((each) => !each.isAbortTimeout && each.dueAtMs <= clock.elapsedMs + BACKGROUND_GRACE_MS);
  const referenced = listDue().filter((each) => each.isReferenced);
  const before = actor.pendingOperations.length;
  // A callback may sleep before it sends anything, so the timers that it sets fire too.
  for (let round = 0; round < MAX_CLEANUP_ROUNDS && !actor.hasCrashed; round++) {
    const timers = listDue().filter((each) => !referenced.includes(each));
    if (timers.length === 0 || actor.pendingOperations.length > before) break;
    for (const timer of timers) {
      timer.cancel();
      timer.callback();
    }
    await quiescence.settle([]);
  }
  if (actor.pendingOperations.slice(before).some((each) => each.queueRole?.() === undefined))
    runtime.setAside({
      kind: 'pending timers',
      problem: `background caller ${callerLetter(actor.index)} sends commands from an \`unref\`ed timer, and those weren't checked`,
      remedy: "Call that work from a caller of its own, or don't `unref` the timer in the test",
    });
}

function isBusy({ readyOperations, openCalls }: Actor): boolean {
  return readyOperations.length + openCalls.size > 0;
}

/**
 * Fires the timers that callers have left behind. If one of them sends something, as a debounced write does, later
 * schedules wait for it.
 */
async function runLeftoverTimers(sandbox: Sandbox, actors: readonly Actor[]): Promise<void> {
  const { runtime, timerPolicy } = sandbox;
  const listTimers = () => actors.flatMap((actor) => runtime.clock.listTimers(actor));
  const original = listTimers();
  let sender: Actor | undefined;
  const noteSender = (actor: Actor) => {
    sender = actor;
    const startsUnreferenced = original.every((each) => each.owner !== actor || !each.isReferenced);
    timerPolicy.recordTrailingWork(actor, startsUnreferenced || !runtime.clock.lastFiredTimer?.isReferenced);
  };
  runtime.onSynchronousStep = ({ actor }) => noteSender(actor);
  while (sender === undefined) {
    // A timer that only ticks must not keep later ones from firing.
    for (const timer of listTimers()) if (!original.includes(timer)) timer.cancel();
    for (let round = 0; round < MAX_LEFTOVER_TIMER_ROUNDS; round++) {
      if (round === MAX_LEFTOVER_TIMER_ROUNDS / 2) sender = undefined;
      const busy = round === 0 ? undefined : actors.find(isBusy);
      if (busy !== undefined) {
        noteSender(busy);
        await runOperations(sandbox, actors);
      } else if (!(await fireLeftoverTimer(sandbox, actors))) return;
    }
  }
  timerPolicy.abandonTrailingWork({
    kind: 'pending timers',
    problem: `caller ${callerLetter(sender.index)} leaves a timer that keeps sending commands after it has returned, and those weren't checked`,
    remedy: 'Clear the timer before the caller returns, or move that work to `background`',
  });
  for (const actor of actors) actor.unschedule();
  await runOperations(sandbox, actors);
}

/**
 * Returns whether the actors had a timer. A lock that a caller has kept confirms or renews itself again and again. That isn't the
 * caller's work and changes none of its data, so it is stopped after one round.
 */
async function fireLeftoverTimer(sandbox: Sandbox, actors: readonly Actor[]): Promise<boolean> {
  const { clock } = sandbox.runtime;
  const earlierTimers = clock.allTimers;
  if (!(await fireNextTimer(sandbox, actors, actors))) return false;
  await sandbox.quiescence.settle([]);
  const sent = actors.flatMap(({ pendingOperations }) => pendingOperations);
  const isUpkeep =
    clock.lastFiredTimer?.isLockTimer && sent.length > 0 && sent.every((each) => each.isOwnScript?.());
  if (!isUpkeep) return true;
  await runOperations(sandbox, actors);
  for (const timer of clock.allTimers)
    if (timer.isLockTimer && timer.isHousekeeping && !earlierTimers.includes(timer)) timer.cancel();
  return true;
}

/** Returns whether the actors had a timer. */
async function fireNextTimer(
  sandbox: Sandbox,
  actors: readonly Actor[],
  owners?: readonly Actor[],
): Promise<boolean> {
  const atMs = Math.min(...actors.map((actor) => sandbox.runtime.clock.wakesAtMs(actor)));
  if (Number.isFinite(atMs)) await sandbox.advanceTime(atMs, owners);
  return Number.isFinite(atMs);
}

/**
 * Fires all other short timers. If they were dropped, a module that batches work would think that its timer is still
 * pending, and never set another.
 */
async function flushShortTimers(sandbox: Sandbox, actors: readonly Actor[]): Promise<void> {
  const { clock } = sandbox.runtime;
  const untilMs = clock.elapsedMs + MAX_BATCH_TIMER_DELAY_MS;
  if (clock.findDueTimer(untilMs) === undefined) return;
  for (const actor of actors) actor.unschedule();
  await sandbox.advanceTime(untilMs);
  await sandbox.quiescence.settle([]);
}

/** Runs the actors' pending operations, and lets the actors react to the replies. */
async function runOperations({ runtime, quiescence, io }: Sandbox, actors: readonly Actor[]): Promise<void> {
  for (const actor of actors)
    for (let next = actor.readyOperations[0]; next !== undefined; next = actor.readyOperations[0]) {
      actor.removePending([next]);
      next.run(new Step(actor));
    }
  await quiescence.settle([]);
  const awaitsQuery = () =>
    actors.every(({ readyOperations }) => readyOperations.length === 0) &&
    actors.some(({ openCalls }) => [...openCalls].some((step) => step.usesDatabase));
  await runtime.waitUntil(() => io.socketsAwaitingReply.length === 0 && !awaitsQuery(), MAX_CLEANUP_WAIT_MS);
  await quiescence.settle([]);
}
