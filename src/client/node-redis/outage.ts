/**
 * Handles an outage of a node-redis client. Its back-off can't be ended early, and a duplicate can't stand in for it,
 * because that wouldn't follow `select()` and could lock in another database. So calls wait for the client.
 */
import type { World } from '../../base/world.ts';
import { type ConnectionWatch, connectionWatchOf } from '../connection-watch.ts';
import { type OpenConnection, type ProbeMethods, probeMethodsOf } from '../server-probe.ts';
import { commandOptionsOf, unwrapView } from './internals.ts';

interface ConnectionState {
  readonly isOpen?: boolean;
  /** Pools and version 4.0 don't have it. */
  readonly isReady?: boolean;
}

/** Returns the watch that a client shares with its views and wrappers. */
export function watchOf(client: object): ConnectionWatch {
  return connectionWatchOf(unwrapView(client));
}

export function nodeRedisProbeMethodsOf(given: object, open: OpenConnection): ProbeMethods {
  const client: ConnectionState = unwrapView(given);
  const watch = watchOf(client);
  const isReconnecting = () =>
    watch.lastError !== undefined && client.isOpen === true && client.isReady !== true;
  return probeMethodsOf(watch, { isReconnecting, open });
}

interface Request {
  readonly owner: UnwrittenRequests;
  readonly abort: () => void;
}

/** The requests of all Redlock objects and fences on one client. */
interface ClientRequests {
  /** Requests without a reply, oldest first. */
  readonly unanswered: Set<Request>;
  /** Unanswered requests of closed Redlock objects. Each is aborted once no newer request is left. */
  readonly withdrawn: Set<Request>;
}

const requestsByClient = new WeakMap<object, ClientRequests>();

/**
 * The requests of one Redlock that a client hasn't written yet. Its `close()` waits for a reconnect while there are any.
 *
 * Aborting a command can corrupt the client's queue, which then loses the application's commands. Version 4 removes a
 * command that it has already written, and 6.0 one that has timed out. So each command has its own signal. Versions 5.0 to
 * 6.0 also leave a stale link in the next command, which must not be aborted afterwards. So a request is only aborted
 * after all newer ones, including those of other Redlock objects.
 */
export class UnwrittenRequests {
  readonly #requests: ClientRequests;
  /** Set once the requests have been withdrawn. */
  #withdrawnIn: World | undefined;

  constructor(client: object) {
    const key = unwrapView(client);
    this.#requests = requestsByClient.get(key) ?? { unanswered: new Set(), withdrawn: new Set() };
    requestsByClient.set(key, this.#requests);
  }

  /** Sends a command through a view of the client that has an abort signal. Version 4 has no such views. */
  send<Client extends object>(client: Client, send: (view: Client) => Promise<unknown>): Promise<unknown> {
    const controller = new AbortController();
    const reply = send(withAbortSignal(client, controller.signal));
    const request = this.#track(() => controller.abort(), reply);
    // A connected client must still release a grant that arrives late.
    if (this.#withdrawnIn !== undefined)
      void afterClientHasWritten(this.#withdrawnIn).then(() => this.#markWithdrawn([request]));
    return reply;
  }

  /** Sends a command of a version 4 client, with a signal if the client is disconnected. */
  async sendOnVersion4(
    isConnected: () => boolean,
    send: (options: { signal?: AbortSignal }) => Promise<unknown>,
  ): Promise<unknown> {
    if (isConnected()) return send({});
    const controller = new AbortController();
    const abort = () => isConnected() || controller.abort();
    if (this.#withdrawnIn !== undefined) abort();
    const reply = send({ signal: controller.signal });
    this.#track(abort, reply);
    return reply;
  }

  /** Rejects the requests that the client can't write now, and all later ones that it can't write at once. */
  async withdraw(world: World): Promise<void> {
    await afterClientHasWritten(world);
    this.#withdrawnIn = world;
    this.#markWithdrawn([...this.#requests.unanswered].filter(({ owner }) => owner === this));
  }

  #track(abort: () => void, reply: Promise<unknown>): Request {
    const request = { owner: this, abort };
    const forget = () => {
      this.#requests.unanswered.delete(request);
      this.#requests.withdrawn.delete(request);
      this.#abortNewest();
    };
    this.#requests.unanswered.add(request);
    reply.then(forget, forget);
    return request;
  }

  #markWithdrawn(requests: readonly Request[]): void {
    const { unanswered, withdrawn } = this.#requests;
    for (const request of requests) if (unanswered.has(request)) withdrawn.add(request);
    this.#abortNewest();
  }

  #abortNewest(): void {
    const { unanswered, withdrawn } = this.#requests;
    if (withdrawn.size === 0) return;
    for (const request of [...unanswered].reverse()) {
      if (!withdrawn.delete(request)) return;
      unanswered.delete(request);
      request.abort();
    }
  }
}

/** The client writes in a `setImmediate` of its own, which may be scheduled after the first of these. */
function afterClientHasWritten(world: World): Promise<void> {
  return new Promise((resolve) => world.defer(() => world.defer(resolve)));
}

/** A view's options replace the client's, so those must be passed on. */
function withAbortSignal<Client extends object>(client: Client, abortSignal: AbortSignal): Client {
  const { withCommandOptions } = client as { withCommandOptions?(options: object): Client };
  if (typeof withCommandOptions !== 'function') return client;
  return withCommandOptions.call(client, { abortSignal, ...commandOptionsOf(client) });
}
