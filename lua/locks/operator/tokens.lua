-- Keeps fencing tokens increasing, in case no client checks the record while its grace period is running.
--- @include "../part/token-clock"

local function whole(number)
  return string.format('%.0f', number)
end

local function advance_tokens()
  local token = whole(math.max(tonumber(redis.call('HGET', KEYS[1], 'high')) or 0, token_at(now_ms())))
  redis.call('HSET', KEYS[1], 'high', token, 'floor', token)
end
