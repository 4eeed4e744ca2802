/** Maps the lines of a script that the server received to the lines of the user's files. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are programs in strings
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { lineOf, originOf } from '../../../src/embedded/scripting/include/expanded-script.ts';
import { readNamedScript } from '../../../src/script-tools/project/named-script.ts';
import { createProjectReader, Project } from '../../../src/script-tools/project/project.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const FILE = `-- Adds, and says so.
local n = redis.call('INCRBY', KEYS[1], ARGV[1])

return n
`;

it('rereads a project only if a file has changed', () => {
  const directory = createTemporaryDirectory();
  const read = createProjectReader({ root: directory, include: ['**/*.lua'], exclude: [] });
  expect(read().luaFiles).toEqual([]);
  writeFileSync(join(directory, 'a.lua'), 'return 1');
  const project = read();
  expect(project.luaFiles).toEqual([{ path: 'a.lua', source: 'return 1' }]);
  expect(read()).toBe(project);
  writeFileSync(join(directory, 'a.lua'), 'return 10');
  expect(read().luaFiles).toEqual([{ path: 'a.lua', source: 'return 10' }]);
});

it.each([
  ['its constant', "const TAKE = `return redis.call('GET', KEYS[1])`;", 'TAKE'],
  [
    'its ioredis defineCommand() name',
    "redis.defineCommand('take', { lua: `return redis.call('GET', KEYS[1])` });",
    'take',
  ],
  [
    "its key in ioredis's scripts option",
    "new Redis({ scripts: { take: { lua: `return redis.call('GET', KEYS[1])` } } });",
    'take',
  ],
  [
    'its node-redis defineScript() variable',
    "const take = defineScript({ parse(a) { a.push(1); }, SCRIPT: `return redis.call('GET', KEYS[1])` });",
    'take',
  ],
])('names a script that is embedded in a source file after %s', (_title, source, name) => {
  expect(new Project(new Map([['a.ts', source]]), '.').scripts.map((script) => script.name)).toEqual([name]);
});

describe('a script that the server received is mapped to the lines of its source file', () => {
  const program = (source: string, script: string): string | undefined => {
    const [found] = new Project(new Map([['a.ts', source]]), '.').findSourceFiles(script);
    return found && [...found.lineMap].map((pair) => pair.join(':')).join(' ');
  };

  it.each([
    ['in a template literal', `const a = 1;\nconst lua = \`${FILE}\`;`, FILE, '1:2 2:3 4:5'],
    [
      'in a one-line string',
      `redis.eval("return redis.call('GET', KEYS[1])", 1, 'k');`,
      "return redis.call('GET', KEYS[1])",
      '1:1',
    ],
    [
      'with interpolated values',
      `f(\`\nlocal a = 1\nredis.call('EXPIRE', KEYS[1], \${ttl})\nreturn a\`)`,
      "\nlocal a = 1\nredis.call('EXPIRE', KEYS[1], 60)\nreturn a",
      '2:2 3:3 4:4',
    ],
    [
      'with interpolated values in its first and last lines',
      `f(\`local a = redis.call('GET', '\${prefix}:' .. KEYS[1])\nreturn a or '\${none}'\`, 1)`,
      "local a = redis.call('GET', 'shop:' .. KEYS[1])\nreturn a or 'no'",
      '1:1 2:2',
    ],
    [
      'in a one-line string with interpolated values',
      `f(\`return redis.call('GET', '\${prefix}:' .. KEYS[1] .. '\${end}')\`, \`\${1}\`)`,
      "return redis.call('GET', 'shop:' .. KEYS[1] .. 'x')",
      '1:1',
    ],
    [
      'unless the text between the interpolated values differs',
      `f(\`return redis.call('GET', '\${prefix}:' .. KEYS[1] .. '\${end}')\`)`,
      "return redis.call('GET', 'shop:' .. KEYS[2] .. 'x')",
      undefined,
    ],
    [
      'unless the template is almost entirely interpolated',
      `f(\`return \${a}\`)`,
      "return redis.call('GET', KEYS[1])",
      undefined,
    ],
    [
      'with escaped backticks and backslashes',
      'f(`\nlocal a = "\\`\\\\n"\nlocal b = 1\nreturn a`)',
      '\nlocal a = "`\\n"\nlocal b = 1\nreturn a',
      '2:2 3:3 4:4',
    ],
    [
      'with escaped line breaks',
      'const a = 1;\nf("local a = KEYS[1]\\r\\n\\tlocal b = 1\\nreturn a", 1)',
      'local a = KEYS[1]\r\n\tlocal b = 1\nreturn a',
      '1:2 2:2 3:2',
    ],
    [
      'unless it is so short that a match may be a coincidence',
      'function f() { return 1 }',
      'return 1',
      undefined,
    ],
  ])('%s', (_title, source, script, expected) => {
    expect(program(source, script)).toBe(expected);
  });
});

describe('a script that the server received is mapped to lines in several source files', () => {
  const project = new Project(
    new Map([
      ['lua/now.lua', "local function now()\n  return redis.call('TIME')[1]\nend"],
      ['a.ts', "import { PART } from './b';\nrun(`local a = KEYS[1]\n${PART}\nreturn a`);"],
      ['b.ts', "export const PART = `redis.call('DEL', a)`;"],
      ['lua/later.lua', '--- @include "now"\nreturn now() + 1'],
      ['c.ts', "const stamp = (now) => `${now}\nreturn redis.call('SET', KEYS[1], now())`;"],
    ]),
    '.',
  );
  const found = (text: string): readonly string[] =>
    project
      .findSourceFiles(text)
      .map(({ path, lineMap }) => `${path} ${[...lineMap].map((pair) => pair.join(':')).join(' ')}`);

  it.each([
    [
      'when it interpolates a fragment from another source file',
      "local a = KEYS[1]\nredis.call('DEL', a)\nreturn a",
      ['a.ts 1:2 3:4', 'b.ts 2:1'],
    ],
    [
      'when it contains a Lua file',
      "local function now()\n  return redis.call('TIME')[1]\nend\nreturn now()",
      ['lua/now.lua 1:1 2:2 3:3'],
    ],
    [
      'when a short Lua file includes another',
      "local function now()\n  return redis.call('TIME')[1]\nend\nreturn now() + 1",
      ['lua/now.lua 1:1 2:2 3:3', 'lua/later.lua 4:2'],
    ],
    [
      'when a string interpolates a Lua file',
      "local function now()\n  return redis.call('TIME')[1]\nend\nreturn redis.call('SET', KEYS[1], now())",
      ['lua/now.lua 1:1 2:2 3:3', 'c.ts 4:2'],
    ],
    ["but not when it doesn't belong to the project", "return redis.call('TIME')", []],
  ])('%s', (_title, text, expected) => {
    expect(found(text)).toEqual(expected);
  });
});

describe('a script that was joined at run time is mapped to its pieces', () => {
  const HEAD = 'local key = KEYS[1]\nlocal cost = tonumber(ARGV[1])';
  const SPEND = "redis.call('DECRBY', key, cost)\nreturn read(key)";
  const READ = "local function read(name)\n  return redis.call('GET', name)\nend";
  const LUA_FILES = {
    'head.lua': HEAD,
    'spend.lua': SPEND,
    'peek.lua': 'return read(key)',
    'read.lua': READ,
  };

  it.each<[string, Record<string, string>, string, readonly string[]]>([
    [
      'if they are short files, but not to a file that only repeats a line of another',
      LUA_FILES,
      [HEAD, READ, '', SPEND].join('\n'),
      ['head.lua 1:1 2:2', 'spend.lua 7:1 8:2', 'read.lua 3:1 4:2 5:3'],
    ],
    [
      'if the loader strips their comments',
      { 'a.lua': `--[[\n  Reads.\n]]\n${READ.replace('\n', ' -- a key\n')}\n-- Now.\nreturn read(KEYS[1])` },
      `${READ}\nreturn read(KEYS[1])`,
      ['a.lua 1:4 2:5 3:6 4:8'],
    ],
    [
      'if the loader fills in placeholders',
      { 'a.lua': "local key = '{{prefix}}:' .. KEYS[1]\nreturn redis.call('EXPIRE', key, <%= ttl %>)" },
      "local key = 'shop:' .. KEYS[1]\nreturn redis.call('EXPIRE', key, 60)",
      ['a.lua 1:1 2:2'],
    ],
    [
      "if they are strings, even one that doesn't look like a script",
      {
        'head.js': "exports.name = `\nlocal name = 'a rather long name'`;",
        'body.js': "\nexports.body = `return redis.call('SET', name, ${ttl})`;",
      },
      "local name = 'a rather long name'\nreturn redis.call('SET', name, 5)",
      ['head.js 1:2', 'body.js 2:2'],
    ],
    [
      'if a condition chooses between them',
      {
        'a.js':
          "const trim = (up) => `local size = redis.call('ZCARD', KEYS[1])\n${up\n? `return redis.call('ZPOPMIN', KEYS[1])`\n: `return redis.call('ZPOPMAX', KEYS[1])`}`;",
      },
      "local size = redis.call('ZCARD', KEYS[1])\nreturn redis.call('ZPOPMAX', KEYS[1])",
      ['a.js 1:1 2:4'],
    ],
    [
      "but not if it is someone else's script that contains one of the project's",
      { 'a.js': `const DEL = "return redis.call('DEL', KEYS[1])";` },
      "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end",
      [],
    ],
  ])('%s', (_title, files, text, expected) => {
    const found = new Project(new Map(Object.entries(files)), '.').findSourceFiles(text);
    expect(
      found.map(({ path, lineMap }) => `${path} ${[...lineMap].map((pair) => pair.join(':')).join(' ')}`),
    ).toEqual(expected);
  });
});

describe('selecting a script with FILE:NAME', () => {
  const directory = createTemporaryDirectory();
  const file = join(directory, 'limit.ts');
  writeFileSync(
    file,
    "const TAKE = `\nlocal n = KEYS[1]\nreturn redis.call('INCR', n)`;\nconst give = (a) => `return redis.call('${a}', KEYS[1])`;" +
      "\nredis.defineCommand('take', { lua: TAKE });\nredis.eval(`return redis.call('DBSIZE')`, 0);",
  );

  it('accepts its command name, or its line number if it has no name', async () => {
    expect((await readNamedScript(`${file}:take`)).text).toContain('INCR');
    expect((await readNamedScript(`${file}:6`)).text).toContain('DBSIZE');
  });

  it('maps script lines to file lines and back', async () => {
    const script = await readNamedScript(`${file}:TAKE`);
    expect(script.text).toBe("\nlocal n = KEYS[1]\nreturn redis.call('INCR', n)");
    expect(originOf(script, 3)).toEqual({ file, line: 3 });
    expect(lineOf(script, { file, line: 3 })).toBe(3);
  });

  const CALL = 'return redis.call("GET", KEYS[1])';
  it.each([
    ['a template literal', `\`\r\n${CALL}\``, '\n'],
    ['String.raw', `String.raw\`--\\n\r\n${CALL}\``, '--\\n\n'],
    ['escape sequences', `'\\r\\n${CALL}'`, '\r\n'],
    ['a Lua file', `readFileSync(join(__dirname, 'head.lua'), 'utf8') + '${CALL}'`, 'local a\r\n'],
  ])(
    'in a CRLF source file, produces the same line endings as JavaScript for %s',
    async (_title, written, head) => {
      writeFileSync(join(directory, 'head.lua'), 'local a\r\n');
      writeFileSync(join(directory, 'windows.ts'), `const TAKE = ${written};\r\n`);
      expect((await readNamedScript(join(directory, 'windows.ts:TAKE'))).text).toBe(head + CALL);
    },
  );

  it.each([
    ['an unknown name', `${file}:GIVE`, `has no script named GIVE; it contains ${file}:TAKE, ${file}:`],
    ['a file with several scripts and no name', file, 'contains several scripts; choose one of'],
    [
      'a script with dynamic parts',
      `${file}:give`,
      ':4: the script depends on a, which is only known at run time',
    ],
  ])('rejects with an explanatory error for %s', async (_title, arg, message) => {
    await expect(readNamedScript(arg)).rejects.toThrow(message);
  });
});
