/** When the locks move to a duplicate, on connections whose replies the test controls. */
import { EventEmitter } from 'node:events';
import { expect, it, vi } from 'vitest';
import { ManualWorld } from '../../../src/base/world.ts';
import { ConnectionWatch } from '../../../src/client/connection-watch.ts';
import type { Attempt } from '../../../src/client/duplicate.ts';
import type { Instance } from '../../../src/client/instance.ts';
import { followMaster } from '../../../src/client/master/follow-master.ts';

const SCRIPT = { name: 'lock', source: '', sha1: '' };
const { signal } = new AbortController();
const info = (id: string, more = 'role:master\r\nblocked_clients:0') => `run_id:${id}\r\n${more}\r\n`;
const BLOCKED = 'role:master\r\nblocked_clients:1';
const listClient = (qbuf: number, command = 'blpop') => `id=1 flags=b db=0 qbuf=${qbuf} cmd=${command}`;

interface Scene {
  /** The duplicate's reply to INFO. Without one, it is silent too. */
  readonly reply?: string;
  /** A function receives the number of requests on the client's own connection. */
  readonly clientList?: string | ((requestCount: number) => string);
  readonly isCluster?: boolean;
  readonly redlockCount?: number;
  readonly isWrapped?: boolean;
}

function setUp({ reply, clientList = '', isCluster = false, redlockCount = 1, isWrapped = false }: Scene) {
  const [world, watch, original] = [new ManualWorld(), new ConnectionWatch(), new EventEmitter()];
  const requests: PromiseWithResolvers<unknown>[] = [];
  const attempts: Attempt[] = [];
  const isClosed = vi.fn(() => false);
  const own: Instance = {
    ...{ name: 'own', isCluster, isClosed },
    evaluate: ({ source }, keys, args) =>
      source === 'return {ARGV[1], KEYS}'
        ? [args[0], keys]
        : requests[requests.push(Promise.withResolvers()) - 1]?.promise,
    lastSeenRestartRecords: new Map([['record', { id: 'old', since: '', nodeTerm: '' }]]),
  };
  const duplicate: Instance = {
    name: 'duplicate',
    locate: () => ({ address: 'new:6379', isTls: false, database: 0, keyPrefix: undefined }),
    withdrawRequests: vi.fn(),
    evaluate: async (script) => (script === SCRIPT ? 'from the duplicate' : (reply ?? new Promise(() => {}))),
  };
  const duplicateWatch = new ConnectionWatch();
  const listClients = async () => (typeof clientList === 'string' ? clientList : clientList(requests.length));
  const open = async (attempt: Attempt) => {
    attempts.push(attempt);
    return { original, watch: duplicateWatch, adapt: () => duplicate, send: listClients };
  };
  const onAnnouncement = vi.fn<(listener: () => void) => void>();
  const instances = Array.from({ length: redlockCount }, () =>
    followMaster(own, watch, { isWrapped, open, onAnnouncement }, world),
  );
  const onReconnect = vi.fn();
  watch.reconnectListeners.add(onReconnect);
  /** Sends a request from each Redlock, reports it as late, and resolves to the first one's outcome. */
  const send = (key = 'record') =>
    instances.map((instance) => {
      const outcome = Promise.resolve(instance.evaluate(SCRIPT, [key], [], signal)).catch(String);
      instance.suspectConnection?.();
      return outcome;
    })[0];
  const pass = async (ms: number, eachStep = () => {}) => {
    for (let passedMs = 0; passedMs < ms; passedMs += 250) {
      eachStep();
      world.advance(250);
      await new Promise(setImmediate);
    }
  };
  const announce = () => onAnnouncement.mock.calls[0]?.[0]();
  return {
    ...{ world, original, requests, attempts, isClosed, instances, onReconnect },
    ...{ duplicate, duplicateWatch, send, pass, announce },
  };
}

it.each<[string, boolean, Scene]>([
  ['another master answers', true, { reply: info('new', BLOCKED), clientList: listClient(9) }],
  ['the same master answers', true, { reply: info('old') }],
  ['a worker waits in BLPOP', true, { reply: info('old', BLOCKED), clientList: listClient(0) }],
  ['it may be stuck in BLPOP', false, { reply: info('old', BLOCKED), clientList: listClient(9) }],
  ["a module's command blocks", false, { reply: info('old', BLOCKED), clientList: listClient(9, 'ai.run') }],
  ['CLIENT LIST has another format', false, { reply: info('old', BLOCKED), clientList: 'id=1 addr=a:1' }],
  ['a replica answers', false, { reply: info('new', 'role:slave') }],
  ["the server can't be identified", false, { reply: '' }],
  ['the server is blocked', false, {}],
])('a connection is silent, and %s: the locks move (%s)', async (_, moves, scene) => {
  const { send, pass, onReconnect } = setUp(scene);
  void send();
  await pass(3_000);
  expect(onReconnect).toHaveBeenCalledTimes(Number(moves));
});

it('a move rejects the unanswered requests, and drops their late replies', async () => {
  const { send, pass, requests, onReconnect } = setUp({ reply: info('new') });
  const outcome = send();
  onReconnect.mockImplementation(() => requests[0]?.resolve('granted by the old master'));
  await pass(3_000);
  expect([await outcome, await send()]).toEqual([
    expect.stringContaining('have moved'),
    'from the duplicate',
  ]);
});

it("the client's own timeouts don't count as replies", async () => {
  const { send, pass, requests, onReconnect } = setUp({ reply: info('new') });
  await pass(3_000, () => {
    void send();
    requests.at(-1)?.reject(new Error('Command timed out'));
  });
  expect(onReconnect).toHaveBeenCalledOnce();
});

it.each([false, true])(
  'replies for another key hide silence, unless on a cluster (%s)',
  async (isCluster) => {
    const { send, pass, requests, attempts } = setUp({ reply: info('new'), isCluster });
    void send();
    await pass(3_000, () => {
      void send('other');
      requests.at(-1)?.resolve('OK');
    });
    expect(attempts).toHaveLength(Number(isCluster));
  },
);

it("a burst that a cluster is working through isn't silence", async () => {
  const { send, pass, requests, attempts } = setUp({ reply: info('old'), isCluster: true });
  for (let slot = 0; slot < 40; slot++) void send(`record ${slot}`);
  await pass(10_000, () => requests.shift()?.resolve('OK'));
  expect(attempts).toEqual([]);
});

it('a blocked event loop opens no connection, and leaves no timer', async () => {
  const { send, pass, requests, attempts, world } = setUp({ reply: info('old') });
  const setTimer = vi.spyOn(world, 'setTimer').mockReturnValue({ cancel() {} });
  void send();
  world.advance(60_000);
  setTimer.mock.calls[0]?.[0]();
  requests[0]?.resolve('OK');
  await pass(250);
  setTimer.mock.calls[1]?.[0]();
  expect([attempts.length, setTimer.mock.calls.length]).toEqual([0, 2]);
});

it('a hundred Redlock objects on a blocked server open one connection in 3 s, and close them all', async () => {
  const { send, pass, requests, attempts, onReconnect } = setUp({ redlockCount: 100 });
  void send();
  await pass(30_000);
  expect(attempts).toHaveLength(10);
  for (const { resolve } of requests) resolve('OK');
  await pass(15_000);
  expect(attempts.map((attempt) => attempt.signal.aborted)).toEqual(Array(10).fill(true));
  expect(onReconnect).not.toHaveBeenCalled();
});

it.each(['reconnects', 'is closed without an event'])(
  'the duplicate closes when the client %s',
  async (event) => {
    const { send, pass, attempts, original, isClosed, onReconnect } = setUp({ reply: info('new') });
    void send();
    await pass(3_000);
    if (event === 'reconnects') original.emit('reconnecting');
    else isClosed.mockReturnValue(true);
    await pass(1_000);
    expect(attempts[0]?.signal.aborted).toBe(true);
    expect(onReconnect).toHaveBeenCalledTimes(event === 'reconnects' ? 2 : 1);
  },
);

// Redis 8.8 and Valkey 9 parse a whole pipeline at once, so only later requests remain in the query buffer.
it('the locks stay on a connection whose requests arrived together with its BLPOP', async () => {
  const { send, pass, onReconnect } = setUp({
    reply: info('old', BLOCKED),
    clientList: (requestCount) => listClient(requestCount - 1),
  });
  void send();
  await pass(3_000);
  expect(onReconnect).not.toHaveBeenCalled();
});

it('every Redlock on a wrapped client follows an announcement', async () => {
  const { instances, pass, announce } = setUp({ redlockCount: 2, isWrapped: true });
  const sendAll = () => instances.map((instance) => instance.evaluate(SCRIPT, ['record'], [], signal));
  announce();
  await pass(250);
  void Promise.allSettled(sendAll());
  await pass(250);
  expect(await Promise.race([Promise.all(sendAll()), pass(250)])).toEqual(
    Array(2).fill('from the duplicate'),
  );
});

it('after READONLY, a duplicate that gives up reconnecting is replaced, also without INFO', async () => {
  const { instances, pass, attempts, duplicateWatch } = setUp({ reply: '' });
  for (let count = 0; count < 2; count++) {
    instances[0]?.leaveReplica?.(0);
    await pass(250);
    duplicateWatch.endListeners.callAll();
  }
  expect(attempts.map((attempt) => attempt.signal.aborted)).toEqual([true, true]);
});

it("closing the locks withdraws their requests from the duplicate's queue", async () => {
  const { instances, send, pass, duplicate, world } = setUp({ reply: info('new') });
  void send();
  await pass(3_000);
  await send();
  await instances[0]?.withdrawRequests?.(new Error('closed'), world);
  expect(duplicate.withdrawRequests).toHaveBeenCalledOnce();
});
