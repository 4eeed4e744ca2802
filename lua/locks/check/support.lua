-- Refuses a server on which locks can't be safe, with an error that names the cause (spec: unsupported). The client doesn't
-- retry a call that fails with UNSUPPORTED.
--- @include "traits"

-- An ACL that denies TIME is left to the first call of that command, whose error the client explains.
local function find_missing_clock()
  local time = redis.pcall('TIME')
  if time.err and not is_forbidden(time) then
    return 'UNSUPPORTED locks need the command TIME in scripts, which this server refuses'
  end
end

local function find_missing_permission(server, client)
  local takes_locks = client.setup ~= '' and not client.is_sweep
  local detects_restarts = not client.trusts_disk and not client.skips_grace
  local can_witness = server.has_witness or server.needs_witness
  if takes_locks and detects_restarts and not can_witness and is_info_forbidden(server) then
    return 'UNSUPPORTED locks need the permission +info, to notice that this server has restarted'
  elseif takes_locks and redis.pcall('HSCAN', KEYS[1], 0, 'COUNT', 1).err then
    return 'UNSUPPORTED locks need the permission +hscan, to remove the backups of expired locks'
  end
end
