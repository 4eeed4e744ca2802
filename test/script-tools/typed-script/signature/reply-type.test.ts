/** Runs scripts, and compares their replies with the inferred types. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type ByteString, fromText } from '../../../../src/base/bytes.ts';
import { Engine } from '../../../../src/index.ts';
import { makeSandboxes } from '../../../../src/script-tools/lint/sandbox/globals.ts';
import { EXAMPLES } from '../../../../src/script-tools/playground/example/all.ts';
import { readSignature } from '../../../../src/script-tools/typed-script/signature/signature.ts';
import { filesBelow, ROOT } from '../../../support/project-files.ts';
import { quickRuns } from '../../../support/quick-sample.ts';
import { randomScript } from './random-script.ts';

const sandboxes = makeSandboxes();
const read = (source: ByteString, minKeys = 0) => readSignature(source, sandboxes, minKeys);

/** Whether a value matches a type. Only the type syntax used in this file is supported. */
function matchesType(value: unknown, type: string): boolean {
  const members = splitAtTopLevel(type, ' | ');
  if (members.length > 1) return members.some((each) => matchesType(value, each));
  if (type === 'unknown') return true;
  if (type.startsWith("'")) return value === type.slice(1, -1);
  if (type === 'null') return value === null;
  if (type.endsWith('[]') && type !== '[]')
    return Array.isArray(value) && value.every((each) => matchesType(each, type.slice(0, -2)));
  if (type.startsWith('(')) return matchesType(value, type.slice(1, -1));
  if (!type.startsWith('[')) return typeof value === type;
  const elements = type === '[]' ? [] : splitAtTopLevel(type.slice(1, -1), ', ');
  const min = elements.filter((each) => !each.endsWith('?')).length;
  return (
    Array.isArray(value) &&
    value.length >= min &&
    value.length <= elements.length &&
    value.every((each, i) => matchesType(each, elements[i]!.replace(/\?$/, '')))
  );
}

/** Splits at separators that are outside any brackets. */
function splitAtTopLevel(text: string, separator: string): readonly string[] {
  const parts = [''];
  let depth = 0;
  for (let i = 0; i < text.length; i++) {
    const char = text.charAt(i);
    if ('[('.includes(char)) depth++;
    if (')]'.includes(char)) depth--;
    if (depth === 0 && text.startsWith(separator, i)) {
      parts.push('');
      i += separator.length - 1;
    } else parts[parts.length - 1] += char;
  }
  return parts;
}

const LIST = "redis.call('RPUSH', KEYS[1], 7) local list = redis.call('LRANGE', KEYS[1], 0, -1)";

it.each<[type: string, source: string, ...calls: (readonly string[])[]]>([
  ['string | null', "return ARGV[1]:match('^%d+$')", ['5'], ['x']],
  ['string | null', "local x if ARGV[1] == 'a' then x = ARGV[2] end return x", ['a', 'b'], ['b', 'b']],
  ['string', "return redis.pcall('SET', KEYS[1], 'x')", []],
  [
    'string | null',
    "local r = redis.pcall('GET', KEYS[1]) if type(r) == 'table' then return r end return r",
    [],
  ],
  ['string[]', "redis.call('RPUSH', KEYS[1], 'a') return redis.call('LRANGE', KEYS[1], 0, -1)", []],
  ['unknown[]', "return redis.pcall('HGETALL', KEYS[1])", []],
  ['string', "local reply = {ok = 'FINE'} return reply", []],
  ['string', "local reply = {} reply.ok = 'FINE' return reply", []],
  [
    'string | unknown[]',
    "local reply = {} if ARGV[1] == 'a' then reply.ok = 'FINE' end return reply",
    ['a'],
    ['b'],
  ],
  ['unknown', 'return {double = 1.5}', []],
  ['unknown', "redis.setresp(3) return redis.call('HGETALL', KEYS[1])", []],
  [
    'number',
    "local function fail() return redis.error_reply('ERR no') end if ARGV[1] == 'a' then return fail() end return 1",
    ['b'],
  ],
  ['[number, string?, number?]', "return {1, ARGV[1]:match('%d+'), 2}", ['5'], ['x']],
  ['number | null', 'return tonumber(ARGV[1]) and true', ['5'], ['x']],
  ['[]', 'return {nil, 1}', []],
  [
    '[string?, number?] | [number, [number]]',
    "local n = tonumber(redis.call('GET', KEYS[1])) if ARGV[1] == 'a' then return {n and 'x', 5} end return {1, {2}}",
    ['a'],
    ['b'],
  ],
  [
    '[string | null, [number]] | [number, [number]]',
    "if ARGV[1] == 'a' then return {redis.call('GET', KEYS[1]), {1}} end return {5, {1}}",
    ['a'],
    ['b'],
  ],
  ['[unknown]', "return {redis.error_reply('ERR an element')}", []],
  ['[unknown, number]', "return {redis.pcall('INCR', KEYS[1]), 1}", []],
  ['[string, number?]', 'return {KEYS[1], tonumber(KEYS[1])}', []],
  ['unknown', 'return {ok = ARGV[1]}', ['a']],
  ['number', 'local n = 0 for i = 1, 3 do n = n + i end return n', []],
  ['[number, number]', 'local a, b = 0, 1 while a < 9 do a, b = b, a + b end return {a, b}', []],
  ['unknown', "local n = 0 for i = 1, 3 do n = n .. '' end return n", []],
  ['string', "return redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])", ['a', '100']],
  ['string | null', "return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2])", ['a', '100']],
  ['number', "return redis.call('ZADD', KEYS[1], ARGV[1], ARGV[2])", ['1', 'm']],
  ['string | null', 'if ARGV[2] then return 5 .. ARGV[2] end return ARGV[2]', ['a', 'b'], ['a']],
  ['null', 'for i = 1, 3 do end', []],
  ['string', "return redis.call('XADD', KEYS[1], 'MAXLEN', '~', ARGV[1], '*', 'f', 1)", ['5']],
  ['string | null', "return redis.call('XADD', KEYS[1], ARGV[1], '*', 'f', 1)", ['NOMKSTREAM']],
  ['string[]', "redis.call('ZADD', KEYS[1], 1, 'm') return redis.call('ZPOPMIN', KEYS[1])", []],
  ['string[]', "redis.call('ZADD', KEYS[1], 1, 'm') return redis.call('ZRANGEBYSCORE', KEYS[1], 0, 5)", []],
  ['unknown[]', `${LIST} table.insert(list, redis.call('TTL', KEYS[1])) return list`, []],
  ['unknown[]', `${LIST} for i = 1, #list do list[i] = tonumber(list[i]) end return list`, []],
  ['unknown[]', `${LIST} local function add(t) t[#t + 1] = 1 end add(list) return list`, []],
  ['unknown[]', `${LIST} local box = {list} box[1][1] = 5 return list`, []],
  ['string[]', `${LIST} table.insert(list, 'x') table.sort(list) table.remove(list) return list`, []],
  [
    'string[]',
    `${LIST} local sizes = {} for _, v in ipairs(list) do table.insert(sizes, v) end return list`,
    [],
  ],
  ['unknown', "local page = redis.call('SSCAN', KEYS[1], 0) table.remove(page, 1) return page[1]", []],
  ['unknown', 'ARGV[1] = tonumber(ARGV[1]) return ARGV[1]', ['5']],
  ['[number, number]', "return {tonumber(redis.call('INCR', KEYS[1])), 1}", []],
  ['[number, number]', "local now = redis.call('TIME') return {tonumber(now[1]), tonumber(now[2])}", []],
  ['[string, number] | null', `${LIST} if #list == 0 then return nil end return {list[1], 1}`, []],
  ['[string, string?] | null', `${LIST} if #list > 0 then return {list[1], list[2]} end`, []],
  [
    'number',
    "local function fail(why) return {err = why} end if ARGV[1] == 'a' then return fail('no') end return 1",
    ['b'],
  ],
  ['unknown', 'local function fail(why) return {err = why} end return fail(nil)', []],
  ['unknown', 'if #ARGV > 0 then return 1 end return {err = ARGV[1]}', []],
  ['number', "if ARGV[1] == 'a' then return {err = ARGV[2]} end return 1", ['b', 'c']],
  ['number', 'if ARGV[1] then return {err = ARGV[1]} end return 1', []],
  ['number', 'local why = ARGV[1] if why then return {err = why} end return 1', []],
  ['number', "if ARGV[1] == 'a' then return {err = ARGV[2] or 'no'} end return 1", ['b']],
  ['number', 'if #ARGV > 0 then return {err = ARGV[1]} end return 1', []],
  ['number', 'if #ARGV < 1 then return 1 end return {err = ARGV[1]}', []],
  ['unknown', "local r = redis.pcall('LRANGE', KEYS[1], 0, -1) return {err = r.err}", []],
  [
    'unknown',
    'local r = cjson.decode(ARGV[1]) if r.err then return {err = r.err} end return 1',
    ['{"err":1}'],
  ],
  [
    'number',
    "local r = redis.pcall('INCR', KEYS[1]) if type(r) == 'table' and r.err then return {err = r.err} end return 1",
    [],
  ],
  ['unknown', "local t = {} t[ARGV[1]] = 'FINE' return t", ['ok']],
  ['unknown', "return {[ARGV[1]] = 'FINE'}", ['ok']],
  [
    'unknown[]',
    'local t, n = {}, 0 for i, v in ipairs(ARGV) do n = n + 1 t[n] = v t[i] = v end return t',
    ['a'],
  ],
  ['[string?]', `${LIST} if #list > 0 then table.remove(list) end return {list[1]}`, []],
  [
    'number | [number, number]',
    "redis.call('SET', KEYS[1], 7) local n = tonumber(redis.call('GET', KEYS[1])) if n < 5 then return 0 end return {n, 1}",
    [],
  ],
])('infers the TypeScript reply type %s for the script %s', (type, source, ...calls) => {
  const { reply } = read(fromText(source)) ?? {};
  expect(reply).toBe(type);
  for (const args of calls) {
    const value = new Engine().eval(source, ['k'], args);
    expect(matchesType(value, type), `${JSON.stringify(value)} is ${type}`).toBe(true);
  }
});

it.each([
  'if TEST then return {err = ARGV[2]} end return 1',
  'if TEST then return 1 else return {err = ARGV[2]} end',
  "if TEST then redis.call('PING') return 1 end return {err = ARGV[2]}",
  'return (TEST) and {err = ARGV[2]} or 1',
])('treats an optional argument as an error message exactly if it is guarded in: %s', (template) => {
  const engine = new Engine();
  const counts = ['<', '<=', '>', '>=', '==', '~='].flatMap((operator) =>
    [1, 2].map((limit) => `#ARGV ${operator} ${limit}`),
  );
  const others = [
    'ARGV[1]',
    'ARGV[2]',
    'not ARGV[2]',
    'ARGV[2] == nil',
    "ARGV[2] ~= 'a'",
    'ARGV[1] and ARGV[2]',
    'ARGV[1] or ARGV[2]',
  ];
  for (const condition of [...counts, ...others]) {
    const source = `if #ARGV > 0 then redis.call('PING') end ${template.replace('TEST', condition)}`;
    const mayBeList = [[], ['a']].some((args) =>
      Array.isArray(resultOf(() => engine.eval(source, [], args))),
    );
    expect(read(fromText(source))?.reply, source).toBe(mayBeList ? 'unknown' : 'number');
  }
});

const DATA: readonly (readonly [string, ...string[]])[] = [
  ['FLUSHALL'],
  ['SET', 'k', 'v'],
  ['HSET', 'hash', 'f', '1'],
  ['SADD', 'set', 'a'],
  ['RPUSH', 'list', 'a', '2', 'c'],
  ['ZADD', 'zset', '1', 'a', '2', 'b'],
];

it('infers a type that matches the real reply of a random script', async () => {
  const engine = new Engine();
  await fc.assert(
    fc.property(randomScript, fc.constantFrom('x', '5', ''), fc.boolean(), (source, text, isLong) => {
      const { reply = '', args = [] } = read(fromText(source)) ?? {};
      const given = args.filter(({ isOptional }) => isLong || !isOptional);
      for (const request of DATA) engine.call(...request);
      const argv = given.map(({ isNumber }) => (isNumber ? '5' : text));
      const value = resultOf(() => engine.eval(source, ['k'], argv));
      expect(value === FAILED || matchesType(value, reply), `${JSON.stringify(value)} is ${reply}`).toBe(
        true,
      );
    }),
    { numRuns: quickRuns(300) },
  );
});

const FAILED = Symbol('failed');

function resultOf(run: () => unknown): unknown {
  try {
    return run();
  } catch {
    return FAILED;
  }
}

it('infers a type that matches every real reply of the playground, example and Lua test scripts', () => {
  const files = ['examples', 'test/vm/lua-programs/script'].flatMap((directory) =>
    filesBelow(join(ROOT, directory), /\.lua$/),
  );
  const scripts = [...EXAMPLES, ...files.map((path) => ({ script: readFileSync(path, 'utf8'), data: '' }))];
  let checked = 0;
  for (const { script, data = '' } of scripts) {
    const { reply, keys = [], args = [] } = read(fromText(script)) ?? {};
    if (reply === undefined || reply === 'unknown') continue;
    const engine = new Engine({ clock: 'manual' });
    for (const line of data.split('\n')) resultOf(() => engine.call(...(line.split(' ') as [string])));
    const names = [...(engine.call('KEYS', '*') as string[]), ...keys.map(({ name }) => name)].slice(
      0,
      keys.length,
    );
    for (const arg of ['1', '1', '1000']) {
      const value = resultOf(() =>
        engine.eval(
          script,
          names,
          args.map(() => arg),
          { maxSteps: 100_000 },
        ),
      );
      expect(
        value === FAILED || matchesType(value, reply),
        `${JSON.stringify(value)} is ${reply}:\n${script}`,
      ).toBe(true);
      if (value !== FAILED) checked++;
    }
  }
  expect(checked).toBeGreaterThan(20);
});
