-- Returns the channel on which a waiter is told of its turn. A semaphore's waiter has one for all permits, and its name is `+`,
-- its number of permits, a dot and its client.
--- @include "channel"
local function inbox_of(lock, queue, client)
  return (string.sub(client, 1, 1) == '+' and queue or channel_of(lock, queue)) .. ':to:' .. client
end
