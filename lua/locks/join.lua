-- Copies exclusive locks that a quorum has already granted to this server, with their tokens (spec: copy).
-- KEYS[1..2], ARGV[1..5]   as in part/record.lua, which can make the whole reply `unchecked`
-- KEYS[3..]   for each resource: lock, counter, tombstone
-- ARGV[6..]   for each request: count, value, ttl_ms, token
-- Returns     a line for each request, as acquire.lua. The client doesn't count it as a vote
--- @include "part/record"
--- @include "part/refusal"
--- @include "part/exclusive"

local tagged, record = read_record(3)
if not record.is_checked then
  return tagged('unchecked')
end

local function join(first, last, value, ttl_ms, token)
  local refused, _, own = objection(record, first, last, value, 0)
  if refused then
    return refused
  end
  for i = first, last, 3 do
    store(KEYS[i], value .. '|' .. token, ttl_ms, own[i])
    counters.raise(record, KEYS[i + 1], token)
  end
  counters.raise_high(record, tonumber(token))
  return token
end

backups.restore(record)
local answers, refused, key = {}, refusal(record), 3
for arg = 6, #ARGV, 4 do
  local count, value, ttl_ms, token = unpack(ARGV, arg, arg + 3)
  local last = key + 3 * count - 1
  answers[#answers + 1] = refused or join(key, last, value, ttl_ms, token)
  key = last + 1
end
save_record(record)
return tagged(table.concat(answers, '\n'))
