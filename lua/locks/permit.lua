-- Requests permits of semaphores (spec: permit). A request names a few permits, and gets the first that is free once older
-- waiters have been served. If there is none, it joins the queue that all permits share.
-- KEYS[1..2], ARGV[1..5]   as in part/record.lua
-- KEYS[3..]   for each request: the queue; three keys for the first permit, as in acquire.lua; and the lock and the counter
--             of each alternative
-- ARGV[6]     as ARGV[7] of release.lua
-- ARGV[7..]   eight for each request: number of alternatives; value; TTL in ms, or 0 to leave the queue; smallest token;
--             ticket; client, which begins with its number of permits; the value from which this request takes the first
--             permit over, or `-`; and what to queue for: `grant`, `reservation` or `nothing`
-- Returns     a line for each request. After leaving the queue, it is `released` and the number of entries removed.
--             Otherwise it is the answer of acquire.lua for the first permit, and `held` may be followed by:
--   offer n token   the nth alternative is granted instead. The token is 0 if the request has been repeated
--   first           nobody else is waiting, so a permit that the request doesn't name may be free
--   unheard         the client isn't subscribed here. Its entry has the mark `?` instead of `+`, which gives it time to subscribe
local publish = ARGV[6]
--- @include "part/record"
if not is_checked then
  return 'unchecked'
end
--- @include "part/refusal"
--- @include "part/grant"
--- @include "part/waiters"
--- @include "part/tell"
--- @include "part/hand-over"

-- No version of release.lua grants a TTL this long.
local RESERVE_ONLY_TTL_MS = '60000'
local refused = refusal()

-- Passes a free permit to an older waiter. Returns true if it is free and there is none.
local function is_left_over(lock, queue, ticket)
  if redis.call('EXISTS', lock) == 1 then
    return false
  end
  hand_over(lock, queue, 0, nil, ticket)
  return redis.call('EXISTS', lock) == 0
end

local function grant_alternative(lock, counter, value, ttl_ms, least)
  local shown = string.format('%.0f', math.max(least, counter_value(redis.call('MGET', counter)[1]) + 1))
  redis.call('SET', lock, value .. '|' .. shown, 'PX', ttl_ms)
  raise_counter(counter, shown)
  raise_high(tonumber(shown))
  return shown
end

local function permit(key, count, value, ttl_ms, least, ticket, client, replaced, waits_for)
  local queue, locks = KEYS[key], {}
  local left = leave(queue, ticket, client)
  if ttl_ms == '0' then
    return 'released ' .. left
  elseif refused then
    return refused
  end
  for n = 1, count do
    locks[n] = KEYS[key + 2 + 2 * n]
  end
  local holders = count > 0 and redis.call('MGET', unpack(locks)) or {}
  for n = 1, count do
    if token_of(holders[n], value) then
      return 'held 0 0 offer ' .. n .. ' 0'
    end
  end
  is_left_over(KEYS[key + 1], queue, ticket)
  local answer = grant(key + 1, key + 3, value, ttl_ms, tonumber(least), replaced ~= '-' and replaced)
  if not string.find(answer, '^held') then
    return answer
  end
  for n = 1, count do
    if not holders[n] and is_left_over(locks[n], queue, ticket) then
      return answer .. ' offer ' .. n .. ' ' .. grant_alternative(locks[n], KEYS[key + 3 + 2 * n], value, ttl_ms, tonumber(least))
    end
  end
  if waits_for == 'nothing' then
    return answer
  end
  local is_first, is_deaf = redis.call('EXISTS', queue) == 0, is_unheard(queue .. ':to:' .. client)
  enqueue(queue, ticket, (is_deaf and '?' or '+') .. client, waits_for == 'grant' and ttl_ms or RESERVE_ONLY_TTL_MS, value)
  return answer .. (is_first and ' first' or '') .. (is_deaf and ' unheard' or '')
end

local answers, key = {}, 3
for arg = 7, #ARGV, 8 do
  answers[#answers + 1] = permit(key, tonumber(ARGV[arg]), unpack(ARGV, arg + 1, arg + 7))
  key = key + 4 + 2 * ARGV[arg]
end
save_high()
return table.concat(answers, '\n')
