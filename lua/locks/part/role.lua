-- With `replica-read-only no`, a replica would grant locks that its master knows nothing of. KeyDB's active replicas report a
-- role of their own, and aren't refused.
local function refuse_replica(role)
  if role == 'slave' or role == 'replica' then
    -- A write that changes nothing gets a read-only replica's own error, which starts with READONLY, as clients expect.
    redis.call('HDEL', KEYS[1], '')
    error('READONLY locks need the master, and this server is a replica', 0)
  end
end
