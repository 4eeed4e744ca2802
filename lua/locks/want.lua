-- Marks shared locks as wanted by a writer, so that they admit no new readers for a while (spec: want). Otherwise a steady
-- stream of readers would starve the writer. The mark is the member `!`. Current readers can still extend their locks.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- KEYS[2..]   the lock of each resource, one request after another
-- ARGV[3..]   two for each request: number of resources; and the duration in ms, or 0 to remove the mark
-- Returns     a line for each request: `wanted`, and the number of its resources that are shared locks
--- @include "part/head"
--- @include "part/held"

local answers, key = {}, 2
for arg = 3, #ARGV, 2 do
  local shared, ms = 0, ARGV[arg + 1]
  for i = key, key + ARGV[arg] - 1 do
    if is_shared(KEYS[i]) then
      shared = shared + 1
      if ms == '0' then
        redis.call('ZREM', KEYS[i], '!')
      else
        lengthen(KEYS[i], '!', ms, true)
      end
    end
  end
  answers[#answers + 1] = 'wanted ' .. shared
  key = key + ARGV[arg]
end
return table.concat(answers, '\n')
