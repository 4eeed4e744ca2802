/** The editor definitions cover everything that scripts can use, and are valid Lua. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { fromText } from '../../../src/base/bytes.ts';
import { generateDefinitionFiles, writeDefinitions } from '../../../src/cli/definitions/definitions.ts';
import { makeSandboxes, memberOf, namesIn } from '../../../src/script-tools/lint/sandbox/globals.ts';
import { withSlashes } from '../../support/project-files.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const files = generateDefinitionFiles();
const lua = Object.entries(files).filter(([name]) => name.endsWith('.lua'));
const sandboxes = makeSandboxes();

it.each(lua)('the generated editor type definitions in %s are valid Lua', (_name, text) => {
  sandboxes.vm.compileLazily(fromText(text), '@definitions');
});

it.each(['redis', 'cjson', 'cmsgpack', 'struct', 'bit'])(
  'the editor type definitions declare every member of the Lua library %s',
  (library) => {
    const { table } = memberOf(sandboxes.scriptGlobals, library, '') ?? {};
    const members = table?.kind === 'library' ? namesIn(table.members) : [];
    const all = lua.map(([, text]) => text).join('\n');
    const [, own = ''] = new RegExp(`---@class ${library}\\n([\\s\\S]*?)\\n${library} = {}`).exec(all) ?? [];
    const isDefined = (name: string): boolean =>
      name.startsWith('_') || all.includes(`function ${library}.${name}(`) || own.includes(`@field ${name} `);
    expect(members.length).toBeGreaterThan(0);
    expect(members.filter((name) => !isDefined(name))).toEqual([]);
  },
);

it.each([
  "fun(command: 'GET'|'get', key: string|number): string|false",
  "fun(command: 'LRANGE'|'lrange', key: string|number, start: string|number, stop: string|number): string[]",
  "fun(command: 'SCAN'|'scan', cursor: string|number, ...: string|number): [string, string[]]",
  "fun(command: 'INCR'|'incr', key: string|number): number|{ err: string }",
])('the editor type definitions give redis.call or redis.pcall the overload %s', (signature) => {
  expect(files['library/command.lua']).toContain(`---@overload ${signature}\n`);
});

let directory: string;
beforeEach(() => {
  directory = createTemporaryDirectory();
});

it("writeDefinitions overwrites its own earlier output, but not another tool's config.json", async () => {
  const print = vi.spyOn(console, 'log').mockImplementation(() => {});
  const own = join(directory, 'types/redis');
  await writeDefinitions(own);
  await writeDefinitions(own);
  expect(print.mock.lastCall?.[0]).toContain(`"workspace.library": ["${withSlashes(own)}/library"]`);
  print.mockRestore();
  expect(readFileSync(join(own, 'library/redis.lua'), 'utf8')).toBe(files['library/redis.lua']);
  expect(files['library/redis.lua']).toContain('`#!lua name=…`');
  writeFileSync(join(directory, 'config.json'), '{}');
  await expect(writeDefinitions(directory)).rejects.toThrow(
    'was not written by tidelock: choose another directory',
  );
});
