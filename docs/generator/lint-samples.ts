/**
 * The explanation and the samples of every lint rule, for docs/reference/lint-rules.md and the tests. They are kept out of `src`
 * so that they don't add to the published bundles. It is long because there is one entry for each rule.
 */
import type { RuleName } from '../../src/lint.ts';

export interface RuleSample {
  /** Why the problem matters, and any limits of the rule, as Markdown. */
  readonly why: string;
  /** A script that triggers this rule and no other. */
  readonly bad: string;
  /** The corrected script, which triggers no rule. */
  readonly good: string;
  /** The `--target` that the rule needs. */
  readonly target?: string;
  /** Set if the samples are JavaScript that contains a script, rather than Lua. */
  readonly isJavaScript?: true;
}

const scan = (end: string): string => `local cursor, n = '0', 0
repeat
  local page = redis.call('SCAN', cursor)
  cursor, n = page[1], n + #page[2]
until cursor == ${end}
return n`;

const READ_OLD = "local old = redis.call('ZRANGEBYSCORE', KEYS[1], 0, ARGV[1], 'LIMIT', 0, 100)";
const REMOVE_OLD = "return redis.call('ZREM', KEYS[1], unpack(old))";
const LIMIT = 'if n > 10 then return 0 end\nreturn 1';
const COPY_MEMBERS = `local list = {}
for _, id in ipairs(redis.call('SMEMBERS', KEYS[1])) do list[#list + 1] = id end`;

const slidingWindow = (member: string): string => `local now = tonumber(ARGV[1])
redis.call('ZREMRANGEBYSCORE', KEYS[1], 0, now - 60000)
if redis.call('ZCARD', KEYS[1]) >= 10 then return 0 end
redis.call('ZADD', KEYS[1], now, ${member})
return redis.call('PEXPIRE', KEYS[1], 60000)`;

export const SAMPLES: Readonly<Record<RuleName, RuleSample>> = {
  syntax: {
    why: 'Redis runs Lua 5.1, which has no `!=`, `&&`, `goto` or `//`. The message is the one that Redis would send, followed by what to write instead. No other rule runs until the script compiles. This rule also reports a misspelt rule name in a `tidelock: ignore` comment.',
    bad: "if ARGV[1] != 'x' then return 1 end",
    good: "if ARGV[1] ~= 'x' then return 1 end",
  },
  'first-line': {
    why: "Redis rejects the whole script if it can't parse the `#!lua` line. The message is the one that Redis would send.",
    bad: "#!lua flags=no-write\nreturn redis.call('GET', KEYS[1])",
    good: "#!lua flags=no-writes\nreturn redis.call('GET', KEYS[1])",
  },
  library: {
    why: 'The linter loads the library as Redis would, and reports the error: for example no registered function, an invalid name or an unknown flag.',
    bad: "#!lua name=stock\nlocal function get(keys) return redis.call('GET', keys[1]) end",
    good: "#!lua name=stock\nlocal function get(keys) return redis.call('GET', keys[1]) end\nredis.register_function('get_stock', get)",
  },
  'unknown-global': {
    why: 'Scripts run in a sandbox, where reading an undefined global raises an error. If your code adds a variable to the script before sending it, list it under `globals`.',
    bad: "return redis.call('SET', KEYS[1], os.time())",
    good: "return redis.call('SET', KEYS[1], redis.call('TIME')[1])",
  },
  'global-write': {
    why: "Redis doesn't let scripts create globals or change its libraries. The usual cause is a missing `local`.",
    bad: "count = redis.call('INCR', KEYS[1])\nreturn count",
    good: "local count = redis.call('INCR', KEYS[1])\nreturn count",
  },
  'unknown-function': {
    why: "Functions that were added after Lua 5.1 don't exist in Redis, and neither do misspelt ones. A missing constant, such as `cjson.empty_array`, raises no error but reads as `nil`, which drops the field that you store it in. It isn't reported if the script tests for it.",
    bad: "return redis.call('MGET', table.unpack(KEYS))",
    good: "return redis.call('MGET', unpack(KEYS))",
  },
  'type-error': {
    why: 'Lua raises an error when it compares a string with a number, concatenates a table, and so on. Every element of `ARGV` is a string, and so is the reply of `GET`.',
    bad: 'if ARGV[1] > 10 then return 0 end\nreturn 1',
    good: 'if tonumber(ARGV[1]) > 10 then return 0 end\nreturn 1',
  },
  'unknown-command': {
    why: "The script fails when it reaches the command, and Redis doesn't roll back earlier writes. A name that resembles no known command is reported as [`unfamiliar-command`](#unfamiliar-command) instead, unless your `target` is a version whose commands tidelock knows in full.",
    bad: "return redis.call('EXPIER', KEYS[1], 60)",
    good: "return redis.call('EXPIRE', KEYS[1], 60)",
  },
  'not-in-script': {
    why: "Redis rejects commands that manage connections, subscriptions or transactions in scripts. A script is already atomic, so it doesn't need `MULTI`.",
    bad: "redis.call('MULTI')\nreturn redis.call('INCR', KEYS[1])",
    good: "return redis.call('INCR', KEYS[1])",
  },
  'command-arguments': {
    why: "The linter checks each call against the command's syntax. Arguments that aren't constants are assumed to be valid.",
    bad: "return redis.call('SET', KEYS[1], ARGV[1], 'EXP', 60)",
    good: "return redis.call('SET', KEYS[1], ARGV[1], 'EX', 60)",
  },
  'too-new': {
    why: 'A script that works on your development server may fail on an older one in production. This rule only runs if `target` names a version.',
    target: 'redis7.2',
    bad: "return redis.call('HEXPIRE', KEYS[1], 60, 'FIELDS', 1, ARGV[1])",
    good: "return redis.call('EXPIRE', KEYS[1], 60)",
  },
  'refused-by-target': {
    why: "Clusters, managed services and Redis-compatible servers each reject some commands, `redis.*` functions or `#!lua` headers. The message quotes each target's error, where it is known. Commands called with `redis.pcall` or guarded by a version check aren't reported. See [Check scripts for clusters and managed services](../script-tools/portability.md).",
    target: 'cluster',
    bad: "redis.call('SELECT', 1)\nreturn redis.call('GET', KEYS[1])",
    good: "return redis.call('GET', KEYS[1])",
  },
  'refused-key': {
    why: 'Some servers, such as Dragonfly, only let a script use the keys in `KEYS`, even if another key is derived from one of them.',
    target: 'dragonfly',
    bad: "return redis.call('MGET', KEYS[1], KEYS[1] .. ':since')",
    good: "return redis.call('MGET', KEYS[1], KEYS[2])",
  },
  'write-in-readonly': {
    why: "The `no-writes` flag lets a script run on replicas, so Redis rejects every write in it. Writes inside the script's own functions are reported too.",
    bad: "#!lua flags=no-writes\nreturn redis.call('INCR', KEYS[1])",
    good: "#!lua\nreturn redis.call('INCR', KEYS[1])",
  },
  'endless-loop': {
    why: 'Redis serves no other client while a script runs. A common cause is comparing a `SCAN` cursor, which is a string, with the number 0.',
    bad: scan('0'),
    good: scan("'0'"),
  },
  'not-checked': {
    why: "The linter tells you when it finds a script but has to skip it. It can't warn about scripts that it doesn't find, such as those in other file types or read from a path that is only known at run time. See [Scripts that can't be checked](../script-tools/lint.md#scripts-that-cant-be-checked) for the causes.",
    isJavaScript: true,
    bad: `const script = \`return redis.call('GET', KEYS[1]) \${operator} ARGV[1]\`;
await redis.eval(script, 1, key, value);`,
    good: `const script = "return redis.call('GET', KEYS[1]) == ARGV[1]";
await redis.eval(script, 1, key, value);`,
  },
  'byte-order-mark': {
    why: "Some Windows editors start a file with an invisible byte-order mark (BOM), shown here as `<BOM>`. Node's `readFileSync` keeps it, and Redis then reports a syntax error.",
    bad: "\uFEFFreturn redis.call('GET', KEYS[1])",
    good: "return redis.call('GET', KEYS[1])",
  },
  'differs-on-target': {
    why: 'The script may run without an error and still give the wrong result: on a cluster, `SCAN` and `DBSIZE` only see one node. This rule also reports code that may fail depending on how you call it, such as a number passed in `KEYS`.',
    target: 'cluster',
    bad: "return redis.call('SCAN', ARGV[1], 'MATCH', 'job:*')",
    good: "return redis.call('SSCAN', KEYS[1], ARGV[1])",
  },
  'undeclared-key': {
    why: "A cluster routes a script by the keys in `KEYS`, so any other key may belong to a different node. That is harmless on a single server, so the rule only turns on by itself when `target` names a cluster or a service. Keys such as `KEYS[1] .. ':lock'` are accepted, but on a cluster they need a hash tag.",
    bad: "return redis.call('GET', 'user:' .. ARGV[1])",
    good: "return redis.call('GET', KEYS[1])",
  },
  'value-in-keys': {
    why: 'A cluster hashes every element of `KEYS`, and rejects the call with `CROSSSLOT` if they belong to different slots.',
    bad: "return redis.call('HGET', KEYS[1], KEYS[2])",
    good: "return redis.call('HGET', KEYS[1], ARGV[1])",
  },
  'missing-argument': {
    why: "A key or argument that you don't pass is `nil` in the script. The rule needs a literal key count or literal arrays, in JavaScript, TypeScript or Python. It only sees calls of a `defineCommand` command in the file that defines it.",
    isJavaScript: true,
    bad: `const script = "return redis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[2])";
await redis.eval(script, 1, key, value);`,
    good: `const script = "return redis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[2])";
await redis.eval(script, 1, key, value, 60);`,
  },
  'unused-position': {
    why: 'A gap usually means that an index is wrong, or that an argument was removed without renumbering the others.',
    bad: "return redis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[3])",
    good: "return redis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[2])",
  },
  'never-equal': {
    why: "In Lua, values of different types are never equal. A missing key is `false`, not `nil`; `'1'` is not `1`; and a status reply is the table `{ ok = 'OK' }`, not a string.",
    bad: "if redis.call('GET', KEYS[1]) == nil then return 0 end\nreturn 1",
    good: "if redis.call('GET', KEYS[1]) == false then return 0 end\nreturn 1",
  },
  'string-order': {
    why: 'Arguments and most replies are strings. Comparing them works as long as both have the same number of digits, so this bug often survives testing.',
    bad: "local count = redis.call('GET', KEYS[1]) or '0'\nreturn count >= ARGV[1]",
    good: "local count = redis.call('GET', KEYS[1]) or '0'\nreturn tonumber(count) >= tonumber(ARGV[1])",
  },
  'always-true': {
    why: 'Only `nil` and `false` are falsy in Lua. The number 0 and an empty table are truthy, so `if #list then` and `if n % 2 then` always take their branch.',
    bad: "if redis.call('EXISTS', KEYS[1]) then return 'found' end",
    good: "if redis.call('EXISTS', KEYS[1]) == 1 then return 'found' end",
  },
  'lost-in-reply': {
    why: 'When Redis converts a return value to a reply, it truncates numbers to integers, ignores named fields, stops an array at the first `nil`, and sends only the first of several return values.',
    bad: "return { count = redis.call('INCR', KEYS[1]) }",
    good: "return { redis.call('INCR', KEYS[1]) }",
  },
  'fraction-argument': {
    why: 'Division in Lua never rounds, so the command fails whenever the result has a fractional part.',
    bad: "redis.call('EXPIRE', KEYS[1], ARGV[1] / 1000)",
    good: "redis.call('EXPIRE', KEYS[1], math.ceil(ARGV[1] / 1000))",
  },
  'lost-digits': {
    why: 'A timestamp in microseconds has 16 digits, so it turns into a string such as `1.7983099736115e+15`, and nearby values become equal.',
    bad: "local t = redis.call('TIME')\nreturn 'at:' .. (t[1] * 1000000 + t[2])",
    good: "local t = redis.call('TIME')\nreturn 'at:' .. string.format('%.0f', t[1] * 1000000 + t[2])",
  },
  'position-zero': {
    why: 'Index 0 is always `nil`.',
    bad: "return redis.call('LRANGE', KEYS[1], 0, 9)[0]",
    good: "return redis.call('LRANGE', KEYS[1], 0, 9)[1]",
  },
  'flat-list': {
    why: 'Your client library turns the reply of `HGETALL` into an object, but a script gets an array of alternating fields and values.',
    bad: "local user = redis.call('HGETALL', KEYS[1])\nreturn user.name",
    good: "return redis.call('HGET', KEYS[1], 'name')",
  },
  'flat-list-loop': {
    why: '`pairs` yields the positions 1, 2, 3 and so on, and the fields and values in turn. The rule also covers `HSCAN`, `ZPOPMIN` and `WITHSCORES`. It only reports a loop that uses the position like a name, so it misses `for _, value in pairs(reply)`.',
    bad: "local cart = redis.call('HGETALL', KEYS[1])\nfor item, count in pairs(cart) do\n  redis.call('HINCRBY', KEYS[2], item, count)\nend",
    good: "local cart = redis.call('HGETALL', KEYS[1])\nfor i = 1, #cart, 2 do\n  redis.call('HINCRBY', KEYS[2], cart[i], cart[i + 1])\nend",
  },
  'unpack-limit': {
    why: "`unpack` puts every element on Lua's stack, which has a fixed limit. The script passes your tests, then fails once the data has grown. `unpack(KEYS)` and `unpack(ARGV)` aren't reported.",
    bad: `local old = redis.call('ZRANGEBYSCORE', KEYS[1], 0, ARGV[1])\nif #old == 0 then return 0 end\n${REMOVE_OLD}`,
    good: `${READ_OLD}\nif #old == 0 then return 0 end\n${REMOVE_OLD}`,
  },
  'empty-list': {
    why: "Unpacking an empty array passes no arguments at all, and commands such as `DEL` and `ZREM` need at least one. `unpack(KEYS)` and `unpack(ARGV)` aren't reported.",
    bad: `${READ_OLD}\n${REMOVE_OLD}`,
    good: `${READ_OLD}\nif #old == 0 then return 0 end\n${REMOVE_OLD}`,
  },
  'empty-range': {
    why: 'Redis returns an empty result instead of an error. The rule also recognises swapped bounds such as `now, now - window` or `max, min`.',
    bad: "return redis.call('ZREVRANGEBYSCORE', KEYS[1], '-inf', '+inf')",
    good: "return redis.call('ZREVRANGEBYSCORE', KEYS[1], '+inf', '-inf')",
  },
  'unused-result': {
    why: "`redis.error_reply` doesn't throw. It builds a table, and without `return` the script carries on.",
    bad: "if KEYS[1] == '' then redis.error_reply('NOKEY no key') end",
    good: "if KEYS[1] == '' then return redis.error_reply('NOKEY no key') end",
  },
  'missing-key': {
    why: '`GET`, `LPOP`, `ZSCORE` and similar commands return `false` if there is no value, and arithmetic or concatenation then fails. A key that the script has already written or tested is assumed to exist.',
    bad: "return redis.call('GET', KEYS[1]) + 1",
    good: "return (redis.call('GET', KEYS[1]) or 0) + 1",
  },
  'missing-field': {
    why: 'This is [`missing-key`](#missing-key) for `HGET` and `HMGET`. It is off by default because most scripts can rely on the fields of their own hashes. If a script returns early when one field is missing, and tests no other, the rest are assumed to exist.',
    bad: "return cjson.decode(redis.call('HGET', KEYS[1], 'job')).id",
    good: "local job = redis.call('HGET', KEYS[1], 'job')\nif not job then return nil end\nreturn cjson.decode(job).id",
  },
  'one-reply': {
    why: "`redis.call` returns an array reply as one table, and Lua doesn't destructure it.",
    bad: "local a, b = redis.call('HMGET', KEYS[1], 'a', 'b')\nreturn { a, b }",
    good: "local a, b = unpack(redis.call('HMGET', KEYS[1], 'a', 'b'))\nreturn { a, b }",
  },
  'id-as-number': {
    why: 'Lua numbers are doubles, so a 64-bit ID such as a Snowflake ID silently becomes a different one. The rule recognises IDs by names such as `userId` and `order_id`.',
    bad: "local userId = tonumber(ARGV[1])\nreturn redis.call('SADD', KEYS[1], userId)",
    good: "local userId = ARGV[1]\nreturn redis.call('SADD', KEYS[1], userId)",
  },
  'json-null': {
    why: '`cjson.decode` turns `null` into `cjson.null`, which is truthy and not equal to `nil`. Turn the rule on if your JSON can contain nulls.',
    bad: 'local job = cjson.decode(ARGV[1])\nif job.parent ~= nil then return job.parent.id end',
    good: 'local job = cjson.decode(ARGV[1])\nif job.parent and job.parent ~= cjson.null then return job.parent.id end',
  },
  'json-round-trip': {
    why: "cjson can't tell an empty array from an empty object, and writes numbers with 14 significant digits, so fields that the script never touches can change. The linter can't know whether your JSON contains such values. If it never does, turn the rule off.",
    bad: "local job = cjson.decode(redis.call('GET', KEYS[1]) or '{}')\njob.state = 'done'\nredis.call('SET', KEYS[1], cjson.encode(job))",
    good: "redis.call('HSET', KEYS[1], 'state', 'done')",
  },
  'empty-object': {
    why: 'Lua has one type for arrays and objects, and cjson encodes an empty table as an object. Code that expects an array then fails.',
    bad: `${COPY_MEMBERS}\nreturn cjson.encode(list)`,
    good: `${COPY_MEMBERS}\nif #list == 0 then return '[]' end\nreturn cjson.encode(list)`,
  },
  'lost-error': {
    why: "`redis.pcall` and `pcall` return an error instead of raising it. If you don't check for it, the script continues as if the call had succeeded. The rule assumes that you ignore the error on purpose if you discard the results of `pcall(...)`, or call a command that rarely fails, such as `DEL`.",
    bad: "local ok, job = pcall(cjson.decode, ARGV[1])\nredis.call('SET', KEYS[1], job.name)",
    good: "local ok, job = pcall(cjson.decode, ARGV[1])\nif ok then redis.call('SET', KEYS[1], job.name) end",
  },
  'lost-expiry': {
    why: 'A plain `SET` replaces the TTL along with the value, so the key never expires.',
    bad: "redis.call('EXPIRE', KEYS[1], 60)\nredis.call('SET', KEYS[1], 1)",
    good: "redis.call('EXPIRE', KEYS[1], 60)\nredis.call('SET', KEYS[1], 1, 'KEEPTTL')",
  },
  'no-expiry': {
    why: `Without a TTL, a rate limit never resets, and a lock is never released if its holder crashes.

The linter can't tell a rate limiter missing its TTL from an ID generator. So it only reports \`INCR\` if the count is compared with a limit, the script reads the TTL, or the key's name contains a word such as \`rate\`, \`limit\`, \`throttle\` or \`window\`. It only reports \`SET NX\` without a TTL for a key named \`lock\` or \`mutex\`. To check other keys, turn on [\`persistent-key\`](#persistent-key).`,
    bad: `local n = redis.call('INCR', KEYS[1])\n${LIMIT}`,
    good: `local n = redis.call('INCR', KEYS[1])\nif n == 1 then redis.call('EXPIRE', KEYS[1], 60) end\n${LIMIT}`,
  },
  'persistent-key': {
    why: `Turn this rule on for directories where every key should expire, such as limiters, locks, caches and sessions. It reports, once per key, a command that may create the key or remove its TTL. It accepts:

- \`SET\` with \`EX\`, \`PX\` or \`KEEPTTL\`, and \`SETEX\`
- \`EXPIRE\`, \`DEL\` or \`RENAME\` after the write, also inside a function. An \`EXPIRE\` with \`GT\` or \`XX\` doesn't count, because it only changes an existing TTL.
- writes to a key that the script has created with a TTL, or has seen to exist
- a branch for callers that want no TTL, such as the \`else\` of \`if ttl > 0\`

It doesn't check that the \`EXPIRE\` is reached, can't see one outside the script, and skips keys passed to \`redis.call(command, ...)\`. It knows the common write commands, but not \`COPY\`, \`RESTORE\`, \`BITOP\`, \`SORT ... STORE\` or module commands such as \`JSON.SET\`, among others.`,
    bad: "redis.call('HSET', KEYS[1], 'user', ARGV[1])",
    good: "redis.call('HSET', KEYS[1], 'user', ARGV[1])\nredis.call('EXPIRE', KEYS[1], 3600)",
  },
  'timestamp-member': {
    why: 'A sorted set stores each member once. A sliding window whose members are timestamps counts all requests of one millisecond as one, so a burst exceeds the limit. Pass a unique ID with each request. The rule stays quiet if the script or its source file mentions microseconds or nanoseconds, which rarely collide.',
    bad: slidingWindow('now'),
    good: slidingWindow("now .. ':' .. ARGV[2]"),
  },
  'unpadded-time': {
    why: 'Without the zeros, 5 µs reads as half a second, so times sort wrongly. If the text is only an ID or a token, silence the warning.',
    bad: "local time = redis.call('TIME')\nreturn time[1] .. '.' .. time[2]",
    good: "local time = redis.call('TIME')\nreturn string.format('%d.%06d', time[1], time[2])",
  },
  'unknown-escape': {
    why: 'Lua 5.1 has no `\\d`, `\\x` or `\\u`, and drops the backslash without an error. Patterns use `%` instead, as in `%d` and `%.`, and a byte is written in decimal, as in `\\030`. In a JavaScript string, `\\d` is reported too, because JavaScript drops that backslash itself.',
    bad: "return string.match(ARGV[1], '\\d+')",
    good: "return string.match(ARGV[1], '%d+')",
  },
  'unescaped-pattern': {
    why: "`string.find`, `match`, `gmatch` and `gsub` take a pattern, in which `-`, `.` and brackets are special. So a UUID doesn't match itself, and an unbalanced bracket raises an error. If callers do pass a pattern, say so with the variable's name, as in `local pattern = ARGV[1]`.",
    bad: "return string.find(redis.call('GET', KEYS[1]) or '', ARGV[1]) ~= nil",
    good: "return string.find(redis.call('GET', KEYS[1]) or '', ARGV[1], 1, true) ~= nil",
  },
  'slow-command': {
    why: 'The time that `KEYS` takes grows with the size of the database, however few keys match.',
    bad: "return redis.call('KEYS', ARGV[1])",
    good: "return redis.call('SCAN', ARGV[2], 'MATCH', ARGV[1])",
  },
  'unfamiliar-command': {
    why: "The linter can't check the call: the name may belong to a module, or your `target` is [newer than the versions that tidelock was tested against](../embedded/differences.md#newer-servers). If your server has the command, silence the warning. This rule doesn't report module commands with a dot in their name, such as `BF.ADD`.",
    bad: "return redis.call('THROTTLE', KEYS[1], 10)",
    good: "return redis.call('THROTTLE', KEYS[1], 10) -- tidelock: ignore unfamiliar-command",
  },
  'whole-collection': {
    why: 'Reading a large collection in one command blocks the server. Turn the rule on if your collections can grow without a bound.',
    bad: "return redis.call('LRANGE', KEYS[1], 0, -1)",
    good: "return redis.call('LRANGE', KEYS[1], 0, 99)",
  },
  'unused-local': {
    why: "An unused variable often means that you forgot to apply an argument. Names that start with `_` aren't reported.",
    bad: "local ttl = ARGV[2]\nreturn redis.call('SET', KEYS[1], ARGV[1])",
    good: "local ttl = ARGV[2]\nreturn redis.call('SET', KEYS[1], ARGV[1], 'EX', ttl)",
  },
  unreachable: {
    why: 'Code is unreachable after `error(...)`, or after an `if` whose branches all return.',
    bad: "if ARGV[1] then return 1 else return 0 end\nredis.call('DEL', KEYS[1])",
    good: "redis.call('DEL', KEYS[1])\nif ARGV[1] then return 1 else return 0 end",
  },
  debugging: {
    why: '`redis.breakpoint()` and `redis.debug()` do nothing outside a debugging session.',
    bad: "redis.breakpoint()\nreturn redis.call('GET', KEYS[1])",
    good: "return redis.call('GET', KEYS[1])",
  },
};
