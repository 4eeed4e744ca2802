/**
 * Keeps the manual's old addresses working. Until 0.3, every guide was directly in docs/, and released versions print
 * those paths in their messages.
 */
import { posix } from 'node:path';
import { readContents } from '../../docs/.vitepress/contents.ts';

const MOVED_PAGE_PATTERN = /^docs\/(?:embedded|locks|script-tools|test-tools)\/([^/]+)\.md$/;

/** Returns an HTML page for each old address, by its path on the site. */
export function renderRedirects(): ReadonlyMap<string, string> {
  const redirects = new Map<string, string>();
  for (const { path } of readContents()) {
    const [, name] = MOVED_PAGE_PATTERN.exec(path) ?? [];
    if (name === undefined) continue;
    redirects.set(`docs/${name}.html`, redirectTo(posix.relative('docs', path).replace(/\.md$/, '.html')));
  }
  return redirects;
}

/** The script keeps the anchor, which a `refresh` would drop. */
function redirectTo(target: string): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="robots" content="noindex">
<title>This page has moved</title>
<script>location.replace('${target}' + location.hash)</script>
<p>This page has <a href="${target}">moved</a>.</p>
</html>
`;
}
