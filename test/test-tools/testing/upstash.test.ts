/** The Upstash SDK under the test setup files and `tidelock/register`. A stand-in records what would leave the process. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from '@upstash/redis';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { usesUpstash } from '../../../src/embedded/upstash/environment.ts';
import { Servers } from '../../../src/test-tools/testing/servers.ts';
import { getTestEngine, setUpTestServer } from '../../../src/test-tools/testing/setup.ts';
import { registerUpstash } from '../../../src/test-tools/testing/upstash.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { until } from '../../support/until.ts';

const realFetch = fetch;
let servers: Servers;
let escaped: string[];
beforeEach(() => {
  servers = new Servers();
  escaped = [];
  vi.stubGlobal('fetch', async (url: string) => {
    escaped.push(url);
    return Response.json({ result: null });
  });
});
afterEach(() => void vi.unstubAllGlobals());

const connect = (url = '', token = 'token'): Redis =>
  new Redis({ url, token, retry: { retries: 0 }, enableAutoPipelining: false });

it('registerUpstash sets missing Upstash environment variables to point to the default server', async () => {
  const environment: Record<string, string> = {};
  registerUpstash(servers.router, environment);
  await connect(environment.UPSTASH_REDIS_REST_URL, environment.UPSTASH_REDIS_REST_TOKEN).set('key', 'value');
  expect(servers.at().call('GET', 'key')).toBe('value');
  expect(environment.KV_REST_API_URL).toBe(environment.UPSTASH_REDIS_REST_URL);
});

it("registerUpstash routes each Upstash Redis host to its own engine, and doesn't intercept other fetch requests", async () => {
  servers.configure({ passthrough: ['allowed.upstash.io'] });
  registerUpstash(servers.router, { KV_REST_API_URL: 'https://kv.example.com' });
  await connect('https://one.upstash.io').incr('n');
  await connect('https://proxy.example.com').incr('n');
  await fetch('https://kv.example.com/incr/n');
  await fetch(new Request('https://two.upstash.io/incr/n'));
  for (const host of ['one.upstash.io', 'proxy.example.com', 'kv.example.com', 'two.upstash.io'])
    expect(servers.at(host).call('GET', 'n'), host).toBe('1');
  const others = ['example.com', 'qstash.upstash.io', 'a-us1-vector.upstash.io', 'allowed.upstash.io'].map(
    (host) => `https://${host}/`,
  );
  for (const url of others) await fetch(url);
  expect(escaped).toEqual(others);
});

it('the test setup redirects real Upstash URLs to the embedded server, and serves its REST API on a local port', async () => {
  onTestFinished(() => getTestEngine(servers).close());
  const environment: Record<string, string> = { UPSTASH_REDIS_REST_URL: 'https://real.upstash.io' };
  await setUpTestServer(servers, { beforeEach: () => {}, afterEach: () => {} }, environment);
  const { UPSTASH_REDIS_REST_URL: url, UPSTASH_REDIS_REST_TOKEN: token } = environment;
  expect(await connect(url, token).incr('n')).toBe(1);
  expect(await connect('https://real.upstash.io').incr('n')).toBe(2);
  expect(await (await realFetch(`${url}/incr/n?_token=${token}`)).json()).toEqual({ result: 3 });
  await connect('http://localhost:8079').get('n');
  expect(escaped).toEqual(['http://localhost:8079']);
});

it('an Upstash subscriber receives messages until it unsubscribes, and requests fail while the server is stopped', async () => {
  registerUpstash(servers.router, {});
  const redis = connect('https://one.upstash.io');
  const messages: unknown[] = [];
  const subscriber = redis.subscribe('chat');
  subscriber.on('message', ({ message }) => messages.push(message));
  await until('the subscription', async () => (await redis.publish('chat', 'hello')) === 1);
  await until('the message', () => messages.length > 0);
  await subscriber.unsubscribe();
  expect([messages, await redis.publish('chat', 'again')]).toEqual([['hello'], 0]);
  await servers.stop('one.upstash.io');
  await expect(redis.get('n')).rejects.toThrow('fetch failed');
});

it('detects that a project uses Upstash only if it has the SDK or the environment variables', () => {
  const project = createTemporaryDirectory();
  expect([usesUpstash({}, project), usesUpstash({ KV_REST_API_URL: 'x' }, project)]).toEqual([false, true]);
  mkdirSync(join(project, 'node_modules/@vercel/kv'), { recursive: true });
  expect(usesUpstash({}, join(project, 'packages/app'))).toBe(true);
});
