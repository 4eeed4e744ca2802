/**
 * Tests that a bug in a command only causes an error reply: the server keeps running, and its copies of the data stay
 * consistent.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { ErrorReply } from '../../../../src/base/reply.ts';
import type { Command } from '../../../../src/embedded/core/command/command.ts';
import { CommandTable, summarizeFamily } from '../../../../src/embedded/core/command/command-table.ts';
import type { Serializer } from '../../../../src/embedded/core/port/serializer.ts';
import type { Handler } from '../../../../src/embedded/core/run/handler.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { infoOf, startPair } from '../../../support/replication/engines.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { until } from '../../../support/until.ts';
import { RawConnection } from '../../../support/wire/raw-connection.ts';

/** Replaces a command with one that throws before recording its effect, by default after it has changed the data. */
function sabotage(engine: Engine, name: string, { writesFirst = true } = {}): void {
  const broken = (command: Command): Command => {
    const handler: Handler = (ctx, argv) => {
      if (writesFirst) (command.handler as Handler)(ctx, argv);
      throw new TypeError('a bug');
    };
    return { ...command, handler };
  };
  const commands = [...engine.core.commands.values()];
  engine.core.commands = CommandTable.of(commands.map((each) => (each.name === name ? broken(each) : each)));
}

async function connect(engine: Engine): Promise<{ client: RawConnection; port: number; log: string[] }> {
  const log: string[] = [];
  engine.on('log', ({ level, message }) => log.push(`${level} ${message}`));
  const { port } = await engine.listen();
  const client = await RawConnection.connect(port);
  onTestFinished(async () => {
    client.close();
    await engine.close();
  });
  return { client, port, log };
}

const SLOW_SCRIPT = "for i = 1, 3e7 do end return redis.pcall('INCR', 'n')";

it.each([
  ['rpush', ['RPUSH list c']],
  ['del', ['DEL list']],
  ['rename', ['RENAME list other']],
  ['move', ['MOVE list 1']],
  ['flushdb', ['FLUSHDB']],
  ['incr', ['MULTI', 'RPUSH list c', 'INCR n', 'INCR n', 'RPUSH list d', 'EXEC']],
  ['swapdb', ['MULTI', 'RPUSH list c', 'SWAPDB 0 1', 'RPUSH list d', 'EXEC']],
  ['incr', [['EVAL', "redis.call('RPUSH', 'list', 'c') return redis.call('INCR', 'n')", '0']]],
  ['incr', [['EVAL', SLOW_SCRIPT, '0']]],
])(
  'if %s throws an internal error midway, its partial writes reach the AOF and the replica: %j',
  async (name, requests) => {
    const dir = createTemporaryDirectory();
    const engine = await Engine.open({ dir, appendonly: true, save: '' });
    sabotage(engine, name);
    const { client, port, log } = await connect(engine);
    await using replica = new Engine();
    replica.call('REPLICAOF', '127.0.0.1', port);
    engine.call('LPUSH', 'list', 'a', 'b');
    engine.call('EXPIRE', 'list', 1000);
    await until('the replica', () => replica.call('EXISTS', 'list') === 1);
    const before = engine.call('DEBUG', 'DIGEST');

    let reply = '';
    for (const request of requests)
      reply = await client.call(...(typeof request === 'string' ? request.split(' ') : request));

    expect(reply).toContain(`-ERR internal error in '${name}': a bug`);
    expect(log.join('\n')).toMatch(/warning Internal error in '\w+': TypeError: a bug\n +at /);
    expect(await client.call('SET', 'later', '1')).toBe('+OK\r\n');
    const digest = engine.call('DEBUG', 'DIGEST');
    expect(digest).not.toBe(before);
    await until('the replica', () => replica.call('EXISTS', 'later') === 1);
    expect(replica.call('DEBUG', 'DIGEST')).toBe(digest);
    await engine.close();
    await using reopened = await Engine.open({ dir, save: '' });
    expect(reopened.call('DEBUG', 'DIGEST')).toBe(digest);
  },
);

it("the AOF is rewritten, and keeps the write, if a command fails midway and its key can't be serialized", async () => {
  const dir = createTemporaryDirectory();
  const engine = await Engine.open({ dir, appendonly: true, save: '' });
  sabotage(engine, 'incr');
  const tooLong = (): never => {
    throw new RangeError('Invalid string length');
  };
  engine.core.serializer = { dump: tooLong, restore: tooLong };
  expect(() => engine.call('INCR', 'n')).toThrow('a bug');
  await engine.close();
  await using reopened = await Engine.open({ dir, save: '' });
  expect(reopened.call('GET', 'n')).toBe('1');
});

it('a key that a failed command left empty is removed, and the AOF still loads', async () => {
  const dir = createTemporaryDirectory();
  const engine = await Engine.open({ dir, appendonly: true, save: '' });
  engine.call('MSET', 'n', 1, 'other', 1);
  sabotage(engine, 'incr');
  const { dump } = engine.core.serializer as Serializer;
  engine.core.serializer = { dump, restore: () => new ErrorReply('ERR Bad data format') };
  expect(() => engine.call('INCR', 'n')).toThrow('a bug');
  expect(engine.call('KEYS', '*')).toEqual(['other']);
  await engine.close();
  await using reopened = await Engine.open({ dir, save: '' });
  expect(reopened.call('KEYS', '*')).toEqual(['other']);
});

it('a replica with skip-unsupported-data does a full resync after an internal error in a replicated write', async () => {
  const { master, replica } = startPair();
  replica.call('CONFIG', 'SET', 'skip-unsupported-data', 'yes');
  sabotage(replica, 'incr', { writesFirst: false });
  master.call('INCR', 'n');
  expect(replica.call('GET', 'n')).toBeNull();
  await nextTurn();
  expect(replica.call('GET', 'n')).toBe('1');
  master.call('SET', 'later', 1);
  expect(replica.call('GET', 'later')).toBe('1');
});

it('a replica with skip-unsupported-data also resyncs over TCP after an internal error', async () => {
  const master = new Engine();
  const { port } = await connect(master);
  await using replica = new Engine();
  replica.call('CONFIG', 'SET', 'skip-unsupported-data', 'yes');
  sabotage(replica, 'incr', { writesFirst: false });
  replica.call('REPLICAOF', '127.0.0.1', port);
  await until('the first sync', () => infoOf(replica).master_link_status === 'up');
  master.call('INCR', 'n');
  await until('the second sync', () => replica.call('GET', 'n') === '1');
  expect(replica.call('DEBUG', 'DIGEST')).toBe(master.call('DEBUG', 'DIGEST'));
});

it('by default, a replica stops after an internal error in a replicated write, and cannot be promoted', async () => {
  const { master, replica } = startPair();
  sabotage(replica, 'incr', { writesFirst: false });
  master.call('INCR', 'n');
  expect(replica.call('GET', 'n')).toBeNull();
  await nextTurn();
  expect(infoOf(replica)).toMatchObject({
    master_link_status: 'down',
    replica_error: expect.stringContaining("internal error in 'incr'"),
  });
  expect(() => replica.call('REPLICAOF', 'NO', 'ONE')).toThrow("lacks some of its master's writes");
});

it('after an internal error in EXEC, its writes reach the replica once, and so do later ones', () => {
  const { master, replica } = startPair();
  sabotage(master, 'exec');
  master.call('MULTI');
  master.call('INCR', 'n');
  expect(() => master.call('EXEC')).toThrow("internal error in 'exec'");
  expect([master.call('INCR', 'n'), replica.call('GET', 'n')]).toEqual([2, '2']);
});

it('an internal error in a read command becomes an error reply and propagates nothing', () => {
  const engine = new Engine();
  sabotage(engine, 'get');
  const effects: unknown[] = [];
  engine.on('effect', (group) => effects.push(group));
  expect(() => engine.call('GET', 'a')).toThrow("ERR internal error in 'get': a bug");
  expect(effects).toEqual([]);
});

it('an internal error while loading an AOF fails the load instead of skipping the write', async () => {
  const dir = createTemporaryDirectory();
  const engine = await Engine.open({ dir, appendonly: true, save: '' });
  engine.call('INCR', 'n');
  await engine.close();
  await expect(Engine.open({ dir, onLoading: (each) => sabotage(each, 'incr') })).rejects.toThrow('a bug');
});

it('if an effect listener throws, the client gets an error and other listeners still get the write', async () => {
  const engine = new Engine();
  const { client, port } = await connect(engine);
  const stop = engine.on('effect', () => {
    throw new Error('a bug');
  });
  const effects: unknown[] = [];
  engine.on('effect', (group) => effects.push(group));
  expect(await client.call('SET', 'a', '1')).toBe('-ERR internal error in a request: a bug\r\n');
  expect(effects).toHaveLength(1);
  stop();
  const other = await RawConnection.connect(port);
  expect(await other.call('GET', 'a')).toBe('$1\r\n1\r\n');
  other.close();
});

it('a lazily loaded group of commands that failed to load is loaded again on the next lookup', () => {
  const commands = [new Engine().core.commands.get('get') as Command];
  let tries = 0;
  const load = (): readonly Command[] => {
    if (tries++ === 0) throw new Error('EMFILE');
    return commands;
  };
  const table = new CommandTable([{ ...summarizeFamily(commands), load }]);
  expect(() => table.get('get')).toThrow('EMFILE');
  expect(table.get('get')?.name).toBe('get');
});

it.each([
  ['SETBIT', 'big', 2 ** 32 - 1, 1],
  ['BITFIELD', 'big', 'SET', 'u8', 2 ** 32 - 196, 1],
  ['SETRANGE', 'big', 2 ** 29 - 24, 'x'],
] as const)('%s rejects a string that would be too large to read or save', (name, ...args) => {
  const engine = new Engine();
  expect(() => engine.call(name, ...args)).toThrow(
    'ERR string exceeds maximum allowed size (536870888 bytes)',
  );
  expect(engine.call('EXISTS', 'big')).toBe(0);
  expect(engine.call('GETBIT', 'big', 2 ** 32 - 1)).toBe(0);
});
