-- Keeps the time at which a periodic job is next due, by this server's clock (spec: schedule). Callers hold the job's lock.
-- This is the generic cell rate algorithm (GCRA): calls may be a quarter of a period early or late, so runs are at least
-- half a period apart, and one per period on average.
--
-- One call computes the next due time, and a second call stores it. The second carries an absolute time, so it does no harm
-- if it arrives late or twice.
-- KEYS[1]     the schedule
-- ARGV[1]     the period, ms
-- ARGV[2]     `read`, or the due time to store
-- Returns     `due next_due_ms` or `early` for a read, and otherwise `stored`
--- @include "part/tag"
--- @include "part/clock"

local key, period_ms, next_ms = KEYS[1], tonumber(ARGV[1]), tonumber(ARGV[2])
local now, tolerance_ms = now_ms(), period_ms / 4
local due_ms = tonumber(redis.call('GET', key)) or 0
-- The key expires one period after it is due. While the period is being changed, the shorter one limits how early a call may be.
local ttl_ms = redis.call('PTTL', key)
local stored_period_ms = ttl_ms < 0 and period_ms or math.max(0, now + ttl_ms - due_ms)

local function store(ms)
  redis.call('SET', key, string.format('%.0f', ms), 'PX', string.format('%.0f', math.max(1, ms + period_ms - now)))
end

if next_ms then
  if next_ms > due_ms then
    store(next_ms)
  end
  return tagged('stored')
elseif now >= due_ms - math.min(tolerance_ms, stored_period_ms / 4) then
  return tagged(string.format('due %.0f', math.max(due_ms, now - tolerance_ms) + period_ms))
elseif due_ms > now + period_ms + 2 * tolerance_ms then
  -- No run with this period can have set that time, so the period has been shortened.
  store(now + period_ms - tolerance_ms)
end
return tagged('early')
