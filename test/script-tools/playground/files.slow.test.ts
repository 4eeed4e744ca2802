/** Tests in a real browser that the playground never loses or overwrites text, whatever happens to the files on disk. */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import * as fc from 'fast-check';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { buildPlayground } from '../../../build/playground.ts';
import { datasetOf } from '../../../src/cli/play/dataset.ts';
import {
  jsonResponse,
  type PageOptions,
  type PageServer,
  servePage,
} from '../../../src/cli/play/page-server.ts';
import { createRequestHandler } from '../../../src/cli/play/play.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { encodeLink } from '../../../src/script-tools/playground/page/shared/link.ts';
import { quickOrFull } from '../../support/effort.ts';
import { chromiumPath } from '../../support/installed.ts';
import { launchChromium } from '../../support/lab/browser.ts';
import { withSlashes } from '../../support/project-files.ts';
import { sampleOf } from '../../support/property.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

/** Only a failing test waits this long. */
const WAIT_MS = 100_000;
/** Lets the test decide when the page polls. */
const MANUAL_POLLING = 'globalThis.setInterval = (poll) => void (globalThis.poll = poll)';
/** Saves a second for each load, in tests that run no script. */
const NO_WORKER = 'globalThis.Worker = class { postMessage() {} }';
const NO_CALL = { functionName: '', keys: '', args: '', data: '', server: '', nowMs: 0 };

describe.skipIf(chromiumPath === undefined)("the playground with a project's files", () => {
  let built: string;
  let browser: Browser;
  let server: PageServer;
  let page: Page;
  let project: string;
  let dialogs: string[];
  const errors: string[] = [];
  beforeAll(async () => {
    built = createTemporaryDirectory();
    [browser] = await Promise.all([launchChromium(), buildPlayground(built)]);
  });
  afterAll(() => browser.close());
  afterEach(async () => {
    await page.context().close();
    await server.close();
    expect(errors.splice(0)).toEqual([]);
  });

  const pathOf = (name: string): string => withSlashes(join(project, name));
  const readDisk = (name: string) =>
    existsSync(pathOf(name)) ? readFileSync(pathOf(name), 'utf8') : undefined;
  const settle = () => page.locator('#file[aria-busy=false]').waitFor();
  const readEditor = async () =>
    (await page.locator('.cm-line:not(:has(.cm-placeholder))').allTextContents()).join('\n');

  async function open(
    files: Readonly<Record<string, string>>,
    initScripts: readonly string[],
    before?: string,
  ): Promise<void> {
    project = createTemporaryDirectory();
    for (const [name, text] of Object.entries(files)) writeFileSync(pathOf(name), text);
    const handleRequest = await createRequestHandler([project], before ? { before: [before] } : {});
    await visit(handleRequest!, initScripts);
    await settle();
  }

  async function visit(
    handleRequest: NonNullable<PageOptions['handleRequest']>,
    initScripts: readonly string[],
  ): Promise<void> {
    server = await servePage(built, { port: 0, handleRequest });
    page = await (await browser.newContext({ permissions: ['clipboard-read', 'clipboard-write'] })).newPage();
    page.setDefaultTimeout(WAIT_MS);
    dialogs = [];
    page.on('pageerror', ({ message }) => errors.push(message));
    page.on('dialog', (dialog) => void (dialogs.push(dialog.type()) && dialog.accept()));
    for (const script of initScripts) await page.addInitScript(script);
    await page.goto(`${server.url}?project`);
  }

  async function write(script: string): Promise<void> {
    await page.locator('.cm-content').press('ControlOrMeta+a');
    await page.keyboard.insertText(script);
  }

  async function save(): Promise<void> {
    await page.keyboard.press('Control+s');
    await settle();
  }

  async function download(button: string): Promise<{ readonly name: string; readonly path: string }> {
    const [file] = await Promise.all([page.waitForEvent('download'), page.click(button)]);
    const path = join(createTemporaryDirectory(), file.suggestedFilename());
    await file.saveAs(path);
    return { name: basename(path), path };
  }

  it('agrees with a model on a random walk, in which any file may change on disk between any two steps', async () => {
    const formats: Readonly<Record<string, (text: string) => string>> = {
      'a.lua': (text) => text.replaceAll('\n', '\r\n'),
      'b.lua': (text) => `\uFEFF${text}`,
    };
    let serial = 0;
    const createText = () => `--\nreturn ${++serial}`;
    const files = Object.keys(formats).map((name) => {
      const text = createText();
      // `base` is the text that editing began with, and `seen` is the newest text that the page has read.
      return { name, disk: text as string | undefined, base: '', seen: '' as string | undefined, text: '' };
    });
    type File = (typeof files)[number];
    let current = files[0]!;
    /** The losing sides of conflicts, which count as unsaved. */
    let copyCount = 0;
    const encode = ({ name, disk }: File) => disk && formats[name]!(disk);
    const isUnsaved = ({ text, base }: File) => text !== base;
    const hasConflict = () => isUnsaved(current) && ![current.base, undefined].includes(current.seen);
    const read = (): void => {
      current.seen = current.disk;
      if (!isUnsaved(current) && current.disk !== undefined) current.text = current.base = current.disk;
    };
    const saveOver = (expected: string | undefined): void => {
      if (isUnsaved(current) && current.disk === expected) current.disk = current.base = current.text;
      read();
    };
    const changeDisk = (file: File, text: string | undefined): void => {
      file.disk = text;
      if (text === undefined) rmSync(pathOf(file.name), { force: true });
      else writeFileSync(pathOf(file.name), encode(file)!);
    };
    const loadAgain = async (navigate: () => Promise<unknown>): Promise<void> => {
      for (const file of files)
        if (file.disk === undefined && !isUnsaved(file)) changeDisk(file, createText());
      dialogs.length = 0;
      await navigate();
      expect(dialogs).toEqual(files.some(isUnsaved) || copyCount > 0 ? ['beforeunload'] : []);
      for (const file of files) if (!isUnsaved(file)) file.text = file.base = '';
      read();
    };
    const select = (file: File) => page.selectOption('#file', pathOf(file.name));
    const steps: Readonly<Record<string, () => Promise<unknown>>> = {
      edit: () => write((current.text = createText())),
      save: () => save().then(() => saveOver(current.base)),
      poll: () => page.evaluate('poll()').then(read),
      switch: () => select((current = files.find((file) => file !== current)!)).then(read),
      reload: () => loadAgain(() => page.reload()),
      back: () => loadAgain(() => page.goto('about:blank').then(() => page.goBack())),
      overwrite: async () =>
        hasConflict() && ++copyCount && page.click('#overwrite').then(() => saveOver(current.seen)),
      async discard() {
        if (!hasConflict()) return;
        copyCount++;
        await page.click('#discard');
        current.text = current.base = current.seen!;
      },
      async link() {
        const script = createText();
        await page.evaluate(
          `location.hash = '${await encodeLink({ ...NO_CALL, script, file: pathOf(current.name) })}'`,
        );
        await expect.poll(readEditor).toBe(script);
        await save();
        expect(await page.textContent('#file-message')).toMatch(/^Not saved\. .* it comes from a link/);
        await select(current).then(read);
      },
    };
    await open(Object.fromEntries(files.map((file) => [file.name, encode(file)!])), [
      MANUAL_POLLING,
      NO_WORKER,
    ]);
    await page.click('.cm-content');
    read();
    const names = [...Object.keys(steps), 'edit', 'edit', 'save', 'save'];
    const walk = sampleOf(fc.noBias(fc.tuple(fc.constantFrom(...names), fc.nat(9))), {
      numRuns: quickOrFull(20, 2000),
    });
    for (const [index, [name, diskChange]] of walk.entries()) {
      if (diskChange < 4) changeDisk(files[diskChange % 2]!, createText());
      if (diskChange === 4) changeDisk(current, undefined);
      await steps[name]!();
      await settle();
      const place = `step ${index}: ${name}`;
      expect(await readEditor(), place).toBe(current.text);
      expect(await page.inputValue('#file'), place).toBe(pathOf(current.name));
      expect(
        files.map((file) => readDisk(file.name)),
        place,
      ).toEqual(files.map(encode));
      expect(await page.isVisible('#overwrite'), place).toBe(hasConflict());
      expect(await page.locator('#conflict:visible pre').allTextContents(), place).toEqual(
        hasConflict() ? [current.seen, current.text] : [],
      );
      expect(await page.locator('#file option', { hasText: '(unsaved)' }).count(), place).toBe(
        files.filter(isUnsaved).length + copyCount,
      );
      if (name === 'save' && isUnsaved(current))
        expect(await page.textContent('#file-message'), place).toMatch(/^Not saved\. /);
    }
  });

  it('keeps text that is typed while a save is in flight', async () => {
    await open({ 'a.lua': 'return 0' }, [MANUAL_POLLING, NO_WORKER]);
    await write('return 1');
    await page.route(/file\?path/, (route) => write('return 2').then(() => route.continue()), { times: 1 });
    await save();
    expect([readDisk('a.lua'), await readEditor(), await page.textContent('#save')]).toEqual([
      'return 1',
      'return 2',
      'Save',
    ]);
    await save();
    expect([readDisk('a.lua'), await page.textContent('#save')]).toEqual(['return 2', 'Saved']);
  });

  it.each([
    ['#discard', 'return 2', 'discarded edits', 'return 1'],
    ['#overwrite', 'return 1', 'disk version', 'return 2'],
  ])(
    'keeps the other text of a conflict after a click on %s and a reload',
    async (button, chosen, title, other) => {
      await open({ 'a.lua': 'return 0' }, [MANUAL_POLLING, NO_WORKER]);
      await write('return 1');
      writeFileSync(pathOf('a.lua'), 'return 2');
      await save();
      await page.click(button);
      await settle();
      await page.reload();
      expect(dialogs).toEqual(['beforeunload']);
      await expect.poll(readEditor).toBe(chosen);
      await page.selectOption('#file', `${pathOf('a.lua')}: ${title} 1`);
      await expect.poll(readEditor).toBe(other);
    },
  );

  it("keeps each file's undo history and breakpoints, which move with a change on disk", async () => {
    await open({ 'a.lua': '--\nreturn 0', 'b.lua': 'return 5' }, [MANUAL_POLLING, NO_WORKER]);
    const select = (name: string) => page.selectOption('#file', pathOf(name)).then(settle);
    const readBreakpoints = () => page.locator('.cm-breakpoint').allTextContents();
    await page.locator('.cm-gutterElement:visible', { hasText: '2' }).click();
    await write('--\nreturn 1');
    await select('b.lua');
    expect(await readBreakpoints()).toEqual([]);
    await select('a.lua');
    await page.locator('.cm-content').press('ControlOrMeta+z');
    await page.keyboard.press('ControlOrMeta+z');
    expect([await readEditor(), await readBreakpoints()]).toEqual(['--\nreturn 0', ['2']]);
    writeFileSync(pathOf('a.lua'), '-- new\n--\nreturn 2');
    await page.evaluate('poll()');
    await expect.poll(readBreakpoints).toEqual(['3']);
    await page.reload();
    await expect.poll(readBreakpoints).toEqual(['3']);
  });

  it.each(['the same', 'another'])(
    'takes unsaved edits to a tidelock play that restarts on %s port',
    async (which) => {
      await open({ 'a.lua': 'return 0', 'b.lua': 'return 0' }, [MANUAL_POLLING, NO_WORKER]);
      await page.context().addInitScript(NO_WORKER);
      await page.selectOption('#file', pathOf('b.lua')).then(settle);
      await write('return 1');
      // The files get other names, as after a restart from another directory.
      const renamed = withSlashes(relative('.', project));
      const port = which === 'another' ? 0 : Number(new URL(server.url).port);
      await server.close();
      server = await servePage(built, { port, handleRequest: (await createRequestHandler([renamed], {}))! });
      await save();
      if (which === 'another') {
        await page.fill('#new-address', `Open ${server.url}?project`);
        [page] = await Promise.all([
          page.context().waitForEvent('page'),
          page.press('#new-address', 'Enter'),
        ]);
      } else {
        await page.locator('#new-address').waitFor();
        await page.goto(`${server.url}?project`);
        await page.selectOption('#file', `${renamed}/b.lua`);
      }
      await expect.poll(readEditor, { timeout: WAIT_MS }).toBe('return 1');
      await save();
      expect(readDisk('b.lua')).toBe('return 1');
    },
  );

  const MARKED = 'if a then\n  x()\n  marked()\n  y()\nend';
  const readMarkedLines = async () => {
    const lines = (await readEditor()).split('\n');
    return (await page.locator('.cm-breakpoint').allTextContents()).map((number) =>
      lines[Number(number) - 1]?.trim(),
    );
  };

  it('keeps a breakpoint on its code through edits, and through undoing them', async () => {
    await open({ 'a.lua': MARKED }, [MANUAL_POLLING, NO_WORKER]);
    await page.locator('.cm-gutterElement:visible', { hasText: '3' }).click();
    // Each edit starts at the end of the marked line. `+` inserts text.
    const edits: readonly (readonly [keys: readonly string[], expected: readonly string[]])[] = [
      [['Home', 'Enter'], ['marked()']],
      [['Home', 'Home', 'Enter'], ['marked()']],
      [['Enter'], ['marked()']],
      [['Home', '+z = 1;', 'Enter'], ['marked()']],
      [['Home', '+z = 1\n'], ['marked()']],
      [['ControlOrMeta+a', `+--\n--\n--\n${MARKED}`], ['marked()']],
      [['ArrowDown', 'Alt+ArrowUp'], ['marked()']],
      [['ArrowUp', 'Alt+ArrowDown'], ['marked()']],
      [['Alt+ArrowUp'], ['marked()']],
      [['Shift+Home', '+other = 1', 'Enter'], ['other = 1']],
      [['Shift+Home', 'Backspace', '+o', '+ther = 1', 'Enter'], ['other = 1']],
      [['ControlOrMeta+Shift+k'], []],
    ];
    for (const [keys, expected] of edits) {
      await page.locator('.cm-content').press('ControlOrMeta+Home');
      for (const key of ['ArrowDown', 'ArrowDown', 'End', ...keys])
        await (key.startsWith('+') ? page.keyboard.insertText(key.slice(1)) : page.keyboard.press(key));
      expect(await readMarkedLines(), keys.join()).toEqual(expected);
      for (const _ of keys) await page.keyboard.press('ControlOrMeta+z');
      expect([await readEditor(), await readMarkedLines()], `undo ${keys.join()}`).toEqual([
        MARKED,
        ['marked()'],
      ]);
    }
  });

  it('keeps the breakpoints of every file across a reload', async () => {
    await open({ 'a.lua': MARKED, 'b.lua': 'return 0' }, [MANUAL_POLLING, NO_WORKER]);
    await page.locator('.cm-gutterElement:visible', { hasText: '3' }).click();
    const before = page.url();
    await page.selectOption('#file', pathOf('b.lua')).then(settle);
    await page.waitForURL((url) => url.href !== before);
    await page.reload().then(settle);
    for (const name of ['b.lua', 'a.lua']) await page.selectOption('#file', pathOf(name)).then(settle);
    expect(await readMarkedLines()).toEqual(['marked()']);
  });

  it('asks before you leave setup commands that you have typed', async () => {
    await open({ 'a.lua': 'return 0' }, [MANUAL_POLLING, NO_WORKER]);
    await page.locator('#data').click();
    await page.keyboard.insertText('SET k 1');
    await page.reload();
    expect(dialogs).toEqual(['beforeunload']);
  });

  it('lists a new file, and downloads discarded edits with the line endings of their file', async () => {
    await open({ 'a.lua': '--\r\nreturn 0' }, [MANUAL_POLLING, NO_WORKER]);
    await write('--\nreturn 1');
    writeFileSync(pathOf('a.lua'), '--\r\nreturn 2');
    writeFileSync(pathOf('new.lua'), 'return 3');
    await save();
    await page.click('#discard');
    await page.selectOption('#file', `${pathOf('a.lua')}: discarded edits 1`);
    expect(readFileSync((await download('#download-script')).path, 'utf8')).toBe('--\r\nreturn 1');
    await page.selectOption('#file', pathOf('new.lua'));
    await expect.poll(readEditor).toBe('return 3');
  });

  it("keeps a recorded script's CRLF, and shows all of a long command when you click it", async () => {
    const script = "redis.call('ECHO', string.rep('x', 3000) .. 'END')\r\nreturn nil + 1";
    const call = { id: 'a', files: [], input: { script } };
    await visit(async ({ path }) => (path === 'project' ? jsonResponse(call) : undefined), []);
    await page.locator('#now', { hasText: createHash('sha1').update(script).digest('hex') }).waitFor();
    await page.reload();
    await page.locator('#now', { hasText: createHash('sha1').update(script).digest('hex') }).waitFor();
    expect(readFileSync((await download('#download-script')).path, 'utf8')).toBe(script);
    await page.click('.commands button');
    const words = page.locator('.commands .current .words', { hasText: 'END' });
    expect(await words.evaluate(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)).toBe(0);
  });

  it('downloads a file with its line endings and byte-order mark', async () => {
    await open({ 'a.lua': '\uFEFF-- ä\r\nreturn 0\r\n' }, [MANUAL_POLLING, NO_WORKER]);
    expect(readFileSync((await download('#download-script')).path)).toEqual(readFileSync(pathOf('a.lua')));
  });

  it('keeps its header on one row at 1280 pixels', async () => {
    await open(
      { 'a-script-with-a-rather-long-name.lua': 'return 0' },
      [MANUAL_POLLING, NO_WORKER],
      'SET k 1',
    );
    await page.setViewportSize({ width: 1280, height: 720 });
    expect((await page.locator('header').boundingBox())?.height).toBeLessThan(65);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(1280);
  });

  it("keeps a recorded call's name, data and sharing choice apart from the examples, across reloads and restarts", async () => {
    const engine = new Engine();
    engine.call('SELECT', 3);
    engine.call('SET', 'k', 'secret');
    const input = { script: "return redis.call('GET', 'k')", context: { db: 3, isReadonly: true } };
    const call = {
      id: 'a',
      files: [],
      input,
      dataset: datasetOf(engine),
      name: 'lua/get.lua',
      caller: 'Called.',
    };
    const handleRequest: PageOptions['handleRequest'] = async ({ path }) =>
      path === 'project' ? jsonResponse(call) : undefined;
    await visit(handleRequest, []);
    await page.locator('#now', { hasText: '"secret"' }).waitFor();
    expect(await page.textContent('#context')).toBe('Runs as it was recorded: read-only, in database 3.');
    await page.uncheck('#include-data');
    await page.selectOption('#example', 'vote');
    await page.locator('#now', { hasText: 'VOTED' }).waitFor();
    await page.waitForFunction('location.hash.startsWith("#1.")');
    await page.reload();
    await page.locator('#now', { hasText: 'VOTED' }).waitFor();
    expect(await page.inputValue('#example')).toBe('vote');
    expect(await page.textContent('#keys-now')).not.toContain('secret');
    expect((await download('#download-script')).name).toBe('script.lua');
    await page.selectOption('#example', { label: 'lua/get.lua' });
    await page.locator('#keys-now', { hasText: /^Database 3.*secret/ }).waitFor();
    expect(await page.isChecked('#include-data')).toBe(false);
    await server.close();
    server = await servePage(built, { port: 0, handleRequest });
    await page.goto(`${server.url}?project`);
    await page.locator('#with-data').waitFor();
    expect(await page.isChecked('#include-data')).toBe(false);
  });

  it('saves with Caps Lock and with a Cyrillic layout', async () => {
    await open({ 'a.lua': 'return 0' }, [MANUAL_POLLING, NO_WORKER]);
    for (const key of ['S', 'ы']) {
      await write(`return '${key}'`);
      await page.dispatchEvent('body', 'keydown', { key, code: 'KeyS', ctrlKey: true });
      await settle();
      expect(readDisk('a.lua')).toBe(`return '${key}'`);
    }
  });

  it("says why it can't save, and offers the script as a download", async () => {
    const files = { 'a.lua': '--\r\n--\n', 'b.lua': '--- @include "c"', 'c.lua': 'return 0' };
    await open(files, [MANUAL_POLLING, NO_WORKER]);
    const expectRefusal = async (name: string, script: string, reason: RegExp) => {
      await page.selectOption('#file', pathOf(name));
      await settle();
      await write(script);
      await save();
      expect(await page.locator('#file-message:visible').textContent()).toMatch(reason);
    };
    await expectRefusal('a.lua', 'return 1', /^Not saved.* mixes line endings/);
    await expectRefusal('b.lua', 'return 1', /^Not saved.* @include/);
    await expectRefusal('c.lua', `--${'x'.repeat(2_000_000)}`, /^Not saved.* limit of 2 MB/);
    await server.close();
    await expectRefusal('c.lua', 'return 1', /^Not saved.* isn't responding/);
    expect(Object.keys(files).map(readDisk)).toEqual(Object.values(files));
    const { name, path } = await download('#download-script');
    expect([name, readFileSync(path, 'utf8')]).toEqual(['c.lua', 'return 1']);
  });

  it('runs a file again when it changes on disk, and keeps the Server choice for other files', async () => {
    await open({ 'a.lua': "return 'a'", 'b.lua': "return 'b'" }, []);
    const [chosen] = await page.selectOption('#server', { index: 1 });
    await page.selectOption('#file', pathOf('b.lua'));
    await page.locator('#now', { hasText: '"b"' }).waitFor();
    writeFileSync(pathOf('b.lua'), "return 'from elsewhere'");
    await page.locator('#now', { hasText: 'from elsewhere' }).waitFor();
    expect(await page.inputValue('#server')).toBe(chosen);
  });

  it('shares and downloads the data only if you choose to, and tells both sides', async () => {
    await open({ 'a.lua': "return redis.call('GET', 'k')" }, [], 'SET k secret');
    await page.locator('#now', { hasText: '"secret"' }).waitFor();
    await page.click('#share');
    await page.locator('#notice', { hasText: 'but without the 1 key' }).waitFor();
    const [link] = /#[\w.-]+/.exec(await page.evaluate<string>('navigator.clipboard.readText()'))!;
    await page.check('#include-data');
    const { path } = await download('#download');
    await page.goto(server.url + link);
    await page.locator('#notice', { hasText: "doesn't contain the data" }).waitFor();
    await page.locator('#now', { hasText: '(nil)' }).waitFor();
    await page.reload();
    await page.locator('#notice', { hasText: "doesn't contain the data" }).waitFor();
    await page.goto(`file://${path}`);
    await page.locator('#now', { hasText: '"secret"' }).waitFor();
  });
});
