-- Marks shared locks as wanted by a writer, so that they admit no new readers for a while (spec: want). Otherwise a steady
-- stream of readers would starve the writer. The mark is the member `!`. Current readers can still extend their locks.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- KEYS[2..]   the lock of each resource, one request after another
-- ARGV[3]     the command that notifies waiting clients: PUBLISH, or SPUBLISH on a cluster
-- ARGV[4..]   three for each request: number of resources; the duration in ms, or 0 to remove the mark; and the message that
--             then wakes the waiting readers
-- Returns     a line for each request: `wanted`, and the number of its resources that are shared locks
local publish = ARGV[3]
--- @include "part/head"
--- @include "part/tell"
--- @include "part/held"

local answers, key = {}, 2
for arg = 4, #ARGV, 3 do
  local shared, ms = 0, ARGV[arg + 1]
  for i = key, key + ARGV[arg] - 1 do
    if is_shared(KEYS[i]) then
      shared = shared + 1
      if ms ~= '0' then
        lengthen(KEYS[i], '!', ms, true)
      elseif redis.call('ZREM', KEYS[i], '!') == 1 then
        tell(channel_of(KEYS[i]), ARGV[arg + 2])
      end
    end
  end
  answers[#answers + 1] = 'wanted ' .. shared
  key = key + ARGV[arg]
end
return tagged(table.concat(answers, '\n'))
