-- How a lock is stored: an exclusive one as the string `value|token`, and a shared one as a sorted set of values, scored
-- by their deadlines.
--- @include "clock"

-- Returns the token if `holder` is an exclusive lock of this value.
local function token_of(holder, value)
  if holder and string.sub(holder, 1, #value + 1) == value .. '|' then
    return tonumber(string.sub(holder, #value + 2))
  end
end

-- Under a plain name, a sorted set is the user's own data.
local function is_shared(lock) -- tidelock: ignore unused-local
  return not is_plain and redis.call('TYPE', lock).ok == 'zset'
end
