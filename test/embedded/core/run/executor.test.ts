import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';

/** Records effect groups, with each effect formatted as its database and arguments. */
function recordEffects(engine: Engine): string[][] {
  const groups: string[][] = [];
  engine.on('effect', (group) => groups.push(group.map(({ db, argv }) => `${db} ${argv.join(' ')}`)));
  return groups;
}

describe('command execution', () => {
  it('propagates the writes of each command or transaction as one group', () => {
    const engine = new Engine();
    const groups = recordEffects(engine);
    const client = new EngineConnection(engine);
    client.call(['SET', 'a', '1']);
    for (const request of ['MULTI', 'INCR a', 'SELECT 2', 'SET b 1', 'EXEC']) client.call(request.split(' '));
    expect(groups).toEqual([['0 SET a 1'], ['0 INCR a', '2 SET b 1']]);
  });

  it('propagates nothing for reads, failures and writes that change nothing', () => {
    const engine = new Engine();
    engine.call('SET', 'a', 'x');
    const groups = recordEffects(engine);
    const client = new EngineConnection(engine);
    for (const request of ['GET a', 'INCR a', 'DEL b', 'SADD', 'MULTI', 'GET a', 'EXEC'])
      client.call(request.split(' '));
    expect(groups).toEqual([]);
  });

  it('EXEC continues after a command fails, and does not roll back', () => {
    const engine = new Engine();
    const client = new EngineConnection(engine);
    for (const request of ['MULTI', 'SET a x', 'INCR a', 'SET b 1']) client.call(request.split(' '));
    expect(client.call(['EXEC'])).toBe(
      '*3\r\n+OK\r\n-ERR value is not an integer or out of range\r\n+OK\r\n',
    );
    expect(engine.call('GET', 'b')).toBe('1');
  });

  it('treats a key as expired only after its last millisecond', () => {
    const engine = new Engine({ clock: 'manual' });
    const client = new EngineConnection(engine);
    client.call(['SET', 'a', '1', 'PX', '10']);
    engine.clock.advance(10);
    expect(client.call(['EXISTS', 'a'])).toBe(':1\r\n');
    engine.clock.advance(1);
    expect(client.call(['EXISTS', 'a'])).toBe(':0\r\n');
  });

  it('propagates DEL for an expired key before the command that accessed it', () => {
    const engine = new Engine({ clock: 'manual' });
    engine.call('DEBUG', 'SET-ACTIVE-EXPIRE', 0);
    engine.call('SET', 'a', '1', 'PX', 10);
    const groups = recordEffects(engine);
    engine.clock.advance(11);
    engine.call('APPEND', 'a', 'x');
    expect(groups).toEqual([['0 DEL a', '0 APPEND a x']]);
  });

  it("lets an on('effect') listener call the engine after the command has finished", () => {
    const engine = new Engine();
    engine.on('effect', ([first]) => {
      if (first?.argv[1] === 'a') engine.call('SET', 'seen', 'yes');
    });
    engine.call('SET', 'a', '1');
    expect(engine.call('GET', 'seen')).toBe('yes');
  });
});

describe('active expiry', () => {
  it('deletes expired keys that are never accessed', () => {
    const engine = new Engine({ clock: 'manual' });
    engine.call('SET', 'a', '1', 'PX', 50);
    engine.call('SET', 'b', '1', 'PX', 5_000);
    const groups = recordEffects(engine);
    engine.clock.advance(300);
    expect([groups, engine.core.keyspace.databases[0]?.size]).toEqual([[['0 DEL a']], 1]);
    engine.clock.advance(10_000);
    expect(engine.core.keyspace.databases[0]?.size).toBe(0);
  });

  it('is disabled by DEBUG SET-ACTIVE-EXPIRE 0', () => {
    const engine = new Engine({ clock: 'manual' });
    engine.call('DEBUG', 'SET-ACTIVE-EXPIRE', 0);
    engine.call('SET', 'a', '1', 'PX', 50);
    engine.clock.advance(10_000);
    expect(engine.core.keyspace.databases[0]?.size).toBe(1);
    expect(engine.call('EXISTS', 'a')).toBe(0);
  });
});

describe('WATCH', () => {
  const watched = (touch: (engine: Engine, other: EngineConnection) => void): string => {
    const engine = new Engine({ clock: 'manual' });
    const client = new EngineConnection(engine);
    client.call(['SET', 'a', '1', 'PX', '1000']);
    client.call(['WATCH', 'a', 'missing']);
    touch(engine, new EngineConnection(engine));
    client.call(['MULTI']);
    client.call(['PING']);
    return client.call(['EXEC']);
  };
  const BROKEN = '*-1\r\n';
  const KEPT = '*1\r\n+PONG\r\n';

  it.each<[string, string, (engine: Engine, other: EngineConnection) => void]>([
    ['nothing happened', KEPT, () => {}],
    ['the key was written', BROKEN, (_e, other) => other.call(['APPEND', 'a', 'x'])],
    ['the key was read', KEPT, (_e, other) => other.call(['GET', 'a'])],
    ['a missing watched key was created', BROKEN, (_e, other) => other.call(['SET', 'missing', '1'])],
    ['the key was deleted', BROKEN, (_e, other) => other.call(['DEL', 'a'])],
    ['the key expired', BROKEN, (engine) => engine.clock.advance(2000)],
    ['everything was flushed', BROKEN, (_e, other) => other.call(['FLUSHALL'])],
    [
      'another database was flushed',
      KEPT,
      (_e, other) => [other.call(['SELECT', '1']), other.call(['FLUSHDB'])],
    ],
    ['the databases were swapped', BROKEN, (_e, other) => other.call(['SWAPDB', '0', '1'])],
    ['a snapshot was restored', BROKEN, (engine) => engine.restore(engine.snapshot())],
    ['the TTL changed', BROKEN, (_e, other) => other.call(['PEXPIRE', 'a', '5000'])],
  ])('when %s, EXEC replies %j', (_title, answer, touch) => {
    expect(watched(touch)).toBe(answer);
  });
});

describe('CLIENT PAUSE', () => {
  /** Paused requests run in the next turn of the event loop. */
  const nextTurn = () => new Promise((resolve) => setImmediate(resolve));

  it('delays all commands until the pause ends', async () => {
    const engine = new Engine({ clock: 'manual' });
    const [pauser, other] = [new EngineConnection(engine), new EngineConnection(engine)];
    pauser.call(['CLIENT', 'PAUSE', '100']);
    expect(other.call(['SET', 'a', '1'])).toBe('');
    engine.clock.advance(99);
    expect(other.received).toEqual([]);
    engine.clock.advance(2);
    await nextTurn();
    expect(other.received).toEqual(['+OK\r\n']);
  });

  it('WRITE mode delays writes but allows reads', async () => {
    const engine = new Engine({ clock: 'manual' });
    const client = new EngineConnection(engine);
    client.call(['CLIENT', 'PAUSE', '100', 'WRITE']);
    expect(client.call(['GET', 'a'])).toBe('$-1\r\n');
    expect(client.call(['PUBLISH', 'a', 'x'])).toBe('');
    engine.call('CLIENT', 'UNPAUSE');
    await nextTurn();
    expect(client.received).toEqual([':0\r\n']);
  });
});

describe('a blocked client', () => {
  it('stays blocked if another consumer of its group got the new entry, which is delivered once', () => {
    const engine = new Engine({ compat: 'redis-8.0' });
    engine.call('XGROUP', 'CREATE', 's', 'g', '$', 'MKSTREAM');
    const clients = ['first', 'second'].map((name) => {
      const client = new EngineConnection(engine);
      client.call(`XREADGROUP GROUP g ${name} BLOCK 0 STREAMS s >`.split(' '));
      return client;
    });
    const deliveries = () => clients.map(({ received }) => received.join().match(/\d-0/g));
    engine.call('XADD', 's', '1-0', 'f', 'v');
    expect(deliveries()).toEqual([['1-0'], null]);
    engine.call('XADD', 's', '2-0', 'f', 'v');
    expect(deliveries()).toEqual([['1-0'], ['2-0']]);
  });

  it('gets its element even if CLIENT PAUSE had postponed its command', async () => {
    const engine = new Engine({ clock: 'manual' });
    const client = new EngineConnection(engine);
    engine.call('CLIENT', 'PAUSE', 100, 'WRITE');
    client.call(['BLPOP', 'list', '0']);
    engine.clock.advance(200);
    await nextTurn();
    engine.call('RPUSH', 'list', 'job');
    expect(client.received).toEqual(['*2\r\n$4\r\nlist\r\n$3\r\njob\r\n']);
  });

  it('gets the element that a slow script has pushed, and no second reply, if it timed out meanwhile', async () => {
    const engine = new Engine({ clock: 'manual' });
    const client = new EngineConnection(engine);
    client.call(['BLPOP', 'list', '1']);
    await runDuringSlowScript(engine, "redis.call('RPUSH', 'list', 'job')", () =>
      engine.clock.advance(2_000),
    );
    expect(client.received).toEqual(['*2\r\n$4\r\nlist\r\n$3\r\njob\r\n']);
  });
});

/** Runs `during` after a script has become slow, and before it runs the code `end`. */
async function runDuringSlowScript(engine: Engine, end: string, during: () => void): Promise<string> {
  const { busyScripts } = engine.core.executor;
  engine.call('CONFIG', 'SET', 'busy-reply-threshold', 1);
  const loop = "local start = redis.call('TIME')[1] while redis.call('TIME')[1] == start do end";
  const reply = new EngineConnection(engine).callAndAwaitReply(['EVAL', `${loop} ${end}`, '0']);
  expect(busyScripts.isActive).toBe(true);
  during();
  return reply;
}

it("a request during a slow script doesn't evict the keys that the script may still use", async () => {
  const engine = new Engine({
    clock: 'manual',
    config: { 'maxmemory-policy': 'allkeys-lru', maxmemory: '1gb' },
  });
  engine.call('SET', 'k', 'v');
  const reply = await runDuringSlowScript(engine, "return redis.call('GET', 'k')", () => {
    engine.core.config.maxmemory = 1;
    expect(engine.core.limits.eviction?.isOverLimit()).toBe(true);
    new EngineConnection(engine).call(['MULTI']);
    engine.clock.advance(2_000);
  });
  expect(reply).toBe('$1\r\nv\r\n');
});

it("a listener can't run a command in the middle of another one", () => {
  const engine = new Engine();
  const errors: string[] = [];
  engine.on('log', () => {
    try {
      engine.call('DEL', 'k');
    } catch (error) {
      errors.push(String(error));
    }
  });
  const script =
    "redis.call('SET', 'k', 'v') redis.log(redis.LOG_WARNING, 'now') return redis.call('GET', 'k')";
  expect(engine.eval(script)).toBe('v');
  expect(errors).toEqual([expect.stringContaining('while it is running')]);
});
