-- A value identifies one attempt to get a lock. It has no spaces, and looks like `5f0c…-7@web-7:4211`, with a label after the `@`.
-- An exclusive lock is stored as the string `value|token`. The token 0 marks a reservation, which keeps others out until a
-- waiter has asked for the lock.

-- Returns the token if `holder` is an exclusive lock of this value.
local function token_of(holder, value)
  if holder and string.sub(holder, 1, #value + 1) == value .. '|' then
    return tonumber(string.sub(holder, #value + 2))
  end
end
