/**
 * Ends the back-off of an ioredis or iovalkey client early, and removes requests from its offline queue. Neither has a
 * public method, so this file uses two private fields that ioredis has had since version 4. It does nothing to a client
 * that lacks them, or in which they have another type.
 */
import { type OpenConnection, type OutageState, type ProbeMethods, probeMethodsOf } from '../server-probe.ts';

export interface ReconnectingClient {
  readonly status?: string;
  readonly manuallyClosing?: boolean;
  /** Set while the client waits for its next attempt to connect. `disconnect()` clears it. */
  reconnectTimeout?: NodeJS.Timeout | null;
  readonly offlineQueue?: unknown;
  connect(): Promise<unknown>;
  on(event: string | symbol, listener: () => void): unknown;
}

/** The client's double-ended queue. */
interface OfflineQueue {
  readonly length: number;
  peekBack(): unknown;
  shift(): unknown;
  push(item: unknown): unknown;
}

interface Command {
  reject(error: Error): void;
}

function offlineQueueOf({ offlineQueue }: ReconnectingClient): OfflineQueue | undefined {
  const queue = offlineQueue as Partial<OfflineQueue> | null | undefined;
  const hasMethods = [queue?.peekBack, queue?.shift, queue?.push].every(
    (method) => typeof method === 'function',
  );
  return hasMethods && typeof queue?.length === 'number' ? (queue as OfflineQueue) : undefined;
}

function commandOf(item: unknown): Command | undefined {
  const command = (item as { readonly command?: Partial<Command> | null } | null | undefined)?.command;
  return typeof command?.reject === 'function' ? (command as Command) : undefined;
}

const ATTEMPT_STATUSES: readonly unknown[] = ['connecting', 'connect', 'close'];

/** A client that is closed while it waits to reconnect never reaches the status `end`, and never rejects its commands. */
export function isClosed({ status, manuallyClosing }: ReconnectingClient): boolean {
  if (status === 'end') return true;
  return manuallyClosing === true && (status === 'reconnecting' || status === 'disconnecting');
}

/** Not for a Cluster, which retries about ten times a second by itself. */
export function ioredisProbeMethodsOf(
  client: ReconnectingClient,
  state: OutageState,
  open: OpenConnection,
): ProbeMethods {
  return probeMethodsOf(client, {
    isReconnecting: () => client.status !== 'ready' && isReconnecting(client, state),
    state,
    open,
    reconnectNow: () => reconnectNow(client),
  });
}

function isReconnecting(client: ReconnectingClient, { lastError }: OutageState): boolean {
  if (client.status === 'reconnecting') return !isClosed(client);
  return ATTEMPT_STATUSES.includes(client.status) && lastError !== undefined;
}

/** Does what the client's timer would do. If the timer were left running, it would reopen the client after `quit()`. */
function reconnectNow(client: ReconnectingClient): void {
  if (client.status !== 'reconnecting' || !isTimer(client.reconnectTimeout)) return;
  // The client has used the global function, which a test may have faked.
  clearTimeout(client.reconnectTimeout);
  client.reconnectTimeout = null;
  client.connect().catch(() => {});
}

/** Node's timers are objects, and those of browsers and of some fake clocks are numbers. */
function isTimer(value: unknown): value is NodeJS.Timeout {
  return typeof value === 'number' || typeof (value as Partial<NodeJS.Timeout> | null)?.unref === 'function';
}

/** The requests of one Redlock in a client's offline queue. `quit()` waits for a reconnect unless that queue is empty. */
export class OfflineRequests {
  readonly #client: ReconnectingClient;
  readonly #commands = new WeakSet<Command>();
  #withdrawal: Error | undefined;

  constructor(client: ReconnectingClient) {
    this.#client = client;
  }

  /** Wraps a function that passes one command to the client. */
  track<Args extends readonly unknown[], Reply>(send: (...args: Args) => Reply): (...args: Args) => Reply {
    return (...args) => {
      const length = this.#queueLength();
      const reply = send(...args);
      if (this.#queueLength() > length) this.#noteNewestCommand();
      return reply;
    };
  }

  /** Rejects the queued requests and all that are queued later. The user's commands keep their order. */
  withdraw(reason: Error): void {
    const queue = offlineQueueOf(this.#client);
    this.#withdrawal = reason;
    if (queue === undefined) return;
    for (let left = queue.length; left > 0; left--) {
      const item = queue.shift();
      const command = commandOf(item);
      if (command !== undefined && this.#commands.has(command)) command.reject(reason);
      else queue.push(item);
    }
  }

  /** This runs twice for every request, so the queue's type is only checked once it has grown. */
  #queueLength(): number {
    return (this.#client.offlineQueue as Partial<OfflineQueue> | null | undefined)?.length ?? 0;
  }

  #noteNewestCommand(): void {
    const command = commandOf(offlineQueueOf(this.#client)?.peekBack());
    if (command === undefined) return;
    this.#commands.add(command);
    if (this.#withdrawal !== undefined) this.withdraw(this.#withdrawal);
  }
}
