-- Lists the permits of a semaphore (spec: scan). This shows a client the free ones, and any grant whose message it has missed.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- KEYS[2..]   the queue, and the lock of each permit
-- ARGV[3]     the start of the client's values; or `-` for a caller that won't wait, which only learns which permits are free
-- Returns     `permits`; `older` if a holder or one of the next waiters has version 0.8 or earlier, or else `current`; and each
--             permit's remaining time in ms (0: free, -1: unknown or without a TTL). For one of the client's own, `=` and its
--             value follow, without the label
--- @include "part/head"

-- `inspect` scans a thousand permits for a name that is rarely a semaphore's, and EXISTS is cheaper than MGET.
if ARGV[3] == '-' and redis.call('EXISTS', unpack(KEYS, 3)) == 0 then
  return tagged('permits current' .. string.rep(' 0', #KEYS - 2))
end

local own, words, has_older = ARGV[3], { 'permits', '' }, false
for i, holder in ipairs(redis.call('MGET', unpack(KEYS, 3))) do
  local word = holder and '-1' or '0'
  if holder and own ~= '-' then
    local left_ms = redis.call('PTTL', KEYS[i + 2])
    -- In its last millisecond a key has 0 ms left, but is still held.
    word = left_ms == 0 and 1 or left_ms
    word = string.find(holder, own, 1, true) == 1 and word .. '=' .. string.match(holder, '^[^@|]*') or word
    has_older = has_older or not string.find(holder, '^[^-]*%-p')
  end
  words[i + 2] = word
end
for _, entry in ipairs(own ~= '-' and redis.call('ZRANGE', KEYS[2], 0, 15) or {}) do
  has_older = has_older or string.sub(entry, 1, 1) ~= '+'
end
words[2] = has_older and 'older' or 'current'
return tagged(table.concat(words, ' '))
