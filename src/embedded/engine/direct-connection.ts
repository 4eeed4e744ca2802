/**
 * A connection to an engine without a socket or RESP. Like a socket, it stays with one process: it breaks when that
 * process stops, and then moves to the engine's master as soon as there is one. client/engine/adapter.ts turns it into an
 * instance for the locks, possibly in another copy of this package, so its members must keep their names.
 */
import { checkDuration } from '../../base/input/option-value.ts';
import { checkOptions, optionNames } from '../../base/option-name.ts';
import {
  type CommandArgument,
  encodeArgument,
  type Plain,
  toPlainText,
} from '../../base/plain/plain-reply.ts';
import type { Core } from '../core/core.ts';
import type { ServerProcess } from './server-process.ts';
import type { Supervisor } from './supervisor.ts';

/** Options for {@link Engine.connect}. */
export interface ConnectOptions {
  /**
   * How long replies and messages take to reach the client, in milliseconds on the engine's clock.
   * @defaultValue `0`
   */
  readonly latencyMs?: number | undefined;
}

/** One client's connection to an engine, as returned by {@link Engine.connect}. Pass it to a `Redlock`. */
export interface EngineConnection {
  /** Whether the connection still leads to a master that a failover has replaced. */
  readonly isOnOldMaster: boolean;
  /** Breaks the connection, and connects to the engine's current master. */
  reconnect(): void;
}

const CONNECT_OPTION_NAMES = optionNames<ConnectOptions>({ latencyMs: true });

export class DirectConnection<Owner extends object> implements EngineConnection {
  readonly engine: Owner;
  readonly #supervisor: Supervisor;
  readonly #latencyMs: number;
  /** Undefined while disconnected. */
  #process: ServerProcess | undefined;
  #pendingCount = 0;
  #silenceCountAtConnect = 0;
  /** Rejects the requests that a half-open connection has swallowed. */
  readonly #rejecters: ((error: Error) => void)[] = [];
  readonly #listeners = new Set<{ readonly event: string | symbol; readonly listener: () => void }>();
  /** Stored in a field, because the supervisor only holds it weakly. */
  readonly #onChange = (): void => {
    const isBroken = this.#isSilent
      ? !this.#supervisor.faults.connections.isSilencing
      : this.#process?.isKilled !== false;
    if (isBroken || this.isClosed) this.reconnect();
  };

  constructor(engine: Owner, supervisor: Supervisor, options: ConnectOptions) {
    checkOptions(options, CONNECT_OPTION_NAMES, { ownerName: 'engine.connect' });
    this.engine = engine;
    this.#supervisor = supervisor;
    this.#latencyMs = checkDuration('latencyMs', options.latencyMs ?? 0);
    this.#connect();
    supervisor.hasDirectClients = true;
    supervisor.faults.onChange(this.#onChange);
  }

  get isOnOldMaster(): boolean {
    return this.#process !== undefined && this.#process !== this.#supervisor.process;
  }

  get isConnected(): boolean {
    return this.#process !== undefined;
  }

  get isClosed(): boolean {
    return this.#supervisor.isClosed;
  }

  /** Whether a synchronous call on the engine has the same effect as a request on this connection. */
  get isImmediate(): boolean {
    const process = this.#process;
    const isIdle = this.#latencyMs === 0 && this.#pendingCount === 0;
    return (
      process === this.#supervisor.process && !this.isHeldUp && isIdle && !process.core.replyLoss?.isArmed
    );
  }

  /** Whether a request would wait, because the server is stalled or paused, or the connection is half-open. */
  get isHeldUp(): boolean {
    return this.#process?.isResponsive === false || this.#isSilent;
  }

  /** @throws Error while disconnected */
  getCore(): Core {
    return this.#connectedProcess.core;
  }

  reconnect(): void {
    const wasConnected = this.isConnected;
    this.#process = undefined;
    for (const reject of this.#rejecters.splice(0)) reject(new Error('the connection was closed'));
    if (wasConnected) this.#emit('close');
    this.#connect();
    if (this.isConnected) this.#emit('ready');
    else if (this.isClosed) this.#emit('end');
  }

  /** Listens for `close`, `ready` or `end`, which mean what they do in ioredis. Returns a function that stops listening. */
  on(event: string | symbol, listener: () => void): () => void {
    const entry = { event, listener };
    this.#listeners.add(entry);
    return () => void this.#listeners.delete(entry);
  }

  /** Sends one request, which uses the database that `engine.call` has selected. */
  async send(request: readonly CommandArgument[]): Promise<Plain<string>> {
    const { pendingCalls, session } = this.#connectedProcess;
    return this.transmit(async () => {
      const reply = await pendingCalls.run(request.map(encodeArgument), { limits: {}, db: session.db });
      await new Promise<void>((resolve) => this.#delay(resolve));
      return toPlainText(reply);
    });
  }

  /** Runs a request, unless the connection is half-open. A lost reply breaks the connection. */
  async transmit<Result>(request: () => Promise<Result>): Promise<Result> {
    this.#pendingCount++;
    try {
      if (this.#isSilent) await this.#untilBroken();
      const result = await request();
      if (this.#isSilent) await this.#untilBroken();
      return result;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ECONNRESET') this.reconnect();
      throw error;
    } finally {
      this.#pendingCount--;
    }
  }

  /** Calls `receive` once something that the server sends now would have reached the client. */
  deliver(receive: () => void): void {
    if (!this.#isSilent) this.#delay(receive);
  }

  get #isSilent(): boolean {
    return (
      this.isConnected && this.#silenceCountAtConnect !== this.#supervisor.faults.connections.silenceCount
    );
  }

  #untilBroken(): Promise<never> {
    return new Promise((_, reject) => this.#rejecters.push(reject));
  }

  #delay(receive: () => void): void {
    if (this.#latencyMs === 0) receive();
    else this.#supervisor.setup.world.setTimer(receive, this.#latencyMs, { keepsAlive: true });
  }

  get #connectedProcess(): ServerProcess {
    if (this.#process !== undefined) return this.#process;
    throw this.isClosed ? new Error('the engine is closed') : killedError();
  }

  #connect(): void {
    const { process, isClosed, faults } = this.#supervisor;
    this.#process = isClosed || process.isKilled ? undefined : process;
    this.#silenceCountAtConnect = faults.connections.silenceCount;
  }

  #emit(event: string): void {
    for (const entry of [...this.#listeners]) if (entry.event === event) entry.listener();
  }
}

/** The error for a call on a killed engine. It has the code that a client would get from its socket. */
export function killedError(): Error {
  const message = 'connect ECONNREFUSED: the engine has been killed. Call restart() to start it again';
  return Object.assign(new Error(message), { code: 'ECONNREFUSED' });
}
