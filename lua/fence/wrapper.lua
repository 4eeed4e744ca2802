-- The script that redisFence sends: the check of guard.lua around your own script, with a reply that identifies its call.
-- KEYS[1..n]     the mark of each resource that the lock covers; then the keys of your script
-- ARGV[1]        n
-- ARGV[2]        the token; then the arguments of your script; and last, a tag that identifies the call
-- Returns        the tag, and an array with the result of your script; or its error; or the error STALETOKEN n highest tag
-- By hand        redis-cli --eval wrapper.lua fence:{orders} , 1 42 my-tag
-- Atomic because a later holder may not enter, read and write between the check and the write.
local tidelock_fence_tag = table.remove(ARGV)
do
  local marks, token = tonumber(table.remove(ARGV, 1)), table.remove(ARGV, 1)
  for i = 1, marks do
    local mark = redis.call('GET', table.remove(KEYS, 1))
    if mark ~= token then
      return redis.error_reply('STALETOKEN ' .. i .. ' ' .. (mark or '0') .. ' ' .. tidelock_fence_tag)
    end
  end
end
local reply = (function()
  -- Your script goes here.
end)()
if type(reply) == 'table' then
  local err, verbatim = rawget(reply, 'err'), rawget(reply, 'verbatim_string')
  if type(err) == 'string' then
    -- Your script may check a second lock with guard.lua, and that refusal needs the tag too.
    reply.err = err:gsub('STALETOKEN %d+ %d+%S*', '%0 ' .. tidelock_fence_tag, 1)
    return reply
  end
  -- Kvrocks, which has no REDIS_VERSION, crashes on a verbatim string inside an array.
  if type(verbatim) == 'table' and not rawget(redis, 'REDIS_VERSION') then
    reply = verbatim.string
  end
end
-- At this depth, Upstash's SDK decodes a value just as it decodes a whole reply.
return { tidelock_fence_tag, { reply } }
