-- Restarts the idle time of the marks that a holder has just used.
-- KEYS[1..]      the mark of each resource that the lock covers
-- ARGV[1]        the token
-- ARGV[2]        how long an unused mark is kept, ms
-- Returns        the number of marks that still contain the token
-- By hand        redis-cli --eval touch.lua fence:{orders} , 42 60000
-- Atomic because a later holder may enter with another idle time between the check and PEXPIRE.
local touched = 0
for i = 1, #KEYS do
  if redis.call('GET', KEYS[i]) == ARGV[1] then
    touched = touched + redis.call('PEXPIRE', KEYS[i], ARGV[2])
  end
end
return touched
