/** Collects the licences of third-party packages that are bundled into a build. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const LICENCE_FILE_NAMES = ['LICENSE', 'LICENSE.md', 'LICENSE.txt', 'License.txt'];

/** Returns the licence texts of the packages that these files belong to. */
export function readLicences(files: readonly string[]): string {
  const directories = new Set(
    files.flatMap((file) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? []),
  );
  const texts = [...directories].sort().map((directory) => {
    const file = LICENCE_FILE_NAMES.map((name) => join(ROOT, directory, name)).find(existsSync);
    if (file === undefined) throw new Error(`No licence file found in ${directory}`);
    return `${directory.replace(/^.*node_modules\//, '')}\n\n${readFileSync(file, 'utf8').trim()}\n`;
  });
  return texts.join('\n---\n\n');
}
