/**
 * The client's end of an in-process connection: a Duplex stream with the methods, properties and events of a
 * `net.Socket`.
 *
 * A real local socket would also work, but Node accepts only one connection in each turn of the event loop. If a test
 * suite opened hundreds of connections at once, the last ones would wait for seconds while the first ones were being
 * served.
 *
 * Node's streams wait for `process.nextTick`, which fake timers may have frozen. So `data`, `error` and `close` are
 * emitted without it.
 *
 * Commands and replies bypass the stream's buffers unless it is corked or paused. That is a hot path: through the
 * buffers, a GET takes a fifth more CPU time.
 */
import { addAbortSignal, Duplex } from 'node:stream';
import { nextTick, realClearTimeout, realSetImmediate, realSetTimeout } from '../../base/event-loop.ts';
import type { ConnectionAddresses } from './connection.ts';
import { type ConnectErrorCode, connectionRefusedError, type RefusedAddress } from './refused-connection.ts';

type DoneCallback = (error?: Error | null) => void;

/** The server's end of the connection. */
export interface SocketPeer {
  readonly addresses: ConnectionAddresses;
  readonly receivedBytes: number;
  write(chunk: string | Buffer): void;
  /** Closes the connection. Commands that were already written still run, as they would over a socket. */
  end(): void;
  setReferenced(isReferenced: boolean): void;
}

export class InProcessSocket extends Duplex {
  /**
   * The socket starts in the connecting state. If it were already connected, ioredis would wait for `process.nextTick`.
   */
  connecting = true;
  bytesRead = 0;
  timeout: number | undefined;
  readonly remoteAddress: string | undefined;
  readonly remotePort: number | undefined;
  readonly localAddress: string | undefined;
  readonly localPort: number | undefined;
  readonly remoteFamily = 'IPv4';
  readonly localFamily = 'IPv4';
  readonly #peer: SocketPeer | undefined;
  #isHanging = false;
  #idleTimer: NodeJS.Timeout | undefined;

  /** Returns a socket that fails to connect, by default with ECONNREFUSED. */
  static refuse(address: RefusedAddress, signal?: AbortSignal, code?: ConnectErrorCode): InProcessSocket {
    const socket = new InProcessSocket(() => undefined, signal);
    realSetImmediate(() => socket.onError(connectionRefusedError(address, code)));
    return socket;
  }

  /** Returns a socket that keeps connecting, until its client gives up or you call `onError`. */
  static hang(signal?: AbortSignal): InProcessSocket {
    const socket = new InProcessSocket(() => undefined, signal);
    socket.#isHanging = true;
    return socket;
  }

  constructor(open: (socket: InProcessSocket) => SocketPeer | undefined, signal?: AbortSignal) {
    super({ allowHalfOpen: false, decodeStrings: false, emitClose: false });
    this.#peer = open(this);
    if (signal !== undefined) addAbortSignal(signal, this);
    if (this.#peer === undefined) return;
    [this.localAddress, this.localPort] = splitAddress(this.#peer.addresses.addr);
    [this.remoteAddress, this.remotePort] = splitAddress(this.#peer.addresses.laddr);
    // Until its first read, a stream buffers what is pushed.
    this.read(0);
  }

  onConnect(): void {
    this.connecting = false;
    this.emit('connect');
    this.emit('ready');
  }

  onError(error: Error): void {
    // A client that has given up meanwhile doesn't expect an error.
    this.destroy(this.writableEnded ? undefined : error);
  }

  onData(bytes: Buffer): void {
    if (this.destroyed) return;
    this.#idleTimer?.refresh();
    this.bytesRead += bytes.length;
    const isDirect =
      this.readableFlowing === true && this.readableLength === 0 && this.readableEncoding === null;
    if (isDirect) this.emit('data', bytes);
    else this.push(bytes);
  }

  onEnd(): void {
    if (this.destroyed) return;
    this.push(null);
    this.read(0);
    // The stream destroys itself before this, unless `process.nextTick` is frozen.
    realSetImmediate(() => this.readableLength === 0 && this.destroy());
  }

  override _read(): void {}

  override _write(chunk: string | Buffer, encoding: BufferEncoding, done: DoneCallback): void {
    this.#send(typeof chunk === 'string' && encoding !== 'utf8' ? Buffer.from(chunk, encoding) : chunk);
    done();
  }

  override write(chunk: unknown, encoding?: BufferEncoding | DoneCallback, done?: DoneCallback): boolean {
    const isPlain = typeof chunk === 'string' && encoding === undefined && done === undefined;
    if (!isPlain || !this.writable || this.writableCorked > 0)
      return super.write(chunk, encoding as BufferEncoding, done);
    this.#send(chunk);
    return true;
  }

  #send(data: string | Buffer): void {
    this.#idleTimer?.refresh();
    this.#peer?.write(data);
  }

  override _final(done: DoneCallback): void {
    this.#peer?.end();
    nextTick(done);
  }

  override _destroy(error: Error | null, done: DoneCallback): void {
    this.connecting = false;
    realClearTimeout(this.#idleTimer);
    this.#peer?.end();
    done();
    if (error) nextTick(() => this.emit('error', error));
    const hadError = Boolean(error);
    realSetImmediate(() => this.emit('close', hadError));
  }

  /** Includes a write once the server has read it. Measuring each string at once would slow down pipelines by a tenth. */
  get bytesWritten(): number {
    return (this.#peer?.receivedBytes ?? 0) + this.writableLength;
  }

  get pending(): boolean {
    return this.connecting || this.destroyed;
  }

  get readyState(): string {
    if (this.connecting) return 'opening';
    if (this.readable) return this.writable ? 'open' : 'readOnly';
    return this.writable ? 'writeOnly' : 'closed';
  }

  address(): object {
    return this.destroyed
      ? {}
      : { address: this.localAddress, family: this.localFamily, port: this.localPort };
  }

  destroySoon(): void {
    this.end(() => this.destroy());
  }

  resetAndDestroy(): this {
    return this.destroy();
  }

  /** Emits `timeout` after this long without traffic; 0 turns that off. */
  setTimeout(ms: number, listener?: () => void): this {
    if (this.destroyed) return this;
    this.timeout = ms;
    realClearTimeout(this.#idleTimer);
    this.#idleTimer = ms > 0 ? realSetTimeout(() => this.#emitTimeout(), ms).unref() : undefined;
    if (listener === undefined) return this;
    return ms > 0 ? this.once('timeout', listener) : this.off('timeout', listener);
  }

  /**
   * Emits `timeout`, unless the socket is about to connect. A timeout at that stage only means that the process was busy.
   */
  #emitTimeout(): void {
    if (this.connecting && !this.#isHanging) this.#idleTimer?.refresh();
    else this.emit('timeout');
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  ref(): this {
    this.#peer?.setReferenced(true);
    return this;
  }

  unref(): this {
    this.#peer?.setReferenced(false);
    return this;
  }
}

function splitAddress(address: string): [host: string, port: number] {
  const [host = '', port = 0] = address.split(':');
  return [host, Number(port)];
}
