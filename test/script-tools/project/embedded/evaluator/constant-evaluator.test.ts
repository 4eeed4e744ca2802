/** Each source file builds a script from constants. The expected string is the script that it would send. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are programs in strings
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readEmbeddedScripts } from '../../../../../src/script-tools/project/embedded/read-source-files.ts';
import { SourceModules } from '../../../../../src/script-tools/project/embedded/source/source-file.ts';
import { canCreateLinks } from '../../../../support/platform.ts';
import { createTemporaryDirectory } from '../../../../support/temporary-directory.ts';

const directory = createTemporaryDirectory();

/** Returns the scripts extracted from a source file. */
function extractScripts(source: string, others: Readonly<Record<string, string>> = {}): readonly string[] {
  for (const [name, text] of Object.entries(others)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  const files = new Map([
    ['main.ts', source],
    ...Object.entries(others).filter(([name]) => name.endsWith('.ts')),
  ]);
  return readEmbeddedScripts(files, new SourceModules(directory)).map(({ text }) => text);
}

const CALL = "redis.call('GET', KEYS[1])";

describe('evaluates a script built from', () => {
  it.each([
    ['a template literal', `run(\`return ${CALL}\`)`],
    ['strings concatenated with +', `const a = "return " +\n  "redis.call('GET', " + 'KEYS[1])';`],
    ['an array literal and join()', `const a = ["return redis.call('GET',", "KEYS[1])"].join(' ');`],
    [
      'an array variable and join()',
      `const words = ["return redis.call('GET',", "KEYS[1])"]; run(words.join(' '));`,
    ],
    ['a constant in a template', `const call = "${CALL}"; const a = \`return \${call}\`;`],
    ['a constant that is declared later', `const a = () => \`return \${call}\`; const call = "${CALL}";`],
    ['an interpolated number', "const first = 1; const a = `return redis.call('GET', KEYS[${first}])`;"],
    ['String.raw', `const a = String.raw\`return ${CALL}\`;`],
    ['a tagged template', `const a = lua\`return ${CALL}\`;`],
    ['dedent() and trim()', `const a = dedent(\`return ${CALL}\`).trim();`],
    ['object properties', `const part = { call: "${CALL}" } as const; run(\`return \${part.call}\`);`],
    ['destructured properties', `const { b: c } = { b: "${CALL}" }; run(\`return \${c}\`);`],
    [
      'a static class field',
      `class A { static readonly call: string = "${CALL}"; a = \`return \${A.call}\`; }`,
    ],
    ['a private field', `class A { #call = "${CALL}"; a() { return \`return \${this.#call}\`; } }`],
    [
      'an arrow function with arguments',
      "const get = (n: number): string => `return redis.call('GET', KEYS[${n}])`; run(get(1));",
    ],
    ['a function declaration', `function get(a) { return \`return \${a}\`; }\nrun(get("${CALL}"));`],
    ['+= in the same block', `let a = 'return '; a += "${CALL}";`],
    ['a frozen object', `const a = Object.freeze({ b: "${CALL}" }); run(\`return \${a.b}\`);`],
    ['a property accessed with brackets', `const a = { b: "${CALL}" }; run(\`return \${a['b']}\`);`],
    ['a spread array', `const a = ['return']; run([...a, '', "${CALL}"].filter(Boolean).join(' '));`],
    [
      'a placeholder and replace()',
      `const a = "return redis.call('_C_', KEYS[1])"; run(a.replace('_C_', 'GET'));`,
    ],
    [
      'placeholders and a global regular expression',
      `run("return redis.call('G%X%T', K%X%YS[1])".replace(/%X%/g, 'E'));`,
    ],
    ['a satisfies expression', `const a = \`return ${CALL}\` satisfies string;`],
  ])('JavaScript code with %s', (_title, program) => {
    expect(extractScripts(program)).toEqual([`return ${CALL}`]);
  });

  it.each([
    [
      'a named import',
      "import { CALL } from './part.js';\nrun(`return ${CALL}`);",
      'part.ts',
      `export const CALL = "${CALL}";`,
    ],
    [
      'a namespace import',
      "import * as part from './part';\nrun(`return ${part.CALL}`);",
      'part.ts',
      `export const CALL = "${CALL}";`,
    ],
    [
      'a renamed import',
      "import { A as B } from './part';\nrun(`return ${B}`);",
      'part.ts',
      `const C = "${CALL}"; export { C as A };`,
    ],
    [
      'a default import',
      "import call from './part';\nrun(`return ${call}`);",
      'part.ts',
      `export default "${CALL}";`,
    ],
    [
      'require',
      "const { CALL } = require('./part');\nrun(`return ${CALL}`);",
      'part.ts',
      `module.exports = { CALL: "${CALL}" };`,
    ],
    ['a Lua file', "import call from './part.lua?raw';\nrun(`return ${call}`);", 'part.lua', CALL],
    [
      'a Lua file read with readFileSync',
      "run(`return ${readFileSync(join(__dirname, 'part.lua'), 'utf8')}`);",
      'part.lua',
      CALL,
    ],
    [
      'a Lua file in a subdirectory',
      "run(`return ${readFileSync(join(__dirname, 'lua', 'own.lua'), 'utf8')}`);",
      'lua/own.lua',
      CALL,
    ],
    [
      'an importer that contains no redis.call itself',
      "import { CALL } from './part';\nrun('return ' + CALL);",
      'part.ts',
      `export const CALL = "${CALL}";`,
    ],
  ])('a constant imported from another file: %s', (_title, program, name, text) => {
    expect(extractScripts(program, { [name]: text })).toEqual([`return ${CALL}`]);
  });
});

describe('a non-relative import', () => {
  const part = `export const CALL = "${CALL}";`;
  const user = (name: string): string => `import { CALL } from '${name}';\nrun(\`return \${CALL}, ARGV\`);`;

  it('is resolved through the paths of tsconfig.json', () => {
    const others = {
      'tsconfig.json': '{ "extends": "./base" } // shared',
      'base.json': '{ "compilerOptions": { "baseUrl": "src", "paths": { "@/*": ["none/*", "./*"], } } }',
      'src/lua/index.ts': "export * from './part.js';",
      'src/lua/part.ts': part,
    };
    expect(extractScripts(user('@/lua'), others)).toEqual([`return ${CALL}, ARGV`]);
  });

  it.skipIf(!canCreateLinks('junction'))(
    'is resolved in a workspace package, but not in an installed package',
    () => {
      const installed = extractScripts(user('other'), { 'node_modules/other/index.js': part });
      expect(installed).not.toContain(`return ${CALL}, ARGV`);
      mkdirSync(join(directory, 'own'));
      symlinkSync(join(directory, 'own'), join(directory, 'node_modules/own'), 'junction');
      expect(extractScripts(user('own'), { 'own/src/index.ts': part })).toEqual([`return ${CALL}, ARGV`]);
    },
  );
});

describe('constant evaluation', () => {
  it.each([
    ['a parameter', "const get = (name) => `return redis.call('${name}')`;", "return redis.call('${name}')"],
    [
      'a call of an unknown function',
      "run(`return redis.call('GET', '${nameOf(a)}')`);",
      "return redis.call('GET', '${nameOf(a)}')",
    ],
    [
      'a dynamic replacement for a placeholder',
      "run('redis.call(X, X)'.replace('X', name));",
      'redis.call(${name}, X)',
    ],
    ['a self-referencing property', 'const a = { b: a.b }; run(`redis.call(${a.b})`);', 'redis.call(${a.b})'],
    ['a self-referencing constant', 'const a = `redis.call(${a})`;', 'redis.call(redis.call(${a}))'],
    ['a conditionally appended string', `let a = "${CALL} "; if (b) { a += 'x'; }`, `${CALL} \${'x'}`],
  ])('leaves the expression unevaluated in the extracted script for %s', (_title, program, text) => {
    expect(extractScripts(program)).toEqual([text]);
  });
});

it('substitutes a negative number constant that is interpolated into a script', () => {
  expect(extractScripts('const none = -1; run(`redis.call(${none})`);')).toEqual(['redis.call(-1)']);
});

it('extracts an interpolated Lua fragment as a separate script only if it is also passed to eval()', () => {
  const program = `const PART = "${CALL}"; const WHOLE = \`return \${PART}\`;`;
  expect(extractScripts(program)).toHaveLength(1);
  expect(extractScripts(`${program} redis.eval(PART, 1, 'a');`)).toHaveLength(2);
});

it('extracts a script unchanged when it is interpolated into a log message', () => {
  expect(extractScripts(`const A = "return ${CALL}"; log(\`cannot run the script \${A}\`);`)).toEqual([
    `return ${CALL}`,
  ]);
});

it.each([
  ['type annotations', 'const a: string = ONE; const b: Lua = TWO; class C { c: string = THREE; }'],
  ['quoted property keys', `const all = { 'a': ONE, "b": TWO, c: THREE };`],
  ['a conditional expression', 'const a = ONE, b = TWO, c = THREE; run(isFast ? a : b);'],
])('names each script after its variable or property, even with %s', (_title, program) => {
  const source = program.replace(/ONE|TWO|THREE/g, `"return redis.call('$&')"`);
  const scripts = readEmbeddedScripts(new Map([['main.ts', source]]), new SourceModules(directory));
  expect(scripts.map(({ allNames, text }) => `${allNames} ${text.split("'")[1]}`)).toEqual([
    'a ONE',
    'b TWO',
    'c THREE',
  ]);
});
