-- Reads how long locks are still held (spec: look).
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- KEYS[2..]   the locks, one request after another
-- ARGV[3..]   the number of locks in each request
-- Returns     a line for each request: `seen`, and each lock's remaining time in ms (0: free, -1: without a TTL)
--- @include "part/head"

local answers, key = {}, 2
for arg = 3, #ARGV do
  local seen = { 'seen' }
  for i = key, key + ARGV[arg] - 1 do
    local left_ms = redis.call('PTTL', KEYS[i])
    -- In its last millisecond a key has 0 ms left, but is still held.
    seen[#seen + 1] = left_ms == -2 and 0 or left_ms == 0 and 1 or left_ms
  end
  answers[#answers + 1] = table.concat(seen, ' ')
  key = key + ARGV[arg]
end
return table.concat(answers, '\n')
