--- @include "clock"

-- Makes a lock last for at least `ttl_ms`. It never shortens a TTL, because requests can overtake each other (spec: lengthen).
local function lengthen(lock, value, ttl_ms, is_reader)
  local ends_ms = is_reader and now_ms() + ttl_ms
  if ends_ms and ends_ms > (tonumber(redis.call('ZSCORE', lock, value)) or 0) then
    redis.call('ZADD', lock, string.format('%.0f', ends_ms), value)
  end
  if redis.call('PTTL', lock) < tonumber(ttl_ms) then
    redis.call('PEXPIRE', lock, ttl_ms)
  end
end
