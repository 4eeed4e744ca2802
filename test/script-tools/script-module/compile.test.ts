/**
 * Tests the type declarations generated for scripts and libraries, and the check that a generated module is up to date.
 */
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { fromText } from '../../../src/base/bytes.ts';
import { readExpandedSync } from '../../../src/embedded/scripting/include/expand.ts';
import { ScriptCompiler } from '../../../src/script-tools/script-module/compile.ts';
import { assignExportNames } from '../../../src/script-tools/script-module/function-names.ts';
import {
  generateDeclarationFile,
  generateModule,
} from '../../../src/script-tools/script-module/generate-module.ts';
import { isSameModule } from '../../../src/script-tools/script-module/generated-module.ts';

const compiler = new ScriptCompiler('.');
const compile = (source: string) =>
  assignExportNames([
    compiler.compile(
      'buy.lua',
      readExpandedSync('buy.lua', () => fromText(source)),
    ),
  ]);
const declared = (source: string): readonly string[] =>
  compile(source).flatMap(
    (named) => generateDeclarationFile(named).match(/(?<=^export declare const ).*(?=;$)/gm) ?? [],
  );

it.each(['a\nb.lua', 'a\r.lua', `it's "a\\".lua`, 'a\\"b.lua'])(
  'keeps the file name %j in a module',
  (file) => {
    const named = assignExportNames([
      compiler.compile(
        file,
        readExpandedSync(file, () => fromText('return 1')),
      ),
    ]);
    const definitions: unknown[] = [];
    const runtime = { defineScript: (definition: unknown) => definitions.push(definition) };
    runInNewContext(generateModule(named, { kind: 'commonjs' }), { exports: {}, require: () => runtime });
    expect(definitions).toMatchObject([{ name: named[0]?.file }]);
  },
);

it.each([
  [
    "if redis.call('EXISTS', 'a') == 1 then return {'ok', 1} end return {'conflict', 'v'}",
    "[], ['ok', number] | ['conflict', string]",
  ],
  ["if redis.call('EXISTS', 'a') == 1 then return 'yes' end return 'no'", "[], 'yes' | 'no'"],
  [
    "if redis.call('EXISTS', 'a') == 1 then return 'none' end return redis.call('GET', 'a')",
    '[], string | null',
  ],
  ["local tag = 'a' for i = 1, 2 do tag = tag .. i end return {tag}", '[], [unknown?]'],
  [
    "-- tidelock: returns [status: 'ok', ...string[]] | (number | null)[] -- why\nreturn cjson.decode('[]')",
    "[], [status: 'ok', ...string[]] | (number | null)[]",
  ],
  [
    'local a, b = tonumber(ARGV[1]) or 1, tonumber(ARGV[2]) or 2 return a + b',
    '[a?: number, b?: undefined] | [a: number, b?: number], number',
  ],
  [
    'local a = tonumber(ARGV[1]) or 1 for i = 2, #ARGV do redis.call("ECHO", ARGV[i]) end return 1',
    '[a?: CommandArgument] | [a: CommandArgument, ...more: readonly CommandArgument[]], number',
  ],
  ['-- @return 1 if it worked\nreturn 1', '[], number'],
  ['-- ARGV[1] = result TTL in ms\nreturn ARGV[1]', '[resultTTLInMs: CommandArgument], string'],
  [
    '-- ARGV[1] the number of tokens to take from the bucket\nreturn ARGV[1]',
    '[numberOfTokens: CommandArgument], string',
  ],
])('the function generated for the script %j has the TypeScript type arguments <%s>', (source, types) => {
  expect(declared(source)).toEqual([`buy: ClientScript<${types}>`]);
});

it.each(['strng', '[number', 'number |', "'ok' number", 'any', '', 'number */ x'])(
  'rejects the declared return type %j',
  (type) => {
    expect(() => declared(`-- tidelock: returns ${type}\nreturn 1`)).toThrow('buy.lua: cannot read the type');
  },
);

it('a declaration file uses current names, and has the digest that 0.7 gave it', () => {
  const text = generateDeclarationFile(compile('return ARGV[1]')[0]!);
  expect(text).toContain("import type { ClientScript, CommandArgument } from 'tidelock/scripts';");
  expect(text).toContain('Written by tidelock bundle (a779e09393ba)');
});

it('types each function of a library from its own parameters and comments', () => {
  const library = `#!lua name=shop
-- keys[1] the stock
local function take(keys, args)
  local count = tonumber(args[1])
  if count > 5 then return {'refused'} end
  return {'ok', redis.call('DECRBY', keys[1], count)}
end
-- tidelock: returns string[]
local list = function(k) return redis.call('SORT', k[1]) end
local function logged(f) return f end
redis.register_function('take_stock', take)
redis.register_function{ function_name = "list", callback = list, flags = { 'no-writes' } }
redis.register_function('drop', function(keys) redis.call('DEL', unpack(keys)) end)
redis.register_function('wrapped', logged(take))`;
  expect(declared(library)).toEqual([
    "takeStock: ClientFunction<[stock: string | Uint8Array, count: number], ['refused'] | ['ok', number]>",
    'list: ClientFunction<[key: string | Uint8Array], string[]>',
    'drop: ClientFunction<[keys: readonly (string | Uint8Array)[]], null>',
    'wrapped: ClientFunction<[keys: readonly (string | Uint8Array)[], ...more: readonly CommandArgument[]], unknown>',
  ]);
});

it.each([
  "for _, name in ipairs({'a'}) do redis.register_function(name, function() end) end",
  "redis.register_function('a', function() end) local add = redis.register_function add('b', function() end)",
  "redis.register_function('a' .. 'b', function() end)",
])("rejects a library whose function names aren't known statically: %s", (code) => {
  expect(() => declared(`#!lua name=shop\n${code}`)).toThrow(
    'cannot tell which functions this library registers',
  );
});

const SOURCE = "return redis.call('RPUSH', KEYS[1], '`\\\\')\n";
const generate = (source: string): string => generateModule(compile(source), { kind: 'types' });

it.each<[change: string, isSame: boolean, edit: (module: string) => string]>([
  [
    'quotes and indentation',
    true,
    (module) => module.replace("'buy.lua'", '"buy.lua"').replace(/^ {2}/gm, '\t'),
  ],
  ['line endings', true, (module) => module.replaceAll('\n', '\r\n')],
  ['a command', false, (module) => module.replace('RPUSH', 'LPUSH')],
  ['the number of keys', false, (module) => module.replace('keys: 1', 'keys: 2')],
  ['appended Lua', false, (module) => module.replace('\n`,', "\n` + 'x',")],
  ['a deleted function', false, (module) => module.slice(0, module.indexOf('export'))],
])('after a generated module is edited (%s), isSameModule returns %s', (_change, isSame, edit) => {
  const edited = edit(generate(SOURCE));
  expect(edited).not.toBe(generate(SOURCE));
  expect(isSameModule(edited, generate(SOURCE))).toBe(isSame);
});

it('treats a generated module as out of date if its Lua was edited by hand, even to match the script', () => {
  expect(
    isSameModule(generate(SOURCE).replace('RPUSH', 'LPUSH'), generate(SOURCE.replace('RPUSH', 'LPUSH'))),
  ).toBe(false);
});
