/**
 * Finds out that a server is back while the user's client is still backing off, which takes ioredis 6 up to 5 s.
 *
 * The probe has its own connection. Failed attempts on the user's client would count towards its limit on retries,
 * and make it reject the application's commands sooner.
 */
import { whenAborted } from '../base/event-loop.ts';
import type { World } from '../base/world.ts';
import type { ConnectionWatch } from './connection-watch.ts';
import type { InternalInstance } from './internal-instance.ts';

/** However many Redlock objects use a client, it has one probe at a time, and they start at least this far apart. */
export const MIN_PROBE_INTERVAL_MS = 100;
/** Allows for timers that fire early. */
const TOLERANCE_MS = 5;
const PROBE_TIMEOUT_MS = 2_000;
/** If the client fails where a probe has succeeded, more probes won't help, so they pause until it is ready. */
const PAUSE_AFTER_SUCCESS_MS = 5_000;

/** Opens a connection that never reconnects, and closes it when the signal aborts. */
export type OpenConnection = (signal: AbortSignal) => Promise<{ send(command: string[]): Promise<unknown> }>;

/** The operations that a probe needs from a client library. */
export interface ProbedClient {
  /** Whether the client has no connection, and intends to open one. */
  isReconnecting(): boolean;
  readonly open: OpenConnection;
  /** Ends the client's back-off, if the library allows that. */
  reconnectNow?(): void;
}

/** The methods of `Instance` that concern probes. */
export type ProbeMethods = Pick<InternalInstance, 'isReconnecting' | 'lastFailedProbeAtMs' | 'probeServer'>;

/** The probe that all Redlock objects on one client share. It is created in the first outage. */
const probesByWatch = new WeakMap<ConnectionWatch, ServerProbe>();

export function probeMethodsOf(watch: ConnectionWatch, client: ProbedClient): ProbeMethods {
  return {
    isReconnecting: client.isReconnecting,
    lastFailedProbeAtMs: () => probesByWatch.get(watch)?.lastFailedAtMs ?? Number.NEGATIVE_INFINITY,
    probeServer: (world, signal) => {
      const probe = probesByWatch.get(watch) ?? new ServerProbe(watch);
      probesByWatch.set(watch, probe);
      // A wrapper may throw while it has no client. The next probe tries again.
      probe.runIfDue(client, world, signal).catch(() => {});
    },
  };
}

class ServerProbe {
  lastFailedAtMs = Number.NEGATIVE_INFINITY;
  readonly #watch: ConnectionWatch;
  #isRunning = false;
  #startedAtMs = Number.NEGATIVE_INFINITY;
  #hasSucceeded = false;
  /** Stored in a field, because the watch only holds this listener weakly. */
  readonly #onReady = () => {
    this.#hasSucceeded = false;
  };

  constructor(watch: ConnectionWatch) {
    this.#watch = watch;
    watch.readyListeners.add(this.#onReady);
  }

  async runIfDue(client: ProbedClient, world: World, signal?: AbortSignal): Promise<void> {
    const nowMs = world.monotonicMs();
    const intervalMs = this.#hasSucceeded ? PAUSE_AFTER_SUCCESS_MS : MIN_PROBE_INTERVAL_MS - TOLERANCE_MS;
    // Redlock objects may have different clocks.
    if (this.#isRunning || Math.abs(nowMs - this.#startedAtMs) < intervalMs) return;
    this.#isRunning = true;
    this.#startedAtMs = nowMs;
    // An error reply, such as LOADING, counts as a failure. The user's client reports the errors of the outage.
    const [ping] = await Promise.allSettled([sendOnNewConnection(client.open, ['PING'], world, signal)]);
    const isReachable = ping.status === 'fulfilled';
    this.#isRunning = false;
    // A cancelled probe says nothing about the server.
    if (signal?.aborted) return;
    this.#hasSucceeded = isReachable && client.isReconnecting();
    if (!isReachable) this.lastFailedAtMs = nowMs;
    if (!this.#hasSucceeded) return;
    // Without a known error, a call waits for its reply instead of failing fast.
    this.#watch.lastError = undefined;
    client.reconnectNow?.();
  }
}

/** Opens a connection for one command, and closes it after the reply, after a timeout, or when the signal aborts. */
export async function sendOnNewConnection(
  open: OpenConnection,
  command: string[],
  world: World,
  signal?: AbortSignal,
): Promise<void> {
  const closing = new AbortController();
  const timer = world.setTimer(close, PROBE_TIMEOUT_MS);
  function close(): void {
    timer.cancel();
    signal?.removeEventListener('abort', close);
    closing.abort();
  }
  signal?.addEventListener('abort', close);
  try {
    // A client that is closed while it connects may never settle.
    await Promise.race([
      whenAborted(closing.signal),
      open(closing.signal).then((connection) => connection.send(command)),
    ]);
  } finally {
    close();
  }
}
