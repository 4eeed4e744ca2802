-- Marks shared locks as wanted by a writer, so that they admit no new readers for a while (spec: want). Otherwise a steady
-- stream of readers would starve the writer. The mark is the member `WAITING_WRITER`. Readers that
-- already hold the lock can still extend it.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- KEYS[2..]   for each resource: lock
-- ARGV[3]     publish
-- ARGV[4..]   for each request: count, duration_ms, message, action
--   `action` is `mark`, or `unmark`, which wakes the waiting readers with the message
-- Returns     a line for each request: `wanted`, and the number of its resources that are shared locks
--- @include "part/head"
--- @include "part/tell"
--- @include "part/lengthen"
--- @include "part/read-locks"

local tagged, is_plain = read_head()
local publish = ARGV[3]
local answers, key = {}, 2
for arg = 4, #ARGV, 4 do
  local count, duration_ms, message, action = unpack(ARGV, arg, arg + 3)
  local shared = 0
  for i = key, key + count - 1 do
    if read_locks.exists(KEYS[i], is_plain) then
      shared = shared + 1
      if action == 'mark' then
        lengthen(KEYS[i], read_locks.WAITING_WRITER, duration_ms, true)
      elseif redis.call('ZREM', KEYS[i], read_locks.WAITING_WRITER) == 1 then
        tell(publish, KEYS[i], message)
      end
    end
  end
  answers[#answers + 1] = 'wanted ' .. shared
  key = key + count
end
return tagged(table.concat(answers, '\n'))
