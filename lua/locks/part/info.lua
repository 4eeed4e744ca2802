local sections = {}

-- Returns a section of INFO, or an empty string if scripts may not call INFO.
local function info(section)
  sections[section] = sections[section] or redis.pcall('INFO', section)
  return type(sections[section]) == 'string' and sections[section] or ''
end

local function info_field(text, name)
  local value = string.match(text, '\n' .. name .. ':([^%s]+)')
  -- Every server of ElastiCache Serverless has the run ID 0.
  return (name ~= 'run_id' or value ~= '0') and value or nil
end
