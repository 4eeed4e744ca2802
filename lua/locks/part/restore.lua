-- Brings a missing lock back from its backup (spec: restore).
--- @include "backup-readers"
--- @include "clock"
--- @include "eviction-stamp"
--- @include "server-id"

-- Returns whether a missing lock can't have been evicted, so that somebody has deleted it on purpose. The record's field
-- `unevicted` has an eviction stamp, and the largest token that had been granted when check.lua first saw it.
local function was_deleted(token)
  local stamp, high = string.match(redis.call('HGET', KEYS[1], 'unevicted') or '', '^(%S+) (%d+)$')
  return stamp and (tonumber(token) or 1) > tonumber(high) and stamp == eviction_stamp(server_id(), function(section, name)
    return info_field(info(section), name)
  end)
end

-- Returns whether any reader is left. The reader `evicted` stands in for those that aren't listed.
local function restore_readers(lock, fields, now, unlisted_ends_ms)
  local lists, last_ms = redis.call('HMGET', KEYS[1], unpack(fields)), now
  lists[#lists + 1] = unlisted_ends_ms and string.format(' %.0f evicted', unlisted_ends_ms)
  for _, list in ipairs(lists) do
    for ends_ms, reader in reader_lists.entries(list) do
      if tonumber(ends_ms) > now then
        redis.call('ZADD', lock, ends_ms, reader) -- tidelock: ignore missing-key
        last_ms = math.max(last_ms, tonumber(ends_ms))
      end
    end
  end
  return last_ms > now and redis.call('PEXPIRE', lock, string.format('%.0f', last_ms - now)) -- tidelock: ignore missing-key
end

-- Returns whether the lock is back. Otherwise its backup has expired, or is removed.
local function restore_lock(lock, counter, backup)
  local ends_ms, content, is_listed = backup_fields.parse(backup)
  local now, lists = now_ms(), {}
  if ends_ms <= now then
    return false
  end
  for bucket = 0, content and -1 or reader_lists.BUCKETS - 1 do
    lists[bucket + 1] = reader_lists.field(lock, bucket)
  end
  backup_fields.allow_writes()
  -- A read lock's last token is in its counter. Without one, it counts as the smallest token.
  if not was_deleted(content and string.match(content, '%d+$') or redis.call('MGET', counter)[1]) then -- tidelock: ignore missing-key
    if content then
      return redis.call('SET', lock, content, 'PX', string.format('%.0f', ends_ms - now)) -- tidelock: ignore missing-key
    elseif restore_readers(lock, lists, now, not is_listed and ends_ms) then
      return true
    end
  end
  backup_fields.delete({ 'held:' .. lock, unpack(lists) })
end
