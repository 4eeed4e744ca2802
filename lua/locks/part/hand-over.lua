-- Passes a lock that has just been released to the first waiter in its queue (spec: handOver). Only that waiter is told,
-- on the channel `<channel>:to:<client>`:
--   value token waited_ms   the lock is granted
--   try                     ask for the lock now
--   later                   ask for it after other waiters have had their chance
--- @include "clock"

-- Waiters repeat their requests every second, so one that has been silent for this long is frozen or cut off.
local STALE_MS = 3000
local RESERVED_MS = 1000
local MAX_SKIPPED = 128

-- Returns the subscriber counts of two channels, or nil if this user may not call PUBSUB.
local function subscribers(one, other)
  local plain = redis.pcall('PUBSUB', 'NUMSUB', one, other)
  local sharded = publish == 'SPUBLISH' and redis.pcall('PUBSUB', 'SHARDNUMSUB', one, other) or {}
  if plain[2] then
    return plain[2] + (sharded[2] or 0), plain[4] + (sharded[4] or 0)
  end
end

-- Keeps others out until the waiter has asked for the lock. A reservation is a lock with the token 0.
local function reserve(lock, queue, entry, value)
  redis.call('ZREM', queue, entry)
  redis.call('SET', lock, value .. '|0', 'PX', RESERVED_MS)
end

-- Returns whether a waiter has been told that the lock is its own. `grant_to(value, ttl_ms)` may store the lock and return
-- its token. If it doesn't, the lock is reserved.
local function hand_over(lock, queue, last_token, grant_to)
  local broadcast = channel_of(lock, queue)
  for _ = 1, MAX_SKIPPED do
    local entry = redis.call('ZRANGE', queue, 0, 0)[1]
    if not entry then
      return false
    end
    local client, ttl_ms, queued_ms, value = string.match(entry, '^(%S+) (%d+) (%d+) (%S+)$')
    local channel, waited_ms = broadcast .. ':to:' .. client, math.max(0, now_ms() - queued_ms)
    local listening, unqueued = subscribers(channel, broadcast)
    if string.sub(client, 1, 1) == '*' and waited_ms < STALE_MS then
      -- A caller that gathers several resources (wait.lua) is woken by the published release.
      reserve(lock, queue, entry, value)
      return false
    elseif listening ~= 0 and waited_ms < STALE_MS then
      -- Readers, callers that want several resources and clients of version 0.1 aren't in the queue, but listen on the
      -- lock's own channel. While there are any, they go first at every second release.
      if not listening or (unqueued > 0 and last_token % 2 == 1) then
        tell(channel, listening and 'later' or 'try')
        return false
      end
      local token = grant_to and grant_to(value, ttl_ms)
      if token then
        redis.call('ZREM', queue, entry)
        tell(channel, string.format('%s %s %.0f', value, token, waited_ms))
      else
        reserve(lock, queue, entry, value)
        tell(channel, 'try')
      end
      return true
    end
    -- This waiter loses its place. It is still told, because a server behind a proxy may not see a subscriber that exists.
    tell(channel, 'try')
    redis.call('ZREM', queue, entry)
  end
  return false
end
