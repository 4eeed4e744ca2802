-- Repeats an extension or a release of touch.lua on the locks' backup copies (spec: touchBackup). It names no key but the
-- record, so it also runs while a hash slot migrates.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- ARGV[3..]   value, amount, action, record
--   `amount` is the new TTL in ms, or the number of locks that touch.lua has released. `action` is `extend`, `release`, or
--   `extend-if-any` for a client that couldn't have a missing backup written (extend.lua). The key of the record is followed by
--   the lock of each resource. These lack the prefix that the client may add to KEYS
-- Returns     as touch.lua. `lost` means that the value lacks a backup
--- @include "part/head"
--- @include "part/clock"
--- @include "part/holder"
--- @include "part/backup-field"
--- @include "part/backup-readers"

local tagged = read_head()
local value, amount, action = ARGV[3], ARGV[4], ARGV[5]
local key_prefix, now = string.sub(KEYS[1], 1, #KEYS[1] - #ARGV[6]), now_ms()

-- Returns the new deadline of a backup, or 0 if it goes or has gone.
local function change(ends_ms)
  return action ~= 'release' and ends_ms > now and math.max(ends_ms, now + amount) or 0
end

-- Returns whether the value has a backup.
local function touch(lock)
  local field = 'held:' .. lock
  local ends_ms, content, is_listed = backup_fields.parse(redis.call('HGET', KEYS[1], field) or '0 ')
  if ends_ms <= now or not (token_of(content, value) or not content and reader_lists.update(lock, value, now, change) > 0) then
    return false
  elseif action ~= 'release' then
    backup_fields.write({ field, backup_fields.format(change(ends_ms), content, is_listed) })
  elseif content then
    backup_fields.delete({ field })
  end
  return true
end

local has_all = true
for i = 7, #ARGV do
  has_all = touch(key_prefix .. ARGV[i]) and has_all
end
return tagged(action == 'release' and 'released ' .. amount or (has_all or action ~= 'extend') and 'extended' or 'lost')
