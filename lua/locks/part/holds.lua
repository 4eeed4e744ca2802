--- @include "clock"
--- @include "holder"
--- @include "read-locks"

-- Returns whether the value holds the lock, followed by a `broken` answer if the key isn't a lock (spec: holds). The
-- redlock package stores a value without a token.
local function holds(lock, value, is_plain)
  local holder = redis.pcall('GET', lock)
  if type(holder) ~= 'table' then
    return holder == value or token_of(holder, value) ~= nil
  elseif not read_locks.exists(lock, is_plain) then
    return false, 'broken ' .. holder.err
  end
  return (tonumber(redis.call('ZSCORE', lock, value)) or 0) > now_ms()
end
