-- Requests shared locks. Each request gets all of its resources or none (spec: share). A shared lock has the same key as
-- an exclusive one, so the two exclude each other. A reader's token is larger than those of all earlier writers, and
-- smaller than those of all later ones.
-- KEYS[1..2], ARGV[1..5]   as in part/record.lua
-- KEYS[3..]   three for each resource, as in acquire.lua
-- ARGV[6..]   five for each request: number of resources; value; TTL, ms; the largest counter that the client knows; and 0
--             for a new token, or the token of a lock that a quorum has already granted
-- Returns     a line for each request: `granted token`, `held ttl_ms counter waiting-writer`, or a refusal of acquire.lua
--- @include "part/record"
if not is_checked then
  return tagged('unchecked')
end
--- @include "part/refusal"
--- @include "part/counter"
--- @include "part/holder"

local refused = refusal()
local now = now_ms()

-- Returns how long this reader is blocked and by whom, nil if it isn't, or an error string if the key isn't a lock.
-- A waiting writer only blocks new readers, and not the copy of a lock that is already held.
local function closed(lock, value, is_copy)
  local kind = redis.call('TYPE', lock).ok
  if kind == 'string' then
    return redis.call('PTTL', lock)
  elseif kind == 'zset' then
    redis.call('ZREMRANGEBYSCORE', lock, '-inf', now)
    local wanted = not is_copy and redis.call('ZSCORE', lock, '!')
    if wanted and not redis.call('ZSCORE', lock, value) then
      return wanted - now, 'waiting-writer'
    end
  elseif kind ~= 'none' then
    return 'broken the lock is a ' .. kind
  end
  return nil
end

local function share(first, last, value, ttl_ms, hint, fixed)
  local token, counters, held_ms, by, writer = math.max(hint, high), {}, nil, nil, nil
  for i = first, last, 3 do
    local counter = redis.pcall('GET', KEYS[i + 1])
    if type(counter) == 'table' then
      return 'broken ' .. counter.err
    elseif redis.call('EXISTS', KEYS[i + 2]) == 1 then
      return 'released'
    end
    counters[i] = counter_value(counter)
    token = math.max(token, counters[i])
    local ms, who = closed(KEYS[i], value, fixed > 0)
    if type(ms) == 'string' then
      return ms
    elseif ms then
      held_ms = (ms < 0 or (held_ms or 0) < 0) and -1 or math.max(held_ms or 0, ms)
      by = by or who
      writer = writer or redis.call('MGET', KEYS[i])[1]
    end
  end
  if held_ms then
    return string.format('held %.0f %.0f', held_ms, token) .. (by and ' ' .. by or '') .. named(writer)
  end
  token = fixed > 0 and fixed or token + 1
  local shown = string.format('%.0f', token)
  for i = first, last, 3 do
    local deadline = math.max(now + ttl_ms, tonumber(redis.call('ZSCORE', KEYS[i], value)) or 0)
    redis.call('ZADD', KEYS[i], string.format('%.0f', deadline), value)
    if redis.call('PTTL', KEYS[i]) < ttl_ms then
      redis.call('PEXPIRE', KEYS[i], ttl_ms)
    end
    if token > counters[i] then
      redis.call('SET', KEYS[i + 1], shown, 'PX', idle_ms)
    end
  end
  raise_high(token)
  return 'granted ' .. shown
end

local answers, key = {}, 3
for arg = 6, #ARGV, 5 do
  local last = key + 3 * ARGV[arg] - 1
  local ttl_ms, hint, fixed = tonumber(ARGV[arg + 2]), tonumber(ARGV[arg + 3]), tonumber(ARGV[arg + 4])
  answers[#answers + 1] = refused or share(key, last, ARGV[arg + 1], ttl_ms, hint, fixed)
  key = last + 1
end
save_high()
return tagged(table.concat(answers, '\n'))
