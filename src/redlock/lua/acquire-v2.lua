-- Internal. Requests exclusive locks: each request gets all of its resources or none. A refusal writes nothing.
-- KEYS[1..2], ARGV[1..3]   as in part/record.lua
-- KEYS[3..]   three for each resource, requests one after another: the lock, its counter, the tombstone of the value
-- ARGV[4..]   four for each request: number of resources, value (the holder), TTL in ms, and the smallest allowed token
-- Returns     the number of requests if each is granted with its smallest allowed token; otherwise a line for each:
--   token                    the lock is granted, or was granted before to this value
--   held ttl_ms counter      another client holds a resource, for at most ttl_ms (-1: without a TTL); followed by the word
--                            `readers` if readers share it (share-v2.lua)
--   released                 this value was released before, so the request comes too late
--   amnesiac                 this server is new or has lost its data, and hasn't joined the quorum yet (admit.lua)
--   quarantined left_ms why  it is in a grace period (check.lua)
--   unrecovered until_ms     that period ended at until_ms, but its counters are not recovered yet (admit.lua)
--   broken message           a key contains something that is not a lock
--- @include "part/record"
if not is_checked then
  return 'unchecked'
end

-- The usual case: requests for one free resource each. It comes before the functions below are created, which would take
-- half of the time, and writes the proposed token as it was received, because formatting a number costs as much as
-- reading a key. It writes nothing for other requests; the code below handles them.
local answers, requests, proposed = {}, (#ARGV - 3) / 4, 0
if high_before and not until_ms and #KEYS == 2 + 3 * requests then
  -- MGET returns nil for a key that isn't a string, such as a shared lock, and on Kvrocks, SET NX overwrites one.
  local seen, others = redis.call('MGET', unpack(KEYS, 3)), redis.call('EXISTS', unpack(KEYS, 3))
  for i = 1, 3 * requests do
    others = seen[i] and others - 1 or others
  end
  for i = 1, others == 0 and requests or 0 do
    local lock, arg = 3 * i, 4 * i + 1
    if not seen[lock - 2] and not seen[lock] then
      local counter, shown = tonumber(seen[lock - 1]), ARGV[arg + 2]
      local token, last = tonumber(shown), counter or high
      if last < floor then
        last = floor
      end
      if token <= last then
        token = last + 1
        shown = string.format('%.0f', token)
      end
      -- This fails if an earlier request in this call has got the lock.
      if redis.call('SET', KEYS[lock], ARGV[arg] .. '|' .. shown, 'NX', 'PX', ARGV[arg + 1]) then
        if counter and token <= high then
          redis.call('SET', KEYS[lock + 1], shown, 'KEEPTTL')
        else
          redis.call('SET', KEYS[lock + 1], shown, 'PX', idle_ms)
          high = counter and token % 64 == 0 and token + 63 or token
        end
        answers[i] = shown
        proposed = shown == ARGV[arg + 2] and proposed + 1 or proposed
      end
    end
  end
  if proposed == requests then
    if high > high_before then
      redis.call('HSET', record, 'high', string.format('%.0f', high))
    end
    return requests
  end
end

--- @include "part/refusal"
--- @include "part/grant"

local refused, key = refusal(), 3
for i = 1, requests do
  local arg = 4 * i
  local last = key + 3 * ARGV[arg] - 1
  answers[i] = answers[i] or refused or grant(key, last, ARGV[arg + 1], ARGV[arg + 2], tonumber(ARGV[arg + 3]))
  key = last + 1
end
save_high()
return table.concat(answers, '\n')
