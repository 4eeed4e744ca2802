/**
 * The stream that an in-process client gets for a node that is down. It fails like a socket whose connection is
 * refused, because that makes ioredis try another node. If the connector returned no stream, ioredis wouldn't.
 */
import { EventEmitter } from 'node:events';
import { realSetImmediate } from '../../base/event-loop.ts';
import { connectionRefusedError } from '../network/refused-connection.ts';

export class RefusedStream extends EventEmitter {
  connecting = true;
  readonly writable = false;
  destroyed = false;

  constructor(host: string, port: number) {
    super();
    realSetImmediate(() => {
      this.connecting = false;
      this.destroyed = true;
      this.emit('error', connectionRefusedError({ host, port }));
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
