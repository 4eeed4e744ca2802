-- Marks shared locks as wanted by a writer, so that they admit no new readers for a while (spec: want). Otherwise a steady
-- stream of readers would starve the writer. The mark is the member `WAITING_WRITER`. Readers that
-- already hold the lock can still extend it.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- KEYS[2..]   the lock of each resource, one request after another
-- ARGV[3]     the command that notifies waiting clients: PUBLISH, or SPUBLISH on a cluster
-- ARGV[4..]   four for each request: number of resources; the mark's duration, ms; the message that wakes the waiting readers
--             when it is removed; and `mark` or `unmark`
-- Returns     a line for each request: `wanted`, and the number of its resources that are shared locks
local publish = ARGV[3]
--- @include "part/head"
--- @include "part/tell"
--- @include "part/held"

local answers, key = {}, 2
for arg = 4, #ARGV, 4 do
  local count, duration_ms, message, action = unpack(ARGV, arg, arg + 3)
  local shared = 0
  for i = key, key + count - 1 do
    if is_shared(KEYS[i]) then
      shared = shared + 1
      if action == 'mark' then
        lengthen(KEYS[i], WAITING_WRITER, duration_ms, true)
      elseif redis.call('ZREM', KEYS[i], WAITING_WRITER) == 1 then
        tell(channel_of(KEYS[i]), message)
      end
    end
  end
  answers[#answers + 1] = 'wanted ' .. shared
  key = key + count
end
return tagged(table.concat(answers, '\n'))
