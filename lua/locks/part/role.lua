-- With `replica-read-only no`, a replica would grant locks that its master knows nothing of. KeyDB's active replicas report a
-- role of their own, and aren't refused.
local function refuse_replica(role)
  if role == 'slave' or role == 'replica' then
    error('READONLY locks need the master, and this server is a replica', 0)
  end
end
