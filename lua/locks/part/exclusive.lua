-- Exclusive locks. KEYS[first..last] has three keys for each resource: the lock, its counter, and the value's tombstone.
--- @include "clock"
--- @include "counter"
--- @include "format-held"
--- @include "holder"
--- @include "read-locks"

-- Returns an error answer if a key exists and isn't a string.
local function broken(key)
  local found = redis.pcall('GET', key)
  return type(found) == 'table' and 'broken ' .. found.err
end

-- Returns the remaining time of a shared lock's last reader, and its value.
local function readers_left_ms(lock)
  local last = redis.call('ZREVRANGE', lock, 0, 1, 'WITHSCORES')
  local i = last[1] == read_locks.WAITING_WRITER and 3 or 1
  return last[i] and last[i + 1] - now_ms() or 0, last[i]
end

-- Returns the answer that refuses the lock (spec: objection). If there is none, returns nil; the largest counter, or
-- `token` if that is larger; and the token with which the value already holds each lock, by key index. MGET returns false
-- for a key of another type, so a key that seems to be missing is read again.
local function objection(record, first, last, value, token, replaced)
  -- Free resources usually have no keys at all. For several of them, one EXISTS then saves three commands for each.
  if last > first + 2 and redis.call('EXISTS', unpack(KEYS, first, last)) == 0 then
    return nil, math.max(token, counters.value(record, false)), {}
  end
  local held_ms, readers_ms, own, writer, reader = nil, 0, {}, nil, nil
  for i = first, last, 3 do
    local lock, counter, tombstone = KEYS[i], KEYS[i + 1], KEYS[i + 2]
    local holder, last_token, is_released = unpack(redis.call('MGET', lock, counter, tombstone))
    local refused = is_released and 'released' or not tonumber(last_token) and broken(counter)
    if refused then
      return refused
    end
    token = math.max(token, counters.value(record, last_token))
    own[i] = token_of(holder, value)
    if holder and not own[i] and not (replaced and token_of(holder, replaced)) then
      local left_ms = redis.call('PTTL', lock)
      held_ms = (left_ms < 0 or held_ms == -1) and -1 or math.max(held_ms or 0, left_ms)
      writer = writer or holder
    elseif not holder and redis.call('EXISTS', lock) == 1 then
      if not read_locks.exists(lock, record.is_plain) then
        return broken(lock)
      end
      local left_ms, last_reader = readers_left_ms(lock)
      if left_ms > readers_ms then
        readers_ms, reader = left_ms, last_reader
      end
    end
  end
  if held_ms then
    return format_held(held_ms, token, nil, writer)
  elseif readers_ms > 0 then
    return format_held(readers_ms, token, 'readers', reader .. '|0')
  end
  return nil, token, own
end

-- Stores a lock. If the value already holds it, its TTL is never shortened, unless it is only a reservation (token 0).
local function store(lock, stored, ttl_ms, own_token)
  local left_ms = (own_token or 0) > 0 and redis.call('PTTL', lock) or 0
  if left_ms < tonumber(ttl_ms) then
    redis.call('SET', lock, stored, 'PX', ttl_ms)
  else
    redis.call('SET', lock, stored, 'KEEPTTL')
  end
  backups.note(lock, backups.lasting(lock, now_ms() + math.max(left_ms, tonumber(ttl_ms)), stored))
end
