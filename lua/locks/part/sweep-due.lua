-- Returns whether a call that adds backups must also look for expired ones (part/backup.lua), as one in 16 does. Counting the
-- calls would slow every lock down. So this takes the golden ratio's multiples modulo 1, which are evenly spread whatever the
-- gaps between the tokens are.
local function is_sweep_due(token)
  return token % 65536 * 0.6180339887498949 % 1 < 1 / 16
end
