/** Creates a user's project for one test. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';

export type ProjectFiles = Readonly<Record<string, string | Buffer>>;

/** Writes the files to a temporary directory, and makes that the working directory until the test ends. */
export function enterProject(files: ProjectFiles): void {
  const [before, root] = [process.cwd(), realpathSync(mkdtempSync(join(tmpdir(), 'tidelock-project-')))];
  onTestFinished(() => {
    process.chdir(before);
    rmSync(root, { recursive: true });
  });
  process.chdir(root);
  for (const [name, text] of Object.entries({ 'package.json': '{}', ...files })) {
    mkdirSync(dirname(name), { recursive: true });
    writeFileSync(name, text);
  }
}
