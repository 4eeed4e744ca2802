-- The token clock: the token from which a server continues if its counters may be out of date. It grows by 100 per
-- millisecond, which is faster than a server can grant locks, so it exceeds every earlier token. It has 14 digits until
-- 2054, which Lua's `tostring` and cjson keep exact. core/token-clock.ts has the same formula.
local function token_at(ms)
  return ms + 99 * math.max(0, ms - 1700000000000)
end
