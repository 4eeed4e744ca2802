/** Tests the options of lintScript, ignore comments, and unusual input. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../src/base/world.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { type LintOptions, lintScript } from '../../../src/lint.ts';
import { filesBelow, ROOT } from '../../support/project-files.ts';
import { quickOrSlow, quickRuns } from '../../support/quick-sample.ts';
import { SEED } from '../../support/seed.ts';
import { hostileSources } from '../../vm/fuzz/compile/hostile-source.ts';

/** Returns the line and rule of each diagnostic. */
function rules(source: string | Uint8Array, options?: LintOptions): readonly string[] {
  return lintScript(source, options).map(({ line, rule }) => `${line} ${rule}`);
}

describe('the target option', () => {
  const script = `redis.call('HTTL', KEYS[1], 'FIELDS', 1, 'a')
redis.call('SET', KEYS[1], 1, 'IFEQ', 2)
redis.call('VCARD', KEYS[1])
return os.clock()`;
  it.each([
    ['redis7.0', ['1 too-new', '2 too-new', '3 too-new', '4 unknown-global']],
    ['redis7.4', ['2 too-new', '3 too-new']],
    ['redis8.0', ['2 too-new']],
    ['redis', []],
    ['valkey7.2', ['1 too-new', '2 too-new', '3 too-new', '4 unknown-global']],
    ['valkey8.1', ['1 too-new', '3 too-new']],
    ['valkey-9.1', ['3 too-new']],
    ['valkey-9', ['3 unfamiliar-command']],
    [undefined, ['4 unknown-global']],
  ])('reports the features that target %s lacks', (target, expected) => {
    expect(rules(script, target === undefined ? {} : { target })).toEqual(expected);
  });

  it('accepts the global `server` for Valkey 8, but not for Redis 8', () => {
    const source = "return server.call('GETT', KEYS[1])";
    expect(rules(source, { target: 'valkey8' })).toEqual(['1 unknown-command']);
    expect(rules(source, { target: 'redis8' })).toEqual(['1 unknown-global']);
  });
});

describe('ignore and globals comments', () => {
  it.each([
    ['suppress diagnostics on the same line', 'x = 1 -- tidelock: ignore', []],
    ['suppress diagnostics on the next line', '-- tidelock: ignore\nx = 1\nx = 1', ['3 global-write']],
    ['suppress only the named rules', 'x = y -- tidelock: ignore global-write', ['1 unknown-global']],
    ['may be followed by a reason', 'x = 1 --tidelock:ignore global-write -- see below', []],
    ['work as block comments', 'x = 1 --[[ tidelock: ignore global-write ]]', []],
    [
      'suppress a rule in the whole file with ignore-file',
      'x = 1\n-- tidelock: ignore-file global-write\nx = y',
      ['3 unknown-global'],
    ],
    ['declare global names', '-- tidelock: globals x, y\nx = y + z', ['2 unknown-global']],
    [
      'are reported if they name an unknown rule',
      'x = 1 -- tidelock: ignore globals',
      ['1 global-write', '1 syntax'],
    ],
    ['have no effect inside a string', "x = '-- tidelock: ignore'", ['1 global-write']],
  ])('%s', (_title, source, expected) => {
    expect(rules(source)).toEqual(expected);
  });
});

it("reports no diagnostics for this package's own scripts", () => {
  const directory = join(ROOT, 'lua');
  // The package's tests check the scripts of lua/locks, after the build has expanded their includes.
  // wrapper.lua contains the code of fence/part.
  const complete = filesBelow(directory, /\.lua$/).filter(
    (file) => !['locks', 'fence/part'].some((fragments) => file.startsWith(join(directory, fragments))),
  );
  const wrong = complete.filter((file) => lintScript(readFileSync(file), { target: 'redis7.0' }).length > 0);
  expect(wrong).toEqual([]);
});

it("warns about a byte-order mark, which Redis can't compile, and still checks the rest", () => {
  const source = "#!lua flags=no-writes\nreturn redis.call('GETT', KEYS[1])";
  expect(rules(`\uFEFF${source}`)).toEqual(['1 byte-order-mark', '2 unknown-command']);
  expect(rules(`\uFEFF${source}`, { ignore: ['byte-order-mark'] })).toEqual(['2 unknown-command']);
  expect(() => new Engine().eval('\uFEFFreturn 1')).toThrow('unexpected symbol');
});

it('reports a global function once, not at every use', () => {
  expect(rules('function add(n) return n and add(n - 1) end\nreturn add(5)')).toEqual(['1 global-write']);
});

it('accepts the ignore and globals options, and throws on unknown rules, targets and options', () => {
  expect(rules('x = y', { ignore: ['global-write'], globals: ['y'] })).toEqual([]);
  expect(() => lintScript('', { ignore: ['unused' as never] })).toThrow("unknown rule 'unused'");
  expect(() => lintScript('', { target: 'redis-seven' })).toThrow('such as redis7.2');
  expect(() => lintScript('', { severity: [] } as never)).toThrow("lintScript has no option 'severity'");
});

it('counts lines as Lua does, and columns in characters', () => {
  expect(lintScript("local s = 'äöü€' .. x\r\nlocal t = y\n\rreturn s .. t .. z")).toMatchObject([
    { line: 1, column: 21 },
    { line: 2, column: 11 },
    { line: 3, column: 18 },
  ]);
  expect(rules(Buffer.from("return '\xff' .. x", 'latin1'))).toEqual(['1 unknown-global']);
});

it(`reports a syntax error for mutated source exactly if it doesn't compile (seed ${SEED})`, () => {
  const world = new ManualWorld({ seed: Number(SEED) });
  const programs = [
    "local t = redis.call('HMGET', KEYS[1], 'a', 'b')\nif t[1] then return { t[2], #t, ARGV[1] .. 'x' } end",
  ];
  const next = hostileSources(programs, (count) => Math.floor(world.random() * count));
  const engine = new Engine();
  for (let i = 0; i < quickRuns(500); i++) {
    const { text } = next();
    const isWrong = lintScript(Buffer.from(text, 'latin1')).some(
      ({ rule }) => rule === 'syntax' || rule === 'first-line',
    );
    expect([text, isWrong]).toEqual([text, !compiles(engine, text)]);
  }
});

function compiles(engine: Engine, text: string): boolean {
  try {
    engine.call('SCRIPT', 'LOAD', Buffer.from(text, 'latin1'));
    return true;
  } catch {
    return false;
  }
}

it.each([
  ['an empty script', ''],
  ['150 concatenations', `return ${'KEYS[1] .. '.repeat(150)}''`],
  ['20,000 additions', `return ${'1 + '.repeat(20_000)}1`],
  ['100 nested blocks', `${'if KEYS[1] then local a = 1 '.repeat(100)}${'end '.repeat(100)}`],
  ['many variables in many loops', `${'local a for i = 1, 2 do a = i end '.repeat(150)}return a`],
  [
    'many blocks with variables',
    'do local a = KEYS[1] if a then local b = a end end '.repeat(quickOrSlow(500, 10_000)),
  ],
  ['many functions', 'do local function f(a) return a end f(1) end '.repeat(quickOrSlow(500, 10_000))],
  [
    'many assignments and loops',
    `local a ${'a = 1 for i = 1, 2 do a = i end '.repeat(quickOrSlow(300, 3_000))} return a`,
  ],
  [
    'a large returned table',
    `return { ${"redis.call('GET', KEYS[1]), ".repeat(quickOrSlow(500, 10_000))} 1 }`,
  ],
  ['a Redis call with 200 keys', `return redis.call('DEL', ${'KEYS[1], '.repeat(200)} KEYS[2])`],
  ['a NUL byte', "return 'a\0b'"],
  ['an incomplete shebang', '#!lua'],
])('the linter handles %s without crashing', (_title, source) => {
  expect(lintScript(source).every(({ rule }) => rule !== 'syntax' || source === '#!lua')).toBe(true);
});
