/** Finds the names under which a program's files define the scripts that it sends. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import { type CallSource, CallSources } from '../../../../src/cli/debug/application/call-source.ts';
import type { ForwardedCall } from '../../../../src/script-tools/debugger/forwarded-call.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const directory = createTemporaryDirectory();

const TIME = "local now = redis.call('TIME')[1]";

it('identifies a script by its variable and its defineCommand name, even if it shares lines with others', () => {
  mkdirSync(join(directory, 'src'));
  writeFileSync(
    join(directory, 'src/limit.ts'),
    `const TIME = \`${TIME}\`;
export const TAKE = \`
  \${TIME}
  return redis.call('INCR', KEYS[1]) + now
\`;
export const LOOK = \`
  \${TIME}
  return now
\`;
redis.defineCommand('look', { lua: LOOK });
`,
  );
  const source = bytes(`\n  ${TIME}\n  return now\n`);
  const call = { kind: 'script', name: 'a'.repeat(40), source } as ForwardedCall;
  expect(new CallSources(directory).sourceOf(call).scriptFilterNames).toEqual(['LOOK', 'look']);
});

function sourceOf(text: string): CallSource {
  return new CallSources(directory).sourceOf({
    kind: 'script',
    name: 'a'.repeat(40),
    source: bytes(text),
  } as ForwardedCall);
}

it('finds the name and main file of a script that starts with interpolated fragments', () => {
  writeFileSync(join(directory, 'piece.ts'), 'export const HEAD = "local own = KEYS[1]";');
  writeFileSync(
    join(directory, 'main.ts'),
    `import { HEAD } from './piece';\nconst READ = \`\${HEAD}\n\${more()}\nreturn redis.call('GET', own)\`;`,
  );
  const source = sourceOf("local own = KEYS[1]\nlocal a\nlocal b\nreturn redis.call('GET', own)");
  expect(source).toMatchObject({ scriptFilterNames: ['READ'], label: join(directory, 'main.ts') });
});

it.each([
  ['npm', 'node_modules/queue/lua', 'addJob'],
  ['pnpm', 'node_modules/.pnpm/queue@1/node_modules/queue/lua', 'putJob'],
])('identifies a script from a package installed by %s by the name of its Lua file', (_title, path, name) => {
  const own = "local id = next()\n\nredis.call('SADD', KEYS[1], id)\nreturn id\n";
  mkdirSync(join(directory, path), { recursive: true });
  writeFileSync(join(directory, path, `${name}-1.lua`), `--- @include "next"\n${own}`);
  // In a workspace, the packages are in a parent directory.
  const sources = new CallSources(join(directory, 'packages/shop'), name);
  const namesOf = (text: string): readonly string[] =>
    sources.sourceOf({ kind: 'script', name: 'a'.repeat(40), source: bytes(text) } as ForwardedCall)
      .scriptFilterNames;
  const sent = `local function next() return 1 end\n${own.replace('\n\n', '\n')}`;
  expect(namesOf(sent)).toContain(name);
  expect(namesOf(sent.replace('SADD', 'SREM'))).not.toContain(name);
});

it("labels a package's script with its first comment, and a name that --script accepts", () => {
  expect(sourceOf('--[[\n  Adds a job\n]]\nreturn 1')).toMatchObject({
    scriptFilterNames: ['script-aaaaaaaa'],
    label: 'script-aaaaaaaa (Adds a job)',
  });
});

it.each([
  [undefined, 'web.js'],
  ['web.js:POP', 'web.js'],
  ['api.py:POP', 'api.py'],
])('with --script %s, locates a script that two languages share in %s', (filter, file) => {
  const source = bytes("return redis.call('LPOP', KEYS[1])");
  writeFileSync(join(directory, 'api.py'), `POP = "${source}"`);
  writeFileSync(join(directory, 'web.js'), `const POP = "${source}";`);
  const call = { kind: 'script', name: 'a'.repeat(40), source } as ForwardedCall;
  expect(new CallSources(directory, filter).sourceOf(call).origins).toEqual([
    { file: join(directory, file), line: 1 },
  ]);
});
