import { linkSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import type { PageResponse } from '../../../src/cli/play/page-server.ts';
import { ProjectFiles } from '../../../src/cli/play/project-files.ts';
import type { DiskFile } from '../../../src/script-tools/playground/protocol.ts';
import { canCreateLinks } from '../../support/platform.ts';
import { withSlashes } from '../../support/project-files.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

let directory: string;
let files: ProjectFiles;
beforeEach(() => {
  directory = createTemporaryDirectory();
  mkdirSync(join(directory, 'lua'));
  writeFileSync(join(directory, 'secret.lua'), 'return 0');
  writeFileSync(join(directory, 'lua/a.lua'), "return 'ä'");
  writeFileSync(join(directory, 'lua/whole.lua'), '--- @include "a"\nreturn 2');
  files = new ProjectFiles(join(directory, 'lua'));
});

interface RequestOptions {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly text?: string;
}

function ask(
  path: string,
  { method = 'GET', headers = {}, text = '' }: RequestOptions = {},
): Promise<PageResponse | undefined> {
  const query = new URLSearchParams({ path: withSlashes(join(directory, path)) });
  return files.handleRequest({ path: 'file', query, method, headers, text: async () => text });
}

const read = async (path: string): Promise<DiskFile> => JSON.parse(`${(await ask(path))?.body}`);
const save = (path: string, { version }: DiskFile, text: string) =>
  ask(path, { method: 'PUT', headers: { 'if-match': version }, text });
const utf16 = (text: string): Buffer => Buffer.from(`\uFEFF${text}`, 'utf16le');

describe('the project files in the playground', () => {
  it('are only saved over the version that was read, also by two requests at once', async () => {
    const file = await read('lua/a.lua');
    expect(file.text).toBe("return 'ä'");
    const answers = await Promise.all(['1', '2'].map((text) => save('lua/a.lua', file, text)));
    expect(answers.map((answer) => answer?.status).sort()).toEqual([200, 412]);
    const winner = answers.find((answer) => answer?.status === 200);
    const { paths, ...onDisk } = await read('lua/a.lua');
    expect(JSON.parse(`${winner?.body}`)).toEqual(onDisk);
    expect(await ask('lua/a.lua', { method: 'PUT', text: '3' })).toMatchObject({ status: 412 });
  });

  it.each<[string, (text: string) => Buffer]>([
    ['CRLF', (text) => Buffer.from(text.replaceAll('\n', '\r\n'))],
    ['CR', (text) => Buffer.from(text.replaceAll('\n', '\r'))],
    ['a BOM', (text) => Buffer.from(`\uFEFF${text}`)],
    ['UTF-16 with CRLF', (text) => utf16(text.replaceAll('\n', '\r\n'))],
    ['big-endian UTF-16', (text) => utf16(text).swap16()],
  ])('keep %s', async (_title, encode) => {
    writeFileSync(join(directory, 'lua/a.lua'), encode('-- ä\nreturn 1'));
    const file = await read('lua/a.lua');
    expect(file.text).toBe('-- ä\nreturn 1');
    await save('lua/a.lua', file, '-- 😀\nreturn 2\n');
    expect(readFileSync(join(directory, 'lua/a.lua'))).toEqual(encode('-- 😀\nreturn 2\n'));
  });

  it.each([
    ['mixed line endings', '--\r\n--\n', 'return 1', /mixes line endings/],
    ['a NUL, which could not be opened again', 'return 1', '\0', /NUL character/],
    ['too much text', 'return 1', '-'.repeat(2_000_001), /limit of 2 MB/],
  ])('are not saved with %s', async (_title, before, text, reason) => {
    writeFileSync(join(directory, 'lua/a.lua'), before);
    expect((await save('lua/a.lua', await read('lua/a.lua'), text))?.body).toMatch(reason);
    expect(readFileSync(join(directory, 'lua/a.lua'), 'utf8')).toBe(before);
  });

  it('are saved under all of their hard links', async () => {
    linkSync(join(directory, 'lua/a.lua'), join(directory, 'other.lua'));
    await save('lua/a.lua', await read('lua/a.lua'), 'x');
    expect(readFileSync(join(directory, 'other.lua'), 'utf8')).toBe('x');
  });

  it.skipIf(!canCreateLinks())(
    'include symbolic links, and say how to open one that leaves the directory',
    async () => {
      symlinkSync(join(directory, 'lua/a.lua'), join(directory, 'lua/in.lua'));
      symlinkSync(join(directory, 'secret.lua'), join(directory, 'lua/out.lua'));
      expect((await files.paths()).map((path) => basename(path))).toEqual([
        'a.lua',
        'in.lua',
        'out.lua',
        'whole.lua',
      ]);
      await save('lua/in.lua', await read('lua/in.lua'), 'x');
      expect((await read('lua/a.lua')).text).toBe('x');
      expect((await ask('lua/out.lua'))?.body).toMatch(/outside .* npx tidelock play .*out\.lua/);
      files = new ProjectFiles(join(directory, 'lua/out.lua'));
      expect((await read('lua/out.lua')).text).toBe('return 0');
    },
  );

  it('are limited to the given directory', async () => {
    if (canCreateLinks()) symlinkSync(join(directory, 'secret.lua'), join(directory, 'lua/link.lua'));
    for (const path of ['secret.lua', 'lua/../secret.lua', 'lua/link.lua', 'lua', ''])
      expect(await ask(path), path).toMatchObject({ status: 404 });
  });

  it.each(['../secret', ...(canCreateLinks() ? ['link'] : [])])(
    'cannot include %s, which is outside the directory',
    async (name) => {
      if (canCreateLinks()) symlinkSync(join(directory, 'secret.lua'), join(directory, 'lua/link.lua'));
      writeFileSync(join(directory, 'lua/a.lua'), `--- @include "${name}"`);
      const { body } = (await ask('lua/a.lua')) ?? {};
      expect(body).not.toContain('return 0');
      expect(body).toMatch(/-- Not included: .* is outside the directory/);
    },
  );

  it('are shown with their includes expanded, and are then read-only', async () => {
    const file = await read('lua/whole.lua');
    expect(file).toMatchObject({
      text: '--- @include "a"\nreturn \'ä\'\nreturn 2',
      readOnlyReason: expect.stringMatching(/@include/),
    });
    expect(await save('lua/whole.lua', file, 'return 3')).toMatchObject({ status: 409 });
  });
});
