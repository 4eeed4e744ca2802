/** Tests the ESLint plugin's messages. test/package runs the plugin in the real ESLint. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { FileLinter } from '../../../../src/script-tools/project/eslint/file-linter.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

let directory: string;
beforeEach(() => {
  directory = createTemporaryDirectory();
  writeFileSync(join(directory, 'package.json'), '{}');
});

const messages = (linter: FileLinter, name: string, text: string): readonly string[] =>
  linter.lint(join(directory, name), text).map(({ message }) => message);

it('lints an included file as part of the script that includes it', () => {
  writeFileSync(join(directory, 'main.lua'), 'local key = KEYS[1]\n--- @include "part"\nreturn read()');
  writeFileSync(join(directory, 'part.lua'), '');
  const part = "local function read() return redis.call('GETT', key) end";
  expect(messages(new FileLinter(), 'part.lua', part)).toEqual([
    expect.stringContaining('(unknown-command)'),
  ]);
});

it('reports unknown globals in a Lua file, unless application code may prepend other Lua that declares them', () => {
  const script = "return redis.call('SET', KEYS[1], amount + limit + window)";
  expect(messages(new FileLinter(), 'a.lua', script)).toEqual(
    Array(3).fill(expect.stringContaining('(unknown-global)')),
  );
  writeFileSync(join(directory, 'load.js'), "redis.eval(prelude + read('a.lua'))");
  expect(messages(new FileLinter(), 'a.lua', script)).toEqual([expect.stringContaining('(not-checked)')]);
});

it('reports a missing include instead of passing the script', () => {
  expect(messages(new FileLinter(), 'a.lua', '--- @include "gone"\nreturn KEYS[1]')).toEqual([
    expect.stringMatching(/^not checked: cannot read .*gone\.lua/),
  ]);
});

it('reads tidelock.lint.json again when a file is linted a second time', () => {
  const linter = new FileLinter();
  const script = "local unused = 1\nreturn redis.call('PING')";
  expect(messages(linter, 'a.lua', script)).toHaveLength(1);
  writeFileSync(join(directory, 'tidelock.lint.json'), '{ "rules": { "unused-local": "off" } }');
  expect(messages(linter, 'a.lua', script)).toEqual([]);
});

it("merges a quick fix's edits into one replacement, even after CRLF and non-ASCII characters", () => {
  const script = "-- größe\r\nif ARGV[1] == 'é' and redis.call('SMEMBERS', KEYS[1]) then return 1 end";
  const [suggestion] = new FileLinter()
    .lint(join(directory, 'a.lua'), script)
    .flatMap(({ suggestions }) => suggestions);
  const { range = [0, 0], text = '' } = suggestion?.fix ?? {};
  expect(script.slice(0, range[0]) + text + script.slice(range[1])).toBe(
    script.replace('redis', '#redis').replace(') then', ') > 0 then'),
  );
});
