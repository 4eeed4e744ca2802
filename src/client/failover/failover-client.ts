/**
 * Implements the option `failoverClient`: when a client is stuck on a former master, the locks switch to one that the user's function
 * opens. They return when the application's client reconnects.
 *
 * To the locks, each switch is a reconnect of a client that rejects its unanswered requests. Those may still reach a server.
 */
import { toError } from '../../base/error.ts';
import { whenAborted } from '../../base/event-loop.ts';
import { RealWorld, type Timer, type World } from '../../base/world.ts';
import type { InternalInstance } from '../internal-instance.ts';
import { delegateMethods } from '../lock/follow-swaps.ts';
import { ReconnectLimit } from '../reconnect-limit.ts';
import { KnownServers } from './known-servers.ts';

const TICK_MS = 500;
const SILENCE_MS = 2_000;
const ATTEMPT_INTERVAL_MS = 3_000;
/** Outlasts a client's usual timeout for one unreachable sentinel or node. */
const ATTEMPT_TIMEOUT_MS = 12_000;
/** Attempts overlap, so that one that is lost in an outage doesn't delay the next. A function that never returns stops them. */
const MAX_ATTEMPTS = 5;

export interface FailoverOptions {
  /** Opens a client, which must be closed when the signal aborts. */
  open(signal: AbortSignal): Promise<InternalInstance>;
  readonly originKey: string;
  warn(message: string): void;
  /** Real by default, because a test that advances the clock of its locks gives the network no time to answer. */
  readonly world?: World;
}

/** The connection that the locks are using. */
interface Route {
  readonly instance: InternalInstance;
  /** Closes a client that tidelock has opened. */
  readonly closing?: AbortController;
}

/** @param own the application's client. Its methods, like those of an opened client, must not throw */
export function withFailoverClient(own: InternalInstance, options: FailoverOptions): InternalInstance {
  const failover = new Failover(own, options);
  const current = () => failover.route.instance;
  return {
    ...delegateMethods(own, current),
    evaluate: (script, keys, args, signal) =>
      failover.send(keys[0], () => current().evaluate(script, keys, args, signal)),
    ...(own.evaluateOnDisk && {
      evaluateOnDisk: (...call) => failover.send(call[1][0], () => current().evaluateOnDisk?.(...call)),
    }),
    ...(own.info && { info: async () => (await failover.send(undefined, () => current().info?.())) ?? '' }),
    ...(own.syncedRun && { syncedRun: () => failover.send(undefined, () => current().syncedRun?.()) }),
    leaveReplica: (nowMs) => {
      failover.servers.expire();
      current().leaveReplica?.(nowMs);
    },
    watchSilence: (measureMs) => failover.watchSilence(measureMs),
    onReconnect: (listener) => void failover.reconnectListeners.push(listener),
    lastDisconnectAtMs: (clock) => failover.lastDisconnectAtMs(clock),
    isClosed: () => own.isClosed?.() === true,
    onClosed: (listener) => own.onClosed?.(listener),
    withdrawRequests: (reason, clock) => own.withdrawRequests?.(reason, clock),
    close: () => {
      failover.close();
      return own.close?.();
    },
  };
}

class Failover {
  route: Route;
  servers: KnownServers;
  readonly reconnectListeners: (() => void)[] = [];
  readonly #own: InternalInstance;
  readonly #options: FailoverOptions;
  readonly #world: World;
  readonly #attempts = new Set<AbortController>();
  readonly #attemptLimit = new ReconnectLimit(ATTEMPT_INTERVAL_MS);
  readonly #rejectUnanswered = new Set<(error: Error) => void>();
  #measureSilenceMs = () => 0;
  #isOnReplica = false;
  #isClosed = false;
  #timer: Timer | undefined;
  /** The clock of the locks, and the time of the last switch on it. */
  #clock: World | undefined;
  #switchedAtMs: number | undefined;
  /** Stored in fields, because an instance only holds its listeners weakly. */
  readonly #onOwnReconnect = () =>
    this.route.closing ? this.#switchTo({ instance: this.#own }) : this.#onReconnect();
  readonly #onReconnect = () => {
    this.servers = new KnownServers(this.route.instance, this.#options.originKey, this.#world);
    this.#isOnReplica = false;
    for (const attempt of this.#attempts) attempt.abort();
    for (const listener of this.reconnectListeners) listener();
  };

  constructor(own: InternalInstance, options: FailoverOptions) {
    this.#own = own;
    this.#options = options;
    this.#world = options.world ?? new RealWorld();
    this.route = { instance: own };
    this.servers = new KnownServers(own, options.originKey, this.#world);
    own.onReconnect?.(this.#onOwnReconnect);
  }

  /** Sends a request, which fails if the locks switch before its reply. A late reply may come from a replaced master. */
  send<Reply>(key: string | undefined, request: () => Reply | Promise<Reply>): Promise<Reply> {
    const { servers } = this;
    if (key !== undefined)
      servers.learn(key, (server) => servers === this.servers && this.#onIdentified(server));
    return new Promise((resolve, reject) => {
      const reply = Promise.resolve(request());
      const forget = () => this.#rejectUnanswered.delete(reject);
      this.#rejectUnanswered.add(reject);
      reply.then(resolve, reject);
      reply.then(forget, forget);
    });
  }

  /** No timer runs while the application's client replies in time. */
  watchSilence(measureMs: () => number): void {
    this.#measureSilenceMs = measureMs;
    if (!this.#isClosed) this.#timer ??= this.#world.setTimer(() => this.#tick(), TICK_MS);
  }

  lastDisconnectAtMs(clock: World): number | undefined {
    this.#clock = clock;
    const times = [this.route.instance.lastDisconnectAtMs?.(clock), this.#switchedAtMs].filter(
      (ms) => ms !== undefined,
    );
    return times.length === 0 ? undefined : Math.max(...times);
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    for (const attempt of this.#attempts) attempt.abort();
    this.#leaveFor({ instance: this.#own });
  }

  #onIdentified({ runId, role }: { readonly runId: string; readonly role: string }): void {
    if (runId === '') this.#reportFailure('scripts may not call INFO, or it shows no run ID. Allow +info');
    this.#isOnReplica = role === 'slave';
    if (this.#isOnReplica) void this.#attempt();
  }

  get #isStuck(): boolean {
    return this.#isOnReplica || this.#measureSilenceMs() >= SILENCE_MS;
  }

  /** The timer also runs while an opened client is in use, because some clients have no event for being closed. */
  #tick(): void {
    this.#timer = undefined;
    if (this.#own.isClosed?.() === true) {
      for (const attempt of this.#attempts) attempt.abort();
      this.#leaveFor({ instance: this.#own });
      return;
    }
    if (this.route.instance.isClosed?.() === true) this.#switchTo({ instance: this.#own });
    const silentMs = this.#measureSilenceMs();
    if (silentMs >= SILENCE_MS) void this.#attempt();
    if (silentMs > 0 || this.route.closing !== undefined || this.#attempts.size > 0)
      this.watchSilence(this.#measureSilenceMs);
  }

  async #attempt(): Promise<void> {
    if (
      this.#isClosed ||
      this.#attempts.size >= MAX_ATTEMPTS ||
      !this.#attemptLimit.tryStart(this.#world.monotonicMs())
    )
      return;
    const [closing, { servers }] = [new AbortController(), this];
    const timeOut = () =>
      closing.abort(new Error(`its client didn't reply within ${ATTEMPT_TIMEOUT_MS / 1_000} s`));
    const timer = this.#world.setTimer(timeOut, ATTEMPT_TIMEOUT_MS);
    const isNeeded = () => servers === this.servers && !this.#isClosed && this.#isStuck;
    this.#attempts.add(closing);
    this.watchSilence(this.#measureSilenceMs);
    const opening = this.#options.open(closing.signal);
    try {
      await Promise.race([
        whenAborted(closing.signal),
        opening.then((instance) => servers.checkSuccessor(instance)),
      ]);
      const instance = await opening;
      if (isNeeded() && !closing.signal.aborted) this.#adopt({ instance, closing });
    } catch (error) {
      if (isNeeded()) this.#reportFailure(toError(error).message);
    }
    timer.cancel();
    if (this.route.closing !== closing) closing.abort();
    await opening.catch(() => {});
    this.#attempts.delete(closing);
  }

  #adopt(route: Required<Route>): void {
    this.#attempts.delete(route.closing);
    route.instance.onReconnect?.(this.#onReconnect);
    this.#switchTo(route);
    this.#options.warn(
      `The client for ${this.#own.name} is on a former master, so the locks have moved to one from failoverClient. Your own commands fail or hang until it reconnects.`,
    );
  }

  #switchTo(route: Route): void {
    this.#leaveFor(route);
    this.#switchedAtMs = this.#clock?.monotonicMs();
    this.#onReconnect();
  }

  #leaveFor(route: Route): void {
    const { instance, closing } = this.route;
    if (route.instance === instance) return;
    this.route = route;
    for (const reject of this.#rejectUnanswered) reject(new Error('the locks have moved to another client'));
    this.#rejectUnanswered.clear();
    instance.dropSubscriptions?.();
    if (closing !== undefined) void instance.close?.();
    closing?.abort();
  }

  #reportFailure(reason: string): void {
    this.#options.warn(`failoverClient can't replace the client for ${this.#own.name}: ${reason}.`);
  }
}
