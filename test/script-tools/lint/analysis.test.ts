/**
 * Diagnostics for small scripts. The same rows also run on redis-server: a script with an error must fail there, and
 * one with only warnings must not.
 */
import { describe, expect, it } from 'vitest';
import { lintScript } from '../../../src/lint.ts';
import { oracleAvailable } from '../../support/redis/oracle.ts';
import { oracleClient } from '../../support/redis/oracle-client.ts';

/** A script and its expected diagnostics: line, column, severity, message and rule. */
type Row = readonly [source: string, ...findings: string[]];

const GLOBALS: readonly Row[] = [
  [
    'x = 1',
    "1:1 error scripts cannot assign to the global variable 'x'; declare it with local (global-write)",
  ],
  [
    'local function f() end\nfunction g() return f() end',
    "2:10 error scripts cannot assign to the global variable 'g'; declare it with local (global-write)",
  ],
  [
    'string.trim = 1',
    '1:1 error the string table is read-only in scripts; use a local variable or function instead (global-write)',
  ],
  ['return foo', "1:8 error unknown global 'foo' (unknown-global)"],
  ['return tonumbr(KEYS[1])', "1:8 error unknown global 'tonumbr'; did you mean tonumber? (unknown-global)"],
  [
    'return os.time()',
    "1:8 error unknown global 'os'; use redis.call('TIME') to get the time (unknown-global)",
  ],
  ['return _G.foo', "1:8 error unknown global 'foo' (unknown-global)"],
  [
    'return table.unpack({ 1 })',
    '1:8 error table.unpack does not exist in Redis scripts; use unpack instead (unknown-function)',
  ],
  [
    'return redis.cal("GET", KEYS[1])',
    '1:8 error redis.cal does not exist in Redis scripts; did you mean redis.call? (unknown-function)',
  ],
  [
    'return KEYS[1]:trim()',
    '1:15 error string.trim does not exist in Redis scripts; did you mean string.rep? (unknown-function)',
  ],
  ['if redis.newer then redis.newer() end return KEYS[1]:upper()'],
  ['local log = redis.log; log(redis.LOG_DEBUG, cjson.encode({ bit.band(1, 3), struct.size("i") }))'],
];

const COMMANDS: readonly Row[] = [
  [
    "return redis.call('GETT', KEYS[1])",
    "1:19 error unknown command 'GETT'; did you mean GET? (unknown-command)",
  ],
  [
    "return redis.call('OBJECT', 'SIZE', KEYS[1])",
    "1:29 error OBJECT has no subcommand 'SIZE' (unknown-command)",
  ],
  ["return redis.call('GET')", '1:8 error too few arguments; expected GET key (command-arguments)'],
  [
    "return redis.call('GET', KEYS[1], 1)",
    '1:8 error too many arguments; expected GET key (command-arguments)',
  ],
  [
    "return redis.call('EXPIRE', KEYS[1], 10, 'ONCE')",
    "1:42 error unexpected argument 'ONCE'; expected EXPIRE key seconds [NX|XX|GT|LT] (command-arguments)",
  ],
  [
    "return redis.call('EXPIRE', KEYS[1], 1.5)",
    "1:38 error the seconds argument of EXPIRE must be an integer, not '1.5' (command-arguments)",
  ],
  [
    "return redis.call('ZADD', KEYS[1], 'NXX', 1)",
    "1:36 error ZADD has no option 'NXX'; did you mean NX? (command-arguments)",
  ],
  [
    "return redis.call('LRANGE', KEYS[1], 0, -1, 'REV')",
    '1:8 error too many arguments; expected LRANGE key start stop (command-arguments)',
  ],
  [
    "return redis.call('BLPOP', KEYS[1], 0)",
    '1:19 error BLPOP is not allowed in scripts; send it from your client instead (not-in-script)',
  ],
  [
    "return redis.call('SET', KEYS[1], 'XX', 'nx', 'EX', 1, 'XX')",
    '1:56 error XX cannot be used together with NX (command-arguments)',
  ],
  [
    "return redis.call('SET', KEYS[1], 1, 'EX', 0)",
    "1:44 error the seconds argument of SET must be a positive integer, not '0' (command-arguments)",
  ],
  [
    "return redis.call('SET', KEYS[1], true)",
    '1:35 error arguments of redis.call must be strings or numbers, but this is a boolean value (type-error)',
  ],
  [
    "return redis.call('SET', KEYS[1], nil)",
    '1:35 error arguments of redis.call must be strings or numbers, but this is a nil value (type-error)',
  ],
  ["return redis.call('SET', KEYS[1], 1, 'EX', ARGV[1], 'NX')"],
  ["local call = redis.call call('SET', KEYS[1], 1, 'KEEPTTL') return call('INCR', KEYS[1])"],
  ["return redis.call('ZRANGE', KEYS[1], '(1', '+inf', 'BYSCORE', 'LIMIT', 0, 1, 'WITHSCORES')"],
  [
    "redis.call('XADD', KEYS[1], 'MAXLEN', '~', 100, '*', 'field', 1) return redis.call('XTRIM', KEYS[1], 'MINID', 1)",
  ],
  ["return redis.call('BITFIELD', KEYS[1], 'OVERFLOW', 'SAT', 'INCRBY', 'u8', '#1', 1)"],
  ["return redis.call('SORT', KEYS[1], 'LIMIT', 0, 1, 'DESC', 'ALPHA')"],
  ["redis.call('HSET', KEYS[1], unpack(ARGV)) return redis.call('HDEL', KEYS[1], unpack(ARGV, 1, 1))"],
];

const TYPES: readonly Row[] = [
  [
    "return redis.call('GET', KEYS[1]) > 10",
    '1:35 error attempt to compare number with string; convert the string with tonumber() (type-error)',
  ],
  [
    "local count = redis.call('GET', KEYS[1]) or 0\nif count >= 10 then return 1 end",
    '2:10 error attempt to compare number with string; convert the string with tonumber() (type-error)',
  ],
  [
    'return ARGV[1] < 5',
    '1:16 error attempt to compare string with number; convert the string with tonumber() (type-error)',
  ],
  [
    "return redis.call('SMEMBERS', KEYS[1]) + 1",
    '1:40 error attempt to perform arithmetic on a table value (type-error)',
  ],
  [
    "return 'all: ' .. redis.call('SMEMBERS', KEYS[1])",
    '1:16 error attempt to concatenate a table value (type-error)',
  ],
  [
    'return ARGV[1] < ARGV[2]',
    "1:16 warning this compares strings alphabetically, so '9' > '10'; convert them with tonumber() (string-order)",
  ],
  [
    "return 'a' + 1",
    "1:12 error attempt to perform arithmetic on a string value: 'a' is not a number (type-error)",
  ],
  [
    "return redis:call('GET', KEYS[1])",
    '1:8 error call redis.call(...) with a dot, not a colon (type-error)',
  ],
  [
    'return string.len(KEYS)',
    "1:19 error bad argument #1 to 'len' (string expected, got table) (type-error)",
  ],
  [
    "for _, v in ipairs(redis.call('GETSET', KEYS[1], 1)) do return v end",
    "1:20 error bad argument #1 to 'ipairs' (table expected, got string) (type-error)",
  ],
  [
    "return math.floor('a')",
    "1:19 error bad argument #1 to 'floor' (number expected, got string) (type-error)",
  ],
  [
    'for key in KEYS do return key end',
    '1:12 error attempt to call a table value; iterate over it with ipairs(...) or pairs(...) (type-error)',
  ],
  ['local t return t.x', '1:16 error attempt to index a nil value (type-error)'],
  ['local t = {} return #t + #5', '1:26 error attempt to get length of a number value (type-error)'],
  ['local n = 5 return n()', '1:20 error attempt to call a number value (type-error)'],
  [
    "local r = redis.pcall('INCR', KEYS[1])\nif r.err then return r end",
    '2:4 error attempt to index a number value (type-error)',
  ],
  ["local r = redis.pcall('INCR', KEYS[1])\nif type(r) == 'table' and r.err then return r end return r + 1"],
  ["local n = redis.call('GET', KEYS[1])\nif n then n = tonumber(n) else n = 0 end\nreturn n > 1"],
  ['local n = ARGV[1]\nfor i = 1, 3 do\n  if i > 1 then return n > 1 end\n  n = 5\nend'],
  ['local n = ARGV[1]\nlocal function set() n = 5 end\nset()\nreturn n > 1'],
];

const PITFALLS: readonly Row[] = [
  [
    "if redis.call('EXISTS', KEYS[1]) then return 1 end",
    '1:4 warning this condition is always true: EXISTS returns a number, and 0 is truthy in Lua; compare the result, as in == 1 (always-true)',
  ],
  [
    "local known = redis.call('SISMEMBER', KEYS[1], 1)\nif not known then return 1 end",
    '2:8 warning this condition is always true: SISMEMBER returns a number, and 0 is truthy in Lua; compare the result, as in == 1 (always-true)',
  ],
  [
    "if redis.call('KEYS', 'x*') and true then return 1 end",
    '1:4 warning this condition is always true: KEYS returns an array, and an empty table is truthy in Lua; check its length instead (always-true)',
    '1:15 warning KEYS blocks the server while it scans every key; keep the key names in a set, or run SCAN from your client (slow-command)',
  ],
  [
    "if redis.call('GET', KEYS[1]) == nil then return 1 end",
    '1:31 warning this comparison is always false: Redis returns false for a missing value, not nil (never-equal)',
  ],
  [
    "local r = redis.call('HMGET', KEYS[1], 'a', 'b')\nreturn r[2] ~= nil",
    '2:13 warning this comparison is always true: Redis returns false for a missing value, not nil (never-equal)',
  ],
  [
    "return redis.call('SET', KEYS[1], 1) == 'OK'",
    '1:38 warning this comparison is always false: a status reply is a table; compare its ok field instead (never-equal)',
  ],
  [
    "return redis.call('TYPE', KEYS[1]) == 'string'",
    '1:36 warning this comparison is always false: a status reply is a table; compare its ok field instead (never-equal)',
  ],
  [
    "return redis.call('EXISTS', KEYS[1]) == true",
    '1:38 warning this comparison is always false: EXISTS returns a number such as 0 or 1, not a boolean (never-equal)',
  ],
  [
    'return ARGV[1] == 1',
    '1:16 warning this comparison is always false: a string never equals a number; convert the string with tonumber() (never-equal)',
  ],
  [
    "local user = redis.call('HGETALL', KEYS[1])\nreturn user.name",
    "2:8 warning this reply is a flat array, so the field 'name' is always nil; use a numeric index (flat-list)",
  ],
  [
    'return KEYS[0]',
    '1:8 warning this is always nil, because the first element of KEYS has index 1 (position-zero)',
  ],
  [
    "return redis.call('DEL', KEYS[1], unpack(redis.call('SMEMBERS', KEYS[1]))), KEYS[1]",
    '1:35 warning unpack fails with 8000 elements or more, and SMEMBERS may return that many; process them in batches (unpack-limit)',
    '1:77 warning Redis only sends the first return value; return a table to send several (lost-in-reply)',
  ],
  ["return redis.call('TYPE', KEYS[1]).ok == 'string' and ARGV[2] == nil and ARGV[1] ~= ''"],
  ["if redis.call('SET', KEYS[1], 1, 'NX') then return 1 end"],
  ["local next = redis.call('LRANGE', KEYS[1], 0, 0)[1] return next == nil"],
  ["redis.setresp(3) return redis.call('GET', KEYS[1]) == nil"],
];

const REPLIES: readonly Row[] = [
  [
    'return 3.99',
    '1:8 warning Redis truncates a returned number to an integer; use tostring(...) to keep the fraction, or math.floor(...) to drop it explicitly (lost-in-reply)',
  ],
  [
    'local sum, count = tonumber(ARGV[1]), #ARGV\nlocal mean = sum / count\nreturn { mean }',
    '3:10 warning Redis truncates a returned number to an integer; use tostring(...) to keep the fraction, or math.floor(...) to drop it explicitly (lost-in-reply)',
  ],
  [
    'return { 1, nil, 3 }',
    '1:13 warning Redis cuts off the reply at the first nil; use false for a missing value (lost-in-reply)',
  ],
  [
    'return { 1, { name = ARGV[1] } }',
    "1:15 warning Redis drops the named field 'name' from the reply; return an array, or use cjson.encode (lost-in-reply)",
  ],
  ["return { { err = 'WRONG no' }, { ok = 'fine' }, math.floor(7 / 2), tostring(0.5), false, 1 }"],
];

const KEYS: readonly Row[] = [
  [
    "redis.call('EXPIRE', KEYS[1], math.ceil(ARGV[1] / 1000)) return redis.call('ZADD', KEYS[1], ARGV[1] / 2, 'a')",
  ],
  [
    "return redis.call('EXPIRE', KEYS[1], ARGV[1] * 1000 / 1000)",
    '1:38 warning EXPIRE requires an integer, but this value may have a fractional part; round it with math.floor(...) or math.ceil(...) (fraction-argument)',
  ],
  [
    "return redis.call('GET', 'config')",
    "1:26 warning the key 'config' is hard-coded instead of passed in KEYS, so on a cluster it may belong to another node (undeclared-key)",
  ],
  [
    "local prefix = 'user:'\nreturn redis.call('GET', prefix .. ARGV[1])",
    '2:26 warning this key is built from ARGV instead of passed in KEYS, so on a cluster it may belong to another node (undeclared-key)',
  ],
  [
    "for _, id in ipairs(redis.call('SMEMBERS', KEYS[1])) do redis.call('DEL', id) end",
    '1:75 warning this key is read from stored data instead of passed in KEYS, so on a cluster it may belong to another node (undeclared-key)',
  ],
  [
    'return KEYS[1] .. KEYS[3]',
    '1:19 warning KEYS[2] is never used, although KEYS[3] is; check the index (unused-position)',
  ],
  ["for i, key in ipairs(KEYS) do redis.call('EXISTS', key, KEYS[i], key .. ':lock') end return KEYS[3]"],
  ["local function size(key) return redis.call('STRLEN', key) end return size(KEYS[1])"],
];

const UNUSED: readonly Row[] = [
  [
    'local a = 1 return 2',
    "1:7 warning the variable 'a' is never used; remove it, or start its name with _ (unused-local)",
  ],
  [
    'local function f() end return 2',
    "1:16 warning the function 'f' is never used; remove it, or start its name with _ (unused-local)",
  ],
  ['local a, b, _ = unpack(ARGV) return b'],
  ['do return 1 end\nreturn 2', '2:1 warning this code is unreachable (unreachable)'],
  [
    'if KEYS[1] then return 1 else return 2 end return 3',
    '1:44 warning this code is unreachable (unreachable)',
  ],
  [
    "redis.log('done')",
    '1:1 error redis.log needs a log level as its first argument, as in redis.log(redis.LOG_NOTICE, ...) (type-error)',
  ],
  [
    'redis.breakpoint() return 1',
    '1:1 warning redis.breakpoint only works in the debugger; remove it before you deploy the script (debugging)',
  ],
  ['while true do if KEYS[1] then break end end repeat local x = ARGV[1] until x return 1'],
];

const SHEBANGS: readonly Row[] = [
  [
    "#!lua flags=no-writes\nreturn redis.call('SET', KEYS[1], 1)",
    '2:19 error SET writes data, which the no-writes flag forbids; remove the flag or the write (write-in-readonly)',
  ],
  ['#!lua flags=no-write\nreturn 1', '1:1 error Unexpected flag in script shebang: no-write (first-line)'],
  ["#!lua flags=no-writes\nreturn redis.call('GET', KEYS[1])"],
];

const SYNTAX: readonly Row[] = [
  ['return (', "1:9 error unexpected symbol near '<eof>' (syntax)"],
  ['local x = 5 +\n  * 3', "2:3 error unexpected symbol near '*' (syntax)"],
  [
    'if KEYS[1] then\n  return 1',
    "2:11 error 'end' expected (to close 'if' at line 1) near '<eof>' (syntax)",
  ],
  ['return "é" .. <%= name %>', "1:15 error unexpected symbol near '<' (syntax)"],
  ["return 'a", "1:8 error unfinished string near '<eof>' (syntax)"],
  [
    'goto done',
    "1:6 error '=' expected near 'done'; Lua 5.1 has no continue or goto: put the rest of the loop's body in an if (syntax)",
  ],
];

/** These scripts would block redis-server forever. */
const INFINITE_LOOPS: readonly Row[] = [
  [
    'while true do redis.call("PING") end',
    '1:1 error this loop never ends and blocks the server; add an exit condition, break or return (endless-loop)',
  ],
  [
    'repeat local a = 1 until false',
    '1:1 error this loop never ends and blocks the server; add an exit condition, break or return (endless-loop)',
    "1:14 warning the variable 'a' is never used; remove it, or start its name with _ (unused-local)",
  ],
  ['while 1 do for i = 1, 3 do if KEYS[i] then return 1 end end end'],
];

const SCRIPTS = [
  ...[GLOBALS, COMMANDS, TYPES, PITFALLS, REPLIES, KEYS, UNUSED, SHEBANGS, SYNTAX].flat(),
] as const;

const WITH_HELPER =
  '#!lua name=shop\nlocal function add(name, f, flag) redis.register_function{ function_name=name, callback=f, flags={flag} } end\n';

const LIBRARIES: readonly Row[] = [
  [`${WITH_HELPER}add('peek', function(keys) return redis.call('GET', keys[1]) end, 'no-writes')`],
  [
    `${WITH_HELPER}add('put', function(keys) return redis.call('SET', keys[1], 1) end, 'no-writes')`,
    '3:45 error SET writes data, which the no-writes flag forbids; remove the flag or the write (write-in-readonly)',
  ],
  [
    `${WITH_HELPER}local function make(writes) return function(keys) if writes then redis.call('DEL', keys[1]) end end end\nadd('put', make(true)) add('peek', make(false), 'no-writes')`,
  ],
  [
    `${WITH_HELPER}redis.register_function('put', function() add('a', add) end)`,
    '2:35 error redis.register_function is only available while a library loads (unknown-function)',
  ],
  ["#!lua name=shop\nredis.register_function('peek', function(keys) return redis.call('GET', keys[1]) end)"],
  [
    "#!lua name=shop\nlocal function peek(keys, args) return args[1] > 5 end\nredis.register_function('peek', peek)",
    '2:48 error attempt to compare number with string; convert the string with tonumber() (type-error)',
  ],
  [
    "#!lua name=shop\nredis.register_function('peek', function() return KEYS[1] end)",
    "2:51 error KEYS does not exist in a function library; use the function's first parameter instead (unknown-global)",
  ],
  [
    "#!lua name=shop\nredis.register_function{\n  function_name='put', flags={'no-writes'},\n  callback=function(keys) return redis.call('SET', keys[1], 1) end }",
    '4:45 error SET writes data, which the no-writes flag forbids; remove the flag or the write (write-in-readonly)',
  ],
  [
    "#!lua name=shop\nlocal function put(key) redis.call('SET', key, 1) end\nredis.register_function{\n  function_name='put', flags={'no-writes'}, callback=function(keys) put(keys[1]) end }",
    '4:69 error this function calls SET, which the no-writes flag forbids; remove the flag or the write (write-in-readonly)',
  ],
];

const INVALID_LIBRARIES: readonly Row[] = [
  ['#!lua name=shop\n-- Runs on the server.\nreturn 1', '1:1 error No functions registered (library)'],
  [
    "#!lua name=shop\nfor _ = 1, 2 do server.register_function('a', function() end) end",
    '1:1 error Function already exists in the library (library)',
  ],
  [
    "#!lua name=shop\nlocal day = tonumber('5')\nredis.register_function('day', function() return day end)",
    "2:13 error 'tonumber' is not available while a library loads; use it inside a registered function (unknown-global)",
  ],
  [
    "#!lua name=shop\nlocal day = redis.call('GET', 'day')\nredis.register_function('day', function() return day end)",
    '2:13 error redis.call is not available while a library loads; use it inside a registered function (unknown-function)',
  ],
  [
    "#!lua name=shop\nredis.register_function('a-b', function() return 1 end)",
    '2:1 error Library names can only contain letters, numbers, or underscores(_) and must be at least one character long (library)',
  ],
  ['#!lua name=shop\nlocal a = 1 return a', '1:1 error No functions registered (library)'],
  [
    '#!lua name=my-shop\nreturn 1',
    '1:1 error Library names can only contain letters, numbers, or underscores(_) and must be at least one character long (first-line)',
  ],
];

function diagnosticsFor(source: string): readonly string[] {
  return lintScript(source, { rules: { 'undeclared-key': 'warning' } }).map(
    ({ line, column, severity, message, rule }) => `${line}:${column} ${severity} ${message} (${rule})`,
  );
}

describe('lintScript reports the expected diagnostics for', () => {
  it.each([...SCRIPTS, ...INFINITE_LOOPS, ...LIBRARIES, ...INVALID_LIBRARIES])(
    'the script %s',
    (source, ...diagnostics) => {
      expect(diagnosticsFor(source)).toEqual(diagnostics);
    },
  );
});

describe.skipIf(!oracleAvailable)('redis-server (needs redis-server)', () => {
  const client = oracleClient();

  it('fails exactly those scripts for which the linter reports an error', async () => {
    const wrong: string[] = [];
    const isError = (diagnostics: readonly string[]): boolean =>
      diagnostics.some((each) => / error /.test(each));
    for (const [source, ...diagnostics] of SCRIPTS) {
      // Run once with the key missing, and once with it set to a numeric string.
      const replies: string[] = [];
      for (const before of [['PING'], ['SET', 'key', '5']]) {
        await client.call('FLUSHALL');
        await client.call(...before);
        replies.push(await client.call('EVAL', source, '3', 'key', 'key2', 'key3', '1', '2'));
      }
      const failures = replies.filter((reply) => reply.startsWith('-') && !reply.startsWith('-WRONGTYPE'));
      const isRight = isError(diagnostics)
        ? failures.length > 0
        : replies.some((reply) => !reply.startsWith('-'));
      // Lua words its messages differently, and may also name the variable: `index local 't' (a nil value)`.
      const [, operation, types = ''] =
        /error (attempt to \w+(?: arithmetic| length)?|bad argument).*?(a \w+ value|\w+ with \w+|#1.*?\))/.exec(
          diagnostics.join('\n'),
        ) ?? [];
      const isSame = failures.some((reply) => reply.includes(operation ?? '') && reply.includes(types));
      if (operation !== undefined && !isSame)
        wrong.push(`${source}\n  ${replies.join('  ')}\n  ${diagnostics}`);
      if (!isRight) wrong.push(`${source}\n  ${replies.join('  ')}`);
    }
    for (const [source, ...diagnostics] of LIBRARIES) {
      const name = /(peek|put)/.exec(source)?.[0] ?? '';
      await client.call('FUNCTION', 'LOAD', 'REPLACE', source);
      const reply = await client.call('FCALL', name, '1', 'text', 'one');
      if (reply.startsWith('-') !== isError(diagnostics)) wrong.push(`${source}\n  ${reply}`);
    }
    for (const [source] of INVALID_LIBRARIES) {
      const reply = await client.call('FUNCTION', 'LOAD', 'REPLACE', source);
      if (!reply.startsWith('-')) wrong.push(`${source}\n  ${reply}`);
    }
    expect(wrong).toEqual([]);
  });
});
