/** Finds the links between the manual's files, and maps those files to pages of the site. */
import { statSync } from 'node:fs';
import { posix } from 'node:path';

export interface Link {
  /** The link as it is written. */
  readonly target: string;
  /** The linked file, relative to the root of the repository. */
  readonly path: string;
  /** Empty if the link doesn't point to a heading. */
  readonly anchor: string;
}

export const isPicture = (path: string): boolean => /\.(svg|png|gif|jpe?g|webp)$/.test(path);

export const isExternal = (target: string): boolean => /^[a-z]+:/.test(target);

export const withoutCodeBlocks = (markdown: string): string =>
  markdown.replace(/^[ >]*(`{3,})[^`\n]*\n[\s\S]*?^[ >]*\1`*$/gm, '');

/** Lists the links and pictures of a page, except for those on other websites. */
export function linksOf(markdown: string, page: string): readonly Link[] {
  const prose = withoutCodeBlocks(markdown).replace(/(`+)[^`].*?\1/g, 'code');
  return [...prose.matchAll(/\]\(([^)\s]+)|^\[[^\]]+\]: (\S+)|<img [^>]*src="([^"]+)"/gm)]
    .map(([, inline, defined, image]) => inline ?? defined ?? image ?? '')
    .filter((target) => !isExternal(target))
    .map((target) => resolveLink(target, page));
}

export function resolveLink(target: string, page: string): Link {
  const [file = '', anchor = ''] = decodeURI(target).split('#');
  const path = file === '' ? page : posix.join(posix.dirname(page), file).replace(/\/$/, '');
  return { target, path, anchor };
}

/** Returns the Markdown file that shows a file or directory of the repository on the site. */
export function pageOf(path: string): string {
  if (path.endsWith('.md')) return path;
  const stats = statSync(new URL(`../../${path}`, import.meta.url), { throwIfNoEntry: false });
  return stats?.isDirectory() ? `${path}/index.md` : `${path}.md`;
}
