-- The usual call is for one lock that nobody else wants. Its script answers it before it creates any other function or table,
-- because those would cost Redis a quarter more. A call that turns out not to be usual has written nothing, and takes the general path.

-- Returns `high`, `floor` and the backup of KEYS[3], if the witness key alone shows what part/record.lua would find: that the server
-- is checked, has joined its quorum, and is in no grace period.
local function read_open_record()
  local policy = ARGV[4]
  local found = redis.call('HMGET', KEYS[1], 'high', 'floor', 'held:' .. KEYS[3], 'since', 'grace', 'checked:' .. policy, 'until', 'begun')
  local high, floor, backup, since, grace_ms, last_check, until_ms, begun = unpack(found)
  local is_open = since and grace_ms and last_check == since .. ' ' .. grace_ms and not until_ms
    and (begun or not string.find(policy, ':quorum', 1, true))
  if policy == '0' then
    is_open = floor and floor ~= '0'
  end
  if high and is_open and redis.pcall('OBJECT', 'ENCODING', KEYS[2]) == 'raw' then
    return high + 0, (floor or 0) + 0, backup
  end
end
