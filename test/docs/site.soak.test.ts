/** Builds the documentation site, serves it below a path of a static host, and uses it in Chromium. */
import { execFile } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { dirname, extname, join } from 'node:path';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import type { Browser, Page } from 'playwright-core';
import { createMarkdownRenderer } from 'vitepress';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { createSSRApp } from 'vue';
import { renderToString } from 'vue/server-renderer';
import { readContents } from '../../docs/.vitepress/contents.ts';
import { markdown } from '../../docs/.vitepress/markdown.ts';
import { sampleCases } from '../support/effort.ts';
import { chromiumPath } from '../support/installed.ts';
import { launchChromium } from '../support/lab/browser.ts';
import { ROOT } from '../support/project-files.ts';
import { RUN_FROM_SOURCE_FLAGS } from '../support/source/option.ts';
import { createTemporaryDirectory } from '../support/temporary-directory.ts';

/** The compressed size of a page with its scripts and styles. */
const MAX_PAGE_BYTES = 150_000;
const BUILD_TIMEOUT_MS = 300_000;
const BASE = '/manual';

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
};

let directory: string;
let pages: readonly string[];
beforeAll(async () => {
  directory = createTemporaryDirectory();
  const env = { ...process.env, NODE_ENV: 'production' };
  await promisify(execFile)(process.execPath, [...RUN_FROM_SOURCE_FLAGS, 'build/site/site.ts', directory], {
    cwd: ROOT,
    env,
  });
  pages = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith('.html') && !file.startsWith('play'),
  );
}, BUILD_TIMEOUT_MS);

const read = (file: string): string => readFileSync(join(directory, file), 'utf8');
const linksIn = (page: string): readonly string[] =>
  [...read(page).matchAll(/<[^<>]* (?:href|src)="([^"]+)"/g)].map(([, link = '']) => link);

it('keeps each page, with its scripts and styles, under the size limit', () => {
  const sizes = new Map<string, number>();
  const sizeOf = (file: string): number => {
    if (!sizes.has(file)) sizes.set(file, gzipSync(read(file)).length);
    return sizes.get(file) ?? 0;
  };
  const totals = pages.map((page) =>
    linksIn(page)
      .filter((link) => /assets\/.*\.(js|css)$/.test(link))
      .reduce((sum, link) => sum + sizeOf(join(dirname(page), link)), sizeOf(page)),
  );
  expect(Math.max(...totals)).toBeLessThan(MAX_PAGE_BYTES);
});

it('lists every page of the table of contents in the sidebar', () => {
  const [sidebar = ''] = /<aside class="VPSidebar.*?<\/aside>/s.exec(read('README.html')) ?? [];
  const linked = [...sidebar.matchAll(/href="\.\/([^"]+)\.html"/g)].map(([, page]) => `${page}.md`);
  expect(linked.length).toBeGreaterThan(20);
  expect(linked).toEqual(readContents().map(({ path }) => path));
});

it('has no dead links or anchors', () => {
  const isAlive = (page: string, link: string): boolean => {
    const [path = '', anchor] = decodeURI(link).split('#');
    const file = path === '' ? page : join(dirname(page), path);
    return existsSync(join(directory, file)) && (!anchor || read(file).includes(`id="${anchor}"`));
  };
  const dead = pages.flatMap((page) =>
    linksIn(page)
      .filter((link) => !/^(https?|mailto|data):/.test(link) && !isAlive(page, link))
      .map((link) => `${page}: ${link}`),
  );
  expect(dead).toEqual([]);
});

it('renders text that looks like Vue or VitePress syntax literally', async () => {
  const text = 'Use {{ name }}, <name>, user:100:name and a {tag}';
  const renderer = await createMarkdownRenderer(directory, markdown);
  const html = await renderer.renderAsync(`# Title\n\n${text}\n\n\`{{ code }}\`\n\n<key>`, {
    relativePath: 'page.md',
  });
  const shown = await renderToString(createSSRApp({ template: html }));
  expect(shown).toContain('<p>Use {{ name }}, &lt;name&gt;, user:100:name and a {tag}</p>');
  expect(shown).toContain('<code>{{ code }}</code>');
  expect(shown).toContain('&lt;key&gt;');
});

describe.skipIf(chromiumPath === undefined)('in a browser', () => {
  let server: Server;
  let url: string;
  let browser: Browser;
  let page: Page;
  const problems: string[] = [];
  beforeAll(async () => {
    server = createServer((request, response) => {
      const file = join(directory, new URL(request.url ?? '', 'http://site').pathname.replace(BASE, ''));
      if (!request.url?.startsWith(BASE) || !existsSync(file)) return void response.writeHead(404).end();
      response.writeHead(200, { 'content-type': TYPES[extname(file)] ?? 'application/octet-stream' });
      response.end(readFileSync(file));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}${BASE}`;
    browser = await launchChromium();
    page = await browser.newPage();
    page.on('console', (message) => problems.push(message.text()));
    page.on('pageerror', ({ message }) => problems.push(message));
    page.on('request', (request) => {
      if (request.url().startsWith('http') && !request.url().startsWith(url)) problems.push(request.url());
    });
  });
  afterEach(() => expect(problems.splice(0)).toEqual([]));
  afterAll(async () => {
    await browser.close();
    server.close();
  });

  async function open(path: string): Promise<void> {
    await page.goto(`${url}/${path}`);
    // Vue sets this property when the page has become interactive.
    await page.waitForFunction('document.querySelector("#app").__vue_app__ !== undefined');
  }

  it.each(
    sampleCases(
      [
        ['cron', 'docs/recipes/cron-job.html'],
        ['leader election', 'docs/recipes/leader-election.html'],
        ['linter', 'docs/script-tools/lint.html'],
        ['race condition', 'docs/test-tools/races.html'],
        ['stale-cache.ts', 'examples/20-stale-cache.ts.html'],
        [
          'We deploy on Mondays, and I would like to know before then how I can test a BullMQ worker',
          'docs/recipes/bullmq.html',
        ],
      ] as const,
      2,
    ),
  )('searching for "%s" with the keyboard opens %s', async (query, path) => {
    await open('index.html');
    await page.keyboard.press('/');
    await page.locator('#localsearch-input:focus').waitFor();
    await page.keyboard.insertText(query);
    await page.locator('.result.selected mark').first().waitFor();
    await page.locator('.search-loading:not(.active)').waitFor({ state: 'attached' });
    await page.keyboard.press('Enter');
    await page.waitForURL(({ pathname }) => !pathname.endsWith('index.html'));
    expect(new URL(page.url()).pathname).toBe(`${BASE}/${path}`);
    await page.evaluate('sessionStorage.clear()');
  });

  it.each([
    ['docs/script-tools/debugger.html', 'SOLDOUT pears'],
    ['docs/embedded/guide.html', 'set greeting hello'],
  ])('runs the first sample of %s in the embedded playground', async (path, output) => {
    await open(path);
    await page.getByRole('button', { name: 'Run it here' }).first().click();
    await page.frameLocator('iframe').getByText(output).first().waitFor();
  });

  it.each([
    ['index.html', 390],
    ['docs/test-tools/races.html', 390],
    ['docs/test-tools/races.html', 1366],
  ])(
    "the sample race reports on %s show both clients' columns in a window %i pixels wide",
    async (path, width) => {
      const usual = page.viewportSize();
      await page.setViewportSize({ width, height: 800 });
      await open(path);
      const edges = await page.evaluate<number[]>(
        "[...document.querySelectorAll('.race-report .caller-1 small')].map((line) => line.getBoundingClientRect().right)",
      );
      if (usual !== null) await page.setViewportSize(usual);
      expect(edges.length).toBeGreaterThan(1);
      expect(Math.max(...edges)).toBeLessThan(width);
    },
  );

  it("the left arrow key selects an earlier event in the lock-safety lab's example run", async () => {
    await open('docs/test-tools/lab.html');
    await page.getByRole('link', { name: 'step through it' }).click();
    await page.waitForURL(/picture\/run\.html/);
    const current = page.locator('.lab-run [aria-current=true]');
    expect(await current.getAttribute('class')).toBe('violation');
    await page.getByLabel('Time in the run').press('ArrowLeft');
    expect(await current.getAttribute('class')).not.toBe('violation');
    expect(await current.textContent()).toMatch(/^\d+\.\d{3} s \w/);
  });

  it.each(
    sampleCases(
      [
        ['index.html', 'light'],
        ['docs/embedded/guide.html', 'light'],
        ['docs/reference/race.html', 'dark'],
        ['docs/picture/run.html', 'dark'],
      ] as const,
      2,
    ),
  )('%s passes the accessibility checks of axe in %s mode', async (path, colorScheme) => {
    await page.emulateMedia({ colorScheme });
    await open(path);
    const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core'), 'utf8');
    const violations = await page.evaluate(
      `${axe};axe.run().then(({ violations }) => violations.map(({ id, nodes }) => id + ': ' + nodes[0].html))`,
    );
    expect(violations).toEqual([]);
  });
});
