-- How a lock is stored: an exclusive one as the string `value|token`, and a shared one as a sorted set of values, scored
-- by their deadlines.
--- @include "clock"

-- Returns the token if `holder` is an exclusive lock of this value.
local function token_of(holder, value) -- tidelock: ignore unused-local
  if holder and string.sub(holder, 1, #value + 1) == value .. '|' then
    return tonumber(string.sub(holder, #value + 2))
  end
end

-- Returns the word that names a holder in a `held` answer. A string without a label may be the user's own data.
local function named(stored) -- tidelock: ignore unused-local
  local value = string.match(stored or '', '^(%S+@%S*)|%d+$')
  return value and ' =' .. value or ''
end

-- Under a plain name, a sorted set is the user's own data.
local function is_shared(lock) -- tidelock: ignore unused-local
  return not is_plain and redis.call('TYPE', lock).ok == 'zset'
end
