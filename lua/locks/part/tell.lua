-- Publishes with the command `publish`, and returns the number of subscribers. On a cluster it also uses PUBLISH, for
-- clients without sharded subscriptions.
-- A user without permission to publish still releases the lock; waiting clients then poll.
local function tell(publish, channel, message)
  local count = redis.pcall(publish, channel, message)
  count = type(count) == 'number' and count or 0
  if publish == 'SPUBLISH' and (redis.pcall('PUBSUB', 'NUMSUB', channel)[2] or 0) > 0 then
    count = count + redis.call('PUBLISH', channel, message)
  end
  return count
end
