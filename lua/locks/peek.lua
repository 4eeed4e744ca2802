-- Reads who holds locks (spec: peek). It only writes to restore an evicted lock, or to remove an outdated backup.
-- KEYS[1..2], ARGV[1..5]   as in part/record.lua, which can make the whole reply `unchecked`
-- KEYS[3..]   for each resource: lock, counter
-- Returns     a line for each request:
--   holder value= token= left_ms= readers=   for a shared lock, the reader that stays longest and the latest token. A string
--                                            that isn't tidelock's has the value `-` and the token 0
--   free
--   quarantined left_ms= why=                the lock is missing, but its holder may still reclaim it
--   broken message
--- @include "part/record"
--- @include "part/backup"
--- @include "part/refusal"
--- @include "part/read-locks"

local tagged, record = read_record(2)
if not record.is_checked then
  return tagged('unchecked')
end

local HOLDER = 'holder value=%s token=%s left_ms=%.0f readers=%d'

local function peek(lock, counter)
  local holder, _, broken = read_locks.read(lock)
  if holder then
    local value, token = string.match(holder, '^(%S+)|(%d+)$')
    if token == '0' then
      -- Reserved for a waiter, which doesn't hold it yet (part/hand-over.lua).
      return 'free'
    end
    return string.format(HOLDER, value or '-', token or '0', redis.call('PTTL', lock), 0)
  elseif broken then
    return broken
  end
  local now, count, last = now_ms(), 0, nil
  local readers = redis.call('ZRANGEBYSCORE', lock, string.format('(%.0f', now), '+inf', 'WITHSCORES')
  for i = 1, #readers, 2 do
    if readers[i] ~= read_locks.WAITING_WRITER then
      count, last = count + 1, i
    end
  end
  if last then
    local token = redis.call('GET', counter) or '0'
    return string.format(HOLDER, readers[last], token, readers[last + 1] - now, count)
  end
  return record.until_ms and record.until_ms > now and refusal(record) or 'free'
end

backups.restore(record)
local answers = {}
for i = 3, #KEYS, 2 do
  answers[#answers + 1] = peek(KEYS[i], KEYS[i + 1])
end
return tagged(table.concat(answers, '\n'))
