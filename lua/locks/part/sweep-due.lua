-- Returns whether a call that adds this many backups must also look for expired ones (part/backup.lua), as one in 16 backups does.
-- Counting them would slow every lock down. So this takes the golden ratio's multiples modulo 1, which are evenly spread
-- whatever the gaps between the tokens are.
local function is_sweep_due(token, count)
  return token % 65536 * 0.6180339887498949 % 1 < count / 16
end
