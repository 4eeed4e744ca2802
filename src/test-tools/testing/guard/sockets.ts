/**
 * Applies the guard to this thread's sockets. It only looks at the first data that a connected socket sends, so dead
 * addresses and other protocols behave as they do without it.
 */
import { writeSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tryOrUndefined } from '../../../base/error.ts';
import {
  type ConnectOptions,
  DEFAULT_PORT,
  normalizeAddress,
  toAddress,
} from '../../intercept/base/address.ts';
import { mainGlobal } from '../../intercept/base/realm.ts';
import { findRegistration } from '../../intercept/base/registration.ts';
import {
  RESP_COMMAND_START_PATTERN,
  RESP_PING_PATTERN,
  readFirstBytes,
  readSocketArguments,
} from '../../intercept/base/socket-call.ts';
import { patchBuiltIn } from './built-in.ts';
import { isForeign, isNamed } from './rule.ts';
import { resolveRule, scopes } from './scope.ts';

type Chunk = string | Uint8Array;
type WriteArguments = [
  isVector: boolean,
  data: Chunk | readonly { readonly chunk: Chunk }[],
  encoding: string,
  done: (error: Error) => void,
];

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

export function hookFirstWrite(): void {
  const block = createBlocker();
  patchBuiltIn('net', ({ Socket }) => patchSockets(Socket.prototype as unknown as SocketInternals, block));
}

function patchSockets(prototype: SocketInternals, block: (address: string) => Error): void {
  const unchecked = new WeakMap<Socket, ConnectOptions>();
  const { connect, _writeGeneric: write } = prototype;
  prototype.connect = function (this: Socket, ...args) {
    // `net.connect` passes its arguments as one array.
    unchecked.set(this, readSocketArguments(args.flat()));
    return connect.apply(this, args);
  };
  prototype._writeGeneric = function (this: Socket & SocketInternals, ...args) {
    const dialled = this._parent ?? this;
    const options = this.connecting ? undefined : unchecked.get(dialled);
    if (options === undefined) return write.apply(this, args);
    const [, data, , done] = args;
    const head = readFirstBytes(Array.isArray(data) ? data : [{ chunk: data as Chunk }]);
    if (RESP_PING_PATTERN.test(head) || INLINE_PING_PATTERN.test(head)) return write.apply(this, args);
    unchecked.delete(dialled);
    // An inline command looks like any other text, so only its port gives it away.
    const isCommand = RESP_COMMAND_START_PATTERN.test(head) || this.remotePort === DEFAULT_PORT;
    const address = isCommand ? findForbiddenAddress(this, options) : undefined;
    return address === undefined ? write.apply(this, args) : done(block(address));
  };
}

function findForbiddenAddress(socket: Socket, options: ConnectOptions): string | undefined {
  const scope = [...scopes.values()].find((each) => each.coversSocket(options));
  const address = normalizeAddress(toAddress(options));
  if (scope === undefined || !isForeign(scope.rule, address, socket)) return undefined;
  const isAllowed =
    isNamed(resolveRule(scope, options), address) || findRegistration(options)?.router.isReal(address);
  return isAllowed ? undefined : address;
}

/** Returns a function that reports a blocked connection, and returns its error. */
function createBlocker(): (address: string) => Error {
  const { process, Error: MainError } = mainGlobal;
  // Test runners replace this method.
  const { exit } = process;
  const countsByAddress = new Map<string, number>();
  // The client may swallow the error, and test runners capture `process.stderr`.
  const print = (line: string) => tryOrUndefined(() => writeSync(2, `${line}\n`));
  return (address) => {
    const message =
      `tidelock blocked a Redis command to ${address}, because your tests didn't start that server and could delete its data. ` +
      'Connect to REDIS_URL, or run the tests with "tidelock exec --redirect". ' +
      `To use the real server, set TIDELOCK_PASSTHROUGH=${address}.`;
    const count = (countsByAddress.get(address) ?? 0) + 1;
    countsByAddress.set(address, count);
    if (count === 1) print(message);
    if (count === MAX_BLOCKED_CONNECTIONS && scopes.has('process')) {
      print(`tidelock stopped process ${process.pid}, because it keeps reconnecting to ${address}.`);
      exit.call(process, 1);
    }
    return new MainError(message);
  };
}
