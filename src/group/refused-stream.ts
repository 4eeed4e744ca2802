/**
 * What a client of the process gets where no node runs: a stream that fails as a socket does whose connection is refused.
 * ioredis goes on with another node only after such a failure, not when it gets no stream.
 */
import { EventEmitter } from 'node:events';
import { nextTurn } from '../base/event-loop.ts';
import { connectionRefused } from '../server/refused-connection.ts';

export class RefusedStream extends EventEmitter {
  connecting = true;
  readonly writable = false;
  destroyed = false;

  constructor(host: string, port: number) {
    super();
    nextTurn(() => {
      this.connecting = false;
      this.destroyed = true;
      this.emit('error', connectionRefused({ host, port }));
      this.emit('close', true);
    });
  }

  write(): boolean {
    return false;
  }

  end(): this {
    return this;
  }

  destroy(): this {
    return this;
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  setTimeout(): this {
    return this;
  }
}
