-- Protects locks from eviction (spec: backUp). The record holds a backup copy of each lock, whatever the server's policy, because an
-- operator can change that at any time. The record has no TTL, so the `volatile-*` policies never evict it. If `allkeys-*` does,
-- check.lua starts a grace period.
--
-- A script calls `backups.restore` before it reads a lock, `backups.note` or `backups.refresh` after it changes one, and `backups.save` at its end.
--- @include "backup-field"
--- @include "backup-readers"
--- @include "clock"
--- @include "server-id"
--- @include "sweep-due"

-- A sweep takes no further page once it has read this many fields, which takes a few milliseconds.
local MAX_SWEPT_FIELDS = 2048

-- `stored` has each lock's backup as the call found it, and `changes` the one to write, or false for none.
local backups = { stored = {}, changed_locks = {}, changes = {} }

-- Puts back the locks of this call that are missing. In every script, a lock's key is followed by its counter.
function backups.restore(record)
  for i = record.first_backup, #record.found do
    local backup, key = record.found[i], 3 + (i - record.first_backup) * record.step
    local lock = KEYS[key]
    if backup and not backups.stored[lock] then
      backups.stored[lock] = backup
      if redis.call('EXISTS', lock) == 0 then
--- @include "restore"
        backups.stored[lock] = restore_lock(lock, KEYS[key + 1], backup) and backup or '0 '
      end
    end
  end
end

function backups.note(lock, backup)
  backups.changed_locks[#backups.changed_locks + 1] = backups.changes[lock] == nil and lock or nil
  backups.changes[lock] = backup
end

-- Returns the backup that makes a lock last at least until `ends_ms`. A stored one that does is kept, so a confirmation writes nothing.
function backups.lasting(lock, ends_ms, content)
  local current = backups.changes[lock]
  if current == nil then
    current = backups.stored[lock]
  end
  if current then
    local current_ms, current_content, is_listed = backup_fields.parse(current)
    if current_content == content then
      return current_ms >= ends_ms and current or backup_fields.format(ends_ms, content, is_listed)
    end
  end
  return backup_fields.format(ends_ms, content, not content)
end

-- Lists a reader of a read lock with this deadline, or with 0 removes it from the list.
function backups.note_reader(lock, value, ends_ms, now)
  reader_lists.update(lock, value, now, function()
    return ends_ms
  end)
  if ends_ms > 0 then
    backups.note(lock, backups.lasting(lock, ends_ms, false))
  end
end

-- Returns whether the call has found a backup of this value's exclusive lock.
function backups.has(lock, value)
  return string.find(backups.stored[lock] or '', ' ' .. value .. '|', 1, true)
end

-- Makes the backup match a lock that isn't shared. A reservation needs none, because nobody relies on it. A lock of the redlock
-- package gets none, because that package wouldn't remove it.
function backups.refresh(lock, now)
  local content = redis.pcall('GET', lock) -- tidelock: ignore missing-key
  if type(content) ~= 'table' then
    local has_token = content and string.find(content, '|[1-9]%d*$') ~= nil
    backups.note(lock, has_token and backups.lasting(lock, redis.call('PTTL', lock) + now, content)) -- tidelock: ignore missing-key
  end
end

-- Removes some of the backups that expired locks have left behind. On average, it reads four fields for every backup that is
-- added, so they can't pile up, and it goes on while most have expired. The record's field `sweep` begins with HSCAN's cursor.
local function sweep(added_count, written)
  local first_cursor = string.match(redis.call('HGET', KEYS[1], 'sweep') or '0', '^%d+')
  local cursor, count, now = first_cursor, 64 * added_count, now_ms()
  local shown_now = string.format('%.0f', now)
  for _ = 1, math.ceil(MAX_SWEPT_FIELDS / count) do
    local page = redis.call('HSCAN', KEYS[1], cursor, 'MATCH', 'held:*', 'COUNT', count)
    local fields, expired = page[2], {}
    for i = 1, #fields, 2 do
      -- Comparing the strings first rules out most live backups without parsing them.
      expired[#expired + 1] = fields[i + 1] < shown_now and backup_fields.parse(fields[i + 1]) <= now and fields[i] or nil -- tidelock: ignore string-order
    end
    backup_fields.delete(expired)
    cursor = page[1]
    if cursor == '0' or 2 * #expired < count then
      break
    end
  end
  if cursor ~= first_cursor then
    written[#written + 1], written[#written + 2] = 'sweep', cursor .. ' 0'
  end
end

-- Writes the backups of all changed locks, together with the fields and values in `written`, of which `added_count` are backups.
function backups.save(record, written, added_count)
  local removed = {}
  for _, lock in ipairs(backups.changed_locks) do
    local stored, backup = backups.stored[lock], backups.changes[lock]
    if backup and backup ~= stored then
      written[#written + 1], written[#written + 2] = 'held:' .. lock, backup
      added_count = stored and added_count or added_count + 1
    elseif stored and not backup then
      removed[#removed + 1] = 'held:' .. lock
    end
  end
  backup_fields.delete(removed)
  -- Reclaims draw no token, so either all of them would sweep or none.
  if added_count > 0 and record.high ~= tonumber(record.stored_high) and is_sweep_due(record.high) then
    sweep(added_count, written)
  end
  backup_fields.write(written)
end
