/** The manual as static pages, on a host that only gives files. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, extname, join, normalize, relative } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { buildSite } from '../../build/site/site.ts';
import { chromiumPath, launchChromium } from '../support/lab/browser.ts';

/** Of a page with all that it loads, compressed; and of the whole site. */
const MOST_FOR_PAGE = 60_000;
const MOST_BYTES = 4_000_000;

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
};

let folder: string;
let files: readonly string[];
let server: Server;
let url: string;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'tidelock-site-'));
  await buildSite(folder);
  files = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((each) => each.isFile())
    .map((each) => relative(folder, join(each.parentPath, each.name)));
  server = createServer(({ url = '' }, response) => {
    const file = join(folder, new URL(url, 'http://site').pathname);
    response.writeHead(200, { 'content-type': TYPES[extname(file)] ?? 'application/json' });
    response.end(readFileSync(file));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => {
  server.close();
  rmSync(folder, { recursive: true });
});

const read = (file: string): string => readFileSync(join(folder, file), 'utf8');

it('is small', () => {
  const sizeOf = (file: string): number => gzipSync(read(file)).length;
  const pages = files.filter((file) => /^(index|docs\/[^/]+)\.html$/.test(file));
  expect(pages.length).toBeGreaterThan(20);
  const shared = sizeOf('site.css') + sizeOf('site.js');
  expect(Math.max(...pages.map(sizeOf)) + shared).toBeLessThan(MOST_FOR_PAGE);
  expect(files.reduce((sum, file) => sum + statSync(join(folder, file)).size, 0)).toBeLessThan(MOST_BYTES);
});

it('lists every page of the manual in its sidebar', () => {
  const sidebar = /<nav aria-label="Pages">.*?<\/nav>/s.exec(read('index.html'))?.[0] ?? '';
  const pages = files.filter((file) => /^docs\/[^/]+\.html$/.test(file));
  expect(pages.filter((page) => !sidebar.includes(`href="${page}"`))).toEqual([]);
});

it('has no link that leads nowhere', () => {
  const wrong = files
    .filter((file) => file.endsWith('.html') && !file.startsWith('play/'))
    .flatMap((file) =>
      [...read(file).matchAll(/ (?:href|src)="([^"]+)"/g)]
        .map(([, link = '']) => link)
        .filter((link) => !/^https?:/.test(link) && !leadsSomewhere(file, link))
        .map((link) => `${file}: ${link}`),
    );
  expect(wrong).toEqual([]);
});

function leadsSomewhere(from: string, link: string): boolean {
  const [path = '', anchor] = link.split('#');
  const file = path === '' ? from : normalize(join(dirname(from), path));
  if (!existsSync(join(folder, file))) return false;
  return anchor === undefined || file.startsWith('play/') || read(file).includes(`id="${decodeURI(anchor)}"`);
}

it.skipIf(chromiumPath === undefined)('finds words, and runs examples where they stand', async () => {
  const browser = await launchChromium();
  try {
    const page = await browser.newPage();
    const complaints: string[] = [];
    page.on('console', (message) => complaints.push(message.text()));
    page.on('pageerror', ({ message }) => complaints.push(message));
    await page.goto(`${url}/index.html`);
    await page.keyboard.press('/');
    await page.keyboard.type('debugger backwards');
    await page.locator('#found a').first().waitFor();
    await page.keyboard.press('Enter');
    await page.waitForURL(/debugger\.html/);
    await page.getByText('Run it here').first().click();
    await page.frameLocator('iframe').getByText('(error) SOLDOUT pears').waitFor();
    await page.goto(`${url}/docs/cli.html`);
    await page.getByText('Run it here').first().click();
    await page.frameLocator('iframe').getByText('> set greeting hello').waitFor();
    await page.goto(`${url}/docs/picture/run.html`);
    await page.getByLabel('Time of the run').press('ArrowLeft');
    expect(await page.locator('#events [aria-current]').textContent()).toMatch(/^1\.0\d+ s /);
    const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core'), 'utf8');
    for (const path of ['index.html', 'docs/cli.html', 'docs/picture/run.html']) {
      await page.goto(`${url}/${path}`);
      const found = (await page.evaluate(`${axe};axe.run()`)) as {
        readonly violations: readonly { id: string }[];
      };
      expect(
        found.violations.map(({ id }) => id),
        path,
      ).toEqual([]);
    }
    expect(complaints).toEqual([]);
  } finally {
    await browser.close();
  }
});
