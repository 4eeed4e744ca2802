/** The pages that people write, as opposed to the generated reference. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../project-files.ts';

/** Returns the text of the README and of each guide, by its path from the repository's root. */
export function readGuides(): ReadonlyMap<string, string> {
  const guides = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })
    .map((name) => `docs/${name.replaceAll('\\', '/')}`)
    .filter((path) => path.endsWith('.md') && !/^docs\/(reference\/|\.)/.test(path));
  return new Map(['README.md', ...guides].map((path) => [path, readFileSync(join(ROOT, path), 'utf8')]));
}
