--- @include "clock"

-- Makes a lock last for at least `ttl_ms`. It never shortens a TTL, because requests can overtake each other (spec: lengthen).
-- Returns the key's new TTL.
local function lengthen(lock, value, ttl_ms, is_reader)
  local ends_ms = is_reader and now_ms() + ttl_ms
  if ends_ms and ends_ms > (tonumber(redis.call('ZSCORE', lock, value)) or 0) then
    redis.call('ZADD', lock, string.format('%.0f', ends_ms), value)
  end
  local left_ms = redis.call('PTTL', lock)
  if left_ms < tonumber(ttl_ms) then
    redis.call('PEXPIRE', lock, ttl_ms)
  end
  return math.max(left_ms, tonumber(ttl_ms))
end
