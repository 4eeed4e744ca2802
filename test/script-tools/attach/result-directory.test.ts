import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { ResultDirectory } from '../../../src/script-tools/attach/result-directory.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

let path: string;
beforeEach(() => {
  path = createTemporaryDirectory();
});

it("ResultDirectory.write() overwrites its own earlier file of the same name, but not another writer's", () => {
  const directory = new ResultDirectory(path);
  directory.write('a', { runs: 1 });
  directory.write('a', { runs: 2 });
  new ResultDirectory(path).write('a', { runs: 3 });
  const contents = readdirSync(path).map((name) => readFileSync(join(path, name), 'utf8'));
  expect(contents.sort()).toEqual(['{"runs":2}', '{"runs":3}']);
});

it('a write failure emits a warning instead of throwing, unless the directory was deleted', () => {
  const directory = new ResultDirectory(path);
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  rmSync(path, { recursive: true });
  directory.write('a', {});
  expect(warn).not.toHaveBeenCalled();
  writeFileSync(path, 'a file');
  directory.write('a', {});
  expect(warn.mock.calls).toEqual([
    [expect.stringMatching(/write the script coverage or profile: Error: (ENOTDIR|ENOENT)/)],
  ]);
  warn.mockRestore();
});
