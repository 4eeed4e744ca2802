import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import type { PageResponse } from '../../../src/cli/play/page-server.ts';
import { ProjectFiles } from '../../../src/cli/play/project-files.ts';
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

const versionOf = (answer: PageResponse | undefined): string => answer?.headers?.etag ?? '';

describe('the project files in the playground', () => {
  it('can be read and saved, with ETags that detect unchanged files and conflicting edits', async () => {
    const read = await ask('lua/a.lua');
    expect(read).toMatchObject({ status: 200, body: "return 'ä'" });
    expect(await ask('lua/a.lua', { headers: { 'if-none-match': versionOf(read) } })).toEqual({
      status: 304,
    });
    const put = { method: 'PUT', headers: { 'if-match': versionOf(read) }, text: "return 'ö'" };
    expect(await ask('lua/a.lua', put)).toMatchObject({ status: 200 });
    expect(readFileSync(join(directory, 'lua/a.lua'), 'utf8')).toBe("return 'ö'");
    expect(await ask('lua/a.lua', put)).toMatchObject({
      status: 412,
      body: expect.stringMatching(/changed on disk/),
    });
  });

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
    const read = await ask('lua/whole.lua');
    expect(read).toMatchObject({
      body: '--- @include "a"\nreturn \'ä\'\nreturn 2',
      headers: { 'x-read-only': 'true' },
    });
    const put = { method: 'PUT', headers: { 'if-match': versionOf(read) }, text: 'return 3' };
    expect(await ask('lua/whole.lua', put)).toMatchObject({ status: 409 });
  });
});
