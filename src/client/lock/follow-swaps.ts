/**
 * Follows a wrapper that swaps the client behind it, as applications do to rotate credentials or to replace a closed client.
 * The new client may lead to another server, so a swap is reported as a reconnect, after which the locks check the server.
 *
 * A wrapper may also spread its calls over several clients. Each check would then cause another swap, so a return to an
 * earlier client is reported at most once in five seconds.
 *
 * During an outage, a wrapper may replace each client that gives up. Reporting those swaps would end the callers' backoff, and
 * each retry would cause the next swap. So if the last client has never replied, a swap is only reported with the next reply.
 */
import { realQueueMicrotask } from '../../base/event-loop.ts';
import { RealWorld, type World } from '../../base/world.ts';
import type { InternalInstance } from '../internal-instance.ts';
import { ReconnectLimit } from '../reconnect-limit.ts';

type Method = (...args: unknown[]) => unknown;

/**
 * @param identify returns an object that differs for each client behind the wrapper
 * @param adapt adapts the client that is behind the wrapper now
 */
export function followSwaps(identify: () => object, adapt: () => InternalInstance): InternalInstance {
  const follower = new SwapFollower(identify, adapt);
  const { inUse } = follower;
  return {
    ...delegateMethods(follower.instance, () => follower.current()),
    evaluate: (script, keys, args, signal) =>
      follower.watchReply(follower.current().evaluate(script, keys, args, signal)),
    ...(follower.instance.evaluateOnDisk && {
      evaluateOnDisk: async (...call) => follower.watchReply(follower.current().evaluateOnDisk?.(...call)),
    }),
    // Every lock asks these several times. While all is well, they leave it to the next request to find a swap.
    connectionError: () => follower.instance.connectionError?.() && follower.current().connectionError?.(),
    isReconnecting: () =>
      follower.instance.isReconnecting?.() === true && follower.current().isReconnecting?.() === true,
    onReconnect: (listener) => void follower.reconnectListeners.push(listener),
    onClosed: (listener) => void follower.closeListeners.push(listener),
    lastDisconnectAtMs: (world) => follower.lastDisconnectAtMs(world),
    // These don't look for a swap, because that would make a lazy wrapper open a new client during a shutdown.
    close: async () => void (await Promise.all([...inUse].map((each) => each.close?.()))),
    withdrawRequests: async (reason, world) =>
      void (await Promise.all([...inUse].map((each) => each.withdrawRequests?.(reason, world)))),
  };
}

class SwapFollower {
  /** The instance of the client that was last found behind the wrapper. */
  instance: InternalInstance;
  /** The instances that may have subscriptions and requests. */
  readonly inUse = new Set<InternalInstance>();
  readonly reconnectListeners: (() => void)[] = [];
  readonly closeListeners: (() => void)[] = [];
  readonly #identify: () => object;
  readonly #adapt: () => InternalInstance;
  readonly #instancesByIdentity = new WeakMap<object, InternalInstance>();
  readonly #returnLimit = new ReconnectLimit();
  #identity: object;
  /** How far the last swap has got: the locks haven't been told, have been told, or have also received a reply since. */
  #swap: 'unreported' | 'reported' | 'answered' = 'answered';
  #clock: World | undefined;
  #swappedAtMs: number | undefined;
  /** Stored in a field, because the instances only hold their listeners weakly. */
  readonly #onReconnect = () => {
    for (const listener of this.reconnectListeners) listener();
  };
  /** The locks react by asking whether the client is closed, which may open the next one. */
  readonly #onClosed = () => {
    if (this.#swap !== 'unreported') for (const listener of this.closeListeners) listener();
  };

  constructor(identify: () => object, adapt: () => InternalInstance) {
    this.#identify = identify;
    this.#adapt = adapt;
    this.#identity = identify();
    this.instance = this.#adaptNew(this.#identity);
    this.inUse.add(this.instance);
  }

  /** Looks for a swap. If the wrapper throws, nothing has changed. */
  current(): InternalInstance {
    const found = this.#identify();
    if (found === this.#identity) return this.instance;
    const known = this.#instancesByIdentity.get(found);
    this.instance = known ?? this.#adaptNew(found);
    this.#identity = found;
    if (known === undefined || this.#returnLimit.tryStart((this.#clock ?? new RealWorld()).monotonicMs()))
      this.#onSwap();
    this.inUse.add(this.instance);
    return this.instance;
  }

  /** Makes sure that the locks know of the last swap before they see this reply. */
  watchReply(reply: unknown): unknown {
    if (this.#swap === 'answered') return reply;
    return Promise.resolve(reply).then((value) => {
      const mustReport = this.#swap === 'unreported';
      this.#swap = 'answered';
      if (mustReport) this.#onReconnect();
      return value;
    });
  }

  lastDisconnectAtMs(world: World): number | undefined {
    this.#clock = world;
    const atMs = this.instance.lastDisconnectAtMs?.(world) ?? this.#swappedAtMs;
    return atMs === undefined ? undefined : Math.max(atMs, this.#swappedAtMs ?? atMs);
  }

  #adaptNew(identity: object): InternalInstance {
    const adapted = this.#adapt();
    this.#instancesByIdentity.set(identity, adapted);
    adapted.onReconnect?.(this.#onReconnect);
    adapted.onClosed?.(this.#onClosed);
    return adapted;
  }

  #onSwap(): void {
    const previous = [...this.inUse];
    const isReported = this.#swap === 'answered';
    this.inUse.clear();
    this.#swap = isReported ? 'reported' : 'unreported';
    this.#swappedAtMs = this.#clock?.monotonicMs();
    // The locks may be in the middle of sending a request. This still runs before its reply can arrive.
    realQueueMicrotask(() => {
      for (const each of previous) {
        each.dropSubscriptions?.();
        void each.close?.();
      }
      if (isReported) this.#onReconnect();
    });
  }
}

/** Copies an instance, and replaces each of its methods with one that calls the current instance. */
export function delegateMethods(first: InternalInstance, current: () => InternalInstance): InternalInstance {
  const methods: Record<string, Method> = {};
  for (const [name, member] of Object.entries(first))
    if (typeof member === 'function') methods[name] = (...args) => Reflect.get(current(), name)?.(...args);
  return { ...first, ...methods };
}
