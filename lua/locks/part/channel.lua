-- Returns the channel of a lock. A plain name may also be one of the user's channels, so the queue's name is used there.
local function channel_of(lock, queue, is_plain)
  return is_plain and queue or lock
end
