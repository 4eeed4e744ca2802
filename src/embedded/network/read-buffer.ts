/**
 * Reads sockets into one shared buffer, which saves an allocation and a copy per read (a quarter of the server's CPU at
 * 16 requests per packet). Node only offers the `onread` option for outgoing sockets, so this wraps the accepted handle
 * in a new Socket. The handle is private to Node; if it doesn't look as expected, the ordinary 'data' event is used
 * instead.
 */
import { Socket } from 'node:net';

/** Receives bytes `start` to `end` of a buffer that the next read overwrites. */
export type OnRead = (chunk: Buffer, start: number, end: number) => void;

/**
 * Makes an accepted connection read into the shared `buffer`. Returns a paused socket, which you must use instead of
 * `accepted` from then on.
 */
export function attachSharedReadBuffer(accepted: Socket, buffer: Buffer, onRead: OnRead): Socket {
  const inner = accepted as unknown as { _handle: unknown };
  const handle = inner._handle;
  // A socket that has been read already may have input in its own buffer.
  if (!isStreamHandle(handle) || 'encrypted' in accepted || accepted.bytesRead > 0) {
    accepted.on('data', (chunk: Buffer) => onRead(chunk, 0, chunk.length));
    accepted.pause();
    return accepted;
  }
  inner._handle = null;
  accepted.destroy(); // Makes the server stop counting this socket, whose handle has been detached.
  const options = {
    handle,
    allowHalfOpen: true,
    pauseOnCreate: true,
    onread: {
      buffer,
      callback: (length: number) => {
        onRead(buffer, 0, length);
        return true;
      },
    },
  };
  return new Socket(options as ConstructorParameters<typeof Socket>[0]);
}

function isStreamHandle(handle: unknown): boolean {
  return (
    typeof handle === 'object' &&
    handle !== null &&
    'readStart' in handle &&
    'useUserBuffer' in handle &&
    typeof handle.useUserBuffer === 'function'
  );
}
