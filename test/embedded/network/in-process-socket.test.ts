/** Runs the same steps on a TCP socket and on the in-process one, and compares their events and properties. */
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { connect, type Socket } from 'node:net';
import type { Redis } from 'ioredis';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { getNameTable } from '../../../src/embedded/network/command-names.ts';
import {
  createSocketlessOptions,
  openInProcessSocket,
} from '../../../src/embedded/network/ioredis-connector.ts';

const engine = new Engine();
const { core } = engine;
const { port } = await engine.listen();
afterAll(() => engine.close());

const EVENTS = ['connect', 'ready', 'timeout', 'finish', 'end', 'error', 'close'];
const PROPERTIES = ['connecting', 'pending', 'readyState', 'readable', 'writable', 'destroyed'] as const;
const COUNTERS = ['bytesRead', 'timeout'] as const;

/** `note` adds a value and the socket's properties to the log. */
type Steps = (socket: Socket, note: (value?: unknown) => void) => unknown;

const nextEvent = (emitter: Socket | Redis, name: string) =>
  new Promise((resolve) => emitter.once(name, resolve));
const ask = (socket: Socket, command: string) => [socket.write(`${command}\r\n`), once(socket, 'data')][1];

async function record(socket: Socket, steps: Steps): Promise<readonly string[]> {
  const log: string[] = [];
  const note = (value?: unknown) =>
    void log.push(
      `${value}: ${[...PROPERTIES, ...COUNTERS].map((name) => `${name}=${socket[name]}`).join(' ')}`,
    );
  for (const name of EVENTS) socket.on(name, (value) => log.push(`${name} ${value?.code ?? value ?? ''}`));
  socket.on('data', (chunk) => log.push(`data ${typeof chunk} ${chunk}`));
  const closed = nextEvent(socket, 'close');
  note('created');
  await once(socket, 'ready');
  await steps(socket, note);
  await closed;
  note(`closed with ${socket.errored} after writing ${socket.bytesWritten} bytes`);
  return log;
}

const CASES: Record<string, Steps> = {
  'end()': (socket, note) => note(socket.end() === socket),
  'destroy()': (socket, note) => note(socket.destroy() === socket),
  'destroy() with a reply on its way': (socket) => [socket.write('PING\r\n'), socket.destroy()],
  'destroy(error), twice': (socket, note) => note(socket.destroy(new Error('one')).destroy(new Error('two'))),
  'destroySoon()': (socket) => socket.destroySoon(),
  'resetAndDestroy()': (socket, note) => note(socket.resetAndDestroy() === socket),
  QUIT: (socket) => socket.write('QUIT\r\n'),
  'CLIENT KILL': async (socket) => {
    await ask(socket, 'PING');
    engine.call('CLIENT', 'KILL', 'TYPE', 'normal');
  },
  'write() after end()': (socket, note) => note(socket.end().write('PING\r\n')),
  'write() after destroy()': (socket, note) =>
    new Promise((resolve) => socket.destroy().write('PING\r\n', resolve)).then(note),
  'pause() and resume()': async (socket, note) => {
    socket.pause().write('PING\r\n');
    await vi.waitUntil(() => socket.readableLength > 0, { interval: 1, timeout: 20_000 });
    note(socket.isPaused());
    await once(socket.resume(), 'data');
    socket.end();
  },
  'cork() and uncork()': async (socket, note) => {
    socket.cork();
    socket.write('PI');
    socket.write('NG\r\n');
    await new Promise(setImmediate);
    note(socket.writableLength);
    socket.uncork();
    await once(socket, 'data');
    socket.end();
  },
  'setTimeout()': async (socket, note) => {
    await new Promise<void>((resolve) => socket.setTimeout(1, resolve));
    note(socket.setTimeout(0).end() === socket);
  },
  'the methods that return the socket': (socket, note) =>
    note(socket.setNoDelay(true).setKeepAlive(true, 10).unref().ref().end() === socket),
  addresses: (socket, note) => {
    const { localAddress, localPort, remoteAddress, remotePort, remoteFamily } = socket;
    note([localAddress, localPort, remoteAddress, remotePort].map((each) => typeof each));
    note([remoteFamily, Object.keys(socket.address())]);
    socket.end();
  },
};

/** Without `imitatesLoopback`, a reply may come in the next tick, and so before the callback of `write` or `end`. */
const LOOPBACK_CASES: Record<string, Steps> = {
  'end() with a last command': (socket) => socket.end('PING\r\n'),
  'write() with an encoding and a callback': async (socket, note) => {
    note(socket.write(Buffer.from('ECHO é\r\n').toString('hex'), 'hex', (error) => note(error ?? 'written')));
    await once(socket, 'data');
    socket.end();
  },
  'setEncoding()': (socket) => socket.setEncoding('utf8').end('ECHO é\r\n'),
};

describe.each([false, true])('with imitatesLoopback: %s', (imitatesLoopback) => {
  const open = () =>
    openInProcessSocket(core, getNameTable(core.commands), { imitatesLoopback }) as unknown as Socket;

  const cases = Object.entries({ ...CASES, ...(imitatesLoopback && LOOPBACK_CASES) });

  it.each(cases)('%s behaves as on a TCP socket', async (_, steps) => {
    const expected = await record(connect(port, '127.0.0.1'), steps);
    expect(await record(open(), steps)).toEqual(expected);
  });
});

describe.each(['ioredis4', 'ioredis5', 'ioredis'])('%s', (name) => {
  const Client: typeof Redis = createRequire(import.meta.url)(name);

  async function recordClient(
    place: object,
    provoke: (client: Redis) => unknown,
  ): Promise<readonly string[]> {
    const client = new Client({ ...place, retryStrategy: null });
    const log: string[] = [];
    for (const event of ['connect', 'ready', 'error', 'close', 'end'])
      client.on(event, (error?: Error) => log.push(`${event} ${error?.message ?? ''}`));
    const ended = nextEvent(client, 'end');
    await client.ping();
    const reply = await Promise.resolve(provoke(client)).catch((error) => error.message);
    await ended;
    return [...log, String(reply)];
  }

  it.each<readonly [string, (client: Redis) => unknown]>([
    ['quit()', (client) => client.quit()],
    ['disconnect()', (client) => [client.ping(), client.disconnect()][0]],
    ['a broken stream', (client) => [client.ping(), client.stream.destroy(new Error('cable pulled'))][0]],
    ['a reset stream', (client) => [client.ping(), client.stream.resetAndDestroy()][0]],
    ...(name === 'ioredis4'
      ? []
      : [
          [
            '`socketTimeout`',
            (client: Redis) =>
              Object.assign(client.options, { socketTimeout: 1 }) && client.blpop('empty', 0),
          ] as const,
        ]),
  ])('reports %s as it does over TCP', async (_, provoke) => {
    const expected = await recordClient({ host: '127.0.0.1', port }, provoke);
    expect(
      await recordClient(
        createSocketlessOptions(() => core, { imitatesLoopback: true }),
        provoke,
      ),
    ).toEqual(expected);
  });

  it('closes a paused stream after `disconnectTimeout`, as it does over TCP', async () => {
    const provoke = (client: Redis) => [client.stream.pause(), client.ping(), client.disconnect()][1];
    const record = (place: object) => recordClient({ ...place, disconnectTimeout: 1 }, provoke);
    expect(await record(createSocketlessOptions(() => core))).toEqual(
      await record({ host: '127.0.0.1', port }),
    );
  });
});

it('delivers replies, errors and the close event while fake timers have frozen `process.nextTick`', async () => {
  const frozen: (() => void)[] = [];
  const spy = vi
    .spyOn(process, 'nextTick')
    .mockImplementation((run, ...args) => frozen.push(() => run(...args)));
  onTestFinished(() => {
    spy.mockRestore();
    for (const run of frozen) run();
  });
  const [quitting, broken] = [1, 2].map(
    () => openInProcessSocket(core, getNameTable(core.commands)) as unknown as Socket,
  );
  const events = [nextEvent(quitting!, 'data'), nextEvent(quitting!, 'close')];
  events.push(nextEvent(broken!, 'error'), nextEvent(broken!, 'close'));
  quitting!.write('QUIT\r\n');
  broken!.destroy(new Error('cable pulled'));
  expect((await Promise.all(events)).map(String)).toEqual([
    '+OK\r\n',
    'false',
    'Error: cable pulled',
    'true',
  ]);
});
