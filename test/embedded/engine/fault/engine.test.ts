/** Tests what faults do to an engine's files, ports, listeners and old masters. table.slow.test.ts covers its clients. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Engine, manualClock, type OpenOptions } from '../../../../src/index.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

function closeAfterTest(engine: Engine): Engine {
  onTestFinished(() => engine.close());
  return engine;
}

function disconnectAfterTest(redis: Redis): Redis {
  onTestFinished(() => redis.disconnect());
  return redis.on('error', () => {});
}

const infoField = (engine: Engine, name: string) =>
  new RegExp(`${name}:(\\S+)`).exec(String(engine.call('INFO')))?.[1];

describe('a restart', () => {
  it('counts the uptime from the whole second in which it started, as Redis does', async () => {
    const engine = new Engine({ clock: 'manual' });
    engine.clock.advance(1_900);
    await engine.restart();
    engine.clock.advance(100);
    expect(infoField(engine, 'uptime_in_seconds')).toBe('1');
  });

  it('resets the uptime, and keeps TTLs, functions and the database of engine.call', async () => {
    const time = manualClock();
    const engine = new Engine({ clock: time });
    engine.call('SELECT', 1);
    engine.call('SET', 'session', 'x', 'EX', 100);
    engine.call(
      'FUNCTION',
      'LOAD',
      "#!lua name=lib\nredis.register_function('one', function() return 1 end)",
    );
    await engine.kill();
    expect(engine.isRunning).toBe(false);
    time.advance(30_000);
    await engine.restart();
    expect(engine.isRunning).toBe(true);
    expect(infoField(engine, 'uptime_in_seconds')).toBe('0');
    expect([engine.call('TTL', 'session'), engine.call('FCALL', 'one', 0)]).toEqual([70, 1]);
  });

  it("goes back to the constructor's settings, except with settings: 'kept'", async () => {
    const engine = new Engine({ config: { maxmemory: 5_000_000 } });
    engine.call('CONFIG', 'SET', 'maxmemory', 7_000_000);
    await engine.restart({ settings: 'kept' });
    expect(engine.call('CONFIG', 'GET', 'maxmemory')).toEqual({ maxmemory: '7000000' });
    await engine.restart();
    expect(engine.call('CONFIG', 'GET', 'maxmemory')).toEqual({ maxmemory: '5000000' });
  });

  it('keeps users and passwords together with the data', async () => {
    const engine = new Engine();
    engine.call('ACL', 'SETUSER', 'app', 'on', '>secret');
    engine.call('CONFIG', 'SET', 'requirepass', 'other');
    const users = engine.call('ACL', 'LIST');
    await engine.restart();
    expect(engine.call('ACL', 'LIST')).toEqual(users);
    expect(engine.call('CONFIG', 'GET', 'requirepass')).toEqual({ requirepass: 'other' });
    await engine.restart({ memory: 'lost' });
    expect(engine.call('ACL', 'USERS')).toEqual(['default']);
  });

  it("keeps the settings without the data, with settings: 'kept'", async () => {
    const engine = new Engine();
    engine.call('ACL', 'SETUSER', 'app', 'on');
    engine.call('SET', 'key', 'value');
    await engine.restart({ memory: 'lost', settings: 'kept' });
    expect([engine.call('DBSIZE'), engine.call('ACL', 'USERS')]).toEqual([0, ['app', 'default']]);
  });

  it("forgets REPLICAOF only with settings: 'lost'", async () => {
    const [master, engine] = [closeAfterTest(new Engine()), closeAfterTest(new Engine())];
    engine.call('REPLICAOF', '127.0.0.1', (await master.listen()).port);
    await engine.restart({ memory: 'lost' });
    expect(infoField(engine, 'role')).toBe('slave');
    await engine.restart({ settings: 'lost' });
    expect(infoField(engine, 'role')).toBe('master');
  });

  it('keeps event listeners until they are removed', async () => {
    const engine = new Engine();
    const keys: unknown[] = [];
    const stop = engine.on('effect', ([effect]) => keys.push(effect?.argv[1]));
    await engine.restart();
    engine.call('SET', 'seen', 1);
    stop();
    await engine.failover();
    engine.call('SET', 'unseen', 1);
    expect(keys).toEqual(['seen']);
  });

  it('refuses to keep the writes of half a script', async () => {
    const engine = new Engine();
    const running = engine.evalAsync("redis.call('SET', 'half', 1) while true do end");
    const failure = expect(running).rejects.toThrow('the engine was killed');
    await expect(engine.restart()).rejects.toThrow('killed in the middle of a script');
    await failure;
    await engine.restart({ memory: 'lost' });
    expect(engine.call('DBSIZE')).toBe(0);
  });
});

describe('ports', () => {
  const tryToConnect = (port: number) =>
    once(
      connect(port, '127.0.0.1').on('connect', function (this: { destroy(): void }) {
        this.destroy();
      }),
      'connect',
    );

  it.each([{}, { http: true }])('are closed while the engine is killed, with %j', async (options) => {
    const engine = closeAfterTest(new Engine());
    const { port } = await engine.listen(options);
    await engine.kill();
    await expect(tryToConnect(port)).rejects.toMatchObject({ code: 'ECONNREFUSED' });
    await engine.restart();
    await tryToConnect(port);
  });

  it('serve the new process over HTTP, and report their number there', async () => {
    const engine = closeAfterTest(new Engine());
    const [{ url }, { port }] = [await engine.listen({ http: true }), await engine.listen()];
    await engine.restart({ memory: 'lost' });
    engine.call('SET', 'key', 'new');
    expect(await (await fetch(`${url}/get/key`)).json()).toEqual({ result: 'new' });
    expect(infoField(engine, 'tcp_port')).toBe(String(port));
  });

  it('follow the last of several faults that overlap, and stay closed once you have closed them', async () => {
    const engine = closeAfterTest(new Engine());
    const [open, closed] = [await engine.listen(), await engine.listen()];
    await Promise.all([engine.restart(), engine.kill(), closed.close(), engine.restart(), engine.failover()]);
    await tryToConnect(open.port);
    await expect(tryToConnect(closed.port)).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  });

  it('make the restart fail if another server has taken them', async () => {
    const engine = closeAfterTest(new Engine());
    const { port } = await engine.listen();
    await engine.kill();
    const squatter = createServer().listen(port, '127.0.0.1');
    await once(squatter, 'listening');
    await expect(engine.restart()).rejects.toMatchObject({ code: 'EADDRINUSE' });
    await once(squatter.close(), 'close');
    await engine.restart();
    await tryToConnect(port);
  });
});

describe('an engine with a data directory', () => {
  async function open(options: Omit<OpenOptions, 'dir'>): Promise<{ engine: Engine; dir: string }> {
    const dir = createTemporaryDirectory();
    return { engine: closeAfterTest(await Engine.open({ ...options, dir })), dir };
  }

  it.each([
    { appendonly: true, value: 'new' },
    { appendonly: false, value: 'saved' },
  ])('restarts from its files, with appendonly: $appendonly', async ({ appendonly, value }) => {
    const { engine } = await open({ appendonly });
    engine.call('SET', 'key', 'saved');
    engine.call('SAVE');
    engine.call('SET', 'key', 'new');
    await engine.restart();
    expect(engine.call('GET', 'key')).toBe(value);
  });

  it('releases its directory when it is killed, also in the middle of a restart', async () => {
    const { engine, dir } = await open({ appendonly: true });
    engine.call('SET', 'key', 'value');
    const restarting = engine.restart();
    await new Promise(setImmediate);
    await Promise.all([engine.kill(), restarting]);
    expect(engine.isRunning).toBe(false);
    const other = await Engine.open({ dir });
    other.call('APPEND', 'key', '!');
    await expect(engine.restart()).rejects.toMatchObject({ name: 'DirectoryInUse' });
    await other.close();
    await engine.restart();
    expect(engine.call('GET', 'key')).toBe('value!');
  });

  it("doesn't let a manual clock run on while it loads its files", async () => {
    const time = manualClock();
    const { engine } = await open({ clock: time, appendonly: true });
    const startMs = time.nowMs();
    await time.advanceUntil(engine.restart());
    expect(time.nowMs() - startMs).toBe(1);
  });

  it('replies LOADING for exactly loadingMs, while keys keep ageing', async () => {
    const time = manualClock();
    const { engine } = await open({ clock: time, appendonly: true });
    engine.call('MSET', 'key', 'value', 'session', 'x');
    engine.call('PEXPIRE', 'session', 500);
    await engine.restart({ loadingMs: 1_000 });
    expect(infoField(engine, '\nloading')).toBe('1');
    time.advance(999);
    expect(() => engine.call('GET', 'key')).toThrow('LOADING');
    time.advance(1);
    expect(engine.call('MGET', 'key', 'session')).toEqual(['value', null]);
  });

  it('refuses faults that would discard its files, and keeps running', async () => {
    const { engine } = await open({});
    await expect(engine.restart({ memory: 'lost' })).rejects.toThrow('restarts from its files');
    await expect(engine.restart({ settings: 'kept' })).rejects.toThrow("can't keep its settings");
    await expect(engine.failover()).rejects.toThrow("can't fail over");
    await expect(open({ replica: true })).rejects.toThrow("can't have a replica");
    expect(engine.call('PING')).toBe('PONG');
  });
});

describe('a failover', () => {
  it('loses exactly the writes of the last milliseconds, also from a killed master, and repeatedly', async () => {
    const time = manualClock();
    const engine = new Engine({ clock: time, replica: true });
    for (const isKilled of [false, true, false]) {
      engine.call('RPUSH', 'list', 'kept');
      time.advance(101);
      engine.call('RPUSH', 'list', 'lost');
      time.advance(99);
      if (isKilled) await engine.kill();
      await engine.failover({ loseLastMs: 100 });
    }
    expect(engine.call('LRANGE', 'list', 0, -1)).toEqual(['kept', 'kept', 'kept']);
  });

  it('keeps the data that the engine has loaded from a file', async () => {
    const dir = createTemporaryDirectory();
    const source = new Engine();
    source.call('SET', 'key', 'value');
    await source.save(join(dir, 'dump.rdb'));
    const engine = await Engine.load(join(dir, 'dump.rdb'), { replica: true });
    await engine.failover();
    expect(engine.call('GET', 'key')).toBe('value');
  });

  it('needs no replica to keep all data and settings', async () => {
    const engine = new Engine();
    engine.call('SET', 'key', 'value');
    engine.call('ACL', 'SETUSER', 'app', 'on');
    await engine.failover();
    expect([engine.call('GET', 'key'), engine.call('ACL', 'USERS')]).toEqual(['value', ['app', 'default']]);
    expect(infoField(engine, 'role')).toBe('master');
  });

  it.each(['in process', 'on a port'])(
    'lets the old master serve its clients for overlapMs, %s',
    async (way) => {
      const time = manualClock();
      const engine = closeAfterTest(new Engine({ clock: time }));
      const options = way === 'on a port' ? { port: (await engine.listen()).port } : engine.ioredis();
      const stale = disconnectAfterTest(new Redis({ ...options, retryStrategy: () => 1 }));
      await stale.ping();
      await engine.failover({ overlapMs: 5_000 });
      const fresh = disconnectAfterTest(new Redis(options));

      await time.advanceAsync(4_999);
      expect(await Promise.all([stale.incr('n'), stale.incr('n'), fresh.incr('n')])).toEqual([1, 2, 1]);
      const ready = new Promise((resolve) => stale.once('ready', resolve));
      await time.advanceAsync(1);
      await ready;
      expect(await stale.get('n')).toBe('1');
    },
  );
});

describe('a planned failover', () => {
  async function demote(options: { overlapMs?: number } = {}) {
    const time = manualClock();
    const engine = closeAfterTest(new Engine({ clock: time }));
    const redis = disconnectAfterTest(new Redis({ ...engine.ioredis(), retryStrategy: () => 1 }));
    await redis.ping();
    await engine.failover({ planned: true, ...options });
    return { time, engine, redis };
  }

  it('leaves a replica that follows the master, even across a restart', async () => {
    const { engine, redis } = await demote();
    await engine.restart();
    engine.call('SET', 'key', 'new');
    expect(await redis.get('key')).toBe('new');
    await expect(redis.del('key')).rejects.toThrow('READONLY');
  });

  it.each(['overlapMs', 'the next failover'])('rejects writes until %s', async (end) => {
    const { time, engine, redis } = await demote({ overlapMs: 5_000 });
    await time.advanceAsync(4_000);
    await expect(redis.incr('n')).rejects.toThrow('READONLY');
    await (end === 'overlapMs' ? time.advanceAsync(1_000) : engine.failover({ planned: true }));
    expect(await redis.incr('n')).toBe(1);
  });

  it.each(['kill', 'stall'] as const)('is refused after %s()', async (fault) => {
    const engine = new Engine({ replica: true });
    await engine[fault]();
    await expect(engine.failover({ planned: true })).rejects.toThrow('needs a responsive master');
  });
});

it.each<[string, (engine: Engine) => unknown]>([
  ["memory must be 'kept', 'lost' or a snapshot", (engine) => engine.restart({ memory: 'gone' as never })],
  ["restart has no option 'memroy'", (engine) => engine.restart({ memroy: 'lost' } as never)],
  ["settings must be 'kept' or 'lost'", (engine) => engine.restart({ settings: 'gone' as never })],
  ['loadingMs must be a non-negative number', (engine) => engine.restart({ loadingMs: -1 })],
  ['loseReply needs a command or a key', (engine) => engine.loseReply({})],
  ["unknown command 'INRC'", (engine) => engine.loseReply({ command: 'INRC' })],
  ['pass it to restart()', (engine) => engine.kill({ memory: 'lost' } as never)],
  ['pass { replica: true }', (engine) => engine.failover({ loseLastMs: 1 })],
  ['planned must be true or false', (engine) => engine.failover({ planned: 'yes' as never })],
  ['a planned failover loses no writes', (engine) => engine.failover({ planned: true, loseLastMs: 1 })],
  ['overlapMs must be a non-negative number', (engine) => engine.failover({ overlapMs: -1 })],
  ['latencyMs must be a non-negative number', (engine) => engine.connect({ latencyMs: Number.NaN })],
  ['engine.stall takes an object of options, not 300', (engine) => engine.stall(300 as never)],
])('an invalid fault changes nothing, and says: %s', async (message, inject) => {
  const engine = new Engine();
  const runId = infoField(engine, 'run_id');
  await expect(async () => inject(engine)).rejects.toThrow(message);
  expect(infoField(engine, 'run_id')).toBe(runId);
});

it('a killed or stalled engine can be closed, but a closed one cannot restart', async () => {
  for (const fault of ['kill', 'stall'] as const) {
    const engine = new Engine({ replica: true });
    await engine.listen();
    await engine[fault]();
    await engine.close();
    await expect(engine.restart()).rejects.toThrow('the engine is closed');
  }
});
