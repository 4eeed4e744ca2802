-- Extends or releases a lock without naming any other key (spec: touch). While a hash slot migrates, Redis only runs a
-- script whose keys all exist on one node, which rules out the other scripts. This one never reclaims a lock, leaves no
-- tombstone and notifies nobody. The client follows it with touch-backup.lua.
-- KEYS[1], ARGV[1..2]   as in part/head.lua, but KEYS[1] only routes the call, and can be the lock itself
-- KEYS[2..]   for each resource: lock
-- ARGV[3..5]  value, ttl_ms, action
--   `action` is `extend`, or `release`, which ignores the TTL
-- Returns     `extended`, `lost` if the value doesn't hold all resources, `released count`, or `broken message`
--- @include "part/head"
--- @include "part/holds"
--- @include "part/lengthen"

local tagged, is_plain = read_head()
local value, ttl_ms, is_release, own = ARGV[3], ARGV[4], ARGV[5] == 'release', {}
for i = 2, #KEYS do
  local is_held, broken = holds(KEYS[i], value, is_plain)
  if broken then
    return tagged(broken)
  end
  own[#own + 1] = is_held and KEYS[i] or nil
end
if not is_release and #own < #KEYS - 1 then
  return tagged('lost')
end
for _, lock in ipairs(own) do
  if not is_release then
    lengthen(lock, value, ttl_ms, read_locks.exists(lock, is_plain))
  elseif read_locks.exists(lock, is_plain) then
    redis.call('ZREM', lock, value)
  else
    redis.call('DEL', lock)
  end
end
return tagged(is_release and 'released ' .. #own or 'extended')
