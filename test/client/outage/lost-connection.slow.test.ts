/** Every kind of waiter resumes if its connections are dropped, at whichever request that happens. */
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { expect, it, type TestContext } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import DropIn from '../../../src/node-redlock.ts';
import { type LockClient, type LockOptions, Redlock } from '../../../src/redlock.ts';
import { sampleCases } from '../../support/effort.ts';
import { until } from '../../support/until.ts';
import { CLIENT_ROWS, type ClientRow } from '../client-version.ts';

/** A wait loads its scripts, asks, subscribes and asks again within this many requests. The later ones are its polls. */
const REQUESTS = 12;
const MOMENTS = [...Array.from({ length: REQUESTS }, (_, index) => index + 1), -1, -2];
/** The soak runs over a hundred waits at once in this process. */
const TIMEOUT_MS = 180_000;
const HELD = { ttlMs: 600_000 };
/**
 * So many waits can block the event loop for five seconds. In node-redis 6.0, unsent commands then time out and corrupt
 * the client's queue, after which it sends nothing. This is the workaround from docs/reference/lock-deployments.md.
 */
const NO_TIMEOUT = { commandOptions: { timeout: 0 } };
const REQUEST_PATTERN = /\r\n(evalsha|eval|subscribe)\r\n/i;

interface Wait {
  readonly title: string;
  /** Takes the lock for which the caller waits. */
  block(engine: Engine): Promise<{ release(): Promise<unknown> }>;
  wait(client: LockClient, onFinished: TestContext['onTestFinished']): Promise<unknown>;
}

function waitOf(title: string, held: LockOptions, call: (locks: Redlock) => Promise<unknown>): Wait {
  return {
    title,
    block: (engine) => new Redlock([engine]).acquire('a', { ...HELD, ...held }),
    wait: (client, onFinished) => {
      // A request whose reply is lost can leave a lock behind, which must expire soon.
      const locks = new Redlock([client], { waitMs: Number.POSITIVE_INFINITY, ttlMs: 3_000 });
      onFinished(() => locks.close({ timeoutMs: 0 }));
      return call(locks);
    },
  };
}

const WAITS: readonly Wait[] = [
  waitOf('a mutex', {}, (locks) => locks.acquire('a')),
  waitOf('a fair lock', {}, (locks) => locks.acquire('a', { fair: true })),
  waitOf('two names', {}, (locks) => locks.acquire(['a', 'b'])),
  waitOf('a write lock', { shared: true }, (locks) => locks.acquire('a')),
  waitOf('a read lock', {}, (locks) => Promise.all([0, 1].map(() => locks.acquire('a', { shared: true })))),
  waitOf('a permit', { permits: 1 }, (locks) =>
    Promise.all([0, 1].map(() => locks.using('a', { permits: 1 }, () => {}))),
  ),
  waitOf('an election', {}, (locks) => new Promise((won) => locks.elect('a', () => new Promise(won)))),
  {
    title: 'a lock of the drop-in',
    block: (engine) => new DropIn([engine]).acquire(['a'], HELD.ttlMs),
    wait: (client) => new DropIn([client], { retryCount: 1_000 }).acquire(['a'], 3_000),
  },
];

/** Passes requests on, but drops all connections instead of the request whose number is `state.dropsAt`. */
async function startProxy(port: number) {
  const sockets = new Set<Socket>();
  const state = { requests: 0, dropsAt: 0 };
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ port, host: '127.0.0.1', noDelay: true });
    sockets.add(near).add(far);
    far.on('error', () => {}).pipe(near);
    near.on('error', () => {}).on('close', () => far.destroy());
    near.on('data', (bytes) => {
      if (!REQUEST_PATTERN.test(String(bytes)) || ++state.requests !== state.dropsAt) far.write(bytes);
      else for (const socket of sockets) socket.destroy();
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { port: (server.address() as AddressInfo).port, state, close: () => void server.close() };
}

/** @param dropsAt the number of a request during the wait, or if negative, of one after the release */
async function waitThroughDrop(row: ClientRow, { block, wait }: Wait, dropsAt: number, context: TestContext) {
  const engine = new Engine();
  const proxy = await startProxy((await engine.listen()).port as number);
  let step = 'connecting';
  // A timeout alone doesn't say which of the concurrent waits hangs, or where.
  context.signal.addEventListener('abort', () => {
    if (step === 'done') return;
    const [keys, clients] = [engine.call('KEYS', '*'), engine.call('CLIENT', 'LIST')];
    console.error('Unfinished wait:', { dropsAt, step, proxy: proxy.state, keys, clients });
  });
  const { client, end } = await row.open(
    proxy.port,
    row.title.endsWith('node-redis 6.0.0') ? NO_TIMEOUT : {},
  );
  (client as { on?(event: string, listener: () => void): unknown }).on?.('error', () => {});
  context.onTestFinished(async () => {
    await end();
    proxy.close();
    await engine.close();
  });
  step = 'blocking the lock';
  const held = await block(engine);
  proxy.state.dropsAt = dropsAt;
  const waiting = wait(client, context.onTestFinished).then(
    () => 'granted',
    (error: Error) => `after a drop at request ${dropsAt}: ${error.message}`,
  );
  step = 'waiting before the release';
  let outcome: string | undefined;
  void waiting.then((result) => (outcome = result));
  await until(
    'the moment to release',
    () => outcome !== undefined || proxy.state.requests >= (dropsAt > 0 ? dropsAt : REQUESTS),
    TIMEOUT_MS,
  );
  expect(outcome).toBeUndefined();
  if (dropsAt < 0) proxy.state.dropsAt = proxy.state.requests - dropsAt;
  step = 'releasing';
  await held.release();
  step = 'waiting after the release';
  expect(await waiting).toBe('granted');
  step = 'done';
}

const TITLES = [
  'a pool of the newest node-redis 5',
  'a pool of node-redis 6.0.0',
  'node-redis 6.0.0',
  'ioredis 6.0.0',
];
const [POOL_CASES = [], ...OTHER_CASES] = TITLES.map((title) =>
  WAITS.map((wait) => ({ row: CLIENT_ROWS.find((row) => row.title === title)!, wait })),
);

it.concurrent.for([...sampleCases(POOL_CASES, 2), ...sampleCases(OTHER_CASES.flat(), 1)])(
  'on $row.title, a caller that waits for $wait.title gets it',
  { timeout: TIMEOUT_MS },
  async ({ row, wait }, context) => {
    await Promise.all(MOMENTS.map((dropsAt) => waitThroughDrop(row, wait, dropsAt, context)));
  },
);
