/** Lets a test run `exec` or `fuzz` from source. They look for the built guard next to the process's main file. */
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { writeGuard } from '../../../build/guard.ts';
import { createTemporaryDirectory } from '../temporary-directory.ts';

export function useBuiltGuard(): void {
  const directory = createTemporaryDirectory();
  const { argv } = process;
  beforeAll(async () => {
    await writeGuard(directory);
    process.argv = argv.with(1, join(directory, 'guard.cjs'));
  });
  afterAll(() => void (process.argv = argv));
}
