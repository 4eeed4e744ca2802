/**
 * A proxy that makes a loopback server as distant as one in the same data centre. Arguments: the mean delay of each request and
 * its jitter in milliseconds, and the ports of the servers. It prints its own port for each.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';

const [delayMs = 0, jitterMs = 0, ...ports] = process.argv.slice(2).map(Number);
/** Timers count whole milliseconds, so the process sleeps in short steps, and reads its sockets in between. */
const STEP_MS = 0.1;
const sleepBuffer = new Int32Array(new SharedArrayBuffer(4));
const delayedSends: { readonly dueAtMs: number; readonly send: () => void }[] = [];

function drain(): void {
  const leftMs = (delayedSends[0]?.dueAtMs ?? 0) - performance.now();
  if (leftMs > 0) Atomics.wait(sleepBuffer, 0, 0, Math.min(leftMs, STEP_MS));
  while ((delayedSends[0]?.dueAtMs ?? Number.POSITIVE_INFINITY) <= performance.now())
    delayedSends.shift()?.send();
  if (delayedSends.length > 0) setImmediate(drain);
}

function schedule(dueAtMs: number, send: () => void): void {
  delayedSends.splice(delayedSends.findLastIndex((other) => other.dueAtMs <= dueAtMs) + 1, 0, {
    dueAtMs,
    send,
  });
  if (delayedSends.length === 1) drain();
}

async function listenFor(port: number): Promise<number> {
  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect({ port, host: '127.0.0.1', noDelay: true });
    server.pipe(client);
    server.on('error', ({ code }: NodeJS.ErrnoException) => {
      client.destroy();
      // A dead server refuses connections, so its proxy must too.
      if (code === 'ECONNREFUSED') proxy.close();
    });
    client.on('error', () => {}).on('close', () => server.destroy());
    let dueAtMs = 0;
    client.on('data', (bytes) => {
      // Jitter must not reorder the bytes of one connection.
      dueAtMs = Math.max(dueAtMs, performance.now() + delayMs + jitterMs * (2 * Math.random() - 1));
      schedule(dueAtMs, () => server.write(bytes));
    });
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return (proxy.address() as AddressInfo).port;
}

console.log(JSON.stringify(await Promise.all(ports.map(listenFor))));
// The parent's exit closes this pipe.
process.stdin.resume().on('end', () => process.exit());
