/** Requests that the test hasn't listed in `steps`: to a mock server in this process, to nock and MSW, and to the application. */
import { once } from 'node:events';
import http from 'node:http';
import http2 from 'node:http2';
import { createRequire } from 'node:module';
import net, { type AddressInfo } from 'node:net';
import type { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type ExploreOptions, explore, type RaceFound } from '../../../../src/race.ts';
import { messageOf } from '../../../support/race/reserve.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';

type Send = (url: string) => Promise<unknown>;

/** It arrives in several pieces, so that a handler which waits for it loses its async context. */
const LARGE_BODY = 'x'.repeat(100_000);
const require = createRequire(import.meta.url);
const twice = (call: (redis: Redis) => unknown): ExploreOptions => ({
  clients: [call, call],
  sharesMemory: false,
});
const payTwice = (pay: () => unknown) =>
  twice(async (redis) => {
    if (await redis.exists('paid')) return;
    await pay();
    await redis.set('paid', 1);
  });
const payOnce = (pay: () => unknown) =>
  twice(async (redis) => void ((await redis.setnx('paid', 1)) && (await pay())));

const withFetch: Send = async (url) => (await fetch(url, { method: 'POST', body: 'ten' })).text();
const withAxios: Send = (url) => require('axios').post(url, 'ten', { proxy: false, timeout: 5_000 });
const withHttp: Send = (url) =>
  once(http.request(url, { method: 'POST' }, (reply) => reply.resume()).end('ten'), 'close');

async function listen(server: net.Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/charges`;
}

function serve(server: net.Server & Partial<Pick<http.Server, 'closeAllConnections'>>): Promise<string> {
  onTestFinished(() => {
    server.close();
    server.closeAllConnections?.();
  });
  return listen(server);
}

const createSlowMock = () => http.createServer((_, response) => setTimeout(() => response.end(), 300));

async function expectVerdicts(pay: () => unknown, options: Partial<ExploreOptions> = {}): Promise<void> {
  expect((await explore({ ...payOnce(pay), ...options })).summary).toBe('all orders');
  const racy = { ...payTwice(pay), ...options };
  const message = await noVerdictOf(racy);
  expect(message).toMatch(/^Can't judge: .*127\.0\.0\.1.* runs twice/);
  const mayRepeat = [/`mayRepeat: \['(.*)']`/.exec(message)?.[1] ?? ''];
  expect((await explore({ ...racy, mayRepeat })).summary).toBe('all orders');
}

describe('a mock server in this process', () => {
  it.each<readonly [string, () => net.Server, Send]>([
    ['fetch', createSlowMock, withFetch],
    ['node:http', createSlowMock, withHttp],
    ['axios', createSlowMock, withAxios],
    [
      'HTTP/2',
      () => http2.createServer((_, response) => response.end()),
      async (url) => {
        const session = http2.connect(url);
        await session.request({ ':method': 'POST', ':path': '/charges' }).end().toArray();
        session.close();
      },
    ],
    [
      'a plain socket',
      () => net.createServer((socket) => socket.once('data', () => socket.end('paid'))),
      (url) =>
        net
          .connect(Number(new URL(url).port), '127.0.0.1')
          .end('pay')
          .toArray(),
    ],
  ])('shows a double charge through %s', async (_, createMock, send) => {
    const url = await serve(createMock());
    await expectVerdicts(() => send(url));
  });

  it('may get a new port in each `setup`', async () => {
    let [mock, url] = [createSlowMock(), ''];
    const stop = () => mock.close().closeAllConnections();
    onTestFinished(stop);
    const setup = async () => {
      stop();
      mock = createSlowMock();
      url = await listen(mock);
    };
    await expectVerdicts(() => withFetch(url), { setup });
  });

  it('shows a charge that a crash repeats', async () => {
    const url = await serve(createSlowMock());
    const pay = twice(async (redis) => {
      while (!(await redis.set('lock', 1, 'PX', 1_000, 'NX')))
        await new Promise((wake) => setTimeout(wake, 1_001));
      if (!(await redis.exists('paid'))) await withFetch(url).then(() => redis.set('paid', 1));
      await redis.del('lock');
    });
    expect(await noVerdictOf({ ...pay, faults: ['crash'], cacheKeys: ['lock'] })).toContain(
      'a crash can repeat POST',
    );
  });

  it('shows a race between its own requests, which the replay code repeats', async () => {
    let total = 0;
    const url = await serve(
      http.createServer(({ method, url: path = '' }, response) => {
        if (method === 'POST') total = Number(path.split('=')[1]);
        response.end(String(total));
      }),
    );
    const add = async () => withFetch(`${url}?total=${Number(await (await fetch(url)).text()) + 1}`);
    const options = { ...twice(add), setup: () => void (total = 0), finally: () => total === 2 };
    const { message, schedule }: RaceFound = await explore(options).catch((error) => error);
    expect(message).toMatch(/GET 127\.0\.0\.1:\d+\/charges → HTTP 200/);
    expect(await messageOf(explore({ ...options, schedule }))).toContain(
      'The `finally` check returned false',
    );
  });
});

describe.each([
  ['one server', false],
  ['a server for each request, as with supertest', true],
])('an application on %s', (_, isPerRequest) => {
  type Visit = (path: string, method?: string) => Promise<number>;
  type Handler = (redis: Redis, visit: Visit) => Promise<number>;

  /** @param handlers return the status of the response */
  async function prepare(handlers: Readonly<Record<string, Handler>>, call: (visit: Visit) => unknown) {
    let client: Redis;
    const app: http.RequestListener = (request, response) =>
      request
        .resume()
        .on('end', async () => response.writeHead(await handlers[request.url ?? '']!(client, visit)).end());
    const sharedUrl = await serve(http.createServer(app));
    const visit: Visit = async (path, method = 'POST') => {
      const own = isPerRequest ? http.createServer(app) : undefined;
      const request = http.request(new URL(path, own ? await listen(own) : sharedUrl), { method });
      const [response] = await once(request.end(method === 'POST' ? LARGE_BODY : ''), 'response');
      await response.toArray();
      own?.close().closeAllConnections();
      return response.statusCode;
    };
    return { ...twice(() => call(visit)), setup: (redis: Redis) => void (client = redis) };
  }

  const countUnlessBusy: Handler = async (redis) => {
    if (!(await redis.set('lock', 1, 'NX'))) return 409;
    await redis.multi().incr('n').del('lock').exec();
    return 200;
  };

  it.each<readonly [string, (visit: Visit) => unknown]>([
    ['is refused', (visit) => visit('/count')],
    ['is refused after it has logged in', (visit) => visit('/login').then(() => visit('/count'))],
    [
      'retries after an error',
      async (visit) => {
        while ((await visit('/count')) === 409) await new Promise((wake) => setTimeout(wake, 10));
      },
    ],
    [
      'checks the health unless it is refused',
      async (visit) => ((await visit('/count')) === 409 ? 409 : visit('/health', 'GET')),
    ],
  ])('passes if a caller %s', async (_, call) => {
    const handlers: Record<string, Handler> = {
      '/count': countUnlessBusy,
      '/login': (redis) => redis.get('user').then(() => 200),
      '/health': async () => 200,
    };
    const options = await prepare(handlers, call);
    expect((await explore({ ...options, refused: (status) => status === 409 })).summary).toBe('all orders');
  });

  const pay: Handler = async (redis, visit) => {
    if (!(await redis.exists('paid'))) await visit('/charge').then(() => redis.set('paid', 1));
    return 200;
  };

  it.each<readonly [string, Record<string, Handler>, (visit: Visit) => unknown]>([
    [
      'a handler sends to a mock route',
      { '/pay': pay, '/charge': async () => 200 },
      (visit) => visit('/pay'),
    ],
    [
      'a handler sends to a route that reads Redis',
      { '/pay': pay, '/charge': (redis) => redis.get('key').then(() => 200) },
      (visit) => visit('/pay'),
    ],
    [
      'the callers send to a route that marks the order',
      {
        '/paid': async (redis) => ((await redis.exists('paid')) ? 200 : 404),
        '/charge': (redis) => redis.set('paid', 1).then(() => 200),
      },
      async (visit) => void ((await visit('/paid', 'GET')) === 404 && (await visit('/charge'))),
    ],
  ])('shows a double charge that %s', async (_, handlers, call) => {
    expect(await noVerdictOf(await prepare(handlers, call))).toMatch(
      /^Can't judge: POST \S+\/charge .*runs twice/,
    );
  });
});

it('shows a double charge to a mock that reads Redis', async () => {
  let client: Redis;
  const url = await serve(http.createServer((_, response) => client.get('key').then(() => response.end())));
  await expectVerdicts(() => withFetch(url), { setup: (redis) => void (client = redis) });
});

it('needs few schedules for requests that only read', async () => {
  const url = await serve(http.createServer((_, response) => response.end()));
  const call = async (redis: Redis) => {
    await redis.incr('before');
    for (let at = 0; at < 5; at++) await (await fetch(url)).text();
    await redis.incr('after');
  };
  const { isComplete, tried } = await explore({ clients: [call, call] });
  expect(isComplete).toBe(true);
  // The seven steps of two callers have 3,432 interleavings.
  expect(tried).toBeLessThan(200);
});

describe.each<readonly [string, (url: string) => () => void]>([
  [
    'nock',
    (url) => {
      const { default: nock } = require('nock');
      if (!nock.isActive()) nock.activate();
      nock(new URL(url).origin).persist().post('/charges').reply(200);
      return () => void [nock.cleanAll(), nock.restore()];
    },
  ],
  [
    'MSW',
    (url) => {
      const msw = require('msw');
      const handler = msw.http.post(url, () => msw.delay(300).then(() => new Response()));
      const server = require('msw/node').setupServer(handler);
      server.listen({ onUnhandledFrame: 'bypass' });
      return () => server.close();
    },
  ],
])('%s', (_, mock) => {
  it('records a request once if it is passed on to a mock server', async () => {
    const url = await serve(createSlowMock());
    onTestFinished(mock(await serve(createSlowMock())));
    await expectVerdicts(() => withAxios(url));
  });

  it.each([
    ['axios', withAxios, []],
    ['fetch, in a test with faults', withFetch, ['lag']],
  ] as const)(
    'shows a double charge through %s, and keeps it from the real service',
    async (_, send, faults) => {
      let connectionCount = 0;
      const url = await serve(createSlowMock().on('connection', () => connectionCount++));
      onTestFinished(mock(url));
      await expectVerdicts(() => send(url), { faults });
      expect(connectionCount).toBe(0);
    },
  );
});
