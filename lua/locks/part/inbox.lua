-- How waiters are named, and where they listen. A waiter's name is one of:
--   client           it waits for one resource
--   +permits.client  it waits for any permit of a semaphore that has that many
--   *reservation     it gathers several resources (wait.lua), and listens on their locks' own channels
--- @include "channel"

local function is_gathering(waiter)
  return string.sub(waiter, 1, 1) == '*'
end

local function is_permit(waiter)
  return string.sub(waiter, 1, 1) == '+'
end

-- Returns the channel on which a waiter is told of its turn. A semaphore's waiter has one for all permits.
local function inbox_of(lock, queue, waiter, is_plain)
  return (is_permit(waiter) and queue or channel_of(lock, queue, is_plain)) .. ':to:' .. waiter
end
