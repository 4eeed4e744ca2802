-- Keeps the queues of fair locks (spec: line). They only decide the order; the locks themselves ensure exclusion.
-- As in Lamport's bakery algorithm, a client keeps the largest ticket that a quorum has given it. A later client meets it
-- on one of those servers, and gets a larger one.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- KEYS[2..]   for each resource: by_ticket, by_deadline
-- ARGV[3]     publish
-- ARGV[4..]   for each request: count, waiter, ticket, life_ms, action
--   Both keys are sorted sets of the same waiters. The ticket is `new` at first. `action` is `stay` to keep a place for `life_ms`,
--   `leave`, or `give-up`, which leaves and notifies the other clients
-- Returns     a line for each request: `place ahead= ticket=`, with the largest number of clients ahead in any queue; or `left`
--- @include "part/head"
--- @include "part/clock"

local tagged = read_head()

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

-- Without a ticket, the client gets one that puts it last in every queue in which it has no place yet.
local function stay(first, last, waiter, given_ticket, life_ms)
  local ahead, ticket = 0, given_ticket or 0
  for i = first, last, 2 do
    purge(KEYS[i], KEYS[i + 1])
    ticket = given_ticket or math.max(ticket, next_ticket(KEYS[i], waiter))
  end
  for i = first, last, 2 do
    local queue, alive = KEYS[i], KEYS[i + 1]
    redis.call('ZADD', queue, string.format('%.0f', ticket), waiter)
    redis.call('ZADD', alive, string.format('%.0f', now_ms() + life_ms), waiter)
    for key = i, i + 1 do
      if redis.call('PTTL', KEYS[key]) < life_ms then
        redis.call('PEXPIRE', KEYS[key], life_ms)
      end
    end
    ahead = math.max(ahead, redis.call('ZRANK', queue, waiter))
  end
  return string.format('place ahead=%d ticket=%.0f', ahead, ticket)
end

local publish, answers, key = ARGV[3], {}, 2
for arg = 4, #ARGV, 5 do
  local count, waiter, ticket, life_ms, action = unpack(ARGV, arg, arg + 4)
  local last = key + 2 * count - 1
  if action == 'stay' then
    answers[#answers + 1] = stay(key, last, waiter, tonumber(ticket), tonumber(life_ms))
  else
    for i = key, last, 2 do
      leave(KEYS[i], KEYS[i + 1], waiter)
      if action == 'give-up' and redis.call('EXISTS', KEYS[i]) == 1 then
        redis.pcall(publish, KEYS[i], waiter)
      end
    end
    answers[#answers + 1] = 'left'
  end
  key = last + 1
end
return tagged(table.concat(answers, '\n'))
