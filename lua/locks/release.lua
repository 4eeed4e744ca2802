-- Releases locks (spec: release). Each is handed over to the first waiter in its queue, or else its release is published.
-- A tombstone blocks later requests with the same value: one that is still on its way, or a reclaim.
-- KEYS[1..2], ARGV[1..5]   as in part/record.lua
-- KEYS[3..]   four for each resource, one request after another: the lock, its counter, the value's tombstone, its queue
-- ARGV[6]     the TTL of a tombstone in ms, or 0 for none
-- ARGV[7]     the command that notifies waiting clients: PUBLISH, or SPUBLISH on a cluster
-- ARGV[8..]   four for each request: number of resources; value; 1 to notify waiters, 0 for a grant that got no quorum, or
--             2 to notify them and leave no tombstone on the resources that the value doesn't hold;
--             and 0, or for a forced release the least TTL of its tombstone in ms. That tombstone also outlives the lock
-- Returns     a line for each request: `broken message`, or `released` and the number of resources that the value still held.
--             These fields may follow:
--   subscribers=    how many were told of the release, unless that is 0
--   holder_token=, counter=, server=   only if a holder's own release misses its lock: the token of the present holder and the
--                   resource's counter, each 0 if there is none; and `open`, `paused` or `empty` (see `server_state`)
local publish = ARGV[7]
--- @include "part/record"
--- @include "part/tell"
--- @include "part/holder"
--- @include "part/counter"
--- @include "part/hand-over"

local tombstone_ms = tonumber(ARGV[6])
-- A waiter can die just before its turn, so one that wants a longer TTL has to ask for the lock itself.
local MAX_HANDED_TTL_MS = 10000
local is_open = is_checked and has_joined and not until_ms
-- A waiter can't tell whether a message comes from a server that has restarted. So grant only if this script can detect a
-- restart by itself, which it can't if `sign` is `record`.
local may_grant = is_open and sign ~= 'record'

-- Returns the `grant_to` function of `hand_over` for one resource.
local function granter(lock, counter)
  return function(value, ttl_ms)
    if may_grant and tonumber(ttl_ms) <= MAX_HANDED_TTL_MS then
      local token = counter_value(redis.call('MGET', counter)[1]) + 1
      local shown = string.format('%.0f', token)
      redis.call('SET', lock, value .. '|' .. shown, 'PX', ttl_ms)
      redis.call('SET', counter, shown, 'PX', idle_ms)
      raise_high(token)
      return shown
    end
  end
end

-- Removes a reader, and returns whether it was there and whether it was the last. A waiting writer (`!`) remains.
local function leave(lock, value)
  redis.call('ZREMRANGEBYSCORE', lock, '-inf', now_ms())
  if redis.call('ZREM', lock, value) == 0 then
    return false
  end
  local first = redis.call('ZRANGE', lock, 0, 1)
  return true, not first[1] or (first[1] == '!' and not first[2])
end

-- A reader gives up its reservation silently, and then takes the shared lock. The first writer in the queue is told to ask
-- again, because it only keeps new readers out, and listens for their release, once it has seen them.
local function wake_first_writer(lock, queue)
  for _, entry in ipairs(redis.call('ZRANGE', queue, 0, MAX_SKIPPED - 1)) do
    local client = string.match(entry, '^[^*]%S*')
    if client then
      return tell(inbox_of(lock, queue, client), 'later')
    end
  end
end

-- Returns whether this server would grant a lock that is missing: `open` if so, `empty` if it has no record, or else `paused`.
local function server_state()
  return not high and 'empty' or is_open and 'open' or 'paused'
end

-- Describes what has taken the place of a lock, so that its holder can tell whether it had a successor.
local function describe_missing(missing)
  local holder_token, counter = 0, 0
  for _, i in ipairs(missing) do
    local found = redis.call('MGET', KEYS[i], KEYS[i + 1])
    holder_token = math.max(holder_token, tonumber(string.match(found[1] or '', '|(%d+)$')) or 0)
    counter = math.max(counter, tonumber(found[2]) or 0)
  end
  return string.format(' holder_token=%.0f counter=%.0f server=%s', holder_token, counter, server_state())
end

local function release(first, last, value, mode, revoked_ms)
  local count, heard, missing, notifies = 0, 0, {}, mode ~= '0'
  for i = first, last, 4 do
    local holder = redis.pcall('GET', KEYS[i])
    local keep_ms = revoked_ms > 0 and math.max(revoked_ms, redis.call('PTTL', KEYS[i]) + 1) or 0
    local was_held, is_free
    if type(holder) ~= 'table' then
      local token = token_of(holder, value)
      was_held = token and redis.call('DEL', KEYS[i])
      -- A reservation hasn't brought the counter up to date, so its successor has to ask for a token.
      local grant_to = token ~= 0 and granter(KEYS[i], KEYS[i + 1])
      is_free = token and not (notifies and hand_over(KEYS[i], KEYS[i + 3], token, grant_to))
      if token == 0 and not notifies then
        wake_first_writer(KEYS[i], KEYS[i + 3])
      end
    elseif is_shared(KEYS[i]) then
      was_held, is_free = leave(KEYS[i], value)
      -- Only peek.lua needed the readers' counter. In a grace period, reclaims need it too.
      if is_free and is_checked and not until_ms then
        redis.call('DEL', KEYS[i + 1])
        -- If the writers raced for the lock instead, the closest one could win every time.
        is_free = not (notifies and hand_over(KEYS[i], KEYS[i + 3], 0))
      end
    else
      return 'broken ' .. holder.err
    end
    if was_held then
      count = count + 1
    elseif mode == '1' and revoked_ms == 0 then
      missing[#missing + 1] = i
    end
    -- A request for a missing lock may still be on its way. After a restart, so may a reclaim.
    if (not was_held and mode ~= '2') or (was_held and (not is_checked or until_ms)) then
      keep_ms = math.max(keep_ms, tombstone_ms)
    end
    if keep_ms > 0 and keep_ms > redis.call('PTTL', KEYS[i + 2]) then
      redis.call('SET', KEYS[i + 2], '', 'PX', keep_ms)
    end
    if is_free and notifies then
      heard = heard + tell(channel_of(KEYS[i], KEYS[i + 3]), value)
    end
  end
  return 'released ' .. count .. (heard > 0 and ' subscribers=' .. heard or '') .. (missing[1] and describe_missing(missing) or '')
end

local answers, key = {}, 3
for i = 1, (#ARGV - 7) / 4 do
  local arg = 4 * i + 4
  local last = key + 4 * ARGV[arg] - 1
  answers[i] = release(key, last, ARGV[arg + 1], ARGV[arg + 2], tonumber(ARGV[arg + 3]))
  key = last + 1
end
save_high()
return tagged(table.concat(answers, '\n'))
