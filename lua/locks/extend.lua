-- Extends locks, or confirms that they are still held. During a grace period, a holder also reclaims the locks that the
-- server has lost (spec: extend).
-- KEYS[1..2], ARGV[1..5]   as in part/record.lua
-- KEYS[3..]   four for each resource: the lock, its counter, the value's tombstone, and its confirmed token
-- ARGV[6..]   seven for each request: number of resources; value; TTL, ms; token; `exclusive` or `shared`; `extend`, or
--             `assert` to write only during a grace period; and `-`, or the `until_ms` of a `contested` answer to insist
-- Returns     a line for each request. `until_ms` is the end of the grace period. It is left out once the server has
--             recovered, which comes after that end. Until then, reclaims and `assert` still write:
--   extended until_ms
--   lost until_ms            the value no longer holds all resources
--   contested until_ms why   the server has granted a larger token, which may have been to an attempt that failed
--   broken message
--- @include "part/record"
--- @include "part/counter"
--- @include "part/held"

local grace = until_ms and string.format(' %.0f', until_ms) or ''
local grace_left_ms = until_ms and until_ms - now_ms() or 0

-- Returns `lost` if there is certainly a later holder, `contested` if there may be one, and otherwise nil (spec: rivalOf).
-- Proof of a later holder is a tombstone, a stored value without a token, or a larger confirmed token, because only holders
-- confirm. Readers don't exclude each other, so a confirmed token only beats a reader if a stored exclusive lock carries it.
local function rival(key, token, is_reader)
  local found = redis.call('MGET', KEYS[key], KEYS[key + 1], KEYS[key + 2], KEYS[key + 3])
  local stored = found[1] and (tonumber(string.match(found[1], '|(%d+)$')) or math.huge) or 0
  local counter, confirmed = tonumber(found[2]) or 0, tonumber(found[4]) or 0
  if found[3] or stored == math.huge or (confirmed > token and (not is_reader or stored == confirmed)) then
    return 'lost'
  elseif stored >= token or (counter > token and not is_reader) then
    return 'contested'
  end
end

-- Stores a lock during a grace period, and records that its token belongs to a real holder.
local function confirm(key, value, ttl_ms, token, is_reader, is_missing)
  if not is_reader and is_missing then
    redis.call('SET', KEYS[key], value .. '|' .. token, 'PX', ttl_ms)
  elseif not is_reader then
    redis.call('SET', KEYS[key], value .. '|' .. token, 'KEEPTTL')
  elseif redis.call('TYPE', KEYS[key]).ok == 'string' then
    redis.call('DEL', KEYS[key])
  end
  local found = redis.call('MGET', KEYS[key + 1], KEYS[key + 3])
  if tonumber(token) > (tonumber(found[1]) or 0) then
    redis.call('SET', KEYS[key + 1], token, 'PX', idle_ms)
  end
  -- The missing counter stood for `high`, and must not decrease: clients without a grace period keep drawing tokens. They
  -- only do so once there is a floor (part/record.lua).
  if not tonumber(found[1]) and floor > 0 and high > floor then
    floor = high
    redis.call('HSET', record, 'floor', string.format('%.0f', floor))
  end
  if grace_left_ms > 0 and tonumber(token) >= (tonumber(found[2]) or 0) then
    redis.call('SET', KEYS[key + 3], token, 'PX', string.format('%.0f', grace_left_ms))
  end
  raise_high(tonumber(token))
end

-- Returns the answer, or nil if the record must be checked first.
local function extend(first, last, value, ttl_ms, token, mode, action, insists_on)
  local is_reader, is_missing, is_contested = mode == 'shared', {}, false
  for i = first, last, 4 do
    local held = holds(KEYS[i], value)
    if type(held) == 'string' then
      return held
    end
    is_missing[i] = not held or nil
  end
  if not is_checked and (next(is_missing) or action == 'assert') then
    return nil
  end
  for i in pairs(is_missing) do
    local doubt = not until_ms and 'lost' or rival(i, tonumber(token), is_reader)
    if doubt == 'lost' or (doubt and grace_left_ms <= 0) then
      return 'lost' .. grace
    end
    is_contested = is_contested or doubt
  end
  if is_contested and tonumber(insists_on) ~= until_ms then
    return 'contested' .. grace .. ' ' .. (redis.call('HGET', record, 'why') or '-')
  end
  for i = first, last, 4 do
    if until_ms then
      confirm(i, value, ttl_ms, token, is_reader, is_missing[i])
    end
    if until_ms or action == 'extend' then
      lengthen(KEYS[i], value, ttl_ms, is_reader)
    end
  end
  return 'extended' .. grace
end

local answers, key = {}, 3
for arg = 6, #ARGV, 7 do
  local last = key + 4 * ARGV[arg] - 1
  local answer = extend(key, last, unpack(ARGV, arg + 1, arg + 6))
  if not answer then
    save_high()
    return tagged('unchecked')
  end
  answers[#answers + 1] = answer
  key = last + 1
end
save_high()
return tagged(table.concat(answers, '\n'))
