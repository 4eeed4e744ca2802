-- The backup copy of a lock (part/backup.lua) is the record's field `held:<key>`.

-- `unpack` fails for about 8,000 values.
local MAX_FIELDS_PER_COMMAND = 1000

local function backup_field(lock)
  return 'held:' .. lock
end

local function delete_fields(fields)
  for first = 1, #fields, MAX_FIELDS_PER_COMMAND do
    redis.call('HDEL', KEYS[1], unpack(fields, first, math.min(#fields, first + MAX_FIELDS_PER_COMMAND - 1)))
  end
end
