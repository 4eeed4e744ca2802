-- Gives transferred locks to their new holders, with new tokens (spec: adopt). The sender's value is replaced, so only one
-- client can adopt a lock. The sender gets a tombstone that expires when its ticket would have, and that holds the new
-- `value|token`. It blocks the sender's delayed requests, and lets an undo restore the ticket with its TTL.
-- KEYS[1..2], ARGV[1..5]   as in part/record.lua
-- KEYS[3..]   for each request: three keys for each resource, as in acquire.lua; then the sender's tombstone for each
-- ARGV[6..]   six for each request: number of resources; new value; TTL in ms, or 0 to undo an adoption that got no
--             quorum; the sender's value; the sender's token; and the TTL of an undo's tombstone in ms, or 0 for none
-- Returns     a line for each request: as acquire.lua, or `lost` if the sender doesn't hold all resources
--- @include "part/record"
if not is_checked then
  return tagged('unchecked')
end
--- @include "part/refusal"
--- @include "part/grant"

-- The adopter's key may have expired before its undo arrives. The ticket is then still valid if nobody has had the lock
-- since, which the counter shows.
local function undo(key, spent, value, sender, tombstone_ms)
  local found = redis.call('MGET', KEYS[key], KEYS[key + 1], spent)
  local token, left_ms = token_of(found[3], value), redis.call('PTTL', spent)
  local is_adopted = token_of(found[1], value)
  local is_unused = token and token == tonumber(found[2]) and redis.call('EXISTS', KEYS[key]) == 0
  if token and left_ms > 0 and (is_adopted or is_unused) then
    redis.call('SET', KEYS[key], sender, 'PX', left_ms)
    redis.call('DEL', spent)
  elseif is_adopted then
    redis.call('DEL', KEYS[key])
  end
  -- The tombstone refuses a copy of the request that is still on its way.
  if tombstone_ms ~= '0' then
    redis.call('SET', KEYS[key + 2], '', 'PX', tombstone_ms)
  end
end

local function adopt(first, count, value, ttl_ms, old_value, old_token, tombstone_ms)
  local last = first + 3 * count - 1
  if ttl_ms == '0' then
    for i = 1, count do
      undo(first + 3 * (i - 1), KEYS[last + i], value, old_value .. '|' .. old_token, tombstone_ms)
    end
    return 'released 0'
  end
  local refused, ticket_ms = refusal(), {}
  if refused then
    return refused
  end
  for i = 1, count do
    local lock = KEYS[first + 3 * (i - 1)]
    local holder = redis.call('MGET', lock)[1]
    if token_of(holder, old_value) then
      ticket_ms[i] = math.max(1, redis.call('PTTL', lock))
    elseif not token_of(holder, value) then
      return 'lost'
    end
  end
  local answer = grant(first, last, value, ttl_ms, old_token + 1, old_value)
  for i, ms in pairs(tonumber(answer) and ticket_ms or {}) do
    redis.call('SET', KEYS[last + i], value .. '|' .. answer, 'PX', ms)
  end
  return answer
end

local answers, key = {}, 3
for arg = 6, #ARGV, 6 do
  answers[#answers + 1] = adopt(key, tonumber(ARGV[arg]), unpack(ARGV, arg + 1, arg + 5))
  key = key + 4 * ARGV[arg]
end
save_high()
return tagged(table.concat(answers, '\n'))
