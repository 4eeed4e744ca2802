-- Gives this server a random identity, and exchanges lists of identities between quorums (spec: identify).
-- Only the warnings of voting/overlap-check.ts depend on it.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- ARGV[3..4]  request_name, own_list
--   The name is unique, and the first one becomes the server's identity. The caller's list is any string without spaces, or
--   `none` to keep the stored one
-- Returns     `identified identity= now_ms= previous_request= list=`, with the list as it was before this request (`-` if none);
--             or `paused` during an announced move to this server, when the lists may safely differ
--- @include "part/head"
--- @include "part/clock"

local tagged = read_head()
local request_name, own_list, now = ARGV[3], ARGV[4], now_ms()
local identity, previous_request, list, since = unpack(redis.call('HMGET', KEYS[1], 'identity', 'asker', 'quorum', 'since'))
if (tonumber(since) or 0) > now then
  return tagged('paused')
end
identity, list = identity or request_name, list or '-'
redis.call('HSET', KEYS[1], 'identity', identity, 'asker', request_name, 'quorum', own_list == 'none' and list or own_list)
return tagged(string.format('identified identity=%s now_ms=%.0f previous_request=%s list=%s', identity, now, previous_request or '-', list))
