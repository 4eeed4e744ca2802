-- Fencing counters (spec: counterOf, advanceCounter).

-- Returns the value that a counter stands for: a missing one counts as `high`, and none as less than `floor`.
local function counter_value(stored)
  return math.max(tonumber(stored) or high, floor)
end

-- Keeps `high` at or above every token. For a counter that is in use, every 64th token reserves the next 63, so that few
-- grants have to write the record. New counters start from `high`, so a reservation can skip tokens. Reserving more often
-- would let tokens outrun the token clock.
local function raise_high(token, is_in_use)
  if token > high then
    high = is_in_use and token % 64 == 0 and token + 63 or token
  end
end

-- Raises a counter to a token that has already been chosen. The token is a string. The caller raises `high` afterwards.
local function raise_counter(counter, token) -- tidelock: ignore unused-local
  if tonumber(token) > counter_value(redis.call('MGET', counter)[1]) then
    redis.call('SET', counter, token, 'PX', idle_ms)
  end
end

local function save_high()
  if high ~= high_before then
    redis.call('HSET', record, 'high', string.format('%.0f', high))
  end
end
