-- A shared lock is stored as a sorted set of values, scored by their deadlines. The member `WAITING_WRITER` stands for a
-- waiting writer (want.lua), and holds nothing.
local read_locks = { WAITING_WRITER = '!' }

-- Under a plain name, a sorted set is the user's own data.
function read_locks.exists(lock, is_plain)
  return not is_plain and redis.call('TYPE', lock).ok == 'zset'
end
