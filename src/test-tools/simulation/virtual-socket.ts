/**
 * The `net.Socket` of a simulated process: a Duplex stream over the simulated network. It emits events in the same
 * order as Node: 'connect' before 'ready', and 'end' or 'error' before 'close'. 'close' comes in a separate turn, with
 * a `hadError` flag.
 */
import { isIP } from 'node:net';
import { Duplex } from 'node:stream';
import type { World } from '../../base/world.ts';
import type { ClientConnection, Network, Peer, SocketEvents, SocketFault } from './network.ts';
import { createDnsLookupError, createSocketError } from './system-error.ts';
import type { WorldTimer } from './virtual-timer.ts';

/** The process that a socket belongs to. */
export interface SocketContext {
  readonly world: World;
  readonly network: Network;
}

/** The options of `net.connect` that are supported. */
export interface ConnectOptions {
  readonly host?: string;
  readonly port?: number | string;
  readonly path?: string;
  /** The idle time in milliseconds after which 'timeout' is emitted. */
  readonly timeout?: number;
  readonly allowHalfOpen?: boolean;
  readonly signal?: AbortSignal;
}

type WriteCallback = (error?: Error | null) => void;

export class VirtualSocket extends Duplex implements SocketEvents {
  connecting = false;
  remoteAddress: string | undefined;
  remotePort: number | undefined;
  remoteFamily: string | undefined;
  localAddress: string | undefined;
  localPort: number | undefined;
  bytesRead = 0;
  bytesWritten = 0;
  timeout = 0;
  readonly #context: SocketContext;
  #peer: Peer = { address: '', port: 0 };
  #connection: ClientConnection | undefined;
  /**
   * A pending `write` or `end` call that is waiting for the socket to connect. A stream has at most one in progress.
   */
  #pendingWrite: (() => void) | undefined;
  #idleTimer: WorldTimer | undefined;
  #lastActiveAtMs = 0;

  constructor(context: SocketContext, { allowHalfOpen = false, signal }: ConnectOptions = {}) {
    super({
      allowHalfOpen,
      autoDestroy: true,
      emitClose: false,
      decodeStrings: false,
      ...(signal && { signal }),
    });
    this.#context = context;
  }

  get pending(): boolean {
    return this.#connection === undefined || this.connecting;
  }

  get readyState(): string {
    if (this.connecting) return 'opening';
    if (this.readable && this.writable) return 'open';
    if (this.readable) return 'readOnly';
    return this.writable ? 'writeOnly' : 'closed';
  }

  open({ host = 'localhost', port = 0, timeout = 0 }: ConnectOptions): this {
    this.connecting = true;
    if (timeout > 0) this.setTimeout(timeout);
    if (isIP(host) === 0) this.#context.world.defer(() => this.#lookUpAndConnect(host, Number(port)));
    else this.#connectToPeer({ address: host, port: Number(port) });
    return this;
  }

  #lookUpAndConnect(host: string, port: number): void {
    if (this.destroyed) return;
    const address = this.#context.network.resolve(host);
    if (address === undefined) {
      const error = createDnsLookupError(host);
      this.emit('lookup', error, undefined, undefined, host);
      this.destroy(error);
    } else {
      this.emit('lookup', null, address, isIP(address), host);
      this.#connectToPeer({ address, port });
    }
  }

  #connectToPeer(peer: Peer): void {
    if (this.destroyed) return;
    this.#peer = peer;
    this.#connection = this.#context.network.connect(peer, this);
  }

  onOpen(): void {
    if (this.destroyed) return;
    const { address, port } = this.#peer;
    this.connecting = false;
    this.remoteAddress = address;
    this.remotePort = port;
    this.remoteFamily = isIP(address) === 6 ? 'IPv6' : 'IPv4';
    this.localAddress = this.#context.network.localAddress;
    this.localPort = this.#connection?.localPort;
    this.#recordActivity();
    this.emit('connect');
    this.emit('ready');
    const held = this.#pendingWrite;
    this.#pendingWrite = undefined;
    held?.();
    if (this.readable && !this.isPaused()) this.read(0);
  }

  onData(bytes: Buffer): void {
    if (this.destroyed) return;
    this.bytesRead += bytes.length;
    this.#recordActivity();
    this.push(bytes);
  }

  onEnd(): void {
    if (this.destroyed) return;
    this.push(null);
    this.read(0);
  }

  onError(fault: SocketFault): void {
    if (this.destroyed) return;
    this.destroy(
      createSocketError(
        fault,
        this.connecting ? 'connect' : 'read',
        this.connecting ? this.#peer : undefined,
      ),
    );
  }

  override _read(): void {}

  override _write(chunk: Buffer | string, encoding: BufferEncoding, written: WriteCallback): void {
    // Copy the chunk, because the client library may reuse its buffer.
    this.#send(typeof chunk === 'string' ? Buffer.from(chunk, encoding) : Buffer.from(chunk), written);
  }

  override _writev(
    chunks: readonly { chunk: Buffer | string; encoding: BufferEncoding }[],
    written: WriteCallback,
  ) {
    const parts = chunks.map(({ chunk, encoding }) =>
      typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk,
    );
    this.#send(Buffer.concat(parts), written);
  }

  #send(bytes: Buffer, written: WriteCallback): void {
    this.#whenOpen(() => {
      this.bytesWritten += bytes.length;
      this.#recordActivity();
      this.#connection?.write(bytes);
      written();
    });
  }

  override _final(done: WriteCallback): void {
    this.#whenOpen(() => {
      this.#connection?.end();
      done();
    });
  }

  #whenOpen(act: () => void): void {
    if (this.connecting) this.#pendingWrite = act;
    else act();
  }

  override _destroy(error: Error | null, done: WriteCallback): void {
    this.connecting = false;
    this.#pendingWrite = undefined;
    this.#idleTimer?.cancel();
    this.#idleTimer = undefined;
    this.#connection?.close();
    done(error);
    this.#context.world.defer(() => this.emit('close', error !== null));
  }

  /** Emits 'timeout' after `ms` without traffic. 0 disables the timeout. */
  setTimeout(ms: number, onTimeout?: () => void): this {
    this.timeout = ms;
    this.#idleTimer?.cancel();
    this.#idleTimer = undefined;
    this.#recordActivity();
    if (ms > 0 && !this.destroyed) this.#startIdleTimer(ms);
    if (onTimeout !== undefined) {
      if (ms > 0) this.once('timeout', onTimeout);
      else this.removeListener('timeout', onTimeout);
    }
    return this;
  }

  #recordActivity(): void {
    if (this.timeout > 0) this.#lastActiveAtMs = this.#context.world.monotonicMs();
  }

  /**
   * Starts the idle timer. When it fires, it checks the time of the last transfer and waits longer if needed, which
   * avoids resetting the timer on every transfer.
   */
  #startIdleTimer(afterMs: number): void {
    const { world } = this.#context;
    this.#idleTimer = world.setTimer(() => {
      const leftMs = this.#lastActiveAtMs + this.timeout - world.monotonicMs();
      if (leftMs > 0) {
        this.#startIdleTimer(leftMs);
        return;
      }
      this.#idleTimer = undefined;
      this.emit('timeout');
    }, afterMs);
    // As in Node, this timer doesn't keep a process alive, so it isn't a leak.
    this.#idleTimer.unref?.();
  }

  destroySoon(): void {
    if (this.writable) this.end();
    if (this.writableFinished) this.destroy();
    else this.once('finish', () => this.destroy());
  }

  resetAndDestroy(): this {
    return this.destroy();
  }

  address(): { readonly address?: string; readonly family?: string; readonly port?: number } {
    const { localAddress, localPort } = this;
    if (localAddress === undefined || localPort === undefined) return {};
    return { address: localAddress, family: 'IPv4', port: localPort };
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}
