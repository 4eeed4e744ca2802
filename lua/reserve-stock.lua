-- Reserves stock of several items for one order: all of them or none.
-- KEYS[1..n]    the stock counters, one for each line of the order; an item may be listed more than once
-- KEYS[n+1]     the order (a hash of item key to quantity)
-- ARGV[1..n]    the quantities wanted: integers, 0 or more
-- Returns       'OK', or the key of the first item that does not have enough. Bad input is an error, and changes nothing.
-- Not idempotent: if your client resends the call after a lost reply, as ioredis does, it reserves the stock twice.
-- Atomic because every counter is checked before the first is changed, in one script.
local items = #KEYS - 1
local function is_integer(text)
  return text == '0' or string.match(text, '^%-?[1-9]%d*$') ~= nil
end

redis.call('HLEN', KEYS[items + 1]) -- fails before the first write if the order isn't a hash
local wanted = {}
for i = 1, items do
  local quantity = tonumber(ARGV[i])
  if not quantity or quantity < 0 or not is_integer(ARGV[i]) then
    return redis.error_reply('ERR the quantity of ' .. KEYS[i] .. ' must be an integer, 0 or more')
  end
  local stock = redis.call('GET', KEYS[i]) or '0'
  if not is_integer(stock) then
    return redis.error_reply('ERR the stock in ' .. KEYS[i] .. ' is not an integer')
  end
  wanted[KEYS[i]] = (wanted[KEYS[i]] or 0) + quantity
  if tonumber(stock) < wanted[KEYS[i]] then
    return KEYS[i]
  end
end
for i = 1, items do
  redis.call('DECRBY', KEYS[i], ARGV[i])
  redis.call('HINCRBY', KEYS[items + 1], KEYS[i], ARGV[i])
end
return redis.status_reply('OK')
