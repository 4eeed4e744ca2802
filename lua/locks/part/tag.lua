-- The last argument of every call is its tag, a number that the result must repeat (message/reply-tag.ts). The scripts' headers
-- describe their calls without it.

-- Removes the tag from ARGV, and returns the function that adds it to a result: before a string, or to an integer.
local function take_tag()
  local tag = table.remove(ARGV)
  return function(result)
    return type(result) == 'number' and tag + result or tag .. ' ' .. result
  end
end
