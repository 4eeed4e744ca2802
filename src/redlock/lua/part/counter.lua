-- Fencing counters never decrease, and `high` is never below any of them. A counter that has expired counts as `high`.
-- After data loss a counter may be older than the last grant, so it counts as at least `floor`, the value of `high` when
-- the grace period ended. An existing counter raises `high` in steps, so that few grants have to write the record.
local function raise_high(token, is_fresh)
  if token > high then
    high = is_fresh and token or math.min(math.ceil(token / 64) * 64, 9007199254740991)
  end
end

local function save_high()
  if high ~= high_before then
    redis.call('HSET', record, 'high', string.format('%.0f', high))
  end
end
