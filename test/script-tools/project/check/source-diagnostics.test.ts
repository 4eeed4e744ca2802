/** Diagnostics for scripts embedded in source files, as `line:column rule`. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are programs in strings
import { describe, expect, it } from 'vitest';
import { createScriptLinter } from '../../../../src/script-tools/lint/lint.ts';
import { FragmentAnalyzer } from '../../../../src/script-tools/project/check/fragment.ts';
import { SourceLinter } from '../../../../src/script-tools/project/check/source-diagnostics.ts';
import { readEmbeddedScripts } from '../../../../src/script-tools/project/embedded/read-source-files.ts';
import { SourceModules } from '../../../../src/script-tools/project/embedded/source/source-file.ts';

const linter = createScriptLinter({});

function lint(source: string): { readonly found: readonly string[]; readonly unjudged: readonly string[] } {
  const programs = new SourceModules('.');
  const scripts = readEmbeddedScripts(new Map([['a.ts', source]]), programs);
  const fragments = new FragmentAnalyzer({
    prependableTexts: scripts,
    applicationSources: [],
    isDeclaredByOtherHeader: () => false,
    mayBePreprocessed: () => true,
    mayBeJoinedTo: () => true,
  });
  const { diagnostics } = new SourceLinter(() => linter, { sourceModules: programs, fragments }).lint(
    scripts,
  );
  const findings = diagnostics.filter(({ rule }) => rule !== 'not-checked');
  const unjudged = diagnostics.filter(({ rule }) => rule === 'not-checked');
  return {
    found: findings.map(({ line, column, rule }) => `${line}:${column} ${rule}`),
    unjudged: unjudged.map(({ line, column, message }) => `${line}:${column} ${message}`),
  };
}

describe('a diagnostic points to the right position in the source file', () => {
  it.each([
    ['in a constant', "const A = `\nreturn redis.call('GETT', KEYS[1])`;", '2:19 unknown-command'],
    [
      'after escape sequences',
      String.raw`const A = 'local a = "\u00e9"\nreturn redis.call("GETT", KEYS[1], a)';`,
      '1:50 unknown-command',
    ],
    [
      'in concatenated strings',
      "const A = 'return ' +\n  \"redis.call('GETT', KEYS[1])\";",
      '2:15 unknown-command',
    ],
    [
      'in an array of lines joined by an unknown function',
      "const A = lines([\n'if KEYS[1] then',\n  'redis.call(\"GETT\", KEYS[1])',\n'end']);",
      '3:15 unknown-command',
    ],
    [
      'in a shared fragment, once for all scripts that interpolate it',
      'const P = "redis.call(\'GETT\', KEYS[1])";\nconst A = `return ${P}`;\nconst B = `return { ${P} }`;',
      '1:23 unknown-command',
    ],
  ])('%s', (_title, source, expected) => {
    expect([...new Set(lint(source).found)]).toEqual([expected]);
  });
});

describe('a syntax error is reported', () => {
  const wrong = "if redis.call('GET', KEYS[1]) the return 1 end";
  it.each([
    ['in a string passed to eval()', `redis.eval("${wrong}", 1, 'a');`],
    ['in a constant passed to eval()', `const A = "${wrong}"; redis.eval(A, 1, 'a');`],
    ['in defineCommand', `client.defineCommand('a', { numberOfKeys: 1, lua: "${wrong}" });`],
    ['in defineScript', `defineScript({ NUMBER_OF_KEYS: 1, SCRIPT: "${wrong}" });`],
    ['in scriptLoad', `client.scriptLoad("${wrong}");`],
    ['in SCRIPT LOAD sent with sendCommand', `client.sendCommand(['SCRIPT', 'LOAD', "${wrong}"]);`],
    ['in a variable whose name ends in Script', `const takeScript = "${wrong}";`],
    ['in a string that looks like Lua', `const TAKE = \`\nlocal a = 1\n${wrong}\nreturn a\`;`],
    ['before a dynamic interpolation', `const TAKE = (n) => \`\nlocal a = 1\n${wrong}\nreturn a + \${n}\`;`],
    ['after a dynamic interpolation', `const TAKE = (n) => \`\nlocal a = \${n}\n${wrong}\nreturn a\`;`],
  ])('%s', (_title, source) => {
    expect(lint(source).found).toEqual([expect.stringMatching(/syntax$/)]);
  });

  it.each([
    ['&&', "if ARGV[1] && ARGV[2] then redis.call('DEL', KEYS[1]) end"],
    ['||', "local n = redis.call('GET', 'n') || 0\nreturn n"],
    ['===', "if redis.call('GET', KEYS[1]) === ARGV[1] then return 1 end"],
    ['!==', "if redis.call('GET', KEYS[1]) !== ARGV[1] then return 0 end"],
    ['const', "const n = redis.call('INCR', KEYS[1])\nreturn n"],
    ['a // comment', "// Counts.\nlocal n = redis.call('INCR', KEYS[1])\nreturn n"],
  ])('for JavaScript syntax (%s) in a script constant that is never run', (_title, script) => {
    expect(lint(`export const TAKE = \`${script}\`;`).found).toEqual([expect.stringMatching(/syntax$/)]);
  });

  it.each([
    ['JavaScript that calls a client', "const SAMPLE = `const n = redis.call('get', key);\nreturn n || 0;`;"],
    [
      'JavaScript that contains a script',
      "const SAMPLE = `const lua = \\`\nlocal n = redis.call('INCR', KEYS[1])\nreturn n\n\\`;\nrun(lua);`;",
    ],
    [
      'a shell script with local variables',
      'const START_SCRIPT = `local port=1\nif true; then redis-server && return 0; fi`;',
    ],
    ['help text', `const help = "call redis.call('GET') first";`],
    ['an error message', `throw new Error("redis.call('GET') needs a key");`],
    ['a comment about Lua', "// redis.call('GET'\nconst a = 1;"],
    ['a shell script with a shebang', 'const START_SCRIPT = `#!/bin/sh\nredis-server &\nreturn 0`;'],
    ['a browser script', "const PAGE_SCRIPT = `'use strict';\nconst KEYS = { a: 1 };`;"],
    [
      'a browser script that resembles Lua',
      "const PAGE_SCRIPT = `const tip = document.getElementById('tip');\nconst run = KEYS[tip.id];`;",
    ],
    ['a script that is added to a page', 'page.addScript(`window.redis = { up: true };\nstart();`);'],
    ['an SQL script', 'const script = "CREATE TABLE redis (\\n  id int\\n)";'],
    ['JavaScript passed to the global eval()', 'eval("var KEYS = 1;\\nKEYS++");'],
    ['a string that is only a shebang prefix', "const isLua = engine === '#!lua';"],
  ])('but not in %s', (_title, source) => {
    expect(lint(source)).toEqual({ found: [], unjudged: [] });
  });
});

describe('Lua code that the application inserts into a script at run time', () => {
  it.each([
    [
      'an interpolated operator',
      "const A = (op) => `return redis.call('GET', KEYS[1]) ${op} 1`;",
      '1:56 not checked: the script depends on op, which is only known at run time',
    ],
    [
      'a conditionally appended continuation line',
      "let a = `local n = redis.call('GET', KEYS[1])`;\nif (b) {\n  a += `\n    or 1`;\n}\na += `\nif n then return n end`;",
      '3:8 not checked: the script depends on ` or 1`, which is only known at run time',
    ],
    [
      'interpolated lines that may open a block',
      "const A = (head) => `\n${head}\n  redis.call('DEL', KEYS[1])\nend`;",
      '2:3 not checked: the script depends on head, which is only known at run time',
    ],
  ])('is reported as not checked rather than as an error: %s', (_title, source, expected) => {
    expect(lint(source)).toEqual({ found: [], unjudged: [expected] });
  });

  it('may declare variables, so an undeclared variable makes the script "partly checked" instead of being an error', () => {
    const source = "const A = (head) => `\n${head}\nreturn redis.call('GET', key)`;";
    expect(lint(source)).toEqual({ found: [], unjudged: [expect.stringMatching(/^3:26 partly checked/)] });
  });

  it("may be part of a variable's name, as in key followed by an index, without causing an error", () => {
    const source =
      "const A = (i) => `local key${i} = KEYS[1]\nkey${i} = key${i} or 1\nreturn redis.call('GET', key${i})`;";
    expect(lint(source)).toEqual({ found: [], unjudged: [] });
  });

  it("is assumed to replace a {placeholder} that isn't valid Lua, so the script is reported as not checked", () => {
    const source = `const A = "if {condition} redis.call('GET', KEYS[1]) then return 1 end";`;
    expect(lint(source)).toEqual({
      found: [],
      unjudged: ['1:27 not checked: this is a template, and is not valid Lua until your code fills it in'],
    });
  });

  it('is assumed to replace a placeholder in an array of lines, so the script is reported as not checked', () => {
    const source = `const A = minifyScript(['if redis.call("GET", $key) then', '  return 1', 'end']);`;
    expect(lint(source)).toEqual({
      found: [],
      unjudged: ['1:47 not checked: this is a template, and is not valid Lua until your code fills it in'],
    });
  });

  it("may declare the variables that a fragment pushed onto an array uses, so they aren't reported as undefined", () => {
    expect(lint("parts.push(`redis.call('DEL', key)`);")).toEqual({
      found: [],
      unjudged: [expect.stringMatching(/^1:31 .* gets key from/)],
    });
  });
});

describe('an ignore comment in the source file suppresses diagnostics', () => {
  const script = "`\nredis.call('GETT', KEYS[1])\nredis.call('SETT', KEYS[1])`";
  it.each([
    [
      'in a whole string, when placed before the statement',
      `// tidelock: ignore unknown-command\nconst A = ${script};`,
      [],
    ],
    [
      'in a whole string, when placed inside the statement',
      `redis.eval( // tidelock: ignore\n  ${script}, 1, 'a');`,
      [],
    ],
    [
      'in a whole string, when written as a block comment',
      `const A = /* tidelock: ignore unknown-command */ ${script};`,
      [],
    ],
    [
      'in the whole file, with ignore-file',
      `const A = ${script};\n// tidelock: ignore-file unknown-command`,
      [],
    ],
    [
      'in one of several concatenated strings',
      `const A = "redis.call('GETT') " + // tidelock: ignore\n  "redis.call('SETT')";`,
      ['2:15 unknown-command'],
    ],
    [
      'in all concatenated strings, when placed before the statement',
      `// tidelock: ignore\nconst A = "redis.call('GETT') " +\n  B + "redis.call('SETT')";`,
      [],
    ],
    [
      'in all lines of an array',
      `// tidelock: ignore\nconst A = [\n  "redis.call('GETT')",\n  "redis.call('SETT')",\n].join('\\n');`,
      [],
    ],
    [
      'in one line of an array',
      `const A = [\n  // tidelock: ignore\n  "redis.call('GETT')",\n  "redis.call('SETT')",\n].join('\\n');`,
      ['4:15 unknown-command'],
    ],
    [
      'only for the rule that it names',
      `// tidelock: ignore syntax\nconst A = "redis.call('GETT')";`,
      ['2:23 unknown-command'],
    ],
    [
      'for no rule if it names an unknown one',
      '// tidelock: ignore unknown\nconst A = "redis.call(\'GET\', KEYS[1])";',
      ['1:1 syntax'],
    ],
    ['global variables', `// tidelock: globals shared\nconst A = "redis.call('GET', shared)";`, []],
  ])('%s', (_title, source, expected) => {
    expect(lint(source).found).toEqual(expected);
  });
});

it('reports an undefined variable in a string passed to evalWrite(), even if another Lua string declares it', () => {
  const other = `const other = "local start = redis.call('GET', KEYS[1])";\n`;
  const call = (name: string) =>
    `${other}executor.${name}(nameOf(key), codec,\n"return redis.call('LINDEX', KEYS[1], start)", keys);`;
  expect(lint(call('evalWrite'))).toEqual({ found: ['3:39 unknown-global'], unjudged: [] });
  expect(lint(call('remember')).found).toEqual([]);
});

it('finds a script in a file that imports a Lua fragment, but not in one that imports another module of that name', () => {
  const user = "import { READ } from './types.js';\nexport const whole = READ + ' return nothing';";
  const files = new Map([
    ['queue/types.ts', `export const READ = "local count = redis.call('GET', KEYS[1])";`],
    ['queue/user.ts', user],
    ['mail/types.ts', "export const READ = 'read';"],
    ['mail/user.ts', user],
  ]);
  const texts = readEmbeddedScripts(files, new SourceModules('.')).map(({ text }) => text);
  expect(texts).toEqual(["local count = redis.call('GET', KEYS[1]) return nothing"]);
});

it('still reports an unknown command in a script whose variable may be declared by interpolated code', () => {
  const other = "const A = `local now = 1 return redis.call('ECHO', now)`;";
  const program = `${other}\nconst B = \`\${head()}\nreturn redis.call('GETT', now)\`;`;
  expect(lint(program)).toEqual({
    found: ['3:19 unknown-command'],
    unjudged: [expect.stringMatching(/^3:27 partly checked/)],
  });
});

describe('a #!lua line after a line break', () => {
  const template = "`\n  #!lua flags=no-writes\n  return redis.call('DEL', KEYS[1])\n`";

  it.each([
    `const A = ${template}.trim();`,
    `const A = ${template}.trimStart(); redis.eval(A, 1, 'a');`,
    `const A = ${template}; redis.eval(A.trim(), 1, 'a');`,
    `const A = ${template.replace('KEYS[1]', 'KEYS[1] .. "${suffix}"')}.trim();`,
    `const FIRST = '#!lua', A = ${template.replace('#!lua', '${FIRST}')}.trim();`,
    `const A = dedent${template};`,
    `const A = dedent(${template});`,
  ])('is the first line in %j', (source) => {
    expect(lint(source).found).toEqual(['3:21 write-in-readonly']);
  });

  it.each(['', '.trimEnd()'])('is a syntax error if only %j follows the string', (method) => {
    expect(lint(`redis.eval(${template}${method}, 1, 'a');`).found).toEqual(['2:3 syntax']);
  });
});
