-- Gives this server a random identity, and stores the server lists of the quorums that use it (spec: identify).
-- voting/overlap.ts compares them.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- ARGV[3..10]  request_name, grace_ms, own_list, details, own_rank, own_read_at_ms, lease_ms, withdrawn
--   request_name     is unique, and the first one becomes the server's identity
--   grace_ms         the client's grace period
--   own_list         the ID of the caller's list, or `-` to store nothing
--   details          what else the caller tells other clients about that list. It begins with 0 if the caller has never been
--                    admitted, and otherwise with 1 or 2. Clients share an entry, so one that never was can't erase that another was
--   own_rank         the list's rank in the caller's last reply, or `-`. A list keeps its lowest rank, and a new one ranks last
--   own_read_at_ms   the earliest time at which the caller can have read the list's identities
--   lease_ms         how long the list is kept, unless another caller has asked for longer
--   withdrawn        the lists to remove, separated by `|`. One that has identities and has been admitted is left to expire
-- Returns     `paused` during an announced move to this server, or `identified` with these fields. An empty one is `-`:
--   identity=, now_ms=, process=   the last is the ID of the server process
--   age_ms=             for how long the server has had this identity for certain
--   previous_request=   the name of the request before this one
--   alone=              `yes` if a client of this server alone has checked the record
--   lists=              `list;details;rank;read_at_ms;ends_at_ms` for each list, separated by `|`
--- @include "part/head"
--- @include "part/clock"
--- @include "part/server-id"

local tagged = read_head()
local request_name, grace_ms, own_list, details, own_rank, own_read_at_ms, lease_ms, withdrawn = unpack(ARGV, 3, 10)
local now, process = now_ms(), server_id() or '-'
local identity, identified, previous_request, lists, since =
  unpack(redis.call('HMGET', KEYS[1], 'identity', 'identified', 'asker', 'lists', 'since'))
since = tonumber(since) or 0
if since > now then
  return tagged('paused')
end

-- Another process may have loaded an older identity, so its age starts again.
local identified_at_ms, identified_process = string.match(identified or '', '^(%d+) (%S+)$')
identified_at_ms = identified_process == process and tonumber(identified_at_ms) or now

local kept, rank, read_at_ms, ends_at_ms, last_rank = {}, tonumber(own_rank), tonumber(own_read_at_ms), now + lease_ms, 0
for entry in string.gmatch(lists or '', '[^|]+') do
  local list, admission, its_rank, its_read_at_ms, its_end_ms = string.match(entry, '^([^;]+);(%d)[^;]*;(%d+);(%d+);(%d+)$')
  local may_hold_locks = list and admission ~= '0' and string.find(list, ',[^?]')
  local is_withdrawn = list and not may_hold_locks and string.find('|' .. withdrawn .. '|', '|' .. list .. '|', 1, true)
  if list and tonumber(its_end_ms) > now and not is_withdrawn then
    last_rank = math.max(last_rank, tonumber(its_rank))
    if list == own_list then
      details = may_hold_locks and string.gsub(details, '^0', '2') or details
      rank = math.min(rank or math.huge, tonumber(its_rank))
      read_at_ms, ends_at_ms = math.max(read_at_ms, tonumber(its_read_at_ms)), math.max(ends_at_ms, tonumber(its_end_ms))
    else
      table.insert(kept, entry)
    end
  end
end
if own_list ~= '-' then
  -- A rank comes from the clock, so that one which a client remembers from before a data loss is still the lower one.
  rank = rank or math.max(now, last_rank + 1)
  table.insert(kept, string.format('%s;%s;%.0f;%.0f;%.0f', own_list, details, rank, read_at_ms, ends_at_ms))
end
identity, lists = identity or request_name, table.concat(kept, '|')
redis.call('HSET', KEYS[1], 'identity', identity, 'identified', string.format('%.0f %s', identified_at_ms, process),
  'asker', request_name, 'lists', lists)

local policy = 'checked:' .. grace_ms
local checks = redis.call('HMGET', KEYS[1], policy, policy .. ':new', policy .. ':disk', policy .. ':disk:new')
return tagged(string.format(
  'identified identity=%s now_ms=%.0f process=%s age_ms=%.0f previous_request=%s alone=%s lists=%s',
  identity, now, process, now - math.max(identified_at_ms, since), previous_request or '-',
  (checks[1] or checks[2] or checks[3] or checks[4]) and 'yes' or '-', lists == '' and '-' or lists))
