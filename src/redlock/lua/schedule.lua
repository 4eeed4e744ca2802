-- Internal. Keeps the time at which a periodic job is next due, by this server's clock. Callers hold the job's lock.
-- This is the generic cell rate algorithm with a tolerance of a quarter period on both sides: a run may start that early,
-- and may be that late without shifting the schedule. So runs are at least half a period apart, and one per period on average.
-- KEYS[1..]   one for each request: the schedule
-- ARGV[1..]   two for each request: the period in ms, and `read` or `advance`
-- Returns     a line for each request: due or early, as it was before the request
--- @include "part/clock"

local function schedule(key, period_ms, action)
  local now, tolerance_ms = now_ms(), period_ms / 4
  local due_ms = tonumber(redis.call('GET', key)) or 0
  local is_due = now >= due_ms - tolerance_ms
  if action == 'advance' then
    if now >= due_ms + period_ms - tolerance_ms then
      -- The first run, or the first after a missed period, starts a new schedule.
      due_ms = now + period_ms
    else
      due_ms = math.max(is_due and due_ms + period_ms or due_ms, now + period_ms - tolerance_ms)
    end
    redis.call('SET', key, string.format('%.0f', due_ms), 'PX', string.format('%.0f', due_ms + period_ms - now))
  end
  return is_due and 'due' or 'early'
end

local answers = {}
for i = 1, #KEYS do
  answers[i] = schedule(KEYS[i], tonumber(ARGV[2 * i - 1]), ARGV[2 * i])
end
return table.concat(answers, '\n')
