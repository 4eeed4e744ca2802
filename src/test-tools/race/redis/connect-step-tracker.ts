/**
 * Makes connecting a step, for an application whose first request connects the client for all others. A second request
 * can then arrive while the client is still connecting. Any other connection opens at once, because no other caller could
 * notice.
 */
import type { ClientControl } from '../../intercept/base/router.ts';
import type { SocketEvents } from '../../simulation/network.ts';
import type { Actor } from '../runtime/actor.ts';
import type { VirtualClock } from '../runtime/clock.ts';
import type { Gap } from '../runtime/gap.ts';
import type { RaceRuntime } from '../runtime/race-runtime.ts';

interface ConnectAttempt {
  readonly actor: Actor;
  /** The clock identifies the schedule. */
  readonly clock: VirtualClock;
  /** False if the caller sent a command without waiting for the connection, as ioredis allows. */
  wasAwaited: boolean;
}

export class ConnectStepTracker {
  /** Whether the connections that callers open are steps. Undefined until that is known. */
  schedulesConnects: boolean | undefined;
  readonly #runtime: RaceRuntime;
  readonly #attemptByClient = new WeakMap<object, ConnectAttempt>();
  /** The first schedule in which a caller used a client that another one had connected. */
  #firstSharedAttempt: ConnectAttempt | undefined;

  constructor(runtime: RaceRuntime) {
    this.#runtime = runtime;
  }

  get gap(): Gap | undefined {
    if (this.schedulesConnects !== undefined || !this.#firstSharedAttempt?.wasAwaited) return undefined;
    return {
      kind: 'search limit',
      problem:
        "only the first schedule connected the application's Redis client, so calls that overlap while it connects weren't tested",
      remedy: 'Close the client in `setup` to test that, or connect it there',
    };
  }

  /** Returns whether this connection will be a step. */
  recordConnect(client: object): boolean {
    const { scheduledActor: actor, clock } = this.#runtime;
    if (actor?.hasCalledUserFunction) this.#attemptByClient.set(client, { actor, clock, wasAwaited: true });
    return this.schedulesConnects === true && actor?.hasCalledUserFunction === true;
  }

  recordUse({ client, isReady }: ClientControl): void {
    const { scheduledActor, clock } = this.#runtime;
    const opening = this.#attemptByClient.get(client);
    if (opening?.clock !== clock) return;
    opening.wasAwaited &&= isReady();
    if (scheduledActor === undefined || scheduledActor === opening.actor) return;
    this.#firstSharedAttempt ??= opening;
    if (this.schedulesConnects !== undefined || this.#firstSharedAttempt.clock === clock) return;
    this.schedulesConnects = true;
    this.#runtime.needsRestart = true;
  }

  /** Returns the function that opens a new connection, or hands that to the scheduler. */
  createConnectCallback(events: SocketEvents): () => void {
    const runtime = this.#runtime;
    const actor = runtime.scheduledActor;
    if (!actor?.hasCalledUserFunction) return () => events.onOpen();
    const stack = runtime.captureStack();
    return () => {
      if (!this.schedulesConnects || !actor.isScheduled) return events.onOpen();
      actor.addPending({
        kind: 'reply',
        queueOwner: events,
        name: 'connect',
        stack,
        describe: () => 'connect()',
        run: (step) => {
          step.describeReply = () => 'connected';
          step.footprint.conflictsWithAll = true;
          runtime.run({ actor }, () => events.onOpen());
        },
      });
    };
  }
}
