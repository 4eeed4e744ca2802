-- The witness key shows that the data is still in the process that checked it, for the price of one OBJECT ENCODING. It
-- holds the number 1, overwritten in place by a command that reaches neither replicas nor the AOF. So its encoding is `raw`
-- in this process, and `int` after a restart, on a replica, and after a slot migration.
--
-- With `synced_id`, the copy in the AOF holds that run ID instead. A process that finds its predecessor's ID there has
-- loaded an AOF in which every write was synced. An AOF rewrite loses the ID, so clients write it again from time to time.

-- Returns false on a server where this doesn't work.
local function write_witness(witness, synced_id)
  if not pcall(redis.set_repl, redis.REPL_ALL) then
    return false
  end
  redis.call('SET', witness, 1)
  if synced_id then
    redis.set_repl(redis.REPL_AOF)
    redis.call('SET', witness, synced_id)
  end
  redis.set_repl(redis.REPL_NONE)
  redis.call('SET', witness, 1)
  local is_compact = redis.call('OBJECT', 'ENCODING', witness) ~= 'raw'
  redis.pcall('SETRANGE', witness, 0, 1) -- tidelock: ignore lost-error
  redis.set_repl(redis.REPL_ALL)
  if is_compact and redis.call('OBJECT', 'ENCODING', witness) == 'raw' then
    return true
  end
  redis.call('DEL', witness)
  return false
end
