/** Tests the playground in a real browser, as `tidelock play` serves it. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { brotliCompressSync, constants } from 'node:zlib';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { buildPlayground } from '../../../build/playground.ts';
import { type PageServer, servePage } from '../../../src/cli/play/page-server.ts';
import { EXAMPLES } from '../../../src/script-tools/playground/example/all.ts';
import { decodeLink, type LinkState } from '../../../src/script-tools/playground/page/shared/link.ts';
import { ScriptWorkbench } from '../../../src/script-tools/playground/worker/workbench.ts';
import { chromiumPath } from '../../support/installed.ts';
import { launchChromium } from '../../support/lab/browser.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

/** The size limit for the first load, at the fast compression level that hosts use on the fly. */
const MAX_BYTES = 515_000;

/** Only a failing test waits this long. */
const WAIT_MS = 100_000;

const FAST_COMPRESSION = { params: { [constants.BROTLI_PARAM_QUALITY]: 5 } };

let directory: string;
let server: PageServer;
beforeAll(async () => {
  directory = createTemporaryDirectory();
  await buildPlayground(directory);
  server = await servePage(directory, { port: 0 });
});
afterAll(async () => {
  await server.close();
});

it("the playground's first load is under 515 kB compressed", () => {
  const sizes = ['index.html', 'page.css', 'start.js', 'page.js', 'worker.js'].map(
    (name) => brotliCompressSync(readFileSync(join(directory, name)), FAST_COMPRESSION).length,
  );
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(MAX_BYTES);
});

describe.skipIf(chromiumPath === undefined)('the playground page', () => {
  let browser: Browser;
  let page: Page;
  let complaints: string[];
  beforeAll(async () => {
    browser = await launchChromium();
    page = await browser.newPage();
    page.setDefaultTimeout(WAIT_MS);
    page.on('console', (message) => complaints.push(message.text()));
    page.on('pageerror', ({ message }) => complaints.push(message));
  });
  afterAll(() => browser.close());
  /** All tests share one page, because it takes a second to load. Choosing an example resets it. */
  beforeEach(async () => {
    complaints = [];
    if (!page.url().startsWith(server.url)) await page.goto(server.url);
    else await page.selectOption('#example', EXAMPLES[0]?.id ?? '');
    await page.locator('#now', { hasText: '(integer) 3' }).waitFor();
  });
  afterEach(() => expect(complaints).toEqual([]));

  /**
   * Replaces the script by typing. `fill` would only select the old text in the DOM, and the editor drops such a
   * selection when the result of an earlier run arrives.
   */
  async function write(script: string): Promise<void> {
    await page.locator('.cm-content').press('ControlOrMeta+a');
    await page.keyboard.insertText(script);
  }

  async function waitForLink(expected: Partial<LinkState>): Promise<void> {
    const read = async (): Promise<LinkState | undefined> =>
      (await decodeLink(new URL(page.url()).hash, [])).state;
    await expect.poll(read, { timeout: WAIT_MS }).toMatchObject(expected);
  }

  async function typeCommand(client: number, line: string): Promise<void> {
    const prompt = page.getByLabel(`Command for client ${client}`);
    await prompt.fill(line);
    await prompt.press('Enter');
  }

  it('runs a script as you type, and lets you step back with the keyboard', async () => {
    await page.fill('#data', 'SET n 1');
    await page.fill('#keys', 'n');
    await write("local old = redis.call('GET', KEYS[1])\nredis.call('INCR', KEYS[1])\nreturn old");
    await page.locator('#now').getByText('"1"').waitFor();
    expect(await page.locator('#keys-now').textContent()).toMatch(/n\s*changed\s*~\s*"1"\s*"2"/);
    await page.keyboard.press('F9');
    await page.keyboard.press('F9');
    await page.getByText('Variables before line 2').waitFor();
    expect(await page.locator('#now').textContent()).toMatch(/old\s*"1"/);
    expect(await page.locator('.cm-next').textContent()).toBe("redis.call('INCR', KEYS[1])");
    expect(await page.locator('#keys-now').textContent()).not.toMatch(/changed/);
    await page.locator('.cm-content').press('Escape');
    await page.keyboard.press('Tab');
    expect(await page.locator('#editor').evaluate((editor) => editor.matches(':focus-within'))).toBe(false);
  });

  it('stops at breakpoints, which last through edits and a reload, and says if a line never runs', async () => {
    const script =
      'local n = 0\nfor i = 1, 2 do\n  n = n + i\nend\nif n < 0 then\n  n = 0\nend\nreturn n + 39';
    await write(script);
    await page.getByText('(integer) 42').waitFor();
    const toggle = (line: number) =>
      page.locator('.cm-gutterElement:visible', { hasText: `${line}` }).click();
    await toggle(6);
    await page.getByText("This run doesn't reach line 6.").waitFor();
    await toggle(3);
    await page.locator('#now', { hasText: /n\s*0\s*i\s*1/ }).waitFor();
    await page.keyboard.press('F8');
    await page.locator('#now', { hasText: /n\s*1\s*i\s*2/ }).waitFor();
    await page.keyboard.press('F8');
    await page.getByText('(integer) 42').waitFor();
    await page.keyboard.press('Shift+F8');
    await page.locator('#now', { hasText: /n\s*1\s*i\s*2/ }).waitFor();
    await page.locator('.cm-content').press('ControlOrMeta+Home');
    await page.keyboard.press('Enter');
    await page.getByText('Variables before line 4').waitFor();
    await waitForLink({ breakpoints: [4, 7] });
    const draft = await page.inputValue('#example');
    await page.selectOption('#example', 'vote');
    await waitForLink({ example: 'vote' });
    await page.reload();
    await page.selectOption('#example', draft);
    await page.getByText('Variables before line 4').waitFor();
    expect(await page.locator('.cm-breakpoint').allTextContents()).toEqual(['4', '7']);
  });

  it('pauses an endless script that writes, and offers Stop when the console runs it', async () => {
    await write("while true do redis.call('RPUSH', 'log', 'x') end");
    await page.getByRole('button', { name: 'Stop' }).click();
    await page.getByText(/You stopped the script here|It may contain an infinite loop/).waitFor();
    await page.getByRole('button', { name: 'Send script' }).click();
    await page.getByRole('button', { name: 'Stop' }).click();
    await page.getByLabel('Output of client 1').getByText('You stopped the script.').waitFor();
    await typeCommand(1, 'GET stock:tea');
    await page.getByLabel('Output of client 1').getByText('"5"').waitFor();
  });

  it('shows lint diagnostics in the editor and in the list', async () => {
    await write("if redis.call('EXISTS', 'a') then return 1 end");
    await page.locator('#findings').getByText('EXISTS returns a number').waitFor();
    await page.locator('.cm-lintRange-warning', { hasText: 'redis.call' }).waitFor();
  });

  it('discards completions that were requested for a previous script', async () => {
    await write('return 1\n');
    // Delay a request to the worker, as a long-running script would.
    await page.evaluate(`void (globalThis.asked = new Promise((asked) => {
      const post = Worker.prototype.postMessage;
      Worker.prototype.postMessage = function (message) {
        if (message.question?.script.endsWith('redis.') !== true) return post.call(this, message);
        Worker.prototype.postMessage = post;
        asked(() => new Promise((answered) => {
          this.addEventListener('message', ({ data }) => data.kind === 'answer' && setTimeout(answered));
          post.call(this, message);
        }));
      };
    }))`);
    await page.keyboard.type('redis.');
    await page.evaluate('asked.then(() => {})');
    await page.selectOption('#example', EXAMPLES[1]?.id ?? '');
    await page.evaluate('asked.then((answer) => answer())');
    expect(await page.locator('.cm-tooltip').count()).toBe(0);
  });

  it('stops offering completions when a name has been typed in full', async () => {
    await write('local key = 1\nreturn ');
    await page.keyboard.type('ke');
    const completions = page.locator('.cm-tooltip-autocomplete');
    await completions.getByText('KEYS').waitFor();
    await page.keyboard.type('y');
    await completions.waitFor({ state: 'detached' });
    await page.keyboard.press('Enter');
    expect(await page.locator('.cm-line').allTextContents()).toEqual(['local key = 1', 'return key', '']);
  });

  it('stays usable after a script with an infinite loop is stopped or terminated', async () => {
    // The next test loads the page again, without these stubs.
    onTestFinished(async () => void (await page.goto('about:blank')));
    // Disable the 5 s timer that replaces a worker which is slow to start, so that only Stop can replace it.
    await page.evaluate(`{
      const start = setTimeout;
      globalThis.setTimeout = (callback, ms, ...args) => (ms >= 5000 ? 0 : start(callback, ms, ...args));
    }`);
    // The worker pauses a loop by itself after 5 s. So deliver the stop after the first time slice, and make its clock
    // count readings instead of real time.
    const worker = page.workers().at(-1)!;
    await worker.evaluate(`{
      const startMs = performance.now();
      globalThis.readings = 0;
      performance.now = () => startMs + ++readings;
      addEventListener('message', ({ data }) => {
        if (data.kind === 'run' && data.input.script === 'while true do end') onmessage({ data: { kind: 'stop' } });
      });
    }`);
    await write('while true do end');
    await page.getByText('You stopped the script here.').waitFor();
    expect(await worker.evaluate('readings')).toBeGreaterThanOrEqual(50);
    // Only terminating the worker stops a built-in function. A slow one might return first, so make this one block forever.
    await worker.evaluate(`{
      const { repeat } = String.prototype;
      String.prototype.repeat = function (count) {
        while (String(this) === 'stuck');
        return repeat.call(this, count);
      };
    }`);
    await write("return string.rep('stuck', 1000)");
    await page.getByRole('button', { name: 'Stop' }).click();
    await page.getByText('so it was terminated').waitFor();
    expect(await page.textContent('#place')).toBe('terminated');
    await waitForLink({ script: "return string.rep('stuck', 1000)" });
    await typeCommand(1, 'GET stock:tea');
    await page.getByLabel('Output of client 1').getByText('"5"').waitFor();
    await write('return 42');
    await page.getByText('(integer) 42').waitFor();
  });

  it('shows the estimate of each line and a plot of its growth, until the script changes', async () => {
    await page.fill('#data', 'RPUSH jobs a b');
    await write("local jobs = redis.call('LRANGE', 'jobs', 0, -1)\nreturn #jobs + 40");
    await page.getByText('(integer) 42').waitFor();
    await page.click('#time');
    await page.getByText('Its work is linear in "jobs", mostly on line 1.').waitFor();
    expect(await page.locator('.cm-time').first().getAttribute('data-time')).toMatch(/ µs$/);
    expect(await page.locator('#cost circle').count()).toBe(5);
    await write('return 1');
    await page.locator('#cost').waitFor({ state: 'hidden' });
  });

  it('restores the same state from a share link in a fresh browser profile', async () => {
    await page.fill('#data', 'SET n 1');
    const script = "local n = redis.call('INCR', 'n')\nreturn n";
    await write(script);
    await page.getByText('(integer) 2').waitFor();
    await page.keyboard.press('F9');
    await page.getByText('Variables before line 2').waitFor();
    await waitForLink({ script, step: 2 });
    const other = await (await browser.newContext()).newPage();
    await other.goto(page.url());
    await other.getByText('Variables before line 2').waitFor();
    for (const part of ['main', 'footer'])
      expect(await other.locator(part).textContent()).toBe(await page.locator(part).textContent());
    await other.context().close();
  });

  it('can be downloaded as a single file that runs offline', async () => {
    await write("return redis.call('INCR', 'n') + 41");
    await page.getByText('(integer) 42').waitFor();
    const coming = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Download page' }).click();
    const file = join(directory, 'saved.html');
    await (await coming).saveAs(file);
    const context = await browser.newContext({ offline: true });
    const saved = await context.newPage();
    saved.on('console', (message) => complaints.push(message.text()));
    saved.on('pageerror', ({ message }) => complaints.push(message));
    await saved.goto(`file://${file}`);
    await saved.getByText('(integer) 42').waitFor();
    await context.close();
  });

  it('runs every example and can step back in it', async () => {
    // The first example is already open, so it comes last.
    for (const { id, ...example } of EXAMPLES.toReversed()) {
      const { reply = '' } = await new ScriptWorkbench().run(
        { ...example, functionName: '', server: '', nowMs: 1e12 },
        async () => true,
      );
      await page.selectOption('#example', id);
      await page.locator('#now', { hasText: reply }).waitFor();
      await page.keyboard.press('F9');
      await page.getByText(/^Variables before line \d+$/).waitFor();
    }
  });

  it('reports a broken link and opens an example instead', async () => {
    await page.goto(`${server.url}#1.abc`);
    await page.getByText('This link is broken').waitFor();
    await page.getByText('finished · step').waitFor();
  });

  it('opens a new link even if the page updates its own URL at the same moment', async () => {
    await page.evaluate(
      "{ const own = location.href; location.hash = '#1.abc'; history.replaceState(null, '', own); }",
    );
    await page.getByText('This link is broken').waitFor();
  });

  it("unblocks one client's BLPOP when another client pushes", async () => {
    await page.getByRole('button', { name: 'Add client' }).click();
    await typeCommand(1, 'BLPOP jobs 0');
    await page.getByText('blocked…').waitFor();
    await typeCommand(2, 'RPUSH jobs mail');
    await page.getByLabel('Output of client 1').getByText('"mail"').waitFor();
  });

  it('shows the same data in the console and in the Data panel', async () => {
    const [data, output] = [page.locator('#keys-now'), page.getByLabel('Output of client 1')];
    await typeCommand(1, 'SET greeting hello');
    await data.getByText('"hello"').waitFor();
    await page.fill('#data', 'SET stock:tea 100');
    await data.getByText('"98"').waitFor();
    expect(await data.textContent()).not.toContain('hello');
    await output.getByText('were reset').waitFor();
    await typeCommand(1, 'GET stock:tea');
    await output.getByText('"98"').waitFor();
    await page.locator('.commands button').first().click();
    await page.getByText('Variables before line 1').waitFor();
    await typeCommand(1, 'GET stock:tea');
    await output.getByText('"100"').waitFor();
  });

  it('lets you return to your script through the menu or Back after choosing an example', async () => {
    const mine = page.locator('#now', { hasText: '"mine"' });
    await page.fill('#args', 'mine');
    await write('return ARGV[1]');
    await mine.waitFor();
    await waitForLink({ script: 'return ARGV[1]' });
    const draft = await page.inputValue('#example');
    for (const goBack of [() => page.goBack(), () => page.selectOption('#example', draft)]) {
      await page.selectOption('#example', 'vote');
      await page.locator('#now', { hasText: 'VOTED' }).waitFor();
      await waitForLink({ example: 'vote' });
      await goBack();
      await mine.waitFor();
      expect(await page.inputValue('#example')).toBe(draft);
    }
  });

  it("shows an example's explanatory text while you edit that example, and hides it for your own script", async () => {
    await write(EXAMPLES[0]?.script.replace('KEYS[1]))', 'KEYS[1]) or 0)') ?? '');
    await page.fill('#keys', 'stock:milk sales');
    await page.locator('#now', { hasText: 'only 0 left' }).waitFor();
    expect(await page.isVisible('#lesson')).toBe(true);
    await write('return 1');
    await page.locator('#lesson').waitFor({ state: 'hidden' });
  });

  it('lists a warning once, even if it applies to two positions in a line', async () => {
    await page.selectOption('#example', 'session');
    await page.locator('.cm-lintRange-warning', { hasText: 'field' }).nth(1).waitFor();
    expect(await page.locator('#findings li').count()).toBe(1);
  });

  it.each([
    ['a phone', { width: 375, height: 667 }, ['#now']],
    ['a small laptop', { width: 1366, height: 700 }, ['#now', '#clients input', '#keys', '#data']],
  ])(
    'keeps the reply visible without scrolling after Run is clicked, on the screen of %s',
    async (_device, viewport, selectors) => {
      const small = await browser.newPage({ viewport });
      await small.goto(server.url);
      await small.locator('#now', { hasText: '(integer) 3' }).waitFor();
      await small.click('#run');
      const bar = await small.locator('footer').boundingBox();
      for (const selector of selectors) {
        const { y = -1, height = 0 } = (await small.locator(selector).boundingBox()) ?? {};
        expect(y, selector).toBeGreaterThanOrEqual(0);
        expect(y + height, selector).toBeLessThanOrEqual(bar?.y ?? 0);
      }
      expect(await small.evaluate('document.documentElement.scrollWidth')).toBe(viewport.width);
      await small.close();
    },
  );

  it('pauses an infinite loop automatically and explains why', async () => {
    await write('while true do end');
    await waitForLink({ script: 'while true do end', step: undefined });
    await page.getByText('It may contain an infinite loop.').waitFor();
  });

  it('searches vector sets without WebAssembly, and refuses SCRIPT DEBUG', async () => {
    await page.fill('#data', 'VADD v VALUES 2 1 0 east\nVADD v VALUES 2 0 1 north');
    await write("return redis.call('VSIM', 'v', 'VALUES', 2, 0.1, 1, 'COUNT', 1)");
    await page.locator('#now', { hasText: '"north"' }).waitFor();
    for (const command of ['SCRIPT DEBUG YES', 'EVAL "return 1" 0']) {
      await page.getByLabel('Command for client 1').fill(command);
      await page.getByLabel('Command for client 1').press('Enter');
    }
    await page.getByLabel('Output of client 1').getByText('not available in the playground').waitFor();
  });

  it('shows an error for commands that need sockets, which a browser lacks', async () => {
    await page.fill('#data', 'REPLICAOF 127.0.0.1 1');
    await page
      .locator('#data-errors', { hasText: 'line 1: ERR sockets are not available outside Node.js' })
      .waitFor();
    await page.getByLabel('Command for client 1').fill('MIGRATE 127.0.0.1 1 stock:tea 0 10');
    await page.getByLabel('Command for client 1').press('Enter');
    await page
      .getByLabel('Output of client 1')
      .getByText(/sockets are not available|NOKEY/)
      .waitFor();
    await write("return redis.call('MIGRATE', '127.0.0.1', 1, 'a', 0, 10)");
    await page.locator('#now', { hasText: '(error)' }).waitFor();
  });

  it('renders HTML in replies and data as plain text', async () => {
    const evil = '<img src=x onerror=alert(1)>';
    await page.fill('#data', `SET "${evil}" "${evil}"`);
    await write(`return '${evil}'`);
    await page.locator('#now').getByText(evil).waitFor();
    expect(await page.locator('img').count()).toBe(0);
  });

  it('stays usable with many keys and a large reply', async () => {
    await page.fill('#data', `EVAL "for i = 1, 10000 do redis.call('SET', 'key' .. i, i) end" 0`);
    await write("redis.call('DEL', 'key7')\nreturn string.rep('x', 5e6)");
    await page.getByText('5,000,002 characters').waitFor();
    expect(await page.locator('#keys-now').textContent()).toMatch(/key7\s*deleted[\s\S]*and 9,900 more keys/);
  });

  it('has no serious accessibility violations according to axe', async () => {
    const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core'), 'utf8');
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme });
      // Evaluate axe directly, because the page blocks injected script elements.
      const found = await page.evaluate(`${axe};axe.run()`);
      const { violations } = found as {
        readonly violations: readonly { id: string; impact: string; nodes: { html: string }[] }[];
      };
      expect(violations.map(({ id, nodes }) => [id, nodes.map(({ html }) => html)])).toEqual([]);
    }
  });
});
