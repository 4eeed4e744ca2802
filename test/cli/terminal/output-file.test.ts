import { existsSync, linkSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { writeDefinitions } from '../../../src/cli/definitions/definitions.ts';
import { writeOutputFile } from '../../../src/cli/terminal/output-file.ts';
import { IS_WINDOWS } from '../../support/platform.ts';
import { ROOT } from '../../support/project-files.ts';
import { enterProject } from '../../support/temporary-project.ts';

const RELEASES = join(ROOT, 'test/package/released');
const RELEASED_MODULES = readdirSync(RELEASES)
  .map((release) => [release, join(RELEASES, release, 'bundle.txt')] as const)
  .filter(([, path]) => existsSync(path))
  .map(([release, path]) => [`the module of ${release}`, 'out.ts', readFileSync(path)] as const);
const GENERATED = '// Written by tidelock bundle (5f86cb23dfb5) from the scripts named below.\nexport {};\n';
const MINE = 'export function mine() {}\n';

it.each<readonly [string, string, string | Buffer]>([
  ...RELEASED_MODULES,
  ['a module with a byte-order mark and CRLF', 'out.ts', `\ufeff${GENERATED.replaceAll('\n', '\r\n')}`],
  ['a module in UTF-16', 'out.ts', Buffer.from(`\ufeff${GENERATED}`, 'utf16le')],
  [
    'a module below a licence and a directive',
    'out.cjs',
    `/* MIT */\n// Shop\n'use strict';\n\n${GENERATED}`,
  ],
  ['a blank module', 'out.ts', '\n'],
  ['a JSON report', 'report.json', '{}'],
  ['a report without an extension', 'report', 'old'],
])('replaces %s', (_, name, text) => {
  enterProject({ [name]: text });
  writeOutputFile(name, 'new');
  expect(readFileSync(name, 'utf8')).toBe('new');
});

it.each([
  ['out.ts', MINE],
  ['out.mjs', `${MINE}${GENERATED}`],
  ['out.js', `const header = \`\n${GENERATED}\`;`],
  ['OUT.TS', MINE],
  ['out.py', 'print(1)'],
  ['out.lua', 'return 1'],
])('keeps the hand-written %s', (name, text) => {
  enterProject({ [name]: text });
  expect(() => writeOutputFile(name, 'new')).toThrow(
    `refusing to overwrite ${name}, which tidelock didn't generate`,
  );
  expect(readFileSync(name, 'utf8')).toBe(text);
});

it.skipIf(IS_WINDOWS)('keeps an input or a module that has another name', () => {
  enterProject({ 'dump.rdb': 'data', 'mine.ts': MINE });
  symlinkSync('dump.rdb', 'soft');
  linkSync('dump.rdb', 'hard');
  symlinkSync('mine.ts', 'report.txt');
  for (const name of ['./dump.rdb', 'soft', 'hard'])
    expect(() => writeOutputFile(name, 'new', { inputs: ['dump.rdb'] })).toThrow(
      'is an input of this command',
    );
  expect(() => writeOutputFile('report.txt', 'new')).toThrow("tidelock didn't generate");
});

it('creates missing directories', () => {
  enterProject({});
  writeOutputFile('reports/today/run.html', 'new');
  expect(readFileSync('reports/today/run.html', 'utf8')).toBe('new');
});

it("definitions writes nothing into a directory that has the user's own Lua files of the same name", async () => {
  enterProject({ 'library/bit.lua': 'return {}' });
  await expect(writeDefinitions('.')).rejects.toThrow('refusing to overwrite');
  expect([readdirSync('library'), existsSync('config.json')]).toEqual([['bit.lua'], false]);
});
