-- Reserves the free permits of a semaphore for its waiters, and lists all permits (spec: sweep). This serves the queue when
-- a permit has expired, and shows a client any grant whose message it has missed.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- KEYS[2..]   the queue, and the lock of each permit
-- ARGV[3]     as ARGV[7] of release.lua
-- ARGV[4]     `holders`; or `free`, which is much cheaper because it answers `?=` for every permit that is taken
-- Returns     `swept`, and a word for each permit: `-` if it is free, or else its remaining time in ms (-1: without a TTL),
--             `=`, and its value without the label
local publish = ARGV[3]
--- @include "part/head"
--- @include "part/tell"
--- @include "part/hand-over"

local words, has_waiters = { 'swept' }, true
for i, holder in ipairs(redis.call('MGET', unpack(KEYS, 3))) do
  local lock = KEYS[i + 2]
  local is_free = not holder and redis.call('EXISTS', lock) == 0
  if is_free and has_waiters then
    has_waiters = hand_over(lock, KEYS[2], 0)
    holder = redis.call('GET', lock)
    is_free = not holder
  end
  if is_free or ARGV[4] == 'free' then
    words[i + 1] = is_free and '-' or '?='
  else
    words[i + 1] = string.format('%.0f=%s', redis.call('PTTL', lock), string.match(holder or '', '^([^@%s]+)@') or '')
  end
end
return table.concat(words, ' ')
