-- Requests exclusive locks on several resources, for callers that have waited too long for all of them to be free at once
-- (spec: gather). A refused request reserves its resources in order, up to the first that is taken, and joins the queue of
-- that one. The fixed order keeps two such callers from blocking each other.
-- KEYS[1..2], ARGV[1..5]   as in part/record.lua
-- KEYS[3..]   for each request: three keys for each resource, as in acquire.lua; then the queue of each resource
-- ARGV[6..]   six for each request: number of resources; value; TTL in ms, or 0 to leave the queues; smallest token;
--             ticket; and the value of the reservations
-- Returns     a line for each request, as acquire.lua
--- @include "part/record"
if not is_checked then
  return 'unchecked'
end
--- @include "part/refusal"
--- @include "part/grant"
--- @include "part/queue"

local refused = refusal()

local function gather(first, count, value, ttl_ms, least, ticket, reservation)
  local last, client = first + 3 * count - 1, '*' .. reservation
  for i = 1, count do
    leave(KEYS[last + i], ticket, client)
  end
  if ttl_ms == '0' then
    return 'released'
  end
  local answer = refused or grant(first, last, value, ttl_ms, tonumber(least), reservation)
  for i = 1, string.find(answer, '^held') and count or 0 do
    local lock = KEYS[first + 3 * (i - 1)]
    if redis.call('EXISTS', lock) == 1 and not token_of(redis.call('MGET', lock)[1], reservation) then
      enqueue(KEYS[last + i], ticket, client, ttl_ms, reservation)
      break
    end
    redis.call('SET', lock, reservation .. '|0', 'PX', QUEUE_TTL_MS)
  end
  return answer
end

local answers, key = {}, 3
for arg = 6, #ARGV, 6 do
  answers[#answers + 1] = gather(key, tonumber(ARGV[arg]), unpack(ARGV, arg + 1, arg + 5))
  key = key + 4 * ARGV[arg]
end
save_high()
return table.concat(answers, '\n')
