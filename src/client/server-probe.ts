/**
 * Finds out that a server is back while the user's client is still backing off, which takes ioredis 6 up to 5 s.
 *
 * The probe has its own connection. Failed attempts on the user's client would count towards its limit on retries,
 * and make it reject the application's commands sooner.
 */
import type { World } from '../base/world.ts';

/** However many Redlock objects use a client, it has one probe at a time, and they start at least this far apart. */
export const MIN_PROBE_INTERVAL_MS = 100;
/** Allows for timers that fire early. */
const TOLERANCE_MS = 5;
const PROBE_TIMEOUT_MS = 2_000;
/** If the client fails where a probe has succeeded, more probes won't help, so they pause until it is ready. */
const PAUSE_AFTER_SUCCESS_MS = 5_000;

/** Opens a connection that never reconnects, and closes it when the signal aborts. */
export type OpenConnection = (signal: AbortSignal) => Promise<{ send(command: string[]): Promise<unknown> }>;

/** The state that all Redlock objects on one client share. */
export interface OutageState {
  lastError: Error | undefined;
  /** Created in the first outage. */
  serverProbe: ServerProbe | undefined;
}

/** The operations that a probe needs from a client library. */
export interface ProbedClient {
  readonly state: OutageState;
  /** Whether the client has no connection, and intends to open one. */
  isReconnecting(): boolean;
  readonly open: OpenConnection;
  /** Ends the client's back-off, if the library allows that. */
  reconnectNow?(): void;
}

interface ReadyEmitter {
  on(event: string, listener: () => void): unknown;
}

/** The methods of `Instance` that concern probes. */
export interface ProbeMethods {
  isReconnecting(): boolean;
  lastFailedProbeAtMs(): number;
  probeServer(world: World): void;
}

export function probeMethodsOf(client: ReadyEmitter, probed: ProbedClient): ProbeMethods {
  const { state, isReconnecting } = probed;
  return {
    isReconnecting,
    lastFailedProbeAtMs: () => state.serverProbe?.lastFailedAtMs ?? Number.NEGATIVE_INFINITY,
    probeServer: (world) => {
      state.serverProbe ??= new ServerProbe(client, probed);
      void state.serverProbe.runIfDue(world);
    },
  };
}

export class ServerProbe {
  lastFailedAtMs = Number.NEGATIVE_INFINITY;
  readonly #probed: ProbedClient;
  #isRunning = false;
  #startedAtMs = Number.NEGATIVE_INFINITY;
  #hasSucceeded = false;

  constructor(client: ReadyEmitter, probed: ProbedClient) {
    this.#probed = probed;
    client.on('ready', () => this.onClientReady());
  }

  onClientReady(): void {
    this.#hasSucceeded = false;
  }

  async runIfDue(world: World): Promise<void> {
    const nowMs = world.monotonicMs();
    const intervalMs = this.#hasSucceeded ? PAUSE_AFTER_SUCCESS_MS : MIN_PROBE_INTERVAL_MS - TOLERANCE_MS;
    // Redlock objects may have different clocks.
    if (this.#isRunning || Math.abs(nowMs - this.#startedAtMs) < intervalMs) return;
    this.#isRunning = true;
    this.#startedAtMs = nowMs;
    const isReachable = await answersPing(this.#probed.open, world);
    this.#isRunning = false;
    this.#hasSucceeded = isReachable && this.#probed.isReconnecting();
    if (!isReachable) this.lastFailedAtMs = nowMs;
    if (!this.#hasSucceeded) return;
    // Without a known error, a call waits for its reply instead of failing fast.
    this.#probed.state.lastError = undefined;
    this.#probed.reconnectNow?.();
  }
}

/** An error reply, such as LOADING, counts as a failure. The user's client reports the errors of the outage. */
async function answersPing(open: OpenConnection, world: World): Promise<boolean> {
  const closing = new AbortController();
  const timer = world.setTimer(() => closing.abort(), PROBE_TIMEOUT_MS);
  try {
    await (await open(closing.signal)).send(['PING']);
    return true;
  } catch {
    return false;
  } finally {
    timer.cancel();
    closing.abort();
  }
}
