/** The licences of packages that become a part of what is built. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const NAMES = ['LICENSE', 'LICENSE.md', 'LICENSE.txt', 'License.txt'];

/** The texts for the packages that these files are from. */
export function licencesOf(files: readonly string[]): string {
  const folders = new Set(files.flatMap((file) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? []));
  const texts = [...folders].sort().map((folder) => {
    const file = NAMES.map((name) => join(ROOT, folder, name)).find(existsSync);
    if (file === undefined) throw new Error(`${folder} has no file with its licence`);
    return `${folder.replace(/^.*node_modules\//, '')}\n\n${readFileSync(file, 'utf8').trim()}\n`;
  });
  return texts.join('\n---\n\n');
}
