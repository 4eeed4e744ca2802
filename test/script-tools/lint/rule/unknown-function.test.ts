/** Tests reads of library members that Redis lacks, which give nil instead of an error. */
import { expect, it } from 'vitest';
import { lintScript } from '../../../../src/lint.ts';

const lint = (source: string) => lintScript(source).filter(({ severity }) => severity === 'error');

it.each([
  ['return cjson.encode({ tags = cjson.empty_array })', 'cjson.empty_array'],
  ['local job = {} job.tags = cjson.empty_array return job', 'cjson.empty_array'],
  ['return cjson.encode({ tags = #ARGV > 0 and ARGV or cjson.empty_array })', 'cjson.empty_array'],
  ['local json = cjson local none = json.empty_array return { none }', 'cjson.empty_array'],
  ['return cjson.encode(setmetatable({}, cjson.array_mt))', 'cjson.array_mt'],
  ['return { cjson.NULL }', 'cjson.NULL'],
  ['return math.maxinteger', 'math.maxinteger'],
  ["redis.log(redis.LOG_ERROR, 'x')", 'redis.LOG_ERROR'],
  [
    'local job = cjson.decode(ARGV[1]) if not job.tags then job.tags = cjson.empty_array end',
    'cjson.empty_array',
  ],
  ['local tags = cjson.decode(ARGV[1]).tags return { tags or cjson.empty_array }', 'cjson.empty_array'],
  ["if rawget(cjson, 'null') then return { cjson.empty_array } end", 'cjson.empty_array'],
  [
    'local job = { tags = cjson.empty_array } if ARGV[1] then job.tags = ARGV end return job',
    'cjson.empty_array',
  ],
  ['local expand = table.unpack return expand(ARGV)', 'table.unpack'],
])('reports %j once', (source, name) => {
  expect(lint(source)).toMatchObject([{ rule: 'unknown-function', message: expect.stringContaining(name) }]);
});

it.each([
  'return { cjson.null, math.huge, redis.LOG_NOTICE }',
  'return { tags = cjson.empty_array or {} }',
  'local expand = table.unpack or unpack return expand(ARGV)',
  'local expand = unpack or table.unpack return expand(ARGV)',
  'return { expand = unpack or table.unpack }',
  'if cjson.empty_array then return { cjson.empty_array } end',
  'if not cjson.empty_array then return end return { cjson.empty_array }',
  'local has = cjson.empty_array ~= nil if has then return { cjson.empty_array } end',
  "if type(cjson.array_mt) == 'table' then return setmetatable({}, cjson.array_mt) end",
  'local mt = cjson.array_mt if mt then return setmetatable({}, mt) end',
  'local none = cjson.empty_array none = none or {} return { none }',
  'return pcall(table.unpack, ARGV)',
  'local function pick(a, b) return a or b end return pick(math.maxinteger, 1)',
  'local unused = table.new return 1',
  'return { redis.SERVER_NAME }',
  'local lib = { expand = table.unpack } return (lib.expand or unpack)(ARGV)',
  'local lib = {} lib.expand = table.unpack if not lib.expand then lib.expand = unpack end',
  'local expand = unpack return { expand = expand or table.unpack }',
  "if rawget(cjson, 'empty_array') then return { cjson.empty_array } end",
  'if redis.REDIS_VERSION_NUM >= 0x090000 then return { cjson.empty_array } end',
  "if _VERSION ~= 'Lua 5.1' then return math.maxinteger end",
])('accepts %j', (source) => expect(lint(source)).toEqual([]));
