-- Returns a `held` answer. It only names a holder that has a label, because any other string may be the user's own data.
local function format_held(left_ms, counter, by, stored)
  local value = string.match(stored or '', '^(%S+@%S*)|%d+$')
  return string.format('held left_ms=%.0f counter=%.0f', left_ms, counter) .. (by and ' by=' .. by or '')
    .. (value and ' holder=' .. value or '')
end
