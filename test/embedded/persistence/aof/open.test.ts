/** Tests a data directory with an AOF: written data is restored, however the engine stopped. */
import { appendFileSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { Engine, type OpenOptions } from '../../../../src/embedded/engine/engine.ts';
import { AofFileError } from '../../../../src/index.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { until } from '../../../support/until.ts';

let dir = '';
const engines: Engine[] = [];
beforeEach(() => {
  dir = createTemporaryDirectory();
});
afterEach(async () => {
  for (const engine of engines.splice(0)) await engine.close();
});

async function open(options: Partial<OpenOptions> = {}): Promise<Engine> {
  const engine = await Engine.open({ dir, save: '', ...options });
  engines.push(engine);
  return engine;
}

const info = (engine: Engine, field: string): string | undefined =>
  new RegExp(`^${field}:(.*)\r$`, 'm').exec(String(engine.call('INFO', 'persistence')))?.[1];
const aofPath = (name: string): string => join(dir, 'appendonlydir', name);

describe('a data directory with an AOF', () => {
  it.each(['\n', '\r', '\r\r\n'])('is refused with the cause if its line ends became %j', async (lineEnd) => {
    const first = await open({ appendonly: true });
    first.call('SET', 'a', 1);
    await first.close();
    const path = aofPath('appendonly.aof.1.incr.aof');
    const converted = readFileSync(path, 'latin1').replaceAll('\r\n', lineEnd);
    writeFileSync(path, converted, 'latin1');
    await expect(open()).rejects.toThrow("its lines don't end with CRLF");
    expect(readFileSync(path, 'latin1')).toBe(converted);
  });

  it('restores all data, and keeps the AOF enabled without the appendonly option', async () => {
    const first = await open({ appendonly: true });
    first.call('SET', 'a', 1);
    first.call('SELECT', 2);
    first.call('SET', 'b', 'ä', 'PX', 100_000);
    first.call('MULTI');
    first.call('INCR', 'n');
    first.call('RPUSH', 'l', 1, 2);
    first.call('EXEC');
    first.eval("redis.call('SADD', 's', 'x'); return redis.call('INCR', 'n')");
    first.call('PUBLISH', 'channel', 'not kept');
    const digest = first.call('DEBUG', 'DIGEST');
    await first.close();
    expect(readdirSync(aofPath(''))).toEqual([
      'appendonly.aof.1.base.rdb',
      'appendonly.aof.1.incr.aof',
      'appendonly.aof.manifest',
    ]);
    expect(readFileSync(aofPath('appendonly.aof.1.incr.aof'), 'latin1')).not.toContain('not kept');
    const second = await open();
    expect(second.call('DEBUG', 'DIGEST')).toBe(digest);
    expect(info(second, 'aof_enabled')).toBe('1');
    second.call('SET', 'c', 3);
    await second.close();
    const third = await open();
    expect(third.call('GET', 'c')).toBe('3');
  });

  it('appends a write to the AOF before the call returns', async () => {
    const engine = await open({ appendonly: true });
    engine.call('SET', 'key', 'value');
    expect(readFileSync(aofPath('appendonly.aof.1.incr.aof'), 'latin1')).toContain('value');
  });

  it('BGREWRITEAOF succeeds but writes nothing if the AOF is disabled', async () => {
    const engine = await open();
    const started = 'Background append only file rewriting started';
    expect([engine.call('BGREWRITEAOF'), new Engine().call('BGREWRITEAOF')]).toEqual([started, started]);
    expect(existsSync(aofPath(''))).toBe(false);
  });

  it('BGREWRITEAOF rewrites the AOF while writes continue', async () => {
    const engine = await open({ appendonly: true });
    for (let i = 0; i < 1000; i++) engine.call('INCR', 'n');
    expect(engine.call('BGREWRITEAOF')).toBe('Background append only file rewriting started');
    expect(() => engine.call('BGREWRITEAOF')).toThrow('already in progress');
    expect(() => engine.call('BGSAVE')).toThrow("ERR Another child process is active (AOF?): can't BGSAVE");
    expect(engine.call('SAVE')).toBe('OK');
    engine.call('INCR', 'n');
    await until('the new base', () => info(engine, 'aof_rewrites') === '1');
    await until('its end', () => info(engine, 'aof_rewrite_in_progress') === '0');
    engine.call('INCR', 'n');
    await engine.close();
    expect(readdirSync(aofPath(''))).toHaveLength(3);
    expect((await open()).call('GET', 'n')).toBe('1002');
  });

  it('writes a single base file at startup, even if background tasks run meanwhile', async () => {
    let isOpen = false;
    const onLoading = ({ core }: Engine): void => {
      const tick = (): void => {
        core.persistence.ifCreated?.tick();
        if (!isOpen) setImmediate(tick);
      };
      tick();
    };
    const engine = await open({ appendonly: true, onLoading });
    isOpen = true;
    expect([info(engine, 'aof_rewrite_in_progress'), info(engine, 'aof_rewrites')]).toEqual(['0', '0']);
  });

  it('loses no data when the AOF is enabled over a snapshot and disabled again', async () => {
    const before = await open({ save: '3600 1' });
    before.call('SET', 'old', 1);
    await before.close();
    const engine = await open({ appendonly: true });
    expect(engine.call('GET', 'old')).toBe('1');
    engine.call('SET', 'new', 2);
    expect(engine.call('CONFIG', 'SET', 'appendonly', 'no')).toBe('OK');
    expect(existsSync(aofPath(''))).toBe(false);
    await engine.close();
    const after = await open();
    expect(after.call('MGET', 'old', 'new')).toEqual(['1', '2']);
    expect(after.call('CONFIG', 'SET', 'appendonly', 'yes')).toBe('OK');
    await until('the first base', () => info(after, 'aof_rewrite_in_progress') === '0');
    after.call('SET', 'newest', 3);
    await after.close();
    const last = await open({ appendonly: false, onLog() {} });
    expect(last.call('MGET', 'old', 'new', 'newest')).toEqual(['1', '2', '3']);
    expect(existsSync(aofPath(''))).toBe(false);
    await last.close();
    expect((await open()).call('DBSIZE')).toBe(3);
  });

  it('fails to open a truncated AOF if aof-load-truncated is off', async () => {
    const first = await open({ appendonly: true });
    first.call('SET', 'a', 1);
    await first.close();
    const file = aofPath('appendonly.aof.1.incr.aof');
    appendFileSync(file, '*3\r\n$3\r\nSE');
    const before = readFileSync(file);
    const onLoading = (engine: Engine): void => {
      engine.call('CONFIG', 'SET', 'aof-load-truncated', 'no');
    };
    await expect(open({ onLoading })).rejects.toThrow(/cut off at byte \d+, and aof-load-truncated is off/);
    expect(readFileSync(file)).toEqual(before);
    expect((await open()).call('GET', 'a')).toBe('1');
  });

  it('upgrades the single-file AOF of earlier Redis versions', async () => {
    const command = (...args: string[]): string =>
      `*${args.length}\r\n${args.map((arg) => `$${arg.length}\r\n${arg}\r\n`).join('')}`;
    writeFileSync(
      join(dir, 'appendonly.aof'),
      command('SELECT', '0') + command('SET', 'a', '1') + command('SET', 'b', '2').slice(0, -3),
    );
    const engine = await open({ onLog() {} });
    expect(engine.call('KEYS', '*')).toEqual(['a']);
    expect(existsSync(join(dir, 'appendonly.aof'))).toBe(false);
    await engine.close();
    expect((await open()).call('GET', 'a')).toBe('1');
  });

  it('persists the data of engine.restore()', async () => {
    const engine = await open({ appendonly: true });
    engine.call('SET', 'a', 1, 'PX', 100_000);
    engine.call('HSET', 'h', 'f', 1);
    const snapshot = engine.snapshot();
    engine.call('FLUSHALL');
    engine.call('SET', 'b', 1);
    engine.restore(snapshot);
    await engine.close();
    const again = await open();
    expect(again.call('DBSIZE')).toBe(2);
    expect(again.call('PTTL', 'a')).toBeGreaterThan(0);
  });

  it("keeps its own persistence settings when it restores an in-memory engine's snapshot", async () => {
    const engine = await open({ appendonly: true });
    engine.call('CONFIG', 'SET', 'appendfsync', 'always', 'save', '60 1');
    const readSettings = () => engine.call('CONFIG', 'GET', 'dir', 'save', 'append*');
    const before = readSettings();
    await using seed = new Engine({ config: { hz: '20' } });
    engine.restore(seed.snapshot());
    expect([readSettings(), engine.call('CONFIG', 'GET', 'hz')]).toEqual([before, { hz: '20' }]);
  });

  it('keeps its own persistence settings when it restores a snapshot of an earlier engine in its directory', async () => {
    const earlier = await open({ save: '', dbfilename: 'earlier.rdb' });
    const snapshot = earlier.snapshot();
    await earlier.close();
    const engine = await open({ save: '60 1' });
    for (let count = 0; count < 2; count++) engine.restore(snapshot);
    expect(engine.call('CONFIG', 'GET', 'save', 'dbfilename')).toEqual({
      save: '60 1',
      dbfilename: 'dump.rdb',
    });
  });

  it('takes the persistence settings from a snapshot of its own, and so does its fork', async () => {
    const engine = await open({ save: '60 1' });
    const snapshot = engine.snapshot();
    await using fork = engine.fork();
    for (const each of [engine, fork]) {
      each.call('CONFIG', 'SET', 'save', '');
      each.restore(snapshot);
      expect(each.call('CONFIG', 'GET', 'save')).toEqual({ save: '60 1' });
    }
  });

  it('keeps writing snapshots while the AOF cannot be created, and retries that once a second', async () => {
    const engine = await open({ appendonly: false, save: '1 1', clock: 'manual' });
    writeFileSync(join(dir, 'appendonlydir'), '');
    engine.call('CONFIG', 'SET', 'appendonly', 'yes');
    engine.call('SET', 'k', 'v');
    for (let elapsedMs = 0; elapsedMs < 2_500; elapsedMs += 100) {
      await until('the files', () => !/(bgsave|rewrite)_in_progress:1/.test(String(engine.call('INFO'))));
      engine.clock.advance(100);
    }
    expect([info(engine, 'rdb_saves'), info(engine, 'aof_rewrites_consecutive_failures')]).toEqual([
      '1',
      '3',
    ]);
  });

  it('expires loaded keys without waiting for a command', async () => {
    const world = new ManualWorld();
    const first = await open({ appendonly: true, world });
    first.call('SET', 'k', 'v', 'PX', 400);
    await first.close();
    const engine = await open({ world });
    world.advance(1_000);
    expect(engine.call('DBSIZE')).toBe(0);
  });

  it('replays writes to a key that has since expired without reviving it', async () => {
    // The clock stands still in the past, so the key expires only after the restart.
    const engine = await open({ appendonly: true, world: new ManualWorld({ startMs: 1_000_000 }) });
    engine.call('SET', 'n', 1, 'PX', 5);
    expect(engine.call('INCR', 'n')).toBe(2);
    await engine.close();
    expect((await open()).call('EXISTS', 'n')).toBe(0);
  });

  it('says how to fix a base file that Valkey has compressed', async () => {
    await (await open({ appendonly: true })).close();
    writeFileSync(aofPath('appendonly.aof.1.base.rdb'), 'VCS\x01\x01\0\x01\x04\x22\x4d\x18');
    await expect(open()).rejects.toThrow('Valkey compressed this file with `rdbcompression lz4`');
  });

  it('fails to open if the manifest or a listed file is missing', async () => {
    await (await open({ appendonly: true })).close();
    const manifest = readFileSync(aofPath('appendonly.aof.manifest'));
    rmSync(aofPath('appendonly.aof.manifest'));
    await expect(open()).rejects.toThrow(AofFileError);
    await expect(open()).rejects.toThrow(/contains AOF files .* appendonly\.aof\.manifest, .* is missing/);
    writeFileSync(aofPath('appendonly.aof.manifest'), manifest);
    rmSync(aofPath('appendonly.aof.1.incr.aof'));
    await expect(open()).rejects.toThrow(/incr\.aof: the manifest lists this file, but it is missing/);
  });

  it('truncates an incomplete last write, but fails to open a corrupt AOF', async () => {
    const log: string[] = [];
    const engine = await open({ appendonly: true });
    for (let i = 0; i < 5; i++) engine.call('SET', `key${i}`, 'value');
    await engine.close();
    const path = aofPath('appendonly.aof.1.incr.aof');
    const content = readFileSync(path);
    appendFileSync(path, '#SUM:00000020:12345678\r\n*3\r\n');
    const again = await open({ onLog: (message) => log.push(message) });
    expect(again.call('DBSIZE')).toBe(5);
    expect(log.join()).toContain('was cut off');
    await again.close();
    const damaged = Buffer.from(content);
    damaged[damaged.indexOf('key2')] = 0x4b;
    writeFileSync(path, damaged);
    await expect(open()).rejects.toThrow(/incr\.aof: it is damaged at byte \d+.*tidelock check --fix/);
    expect(readFileSync(path)).toEqual(damaged);
  });
});
