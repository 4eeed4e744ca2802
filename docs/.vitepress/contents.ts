/** Reads the table of contents, docs/README.md. It is the only source of the sidebar. */
import { readFileSync } from 'node:fs';
import { resolveLink } from './link.ts';

export interface Entry {
  readonly group: string;
  /** Markdown. */
  readonly title: string;
  /** Relative to the root of the repository. */
  readonly path: string;
  readonly description: string;
}

export const CONTENTS_PAGE = 'docs/README.md';

/** Parses `## Group` headings, each followed by bullets of the form `- [Title](path.md): description`. */
export function readContents(): readonly Entry[] {
  const markdown = readFileSync(new URL('../README.md', import.meta.url), 'utf8');
  const [, ...groups] = markdown.split(/^## /m);
  return groups.flatMap((text) =>
    [...text.matchAll(/^- \[(.+?)\]\((.+?)\):? *(.*)$/gm)].map(
      ([, title = '', target = '', description = '']) => ({
        group: text.slice(0, text.indexOf('\n')).trim(),
        title,
        path: resolveLink(target, CONTENTS_PAGE).path,
        description,
      }),
    ),
  );
}
