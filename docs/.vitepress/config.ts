/** The configuration of the documentation site. Run it with `npm run site` or `npm run site:dev`, which first fill stage/. */
import { readFileSync } from 'node:fs';
import { type DefaultTheme, defineConfig } from 'vitepress';
import { CONTENTS_PAGE, readContents } from './contents.ts';
import { markdown } from './markdown.ts';
import { options, searchOptions, splitIntoSections } from './search.ts';

/** Blocks requests to other hosts. VitePress needs inline scripts and styles. */
const CONTENT_SECURITY_POLICY =
  "default-src 'self' 'unsafe-inline' data:; base-uri 'none'; form-action 'none'";

const ICON = new URL('../../src/script-tools/playground/page/icon.svg', import.meta.url);

const linkTo = (page: string): string => `/${page.replace(/\.md$/, '')}`;

function sidebar(): DefaultTheme.SidebarItem[] {
  const entries = readContents();
  return [...new Set(entries.map(({ group }) => group))].map((group, index) => ({
    text: group,
    // VitePress also opens the group of the current page.
    collapsed: index > 0,
    items: entries
      .filter((entry) => entry.group === group)
      .map(({ title, path }) => ({ text: title.replaceAll('`', ''), link: linkTo(path) })),
  }));
}

export default defineConfig({
  title: 'tidelock',
  description: 'Redis Lua scripting and distributed locks for Node, with the server in the box.',
  srcDir: '.vitepress/stage',
  outDir: '../site',
  // With relative links, the site works at any path of any static host.
  base: './',
  head: [
    ['meta', { 'http-equiv': 'Content-Security-Policy', content: CONTENT_SECURITY_POLICY }],
    // A relative address would break when the router moves to another directory.
    ['link', { rel: 'icon', href: `data:image/svg+xml;base64,${readFileSync(ICON, 'base64')}` }],
  ],
  ignoreDeadLinks: 'localhostLinks',
  markdown,
  // The search index is one large chunk, which is loaded only when the reader opens the search.
  vite: { build: { chunkSizeWarningLimit: 2_000 } },
  themeConfig: {
    logo: { src: '/icon.svg', alt: '' },
    nav: [
      { text: 'Manual', link: linkTo(CONTENTS_PAGE) },
      { text: 'Examples', link: '/examples/README' },
      // A target keeps VitePress's router from handling the link.
      { text: 'Playground', link: '/play/index.html', target: '_self' },
      { text: 'Changelog', link: '/CHANGELOG' },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        miniSearch: { options, searchOptions, _splitIntoSections: splitIntoSections },
      },
    },
  },
});
