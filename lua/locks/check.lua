-- Decides whether this server may have lost locks, and starts a grace period if so (spec: check). Until that ends, the
-- server grants nothing new, and holders can reclaim their locks, as in NFSv4. The script gathers facts, tests each reason
-- for a grace period independently, and writes the longest.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- KEYS[2]      the client's witness key (part/witness.lua)
-- ARGV[3..11]  the client's options and memory: see `client`
-- Returns      `needs-facts - id since` if the client must look up facts and ask again. Otherwise these words, with `-` for
--              an empty one: `checked`; how scripts can detect a restart (witness, id, both or none); the server's ID;
--              `since`; 1 if a grace period has just begun, or else 0; the time left in it; the node and its term; the
--              eviction policy; and the cluster's epoch
--- @include "part/head"
--- @include "part/clock"
--- @include "part/server-id"
--- @include "part/token-clock"
--- @include "part/witness"

-- 1. Facts

local record, witness = KEYS[1], KEYS[2]

local client = {
  grace_ms = tonumber(ARGV[3]),
  -- How long a replaced master may go on accepting writes.
  overlap_ms = tonumber(ARGV[4]),
  -- The server's ID and the record's `since` at the client's last check. The ID is `?` if the server had none, and the
  -- client has reconnected since.
  last_id = ARGV[6],
  last_since_ms = tonumber(ARGV[9]),
  -- The reply to the client's own INFO, for services that refuse INFO in scripts.
  info = ARGV[7],
  -- The server's run ID if it has `appendfsync always`.
  synced_id = ARGV[8],
  -- The cluster nodes that the client has checked, as words `node:term=ms`. `ms` is the time since it first saw that term in
  -- a grace period, or -1. The word `*=epoch` gives the cluster's epoch before the client's first reconnect.
  nodes = ' ' .. ARGV[10],
  -- How long the client has been using this server.
  age_ms = tonumber(ARGV[11]),
}
-- is_alone          the quorum has no other server
-- skips_grace       the option restart: 'nothing'
-- trusts_disk       the option restart: 'disk'
-- distrusts_new     the option quarantineNewServers
-- is_first          report the eviction policy
-- is_sweep          the client doesn't use this record, so only a grace period is worth writing
-- has_reconnected   the client has reconnected within the last grace period
-- has_lost_a_node   the client has reconnected since it first checked a cluster node
-- has_facts         `info` and `synced_id` have been looked up
for flag in string.gmatch(ARGV[5], '%S+') do
  client[flag] = true
end

-- Clients with the same policy wait for the same reasons, and equally long. core/restart-check.ts builds the same name.
local policy_field = 'checked:' .. ARGV[3] .. (client.trusts_disk and ':disk' or '')
  .. (client.distrusts_new and ':new' or '') .. (client.is_alone and '' or ':quorum')

-- Clients with other options and of other versions share the record. What they write can start or lengthen a grace period,
-- but must never spare this client one.
-- high, floor            bounds for fencing tokens (part/counter.lua). Any client may write them
-- since                  the last moment at which a previous server can have granted a lock. Older versions write 0 for unknown
-- created                `since` and the server's ID, if `since` is only the date of the first check and not that of a loss
-- until, why             the end and the cause of the last grace period
-- grace                  the longest grace period that a client has asked for, ms
-- checked:<policy>       `since` and `grace` as a client with that policy has last checked them
-- begun                  present once a client of a quorum has admitted the server (admit.lua): `later` if the quorum
--                        had started without it
-- mark                   present while no client has admitted it (inspect.lua)
-- id, term, node         the process on which the data was last checked, its period as a master, and its cluster node
-- token-id, token-term   the same for clients that trust the data, and only protect their tokens
-- run                    the run ID, for clients of version 0.1
-- synced                 the process that has synced every write to its AOF
-- ready                  the process whose start has been dated by the rule of quarantineNewServers
local FIELDS = {
  'high', 'floor', 'since', 'created', 'until', 'why', 'grace', policy_field, 'begun', 'mark',
  'id', 'term', 'node', 'token-id', 'token-term', 'run', 'synced', 'ready',
}
local stored, changes = {}, {}
for i, value in ipairs(redis.call('HMGET', record, unpack(FIELDS))) do
  stored[FIELDS[i]] = value or ''
end
local high, since_ms, until_ms = tonumber(stored.high), tonumber(stored.since), tonumber(stored['until']) or 0
local grace_ms = math.max(client.grace_ms, tonumber(stored.grace) or 0)
local previous_id = stored.id ~= '' and stored.id or stored.run

local now, own_id = now_ms(), server_id()
local function fact(section, name)
  return info_field(own_id and info(section) or client.info, name)
end
local id = own_id or fact('server', 'run_id') or ''
-- Every promotion sets a new second replication ID. Zeros say nothing: Redis clears that ID when it frees its backlog.
local second_id = string.match(fact('replication', 'master_replid2') or '', '^0*(.*)')
local term = id .. '/' .. second_id
local encoding = redis.pcall('OBJECT', 'ENCODING', witness)
local has_witness = encoding == 'raw'
local was_reloaded = type(encoding) == 'string' and not has_witness
local needs_witness = type(encoding) ~= 'table' and not has_witness

local function set(field, value)
  value = type(value) == 'number' and string.format('%.0f', value) or value
  if value ~= stored[field] then
    changes[#changes + 1] = field
    changes[#changes + 1] = value
  end
end

local function save()
  if changes[1] then
    redis.call('HSET', record, unpack(changes))
  end
end

local function advance_tokens()
  set('high', math.max(high or 0, token_at(now)))
  set('floor', math.max(high or 0, token_at(now)))
end

local function signs()
  return has_witness and (own_id and 'both' or 'witness') or own_id and 'id' or 'none'
end

-- A master that restarts from a snapshot also has a second replication ID, but its backlog begins exactly there, and it
-- has never received a replication stream. A server that doesn't say counts as promoted.
local second_offset = fact('replication', 'second_repl_offset')
local function was_promoted()
  return (tonumber(fact('stats', 'total_net_repl_input_bytes')) or 0) > 0
    or not second_offset
    or (second_offset ~= '-1' and second_offset ~= fact('replication', 'repl_backlog_first_byte_offset'))
end

-- Dates a loss that the client noticed `ago_ms` ago. If the record has a `since`, the loss happened before that.
local function since_noticed(ago_ms)
  return since_ms or now - ago_ms + (was_promoted() and client.overlap_ms or 0)
end

-- Whether only clients with restart: 'nothing' have written the record, or nobody. Then the server hasn't joined a quorum.
local is_unused = not since_ms and stored.run == '' and stored.begun == ''
local function mark_as_outside()
  set('mark', stored.mark == '' and '-' or stored.mark)
end

-- A client that trusts the data still needs increasing tokens (spec: protectTokens). It has its own witness key and fields,
-- so that it doesn't hide a restart from other clients.
local function protect_tokens()
  local is_same_data = not was_reloaded and id ~= '' and term == stored['token-term']
  if (high and not is_same_data) or (not high and client.skips_grace) then
    advance_tokens()
  end
  set('token-id', id)
  set('token-term', term)
  -- The first ID lets other clients recognise a snapshot from before their own first check.
  set('id', previous_id == '' and id or stored.id)
end

if client.skips_grace then
  protect_tokens()
  -- Older versions take a record with `high` but no `since` for one that has never lost a lock.
  if is_unused then
    set('since', since_noticed(0))
    mark_as_outside()
  end
  save()
  has_witness = needs_witness and write_witness(witness) or has_witness
  return 'checked ' .. signs() .. ' - - 0 0 - - -'
end

-- A snapshot of a record that only clients that trust the data have checked can't be told from the original, so its date
-- proves nothing to the others.
local is_missing = not high and not since_ms
local was_never_checked = stored.term == '' and type(encoding) ~= 'string' and stored.why == ''
local dated_ms = since_ms
if since_ms == 0 or (was_never_checked and not client.trusts_disk) then
  since_ms = nil
end

local is_synced = client.synced_id == own_id
local may_be_synced = stored.synced ~= '' or (needs_witness and fact('persistence', 'aof_enabled') == '1')
local has_old_facts = own_id and client.synced_id ~= '' and not is_synced
if has_old_facts or (not client.has_facts and (not own_id or (may_be_synced and not client.trusts_disk))) then
  return 'needs-facts - ' .. (own_id or '-') .. ' ' .. (dated_ms and stored.since or '-')
end

local uptime_ms = 1000 * math.max(0, (own_id and tonumber(fact('server', 'uptime_in_seconds')) or 0) - 1)
local node = redis.pcall('CLUSTER', 'MYID')
node = type(node) == 'string' and node or ''
local cluster = node ~= '' and redis.pcall('CLUSTER', 'INFO')
cluster = type(cluster) == 'string' and cluster or ''

-- Whether the data has been loaded or copied since its last check.
local function is_replaced()
  if was_reloaded then
    return true
  elseif id == '' then
    return not has_witness and client.last_id == '?'
  end
  return previous_id ~= '' and id ~= previous_id and id ~= stored.run and (own_id ~= nil or not has_witness)
end

-- Whether the client last saw this record on another process, and in another state.
local function has_seen_other()
  return client.last_id ~= '' and client.last_id ~= id and client.last_since_ms ~= since_ms
end

-- Whether this process has kept its data, but another has been the master in between.
local function has_failed_back()
  local is_same_process = string.sub(stored.term, 1, #id + 1) == id .. '/'
  return (is_same_process and second_id ~= '' and term ~= stored.term)
    or (has_seen_other() and (since_ms or 0) > 0 and (client.last_since_ms or 0) > since_ms)
end

-- Whether this process has loaded every write of its predecessor (part/witness.lua).
local function has_whole_aof()
  return is_synced and redis.pcall('GET', witness) == previous_id and not was_promoted()
end

local function knows(prefix)
  return select(2, string.find(client.nodes, ' ' .. prefix, 1, true))
end

-- Returns how long the client has known that this node may have lost whole slots, and why; or nil (spec: suspicionOf).
local function suspected_ms()
  local last = knows(node .. ':' .. term .. '=')
  if last then
    local ms = tonumber(string.match(client.nodes, '^%S+', last + 1))
    return ms >= 0 and ms or nil, 'emptied'
  end
  local known_epoch = tonumber(string.match(client.nodes, ' %*=(%S+)'))
  if id == '' or not known_epoch then
    return nil
  end
  local epoch = tonumber(info_field(cluster, 'cluster_my_epoch')) or (client.has_lost_a_node and math.huge or 0)
  local has_restarted = node ~= '' and knows(node .. ':') and not knows(node .. ':' .. id .. '/')
  local is_young = client.has_lost_a_node and uptime_ms < client.age_ms
  return (has_restarted or is_young or (was_promoted() and epoch > known_epoch)) and 0 or nil, 'unsure'
end

-- 2. Reasons (spec: reasonsFor). Each gives the last moment at which a previous server can have granted a lock.

local begins_ms, why
local function wait(reason, ms)
  if not begins_ms or ms > begins_ms then
    begins_ms, why = ms, reason
  end
end

-- Holders need half a grace period after they can reach the server again, which was at most `delay_ms` after its start.
local MAX_DELAY_MS, started_ms = 900000, now - uptime_ms
local function since_ready(delay_ms)
  local ready_ms = client.has_reconnected and now or math.min(now, started_ms + delay_ms)
  return math.max(started_ms, ready_ms - math.floor(grace_ms / 2))
end

-- Redis doesn't say when it finished loading. A second for each key and each megabyte is over a hundred times what it needs.
local function load_ms()
  local keys = tonumber(fact('persistence', 'rdb_last_load_keys_loaded'))
  local bytes = (tonumber(fact('memory', 'used_memory')) or 0) + (tonumber(fact('persistence', 'aof_current_size')) or 0)
  return keys and math.min(1000 * keys + math.floor(bytes / 1000), MAX_DELAY_MS) or MAX_DELAY_MS
end

-- A record without `high` can be out of date too: the server may have joined the quorum after the snapshot.
local may_be_old = not is_missing and not client.trusts_disk
local has_other_data = may_be_old and is_replaced()
local has_lost_writes = has_other_data and not has_whole_aof()
if has_lost_writes and was_promoted() then
  wait('promoted', now + client.overlap_ms)
elseif may_be_old and not has_other_data and has_failed_back() then
  has_other_data = true
  wait('failback', now + client.overlap_ms)
end
if has_lost_writes then
  local has_moved = node ~= '' and node ~= stored.node
  wait(has_moved and 'moved' or 'restarted', since_ready(load_ms()))
end
if has_lost_writes and client.distrusts_new then
  wait('restarted', since_ready(MAX_DELAY_MS))
end
if has_seen_other() then
  wait('emptied', since_noticed(0))
end
local suspected, suspicion = suspected_ms()
if suspected then
  wait(was_promoted() and 'promoted' or suspicion, since_noticed(suspected))
end
-- A record also counts as new if a client without the option has created it, and it has never had a grace period.
if client.distrusts_new and stored.why == '' and (since_ms or now) < started_ms + MAX_DELAY_MS then
  wait('emptied', since_noticed(0))
end
-- A client with another policy may have found a loss first, and waited less. If it came too late to wait at all, it has only
-- changed `since` and advanced the tokens. Clients that trust the data also advance them, but leave `since` alone.
local has_late_loss = since_ms and stored.created ~= stored.since .. ' ' .. id
  and (tonumber(stored.floor) or 0) > token_at(since_ms + (tonumber(stored.grace) or 0))
local checked_ms = tonumber(string.match(stored[policy_field], '^%S*'))
local was_found_by_other = since_ms and checked_ms ~= since_ms and not (checked_ms and client.trusts_disk)
  and (checked_ms or stored.why ~= '' or has_late_loss)
if was_found_by_other then
  wait(stored.why ~= '' and stored.why or 'restarted', since_ms)
end
-- That client has also assumed a shorter start. The uptime is rounded to seconds.
local dates_start = client.distrusts_new and not client.trusts_disk and own_id
local has_restarted = was_found_by_other and since_ms >= started_ms - 2000 and (checked_ms or stored.why ~= 'emptied')
if dates_start and has_restarted and stored.ready ~= id and not was_promoted() then
  wait('restarted', since_ready(MAX_DELAY_MS))
end
-- An older version, or a client of this server alone, has used the server, and may have done so straight after a loss.
local is_outside = not client.is_alone and stored.begun == '' and until_ms == 0
local is_unproven = is_outside and high and not is_unused and stored.mark == ''
-- admit.lua has found the server empty, for a client that may have asked for a shorter grace period.
local is_latecomer = not client.is_alone and (stored.begun == 'later' or (stored.begun == '' and until_ms > 0))
if is_unproven or (is_latecomer and not checked_ms and stored.why == '') then
  wait('emptied', since_noticed(0))
end

-- 3. The record. A new one gets a `since` even without a reason, in case another client knows of a loss.

local was_waiting = until_ms > now
begins_ms = begins_ms or since_noticed(0)
-- A client with a longer grace period also lengthens the one that is running.
local is_lengthened = (why or was_waiting) and begins_ms + grace_ms > math.max(now, until_ms)
if client.is_sweep and not is_lengthened and not has_other_data then
  return 'checked - - - 0 0 - - -'
end

-- Even a period that is already over makes the server rejoin through admit.lua.
if is_lengthened or is_unproven then
  until_ms = begins_ms + grace_ms
  set('until', until_ms)
elseif is_outside then
  mark_as_outside()
end
if is_lengthened and why then
  set('why', (second_offset or why == 'emptied') and why or 'unsure')
end
if why and (is_lengthened or has_other_data) then
  advance_tokens()
elseif not high and client.is_alone then
  set('high', token_at(now))
end
-- Another client's longer grace period applies to this restart, and is then forgotten. A client that still needs it asks
-- for it again with its next lock.
local kept_grace_ms = has_other_data and client.grace_ms or grace_ms
set('grace', kept_grace_ms)
set('since', begins_ms)
if has_other_data then
  set('created', '')
elseif not since_ms and not why then
  set('created', string.format('%.0f %s', begins_ms, id))
end
set(policy_field, string.format('%.0f %.0f', begins_ms, kept_grace_ms))
set('node', node)
set('ready', dates_start or stored.ready)
local renews_witness = needs_witness or (has_witness and client.has_facts and own_id and not client.trusts_disk)
local synced_id = is_synced and not client.trusts_disk and own_id
if client.trusts_disk then
  protect_tokens()
elseif id ~= '' or has_other_data then
  set('id', id)
  set('term', term)
  set('run', own_id and fact('server', 'run_id') or stored.run)
elseif stored.term == '' then
  set('term', term)
end
if renews_witness and not client.trusts_disk then
  set('synced', synced_id or '')
end
save()
if renews_witness then
  has_witness = write_witness(witness, synced_id)
end
-- A sweep creates a record in every unused slot. Unless a client uses it, it expires once its absence would no longer start
-- another grace period.
local needed_until_ms = math.max(now, until_ms, client.distrusts_new and started_ms + MAX_DELAY_MS or 0)
for _, key in ipairs(KEYS) do
  if not client.is_sweep then
    redis.call('PERSIST', key)
  elseif is_missing or redis.call('PTTL', key) > 0 then
    redis.call('PEXPIRE', key, string.format('%.0f', needed_until_ms - now + grace_ms))
  end
end

local policy = client.is_first and fact('memory', 'maxmemory') ~= '0' and fact('memory', 'maxmemory_policy')
return table.concat({
  'checked',
  signs(),
  id == '' and '-' or id,
  string.format('%.0f', begins_ms),
  is_lengthened and not was_waiting and 1 or 0,
  string.format('%.0f', math.max(0, until_ms - now)),
  node .. ':' .. term,
  policy ~= 'noeviction' and policy or '-',
  info_field(cluster, 'cluster_current_epoch') or '-',
}, ' ')
