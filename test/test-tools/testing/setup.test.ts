/** Tests the server that the setup files start for a test file. The tests call the hooks in place of a test runner. */
import { Redis } from 'ioredis';
import { expect, it, vi } from 'vitest';
import { Servers } from '../../../src/test-tools/testing/servers.ts';
import { getTestEngine, setUpTestServer } from '../../../src/test-tools/testing/setup.ts';
import { handlesLeftBy } from '../../support/open-handles.ts';
import { restoreFetchAfterFile } from '../../support/restore-fetch.ts';

restoreFetchAfterFile();

interface Runner {
  readonly before: (() => void)[];
  readonly after: (() => void)[];
}

async function start(): Promise<{ servers: Servers; runner: Runner; environment: Record<string, string> }> {
  const servers = new Servers();
  const runner: Runner = { before: [], after: [] };
  const environment: Record<string, string> = {};
  const hooks = {
    beforeEach: (hook: () => void) => void runner.before.push(hook),
    afterEach: (hook: () => void) => void runner.after.push(hook),
  };
  await setUpTestServer(servers, hooks, environment);
  return { servers, runner, environment };
}

it('serves the same data through REDIS_URL and through servers.at() for that address', async () => {
  const { servers, environment } = await start();
  const redis = new Redis(environment.REDIS_URL as string);
  await redis.set('key', 'value');
  expect(getTestEngine(servers).call('GET', 'key')).toBe('value');
  expect(servers.at(environment.REDIS_URL)).toBe(getTestEngine(servers));
  redis.disconnect();
  await getTestEngine(servers).close();
});

it('emulates the server version set in TIDELOCK_COMPAT', () => {
  vi.stubEnv('TIDELOCK_COMPAT', 'valkey-8.1');
  expect(new Servers().at('one').call('HELLO')).toMatchObject({ server: 'valkey', version: '8.1.1' });
  vi.stubEnv('TIDELOCK_COMPAT', 'valkey');
  expect(() => new Servers().at('two')).toThrow('compat must be one of');
  vi.unstubAllEnvs();
  expect(new Servers().at('three').call('HELLO')).toMatchObject({ server: 'redis' });
});

it('rejects scripts that the hosted Redis service named in TIDELOCK_LIKE would reject', () => {
  vi.stubEnv('TIDELOCK_LIKE', 'elasticache-serverless');
  expect(() => new Servers().at('one').eval('return 1')).toThrow('without any input keys');
  vi.stubEnv('TIDELOCK_LIKE', 'dragonfy');
  expect(() => new Servers().at('two')).toThrow('did you mean dragonfly?');
  vi.unstubAllEnvs();
});

it("the test setup rolls back each test's writes, and keeps the data that was written before the test", async () => {
  const { servers, runner } = await start();
  const engine = getTestEngine(servers);
  engine.call('SET', 'seed', 1);
  for (const hook of runner.before) hook();
  engine.call('INCR', 'seed');
  engine.call('SET', 'other', 1);
  for (const hook of runner.after) hook();
  expect(engine.call('MGET', 'seed', 'other')).toEqual(['1', null]);
  await engine.close();
});

it("an embedded server's clock follows the test's fake timers, so advancing them expires keys", () => {
  const engine = new Servers().at();
  vi.useFakeTimers();
  try {
    engine.call('SET', 'session', 'alice', 'EX', 10);
    vi.advanceTimersByTime(10_001);
    expect(engine.call('GET', 'session')).toBeNull();
    const [first, second] = [engine.call('TIME'), engine.call('TIME')] as unknown as [string[], string[]];
    expect(Number(second[1])).toBe(Number(first[1]) + 1);
  } finally {
    vi.useRealTimers();
  }
});

it('the test setup closes its port and timers when the tests finish', async () => {
  const left = await handlesLeftBy(async () => {
    const { servers, environment } = await start();
    const engine = getTestEngine(servers);
    engine.call('SET', 'session', 'alice', 'PX', 1);
    await servers.release();
    const late = new Redis(environment.REDIS_URL as string, { retryStrategy: () => null });
    late.on('error', () => {});
    await expect(late.ping()).rejects.toThrow();
    expect(engine.core.world.setTimer(() => {}, 0)).toEqual({ cancel: expect.any(Function) });
  });
  expect(left).toEqual([]);
});

it("the test setup keeps its port open while a test's client is still connected", async () => {
  const { servers, environment } = await start();
  const redis = new Redis(environment.REDIS_URL as string);
  await redis.ping();
  await servers.release();
  expect(await redis.set('key', 'value')).toBe('OK');
  redis.disconnect();
  await getTestEngine(servers).close();
});
