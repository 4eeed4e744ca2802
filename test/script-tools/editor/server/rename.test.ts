/** Rename changes every use of a shared variable, or refuses. `¦` marks the cursor, which is in the first file. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are programs in strings
import { expect, it, onTestFinished } from 'vitest';
import type { WorkspaceEdit } from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { Editor } from '../../../support/cli/editor.ts';

type Files = Readonly<Record<string, string>>;

const DEFINE = "local function ¦stamp() return redis.call('TIME')[1] end ";
const USE = "return redis.call('SET', KEYS[1], stamp())";
const CLOCK = `export const CLOCK = "${DEFINE}";`;
const IMPORT = "import { CLOCK } from '../clock';";
const INCLUDES = {
  'lib/clock.lua': DEFINE,
  'a/open.lua': `--- @include "../lib/clock"\n${USE}`,
  'b/close.lua': `--- @include "../lib/clock"\n${USE}`,
};

/** Returns the files' texts after the rename. */
async function rename(marked: Files, hasRoot = true): Promise<string[]> {
  const files = Object.entries(marked).map(([name, text]) => [name, text.replace('¦', '')] as const);
  const editor = Editor.connect(Object.fromEntries(files));
  onTestFinished(() => editor.close());
  if (hasRoot) await editor.initialize({});
  else
    await editor.connection.sendRequest('initialize', { processId: null, rootUri: null, capabilities: {} });
  const { changes } = await editor.requestAtCursor<WorkspaceEdit>(
    'textDocument/rename',
    ...Object.entries(marked)[0]!,
    { newName: 'seconds' },
  );
  return files.map(([name, text]) =>
    TextDocument.applyEdits(TextDocument.create(name, '', 1, text), changes?.[editor.uriOf(name)] ?? []),
  );
}

it.each<[string, Files, boolean?]>([
  ['other directories of a package, without a root', { ...INCLUDES, 'package.json': '{}' }, false],
  [
    'other packages of a repository, without a root',
    { ...INCLUDES, 'lib/package.json': '{}', '.git/HEAD': '' },
    false,
  ],
  ['a complete script outside any project', { 'a.lua': DEFINE + USE }, false],
  [
    'modules and tests that import the string',
    {
      'clock.ts': CLOCK,
      'src/a.ts': `${IMPORT} const A = CLOCK + "${USE}";`,
      'test/a.test.ts': `${IMPORT} run(CLOCK + "${USE}");`,
    },
  ],
  [
    "a module that isn't open",
    { 'src/a.ts': `${IMPORT} const A = CLOCK + "${USE.replace('stamp', '¦stamp')}";`, 'clock.ts': CLOCK },
  ],
  [
    'a string that is appended to a Lua file',
    { 'clock.lua': DEFINE, 'a.ts': `import clock from './clock.lua?raw'; const A = clock + "${USE}";` },
  ],
  [
    'a module with a comment in its import',
    { 'clock.ts': CLOCK, 'a.ts': `import { CLOCK } from /* x */ './clock'; const A = CLOCK + "${USE}";` },
  ],
  ['optional text', { 'a.ts': `${CLOCK} const A = CLOCK + (isOn ? "stamp() " : "") + "${USE}";` }],
])('renames the uses in %s', async (_, files, hasRoot = true) => {
  expect(await rename(files, hasRoot)).toEqual(
    Object.values(files).map((text) => text.replace(/¦?stamp/g, 'seconds')),
  );
});

it("leaves messages and other scripts' variables alone", async () => {
  const others = `log('no stamp yet'); const B = "local stamp = redis.call('TIME') return stamp";`;
  expect((await rename({ 'a.ts': `${CLOCK} const A = CLOCK + "${USE}"; ${others}` }))[0]).toContain(
    `seconds())"; ${others}`,
  );
});

it.each([
  ['the second branch of a ternary', `const A = CLOCK + (isOn ? "stamp() " : "x = stamp() ") + "${USE}";`],
  ['a conditional expression', "const A = `${CLOCK} return ${isOn ? '1' : 'stamp'}`;"],
  ['a conditional append', 'let A = CLOCK + " "; if (isOn) { A += "stamp()"; }'],
  ['a script that is joined at run time', `run(assemble(CLOCK, "${USE}"));`],
  ['a name in two strings', 'const A = CLOCK + "return st" + "amp()";'],
  [
    'a fragment that also follows another declaration',
    `const BODY = "${USE}"; run(CLOCK + BODY); run("local stamp = tostring " + BODY);`,
  ],
])('refuses, and names the place, for %s', async (_, source) => {
  await expect(rename({ 'a.ts': `${CLOCK}\n${source}` })).rejects.toThrow(
    /can't rename 'stamp', because .*a\.ts:2:/,
  );
});

it("refuses to rename a shared variable if it can't tell where the project is", async () => {
  await expect(rename(INCLUDES, false)).rejects.toThrow('other directories may use it');
});
