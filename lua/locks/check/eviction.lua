-- Decides whether the record keeps a backup copy of each lock (part/backup.lua).
--- @include "../part/backup-field"
--- @include "record"
--- @include "server"

-- Returns an empty string if the server doesn't say.
local function eviction_policy(server)
  return fact(server, 'memory', 'maxmemory_policy') or ''
end

-- A server that doesn't say may evict. So may one without a memory limit, because setting a limit evicts at once.
local function may_evict(server)
  return eviction_policy(server) ~= 'noeviction'
end

-- Whether the server can have evicted the record itself. CONFIG RESETSTAT clears the count of evictions, but is then counted
-- itself. Redis 6 doesn't count subcommands separately.
local function may_have_evicted_record(server)
  if not string.find(eviction_policy(server) or '', '^allkeys') then
    return false
  elseif fact(server, 'stats', 'evicted_keys') ~= '0' then
    return true
  end
  local calls = info('commandstats')
  return info_field(calls, 'cmdstat_config|resetstat') or info_field(calls, 'cmdstat_config')
end

local function can_scan()
  return not redis.pcall('HSCAN', KEYS[1], 0, 'COUNT', 1).err
end

-- Releases no longer remove these backups, so they would bring released locks back if the server began to evict again.
local function delete_backups()
  local cursor = '0'
  repeat
    local page, fields = redis.call('HSCAN', KEYS[1], cursor, 'MATCH', backup_field('*'), 'COUNT', 1000), {}
    for i = 1, #page[2], 2 do
      fields[#fields + 1] = page[2][i]
    end
    delete_fields(fields)
    cursor = page[1]
  until cursor == '0'
  redis.call('HDEL', KEYS[1], 'sweep')
end

-- Sets `evicts` (spec: noteEviction). A check of all slots carries no INFO reply, so it leaves an existing value alone.
local function note_eviction(server, record, client)
  if client.is_sweep and record.evicts ~= '' then
    return
  elseif record.evicts == '1' and not may_evict(server) and can_scan() then
    delete_backups()
  end
  set(record, 'evicts', may_evict(server) and '1' or '0')
end
