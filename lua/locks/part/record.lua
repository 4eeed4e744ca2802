-- Reads the record, and sets `is_checked` if the data is still the data that check.lua saw (spec: isChecked). Otherwise a
-- script that depends on it answers `unchecked`, and the client runs check.lua and retries.
-- KEYS[2]   the client's witness key (witness.lua)
-- ARGV[3]   how to detect a restart: `witness`; `id` or `token-id`, to also compare that field of the record with the
--           server's ID; or `record` if the server offers neither
-- ARGV[4]   the client's grace period, ms. The record must guarantee at least as much. With 0, grace periods are ignored
-- ARGV[5]   how long an unused fencing counter is kept, ms
--- @include "head"
local record, sign, idle_ms = KEYS[1], ARGV[3], ARGV[5] -- tidelock: ignore unused-local
local kept = redis.call('HMGET', record, 'high', 'until', 'floor', 'grace')
local high, until_ms, floor = tonumber(kept[1]), tonumber(kept[2]), tonumber(kept[3]) or 0 -- tidelock: ignore unused-local
local high_before, is_checked = high, false -- tidelock: ignore unused-local
if ARGV[4] == '0' then
  is_checked, until_ms = high ~= nil, nil
else
  is_checked = kept[4] == ARGV[4] or (tonumber(kept[4]) or 0) > tonumber(ARGV[4])
end
if sign == 'witness' then
  is_checked = is_checked and redis.pcall('OBJECT', 'ENCODING', KEYS[2]) == 'raw'
elseif sign ~= 'record' then
--- @include "server-id"
  local encoding = redis.pcall('OBJECT', 'ENCODING', KEYS[2])
  is_checked = is_checked
    and server_id() == redis.call('HGET', record, sign)
    and (type(encoding) ~= 'string' or encoding == 'raw')
end
