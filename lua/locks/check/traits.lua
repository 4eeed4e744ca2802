-- The traits of a server that the client may warn about (instance/checklist.ts). No lock depends on them.

-- Some services refuse INFO in scripts for every user, so only the errors of an ACL count, in each version's words.
local function is_info_forbidden(server)
  local reply = not server.own_id and server.client_info == '' and redis.pcall('INFO', 'server')
  local message = type(reply) == 'table' and reply.err or ''
  return string.find(message, 'NOPERM') or string.find(message, 'no permissions') or string.find(message, "can't run this")
end

-- Returns the traits, separated by commas, or nil if there is none. A field that INFO lacks gives no trait.
local function traits_of(server)
  local traits = {}
  local function note(name, applies)
    if applies then
      table.insert(traits, name)
    end
  end
  local replicas = tonumber(fact(server, 'replication', 'connected_slaves'))
  note('no-info', is_info_forbidden(server))
  note('no-aof', fact(server, 'persistence', 'aof_enabled') == '0')
  note('no-replica', replicas == 0)
  -- Redis only counts its good replicas while `min-replicas-to-write` is in effect.
  note('no-min-replicas', (replicas or 0) >= 2 and not fact(server, 'replication', 'min_slaves_good_slaves'))
  note('engine', fact(server, 'server', 'redis_build_id') == 'tidelock')
  return traits[1] and table.concat(traits, ',')
end
