-- Keeps the queues of fair locks (spec: line). They only decide the order; the locks themselves ensure exclusion.
-- As in Lamport's bakery algorithm, a client keeps the largest ticket that a quorum has given it. A later client meets it
-- on one of those servers, and gets a larger one.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- KEYS[2..]   two sorted sets for each resource: its clients by ticket, and the same clients by deadline
-- ARGV[3]     the command that notifies waiting clients: PUBLISH, or SPUBLISH on a cluster
-- ARGV[4..]   four for each request: number of resources; client; ticket; and how long the client keeps its place, ms.
--             The ticket 0 asks for a new one, -1 leaves the queues, and -2 also notifies the other clients
-- Returns     a line for each request: `place`, the largest number of clients ahead in any queue, and the ticket
--- @include "part/head"
--- @include "part/clock"

local function leave(queue, alive, waiter)
  redis.call('ZREM', queue, waiter)
  redis.call('ZREM', alive, waiter)
end

local function purge(queue, alive)
  for _, waiter in ipairs(redis.call('ZRANGEBYSCORE', alive, '-inf', now_ms())) do
    leave(queue, alive, waiter)
  end
end

local function next_ticket(queue, waiter)
  local mine = redis.call('ZSCORE', queue, waiter)
  local last = redis.call('ZREVRANGE', queue, 0, 0, 'WITHSCORES')[2]
  return tonumber(mine) or (tonumber(last) or 0) + 1
end

local function stand(first, last, waiter, ticket, life_ms)
  local before, wanted = 0, ticket
  for i = first, last, 2 do
    purge(KEYS[i], KEYS[i + 1])
    wanted = math.max(wanted, ticket > 0 and ticket or next_ticket(KEYS[i], waiter))
  end
  for i = first, last, 2 do
    redis.call('ZADD', KEYS[i], string.format('%.0f', wanted), waiter)
    redis.call('ZADD', KEYS[i + 1], string.format('%.0f', now_ms() + life_ms), waiter)
    for key = i, i + 1 do
      if redis.call('PTTL', KEYS[key]) < life_ms then
        redis.call('PEXPIRE', KEYS[key], life_ms)
      end
    end
    before = math.max(before, redis.call('ZRANK', KEYS[i], waiter))
  end
  return string.format('place %d %.0f', before, wanted)
end

local answers, key = {}, 2
for arg = 4, #ARGV, 4 do
  local last, ticket = key + 2 * ARGV[arg] - 1, tonumber(ARGV[arg + 2])
  if ticket < 0 then
    for i = key, last, 2 do
      leave(KEYS[i], KEYS[i + 1], ARGV[arg + 1])
      if ticket == -2 and redis.call('EXISTS', KEYS[i]) == 1 then
        redis.pcall(ARGV[3], KEYS[i], ARGV[arg + 1])
      end
    end
    answers[#answers + 1] = 'place 0 0'
  else
    answers[#answers + 1] = stand(key, last, ARGV[arg + 1], ticket, tonumber(ARGV[arg + 3]))
  end
  key = last + 1
end
return tagged(table.concat(answers, '\n'))
