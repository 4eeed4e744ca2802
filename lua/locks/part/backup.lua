-- Protects locks from eviction (spec: restore, backUp). On a server that may evict keys, the record holds a backup copy of each
-- lock. The record has no TTL, so the `volatile-*` policies never evict it. If `allkeys-*` does, check.lua starts a grace period.
--
-- A script calls `backups.restore` before it reads a lock, `backups.note` after it changes one, and `backups.save` at its end.
--- @include "backup-field"
--- @include "backup-value"
--- @include "clock"

-- Each sweep reads four fields for every backup written since the last, so expired backups can't pile up.
local WRITES_PER_SWEEP, FIELDS_PER_WRITE = 16, 4
-- Stands in for the readers of an evicted read lock, and keeps writers out until the last of them has expired.
local EVICTED_READERS = 'evicted'

-- At its memory limit, Redis only lets a script store something after another write.
local function allow_writes()
  redis.call('HDEL', KEYS[1], 'held:')
end

local function restore_lock(lock, backup)
  local ends_ms, content = parse_backup(backup)
  local left_ms = ends_ms - now_ms()
  if left_ms <= 0 then
    return
  end
  allow_writes()
  if not content then
    redis.call('ZADD', lock, string.format('%.0f', ends_ms), EVICTED_READERS) -- tidelock: ignore missing-key
    redis.call('PEXPIRE', lock, string.format('%.0f', left_ms)) -- tidelock: ignore missing-key
  else
    redis.call('SET', lock, content, 'PX', string.format('%.0f', left_ms)) -- tidelock: ignore missing-key
  end
end

-- Returns the backup of a lock as it is now, or nil if it needs none. A reservation needs none, because nobody relies on it. A
-- lock of the redlock package gets none, because that package wouldn't remove it.
local function read_backup(lock)
  local content = redis.pcall('GET', lock) -- tidelock: ignore missing-key
  if type(content) == 'table' then
    local last = redis.pcall('ZREVRANGE', lock, 0, 1, 'WITHSCORES') -- tidelock: ignore missing-key
    -- `!` is a waiting writer (part/read-locks.lua).
    local ends_ms = last[last[1] == '!' and 4 or 2]
    return ends_ms and format_backup(ends_ms, false)
  elseif content and string.find(content, '|[1-9]%d*$') then
    return format_backup(redis.call('PTTL', lock) + now_ms(), content) -- tidelock: ignore missing-key
  end
end

-- Removes some of the backups that expired locks have left behind, and returns the record's new field `sweep`. That is the cursor
-- of HSCAN, and the number of backups written since the last sweep.
local function sweep(state, new_writes)
  local cursor, writes = string.match(state or '0 0', '^(%d+) (%d+)$')
  writes = writes + new_writes
  if writes < WRITES_PER_SWEEP then
    return cursor .. ' ' .. writes
  end
  local page = redis.call('HSCAN', KEYS[1], cursor, 'MATCH', backup_field('*'), 'COUNT', FIELDS_PER_WRITE * writes)
  local fields, now, expired = page[2], now_ms(), {}
  for i = 1, #fields, 2 do
    expired[#expired + 1] = parse_backup(fields[i + 1]) <= now and fields[i] or nil
  end
  delete_fields(expired)
  return page[1] .. ' 0'
end

local function open_backups()
  local backups, stored_backups, changed_locks, changes, sweep_state = {}, {}, {}, {}, nil

  -- Puts back the missing locks among KEYS[first], KEYS[first + step] and so on. It can't ask INFO whether keys were
  -- evicted, because a restart or a failover resets that count.
  function backups.restore(first, last, step)
    local locks, fields = {}, { 'sweep' }
    for i = first, last, step do
      locks[#fields], fields[#fields + 1] = KEYS[i], backup_field(KEYS[i])
    end
    local found = redis.call('HMGET', KEYS[1], unpack(fields))
    sweep_state = found[1]
    for i, lock in ipairs(locks) do
      local backup = found[i + 1]
      stored_backups[lock] = backup
      if backup and not changes[lock] and redis.call('EXISTS', lock) == 0 then -- tidelock: ignore missing-key
        restore_lock(lock, backup)
      end
    end
  end

  -- Marks a lock as changed. A caller that has just stored it passes its content and TTL, so that `save` needn't read them.
  function backups.note(lock, content, ttl_ms)
    changed_locks[#changed_locks + 1] = not changes[lock] and lock or nil
    changes[lock] = { content, ttl_ms }
  end

  -- Writes the backups of all changed locks. The arguments are other fields and values, which share the HSET.
  function backups.save(...)
    local written, removed, count, now = { ... }, {}, 0, nil
    for _, lock in ipairs(changed_locks) do
      local content, ttl_ms = changes[lock][1], changes[lock][2]
      now = now or content and now_ms()
      local backup = content and format_backup(now + ttl_ms, content) or read_backup(lock) or false
      if backup and backup ~= stored_backups[lock] then
        count, written[#written + 1], written[#written + 2] = count + 1, backup_field(lock), backup
      elseif not backup and stored_backups[lock] then
        removed[#removed + 1] = backup_field(lock)
      end
    end
    delete_fields(removed)
    if count > 0 then
      written[#written + 1], written[#written + 2] = 'sweep', sweep(sweep_state, count)
    end
    if written[1] and type(redis.pcall('HSET', KEYS[1], unpack(written))) == 'table' then
      allow_writes()
      redis.call('HSET', KEYS[1], unpack(written))
    end
  end

  return backups
end
