--- @include "clock"
--- @include "holder"
--- @include "read-locks"

-- Returns whether the value holds the lock, followed by a `broken` answer if the key isn't a lock (spec: holds). The
-- redlock package stores a value without a token.
local function holds(lock, value, is_plain)
  local holder, is_shared, broken = read_locks.read(lock, is_plain)
  if not is_shared then
    return holder == value or token_of(holder, value) ~= nil, broken
  end
  return (tonumber(redis.call('ZSCORE', lock, value)) or 0) > now_ms()
end
