-- The key and arguments with which every lock script begins.
-- KEYS[1]      record
-- ARGV[1..2]   database, naming
--   record     the hash that tracks restarts (check.lua). It comes first because a proxy such as twemproxy routes a script by
--              its first key, which keeps all locks on the record's shard
--   database   the database of the locks, or an empty string for the connection's. A server with one database ignores it
--   naming     `prefixed` if lock keys begin with tidelock's prefix, or `plain` if they are the caller's own names, as in the
--              redlock package
--- @include "tag"

-- Selects the database. Returns the function that tags a result, and whether the names are plain.
local function read_head()
  if ARGV[1] ~= '' then
    redis.pcall('SELECT', ARGV[1]) -- tidelock: ignore lost-error
  end
  return take_tag(), ARGV[2] == 'plain'
end
