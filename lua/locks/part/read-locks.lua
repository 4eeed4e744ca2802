-- A shared lock is stored as a sorted set of values, scored by their deadlines. The member `WAITING_WRITER` stands for a
-- waiting writer (want.lua), and holds nothing.
local read_locks = { WAITING_WRITER = '!' }

-- Under a plain name, a sorted set is the user's own data.
function read_locks.exists(lock, is_plain)
  return not is_plain and redis.call('TYPE', lock).ok == 'zset'
end

-- Returns the content of an exclusive lock, or else false and whether it is a shared lock. A third result is the `broken` answer
-- for any other key. GET isn't tried first, because Redis counts its error among those that operators alert on.
function read_locks.read(lock, is_plain)
  local holder = redis.call('MGET', lock)[1]
  local kind = holder and 'string' or redis.call('TYPE', lock).ok
  local is_shared = kind == 'zset' and not is_plain
  if kind == 'string' or kind == 'none' or is_shared then
    return holder, is_shared
  end
  return false, false, 'broken ' .. redis.pcall('GET', lock).err
end
