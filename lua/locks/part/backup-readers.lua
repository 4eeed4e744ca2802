-- Lists the readers of a read lock in the record, so that an evicted one comes back as it was (spec: listReader).
--
-- One list would be rewritten for every reader, and a field for each could only be found by scanning the record. So the readers
-- are hashed to a fixed number of fields, `held: <bucket> <key>`. Each begins with its last deadline, as a backup does, followed
-- by the deadline and the value of each reader.
--- @include "backup-field"

local reader_lists = { BUCKETS = 64 }

function reader_lists.field(lock, bucket)
  return 'held: ' .. bucket .. ' ' .. lock
end

-- Returns an iterator over the deadlines and values in a field.
function reader_lists.entries(list)
  return string.gmatch(list or '', ' (%d+) (%S+)')
end

-- Replaces a reader's deadline by `change(deadline)`, where 0 stands for none. Returns the previous one, or 0 if that has passed.
function reader_lists.update(lock, value, now, change)
  local field = reader_lists.field(lock, tonumber(string.sub(redis.sha1hex(value), 1, 2), 16) % reader_lists.BUCKETS)
  local kept, own_ms, last_ms = {}, 0, 0
  for shown, reader in reader_lists.entries(redis.call('HGET', KEYS[1], field)) do
    local ends_ms = tonumber(shown)
    if ends_ms > now and reader == value then
      own_ms = ends_ms
    elseif ends_ms > now then
      kept[#kept + 1], last_ms = shown .. ' ' .. reader, math.max(last_ms, ends_ms)
    end
  end
  local ends_ms = change(own_ms)
  if ends_ms == own_ms then
    return own_ms
  end
  kept[#kept + 1] = ends_ms > 0 and backup_fields.format(ends_ms, value) or nil
  if kept[1] then
    backup_fields.write({ field, backup_fields.format(math.max(last_ms, ends_ms), table.concat(kept, ' ')) })
  else
    backup_fields.delete({ field })
  end
  return own_ms
end
