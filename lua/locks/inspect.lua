-- Reads a record for core/recovery-plan.ts (spec: inspect).
--
-- A server that hasn't joined the quorum gets a mark, which is lost with its other data. A client that finds the same mark again knows
-- that the server has neither lost data nor joined the quorum in between. The mark contains the run ID and the time, so
-- neither a repeated request nor a restart from older data can bring it back.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- ARGV[3]     flags
-- ARGV[4]     read_name
--   The flags are `run-id` if marks contain the run ID, and `quorum` if there are other servers. The name is unique
-- Returns     one of:
--   voting high= marks=          the marks, separated by commas, are those of all servers with which this one started.
--                                It is `later` if the quorum started without it, and missing if no quorum has admitted it
--   amnesiac now_ms= mark=       the server hasn't joined the quorum
--   quarantined left_ms= high=   it is in a grace period, or needs one
--   unrecovered until_ms= high=  that period is over, but admit.lua hasn't recovered the counters yet
--- @include "part/head"
--- @include "part/clock"
--- @include "part/info"

local tagged = read_head()
local flags, read_name = ARGV[3], ARGV[4]
local run_now = string.find(flags, 'run-id', 1, true) and info_field(info('server'), 'run_id') or ''
local stored_high, run, stored_until, mark, begun = unpack(redis.call('HMGET', KEYS[1], 'high', 'run', 'until', 'mark', 'begun'))
local high, until_ms = tonumber(stored_high), tonumber(stored_until)
local is_unproven = string.find(flags, 'quorum') and not begun and not until_ms
if not high or (is_unproven and mark) then
  if not mark or string.sub(mark, 1, #run_now + 1) ~= run_now .. '|' then
    mark = run_now .. '|' .. table.concat(redis.call('TIME'), '.') .. '|' .. read_name
    redis.call('HSET', KEYS[1], 'mark', mark)
  end
  return tagged(string.format('amnesiac now_ms=%.0f mark=%s', now_ms(), mark))
elseif is_unproven or (run_now ~= '' and run and run ~= '' and run ~= run_now) then
  -- The server may have lost locks, and check.lua hasn't started its grace period yet.
  return tagged(string.format('quarantined left_ms=0 high=%.0f', high))
elseif not until_ms then
  return tagged(string.format('voting high=%.0f', high) .. (begun and ' marks=' .. string.gsub(begun, ' ', ',') or ''))
elseif until_ms > now_ms() then
  return tagged(string.format('quarantined left_ms=%.0f high=%.0f', until_ms - now_ms(), high))
end
return tagged(string.format('unrecovered until_ms=%.0f high=%.0f', until_ms, high))
