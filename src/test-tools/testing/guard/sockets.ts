/**
 * Applies the guard to this thread's sockets. It only looks at the first data that a connected socket sends, so dead
 * addresses and other protocols behave as they do without it.
 */
import { type EventEmitter, errorMonitor } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tryOrUndefined } from '../../../base/error.ts';
import {
  type ConnectOptions,
  DEFAULT_PORT,
  normalizeAddress,
  toAddress,
} from '../../intercept/base/address.ts';
import { mainGlobal } from '../../intercept/base/realm.ts';
import { findExclusiveRouter } from '../../intercept/base/registration.ts';
import {
  RESP_COMMAND_START_PATTERN,
  RESP_PING_PATTERN,
  readFirstBytes,
  readSocketArguments,
} from '../../intercept/base/socket-call.ts';
import { patchBuiltIn } from './built-in.ts';
import { checkGlideSocket } from './glide.ts';
import { scopes } from './scope.ts';
import { checkUpstashSocket } from './upstash.ts';
import { checkServer, printLine } from './verdict.ts';

type Chunk = string | Uint8Array;
type WriteArguments = [
  isVector: boolean,
  data: Chunk | readonly { readonly chunk: Chunk }[],
  encoding: string,
  done: (error: Error) => void,
];

type ConnectionCheck = (socket: Socket, options: ConnectOptions) => Error | undefined;

interface SocketInternals {
  /** The socket beneath a TLS socket that was given one. */
  readonly _parent?: Socket | null;
  connect(...args: unknown[]): unknown;
  /** Receives all data, before it is encrypted. If the socket is still connecting, Node calls it again afterwards. */
  _writeGeneric(...args: WriteArguments): void;
}

const INLINE_PING_PATTERN = /^ping\r?\n$/i;
/** A probe for a local Redis gives up after an error, but a client that keeps reconnecting would hang the run. */
const MAX_BLOCKED_CONNECTIONS = 6;

export function hookSockets(): void {
  const check = createConnectionCheck();
  patchBuiltIn('net', ({ Socket }) => patchSockets(Socket.prototype as unknown as SocketInternals, check));
}

function patchSockets(prototype: SocketInternals, check: ConnectionCheck): void {
  const unchecked = new WeakMap<Socket, ConnectOptions>();
  const { connect, _writeGeneric: write } = prototype;
  prototype.connect = function (this: Socket, ...args) {
    // `net.connect` passes its arguments as one array.
    const options = readSocketArguments(args.flat());
    unchecked.set(this, options);
    reportRefusal(this, options);
    return connect.apply(this, args);
  };
  prototype._writeGeneric = function (this: Socket & SocketInternals, ...args) {
    const dialled = this._parent ?? this;
    const options = this.connecting ? undefined : unchecked.get(dialled);
    if (options === undefined) return write.apply(this, args);
    const [, data, , done] = args;
    const chunks = Array.isArray(data) ? data : [{ chunk: data as Chunk }];
    const head = readFirstBytes(chunks);
    if (RESP_PING_PATTERN.test(head) || INLINE_PING_PATTERN.test(head)) return write.apply(this, args);
    const router = RESP_COMMAND_START_PATTERN.test(head) ? findExclusiveRouter() : undefined;
    if (router?.isHandshake(Buffer.concat(chunks.map(({ chunk }) => Buffer.from(chunk)))))
      return write.apply(this, args);
    unchecked.delete(dialled);
    // An inline command looks like any other text, so only its port gives it away.
    const isCommand = RESP_COMMAND_START_PATTERN.test(head) || this.remotePort === DEFAULT_PORT;
    const first = chunks[0]?.chunk;
    const error = isCommand
      ? check(this, options)
      : (checkGlideSocket(options.path, first) ?? checkUpstashSocket(this, first));
    return error === undefined ? write.apply(this, args) : done(error);
  };
}

/** Creates the file in `TIDELOCK_REFUSAL`, which is `port:path`, if nothing listens on that port. `tidelock exec` then suggests `--port`. */
function reportRefusal(socket: EventEmitter, { port }: ConnectOptions): void {
  const [, watchedPort, file] = /^(\d+):(.+)/.exec(mainGlobal.process.env.TIDELOCK_REFUSAL ?? '') ?? [];
  if (file === undefined || watchedPort !== `${port}`) return;
  // Unlike an `error` listener, this one doesn't swallow the error.
  socket.once(
    errorMonitor,
    ({ code }) => code === 'ECONNREFUSED' && tryOrUndefined(() => writeFileSync(file, '')),
  );
}

function createConnectionCheck(): ConnectionCheck {
  const { process } = mainGlobal;
  // Test runners replace this method.
  const { exit } = process;
  const countsByAddress = new Map<string, number>();
  return (socket, options) => {
    const address = normalizeAddress(toAddress(options));
    const error = checkServer(address, socket, options);
    if (error === undefined) return undefined;
    const count = (countsByAddress.get(address) ?? 0) + 1;
    countsByAddress.set(address, count);
    if (count === MAX_BLOCKED_CONNECTIONS && scopes.has('process')) {
      printLine(`tidelock stopped process ${process.pid}, because it keeps reconnecting to ${address}.`);
      exit.call(process, 1);
    }
    return error;
  };
}
