-- Internal. Decides whether this server may have lost locks, and starts a grace period if so (as in NFSv4): until it
-- ends, the server grants nothing new, and holders can reclaim their locks. Clients run this script when they first use a
-- record, after a reconnect, and whenever another script answers `unchecked` (part/record.lua).
-- KEYS[1]   the record, a hash:
--             high, floor   bounds for fencing tokens (part/counter.lua); there is no `high` before the first lock
--             id            the server process that this data was last checked on
--             since         when the current grace period began, or would have begun; `until` is its end, `why` its cause
--             grace         the longest grace period that a client has asked for, ms
--             node          the cluster node that had this record
--             run, synced   kept up to date for clients of version 0.1
-- KEYS[2]   the witness (part/witness.lua)
-- ARGV[1]   the client's grace period, ms
-- ARGV[2]   how long a replaced master may go on accepting writes, ms
-- ARGV[3]   flags: `alone` (the quorum has no other server), `disk` (stored data is never out of date), `first` (report
--           the eviction policy), `sweep` (don't create a record), `reconnected` (the client has just done so),
--           `facts` (ARGV[5] and ARGV[6] have been looked up)
-- ARGV[4]   the id that this client saw last; `?` if it saw none and has reconnected since; otherwise empty
-- ARGV[5]   the reply to the client's own INFO, for services that refuse INFO in scripts; may be empty
-- ARGV[6]   the server's run id if it has `appendfsync always`; otherwise empty
-- ARGV[7]   `since` as this client saw it last
-- Returns   checked, the signs of a restart that scripts can see (witness, id, both or none), the id, `since`, whether a
--           grace period has just begun (0 or 1), and the policy if the server evicts keys; `-` is an empty word.
--           The first word is `needs-facts` instead if the request must be sent again with that flag.
--- @include "part/clock"
--- @include "part/server-id"
--- @include "part/witness"

local record, witness = KEYS[1], KEYS[2]
local grace_ms, overlap_ms, known_id = tonumber(ARGV[1]), tonumber(ARGV[2]), ARGV[4]
local flags = {}
for flag in string.gmatch(ARGV[3], '%S+') do
  flags[flag] = true
end

local kept = redis.call('HMGET', record, 'high', 'until', 'since', 'grace', 'id', 'run', 'node', 'synced')
local high, until_ms, since_ms = tonumber(kept[1]), tonumber(kept[2]), tonumber(kept[3])
local longest_ms = math.max(grace_ms, tonumber(kept[4]) or 0)
local encoding = redis.pcall('OBJECT', 'ENCODING', witness)
if flags.sweep and (not high or encoding == 'raw') then
  return 'checked - - - 0 -'
end

local now, own_id = now_ms(), server_id()
local function fact(section, name)
  return info_field(own_id and info(section) or ARGV[5], name)
end
local id = own_id or fact('server', 'run_id') or ''
local previous_id = kept[5] or kept[6] or ''

-- A master that restarts from a snapshot also has a second replication id, but its backlog begins exactly there, and it
-- has never received a replication stream. A server that doesn't say counts as promoted.
local function was_replica()
  local second = fact('replication', 'second_repl_offset')
  return (tonumber(fact('stats', 'total_net_repl_input_bytes')) or 0) > 0
    or not second
    or (second ~= '-1' and second ~= fact('replication', 'repl_backlog_first_byte_offset'))
end

-- Whether the data was last checked on another process, or has been loaded or copied since.
local function is_replaced()
  if type(encoding) == 'string' and encoding ~= 'raw' then
    return true
  elseif id == '' then
    return encoding ~= 'raw' and known_id == '?'
  end
  return previous_id ~= '' and id ~= previous_id and id ~= kept[6] and (own_id ~= nil or encoding ~= 'raw')
end

local function has_whole_aof()
  return ARGV[6] == own_id and redis.pcall('GET', witness) == previous_id and not was_replica()
end

local is_new, is_moved = not high and not since_ms, high and not flags.disk and is_replaced()
local needs_witness = not flags.disk and type(encoding) ~= 'table' and encoding ~= 'raw'
local may_be_synced = (kept[8] or '') ~= '' or (needs_witness and fact('persistence', 'aof_enabled') == '1')
local has_old_facts = own_id and ARGV[6] ~= '' and ARGV[6] ~= own_id
if has_old_facts or (not flags.facts and (may_be_synced or not own_id)) then
  return 'needs-facts - ' .. (own_id or '-') .. ' ' .. (kept[3] or '-')
end

local node = kept[7] or ''
if is_new or is_moved then
  local reply = redis.pcall('CLUSTER', 'MYID')
  node = type(reply) == 'string' and reply or ''
end

-- Locks may be missing if the data has been replaced, or if the client last saw a different process and a different record.
-- Holders then get one grace period, counted from the last moment at which the previous server can have granted a lock: the
-- start of this process, or after a promotion the moment when the old master must have stopped.
local is_suspect, why = known_id ~= '' and known_id ~= id and ARGV[7] ~= kept[3], 'emptied'
if is_moved and has_whole_aof() then
  since_ms = 0
elseif is_new or is_moved then
  local is_promoted = was_replica()
  local uptime_s = is_moved and own_id and tonumber(fact('server', 'uptime_in_seconds')) or 0
  since_ms = is_promoted and now + overlap_ms or now - 1000 * math.max(0, uptime_s - 1)
  if flags.reconnected then
    -- Loading its data, or a load balancer, may have kept all holders from the new process until now.
    since_ms = math.max(since_ms, now - math.floor(longest_ms / 2))
  end
  if is_moved then
    is_suspect = true
    why = not fact('replication', 'second_repl_offset') and 'unsure'
      or is_promoted and 'promoted'
      or node ~= '' and node ~= kept[7] and 'moved'
      or 'restarted'
  end
end

local changes, has_begun = {}, false
local function set(field, value, before)
  value = type(value) == 'number' and string.format('%.0f', value) or value
  if value ~= before then
    changes[#changes + 1] = field
    changes[#changes + 1] = value
  end
end

local ends_ms, is_waiting = (since_ms or 0) + longest_ms, (until_ms or 0) > now
if (is_suspect or is_waiting) and ends_ms > math.max(now, until_ms or 0) then
  has_begun = not is_waiting
  set('until', ends_ms)
  set('high', high or 0, kept[1])
  if has_begun or is_moved then
    set('why', why)
  end
elseif is_moved and since_ms > 0 and not until_ms then
  -- The grace period has passed, but the counters may be old: tokens continue from the clock.
  set('high', math.max(high, now))
  set('floor', math.max(high, now))
elseif not high and flags.alone then
  set('high', now)
end

-- If another client asked for a longer grace period, it applies to this restart and is then forgotten. A client that
-- still needs it asks again with its next lock.
set('grace', is_moved and grace_ms or longest_ms, kept[4])
set('since', since_ms or 0, kept[3])
set('node', node, kept[7] or '')
if not flags.disk and (id ~= '' or is_moved) then
  set('id', id, kept[5])
  set('run', own_id and fact('server', 'run_id') or kept[6] or '', kept[6])
end
if changes[1] then
  redis.call('HSET', record, unpack(changes))
end
if needs_witness or (encoding == 'raw' and flags.facts and own_id and not flags.disk) then
  encoding = write_witness(record, witness, ARGV[6] == own_id and own_id)
end

local policy = flags.first and fact('memory', 'maxmemory') ~= '0' and fact('memory', 'maxmemory_policy')
local signs = encoding == 'raw' and (own_id and 'both' or 'witness') or own_id and 'id' or 'none'
return table.concat({
  'checked',
  signs,
  id == '' and '-' or id,
  string.format('%.0f', since_ms or 0),
  has_begun and 1 or 0,
  policy ~= 'noeviction' and policy or '-',
}, ' ')
