/** With `aof-use-rdb-preamble no`, the AOF base file contains commands, which redis-server can read. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import type { EngineOptions } from '../../../../src/embedded/engine/option/engine-option.ts';
import { CommandEncoder } from '../../../../src/embedded/persistence/aof/base/command-encoder.ts';
import { DatasetWriter } from '../../../../src/embedded/persistence/snapshot/dataset-writer.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { findOnPath } from '../../../support/installed.ts';
import { oracleAvailable, RawConnection, requireOracle } from '../../../support/redis/oracle.ts';
import { fileCheckerFor, REFERENCE_COMPAT } from '../../../support/redis/reference-server.ts';
import { SEED } from '../../../support/seed.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { until } from '../../../support/until.ts';
import { everyValue } from '../value/every-value.ts';

let dir = '';
const engines: Engine[] = [];
beforeEach(() => {
  dir = createTemporaryDirectory();
});
afterEach(async () => {
  for (const engine of engines.splice(0)) await engine.close();
});

const aofDirectory = (): string => join(dir, 'appendonlydir');
const info = (engine: Engine, field: string): string | undefined =>
  new RegExp(`^${field}:(.*)\r$`, 'm').exec(String(engine.call('INFO', 'persistence')))?.[1];

async function open(options: EngineOptions = {}): Promise<Engine> {
  const onLoading = (engine: Engine): void => {
    engine.call('CONFIG', 'SET', 'aof-use-rdb-preamble', 'no');
  };
  const engine = await Engine.open({ ...options, dir, save: '', appendonly: true, onLoading });
  engines.push(engine);
  return engine;
}

async function rewrite(engine: Engine): Promise<void> {
  const before = Number(info(engine, 'aof_rewrites'));
  engine.call('BGREWRITEAOF');
  await until('the new base', () => Number(info(engine, 'aof_rewrites')) > before);
}

const words = (text: string, ...more: readonly string[]): readonly string[] => [...text.split(' '), ...more];
const many = (count: number, of: (i: number) => readonly string[]): readonly string[] =>
  Array.from({ length: count }, (_, i) => of(i)).flat();

/** Keys of every type, small and large, in several databases. */
const SEED_COMMANDS: readonly (readonly string[])[] = [
  words('FUNCTION LOAD', "#!lua name=lib\nredis.register_function('f', function() return 1 end)"),
  ...everyValue.flatMap(({ requests }, at) => [
    words(`SELECT ${at % 3}`),
    ...requests.map((request) => request.map((word) => (word === 'k' ? `key:${at}` : word))),
    ...(at % 4 === 0 ? [words(`PEXPIREAT key:${at} ${32_503_680_000_000 + at}`)] : []),
  ]),
  words('SELECT 1'),
  words('RPUSH long:list', ...many(1500, (i) => [`e${i}`])),
  words('SADD long:set', ...many(1500, (i) => [`m${i}`])),
  words('SELECT 2'),
  words('ZADD long:zset', ...many(1500, (i) => [String(i / 7), `m${i}`])),
  words('HSET long:hash', ...many(1500, (i) => [`f${i}`, `v${i}`])),
  words('PEXPIREAT long:hash 32503680000000'),
  words('SET long:text', `${'text with äöü '.repeat(120_000)}`),
  words('PEXPIREAT long:text 32503680000001'),
];

/** DEBUG DIGEST, plus queries for the state that it omits. */
const STATE_QUERIES: readonly (readonly string[])[] = [
  words('DEBUG DIGEST'),
  words('FUNCTION LIST WITHCODE'),
  ...[0, 1, 2].flatMap((index) => [
    words(`SELECT ${index}`),
    ...everyValue.flatMap((_, at) =>
      at % 3 === index ? [words(`PEXPIRETIME key:${at}`), words(`TYPE key:${at}`)] : [],
    ),
    ...everyValue.flatMap(({ title }, at) =>
      at % 3 === index && title.startsWith('stream') ? [words(`XINFO GROUPS key:${at}`)] : [],
    ),
  ]),
  words('PEXPIRETIME long:hash'),
  words('PEXPIRETIME long:text'),
];

describe('an AOF base file without an RDB preamble', () => {
  it('restores all data after a restart', async () => {
    const engine = await open();
    const ours = new EngineConnection(engine);
    for (const request of SEED_COMMANDS) expect(ours.call(request)).not.toMatch(/^-/);
    await rewrite(engine);
    engine.call('SET', 'later', '1');
    const before = STATE_QUERIES.map((question) => ours.call(question));
    await engine.close();
    expect(readdirSync(aofDirectory())).toContain('appendonly.aof.2.base.aof');
    const again = new EngineConnection(await open());
    expect(STATE_QUERIES.map((question) => again.call(question))).toEqual(before);
  });

  it('contains large collections that still have a compact encoding', async () => {
    const config = {
      'set-max-intset-entries': 5000,
      'hash-max-listpack-entries': 5000,
      'zset-max-listpack-entries': 5000,
    };
    const engine = await open({ config });
    engine.call('SADD', 'set', ...many(1500, (i) => [`${i}`]));
    engine.call('HSET', 'hash', ...many(1500, (i) => [`f${i}`, `v${i}`]));
    engine.call('ZADD', 'zset', ...many(1500, (i) => [`${i}`, `m${i}`]));
    const encodings = ['set', 'hash', 'zset'].map((key) => engine.call('OBJECT', 'ENCODING', key));
    expect(encodings).toEqual(['intset', 'listpack', 'listpack']);
    await rewrite(engine);
    const digest = engine.call('DEBUG', 'DIGEST');
    await engine.close();
    expect((await open()).call('DEBUG', 'DIGEST')).toBe(digest);
  });

  it.skipIf(!oracleAvailable)('can be exchanged with redis-server in both directions', async () => {
    const engine = await open({ compat: REFERENCE_COMPAT });
    const ours = new EngineConnection(engine);
    for (const request of SEED_COMMANDS) ours.call(request);
    await rewrite(engine);
    const expected = STATE_QUERIES.map((question) => ours.call(question));
    await engine.close();
    const checker = findOnPath(fileCheckerFor('aof'));
    if (checker !== undefined) {
      const manifest = join(aofDirectory(), 'appendonly.aof.manifest');
      expect(execFileSync(checker, [manifest], { encoding: 'utf8' })).toContain('are valid');
    }
    const settings = ['--appendonly', 'yes', '--aof-use-rdb-preamble', 'no', '--enable-debug-command', 'yes'];
    const oracle = await requireOracle(settings, { dir });
    const theirs = await RawConnection.connect(oracle.port);
    const found: string[] = [];
    for (const question of STATE_QUERIES) found.push(await theirs.call(...question));
    expect(found).toEqual(expected);
    await theirs.call('BGREWRITEAOF');
    // Redis counts a rewrite as soon as it starts.
    const isWritten = async (): Promise<boolean> =>
      /aof_rewrite_in_progress:0.*aof_rewrites:1/s.test(await theirs.call('INFO', 'persistence'));
    await until('its base', isWritten);
    theirs.close();
    await oracle.stop({ keepsDir: true });
    const again = new EngineConnection(await open({ compat: REFERENCE_COMPAT }));
    expect(STATE_QUERIES.map((question) => again.call(question))).toEqual(expected);
  });

  it(`loses no data when writes continue during the rewrite (SEED=${SEED})`, async () => {
    const world = new ManualWorld({ seed: Number(SEED) });
    const pick = (count: number): number => Math.floor(world.random() * count);
    const changes: readonly (() => readonly string[])[] = [
      () => words(`SET long:text ${pick(9)}`),
      () => words(`HSET long:hash f${pick(1600)} ${pick(9)}`),
      () => words(`SREM long:set m${pick(1500)}`),
      () => words(`ZADD long:zset ${pick(99)} m${pick(1600)}`),
      () => words(`LSET long:list ${pick(900)} x`),
      () => words('LPOP long:list'),
      () => words(`DEL key:${pick(90)}`),
      () => words(`SET key:${pick(90)} new`),
      () => words(`SELECT ${pick(3)}`),
    ];
    const engine = new Engine({ clock: 'manual' });
    const ours = new EngineConnection(engine);
    for (const request of SEED_COMMANDS) ours.call(request);
    const before = ours.call(words('DEBUG DIGEST'));
    const writer = new DatasetWriter(engine.core, { encoder: new CommandEncoder(engine.core) });
    const path = join(dir, 'appendonly.aof');
    for (let piece = writer.next(); piece !== undefined; piece = writer.next()) {
      appendFileSync(path, piece);
      for (let i = pick(40); i > 0; i--) ours.call(changes[pick(changes.length)]!());
    }
    writer.end();
    await engine.close();
    expect(new EngineConnection(await open()).call(words('DEBUG DIGEST'))).toBe(before);
  });

  it('restores the data with aof-timestamp-enabled, and a stream whose idempotent entry was deleted', async () => {
    const options = { compat: 'redis-8.8', config: { 'aof-timestamp-enabled': 'yes' } } as const;
    const add = (engine: Engine, id: string) =>
      engine.call('XADD', 's', 'IDMP', 'producer', id, '*', 'f', 'v');
    const engine = await open(options);
    const [deleted, kept] = [add(engine, 'deleted'), add(engine, 'kept')];
    engine.call('XDEL', 's', String(deleted));
    await rewrite(engine);
    await engine.close();
    const again = await open(options);
    expect([add(again, 'kept'), again.call('XLEN', 's')]).toEqual([kept, 1]);
  });

  it('restores a large hash that is stored as a listpack', async () => {
    const options = { config: { 'hash-max-listpack-entries': '2000' } };
    const engine = await open(options);
    engine.call('HSET', 'h', ...many(1500, (i) => [`f${i}`, `v${i}`]));
    const digest = engine.call('DEBUG', 'DIGEST');
    await rewrite(engine);
    await engine.close();
    expect((await open(options)).call('DEBUG', 'DIGEST')).toBe(digest);
  });

  it('is rejected if it is truncated or corrupt, even with no writes after it', async () => {
    const engine = await open();
    for (let i = 0; i < 9; i++) engine.call('SET', `key${i}`, 'value');
    engine.call('SET', 'text', 'x'.repeat(2 ** 20));
    await rewrite(engine);
    await engine.close();
    const path = join(aofDirectory(), 'appendonly.aof.2.base.aof');
    const content = readFileSync(path);
    for (const place of ['key5', 'xxx']) {
      const damaged = Buffer.from(content);
      damaged[damaged.indexOf(place)] = 0x4b;
      writeFileSync(path, damaged);
      await expect(open()).rejects.toThrow(/base\.aof: it is damaged or incomplete at byte \d+/);
    }
    writeFileSync(path, content);
    truncateSync(path, content.length - 5);
    await expect(open()).rejects.toThrow(/base\.aof: it is damaged or incomplete/);
  });
});

describe('DEBUG LOADAOF', () => {
  it('reloads the data from the AOF', async () => {
    const engine = await open();
    engine.call('FUNCTION', 'LOAD', "#!lua name=lib\nredis.register_function('f', function() return 1 end)");
    engine.call('SET', 'a', '1', 'PX', '100000');
    engine.call('SELECT', 3);
    engine.call('RPUSH', 'l', 'a');
    engine.eval("redis.set_repl(redis.REPL_NONE) redis.call('SET', 'unlogged', 1)");
    expect(engine.call('DEBUG', 'LOADAOF')).toBe('OK');
    expect(engine.call('KEYS', '*')).toEqual(['l']);
    engine.call('RPUSH', 'l', 'b');
    engine.call('SELECT', 0);
    expect(engine.call('PTTL', 'a')).toBeGreaterThan(0);
    expect(engine.call('FCALL', 'f', 0)).toBe(1);
    await engine.close();
    const again = await open();
    again.call('SELECT', 3);
    expect(again.call('LRANGE', 'l', 0, -1)).toEqual(['a', 'b']);
  });

  it('throws and leaves the data unchanged if the AOF cannot be loaded', async () => {
    const engine = await open();
    engine.call('FUNCTION', 'LOAD', "#!lua name=lib\nredis.register_function('f', function() return 1 end)");
    engine.call('SET', 'a', '1');
    const path = join(aofDirectory(), 'appendonly.aof.1.incr.aof');
    const content = readFileSync(path);
    writeFileSync(path, content.subarray(0, -3));
    appendFileSync(path, Buffer.from('xyz'));
    expect(() => engine.call('DEBUG', 'LOADAOF')).toThrow('ERR Error trying to load the AOF files');
    expect([engine.call('GET', 'a'), engine.call('FCALL', 'f', 0)]).toEqual(['1', 1]);
    writeFileSync(path, content);
    engine.call('CONFIG', 'SET', 'appendonly', 'no');
    expect(() => engine.call('DEBUG', 'LOADAOF')).toThrow('ERR The AOF is off');
    expect(() => new Engine().call('DEBUG', 'LOADAOF')).toThrow('ERR This engine has no data directory');
  });
});
