-- An exclusive lock is the string `value|token`. Returns the token if `holder` is such a string for this value.
local function token_of(holder, value)
  if holder and string.sub(holder, 1, #value + 1) == value .. '|' then
    return tonumber(string.sub(holder, #value + 2))
  end
end
