/**
 * Tests a full disk, I/O errors and power loss at any moment: acknowledged writes survive, and failed writes report an
 * error.
 */
import assert from 'node:assert/strict';
import { describe, expect, it } from 'vitest';
import type { Engine } from '../../../../src/embedded/engine/engine.ts';
import { until } from '../../../support/until.ts';
import { SimulatedDisk } from '../snapshot/simulated-disk.ts';
import { engineOn, info, reopen } from './simulated-engine.ts';

describe('an AOF on a failing disk', () => {
  it('keeps every acknowledged write after a power loss at any moment', async () => {
    let isThrough = false;
    for (let stopsAfter = 0; !isThrough; stopsAfter++) {
      const disk = new SimulatedDisk();
      disk.stopsAfter = stopsAfter;
      let confirmed = 0;
      const write = (engine: Engine): void => {
        engine.call('MULTI');
        engine.call('INCR', 'n');
        engine.call('INCR', 'm');
        engine.call('EXEC');
        confirmed++;
      };
      try {
        const { engine } = await engineOn(disk);
        for (let i = 0; i < 3; i++) write(engine);
        engine.call('BGREWRITEAOF');
        while (info(engine, 'aof_rewrite_in_progress') === '1') {
          write(engine);
          await new Promise((resolve) => setImmediate(resolve));
        }
        write(engine);
        isThrough = disk.operations <= stopsAfter;
      } catch (error) {
        expect(String(error)).toMatch(/simulated power loss|MISCONF/i);
      }
      const [n, m] = await reopen(disk, (engine) => engine.call('MGET', 'n', 'm') as string[]);
      expect([stopsAfter, n]).toEqual([stopsAfter, m]);
      expect([stopsAfter, Number(n)]).toSatisfy(() => Number(n) >= confirmed && Number(n) <= confirmed + 1);
    }
  }, 60_000);

  it('is eventually enabled by CONFIG SET appendonly yes during writes, whichever disk operation fails once', async () => {
    for (let failsAt = 1; ; failsAt++) {
      const disk = new SimulatedDisk();
      disk.takesTime = true;
      const { engine } = await engineOn(disk, 'always', false);
      engine.call('INCR', 'n');
      disk.failsAt = disk.operations + failsAt;
      engine.call('CONFIG', 'SET', 'appendonly', 'yes');
      const isReady = (): boolean =>
        info(engine, 'aof_rewrites') !== '0' && info(engine, 'aof_last_write_status') === 'ok';
      for (let i = 0; !isReady(); i++) {
        expect(i).toBeLessThan(1000);
        await new Promise((resolve) => setImmediate(resolve));
        try {
          engine.call('INCR', 'n');
        } catch (error) {
          expect(String(error)).toContain('MISCONF');
        }
        if (info(engine, 'aof_rewrite_in_progress') === '0') engine.clock.advance(1000);
      }
      const isThrough = disk.operations < disk.failsAt;
      disk.failsAt = 0;
      engine.clock.advance(1000);
      engine.call('INCR', 'n');
      const n = engine.call('GET', 'n');
      assert.deepEqual([failsAt, await reopen(disk, (again) => again.call('GET', 'n'))], [failsAt, n]);
      if (isThrough) return;
    }
  }, 60_000);

  it.each([
    ['no', true],
    ['yes', false],
  ])('obeys no-appendfsync-on-rewrite %s (fsync during a rewrite: %s)', async (setting, isSynced) => {
    const disk = new SimulatedDisk();
    const { engine } = await engineOn(disk);
    engine.call('CONFIG', 'SET', 'no-appendfsync-on-rewrite', setting);
    disk.takesTime = true;
    engine.call('BGREWRITEAOF');
    engine.call('SET', 'key', 'written meanwhile');
    const hasIt = (): boolean =>
      [...disk.durableFiles.values()].some((content) => Buffer.from(content).includes('written meanwhile'));
    expect(hasIt()).toBe(isSynced);
    await until('the new base', () => info(engine, 'aof_rewrite_in_progress') === '0');
    engine.clock.advance(1000);
    await until('the sync', hasIt);
  });

  it('does not acknowledge a large write that failed before its command finished', async () => {
    const disk = new SimulatedDisk();
    const { engine } = await engineOn(disk, 'everysec');
    disk.roomForGrowth = 30;
    expect(() => engine.call('SET', 'large', 'x'.repeat(5 * 2 ** 20))).toThrow('No space left on device');
    expect(engine.call('EXISTS', 'other')).toBe(0);
  });

  it('rejects writes while the disk is full, and resumes when space is freed', async () => {
    const disk = new SimulatedDisk();
    const { engine, log } = await engineOn(disk, 'everysec');
    engine.call('SET', 'a', 1);
    disk.roomForGrowth = 30;
    const full = 'MISCONF Errors writing to the AOF file: No space left on device';
    expect(() => engine.call('SET', 'b', 1)).toThrow(full);
    expect(() => engine.call('SET', 'c', 1)).toThrow(full);
    expect(() => engine.call('PING')).toThrow(full);
    expect(() => engine.eval("return redis.call('SET', 'c', '1')")).toThrow(/MISCONF/);
    expect(engine.call('GET', 'a')).toBe('1');
    expect(info(engine, 'aof_last_write_status')).toBe('err');
    engine.clock.advance(1000);
    expect(() => engine.call('SET', 'c', 1)).toThrow(full);
    disk.roomForGrowth = Number.POSITIVE_INFINITY;
    engine.clock.advance(1000);
    expect(engine.call('SET', 'd', 1)).toBe('OK');
    expect(info(engine, 'aof_last_write_status')).toBe('ok');
    expect(log.join()).toMatch(/Error writing to the AOF file: ENOSPC.*looks solved/);
    engine.call('CONFIG', 'SET', 'appendfsync', 'always');
    engine.call('SET', 'e', 1);
    expect(await reopen(disk, (again) => again.call('MGET', 'a', 'b', 'c', 'd', 'e'))).toEqual([
      ...['1', '1', null, '1', '1'],
    ]);
  });

  it.each(['always', 'everysec'])(
    'writes a new base file after a failed fsync, with appendfsync %s',
    async (policy) => {
      const disk = new SimulatedDisk();
      const { engine } = await engineOn(disk, policy);
      engine.call('SET', 'a', 1);
      disk.failsToSync = true;
      const failed = 'MISCONF Errors writing to the AOF file: Input/output error';
      if (policy === 'always') expect(() => engine.call('SET', 'b', 1)).toThrow(failed);
      else engine.call('SET', 'b', 1);
      engine.clock.advance(1000);
      await until('the failure', () => info(engine, 'aof_last_write_status') === 'err');
      expect(() => engine.call('SET', 'c', 1)).toThrow(failed);
      disk.failsToSync = false;
      engine.clock.advance(5000);
      await until('a new base', () => info(engine, 'aof_last_write_status') === 'ok');
      engine.call('CONFIG', 'SET', 'appendfsync', 'always');
      engine.call('SET', 'd', 1);
      expect(await reopen(disk, (again) => again.call('MGET', 'a', 'b', 'c', 'd'))).toEqual([
        '1',
        '1',
        null,
        '1',
      ]);
    },
  );

  it('closes connections instead of acknowledging writes that were lost', async () => {
    const disk = new SimulatedDisk();
    const { engine } = await engineOn(disk);
    const server = await engine.listen({ port: 0 });
    const { RawConnection } = await import('../../../support/wire/raw-connection.ts');
    const writer = await RawConnection.connect(server.port);
    const reader = await RawConnection.connect(server.port);
    expect(await writer.call('SET', 'a', '1')).toBe('+OK\r\n');
    disk.roomForGrowth = 10;
    await expect(writer.call('SET', 'a', '2')).rejects.toThrow();
    expect(await reader.call('SET', 'a', '3')).toMatch(/^-MISCONF Errors writing to the AOF file/);
    reader.close();
    await server.close();
  });
});
