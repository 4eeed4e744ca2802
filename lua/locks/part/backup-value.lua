-- The value of a backup is the time at which its lock expires, followed by the lock's `value|token`, or by `readers`. These two
-- functions take and return false instead of `readers`.
local function format_backup(ends_ms, content)
  return string.format('%.0f ', ends_ms) .. (content or 'readers')
end

local function parse_backup(backup)
  local ends_ms, content = string.match(backup, '^(%d+) (.*)')
  return tonumber(ends_ms), content ~= 'readers' and content
end
