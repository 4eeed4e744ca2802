-- The traits of a server that the client may warn about (instance/checklist.ts). No lock depends on them.

-- Some services refuse INFO in scripts for every user, so only the errors of an ACL count, in each version's words.
local function is_info_forbidden(server)
  local reply = not server.own_id and server.client_info == '' and redis.pcall('INFO', 'server')
  local message = type(reply) == 'table' and reply.err or ''
  return string.find(message, 'NOPERM') or string.find(message, 'no permissions') or string.find(message, "can't run this")
end

-- Returns the traits, separated by commas, or nil if there is none.
local function traits_of(server)
  local traits = {}
  local function note(name, applies)
    if applies then
      table.insert(traits, name)
    end
  end
  -- Unlike `fact`, this also reads an INFO that has no run ID.
  local function field(section, name)
    return info_field(info(section), name) or info_field(server.client_info, name)
  end
  local is_forbidden = is_info_forbidden(server)
  local replicas = tonumber(field('replication', 'connected_slaves')) or 0
  note('no-info', is_forbidden)
  -- Upstash always persists its data, but reports no AOF.
  note('no-aof', not is_forbidden and field('persistence', 'aof_enabled') ~= '1' and not field('server', 'upstash_version'))
  note('replica', replicas > 0)
  -- Redis only counts its good replicas while `min-replicas-to-write` is in effect.
  note('no-min-replicas', replicas >= 2 and not field('replication', 'min_slaves_good_slaves'))
  note('engine', field('server', 'redis_build_id') == 'tidelock')
  return traits[1] and table.concat(traits, ',')
end
