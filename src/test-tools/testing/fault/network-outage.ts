/** NetworkOutage: decides how attempts to connect fail between `servers.stop` and `servers.start`. */

import { KeepAlive } from '../../../base/event-loop.ts';
import { checkOneOf } from '../../../base/input/option-value.ts';
import { checkOptions, optionNames } from '../../../base/option-name.ts';
import { InProcessSocket } from '../../../embedded/network/in-process-socket.ts';
import { connectionRefusedError, LIBUV_ERRNO_BY_CODE } from '../../../embedded/network/refused-connection.ts';
import type { ConnectOptions } from '../../intercept/base/address.ts';

/** Options of `servers.stop`. */
export interface StopOptions {
  /**
   * The error code with which connecting fails. With `'hang'`, the host doesn't answer at all: an attempt lasts until
   * the client's connect timeout, or fails with `ETIMEDOUT` when the outage ends.
   *
   * @defaultValue `'ECONNREFUSED'`
   */
  readonly connect?:
    | 'hang'
    | 'ECONNREFUSED'
    | 'ETIMEDOUT'
    | 'EHOSTUNREACH'
    | 'ENETUNREACH'
    | 'ENOTFOUND'
    | 'EAI_AGAIN'
    | undefined;
}

const OPTION_NAMES = optionNames<StopOptions>({ connect: true });

export class NetworkOutage {
  readonly #connect: NonNullable<StopOptions['connect']>;
  readonly #hangingSockets = new Map<InProcessSocket, ConnectOptions>();

  /** @throws TypeError if an option is invalid */
  constructor(options: StopOptions = {}) {
    checkOptions(options, OPTION_NAMES, {
      ownerName: 'servers.stop',
      aliases: { code: 'connect', error: 'connect' },
    });
    this.#connect = options.connect ?? 'ECONNREFUSED';
    const valid = ['hang', ...Object.keys(LIBUV_ERRNO_BY_CODE)];
    checkOneOf('connect', this.#connect, valid);
  }

  /** @param keepsAlive whether a socket that hangs keeps the process alive, as a real one does */
  openSocket(options: ConnectOptions, keepsAlive: boolean): InProcessSocket {
    if (this.#connect !== 'hang') return InProcessSocket.refuse(options, options.signal, this.#connect);
    const [socket, keepAlive] = [InProcessSocket.hang(options.signal), new KeepAlive()];
    keepAlive.setEnabled(keepsAlive);
    this.#hangingSockets.set(socket, options);
    return socket.once('close', () => {
      keepAlive.dispose();
      this.#hangingSockets.delete(socket);
    });
  }

  end(): void {
    for (const [socket, options] of this.#hangingSockets)
      socket.onError(connectionRefusedError(options, 'ETIMEDOUT'));
  }
}
