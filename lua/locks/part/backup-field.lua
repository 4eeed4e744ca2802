-- The backup copy of a lock (part/backup.lua) is the record's field `held:<key>`. Its value is the time at which the lock expires,
-- followed by the lock's `value|token`, or by `readers`.
local backup_fields = {}

-- `unpack` fails for about 8,000 values.
local MAX_FIELDS_PER_COMMAND = 1000

-- Returns the time, and the lock's content or false for a read lock. The third result is whether part/backup-readers.lua lists all
-- its readers. A leading zero says so. Backups that 0.17 has stored lack it.
function backup_fields.parse(backup)
  local ends_ms, content = string.match(backup, '^(%d+) (.*)')
  return tonumber(ends_ms), content ~= 'readers' and content, string.sub(ends_ms, 1, 1) == '0'
end

function backup_fields.format(ends_ms, content, is_listed)
  return string.format(is_listed and '0%.0f ' or '%.0f ', ends_ms) .. (content or 'readers')
end

function backup_fields.delete(fields)
  for first = 1, #fields, MAX_FIELDS_PER_COMMAND do
    redis.call('HDEL', KEYS[1], unpack(fields, first, math.min(#fields, first + MAX_FIELDS_PER_COMMAND - 1)))
  end
end

-- At its memory limit, Redis only lets a script store something after another write.
function backup_fields.allow_writes()
  redis.call('HDEL', KEYS[1], 'held:')
end

function backup_fields.write(fields_and_values)
  if fields_and_values[1] and type(redis.pcall('HSET', KEYS[1], unpack(fields_and_values))) == 'table' then
    backup_fields.allow_writes()
    redis.call('HSET', KEYS[1], unpack(fields_and_values))
  end
end
