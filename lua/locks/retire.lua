-- Stops a replaced master from granting locks (spec: retire). Sentinel leaves it writable for longer than the default TTL,
-- so the lock of a holder that has moved to the new master would expire here, and go to a client that has stayed.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- ARGV[3]   how much longer a replaced master may accept writes, ms. With 0, nothing is paused
-- ARGV[4]   `since` on the new master. The same date shows that this is that server, under another address
-- Returns   `retired`, or `unchanged`
--- @include "part/head"
--- @include "part/clock"

local kept = redis.call('HMGET', KEYS[1], 'high', 'since', 'until')
local until_ms = now_ms() + ARGV[3]
if ARGV[3] == '0' or not kept[1] or kept[2] == ARGV[4] or (tonumber(kept[3]) or 0) >= until_ms then
  return tagged('unchanged')
end
redis.call('HSET', KEYS[1], 'until', string.format('%.0f', until_ms))
return tagged('retired')
