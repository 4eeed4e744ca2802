-- Repeats an extension or a release of touch.lua on the locks' backup copies (spec: touchBackup). It names no key but the
-- record, so it also runs while a hash slot migrates. Clients leave it out if they know that the server never evicts keys.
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
--- @include "part/backup-value"

local tagged = read_head()
local value, amount, action = ARGV[3], ARGV[4], ARGV[5]
local key_prefix = string.sub(KEYS[1], 1, #KEYS[1] - #ARGV[6])

local fields = {}
for i = 7, #ARGV do
  fields[#fields + 1] = backup_field(key_prefix .. ARGV[i])
end
local found, now = redis.call('HMGET', KEYS[1], 'evicts', unpack(fields)), now_ms()
local own, lengthened = {}, {}
for i, field in ipairs(fields) do
  local ends_ms, content = parse_backup(found[i + 1] or '0 ')
  -- The backup of a read lock stands for all its readers, so each may lengthen it, and none may remove it.
  if ends_ms > now and (token_of(content, value) or (not content and action ~= 'release')) then
    own[#own + 1] = field
    lengthened[2 * #own - 1], lengthened[2 * #own] = field, format_backup(math.max(ends_ms, now + amount), content)
  end
end
if action == 'extend' and #own < #fields and found[1] ~= '0' then
  return tagged('lost')
end
-- This also precedes an extension, because at its memory limit Redis only lets a script store something after another write.
delete_fields(own)
if action == 'release' then
  return tagged('released ' .. amount)
elseif own[1] then
  redis.call('HSET', KEYS[1], unpack(lengthened))
end
return tagged('extended')
