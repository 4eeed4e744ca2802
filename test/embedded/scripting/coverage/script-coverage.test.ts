import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { createEmptyCoverage } from '../../../../src/script-tools/coverage/empty-coverage.ts';

/** Runs a script once with each of these arguments, and returns its coverage. */
function coverageOf(source: string, ...args: readonly string[]) {
  const engine = new Engine({ coverage: true });
  for (const each of args) engine.eval(source, [], [each]);
  const [script] = engine.coverage;
  if (script === undefined) throw new Error('nothing has run');
  return script;
}

/** Prefixes each line with its hit count. Lines without code get no count. */
function annotated(source: string, ...args: readonly string[]): string {
  const { lines } = coverageOf(source, ...args);
  const hits = new Map(lines.map((each) => [each.line, each.hits]));
  return source
    .split('\n')
    .map((text, i) => `${hits.get(i + 1) ?? ''}|${text}`)
    .join('\n');
}

/** Removes the hit counts that `annotated` adds. */
const plain = (text: string): string => text.replace(/^\d*\|/gm, '');

describe('line coverage', () => {
  it.each([
    [
      'statements, branches and loops',
      `1|local n = tonumber(ARGV[1])
|-- a comment
1|if n > 1 then
0|  n = 1
|else
1|  n = 2
|end
1|for i = 1, 3 do
3|  n = n + i
|end
|
1|while n > 100 do
0|  n = n - 1
|end
1|return n`,
    ],
    [
      'function bodies, but not their declarations',
      `|local function used(a)
2|  return a
|end
|
|local function unused(a)
0|  if a then
0|    return redis.call(
0|      'GET',
|      a
|    )
|  end
|end
0|local function short() return 1 end
1|local t = {
|  f = function()
0|    return unused()
|  end
|}
1|return used(used(1))`,
    ],
    [
      'multi-line calls and tables',
      `1|local t = {
1|  a = 1,
1|  b = 2,
|}
1|return redis.call(
1|  'ECHO',
|  t.a
|)`,
    ],
    [
      'a break, and the code that it skips',
      `1|for i = 1, 3 do
1|  if i then
1|    break
|  end
0|  local x = i
|end
|repeat
1|  local done = true
1|until done`,
    ],
  ])('counts hits for %s', (_title, text) => {
    expect(annotated(plain(text), '1')).toBe(text);
  });
});

describe('function coverage', () => {
  it('names functions after the variable, field or registration that holds them', () => {
    const { functions } = coverageOf(
      `local function a() end
local b = function() end
local t = { c = function() end }
function t.d() end
function t:e() end
pcall(function() end)
type('f', function() end)
return a()`,
      '',
    );
    expect(functions.map(({ name, line, hits }) => `${line} ${name} ${hits}`)).toEqual([
      '1 a 1',
      '2 b 0',
      '3 c 0',
      '4 d 0',
      '5 e 0',
      '6 (anonymous) 1',
      '7 f 0',
    ]);
  });
});

it('reports the names of all functions in a file that never ran, including the last one', () => {
  const { functions } = createEmptyCoverage('local function a() end\nlocal function b() end');
  expect(functions.map(({ name }) => name)).toEqual(['a', 'b']);
});

describe('branch coverage', () => {
  const rows: readonly (readonly [title: string, source: string, args: string[], expected: number[][]])[] = [
    [
      'counts both outcomes of an if',
      "if ARGV[1] == 'a' then return 1 end return 2",
      ['a', 'b', 'b'],
      [[1, 2]],
    ],
    [
      'counts each operand of a compound condition',
      "if ARGV[1] == 'a' and KEYS[1] then return 1 end",
      ['a', 'b'],
      [
        [1, 1],
        [0, 1],
      ],
    ],
    ['counts an `or` default', "local x = ARGV[1] or 'none' return x", ['a'], [[0, 1]]],
    ['ignores a comparison that is only used as a value', "local x = ARGV[1] == 'a' return x", ['a'], []],
    ['ignores a numeric for loop', 'for i = 1, 2 do end', ['a'], []],
  ];
  it.each(rows)('%s', (_title, source, args, expected) => {
    expect(coverageOf(source, ...args).branches.map(({ hits }) => hits)).toEqual(expected);
  });
});

describe('engine.coverage', () => {
  it('counts function libraries, with line numbers that include the shebang', () => {
    const engine = new Engine({ coverage: true });
    engine.call('FUNCTION', 'LOAD', "#!lua name=l\nredis.register_function('f', function()\n return 1 end)");
    expect(engine.coverage[0]?.lines).toEqual([
      { line: 2, hits: 1 },
      { line: 3, hits: 0 },
    ]);
    engine.call('FCALL', 'f', 0);
    expect(engine.coverage[0]?.functions).toEqual([{ name: 'f', line: 2, hits: 1 }]);
  });

  it('names each function in a multiple assignment', () => {
    const engine = new Engine({ coverage: true });
    engine.eval('local f, g = function() return 1 end, function() return 2 end\nreturn g()');
    expect(engine.coverage[0]?.functions).toEqual([
      { name: 'f', line: 1, hits: 0 },
      { name: 'g', line: 1, hits: 1 },
    ]);
  });

  it('throws unless the coverage option is set', () => {
    expect(() => new Engine().coverage).toThrow(
      'coverage is not being recorded: create the engine with { coverage: true }',
    );
  });
});
