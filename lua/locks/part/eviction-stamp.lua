-- The eviction stamp is a string that only stays the same while one master process evicts nothing (spec: evictionStampOf).
--- @include "info"

-- CONFIG RESETSTAT clears the count of evictions, but is then counted itself. Redis 6 doesn't count subcommands separately.
local function may_have_reset_stats()
  local calls = info('commandstats')
  return info_field(calls, 'cmdstat_config|resetstat') or info_field(calls, 'cmdstat_config')
end

-- Returns nil if the server can't give one. After one CONFIG RESETSTAT it never can, because a second would leave no trace.
-- `read(section, name)` returns a field of INFO.
local function eviction_stamp(id, read)
  local policy, count = read('memory', 'maxmemory_policy'), read('stats', 'evicted_keys')
  if (id or '') ~= '' and policy and count and not may_have_reset_stats() then
    -- A replica doesn't count its master's evictions, but every promotion sets a new second replication ID.
    local second_id = string.match(read('replication', 'master_replid2') or '', '^0*(.*)')
    return table.concat({ string.sub(id, 1, 12), string.sub(second_id, 1, 12), policy, count }, '/')
  end
end
