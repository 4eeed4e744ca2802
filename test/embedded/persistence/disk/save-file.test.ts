/** Tests that whatever happens during a save, either the old file or the new one exists intact. */
import { describe, expect, it } from 'vitest';
import {
  type DiskProcedure,
  runProcedureAsync,
  runProcedureSync,
} from '../../../../src/embedded/persistence/disk/disk-operation.ts';
import { saveFile } from '../../../../src/embedded/persistence/disk/save-file.ts';
import { SimulatedDisk } from '../snapshot/simulated-disk.ts';

const PATH = '/data/dump.rdb';

function save(disk: SimulatedDisk, ...texts: string[]): DiskProcedure<number> {
  const pieces = texts.map((text) => Buffer.from(text));
  return saveFile({ next: () => pieces.shift() }, { disk, path: PATH, tempFileId: 'ab12' });
}

describe('saving a file atomically', () => {
  it.each([
    ['synchronously', async (procedure: DiskProcedure<number>) => runProcedureSync(procedure)],
    ['asynchronously', runProcedureAsync],
  ])('makes the file survive a power loss as soon as the save completes, when run %s', async (_how, run) => {
    const disk = new SimulatedDisk();
    expect(await run(save(disk, 'one ', 'two'))).toBe(7);
    expect(disk.afterPowerLoss(PATH)?.toString()).toBe('one two');
    expect(disk.files).toEqual([PATH]);
  });

  it('leaves an intact file and no temporary files if any operation fails', () => {
    for (let failsAt = 1; ; failsAt++) {
      const disk = new SimulatedDisk();
      runProcedureSync(save(disk, 'old'));
      const before = disk.operations;
      disk.failsAt = before + failsAt;
      try {
        runProcedureSync(save(disk, 'new ', 'one'));
        if (disk.operations < disk.failsAt) break;
      } catch (error) {
        expect(String(error)).toContain('ENOSPC');
      }
      expect(['old', 'new one']).toContain(disk.read(PATH)?.toString());
      expect(disk.files).toEqual([PATH]);
    }
  });

  it('leaves the old or the new file after a power loss at any operation', () => {
    for (let stopsAt = 1; stopsAt < 12; stopsAt++) {
      const disk = new SimulatedDisk();
      runProcedureSync(save(disk, 'old'));
      const procedure = save(disk, 'new ', 'one');
      let step = procedure.next();
      for (let operation = 0; operation < stopsAt && !step.done; operation++)
        step = procedure.next(step.value.runSync());
      expect(['old', 'new one']).toContain(disk.afterPowerLoss(PATH)?.toString());
    }
  });
});
