/** Tests the sockets, DNS and files of a simulated process, on a fake network that the test controls. */

import { createRequire } from 'node:module';
import type { Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../src/base/world.ts';
import { ModuleGraph } from '../../../src/test-tools/simulation/module-graph.ts';
import type {
  ClientConnection,
  Network,
  Peer,
  SocketEvents,
} from '../../../src/test-tools/simulation/network.ts';

const here = fileURLToPath(import.meta.url);
type Net = typeof import('node:net');

/** A world whose deferred callbacks are also run manually. */
class ManualDeferWorld extends ManualWorld {
  readonly #deferred: (() => void)[] = [];
  override defer(callback: () => void): void {
    this.#deferred.push(callback);
  }
  /** Runs everything that is due, including whatever that schedules. */
  async settle(): Promise<void> {
    for (let i = 0; i < 5; i++) {
      await new Promise((resolve) => setImmediate(resolve));
      for (const callback of this.#deferred.splice(0)) callback();
    }
  }
}

/** Sets up a process, a log of its network calls, and the remote ends that the test controls. */
function setUp() {
  const networkCalls: string[] = [];
  const ends: SocketEvents[] = [];
  const network: Network = {
    localAddress: '10.9.9.9',
    resolve: (name) => (name === 'redis' ? '10.0.0.7' : undefined),
    connect: ({ address, port }: Peer, end): ClientConnection => {
      networkCalls.push(`connect ${address}:${port}`);
      ends.push(end);
      return {
        localPort: 5555,
        write: (bytes) => void networkCalls.push(`write ${bytes}`),
        end: () => void networkCalls.push('end'),
        close: () => void networkCalls.push('close'),
      };
    },
  };
  const world = new ManualDeferWorld();
  const graph = new ModuleGraph(world, { network });
  const net = graph.require('node:net', here) as Net;
  return { asked: networkCalls, ends, graph, net, world };
}

/** Records a socket's events in order. */
function listen(socket: Socket): string[] {
  const seen: string[] = [];
  for (const event of ['connect', 'ready', 'end', 'finish', 'timeout', 'close'] as const)
    socket.on(event, (value?: unknown) => seen.push(value === undefined ? event : `${event} ${value}`));
  socket.on('data', (data) => seen.push(`data ${data}`));
  socket.on('error', (error) => seen.push(`error ${error.message}`));
  return seen;
}

describe('a virtual socket', () => {
  it('buffers writes until it is connected', async () => {
    const { asked: networkCalls, ends, net, world } = setUp();
    const socket = net.connect({ host: '10.0.0.1', port: 6379 });
    const seen = listen(socket);
    socket.write('a');
    socket.write(Buffer.from('b'));
    socket.end('c');
    await world.settle();
    expect([socket.connecting, socket.readyState, networkCalls]).toEqual([
      true,
      'opening',
      ['connect 10.0.0.1:6379'],
    ]);
    ends[0]?.onOpen();
    await world.settle();
    expect(networkCalls.slice(1)).toEqual(['write a', 'write bc', 'end']);
    expect([socket.remoteAddress, socket.remotePort, socket.localPort]).toEqual(['10.0.0.1', 6379, 5555]);
    expect(seen).toEqual(['connect', 'ready', 'finish']);
  });

  it('ends when the other side ends, and closes without an error', async () => {
    const { asked: networkCalls, ends, net, world } = setUp();
    const socket = net.createConnection(6379, '10.0.0.1');
    const seen = listen(socket);
    ends[0]?.onOpen();
    ends[0]?.onData(Buffer.from('x'));
    ends[0]?.onEnd();
    await world.settle();
    expect(seen).toEqual(['connect', 'ready', 'data x', 'end', 'finish', 'close false']);
    expect(networkCalls.slice(1)).toEqual(['end', 'close']);
  });

  it.each([
    ['ECONNREFUSED', false, 'connect ECONNREFUSED 10.0.0.1:6379', 'connect'],
    ['ECONNRESET', true, 'read ECONNRESET', 'read'],
  ] as const)('emits %s as Node does, and then closes', async (fault, isOpen, message, syscall) => {
    const { ends, net, world } = setUp();
    const socket = net.connect({ host: '10.0.0.1', port: 6379 });
    const seen = listen(socket);
    let failed: object = {};
    socket.on('error', (error) => {
      failed = { ...error };
    });
    if (isOpen) ends[0]?.onOpen();
    ends[0]?.onError(fault);
    await world.settle();
    expect(seen.slice(isOpen ? 2 : 0)).toEqual([`error ${message}`, 'close true']);
    expect(failed).toMatchObject({
      code: fault,
      syscall,
      ...(!isOpen && { port: 6379, address: '10.0.0.1' }),
    });
  });

  it('ignores network events after it is destroyed', async () => {
    const { asked: networkCalls, ends, net, world } = setUp();
    const socket = net.connect({ host: '10.0.0.1', port: 6379 });
    const seen = listen(socket);
    socket.destroy();
    ends[0]?.onOpen();
    ends[0]?.onData(Buffer.from('x'));
    await world.settle();
    expect(seen).toEqual(['close false']);
    expect(networkCalls).toEqual(['connect 10.0.0.1:6379', 'close']);
  });

  it("emits 'timeout' after being idle for that long on the virtual clock", async () => {
    const { ends, net, world } = setUp();
    const socket = net.connect({ host: '10.0.0.1', port: 6379 });
    const seen = listen(socket);
    ends[0]?.onOpen();
    socket.setTimeout(100);
    world.advance(90);
    ends[0]?.onData(Buffer.from('x'));
    world.advance(90);
    await world.settle();
    expect(seen).toEqual(['connect', 'ready', 'data x']);
    world.advance(10);
    expect(seen.at(-1)).toBe('timeout');
  });

  it('resolves host names, and fails with ENOTFOUND for an unknown one', async () => {
    const { asked: networkCalls, net, world } = setUp();
    const seen = listen(net.connect({ host: 'nobody', port: 1 }));
    net.connect({ host: 'redis', port: 2 });
    await world.settle();
    expect(networkCalls).toEqual(['connect 10.0.0.7:2']);
    expect(seen).toEqual(['error getaddrinfo ENOTFOUND nobody', 'close true']);
  });

  it('throws for Unix sockets and TLS', () => {
    const { graph, net } = setUp();
    const tls = graph.require('tls', here) as typeof import('node:tls');
    expect(() => net.connect('/tmp/redis.sock')).toThrow('does not simulate unix sockets');
    expect(() => tls.connect(6379)).toThrow('does not simulate TLS');
  });
});

describe('DNS and files in a simulated process', () => {
  it.each(['dns', 'dns/promises'])('resolves a lookup through %s asynchronously', async (name) => {
    const { graph, world } = setUp();
    const dns = graph.require(name, here) as typeof import('node:dns') & typeof import('node:dns/promises');
    const seen: unknown[] = [];
    if (name === 'dns') dns.lookup('redis', (error, address, family) => seen.push(error, address, family));
    else void dns.lookup('redis', {}).then((found) => seen.push(null, ...Object.values(found)));
    expect(seen).toEqual([]);
    await world.settle();
    expect(seen).toEqual([null, '10.0.0.7', 4]);
  });

  it("can read a package's package.json, but not arbitrary files", async () => {
    const { graph, world } = setUp();
    const { promises, readFileSync } = graph.require('fs', here) as typeof import('node:fs');
    const seen: unknown[] = [];
    const path = createRequire(here).resolve('ioredis/package.json');
    void promises.readFile(path, 'utf8').then((text) => seen.push(JSON.parse(text).name));
    await world.settle();
    expect(seen).toEqual(['ioredis']);
    expect(() => readFileSync('/etc/passwd')).toThrow(
      "ENOENT: no such file or directory, open '/etc/passwd'",
    );
  });
});
