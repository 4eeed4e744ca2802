-- A value identifies one attempt to get a lock. It has no spaces, and looks like `5f0c…-7@web-7:4211`, with a label after the `@`.
-- How a lock is stored: an exclusive one as the string `value|token`, and a shared one as a sorted set of values, scored
-- by their deadlines. The token 0 marks a reservation, which keeps others out until a waiter has asked for the lock.
--- @include "clock"

-- The member of a shared lock that stands for a waiting writer (want.lua). It holds nothing.
local WAITING_WRITER = '!' -- tidelock: ignore unused-local

-- Returns the token if `holder` is an exclusive lock of this value.
local function token_of(holder, value) -- tidelock: ignore unused-local
  if holder and string.sub(holder, 1, #value + 1) == value .. '|' then
    return tonumber(string.sub(holder, #value + 2))
  end
end

-- Returns the field that names a holder in a `held` answer. A string without a label may be the user's own data.
local function holder_field(stored) -- tidelock: ignore unused-local
  local value = string.match(stored or '', '^(%S+@%S*)|%d+$')
  return value and ' holder=' .. value or ''
end

-- Under a plain name, a sorted set is the user's own data.
local function is_shared(lock) -- tidelock: ignore unused-local
  return not is_plain and redis.call('TYPE', lock).ok == 'zset'
end
