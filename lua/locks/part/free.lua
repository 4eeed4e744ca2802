-- The usual release (part/usual.lua), of a lock without a queue. Returns how many subscribers it has told, or nil if the value
-- doesn't hold the lock.
local function free(lock, value)
  local holder = redis.call('MGET', lock)[1]
  if holder and string.find(holder, value .. '|', 1, true) == 1 then
    redis.call('DEL', lock)
    redis.call('HDEL', KEYS[1], 'held:' .. lock)
    local heard = redis.pcall('PUBLISH', lock, value)
    return type(heard) == 'number' and heard or 0
  end
end
