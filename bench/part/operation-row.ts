/**
 * The rows of the Lua operation benchmark: `name | setup code | loop body`, where `i` is the loop counter. The part of
 * a name before a colon is its group.
 */

/** Strings and tables that several rows use. */
const SHARED_SETUP_CODE: Readonly<Record<string, string>> = {
  TEXT: "local text = string.rep('hello world, this is a text. ', 40)",
  HUNDRED: 'local list = {} for n = 1, 100 do list[n] = n end',
  NAMED: "local names = {} for n = 1, 100 do names['k' .. n] = n end",
  WORDS: "local words = {} for n = 1, 200 do words[n] = 'word' .. (n * 7919 % 200) end",
  NESTED: "local list = {} for n = 1, 20 do list[n] = {id = n, tags = {'a', 'b'}, at = {x = 1.5, y = n}} end",
  PACKED: "local packed = struct.pack('>I4hd', 7, 5, 1.5)",
};

const LANGUAGE_ROWS = `
arithmetic | local x = 1 | x = (x * 3 + i) % 1000003
arithmetic: fractions | local x = 1.5 | x = x / 1.0001 + i ^ 0.5
string: join | local s | s = 'key:' .. i .. ':x'
string: compare | local a, b, c = 'abc1', 'abd1' | c = a < b
table: new | local t | t = {id = i, name = 'x', on = true}
table: field | local t = {x = 1} | t.x = t.x + 1
table: index | HUNDRED local s = 0 | s = s + list[i % 100 + 1]
table: by names | local t = {} | t['k' .. i % 100] = i
table: append | local t = {} | t[#t + 1] = i
table: holes | local t = {} | t[i % 50] = i t[(i + 25) % 50] = nil
table: filled from its end | | local t = {} for n = 1000, 1, -1 do t[n] = n end
table: counting words | WORDS local text = table.concat(words, ' '):rep(3) | local t = {} for word in text:gmatch('%w+') do t[word] = (t[word] or 0) + 1 end
table: pairs | NAMED | for k, v in pairs(names) do end
table: ipairs | HUNDRED | for k, v in ipairs(list) do end
table.insert, table.remove | local t = {1, 2, 3} | table.insert(t, i) table.remove(t)
table.remove of the first | HUNDRED | table.remove(list, 1) list[100] = i
table.concat | WORDS local s | s = table.concat(words, ',')
table.sort | local t = {} | for n = 1, 100 do t[n] = n * 7919 % 101 end table.sort(t)
table.sort: by a function | local t = {} | for n = 1, 100 do t[n] = n * 7919 % 101 end table.sort(t, function(a, b) return a > b end)
unpack | local t = {1, 2, 3, 4, 5, 6, 7, 8} | local a, b, c = unpack(t)
function: call | local function f(a, b) return a end | f(i, 2)
function: new | | local f = function() return i end f()
function: varargs | local function f(...) local t = {...} return #t end | f(i, 2, 3)
function: recursion | local function f(n) if n < 2 then return n end return f(n - 1) + f(n - 2) end | f(10)
metatable | local C = {} C.__index = C function C.get(s) return s.v end local o = setmetatable({v = 1}, C) | o:get()
pcall | local function f() return 1 end | pcall(f)
pcall: error | local function f() error('x') end | pcall(f)
pcall: mistake | local function f() local x return x.y end | pcall(f)
coroutine | | local c = coroutine.wrap(function() coroutine.yield(1) end) c()
loadstring | | loadstring('return 1')()
tostring | local s | s = tostring(i)
tostring: fractions | local s | s = tostring(i / 7)
tostring: large | local s | s = tostring(i * 1e13)
tonumber | local n | n = tonumber('123.456')
tonumber: base 16 | local n | n = tonumber('ff', 16)
math | local n | n = math.sqrt(i) + math.sin(i) + math.log(i)`;

const LIBRARY_ROWS = `
string.sub | TEXT local s | s = text:sub(i % 50, i % 50 + 10)
string.byte | TEXT | local a, b, c = text:byte(1, 50)
string.rep | | local s = ('ab'):rep(100)
string.find: text | TEXT | local at = text:find('nothing', 1, true)
string.find: pattern | TEXT | local at = text:find('(%w+), (%w+)')
string.find: nothing | TEXT | local at = text:find('%d+')
string.match | | local a, b = ('user:1234:name'):match('(%w+):(%d+)')
string.gmatch | TEXT | for word in text:gmatch('%a+') do end
string.gsub: text | TEXT | local s = text:gsub('o', '0')
string.gsub: function | TEXT | local s = text:gsub('%w+', function(word) return word end)
string.gsub: table | TEXT | local s = text:gsub('%w+', {hello = 'bye'})
string.gsub: template with captures | TEXT local s | s = text:gsub('(%w+) (%w+)', '%2 %1')
string.gsub: template with names | local values = {name = 'Ada', count = 3, city = 'London'} | local s = ('Hello {name}, you have {count} orders in {city}.'):gsub('{(%w+)}', values)
string.gsub: trim | | local s = ('  abc  '):gsub('^%s*(.-)%s*$', '%1')
string.format: %s | | local s = ('%s:%s'):format('a', i)
string.format: %.2f | | local s = ('%.2f'):format(i / 7)
string.format: %.17g | | local s = ('%.17g'):format(i / 7)
string.format: %q | | local s = ('%q'):format('a"b')
cjson.encode: record | local o = {id = 1, name = 'x'} | local s = cjson.encode(o)
cjson.encode: nested | NESTED | local s = cjson.encode(list)
cjson.encode: fractions | local t = {} for n = 1, 100 do t[n] = n / 7 end | local s = cjson.encode(t)
cjson.encode: escapes | local text = string.rep('a"/', 100) | local s = cjson.encode({text})
cjson.decode: record | local text = '{"id":1,"name":"x"}' | local o = cjson.decode(text)
cjson.decode: nested | NESTED local text = cjson.encode(list) | local o = cjson.decode(text)
cjson.decode: fractions | local t = {} for n = 1, 100 do t[n] = n / 7 end local text = cjson.encode(t) | local o = cjson.decode(text)
cjson.decode: escapes | local text = cjson.encode({string.rep('a"/', 100)}) | local o = cjson.decode(text)
cjson.decode: a quotation | local text = cjson.encode({text = 'He said "hello" and left.\\nThen he came back.'}) | local o = cjson.decode(text)
cjson.decode: umlauts | local text = '{"name":"J\\\\u00fcrgen M\\\\u00fcller","city":"K\\\\u00f6ln"}' | local o = cjson.decode(text)
cjson.decode: emoji | local text = '{"id":7,"text":"Well done \\\\ud83d\\\\ude00, see you at the caf\\\\u00e9"}' | local o = cjson.decode(text)
cjson.decode: 1,000 fields | local t = {} for n = 1, 1000 do t['field' .. n] = n end local text = cjson.encode(t) | local o = cjson.decode(text)
cjson: escapes and UTF-8 | local t = {} for n = 1, 20 do t[n] = {url = 'https://example.com/a/' .. n, text = 'Grüße, "Zoë"\\\\n\\\\t日本語 ' .. n} end | local o = cjson.decode(cjson.encode(t))
cjson: a field changed | local text = '{"id":7,"name":"x","visits":3,"tags":["a","b"]}' | local o = cjson.decode(text) o.visits = o.visits + 1 text = cjson.encode(o)
cmsgpack.pack | NESTED | local s = cmsgpack.pack(list)
cmsgpack.unpack | NESTED local text = cmsgpack.pack(list) | local o = cmsgpack.unpack(text)
struct.pack | | local s = struct.pack('>I4hd', i, 5, 1.5)
struct.unpack | PACKED | local a, b, c = struct.unpack('>I4hd', packed)
struct: records with strings | | local id, at, name = struct.unpack('>I4dBc0', struct.pack('>I4dBc0', i, 1.5, 8, 'somebody'))
bit | local x = 0 | x = bit.bxor(bit.lshift(x, 1), bit.band(i, 255))
redis.sha1hex | | local s = redis.sha1hex('k' .. i)
redis.sha1hex: 1 KB | TEXT | local s = redis.sha1hex(text)`;

const REDIS_CALL_ROWS = `
redis.call: GET | redis.call('SET', 'k', 'v') | redis.call('GET', 'k')
redis.call: SET | | redis.call('SET', 'k', i)
redis.call: INCR | redis.call('DEL', 'n') | redis.call('INCR', 'n')
redis.call: HSET | | redis.call('HSET', 'h', 'f' .. i % 100, i)
redis.call: HGETALL | for n = 1, 20 do redis.call('HSET', 'h20', n, n) end | redis.call('HGETALL', 'h20')
redis.call: ZADD | | redis.call('ZADD', 'z', i % 1000, 'm' .. i % 1000)
redis.call: ZRANGEBYSCORE | for n = 1, 100 do redis.call('ZADD', 'z100', n, n) end | redis.call('ZRANGEBYSCORE', 'z100', 0, 20)
redis.call: LPUSH, RPOP | | redis.call('LPUSH', 'l', i) redis.call('RPOP', 'l')
redis.call: SADD | | redis.call('SADD', 's', i % 1000)
redis.call: XADD | | redis.call('XADD', 'x', 'MAXLEN', '~', 1000, '*', 'a', 1)
redis.call: EXPIRE, TTL | redis.call('SET', 'k', 'v') | redis.call('EXPIRE', 'k', 100) redis.call('TTL', 'k')
redis.call: INCRBYFLOAT | redis.call('SET', 'f', 0) | redis.call('INCRBYFLOAT', 'f', 0.1)
redis.call: PUBLISH | | redis.call('PUBLISH', 'c', 'm')
redis.pcall: an error | redis.call('SET', 'text', 'x') | redis.pcall('INCR', 'text')`;

export interface Operation {
  readonly name: string;
  /** Returns a script that repeats the operation `times` times, given as a number or a Lua expression. */
  readonly script: (times: number | string) => string;
}

export const OPERATIONS: readonly Operation[] = [LANGUAGE_ROWS, LIBRARY_ROWS, REDIS_CALL_ROWS].flatMap(
  (rows) =>
    rows
      .trim()
      .split('\n')
      .map((row) => {
        const [name = '', before = '', each = ''] = row.split('|').map((part) => part.trim());
        const setUp = before.replace(/\b[A-Z]{4,}\b(?=$| local)/, (word) => SHARED_SETUP_CODE[word] ?? word);
        return { name, script: (times) => `${setUp} for i = 1, ${times} do ${each} end return 1` };
      }),
);
