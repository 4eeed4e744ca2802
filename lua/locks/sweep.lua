-- Reserves the free permits of a semaphore for its waiters, and lists all permits (spec: sweep). This serves the queue when
-- a permit has expired, and shows a client any grant whose message it has missed.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- KEYS[2..]   the queue, and the lock of each permit
-- ARGV[3]     as ARGV[7] of release.lua
-- Returns     `swept`, and a word for each permit: `-` if it is free, or else its remaining time in ms (-1: without a TTL),
--             `=`, and its value without the label
local publish = ARGV[3]
--- @include "part/head"
--- @include "part/tell"
--- @include "part/hand-over"

local words, has_waiters = { 'swept' }, true
for i = 3, #KEYS do
  local left_ms = redis.call('PTTL', KEYS[i])
  if left_ms == -2 and has_waiters then
    has_waiters = hand_over(KEYS[i], KEYS[2], 0)
    left_ms = redis.call('PTTL', KEYS[i])
  end
  words[i - 1] = left_ms == -2 and '-' or string.format('%.0f=', left_ms)
end
for i, holder in ipairs(redis.call('MGET', unpack(KEYS, 3))) do
  words[i + 1] = words[i + 1] .. (string.match(holder or '', '^([^@%s]+)@') or '')
end
return table.concat(words, ' ')
