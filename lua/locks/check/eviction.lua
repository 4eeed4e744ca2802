-- What a server shows of its evictions.
--- @include "../part/eviction-stamp"
--- @include "record"
--- @include "server"

-- Returns an empty string if the server doesn't say.
local function eviction_policy(server)
  return fact(server, 'memory', 'maxmemory_policy') or ''
end

local function stamp_of(server)
  return eviction_stamp(server.id, function(section, name)
    return fact(server, section, name)
  end)
end

-- Returns the last moment at which the server can have evicted the record itself, or nil if it can't have. Redis doesn't date
-- its evictions, but none is later than the moment at which a client first saw the present stamp (evictions.lua).
local function last_eviction_ms(server, client)
  local has_evicted = string.find(eviction_policy(server), '^allkeys')
    and (fact(server, 'stats', 'evicted_keys') ~= '0' or may_have_reset_stats())
  local stamp, seen_ms = string.match(client.evictions, '^(%S+)@(%d+)$')
  return has_evicted and (stamp and stamp == stamp_of(server) and tonumber(seen_ms) or server.now)
end

-- Lets part/backup.lua tell a lock that somebody has deleted from an evicted one, as long as the stamp stays the same (spec:
-- noteUnevicted). Locks that already have a backup may have been evicted before.
local function note_unevicted(server, record, client)
  local stamp = not client.is_sweep and server.own_id and eviction_policy(server) == 'noeviction' and stamp_of(server)
  local high = record.high_token or record.is_missing and 0
  if stamp and high and stamp ~= string.match(record.unevicted, '^%S*') then
    set(record, 'unevicted', stamp .. ' ' .. whole(high))
  end
end
