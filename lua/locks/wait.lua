-- Requests exclusive locks on one resource each. A refused request joins the lock's queue, so that a release can hand the
-- lock over to it (spec: wait).
-- KEYS[1..2], ARGV[1..5]   as in part/record.lua
-- KEYS[3..]   four for each request: the lock, its counter, the value's tombstone, and its queue
-- ARGV[6..]   six for each request: value; TTL in ms, or 0 to leave the queue; smallest token; ticket; client; and the
--             value of the client's previous request, whose place or lock this one takes over
-- Returns     a line for each request, as acquire.lua. `held` ends in `unqueued` if the holder is tidelock 0.1 or the
--             redlock package, whose releases ignore the queue
--- @include "part/record"
if not is_checked then
  return 'unchecked'
end
--- @include "part/refusal"
--- @include "part/grant"
--- @include "part/queue"

local refused = refusal()

local function wait(key, value, ttl_ms, least, ticket, client, previous)
  local queue = KEYS[key + 3]
  leave(queue, ticket, client)
  if ttl_ms == '0' then
    return 'released'
  end
  local answer = refused or grant(key, key + 2, value, ttl_ms, tonumber(least), previous)
  if not string.find(answer, '^held') then
    return answer
  end
  enqueue(queue, ticket, client, ttl_ms, value)
  -- Only the values of later versions have a label, which follows the `@`.
  local holder = redis.pcall('GET', KEYS[key])
  return type(holder) == 'string' and not string.find(holder, '@', 1, true) and answer .. ' unqueued' or answer
end

local answers = {}
for i = 1, (#ARGV - 5) / 6 do
  answers[i] = wait(4 * i - 1, unpack(ARGV, 6 * i, 6 * i + 5))
end
save_high()
return table.concat(answers, '\n')
