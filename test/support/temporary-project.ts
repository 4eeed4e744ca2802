/** Creates a user's project for one test. */
import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { onTestFinished } from 'vitest';
import { createTemporaryDirectory } from './temporary-directory.ts';

export type ProjectFiles = Readonly<Record<string, string | Buffer>>;

/** Writes the files to a temporary directory, and makes that the working directory until the test ends. */
export function enterProject(files: ProjectFiles): void {
  const [before, root] = [process.cwd(), realpathSync(createTemporaryDirectory())];
  onTestFinished(() => {
    process.chdir(before);
  });
  process.chdir(root);
  for (const [name, text] of Object.entries({ 'package.json': '{}', ...files })) {
    mkdirSync(dirname(name), { recursive: true });
    writeFileSync(name, text);
  }
}
