/**
 * Runs sequences of administration commands on a whole engine, while its jobs are held at every stage and one disk
 * operation fails. The next start, without any setting, must find the data.
 */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { quickOrFull } from '../../../support/effort.ts';
import { quickOrSlow } from '../../../support/quick-sample.ts';
import { until } from '../../../support/until.ts';
import { info, readSnapshot, reopen, startWithSnapshot } from '../aof/simulated-engine.ts';

const SNAPSHOT = join('/data', 'dump.rdb');
const COPY = join('/backup', 'copy.rdb');

type Subject = Awaited<ReturnType<typeof startWithSnapshot>>;

const send =
  (request: string) =>
  ({ engine }: Subject) =>
    void new EngineConnection(engine).call(request.split(' '));

const ACTIONS = {
  ...Object.fromEntries(
    [
      'SAVE',
      'BGSAVE SCHEDULE',
      'BGREWRITEAOF',
      'FLUSHALL',
      'CONFIG SET appendonly no',
      'CONFIG SET appendonly yes',
    ].map((request) => [request, send(request)]),
  ),
  export: ({ engine }) => void engine.save(COPY).catch(() => {}),
  transfer: ({ snapshots }) =>
    void snapshots
      .streamSnapshot({ onBegin() {}, onChunk: () => nextTurn(), valkeyVersion: undefined })
      .catch(() => {}),
  restore({ engine }) {
    const copy = engine.fork();
    copy.call('APPEND', 'k', 'r');
    engine.restore(copy.snapshot());
  },
  'fail an fsync': ({ engine, disk }) => {
    disk.failsToSync = true;
    send('APPEND k f')({ engine } as Subject);
    engine.core.logSync.beforeReplies?.();
    disk.failsToSync = false;
  },
} satisfies Record<string, (subject: Subject) => void>;

const STOPS = {
  close: ({ engine }) => engine.close(),
  SHUTDOWN: ({ engine }) => assert.equal(new EngineConnection(engine).call(['SHUTDOWN']), ''),
  exit: ({ snapshots }) => assert.equal(snapshots.saveAtExit(), undefined),
} satisfies Record<string, (subject: Subject) => unknown>;

type Step = { action: string; turns: number; failsIn: number | null };

const readValue = (engine: Engine): unknown => engine.call('GET', 'k');

it('any sequence of commands, at any stage of the running jobs, leaves files that open with the right data', () => {
  const step = fc.record({
    action: fc.constantFrom(...Object.keys(ACTIONS)),
    turns: fc.nat(25),
    failsIn: fc.option(fc.integer({ min: 1, max: 30 }), { freq: 2 }),
  });
  const stop = fc.constantFrom(...(Object.keys(STOPS) as (keyof typeof STOPS)[]));
  const property = fc.property(
    fc.boolean(),
    fc.array(step, { maxLength: 8 }),
    stop,
    async (appendonly, steps, way) => {
      const subject = await startWithSnapshot({ appendonly, appendfsync: 'always' });
      const { engine, disk } = subject;
      disk.takesTime = true;
      for (const { action, turns, failsIn } of steps) {
        if (failsIn !== null) disk.failsAt = disk.operations + failsIn;
        (ACTIONS as Record<string, (subject: Subject) => void>)[action]?.(subject);
        for (let turn = 0; turn < turns; turn++) await nextTurn();
        send('APPEND k w')(subject);
        engine.core.logSync.beforeReplies?.();
      }
      // A crash may lose writes if the AOF is off, but the next start must not have to ask which file to load.
      const crashed = [new Map(disk.visibleFiles), new Map(disk.durableFiles)];
      const isDurable =
        (engine.core.logSync.progress()?.syncedBytes ?? -1) >= 0 &&
        info(engine, 'aof_last_write_status') === 'ok';
      const expected = readValue(engine);
      disk.failsAt = 0;
      const stopping = STOPS[way](subject);
      const stopped =
        way === 'close' ? await Promise.resolve(stopping).then(() => disk.durableFiles) : disk.durableFiles;
      assert.equal(await reopen({ durableFiles: stopped }, readValue, {}), expected);
      for (const durableFiles of crashed) {
        const value = await reopen({ durableFiles }, readValue, {});
        if (isDurable) assert.equal(value, expected);
      }
      await engine.close();
      assert.equal(disk.appendableFileCount, 0);
    },
  );
  // The first rewrite fails at one of its last steps, and the next one reuses its incremental file.
  const examples = [18, 20, 22].map((failsIn): [boolean, Step[], 'close'] => [
    false,
    [{ action: 'CONFIG SET appendonly yes', turns: 25, failsIn }],
    'close',
  ]);
  return fc.assert(property, { numRuns: quickOrSlow(5, quickOrFull(25, 3_000)), examples });
}, 600_000);

it("a failed export doesn't affect the save status", async () => {
  const { engine, disk } = await startWithSnapshot();
  disk.failsAt = disk.operations + 1;
  await expect(engine.save(COPY)).rejects.toThrow('ENOSPC');
  expect([info(engine, 'rdb_last_bgsave_status'), engine.call('SET', 'k', 'new')]).toEqual(['ok', 'OK']);
});

it("a successful export doesn't hide that the directory's snapshot has failed", async () => {
  const { engine, disk } = await startWithSnapshot();
  disk.failsAt = disk.operations + 1;
  await expect(engine.save()).rejects.toThrow('ENOSPC');
  await engine.save(COPY);
  expect(() => engine.call('SET', 'k', 'new')).toThrow('MISCONF');
});

it('close() finishes the exports that were asked for', async () => {
  const { engine, disk } = await startWithSnapshot();
  engine.call('CONFIG', 'SET', 'save', '');
  disk.takesTime = true;
  await Promise.all([engine.save(join('/backup', 'first.rdb')), engine.save(COPY), engine.close()]);
  expect(await readSnapshot(disk.afterPowerLoss(COPY))).toBe('old');
});

it("an aborted snapshot whose temporary file can't be deleted never replaces a newer one", async () => {
  const { engine, disk } = await startWithSnapshot();
  const { rename, remove } = disk;
  let finishRename: (() => void) | undefined;
  disk.rename = (...paths) => {
    finishRename ??= disk.holdNextAsyncOperation();
    return rename.apply(disk, paths);
  };
  engine.call('BGSAVE');
  await until('the rename', () => finishRename !== undefined);
  engine.call('SET', 'k', 'new');
  disk.remove = () => assert.fail('EIO');
  expect(() => engine.call('SHUTDOWN')).toThrow('Errors trying to SHUTDOWN');
  disk.remove = remove;
  finishRename?.();
  await engine.close();
  expect(await readSnapshot(disk.afterPowerLoss(SNAPSHOT))).toBe('new');
});

it('restore() gives the AOF a new base file, which is on disk when it returns', async () => {
  const { engine, disk } = await startWithSnapshot({ appendonly: true });
  const snapshot = engine.snapshot();
  engine.call('SET', 'k', 'new');
  engine.restore(snapshot);
  const sizes = [...disk.visibleFiles]
    .filter(([path]) => path.endsWith('.incr.aof'))
    .map(([, content]) => content.length);
  expect([sizes, await reopen({ durableFiles: disk.durableFiles }, readValue)]).toEqual([[0], 'old']);
});

it("rejects writes after restore(), and keeps the old AOF, while the new base file can't be written", async () => {
  const { engine, disk } = await startWithSnapshot({ appendonly: true, appendfsync: 'always' });
  const snapshot = engine.snapshot();
  engine.call('SET', 'k', 'new');
  disk.failsToCreate = true;
  engine.restore(snapshot);
  expect(() => engine.call('APPEND', 'k', '+')).toThrow('MISCONF');
  expect(await reopen(disk, readValue)).toBe('new');
  disk.failsToCreate = false;
  engine.call('CONFIG', 'SET', 'save', '');
  await until('the rewrite', () => {
    engine.clock.advance(100);
    return info(engine, 'aof_last_write_status') === 'ok';
  });
  expect(await reopen(disk, readValue)).toBe('old');
});
