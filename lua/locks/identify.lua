-- Gives this server a random identity, and exchanges lists of identities between quorums (spec: identify).
-- Only the warnings of voting/overlap-check.ts depend on it.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- ARGV[3]     a unique name for this request. The first one becomes the server's identity
-- ARGV[4]     the caller's list to store, or `-`
-- Returns     `identity`, followed by the identity, the time in ms, the name of the previous request, and the previous list;
--             or `paused` during an announced move to this server, when the lists may safely differ
--- @include "part/head"
--- @include "part/clock"

local kept, now = redis.call('HMGET', KEYS[1], 'identity', 'asker', 'quorum', 'since'), now_ms()
if (tonumber(kept[4]) or 0) > now then
  return tagged('paused')
end
local identity, list = kept[1] or ARGV[3], kept[3] or '-'
redis.call('HSET', KEYS[1], 'identity', identity, 'asker', ARGV[3], 'quorum', ARGV[4] == '-' and list or ARGV[4])
return tagged(string.format('identity %s %.0f %s %s', identity, now, kept[2] or '-', list))
