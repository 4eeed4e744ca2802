/** Scripts that cause trouble in production, each with its fixed version. */
import { describe, expect, it } from 'vitest';
import { SAMPLES } from '../../../docs/generator/lint-samples.ts';
import { type LintOptions, lintScript, type RuleName } from '../../../src/lint.ts';

function diagnosticsFor(source: string, options?: LintOptions): readonly string[] {
  return lintScript(source, options).map(({ line, column, rule }) => `${line}:${column} ${rule}`);
}

/** Returns a rule's samples from the manual, with the expected position of its diagnostic. */
function fromManual(rule: RuleName, position: string): readonly [string, string, string, string] {
  return ['the sample in the manual', SAMPLES[rule].bad, `${position} ${rule}`, SAMPLES[rule].good];
}

const old = "local old = redis.call('ZRANGEBYSCORE', KEYS[1], 0, ARGV[1])\n";
const remove = "return redis.call('ZREM', KEYS[1], unpack(old))";
const limit = "local n = redis.call('INCR', KEYS[1])\nif n > 10 then return 0 end\n";

const all =
  "local list = {}\nfor _, id in ipairs(redis.call('SMEMBERS', KEYS[1])) do list[#list + 1] = id end\n";
const counted = "local n = redis.pcall('INCR', KEYS[1])\n";
const byScore = "local old = redis.call('ZRANGE', KEYS[1], 0, ARGV[1], 'BYSCORE')\n";
const read = 'local function read(text) return cjson.decode(text) end\nlocal job = read(ARGV[1])\n';
const has = "local function has(key) return redis.call('EXISTS', key) == 1 end\n";
const each = 'local list = {}\nfor i, id in ipairs(ARGV) do list[i] = id end\n';
const batches =
  "local batch = {}\nfor _, id in ipairs(redis.call('LRANGE', KEYS[2], 0, 999)) do\n  table.insert(batch, id)\n  if #batch == 100 then redis.call('SADD', KEYS[1], unpack(batch)) batch = {} end\nend\n";
const some = (add: string): string =>
  `${old}if #old > 0 then\n  local list = {}\n  for _, id in ipairs(old) do ${add} end\n  redis.call('SADD', KEYS[2], unpack(list))\nend`;

describe('reports the mistake but not the fixed script', () => {
  /** A title, a script with a mistake, the expected diagnostic, and the fixed script. */
  const mistakes: readonly (readonly [title: string, wrong: string, finding: string, right: string])[] = [
    fromManual('endless-loop', '5:14'),
    [
      'a SCAN cursor compared with a number in a while condition',
      "local cursor = 1\nwhile cursor ~= 0 do cursor = redis.call('SCAN', cursor)[1] end",
      '2:14 endless-loop',
      "local cursor = 1\nwhile cursor ~= '0' do cursor = redis.call('SCAN', cursor)[1] end",
    ],
    [
      'an array passed as a command argument',
      "local page = redis.call('SSCAN', KEYS[1], 0)\nredis.call('SREM', KEYS[1], page[2])",
      '2:29 type-error',
      "local page = redis.call('SSCAN', KEYS[1], 0)\nfor _, m in ipairs(page[2]) do redis.call('SREM', KEYS[1], m) end",
    ],
    fromManual('empty-list', '2:36'),
    [
      'unpack() of a possibly empty array after checking another key',
      `if redis.call('ZCARD', KEYS[2]) == 0 then return 0 end\n${old}${remove}`,
      '3:36 empty-list',
      `if redis.call('ZCOUNT', KEYS[1], 0, ARGV[1]) == 0 then return 0 end\n${old}${remove}`,
    ],
    [
      "unpack() of a possibly empty range after checking only the key's size",
      `if redis.call('ZCARD', KEYS[1]) == 0 then return 0 end\n${old}${remove}`,
      '3:36 empty-list',
      `if redis.call('ZCOUNT', KEYS[1], 0, ARGV[1]) == 0 then return 0 end\n${old}${remove}`,
    ],
    fromManual('unused-result', '1:23'),
    fromManual('one-reply', '1:10'),
    fromManual('empty-range', '1:48'),
    [
      'an index range with reversed bounds',
      "return redis.call('LRANGE', KEYS[1], -1, -10)",
      '1:38 empty-range',
      "return redis.call('LRANGE', KEYS[1], -10, -1)",
    ],
    fromManual('id-as-number', '1:16'),
    fromManual('no-expiry', '1:22'),
    [
      'a rate limiter with a misspelled EXPIRE gets only this diagnostic',
      `${limit}redis.call('EXPIER', KEYS[1], 60)`,
      '3:12 unknown-command',
      `${limit}redis.call('EXPIRE', KEYS[1], 60)`,
    ],
    [
      'SETNX followed by EXPIRE',
      "if redis.call('SETNX', KEYS[1], 1) == 1 then redis.call('EXPIRE', KEYS[1], ARGV[1]) end",
      '1:15 no-expiry',
      "redis.call('SET', KEYS[1], 1, 'NX', 'EX', ARGV[1])",
    ],
    [
      'a possibly empty array encoded as JSON',
      `${all}return cjson.encode({ ids = list })`,
      '3:29 empty-object',
      `${all}if #list == 0 then return '[]' end\nreturn cjson.encode(list)`,
    ],
    [
      'a possibly empty reply encoded as JSON',
      "return cjson.encode(redis.call('LRANGE', KEYS[1], 0, 9))",
      '1:21 empty-object',
      "return cjson.encode(redis.call('HMGET', KEYS[1], 'a', 'b'))",
    ],
    [
      'decoded JSON compared with nil',
      'local job = cjson.decode(ARGV[1])\nif job == nil then return 0 end',
      '2:8 json-null',
      'local job = cjson.decode(ARGV[1])\nif job == nil or job == cjson.null then return 0 end',
    ],
    fromManual('json-null', '2:15'),
    [
      'a JSON array element that is only compared with nil',
      'for _, job in ipairs(cjson.decode(ARGV[1])) do\n  if job ~= nil then return job.id end\nend',
      '2:10 json-null',
      'for _, job in ipairs(cjson.decode(ARGV[1])) do\n  if job ~= cjson.null then return job.id end\nend',
    ],
    fromManual('missing-key', '1:35'),
    [
      'a possibly missing value compared after tonumber',
      "local n = tonumber(redis.call('GET', KEYS[1]))\nif n > 5 then return 0 end",
      '2:6 missing-key',
      "local n = tonumber(redis.call('GET', KEYS[1]))\nif n and n > 5 then return 0 end",
    ],
    fromManual('missing-field', '1:21'),
    [
      'a possibly missing value as a loop bound',
      "for i = 1, redis.call('GET', KEYS[1]) do redis.call('DEL', KEYS[1] .. i) end",
      '1:12 missing-key',
      "for i = 1, redis.call('GET', KEYS[1]) or 0 do redis.call('DEL', KEYS[1] .. i) end",
    ],
    [
      'a possibly missing RPOP reply passed as an argument',
      "redis.call('LPUSH', KEYS[2], redis.call('RPOP', KEYS[1]))",
      '1:30 missing-key',
      "while redis.call('LLEN', KEYS[1]) > 0 do redis.call('LPUSH', KEYS[2], redis.call('RPOP', KEYS[1])) end",
    ],
    [
      'a key that is only checked in another branch',
      "if ARGV[1] == 'get' then\n  local n = redis.call('GET', KEYS[1])\n  if not n then return 0 end\n  return n\nend\nreturn redis.call('GET', KEYS[1]) + 1",
      '6:35 missing-key',
      "local n = redis.call('GET', KEYS[1])\nif not n then return 0 end\nif ARGV[1] == 'get' then return n end\nreturn redis.call('GET', KEYS[1]) + 1",
    ],
    [
      'a key that is only written conditionally',
      "if ARGV[1] then redis.call('SET', KEYS[1], 0) end\nreturn redis.call('GET', KEYS[1]) + 1",
      '2:35 missing-key',
      "redis.call('SETNX', KEYS[1], 0)\nreturn redis.call('GET', KEYS[1]) + 1",
    ],
    [
      'a hash field used after only another field was compared',
      "if redis.call('HGET', KEYS[1], 'state') ~= 'open' then return 0 end\nreturn redis.call('HGET', KEYS[1], 'n') + 1",
      '2:41 missing-field',
      "if not redis.call('HGET', KEYS[1], 'state') then return 0 end\nreturn redis.call('HGET', KEYS[1], 'n') + 1",
    ],
    [
      'a possibly empty array built by the script and unpacked as arguments',
      "local old = {}\nfor _, id in ipairs(redis.call('LRANGE', KEYS[1], 0, 9)) do table.insert(old, id) end\nredis.call('SREM', KEYS[2], unpack(old))",
      '3:36 empty-list',
      "local old = {}\nfor _, id in ipairs(redis.call('LRANGE', KEYS[1], 0, 9)) do table.insert(old, id) end\nif #old > 0 then redis.call('SREM', KEYS[2], unpack(old)) end",
    ],
    [
      'a rate limiter that reads its counter first and sets no TTL',
      "if tonumber(redis.call('GET', KEYS[1]) or 0) >= 10 then return 0 end\nreturn redis.call('INCR', KEYS[1])",
      '2:19 no-expiry',
      "if tonumber(redis.call('GET', KEYS[1]) or 0) < 1 then return 0 end\nreturn redis.call('INCRBY', KEYS[1], -1)",
    ],
    [
      'a redis.pcall reply used without checking for an error',
      `${counted}if n == 1 then redis.call('EXPIRE', KEYS[1], 60) end`,
      '1:11 lost-error',
      `${counted}if type(n) == 'table' then return n end\nreturn n + 1`,
    ],
    [
      'a discarded redis.pcall reply',
      "redis.pcall('HSET', KEYS[1], 'a', 1)",
      '1:1 lost-error',
      "redis.pcall('DEL', KEYS[1])",
    ],
    fromManual('lost-error', '1:17'),
    [
      'an ID with an abbreviated name converted to a number',
      "redis.call('HDEL', KEYS[1], tonumber(ARGV[1]))\nlocal jid = tonumber(ARGV[2])\nredis.call('SREM', KEYS[1], jid)",
      '2:13 id-as-number',
      "local paid = tonumber(ARGV[1])\nredis.call('SREM', KEYS[1], paid)",
    ],
    [
      'an ID from JSON converted to a number',
      "local job = cjson.decode(ARGV[1])\nredis.call('SADD', KEYS[1], tonumber(job.userId))",
      '2:29 id-as-number',
      "local job = cjson.decode(ARGV[1])\nredis.call('SADD', KEYS[1], job.userId)",
    ],
    [
      'an ID converted to a number, with a generated fallback',
      "local jobId = tonumber(ARGV[1])\nif not jobId then jobId = redis.call('INCR', KEYS[1]) end\nredis.call('SADD', KEYS[2], jobId)",
      '1:15 id-as-number',
      "local jobId = ARGV[1]\nif jobId == '' then jobId = redis.call('INCR', KEYS[1]) end\nredis.call('SADD', KEYS[2], jobId)",
    ],
    fromManual('lost-expiry', '2:12'),
    [
      'a SET that clears a TTL set by an earlier call',
      "local n = redis.call('GET', KEYS[1])\nif n then redis.call('SET', KEYS[1], n + 1) else redis.call('SETEX', KEYS[1], 60, 1) end",
      '2:22 lost-expiry',
      "local ms = redis.call('PTTL', KEYS[1])\nif ms > 0 then redis.call('SET', KEYS[1], 1, 'PX', ms) else redis.call('SET', KEYS[1], 1) end",
    ],
    [
      'a SET that clears a TTL set in a branch that returns',
      "local n = redis.call('GET', KEYS[1])\nif not n then return redis.call('SETEX', KEYS[1], 60, 1) end\nredis.call('SET', KEYS[1], n + 1)",
      '3:12 lost-expiry',
      "local n = redis.call('GET', KEYS[1])\nif n then return redis.call('SET', KEYS[1], n, 'KEEPTTL') end\nredis.call('SETEX', KEYS[1], 60, 1)",
    ],
    [
      'a SET that clears the TTL of a held lock',
      "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('SET', KEYS[1], ARGV[1]) else redis.call('SETEX', KEYS[1], 9, ARGV[1]) end",
      '1:58 lost-expiry',
      "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('SET', KEYS[1], ARGV[1], 'KEEPTTL') else redis.call('SETEX', KEYS[1], 9, ARGV[1]) end",
    ],
    [
      'a SET without a TTL, although another SET has one',
      "if redis.call('INCR', KEYS[2]) == 1 then return redis.call('SET', KEYS[1], ARGV[1]) end\nredis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[2])",
      '1:60 no-expiry',
      "if tonumber(ARGV[2]) == 0 then return redis.call('SET', KEYS[1], ARGV[1]) end\nredis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[2])",
    ],
    [
      'a SET of a new key that only gets its TTL later',
      "local owner = redis.call('GET', KEYS[1])\nif not owner then return redis.call('SET', KEYS[1], ARGV[1]) end\nif owner == ARGV[1] then return redis.call('EXPIRE', KEYS[1], 9) end",
      '2:37 no-expiry',
      "local owner = redis.call('GET', KEYS[1])\nif not owner then return redis.call('SET', KEYS[1], ARGV[1], 'EX', 9) end\nif owner == ARGV[1] then return redis.call('EXPIRE', KEYS[1], 9) end",
    ],
    [
      'an array filled by a helper and encoded as JSON',
      "local list = {}\nlocal function add(to, id) to[#to + 1] = id end\nfor _, id in ipairs(redis.call('SMEMBERS', KEYS[1])) do add(list, id) end\nreturn cjson.encode(list)",
      '4:21 empty-object',
      'local list = {}\nlocal function add(to, id) to[#to + 1] = id end\nadd(list, 1)\nreturn cjson.encode(list)',
    ],
    [
      'a fractional timestamp',
      "local t = redis.call('TIME')\nredis.call('PEXPIREAT', KEYS[1], t[1] * 1000 + t[2] / 1000)",
      '2:34 fraction-argument',
      "local t = redis.call('TIME')\nredis.call('PEXPIREAT', KEYS[1], t[1] * 1000 + math.floor(t[2] / 1000))",
    ],
    [
      'a mistake in a call through an alias of redis.call',
      "local call = redis.call\nreturn call('KEYS', ARGV[1])",
      '2:13 slow-command',
      "local call = redis.call\nreturn call('SCAN', 0)",
    ],
    [
      'the remainder of a possibly fractional quotient',
      "local bits = ARGV[1] / ARGV[2]\nredis.call('SETBIT', KEYS[1], ARGV[3] % bits, 1)",
      '2:31 fraction-argument',
      "local bits = math.floor(ARGV[1] / ARGV[2])\nredis.call('SETBIT', KEYS[1], ARGV[3] % bits, 1)",
    ],
    [
      'an EXPIRE whose error redis.pcall hides',
      "redis.pcall('EXPIRE', KEYS[1], ARGV[1])",
      '1:1 lost-error',
      "redis.pcall('EXPIRE', KEYS[1], 60)",
    ],
    [
      'a field of JSON decoded with pcall',
      "local ok, job = pcall(cjson.decode, ARGV[1])\nreturn ok and type(job) == 'table' and job.due ~= nil",
      '2:48 json-null',
      "local ok, job = pcall(cjson.decode, ARGV[1])\nreturn ok and job.due ~= nil and type(job.due) == 'number'",
    ],
    [
      'a field of JSON decoded in a helper',
      `${read}return job.due == nil`,
      '3:16 json-null',
      `${read}return job.due == nil or job.due == cjson.null`,
    ],
    [
      'a reply that is only compared with the empty string',
      "local group = redis.call('GET', KEYS[1])\nif group ~= '' then return 'group:' .. group end",
      '2:37 missing-key',
      "local group = redis.call('GET', KEYS[1])\nif group and group ~= '' then return 'group:' .. group end",
    ],
    [
      'a key whose variable name is only checked in another function',
      `${has}local function after(key) return redis.call('GET', key) + 1 end\nreturn { has(KEYS[1]), after(KEYS[2]) }`,
      '2:57 missing-key',
      `${has}if has(KEYS[1]) and redis.call('EXISTS', KEYS[2]) == 1 then return redis.call('GET', KEYS[2]) + 1 end`,
    ],
    [
      'a batch array passed as an argument without unpack()',
      `${batches}if #batch > 0 then redis.call('SADD', KEYS[1], batch) end`,
      '6:48 type-error',
      `${batches}if #batch > 0 then redis.call('SADD', KEYS[1], unpack(batch)) end`,
    ],
    [
      'a possibly empty last batch',
      `${batches}redis.call('SADD', KEYS[1], unpack(batch))`,
      '6:36 empty-list',
      `${batches}if #batch < 2 then return end\nredis.call('SADD', KEYS[1], unpack(batch))`,
    ],
    [
      'a possibly empty array after a loop over it',
      `${old}for i = 1, #old do redis.call('PUBLISH', old[i], #old) end\n${remove}`,
      '3:36 empty-list',
      `${old}for i = 1, #old do redis.call('PUBLISH', i, #old) redis.call('ZREM', KEYS[1], unpack(old)) end`,
    ],
    [
      'an array whose length is only passed to a command',
      `${old}redis.call('INCRBY', KEYS[2], #old)\n${remove}`,
      '3:36 empty-list',
      `${old}assert(#old > 0)\n${remove}`,
    ],
    [
      'a filtered copy of a non-empty array',
      some('if id ~= ARGV[1] then list[#list + 1] = id end'),
      '5:38 empty-list',
      some('list[#list + 1] = id'),
    ],
    [
      'a score range after checking only ZCARD',
      `if redis.call('ZCARD', KEYS[1]) == 0 then return end\n${byScore}${remove}`,
      '3:36 empty-list',
      `if redis.call('ZCOUNT', KEYS[1], 0, ARGV[1]) == 0 then return end\n${byScore}${remove}`,
    ],
    [
      'a possibly empty JSON array',
      `local old = cjson.decode(ARGV[1])\n${remove}`,
      '2:36 empty-list',
      `local old = cjson.decode(ARGV[1])\nif #old == 0 then return end\n${remove}`,
    ],
    [
      'an array with one element per ARGV entry',
      `${each}return cjson.encode(list)`,
      '3:21 empty-object',
      `${each}return #list == 0 and '[]' or cjson.encode(list)`,
    ],
    fromManual('slow-command', '1:19'),
  ];
  for (const [title, wrong, diagnostic, right] of mistakes)
    it(`${diagnostic.split(' ')[1]}: ${title}`, () => {
      // The possibly empty arrays are also unbounded.
      const options: LintOptions = diagnostic.endsWith('empty-list')
        ? { ignore: ['unpack-limit'] }
        : { rules: { 'json-null': 'warning', 'missing-field': 'warning' } };
      expect(diagnosticsFor(wrong, options)).toEqual([diagnostic]);
      expect(diagnosticsFor(right, options)).toEqual([]);
    });
});

it.each([
  [
    'nil or false',
    "local v = redis.call('GET', KEYS[1])\nif v == nil or v == false then return 0 end\nreturn v",
  ],
  [
    'neither nil nor false',
    "local v = redis.call('GET', KEYS[1])\nif v ~= nil and v ~= false then return v end",
  ],
  ['not or nil', "local v = redis.call('GET', KEYS[1])\nif not v or v == nil then return 0 end\nreturn v"],
  [
    'a list and its length',
    "local l = redis.call('LRANGE', KEYS[1], 0, 5)\nif l and #l > 0 then return l end",
  ],
])('reports nothing for a redundant but harmless check of %s', (_title, source) => {
  expect(diagnosticsFor(source)).toEqual([]);
});

it('reports hard-coded keys with the same prefix only once', () => {
  const source =
    "redis.call('DEL', 'a:1')\nredis.call('DEL', 'a:2')\nredis.call('DEL', 'b')\nredis.call('DEL', 'a:3')";
  expect(
    lintScript(source, { rules: { 'undeclared-key': 'warning' } }).map(
      ({ line, message }) => `${line} ${message}`,
    ),
  ).toEqual([
    "1 the key 'a:1' is hard-coded instead of passed in KEYS, so on a cluster it may belong to another node (and 2 more like it)",
    "3 the key 'b' is hard-coded instead of passed in KEYS, so on a cluster it may belong to another node",
  ]);
});

it('the rules option sets severities, enables opt-in rules, and rejects an invalid severity', () => {
  const source = "return redis.call('SMEMBERS', KEYS[1])";
  expect(diagnosticsFor(source)).toEqual([]);
  expect(lintScript(source, { rules: { 'whole-collection': 'error' } })).toMatchObject([
    { severity: 'error' },
  ]);
  expect(diagnosticsFor("return redis.call('KEYS', '*')", { rules: { 'slow-command': 'off' } })).toEqual([]);
  expect(() => lintScript('', { rules: { syntax: 'bad' as never } })).toThrow(
    "error, warning, off, not 'bad'",
  );
});

it.each([
  ['a typo of a known command is an error', 'GETT', undefined, 'unknown-command'],
  ['a name unlike any command is only unfamiliar', 'THROTTLE', undefined, 'unfamiliar-command'],
  [
    'a name unlike any command is only unfamiliar on a newer target',
    'THROTTLE',
    'redis8.8',
    'unfamiliar-command',
  ],
  [
    'a name unlike any command is an error on a target whose commands are all known',
    'THROTTLE',
    'redis7.2',
    'unknown-command',
  ],
  ['a command from a newer Redis is not treated as a typo', 'STTL', undefined, 'unfamiliar-command'],
  ['a JSON command may come from a module', 'JSON.GET', 'redis7.2', 'unfamiliar-command'],
  ['a typo in a JSON command is an error', 'JSON.GETT', undefined, 'unknown-command'],
  ['a known command can be too new for the target', 'ARSET', 'redis8.6', 'too-new'],
])("when a script calls a command that the target doesn't have, %s", (_title, name, target, rule) => {
  const options = target === undefined ? {} : { target };
  expect(lintScript(`return redis.call('${name}', KEYS[1])`, options)).toMatchObject([{ rule }]);
});

it.each([
  ["redis.call('INCREX', KEYS[1], 'EX', 1)", '8.8.0'],
  ["redis.call('XTRIM', KEYS[1], 'MAXLEN', 9, 'ACKED')", '8.2.0'],
  ["redis.call('XADD', KEYS[1], 'ACKED', 'MAXLEN', 9, '*', 'f', 'v')", '8.2.0'],
  ["redis.call('XADD', KEYS[1], 'IDMP', 'p', ARGV[1], '*', 'f', 'v')", '8.6.0'],
  ["redis.call('XADD', KEYS[1], 'IDMPAUTO', 'p', '*', 'f', 'v')", '8.6.0'],
  ["redis.call('ZUNION', 1, KEYS[1], 'AGGREGATE', 'COUNT')", '8.8.0'],
  ["redis.call('BITOP', 'DIFF', KEYS[1], KEYS[2], KEYS[3])", '8.2.0'],
  ['cjson.decode_array_with_array_mt(true)', '8.4.0'],
])('reports that %s requires Redis %s', (call, version) => {
  expect(lintScript(`return ${call}`, { target: 'redis7.4' })).toMatchObject([
    { rule: 'too-new', message: expect.stringContaining(`requires Redis ${version}`) },
  ]);
  expect(lintScript(`return ${call}`, { target: 'redis8.8' })).toEqual([]);
});

it('only warns about an option from a Redis version that is newer than tidelock supports', () => {
  expect(lintScript("return redis.call('XREAD', 'MAXCOUNT', 5, 'STREAMS', KEYS[1], 0)")).toMatchObject([
    { rule: 'unfamiliar-command', message: expect.stringContaining('requires Redis 8.10') },
  ]);
});

it.each([
  ["'UBOUND', ARGV[1], 'EX', 60, 'ENX'", []],
  ['unpack(ARGV)', []],
  ["'BYFLOAT', 0.5", ['type-error']],
])(
  "reports a type error for comparing INCREX's reply with a number only if BYFLOAT is given: %s",
  (options, rules) => {
    const source = `return redis.call('INCREX', KEYS[1], ${options})[1] > 3`;
    expect(lintScript(source).map(({ rule }) => rule)).toEqual(rules);
  },
);

it('treats #ARGV / 2 as an integer', () => {
  expect(diagnosticsFor("return redis.call('ZINTERSTORE', KEYS[1], #ARGV / 2, KEYS[2], KEYS[3])")).toEqual(
    [],
  );
});

it('rejects the target redis72 and suggests redis7.2', () => {
  expect(() => lintScript('', { target: 'redis72' })).toThrow('did you mean redis7.2?');
});
