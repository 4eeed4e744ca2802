/** Some commands are accepted while the data is loading. None of them may replace the files with the partial data. */
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { until } from '../../../support/until.ts';
import { info, readSnapshot } from '../aof/simulated-engine.ts';

let dir = '';
beforeEach(() => {
  dir = createTemporaryDirectory();
});

const send = (request: string) => (engine: Engine) => new EngineConnection(engine).call(request.split(' '));

const ACTIONS: Readonly<Record<string, (engine: Engine) => unknown>> = {
  ...Object.fromEntries(
    [
      ...['CONFIG SET appendonly yes', 'CONFIG SET appendonly no', 'SHUTDOWN', 'SHUTDOWN SAVE'],
      ...['DEBUG RELOAD', 'DEBUG LOADAOF', 'SAVE', 'BGSAVE', 'BGREWRITEAOF', 'FLUSHALL'],
    ].map((request) => [request, send(request)]),
  ),
  'save()': (engine) => engine.save().catch(() => {}),
  'close()': (engine) => engine.close(),
  'the snapshot that restore() schedules': (engine) => {
    engine.restore(new Engine().snapshot());
    engine.clock.advance(2_000);
  },
};

async function waitForBackgroundWrites(engine: Engine): Promise<void> {
  await nextTurn();
  await until(
    'the files',
    () => !/(bgsave|rewrite)_in_progress:1/.test(String(engine.call('INFO', 'persistence'))),
  );
}

describe.each([true, false])('while a directory with appendonly %s is loading', (appendonly) => {
  beforeEach(async () => {
    await using engine = await Engine.open({ dir, appendonly });
    engine.call('RPUSH', 'list', 'kept');
  });

  it.each(Object.entries(ACTIONS))('%s loses no data', async (title, action) => {
    const onLoading = async (engine: Engine): Promise<void> => {
      await action(engine);
      await waitForBackgroundWrites(engine);
    };
    const opening = Engine.open({ dir, clock: 'manual', onLoading });
    if (/SHUTDOWN|close/.test(title))
      await expect(opening).rejects.toThrow('closed while its data was loading');
    else await (await opening).close();
    await using reopened = await Engine.open({ dir });
    expect(reopened.call('LRANGE', 'list', 0, -1)).toEqual(['kept']);
  });

  it.each([true, false])(
    'save(path) works in onLoaded, with the option appendonly: %s',
    async (isAofWanted) => {
      const path = join(dir, 'backup.rdb');
      let loading: Engine | undefined;
      let saved: Promise<unknown> | undefined;
      const onLoading = (engine: Engine) => void (loading = engine);
      const onLoaded = () => void (saved = Promise.all([loading?.save(path), loading?.save()]));
      await using _ = await Engine.open({ dir, appendonly: isAofWanted, onLoading, onLoaded });
      await saved;
      await using backup = await Engine.load(path);
      expect(backup.call('LRANGE', 'list', 0, -1)).toEqual(['kept']);
    },
  );

  it('SHUTDOWN after the last read makes Engine.open reject, and leaves the AOF closed', async () => {
    let loading: Engine | undefined;
    const onLoading = (engine: Engine) => void (loading = engine);
    const onLoaded = () => void send('SHUTDOWN')(loading as Engine);
    await expect(Engine.open({ dir, onLoading, onLoaded })).rejects.toThrow(
      'closed while its data was loading',
    );
    expect(info(loading as Engine, 'aof_enabled')).toBe('0');
  });

  it('CONFIG GET, which CONFIG REWRITE would store, returns the appendonly option', async () => {
    let setting: unknown;
    const onLoading = (engine: Engine) => void (setting = engine.call('CONFIG', 'GET', 'appendonly'));
    await using _ = await Engine.open({ dir, appendonly, onLoading });
    expect(setting).toEqual({ appendonly: appendonly ? 'yes' : 'no' });
  });

  it('the data of restore() is saved', async () => {
    await using seed = new Engine();
    seed.call('RPUSH', 'list', 'restored');
    let loading: Engine | undefined;
    const onLoading = (engine: Engine) => void (loading = engine);
    await (await Engine.open({ dir, onLoading, onLoaded: () => loading?.restore(seed.snapshot()) })).close();
    await using reopened = await Engine.open({ dir });
    expect(reopened.call('LRANGE', 'list', 0, -1)).toEqual(['restored']);
  });

  it.each(['yes', 'no'])('CONFIG SET appendonly %s takes effect afterwards', async (setting) => {
    const onLoading = (engine: Engine) => void engine.call('CONFIG', 'SET', 'appendonly', setting);
    await using engine = await Engine.open({ dir, onLoading });
    expect(engine.call('CONFIG', 'GET', 'appendonly')).toEqual({ appendonly: setting });
    expect(info(engine, 'aof_enabled')).toBe(setting === 'yes' ? '1' : '0');
  });
});

it('an AOF without an RDB preamble replaces the data that onLoading has restored', async () => {
  const engine = await Engine.open({ dir, appendonly: true, config: { 'aof-use-rdb-preamble': 'no' } });
  engine.call('RPUSH', 'list', 'once');
  const snapshot = engine.snapshot();
  await engine.close();
  await using reopened = await Engine.open({ dir, onLoading: (loading) => loading.restore(snapshot) });
  expect(reopened.call('LRANGE', 'list', 0, -1)).toEqual(['once']);
});

it('clients get LOADING, and not the data before the damage, until a failed load has closed the engine', async () => {
  const engine = await Engine.open({ dir, appendonly: true });
  engine.call('SET', 'k', 'partial');
  await engine.close();
  appendFileSync(join(dir, 'appendonlydir', 'appendonly.aof.1.incr.aof'), '*1\r\n$7\r\nUNKNOWN\r\n');
  let reply = '';
  const onLoading = (loading: Engine): void => {
    const close = loading.close.bind(loading);
    loading.close = () => {
      reply = send('GET k')(loading);
      return close();
    };
  };
  await expect(Engine.open({ dir, onLoading })).rejects.toThrow('UNKNOWN');
  expect(reply).toMatch(/^-LOADING/);
});

it('replaying a FLUSHALL from the AOF leaves the snapshot alone', async () => {
  const engine = await Engine.open({ dir, appendonly: true });
  for (const request of ['SET k old', 'FLUSHALL', 'SET k new']) send(request)(engine);
  await engine.close();
  await using reopened = await Engine.open({ dir });
  expect(info(reopened, 'rdb_changes_since_last_save')).toBe('0');
  expect(await readSnapshot(readFileSync(join(dir, 'dump.rdb')))).toBe('new');
});

describe('an AOF that holds more than the memory allows', () => {
  const KEY_COUNT = 100;
  beforeEach(async () => {
    await using engine = await Engine.open({ dir, appendonly: true });
    for (let index = 0; index < KEY_COUNT; index++) engine.call('SET', `key${index}`, 'value');
  });

  it('loses no keys to eviction if a request arrives while it is loading', async () => {
    let loading: Engine | undefined;
    const onLoaded = (): void => {
      for (const request of ['CONFIG SET maxmemory 1', 'INFO', 'CONFIG SET maxmemory 0'])
        send(request)(loading as Engine);
    };
    const config = { 'maxmemory-policy': 'allkeys-random' };
    await using engine = await Engine.open({ dir, config, onLoading: (e) => void (loading = e), onLoaded });
    expect(engine.call('DBSIZE')).toBe(KEY_COUNT);
  });

  it('is rejected, and left intact, if the heap is full', async () => {
    const onLoading = ({ core }: Engine) =>
      void vi.spyOn(core.memory, 'tryReserveForRequest').mockReturnValue(false);
    await expect(Engine.open({ dir, onLoading })).rejects.toThrow(/memory|heap/);
    await using reopened = await Engine.open({ dir });
    expect(reopened.call('DBSIZE')).toBe(KEY_COUNT);
  });
});
