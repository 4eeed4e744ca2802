-- The key and arguments with which every lock script begins.
-- KEYS[1]   the record (check.lua). It comes first because a proxy such as twemproxy routes a script by its first key, which
--           keeps all locks on the record's shard
-- ARGV[1]   the database of the locks, or an empty string for the connection's. A server with one database ignores it
-- ARGV[2]   `prefixed` if lock keys begin with tidelock's prefix, or `plain` if they are the caller's own names, as in the
--           redlock package
--- @include "tag"
local is_plain = ARGV[2] == 'plain' -- tidelock: ignore unused-local
if ARGV[1] ~= '' then
  redis.pcall('SELECT', ARGV[1]) -- tidelock: ignore lost-error
end
