-- Decides whether this server may have lost locks, and starts a grace period if so (spec: check). Until that ends, the
-- server grants nothing new, and holders can reclaim their locks, as in NFSv4.
-- KEYS[1], ARGV[1..2]   as in part/head.lua
-- KEYS[2]      the client's witness key (part/witness.lua)
-- KEYS[3]      a key that never exists, if the connection must not be in database 0
-- ARGV[3..]    the client's options and memory: see check/client.lua
-- Returns      `needs-database` if the connection may be in database 0 after all,
--              `needs-facts - id since` if the client must look up facts and ask again, or `needs-slots` if it must first
--              check the hash slots that it knows. Otherwise these words, with `-` for an empty one: `checked`; how scripts
--              can detect a restart (witness, id, both or none); the server's ID; `since`; 1 if a grace period has just
--              begun, or else 0; the time left in it; the node and its term; the eviction policy; the cluster's epoch; the
--              reason (check/reasons.lua), for the transcripts; a different setup that another client is using; and the
--              server's traits (check/traits.lua)
--- @include "part/head"
--- @include "check/client"
--- @include "check/server"
--- @include "check/traits"
--- @include "check/record"
--- @include "check/older-versions"
--- @include "check/change"
--- @include "check/reasons"
--- @include "check/update"

-- A script can't ask for its database, but Redis refuses to move a key to the database that it is in.
if KEYS[3] and redis.pcall('MOVE', KEYS[3], 0) ~= 0 then
  return tagged('needs-database')
end

local client = read_client()
local server = read_server(client)
local record = read_record(client)

if client.skips_grace then
  protect_tokens(server, record, client)
  date_for_older_versions(server, record, client)
  save(record)
  server.has_witness = server.needs_witness and write_witness(KEYS[2]) or server.has_witness
  return tagged('checked ' .. signs_of(server) .. ' - - 0 0 - - - - - -')
end

if needs_facts(server, record, client) then
  return tagged('needs-facts - ' .. (server.own_id or '-') .. ' ' .. (record.since_ms and record.since or '-'))
end

forget_unproven_date(server, record, client)
read_cluster(server)
server.change = change_of(server, record, client)
local grace = plan_grace(server, record, client)
if client.is_sweep and not grace.is_lengthened and not server.change then
  return tagged('checked - - - 0 0 - - - - - -')
elseif needs_slots(server, client, grace) then
  return tagged('needs-slots')
end

write_grace(server, record, client, grace)
note_predecessor(server, record, client)
local other_setup = compare_setups(server, record, client)
write_process(server, record, client)
set_expiry(server, record, client, grace)

-- A second loss during a grace period counts as another beginning, because it may have undone the check of all slots.
local has_begun = grace.until_ms > server.now and (server.change or record.until_ms <= server.now)
return tagged(table.concat({
  'checked',
  signs_of(server),
  server.id == '' and '-' or server.id,
  whole(grace.since_ms),
  has_begun and 1 or 0,
  whole(math.max(0, grace.until_ms - server.now)),
  server.node_term,
  client.is_first and eviction_policy_of(server) or '-',
  info_field(server.cluster, 'cluster_current_epoch') or '-',
  grace.reason or '-',
  other_setup or '-',
  client.is_first and traits_of(server) or '-',
}, ' '))
