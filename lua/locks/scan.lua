-- Lists the permits of a semaphore (spec: scan). This shows a client the free ones, and any grant whose message it has missed.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- KEYS[2..]   the lock of each permit
-- Returns     `permits`, and a word for each: `-` if it is free, or else its remaining time in ms (-1: without a TTL), `=`, and
--             its value without the label
--- @include "part/head"

local words = { 'permits' }
for i, holder in ipairs(redis.call('MGET', unpack(KEYS, 2))) do
  words[i + 1] = holder and string.format('%.0f=%s', redis.call('PTTL', KEYS[i + 1]), string.match(holder, '^([^@%s]+)@') or '') or '-'
end
return table.concat(words, ' ')
