/** The sender's handling of errors. contract.slow.test.ts tests its guarantees with every client. */
import { Redis } from 'ioredis';
import { createClient, createClientPool } from 'redis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { toInstance } from '../../../src/client/lock/to-instance.ts';
import { Engine } from '../../../src/index.ts';
import { defineScript } from '../../../src/scripts.ts';

const define = (source: string) => defineScript({ name: 'a.lua', source, keys: 1 });
const append = define("return redis.call('APPEND', KEYS[1], 'x')");

describe.each(['ioredis', 'node-redis'])('with %s', (library) => {
  async function open() {
    const engine = new Engine();
    const { port = 0 } = await engine.listen();
    const client =
      library === 'ioredis' ? new Redis(port) : await createClient({ socket: { port } }).connect();
    onTestFinished(async () => {
      await client.quit();
      await engine.close();
    });
    const appendInOrder = async () => {
      await Promise.all([append(client, 'order'), client.append('order', '>')]);
      return engine.call('GETDEL', 'order');
    };
    return { engine, client, appendInOrder };
  }

  it('the source is sent again if the server refused the first call', async () => {
    const { engine, client, appendInOrder } = await open();
    engine.call('ACL', 'SETUSER', 'default', 'resetkeys', '~order');
    await expect(append(client, 'forbidden')).rejects.toThrow('NOPERM');
    expect(await appendInOrder()).toBe('x>');
  });

  it('after one NOSCRIPT, the other scripts keep their place', async () => {
    const { engine, client, appendInOrder } = await open();
    const other = define('return 1');
    await Promise.all([other(client, 'k'), appendInOrder()]);
    engine.call('SCRIPT', 'FLUSH');
    expect(await other(client, 'k')).toBe(1);
    expect(await appendInOrder()).toBe('x>');
  });

  it('a user who may not run EVAL can still run a script that has been loaded', async () => {
    const { engine, client, appendInOrder } = await open();
    engine.call('SCRIPT', 'LOAD', append.source);
    engine.call('ACL', 'SETUSER', 'default', '-eval');
    expect(await append(client, 'k')).toBe(1);
    expect(await appendInOrder()).toBe('x>');
    await expect(define('return 1')(client, 'k')).rejects.toThrow(/NOPERM .* 'eval'/);
  });

  it('once EVAL has been refused, the first calls of other scripts keep their place', async () => {
    const { engine, client, appendInOrder } = await open();
    const other = define('return 1');
    for (const { source } of [other, append]) engine.call('SCRIPT', 'LOAD', source);
    engine.call('ACL', 'SETUSER', 'default', '-eval');
    await other(client, 'k');
    expect(await appendInOrder()).toBe('x>');
  });

  it('a script that fails is not repeated', async () => {
    const { engine, client } = await open();
    const failing = define("redis.call('INCR', KEYS[1]) return redis.error_reply('NOSCRIPT of my own')");
    await expect(failing(client, 'k')).rejects.toThrow('of my own');
    expect(engine.call('GET', 'k')).toBe('1');
  });
});

it.each([false, true])(
  'a call that ioredis resends keeps its place (auto-pipelining: %s)',
  async (enableAutoPipelining) => {
    const engine = new Engine();
    const client = new Redis((await engine.listen()).port as number, {
      enableAutoPipelining,
      retryStrategy: () => 0,
    });
    onTestFinished(async () => {
      client.disconnect();
      await engine.close();
    });
    await append(
      client.on('error', () => {}),
      'k',
    );
    engine.call('SCRIPT', 'FLUSH');
    engine.call('CLIENT', 'KILL', 'TYPE', 'normal');
    await Promise.all([append(client, 'k'), client.append('k', '>')]);
    expect(engine.call('GET', 'k')).toBe('xx>');
  },
);

it("a script that waits for the disk gets the keyPrefix of node-redis's pool", async () => {
  const engine = new Engine();
  const pool = createClientPool({
    keyPrefix: 'app:',
    socket: { port: (await engine.listen()).port as number },
  });
  onTestFinished(async () => {
    pool.destroy();
    await engine.close();
  });
  await pool.connect();
  const wait = { timeoutMs: 1_000, signal: new AbortController().signal };
  // This server has no AOF, but the script runs before WAITAOF fails.
  await expect(toInstance(pool, 'one').evaluateOnDisk?.(append, ['k'], [], wait)).rejects.toThrow('WAITAOF');
  expect(engine.call('KEYS', '*')).toEqual(['app:k']);
});
