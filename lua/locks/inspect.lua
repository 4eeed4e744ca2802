-- Reads a record for core/recovery-plan.ts (spec: inspect).
--
-- A server that hasn't joined the quorum gets a mark, which is lost with its other data. A client that finds the same mark again knows
-- that the server has neither lost data nor joined the quorum in between. The mark contains the run ID and the time, so
-- neither a repeated request nor a restart from older data can bring it back.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- ARGV[3..4]  flags: `run-id` if marks contain the run ID, and `quorum` if there are other servers; and a unique name
--             for this read
-- Returns     one of:
--   voting high marks          the marks are those of all servers with which this one started
--   amnesiac now_ms mark
--   quarantined left_ms high
--   unrecovered until_ms high
--- @include "part/head"
--- @include "part/clock"
--- @include "part/server-id"

local run_now = string.find(ARGV[3], 'run-id', 1, true) and info_field(info('server'), 'run_id') or ''
local kept = redis.call('HMGET', KEYS[1], 'high', 'run', 'until', 'mark', 'begun')
local high, run, until_ms, mark = tonumber(kept[1]), kept[2], tonumber(kept[3]), kept[4]
local is_unproven = string.find(ARGV[3], 'quorum') and not kept[5] and not until_ms
if not high or (is_unproven and mark) then
  if not mark or string.sub(mark, 1, #run_now + 1) ~= run_now .. '|' then
    mark = run_now .. '|' .. table.concat(redis.call('TIME'), '.') .. '|' .. ARGV[4]
    redis.call('HSET', KEYS[1], 'mark', mark)
  end
  return tagged(string.format('amnesiac %.0f %s', now_ms(), mark))
elseif is_unproven or (run_now ~= '' and run and run ~= '' and run ~= run_now) then
  -- The server may have lost locks, and check.lua hasn't started its grace period yet.
  return tagged(string.format('quarantined 0 %.0f', high))
elseif not until_ms then
  return tagged(string.format('voting %.0f', high) .. (kept[5] and ' ' .. kept[5] or ''))
elseif until_ms > now_ms() then
  return tagged(string.format('quarantined %.0f %.0f', until_ms - now_ms(), high))
end
return tagged(string.format('unrecovered %.0f %.0f', until_ms, high))
