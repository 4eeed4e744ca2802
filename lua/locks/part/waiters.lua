-- A lock's queue is a sorted set of `client ttl_ms queued_at_ms value`, scored by ticket. Clients choose their tickets,
-- so that all servers of a quorum agree on the order. Waiters repeat their requests every second.
--- @include "clock"
local QUEUE_TTL_MS = 3000

local function enqueue(queue, ticket, client, ttl_ms, value)
  redis.call('ZADD', queue, ticket, string.format('%s %s %.0f %s', client, ttl_ms, now_ms(), value))
  redis.call('PEXPIRE', queue, QUEUE_TTL_MS)
end

-- Returns the number of entries removed. A semaphore's entries have a mark before the client (permit.lua).
local function leave(queue, ticket, client)
  local count = 0
  for _, entry in ipairs(redis.call('ZRANGEBYSCORE', queue, ticket, ticket)) do
    if string.match(entry, '^[+?]?(%S+)') == client then
      count = count + redis.call('ZREM', queue, entry)
    end
  end
  return count
end

-- Returns whether this server knows that a channel has no subscriber.
local function is_unheard(channel)
  return redis.pcall('PUBSUB', 'NUMSUB', channel)[2] == 0 and (redis.pcall('PUBSUB', 'SHARDNUMSUB', channel)[2] or 0) == 0
end
