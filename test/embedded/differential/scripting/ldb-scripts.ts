/** The Lua scripts that ldb.test.ts debugs. */

export const PROGRAM = `local a = 1
local b = 2

local t = {1,2,3}
local function f(x)
  local y = x + 1
  return y
end
for i = 1, 2 do
  a = a + f(i)
end
redis.call('set', 'k', a)
return a`;

export const CALLS = `local function g(x)
  return x
end
local function f(x)
  return g(x)
end
local t = {}
function t.m(a) local b = a
 return b end
t.m(f(1))
local s = {3,1,2} table.sort(s, function(a,b)
 return a < b end)
for k, v in pairs({a=1}) do
 k = v end
return 1`;

export const CLOSURES = `local n = 0
local function inc()
  n = n + 1
  return n
end
inc()
local function v(...)
  local a = ...
  return arg
end
local w = v(1,2)
local function q(...)
 return arg end
w = q(5)
do local n = 7
 local z = n end
return n`;

export const LINES = `local n = 0
while n < 3 do n = n + 1 end
repeat n = n - 1
until n == 0
for i=1,3 do end
if n == 0 then
 n = 5
else
 n = 6
end
local t = {
 a = 1,
 b = 2,
}
local z = n
  + 1
  + 2
return redis.call(
 'echo',
 'x')`;

export const VALUES = `local a = string.rep('x', 400)
local b = 1
local t={} t[1]=t
local u = {1,2,nil,4}
local v = {x={y={z={}}}, [1]=1, [2]='q"\\n\\200'}
local w = 1/0 w = -1/0 w = 1e15 w=0.1 w=123456789
local x = cjson.null
local co = coroutine.create(function() end)
return a`;

export const STOCK = `local stock = tonumber(redis.call('GET', KEYS[1]) or 0)
if stock < tonumber(ARGV[1]) then
  return redis.error_reply('OUT of stock')
end
return redis.call('DECRBY', KEYS[1], ARGV[1])
`;
