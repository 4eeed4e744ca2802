/** `explore` and the module mocks pass the built guard to child processes. Tests run from source, so each worker builds it. */
import { mkdirSync, renameSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { writeGuard } from '../../build/guard.ts';
import { oncePerProcess } from '../../src/test-tools/intercept/base/realm.ts';
import { ROOT } from './project-files.ts';

const DIRECTORY = join(ROOT, 'node_modules/.cache/tidelock-guard');
const file = oncePerProcess('guard file', () => join(DIRECTORY, 'guard.cjs'));

await oncePerProcess('guard build', async () => {
  // Other workers may be reading the file.
  const unfinished = join(DIRECTORY, `${process.pid}`);
  mkdirSync(unfinished, { recursive: true });
  await writeGuard(unfinished);
  renameSync(join(unfinished, 'guard.cjs'), file);
  rmdirSync(unfinished);
});
