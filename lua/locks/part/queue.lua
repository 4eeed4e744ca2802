-- A lock's queue is a sorted set of `client ttl_ms queued_at_ms value`, scored by ticket. Clients choose their tickets,
-- so that all servers of a quorum agree on the order. Waiters repeat their requests every second.
--- @include "clock"
local QUEUE_TTL_MS = 3000

local function enqueue(queue, ticket, client, ttl_ms, value)
  redis.call('ZADD', queue, ticket, string.format('%s %s %.0f %s', client, ttl_ms, now_ms(), value))
  redis.call('PEXPIRE', queue, QUEUE_TTL_MS)
end

local function leave(queue, ticket, client)
  for _, entry in ipairs(redis.call('ZRANGEBYSCORE', queue, ticket, ticket)) do
    if string.sub(entry, 1, #client + 1) == client .. ' ' then
      redis.call('ZREM', queue, entry)
    end
  end
end
