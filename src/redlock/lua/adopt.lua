-- Internal. Gives transferred locks to their new holders, with a new token. The old value is gone afterwards, so only one
-- client can adopt a lock.
-- KEYS[1..2], ARGV[1..3]   as in part/record.lua
-- KEYS[3..]   three for each resource, as in acquire-v2.lua
-- ARGV[4..]   six for each request: number of resources, new value, TTL in ms (0: undo an adoption that got no quorum), old
--             value, old token, and how long an undo keeps its tombstone in ms (0 writes none)
-- Returns     a line for each request: as acquire-v2.lua, or `lost` if the old value doesn't hold all resources
--- @include "part/record"
if not is_checked then
  return 'unchecked'
end
--- @include "part/refusal"
--- @include "part/grant"

local function undo(first, last, value, sender, tombstone_ms)
  for i = first, last, 3 do
    if token_of(redis.call('MGET', KEYS[i])[1], value) then
      redis.call('SET', KEYS[i], sender, 'KEEPTTL')
    end
    -- The tombstone refuses a copy of the request that is still on its way.
    if tombstone_ms ~= '0' then
      redis.call('SET', KEYS[i + 2], '', 'PX', tombstone_ms)
    end
  end
  return 'released 0'
end

local function adopt(first, last, value, ttl_ms, old_value, old_token, tombstone_ms)
  if ttl_ms == '0' then
    return undo(first, last, value, old_value .. '|' .. old_token, tombstone_ms)
  end
  local refused = refusal()
  if refused then
    return refused
  end
  for i = first, last, 3 do
    local holder = redis.call('MGET', KEYS[i])[1]
    if not token_of(holder, old_value) and not token_of(holder, value) then
      return 'lost'
    end
  end
  return grant(first, last, value, ttl_ms, old_token + 1, old_value)
end

local answers, key = {}, 3
for arg = 4, #ARGV, 6 do
  local last = key + 3 * ARGV[arg] - 1
  answers[#answers + 1] = adopt(key, last, unpack(ARGV, arg + 1, arg + 5))
  key = last + 1
end
save_high()
return table.concat(answers, '\n')
