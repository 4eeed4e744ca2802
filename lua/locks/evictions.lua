-- Remembers when a client first saw each node's present eviction stamp (spec: dateEvictions). A cluster needs that in one place,
-- because every unused hash slot lacks a record, and would otherwise wait for a grace period however old the last eviction is.
-- Each entry stays true, so losing or overwriting one only costs a wait.
-- KEYS[1], ARGV[1..2]   as in part/head.lua, but KEYS[1] is a hash of its own, with a field for each node
-- ARGV[3..4]  node, sighting
--   A sighting is `stamp@ms`, by that node's clock (part/eviction-stamp.lua)
-- Returns     `dated evictions=`, with the first sighting of that stamp
--- @include "part/head"

local tagged = read_head()
local node, sighting = ARGV[3], ARGV[4]
local stored = redis.call('HGET', KEYS[1], node) or ''
if string.match(stored, '^.*@') ~= string.match(sighting, '^.*@') then
  stored = sighting
  redis.call('HSET', KEYS[1], node, stored)
end
return tagged('dated evictions=' .. stored)
