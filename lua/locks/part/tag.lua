-- The last argument of every call is its tag, a number that the reply must repeat (message/reply-tag.ts). A string reply
-- begins with the tag, and an integer reply is added to it. The scripts' headers describe their calls without the tag.
local tag = table.remove(ARGV)

local function tagged(text)
  return tag .. ' ' .. text
end
