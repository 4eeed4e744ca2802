/** Sends a few requests to another server over a short-lived connection, as MIGRATE needs. */
import { connect } from 'node:net';
import type { Reply } from '../../base/reply.ts';
import type { World } from '../../base/world.ts';
import { type RemoteCall, RemoteFailure } from '../core/port/remote-call.ts';
import { ReplyDecoder } from '../wire/reply-decoder.ts';
import { encodeRequest } from '../wire/request.ts';

/**
 * Returns a function that opens a TCP connection to another server, sends it requests and resolves with the replies.
 * Timeouts use the clock of `world`.
 */
export function createRemoteCall(world: World): RemoteCall {
  return ({ host, port, timeoutMs }, requests) =>
    new Promise((resolve, reject) => {
      const decoder = new ReplyDecoder();
      const replies: Reply[] = [];
      let isConnected = false;
      const socket = connect({ host, port, noDelay: true });
      const fail = (cause: unknown): void => {
        end();
        reject(new RemoteFailure(isConnected ? 'reading' : 'writing', cause));
      };
      const timer = world.setTimer(() => fail(new Error('timeout')), timeoutMs, { keepsAlive: true });
      const end = (): void => {
        timer.cancel();
        socket.destroy();
      };
      socket.on('error', fail);
      socket.on('close', () => fail(new Error('the connection was closed')));
      socket.on('connect', () => {
        isConnected = true;
        socket.write(requests.map(encodeRequest).join(''), 'latin1');
      });
      socket.on('data', (chunk: Buffer) => {
        try {
          decoder.feed(chunk);
          for (let reply = decoder.next(); reply !== undefined; reply = decoder.next()) replies.push(reply);
        } catch (error) {
          fail(error);
          return;
        }
        if (replies.length < requests.length) return;
        end();
        resolve(replies);
      });
    });
}
