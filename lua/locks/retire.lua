-- Stops a replaced master from granting locks (spec: retire). Sentinel leaves it writable for longer than the default TTL,
-- so the lock of a holder that has moved to the new master would expire here, and go to a client that has stayed.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- ARGV[3..4]   pause_ms, new_master_since
--   A replaced master may accept writes for `pause_ms` longer. With 0, nothing is paused. If this server has the same `since` as
--   the new master, it is that server, under another address
-- Returns   `retired`, or `unchanged`
--- @include "part/head"
--- @include "part/clock"

local tagged = read_head()
local pause_ms, new_master_since = tonumber(ARGV[3]), ARGV[4]
local high, since, stored_until, why = unpack(redis.call('HMGET', KEYS[1], 'high', 'since', 'until', 'why'))
local until_ms = now_ms() + pause_ms
if pause_ms == 0 or not high or since == new_master_since or (tonumber(stored_until) or 0) >= until_ms then
  return tagged('unchanged')
end
redis.call('HSET', KEYS[1], 'until', string.format('%.0f', until_ms))
-- With the cause of an earlier precaution, clients would advise ending this pause as if the server were new.
if why == 'emptied' or why == 'evicted' then
  redis.call('HSET', KEYS[1], 'why', 'unsure')
end
return tagged('retired')
