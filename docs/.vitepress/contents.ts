/** Reads the table of contents, docs/README.md, and the index of each manual that it links to. They are the only source of the sidebar. */
import { readFileSync } from 'node:fs';
import { linksOf, resolveLink } from './link.ts';

export interface Entry {
  readonly group: string;
  /** Markdown. */
  readonly title: string;
  /** Relative to the root of the repository. */
  readonly path: string;
  readonly description: string;
}

export const CONTENTS_PAGE = 'docs/README.md';

const read = (page: string): string => readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8');

/** Each manual is a group, under its index's title. It ends with the index itself. */
export function readContents(): readonly Entry[] {
  const indexes = linksOf(read(CONTENTS_PAGE), CONTENTS_PAGE)
    .map(({ path }) => path)
    .filter((path) => /^docs\/[^/]+\/README\.md$/.test(path));
  const manuals = indexes.flatMap((path) => {
    const group = /(?<=^# ).*/.exec(read(path))?.[0] ?? '';
    return [...readEntries(path, group), { group, title: 'All pages', path, description: '' }];
  });
  return [...manuals, ...readEntries(CONTENTS_PAGE, 'General')];
}

/** Parses bullets of the form `- [Title](path.md): description`. */
function readEntries(page: string, group: string): readonly Entry[] {
  return [...read(page).matchAll(/^- \[(.+?)\]\((.+?)\):? *(.*)$/gm)].map(
    ([, title = '', target = '', description = '']) => ({
      group,
      title,
      path: resolveLink(target, page).path,
      description,
    }),
  );
}
