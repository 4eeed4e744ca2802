import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import {
  DEFAULT_EXCLUDED_GLOBS,
  findFiles,
  JAVASCRIPT_FILES,
  LUA_FILES,
  listScriptFiles,
  OTHER_LANGUAGE_FILES,
} from '../../../../src/script-tools/project/file/find-files.ts';
import { canCreateLinks, IS_WINDOWS } from '../../../support/platform.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const root = createTemporaryDirectory();
const FILES = [
  'a.lua',
  'lua/a.lua',
  'lua/b/a.lua',
  'lua2/a.lua',
  'src/a.js',
  'src/a.json',
  'packages/a/dist/a.lua',
  'packages/a/node_modules/b/a.lua',
  'closed/a.lua',
];
for (const file of FILES) {
  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, file), '');
}
if (canCreateLinks()) symlinkSync('..', join(root, 'lua/up'));
chmodSync(join(root, 'closed'), 0);
afterAll(() => {
  chmodSync(join(root, 'closed'), 0o700);
});

it.each([
  ['lua/**', 'lua/a.lua lua/b/a.lua'],
  ['lua', 'lua/a.lua lua/b/a.lua'],
  ['./lua/*.lua', 'lua/a.lua'],
  ['lua?/*.lua', 'lua2/a.lua'],
  ['src/*.{js,ts}', 'src/a.js'],
  ['none/*', ''],
])('finds the files that match the glob %s', (pattern, files) => {
  expect(findFiles([pattern], { root }).join(' ')).toBe(files);
});

it('skips the build output of every package, and unreadable directories', () => {
  const found = findFiles(['**/*.lua', JAVASCRIPT_FILES], { root, exclude: DEFAULT_EXCLUDED_GLOBS });
  // The root user can read every directory.
  expect(found.filter((path) => path !== 'closed/a.lua').join(' ')).toBe(
    'a.lua lua/a.lua lua/b/a.lua lua2/a.lua src/a.js',
  );
});

it("lists the linter's files as the globs do, but not everything in a directory that is named like a source file", () => {
  const root = createTemporaryDirectory();
  const directories = [
    '',
    'a/',
    'a-b/',
    'a/dist/',
    'test/b/',
    'a.spec.d/',
    'outer/',
    '.git/',
    'a/node_modules/',
  ];
  const names = [
    'a.LUA',
    'a.tsx',
    'a.py',
    'a.d.ts',
    'a.test.js',
    'a_test.go',
    'atest.js',
    '.a.js',
    'a.json',
    'out',
    ...(IS_WINDOWS ? [] : ['a\nb.lua']),
  ];
  for (const path of [
    ...directories.flatMap((each) => names.map((name) => each + name)),
    'chart.js/README',
  ]) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), '');
  }
  if (canCreateLinks()) symlinkSync('a.tsx', join(root, 'link.ts'));
  const expected = [
    ...findFiles([LUA_FILES], { root }),
    ...findFiles([JAVASCRIPT_FILES, OTHER_LANGUAGE_FILES], { root, exclude: DEFAULT_EXCLUDED_GLOBS }),
  ].filter((path) => path !== 'chart.js/README');
  const { luaFiles, sources } = listScriptFiles(`${root}/`);
  expect([...luaFiles, ...sources.toSorted()]).toEqual(expected.map((path) => `${root}/${path}`));
});
