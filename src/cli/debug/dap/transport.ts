/** Serves the Debug Adapter Protocol over standard input and output, or on a loopback port. */
import { createServer, type Socket } from 'node:net';
import { describeSystemError } from '../../../base/system-error.ts';
import { Adapter } from './adapter.ts';
import { encodeMessage, MessageReader, type Request } from './message-stream.ts';

const HOST = '127.0.0.1';

/** Resolves when the session ends. With a port it never resolves, because the editor may start more sessions. */
export async function serveDebugAdapter(port: number | true): Promise<void> {
  if (port === true) {
    await runSession(process.stdin, process.stdout);
    return;
  }
  const server = createServer((socket: Socket) => {
    socket.on('error', () => socket.destroy());
    runSession(socket, socket)
      .catch((error: unknown) => console.error(describeSystemError(error)))
      .finally(() => socket.end());
  });
  await new Promise<void>((_resolve, reject) => {
    server.on('error', (error) =>
      reject(new Error(`cannot listen on port ${port}: ${describeSystemError(error)}`)),
    );
    server.listen(port, HOST, () => {
      const address = server.address();
      console.log(`Ready for an editor on port ${typeof address === 'object' ? address?.port : port}`);
    });
  });
}

/** Runs one session, handling requests in order. Resolves after `disconnect`, or at the end of the input. */
function runSession(input: NodeJS.ReadableStream, output: NodeJS.WritableStream): Promise<void> {
  const reader = new MessageReader();
  let seq = 0;
  const adapter = new Adapter((message) => output.write(encodeMessage({ seq: ++seq, ...message })));
  return new Promise<void>((resolve, reject) => {
    let work = Promise.resolve();
    const carryOut = async (request: Request): Promise<void> => {
      if (!adapter.isDisconnected) await adapter.handle(request);
      if (adapter.isDisconnected) resolve();
      adapter.whenStopped.catch(reject);
    };
    input.on('data', (chunk: Buffer) => {
      try {
        for (const request of reader.read(chunk)) {
          adapter.interruptIfNeeded(request);
          work = work.then(() => carryOut(request));
        }
      } catch (error) {
        work = work.then(() => Promise.reject(error));
      }
      work.catch(reject);
    });
    input.on('end', () => work.then(() => adapter.whenStopped).then(resolve, reject));
  }).finally(() => {
    input.pause();
    return adapter.close();
  });
}
