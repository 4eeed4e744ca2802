/** The table of contents lists every page of the manual, and every link leads to a file and a heading that exist. */
import { existsSync, globSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { CONTENTS_PAGE, readContents } from '../../docs/.vitepress/contents.ts';
import { type Link, linksOf, withoutCodeBlocks } from '../../docs/.vitepress/link.ts';
import { anchorsOf } from '../../docs/generator/markdown.ts';
import { listPages } from '../support/docs/page.ts';
import { ROOT, readProjectFile } from '../support/project-files.ts';

const PAGES = listPages();

function isDead({ path, anchor }: Link): boolean {
  if (!existsSync(join(ROOT, path))) return true;
  if (anchor === '') return false;
  const headings = withoutCodeBlocks(readProjectFile(path)).match(/(?<=^#{1,6} ).*/gm) ?? [];
  return !anchorsOf(headings.map((heading) => heading.replace(/\]\(.*?\)/g, ''))).includes(anchor);
}

it('the table of contents lists every page once', () => {
  const listed = readContents()
    .map(({ path }) => path)
    .filter((path) => path.startsWith('docs/'));
  expect([CONTENTS_PAGE, ...listed].toSorted()).toEqual(PAGES.toSorted());
});

it('the index of the examples lists each of them once', () => {
  const listed = linksOf(readProjectFile('examples/README.md'), 'examples/README.md').map(
    ({ target }) => target,
  );
  const files = globSync('**/*.ts', { cwd: join(ROOT, 'examples') });
  expect(listed.toSorted()).toEqual(files.map((file) => file.replaceAll('\\', '/')).toSorted());
});

/** The manual relies on these for its details. */
const CODE_READMES = [
  'bench/README.md',
  'build/releasing.md',
  'examples/README.md',
  'src/README.md',
  'lua/locks/README.md',
  'src/cli/README.md',
  'src/locks/README.md',
  'src/script-tools/README.md',
  'src/test-runners/README.md',
  'test/locks/model/README.md',
];

it.each(['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md', ...CODE_READMES, ...PAGES])(
  '%s has no dead links',
  (page) => {
    const dead = linksOf(readProjectFile(page), page).filter(isDead);
    expect(dead.map(({ target }) => target)).toEqual([]);
  },
);

it('detects a missing file and a missing heading, and ignores links in code', () => {
  const markdown =
    '[a](gone.md) [b](README.md#gone) [c](README.md#manual) `[d](code.md)`\n```\n[e](code.md)\n```';
  const dead = linksOf(markdown, 'docs/page.md').filter(isDead);
  expect(dead.map(({ target }) => target)).toEqual(['gone.md', 'README.md#gone']);
});
