/**
 * A quorum and its clients in virtual time. Unlike a manual clock, it has latencies below a millisecond, and each
 * connection can be in its own state.
 */
import { OwnTimeline } from '../../../src/base/clock/timeline.ts';
import { ManualWorld, type World } from '../../../src/base/world.ts';
import type { InternalInstance } from '../../../src/client/internal-instance.ts';
import { toInstance } from '../../../src/client/lock/to-instance.ts';
import type { Engine } from '../../../src/embedded/engine/engine.ts';
import { createCachingEngine } from '../compile-cache.ts';

/** The range of round trips between a client and the servers outside its own zone. */
export const DISTANCES = { zones: [0.3, 2], regions: [20, 70] } as const;

const LOCAL_ROUND_TRIP_MS = 0.3;
const SLOW_ROUND_TRIP_MS = 300;
const MAX_RUN_MS = 3_600_000;

export type LinkState = 'up' | 'refused' | 'silent' | 'slow' | 'errors';

export class Network {
  readonly world: World;
  readonly engines: readonly Engine[];
  /** The connections, by client and then by server. */
  readonly links: Link[][] = [];
  /** Draws the numbers of the workload, so that they don't depend on how many the locks draw. */
  readonly random: () => number;
  readonly #timeline = new OwnTimeline(1_800_000_000_000);
  readonly #localRoundTripMs: number;
  readonly #distance: readonly [number, number];

  constructor(
    servers: number,
    distance: readonly [number, number],
    seed: number,
    localRoundTripMs = LOCAL_ROUND_TRIP_MS,
  ) {
    const [workload, noise, timeline] = [
      new ManualWorld({ seed }),
      new ManualWorld({ seed: ~seed }),
      this.#timeline,
    ];
    this.random = () => workload.random();
    this.#distance = distance;
    this.#localRoundTripMs = localRoundTripMs;
    this.world = {
      nowMs: () => Math.floor(timeline.startMs + timeline.elapsedMs),
      nowMicros: () => Math.floor((timeline.startMs + timeline.elapsedMs) * 1_000),
      monotonicMs: () => timeline.elapsedMs,
      random: () => noise.random(),
      randomName: (bytes) => noise.randomName(bytes),
      setTimer: (callback, delayMs) => timeline.setTimer(callback, Math.max(delayMs, 1)),
      defer: (callback) => void timeline.setTimer(callback, 0),
    };
    this.engines = Array.from({ length: servers }, () => createCachingEngine({ world: this.world }));
  }

  get nowMs(): number {
    return this.#timeline.elapsedMs;
  }

  /** Connects another client, which is next to one server, and at a random distance from each of the others. */
  connect(): readonly InternalInstance[] {
    const [nearMs, farMs] = this.#distance;
    const zone = this.links.length % this.engines.length;
    const links = this.engines.map((engine, server) => {
      const roundTripMs =
        server === zone ? this.#localRoundTripMs : nearMs + (farMs - nearMs) * this.random();
      return new Link(this, toInstance(engine, `redis-${server}`), roundTripMs);
    });
    this.links.push(links);
    return links.map(({ instance }) => instance);
  }

  after(ms: number, callback: () => void): void {
    this.#timeline.setTimer(callback, ms);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  /** Advances time until the promise settles. */
  async run<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const settle = () => (isSettled = true);
    promise.then(settle, settle);
    for (await new Promise(setImmediate); !isSettled; await new Promise(setImmediate))
      if (!this.#timeline.runNextTimer(MAX_RUN_MS)) throw new Error('the scenario hangs');
    return promise;
  }
}

/** A connection that keeps its messages in order. As in ioredis, requests wait while it is refused, and are then resent. */
export class Link {
  readonly instance: InternalInstance;
  readonly #network: Network;
  readonly #roundTripMs: number;
  readonly #unanswered = new Set<() => void>();
  readonly #subscriptionLosers = new Set<() => void>();
  readonly #reconnectListeners: (() => void)[] = [];
  readonly #lastArrivalAtMs = { server: 0, client: 0 };
  #state: LinkState = 'up';
  #connectionCount = 0;
  #hasQuit = false;

  constructor(network: Network, server: InternalInstance, roundTripMs: number) {
    this.#network = network;
    this.#roundTripMs = roundTripMs;
    const connectionError = () => (this.#state === 'refused' ? new Error('connect ECONNREFUSED') : undefined);
    const instance: InternalInstance = {
      name: server.name,
      isEngine: true,
      connectionError,
      isReconnecting: () => this.#state === 'refused',
      onReconnect: (listener) => void this.#reconnectListeners.push(listener),
      evaluate: (...call) => {
        return this.#request(() => {
          if (this.#state === 'errors') throw new Error('LOADING Redis is loading the dataset in memory');
          return server.evaluate(...call);
        });
      },
      subscribe: async (channel, onMessage, onLost) => {
        if (this.#state === 'refused') throw connectionError();
        const deliver = (message: string) => this.#travel('client', () => onMessage(message));
        const stop = await this.#request(() => server.subscribe?.(channel, deliver));
        const unsubscribe = () => void (this.#subscriptionLosers.delete(lose) && stop?.());
        const lose = () => {
          unsubscribe();
          onLost?.();
        };
        this.#subscriptionLosers.add(lose);
        return unsubscribe;
      },
    };
    // The drop-in has no option for its world.
    this.instance = Object.assign(instance, { [Symbol.for('tidelock.world')]: network.world });
  }

  setState(state: LinkState): void {
    const wasRefused = this.#state === 'refused';
    this.#state = state;
    if (state === 'refused') {
      this.#connectionCount++;
      for (const lose of this.#subscriptionLosers) lose();
    } else if (wasRefused) for (const resume of [...this.#unanswered, ...this.#reconnectListeners]) resume();
  }

  /** Like a client's `quit`: the requests that have been sent still run, and later ones fail. */
  quit(): void {
    this.#hasQuit = true;
  }

  #request<T>(run: () => T): Promise<Awaited<T>> {
    if (this.#hasQuit) return Promise.reject(new Error('Connection is closed.'));
    return new Promise((resolve, reject) => {
      const reply = (settle: () => void) =>
        this.#travel('client', () => this.#unanswered.delete(send) && settle());
      const send = () =>
        this.#travel('server', () => {
          try {
            const result = run();
            reply(() => resolve(result as Awaited<T>));
          } catch (error) {
            reply(() => reject(error));
          }
        });
      this.#unanswered.add(send);
      if (this.#state !== 'refused') send();
    });
  }

  #travel(to: 'server' | 'client', arrive: () => void): void {
    const { nowMs, world } = this.#network;
    const connection = this.#connectionCount;
    const roundTripMs =
      this.#roundTripMs * (0.95 + world.random() / 10) + (this.#state === 'slow' ? SLOW_ROUND_TRIP_MS : 0);
    const atMs = Math.max(this.#lastArrivalAtMs[to] + 0.002, nowMs + roundTripMs / 2);
    this.#lastArrivalAtMs[to] = atMs;
    this.#network.after(atMs - nowMs, () => {
      if (connection === this.#connectionCount && this.#state !== 'silent') arrive();
    });
  }
}

/** A server that takes `keyMs` for each key of a call. */
export function startBusyServer(keyMs: number) {
  const network = new Network(1, [1, 1], 1);
  const [direct] = network.connect() as [InternalInstance];
  const traffic = { keys: 0, idleAtMs: 0 };
  const instance: InternalInstance = {
    ...direct,
    evaluate: async (script, keys, args, signal) => {
      traffic.keys += keys.length;
      traffic.idleAtMs = Math.max(traffic.idleAtMs, network.nowMs) + keys.length * keyMs;
      await network.sleep(traffic.idleAtMs - network.nowMs);
      return direct.evaluate(script, keys, args, signal);
    },
  };
  return { network, instance, traffic };
}
