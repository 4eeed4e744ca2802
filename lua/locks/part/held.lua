-- Operations on a lock that a value already holds (spec: holds, lengthen).
--- @include "holder"

-- Returns whether the value holds the lock, followed by a `broken` answer if the key isn't a lock. The redlock package stores
-- a value without a token.
local function holds(lock, value) -- tidelock: ignore unused-local
  local holder = redis.pcall('GET', lock)
  if type(holder) ~= 'table' then
    return holder == value or token_of(holder, value) ~= nil
  elseif not is_shared(lock) then
    return false, 'broken ' .. holder.err
  end
  return (tonumber(redis.call('ZSCORE', lock, value)) or 0) > now_ms()
end

-- Makes a lock last for at least `ttl_ms`. It never shortens a TTL, because requests can overtake each other.
local function lengthen(lock, value, ttl_ms, is_reader) -- tidelock: ignore unused-local
  local ends_ms = is_reader and now_ms() + ttl_ms
  if ends_ms and ends_ms > (tonumber(redis.call('ZSCORE', lock, value)) or 0) then
    redis.call('ZADD', lock, string.format('%.0f', ends_ms), value)
  end
  if redis.call('PTTL', lock) < tonumber(ttl_ms) then
    redis.call('PEXPIRE', lock, ttl_ms)
  end
end
