/** Generates random scripts from realistic statements, to test reply type inference. */
import * as fc from 'fast-check';

const VARIABLES = ['a', 'b', 'c'];
const COMMANDS = [
  "'GET', KEYS[1]",
  "'GET', 'none'",
  "'SET', 'new', 1",
  "'SET', KEYS[1], 1, 'NX', 'PX', 100",
  "'SET', KEYS[1], 1, 'GET'",
  "'HGETALL', 'hash'",
  "'HMGET', 'hash', 'f', 'none'",
  "'LRANGE', 'list', 0, -1",
  "'LPOP', 'list'",
  "'LPOP', 'list', 2",
  "'ZSCORE', 'zset', 'a'",
  "'ZADD', 'zset', 1, 'q'",
  "'ZADD', 'zset', 'INCR', 1, 'q'",
  "'ZRANGE', 'zset', 0, 0, 'WITHSCORES'",
  "'ZRANK', 'zset', 'none'",
  "'ZPOPMIN', 'zset'",
  "'INCR', KEYS[1]",
  "'INCR', 'new'",
  "'TIME'",
  "'SSCAN', 'set', 0",
  "'MGET', KEYS[1], 'none'",
  "'TYPE', 'list'",
  "'SSCAN', 'none', 0",
  "'XADD', 'stream', '*', 'f', 1",
];
/** Each `V` is a variable, `R` a command, `K` a computed key, and `E` and `S` are another expression or statement. */
const EXPRESSIONS = [
  ...['nil', 'false', 'true', '3', '1.5', "'text'", "'7'", 'V', 'V', '{}', 'n', '#ARGV + 1'],
  ...['KEYS[1]', 'ARGV[1]', 'ARGV[2]', 'tonumber(ARGV[1])', "ARGV[1]:match('%d')", "(ARGV[2] or 'text')"],
  ...['redis.call(R)', 'redis.call(R)', 'redis.pcall(R)', 'redis.call(R)[1]', "redis.error_reply('ERR x')"],
  ...["{ok = 'FINE'}", '{ok = V}', "{err = 'ERR x'}", '{double = 1.5}', "redis.status_reply('FINE')"],
  ...['tostring(E)', 'tonumber(E)', '(E == E)', 'not E', '(E and E)', '(E or E)', 'f(E)', 'V[1]', 'V.ok'],
  ...[
    'V[2]',
    'V[n]',
    'V[2][1]',
    'table.remove(V)',
    'g(V)',
    'tonumber(V[1])',
    'ARGV',
    '{err = V}',
    '{err = V.err}',
    '{[K] = E}',
    '{E, [2] = E}',
  ],
  ...["('a'):match('()')", 'tonumber(redis.call(R))', '{V, V[1], V[3]}'],
  ...['{E}', '{E, E}', '{E, E, E}', "unpack({1, 'a'})", "string.gsub('a', 'a', 'b')"],
];
const STATEMENTS = [
  ...[
    'V = E',
    'V = E',
    'n = n + 1',
    'if V then S end',
    'if not V then S end',
    'if V == nil then S else S end',
  ],
  ...[
    "if type(V) == 'table' then S end",
    "if ARGV[1] == 'x' then return E end",
    'if #ARGV > 1 then return E end',
  ],
  ...['for i = 1, 2 do S end', 'for _, v in ipairs(ARGV) do V = v end', 'repeat S until true'],
  ...[
    'table.insert(V, E)',
    'table.insert(V, 1, E)',
    'table.remove(V, 1)',
    'table.sort(V)',
    'V[#V + 1] = E',
    'V[1] = E',
  ],
  ...[
    'V.ok = E',
    'V.err = E',
    'V[K] = E',
    'rawset(V, K, E)',
    'if V.err then return {err = V.err} end',
    'table.insert(V[2], E)',
    'table.remove(ARGV, 1)',
    'ARGV[1] = E',
    'g(V)',
    'f(V)',
  ],
  ...['rawset(V, 1, E)', 'pcall(table.insert, V, E)', 'pcall(g, V)', 'for i, v in ipairs(V) do V[i] = E end'],
  ...[
    'if #V > 0 then S return E end',
    'if #V == 0 then return E end',
    'if V[1] then S end',
    'if V < 5 then S end',
  ],
  ...["a = {} a.ok = 'FINE'", 'do local a = E S end', 'if E then return E else return E end'],
];
/** The maximum nesting depth of expressions and statements. */
const DEPTH = 3;

const LISTS: Readonly<Record<string, readonly string[]>> = {
  V: VARIABLES,
  R: COMMANDS,
  K: ['n', 'V', "('o' .. 'k')", "string.lower('Ok')", "string.lower('Double')"],
  E: EXPRESSIONS,
  S: STATEMENTS,
};

/** Expands the single capital letters in a template, using numbers that fast-check supplies. */
function expandTemplate(template: string, next: () => number, depth = 0): string {
  return template.replace(/\b[VRES]\b/g, (letter) => {
    if (depth > DEPTH && (letter === 'E' || letter === 'S')) return letter === 'E' ? '1' : '';
    const list = LISTS[letter]!;
    return expandTemplate(list[next() % list.length]!, next, depth + 1);
  });
}

export const randomScript: fc.Arbitrary<string> = fc
  .array(fc.noBias(fc.nat(999)), { minLength: 10, maxLength: 80, size: 'max' })
  .map((numbers) => {
    let at = 0;
    const next = (): number => numbers[at++] ?? 0;
    const lines = [
      'local a, b, c, n = redis.call(R), E, E, 0',
      'local function g(...) local x = ... x[#x + 1] = 5 return x end',
      'local f = function(x) S return E end',
      'S',
      'S',
      'return E',
    ];
    return lines.map((line) => expandTemplate(line, next)).join('\n');
  });
