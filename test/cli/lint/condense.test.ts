import { expect, it } from 'vitest';
import { condense } from '../../../src/cli/lint/condense.ts';
import { checkProject } from '../../../src/script-tools/project/check/check-project.ts';
import { Linters } from '../../../src/script-tools/project/check/config-file.ts';
import { enterProject, type ProjectFiles } from '../../support/temporary-project.ts';

async function lint(files: ProjectFiles) {
  enterProject(files);
  const { diagnostics, skipped } = await checkProject(['.'], {});
  const { listed, notes } = condense(diagnostics, skipped, new Linters({}, '.'));
  return { listed: listed.map(({ file, line, message }) => `${file}:${line} ${message}`), notes };
}

const UNUSED = 'local a = 1\nreturn KEYS[1]';
const TEMPLATES = { 'a.py': `A = "return redis.call('GET', %s)"\nB = "return redis.call('DEL', %s)"` };

it('counts style remarks and unchecked scripts in one line each', async () => {
  expect(await lint({ 'a.lua': UNUSED, 'b.lua': UNUSED, 'c.lua': 'return 1', ...TEMPLATES })).toEqual({
    listed: [],
    notes: [
      expect.stringMatching(/^Not fully checked: a\.py:1 and 2 more\. .*--all/),
      'Not listed: 2 style remarks (unused-local). Add --all to see them.',
    ],
  });
});

it('lists them if the configuration gives their rule a severity', async () => {
  const config = '{ "rules": { "unused-local": "warning", "not-checked": "error" } }';
  const { listed, notes } = await lint({ 'a.lua': UNUSED, 'tidelock.lint.json': config, ...TEMPLATES });
  expect([listed.length, notes]).toEqual([3, []]);
});

it.each([
  ['redis7.2', 0],
  ['cluster', 1],
])('for the target %s, lists a value in KEYS %i times', async (target, count) => {
  const files = {
    'a.lua': "return redis.call('EXPIRE', KEYS[1], tonumber(KEYS[2]))",
    'tidelock.lint.json': JSON.stringify({ target }),
  };
  expect((await lint(files)).listed).toHaveLength(count);
});

it('lists an undeclared name once for each file', async () => {
  expect(
    (await lint({ 'a.lua': 'print(KEYS[1])\nprint(KEYS[2])', 'b.lua': 'print(KEYS[1])' })).listed,
  ).toEqual([
    expect.stringMatching(/^a\.lua:1 .*; also at a\.lua:2$/),
    expect.stringMatching(/^b\.lua:1 [^;]*(?:;(?! also at).*)?$/),
  ]);
});

it('lists a line once if a string is a copy of its Lua file, but keeps different lines apart', async () => {
  const source =
    "\nif redis.call('GET', KEYS[1]) == nil then return 0 end\nreturn redis.call('GET', KEYS[2]) == nil\n";
  const { listed } = await lint({ 'a.js': `const A = ${JSON.stringify(source)};`, 'b.lua': source });
  expect(listed).toEqual(
    [2, 3].map((line) => expect.stringMatching(`^b\\.lua:${line} .*; also at a\\.js:1$`)),
  );
});
