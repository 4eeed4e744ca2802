/** The lock client of tidelock 0.19.0, as frozen by `npm run record`. Don't edit it. */
var Ub=Object.defineProperty;var Kb=(n,e)=>{for(var t in e)Ub(n,t,{get:e[t],enumerable:!0})};function Zu(n){return n.includes("://")||/^[^:]*:.*@/s.test(n)}function em(n){for(let e of[n,n.lastNodeError]){let{command:t}=Object(e);/^(auth|hello)$/i.test(String(t?.name))&&Reflect.set(Object(e),"command",{...t,args:["***"]})}return n}var Ju=/, with args beginning with: .*/;function tm(n){let{lastNodeError:e,origin:t,previousErrors:r}=n;for(let o of[n,e,t,r].flat().map(Object))if(o.command?.args!==void 0&&Reflect.set(o,"command",{name:o.command.name,args:["***"]}),o.args!==void 0&&Reflect.set(o,"args",["***"]),!!Ju.test(o.message))for(let s of["stack","message"])Reflect.set(o,s,String(o[s]).replace(Ju,""))}function Nt(n){if(typeof n=="string")return Zu(n)?"a URL":`the string '${n}'`;if(typeof n=="bigint")return`${n}n`;if(typeof n=="function")return"a function";if(typeof n!="object"||n===null)return String(n);if(Array.isArray(n))return"an array";let e=Object.prototype.toString.call(n).slice(8,-1);return e==="Date"&&Number.isNaN(Number(n))?"an invalid Date":e==="Object"?"an object":`${/^[AEIO]/.test(e)?"an":"a"} ${e}`}function qt(n,e,t){return`${n} must be ${e}, got ${Nt(t)}`}function bo(n,e){if(typeof e=="boolean")return e;throw new TypeError(qt(n,"true or false",e))}function nm(n){for(let[e,t]of Object.entries(n))bo(e,t??!1)}function yr(n,e){if(typeof e=="function")return e;throw new TypeError(qt(n,"a function",e))}function Ft(n,e,t){if(t.includes(e))return e;throw new TypeError(qt(n,`one of ${t.join(", ")}`,e))}function F(n,e,t,r){if(Number.isInteger(e)&&e>=t&&e<=r)return e;throw new RangeError(qt(n,`a whole number from ${t} to ${r}`,e))}function Zt(n,e,t,r){if(typeof e=="number"&&e>=t&&e<=r)return e;throw new RangeError(qt(n,`a number from ${t} to ${r}`,e))}var Qb=.3333333333333333;function om(n,e,t){let o=Object.hasOwn(t,n)?n:$b(n,[...e,...Object.keys(t)]);if(o===void 0)return e.length===0?"it accepts no options":`valid options are ${e.join(", ")}`;let s=e.includes(o)?o:t[o];return e.includes(s)?`did you mean '${s}'?`:s}function $b(n,e){let t=rm(n);if(t===""||t.length>64)return;let r,o=Number.POSITIVE_INFINITY;for(let s of e){let i=jb(t,rm(s));i>=o||(o=i,r=s)}return r}function rm(n){return n.replace(/[^a-z0-9]/gi,"").toLowerCase()}function jb(n,e){let t=n.length<e.length?n:e,r=n.length<e.length?e:n;if(t.length>=3&&r.startsWith(t))return(r.length-t.length)/r.length;let o=Math.max(1,r.length*Qb);if(r.length-t.length>o)return Number.POSITIVE_INFINITY;let s=0;for(let a=0;a<r.length;a++)if(!t.includes(r.charAt(a))&&++s>o)return Number.POSITIVE_INFINITY;let i=Yb(n,e);return i<=o?i/r.length:Number.POSITIVE_INFINITY}function Yb(n,e){let t=[],r=Array.from({length:e.length+1},(o,s)=>s);for(let o=1;o<=n.length;o++){let s=[o];for(let i=1;i<=e.length;i++){let a=n[o-1]===e[i-1]?0:1,c=Math.min(wo(r,i)+1,wo(s,i-1)+1,wo(r,i-1)+a);o>1&&i>1&&n[o-1]===e[i-2]&&n[o-2]===e[i-1]&&(c=Math.min(c,wo(t,i-2)+1)),s.push(c)}t=r,r=s}return wo(r,e.length)}function wo(n,e){return n[e]}function ye(n){return typeof n?.then=="function"}function Ln(n){if(typeof n!="object"||n===null)return!1;let e=Object.getPrototypeOf(n);return e===null||Object.getPrototypeOf(e)===null}function Ee(n,e,{ownerName:t,aliases:r={}}){if(n!==void 0){if(typeof n!="object"||n===null||Array.isArray(n))throw new TypeError(`${t} takes an object of options, not ${Jb(n)}`);for(let o of Object.keys(n))if(!e.includes(o)&&Reflect.get(n,o)!==void 0)throw new TypeError(`${t} has no option '${o}': ${om(o,e,r)}`);if(Xb(n,e))throw new TypeError(`${t} takes an object of options, not ${zb(n)}`)}}function Xb(n,e){if(Ln(n)||e.some(r=>r in n))return!1;let t=Object.getPrototypeOf(n);for(;Object.getPrototypeOf(t)!==null;t=Object.getPrototypeOf(t))if(Reflect.ownKeys(t).some(r=>r!=="constructor"))return!0;return!1}function zb(n){let e=Nt(n);return e==="an object"?`an instance of ${n.constructor.name||"another class"}`:e}function Dt(n){return Object.keys(n)}function Jb(n){return n===null?"null":Array.isArray(n)?"an array":typeof n=="number"?String(n):`a ${typeof n}`}var Zb=64;function Pn(n,e={},t){Ee(e,["dataLoss"],{ownerName:"tolerate"}),F("instances",n,1,Zb);let{dataLoss:r=0}=e;F("tolerate.dataLoss",r,0,n-1);let o=Math.ceil((n+r+1)/2),s=t??o;if(F("quorum",s,1,n),s<o)throw new RangeError(`a quorum of ${s} of ${n} would let two clients hold the same lock: it must be at least ${o}`);return{instances:n,votes:s,mayBeSilent:n-s,mayForget:2*s-n-1}}function k({votes:n},e){return e>=n}function ie({mayBeSilent:n},e){return e>n}function en(n){return n.instances-n.votes+1}function x(n){if(typeof n!="object"||n===null||Array.isArray(n))return!1;if(n instanceof Error)return!0;let e=Object.prototype.toString.call(n);return e==="[object Error]"||e==="[object DOMException]"}function ke(n){return x(n)?n:new Error(String(n))}function H(n){try{return n()}catch{return}}function Ge(n,e){let t=Symbol.for(`tidelock.${e}`);Object.defineProperty(n.prototype,t,{value:!0}),Object.defineProperty(n,Symbol.hasInstance,{value(r){return this!==n?Function.prototype[Symbol.hasInstance].call(this,r):typeof r=="object"&&r!==null&&t in r}})}function sm(n){let e=globalThis;return e[Symbol.for(`tidelock.${n}`)]??=new WeakMap}var im=()=>sm("abortedWaits");function In(n,e,t){if(n?.aborted!==!0)return;let r=im(),o=r.get(n)??new Map,s=e.filter(a=>!o.has(a)),i=s.length>0?t():void 0;if(i!==void 0){for(let a of s)o.set(a,i);r.set(n,o),n.reason===Object(n.reason)&&r.set(n.reason,o)}}function gr(n,e){let t=im().get(Object(n));return e===void 0?t?.values().next().value:t?.get(e)}var $s=class{clientId;#e;#t=Number.NEGATIVE_INFINITY;#n;#r;#o=0;constructor(e,t,{hasSingleServer:r=!1}={}){this.#r=r?"0":"",this.#n=t,this.#e=e,this.clientId=e.randomName(12)}renewIdAfterPause(){let e=this.#e.nowMs();Math.abs(e-this.#t)>=1e3&&(this.clientId=this.#e.randomName(12)),this.#t=e}nextName(){return`${this.clientId}-${this.#r}${++this.#o}`}next(e){let t=e===this.#n||e===""?"":`~${this.#n}`;return`${this.nextName()}${t}@${e}`}};function js(n){return Number(/(?<!\d)(\d+)[~@]/.exec(n)?.[1])}var ew=new RegExp(String.raw`^r?[0-9a-f]{${24}}-0\d+[~@]`);function am(n){return ew.test(n)}function Nn(n){let e=n.indexOf("@");return e<0?n:n.slice(0,e)}function Ys(n){return`r${n}`}function Ro(n){return hd(n.slice(Nn(n).length+1))}function vo(n,e){let t=Ro(n),[,r]=Nn(n).split("~"),[,o,s]=/^(.*):(\d+)$/s.exec(r===void 0?t:hd(r))??[];return{label:t,host:o,pid:s===void 0?void 0:Number(s),remainingMs:e<0?Number.POSITIVE_INFINITY:Math.ceil(e)}}function cm({host:n,pid:e},t){return`${n}:${e}`===hd(t)}function dm({label:n,host:e,pid:t,remainingMs:r}){let s=[...n!==""&&n!==`${e}:${t}`?[JSON.stringify(n)]:[],...e===void 0?[]:[`process ${t} on ${JSON.stringify(e)}`]],i=Number.isFinite(r)?`${(r/1e3).toFixed(1)} s left`:"no TTL";return`The holder is ${s.join(", ")||"unnamed"}, with ${i}`}function hd(n){return n.replace(/(%[0-9a-f]{2})+/g,e=>Buffer.from(e.replaceAll("%",""),"hex").toString())}function lm(n,e){let t=n.filter(({holder:s})=>s!==void 0),r=({holder:s})=>t.filter(i=>i.holder===s).length,[o]=t.toSorted((s,i)=>r(i)-r(s));if(o?.holder!==void 0)return vo(o.holder,o.leftMs<0?-1:Math.max(0,o.leftMs-e))}function*Vt(n){let e=n;for(let t=0;t<16&&e!==void 0;t++)yield e,e=Object(e).cause}function um(n,e){let t=new Set([n]);for(let r of t){if(e(r))return r;if(!(t.size>64))for(let o of["cause","error","suppressed"])t.add(Object(r)[o])}}var qn=class extends Error{advice;constructor(e){super("conflicting setup"),this.advice=e}};function So(n){return n.map(e=>e.kind==="down"&&e.cause).find(e=>e instanceof qn)}function mm(n,e){let r=e.own.length===e.other.length&&e.other.every(o=>e.own.includes(o))?" (the same names as here, but not the same servers)":"";return new qn(`Another client with the prefix "${n}" is already using the servers ${e.other.toSorted().join(", ")}${r}, and shares only ${e.shared.join(", ")} with this one, so both could hold the same lock. Give all processes the same servers, and add or remove only one per deployment. An Engine in each process is a different server. If the other client belongs to another application, give this one its own prefix. If it has stopped, retry once its longest TTL has passed`)}function fm(n){return new qn(`${n.toSorted().join(" and ")} are the same server, so one failure would cost two votes. Pass one client for each Redis server`)}var tw={restarted:"has restarted",promoted:"has been promoted from a replica",moved:"has taken over this hash slot",emptied:"is new or was emptied",evicted:"may have evicted its locks, because its maxmemory-policy is allkeys-* and not volatile-*",reconnected:"can't be identified and may have restarted when the connection was lost",unsure:"may have restarted or failed over"};function Fn(n){switch(n.kind){case"granted":return`granted with token ${n.token}`;case"held":return n.pttlMs<0?"held without a TTL":`${yd[n.by??"one"]} for ${n.pttlMs} ms more`;case"released":return"already released";case"lost":return"doesn't have this lock";case"amnesiac":return"is new or was emptied, and hasn't joined the quorum yet";case"quarantined":return`${n.isTakingOver?"is taking over from another server":tw[n.why??"unsure"]}, and is in its grace period`;case"unrecovered":return"is recovering its fencing counters";case"down":return n.cause instanceof qn?n.cause.message:`down: ${n.cause.message}`;case"timed-out":return`no answer within ${n.afterMs} ms`}}var yd={one:"held",readers:"held by readers","waiting-writer":"reserved for a waiting writer"};var J=class n extends Error{static{Ge(n,"LockUnavailable")}resources;reason;verdicts;quorum;attempts;isContention;isClosing;holder;static from(e,t){let r=e instanceof n?e:gr(e,t);return r instanceof n?r:void 0}constructor(e){let t=Dn(e),r=t?void 0:e.verdicts.map(_o).find(Boolean),{missing:o=[],advice:s=[]}=e,i=`A new quorum starts when all instances have answered once, and these have not: ${o.join("; ")}`,a=t||e.pausedMs!==void 0?e.holder:void 0;super([rw(e,t),...a?[dm(a)]:[],...o.length>0?[i]:s].join(". "),r&&{cause:r}),this.isContention=t,this.isClosing=e.isClosing??!1,this.holder=a,this.name="LockUnavailable",this.resources=e.resources,this.reason=e.reason,this.verdicts=e.verdicts,this.quorum=e.quorum,this.attempts=e.attempts}},I=class n extends Error{static{Ge(n,"LockLost")}resources;reason;atMs;verdicts;static from(e,t){return um(e,o=>o instanceof n&&(t===void 0||o.resources.includes(t)))}constructor(e){super(`the lock on ${e.resources.join(", ")} ${e.detail??nw[e.reason]}`),this.name="LockLost",this.resources=e.resources,this.reason=e.reason,this.atMs=e.atMs,this.verdicts=e.verdicts??[]}},nw={expired:"has expired",lost:"is no longer held in Redis",released:"was released"};function Ae({votes:n},e){return new J({reason:"refused",quorum:n,attempts:1,...e})}function Dn(n){let{reason:e,verdicts:t,quorum:r,isSplit:o,pausedMs:s}=n;return o===!0||s!==void 0||So(t)!==void 0?!1:e==="queued"||e==="behind"?!0:t.some(({kind:i})=>i==="held")&&k({votes:r},t.filter(Vn).length)}function Vn({kind:n}){return n==="held"||n==="granted"||n==="unanswered"}function _o(n){return n.connectionError??(n.kind==="down"?n.cause:void 0)}function rw(n,e){let{resources:t,reason:r,verdicts:o,quorum:s,action:i="acquire"}=n,a=`the lock on ${t.join(", ")}`;if(n.isClosing===!0)return`could not ${i} ${a}: the locks are closed`;if(n.isSplit===!0)return`could not find out whether ${a} is taken, because contenders kept splitting the votes. Try again, or set waitMs`;if(n.pausedMs!==void 0)return`could not ${i} ${a} in time, because a grace period or an outage of Redis paused the locks for ${(n.pausedMs/1e3).toFixed(1)} s, and the calls that queued up meanwhile may still be ahead. Try again later`;if(r==="queued")return`${a} is held or awaited by other callers in this process`;if(r==="behind")return`${a} is held or awaited by other callers that came first`;let c=o.find(m=>m.kind==="held");if(e&&c!==void 0)return`${a} is taken by another client (${n.holder?yd[c.by??"one"]:Fn(c)})`;let u=o.filter(({kind:m,connectionError:f})=>m!=="unanswered"||f).map(m=>`${m.instance}: ${ow(m)}`).join("; ");return r==="too-late"?`could not ${i} ${a}: the answers came too late for its TTL (${u})`:o.length===1?`could not ${i} ${a} (${u})`:`could not ${i} ${a}, which needs ${s} of ${o.length} instances (${u})`}function ow(n){let e=n.kind==="unanswered"?"no answer yet":Fn(n),t=n.connectionError?.message??"";return t===""||e.includes(t)?e:`${e}: ${t}`}var Xs=Object.freeze(new Error("the lock is taken"));function Hn(n){return n===Xs||n instanceof J&&n.isContention}function zs(n){if(!Hn(n))throw n}var gd="the Redis client returned another command's reply. The client or a proxy is mixing up replies, as node-redis 5 can after a connection reset, so your other commands may get wrong replies too. Replace the client or restart the process, and upgrade the client library or the proxy",ae=class extends Error{constructor(){super(gd)}};var tn=`








`;var ee=`












`;var v=`







`;var S=`



local function take_tag()
local tag = table.remove(ARGV)
return function(result)
return type(result) == 'number' and tag + result or tag .. ' ' .. result
end
end`;var E=`

local function read_head()
if ARGV[1] ~= '' then
redis.pcall('SELECT', ARGV[1])
end
return take_tag(), ARGV[2] == 'plain'
end`;var l="";var M=`
local function now_ms()
local time = redis.call('TIME')
return time[1] * 1000 + math.floor(time[2] / 1000)
end`;var D=`local sections = {}


local function info(section)
sections[section] = sections[section] or redis.pcall('INFO', section)
return type(sections[section]) == 'string' and sections[section] or ''
end

local function info_field(text, name)
local value = string.match(text, '\\n' .. name .. ':([^%s]+)')

return (name ~= 'run_id' or value ~= '0') and value or nil
end`;var Q=`


local function server_id()
return info_field(info('server'), 'run_id') or info_field(info('replication'), 'master_replid')
end`;var te=`

local function refuse_replica(role)
if role == 'slave' or role == 'replica' then

redis.call('HDEL', KEYS[1], '')
error('READONLY locks need the master, and this server is a replica', 0)
end
end`;var ce=`
local function is_same_process(detection)
if detection == 'record' or detection == 'doubt' then
return true
end
local encoding = redis.pcall('OBJECT', 'ENCODING', KEYS[2])
if detection == 'witness' then
return encoding == 'raw'
end
return server_id() == redis.call('HGET', KEYS[1], detection) and (type(encoding) ~= 'string' or encoding == 'raw')
end









local function read_record(step)
local tagged, is_plain = read_head()
local detection, policy = ARGV[3], ARGV[4]
if detection ~= 'witness' and string.find(detection, '^master ') then
detection = string.sub(detection, 8)
refuse_replica(info_field(info('replication'), 'role'))
end
local fields = { 'high', 'until', 'floor', 'since', 'grace', 'begun', 'checked:' .. policy, 'held:' .. KEYS[3] }
for i = 3 + step, #KEYS, step do
fields[#fields + 1] = 'held:' .. KEYS[i]
end
local found = redis.call('HMGET', KEYS[1], unpack(fields))
local stored_high, stored_until, floor, since, grace_ms, begun, last_check = unpack(found, 1, 7)
local high = tonumber(stored_high)
local record = {
is_checked = false, has_joined = high ~= nil, until_ms = policy ~= '0' and tonumber(stored_until) or nil,
high = high, stored_high = stored_high, floor = tonumber(floor) or 0, is_missing = not high and not since,
is_plain = is_plain, detection = detection, idle_ms = ARGV[5], found = found, first_backup = 8, step = step,
}


local has_check = since and grace_ms and last_check == since .. ' ' .. grace_ms
if policy == '0' then

has_check = high and record.floor > 0
elseif high and not begun and not record.until_ms and string.find(policy, ':quorum', 1, true) then

record.has_joined, has_check = false, has_check and redis.call('HGET', KEYS[1], 'mark')
end
record.is_checked = has_check and is_same_process(detection)
local doubt_ms = detection == 'doubt' and not record.until_ms and tonumber(redis.call('HGET', KEYS[1], 'doubt'))
if doubt_ms and doubt_ms > now_ms() then
record.until_ms, record.is_in_doubt = doubt_ms, true
end
return tagged, record
end`;var b=`




`;var ne=`

local backup_fields = {}


local MAX_FIELDS_PER_COMMAND = 1000



function backup_fields.parse(backup)
local ends_ms, content = string.match(backup, '^(%d+) (.*)')
return tonumber(ends_ms), content ~= 'readers' and content, string.sub(ends_ms, 1, 1) == '0'
end

function backup_fields.format(ends_ms, content, is_listed)
return string.format(is_listed and '0%.0f ' or '%.0f ', ends_ms) .. (content or 'readers')
end

function backup_fields.delete(fields)
for first = 1, #fields, MAX_FIELDS_PER_COMMAND do
redis.call('HDEL', KEYS[1], unpack(fields, first, math.min(#fields, first + MAX_FIELDS_PER_COMMAND - 1)))
end
end


function backup_fields.allow_writes()
redis.call('HDEL', KEYS[1], 'held:')
end

function backup_fields.write(fields_and_values)
if fields_and_values[1] and type(redis.pcall('HSET', KEYS[1], unpack(fields_and_values))) == 'table' then
backup_fields.allow_writes()
redis.call('HSET', KEYS[1], unpack(fields_and_values))
end
end`;var re=`
local reader_lists = { BUCKETS = 64 }

function reader_lists.field(lock, bucket)
return 'held: ' .. bucket .. ' ' .. lock
end


function reader_lists.entries(list)
return string.gmatch(list or '', ' (%d+) (%S+)')
end


function reader_lists.update(lock, value, now, change)
local field = reader_lists.field(lock, tonumber(string.sub(redis.sha1hex(value), 1, 2), 16) % reader_lists.BUCKETS)
local kept, own_ms, last_ms = {}, 0, 0
for shown, reader in reader_lists.entries(redis.call('HGET', KEYS[1], field)) do
local ends_ms = tonumber(shown)
if ends_ms > now and reader == value then
own_ms = ends_ms
elseif ends_ms > now then
kept[#kept + 1], last_ms = shown .. ' ' .. reader, math.max(last_ms, ends_ms)
end
end
local ends_ms = change(own_ms)
if ends_ms == own_ms then
return own_ms
end
kept[#kept + 1] = ends_ms > 0 and backup_fields.format(ends_ms, value) or nil
if kept[1] then
backup_fields.write({ field, backup_fields.format(math.max(last_ms, ends_ms), table.concat(kept, ' ')) })
else
backup_fields.delete({ field })
end
return own_ms
end`;var de=`


local function is_sweep_due(token)
return token % 65536 * 0.6180339887498949 % 1 < 1 / 16
end`;var le=`

local MAX_SWEPT_FIELDS = 2048


local backups = { stored = {}, changed_locks = {}, changes = {} }


function backups.restore(record)
for i = record.first_backup, #record.found do
local backup, key = record.found[i], 3 + (i - record.first_backup) * record.step
local lock = KEYS[key]
if backup and not backups.stored[lock] then
backups.stored[lock] = backup
if redis.call('EXISTS', lock) == 0 then
`;var w=`
`;var oe=`

local function may_have_reset_stats()
local calls = info('commandstats')
return info_field(calls, 'cmdstat_config|resetstat') or info_field(calls, 'cmdstat_config')
end



local function eviction_stamp(id, read)
local policy, count = read('memory', 'maxmemory_policy'), read('stats', 'evicted_keys')
if (id or '') ~= '' and policy and count and not may_have_reset_stats() then

local second_id = string.match(read('replication', 'master_replid2') or '', '^0*(.*)')
return table.concat({ string.sub(id, 1, 12), string.sub(second_id, 1, 12), policy, count }, '/')
end
end`;var ue=`


local function was_deleted(token)
local stamp, high = string.match(redis.call('HGET', KEYS[1], 'unevicted') or '', '^(%S+) (%d+)$')
return stamp and (tonumber(token) or 1) > tonumber(high) and stamp == eviction_stamp(server_id(), function(section, name)
return info_field(info(section), name)
end)
end


local function restore_readers(lock, fields, now, unlisted_ends_ms)
local lists, last_ms = redis.call('HMGET', KEYS[1], unpack(fields)), now
lists[#lists + 1] = unlisted_ends_ms and string.format(' %.0f evicted', unlisted_ends_ms)
for _, list in ipairs(lists) do
for ends_ms, reader in reader_lists.entries(list) do
if tonumber(ends_ms) > now then
redis.call('ZADD', lock, ends_ms, reader)
last_ms = math.max(last_ms, tonumber(ends_ms))
end
end
end
return last_ms > now and redis.call('PEXPIRE', lock, string.format('%.0f', last_ms - now))
end


local function restore_lock(lock, counter, backup)
local ends_ms, content, is_listed = backup_fields.parse(backup)
local now, lists = now_ms(), {}
if ends_ms <= now then
return false
end
for bucket = 0, content and -1 or reader_lists.BUCKETS - 1 do
lists[bucket + 1] = reader_lists.field(lock, bucket)
end
backup_fields.allow_writes()

if not was_deleted(content and string.match(content, '%d+$') or redis.call('MGET', counter)[1]) then
if content then
return redis.call('SET', lock, content, 'PX', string.format('%.0f', ends_ms - now))
elseif restore_readers(lock, lists, now, not is_listed and ends_ms) then
return true
end
end
backup_fields.delete({ 'held:' .. lock, unpack(lists) })
end`;var me=`backups.stored[lock] = restore_lock(lock, KEYS[key + 1], backup) and backup or '0 '
end
end
end
end

function backups.note(lock, backup)
backups.changed_locks[#backups.changed_locks + 1] = backups.changes[lock] == nil and lock or nil
backups.changes[lock] = backup
end


function backups.lasting(lock, ends_ms, content)
local current = backups.changes[lock]
if current == nil then
current = backups.stored[lock]
end
if current then
local current_ms, current_content, is_listed = backup_fields.parse(current)
if current_content == content then
return current_ms >= ends_ms and current or backup_fields.format(ends_ms, content, is_listed)
end
end
return backup_fields.format(ends_ms, content, not content)
end


function backups.note_reader(lock, value, ends_ms, now)
reader_lists.update(lock, value, now, function()
return ends_ms
end)
if ends_ms > 0 then
backups.note(lock, backups.lasting(lock, ends_ms, false))
end
end


function backups.has(lock, value)
return string.find(backups.stored[lock] or '', ' ' .. value .. '|', 1, true)
end



function backups.refresh(lock, now)
local content = redis.pcall('GET', lock)
if type(content) ~= 'table' then
local has_token = content and string.find(content, '|[1-9]%d*$') ~= nil
backups.note(lock, has_token and backups.lasting(lock, redis.call('PTTL', lock) + now, content))
end
end



local function sweep(added_count, written)
local first_cursor = string.match(redis.call('HGET', KEYS[1], 'sweep') or '0', '^%d+')
local cursor, count, now = first_cursor, 64 * added_count, now_ms()
local shown_now = string.format('%.0f', now)
for _ = 1, math.ceil(MAX_SWEPT_FIELDS / count) do
local page = redis.call('HSCAN', KEYS[1], cursor, 'MATCH', 'held:*', 'COUNT', count)
local fields, expired = page[2], {}
for i = 1, #fields, 2 do

expired[#expired + 1] = fields[i + 1] < shown_now and backup_fields.parse(fields[i + 1]) <= now and fields[i] or nil
end
backup_fields.delete(expired)
cursor = page[1]
if cursor == '0' or 2 * #expired < count then
break
end
end
if cursor ~= first_cursor then
written[#written + 1], written[#written + 2] = 'sweep', cursor .. ' 0'
end
end


function backups.save(record, written, added_count)
local removed = {}
for _, lock in ipairs(backups.changed_locks) do
local stored, backup = backups.stored[lock], backups.changes[lock]
if backup and backup ~= stored then
written[#written + 1], written[#written + 2] = 'held:' .. lock, backup
added_count = stored and added_count or added_count + 1
elseif stored and not backup then
removed[#removed + 1] = 'held:' .. lock
end
end
backup_fields.delete(removed)

if added_count > 0 and record.high ~= tonumber(record.stored_high) and is_sweep_due(record.high) then
sweep(added_count, written)
end
backup_fields.write(written)
end`;var Ue=`

local function refusal(record)
if not record.has_joined then
return 'amnesiac'
elseif not record.until_ms then
return nil
end
local left_ms = record.until_ms - now_ms()
if left_ms > 0 then
local why = record.is_in_doubt and 'reconnected' or redis.call('HGET', KEYS[1], 'why')
or record.high == 0 and 'emptied' or 'restarted'
return string.format('quarantined left_ms=%.0f why=%s', left_ms, why)
end
return string.format('unrecovered until_ms=%.0f', record.until_ms)
end`;var $=`

local read_locks = { WAITING_WRITER = '!' }


function read_locks.exists(lock, is_plain)
return not is_plain and redis.call('TYPE', lock).ok == 'zset'
end



function read_locks.read(lock, is_plain)
local holder = redis.call('MGET', lock)[1]
local kind = holder and 'string' or redis.call('TYPE', lock).ok
local is_shared = kind == 'zset' and not is_plain
if kind == 'string' or kind == 'none' or is_shared then
return holder, is_shared
end
return false, false, 'broken ' .. redis.pcall('GET', lock).err
end`;var pm=`
local tagged, record = read_record(2)
if not record.is_checked then
return tagged('unchecked')
end

local HOLDER = 'holder value=%s token=%s left_ms=%.0f readers=%d'

local function peek(lock, counter)
local holder, _, broken = read_locks.read(lock)
if holder then
local value, token = string.match(holder, '^(%S+)|(%d+)$')
if token == '0' then

return 'free'
end
return string.format(HOLDER, value or '-', token or '0', redis.call('PTTL', lock), 0)
elseif broken then
return broken
end
local now, count, last = now_ms(), 0, nil
local readers = redis.call('ZRANGEBYSCORE', lock, string.format('(%.0f', now), '+inf', 'WITHSCORES')
for i = 1, #readers, 2 do
if readers[i] ~= read_locks.WAITING_WRITER then
count, last = count + 1, i
end
end
if last then
local token = redis.call('GET', counter) or '0'
return string.format(HOLDER, readers[last], token, readers[last + 1] - now, count)
end
return record.until_ms and record.until_ms > now and refusal(record) or 'free'
end

backups.restore(record)
local answers = {}
for i = 3, #KEYS, 2 do
answers[#answers + 1] = peek(KEYS[i], KEYS[i + 1])
end
return tagged(table.concat(answers, '\\n'))
`;var hm=[tn,ee,v,S,E,l,M,l,l,D,Q,l,te,ce,l,b,ne,l,b,re,l,l,l,de,le,w,l,l,w,oe,l,ue,me,l,l,Ue,l,$,pm].join(`
`);var Eo=["as requested"];function nn(n,e){if(e===n.length)return n.map(({request:o})=>ym(o.parse,Eo));let t=typeof e=="string"?e.split(`
`):[];if(t.length===n.length)return n.map(({request:o},s)=>ym(o.parse,t[s].split(" ")));let r=typeof e=="object"?e:Wn([e]);return n.map(()=>({kind:"down",cause:r}))}function ym(n,e){return e[0]==="broken"?{kind:"down",cause:new Error(e.slice(1).join(" "))}:n(e)??{kind:"down",cause:Wn(e)}}function gt(...n){return([e])=>n.map(t=>({kind:t})).find(({kind:t})=>t===e)}function W(n,e){for(let t=1;t<n.length;t++){let r=n[t];if(r[e.length]==="="&&r.startsWith(e))return r.slice(e.length+1)}}function B(n,e){return Number(W(n,e)||Number.NaN)}function Wn(n){return new Error(`unexpected answer: ${String(JSON.stringify(n)).slice(0,80)}. The client must run tidelock's Lua scripts. If it is a fake or a mock, replace it with a client from tidelock/ioredis, which needs no server`)}function Js(n){if(n<1e8||!Number.isSafeInteger(n))return String(n);let e=Math.floor(n/1e8),t=String(n-e*1e8|0);return String(e|0)+(t.length<8?t.padStart(8,"0"):t)}var Mw=Uint16Array.from({length:256},(n,e)=>{let t=e<<8;for(let r=0;r<8;r++)t=(t&32768)!==0?(t<<1^4129)&65535:t<<1&65535;return t});function kd(n){let e=bd(n)??n,t=0;for(let r=0;r<e.length;r++)t=t<<8&65535^Mw[t>>8^e.charCodeAt(r)];return t&16383}function bd(n){let e=n.indexOf("{"),t=e<0?-1:n.indexOf("}",e+1);return t>e+1?n.slice(e+1,t):void 0}var uL="",Cw=16;function gm(n){if(n.length>Cw)return Buffer.byteLength(n)===n.length;let e=0;for(let t=n.length-1;t>=0;t--)e|=n.charCodeAt(t);return e<=127}function To(n){return gm(n)?n:Buffer.from(n,"utf8").latin1Slice()}function kr(n){return gm(n)?n:Buffer.from(n,"latin1").utf8Slice()}function km(n){let e=Buffer.isBuffer(n)?n:Buffer.from(n.buffer,n.byteOffset,n.byteLength);return e.latin1Slice()}var mL=2**29-24;function be(n,e=""){return typeof e=="string"&&typeof n=="string"?kd(To(e+n)):kd(km(Buffer.concat([Buffer.from(e),Buffer.from(n)])))}function fe(n,e,t=n){let o=e.includes("{")||e.includes("}")?Aw(e):`{${e}}`,s=`${n}${o}`;return{resource:e,lock:s,tokenCounter:`${n}token:${o}`,queue:`${t}wait:${o}`,tombstonePrefix:`${n}gone:${o}:`,channel:s}}function Ht(n,e,t){return fe(`${n}permit:${t}:`,e,`${n}permit:0:`)}function wm(n,e){return fe(`${n}gate:`,e)}function Rm(n,e,t){return Array.from({length:t},(r,o)=>Ht(n,e,o))}function vm({tombstonePrefix:n}){return`${n}older`}function wd(n,e){return e===void 0?`${n}record`:`${n}record:{${e}}`}function Sm(n){return`${n}evictions`}function _m(n){return`${n}origin`}function Zs(n,e){return`${n}:${e?"tokens":"memory"}`}var br=class{#e;#t;#n=new Int32Array(16384);#r=0;constructor(e,t=""){this.#e=e,this.#t=t}slotOf(e){return be(this.#t+e)}recordKeyInSlotOf(e){return this.#o(this.slotOf(e))}*allRecordKeys(e=this.#n.keys()){for(let t of e)yield this.#o(t)}#o(e){return wd(this.#e,this.tagOf(e))}tagOf(e){for(;this.#n[e]===0;)this.#n[be(String(this.#r++))]||=this.#r;return String((this.#n[e]??0)-1)}};function Aw(n){return bd(n)!==void 0?`:${n}`:n.startsWith("}")?`;{-}${n}`:`{${n}}`}function P(n,e,t=""){let r=[];for(let o=0;o<e.length;o++)for(let s=0;s<n.length;s++)r.push(Ow(n[s],e[o],t));return r}function Ow(n,e,t){return n==="lock"?e.lock:n==="counter"?e.tokenCounter:n==="tombstone"||n==="sender_tombstone"?e.tombstonePrefix+Nn(t):n==="queue"?e.queue:vm(e)}function T(n,e){let t=[];for(let r=0;r<n.length;r++){let o=e[n[r]];t.push(typeof o=="string"?o:Js(o))}return t}var Em=`















`;var Tm=`
if #KEYS == 5 and ARGV[1] == '' and ARGV[3] == 'witness' and redis.call('EXISTS', KEYS[3], KEYS[4], KEYS[5]) == 0 then
`;var ei=`




local function read_open_record()
local policy = ARGV[4]
local found = redis.call('HMGET', KEYS[1], 'high', 'floor', 'held:' .. KEYS[3], 'since', 'grace', 'checked:' .. policy, 'until', 'begun')
local high, floor, backup, since, grace_ms, last_check, until_ms, begun = unpack(found)
local is_open = since and grace_ms and last_check == since .. ' ' .. grace_ms and not until_ms
and (begun or not string.find(policy, ':quorum', 1, true))
if policy == '0' then
is_open = floor and floor ~= '0'
end
if high and is_open and redis.pcall('OBJECT', 'ENCODING', KEYS[2]) == 'raw' then
return high + 0, (floor or 0) + 0, backup
end
end`;var xm=`local lock, least_token, tag, high, floor, backup = KEYS[3], ARGV[9], ARGV[10], read_open_record()
local token = high and math.max(least_token, high + 1, floor + 1)
if high and not backup and not is_sweep_due(token) then
local shown = token == least_token + 0 and least_token or string.format('%.0f', token)
local content = ARGV[7] .. '|' .. shown
redis.call('SET', lock, content, 'PX', ARGV[8])
redis.call('HSET', KEYS[1], 'high', shown, 'held:' .. lock, string.format('%.0f ', now_ms() + ARGV[8]) .. content)
return shown == least_token and tag + 1 or tag .. ' ' .. shown
end
end

`;var Mm=`
local tagged, record = read_record(3)
if not record.is_checked then
return tagged('unchecked')
end

local high, floor = record.high, record.floor




local answers, requests, granted, proposed, shown_high = {}, (#ARGV - 5) / 4, 0, 0, nil

local unsaved, last_ttl_ms, shown_end = {}, nil, nil

local is_usual = record.has_joined and not record.until_ms and #KEYS == 2 + 3 * requests

local has_no_keys = is_usual and requests > 1 and redis.call('EXISTS', unpack(KEYS, 3)) == 0
for i = 1, is_usual and requests or 0 do
local lock, counter, tombstone, arg = KEYS[3 * i], KEYS[3 * i + 1], KEYS[3 * i + 2], 4 * i + 3


local found = not record.found[record.first_backup + i - 1]
and (has_no_keys and 0 or redis.call('EXISTS', counter, lock, lock, tombstone, tombstone))
local last = found == 0 and high or found == 1 and tonumber(redis.call('MGET', counter)[1])
if last then
local value, ttl_ms, least_token = ARGV[arg], ARGV[arg + 1], ARGV[arg + 2]
local token, shown = tonumber(least_token), least_token
if token <= high or token <= last or token <= floor then
token = math.max(high, last, floor) + 1
shown = string.format('%.0f', token)
end
local content = value .. '|' .. shown
if redis.call('SET', lock, content, 'NX', 'PX', ttl_ms) then
answers[i], granted = shown, granted + 1
if ttl_ms ~= last_ttl_ms then
last_ttl_ms, shown_end = ttl_ms, string.format('%.0f ', now_ms() + ttl_ms)
end
unsaved[2 * granted - 1], unsaved[2 * granted] = 'held:' .. lock, shown_end .. content
proposed = shown == least_token and proposed + 1 or proposed
if found == 1 then
redis.call('SET', counter, shown, 'PX', record.idle_ms)
end
if token > high then
high, shown_high = token, shown
end
end
end
end
if granted == requests and not is_sweep_due(high) then
redis.call('HSET', KEYS[1], 'high', shown_high, unpack(unsaved))
return tagged(proposed == requests and requests or table.concat(answers, '\\n'))
end

`;var we=`
local counters = {}


function counters.value(record, stored)
return math.max(tonumber(stored) or record.high, record.floor)
end

function counters.raise_high(record, token)
record.high = math.max(record.high, token)
end


function counters.raise(record, counter, token)
if tonumber(token) > counters.value(record, redis.call('MGET', counter)[1]) then
redis.call('SET', counter, token, 'XX', 'PX', record.idle_ms)
end
end



local function save_record(record, written)
written = written or {}
local added_count = #written / 2
if record.high ~= tonumber(record.stored_high) then
written[#written + 1], written[#written + 2] = 'high', string.format('%.0f', record.high)
end
backups.save(record, written, added_count)
end`;var kt=`
local function format_held(left_ms, counter, by, stored)
local value = string.match(stored or '', '^(%S+@%S*)|%d+$')
return string.format('held left_ms=%.0f counter=%.0f', left_ms, counter) .. (by and ' by=' .. by or '')
.. (value and ' holder=' .. value or '')
end`;var pe=`




local function token_of(holder, value)
if holder and string.sub(holder, 1, #value + 1) == value .. '|' then
return tonumber(string.sub(holder, #value + 2))
end
end`;var rn=`

local function broken(key)
local found = redis.pcall('GET', key)
return type(found) == 'table' and 'broken ' .. found.err
end


local function readers_left_ms(lock)
local last = redis.call('ZREVRANGE', lock, 0, 1, 'WITHSCORES')
local i = last[1] == read_locks.WAITING_WRITER and 3 or 1
return last[i] and last[i + 1] - now_ms() or 0, last[i]
end




local function objection(record, first, last, value, token, replaced)

if last > first + 2 and redis.call('EXISTS', unpack(KEYS, first, last)) == 0 then
return nil, math.max(token, counters.value(record, false)), {}
end
local held_ms, readers_ms, own, writer, reader = nil, 0, {}, nil, nil
for i = first, last, 3 do
local lock, counter, tombstone = KEYS[i], KEYS[i + 1], KEYS[i + 2]
local holder, last_token, is_released = unpack(redis.call('MGET', lock, counter, tombstone))
local refused = is_released and 'released' or not tonumber(last_token) and broken(counter)
if refused then
return refused
end
token = math.max(token, counters.value(record, last_token))
own[i] = token_of(holder, value)
if holder and not own[i] and not (replaced and token_of(holder, replaced)) then
local left_ms = redis.call('PTTL', lock)
held_ms = (left_ms < 0 or held_ms == -1) and -1 or math.max(held_ms or 0, left_ms)
writer = writer or holder
elseif not holder and redis.call('EXISTS', lock) == 1 then
if not read_locks.exists(lock, record.is_plain) then
return broken(lock)
end
local left_ms, last_reader = readers_left_ms(lock)
if left_ms > readers_ms then
readers_ms, reader = left_ms, last_reader
end
end
end
if held_ms then
return format_held(held_ms, token, nil, writer)
elseif readers_ms > 0 then
return format_held(readers_ms, token, 'readers', reader .. '|0')
end
return nil, token, own
end


local function store(lock, stored, ttl_ms, own_token)
local left_ms = (own_token or 0) > 0 and redis.call('PTTL', lock) or 0
if left_ms < tonumber(ttl_ms) then
redis.call('SET', lock, stored, 'PX', ttl_ms)
else
redis.call('SET', lock, stored, 'KEEPTTL')
end
backups.note(lock, backups.lasting(lock, now_ms() + math.max(left_ms, tonumber(ttl_ms)), stored))
end`;var wr=`


local function grant(record, first, last, value, ttl_ms, least, replaced)
local refused, token, own = objection(record, first, last, value, math.max(least - 1, record.high), replaced)
if refused then
return refused
end

local is_repeated = (own[first] or 0) > record.floor
for i = first + 3, last, 3 do
is_repeated = is_repeated and own[i] == own[first]
end
if is_repeated then
return string.format('%.0f', own[first])
end
local shown = string.format('%.0f', token + 1)
for i = first, last, 3 do
local lock, counter = KEYS[i], KEYS[i + 1]
store(lock, value .. '|' .. shown, ttl_ms, own[i])
if replaced or redis.call('EXISTS', counter) == 1 then
redis.call('SET', counter, shown, 'PX', record.idle_ms)
end
end
counters.raise_high(record, token + 1)
return shown
end`;var Cm=`
record.high = high
backups.restore(record)
local refused, key = refusal(record), 3
for i = 1, requests do
local count, value, ttl_ms, least_token = unpack(ARGV, 4 * i + 2, 4 * i + 5)
local last = key + 3 * count - 1
answers[i] = answers[i] or refused or grant(record, key, last, value, ttl_ms, tonumber(least_token))
key = last + 1
end
save_record(record, unsaved)
return tagged(proposed == requests and requests or table.concat(answers, '\\n'))
`;var Am=[Em,M,l,de,Tm,ei,xm,ee,v,S,E,l,l,l,D,Q,l,te,ce,Mm,l,Ue,l,l,w,l,b,b,ne,l,b,re,l,l,l,le,w,l,l,w,oe,l,ue,me,we,l,kt,l,pe,l,$,rn,wr,Cm].join(`
`);var xo={name:"acquire",source:Am,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone"],args:["count","value","ttl_ms","least_token"]};function ti(n,e,t){let{resources:r,value:o}=n,s=t+1;return{script:xo,keys:P(xo.keys,r,o),args:T(xo.args,{count:r.length,value:o,ttl_ms:e,least_token:s}),parse:i=>i===Eo?{kind:"granted",token:s}:Ze(i),cachedUnbatchedCall:void 0,claim:n,ttlMs:e,isAcquisition:!0}}function Ze(n){let[e]=n;if(e==="released"||e==="lost"||e==="amnesiac")return{kind:e};if(e==="held")return Gw(n);if(e==="quarantined")return Rd(n);if(e==="unrecovered"){let r=B(n,"until_ms");return r>=0?{kind:e,untilMs:r}:void 0}let t=Number((e==="granted"?n[1]:e)||Number.NaN);return Number.isSafeInteger(t)&&t>=0?{kind:"granted",token:t}:void 0}function Gw(n){let[e,t]=[B(n,"left_ms"),B(n,"counter")];if(!(!Number.isFinite(e)||!(t>=0)))return{kind:"held",leftMs:e,counter:t,by:W(n,"by"),holder:W(n,"holder"),ignoresQueue:W(n,"hands_over")==="no",isUnsubscribed:W(n,"subscribed")==="no"}}function Rd(n){let e=B(n,"left_ms");return e>=0?{kind:"quarantined",leftMs:e,why:W(n,"why")}:void 0}var Rr={name:"peek",source:hm,head:"record",needsCheck:!0,keys:["lock","counter"],args:[]};function ni(n){return{script:Rr,keys:P(Rr.keys,[n]),args:[],parse:Uw}}function Uw(n){let[e]=n;if(e==="quarantined")return Rd(n);if(e!=="holder")return e==="free"?{kind:e}:void 0;let[t,r]=[B(n,"token"),B(n,"left_ms")];return{kind:e,value:W(n,"value")??"",token:t,leftMs:r,readers:B(n,"readers")}}var Kw=["restarted","promoted","moved","emptied","evicted","reconnected","unsure"],Om=Number.MAX_SAFE_INTEGER,Qw={kind:"granted",token:0};function Wt(n){switch(n.kind){case"extended":return Qw;case"lost":case"contested":return{kind:"lost"};case"held":return $w(n);case"quarantined":return jw(n);default:return n}}function vr({kind:n}){return n==="down"||n==="amnesiac"||n==="quarantined"||n==="unrecovered"}function $w({leftMs:n,counter:e,by:t,ignoresQueue:r}){return t==="readers"||t==="waiting-writer"?{kind:"held",pttlMs:n,token:e,by:t}:r?{kind:"held",pttlMs:n,token:e,ignoresQueue:r}:{kind:"held",pttlMs:n,token:e}}function jw({kind:n,leftMs:e,why:t}){if(t==="replaced")return{kind:n,leftMs:e,isTakingOver:!0};let r=Kw.find(o=>o===(t==="failback"?"promoted":t));return r===void 0?{kind:n,leftMs:e}:{kind:n,leftMs:e,why:r}}var Yw=["years","months","weeks"];function on(n){return typeof n!="object"||n===null?typeof n=="number":Reflect.get(n,Symbol.toStringTag)==="Temporal.Duration"}function L(n,e){if(typeof e!="object"||e===null)return e;if(!on(e))throw new RangeError(qt(n,"a number of milliseconds or a Temporal.Duration",e));let t=Yw.find(r=>e[r]!==0);if(t!==void 0)throw new RangeError(`${n} can't be ${e}, because ${t} have no fixed length in Temporal. Use days or a smaller unit`);return Math.ceil(e.total("milliseconds"))}import{hostname as Xw}from"node:os";var vd=globalThis;function bt(){return vd.navigator?.userAgent==="Cloudflare-Workers"}function Lm(){return(vd.Deno?.permissions.querySync({name:"sys",kind:"hostname"}).state??"granted")==="granted"?Xw():"deno"}function Pm(n){return(vd.Deno?.permissions.querySync({name:"env",variable:n}).state??"granted")==="granted"}import*as Im from"node:crypto";import*as Mo from"node:timers";var{process:Sd}=globalThis;function sn(n,e){let{clock:t}=n;return typeof t=="object"&&t?.[`_${e}`]||n}var zw=sn(Date,"Date"),_d=sn(Mo.setTimeout,"setTimeout"),Nm=sn(Mo.clearTimeout,"clearTimeout"),ri=sn(Mo.setImmediate,"setImmediate"),qm=sn(Sd.nextTick,"nextTick"),wt=sn(queueMicrotask,"queueMicrotask"),{steadyClock:Fm}=_d;Fm?.enter(globalThis);var Ed=Fm?.dateNow??zw.now;var Jw=sn(Sd.hrtime,"hrtime");function Dm(){let n=Jw();return n[0]*1e3+n[1]/1e6}function an(n){return new Promise((e,t)=>n.addEventListener("abort",()=>t(n.reason),{once:!0}))}var JP=sn(Mo.setInterval,"setInterval"),ZP=2**31-1;var oi=class{#e;#t;#n=0;#r=0;#o=Number.NEGATIVE_INFINITY;#s=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}nowMicros(){let e=this.#t();e>=this.#s&&this.#i(e);let t=this.#r,r=Math.min(Math.max(e+this.#n-t,0),.999);return this.#n=t+r-e,t*1e3+Math.floor(r*1e3)}#i(e){let t=this.#e();t!==this.#r&&(this.#s=this.#o+.95),this.#r=t,this.#o=e}};var Zw=/^function random\(\) \{\s+\[native code\]/.test(String(Math.random))?Math.random:()=>Math.random(),Bn=2**31-1,Td=class{#e;constructor(e){this.#e=e}keepAlive(e){e?this.#e.ref():this.#e.unref()}cancel(){Nm(this.#e)}},N=class{#e=new oi(Ed,()=>this.monotonicMs());nowMs(){return Ed()}nowMicros(){return this.#e.nowMicros()}monotonicMs(){return Dm()}random(){return Zw()}randomName(e){return Im.randomFillSync(Buffer.alloc(e)).toString("hex")}setTimer(e,t,r){let o=_d(e,Math.min(Math.max(t,0),Bn));return r?.keepsAlive!==!0&&o.unref(),new Td(o)}defer(e){ri(e)}};function q(n){return{wallMs:n.nowMs(),monotonicMs:n.monotonicMs()}}function U(n,e){return Math.max(e.wallMs-n.wallMs,e.monotonicMs-n.monotonicMs)}function Sr(n,e){return 2*e*n+2}function Vm(n,e,t,r){let o=Math.max(0,e*(1-2*r)-2);return{wallMs:Math.min(n.wallMs+o,t.wallMs),monotonicMs:Math.min(n.monotonicMs+o,t.monotonicMs)}}function _r(n,e){return n.ttlMs-n.driftMs-U(n.since,e)}var cn=1e3,Hm=256,Ao=1024,et=5,Cd="lock:",xd=1e4,Md=200,eR=1e3,Wm=1e4,Re=366*864e5,Ad=20,tR=200,nR=.1,rR=2e3,oR=.25,sR=["record","run-id","disk","nothing"],Co=(n,e)=>bo(e,n),si=n=>(e,t,r)=>n(L(t,e),t,r),iR={ttlMs:{scope:"redlock",fallback:xd,parse:si((n,e,t)=>Ld(t,n))},minValidityMs:{scope:"redlock",fallback:0,parse:si((n,e,{maxTtlMs:t})=>Zt(e,n,0,t))},waitMs:{scope:"redlock",fallback:1e4,parse:si(dR)},retry:{scope:"redlock",fallback:{},parse:lR},renew:{scope:"redlock",fallback:!1,parse:Co},label:{scope:"redlock",fallback:"",parse:ai},maxHoldMs:{scope:"redlock",fallback:Number.POSITIVE_INFINITY,parse:si(cR)},signal:{scope:"call",fallback:void 0,parse:n=>Id(n)},shared:{scope:"call",fallback:!1,parse:Co},permits:{scope:"call",fallback:0,parse:(n,e)=>F(e,n,1,cn)},count:{scope:"call",fallback:1,parse:(n,e)=>F(e,n,1,cn)},reentrant:{scope:"call",fallback:!1,parse:Co},fair:{scope:"call",fallback:!1,parse:Co},skipGracePeriod:{scope:"call",fallback:!1,parse:Co}},ii=new Map(Object.entries(iR)),Gn=[...ii.keys()],Od=Gn.filter(n=>ii.get(n)?.scope==="redlock"),aR=Object.fromEntries([...ii].map(([n,e])=>[n,e.fallback]));function Bm(n,e){let t=ai(`${Lm()}:${process.pid}`.slice(-Md)),r=a=>L(a,n[a]),o=F("maxTtlMs",r("maxTtlMs")??Re,et,Re),s=r("instanceTimeoutMs"),i={...aR,ttlMs:Math.min(xd,o),label:t,awaitsSlowReplies:!1,waitsOutGrace:n.waitMs===void 0};return Gm(i,n,Od,{maxTtlMs:o}),{...i,callDefaults:i,clockRateBound:Zt("clockRateBound",n.clockRateBound??.005,0,.25),instanceTimeoutMs:s===void 0?void 0:Zt("instanceTimeoutMs",s,1,o),spareAfterMs:Zt("spareAfterMs",r("spareAfterMs")??Math.min(Ad,o),0,o),restart:Ft("restart",n.restart??"record",sR),quarantineNewServers:n.quarantineNewServers===void 0?void 0:bo("quarantineNewServers",n.quarantineNewServers),waitForDisk:bo("waitForDisk",n.waitForDisk??!1),maxTtlMs:o,protectedTtlMs:r("maxTtlMs")??xd,processLabel:t,tombstoneMs:F("tombstoneMs",r("tombstoneMs")??1e4,0,Re),counterIdleMs:F("counterIdleMs",r("counterIdleMs")??3e5,1e3,Re),prefix:Oo("prefix",n.prefix??Cd),telemetry:n.telemetry,world:n.world??new N,host:e}}function Er(n,e){let t={...n.callDefaults},r=Object.getPrototypeOf(e)===Object.prototype;if(Gm(t,e,r?Object.keys(e):Gn,n),t.fair&&(t.shared||t.permits>0))throw new RangeError("fair cannot be combined with shared or permits");if(t.permits>0&&t.shared)throw new RangeError("permits cannot be combined with shared");if(e.count!==void 0&&t.count>t.permits)throw new RangeError(`count needs a semaphore with at least that many permits, but permits is ${e.permits}`);if(t.count>1&&t.reentrant)throw new RangeError("a count above 1 cannot be combined with reentrant");return t.maxHoldMs<t.ttlMs&&(t.ttlMs=t.maxHoldMs),Pd(n,t.ttlMs,t.minValidityMs),e.waitMs!==void 0&&(t.waitsOutGrace=!1),t.waitMs===0&&(t.awaitsSlowReplies=!0),t}function Gm(n,e,t,r){for(let o of t){let s=ii.get(o),i=e[o];s===void 0||i===void 0||i===null&&s.scope==="redlock"||(n[o]=s.parse(i,o,r))}}function Ld(n,e){if(Number.isInteger(e)&&e>=et&&e<=n.maxTtlMs)return e;if(typeof e=="number"&&e>n.maxTtlMs&&n.maxTtlMs<Re)throw new RangeError(`ttlMs must be at most maxTtlMs, ${n.maxTtlMs}, got ${Nt(e)}: use a shorter TTL and let using() renew it, or remove maxTtlMs`);return F("ttlMs",e,et,n.maxTtlMs)}function Pd(n,e,t=n.minValidityMs){if(t===0)return t;let r=Zt("minValidityMs",t,0,n.maxTtlMs),{restart:o,protectedTtlMs:s,clockRateBound:i}=n,a=o==="nothing"?e:Math.min(e,s),c=a-Sr(a,i);if(r<c)return r;let d=a<e?"the longest validity unless you set maxTtlMs":`the validity of a lock with a ttlMs of ${e}`;throw new RangeError(`minValidityMs must be less than ${c}, ${d}, got ${r}`)}function Id(n){if(typeof n?.throwIfAborted=="function")return n;let e=typeof n?.abort=="function";throw new TypeError(`signal must be an AbortSignal${e?": pass controller.signal":""}`)}function Tr(n){if(typeof n=="string"&&n!==""&&n.length<=Ao&&n.isWellFormed())return[n];let e=typeof n=="string"?[n]:n;if(!Array.isArray(e))throw new TypeError("resources must be a string or an array of strings");if(e.length===0)throw new RangeError("a lock needs at least one resource");if(e.length>Hm)throw new RangeError(`a lock can have at most ${Hm} resources, got ${e.length}`);for(let t of e){if(typeof t!="string")throw new TypeError(`a resource name must be a string, got ${typeof t}`);if(!t.isWellFormed())throw new RangeError("a resource name contains half a character. Call toWellFormed() on it");if(t===""||t.length>Ao)throw new RangeError(`a resource name must have 1 to ${Ao} characters, got ${t.length}`)}return e.length===1?[...e]:[...new Set(e)].sort()}function j(n,e=Wm){let t=Math.max(eR,C(n,n.maxTtlMs));return Math.max(t,Math.min(e,Wm))}function C(n,e){let t=n.waitForDisk?Math.min(rR,e*oR):Math.min(tR,e*nR);return Math.min(n.instanceTimeoutMs??t,e)}function ai(n){if(typeof n!="string")throw new TypeError(qt("label","a string",n));if(n.length>Md)throw new RangeError(`label must have at most ${Md} characters, got ${n.length}`);return n.replace(/[^\w.:/-]+/g,e=>Buffer.from(e).toString("hex").replace(/../g,"%$&"))}function cR(n){return n===Number.POSITIVE_INFINITY?n:F("maxHoldMs",n,et,Re)}function dR(n){return n===Number.POSITIVE_INFINITY?n:Zt("waitMs",n,0,Re)}function lR(n){if(typeof n=="function")return n;for(let e of["baseMs","capMs"])n[e]!==void 0&&Zt(`retry.${e}`,L(`retry.${e}`,n[e]),0,Re);return n}function Oo(n,e){if(typeof e!="string"||/[{}]/.test(e))throw new TypeError(`${n} must be a string without braces, which Redis would treat as a hash tag`);if(e.length>Ao)throw new RangeError(`${n} can have at most ${Ao} characters, got ${e.length}`);return e}var Um={keepsAlive:!0},uR=50;function Un({batchers:n,allInstances:e,settings:t,quorum:r,throttle:o},s){let{request:i,ttlMs:a,select:c,isEnough:d,cancellation:u,awaitsSlowReplies:m=!0}=s,{maxReplyWaitMs:f=Number.POSITIVE_INFINITY}=s;if(u?.isCancelled)return Promise.resolve([]);let{world:p}=t,h=C(t,a),y=Math.max(f-h,uR),g=Math.min(j(t,0),a,y),_=n.map((Ce,pt)=>typeof i=="function"?i(pt):i),z=new Set(e.filter(Ce=>_[Ce]!==void 0)),_e=()=>[...z].map(Ce=>n[Ce].health),ft=p.monotonicMs(),Be=[];return o.enter(),new Promise(Ce=>{let pt=!1,ht=!1,It=()=>{ht||(ht=!0,Qs.cancel(),Wb?.(),o.leave(),Ce([...Be]))},go=()=>{let ko=!pt||_e().some(hr=>hr.isBusyAheadOf(ft)),On=_e().filter(hr=>hr.mayAnswer()).length;pt=!0,!ko||k(r,Be.length)||!k(r,Be.length+On)?It():Qs=p.setTimer(go,g,Um)},Ks=(ko,On)=>{let hr=c(ko,On);hr!==void 0&&Be.push(hr),z.delete(On);let Bb=k(r,Be.length)&&(pt||!_e().some(({isResponsive:Gb})=>Gb));(z.size===0||Bb||d(Be))&&It()},yt=m?go:()=>p.defer(It),Qs=p.setTimer(yt,h,Um),Wb=u?.onCancel(It);for(let[ko,On]of _.entries())On!==void 0&&n[ko]?.send(On,Ks)})}function Kn(n,e){let r=e.kind==="timed-out"||e.kind==="down"||e.kind==="unanswered"?n.connectionError?.():void 0,o={instance:n.name,...e};return r===void 0?o:{...o,connectionError:r}}function Km(n,e){let t=n.instanceStates[e];return t===void 0||t.kind==="asked"||t.kind==="spare"?{kind:"unanswered"}:t.kind==="against"?t.vote:{kind:"granted",token:t.kind==="granted"?t.token:n.token}}async function Bt(n,e){let{allInstances:t,quorum:r,settings:o}=n,s=new Set,i=new Map,a=o.world.monotonicMs(),c=await Un(n,{...e,ttlMs:e.ttlMs??o.maxTtlMs,select:(m,f)=>{let p=Qm(m)?void 0:e.select(m,f);return Qm(m)?i.set(f,Wt(m)):p===void 0?i.set(f,{kind:"down",cause:Wn(m)}):s.add(f),p},isEnough:m=>k(r,m.length)&&e.isEnough?.(m)===!0}),d={kind:"timed-out",afterMs:Math.round(o.world.monotonicMs()-a)},u=t.map(m=>s.has(m)?void 0:i.get(m)??d);return{answers:c,failures:u}}async function dn(n,{resource:e,action:t,...r}){let{answers:o,failures:s}=await Bt(n,r);if(k(n.quorum,o.length))return o;let i=Rt(n,s);throw Ae(n.quorum,{resources:[e],verdicts:i,action:t})}function Rt({batchers:n},e){return n.map(({instance:t},r)=>Kn(t,e[r]??{kind:"unanswered"}))}function Qm(n){return n.kind==="down"||n.kind==="quarantined"}async function Lo(n,e){let t=await dn(n,{resource:e.resource,action:"inspect",request:ni(e),select:qd});return Nd(t,n.quorum)}function Nd(n,e){let t=n.filter(r=>r!=="free");return t.map(r=>t.filter(o=>r.readers>0?o.readers>0:o.value===r.value)).filter((r,o)=>r[0]===t[o]&&k(e,r.length+e.instances-n.length)).sort((r,o)=>o.length-r.length).map(r=>({...[...r].sort((o,s)=>s.token-o.token)[0],remainingMs:Math.min(...r.map(({remainingMs:o})=>o))}))}function qd(n){if(n.kind==="free")return"free";let{value:e,token:t,leftMs:r,readers:o}=n,s=r<0?Number.POSITIVE_INFINITY:r;return{value:e,label:Ro(e),token:t,remainingMs:s,readers:o}}var Po=Symbol.for("tidelock.lockView");function xr(n){return n[Po]?.()}function ci(n){let{resources:e,value:t}=n,{claim:r}=n.grant;return{kind:r.slot!==void 0?"permit":r.mode==="shared"?"shared":"exclusive",resources:e,value:t,isHeld:()=>n.checkHeld(),isAborted:()=>n.upkeep.watchSignal().aborted,confirm:async()=>n.checkHeld()&&Fd(n.context,r.resources,t)}}async function Fd(n,e,t){return(await Promise.all(e.map(o=>Lo(n,o)))).every(o=>o.length===1&&o[0]?.value===t)}var ve=class n extends Error{static{Ge(n,"StaleToken")}resource;token;highest;reason;constructor(e){let{resource:t,token:r,highest:o}=e,s=e.reason??(o!==void 0&&o>r?"stale":"not-entered");super(`the fencing token ${r} ${mR({...e,reason:s})}`),this.name="StaleToken",this.resource=t,this.token=r,this.highest=o,this.reason=s}};function mR({resource:n,highest:e,reason:t,detail:r}){switch(t){case"stale":{let o=e===void 0?"another holder has entered since, or the resource no longer exists":`a later holder has entered with ${e}`;return`is stale for ${n}: ${r??o}. This call wrote nothing, but earlier writes are not undone`}case"not-entered":return`has not entered ${n}: call fence.enter(lock) before the first read`;case"foreign-token":return`is smaller than the one stored for ${n}, although you still hold the lock. That one came from another Redis, prefix or lock name, or from the other master in a failover, so don't start over. Once nobody uses that other lock, ${r??"delete the stored token"}`}}var tt=class n extends Error{static{Ge(n,"OutcomeUnknown")}resource;token;highest;constructor(e){let{resource:t,token:r,highest:o}=e,s=e.isMismatched?gd:`${t} now rejects the fencing token ${r}, but the client may have resent the call after losing a reply`,{summary:i=`the fenced script may have run: ${s}`,cause:a}=e;super(`${i}. Acquire the lock again, and check the data before you repeat the write`,a===void 0?void 0:{cause:a}),this.name="OutcomeUnknown",this.resource=t,this.token=r,this.highest=o}};function ln(n){if(n==null)throw new TypeError(`a fence needs a lock, got ${n}: tryAcquire returns undefined if someone else holds the lock`);let{token:e}=n;if(!Number.isSafeInteger(e)||e<0)throw new TypeError(`a fencing token must be a non-negative integer, got ${Nt(e)}`)}function di(n){if("slot"in n&&n.slot!==void 0&&xr(n)!==void 0)throw new TypeError("A semaphore's permit can't enter a fence. Two permits can have the same token, so the fence would let both holders write. Take an exclusive lock. If each permit has its own data, pass { resources, token } with lock.slot in the name or the row.")}import{AsyncLocalStorage as fR}from"node:async_hooks";var Oe=class{#e=new fR;async run(e,t){let r=this.#e.getStore();for(;r?.workCount===0;)r=r.outer;let o={value:e,outer:r,workCount:1};try{return await this.#e.run(o,t)}finally{o.workCount--}}keepOpenFor(e){let t=this.#e.getStore();if(t===void 0||t.workCount===0)return;t.workCount++;let r=()=>t.workCount--;e.then(r,r)}enclosing(){let e=[];for(let t=this.#e.getStore();t!==void 0;t=t.outer)t.workCount>0&&e.push(t.value);return e}};import{AsyncResource as kR}from"node:async_hooks";var Dd=Symbol.for("tidelock.host");function $m(){return globalThis[Dd]}function li(n,e){let t=new WeakMap;return()=>{let r=n.identifyProcess();return t.has(r)||t.set(r,e()),t.get(r)}}var Io=new Set;function No(n,e,t){process.emitWarning(e,{type:"TidelockWarning",code:n,...t!==void 0&&{detail:t}})}function ge(n,e,t,r=e){Io.has(r)||(Io.size===1e3&&Io.delete(Io.values().next().value),Io.add(r),No(n,e,t))}var pR=Symbol.for("tidelock.servers"),hR=Symbol.for("tidelock.redirected");function jm(n=globalThis){return hR in Object(Reflect.get(n,pR))}function Vd(n){return/^-?(localhost|(::ffff:)?127(\.\d{1,3}){3}|::1|\[::1\])$/i.test(n)}var yR={vitest:{variables:["VITEST","VITEST_WORKER_ID"],isLoaded:()=>"__vitest_worker__"in globalThis},playwright:{variables:["TEST_WORKER_INDEX","TEST_PARALLEL_INDEX"],isLoaded:()=>"__pw_initiator__"in process},node:{variables:["NODE_TEST_CONTEXT","NODE_TEST_WORKER_ID"],isLoaded:()=>Reflect.get(process,"moduleLoadList")?.includes("NativeModule internal/test_runner/harness")===!0}};function Ym(n,e){let t=n!==void 0&&n!=="0.0.0.0"&&!Vd(n);return zm()?t||!e:/^(dev|test|local|ci$)/i.test(qo("NODE_ENV"))?!1:t&&!e&&!Jm()&&Wd().length===0}var Xm=n=>{if(zm())return[];let e=Vd(n);return jm()||Jm()||e&&gR()?["is_test"]:e?["is_local"]:[]};function Hd(n){ge("TIDELOCK_CLOCK",`This Redlock runs on a manual clock, but Redis at ${n} doesn't. Its keys won't expire when you advance the clock, so your test can miss bugs. Use new Engine({ clock }), or tidelock/register with manualClock({ fakeTimers: true }).`)}function zm(){return/^(prod|stag)/i.test(qo("NODE_ENV"))}function Jm(){let{describe:n,context:e,it:t,specify:r}=globalThis,o=typeof t=="function"&&t===r&&n===e,s=Symbol.for("jest-native-promise")in globalThis,i=process.execArgv?.includes("--test")===!0;return o||s||i||Wd().some(({isLoaded:a})=>a())}function gR(){return qo("NODE_ENV")==="test"||qo("TIDELOCK_TEST")==="1"||Wd().length>0}function Wd(){return Object.values(yR).filter(({variables:n})=>n.every(e=>qo(e)!==""))}function qo(n){return Pm(n)&&process.env[n]||""}var bR={runInAsyncScope:n=>n()};function Ke(n=new N){let e={...wR(n),...n[Dd]},t=()=>$m()??e;return{warn:(...r)=>t().warn(...r),warnOnce:(...r)=>t().warnOnce(...r),setWatchdog:(r,o)=>t().setWatchdog(r,o),runCheck:r=>t().runCheck(r),captureContext:()=>t().captureContext(N.prototype),onMemoryFence:()=>t().onMemoryFence?.(),identifyProcess:()=>t().identifyProcess(),listNewServerFlags:r=>t().listNewServerFlags(r)}}function wR(n){return{warn:No,warnOnce:ge,setWatchdog:(e,t)=>n.setTimer(e,t),runCheck:e=>e(),captureContext:bt()?()=>bR:()=>new kR("tidelock"),identifyProcess:()=>n,listNewServerFlags:Xm}}var Le=new Oe;var Bd=1e3,ui=class{#e;#t;#n=Promise.withResolvers();#r;#o;constructor(e,t){this.#e=e,this.#t=t;let r=e.context.renewalCancellations.forSignal(t.signal);this.#r=[t.onFinish,r.onCancel(()=>this.#c()),e.upkeep.ensureNotifier().addListener(()=>this.#i())],r.isCancelled&&this.#c(),e.lossRecord!==void 0&&this.#i()}get whenTimedOut(){return this.#n.promise}findStopReason(){return this.#s()<=0&&this.#a(),this.#o}findLoss(){let e=this.#e;if(e.state!=="transferred")return e.checkHeld()&&e.doubt===void 0&&!e.context.cancellations.isClosed?void 0:e.upkeep.watchSignal().reason}follow(e){Le.keepOpenFor(e)}finish(){for(let e of this.#r.splice(0))e()}#s(){let{params:e,grant:t,context:r,lossRecord:o,mayExtend:s}=this.#e;return e.maxHoldMs===Number.POSITIVE_INFINITY?e.maxHoldMs:o?.reason==="expired"&&!s?0:t.lease.since.monotonicMs+e.maxHoldMs-r.settings.world.monotonicMs()}#i(){let e=this.#s();e<=0?this.#a():Number.isFinite(e)&&this.#l(()=>this.#a(),e)}#a(){this.#d(this.#u("has reached its maxHoldMs"))}#c(){let{signal:e,isNested:t}=this.#t;if(e?.aborted!==!0){this.#d(this.#u("was given up: close() timed out"));return}this.#d(e.reason),t||this.#e.askHolderToStop("is about to be released: the call's signal has aborted")}#d(e){this.#o===void 0&&(this.#o=e,this.#l(()=>this.#n.resolve(),Bd))}#l(e,t){let r=this.#e.context.settings.world.setTimer(e,t,{keepsAlive:!0});this.#r.push(()=>r.cancel())}#u(e){let{resources:t,context:r}=this.#e;return new I({resources:t,reason:"expired",atMs:r.settings.world.nowMs(),detail:e})}};var Mr=class{#e=!1;#t;set=()=>{this.#e=!0,this.#t?.()};clear(){this.#e=!1}onWake(e){return this.#e?wt(e):this.#t=e,()=>{this.#t=void 0}}};function O(n,e,t,r){return t?.isCancelled===!0||e<=0?Promise.resolve():new Promise(o=>{let s=!1,i=()=>{s||(s=!0,a?.cancel(),c?.(),d?.(),o())},a=Number.isFinite(e)?n.setTimer(i,e,{keepsAlive:!0}):void 0,c=t?.onCancel(i),d=r?.onWake(i)})}function Zm(n){return{setTimer:(e,t)=>n.setTimer(e,t)}}function nt(n){return{onWake:e=>(n.then(e,e),()=>{})}}var RR=5,vR=1e3,SR=30;function un(n,e,t){if(typeof n=="function"){let o=L("the result of retry",n(e));return o>0?o:0}let r=(L("retry.baseMs",n.baseMs)??RR)*2**Math.min(e-1,SR);return t.random()*Math.min(L("retry.capMs",n.capMs)??vR,r)}var Z=1e3;var Fo=Symbol.for("tidelock.withHost");function ef({context:n,work:e}){let{world:t,ttlMs:r}=n.settings;return{ttlMs:r,supervise({held:o,isNested:s},i){let a=e.addCallback(o);return new ui(o,{signal:i,isNested:s,onFinish:()=>e.removeCallback(a)})},backOff(o,s,i){let a=un(o,s,t);return O(t,a,n.cancellations.forSignal(i))}}}var tf=new Oe;function mi(){return tf.enclosing()}var Cr=class{#e;#t=new Set;#n=new Set;#r;#o=!1;#s=!1;#i={kind:"running"};constructor(e){this.#e=e}static async record(e,{owner:t,callers:r}){let o=new Set([...mi(),...r.filter(a=>!a.#a)]);if(t!==void 0){if(t.#o)throw new RangeError("this entry's callback has finished: await entry.transaction() inside the callback of fence.using");o.add(t)}for(let a of o)a.#c();let s=e();for(let a of o)a.#t.add(s);let i=await s;for(let a of o)a.#t.delete(s),a.#n.add(i.kind);if(t!==void 0&&(t.#s||=i.kind==="committed",t.#d(i)),i.kind!=="committed")throw i.error;return i.value}get hasCommitted(){return this.#n.has("committed")}get hasOwnCommit(){return this.#s}get isUncertain(){return this.#t.size>0||this.#n.has("unknown")}get failure(){return this.#r}get#a(){return this.#i.kind==="ended"&&this.#o}revoke(e){this.#i={kind:"revoked",error:e}}end(){this.#i.kind==="running"&&(this.#i={kind:"ended"})}async run(e){try{return await tf.run(this,async()=>e())}finally{this.#o=!0,await Promise.all(this.#t)}}#c(){if(this.#i.kind==="revoked")throw this.#i.error;try{this.#e()}catch(e){throw this.#d({kind:"refused",error:e}),e}}#d(e){this.#r?.kind!=="refused"&&(e.kind==="committed"?this.#o||(this.#r=void 0):(e.kind!=="rolled-back"||this.#o)&&(this.#r=e))}};var _R={baseMs:400,capMs:1e4};async function nf(n,e){for(let t=1;;t++){let r=await ER(n,e);if(r.kind==="success")return r.value;if(r.kind==="failure"||t>e.retries)throw r.error;await n.backOff(_R,t,e.signal)}}async function ER(n,e){let t,r=await e.hold(o=>(t=new Gd(e,o,n.supervise(o,e.signal)).run(),t)).catch(o=>o);return t??{kind:"failure",error:r}}var Gd=class{#e;#t;#n;#r=new Cr(()=>this.#d());constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}async run(){let e=this.#n,t=e.whenTimedOut.then(()=>Promise.reject(e.findStopReason())),r=this.#o();e.follow(r);try{return await Promise.race([r,t])}catch(o){return this.#s(o)}finally{this.#r.end(),e.finish()}}async#o(){let e=this.#r,t;try{t=await this.#e.enter(this.#t,e)}catch(o){if(o instanceof J)return this.#a(o);throw o}this.#d();let r=await e.run(()=>this.#e.work(t.entry,this.#t));if(e.failure!==void 0)throw e.failure.error;if(!e.hasCommitted){this.#d();let o=this.#n.findLoss();if(o!==void 0)throw o}return e.hasOwnCommit||await t.confirm(),{kind:"success",value:r}}#s(e){if(e instanceof tt&&e===this.#r.failure?.error)return{kind:"failure",error:e};if(this.#r.isUncertain)return this.#c("may have committed, or may still commit",e);let t=this.#r.failure?.kind==="refused"||[...Vt(e)].some(o=>this.#i(o));return t||[ve,I,J].some(o=>e instanceof o)?this.#r.hasCommitted?this.#c("has committed, but the callback couldn't finish",e):(this.#r.revoke(e),t?this.#a(e):{kind:"failure",error:e}):{kind:"failure",error:e}}#i(e){return e instanceof ve?e.token===this.#t.token&&e.reason==="stale":e===this.#n.findStopReason()||e instanceof I&&e===this.#t.error}#a(e){let t=this.#n.findStopReason();return t!==void 0?{kind:"failure",error:t}:{kind:this.#n.findLoss()?.reason==="released"?"failure":"retryable",error:e}}#c(e,t){let{resources:r,token:o}=this.#t,s=r.join(", "),i=`a fenced transaction for ${s} ${e}${x(t)?` (${t.message})`:""}`;return{kind:"failure",error:new tt({resource:s,token:o,highest:void 0,summary:i,cause:t})}}#d(){let e=this.#n.findStopReason();if(e!==void 0)throw e}};function rf(n){ln(n);let e=xr(n);if(e===void 0||e.resources.length===0)throw new TypeError("a transaction fence needs the lock itself, and not a copy of its fields");if(e.kind!=="exclusive")throw new TypeError(`a transaction fence needs an exclusive lock, but got ${e.kind==="permit"?"a permit":"a read lock"} for ${e.resources.join(", ")}, whose holders would shut each other out. Take an exclusive lock for the data that you write`);return{...e,token:n.token}}function Qe({token:n},e,t="another holder has entered since"){return new ve({resource:e,token:n,highest:void 0,reason:"stale",detail:t})}var Ud="name, token, entry, entered",Te={createTable:n=>`CREATE TABLE ${n} (name VARCHAR(64) PRIMARY KEY, token BIGINT NOT NULL, entry VARCHAR(80) NOT NULL, entered BIGINT NOT NULL)`,selectMarks:(n,e)=>`SELECT name, entry FROM ${n} WHERE name IN (${Qn(e)})`,deleteMarks:(n,e)=>`DELETE FROM ${n} WHERE name IN (${Qn(e)})`,selectNothing:n=>`SELECT ${Ud} FROM ${n} WHERE 1 = 0`,ping:"SELECT 1"};function Qn(n){return`'${n.join("', '")}'`}function Ar(n){return`name IN (${Qn(n.map(({name:e})=>e))}) AND entry IN (${Qn(n.map(({entry:e})=>e))})`}function of(n,{names:e,token:t,holderId:r,replaces:o},{uniqueValue:s,nowSeconds:i}){let a=e.map(c=>`('${c}', ${t}, '${r}' || ${s}, ${i})`);return`INSERT INTO ${n} AS mark (${Ud}) VALUES ${a.join(", ")} ON CONFLICT (name) DO UPDATE SET token = excluded.token, entry = excluded.entry, entered = excluded.entered WHERE mark.token < excluded.token OR mark.entry IN (${Qn(o)}) RETURNING name, entry`}var vt={savepoint:"SAVEPOINT tidelock_fence",unlockTables:"UNLOCK TABLES",releaseSavepoint:"RELEASE SAVEPOINT tidelock_fence",rejectTransaction:"SET TRANSACTION READ WRITE"},fi="PRAGMA wal_checkpoint",TR={databases:"MySQL or MariaDB",probe:"SELECT UNIX_TIMESTAMP()",upsert(n,{names:e,token:t,holderId:r,replaces:o}){let s=`CONCAT('${r}', UUID())`,i=e.map(c=>`('${c}', ${t}, ${s}, UNIX_TIMESTAMP())`),a=`LEFT(entry, ${r.length}) = '${r}'`;return`INSERT INTO ${n} (${Ud}) VALUES ${i.join(", ")} ON DUPLICATE KEY UPDATE entry = IF(token < ${t} OR entry IN (${Qn(o)}), ${s}, entry), token = IF(${a}, ${t}, token), entered = IF(${a}, UNIX_TIMESTAMP(), entered)`},hasReturning:!1,lockMarks(n,e){let t=e.map(({name:r,entry:o})=>{let s=`FROM ${n} WHERE name = '${r}'`;return`SELECT name, entry ${s} AND entry = '${o}' AND entry = (SELECT entry ${s}) FOR UPDATE`});return t.length===1?t[0]:`(${t.join(") UNION ALL (")})`}},sf="name, entry, CAST(pg_current_xact_id() AS TEXT) AS receipt",rt={postgres:{databases:"PostgreSQL 13 or later",probe:"SELECT gen_random_uuid(), EXTRACT(EPOCH FROM now())",upsert:(n,e)=>of(n,e,{uniqueValue:"gen_random_uuid()",nowSeconds:"EXTRACT(EPOCH FROM now())"}),hasReturning:!0,lockMarks:(n,e)=>e.length===1?`UPDATE ${n} SET token = token WHERE ${Ar(e)} RETURNING ${sf}`:`SELECT ${sf} FROM ${n} WHERE ${Ar(e)} ORDER BY array_position(ARRAY[${Qn(e.map(({name:t})=>t))}], CAST(name AS TEXT)) FOR UPDATE`,selectIfOpen:(n,{receipt:e})=>`SELECT 1 AS found WHERE pg_current_xact_id_if_assigned() = '${e}'`,selectIfRolledBack:(n,{receipt:e})=>`SELECT 1 AS found FROM generate_series(1, 100) WHERE CASE pg_xact_status('${e}') WHEN 'aborted' THEN true WHEN 'in progress' THEN pg_sleep(0.01) IS NULL END LIMIT 1`,selectIfCommitted:(n,{receipt:e})=>`SELECT 1 AS found WHERE pg_xact_status('${e}') = 'committed'`},mysql:TR,sqlite:{databases:"SQLite 3.38 or later",probe:"SELECT hex(randomblob(16)), unixepoch()",upsert:(n,e)=>of(n,e,{uniqueValue:"hex(randomblob(16))",nowSeconds:"unixepoch()"}),hasReturning:!1,lockMarks:(n,e)=>`UPDATE ${n} SET entered = entered + 1 WHERE ${Ar(e)} RETURNING name, entry, entered AS receipt`,selectIfOpen:(n,e)=>`SELECT 1 AS found FROM ${n} WHERE ${Ar([e])} AND entered >= ${e.receipt}`,selectIfRolledBack:(n,e)=>`UPDATE ${n} SET token = token WHERE ${Ar([e])} AND entered < ${e.receipt} RETURNING 1 AS found`,selectIfCommitted:(n,e)=>`SELECT 1 AS found WHERE NOT EXISTS (SELECT 1 FROM ${n} WHERE ${Ar([e])} AND entered < ${e.receipt})`}};function K(n,e){return ye(n)?Promise.resolve(n).then(e):e(n)}var xR=Dt({ttlMs:!0,minValidityMs:!0,signal:!0}),MR=[...Od,...Dt({tolerate:!0,quorum:!0,clockRateBound:!0,instanceTimeoutMs:!0,spareAfterMs:!0,restart:!0,waitForDisk:!0,quarantineNewServers:!0,maxTtlMs:!0,tombstoneMs:!0,counterIdleMs:!0,prefix:!0,failoverClient:!0,telemetry:!0,clock:!0,world:!0})],CR=Dt({baseMs:!0,capMs:!0}),AR=Dt({dataLoss:!0}),Or={acquire:{name:"acquire",callWithCallback:"using"},tryAcquire:{name:"tryAcquire",waitingCall:"acquire",callWithCallback:"tryUsing"},using:{name:"using",nonRenewingCall:"acquire"},tryUsing:{name:"tryUsing",waitingCall:"using",nonRenewingCall:"tryAcquire"},adopt:{name:"adopt with a callback",nonRenewingCall:"adopt without a callback"}},af={ttl:"ttlMs",duration:"ttlMs",lockTimeout:"ttlMs",expiry:"ttlMs",timeout:"waitMs",acquireTimeout:"waitMs",acquireAttemptsLimit:"waitMs",retryCount:"waitMs",retryAttempts:"waitMs",retryDelay:"retry",retryJitter:"retry",retryInterval:"retry",driftFactor:"clockRateBound",clockDriftFactor:"clockRateBound",refreshInterval:"renew",limit:"permits",keyPrefix:"prefix",skipGracePeriod:"only acquire, using, their try forms and adopt take it. Without a grace period, a job could run twice, and an election could have two leaders",automaticExtensionThreshold:"using() renews the lock automatically, while about half of its TTL is left"},OR={period:"periodMs",interval:"periodMs",retry:"retries",retryCount:"retries",retryAttempts:"retries"};function cf(n){let e=pi(n,MR,"Redlock");return Ee(e?.tolerate,AR,{ownerName:"tolerate"}),e}function Do(n,e){let t=e[0],r=on(t)?{ttlMs:t}:t===void 0?{}:pi(t,Gn,"a lock");for(let o=1;o<e.length;o++)r=LR(n,r,e[o]);return Kd(n,r)}function LR(n,e,t){if(t==null)return e;if(typeof t!="object"||on(t)){let o=typeof t=="function"?n.callWithCallback:void 0,s=o===void 0?"pass a TTL, options, or both":`use ${o} to run a callback`,i=typeof t=="object"?"duration":typeof t;throw new TypeError(`${n.name} got an extra ${i} argument: ${s}`)}let r={...pi(t,Gn,"a lock")};for(let o in e){let s=e[o];if(s!==void 0){if((r[o]??s)!==s)throw new TypeError(`${n.name} got ${o} twice: pass it once`);r[o]=s}}return r}function Kd(n,e){let{name:t,waitingCall:r,nonRenewingCall:o}=n;if(r!==void 0&&L("waitMs",e.waitMs))throw new TypeError(`${t} never waits for a lock that is taken, so remove waitMs. To wait, use ${r}, and catch the LockUnavailable error whose isContention is true.`);if(o!==void 0&&e.renew===!1)throw new TypeError(`${t} always renews its lock, so remove renew: false. To let the lock expire, set maxHoldMs, or use ${o}.`);return e}function df(n){let{drainMs:e,timeoutMs:t,waitForLocks:r}=n??{};(Ln(n)||on(n)&&L("timeoutMs",n)>0)&&(Ee(n,["drainMs","timeoutMs","waitForLocks"],{ownerName:"close"}),nm({waitForLocks:r}));let o=(s,i)=>i===void 0?void 0:F(s,L(s,i),0,Re);return{drainMs:o("drainMs",e),timeoutMs:o("timeoutMs",t),waitForLocks:r===!0}}function mn(n,e,t){let r=e.some(o=>o==="periodMs")?OR:void 0;return Ee(n,e,{ownerName:t,aliases:{...af,...r}}),n}function Qd(n={}){return on(n)?{ttlMs:n}:pi(n,xR,"an extension")}function PR(n,e){for(let t in n)if(!e.includes(t))return!1;return!0}function pi(n,e,t){if(Ln(n)&&PR(n,e)&&!("retry"in n))return n;Ee(n,e,{ownerName:t,aliases:af});let{retry:r}=Object(n);return typeof r!="function"&&Ee(r,CR,{ownerName:"retry"}),n}var IR=NR();function NR(){let n="[A-Za-z_][A-Za-z0-9_$]*",e=String.raw`(?:[\p{L}\p{M}\p{N}_ .]|-(?!-))+`,t=String.raw`"${e}"|\x60${e}\x60|\[${e}\]`,r=`(?:${n}|${t})`;return new RegExp(String.raw`^${r}(?:\.${r})*$`,"u")}function hi(n){if(typeof n=="string"&&IR.test(n))return n;throw new TypeError(`${JSON.stringify(n)} is not a valid table name. Write it as in your SQL: orders, billing."Invoice", \`order\` or [order]. Quotes may enclose letters, digits, underscores, spaces, dots and single hyphens.`)}var Vo=Symbol("intact"),Ho="tidelock_fences",qR=Dt({dialect:!0,query:!0,transaction:!0,table:!0});function uf(n){Ee(n,qR,{ownerName:"transactionFence",aliases:{tableName:"table"}});let e=Ft("dialect",n.dialect,Object.keys(rt)),t=yr("query",n.query),r=yr("transaction",n.transaction);return{dialect:e,query:t,transaction:(o,s)=>r(i=>o(FR(i)),s),table:hi(n.table??Ho)}}function FR(n){if(typeof Object(n).$executeRawUnsafe!="function")return n;throw new TypeError("transactionFence can't protect a transaction of Prisma, which commits the rest of a nested write after a timeout. Use prismaFence(prisma, { dialect }) instead")}var DR=100,lf={ttlMs:2e3,retries:3};function mf(n,e={}){mn(e,[...Gn,"retries"],"fence.using");let t=e.skipGracePeriod===!0,{retries:r=t?lf.retries:0,...o}=e;return t&&(o.ttlMs??=Math.min(n,lf.ttlMs)),{retries:F("retries",r,0,DR),lockOptions:o}}var VR=/^[\w-]+$/,HR=/^\d*$/,pf="the fence was used inside another transaction, whose reads may be out of date. Acquire the lock and enter the fence outside any transaction, and let entry.transaction() start one",yi=class{name;dialectName;#e;#t;#n;constructor({table:e=Ho,dialect:t,query:r,execute:o}){this.name=e,this.dialectName=t,this.#e=rt[t],this.#t=r,this.#n=o??(s=>r(s,void 0))}async create(){let e=()=>this.accepts(Te.selectNothing(this.name));try{await e()||await this.#n(Te.createTable(this.name))}catch(t){if(!await e())throw t}}write(e,t){let{upsert:r,hasReturning:o}=this.#e,{names:s}=e;return K(this.#t(r(this.name,e),t),i=>{let a=o?ff(i):void 0;return a?.size===s.length?a:this.read(s,t)})}read(e,t){return K(this.#t(Te.selectMarks(this.name,e),t),ff)}lock(e,t){return K(this.#t(this.#e.lockMarks(this.name,e),t),gf)}send(e,t){return this.#t(e,t)}async assertNoTransaction(){if(this.dialectName!=="mysql")return;let e=vt.rejectTransaction;try{await this.#t(e,void 0)}catch(t){throw await this.assertDialect(t),await this.rejects(e)?new RangeError(pf,{cause:t}):t}}async assertDialect(e){let{probe:t,databases:r}=this.#e;if(await this.rejects(t))throw new TypeError(`the fence's dialect is '${this.dialectName}', but your database isn't ${r}. Correct the dialect option, or upgrade the database`,{cause:e})}async rejects(e){return await this.accepts(Te.ping)&&!await this.accepts(e)}async accepts(e,t){try{return await this.#t(e,t),!0}catch{return!1}}};function hf(n){return new RangeError(`the transaction can't see the row that the fence has written to ${n}. If your transaction function selects a tenant's schema or role, add the schema to the table option, or select them inside your callback. Otherwise ${pf}`)}function gi(){return new TypeError("the fence got an unexpected result. Its query function must return the rows with their values unchanged, as rows, { rows } or [rows, \u2026]")}function $d(n){let e=Array.isArray(n)?n[0]:Object(n).rows,t=Array.isArray(e)&&e.every(yf)?e:n;if(!Array.isArray(t))throw gi();return t}function yf(n){return typeof n=="object"&&n!==null&&!ArrayBuffer.isView(n)}function ff(n){return new Map(gf(n).map(({name:e,entry:t})=>[e,t]))}function gf(n){let e=$d(n).map(WR);if(e.length>new Set(e.map(({name:t})=>t)).size)throw new Error("the fence's table has several rows for one lock. Empty it, and make the column name its primary key");return e}function WR(n){let e=Object.values(Object(n)).flatMap(i=>yf(i)?Object.values(i):i),t=Object(n),[r="",o="",s=""]=["name","entry","receipt"].map((i,a)=>BR((t.name===void 0?e[a]:t[i])??""));if(!VR.test(o)||!HR.test(s))throw gi();return{name:r,entry:o,receipt:s}}function BR(n){return n instanceof Uint8Array?new TextDecoder().decode(n):String(n)}var GR=1e3;function kf(n){return K(jd(n)?Promise.all(n):n,e=>(UR(e),e))}function jd(n){return Array.isArray(n)&&n.some(ye)}function UR(n){let e=[n];for(let t of e){if(typeof t!="object"||t===null)continue;if(KR(t))throw new TypeError("the callback of entry.transaction returned a query that may never have run, so the transaction was rolled back. Await each query inside the callback, and with Kysely, call its execute()");let r=GR-e.length;if(Array.isArray(t))e.push(...t.slice(0,r));else if(r>0&&Object.getPrototypeOf(t)===Object.prototype)for(let o of Object.keys(t).slice(0,r))e.push(Object.getOwnPropertyDescriptor(t,o)?.value)}}function KR(n){return ye(n)?n.constructor?.name!=="Promise":"toOperationNode"in n&&"execute"in n}var QR=[1213,1020],$R=[1213,1020,1205,1290],jR=5e3;function wf(n,e,t){let{selectIfOpen:r,selectIfRolledBack:o,selectIfCommitted:s}=rt[n.dialectName];if(!r||!o||!s)return YR(n,e,t);let i=d=>e.runCheck(()=>K(d(),u=>$d(u).length>0)),a=(d,u,m=f=>n.send(f,d))=>i(()=>m(r(n.name,u))),c=d=>{let{promise:u,resolve:m}=Promise.withResolvers(),f=e.setWatchdog(()=>m(!1),jR);return Promise.try(i,()=>n.send(d)).then(m,()=>m(!1)),u.finally(()=>f.cancel())};return{start:(d,u)=>u(),isOpen:a,async hasEndedBefore(d,u,m){return n.dialectName==="sqlite"?await e.runCheck(()=>n.accepts(fi,u))?void 0:!1:Promise.try(a,u,m).then(f=>!f,()=>{})},hasCommitted:d=>c(s(n.name,d)),isRolledBack:d=>c(o(n.name,d))}}function Rf(n,e){return n.dialectName==="mysql"&&n.accepts(vt.savepoint,e)}function YR(n,e,{hasSavepoints:t,seal:r,endsWithCommit:o}){let s=t||r!==void 0,i=(d,u)=>e.runCheck(()=>n.accepts(d,u)),a=async d=>{let u=s?await i(vt.releaseSavepoint,d):!await i(vt.rejectTransaction,d);return u||await i(vt.unlockTables,d),u},c=d=>Promise.all([r?.(d),s&&d(vt.savepoint)]);return{async start(d,u){let[m,f]=await Promise.allSettled([e.runCheck(async()=>c(p=>n.send(p,d))),(async()=>u())()]);if(f.status==="rejected")throw f.reason;if(m.status==="rejected")throw m.reason;return f.value},isOpen:a,hasEndedBefore:async(d,u)=>!bf(d,QR)&&!await a(u)&&i(Te.ping,u),hasCommitted:()=>!1,isRolledBack:(d,u,m)=>bf(u,$R)&&o?.(m,u)===!0}}function bf(n,e){return[...Vt(n)].some(t=>{let{errno:r,parent:o,meta:s,originalCode:i}=Object(t);return e.includes(Number(r??o?.errno??i??s?.driverAdapterError?.cause?.originalCode))})}var vf=1e4,Sf=16,XR=3;async function Yd(n,e,t=new N){let[r,o]=[t.randomName(Sf),t.randomName(Sf)],s=!1,i=!1,a,c=async(p,h)=>{if(n.dialectName==="sqlite")return;let y=rt[n.dialectName].upsert(n.name,_f(o));for(let g=0;g<h;g++)await Promise.allSettled([Ef(n.accepts(y,p),t)])},d=(p,h)=>{throw p.has(r)?(a={tx:h,lateWrites:c(h,XR)},new Error("the fence is testing a rollback")):gi()},u=async(p,h)=>{(!p.has(r)||!await zR(n,h))&&d(p,h),await n.send(`${Te.deleteMarks(n.name,[r])} RETURNING name`,h),i=!0},m=p=>{let h=K(Rf(n,p),_=>(s=_,n.write(_f(r),p))),y=n.dialectName==="sqlite"&&ye(h)?u:d,g=K(Ef(h,t),_=>y(_,p));return ye(g)&&g.then(void 0,()=>{}),g},f;try{f=e(m),await f}catch(p){if(a===void 0)throw await xf(n,p);return await a.lateWrites,await c(a.tx,1),await JR(n,r,o),{isSynchronous:f===void 0,hasSavepoints:s}}if(i)return{isSynchronous:!1,hasSavepoints:s};throw ki()}async function zR(n,e){try{return await n.send(fi,e),!1}catch(t){return[...Vt(t)].some(r=>String(Object(r).message).includes("table is locked"))}}async function Tf(n){try{for(let e of[rt[n.dialectName].probe,Te.selectNothing(n.name)])await n.send(e)}catch(e){throw await xf(n,e)}return{isSynchronous:!1,hasSavepoints:!1}}function _f(n){return{names:[n],token:0,holderId:"test",replaces:[]}}async function JR(n,e,t){let r=await n.read([e,t]);if(r.size!==0)throw await n.accepts(Te.deleteMarks(n.name,[e,t])),new TypeError(r.has(e)?`a row that the fence wrote has survived a rollback. The fence's transaction function must start a new transaction, its query function must use the tx that it is given, and on MySQL ${n.name} must use InnoDB`:"a statement that was sent through tx after the rollback has committed, so a failed transaction could leave writes behind. Use your library's own fence, such as pgFence(pool), with a connection pool and the library's current version. With transactionFence, make tx refuse statements once its callback has finished")}function ki(){return new TypeError("the fence's transaction function must wait for its callback, and rethrow its error after the rollback")}async function xf(n,e){return await n.assertDialect(e),await n.rejects(Te.selectNothing(n.name))?new Error(`the fence can't read its table ${n.name}. If it exists, check its columns and your permissions. Otherwise call fence.createTable(), or add it in a migration: ${Te.createTable(n.name)}`,{cause:e}):e}function Ef(n,e){return ye(n)?new Promise((t,r)=>{let o=`the fence's first statement got no reply within ${vf} ms. Check that its query function uses the tx that it is given, instead of waiting for another connection`,s=e.setTimer(()=>r(new Error(o)),vf,{keepsAlive:!0});n.then(t,r).then(()=>s.cancel())}):n}var bi=class{#e;#t;#n={kind:"running"};#r=[];#o=!1;#s=!1;#i=[];constructor(e,t){this.#e=e,this.#t=t}get isRunning(){return this.#n.kind==="running"}async run(e){try{await e((r,o,s)=>this.#a(r,o,s))}catch(r){return this.#u(r)}let t=this.#n;return t.kind==="returned"&&this.#r.length>0&&!this.#s?{kind:"committed",value:t.value}:t.kind==="rejected"?this.#u(ki()):(this.#s=!0,this.#u(ki()))}#a(e,t,r=o=>o()){let o=()=>K(t?.(),i=>i??e),s=i=>r(()=>K(this.#t(e),kf),async a=>this.#e.monitor.isOpen(e,i,a));return this.#n={kind:"running"},K(this.#e.monitor.start(e,()=>this.#d(e)),i=>K(this.#c(()=>s(i),o,i),a=>this.#l(o,a,{tx:e,mark:i})))}#c(e,t,r){let{monitor:o,isSynchronous:s}=this.#e,i=a=>{let c=K(t(),d=>d!==Vo&&o.hasEndedBefore(a,d,r));return this.#i.push({mark:r,hasEnded:c}),c};if(!s)return Promise.try(e).catch(async a=>{throw await i(a),a});try{return e()}catch(a){throw i(a),a}}#d(e,t=0){let{table:r,holder:o,batches:s}=this.#e,i=s[t];return K(r.lock(i,e),a=>{let c=new Map(a.map(({name:u,entry:m})=>[u,m])),d=i.find(({name:u,entry:m})=>c.get(u)!==m);if(d===void 0)return t+1<s.length?this.#d(e,t+1):a[0];throw this.#n={kind:"rejected",mark:d},Qe(o,d.resource)})}#l(e,t,r){this.#n={kind:"returned",value:t};let o=i=>{if(this.#s||=!i,this.#s)throw new Error("the transaction has already ended");if(this.#o)throw new Error("the fence's transaction function has already failed");this.#r.push(r)},s=K(e(),i=>i===Vo||this.#e.monitor.isOpen(i,r.mark));return ye(s)?Promise.resolve(s).then(o,i=>{throw this.#n={kind:"returned",value:t,abortError:i},this.#i.push(r),i}):o(s)}async#u(e){let t=this.#n;this.#o=!0;for(let{mark:o,hasEnded:s}of this.#i)this.#s||=await s??await this.#e.monitor.hasCommitted(o);if(this.#s)return{kind:"unknown",error:ZR(this.#e.holder,e)};let r=e;t.kind==="rejected"&&(r=await this.#p(t.mark).catch(o=>o)),t.kind==="returned"&&t.abortError===e&&(r=ev(e));for(let{mark:o,tx:s}of this.#r)if(!await this.#e.monitor.isRolledBack(o,e,s))return{kind:"unknown",error:r};return{kind:t.kind==="rejected"&&r instanceof ve?"refused":"rolled-back",error:r}}async#p({resource:e,name:t,entry:r}){let{table:o,holder:s}=this.#e,i=(await o.read([t])).get(t);if(i===r)return hf(o.name);let a=i===void 0?`its row in ${o.name} has been deleted`:void 0;return Qe(s,e,a)}};function ZR({resources:n,token:e},t){let r=n.join(", "),o=`a fenced transaction for ${r} ended before its callback did, so a part of it may have committed. Don't commit or roll back through tx. On MySQL, don't catch a deadlock error, or send a statement that commits, such as TRUNCATE`;return new tt({resource:r,token:e,highest:void 0,summary:o,cause:t})}function ev(n){let e=new Error(`the transaction ended before it could commit (${x(n)?n.message:n}). PostgreSQL aborts a transaction when a statement fails, even if your callback catches the error: use ON CONFLICT or a savepoint instead`,{cause:n}),{code:t}=Object(n);return t===void 0?e:Object.assign(e,{code:t})}import{AsyncResource as tv}from"node:async_hooks";import{createHash as nv}from"node:crypto";var rv=32,ov=4,wi=class{#e;#t;#n=new WeakMap;constructor(e,t){this.#e=e,this.#t=t}async write(e){let{resources:t,handle:r}=e,o=r?.isNested===!0?this.#r(r):[],s=t.length>ov,i=[];for(let c of s?[t]:t.map(d=>[d]))i.push(await this.#i(e,c));if(!e.isHeld())throw Qe(e,t.join(", "),"you no longer hold the lock");let a=i.flat();for(let c of o)await this.#s(e,c,a);return r!==void 0&&this.#o(r,a),i}#r(e){let t=this.#n.get(e.held)??new Map;for(let r of t.keys())r.isHeld||t.delete(r);return[...t].filter(([r])=>r!==e).map(([,r])=>[...r.values()])}#o(e,t){let r=this.#n.get(e.held)??new Map,o=r.get(e)??new Map,s=t.map(({entry:i})=>i).join(" ");o.delete(s),o.set(s,{marks:t,context:new tv("tidelock")}),this.#n.set(e.held,r.set(e,o))}async#s(e,t,r){let o=new Map;for(let[s,i]of t.entries())for(let{entry:a}of i.marks)o.set(a,s);for(let[s,{context:i,marks:a}]of t.entries()){let c=a.filter(({name:f,entry:p})=>r.some(h=>h.name===f&&h.entry!==p));if(c.length===0)continue;let d=()=>this.#e.read(c.map(({name:f})=>f)),u=await this.#t.run({holder:e,resources:[]},()=>i.runInAsyncScope(d)),m=c.find(({name:f})=>(o.get(u.get(f))??-1)<s);if(m!==void 0)throw Qe(e,m.resource)}}async#i(e,t){let{token:r,value:o}=e,s=t.map(Mf),i=Mf(`${r} ${o}`).slice(0,rv),a=({entry:h})=>!h.startsWith(i),c=async h=>{let y=()=>this.#e.write({names:s,token:r,holderId:i,replaces:h}),g=await this.#t.run({holder:e,resources:t},y);return s.map((_,z)=>({resource:t[z],name:_,entry:g.get(_)??""}))},d=await c([]),u=d.filter(a);if(u.length===0)return d;if(!await e.confirm())throw Qe(e,u[0].resource);let m=await c(u.map(({entry:h})=>h)),f=m.find(a);if(f!==void 0)throw Qe(e,f.resource);let p=u.find(({entry:h})=>h!=="");return p!==void 0&&sv(this.#e.name,p.resource),m}};function sv(n,e){ge("TIDELOCK_FENCE",`The fence has replaced a token in ${n} that came from another Redis or lock prefix. That is expected in a failover, and after you copy a database or move your locks. If both are still in use, their locks don't exclude each other, and transactions will often fail with StaleToken: give all processes the same Redis and prefix.`,`The first such lock was ${e}.`)}function Mf(n){return nv("sha256").update(n).digest("hex")}var Ri=250,Xd=8,iv=2,vi=class{#e;#t;#n;constructor(e,t){this.#e=e,this.#t=t,this.#n=li(t,()=>new Map)}async run(e,t){let r=this.#n();for(;e.resources.some(s=>av(r.get(s)));)if(await O(this.#e,Ri),Cf(e.holder))throw Af(e.holder);let o=t();return ye(o)?this.#r(e,o,r):o}#r(e,t,r){let{holder:o}=e;return cv(r,e),new Promise((s,i)=>{let a=0,c=()=>{++a===Xd&&lv(this.#t,o);let u=Cf(o);u&&i(Af(o)),(!u||a<Xd)&&(d=this.#t.setWatchdog(c,Ri))},d=this.#t.setWatchdog(c,Ri);t.then(s,i).then(()=>{d.cancel(),dv(r,e)})})}};function av(n=[]){return[...n].filter(({holder:e})=>!e.isHeld()).length>=iv}function cv(n,e){if(!bt())for(let t of e.resources)n.set(t,(n.get(t)??new Set).add(e))}function dv(n,e){for(let t of e.resources){let r=n.get(t);r?.delete(e),r?.size===0&&n.delete(t)}}function Cf(n){return n.isAborted?.()??!n.isHeld()}function Af(n){return Qe(n,n.resources.join(", "),"the lock was lost or given up while enter was waiting for the database")}function lv(n,{resources:e}){n.warnOnce("TIDELOCK_FENCE",`The fence has waited ${Xd*Ri/1e3} s for the database to let a holder enter. Redis is not the cause: an earlier holder's transaction may still be open, or your connection pool may be exhausted. Keep slow work outside transactions, and let the database end idle ones.`,`The first such lock was ${e.join(", ")}.`)}var Of=new Oe,V=class{#e;#t;#n;#r;#o;#s;#i;#a;constructor(e,t=new N){let{transaction:r}=e;this.#e=e,this.#t=Ke(t),this.#n=new yi(e),this.#o=new vi(t,this.#t),this.#s=new wi(this.#n,this.#o),this.#r=(o,s)=>r(o,s)}get adapter(){return this.#e}createTable(){return this.#n.create()}async using(e,t,...r){if(typeof e?.[Fo]!="function")throw new TypeError("the first argument of fence.using must be a Redlock from tidelock/redlock. With other locks, call fence.enter(lock)");let o=yr("the callback of fence.using",r.pop());if(r.length>1||on(r[0]))throw new TypeError("fence.using takes its options in one object, such as { ttlMs: 5_000, retries: 3 }");let s=mi();return e[Fo](i=>{let{retries:a,lockOptions:c}=mf(i.ttlMs,r[0]);return nf(i,{retries:a,signal:c.signal,hold:d=>e.using(t,c,d),enter:(d,u)=>this.#c(d,{owner:u,callers:s}),work:o})})}async enter(e){return(await this.#c(e,{callers:mi()})).entry}async#c(e,t){let r=rf(e);this.#p(r);let o=await this.#o.run({holder:r,resources:[]},()=>this.#l()),s=await this.#s.write(r),i=wf(this.#n,this.#t,{...this.#e,...o});return{entry:{transaction:async(c,d)=>{yr("a transaction's callback",c),this.#p(r);let u=o.isSynchronous?p=>mv(c,p):c,m=new bi({table:this.#n,monitor:i,holder:r,batches:s,...o},u),f=()=>m.run(p=>this.#r(p,d));return Cr.record(()=>Of.run({fence:this,holder:r,transaction:m},f),t)}},confirm:()=>this.#d(r,s)}}async#d(e,t){let r=t.flat(),o=()=>this.#n.read(r.map(({name:a})=>a)),s=await this.#o.run({holder:e,resources:[]},o),i=r.find(({name:a,entry:c})=>s.get(a)!==c);if(i!==void 0)throw Qe(e,i.resource)}async#l(){return await this.#n.assertNoTransaction(),this.#i??=await this.#t.runCheck(()=>this.#u()),this.#i}#u(){return this.#e.sharesConnection?Tf(this.#n):bt()?Yd(this.#n,this.#r):(this.#a??=Yd(this.#n,this.#r).finally(()=>{this.#a=void 0}),this.#a)}#p({resources:e}){for(let{fence:t,holder:r,transaction:o}of Of.enclosing()){let s=r.resources.find(i=>e.includes(i));if(t===this&&o.isRunning&&s!==void 0)throw new RangeError(`this call is inside a fenced transaction for ${s}, and would wait for it forever: use that transaction's tx instead`)}}};function uv(n){return new V(uf(n))}function mv(n,e){let t="your driver's transactions are synchronous, so the callback must not be async or return a promise or an array of queries";if(Object.prototype.toString.call(n)==="[object AsyncFunction]")throw new TypeError(t);let r=n(e);if(ye(r)||jd(r))throw new TypeError(t);return r}function Lr(n,e,t){let r=Object.getOwnPropertyDescriptor(n,e);return Reflect.set(n,e,t),()=>{Reflect.get(n,e)===t&&(r===void 0?Reflect.deleteProperty(n,e):Object.defineProperty(n,e,r))}}var ot=class{#e=new Set;#t=!0;get isOpen(){return this.#t}admit(e){if(!this.#t)return Promise.reject(Ve());let t=e();return ye(t)?this.#r(Promise.resolve(t)):t}async stop(e){if(this.#t)return await this.#n(),e}async closeAfter(e){try{await e()}catch(t){throw await this.#n(),t}for(let t of await this.#n())if(t.status==="rejected")throw t.reason}#n(){return this.#t=!1,Promise.allSettled(this.#e)}#r(e){return this.#e.add(e),e.finally(()=>this.#e.delete(e))}};function Ve(){return new Error("this statement wasn't sent, because its fenced transaction has ended. Await every statement inside the callback of entry.transaction, and don't commit or roll back through tx")}function Si(n,e){let t=r=>{let o=n[r].bind(n);return Lr(n,r,(...s)=>{if(n.inTransaction===!1)throw Ve();return o(...s)})};return r=>e(r,void 0,o=>{let s=[t("prepare"),t("exec")];try{return o()}finally{for(let i of s)i()}})}var fv=["read uncommitted","read committed","repeatable read","serializable"];function $e(n,e,t=[]){return Ee(e,["table",...t],{ownerName:n,aliases:{tableName:"table"}}),{table:hi(e?.table??Ho)}}function je(n,e,t=[]){let{table:r}=$e(n,e,["dialect",...t]);return{table:r,dialect:Ft("dialect",e?.dialect,Object.keys(rt))}}function St(n){Ee(n,["isolationLevel"],{ownerName:"entry.transaction"});let e=n?.isolationLevel;return e===void 0?void 0:Ft("isolationLevel",e,fv)}function _i(n,e){if(e!==void 0)throw new TypeError(`the transactions of ${n} take no options`)}function Pr(n,e){return e.every(t=>typeof Object(n)[t]=="function")}function G(n,e,t){if(!Pr(n,e))throw new TypeError(t);return n}function pv(n,e){let t=G(n,["prepare","transaction"],"betterSqlite3Fence needs a Database of better-sqlite3");return new V({...$e("betterSqlite3Fence",e),dialect:"sqlite",query(r){let o=t.prepare(r);return o.reader?o.all():o.run()},transaction(r,o){return _i("betterSqlite3Fence",o),t.transaction(Si(t,r))(t)}})}var hv=["unsafe","file","batch","savepoint","begin"];function zd(n,e){let t=n.unsafe(e);return t.transform?.(!1)??t}function yv(n){let{command:e}=Object(n);return Array.isArray(n)&&(typeof e!="string"||/^(COMMIT|ROLLBACK|PREPARE)/.test(e))}function Ei(n,e){let t,r=!1,o=(a,c)=>{let d=a?.resolve?.bind(a),u=t?.bind(void 0,m=>zd(c,m));return d!==void 0&&u!==void 0&&(a.resolve=async m=>{yv(m)&&!await u().catch(()=>!0)&&(r=!0),d(m)}),a},s=(a,c=Object(a))=>new Proxy(c,{get:(d,u)=>hv.includes(u)?c[u]&&s(a,c[u]):c[u],apply(d,u,m){if(r)throw Ve();let f=m.map(p=>typeof p=="function"?h=>p(s(h)):p);return o(Reflect.apply(c,u,f),a)}}),i=(a,c)=>(t=c,a());return e(s(n),()=>n,i)}var Pe=class{#e=Ke();#t;apply=async e=>{if(this.#t!==void 0)return void await e(Jd(this.#t));try{await e(Jd("transaction_read_only")),this.#t="transaction_read_only"}catch{await e(Jd("tx_read_only")),this.#t="tx_read_only"}};async lift(e){let t=this.#t===void 0?["SET SESSION TRANSACTION READ WRITE","SET autocommit = 1"]:[`SET SESSION autocommit = 1, SESSION ${this.#t} = 0`];try{for(let r of t)await this.#e.runCheck(async()=>e(r));return!0}catch{return!1}}};function Jd(n){return`SET SESSION autocommit = 0, SESSION ${n} = 1`}var gv=["SELECT","INSERT","UPDATE","DELETE","MERGE","SET","SAVEPOINT","RELEASE"];function Ti(n){return gv.includes(Object(n).command)}var _t=class{#e;#t=Promise.resolve();#n=0;#r="open";get isActive(){return this.#e!==void 0}get isIntact(){return this.#r==="open"}wrap(e,t){return(r,o,s)=>e(r,async()=>{let i=await o?.();return await this.#t,this.#e=void 0,i},(i,a)=>(this.#e=()=>t(a),s?s(i,a):i()))}async send(e,t,r){let o=this.#e;if(o===void 0)return e();let s=async()=>{try{this.#r==="unclear"&&!r?.()&&await o().then(d=>this.#r=d?"open":"ended",()=>{});let a=this.#r;if(a==="ended")throw Ve();this.#r="unclear";let c=await e();return t(c)&&(this.#r=a),c}finally{this.#n--}},i=this.#n++===0?s():this.#t.then(s);return this.#t=Promise.allSettled([i]),i}};function fn(n){let e=n,t=new _t,r=e.query.bind(e),o=()=>e.readyForQuery===!0&&e.getTransactionStatus?.()==="T";return{wrap:i=>t.wrap(i,a=>a(r)),isIntact:()=>t.isIntact,remove:Lr(e,"query",(...i)=>{if(!t.isActive)return r(...i);let[a,c]=[Object(i[0]),i.at(-1)],d=typeof a.submit=="function",u=!d&&typeof c=="function",m=d?i:(u?i.slice(0,-1):i).map(Lf),f=t.send(()=>r(...m),Ti,d?o:void 0);return u?void f.then(p=>c(null,p),c):d?(f.catch(p=>a.handleError(p,e.connection)),a):f})}}function Lf(n){return Array.isArray(n)?[...n]:Ln(n)?{...n,values:Lf(n.values)}:n}function Ir(n){return typeof Object(n).totalCount=="number"}function xi(n){let{pool:e,getConnection:t}=Object(n);return typeof t=="function"&&typeof e?.getConnection=="function"}async function Nr({gate:n,client:e,send:t,isIntact:r,guard:o=c=>c,end:s},i,a){let c={query:t,execute:t},d=o((u,m,f)=>a(u,()=>K(m?.(),p=>r()?Vo:p),f));try{await n.closeAfter(async()=>d(await i(e),()=>n.stop(c)))}catch(u){throw await Promise.allSettled([s("ROLLBACK")]),u}await s("COMMIT")}function Pf(n){return n.query("COMMIT")}async function Mi(n,e=Pf){let t=await n.connect(),r=new ot,o=fn(t),s=!0,i=()=>{s=!1};t.on("error",i);let a=(...c)=>t.query(...c);return{gate:r,client:{query(...c){let d=r.admit(()=>a(...c)),u=c.at(-1);return r.isOpen||typeof u!="function"?d:d.catch(m=>u(m))}},send:a,guard:o.wrap,isIntact:()=>s&&o.isIntact(),async end(c){o.remove();try{await(c==="COMMIT"?e({query:a}):a(c))}catch(d){throw t.release(!0),d}t.off("error",i),t.release(!1)}}}async function Ci(n,e,t=Pf){let r=await n.getConnection(),o=new ot;return{gate:o,client:{query:(...i)=>o.admit(()=>r.query(...i)),execute:(...i)=>o.admit(()=>r.execute(...i)),get connection(){if(!o.isOpen)throw Ve();return r.connection}},send:(...i)=>r.query(...i),isIntact:()=>!1,async end(i){let a=!1,c=()=>e.lift(u=>r.query(u)),d=async(...u)=>{let[m,f]=await Promise.all([r.query(...u),c()]);return a=f,m};try{i==="ROLLBACK"?(await r.query(i),a=await c()):await t({query:d})}finally{a?r.release():r.destroy()}}}}var If="drizzleFence needs the result of drizzle(), not a transaction";function kv(n,e){let t=je("drizzleFence",e),r=G(n,["transaction"],If);if(r.$client===void 0)throw new TypeError(If);let o=t.dialect==="sqlite";return G(n,[o?"all":"execute"],`the fence's dialect is '${t.dialect}', but this Drizzle uses another one`),new V({...t,query:(s,i=r)=>o?i.all(s):i.execute(s),execute:s=>o?r.run(s):r.execute(s),...bv(r,t)})}function bv(n,{dialect:e}){let t=n.session.client,r=s=>async(i,a)=>Nr(await s(),c=>wv(n.session,c,a),i);if(e==="postgres"&&Ir(t))return{transaction:r(()=>Mi(t,s=>Nf(n,s)))};if(e==="postgres"&&Pr(t,["unsafe"])){let s=(i,a)=>Ei(i.session.client,(c,d,u)=>(Object.assign(i.session,{client:c}),a(i,()=>K(d?.(),m=>qf(i,Object(m))),u)));return{transaction:(i,a)=>n.transaction(c=>s(c,i),a)}}if(e==="sqlite"&&Pr(t,["prepare","exec","pragma"]))return{transaction:(s,i)=>n.transaction(Si(t,s),i)};if(e!=="mysql")return{transaction:(s,i)=>n.transaction(s,i)};if(!xi(t))throw new TypeError("with the dialect 'mysql', drizzleFence needs a Drizzle on a pool of mysql2. Otherwise it can't stop the writes that follow a deadlock");let o=new Pe;return{seal:o.apply,endsWithCommit:()=>!0,transaction:r(()=>Ci(t,o,s=>Nf(n,s)))}}function wv(n,e,t){return new Promise((r,o)=>{Ff(n,e).transaction(s=>new Promise(()=>r(s)),t).catch(o)})}function Nf(n,e){return qf(n.$primary??n,e).execute("commit")}function qf(n,e){return Object.create(n,{session:{value:Ff(n.session,e)}})}function Ff(n,e){return Object.assign(Object.create(n),{client:e})}async function Ai(n){n.destroy===void 0?await Promise.allSettled([n.end()]):n.destroy()}var Df="knexFence needs the result of knex(), not a transaction";function Rv(n,e){let t=je("knexFence",e),r=G(n,["raw","transaction"],Df);if(r.isTransaction)throw new TypeError(Df);let o=t.dialect==="mysql"?new Pe:void 0;return new V({...t,...o&&{seal:o.apply},endsWithCommit:()=>!0,query:(s,i=r)=>Vf(i.raw(s)),transaction(s,i){if(i?.connection!==void 0)throw new TypeError("a fenced transaction takes its own connection from Knex's pool: remove the option connection");return t.dialect==="sqlite"?r.transaction(s,i):vv({knex:r,seal:o,config:i},s)}})}function Vf(n){return n.client=Object.create(n.client,{postProcessResponse:{value:e=>e}}),n}async function vv({knex:n,seal:e,config:t},r){let o=await n.client.acquireConnection(),s=e===void 0?fn(o):void 0,i,a,c=m=>Vf(n.raw(m).connection(o)),d=m=>{let{commit:f,rollback:p}=m,h=!1,y=g=>(h&&(a._completed=!1),h=!1,g());return m.commit=g=>y(()=>f(g)),m.rollback=g=>i??=y(()=>p(g)),(s?.wrap(r)??r)(m,()=>{if(!a._completed)return h=!0,a._completed=!0,{raw:c}})},u=!0;try{a=n.transaction(d,{...t,connection:o}),await a}catch(m){throw u=await i!==void 0,m}finally{s?.remove(),u&&await(e?.lift(c)??!0)||(await Ai(o),o.__knex__disposed??="a fenced transaction couldn't be ended"),delete o.__knexTxId,await n.client.releaseConnection(o)}}var Hf="kyselyFence needs a Kysely, not a transaction";function Sv(n,e){let t=je("kyselyFence",e,["pool"]),r=G(n,["executeQuery","transaction","connection"],Hf);if(r.isTransaction)throw new TypeError(Hf);e.pool!==void 0&&xv(e.pool);let o=t.dialect==="mysql"?new Pe:void 0;return new V({...t,...o&&{seal:o.apply},endsWithCommit:(s,i)=>Object(i).sql==="commit",query:(s,i=r)=>Zd(i,s),transaction(s,i){let a=St(i),c=d=>a===void 0?d.transaction():d.transaction().setIsolationLevel(a);return t.dialect==="postgres"?c(r).execute(d=>Ev(d,s)):o===void 0?c(r).execute(s):r.connection().execute(d=>_v({connection:d,builder:c(d),seal:o},s))}})}function Zd(n,e){let r={sql:e,parameters:[],query:{kind:"RawNode",sqlFragments:[e],parameters:[]},queryId:{queryId:e}};return(n.withoutPlugins?.()??n).executeQuery(r)}async function _v({connection:n,builder:e,seal:t},r){let o=i=>Zd(n,i),s=!0;try{await e.execute(i=>Gf(i,r))}catch(i){throw s=(await Promise.allSettled([o("ROLLBACK")]))[0].status==="fulfilled",i}finally{(!s||!await t.lift(o))&&await Promise.allSettled([o("KILL CONNECTION_ID()"),o("SELECT 1")])}}async function Ev(n,e){let t=new _t,r=await n.getExecutor().provideConnection(async i=>i),o={executeQuery:r.executeQuery.bind(r)},s=Lr(r,"executeQuery",(...i)=>t.send(()=>o.executeQuery(...i),Tv));await Gf(n,t.wrap(e,i=>i(a=>Zd(o,a))),s)}function Tv(n){let{numAffectedRows:e,rows:t}=Object(n);return e!==void 0||t.length>0&&t[0].command===void 0}async function Gf(n,e,t){let r,o=async s=>{t?.();let{executeQuery:i}=s;return r=()=>Object.assign(s,{executeQuery:i}),s.executeQuery=async(a,c)=>{if(a.sql!=="commit")throw Ve();return r?.(),s.executeQuery(a,c)},{executeQuery:i.bind(s)}};try{let s=async()=>n.getExecutor().provideConnection(o);await e(n,()=>s().catch(()=>{}))}catch(s){throw r?.(),t?.(),s}}function xv(n){let e="the option pool of kyselyFence must be a Pool of pg",t=G(n,["on","off"],e);if(!Ir(n))throw new TypeError(e);t.off("acquire",Wf),t.on("acquire",Wf)}function Wf(n){n.off("error",Bf),n.on("error",Bf)}function Bf(){}function Mv(n,e){if(!xi(n))throw new TypeError("mysql2Fence needs a pool of mysql2/promise, or the result of pool.promise()");let t=new Pe;return new V({...$e("mysql2Fence",e),dialect:"mysql",seal:t.apply,endsWithCommit:()=>!0,query:(r,o=n)=>o.query({sql:r,rowsAsArray:!1,nestTables:!1}),async transaction(r,o){let s=St(o),i=async a=>(s!==void 0&&await a.query(`SET TRANSACTION ISOLATION LEVEL ${s}`),await a.query("BEGIN"),a);await Nr(await Ci(n,t),i,r)}})}function Cv(n,e){if(!Ir(n))throw new TypeError("pgFence needs a Pool of pg, because a Client can only run one transaction at a time");return new V({...$e("pgFence",e),dialect:"postgres",query:(t,r=n)=>r.query(t),async transaction(t,r){let o=St(r),s=o===void 0?"BEGIN":`BEGIN ISOLATION LEVEL ${o}`,i=async a=>Av(a,s);await Nr(await Mi(n),i,t)}})}function Av(n,e){let t=!0;return{query(...r){return t?(t=!1,n.query(`${e}; ${r[0]}`).then(o=>[o].flat().at(-1))):n.query(...r)}}}function Ov(n,e){let t=G(n,["query","transaction"],"pgliteFence needs a PGlite, not a transaction");return new V({...$e("pgliteFence",e),dialect:"postgres",query:(r,o=t)=>o.query(r),transaction(r,o){return _i("pgliteFence",o),t.transaction(s=>Lv(s,r))}})}function Lv(n,e){let t=new ot,r=new _t,o={query:n.query.bind(n)};for(let s of["query","sql","exec","rollback"]){let i=Reflect.get(n,s);Reflect.set(n,s,(...a)=>t.admit(()=>r.send(()=>i.apply(n,a),Ti)))}return r.wrap(e,s=>s(o.query))(n,()=>t.stop(o))}function Pv(n,e){let t=G(n,["unsafe","begin","end"],"postgresJsFence needs the result of postgres(), not a transaction");return Uf(t,$e("postgresJsFence",e))}function Iv(n,e){let t="bunSqlFence needs Bun's SQL client for PostgreSQL, not a transaction or a reserved connection",r=G(n,["unsafe","begin"],t);if(r.options?.adapter!=="postgres"||"savepoint"in r||"release"in r)throw new TypeError(t);return Uf(r,$e("bunSqlFence",e))}function Uf(n,e){return new V({...e,dialect:"postgres",query:(t,r=n)=>zd(r,t),transaction(t,r){let o=St(r);return n.begin(o===void 0?"":`isolation level ${o}`,s=>Ei(s,t))}})}function Kf(n,e){let r=G(n,["query","transaction","runtime"],"prismaFence needs a client of Prisma 7 or 8, not a transaction");if(e.dialect!=="postgres")throw new TypeError("with Prisma 8, prismaFence only supports the dialect 'postgres'");let o=(s,i)=>i.query(r.raw.sql([s]).affectedCount().build());return{...e,async query(s,i){if(i!==void 0)return o(s,i);let a=await r.runtime().connection();return Promise.try(o,s,a).finally(()=>a.release())},transaction:(s,i)=>r.transaction(a=>s(a),i)}}var Qf="P2028",Oi=class{#e;#t=new ot;#n=new _t;#r;#o;constructor(e){this.#e=e}run(e,t){let{client:r,dialect:o}=this.#e,{adapter:s,transactionOptions:i}=r._engineConfig??{},a=s&&(t?.timeout??i?.timeout),c=f=>a?this.#s(f,a):f(),d=()=>this.#t.stop({$queryRawUnsafe:f=>this.#d(f)}),u=this.#n.wrap(e,f=>o==="mysql"?this.#c():f(p=>this.#d(p))),m=f=>(this.#r=f,this.#t.closeAfter(()=>(o==="sqlite"?e:u)(f,d,c)));return r.$extends({query:{$allOperations:f=>this.#a(f)}}).$transaction(m,a?{...t,timeout:Bn}:t).catch(f=>this.#i(f))}#s(e,t){let{promise:r,reject:o}=Promise.withResolvers(),s=this.#e.world.setTimer(()=>o(this.#o=Nv(t)),t);return Promise.race([Promise.try(e),r]).finally(()=>s.cancel())}async#i(e){let t=this.#o;if(t===void 0||e!==t)throw e;let r=Object(await this.#d(Te.ping).catch(o=>o));throw r.code===Qf?Object.assign(r,{message:t.message}):t}async#a(e){if(e.__internalParams?.transaction?.kind==="batch")throw qv();let{dialect:t,checks:r}=this.#e,o=async()=>e.query(e.args);if(r.enclosing().length>0)return o();let s=i=>e.model!==void 0||t==="postgres"&&(Array.isArray(i)?i.length:Number(i))>0;return this.#t.admit(()=>this.#n.send(o,s))}async#c(){let[e]=await Promise.allSettled([this.#e.host.runCheck(()=>this.#d(vt.rejectTransaction))]);return e.status==="rejected"}#d(e){return this.#e.checks.run(!0,async()=>this.#r?.$queryRawUnsafe(e))}};function Nv(n){let e=`the transaction was rolled back after its timeout of ${n} ms. Do less work in it, or pass a larger timeout to entry.transaction`;return Object.assign(new Error(e),{code:Qf})}function qv(){return new TypeError("a client extension has moved this query into its own $transaction([\u2026]), as Prisma's recipe for row-level security does, so the fence cannot protect it. Give prismaFence a client without that extension, and call set_config through tx at the start of your callback")}function Fv(n,e){let t=je("prismaFence",e);if(!Pr(n,["$queryRawUnsafe"]))return new V(Kf(n,t));let r=G(n,["$queryRawUnsafe","$transaction","$extends","$connect"],"prismaFence needs a PrismaClient, not a transaction");Dv(r);let o={client:r,checks:new Oe,dialect:t.dialect,world:new N,host:Ke()};return new V({...t,sharesConnection:t.dialect==="sqlite",endsWithCommit:()=>r._extensions!==void 0&&!r._extensions.getAllClientExtensions()?.$transaction,query:(s,i=r)=>i.$queryRawUnsafe(s),transaction:(s,i)=>new Oi(o).run(s,i)})}function Dv(n){let{query_timeout:e,connectionString:t=""}=n._engineConfig?.adapter?.config??{},r=new URLSearchParams(t.split("?")[1]);if(Number(r.get("query_timeout")??e)>0)throw new TypeError("prismaFence can't be used with pg's query_timeout, because the connection's next user would commit a transaction that has timed out. Set statement_timeout instead")}var $f={type:"RAW",plain:!1,nest:!1};function Vv(n,e){let t=je("sequelizeFence",e),r=G(n,["query","transaction","getDialect"],"sequelizeFence needs a Sequelize"),o=t.dialect==="mysql"?new Pe:void 0;return new V({...t,...o&&{seal:o.apply},endsWithCommit:s=>s._afterCommitHooks?.length===0&&!r.hasHook("afterQuery"),sharesConnection:t.dialect==="sqlite",query:(s,i)=>r.query(s,{...$f,transaction:i}),async transaction(s,i={}){if(i.transaction)throw new TypeError("a fenced transaction can't be a savepoint of another one: remove the option transaction");let a,c=async d=>{G(d,["cleanup","forceCleanup"],"sequelizeFence needs Sequelize 6");let u=d.cleanup.bind(d);o!==void 0&&(d.cleanup=()=>{a??=Wv({db:r,tx:d,seal:o},u)});let m=t.dialect==="postgres"?fn(d.connection):void 0;m!==void 0&&(d.cleanup=()=>{m.remove(),u()});try{await(m?.wrap(s)??s)(d,()=>Hv(d))}finally{Li(d)}};await r.transaction(i,c).finally(()=>a)}})}var el="commit or rollback";function Hv(n){if(!n.finished){n.finished=el,Li(n);for(let e of["commit","rollback"]){let t=n[e].bind(n);n[e]=()=>(n.finished===el&&(n.finished=void 0),t())}return Object.create(n,{finished:{get:()=>n.finished===el?void 0:n.finished}})}}async function Wv({db:n,tx:e,seal:t},r){Li(e),await t.lift(o=>n.query(o,{...$f,transaction:e,completesTransaction:!0}))?r():await Promise.allSettled([e.forceCleanup()])}function Li(n){n.savepoints.push=()=>{throw Ve()};for(let e of n.savepoints)e.finished??="rollback",Li(e)}function Bv(n,e){let t=je("typeormFence",e),r=G(n,["createQueryRunner","transaction"],"typeormFence needs a DataSource, not an EntityManager"),o=t.dialect==="mysql"?new Pe:void 0,s=new Oe;return new V({...t,...o&&{seal:o.apply},endsWithCommit:()=>r.subscribers?.length===0,sharesConnection:t.dialect==="sqlite",query:(i,a=r.manager)=>a.query(i),transaction(i,a){let c=Gv(a);return t.dialect!=="sqlite"?new tl(r.createQueryRunner(),s,o).run(c,i):c===void 0?r.transaction(i):r.transaction(c,i)}})}function Gv(n){let e=n?.isolationLevel,t=typeof e=="string"?{...n,isolationLevel:e.toLowerCase()}:n;return St(t)?.toUpperCase()}var tl=class{#e;#t;#n;#r;#o=new ot;#s;constructor(e,t,r){this.#e=e,this.#t=e.query.bind(e),this.#n=t,this.#r=r,e.query=(...o)=>this.#i(o)}async run(e,t){let r=this.#e;try{if(await this.#o.closeAfter(async()=>{await r.startTransaction(e);let o=this.#r===void 0?fn(await r.connect()):void 0,s=()=>this.#o.stop({query:this.#t});await(o?.wrap(t)??t)(r.manager,s).finally(o?.remove)}),await this.#n.run(this,()=>r.commitTransaction()),r.isTransactionActive)throw new Error("the callback of entry.transaction returned while a nested transaction was still open")}catch(o){throw await Promise.allSettled([this.#n.run(this,()=>r.rollbackTransaction())]),o}finally{(r.isTransactionActive||!await this.#a())&&await Promise.allSettled([r.connect().then(Ai)]),await r.release()}}async#i(e){return this.#n.enclosing().includes(this)?(this.#e.isTransactionActive||await this.#a(),this.#t(...e)):this.#o.admit(()=>this.#t(...e))}async#a(){return this.#s??=this.#r?.lift(async e=>Uv(await this.#e.connect(),e)),this.#s??!0}};function Uv(n,e){let t=n;return new Promise((r,o)=>t.query(e,s=>s?o(s):r(void 0)))}var nl=class{#e=new Map;#t=Ke();enter(e){ln(e),di(e),this.#t.onMemoryFence?.();let{resources:t,token:r}=e;for(let o of t){let s=this.#e.get(o);if(s!==void 0&&s>r)throw new ve({resource:o,token:r,highest:s})}for(let o of t)this.#e.set(o,r)}run(e,t){ln(e);let{resources:r,token:o}=e;for(let s of r){let i=this.#e.get(s);if(i!==o)throw new ve({resource:s,token:o,highest:i})}return t()}markOf(e){return this.#e.get(e)}forget(e){this.#e.delete(e)}};var rl={round:"tidelock:redlock:round",grant:"tidelock:redlock:grant",refusal:"tidelock:redlock:refusal",extension:"tidelock:redlock:extension",loss:"tidelock:redlock:loss",release:"tidelock:redlock:release",pause:"tidelock:redlock:pause",resume:"tidelock:redlock:resume"};var jf="tidelock",Kv=2,Wo=1e3,Qv=[.001,.0025,.005,.01,.025,.05,.1,.25,.5,1,2.5,5,10,30,60,300];function $v(n,e={}){if(n.metrics===void 0)throw new TypeError("openTelemetry() requires @opentelemetry/api 1.3 or later, which exports `metrics`.");let{group:t,...r}=e;if(Object.keys(r).length>0||t!==void 0&&typeof t!="function")throw new TypeError("The only option of openTelemetry() is group, a function such as (name) => name.split(':')[0].");let o=({resources:d,purpose:u})=>{let m=u==="probe"?void 0:t?.(d[0]);return{"redlock.purpose":u,...m!==void 0&&{"redlock.group":m}}},s=n.trace.getTracer(jf),i=n.metrics.getMeter(jf),a=i.createUpDownCounter("redlock.waiting",{description:"Calls waiting for a lock",unit:"{call}"}),c=(d,u)=>(a.add(1,u),d().finally(()=>a.add(-1,u)));return{span:(d,u)=>{let m=o(d);return s.startActiveSpan(`redlock ${d.operation}`,{attributes:{...m,"redlock.resources":d.resources.join(" ")}},f=>jv(f,d,d.operation==="acquire"?()=>c(u,m):u))},record:Yv(i,o)}}async function jv(n,e,t){try{let r=await t();for(let[o,s]of Object.entries(e.describe(r)))n.setAttribute(`redlock.${o}`,s);return r}catch(r){let o=ke(r);throw n.recordException(o),n.setStatus({code:Kv,message:o.message}),r}finally{n.end()}}function Yv(n,e){let t=(y,g)=>n.createCounter(`redlock.${y}`,{description:g,unit:"{count}"}),r=(y,g)=>n.createHistogram(`redlock.${y}.duration`,{description:g,unit:"s",advice:{explicitBucketBoundaries:[...Qv]}}),o=t("rounds","Attempts to acquire a lock"),s=t("grants","Locks acquired"),i=t("refusals","Calls that did not get their lock"),a=t("extensions","Attempts to extend a lock"),c=t("losses","Locks that expired or were lost before they were released"),d=t("releases","Locks released"),u=t("pauses","Grace periods and outages that held up lock calls"),m=n.createUpDownCounter("redlock.held",{description:"Locks held",unit:"{lock}"}),f=r("acquire","Time spent waiting for a lock"),p=r("hold","Time for which a lock was held"),h=r("pause","Time for which lock calls were held up");return y=>{if(y.kind==="pause")return u.add(1);if(y.kind==="resume")return h.record(y.pausedMs/Wo);let g=e(y),_=z=>({...g,"redlock.outcome":z});switch(y.kind){case"round":return o.add(1,_(y.outcome));case"grant":return s.add(1,g),m.add(1,g),f.record(y.waitedMs/Wo,_("granted"));case"refusal":return i.add(1,_(y.reason)),f.record(y.waitedMs/Wo,_(y.reason));case"extension":return a.add(1,_(y.outcome));case"loss":return c.add(1,_(y.reason)),m.add(-1,g),p.record(y.heldMs/Wo,_(y.reason));case"release":return y.hadEnded||(m.add(-1,g),p.record(y.heldMs/Wo,_("released"))),d.add(1,{...g,"redlock.was_held":y.wasHeld})}}}function Bo(n){return typeof n?.isOnOldMaster=="boolean"}function Pi(n){return Bo(Object(n))?n.engine:n}var Yf=`-- Shows a fencing token to protected resources before the first read: earlier holders are rejected from now on.
-- KEYS[1..]      the mark of each resource that the lock covers: the largest token it has been shown
-- ARGV[1]        the token
-- ARGV[2]        how long an unused mark is kept, ms; 0 keeps it for ever
-- ARGV[3]        optional: a tag that identifies the call, which becomes the last element of the reply
-- Returns        entered, or stale n highest: the n-th resource has been shown a larger token, highest
-- By hand        redis-cli --eval enter.lua fence:{orders} , 42 0
-- Atomic because either all marks change or none: two holders that each entered half of them would both be rejected.
local token, idle_ms = tonumber(ARGV[1]), tonumber(ARGV[2])
for i = 1, #KEYS do
  local mark = tonumber(redis.call('GET', KEYS[i]))
  if mark and mark > token then
    return { 'stale', i, string.format('%.0f', mark), ARGV[3] }
  end
end
for i = 1, #KEYS do
  if idle_ms > 0 then
    redis.call('SET', KEYS[i], ARGV[1], 'PX', idle_ms)
  else
    redis.call('SET', KEYS[i], ARGV[1])
  end
end
return { 'entered', ARGV[3] }
`;var Xf=`-- Restarts the idle time of the marks that a holder has just used.
-- KEYS[1..]      the mark of each resource that the lock covers
-- ARGV[1]        the token
-- ARGV[2]        how long an unused mark is kept, ms
-- Returns        the number of marks that still contain the token
-- By hand        redis-cli --eval touch.lua fence:{orders} , 42 60000
-- Atomic because a later holder may enter with another idle time between the check and PEXPIRE.
local touched = 0
for i = 1, #KEYS do
  if redis.call('GET', KEYS[i]) == ARGV[1] then
    touched = touched + redis.call('PEXPIRE', KEYS[i], ARGV[2])
  end
end
return touched
`;var Jv="--[[tidelock fence]] ",Zv=" --[[end of fence]] ",eS=" -- tidelock fence",zf="tidelock-tag:",tS=/^(?:#![^\n]*\n?|\s*--!df flags=[^\r\n]*(?:\r\n|\n)|\n)?/,nS=n=>tS.exec(n)?.[0].length??0;function Ii(n,e,t){let r=nS(n),o=t===void 0||/^#![^\n]*$/.test(n)?"":`
${t}${eS}`;return n.slice(0,r)+Jv+e+Zv+n.slice(r)+o}function Jf({keys:n,args:e},t,r,o){return{keys:[...t,...n],args:[String(t.length),String(r),...e,o]}}var rS={appendonly:"yes",appendfsync:"always","no-appendfsync-on-rewrite":"no","io-threads":"1"};function Et(n){return{syncedRun:()=>sl(n),info:()=>ol(n)}}async function ol(n){let e=await n(["INFO"]);if(e===void 0)return"";if(!/^\w+:.*\r?\n/m.test(String(e)))throw new ae;return String(e)}async function sl(n){try{let[e,...t]=await Promise.all([n(["INFO","server"]),n(["CONFIG","GET","*append*"]),n(["CONFIG","GET","io-threads"])]);return oS(new Map(t.flatMap(o=>[...il(o)])))?/^run_id:([0-9a-f]+)/m.exec(String(e))?.[1]:void 0}catch{return}}function oS(n){return Object.entries(rS).every(([e,t])=>n.get(e)===t)}function il(n){let e=Array.isArray(n)?n:[...n instanceof Map?n:Object.entries(Object(n))].flat(),t=new Map;for(let r=0;r<e.length;r+=2)t.set(String(e[r]),String(e[r+1]));return t}import{errorMonitor as iS}from"node:events";var qr=class{#e=new Set;#t=new FinalizationRegistry(e=>this.#e.delete(e));add(e){let t=new WeakRef(e);this.#e.add(t),this.#t.register(e,t)}callAll(){for(let e of[...this.#e])e.deref()?.()}};function R(n,e){return typeof n?.[e]=="function"}var al=Symbol.for("tidelock.listener-callbacks");function he(n,e,t){let r=sS(n,e).find(i=>al in i)?.[al];if(r!==void 0){r.push(t);return}let o=[t],s=i=>{for(let a of[...o])a(i)};n.on(e,Object.assign(s,{[al]:o}))}function sS(n,e){let t=n.listeners?.(e);return Array.isArray(t)?t:[]}var aS=["close","reconnecting","-node","node-reconnecting","client-error"],cS=["ready","+node","refresh","node-ready","topology-change"],dS=["connect","node-connect"],lS=["end","disconnect"],Zf=["failover","fallback","member-ready"],cl=class{lastError;borrowedClient;readyListeners=new qr;reconnectListeners=new qr;endListeners=new qr;#e=new WeakSet;#t=!1;#n=!1;#r;#o;lastDisconnectAtMs=e=>(this.#r=e,this.#o);noteDisconnect(){this.#o=this.#r?.monotonicMs()}noteReady(){this.lastError=void 0,this.readyListeners.callAll()}noteReply(){this.#n&&(this.#n=!1,this.reconnectListeners.callAll())}listenTo(e,{findCloseError:t,listNodes:r}){he(e,iS,o=>{this.lastError=x(o)?em(tp(o)):new Error(String(o))}),he(e,"close",()=>{let o=t?.();x(o)&&(this.lastError=tp(o))}),he(e,"ready",()=>this.noteReady());for(let o of lS)he(e,o,()=>this.endListeners.callAll());for(let o of[e,...r?.()??[]])this.watchReconnects(o);he(e,"+node",o=>R(o,"on")&&this.watchReconnects(o))}watchReconnects(e){if(!this.#e.has(e)){this.#e.add(e),this.#t&&wt(()=>this.#i()),he(e,"topology-change",t=>Object(t).type==="MASTER_CHANGE"&&this.#s());for(let t of[...aS,...Zf])he(e,t,()=>this.#s());for(let t of dS)he(e,t,()=>{this.#n=this.#t});for(let t of[...cS,...Zf])he(e,t,()=>this.#i())}}#s(){this.#t||this.noteDisconnect(),this.#t=!0}#i(){this.#t&&(this.#t=!1,this.#n=!1,this.reconnectListeners.callAll())}},ep=new WeakMap;function xe(n,e={}){let{identity:t=n}=e,r=ep.get(t);return r!==void 0||(r=new cl,R(n,"on")&&r.listenTo(n,e),ep.set(t,r)),r}function tp(n){let{errors:e=[]}=n,t=e[0];return n.message===""&&x(t)?t:n}var np="Replace the client and its Redlock, or restart your process",rp="Call destroy() (disconnect() in node-redis 4) and then connect() on the client",pn={replica:np,silence:np},op={replica:rp,silence:rp},sp={replica:"Restart your process. To recover without that, and if you don't use WATCH, give the client reconnectOnError: (error) => error.message.includes('READONLY')",silence:"If Redis itself is healthy, restart your process. To recover without that, and if you don't use WATCH or blocking commands, give the client all of socketTimeout: 5000, commandTimeout: 10000 and autoResendUnfulfilledCommands: false"};var uS=100,mS=2e3,ip=new WeakMap;function Gt(n,e){let t=ip.get(n)??new dl(n);ip.set(n,t);let r={source:e};return{subscribe:(o,s,i=()=>{},a=new N)=>t.listen(o,{owner:r,onMessage:s,onLost:i},a),dropSubscriptions:t.dropConnections,close:()=>t.close(r)}}var dl=class{#e=new Map;#t=new Map;dropConnections=()=>{for(let{close:e}of[...this.#e.values()])e()};constructor(e){e.reconnectListeners.add(this.dropConnections)}async listen(e,{owner:t,onMessage:r,onLost:o},s){let i=await t.source.resolveChannelName(e),a=t.source.serverOfChannel?.(i)??"",c=this.#e.get(a)??this.#n(a,d=>t.source.open(i,d),s);return new Promise((d,u)=>{let m=g=>u(ap(g)),f={owner:t,onMessage:r,onLost:m,refuse:m},p=pS(c,i,f),h=()=>{let{listeners:g}=p;g.delete(f)&&g.size===0&&cp(c,i,p)},y=()=>{c.hasWorked=!0,this.#t.delete(a),f.onLost=()=>o(),d(h)};p.whenSubscribed.then(y,u)})}close(e){for(let t of[...this.#e.values()]){for(let[r,o]of[...t.channels]){let{listeners:s}=o;for(let i of s)i.owner===e&&s.delete(i)&&i.refuse();s.size===0&&cp(t,r,o)}t.channels.size===0&&t.close()}}#n(e,t,r){let o=this.#t.get(e);if(o!==void 0&&Math.abs(r.monotonicMs()-o.atMs)<o.backoffMs)throw o.error;let s=new Map,i=new AbortController,a=f=>{if(!i.signal.aborted){this.#e.delete(e),i.abort();for(let{listeners:p}of s.values())fS(p,f)}},c=f=>{if(!i.signal.aborted&&this.#e.get(e)?.hasWorked!==!0){let p=Math.min(o===void 0?uS:2*o.backoffMs,mS);this.#t.set(e,{error:ap(f),atMs:r.monotonicMs(),backoffMs:p})}a(f)},d=(f,p)=>{for(let h of s.get(f)?.listeners??[])h.onMessage(p)},u=t({signal:i.signal,onMessage:d,onLost:c}),m={channels:s,pendingUnsubscribes:new Map,whenOpen:u,hasWorked:!1,close:a};return i.signal.aborted||this.#e.set(e,m),u.catch(c),m}};function ap(n){return n instanceof Error?n:new Error("the connection was lost")}function fS(n,e){let t=[...n];n.clear();for(let{onLost:r}of t)r(e)}function pS(n,e,t){let r=n.channels.get(e);if(r!==void 0)return r.listeners.add(t),r;let s=(async()=>{let a=await n.whenOpen;return await n.pendingUnsubscribes.get(e),a.subscribe(e)})(),i={listeners:new Set([t]),whenSubscribed:s};return n.channels.set(e,i),s.catch(()=>dp(n,e,i)),i}function cp(n,e,t){if(!dp(n,e,t))return;let{pendingUnsubscribes:r,whenOpen:o,channels:s,close:i}=n;if(s.size===0){i();return}let a=t.whenSubscribed.then(async()=>(await o).unsubscribe(e)).catch(()=>{}).finally(()=>{r.get(e)===a&&r.delete(e)});r.set(e,a)}function dp({channels:n},e,t){return n.get(e)===t&&n.delete(e)}function Ut(n,e){let t=async()=>e();n.addEventListener("abort",()=>{t().catch(()=>{})},{once:!0})}function Go(n){let e,t=async r=>(await n(r)).slice(0,-r.length);return async r=>(e??=t(r).catch(o=>{throw e=void 0,o}),await e+r)}function Ni(n,e){let t=e;return{subscribe:r=>t.subscribe(r).catch(o=>{if(!(o instanceof Error)||!/unknown command/i.test(o.message))throw o;return t=n,n.subscribe(r)}),unsubscribe:r=>t.unsubscribe(r)}}var $n="buffer() requires an ioredis, node-redis (4 or later) or GLIDE client, or an Engine",hS=n=>n;function Tt(n,e,{keys:t,args:r}){return hS([n,e,String(t.length),...t,...r])}function Ye(n,e){return{connectionFor:e,send:(t,r,o)=>{if(o.wantsBuffers)throw new TypeError($n);return n(Tt(t,r,o))}}}function Uo(n){return typeof n=="string"?Buffer.from(n):Array.isArray(n)?n.map(Uo):n}var yS=1024,gS=["close","reconnecting","end"],qi=new WeakMap,lp=new WeakMap;function Ie(n,e=n){let t=lp.get(e);if(t!==void 0)return t;let r=n;if(R(n,"on"))for(let o of gS)he(r,o,()=>hn(e));return hn(e)}function hn(n){let e={};return lp.set(n,e),e}function up(n,e){let t=qi.get(n);return t?.has(e)?!1:(t===void 0||t.size>=yS?qi.set(n,new Set([e])):t.add(e),!0)}function mp(n,e){qi.get(n)?.delete(e)}function fp(n){qi.delete(n)}var kS=/^(?:NOPERM .* run the|ERR unknown command) ['`]eval['`]/i,ll=new WeakSet,xt=class{script;keys;args;wantsBuffers;mayHaveRun=!1;createRetryArgs;#e;#t;#n=!1;#r;constructor(e,t,r,o=!1){this.script=e,this.keys=t,this.args=r,this.wantsBuffers=o}run(e){return this.#e=e,this.#o(e).then(void 0,t=>{if(!this.#s(t))throw t;return this.#r==="EVALSHA"?ll.add(e):ll.delete(e),this.args=this.createRetryArgs?.()??this.args,this.run(e)})}runSync(e){try{return e("EVALSHA",this.script.sha1)}catch(t){if(!this.#s(t))throw t;return e("EVAL",this.script.source)}}sendThrough(e){let t=!this.script.startsWithEval&&e.isWrapped?.("EVALSHA",this.wantsBuffers);return this.chooseCommand(t?void 0:e.connectionFor(this.keys))==="EVAL"?e.send("EVAL",this.script.source,this):e.send("EVALSHA",this.script.sha1,this)}chooseCommand(e){this.#i();let r=e!==void 0&&up(e,this.script.sha1)&&!(this.#e&&ll.has(this.#e)),o=this.#r??(r?"EVAL":"EVALSHA");return this.#t=e,this.#n=o==="EVAL",o}#o(e){try{return Promise.resolve(e.sendCall?.(this)??this.sendThrough(e))}catch(t){return Promise.reject(t)}}#s(e){return this.#i(),this.#r!==void 0||!x(e)?!1:(this.#n?kS.test(e.message)&&(this.#r="EVALSHA"):e.message.startsWith("NOSCRIPT")&&(this.#r="EVAL",this.#t!==void 0&&fp(this.#t)),this.#r!==void 0)}#i(){this.#n&&this.#t!==void 0&&mp(this.#t,this.script.sha1)}};function se(n){return(e,t,r)=>new xt(e,t,r).run(n)}function jn(n){return Number(typeof n=="number"||typeof n=="bigint"?n:Yn(n)||Number.NaN)}function Yn(n){return typeof n=="string"?n:n instanceof Uint8Array?Buffer.from(n).toString("latin1"):void 0}function Fr(n){return e=>e(n)}var bS="1",wS="0";function yn({withConnection:n,onLost:e,countHandoffs:t=()=>0}){let r=0,o=!1,s=()=>r+t(),i;return(a,c,d,{timeoutMs:u,signal:m})=>(o||e(()=>{r++}),o=!0,n(async f=>{let p=s(),h=f.evaluate(a,c,d,m),y=i===p?void 0:SS(f),g=await h,_=await vS(f,u),z=await y;if(s()!==p)throw new Error("the connection was lost before the write was known to be on disk");if(!RS(_))throw new Error(`the write was not on disk within ${u} ms`);if(z!==void 0)throw z;return i=p,g}))}function RS(n){let[e,t]=Array.isArray(n)&&n.length===2?n.map(jn):[];if(e!==0&&e!==1||!Number.isInteger(t))throw new ae;return e===1}async function vS({send:n},e){try{return await n(["WAITAOF",bS,wS,String(Math.ceil(e))])}catch(t){throw!x(t)||!/^ERR unknown command/i.test(t.message)?t:new Error("waitForDisk requires WAITAOF, which was added in Redis 7.2",{cause:t})}}async function SS({send:n}){try{if(_S(String(await n(["INFO","server"]))))return;let e=il(await n(["CONFIG","GET","appendfsync"])).get("appendfsync");return e==="always"?void 0:new Error(`with appendfsync ${e}, this server replies to WAITAOF before the write is on disk: set appendfsync to always`)}catch(e){let t=`cannot check whether this server waits for its fsync, which requires INFO and CONFIG GET: ${ke(e).message}`;return new Error(t,{cause:e})}}function _S(n){let e=pp(n,"valkey"),[t=0,r=0]=e??pp(n,"redis")??[];return t===7&&r<=2||t>=8&&e===void 0}function pp(n,e){return new RegExp(`^${e}_version:(\\d+)\\.(\\d+)`,"m").exec(n)?.slice(1).map(Number)}async function Fi(n,e,t){let r=await n.duplicate();e.throwIfAborted();let o=()=>r.close();return e.addEventListener("abort",o),await r.connect().finally(()=>e.removeEventListener("abort",o)),await new Promise(s=>ri(s)),r.onconnect=()=>{t(!0),r.close()},r.onclose=()=>t(!1),r}var ES=/^(?:An error was signalled by the server:? - (\w+?)(?:Error)?|([A-Z]+)): /,TS={Response:"ERR",PermissionDenied:"NOPERM",BusyLoading:"LOADING"};function Dr(n){return"onconnect"in Object(n)&&"send"in Object(n)}function ul(n){return([e="",...t])=>n.send(e,t)}function hp(n){let e=!1;return Ye(ul(n),()=>(e&&!n.connected&&hn(n),e=n.connected,Ie(n)))}function Di(n){return"invokeScript"in Object(n)&&"customCommand"in Object(n)}function Qo(n){return"invokeScriptWithRoute"in n}function Ko(n,e){return t=>n.customCommand(t,{decoder:1,...e}).catch(r=>{throw x(r)&&(r.message=r.message.replace(ES,(o,s="",i=s.toUpperCase())=>`${TS[s]??i} `)),r})}function ml(n){return Array.isArray(n)?n.flatMap(e=>(e?.key===void 0?[e]:[e.key,e.value]).map(ml)):n}function Vi(n){let[e,t]=[Ko(n),Ko(n,{decoder:0})];return{send:(r,o,s)=>{let i=Tt(r,o,s);return s.wantsBuffers?t(i).then(Uo):e(i)},connectionFor:()=>Ie(n),hidesResends:Qo(n)}}var gn=class{#e;#t=Number.NEGATIVE_INFINITY;constructor(e=5e3){this.#e=e}tryStart(e){return Math.abs(e-this.#t)<this.#e?!1:(this.#t=e,!0)}};var fl="the connection was lost",Hi=class{userCount=0;lossListeners=[];reconnectLimit=new gn;#e;#t=new Set;#n=0;#r=!1;#o;#s;#i=new AbortController;constructor(e){this.#e=e,xS(e,()=>{this.#r=!0,this.close(),xe(e).endListeners.callAll()})}get isClientClosed(){return this.#r&&=!this.#e.connected,this.#r}identify(){return this.#a(),Ie(this)}async send(e){if(this.isClientClosed)throw new Error("the Redis client is closed");this.#a();let t=await this.#c();if(t!==this.#s)throw new Error(fl);return new Promise((r,o)=>{this.#t.add(o),ul(t)(e).then(r,o).finally(()=>this.#t.delete(o))})}close(){this.#i.abort(),this.discard()}discard(){let e=this.#s;if(e!==void 0){this.#s=this.#o=void 0,hn(this),xe(this.#e).noteDisconnect();for(let t of this.lossListeners)t();for(let t of this.#t)t(new Error(fl));this.#t.clear(),e.close()}}#a(){this.#s?.connected===!1&&(this.discard(),xe(this.#e).lastError=new Error(fl))}#c(){return this.#o??=this.#d(),this.#o}async#d(){let e=xe(this.#e);this.#i=new AbortController;let t=await Fi(this.#e,this.#i.signal,r=>{t===this.#s&&(this.discard(),r&&this.#c().catch(()=>{}))}).catch(r=>{throw this.#o=void 0,e.lastError=r,r});return this.#s=t,e.lastError=void 0,this.userCount===0?this.discard():this.#n++>0&&e.reconnectListeners.callAll(),t}};function xS(n,e){let{close:t}=n;Reflect.defineProperty(n,"close",{value:()=>{t?.call(n),e()},configurable:!0,writable:!0})}var yp=new WeakMap;function gp(n,e){let t=yp.get(n)??new Hi(n);yp.set(n,t);let{close:r,...o}=Gt(xe(n),MS(n)),s=!1,i=c=>(s||t.userCount++,s=!0,t.send(c)),a=se(Ye(i,()=>t.identify()));return{name:e,remedies:pn,showsResends:()=>!0,evaluate:a,evaluateOnDisk:yn({withConnection:Fr({evaluate:a,send:i}),onLost:c=>t.lossListeners.push(c)}),...Et(i),...o,isClosed:()=>t.isClientClosed,close:()=>(s&&--t.userCount===0&&t.close(),s=!1,r()),leaveReplica:c=>{t.reconnectLimit.tryStart(c)&&t.discard()}}}function MS(n){return{resolveChannelName:async e=>e,open:async(e,{signal:t,onLost:r,onMessage:o})=>{let s=await Fi(n,t,()=>r());return Ut(t,()=>s.unsubscribe()),Ut(t,()=>s.close()),t.aborted&&s.close(),{subscribe:i=>s.subscribe(i,a=>o(i,a)),unsubscribe:i=>s.unsubscribe(i)}}}}var Wi=class n extends Error{static{Ge(n,"CommandError")}code;constructor(e){super(kr(e.text)),this.name="CommandError",this.code=e.code}};function bp(n,e,t,r){return Rp(n,new xt(e,t,r))}function wp(n){return{send:async(...e)=>kp(n,()=>vp(n,...e)),sendCall:async e=>kp(n,()=>Rp(n,e)),connectionFor:()=>n}}function Rp(n,e){return e.runSync((t,r)=>vp(n,t,r,e))}function vp(n,e,t,r){let{keys:o,args:s,wantsBuffers:i}=r;return i?Uo(n.callBuffer?.(...Tt(e,t,r))):e==="FCALL"?n.call?.(...Tt(e,t,r)):e==="EVAL"?n.eval(t,o,s):n.evalsha(t,o,s)}function kp(n,e){return n.whenResponsive?.()?.then(e)??e()}function Bi({source:n},e,t){return["EVAL",n,String(e.length),...e,...t]}var Sp={push:()=>{},answer:()=>{},close:()=>{},describe:()=>({addr:"in-process",laddr:"in-process",fd:-1,inputBytes:0,outputBytes:0})};async function _p(n,e){let t=a=>{},r=a=>{},o=n.clients.open({...Sp,answer:a=>t(a),close:()=>r(new Error("the engine has closed the connection"))}),s=()=>new Promise((a,c)=>[t,r]=[a,c]),i=async a=>{let c=a.map(To),d=n.executor.execute(o,n.commands.find(c[0]),c),m=n.logSync.beforeReplies?.()??d??await s(),f=n.replyLoss?.intercept(o,c,m);if(f!==void 0)throw f;return pl(m)};try{return await e({send:i,evaluate:(a,c,d)=>i(Bi(a,c,d))})}finally{n.clients.close(o)}}function pl(n){if(typeof n=="string")return kr(n);if(typeof n!="object"||n===null)return n;if(!("kind"in n))return n.map(pl);if(n.kind==="error")throw new Wi(n);return n.kind==="map"?pl(n.flat):n.kind==="status"||n.kind==="verbatim"?kr(n.text):n}var CS=2;function Ep(n,e,t){let r=n.clients.open({...Sp,push:o=>{let s=o?.items?.[CS];typeof s=="string"&&t(kr(s))}});return n.pubsub.subscribe(r,To(e)),()=>n.clients.close(r)}function Tp(n,e){let{engine:t}=n,r=s=>{let i=n.isHeldUp&&"advance"in n.getCore().world,a=s();return i?(a.catch(()=>{}),Promise.reject(new Error("the request timed out, because the engine is stalled or paused, or the connection is half-open"))):a},o=s=>r(()=>n.send(s));return{name:e,isEngine:!0,hasNoClient:!0,showsResends:()=>!0,evaluate:(s,i,a)=>n.isImmediate?bp(t,s,i,a):o(Bi(s,i,a)),subscribe:async(s,i,a)=>{let c=f=>n.deliver(()=>i(f)),d=Ep(n.getCore(),s,c),u=n.on("close",()=>{m(),a?.()}),m=()=>{u(),d()};return m},evaluateOnDisk:yn({withConnection:async s=>{let i=()=>_p(n.getCore(),s);return r(()=>n.transmit(i))},onLost:s=>n.on("close",s)}),...Et(async s=>n.isImmediate?t.call?.(...s):o(s)),leaveReplica:()=>{Promise.resolve().then(()=>n.isOnOldMaster&&n.reconnect())},isClosed:()=>n.isClosed,isReconnecting:()=>!n.isConnected&&!n.isClosed}}import{createHash as AS}from"node:crypto";function st(n,e){return{name:n,source:e,sha1:AS("sha1").update(e).digest("hex")}}var xp=new WeakSet;function Gi(n,e){if(xp.has(n))return!0;if(typeof n!="function"||typeof e!="function")return!1;let t=Function.prototype.toString.call(n)===Function.prototype.toString.call(e);return t&&xp.add(n),t}function kn(n,e,t=e){let r;for(let o=Object.getPrototypeOf(n);o!==null;o=Object.getPrototypeOf(o))Object.hasOwn(o,t)&&(r=o);return r!==void 0&&Reflect.get(n,e)===Reflect.get(r,e)}var OS="local function id(s,f) return tostring(redis.pcall('INFO',s)):match(f..':(%w+)') or '' end",LS=1024,Mp=new WeakMap;function Cp(n,e){let{addresses:t=[],requestTimeout:r}=n.config??{},o=Qo(n),s=o||t.length>1?void 0:t[0],i=se(Vi(n)),a=new WeakMap;return{name:s===void 0?e:`${s.host}:${s.port??6379}`,isCluster:o,remedies:pn,showsResends:()=>!o&&kn(n,"customCommand"),host:()=>t[0]?.host,evaluate:async(c,d,u)=>{let m=a.get(c)??PS(c);a.set(c,m);let f=await i(m,d,u),[p,h=null]=Array.isArray(f)?f:[];if(typeof p!="string")throw new ae;return NS(n,p||await IS(n,d[0])),h},maxQueueMs:()=>r,isClosed:()=>n.isClosed===!0,...s&&Et(c=>Ko(n)(c).then(ml))}}function PS({name:n,source:e}){let t=`${e.replace(/^(#!.*\n)?/,"$1local reply=(function() ")}
end)() ${OS} return {id('server','run_id')..id('replication','master_replid'),reply}`;return st(n,t)}async function IS(n,e){let r=await Ko(n,Qo(n)?{route:{type:"primarySlotKey",key:e}}:{})(["CLIENT","INFO"]).catch(o=>{throw new Error(`with GLIDE, locks need INFO or CLIENT INFO to detect restarts: ${o.message}`,{cause:o})});return String(r).split(" ",2).join()}function NS(n,e){let t=Mp.get(n)??new Set;if(Mp.set(n,t),t.has(e))return;let r=t.size===0;(!Qo(n)||t.size>=LS)&&t.clear(),t.add(e),!r&&(hn(n),xe(n).reconnectListeners.callAll())}function $o(n){if(typeof n=="number")return $o({port:n});let e=typeof n=="string"?URL.parse(n.includes("//")?n:`redis://${n}`):null,{hostname:t,host:r,port:o}=Object(e??n);return t??r??o?`cluster:${t??r??"localhost"}:${o||6379}`:void 0}var jo=class extends Error{},qS=1e4,FS=[["INFO","server"],["CONFIG","GET","appendfsync"]],Ap=new WeakMap;function Vr(n,e,t,r=FS){return async o=>{let s=Ap.get(n)??new Map;Ap.set(n,s);let i=s.get(r)??DS(t,r);return s.set(r,i),await i.catch(a=>{throw s.delete(r),a}),e(o)}}async function DS(n,e){let t=new AbortController;try{let r=HS(n,t.signal).then(o=>VS(o,e));await Promise.race([an(AbortSignal.timeout(qS)),r])}finally{t.abort()}}async function VS(n,e){if(await Promise.allSettled([...e,["PING"]].map(t=>n?.send(t))),n?.isOpen()===!1)throw new jo(`the server closes the connection when it receives ${e.map(([t])=>t).join(" or ")}, as a proxy such as twemproxy does`)}async function HS(n,e){try{let t=await n(e);return await t.send(["PING"]),t}catch{return}}async function Yo(n,e){return(await Xo(n,[e]))[0]??e}async function Xo(n,e){let t=JSON.stringify(e),r=await n.send("EVAL","return {ARGV[1], KEYS}",{keys:e,args:[t]});if(!Array.isArray(r)||String(r[0])!==t)throw new ae;return r[1].map(String)}var gl=100,WS=5,BS=2e3,GS=5e3,hl=new WeakMap;function Ui(n,e){return{isReconnecting:e.isReconnecting,lastFailedProbeAtMs:()=>hl.get(n)?.lastFailedAtMs??Number.NEGATIVE_INFINITY,probeServer:(t,r)=>{let o=hl.get(n)??new yl(n);hl.set(n,o),o.runIfDue(e,t,r).catch(()=>{})}}}var yl=class{lastFailedAtMs=Number.NEGATIVE_INFINITY;#e;#t=!1;#n=Number.NEGATIVE_INFINITY;#r=!1;#o=()=>{this.#r=!1};constructor(e){this.#e=e,e.readyListeners.add(this.#o)}async runIfDue(e,t,r){let o=t.monotonicMs(),s=this.#r?GS:gl-WS;if(this.#t||Math.abs(o-this.#n)<s)return;this.#t=!0,this.#n=o;let[i]=await Promise.allSettled([kl(e.open,["PING"],t,r)]),a=i.status==="fulfilled";this.#t=!1,!r?.aborted&&(this.#r=a&&e.isReconnecting(),a||(this.lastFailedAtMs=o),this.#r&&(this.#e.lastError=void 0,e.reconnectNow?.()))}};async function kl(n,e,t,r){let o=new AbortController,s=t.setTimer(i,BS);function i(){s.cancel(),r?.removeEventListener("abort",i),o.abort()}r?.addEventListener("abort",i);try{await Promise.race([an(o.signal),n(o.signal).then(a=>a.send(e))])}finally{i()}}var Op=new WeakMap;function Ki(n,e,t){let r=Op.get(n)??new Map;return Op.set(n,r),async({source:o},s,i,{scope:a,world:c})=>{let d=await t();if(d===void 0)return;let u=r.get(a);if(r.set(a,d),u===void 0||u.address===d.address)return;let m=await Xo(e,s);await kl(u.open,Tt("EVAL",o,{keys:m,args:i}),c)}}function Qi(n,e,t){if("internal_send_command"in n)throw new TypeError(`${e} is a node-redis 3 client: ${t} require node-redis 4 or later, or ioredis 5`)}var US=Symbol("unused"),KS=()=>{};function Xe(n){let e=zo(()=>n.off?.(US,KS));return R(e,"off")?e:n}function zo(n){let e=n();return typeof e=="object"&&e!==null&&e===n()?e:void 0}var Kt=n=>n;function bl(n){let e=Object.getPrototypeOf(n),t=R(e,"createBuiltinCommand")?e:n;return Kt(t).createBuiltinCommand?.("evalsha")?.string}function wl(n){let e={},t=o=>{e=o};try{bl(n)?.call({sendCommand:t,options:{}},"",0)}catch{return}return Array.isArray(e.args)&&R(e,"toWritable")&&R(e,"transformReply")?e.constructor:void 0}function Lp(n){let e={addedBuiltinSet:new Set};try{Kt(Object.getPrototypeOf(n)).addBuiltinCommand?.call(e,"sendCommand")}catch{return}return e.sendCommand}function Pp(n){return wl(n)?.checkFlag?.("ENTER_SUBSCRIBER_MODE","ssubscribe")===!0}function Ip(n,e){return Kt(n).connectionPool?.getInstanceByKey?.(e)}function Rl(n){let e=Kt(n).offlineQueue;return["peekBack","shift","push"].every(r=>R(e,r))&&typeof e?.length=="number"?e:void 0}function vl(n){return Kt(n).offlineQueue?.length??0}function Sl(n){let e=n?.command;return R(e,"reject")?e:void 0}function Jo(n){let e=Kt(n).condition?.select;return typeof e=="number"?e:void 0}function Np(n){return Kt(n).manuallyClosing===!0}function qp(n){let e=Kt(n);return!Object.hasOwn(n,"reconnectTimeout")||!QS(e.reconnectTimeout)?!1:(clearTimeout(e.reconnectTimeout),e.reconnectTimeout=null,!0)}function QS(n){return typeof n=="number"||R(n,"unref")}function bn(n){return Kt(n).stream}function Fp(n){let e=bn(n),[t,r]=[e?._host??e?.remoteAddress,e?.remotePort];return t===void 0||r===void 0?void 0:{host:t,port:r}}function Dp(n){return n.startupNodes?.[0]}var $S={script:{strings:["evalsha","eval"],buffers:["evalshaBuffer","evalBuffer"]},function:{strings:["fcall"],buffers:["fcallBuffer"]}},jS=/^(?:bound )+$/;function wn(n){let e=bl(n),t=s=>(i,a)=>$S[i==="FCALL"?"function":"script"][a?"buffers":"strings"].every(s),r=(s,i)=>Gi(Reflect.get(s,i),e),o=s=>jS.test(Reflect.get(n,s)?.name)&&r(Xe(n),s);return{isStock:t(s=>r(n,s)),isForwarded:t(s=>r(n,s)||o(s))}}function He(n){return R(n,"duplicate")?zo(()=>n.options)??n:n}var Hp=["client","info"],YS=[Hp],XS=/^(?:BUSY|LOADING|MASTERDOWN)\b/;function Wp(n,e,t){let r=Vr(He(n),e,t,YS),o=()=>Jo(n)??0;return{hasLeftDatabase0:()=>o()!==0,restoreDatabase:async()=>{let s=await r(Hp).catch(Vp);String(s).includes(" db=0 ")&&await e(["select",String(o())]).catch(Vp)}}}function Vp(n){if(!(x(n)&&n.name==="ReplyError"&&!XS.test(n.message)||n instanceof jo))throw n}function Bp(n){let e=0,t=!1,r,o=()=>{r=bn(n)};return()=>(t?n.status==="ready"&&(r===void 0||bn(n)!==r)&&e++:he(n,"connect",o),t=!0,o(),e)}var zS=["connecting","connect","close"];function Hr(n){let e=Xe(n);return xe(e,{identity:He(n),findCloseError:()=>H(()=>bn(e)?.errored),listNodes:()=>e.nodes?.()??[]})}function _l(n){let{status:e}=n;return e==="end"?!0:(e==="reconnecting"||e==="disconnecting")&&Np(n)}function Gp(n,{lastError:e}){return n.status==="reconnecting"?!_l(n):e!==void 0&&zS.includes(n.status)}function Up(n){n.status==="reconnecting"&&qp(n)&&n.connect().catch(()=>{})}var Zo=class{#e;#t=new WeakSet;#n;constructor(e){this.#e=e}track(e){return(...t)=>{let r=vl(this.#e),o=e(...t);return vl(this.#e)>r&&this.#r(),o}}withdraw(e){let t=H(()=>Rl(this.#e));if(this.#n=e,t!==void 0)for(let r=t.length;r>0;r--){let o=t.shift(),s=Sl(o);s!==void 0&&this.#t.has(s)?s.reject(e):t.push(o)}}#r(){let e=Sl(Rl(this.#e)?.peekBack());e!==void 0&&(this.#t.add(e),this.#n!==void 0&&this.withdraw(this.#n))}};var JS=Array.from({length:256},(n,e)=>`\r
$${e}\r
`),$i=class{#e=new Map;encode(e){let t=e.length>20?Kp(e,!1):e_(this.#t(e),e);return Buffer.byteLength(t)>t.length?Kp(e,!0):t}#t(e){let t=this.#e.get(e[0])??[],r=t[e.length];return r?.args.every((o,s)=>o===void 0||o===e[s])?r:(this.#e.size>=64&&this.#e.clear(),this.#e.set(e[0],t),t[e.length]=ZS(e.map((o,s)=>r&&r.args[s]!==o?void 0:o)))}};function ZS(n){let e=[[Qp(n.length)]];for(let t of n)t===void 0?e.push([]):e.at(-1)?.push(El(t.length),t);return e.at(-1)?.push(`\r
`),{args:n,texts:e.map(t=>t.join(""))}}function e_(n,e){let t=n.texts[0];for(let r=0,o=1;r<e.length;r++)n.args[r]===void 0&&(t=t+El(e[r].length)+e[r]+n.texts[o++]);return t}function Kp(n,e){let t=new Array(2*n.length+2);t[0]=Qp(n.length);for(let r=0;r<n.length;r++){let o=n[r];t[2*r+1]=El(e?Buffer.byteLength(o):o.length),t[2*r+2]=o}return t[2*n.length+1]=`\r
`,t.join("")}function Qp(n){return`*${n+1}\r
$7\r
evalsha`}function El(n){return JS[n]??`\r
$${n}\r
`}var t_=/^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN) /,n_="evalsha",Yp=[],$p=new WeakMap;function Xp(n){let e=$p.get(n)??r_(n);return $p.set(n,e),e}function r_(n){let e=o_(n),t=s_();return(r,o,s,i)=>{let{script:a,keys:c,args:d}=r,u=!s.keyPrefix&&(i||c.every(jp)&&d.every(jp)),m=u&&i?t(a.sha1,c,d):void 0,f=m?.commandArgs??zp(a.sha1,c,d),p=new e(n_,u?Yp:f,s);return u&&(p.args=f),p.call=r,p.client=o,p.isOnCluster=p.client.isCluster===!0,p.text=m?.resp,p.isUnanswered=!1,p}}var jp=n=>typeof n=="string";function o_(n){return class extends n{toWritable(t=H(()=>bn(this.client))??this.client){let{call:r}=this;return r===void 0?super.toWritable(t):(r.mayHaveRun||=this.isUnanswered,this.isUnanswered=!0,this.isOnCluster&&this.watchForRedirection(),r.chooseCommand(t)==="EVALSHA"?this.text??super.toWritable(t):new n("eval",[r.script.source,...this.args.slice(1)]).toWritable(t))}watchForRedirection(){let{reject:t}=this;this.reject=r=>{t_.test(r.message)&&(this.isUnanswered=!1),t.call(this,r)}}transformReply(t){return this.text!==void 0&&(this.args=Yp),this.call=this.text=void 0,super.transformReply(t)}}}function s_(){let n=new $i,e=(o,s,i)=>{let a=zp(o,s,i);return{sha1:o,keys:s,scriptArgs:i,commandArgs:a,resp:n.encode(a)}},t,r;return(o,s,i)=>{if(t===void 0||t.scriptArgs!==i||t.keys!==s||t.sha1!==o){let c=r?.scriptArgs===i&&r.keys===s&&r.sha1===o?r:e(o,s,i);r=t,t=c}return t}}function zp(n,e,t){let r=new Array(2+e.length+t.length);r[0]=n,r[1]=String(e.length);for(let o=0;o<e.length;o++)r[2+o]=e[o];for(let o=0;o<t.length;o++)r[2+e.length+o]=t[o];return r}var Jp=9223372036854776e3;function Zp(n){if(n?.stringNumbers)return{restoreString:(e,t)=>/^-?\d+$/.test(e)?i_(e)?Number(e):e:n.replyMapping==="resp3"?Number(e.replace("inf","Infinity")):t?Buffer.from(e):e}}function i_(n){let e=Number(n);return e===Jp||Math.abs(e)<=Jp&&BigInt(e)===BigInt(n)}var a_=16*16384;function Mt(n,e=!1){let t=n,{isStock:r,isForwarded:o}=wn(t),s=d_({send:l_(t),isWrapped:(u,m)=>!o(u,m),connectionFor:([u])=>c_(t,u),findDecodingOption:()=>Zp(t.options?.redisOptions??t.options)}),i=wl(t),a=u_(t);if(i===void 0||a===void 0||e&&!r("EVALSHA"))return s;let c=Xp(i),d=({wantsBuffers:u})=>({replyEncoding:u?null:"utf8",keyPrefix:t.options?.keyPrefix,errorStack:t.options?.showFriendlyErrorStack?new Error:void 0});return{...s,send:(u,m,f)=>{if(!r(u,f.wantsBuffers))return s.send(u,m,f);let{keys:p,args:h}=f,y=[m,String(p.length),...p,...h];return a(new i(u.toLowerCase(),y,d(f)),p[0])},sendCall:u=>!e&&!r("EVALSHA",u.wantsBuffers)?s.sendCall(u):a(c(u,t,d(u),e),u.keys[0])}}function c_(n,e){let t=e===void 0||n.slots===void 0?void 0:Ip(n,Tl(n,e)?.[0]);return t===void 0?Ie(n,He(n)):Ie(t)}function Tl(n,e){return n.slots?.[be(e,n.options?.keyPrefix)]}async function eh(n,[e="",...t]){if(n.options?.enableAutoPipelining!==!0)return n.call(e,...t);let[[r,o]=[]]=await n.pipeline().call(e,...t).exec();if(r)throw r;return o}function d_(n){return{...n,sendCall:e=>{let t=n.connectionFor(e.keys);return e.sendThrough(n).catch(r=>{throw e.mayHaveRun||=n.connectionFor(e.keys)!==t,r})}}}function l_(n){let e=n;return(t,r,{keys:o,args:s,wantsBuffers:i})=>{let a=t.toLowerCase()+(i?"Buffer":"");if(!R(n,a))throw new TypeError(i?$n:`the client has no ${a}() method`);let c=t==="FCALL"?String(o.length):o.length;return Promise.resolve(e[a]?.(r,c,...o,...s))}}function u_(n){if(!n.options?.enableAutoPipelining)return t=>n.sendCommand(t);let e=Lp(n);if(e!==void 0)return(t,r="")=>n.options?.autoPipeliningIgnoredCommands?.includes(t.name)?n.sendCommand(t):(n.slots!==void 0&&(t.toString=()=>m_(n,r)),e.call(n,t))}function m_(n,e){if(typeof e=="string")return e;let t=String(Tl(n,e));for(let r=0;r<a_;r++)if(String(Tl(n,String(r)))===t)return String(r);return String(e)}var f_={autoResendUnfulfilledCommands:!1,autoResubscribe:!1,commandTimeout:void 0,enableAutoPipelining:!1,enableOfflineQueue:!0,enableReadyCheck:!1,failoverDetector:!1,keyPrefix:"",lazyConnect:!0,maintNotifications:"disabled",monitor:!1,protocol:2,replyMapping:"legacy",reconnectOnError:null,retryStrategy:null,sentinelRetryStrategy:()=>null,socketTimeout:void 0};function th(n){return{resolveChannelName:wn(n).isForwarded("EVAL")?async e=>(n.options?.keyPrefix??"")+e:Go(e=>Yo(Mt(n),e)),open:(e,t)=>oh(n,t,!1)}}function nh(n){let e=t=>n.slots?.[be(t)]?.[0]??"";return{resolveChannelName:Go(t=>Yo(Mt(n),t)),serverOfChannel:e,open:async(t,r)=>{let o=e(t),s=({options:a})=>`${a?.host}:${a?.port}`===o,i=n.nodes("master").find(s);if(i===void 0)throw new Error("the client does not yet know which node has the slot");return oh(i,r,!0)}}}async function xl(n,e,t){let r=rh(n,e,t);return r.on("error",()=>{}),await r.connect(),{send:o=>r.call(...o),isOpen:()=>r.status!=="end"}}function rh(n,e,t){let r=n.duplicate({...f_,...t});return Ut(e,()=>{r.status!=="end"&&r.disconnect()}),r}async function oh(n,{signal:e,onLost:t,onMessage:r},o){let s=rh(n,e);for(let d of["error","close","end","moved"])s.on(d,t);for(let d of["message","smessage"])s.on(d,r);await s.connect();let i={subscribe:d=>s.subscribe(d),unsubscribe:d=>s.unsubscribe(d)},{ssubscribe:a,sunsubscribe:c}=s;return!o||!Pp(s)||!a||!c?i:Ni(i,{subscribe:d=>a.call(s,d),unsubscribe:d=>c.call(s,d)})}function Ml(n,e){Qi(n,e,"locks");let t=ih(n)??e;if(!w_(n))return{name:t,evaluate:b_(n)};let r=Xe(n);return{name:t,isCluster:n.isCluster===!0,remedies:n.isCluster===!0?pn:sp,showsResends:()=>wn(n).isStock("EVALSHA")&&kn(n,"sendCommand","connect"),maxQueueMs:()=>k_(r.options),isClosed:()=>_l(r),host:()=>p_(r.nodes?.()[0]??r),locate:()=>h_(r),...Object(r.options?.Connector).isTidelockEngine===!0&&{isEngine:!0},...n.isCluster===!0?g_(n):y_(n),...Cl(r)&&{hasSentinels:!0,evaluateOnFormerMaster:Ki(Hr(n),Mt(n),async()=>sh(r))}}}function p_({options:n={}}){let{Connector:e,sentinels:t,path:r,host:o}=n;if(typeof e!="function")return t?.[0]!==void 0?t[0].host??"localhost":typeof r=="string"?"localhost":o}function h_(n){let e=n.nodes?.()[0]??n,{tls:t,enableTLSForSentinelMode:r,db:o=0}=e.options??{},s=Cl(n);return{address:s?sh(n)?.address:ih(e),isTls:!!t&&(!s||r===!0),database:Jo(e)??o,keyPrefix:n.options?.keyPrefix}}function sh(n){let[e,t]=[Fp(n),Jo(n)];if(e===void 0||t===void 0)return;let r=n.options?.enableTLSForSentinelMode!==!0&&{tls:null},o={...e,...r,db:t,sentinels:null,path:null};return{address:`${e.host}:${e.port}`,open:s=>xl(n,s,o)}}function y_(n){let e=Xe(n),t=Hr(n),r=new Zo(e),o=c=>xl(n,c),s=r.track(se(Mt(n,!0))),i=r.track(c=>eh(n,c)),a=Vr(He(n),i,o);return{evaluate:s,withdrawRequests:c=>r.withdraw(c),evaluateOnDisk:yn({withConnection:Fr({evaluate:s,send:a}),onLost:c=>he(e,"close",c),countHandoffs:Bp(e)}),...Et(a),...Wp(e,i,o),...Ui(t,{isReconnecting:()=>Gp(e,t),open:o,reconnectNow:()=>Up(e)}),...Gt(t,th(n))}}function g_(n){let e=new Zo(Xe(n));return{evaluate:e.track(se(Mt(n,!0))),withdrawRequests:t=>e.withdraw(t),...Gt(Hr(n),nh(n))}}function k_(n={}){return n.enableOfflineQueue===!1?0:(n.redisOptions??n).commandTimeout}function b_(n){let e=se(Mt(n,!0));return async(t,r,o)=>{let s=await e(t,r,o);if(s===void 0)throw new TypeError("eval() or evalsha() returned undefined: locks require a client that returns promises");return s}}function w_(n){return R(n,"duplicate")&&R(n,"on")}var R_="mymaster";function Cl(n){let{sentinels:e}=n.options??{};return Array.isArray(e)&&e.length>0}function ih(n){let{options:e,isCluster:t}=n;if(t===!0)return $o(Dp(n));if(e===void 0)return;let{path:r,host:o,port:s,name:i,Connector:a}=e;if(typeof a!="function")return Cl(n)?`sentinel:${i??R_}`:typeof r=="string"?r:typeof s=="number"?`${o??"localhost"}:${s}`:void 0}var Ct=n=>R(n,"getSlotMaster"),it=n=>R(n,"getMasterNode"),ji=n=>R(n,"release")&&R(n,"withTypeMapping"),At=n=>R(n,"execute"),Ot=n=>!R(n,"withTypeMapping");function Wr(n){let e=n;return e.options?.legacyMode===!0?e.v4??n:n}var ah="node-redis:connection:handoff",at=n=>n,v_=n=>zo(()=>at(n)._self);function A(n){return v_(n)??Xe(n)}function ch(n){return Array.isArray(at(A(n))._mgr?.databases)}function es(n){return!Ot(n)&&typeof at(n)._self!="object"}function Qt(n){return at(n).options??at(n)._options}function Yi(n){let e=A(n);if(!it(e)||!kn(e,"duplicate"))return;let t=Object.create({constructor:Object},{_self:{value:e}});return H(()=>Reflect.get(e,"duplicate").call(t))}function dh(n){return(Qt(n)?.keyPrefix??at(A(n))._keyPrefix)?.toString()}function $t(n){return{...at(n).commandOptions,...at(n)._commandOptions}}function lh(n,e){let t=A(n);if(!S_(t))return n.withTypeMapping(e);let r={value:{...$t(n),typeMapping:e}},o=n.withTypeMapping===t.withTypeMapping?n:t;return Object.create(o,{commandOptions:r,_commandOptions:r})}function S_(n){if(!(it(n)||ji(n))||!("commandOptions"in n))return!1;let e={};return Object.create(n,{_commandOptions:{value:{typeMapping:e}}}).commandOptions?.typeMapping!==e}function Xi(n){return!Ot(n)&&(At(n)||R(A(n),"_execute"))}function ze(n,e){let t=e;return At(n)?at(n).execute(t):at(A(n))._execute(!1,t)}function uh(n,e){if(At(e))return Object.create(e,{execute:{value:r=>r(n)}});let t=Object.create(A(e),{_execute:{value:(r,o)=>o(n)}});return Object.create(e,{_self:{value:t},commandOptions:{value:at(e).commandOptions}})}function Me(n){return xe(A(n))}function Al(n,e){let t=A(n),r=Me(t);return Ui(r,{isReconnecting:()=>r.lastError!==void 0&&t.isOpen===!0&&t.isReady!==!0,open:e})}var mh=new WeakMap,zi=class{#e;#t;constructor(e){let t=A(e);this.#e=mh.get(t)??{unanswered:new Set,withdrawn:new Set},mh.set(t,this.#e)}send(e,t){let r=new AbortController,o=t(__(e,r.signal)),s=this.#n(()=>r.abort(),o);return this.#t!==void 0&&fh(this.#t).then(()=>this.#r([s])),o}async sendOnVersion4(e,t){if(e())return t({});let r=new AbortController,o=()=>e()||r.abort();this.#t!==void 0&&o();let s=t({signal:r.signal});return this.#n(o,s),s}async withdraw(e){await fh(e),this.#t=e,this.#r([...this.#e.unanswered].filter(({owner:t})=>t===this))}#n(e,t){let r={owner:this,abort:e},o=()=>{this.#e.unanswered.delete(r),this.#e.withdrawn.delete(r),this.#o()};return this.#e.unanswered.add(r),t.then(o,o),r}#r(e){let{unanswered:t,withdrawn:r}=this.#e;for(let o of e)t.has(o)&&r.add(o);this.#o()}#o(){let{unanswered:e,withdrawn:t}=this.#e;if(t.size!==0)for(let r of[...e].reverse()){if(!t.delete(r))return;e.delete(r),r.abort()}}};function fh(n){return new Promise(e=>n.defer(()=>n.defer(e)))}function __(n,e){let{withCommandOptions:t}=n;return typeof t!="function"?n:t.call(n,{abortSignal:e,...$t(n)})}var ph=6379;function hh(n){let e=Me(n).borrowedClient??n;if(e.options===void 0)return;let{socket:t,database:r=0}=e.options;return{address:ts(e),isTls:t?.tls===!0,database:r,keyPrefix:dh(n)}}function yh(n){return n.options?.socket?.path===void 0?ts(n)?.replace(/:\d+$/,""):"localhost"}function ts({options:n}){if(n===void 0)return;let{socket:e,url:t}=n;if(e?.path!==void 0)return e.path;if(t!==void 0&&URL.canParse(t)){let{hostname:r,port:o}=new URL(t);return`${r||"localhost"}:${o||ph}`}return`${e?.host??"localhost"}:${e?.port??ph}`}import{subscribe as N_}from"node:diagnostics_channel";var E_={clientSideCache:void 0,commandsQueueMaxLength:void 0,disableOfflineQueue:!1,emitInvalidate:void 0,keyPrefix:void 0,legacyMode:!1,maintNotifications:"disabled",pingInterval:void 0},T_=new Error("the client must not renew a lost subscription");function kh(n,e){return{resolveChannelName:Ol(e),open:(t,r)=>Ll(Ji(n,r.signal),r,!1)}}function bh(n,e){return{resolveChannelName:Ol(e),open:async(t,r)=>{let o=await ze(n,async i=>i),s=Ji(o,r.signal);return it(n)&&(o.on("end",r.onLost),r.signal.addEventListener("abort",()=>o.off("end",r.onLost))),Ll(s,r,!1)}}}function wh(n,e){let t=r=>n.getSlotMaster(be(r));return{resolveChannelName:Ot(n)?async r=>r:Ol(e),serverOfChannel:r=>{let{address:o,id:s}=t(r);return o??s??""},open:async(r,o)=>{let s=t(r),i=s.client??await n.nodeClient?.(s);if(i===void 0)throw new Error("the cluster has no client for the master of this slot");return Ll(Ji(i,o.signal),o,!0)}}}function Ol(n){return Go(e=>Yo(n,e))}async function Br(n,e){let t=Ji(n,e),r=!0;return t.on("error",()=>{r=!1}),await t.connect(),{send:o=>t.sendCommand([...o]),isOpen:()=>r}}function Ji(n,e){e.throwIfAborted();let t=()=>(o.destroy!==void 0&&gh(o).catch(()=>{}),T_),r={...n.options?.socket,reconnectStrategy:t,socketTimeout:void 0},o=n.duplicate({...E_,...x_(n),socket:r}),s=new Promise(i=>{for(let a of["connect","error"])o.on(a,i)});return Ut(e,()=>s.then(()=>gh(o))),o}function x_({options:n}){return n?.credentialsProvider?.type==="streaming-credentials-provider"?{}:{RESP:2}}async function Ll(n,{onLost:e,onMessage:t},r){for(let c of["error","end","sharded-channel-moved"])n.on(c,e);await n.connect();let o=(c,d)=>t(d,c),s={subscribe:c=>n.subscribe(c,o),unsubscribe:c=>n.unsubscribe(c)},{sSubscribe:i,sUnsubscribe:a}=n;return!r||!i||!a?s:Ni(s,{subscribe:c=>i.call(n,c,o),unsubscribe:c=>a.call(n,c)})}async function gh(n){n.destroy!==void 0?await n.destroy():await n.disconnect?.()}function Gr(n,e=t=>n.sendCommand([...t])){return Vr(A(n),e,t=>Br(n,t))}function Zi(n){let e=Me(n),t=Ct(n);return r=>{(e.borrowedClient===void 0||!t)&&(e.borrowedClient=r),e.watchReconnects(r)}}var Rh={EVAL:"eval",EVALSHA:"evalSha",FCALL:"fCall"},[M_,C_,A_]=[36,43,61],O_={[M_]:Buffer,[C_]:Buffer,[A_]:Buffer},vh={restoreString:n=>n},Sh=(n,e)=>e(n);function jt(n,e={}){let{withView:t=Sh}=e,r=n,o=()=>Ie(A(r)),s={send:(...i)=>t(r,a=>_h(a,i)),connectionFor:o,isWrapped:i=>Xn(r,i),findDecodingOption:()=>ea($t(r).typeMapping)};return Ct(r)?{...s,findDecodingOption:()=>s.findDecodingOption?.()??ea(Qt(r)?.defaults?.commandOptions?.typeMapping),connectionFor:([i])=>P_(r,i,e)??o()}:Xi(r)&&!es(r)?L_(s,r,e):{...s,hidesResends:it(r)||ji(r)}}function Xn(n,e){let t=n;if(Wr(t)!==t)return!1;let r=t[Rh[e]]??t.evalSha;return!Gi(r,Object.getPrototypeOf(t)?.EVALSHA)}function L_(n,e,t){let{withView:r=Sh,onBorrow:o}=t,s=$t(e).typeMapping,i,a=d=>{let u=Xn(e,"EVALSHA")?A(e):e;return r(u,m=>ze(u,f=>(o?.(A(f)),s??=$t(f).typeMapping??{},d({send:(...h)=>_h(m,h,f),connectionFor:()=>Ie(A(f))},f))))},c=d=>{o===void 0||d.isOpen!==!0||ze(d,async u=>o(A(u))).catch(()=>{})};return{...n,connectionFor:()=>{},borrow:a,get hidesResends(){return!At(e)&&Xn(e,"EVALSHA")},sendCall:d=>{if(Xn(e,"EVALSHA")){let m=A(e);return d.sendThrough(n).finally(()=>c(m))}let u=0;return a(m=>(d.mayHaveRun||=u++>0,d.sendThrough(m)))},findDecodingOption:()=>{if(i!==void 0||s!==void 0)return i??ea(s);if(!Xn(e,"EVALSHA"))return vh;if(A(e).isOpen===!0)return i=a(async()=>{}).then(()=>ea(s)).finally(()=>i=void 0),i}}}function _h(n,[e,t,r],o){let{keys:s,args:i,wantsBuffers:a=!1}=r;if(Ot(n)&&(a||e==="FCALL"||Ct(n))){if(a&&!R(n,"sendCommand"))throw new TypeError($n);let u=Ct(n)?[s[0],!1]:[];return Wr(n).sendCommand(...u,Tt(e,t,r),{returnBuffers:a})}let c=a?lh(n,O_):Wr(n),d=o===void 0?c:uh(o,c);return Promise.resolve(d[Rh[e]](t,{keys:[...s],arguments:[...i]}))}function ea(n){return Object.keys(n??{}).length>0?vh:void 0}function P_(n,e,{onBorrow:t}){if(e!==void 0)try{let r=n.getSlotMaster(be(e,Qt(n)?.keyPrefix));return r.client!==void 0&&R(r.client,"on")&&t?.(A(r.client)),I_(r)}catch{return}}function I_(n){return Ie(A(n.client??n))}function Th(n,e){let t=Zi(n),{borrow:r,isWrapped:o}=jt(n,{onBorrow:t});if(r!==void 0&&!o?.("EVALSHA"))return Eh(r);let s=Eh(a=>ze(A(n),c=>{t(A(c));let{connectionFor:d}=jt(c);return a(Ye(u=>c.sendCommand([...u]),d),c)})),i=!1;return async(a,c,d,u)=>{let m=i?c:await Xo(e,c);return i=m.every((f,p)=>f===c[p]),s(a,m,d,u)}}function Eh(n){let e=new WeakMap;return(...t)=>new Promise((r,o)=>{n((s,i)=>{let a=e.get(i)??Pl(i,s);return e.set(i,a),a(...t).then(r,o)}).catch(o)})}function Pl(n,e,t){return yn({withConnection:Fr({evaluate:se(e),send:Gr(n,t)}),onLost:r=>{for(let o of["reconnecting","end"])he(n,o,r)},countHandoffs:q_})}var ta={count:0,isSubscribed:!1};function q_(){return ta.isSubscribed||N_(ah,()=>ta.count++),ta.isSubscribed=!0,ta.count}var F_=5e3;function xh(n,e){if($_(n))throw new TypeError(`${e} is the callback API from node-redis's legacy(): pass the client itself`);let t=new zi(n),r=H_(n,e,t),o=V_(A(n)),s=Me(n);return{remedies:pn,...r,...es(n)&&R(n,"on")&&{weakness:"several-databases"},showsResends:()=>r.weakness===void 0&&D_(n),evaluate:async(i,a,c,d)=>{o();let u=await r.evaluate(i,a,c,d);return s.noteReply(),u},locate:()=>hh(n),maxQueueMs:()=>W_(n),isClosed:o,withdrawRequests:(i,a)=>t.withdraw(a)}}function D_(n){return!es(n)&&!Xn(n,"EVALSHA")&&kn(n,"sendCommand","connect")}function V_(n){let e=n.isOpen===!0;return()=>(e||=n.isOpen===!0,e&&n.isOpen===!1)}function H_(n,e,t){return Ct(n)?Q_(n,e,t):it(n)?K_(n,e,t):At(n)?U_(n,e,t):R(n,"duplicate")?B_(n,e,t):{name:e,evaluate:se(jt(n))}}function W_(n){let e=Qt(n);if((e?.defaults??e)?.disableOfflineQueue===!0)return 0;let t=$t(n).timeout;return(t===F_?e?.commandOptions?.timeout:t)||void 0}function B_(n,e,t){let r=G_(n,t),o=Ot(n)?Ye(r,jt(n).connectionFor):na(n,t);return{name:ts(n)??e,host:()=>yh(n),remedies:op,evaluate:se(o),evaluateOnDisk:Pl(n,o,r),...Et(Gr(n,r)),...Al(n,s=>Br(n,s)),...Gt(Me(n),kh(n,o))}}function na(n,e){return jt(n,{withView:(t,r)=>e.send(t,r),onBorrow:Zi(n)})}function G_(n,e){if(!Ot(n))return r=>e.send(n,o=>o.sendCommand([...r]));let t=()=>n.isReady??Me(n).lastError===void 0;return r=>e.sendOnVersion4(t,o=>Wr(n).sendCommand([...r],o))}function U_(n,e,t){let r=na(n,t),o=se(r),s=Me(n);return{name:e,evaluate:async(i,a,c)=>{let d=await o(i,a,c);return s.noteReady(),d},...Al(n,async i=>Br(await ze(n,async a=>a),i)),...Mh(n,r),info:async()=>ze(n,i=>ol(Gr(i)))}}function K_(n,e,t){let r=na(n,t),o=se(r),s=Yi(n)?.name,i=s===void 0?e:`sentinel:${s}`;if(!Xi(n))return{name:i,evaluate:o,weakness:"hidden-reconnects"};let a=Ki(Me(n),r,()=>ze(n,async c=>({address:ts(c)??i,open:d=>Br(c,d)})));return{name:i,hasSentinels:!0,host:()=>n.getMasterNode?.()?.host,evaluate:o,evaluateOnFormerMaster:a,...Mh(n,r)}}function Q_(n,e,t){let r=na(n,t),[o]=Qt(n)?.rootNodes??[];return{name:$o(o?.url??o?.socket)??e,isCluster:!0,host:()=>n.masters?.[0]?.host,evaluate:se(r),...Gt(Me(n),wh(n,r))}}function Mh(n,e){return{evaluateOnDisk:Th(n,e),syncedRun:()=>ze(n,t=>sl(Gr(t))),...Gt(Me(n),bh(n,e))}}function $_(n){return R(n,"EVALSHA")&&!R(n,"on")&&!R(n,"withCommandOptions")}var Ch=/, command was: \[.*$/s;function oa(n){return typeof n?.client?.request=="function"}function Ah(n,e){let{baseUrl:t=""}=ra(n);return{name:URL.canParse(t)?new URL(t).host:e,host:()=>URL.canParse(t)?new URL(t).hostname:void 0,evaluate:se(Il(n)),lastSeenRestartRecords:new Map}}function Il(n){let e=t=>Ye(r=>X_(t,Oh(r)),()=>{});return{...e(ra(n)),hidesResends:j_(ra(n)),sendCall:t=>t.sendThrough(e(Y_(ra(n),t)))}}function j_({baseUrl:n,retry:e}){return n!==void 0&&typeof e?.backoff!="function"}function Y_(n,e){let{retry:t}=n;if(typeof t?.backoff!="function")return n;let r=o=>(e.mayHaveRun=!0,t.backoff(o));return new Proxy(n,{get:(o,s)=>s==="retry"?{...t,backoff:r}:Reflect.get(o,s)})}function Oh(n){let e=new TextDecoder("utf-8",{fatal:!0,ignoreBOM:!0});try{return n.map(t=>typeof t=="string"?t:e.decode(t))}catch(t){throw new TypeError("Upstash's REST protocol cannot carry binary arguments: encode them, for example as base64",{cause:t})}}async function X_(n,e){let{result:t,error:r}=await n.request({body:e}).catch(o=>{if(!Ch.test(o.message))throw o;return{result:void 0,error:o.message.replace(Ch,"")}});if(r!==void 0)throw new Error(r);return t}function ra(n){return n.client}function ql(n,e){let t=new Nl(n,e),{inUse:r}=t;return{...Fl(t.instance,()=>t.current()),evaluate:(o,s,i,a)=>t.watchReply(t.current().evaluate(o,s,i,a)),...t.instance.evaluateOnDisk&&{evaluateOnDisk:async(...o)=>t.watchReply(t.current().evaluateOnDisk?.(...o))},connectionError:()=>t.instance.connectionError?.()&&t.current().connectionError?.(),isReconnecting:()=>t.instance.isReconnecting?.()===!0&&t.current().isReconnecting?.()===!0,onReconnect:o=>{t.reconnectListeners.push(o)},onClosed:o=>{t.closeListeners.push(o)},lastDisconnectAtMs:o=>t.lastDisconnectAtMs(o),close:async()=>{await Promise.all([...r].map(o=>o.close?.()))},withdrawRequests:async(o,s)=>{await Promise.all([...r].map(i=>i.withdrawRequests?.(o,s)))}}}var Nl=class{instance;inUse=new Set;reconnectListeners=[];closeListeners=[];#e;#t;#n=new WeakMap;#r=new gn;#o;#s="answered";#i;#a;#c=()=>{for(let e of this.reconnectListeners)e()};#d=()=>{if(this.#s!=="unreported")for(let e of this.closeListeners)e()};constructor(e,t){this.#e=e,this.#t=t,this.#o=e(),this.instance=this.#l(this.#o),this.inUse.add(this.instance)}current(){let e=this.#e();if(e===this.#o)return this.instance;let t=this.#n.get(e);return this.instance=t??this.#l(e),this.#o=e,(t===void 0||this.#r.tryStart((this.#i??new N).monotonicMs()))&&this.#u(),this.inUse.add(this.instance),this.instance}watchReply(e){return this.#s==="answered"?e:Promise.resolve(e).then(t=>{let r=this.#s==="unreported";return this.#s="answered",r&&this.#c(),t})}lastDisconnectAtMs(e){this.#i=e;let t=this.instance.lastDisconnectAtMs?.(e)??this.#a;return t===void 0?void 0:Math.max(t,this.#a??t)}#l(e){let t=this.#t();return this.#n.set(e,t),t.onReconnect?.(this.#c),t.onClosed?.(this.#d),t}#u(){let e=[...this.inUse],t=this.#s==="answered";this.inUse.clear(),this.#s=t?"reported":"unreported",this.#a=this.#i?.monotonicMs(),wt(()=>{for(let r of e)r.dropSubscriptions?.(),r.close?.();t&&this.#c()})}};function Fl(n,e){let t={};for(let[r,o]of Object.entries(n))typeof o=="function"&&(t[r]=(...s)=>Reflect.get(e(),r)?.(...s));return{...n,...t}}function sa(n,e,{holdsLocks:t=!1}={}){if(typeof n=="function")return{name:e,evaluate:n};if(R(n,"evaluate"))return n;if(Bo(n))return ns(n,Tp(n,e));if(R(n,"ioredis"))return sa(n.connect(),e);if(oa(n))return Ah(n,e);if(Dr(n))return ns(n,gp(n,e));if(Di(n))return ns(n,Cp(n,e));if(R(n,"evalSha")&&R(n,"eval"))return eE(n,e,t);if(R(n,"evalsha")&&R(n,"eval"))return tE(n,e);throw new TypeError(`${e} is not a supported Redis client: pass an ioredis, node-redis, Bun, GLIDE or Upstash client, an Engine, or a function that runs a script`)}function rs(n){let e=n.map((t,r)=>{let o=sa(t,`instance-${r+1}`,{holdsLocks:!0});return J_(t)?{name:o.name,evaluate:Z_}:o});return e.map((t,r)=>{let s=e.every(i=>i===t||i.name!==t.name)?void 0:z_(n[r],t.name);return s===void 0?t:{...t,name:s}})}function z_(n,e){let t=Yi(n)?.sentinelRootNodes??Object(Reflect.get(n,"options")).sentinels;if(!Array.isArray(t)||t.length===0)return;let r=t.map(({host:o="localhost",port:s=26379})=>`${o}:${s}`);return`${e} (${r.sort().join(", ")})`}function J_(n){return"shaScripts"in n&&"customCommands"in n}function Z_(){throw new Error("UNSUPPORTED locks need Lua scripts that ioredis-mock can't run. Replace it with tidelock/ioredis, for example with jest.mock('ioredis', () => require('tidelock/ioredis'))")}function eE(n,e,t){let r=()=>{if(t&&ch(n))throw new TypeError(`${e} is a multi-database client of node-redis (createMultiDbClient), on which processes that use different databases would hold the same lock. Give the locks a client of their own: createClient() for one server, or one for each of three servers`);return xh(n,e)};return R(n,"on")?ql(()=>A(n),()=>ns(A(n),r(),Me(n))):{...r(),weakness:"hidden-reconnects"}}function tE(n,e){if(!R(n,"on"))return{...Ml(n,e),weakness:"hidden-reconnects"};let t=wn(n).isForwarded("EVALSHA")?Xe(n):n;return ql(()=>He(n),()=>ns(t,Ml(n,e),Hr(n)))}var Lh=new WeakMap;function ns(n,e,t=xe(n)){let r=Lh.get(n)??new Map;return Lh.set(n,r),e.close!==void 0&&t.endListeners.add(e.close),{...e,lastSeenRestartRecords:r,lastDisconnectAtMs:t.lastDisconnectAtMs,connectionError:e.connectionError??(()=>t.lastError),onReconnect:o=>t.reconnectListeners.add(o),onClosed:o=>t.endListeners.add(o)}}var Ph=new WeakMap;function ia(n){let e=Ph.get(n);return e===void 0&&(e=nE(n),Ph.set(n,e)),e}function nE(n){if(oa(n))return Il(n);if(Dr(n))return hp(n);if(Di(n))return Vi(n);if(rE(n))return jt(n);if(Dh(n))return wp(n);if(!R(n,"evalsha")&&!R(n,"fcall"))throw new TypeError("the first argument must be a client: ioredis, node-redis (4 or later), Bun, GLIDE, @upstash/redis or an Engine");return Qi(n,"the first argument","scripts"),Mt(n)}function Nh(n,e,t){if(Dh(n))return t(e).then(Fh);let r=ia(n).findDecodingOption?.();return r instanceof Promise?r.then(o=>Ih(o,e,t)):Ih(r,e,t)}function Ih(n,e,t){if(n===void 0)return t(e);let r=o=>{if(typeof o=="string")return n.restoreString(o,e);if(Array.isArray(o))return o.map(r);if(Buffer.isBuffer(o))return e?o:o.toString();if(typeof o!="object"||o===null||o instanceof Error)return o;for(let[s,i]of Object.entries(o))Reflect.set(o,s,r(i));return o};return t(!0).then(r)}function qh(n,e){return be(e,Qt(n)?.keyPrefix)}function Fh(n){return typeof n=="bigint"?Number(n):Array.isArray(n)?n.map(Fh):n}function rE(n){return R(n,"evalSha")}function Dh(n){return R(n,"ioredis")}var Vh=`-- The part of wrapper.lua before the user's script: removes the fence's keys and arguments, and rejects a stale token.
local tidelock_fence_tag = table.remove(ARGV)
do
  local marks, token = tonumber(table.remove(ARGV, 1)), table.remove(ARGV, 1)
  for i = 1, marks do
    local mark = redis.call('GET', table.remove(KEYS, 1))
    if mark ~= token then
      return redis.error_reply('STALETOKEN ' .. i .. ' ' .. (mark or '0') .. ' ' .. tidelock_fence_tag)
    end
  end
end
`;var Hh=`-- The part of wrapper.lua after the user's script: adds the call's tag to the script's result, which is in \`reply\`.
if type(reply) == 'table' then
  local err, verbatim = rawget(reply, 'err'), rawget(reply, 'verbatim_string')
  if type(err) == 'string' then
    -- Your script may check a second lock with guard.lua, and that refusal needs the tag too.
    reply.err = err:gsub('STALETOKEN %d+ %d+%S*', '%0 ' .. tidelock_fence_tag, 1)
    return reply
  end
  -- Kvrocks, which has no REDIS_VERSION, crashes on a verbatim string inside an array.
  if type(verbatim) == 'table' and not rawget(redis, 'REDIS_VERSION') then
    reply = verbatim.string
  end
end
-- At this depth, Upstash's SDK decodes a value just as it decodes a whole reply.
return { tidelock_fence_tag, { reply } }
`;function Bh(n){let e=n.includes("...")?"...":"",t=`${Wh(Vh)} local reply = (function(${e}) do end`;return Ii(n,t,`end)() ${Wh(Hh)}`)}function Wh(n){return n.split(`
`).map(e=>e.trim()).filter(e=>e!==""&&!e.startsWith("--")).join(" ")}var Gh=Symbol.for("tidelock.apply-script");function Uh(n,e){if(typeof n=="string")return n;if(typeof n=="bigint"||typeof n=="number"&&!Number.isNaN(n))return String(n);if(iE(n))return Buffer.from(n.buffer,n.byteOffset,n.byteLength);let t=typeof n=="boolean"?"; pass 1 or 0, because every string is truthy in Lua":"";throw new TypeError(`${e()} must be a string, a number or a Buffer, but is ${aE(n)}${t}`)}function iE(n){return ArrayBuffer.isView(n)&&n[Symbol.toStringTag]==="Uint8Array"}function aE(n){return Array.isArray(n)?"an array":typeof n=="object"&&n!==null?"an object":String(n)}function Kh(n,e,t){if(typeof n!="function"||typeof n.source!="string")throw new TypeError(typeof n=="function"&&"library"in n?"a fence can't guard a function of a library, because FCALL runs only the stored code: use a script instead":"a fence needs Lua source or a typed script, as in fence.eval(lock, buy, key, count). For Buffer replies, pass the script itself to fence.evalBuffer");let r=Reflect.get(n,Gh);if(r!==void 0)return r(e,t);let o=(s,i,...a)=>t({keys:a.slice(0,i),args:a.slice(i)});return n({evalsha:o,eval:o},...e)}function Qh([n,e=[],t]){if(!Array.isArray(n)||!Array.isArray(e))throw new TypeError("keys and arguments must be arrays: fence.eval(lock, script, ['key'], ['argument'])");let r=(o,s)=>Array.from(o,(i,a)=>cE(i)?String(i):Uh(i,()=>`fence.eval: ${s} ${a+1}`));return{keys:r(n,"key"),args:r(e,"argument"),signal:t}}function cE(n){return typeof n!="object"?typeof n=="boolean"||typeof n=="number":n===null||Array.isArray(n)||ArrayBuffer.isView(n)?!1:typeof n.toString=="function"&&String(n)!==Object.prototype.toString.call(n)}var dE=Dt({prefix:!0,idleMs:!0}),lE=/STALETOKEN (\d+) (\d+)\S* ?([\w:-]*)/,uE=/Error (?:while )?compiling/,mE=8,fE=256,$h={source:"",keys:[],args:[],wantsBuffers:!1},aa=class{#e;#t;#n;#r;#o=new N;#s=Ke(this.#o);#i=st("enter",Yf);#a=st("touch",Xf);#c=new Map;constructor(e,t={}){this.#e=Dr(e)?void 0:sa(e,"guarded"),this.#t=typeof e=="function"||this.#e===e||Bo(e)?void 0:e,Ee(t,dE,{ownerName:"redisFence",aliases:{keyPrefix:"prefix",ttlMs:"idleMs"}});let{prefix:r="fence:",idleMs:o=0}=t;this.#n=Oo("prefix",r),this.#r=F("idleMs",L("idleMs",o),0,Number.MAX_SAFE_INTEGER)}async enter(e,t){ln(e),di(e),t?.throwIfAborted();let r=this.#m(),o=[String(e.token),String(this.#r),r],s=this.#w(e);this.#b(s);let i=await this.#l(new xt(this.#i,s,o),t);if(!Array.isArray(i)||Yn(i.at(-1))!==r)throw new ae;let[a,c,d]=i;if(Yn(a)!=="entered")throw await this.#g(e,Yh(e,jn(c),jn(d)))}async eval(e,t,...r){return this.#d(e,t,r,!1)}async evalBuffer(e,t,...r){return this.#d(e,t,r,!0)}#d(e,t,r,o){if(ln(e),o&&this.#t===void 0)throw new TypeError($n);return typeof t=="string"||Buffer.isBuffer(t)?this.#u(e,{...Qh(r),source:String(t),wantsBuffers:o}):Kh(t,r,s=>{let i=a=>this.#u(e,{...s,source:t.source,wantsBuffers:a});return this.#t===void 0?i(o):Nh(this.#t,o,i)})}async#l(e,t){if(this.#t!==void 0)return e.run(ia(this.#t));let[r,o]=[e.keys.map(jh),e.args.map(jh)];return this.#e?.evaluate(e.script,r,o,t??new AbortController().signal)}async#u(e,t){let r=this.#p(e,t);this.#b(r.keys),t.signal?.throwIfAborted(),this.#t!==void 0&&ia(this.#t).hidesResends&&(await this.#h(e,this.#p(e,$h),$h),r.mayHaveRun=!0);let[o]=await Promise.all([this.#h(e,r,t),this.#k(e)]);return o}#p(e,t){let{keys:r,args:o}=Jf(t,this.#w(e),e.token,this.#m()),s=new xt(this.#R(t.source),r,o,t.wantsBuffers);return s.createRetryArgs=()=>[...o.slice(0,-1),this.#m()],s}#m(){return zf+this.#s.runCheck(()=>this.#o.randomName(mE))}async#h(e,t,r){let o=a=>Yn(a)===t.args.at(-1);try{let a=await this.#l(t,r.signal);if(Array.isArray(a)&&o(a[0]))return a[1]?.[0]??null}catch(a){let c=x(a)?a.message:"";uE.test(c)&&await this.#y(r,t.keys);let[,d,u,m]=lE.exec(c)??[];if(d===void 0)throw a;let f=Yh(e,Number(d),Number(u));if(o(m))throw t.mayHaveRun?new tt(f):await this.#g(e,f)}let{resources:s,token:i}=e;throw new tt({resource:s.join(", "),token:i,highest:void 0,isMismatched:!0})}async#f(e){let t=xr(e);return t?.kind!=="exclusive"?!1:this.#s.runCheck(()=>t.confirm()).catch(()=>!1)}async#g(e,t){let r=new ve(t);if(r.reason!=="stale"||!await this.#f(e))return r;let[o]=this.#w({resources:[t.resource]}),s=`delete the key ${o}. If another application uses that key, give each redisFence its own prefix`;return new ve({...t,reason:"foreign-token",detail:s})}async#y({source:e,signal:t},r){await this.#l(new xt(st("guard",Ii(e,"do return end")),r,[]),t)}async#k(e){if(this.#r===0)return;let t=[String(e.token),String(this.#r)];await this.#l(new xt(this.#a,this.#w(e),t)).catch(()=>{})}#b(e){if(this.#e?.isCluster!==!0)return;let t=e.map(o=>qh(this.#t??{},o)),r=t.findIndex(o=>o!==t[0]);if(r>=0)throw new RangeError(`${e[r]} and ${e[0]} are in different hash slots: give them the same {hash tag}`)}#w({resources:e}){return e.map(t=>this.#n+(/(?:^|\})[^{}]*\{[^}]+\}/.test(t)?`:${t}`:`{${t}}`))}#R(e){let t=this.#c.get(e);return t===void 0&&(this.#c.size>=fE&&this.#c.clear(),t=st("guard",Bh(e)),this.#c.set(e,t)),t}};function jh(n){if(typeof n=="string")return n;let e=n.toString();return n.equals(Buffer.from(e))?e:n}function Yh({resources:n,token:e},t,r){return{resource:n[t-1]??n.join(", "),token:e,highest:r>0?r:void 0}}function ct(n){if(n[0]!=="released")return;let e=W(n,"server"),[t,r]=[B(n,"holder_token"),B(n,"counter")],o=e===void 0?void 0:{holderToken:t,counter:r,server:e};return{kind:"released",count:Number(n[1]),subscribers:B(n,"subscribers")||0,missing:o}}function Yt(n){return n.kind==="released"?n.count:void 0}var Xh=`
















local is_usual = #KEYS == 6 and ARGV[1] == '' and ARGV[2] == 'prefixed' and ARGV[3] == 'witness' and ARGV[7] == 'PUBLISH'
if is_usual and ARGV[10] == 'waiters' and ARGV[11] == '0' and redis.call('EXISTS', KEYS[6]) == 0 then
`;var ca=`

local function free(lock, value)
local holder = redis.call('MGET', lock)[1]
if holder and string.find(holder, value .. '|', 1, true) == 1 then
redis.call('DEL', lock)
redis.call('HDEL', KEYS[1], 'held:' .. lock)
local heard = redis.pcall('PUBLISH', lock, value)
return type(heard) == 'number' and heard or 0
end
end`;var zh=`local heard = read_open_record() and free(KEYS[3], ARGV[9])
if heard then
return ARGV[12] .. ' released 1' .. (heard > 0 and ' subscribers=' .. heard or '')
end
end

`;var Ur=`





`;var Kr=`



`;var Qr=`
local function channel_of(lock, queue, is_plain)
return is_plain and queue or lock
end`;var $r=`
local function is_gathering(waiter)
return string.sub(waiter, 1, 1) == '*'
end

local function is_permit(waiter)
return string.sub(waiter, 1, 1) == '+'
end


local function inbox_of(lock, queue, waiter, is_plain)
return (is_permit(waiter) and queue or channel_of(lock, queue, is_plain)) .. ':to:' .. waiter
end`;var jr=`


local function tell(publish, channel, message)
local count = redis.pcall(publish, channel, message)
count = type(count) == 'number' and count or 0
if publish == 'SPUBLISH' and (redis.pcall('PUBSUB', 'NUMSUB', channel)[2] or 0) > 0 then
count = count + redis.call('PUBLISH', channel, message)
end
return count
end`;var da=`

local STALE_MS = 3000
local RESERVED_MS = 1000
local MAX_SKIPPED = 128


local function subscribers(publish, one, other)
local plain = redis.pcall('PUBSUB', 'NUMSUB', one, other)
local sharded = publish == 'SPUBLISH' and redis.pcall('PUBSUB', 'SHARDNUMSUB', one, other) or {}
if plain[2] then
return plain[2] + (sharded[2] or 0), plain[4] + (sharded[4] or 0)
end
end



local function slot_of(lock, queue)
local at = 1
while at < #lock and string.byte(lock, at) == string.byte(queue, at) do
at = at + 1
end
return tonumber(string.match(lock, '^%d*', at)) or 0
end


local function reserve(lock, value)
redis.call('SET', lock, value .. '|0', 'PX', RESERVED_MS)
end



local function hand_over(lock, queue, last_token, how)
local publish, grant_to = how.publish, how.grant_to
local broadcast, passed = channel_of(lock, queue, how.is_plain), 0
for _ = 1, MAX_SKIPPED do
local entry = redis.call('ZRANGE', queue, passed, passed)[1]
if not entry then
return false
end
local waiter, ttl_ms, queued_ms, value = string.match(entry, '^(%S+) (%d+) (%d+) (%S+)$')
local slot = is_permit(waiter) and slot_of(lock, queue)
local inbox, waited_ms = inbox_of(lock, queue, waiter, how.is_plain), math.max(0, now_ms() - queued_ms)
local listeners, unqueued = subscribers(publish, inbox, broadcast)
local can_count, gathers = listeners ~= nil, is_gathering(waiter)


local is_turn_of_unqueued = can_count and unqueued > 0 and last_token % 2 == 1
if waited_ms >= STALE_MS or (listeners == 0 and not gathers) then

tell(publish, inbox, 'try')
redis.call('ZREM', queue, entry)
elseif gathers then
redis.call('ZREM', queue, entry)
reserve(lock, value)
return false
elseif slot and slot >= tonumber(string.match(waiter, '%d+')) then

passed = passed + 1
elseif is_turn_of_unqueued or not (can_count or slot) then
tell(publish, inbox, can_count and 'later' or 'try')
return false
else
local token = can_count and grant_to and grant_to(value, ttl_ms)
local grant = string.format('%s %s %.0f', value, token or '0', waited_ms)
redis.call('ZREM', queue, entry)

if tell(publish, inbox, slot and grant .. ' ' .. slot or token and grant or 'try') > 0 or can_count then
if not token then
reserve(lock, value)
end
return true
end
end
end
return false
end`;var Jh=`
local tagged, record = read_record(4)
local tombstone_ms, publish = tonumber(ARGV[6]), ARGV[7]


local MAX_HANDED_TTL_MS = 10000
local may_reclaim = not record.is_checked or record.until_ms
local is_open = record.has_joined and not may_reclaim


local may_grant = is_open and record.detection ~= 'record' and record.detection ~= 'doubt'


local function granter(lock, counter)
return function(value, ttl_ms)
if may_grant and tonumber(ttl_ms) <= MAX_HANDED_TTL_MS then
local token = counters.value(record, redis.call('MGET', counter)[1]) + 1
local shown = string.format('%.0f', token)
redis.call('SET', lock, value .. '|' .. shown, 'PX', ttl_ms)
backups.note(lock, backup_fields.format(now_ms() + ttl_ms, value .. '|' .. shown))
redis.call('SET', counter, shown, 'PX', record.idle_ms)
counters.raise_high(record, token)
return shown
end
end
end


local function leave(lock, value)
local now = now_ms()
redis.call('ZREMRANGEBYSCORE', lock, '-inf', now)
backups.note_reader(lock, value, 0, now)
if redis.call('ZREM', lock, value) == 0 then
return false
end
local first = redis.call('ZRANGE', lock, 0, 1)
return true, not first[1] or (first[1] == read_locks.WAITING_WRITER and not first[2])
end



local function wake_first_writer(lock, queue)
for _, entry in ipairs(redis.call('ZRANGE', queue, 0, MAX_SKIPPED - 1)) do
local waiter = string.match(entry, '^%S+')
if not is_gathering(waiter) then
tell(publish, inbox_of(lock, queue, waiter, record.is_plain), 'later')
return
end
end
end


local function server_state()
return not record.high and 'empty' or is_open and 'open' or 'paused'
end


local function describe_missing(missing)
local holder_token, counter = 0, 0
for _, i in ipairs(missing) do
local holder, last_token = unpack(redis.call('MGET', KEYS[i], KEYS[i + 1]))
holder_token = math.max(holder_token, tonumber(string.match(holder or '', '|(%d+)$')) or 0)
counter = math.max(counter, tonumber(last_token) or 0)
end
return string.format(' holder_token=%.0f counter=%.0f server=%s', holder_token, counter, server_state())
end

local function release(first, last, value, audience, forced_ms)
local count, heard, missing = 0, 0, {}
local notifies, is_forced = audience ~= 'nobody', forced_ms > 0
for i = first, last, 4 do
local lock, counter, tombstone, queue = KEYS[i], KEYS[i + 1], KEYS[i + 2], KEYS[i + 3]
local holder, is_shared, broken = read_locks.read(lock, record.is_plain)
if broken then
return broken
end
local keep_ms = is_forced and math.max(forced_ms, redis.call('PTTL', lock) + 1) or 0
local how, was_held, is_free = { publish = publish, is_plain = record.is_plain }, nil, nil
if not is_shared then
local token = token_of(holder, value)
local was_reserved = token == 0
was_held = token and redis.call('DEL', lock)
if was_held then
backups.note(lock, false)
end

how.grant_to = not was_reserved and granter(lock, counter)
is_free = token and not (notifies and hand_over(lock, queue, token, how))
if was_reserved and not notifies then
wake_first_writer(lock, queue)
end
else
was_held, is_free = leave(lock, value)
if is_free then
backups.note(lock, false)
end

if is_free and not may_reclaim then
redis.call('DEL', counter)

is_free = not (notifies and hand_over(lock, queue, 0, how))
end
end
if was_held then
count = count + 1
elseif audience == 'waiters' and not is_forced then
missing[#missing + 1] = i
end

if (not was_held and audience ~= 'sweep') or (was_held and may_reclaim) then
keep_ms = math.max(keep_ms, tombstone_ms)
end
if keep_ms > 0 and keep_ms > redis.call('PTTL', tombstone) then
redis.call('SET', tombstone, '', 'PX', keep_ms)
end
if is_free and notifies then
heard = heard + tell(publish, channel_of(lock, queue, record.is_plain), value)
end
end
return 'released ' .. count .. (heard > 0 and ' subscribers=' .. heard or '') .. (missing[1] and describe_missing(missing) or '')
end

backups.restore(record)
local answers, key = {}, 3
for arg = 8, #ARGV, 4 do
local count, value, audience, forced_ms = unpack(ARGV, arg, arg + 3)
local last = key + 4 * count - 1
answers[#answers + 1] = release(key, last, value, audience, tonumber(forced_ms))
key = last + 1
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var Zh=[Xh,ei,l,ca,zh,ee,v,S,E,l,M,l,l,D,Q,l,te,ce,l,pe,l,$,l,b,b,ne,l,b,re,l,l,l,de,le,w,l,l,w,oe,l,ue,me,we,l,Ur,l,Kr,Qr,$r,l,jr,da,Jh].join(`
`);function Rn(n){return x(n)&&/\bTRYAGAIN\b|redirections.{0,200}\b(ASK|MOVED)\b/.test(n.message)}function la(n){return x(n)&&/\bREADONLY\b|WAITAOF cannot be used with replica/.test(n.message)}function ey(n){return/time(d )?out/i.test(n.constructor.name+n.message)}function ty(n){return x(n)&&/CROSSSLOT|(same|several|different) (hash )?slots?/i.test(n.message)}function zn({message:n}){let[e=""]=/\bNOPERM\b.*/.exec(n)??[],[,t=""]=/ to access (.*)/.exec(e)??[];return/\bWRONGTYPE\b/.test(n)||/\bkeys?\b/.test(t)}function Dl({code:n,message:e}){return n==="ECONNRESET"||n==="EPIPE"||e==="Socket closed unexpectedly"}function ny({message:n}){return/\bUNSUPPORTED:? locks\b/.test(n)}var Yr=`


local function holds(lock, value, is_plain)
local holder, is_shared, broken = read_locks.read(lock, is_plain)
if not is_shared then
return holder == value or token_of(holder, value) ~= nil, broken
end
return (tonumber(redis.call('ZSCORE', lock, value)) or 0) > now_ms()
end`;var Xr=`


local function lengthen(lock, value, ttl_ms, is_reader)
local ends_ms = is_reader and now_ms() + ttl_ms
if ends_ms and ends_ms > (tonumber(redis.call('ZSCORE', lock, value)) or 0) then
redis.call('ZADD', lock, string.format('%.0f', ends_ms), value)
end
local left_ms = redis.call('PTTL', lock)
if left_ms < tonumber(ttl_ms) then
redis.call('PEXPIRE', lock, ttl_ms)
end
return math.max(left_ms, tonumber(ttl_ms))
end`;var ry=`
local tagged, is_plain = read_head()
local value, ttl_ms, is_release, own = ARGV[3], ARGV[4], ARGV[5] == 'release', {}
for i = 2, #KEYS do
local is_held, broken = holds(KEYS[i], value, is_plain)
if broken then
return tagged(broken)
end
own[#own + 1] = is_held and KEYS[i] or nil
end
if not is_release and #own < #KEYS - 1 then
return tagged('lost')
end
for _, lock in ipairs(own) do
if not is_release then
lengthen(lock, value, ttl_ms, read_locks.exists(lock, is_plain))
elseif read_locks.exists(lock, is_plain) then
redis.call('ZREM', lock, value)
else
redis.call('DEL', lock)
end
end
return tagged(is_release and 'released ' .. #own or 'extended')
`;var oy=[v,v,S,E,l,l,M,l,pe,l,$,Yr,l,l,Xr,ry].join(`
`);var sy=`













`;var iy=`
local tagged, record = read_record(4)
local grace = record.until_ms and string.format(' until_ms=%.0f', record.until_ms) or ''
local now = now_ms()
local grace_left_ms = record.until_ms and record.until_ms - now or 0




local function rival(key, token, is_reader)
local holder, last_token, is_released, confirmed_token = unpack(redis.call('MGET', unpack(KEYS, key, key + 3)))
local stored = holder and tonumber(string.match(holder, '|(%d+)$')) or 0
local is_foreign = holder and not string.find(holder, '|%d+$')
local counter, confirmed = tonumber(last_token) or 0, tonumber(confirmed_token) or 0
if is_released or is_foreign or (confirmed > token and (not is_reader or stored == confirmed)) then
return 'lost'
elseif stored >= token or (counter > token and not is_reader) then
return 'contested'
end
end


local function confirm(key, value, ttl_ms, token, is_reader, is_missing)
local lock, counter, confirmed = KEYS[key], KEYS[key + 1], KEYS[key + 3]
if not is_reader and is_missing then
redis.call('SET', lock, value .. '|' .. token, 'PX', ttl_ms)
elseif not is_reader then
redis.call('SET', lock, value .. '|' .. token, 'KEEPTTL')
elseif redis.call('TYPE', lock).ok == 'string' then
redis.call('DEL', lock)
end
local last_token, confirmed_token = unpack(redis.call('MGET', counter, confirmed))
if tonumber(token) > (tonumber(last_token) or 0) then
redis.call('SET', counter, token, 'PX', record.idle_ms)
end


if not tonumber(last_token) and record.floor > 0 and record.high > record.floor then
record.floor = record.high
redis.call('HSET', KEYS[1], 'floor', string.format('%.0f', record.floor))
end
if grace_left_ms > 0 and tonumber(token) >= (tonumber(confirmed_token) or 0) then
redis.call('SET', confirmed, token, 'PX', string.format('%.0f', grace_left_ms))
end
counters.raise_high(record, tonumber(token))
end

local function extend(first, last, value, ttl_ms, token, mode, action, insists_on)
local is_reader, is_missing, is_contested = mode == 'shared', {}, false
for i = first, last, 4 do
local is_held, broken = holds(KEYS[i], value, record.is_plain)
if broken then
return broken
end
is_missing[i] = not is_held or nil
end

if not record.is_checked and (next(is_missing) or action == 'assert' or record.is_missing) then
return 'unchecked'
end
for i in pairs(is_missing) do
local doubt = not record.until_ms and 'lost' or rival(i, tonumber(token), is_reader)
if doubt == 'lost' or (doubt and grace_left_ms <= 0) then
return 'lost' .. grace
end
is_contested = is_contested or doubt
end
if is_contested and tonumber(insists_on) ~= record.until_ms then
local why = record.is_in_doubt and 'reconnected' or redis.call('HGET', KEYS[1], 'why') or 'unknown'
return 'contested' .. grace .. ' why=' .. why
end
for i = first, last, 4 do
if record.until_ms then
confirm(i, value, ttl_ms, token, is_reader, is_missing[i])
end
local left_ms = (record.until_ms or action == 'extend') and lengthen(KEYS[i], value, ttl_ms, is_reader)

if is_reader then
backups.note_reader(KEYS[i], value, tonumber(redis.call('ZSCORE', KEYS[i], value)), now)
elseif record.until_ms then
backups.note(KEYS[i], backups.lasting(KEYS[i], now + left_ms, value .. '|' .. token))
elseif left_ms or not backups.has(KEYS[i], value) then
backups.refresh(KEYS[i], now)
end
end
return 'extended' .. grace
end

backups.restore(record)
local answers, key = {}, 3
for arg = 6, #ARGV, 7 do
local count, value, ttl_ms, token, mode, action, insists_on = unpack(ARGV, arg, arg + 6)
local last = key + 4 * count - 1
local answer = extend(key, last, value, ttl_ms, token, mode, action, insists_on)
if answer == 'unchecked' then
save_record(record)
return tagged(answer)
end
answers[#answers + 1] = answer
key = last + 1
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var ay=[sy,ee,v,S,E,l,M,l,l,D,Q,l,te,ce,l,b,b,ne,l,b,re,l,l,l,de,le,w,l,l,w,oe,l,ue,me,we,l,l,l,pe,l,$,Yr,l,l,Xr,iy].join(`
`);var os={name:"extend",source:ay,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone","confirmed"],args:["count","value","ttl_ms","token","mode","action","insists_on"]};function cy(n,{ttlMs:e,token:t,action:r,insistsOn:o="no"}){let{resources:s,value:i,mode:a="exclusive"}=n,c={count:s.length,value:i,ttl_ms:e,token:t,mode:a,action:r,insists_on:o},d=P(os.keys,s,i);return{script:os,keys:d,args:T(os.args,c),parse:zr}}function zr(n){let[e]=n;if(!(e!=="extended"&&e!=="lost"&&e!=="contested"))return{kind:e,graceEnd:W(n,"until_ms"),why:W(n,"why")}}var dy=`
local tagged = read_head()
local value, amount, action = ARGV[3], ARGV[4], ARGV[5]
local key_prefix, now = string.sub(KEYS[1], 1, #KEYS[1] - #ARGV[6]), now_ms()


local function change(ends_ms)
return action ~= 'release' and ends_ms > now and math.max(ends_ms, now + amount) or 0
end


local function touch(lock)
local field = 'held:' .. lock
local ends_ms, content, is_listed = backup_fields.parse(redis.call('HGET', KEYS[1], field) or '0 ')
if ends_ms <= now or not (token_of(content, value) or not content and reader_lists.update(lock, value, now, change) > 0) then
return false
elseif action ~= 'release' then
backup_fields.write({ field, backup_fields.format(change(ends_ms), content, is_listed) })
elseif content then
backup_fields.delete({ field })
end
return true
end

local has_all = true
for i = 7, #ARGV do
has_all = touch(key_prefix .. ARGV[i]) and has_all
end
return tagged(action == 'release' and 'released ' .. amount or (has_all or action ~= 'extend') and 'extended' or 'lost')
`;var ly=[v,v,S,E,l,M,l,pe,l,ne,l,b,re,dy].join(`
`);var ua={name:"touch-backup",source:ly,head:"head",waitsForDisk:!0,isUnbatched:!0,keys:[],args:["value","amount","action","record"]};function ss({resources:n,value:e},{action:t,amount:r},o){let s=P(["lock"],n),i=o.restartRecordKeyFor(s[0]),a=[...T(ua.args,{value:e,amount:r,action:t,record:i}),...s];return{script:ua,firstKey:i,keys:[],args:a}}var is={name:"touch",source:oy,head:"head",ignoresRecord:!0,waitsForDisk:!0,isUnbatched:!0,keys:["lock"],args:["value","ttl_ms","action"]};function vn(n,e){return{...uy(n,e,"extend"),parse:zr,claim:n,ttlMs:e,isAcquisition:!1}}function ma(n){return{...uy(n,0,"release"),parse:ct}}function uy({resources:n,value:e},t,r){let o=T(is.args,{value:e,ttl_ms:t,action:r});return{script:is,keys:P(is.keys,n),args:o}}function my(n){return{...ma(n),fallback:(e,t)=>e.kind==="released"?{...ss(n,{action:"release",amount:e.count},t),parse:ct}:void 0}}function fy(n,e){return{...vn(n,e),fallback:(t,r)=>t.kind==="extended"?{...ss(n,{action:"extend-if-any",amount:e},r),parse:zr}:void 0}}var as={name:"release",source:Zh,head:"record",callArgs:["tombstone_ms","publish"],keys:["lock","counter","tombstone","queue"],args:["count","value","audience","forced_ms"]};function Y(n,e,t,r=0){let{resources:o,value:s}=n;return{script:as,keys:P(as.keys,o,s),args:T(as.args,{count:o.length,value:s,audience:e,forced_ms:r}),parse:ct,cachedUnbatchedCall:void 0,retryForMs:t,fallback:i=>t>0?Vl(i,n):void 0}}function Vl(n,e){return n.kind==="down"&&Rn(n.cause)?my(e):void 0}var fa=`









`;var py=`
local tagged = read_head()
local wants_details, own_prefix = ARGV[3] == 'details', ARGV[4]


if not wants_details and redis.call('EXISTS', unpack(KEYS, 2)) == 0 then
return tagged('permits' .. string.rep(' 0', #KEYS - 1))
end

local words = { 'permits' }
for i, holder in ipairs(redis.call('MGET', unpack(KEYS, 2))) do
local word = holder and '-1' or '0'
if holder and wants_details then
local left_ms, is_own = redis.call('PTTL', KEYS[i + 1]), string.find(holder, own_prefix, 1, true) == 1

word = left_ms == 0 and 1 or left_ms
word = is_own and word .. '=' .. string.match(holder, '^[^@|]*') or word
end
words[i + 1] = word
end
return tagged(table.concat(words, ' '))
`;var hy=[fa,v,S,E,py].join(`
`);var cs={name:"scan",source:hy,head:"head",isUnbatched:!0,keys:["lock"],args:["detail","own_prefix"]},LE={kind:"free"};function ds(n,e){let t=e===void 0?"brief":"details";return{script:cs,keys:P(cs.keys,n),args:T(cs.args,{detail:t,own_prefix:e??""}),parse:([r,...o])=>r==="permits"?{kind:r,permits:o.map(PE)}:void 0}}function PE(n){if(n==="0")return LE;let[e,t]=n.split("=");return{kind:"taken",remainingMs:e==="-1"?void 0:Number(e),ownName:t}}async function Jr(n,e,t={}){let[r]=await Lo(n.context,Wl(n,e,t));if(r===void 0)return;let{label:o,token:s,remainingMs:i,readers:a}=r;return{label:o,token:s,remainingMs:i,readers:a}}async function yy(n,e,t){let r=await Jr(n,e,t);if(r!==void 0||t.slot!==void 0)return r;let o=await gy(n,e);return o[0]&&{...o[0],holders:o}}async function gy(n,e){let t=await IE(n.context,Wl(n,e,{}).resource);return(await Promise.all(t.map(o=>Jr(n,e,{slot:o})))).flatMap((o,s)=>o===void 0?[]:{...o,slot:t[s]})}async function IE(n,e){let{inspections:t,cancellations:r,settings:o}=n;await t.whenEntered(r.forSignal(void 0));try{r.throwIfClosed();let s=ds(Rm(o.prefix,e,cn)),i=await dn(n,{resource:e,action:"inspect",request:s,select:({permits:a})=>a});return[...new Array(cn).keys()].filter(a=>i.some(c=>c[a]?.kind!=="free"))}finally{t.leave()}}async function Hl(n,e,t){let{context:r}=n,o=F("token",t.token,0,Om),s=Wl(n,e,t),i=(await Lo(r,s)).filter(c=>c.token===o);if(i.length===0&&t.slot===void 0)return NE(n,e,o);if(i.some(({readers:c})=>c>0))throw new RangeError(`${e} is held by readers, and forceRelease can't remove readers: wait for them to finish or expire`);let a=i.map(({remainingMs:c,value:d})=>{n.findHeld(d)?.markLost();let u=Math.ceil(Math.min(c,Re))+r.restartPolicy.graceMs;return dn(r,{resource:e,action:"release",request:Y({resources:[s],value:d},"waiters",0,u),select:m=>Yt(m)})});return(await Promise.all(a)).flat().includes(1)}async function NE(n,e,t){let r=(await gy(n,e)).filter(o=>o.token===t).map(({slot:o})=>o);if(r.length>1)throw new RangeError(`the permits ${r.join(", ")} of ${e} have the token ${t}: pass the slot that inspect() reports`);return r[0]!==void 0&&Hl(n,e,{token:t,slot:r[0]})}function Wl({context:n},e,{slot:t}){n.cancellations.throwIfClosed();let[r=""]=Tr(e),{prefix:o}=n.settings;return t===void 0?fe(o,r):Ht(o,r,F("slot",t,0,cn-1))}function pa(n){let{held:e}=n;e.state!=="transferred"&&(n.isNested||e.doubt!==void 0?n:e).ensureValid()}function ha(n){return n.state==="held"&&n.trustedMs<1}function ya(n,e,t){if(e?.wasHeld===!1)return n.takeover??(t?n.lossRecord?.loss:void 0)}var Bl=new Oe,ga=class{#e=new Set;#t=new Map;request(e,t){let r=Bl.enclosing();this.#n(e,r)||this.#t.set(e,{enclosing:r,wake:t})}isTaken(e){return this.#e.has(e)}leave(e){if(this.#t.delete(e),!!this.#e.delete(e))for(let[t,{enclosing:r,wake:o}]of this.#t)this.#n(t,r)&&this.#t.delete(t)&&o()}wakeAll(){for(let{wake:e}of this.#t.values())e()}#n(e,t){for(let r of this.#e)if(!t.includes(r)&&qE(r,e))return!1;return this.#e.add(e),!0}};function qE(n,e){return!(n.isShared&&e.isShared)&&n.resources.some(t=>e.resources.includes(t))}function ky(n,e){let{held:t}=n,{world:r}=t.context.settings;return new Promise((o,s)=>{let i,a=!1,c=()=>{a=!0,s(t.lossRecord?.loss)},d=t.upkeep.ensureNotifier().addListener(()=>{t.state!=="transferred"&&(i=r.setTimer(c,Bd,{keepsAlive:!0}))}),u=()=>{d(),i?.cancel()},m=p=>{try{pa(n),o(p)}catch(h){s(h)}u()},f=p=>{a&&t.lossRecord!==void 0?FE(t.lossRecord.loss,p):n.signal.aborted&&t.state!=="transferred"&&Gl(p,n.signal.reason),s(p),u()};e(n).then(m,f)})}function dt(n){return e=>{let{held:t,nestedTurn:r}=e;return r===void 0?Le.run(t,()=>n(e)):Le.run(t,()=>Bl.run(r,()=>n(e)))}}function FE(n,e){[...Vt(e)].includes(n)||(n.cause??=e)}function Gl(n,e){for(let t of Vt(n)){if(!x(t)||t===e)return;if(t.cause===void 0){Reflect.set(t,"cause",e);return}}}var by=`
local tagged, record = read_record(1)
if not record.is_checked then
return tagged('unchecked')
end



local function undo(key, sender_tombstone, value, ticket, tombstone_ms)
local lock, counter, tombstone = KEYS[key], KEYS[key + 1], KEYS[key + 2]
local holder, last_token, adopter = unpack(redis.call('MGET', lock, counter, sender_tombstone))
local token, left_ms = token_of(adopter, value), redis.call('PTTL', sender_tombstone)
local is_adopted = token_of(holder, value)
local is_unused = token and token == tonumber(last_token) and redis.call('EXISTS', lock) == 0
if token and left_ms > 0 and (is_adopted or is_unused) then
redis.call('SET', lock, ticket, 'PX', left_ms)
redis.call('DEL', sender_tombstone)
elseif is_adopted then
redis.call('DEL', lock)
end
backups.refresh(lock, now_ms())

if tonumber(tombstone_ms) > 0 then
redis.call('SET', tombstone, '', 'PX', tombstone_ms)
end
end

local function adopt(first, count, value, ttl_ms, sender, sender_token)
local last, ticket_ms = first + 3 * count - 1, {}
for i = 1, count do
local lock = KEYS[first + 3 * (i - 1)]

local holder, is_spent = unpack(redis.call('MGET', lock, KEYS[last + i]))
if token_of(holder, sender) and not is_spent then
ticket_ms[i] = math.max(1, redis.call('PTTL', lock))
elseif not token_of(holder, value) then
return 'lost'
end
end
local answer = grant(record, first, last, value, ttl_ms, sender_token + 1, sender)
local is_granted = tonumber(answer)
for i, ms in pairs(is_granted and ticket_ms or {}) do
redis.call('SET', KEYS[last + i], value .. '|' .. answer, 'PX', ms)
end
return answer
end

backups.restore(record)
local answers, key = {}, 3
for arg = 6, #ARGV, 7 do
local count, value, ttl_ms, sender, sender_token, tombstone_ms, action = unpack(ARGV, arg, arg + 6)
if action == 'undo' then
for i = 0, count - 1 do
undo(key + 3 * i, KEYS[key + 3 * count + i], value, sender .. '|' .. sender_token, tombstone_ms)
end
answers[#answers + 1] = 'released 0'
else
answers[#answers + 1] = refusal(record) or adopt(key, tonumber(count), value, ttl_ms, sender, sender_token)
end
key = key + 4 * count
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var wy=[tn,ee,v,S,E,l,M,l,l,D,Q,l,te,ce,l,l,Ue,l,l,w,l,b,b,ne,l,b,re,l,l,l,de,le,w,l,l,w,oe,l,ue,me,we,l,kt,l,pe,l,$,rn,wr,by].join(`
`);var Zr={name:"adopt",source:wy,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone"],lastKeys:["sender_tombstone"],args:["count","value","ttl_ms","sender","sender_token","tombstone_ms","action"]};function Ry(n,e){return{...Sy(n,e,"adopt"),parse:Ze,claim:n,ttlMs:e.ttlMs,isAcquisition:!0}}function vy(n,e){return{...Sy(n,{...e,ttlMs:0},"undo"),parse:ct,retryForMs:e.ttlMs}}function Sy({resources:n,value:e},{ttlMs:t,tombstoneMs:r,sender:o},s){let i={count:n.length,value:e,ttl_ms:t,tombstone_ms:r,action:s};return{script:Zr,keys:[...P(Zr.keys,n,e),...P(Zr.lastKeys,n,o.value)],args:T(Zr.args,{...i,sender:o.value,sender_token:o.token})}}var _y=`
local tagged, is_plain = read_head()
local publish = ARGV[3]
local answers, key = {}, 2
for arg = 4, #ARGV, 4 do
local count, duration_ms, message, action = unpack(ARGV, arg, arg + 3)
local shared = 0
for i = key, key + count - 1 do
if read_locks.exists(KEYS[i], is_plain) then
shared = shared + 1
if action == 'mark' then
lengthen(KEYS[i], read_locks.WAITING_WRITER, duration_ms, true)
elseif redis.call('ZREM', KEYS[i], read_locks.WAITING_WRITER) == 1 then
tell(publish, KEYS[i], message)
end
end
end
answers[#answers + 1] = 'wanted ' .. shared
key = key + count
end
return tagged(table.concat(answers, '\\n'))
`;var Ey=[tn,v,S,E,l,jr,l,l,M,Xr,l,$,_y].join(`
`);var ls={name:"want",source:Ey,head:"head",callArgs:["publish"],keys:["lock"],args:["count","duration_ms","message","action"]};function Ty(n,e,t){let r=e>0?"mark":"unmark",o=T(ls.args,{count:n.length,duration_ms:e,message:t,action:r});return{script:ls,keys:P(ls.keys,n),args:o,parse:gt("wanted")}}function xy(n){return Object.fromEntries(Object.entries(n??{}).filter(([,e])=>e!==void 0))}var Ul=256,HE=2**48,WE=10,ka=class{#e;constructor(e){this.#e=HE+Ul*(Number.parseInt(e.slice(0,WE),16)||0)}next(){return this.#e+=Ul}};function Kl(n,e){if(typeof n=="number")return n>=e&&n<e+Ul?n-e:void 0;let t=Yn(n)??"",r=t.indexOf(" ");return r<0?Kl(jn(n),e):Number(t.slice(0,r))===e?t.slice(r+1):void 0}function us(n,{script:e,keys:t,args:r,tag:o,signal:s,onDiskWithinMs:i},a){let c=u=>{let m=Kl(u,o);m!==void 0&&(n.hasRunScript=!0),a(m??BE(n,u))},d;try{d=i===void 0?n.evaluate(e,t,r,s):n.evaluateOnDisk?.(e,t,r,{timeoutMs:i,signal:s})}catch(u){return a(ke(u)),!1}return typeof d=="object"&&d!==null&&"then"in d&&typeof d.then=="function"?(d.then(c,u=>a(ke(u))),!0):(c(d),!1)}function BE(n,e){if(x(e))return e;if(e===void 0)return Wn(e);let t=new ae;if(n.hasRunScript===!0)return t;let r=typeof e=="number"?e:"\u2026";return new Error(`${Wn(r).message}. Otherwise, ${t.message}`)}function Jn({mode:n}){return n==="disk"||n==="nothing"}function My({mode:n,graceMs:e,quarantinesNewServers:t,isOnlyInstance:r}){return n==="nothing"?"0":[e,n==="disk"&&"disk",t&&"new",!r&&"quorum"].filter(s=>s!==!1).join(":")}var GE={none:{keys:[],args:[]},head:{keys:["record"],args:["database","naming"]},record:{keys:["record","witness"],args:["database","naming","detection","policy","idle_ms"]}};function Ql(n,e){let{restartPolicy:t,layout:r}=n,o=t.mode==="record"||t.mode==="run-id",s={none:()=>[],head:c=>[c],record:c=>[c,Zs(c,Jn(t))]},i=({head:c,callArgs:d=[],waitsForDisk:u},m)=>{let f={database:String(r.database??""),naming:r.naming,detection:m,policy:My(t),idle_ms:String(n.counterIdleMs),tombstone_ms:String(n.tombstoneMs),publish:e,flags:[o&&"run-id",!t.isOnlyInstance&&"quorum"].filter(Boolean).join(" ")},p=[...GE[c].args,...d].map(h=>f[h]);return{keysFor:s[c],args:p,onDiskWithinMs:u?n.diskTimeoutMs:void 0}},a={};return(c,d)=>{let u=a[d]??=new WeakMap,m=u.get(c);if(m!==void 0)return m;let f=i(c,d);return u.set(c,f),f}}function ms(n,e,t,r){let o=Cy(e.args,n.args,1);return o[o.length-1]=Js(r),{head:e,tag:r,keys:Cy(e.keysFor(t),n.keys,0),args:o}}function Cy(n,e,t){let r=new Array(n.length+e.length+t);for(let o=0;o<n.length;o++)r[o]=n[o];for(let o=0;o<e.length;o++)r[n.length+o]=e[o];return r}var Ay=`






















`;var Oy=`

local function read_client()
local given = {}
for i = 3, #ARGV do
local name, value = string.match(ARGV[i], '^([%w_]+)=(.*)')
given[name] = value
end
local client = {
grace_ms = tonumber(given.grace_ms),

overlap_ms = tonumber(given.overlap_ms),


last_id = given.last_id,
last_since_ms = tonumber(given.last_since),

last_term = given.last_term,

info = given.info,

synced_id = given.synced_id,



nodes = ' ' .. given.nodes,

age_ms = tonumber(given.age_ms),

disconnected_ms = tonumber(given.disconnected_ms),

setup = given.setup,

evictions = given.evictions,
}
















for flag in string.gmatch(given.flags, '%S+') do
client[flag] = true
end

client.policy_field = 'checked:' .. given.grace_ms .. (client.trusts_disk and ':disk' or '')
.. (client.distrusts_new and ':new' or '') .. (client.is_alone and '' or ':quorum')
return client
end`;var Ly=`

local MAX_START_MS = 900000


local function fact(server, section, name)
return info_field(server.own_id and info(section) or server.client_info, name)
end



local function has_replicated(server)
return (tonumber(fact(server, 'stats', 'total_net_repl_input_bytes')) or 0) > 0
and not (server.second_offset == '-1' and fact(server, 'commandstats', 'cmdstat_cluster|syncslots'))
end



local function was_promoted(server)
local offset = server.second_offset
return has_replicated(server)
or not offset
or (offset ~= '-1' and offset ~= fact(server, 'replication', 'repl_backlog_first_byte_offset'))
end



local function may_have_resynced(server)
return fact(server, 'stats', 'total_net_repl_input_bytes') ~= '0' or fact(server, 'replication', 'repl_backlog_active') ~= '0'
end

local function read_server(client)
local server = { now = now_ms(), own_id = server_id(), client_info = client.info }
server.id = server.own_id or fact(server, 'server', 'run_id') or ''
server.is_synced = client.synced_id == server.own_id


local uptime_s = server.own_id and tonumber(fact(server, 'server', 'uptime_in_seconds')) or 0
server.started_ms = server.now - 1000 * math.max(0, uptime_s - 1)



server.second_id = string.match(fact(server, 'replication', 'master_replid2') or '', '^0*(.*)')
server.second_offset = fact(server, 'replication', 'second_repl_offset')
server.term = server.id .. '/' .. server.second_id
server.was_promoted = was_promoted(server)

local encoding = redis.pcall('OBJECT', 'ENCODING', KEYS[2])
server.has_witness = encoding == 'raw'
server.has_stale_witness = type(encoding) == 'string' and not server.has_witness
server.needs_witness = type(encoding) ~= 'table' and not server.has_witness
return server
end


local function read_cluster(server)
local node = redis.pcall('CLUSTER', 'MYID')
server.node = type(node) == 'string' and node or ''
server.node_term = server.node .. ':' .. server.term
local cluster = server.node ~= '' and redis.pcall('CLUSTER', 'INFO')
server.cluster = type(cluster) == 'string' and cluster or ''
end


local function load_ms_of(server)
local keys = tonumber(fact(server, 'persistence', 'rdb_last_load_keys_loaded'))
local bytes = (tonumber(fact(server, 'memory', 'used_memory')) or 0)
+ (tonumber(fact(server, 'persistence', 'aof_current_size')) or 0)
return keys and math.min(1000 * keys + math.floor(bytes / 1000), MAX_START_MS) or MAX_START_MS
end


local function signs_of(server)
return server.has_witness and (server.own_id and 'both' or 'witness') or server.own_id and 'id' or 'none'
end`;var Py=`

local function is_forbidden(reply)
local message = type(reply) == 'table' and reply.err or ''
return string.find(message, 'NOPERM') or string.find(message, 'no permissions') or string.find(message, "can't run this")
end


local function is_info_forbidden(server)
return not server.own_id and server.client_info == '' and is_forbidden(redis.pcall('INFO', 'server'))
end


local function traits_of(server)
local traits = {}
local function note(name, applies)
if applies then
table.insert(traits, name)
end
end

local function field(section, name)
return info_field(info(section), name) or info_field(server.client_info, name)
end
local replicas = tonumber(field('replication', 'connected_slaves')) or 0
note('no-info', is_info_forbidden(server))

note('no-min-replicas', replicas >= 2 and not field('replication', 'min_slaves_good_slaves'))
note('engine', field('server', 'redis_build_id') == 'tidelock')
return traits[1] and table.concat(traits, ',')
end`;var Iy=`




































local function read_record(client)
local fields = {
'high', 'floor', 'since', 'created', 'until', 'why', 'grace', client.policy_field, 'begun', 'mark',
'id', 'term', 'node', 'token-id', 'token-term', 'run', 'synced', 'unevicted', 'doubt', 'replaces', 'setup', 'ended',
}
local record = { changes = {} }
for i, value in ipairs(redis.call('HMGET', KEYS[1], unpack(fields))) do
record[fields[i]] = value or ''
end
record.high_token = tonumber(record.high)
record.since_ms = tonumber(record.since)
record.until_ms = tonumber(record['until']) or 0
record.doubt_ms = tonumber(record.doubt) or 0
record.grace_ms = math.max(client.grace_ms, tonumber(record.grace) or 0)

record.checked_ms = tonumber(string.match(record[client.policy_field], '^%S*'))
record.previous_id = record.id ~= '' and record.id or record.run
record.is_missing = not record.high_token and not record.since_ms

record.is_unused = not record.since_ms and record.run == '' and record.begun == ''
return record
end

local function whole(number)
return string.format('%.0f', number)
end


local function set(record, field, value)
value = type(value) == 'number' and whole(value) or value
if value ~= record[field] then
table.insert(record.changes, field)
table.insert(record.changes, value)
end
end

local function save(record)
if record.changes[1] then
redis.call('HSET', KEYS[1], unpack(record.changes))
end
end

local function mark_as_outside(record)
set(record, 'mark', record.mark == '' and '-' or record.mark)
end


local function since_noticed(server, record, client, ago_ms)
return record.since_ms or server.now - (ago_ms or 0) + (server.was_promoted and client.overlap_ms or 0)
end


local function date_new_record(server, record, client)
if record.is_unused then
set(record, 'since', since_noticed(server, record, client))
mark_as_outside(record)
end
end



local function forget_unproven_date(server, record, client)
local has_any_witness = server.has_witness or server.has_stale_witness
local was_never_checked = record.term == '' and not has_any_witness and record.why == ''
if record.since_ms == 0 or (was_never_checked and not client.trusts_disk) then
record.since_ms = nil
end
end


local function is_outside(record, client)
return not client.is_alone and record.begun == '' and record.until_ms == 0
end


local function is_unproven(record, client)
return is_outside(record, client) and record.high_token and not record.is_unused and record.mark == ''
end`;var Ny=`

local function eviction_policy(server)
return fact(server, 'memory', 'maxmemory_policy') or ''
end

local function stamp_of(server)
return eviction_stamp(server.id, function(section, name)
return fact(server, section, name)
end)
end



local function last_eviction_ms(server, client)
local has_evicted = string.find(eviction_policy(server), '^allkeys')
and (fact(server, 'stats', 'evicted_keys') ~= '0' or may_have_reset_stats())
local stamp, seen_ms = string.match(client.evictions, '^(%S+)@(%d+)$')
return has_evicted and (stamp and stamp == stamp_of(server) and tonumber(seen_ms) or server.now)
end



local function note_unevicted(server, record, client)
local stamp = not client.is_sweep and server.own_id and eviction_policy(server) == 'noeviction' and stamp_of(server)
local high = record.high_token or record.is_missing and 0
if stamp and high and stamp ~= string.match(record.unevicted, '^%S*') then
set(record, 'unevicted', stamp .. ' ' .. whole(high))
end
end`;var qy=`

`;var Fy=`

local function find_missing_clock()
local time = redis.pcall('TIME')
if time.err and not is_forbidden(time) then
return 'UNSUPPORTED locks need the command TIME in scripts, which this server refuses'
end
end

local function find_missing_permission(server, client)
local takes_locks = client.setup ~= '' and not client.is_sweep
local detects_restarts = not client.trusts_disk and not client.skips_grace
local can_witness = server.has_witness or server.needs_witness
if takes_locks and detects_restarts and not can_witness and is_info_forbidden(server) then
return 'UNSUPPORTED locks need the permission +info, to notice that this server has restarted'
elseif takes_locks and redis.pcall('HSCAN', KEYS[1], 0, 'COUNT', 1).err then
return 'UNSUPPORTED locks need the permission +hscan, to remove the backups of expired locks'
end
end`;var Dy=`

local function needs_facts(server, record, client)
if client.has_facts then
return server.own_id and client.synced_id ~= '' and not server.is_synced
end
local may_be_synced = record.synced ~= ''
or (server.needs_witness and fact(server, 'persistence', 'aof_enabled') == '1')
return not server.own_id or (may_be_synced and not client.trusts_disk)
end


local function has_seen_other(server, record, client)
return client.last_id ~= '' and client.last_id ~= server.id and client.last_since_ms ~= record.since_ms
end



local function has_seen_earlier_term(server, record, client)
local is_new_term = server.second_id ~= '' and client.last_term ~= '' and client.last_term ~= server.node_term
return is_new_term and client.last_since_ms ~= record.since_ms and may_have_resynced(server)
end



local function was_loaded(server, record, client)
if server.has_stale_witness then
return true
elseif server.id == '' then
return not server.has_witness and client.last_id == '?' and not client.is_blind
end
local has_other_id = record.previous_id ~= '' and server.id ~= record.previous_id and server.id ~= record.run
return has_other_id and (server.own_id ~= nil or not server.has_witness)
end



local function has_intact_aof(server, record)
return server.is_synced and not server.was_promoted and record.until_ms == 0
and redis.pcall('GET', KEYS[2]) == record.previous_id
end



local function has_failed_back(server, record, client)
local is_same_process = string.sub(record.term, 1, #server.id + 1) == server.id .. '/'
local knows_later_record = (record.since_ms or 0) > 0 and (client.last_since_ms or 0) > record.since_ms
return (is_same_process and server.second_id ~= '' and server.term ~= record.term)
or (has_seen_other(server, record, client) and knows_later_record)
end



local function change_of(server, record, client)
if record.is_missing or client.trusts_disk then
return nil
elseif was_loaded(server, record, client) then
return has_intact_aof(server, record) and 'intact' or 'loaded'
end
return has_failed_back(server, record, client) and 'failback' or nil
end`;var Vy=`


`;var Hy=`

local function since_ready(server, record, client, delay_ms)
local ready_ms = client.has_reconnected and server.now or math.min(server.now, server.started_ms + delay_ms)
return math.max(server.started_ms, ready_ms - math.floor(record.grace_ms / 2))
end

local function failover(server, _, client)
if server.change == 'loaded' and server.was_promoted then
return server.now + client.overlap_ms, 'promoted'
end
end

local function failback(server, _, client)
if server.change == 'failback' then
return server.now + client.overlap_ms, 'failback'
end
end

local function restart(server, record, client)
if server.change ~= 'loaded' then
return nil
end
local since_ms = since_ready(server, record, client, load_ms_of(server))
if server.node == '' or server.node == record.node then
return since_ms, 'restarted'
end


return math.max(since_ms, math.min((record.since_ms or 0) + 1, server.now)), 'moved'
end

local function data_loss(server, record, client)
if has_seen_other(server, record, client) or has_seen_earlier_term(server, record, client) then
return since_noticed(server, record, client), 'emptied'
end
end


local function find_node(client, prefix)
return select(2, string.find(client.nodes, ' ' .. prefix, 1, true))
end


local function is_new_node(server, client)
local known_epoch = tonumber(string.match(client.nodes, ' %*=(%S+)'))
if server.id == '' or not known_epoch then
return false
end
local epoch = tonumber(info_field(server.cluster, 'cluster_my_epoch')) or (client.has_lost_a_node and math.huge or 0)
local has_restarted = server.node ~= '' and find_node(client, server.node .. ':')
and not find_node(client, server.node .. ':' .. server.id .. '/')
local is_young = client.has_lost_a_node and server.now - server.started_ms < client.age_ms
return has_restarted or is_young or (server.was_promoted and epoch > known_epoch)
end


local function lost_slots(server, record, client)
local known = find_node(client, server.node_term .. '=')
local grace_seen_ms = known and tonumber(string.match(client.nodes, '^%S+', known + 1))
if known and grace_seen_ms >= 0 then
return since_noticed(server, record, client, grace_seen_ms), server.was_promoted and 'promoted' or 'emptied'
elseif not known and is_new_node(server, client) then
return since_noticed(server, record, client), server.was_promoted and 'promoted' or 'unsure'
end
end



local function follows_predecessor(server, client)
return client.is_local or server.node ~= '' or (server.id ~= '' and client.last_id == server.id)
or (client.has_shortcuts and string.find(info('commandstats'), '\\ncmdstat_flush%a+:calls=[1-9]'))
end


local function since_empty(server, record, client)
local created_ms = record.since_ms or server.now
if not client.distrusts_new or client.is_test or client.is_engine then
return nil
elseif follows_predecessor(server, client) then
return server.now < server.started_ms + record.grace_ms and (record.since_ms or server.started_ms)
elseif created_ms < server.started_ms + math.max(MAX_START_MS, record.grace_ms) then

return server.second_offset and since_noticed(server, record, client) or created_ms
end
end



local function new_server(server, record, client)
if record.why ~= '' or (record.checked_ms and record.created ~= record.since .. ' ' .. server.id) then
return nil
end
local evicted_ms = math.min(last_eviction_ms(server, client) or 0, record.since_ms or server.now)
local since_ms = math.max(evicted_ms, since_empty(server, record, client) or 0)
if since_ms + record.grace_ms > server.now then
return since_ms, since_ms == evicted_ms and 'evicted' or 'emptied'
end
end



local function found_by_other(_, record, client)
local is_excused = record.checked_ms and client.trusts_disk and record.why ~= 'replaced'
if not record.since_ms or record.checked_ms == record.since_ms or is_excused then
return nil
elseif record.checked_ms or record.why ~= '' then
return record.since_ms, record.why ~= '' and record.why or 'restarted'
end
end

local function not_admitted(server, record, client)

local is_latecomer = not client.is_alone and (record.begun == 'later' or (record.begun == '' and record.until_ms > 0))
if is_unproven(record, client) or (is_latecomer and not record.checked_ms and record.why == '') then
return since_noticed(server, record, client), 'emptied'
end
end



local function predecessor_of(server, record, client)
local name = client.last_id == '?' and whole(client.last_since_ms or 0) or string.sub(client.last_id, 1, 12)
local is_listed = string.find(' ' .. record.replaces .. ' ', ' ' .. name .. ' ', 1, true)
if name == '' or client.last_id == server.id or is_listed or not client.disconnected_ms then
return nil
end
local restart_ms, loss_ms = restart(server, record, client), data_loss(server, record, client)
return (restart_ms or loss_ms) and math.max(restart_ms or 0, loss_ms or 0), name
end




local function takeover(server, record, client)
local ended_ms = predecessor_of(server, record, client)
if ended_ms and server.now - client.disconnected_ms > ended_ms then
return server.now + (server.was_promoted and client.overlap_ms or 0), 'replaced'
end
end

local REASONS = {
{ 'failover', failover },
{ 'failback', failback },
{ 'restart', restart },
{ 'data_loss', data_loss },
{ 'lost_slots', lost_slots },
{ 'new_server', new_server },
{ 'found_by_other', found_by_other },
{ 'not_admitted', not_admitted },
{ 'takeover', takeover },
}


local function latest_reason(server, record, client)
local latest = {}
for _, reason in ipairs(REASONS) do
local since_ms, why = reason[2](server, record, client)
if since_ms and (not latest.since_ms or since_ms > latest.since_ms) then
latest = { reason = reason[1], since_ms = since_ms, why = why }
end
end
return latest
end`;var Wy=`


local function token_at(ms)
return ms + 99 * math.max(0, ms - 1700000000000)
end`;var By=`







local function write_witness(witness, synced_id)
if not pcall(redis.set_repl, redis.REPL_ALL) then
return false
end
redis.call('SET', witness, 1)
if synced_id then
redis.set_repl(redis.REPL_AOF)
redis.call('SET', witness, synced_id)
end
redis.set_repl(redis.REPL_NONE)
redis.call('SET', witness, 1)
local is_compact = redis.call('OBJECT', 'ENCODING', witness) ~= 'raw'
redis.pcall('SETRANGE', witness, 0, 1)
redis.set_repl(redis.REPL_ALL)
if is_compact and redis.call('OBJECT', 'ENCODING', witness) == 'raw' then
return true
end
redis.call('DEL', witness)
return false
end`;var Gy=`



local function ensure_new_date(server, record, client, grace)
if server.id == '' and server.change and grace.since_ms == record.since_ms and grace.reason ~= 'failback' then
local seen_ms = math.min(client.last_since_ms or 0, grace.since_ms + record.grace_ms)
grace.since_ms = math.max(grace.since_ms, seen_ms) + 1
end
end



local function plan_grace(server, record, client)
local grace = latest_reason(server, record, client)
grace.since_ms = grace.since_ms or since_noticed(server, record, client)
ensure_new_date(server, record, client, grace)
local ends_ms = grace.since_ms + record.grace_ms
local is_ended = grace.since_ms == tonumber(record.ended) and not server.change
grace.is_lengthened = not is_ended and (grace.why or record.until_ms > server.now)
and ends_ms > math.max(server.now, record.until_ms)

grace.is_written = grace.is_lengthened or is_unproven(record, client)
grace.until_ms = grace.is_written and ends_ms or record.until_ms
return grace
end



local function needs_slots(server, client, grace)
local is_guess = grace.reason == 'lost_slots' and not server.change and not find_node(client, server.node_term .. '=')
return client.can_check_slots and grace.is_lengthened and is_guess
end

local function advance_tokens(server, record)
local token = math.max(record.high_token or 0, token_at(server.now))
set(record, 'high', token)
set(record, 'floor', token)
end



local function protect_tokens(server, record, client)
local is_same_data = not server.has_stale_witness and server.id ~= '' and server.term == record['token-term']

local lacks_counter = client.skips_grace and (not record.high_token or record.floor == '')
if (record.high_token and not is_same_data) or lacks_counter then
advance_tokens(server, record)
end
set(record, 'token-id', server.id)
set(record, 'token-term', server.term)

set(record, 'id', record.previous_id == '' and server.id or record.id)
end



local function note_predecessor(server, record, client)
local ended_ms, name = predecessor_of(server, record, client)
if ended_ms then
set(record, 'replaces', record.replaces == '' and name or name .. ' ' .. string.match(record.replaces, '^%S+ ?%S* ?%S*'))
end
if server.change == 'loaded' then
set(record, 'former', record.previous_id ~= '' and string.sub(record.previous_id, 1, 12) or whole(record.since_ms or 0))
end
end



local function compare_setups(server, record, client)
local written_ms, policy_field, setup = string.match(record.setup, '^(%d+) (%S+) (%S+)$')
if setup == client.setup or client.setup == '' or client.is_sweep then
return nil
end
set(record, 'setup', whole(server.now) .. ' ' .. client.policy_field .. ' ' .. client.setup)
if not setup or not client.is_first then
return setup and tonumber(written_ms) >= server.now - client.age_ms and setup
elseif policy_field ~= client.policy_field then
set(record, policy_field, string.match(redis.call('HGET', KEYS[1], policy_field) or '', '^%S*') .. ' 0')
end
end

local function write_grace(server, record, client, grace)
if grace.is_written then
set(record, 'until', grace.until_ms)
elseif is_outside(record, client) then
mark_as_outside(record)
end

if grace.why and (grace.is_lengthened or server.change or record.why == '') then
local is_known = server.second_offset or grace.why == 'emptied' or grace.why == 'evicted' or grace.why == 'replaced'
set(record, 'why', is_known and grace.why or 'unsure')
end

if (grace.why and (grace.is_lengthened or server.change)) or (not record.high_token and client.is_alone) then
advance_tokens(server, record)
end
if server.change then
set(record, 'created', '')
set(record, 'ended', '')
elseif not record.since_ms and not grace.why then
set(record, 'created', whole(grace.since_ms) .. ' ' .. server.id)
end


local kept_grace_ms = server.change and client.grace_ms or record.grace_ms
set(record, 'grace', kept_grace_ms)
set(record, 'since', grace.since_ms)
set(record, client.policy_field, whole(grace.since_ms) .. ' ' .. whole(kept_grace_ms))
end



local function write_doubt(server, record, client)
if client.is_blind and not client.trusts_disk and (client.has_reconnected or client.last_id == '?') then
set(record, 'doubt', server.now + client.grace_ms)
advance_tokens(server, record)
end
end


local function write_process(server, record, client)
set(record, 'node', server.node)
if client.trusts_disk then
protect_tokens(server, record, client)
elseif server.id ~= '' or server.change then
set(record, 'id', server.id)
set(record, 'term', server.term)
set(record, 'run', server.own_id and fact(server, 'server', 'run_id') or record.run)
elseif record.term == '' then
set(record, 'term', server.term)
end
local knows_syncing = client.has_facts and server.own_id and not client.trusts_disk
local renews_witness = server.needs_witness or (server.has_witness and knows_syncing)
local synced_id = server.is_synced and not client.trusts_disk and server.own_id
if renews_witness and not client.trusts_disk then
set(record, 'synced', synced_id or '')
end
save(record)
if renews_witness then
server.has_witness = write_witness(KEYS[2], synced_id)
end
end



local function set_expiry(server, record, client, grace)
local new_until_ms = client.distrusts_new and server.started_ms + MAX_START_MS or 0
local needed_ms = math.max(server.now, grace.until_ms, new_until_ms) - server.now + record.grace_ms
for _, key in ipairs({ KEYS[1], KEYS[2] }) do
if not client.is_sweep or (client.distrusts_new and not server.own_id) then
redis.call('PERSIST', key)
elseif record.is_missing or redis.call('PTTL', key) > 0 then
redis.call('PEXPIRE', key, whole(needed_ms))
end
end
end`;var Uy=`
local tagged = read_head()


local function reply(keyword, fields)
for _, field in ipairs(fields) do
keyword = field[2] and field[2] ~= '' and keyword .. ' ' .. field[1] .. '=' .. field[2] or keyword
end
return tagged(keyword)
end


if KEYS[3] and redis.pcall('MOVE', KEYS[3], 0) ~= 0 then
return tagged('needs-database')
end

local missing_clock = find_missing_clock()
if missing_clock then
return redis.error_reply(missing_clock)
end

local client = read_client()
local server = read_server(client)
refuse_replica(fact(server, 'replication', 'role'))
local record = read_record(client)

if not client.skips_grace and needs_facts(server, record, client) then
return reply('needs-facts', { { 'id', server.own_id }, { 'since', record.since_ms and record.since } })
end

local missing_permission = find_missing_permission(server, client)
if missing_permission then
return redis.error_reply(missing_permission)
elseif client.skips_grace then
protect_tokens(server, record, client)
note_unevicted(server, record, client)
date_new_record(server, record, client)
save(record)
server.has_witness = server.needs_witness and write_witness(KEYS[2]) or server.has_witness
return reply('checked', { { 'signs', signs_of(server) } })
end

forget_unproven_date(server, record, client)
read_cluster(server)
server.change = change_of(server, record, client)
local grace = plan_grace(server, record, client)
if client.is_sweep and not grace.is_lengthened and not server.change then
return tagged('checked')
elseif needs_slots(server, client, grace) then
return tagged('needs-slots')
elseif client.can_date_evictions and grace.is_lengthened and grace.reason == 'new_server' and grace.why == 'evicted' and stamp_of(server) then
return reply('needs-evictions', { { 'evictions', stamp_of(server) .. '@' .. whole(server.now) }, { 'node_term', server.node_term } })
end

write_grace(server, record, client, grace)
note_predecessor(server, record, client)
write_doubt(server, record, client)
note_unevicted(server, record, client)
local other_setup = compare_setups(server, record, client)
write_process(server, record, client)
set_expiry(server, record, client, grace)



local is_eviction = (grace.why or record.why) == 'evicted' and not server.change
local concerns_one_slot = is_eviction or (grace.reason == 'new_server' and server.own_id and server.node ~= '')

local has_begun = grace.until_ms > server.now and (server.change or record.until_ms <= server.now) and not concerns_one_slot
return reply('checked', {
{ 'signs', signs_of(server) },
{ 'id', server.id },
{ 'since', whole(grace.since_ms) },
{ 'grace_left_ms', grace.until_ms > server.now and whole(grace.until_ms - server.now) },
{ 'grace', has_begun and 'begun' or is_eviction and grace.until_ms > server.now and 'evicted' },
{ 'reason', grace.reason },
{ 'node_term', server.node_term },
{ 'epoch', info_field(server.cluster, 'cluster_current_epoch') },
{ 'other_setup', other_setup },
{ 'doubt_left_ms', client.is_first and record.doubt_ms > server.now and whole(record.doubt_ms - server.now) },
{ 'traits', client.is_first and traits_of(server) },
})
`;var Ky=[Ay,v,S,E,l,te,l,Oy,l,w,M,l,l,D,Q,Ly,l,w,Py,l,Iy,l,w,w,oe,l,l,Ny,l,qy,Fy,l,w,Dy,l,Vy,l,Hy,l,w,Wy,l,By,l,Gy,Uy].join(`
`);var ba={name:"check",source:Ky,head:"head",keys:["witness"],lastKeys:["absent"],args:["grace_ms","overlap_ms","flags","last_id","info","synced_id","last_since","nodes","age_ms","disconnected_ms","setup","last_term","evictions"]},sT=["checked","needs-facts","needs-slots","needs-database","needs-evictions"];function Qy({witness:n,absent:e},t){let r=ba.args.map(o=>`${o}=${t[o]}`);return{script:ba,keys:e===void 0?[n]:[n,e],args:r,parse:iT}}function iT(n){let e=sT.find(r=>r===n[0]);if(e===void 0)return;let t=r=>W(n,r)??"";return{kind:e,availableDetections:t("signs"),id:t("id"),since:t("since"),hasStartedGrace:t("grace")==="begun",isEviction:t("grace")==="evicted",graceLeftMs:Number(t("grace_left_ms")),hasSeenOtherData:t("reason")==="data_loss",nodeTerm:t("node_term"),clusterEpoch:Number(t("epoch")),evictionSighting:t("evictions"),doubtLeftMs:Number(t("doubt_left_ms")),otherSetup:t("other_setup"),traits:W(n,"traits")?.split(",")??[]}}var wa=`






`;var $y=`
local tagged = read_head()
local node, sighting = ARGV[3], ARGV[4]
local stored = redis.call('HGET', KEYS[1], node) or ''
if string.match(stored, '^.*@') ~= string.match(sighting, '^.*@') then
stored = sighting
redis.call('HSET', KEYS[1], node, stored)
end
return tagged('dated evictions=' .. stored)
`;var jy=[wa,v,S,E,$y].join(`
`);var Ra={name:"evictions",source:jy,head:"head",isUnbatched:!0,keys:[],args:["node","sighting"]};function Yy(n,e){return{script:Ra,keys:[],args:T(Ra.args,{node:n,sighting:e}),parse:t=>t[0]==="dated"?{kind:"dated",firstSighting:W(t,"evictions")??""}:void 0}}var Xy=`
local tagged = read_head()
local pause_ms, new_master_since = tonumber(ARGV[3]), ARGV[4]
local high, since, stored_until, why = unpack(redis.call('HMGET', KEYS[1], 'high', 'since', 'until', 'why'))
local until_ms = now_ms() + pause_ms
if pause_ms == 0 or not high or since == new_master_since or (tonumber(stored_until) or 0) >= until_ms then
return tagged('unchanged')
end
redis.call('HSET', KEYS[1], 'until', string.format('%.0f', until_ms))

if why == 'emptied' or why == 'evicted' then
redis.call('HSET', KEYS[1], 'why', 'unsure')
end
return tagged('retired')
`;var zy=[wa,v,S,E,l,M,Xy].join(`
`);var va={name:"retire",source:zy,head:"head",keys:[],args:["pause_ms","new_master_since"]};function Jy(n,e){let t=T(va.args,{pause_ms:n,new_master_since:e});return{script:va,keys:[],args:t,parse:gt("retired","unchanged")}}var Sa=class{hasLostANode=!1;suspicionCount=0;#e;#t=new Map;#n=0;#r=0;constructor(e){this.#e=e}get knowsNodes(){return this.#t.size>0}onReconnect(){this.#n++,this.hasLostANode||=this.knowsNodes}recordCheck(e){let{nodeTerm:t,graceLeftMs:r,clusterEpoch:o}=e;this.hasLostANode||(this.#r=Math.max(this.#r,o));let s=this.#o(e)?this.#s(r):this.#t.get(t);this.#t.delete(t),this.#t.set(t,s);let[i=""]=this.#t.keys();this.#t.size>256&&this.#t.delete(i)}latestSuspicionOf(e){return this.#t.get(e)?.number??0}toScriptArgument(e){let t=[...this.#t.keys()].map(r=>`${r}=${this.#i(r)}`);return e!==void 0&&t.unshift(`${e.split(":")[0]}:/=${this.#i(e)}`),t.length===0?"":`${t.join(" ")} *=${this.#r}`}#o({nodeTerm:e,graceLeftMs:t,hasStartedGrace:r}){if(t<=0)return!1;let o=this.#t.get(e);if(o===void 0)return!0;if(!e.endsWith(":/"))return!1;let s=r&&this.#e.monotonicMs()>o.endsAtMs;return o.reconnectCount<this.#n||s}#s(e){let t=this.#e.monotonicMs(),r=t+e;return{number:++this.suspicionCount,seenAtMs:t,endsAtMs:r,reconnectCount:this.#n}}#i(e){let t=this.#t.get(e),r=this.#e.monotonicMs();return t!==void 0&&r<=t.endsAtMs?Math.floor(r-t.seenAtMs):-1}};var eg=15e3;function tg(n,{protectedTtlMs:e,overlapMs:t,isAlone:r}){let{restart:o,quarantineNewServers:s,clockRateBound:i}=n,a=s??o!=="nothing",c=u=>Math.ceil(u+Sr(u,i));return{mode:o==="nothing"&&a?"disk":o,graceMs:c(e),overlapMs:c(t),isOnlyInstance:r,quarantinesNewServers:a,hasShortcuts:a&&s===void 0}}var _a=["",""],Zy=3,lT=500,uT=4096,mT=1e3,fT=64,pT=3e4,Ea=class{hasInfo=!1;#e;#t=!1;#n=Number.NEGATIVE_INFINITY;#r;#o;#s=new Map;#i=new Map;#a=new Set;#c;#d=!1;#l=0;#u="none";#p;#m=0;#h=Number.NEGATIVE_INFINITY;#f=!1;#g=Number.NEGATIVE_INFINITY;#y=new Set;#k;constructor(e,t){this.#r=e,this.#o=t,this.#c=new Sa(t.world),this.#e=t.restartPolicy.mode==="run-id"?"id":"witness"}get detection(){return this.#t?this.#o.world.monotonicMs()<this.#n||this.#M()?"doubt":this.#e:this.#e}get reconnectCount(){return this.#m}get isUsed(){return this.#p!==void 0}beforeCall(e,t){this.#u!=="locks"&&(this.#u=t?"queries-only":"locks"),this.#d&&++this.#l%uT===0&&this.check(e,!0),!this.#a.has(e)&&(this.#a.add(e),this.#p??=this.#o.world.monotonicMs(),this.check(e))}hasChecked(e){let t=this.#s.get(e);return t?.isComplete===!0&&t.reconnectCount===this.#m}onReconnect(e=[...this.#a].slice(-this.#o.maxProbedRecords)){this.#m++,this.#c.onReconnect(),this.#h=this.#o.world.monotonicMs();for(let t of e)this.check(t)}check(e,t=!1){let r=this.#o.world.monotonicMs(),o=this.#i.get(e);if(o?.reconnectCount===this.#m&&r-o.startedAtMs<lT)return o.done;let s=this.#c.knowsNodes&&this.#s.get(e)?.isComplete!==!0,i=this.#b(e,{rereads:t,canCheckSlots:s}).catch(ke).finally(()=>{this.#i.get(e)?.done===i&&this.#i.delete(e)});return this.#i.set(e,{done:i,startedAtMs:r,reconnectCount:this.#m}),i}async noticeLosses(e){let t=await this.#T();for(let r of e){let o=await this.#S(r,t,{});if(x(o))throw o}}async#b(e,{rereads:t=!1,...r}={}){let o={reconnectCount:this.#m,suspicionCount:this.#c.suspicionCount},s=u=>this.#x(e,u,o),i=this.#r.info!==void 0||this.#r.syncedRun!==void 0,a=t?await this.#T():i?void 0:_a,c=this.#o.layout.database===void 0&&this.#r.hasLeftDatabase0?.()===!0,d=await this.#S(e,a,{onResult:s,...r,checksDatabase:c});!x(d)&&d.kind==="needs-database"&&(await this.#r.restoreDatabase?.(),d=await this.#S(e,a,{onResult:s,...r}));for(let u=1;!x(d)&&d.kind==="needs-facts"&&u<=Zy;u++)d=await this.#S(e,u<Zy?await this.#T():_a,{onResult:s,...r});return x(d)?d:d.kind==="needs-slots"?(this.#s.get(e)?.isComplete!==!0&&await this.#R(),this.#b(e)):d.kind==="needs-evictions"?this.#b(e,{...r,evictions:await this.#_(d)}):this.#O(d,o)?this.#b(e):(this.#f=!0,this.#w(d),d.hasStartedGrace&&this.#P(d.nodeTerm),this.#L(e,d),this.#o.onChecked(e,d),this.#C(d.availableDetections))}#w({availableDetections:e,id:t,doubtLeftMs:r}){let{restartPolicy:o,world:s}=this.#o;r>0&&(this.#n=s.monotonicMs()+r),this.#t=e==="none"&&t===""&&!Jn(o)}#R(){let e=new Map;for(let[t,{nodeTerm:r,isComplete:o}]of this.#s)o&&e.set(r,t);return this.#v(Promise.all([...e.values()].map(t=>this.check(t))))}async#_({nodeTerm:e,evictionSighting:t}){let{scripts:r,evictionsKey:o,signal:s}=this.#o,i=Yy(e.split(":")[0],t),a={...this.#E(i,o?.()??""),script:r.evictions,signal:s},c=await this.#v(new Promise(u=>us(this.#r,a,u))),d=c===void 0?void 0:nn([{request:i}],c)[0];return d?.kind==="dated"?d.firstSighting:t}#v(e){return new Promise(t=>{let r=this.#o.world.setTimer(()=>t(void 0),mT);e.then(o=>{r.cancel(),t(o)})})}#x(e,t,r){let{kind:o,id:s,since:i,nodeTerm:a}=t;if(o!=="checked"&&(o!=="needs-facts"||this.#s.has(e)))return;let c={id:s,since:i,nodeTerm:a},d=o==="checked"&&!this.#O(t,r);this.#s.set(e,{...c,reconnectCount:r.reconnectCount,isComplete:d}),o==="checked"&&s!==""&&this.#r.lastSeenRestartRecords?.set(e,c),a!==""&&this.#o.allRecordKeys()!==void 0&&this.#c.recordCheck(t.isEviction?{...t,graceLeftMs:0}:t)}#O({nodeTerm:e,graceLeftMs:t,isEviction:r},o){return(t===0||r)&&this.#c.latestSuspicionOf(e)>o.suspicionCount}#L(e,{since:t,graceLeftMs:r}){let{scripts:o,layout:s,restartPolicy:i,world:a,signal:c}=this.#o;if(this.#r.evaluateOnFormerMaster===void 0||c.aborted||Jn(i))return;let d=Math.max(0,Math.min(i.overlapMs,r-i.graceMs)),{keys:u,args:m}=this.#E(Jy(d,t),e),f=[e,s.database,s.naming].join(" ");this.#r.evaluateOnFormerMaster(o.retire,u,m,{scope:f,world:a}).catch(()=>{})}#E(e,t){let{heads:r,tags:o}=this.#o;return ms(e,r(e.script,this.#e),t,o.next())}#M(){let{world:e,restartPolicy:t}=this.#o;return e.monotonicMs()-this.#h<t.graceMs}#C(e){let{restartPolicy:t}=this.#o;if(this.hasInfo=e==="both"||e==="id",t.mode==="run-id")return this.hasInfo?void 0:new Error("restart: 'run-id' needs INFO, but this user may not call INFO in scripts");let r=Jn(t)?"token-id":"id";this.#e=e==="none"?"record":e==="id"?r:"witness"}async#T(){let[e,t]=await Promise.all([this.#r.info?.().catch(r=>{if(r instanceof ae)throw r}),this.#r.syncedRun?.().catch(()=>{})]);return this.#d=t!==void 0,[e??"",t??""]}#S(e,t,{onResult:r,sweptTerm:o,canCheckSlots:s,checksDatabase:i,evictions:a}){let{scripts:c,restartPolicy:d,signal:u,world:m}=this.#o;if(u.aborted)return Promise.resolve(ke(u.reason));let f=this.#s.get(e),p=f?.isComplete===!0?f:this.#r.lastSeenRestartRecords?.get(e)??f,h=[d.isOnlyInstance&&"is_alone",d.mode==="nothing"&&"skips_grace",d.mode==="disk"&&"trusts_disk",d.quarantinesNewServers&&"distrusts_new",d.hasShortcuts&&this.#o.shortcuts(),this.#t&&"is_blind",!this.#f&&"is_first",r===void 0&&"is_sweep",this.#M()&&"has_reconnected",this.#c.hasLostANode&&"has_lost_a_node",s===!0&&"can_check_slots",r!==void 0&&a===void 0&&this.#o.evictionsKey?.()&&"can_date_evictions",t!==void 0&&"has_facts"],y=this.#r.lastDisconnectAtMs?.(m),[g,_]=t??_a,_e={witness:Zs(e,Jn(d)),absent:i?`${e}:none`:void 0},ft=Qy(_e,{grace_ms:d.graceMs,overlap_ms:d.overlapMs,flags:h.filter(Boolean).join(" "),last_id:p?.id||(f!==void 0&&f.reconnectCount<this.#m?"?":""),info:g,synced_id:_,last_since:p?.since??"",nodes:this.#c.toScriptArgument(o),age_ms:Math.ceil(m.monotonicMs()-(this.#p??m.monotonicMs())),disconnected_ms:y===void 0?"":Math.ceil(m.monotonicMs()-y),setup:this.#u==="queries-only"?"":this.#o.setup,last_term:p?.nodeTerm??"",evictions:a??""}),Be={...this.#E(ft,e),script:c.check,signal:u};return new Promise(Ce=>us(this.#r,Be,pt=>{let ht=nn([{request:ft}],pt)[0];ht.kind!=="down"&&r?.(ht),Ce(ht.kind==="down"?ht.cause:ht)}))}async#P(e){let t=this.#o.world.monotonicMs(),r=this.#o.allRecordKeys()?.[Symbol.iterator]();t-this.#g>=pT&&this.#y.clear();let o=this.#c.latestSuspicionOf(e);if(r===void 0||this.#y.has(o))return;this.#y.add(o),this.#g=t,this.#k=r;let s=async()=>{for(let i=!0;;i=!1){let a=r.next();if(a.done===!0||(i||await new Promise(u=>this.#o.world.defer(u)),this.#k!==r))return;let c=a.value,d=this.#s.has(c)?this.check(c):this.#S(c,_a,{sweptTerm:e});if(x(await d))return}};await Promise.all(Array.from({length:fT},s))}};var Ta=class{#e;#t;#n=0;#r=Number.NEGATIVE_INFINITY;#o=0;constructor(e,t){this.#e=e,this.#t=t?0:10}get highest(){return this.#n===0&&(this.#n=this.#e.nowMs()-864e5),this.#n}next(){let e=Math.max(this.highest,this.#r+this.#s),t=Math.min(Math.max(e,this.#o),e+256);return this.#o=t+1,t}recordToken(e){this.#r=Math.max(this.#r,e-1-this.#s),e>this.#n&&(this.#n=e),e+1>=this.#o&&(this.#o=0)}get#s(){return this.#t===0?0:Math.floor(this.#t*this.#e.monotonicMs())}};var xa=class{bytes=0;#e;#t;#n=0;#r=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=3072*e.length;for(let o=0;o<e.length;o++)t+=128*(e[o]?.request.keys.length??0);let r=this.bytes>33554432&&this.#t.isStalled;if(r){let o=this.#e.monotonicMs();if(o-this.#r<5e3)return;this.#r=o}return this.bytes+=t,{bytes:t,resetCount:this.#n,isProbe:r}}remove({bytes:e,resetCount:t,isProbe:r},o){t===this.#n&&(r&&o?this.reset():this.bytes-=e)}reset(){this.#n++,this.bytes=0}};function ng(n,e,t){let r=(o,s,i)=>{let[{name:a},c]=[n,n.host?.()];if(!t.seemsProduction(c,e.includes("engine")))return;let d=c===void 0||a.includes(c)?a:`${a} (${c})`;ge(o,`Redis at ${d} ${s}. To fix this, ${i}. To accept the risk, add --disable-warning=${o} to NODE_OPTIONS.`)};e.includes("no-info")&&r("TIDELOCK_NO_INFO","doesn't let your user call INFO, so locks cost more and pause for longer, and tidelock can miss a failback after which two processes hold the same lock","run ACL SETUSER <your user> +info"),n.hasSentinels===!0&&e.includes("no-min-replicas")&&r("TIDELOCK_MIN_REPLICAS","has several replicas but no min-replicas-to-write, so in a network partition the old and the new master can grant the same lock",`set min-replicas-to-write 1 on the master and its replicas, keep min-replicas-max-lag at 10 or less, and set ${t.api==="command"?"--max-ttl":"maxTtlMs"} to your longest TTL if that is above 10 seconds`)}function fs(n){let{name:e,isCluster:t,weakness:r,lastSeenRestartRecords:o,evaluateOnDisk:s,info:i,syncedRun:a,subscribe:c}=n;return{name:e,isCluster:t===!0,showsResends:()=>H(()=>n.showsResends?.())===!0,...n.isEngine&&{isEngine:!0},...n.hasNoClient&&{hasNoClient:!0},...r&&{weakness:r},...n.remedies&&{remedies:n.remedies},...n.hasSentinels&&{hasSentinels:!0},...o&&{lastSeenRestartRecords:o},evaluate:(d,u,m,f)=>n.evaluate(d,u,m,f),...s&&{evaluateOnDisk:s.bind(n)},...i&&{info:async()=>i.call(n)},...a&&{syncedRun:async()=>a.call(n)},...n.evaluateOnFormerMaster&&{evaluateOnFormerMaster:async(...d)=>n.evaluateOnFormerMaster?.(...d)},...c&&{subscribe:async(...d)=>{let u=await c.apply(n,d);return()=>H(u)}},connectionError:()=>{try{return n.connectionError?.()}catch(d){return ke(d)}},isClosed:()=>H(()=>n.isClosed?.())===!0,isReconnecting:()=>H(()=>n.isReconnecting?.())===!0,host:()=>H(()=>n.host?.()),locate:()=>H(()=>n.locate?.()),maxQueueMs:()=>H(()=>n.maxQueueMs?.()),lastFailedProbeAtMs:()=>H(()=>n.lastFailedProbeAtMs?.())??Number.POSITIVE_INFINITY,probeServer:(d,u)=>H(()=>n.probeServer?.(d,u)),leaveReplica:d=>H(()=>n.leaveReplica?.(d)),watchSilence:d=>n.watchSilence?.(d),dropSubscriptions:()=>H(()=>n.dropSubscriptions?.()),hasLeftDatabase0:()=>n.hasLeftDatabase0?.()===!0,restoreDatabase:async()=>n.restoreDatabase?.(),lastDisconnectAtMs:d=>n.lastDisconnectAtMs?.(d),onReconnect:d=>n.onReconnect?.(d),onClosed:d=>n.onClosed?.(d),close:async()=>n.close?.(),withdrawRequests:async(d,u)=>n.withdrawRequests?.(d,u)}}var hT=3,Ma=class{#e;#t;#n;#r;#o;#s=!1;#i=0;#a=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}onRequest(){this.#e.isReconnecting?.()!==!0||this.#a||(this.#s=!0,this.#r===void 0&&this.#c())}onWait(){this.#r===void 0&&this.onRequest()}close(){this.#a=!0,this.#r?.cancel(),this.#o?.abort()}#c(){if(this.#r=void 0,this.#e.isReconnecting?.()!==!0){this.#n.onReachable?.();return}!this.#s&&!this.#n.isInUse?.()||((this.#s||++this.#i>=hT)&&(this.#s=!1,this.#i=0,this.#o??=new AbortController,this.#e.probeServer?.(this.#t,this.#o.signal)),this.#r=this.#t.setTimer(()=>this.#c(),gl))}};var Ca=class{single;bySlot;#e;constructor(e,t){this.single=wd(e),this.#e=()=>new br(e,t)}get isSharded(){return this.bySlot!==void 0}useSlots(){this.bySlot??=this.#e()}recordFor(e){return this.bySlot?.recordKeyInSlotOf(e)??this.single}firstKeyOf({script:e,firstKey:t,keys:r}){let o=r[0]??"";return this.isSharded&&e.ignoresRecord===!0?o:t??this.recordFor(o)}};var Aa=class{#e;#t;#n=new WeakMap;#r=new Set;#o;#s=!1;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=this.#e.monotonicMs(),r=this.#n.get(e)??t;if(this.#s||this.#r.size>=1024||t-r>=(e.retryForMs??0))return;this.#n.set(e,r),this.#r.add(e);let o=Math.min(50+(t-r)/2,1e3);this.#o??=this.#e.setTimer(()=>this.flush(),o)}flush(){this.#o?.cancel(),this.#o=void 0;let e=[...this.#r];this.#r.clear();for(let t of e)this.#t(t)}close(){this.#s=!0,this.#o?.cancel(),this.#r.clear()}};var yT=/can't run this command or subcommand.{0,100}?(\w{40}).{0,100}?user_script:(\d+)\.?\s*$/,gT=/access (one|at least one) of the keys/,$l=" (the Redis user needs";function rg(n,e,t){if(n.message.includes($l))return;let[,r,o]=yT.exec(n.message)??[],i=[...(e.find(a=>a.sha1===r)?.source.split(`
`)[Number(o)-1]??"").matchAll(/redis\.call\('(\w+)'/g)].map(([,a=""])=>`+${a.toLowerCase()}`);i.length>0?n.message+=`${$l} the permission ${i.join(" ")})`:gT.test(n.message)&&(n.message+=`${$l} access to the lock's key and to ~${t}*)`)}var kT=3,bT=1e3,Oa=class{repliesAsynchronously=!1;#e;#t=0;#n=Number.NEGATIVE_INFINITY;constructor(e){this.#e=e}send(e){let{instance:t,restartCheck:r,records:o,health:s,heads:i,merger:a,scripts:c,signal:d}=this.#e,{request:u}=e.batch[0],m=u.script,f=m.head==="record"&&this.#r(e),p=i(m,f?`master ${r.detection}`:r.detection);e.record=o.firstKeyOf(u),m.needsCheck===!0&&(r.beforeCall(e.record,m===Rr),o.isSharded&&s.onSlotCall(e.record));let h=e.batch.length===1?u:a.merge(e.batch),{keys:y,args:g,tag:_}=this.#o(h,p,e.record);this.#t=_;let z=c[m.name],{onDiskWithinMs:_e}=p,ft=Ce=>{f&&!x(Ce)&&(this.#n=e.requestedAtMs),e.isInsideSendCall?wt(()=>ft(Ce)):this.#s(e,Ce)},Be=us(t,{script:z,keys:y,args:g,tag:_,signal:d,onDiskWithinMs:_e},ft);_e===void 0&&(this.repliesAsynchronously=Be),e.isInsideSendCall=!1}#r({requestedAtMs:e}){let{instance:t,restartCheck:r}=this.#e;return e-this.#n>=bT&&r.hasInfo&&!t.isCluster}#o(e,t,r){let{tags:o,records:s}=this.#e;if(s.isSharded)return ms(e,t,r,o.next());let i=e.cachedUnbatchedCall;return i?.head===t&&i.tag>this.#t?i:e.cachedUnbatchedCall=ms(e,t,r,o.next())}#s(e,t){if(x(t)){this.#a(e,t);return}let{restartCheck:r,records:o,health:s,onReplies:i}=this.#e;o.isSharded&&s.onSlotReply(e.record),!(e.batch[0].request.script.needsCheck===!0)||t!=="unchecked"&&r.hasChecked(e.record)?i(e,nn(e.batch,t),void 0):e.discardedCount++<kT?this.#i(e):this.#a(e,new Error("the server's identity changes with every request"))}async#i(e){let t=await this.#e.restartCheck.check(e.record);t===void 0?this.send(e):this.#a(e,t)}#a(e,t){let{scripts:r,prefix:o,onReplies:s}=this.#e;la(t)&&(this.#n=Number.NEGATIVE_INFINITY),tm(t),rg(t,Object.values(r),o),s(e,nn(e.batch,t),t)}};var La={kind:"responsive"};function og(n,e){return n.kind==="silent"?n:{kind:"silent",sinceMs:ag(n,e),silentSinceMs:e}}function sg(n,e,t){return{kind:"failing",sinceMs:ag(n,t),failedAtMs:t,cause:e}}function ig(n,e){return e||n.kind==="responsive"?La:{kind:"recovering",sinceMs:n.sinceMs}}function ag(n,e){return n.kind==="responsive"?e:n.sinceMs}var Pa=class{lagMs=0;#e;#t=0;#n;#r;constructor(e){this.#e=e}isQueuedInBurst(e){return this.#n===void 0||e>this.#n?!1:this.#r===void 0||this.#r<=e}onCall({batch:e}){this.#t+=e.length,this.#t>=256&&(this.#n=this.#e.monotonicMs())}onReply({batch:e,requestedAtMs:t},r,o){this.#t=Math.max(0,this.#t-e.length),this.#r=t,this.lagMs=r?0:o-t}onReconnect(){this.#t=0,this.lagMs=0}};var cg=250,wT=1e3,jl=1e3,RT=3e4,Ia=class{dueAtMs=0;timerLink;#e;#t;#n;#r;#o;#s=La;#i;#a=!1;#c;#d=0;#l=new Map;constructor(e,t,r){this.#r=r,this.#e=e,this.#t=t,this.#n=new Pa(t.world)}get isResponsive(){return this.#s.kind==="responsive"&&!this.#p}get isReconnecting(){return this.#e.isReconnecting?.()===!0}wasUnresponsiveAt(e){let t=this.#s;return this.#p?!0:t.kind!=="responsive"&&t.sinceMs<=e&&!this.isBusyAheadOf(e)}get isPreferred(){return this.#i!==void 0||this.#a||!this.isResponsive?!1:this.#o===void 0||this.#m<this.#t.spareAfterMs}get isStalled(){return this.#p||this.#u>=jl||this.#n.lagMs>RT}get timedOutAtMs(){return this.#s.kind==="silent"?this.#t.world.monotonicMs():this.#c}describeFailure(e){let[t,{world:r,timeoutMs:o}]=[this.#s,this.#t],s=r.monotonicMs(),i=this.#e.connectionError?.();if(i!==void 0)return{kind:"down",cause:i};if(t.kind==="failing"&&s-t.failedAtMs<=e)return{kind:"down",cause:t.cause};if(t.kind==="silent"&&this.#u>=Math.min(this.#n.lagMs,jl))return{kind:"timed-out",afterMs:Math.round(o+this.#u)};if(this.#i===void 0)return;let[a,c]=[this.#i.vote,s-this.#i.atMs];return a.kind!=="quarantined"?c<=e?a:void 0:c<a.leftMs?{...a,leftMs:Math.ceil(a.leftMs-c)}:void 0}isBusyAheadOf(e){return this.#n.isQueuedInBurst(e)&&!this.isStalled}isStalledFor(e){let{world:t,timeoutMs:r}=this.#t,o=this.#l.get(e)??Number.POSITIVE_INFINITY;return this.isStalled||t.monotonicMs()-o>=r+jl}mayAnswer(e){let[t,{world:r,failsFast:o}]=[this.#e,this.#t];if(t.isClosed?.()===!0)return!1;if(!o||!this.#p)return!0;if(e===void 0||!this.isReconnecting||r.monotonicMs()-e>=wT)return!1;let s=t.lastFailedProbeAtMs?.();return s!==void 0&&s<e}takeRetry(){return this.#o!==void 0||this.#t.world.monotonicMs()<this.#d?!1:(this.#f(),!0)}onCall(e){let{world:t,sharedTimer:r,timeoutMs:o}=this.#t;this.#n.onCall(e),!(this.#o!==void 0||r.isClosing)&&(this.#o=e,this.dueAtMs=t.monotonicMs()+o,r.add(this))}onReply(e,t){let r=this.#t.world.monotonicMs(),o=e===this.#o,s=t!==void 0&&!zn(t);this.#n.onReply(e,s,r),this.#s.kind==="silent"&&(this.#c=r),this.#s=s?sg(this.#s,t,r):ig(this.#s,o),o&&this.#h()}onSlotCall(e){this.#l.has(e)||this.#l.set(e,this.#t.world.monotonicMs())}onSlotReply(e){this.#l.delete(e)}onVote(e){this.#a=e.kind==="down"&&zn(e.cause),this.#a||(this.#i=vr(e)?{vote:e,atMs:this.#t.world.monotonicMs()}:void 0),vr(e)&&this.#f()}onReconnect(){this.#h(),this.#s=La,this.#n.onReconnect()}onDue(){let e=this.#t.world.monotonicMs();this.#o!==void 0&&this.#r(this.#o),this.#o=void 0,this.#s=og(this.#s,e),this.#c=e,this.#d=e-this.#t.timeoutMs+cg}get#u(){return this.#s.kind==="silent"?this.#t.world.monotonicMs()-this.#s.silentSinceMs:0}get#p(){return this.#e.connectionError?.()!==void 0}get#m(){return this.#t.world.monotonicMs()-(this.dueAtMs-this.#t.timeoutMs)}#h(){this.#o=void 0,this.#t.sharedTimer.delete(this)}#f(){this.#d=this.#t.world.monotonicMs()+cg}};var dg=7500,vT="Connect it to the current master",ST="If your locked work doesn't use this Redis, the option failoverClient lets the locks move by themselves",Na=class{#e;#t;#n=!1;#r;constructor(e,t){this.#e=e,this.#t=t}describe(){let{name:e,remedies:t}=this.#e,r=t!==void 0&&this.#s()>=dg;if(!this.#n&&!r)return;let[o,s=vT]=this.#n?["it is connected to a replica",t?.replica]:["its connection is open, but gets no replies. If Redis itself is healthy, the connection is dead",t?.silence];return[...[`The client for ${e} seems to be on a former master: ${o}`,s],...t&&this.#t.suggestsFailoverClient?[ST]:[]].join(". ")}onLateReply(e){this.#o(e.record,e)}onReply(e,t,r){if(this.#r?.waiting===e&&(this.#r.waiting=void 0),t!==void 0&&ey(t)){this.#o(e.record,void 0);return}this.#r?.record===e.record&&(this.#r=void 0),t===void 0?this.#n&&=!r:la(t)&&(this.#n=!0,this.#i(),this.#e.leaveReplica?.(this.#t.world.monotonicMs()))}onReconnect(){this.#n=!1,this.#r=void 0}#o(e,t){let r=this.#t.world.monotonicMs();this.#r===void 0||this.#r.record!==e&&this.#r.waiting===void 0?this.#r={record:e,sinceMs:r,waiting:t,timedOutAtMs:r}:this.#r.record===e&&(this.#r.waiting??=t,this.#r.timedOutAtMs=r),this.#i(),this.#e.watchSilence?.(()=>this.#s())}#s(){let[e,t]=[this.#r,this.#e];if(e===void 0||t.isReconnecting?.()||t.isClosed?.()||t.connectionError?.())return 0;let r=this.#t.world.monotonicMs();return e.waiting!==void 0?r-e.sinceMs:r-e.timedOutAtMs<dg?e.timedOutAtMs-e.sinceMs:0}#i(){let e=this.#e.remedies&&this.describe();e!==void 0&&this.#t.host.warnOnce("TIDELOCK_FORMER_MASTER",`${e}.`)}};function lg({name:n,weakness:e},t){e==="several-databases"?ge("TIDELOCK_CLIENT",`The Redis client for ${n} is a version of node-redis that tidelock doesn't know. If it is a multi-database client (createMultiDbClient), processes that use different databases can hold the same lock. Give the locks a plain client for one server, or one for each of three servers. If yours is a plain client, update tidelock.`):e==="hidden-reconnects"&&t.mode==="record"&&!t.quarantinesNewServers&&ge("TIDELOCK_CLIENT",`tidelock can't see when the Redis client for ${n} reconnects, so after a restart without data, two clients may hold the same lock. Pass the client itself or a Proxy of it, or remove quarantineNewServers: false. If you do pass the client itself, update tidelock.`)}function ug(n,e,t){ge("TIDELOCK_OTHER_SETUP",`Another client with the prefix "${n}" is using a maxTtlMs of ${t} instead of ${e} (without the option, it counts as 10000). After a server loses data, two clients may hold the same lock. Give all of them the same maxTtlMs, or give each application its own prefix. If you are rolling this change out, the warning stops once all processes have it.`)}function mg(n,e){ge("TIDELOCK_OTHER_SETUP",`Another client with the prefix "${n}" ${e}. Both can hold the same lock at once. Give all processes the same servers, and add or remove only one per deployment. An Engine in each process is a different server. If the other client belongs to another application, give that its own prefix.`)}var _T=32,ET=3950,qa=class{graceSeenAtMs=Number.NEGATIVE_INFINITY;hasSeenDataLoss=!1;instance;health;stuckConnection;#e;#t=new AbortController;#n=this.#t.signal;#r;#o;#s;#i;#a;#c=()=>this.#f(!1);#d=[];#l=0;#u=!1;#p;#m;#h=()=>{this.#n.aborted||(this.#m.reset(),this.health.onReconnect(),this.stuckConnection.onReconnect(),this.#s.onReconnect(this.isSharded?void 0:[this.#r.single]),this.#i.flush(),this.#e.onReconnect?.(this.#e.instanceIndex))};constructor(e,t){let r=fs(e);this.instance=r,this.#e=t,this.#p=t.checklist;let{prefix:o,world:s,host:i,limits:a}=t;this.stuckConnection=new Na(r,t),this.health=new Ia(r,t,c=>this.stuckConnection.onLateReply(c)),this.#m=new xa(s,this.health),this.#r=new Ca(o,t.keyPrefix),this.#s=new Ea(r,{...t,signal:this.#n,maxProbedRecords:a.probedRecords,allRecordKeys:()=>this.#r.bySlot?.allRecordKeys(t.slots),evictionsKey:()=>this.isSharded?Sm(o):void 0,shortcuts:()=>["has_shortcuts",...r.isEngine?["is_engine"]:i.listNewServerFlags(r.host?.()??"")].join(" "),onChecked:(c,d)=>this.#g(c,d)}),this.#i=new Aa(s,c=>this.send(c,()=>{})),this.#a=new Ma(r,s,t),this.#o=new Oa({...t,instance:r,health:this.health,signal:this.#n,restartCheck:this.#s,records:this.#r,onReplies:(c,d,u)=>this.#b(c,d,u)}),r.isCluster===!0&&this.#r.useSlots(),r.onReconnect?.(this.#h)}send(e,t,r){let o=this.#m.bytes>0||this.#d.length>0||this.#u;if(this.#d.length===0&&(this.#l=this.#e.world.monotonicMs()),!o&&this.#o.repliesAsynchronously&&!this.isSharded){this.#k([{request:e,listener:t,owner:r}],!0);return}let{endOfTurn:s,endOfTick:i}=this.#e;this.#d.length===0&&(o&&this.#o.repliesAsynchronously?s:i).add(this.#c),this.#d.push({request:e,listener:t,owner:r})}flush(){this.#f(!0)}#f(e){let t=this.#d;t.length!==0&&(this.#d=[],this.#u=t.length>1,this.#u?this.#y(t,e):this.#k(t,e))}probeWhileReconnecting(){this.#a.onWait()}get isUsed(){return this.#s.isUsed}get reconnectCount(){return this.#s.reconnectCount}hasChecked(e){return this.#s.hasChecked(this.restartRecordKeyFor(e))}get isSharded(){return this.#r.isSharded}async subscribe(e,t,r){try{return this.instance.isClosed?.()===!0?void 0:await this.instance.subscribe?.(e,t,r,this.#e.world)}catch{return}}restartRecordKeyFor(e){return this.#r.recordFor(e)}noteGracePeriod(e){"graceEnd"in e&&e.graceEnd!==void 0&&(this.graceSeenAtMs=this.#e.world.monotonicMs())}async close(){this.#i.close(),this.#a.close(),this.#t.abort(new Error("the locks are closed")),await Promise.all([this.instance.close?.(),this.instance.withdrawRequests?.(this.#n.reason,this.#e.world)])}#g(e,t){let{graceLeftMs:r,otherSetup:o,traits:s}=t,{prefix:i,setup:a,restartPolicy:c}=this.#e;this.hasSeenDataLoss||=t.hasSeenOtherData,o!==""&&o!==a&&ug(i,a,o),lg(this.instance,c),this.#p!==void 0&&ng(this.instance,s,this.#p),this.#p=void 0,r>0&&this.#e.onGracePeriod?.(e,r)}#y(e,t=!1){let{requestsInCall:r}=this.#e.limits;for(let o of TT(e,this.#r.bySlot)){let a=o.length===e.length&&this.#m.bytes===0&&this.#o.repliesAsynchronously&&o.length>=_T?Math.min(Math.ceil(o.length/2),r):r,c=o[0].request.script.isUnbatched===!0?1:a;for(let d of xT(o,c))this.#k(d,t)}}#k(e,t=!1){this.#a.onRequest();let r=this.#m.add(e);if(r===void 0){let s=new Error("stalled: too many requests are waiting for a reply");wt(()=>this.#R(e,nn(e,s),s));return}let o={batch:e,backlogEntry:r,requestedAtMs:this.#l,isInsideSendCall:t,record:"",discardedCount:0};this.health.onCall(o),this.#o.send(o)}#b(e,t,r){if(e.discardedCount>0)for(let o of e.batch)o.hasDiscardedReply=!0;if(this.stuckConnection.onReply(e,r,e.batch[0].request.script.needsCheck===!0),r!==void 0&&e.record===this.#r.single&&ty(r)){this.#r.useSlots(),this.#w(e,void 0),this.#y(e.batch);return}this.#w(e,r),this.#R(e.batch,t,r)}#w(e,t){this.#m.remove(e.backlogEntry,t===void 0),this.health.onReply(e,t)}#R(e,t,r){for(let o=0;o<e.length;o++){let s=e[o],i=t[o];r!==void 0&&this.#i.add(s.request);let a=s.request.fallback?.(i,this);a!==void 0?this.send(a,s.listener,s.owner):this.#_(s,i)}}#_({listener:e,owner:t,hasDiscardedReply:r},o){e(o,this.#e.instanceIndex);let{kind:s}=o;(r?s!=="held":s==="granted"||s==="extended")&&t?.onPossibleGrant(this.#e.instanceIndex,o)}};function TT(n,e){let t=new Map;for(let r of n){let{script:o,keys:s}=r.request,i=e===void 0?o.name:`${o.name} ${e.slotOf(s[0]??"")}`,a=t.get(i);a===void 0?t.set(i,[r]):a.push(r)}return t.values()}function xT(n,e){let t=[],[r,o]=[0,0];for(let s=0;s<n.length;s++){let{keys:i,args:a}=n[s].request;o+=i.length+a.length,!(s===r||s-r<e&&o<=ET)&&(t.push(n.slice(r,s)),[r,o]=[s,i.length+a.length])}return t.push(n.slice(r)),t}var Fa=class{#e=new Map;merge(e){let{script:t,parse:r}=e[0].request,o=this.#e.get(t)??[],s=o.find(d=>MT(e,d.parts));if(s!==void 0)return s.whole;let i=[],a=[];for(let d=0;d<e.length;d++){let{request:u}=e[d];for(let m=0;m<u.keys.length;m++)i.push(u.keys[m]);for(let m=0;m<u.args.length;m++)a.push(u.args[m])}let c={script:t,keys:i,args:a,parse:r,cachedUnbatchedCall:void 0};return this.#e.set(t,[...o.slice(-1),{parts:e,whole:c}]),c}};function MT(n,e){if(n.length!==e.length)return!1;for(let t=0;t<n.length;t++)if(n[t]?.request!==e[t]?.request)return!1;return!0}var Yl=class{value;previous;next;constructor(e,t){this.value=e,this.previous=t}},Se=class{size=0;#e;#t;get first(){return this.#e?.value}get last(){return this.#t?.value}add(e){let t=this.#t,r=new Yl(e,t);return t!==void 0?t.next=r:this.#e=r,this.#t=r,this.size++,r}remove(e){let{previous:t,next:r}=e;t!==void 0?t.next=r:this.#e=r,r!==void 0?r.previous=t:this.#t=t,e.previous=e.next=void 0,this.size--}toArray(){let e=[];for(let t=this.#t;t!==void 0;t=t.previous)e.push(t.value);return e.reverse()}};var hs=class{#e=new ps;#t=new ps;#n=new WeakMap;#r=new Da(this,void 0,[]);#o=!1;#s=()=>new Error("the locks are closed");get isClosed(){return this.#o}get hasWaitingCalls(){return this.#e.size>0}createClosedError(e){return this.#s(e)}throwIfClosed(e=[]){if(this.#o)throw this.#s(e)}forSignal(e,t){return e===void 0&&t===void 0?this.#r:new Da(this,e,t??[])}close(e=this.#s){this.#o=!0,this.#s=e,this.#t.callAll(),this.interrupt()}onClose(e){return this.#t.add(e)}interrupt(){this.#e.callAll()}listen(e,t){let r=this.#e.add(t),o=e===void 0?void 0:this.#i(e,t);return()=>{r(),o?.()}}#i(e,t){let r=this.#n.get(e);if(r!==void 0)return r.add(t);let o=new ps;return e.addEventListener("abort",()=>o.callAll(),{once:!0}),this.#n.set(e,o),o.add(t)}},Da=class{#e;#t;#n;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get isCancelled(){return this.#e.isClosed||this.#t?.aborted===!0}throwIfCancelled(){this.#t?.throwIfAborted(),this.#e.throwIfClosed(this.#n)}onCancel(e){return this.#e.listen(this.#t,e)}},ps=class{#e=new Se;get size(){return this.#e.size}add(e){let t=this.#e,r=t.add(e);return()=>{t?.remove(r),t=void 0}}callAll(){let e=this.#e.toArray();this.#e=new Se;for(let t of e)t()}};var ys=class{#e;#t;#n=[];tickCount=0;#r=()=>{this.tickCount++;let e=this.#n;this.#n=[];for(let t=0;t<e.length;t++)e[t]?.()};constructor(e,t=qm){this.#e=e,this.#t=t}get hasCallbacks(){return this.#n.length>0}add(e){if(this.#n.length===0){this.#t(this.#r),this.#n.push(e);return}let t=this.#e.captureContext();this.#n.push(()=>t.runInAsyncScope(e))}whenDrained(){return new Promise(e=>this.add(e))}};var CT={keepsAlive:!0},Zn=1,AT=20,OT=1,Va=class{isClosing=!1;#e;#t=new Se;#n;#r=AT;#o=Number.POSITIVE_INFINITY;constructor(e){this.#e=e}get hasOperations(){return this.#t.size>0}add(e){this.hasOperations||this.#n?.keepAlive?.(!0),e.timerLink??=this.#t.add(e),e.dueAtMs<this.#o&&this.#s(e.dueAtMs)}delete(e){e.timerLink!==void 0&&(this.#t.remove(e.timerLink),e.timerLink=void 0,this.hasOperations||this.#n?.keepAlive?.(!1))}cancelAll(){for(let e of this.#t.toArray())e.cancel?.()}fireAll(){this.isClosing=!0;let e=this.#t.toArray();for(let t of e)this.delete(t);for(let t of e)t.onDue()}stopIfIdle(){this.#t.size>0||(this.#n?.cancel(),this.#n=void 0,this.#o=Number.POSITIVE_INFINITY)}#s(e){let t=this.#e.monotonicMs();this.#n?.cancel(),this.#o=Math.min(e,t+this.#r),this.#n=this.#e.setTimer(()=>this.#i(),Math.max(0,this.#o-t),CT),this.#n.keepAlive!==void 0&&(this.#r=Number.POSITIVE_INFINITY)}#i(){this.#n=void 0;let e=this.#e.monotonicMs()>this.#o+OT;this.#o=Number.NEGATIVE_INFINITY,e?this.#e.defer(()=>this.#a()):this.#a()}#a(){try{this.#c(this.#e.monotonicMs()+Zn)}finally{this.#d()}}#c(e){for(let t of this.#t.toArray())t.dueAtMs>e||t.timerLink===void 0||(this.delete(t),t.onDue())}#d(){let e=Number.POSITIVE_INFINITY;for(let{dueAtMs:t}of this.#t.toArray())e=Math.min(e,t);this.#o=Number.POSITIVE_INFINITY,e<Number.POSITIVE_INFINITY&&this.#s(e)}};var LT=250,gs=class{#e;#t;#n;#r=new Se;#o=0;#s;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get isFull(){return this.#o>=this.#t||this.#r.size>0}enter(){this.#o++}leave(){for(this.#o--;this.#o<this.#t&&this.#r.size>0;)this.#r.first?.()}whenEntered(e,t=Number.POSITIVE_INFINITY){return this.isFull&&!e.isCancelled?O(this.#e,t,e,this):(this.enter(),Promise.resolve())}onWake(e){let t=this.#r.add(e);return this.#s??=this.#i(),()=>{this.#r.remove(t),this.enter(),!(this.#r.size>0)&&(this.#s?.cancel(),this.#s=void 0)}}#i(){return this.#e.setTimer(()=>{if(!this.#n())this.#s=this.#i();else for(let e of this.#r.toArray())e()},LT)}};import{channel as PT}from"node:diagnostics_channel";var Lt=class{count=0;#e;#t;constructor(e,t){this.#e=PT(rl[e]),this.#t=t}get hasListeners(){return this.#t!==void 0||this.#e.hasSubscribers}report(e){if(this.count++,!this.hasListeners)return;let t=IT(e());this.#e.publish(t);try{let r=this.#t?.record(t);r!==void 0&&Promise.resolve(r).catch(o=>Xl("record",o))}catch(r){Xl("record",r)}}},Ha=class{hasSpans;rounds;grants;refusals;extensions;losses;releases;pauses;resumptions;#e;#t;constructor(e,t){this.#t=t,this.hasSpans=e!==void 0,this.#e=e,this.rounds=new Lt("round",e),this.grants=new Lt("grant",e),this.refusals=new Lt("refusal",e),this.extensions=new Lt("extension",e),this.losses=new Lt("loss",e),this.releases=new Lt("release",e),this.pauses=new Lt("pause",e),this.resumptions=new Lt("resume",e)}counters(e){return{rounds:this.rounds.count,grants:this.grants.count,refusals:this.refusals.count,extensions:this.extensions.count,losses:this.losses.count,releases:this.releases.count,...e}}span(e,t){let r=this.#e;return r===void 0?t():new Promise(o=>{let s,i=()=>(s===void 0&&o(s=t()),s),a=c=>i().then(()=>Xl("span",c),()=>{});try{let c=r.span({...e,resources:[...e.resources]},i);Promise.resolve(c).then(()=>{i()},a)}catch(c){a(c)}s===void 0&&this.#t.defer(i)})}};function IT(n){let e="verdicts"in n&&{verdicts:n.verdicts.map(t=>({...t}))};return{...n,resources:[...n.resources],...e}}function Xl(n,e){ge("TIDELOCK_TELEMETRY",`Your telemetry.${n} threw, so some lock telemetry is missing. The locks aren't affected.`,x(e)?e.stack:H(()=>String(e)))}var NT=31,Wa=class{shared=[];#e;#t;#n;#r;#o;#s=[];#i=-1;constructor(e,{quorum:t,endOfTurn:r,hasSpares:o}){this.#e=e,this.#t=t,this.#n=r,this.#r=[...e.keys()],this.#o=o&&t.votes<e.length}addShared(e){let{mayBeSilent:t,votes:r}=this.#t;t>0&&this.shared.length<r&&!this.shared.includes(e)&&this.shared.push(e)}selectFor(e){return this.#o?((this.#i!==this.#n.tickCount||!this.#n.hasCallbacks)&&(this.#s=this.#a(fg(e)%this.#e.length)),this.#i=this.#n.tickCount,this.#s):this.#r}selectForQueue(e){return this.#o?this.#a(fg(e)%this.#e.length):this.#r}#a(e){let t=[],r=0,{shared:o}=this;for(let s=-o.length;s<this.#e.length;s++){let i=s<0?o.at(s):(e+s)%this.#e.length;if(s>=0&&o.includes(i))continue;let{health:a}=this.#e[i];a.isPreferred?k(this.#t,r)||(r++,t.push(i)):a.takeRetry()&&t.push(i)}return k(this.#t,r)?t:this.#r}};function fg(n){let e=0;for(let t=0;t<n.length;t++)e=e*NT+n.charCodeAt(t)|0;return e>>>0}var pg=`


















`;var hg=`
local tagged = read_head()
local request_name, grace_ms, own_list, details, own_rank, own_read_at_ms, lease_ms, withdrawn = unpack(ARGV, 3, 10)
local now, process = now_ms(), server_id() or '-'
local identity, identified, previous_request, lists, since =
unpack(redis.call('HMGET', KEYS[1], 'identity', 'identified', 'asker', 'lists', 'since'))
since = tonumber(since) or 0
if since > now then
return tagged('paused')
end


local identified_at_ms, identified_process = string.match(identified or '', '^(%d+) (%S+)$')
identified_at_ms = identified_process == process and tonumber(identified_at_ms) or now

local kept, rank, read_at_ms, ends_at_ms, last_rank = {}, tonumber(own_rank), tonumber(own_read_at_ms), now + lease_ms, 0
for entry in string.gmatch(lists or '', '[^|]+') do
local list, admission, its_rank, its_read_at_ms, its_end_ms = string.match(entry, '^([^;]+);(%d)[^;]*;(%d+);(%d+);(%d+)$')
local may_hold_locks = list and admission ~= '0' and string.find(list, ',[^?]')
local is_withdrawn = list and not may_hold_locks and string.find('|' .. withdrawn .. '|', '|' .. list .. '|', 1, true)
if list and tonumber(its_end_ms) > now and not is_withdrawn then
last_rank = math.max(last_rank, tonumber(its_rank))
if list == own_list then
details = may_hold_locks and string.gsub(details, '^0', '2') or details
rank = math.min(rank or math.huge, tonumber(its_rank))
read_at_ms, ends_at_ms = math.max(read_at_ms, tonumber(its_read_at_ms)), math.max(ends_at_ms, tonumber(its_end_ms))
else
table.insert(kept, entry)
end
end
end
if own_list ~= '-' then

rank = rank or math.max(now, last_rank + 1)
table.insert(kept, string.format('%s;%s;%.0f;%.0f;%.0f', own_list, details, rank, read_at_ms, ends_at_ms))
end
identity, lists = identity or request_name, table.concat(kept, '|')
redis.call('HSET', KEYS[1], 'identity', identity, 'identified', string.format('%.0f %s', identified_at_ms, process),
'asker', request_name, 'lists', lists)

local policy = 'checked:' .. grace_ms
local checks = redis.call('HMGET', KEYS[1], policy, policy .. ':new', policy .. ':disk', policy .. ':disk:new')
return tagged(string.format(
'identified identity=%s now_ms=%.0f process=%s age_ms=%.0f previous_request=%s alone=%s lists=%s',
identity, now, process, now - math.max(identified_at_ms, since), previous_request or '-',
(checks[1] or checks[2] or checks[3] or checks[4]) and 'yes' or '-', lists == '' and '-' or lists))
`;var yg=[pg,v,S,E,l,M,l,l,D,Q,hg].join(`
`);var Ua={name:"identify",source:yg,head:"head",isUnbatched:!0,keys:[],args:["request_name","grace_ms","own_list","details","own_rank","own_read_at_ms","lease_ms","withdrawn"]},Ba={never:"0",current:"1",earlier:"2"},Ga="-",gg="?";function kg(n,e){let t=({identity:o,name:s})=>o??gg+s,r=n.toSorted((o,s)=>t(o)<t(s)?-1:1);return{id:[e,...r.map(t)].join(","),mayBeSilent:e,servers:r}}function bg(n){let e=T(Ua.args,{request_name:n.name,grace_ms:n.graceMs,own_list:n.list?.id??Ga,details:[Ba[n.admission],...n.list?.servers.map(({name:t})=>t)??[]].join(","),own_rank:n.rank??Ga,own_read_at_ms:n.readAtMs,lease_ms:n.leaseMs,withdrawn:n.withdrawn.join("|")||Ga});return{script:Ua,keys:[],args:e,parse:DT}}function DT(n){let[e]=n;if(e!=="identified")return e==="paused"?{kind:e}:void 0;let t=r=>W(n,r)===Ga?void 0:W(n,r);return{kind:e,identity:t("identity")??"",serverTimeMs:B(n,"now_ms"),processId:t("process"),ageMs:B(n,"age_ms"),previousRequestName:t("previous_request"),hasSingleServerClient:t("alone")==="yes",lists:t("lists")?.split("|").map(VT)??[]}}function VT(n){let[e="",t="",r,o]=n.split(";"),[s,...i]=t.split(","),[a,...c]=e.split(","),d=c.map((u,m)=>({name:i[m]??"",identity:u.startsWith(gg)?void 0:u}));return{id:e,mayBeSilent:Number(a),servers:d,rank:Number(r),readAtMs:Number(o),isAdmitted:s===Ba.current,wasAdmitted:s===Ba.current||s===Ba.earlier}}function wg(n,e){let t=xg(n).map(({other:s,source:i,isEarlier:a})=>{if(!a)return{kind:"certain"};let c=tu(n,s,i);return(c.kind==="missing"?!s.wasAdmitted:!e&&_g(n,s,i))?{kind:"unproven",instances:[...n.replies.keys()]}:c}),r=t.find(({kind:s})=>s==="missing"),o=t.flatMap(s=>s.kind==="unproven"?s.instances:[]);return r??(o.length>0?{kind:"unproven",instances:[...new Set(o)]}:{kind:"certain"})}function Rg(n,e,t){let r=new Set(xg(n).flatMap(({other:s,isEarlier:i})=>i?[]:s.id));return[...n.replies.flatMap((s,i)=>s?.kind==="identified"?s.lists.filter(({id:a})=>r.has(a)).map(a=>({other:a,source:s,instance:i,seenAtMs:t})):[]),...e.filter(({instance:s})=>n.replies[s]===void 0)]}function vg(n,e,t,r){let{other:o,seenAtMs:s}=e,i={...e.source,serverTimeMs:e.source.serverTimeMs+r-s};return tu(n,o,i).kind==="missing"?o.wasAdmitted||t:t&&_g(n,o,i)}function Sg(n,{other:e,source:t},r){let o=tu(n,e,t);if(o.kind!=="missing"||!e.wasAdmitted)return!1;let s=n.list.servers.length-n.list.mayBeSilent,i=r.filter(a=>!o.shared.includes(a)).length;return r.length>=s&&s-i<=e.mayBeSilent}function _g({list:n,names:e},t,r){let o=t.servers.filter(({name:s})=>e.includes(s)).length;return zl(t)===t.servers.length&&r.serverTimeMs-t.rank<1e3&&o<=n.mayBeSilent+t.mayBeSilent}function Jl(n){return zl(n)<=n.mayBeSilent||zl(n)===n.servers.length}function zl({servers:n}){return n.filter(({identity:e})=>e===void 0).length}function Zl({list:n,earlierIds:e},{lists:t}){let r=o=>e.includes(o.id)||o.mayBeSilent===n.mayBeSilent&&Eg(n,o);return Math.min(...t.filter(r).map(({rank:o})=>o))}function eu(n,e){if(n?.kind!=="identified")return!1;let t=({servers:r})=>e.servers.every(({identity:o})=>!o||r.some(s=>s.identity===o));return n.lists.some(r=>r.isAdmitted&&r.mayBeSilent>=e.mayBeSilent&&Eg(e,r)&&t(r))}function Eg(n,e){let t=({identity:r,name:o})=>e.servers.some(s=>r&&s.identity?r===s.identity:o===s.name);return n.servers.length===e.servers.length&&n.servers.every(t)}function Tg({replies:n},e){for(let[t,r]of n.entries()){if(r?.kind!=="identified")continue;let o=n.findIndex((s,i)=>i===t||s?.kind!=="identified"||s.identity!==r.identity?!1:r.previousRequestName===e[i]||r.processId!==void 0&&r.processId===s.processId);if(o>=0)return[o,t]}}function xg(n){let e=n.replies.filter(o=>o?.kind==="identified"),t=new Set([n.list.id,...n.earlierIds]),r=[];for(let o of e.toSorted((s,i)=>s.identity<i.identity?-1:1)){let s=Zl(n,o);for(let i of o.lists){let a=i.rank<s||i.rank===s&&i.id<n.list.id;Jl(i)&&!t.has(i.id)&&r.push({other:i,source:o,isEarlier:a}),t.add(i.id)}}return r}function tu(n,e,t){let r=t.serverTimeMs-e.readAtMs+n.tookMs,o=[],s=[],i=[];for(let[f,p]of n.replies.entries()){if(p?.kind==="paused")continue;let h=p===void 0||p.ageMs<=r;e.servers.some(({identity:g,name:_})=>g!==void 0&&g===p?.identity?!0:_===n.names[f]&&(g===void 0||h))||p?.lists.some(({id:g})=>g===e.id)?o.push(f):(h?s:i).push(f)}let a=n.list.mayBeSilent+e.mayBeSilent+1,c=e.servers.filter(({identity:f,name:p})=>f===void 0&&!o.some(h=>n.names[h]===p)).length,d=o.length+s.length+Math.min(i.length,c);if(o.length>=a)return{kind:"certain"};if(Math.min(d,e.servers.length)<a)return{kind:"missing",other:e,shared:o};if(o.length+c>=a)return{kind:"certain"};let u=s.filter(f=>n.replies[f]===void 0);return{kind:"unproven",instances:o.length+c+u.length>=a?u:s}}var HT=1e3,Cg=3,WT=4,BT=100,GT=90,UT=3e5,ks=class{conflict;context;#e;#t;#n;#r=new Set;#o;#s=new Set;#i;#a=0;#c;#d={instances:[],untilMs:Number.NEGATIVE_INFINITY};#l=[];#u=new Map;#p=[];#m=[];#h=!1;#f=!1;#g=[];#y;#k=Number.NEGATIVE_INFINITY;#b=0;#w=0;#R=Number.NEGATIVE_INFINITY;#_=Number.NEGATIVE_INFINITY;#v;#x=!1;constructor(e,t){this.context=e,this.#e=t,this.#t=e.batchers.map(({instance:r})=>encodeURIComponent(r.name.toWellFormed())),this.#o=e.settings.world.monotonicMs(),this.#n=this.#q([]).id}beforeRound(e,t){let{safeguards:r}=this.context;this.#w=t;let o=Math.min(Math.max(e,HT),r.protectedTtlMs),s=t>=this.#R||o>this.#b||this.#i?.isUnsent===!0;return!s&&t<this.#_?!1:(this.#b=Math.max(this.#b,o),s?this.#C(!0):this.#N(),!this.isAdmitted&&this.#i?.isFinished===!1)}get isAdmitted(){return!this.#h&&this.context.settings.world.monotonicMs()<this.#_}trustsAllVotes(e){return this.#i===void 0?!0:this.#m.length===0&&this.#t.every((t,r)=>this.#L(r,e))}isGap(e){let t=this.context.settings.world.monotonicMs();return this.#i!==void 0&&!this.#L(e,t)}recheck(){return this.#i?.isFinished===!0&&this.#C(),this.#i?.isFinished===!1}isUnproven(e){return this.#m.includes(e)}needsRecheck(e){return(this.conflict!==void 0||this.isUnproven(e))&&this.#c?.replies[e]!==void 0?!1:this.isGap(e)||this.isUnproven(e)}get allowsHandOver(){return this.#i===void 0||this.isAdmitted}onFinished(e){return this.#s.add(e),()=>{this.#s.delete(e)}}get isUnanswered(){return this.#i?.replies.some(Boolean)===!1}stopWaiting(){this.#i?.isFinished===!1&&this.#A(this.#i)}onReconnect(){this.#v!==void 0&&this.conflict===void 0&&this.#M()&&this.#C()}close(){this.#x=!0,this.#v?.cancel()}get#O(){return this.isAdmitted?"current":this.#f?"earlier":"never"}#L(e,t){return t<(this.#g[e]??Number.NEGATIVE_INFINITY)}#E(e){return[...this.#t.keys()].filter(t=>this.#L(t,e))}#M(e=this.context.settings.world.monotonicMs()){if(this.#e.areAny())return!0;let t=e-this.#w;return this.conflict===void 0&&t<Math.min(this.#w-this.#o,GT*this.#b)}#C(e=!1){let t=this.#i;t?.replies.some(Boolean)&&this.stopWaiting(),this.#i===t&&this.#T(this.conflict===void 0?this.#c?.list??this.#q([]):void 0,0,e)}#T(e,t=0,r=!1){let{batchers:o,settings:s,quorum:i}=this.context;if(this.#x)return;let a=s.world.monotonicMs();for(let[u,m]of this.#u)m<=a&&this.#u.delete(u);this.#u.size===0&&!(this.#f&&a<this.#k)&&(this.#p=[],this.#f=!1),this.#k=a+this.#b+UT,this.#u.delete(this.#n),e!==void 0&&this.#u.set(e.id,a+this.#b);let c=ie(i,o.filter(({health:u})=>u.isStalled).length),d={startedAtMs:a,leaseMs:this.#b,storedId:e?.id,isHeeded:e!==void 0&&Jl(e),admission:this.#O,followUpCount:t,requestNames:[],replies:o.map(()=>{}),awaited:new Set,tookMs:0,isFinished:!1,isUnsent:c&&!r};this.#i=d,this.#P(a);for(let u of o.keys()){let m={list:e,withdrawn:[]},f=h=>this.#I(d,h,u),p=this.#S(u,m,f,c&&r);d.requestNames.push(p),p!==void 0&&d.awaited.add(u)}}#S(e,t,r,o=!1){let{batchers:s,values:i,restartPolicy:a}=this.context,c=s[e],{isStalled:d,isReconnecting:u}=c.health;if(d&&!o||u||c.instance.isClosed?.()===!0)return;let m=[...t.withdrawn];t.list?.id===this.#n?this.#r.add(e):this.#r.delete(e)&&m.push(this.#n);let f=`${i.clientId}.${++this.#a}`,p=this.#c?.replies[e],h=p?.kind==="identified"?Math.max(0,p.serverTimeMs-(this.#c?.tookMs??0)):0,y={graceMs:a.graceMs,leaseMs:this.#b,admission:this.#O};return c.send(bg({...t,...y,withdrawn:m,name:f,readAtMs:h,rank:this.#p[e]}),r),f}#P(e){let{settings:t,batchers:r}=this.context,o=this.#b/Cg;this.#R=e+o,this.#v?.cancel(),this.#v=t.world.setTimer(()=>{this.#v=void 0,this.#M(e+o)&&r.some(({instance:i})=>i.isClosed?.()!==!0)?this.#C():this.#k=Number.NEGATIVE_INFINITY},o)}#I(e,t,r){e===this.#i&&(e.awaited.delete(r),t.kind!=="down"&&(e.replies[r]=t),e.tookMs=Math.ceil(this.context.settings.world.monotonicMs()-e.startedAtMs),e.isFinished?this.#A(e):this.#N())}#N(){let{batchers:e,quorum:t,settings:r}=this.context;if(this.#i?.isFinished!==!1)return;let{awaited:o,replies:s,tookMs:i,leaseMs:a}=this.#i,c=this.#q(s),d=o.size===0||s.some(Boolean),m=this.#f&&this.#E(r.world.monotonicMs()).length===0||i>=C(r,a);(d&&!o.values().some(p=>m||e[p].health.isResponsive)||k(t,s.filter(p=>eu(p,c)).length))&&this.stopWaiting()}#A(e){let{replies:t,tookMs:r,startedAtMs:o,leaseMs:s}=e,i=this.#q(t);if(e.isFinished=!0,this.#c={names:this.#t,replies:t,tookMs:r,list:i,earlierIds:[...this.#u.keys()]},this.#W(this.#c,e),this.conflict!==void 0&&(this.#G(e),this.#e.giveUp(this.conflict)),e.storedId!==void 0&&e.isHeeded&&k(this.context.quorum,t.filter(Boolean).length)?(this.#_=o+s-s/Cg,this.#V(this.#c,e)):(this.#_=this.#R=Number.NEGATIVE_INFINITY,this.#y=void 0),this.#h&&(this.#R=Math.min(this.#R,o+BT)),!(this.conflict===void 0&&this.#H(e,i)&&(this.#T(i,e.followUpCount+1),!this.isAdmitted)))for(let a of[...this.#s])a()}#V(e,{storedId:t,startedAtMs:r,leaseMs:o,tookMs:s}){let i=r+s,a=this.#E(i),c=t===this.#n&&!this.#f;this.#y??=i;let d=a.length===0&&!c&&i-this.#y<1e3,u=c&&s>1e3/2,m=u||this.#l.some(h=>vg(e,h,d,i)),f=[...e.replies.keys()];if(!this.#h&&!u&&(this.#f=!0),m){let h=this.#l.some(y=>Sg(e,y,a))?[]:a;this.#D(e,f.filter(y=>this.#m.includes(y)||!h.includes(y)))}let p=f.filter(h=>e.replies[h]&&!this.#m.includes(h));for(let h of p)this.#g[h]=r+o;p.length>0&&(this.#y=void 0)}#D({replies:e},t){this.#m=t,this.#h=t.some(r=>e[r]!==void 0)}#H({storedId:e,admission:t,followUpCount:r,replies:o},s){return r>=WT?!1:e===void 0||this.#m.length===o.length?!0:o.every(i=>i?.kind!=="identified"||eu(i,s))?!1:e!==s.id||this.isAdmitted&&t!=="current"}#W(e,{requestNames:t,startedAtMs:r,tookMs:o}){let{settings:s,safeguards:i}=this.context,a=this.#l.filter(({seenAtMs:u})=>r<u+i.protectedTtlMs);this.#l=Rg(e,a,r+o);let c=wg(e,this.#E(r).length>0),d=Tg(e,t);for(let[u,m]of e.replies.entries())m?.kind==="identified"&&this.#B(e,m,u);this.#D(e,c.kind==="unproven"?c.instances:[]),d!==void 0?this.conflict=fm(this.#F(d)):c.kind==="missing"?(this.conflict=mm(s.prefix,{own:this.#F([...this.#t.keys()]),other:c.other.servers.map(({name:u})=>decodeURIComponent(u)),shared:this.#F(c.shared)}),this.#d={instances:c.shared,untilMs:r+i.protectedTtlMs}):(r>=this.#d.untilMs||!this.#h&&this.#d.instances.some(u=>e.replies[u]))&&(this.conflict=void 0)}#B(e,t,r){let{instanceSelector:o}=this.context,s=Zl(e,t);Number.isFinite(s)&&(this.#p[r]=s),t.hasSingleServerClient&&o.addShared(r)}#G(e){let t=this.#f?[]:[...this.#u.keys()];if(this.#u.clear(),this.#f=!1,this.#g=[],e.storedId=void 0,t.length!==0)for(let r of this.context.batchers.keys())this.#S(r,{list:void 0,withdrawn:t},()=>{})}#q(e){let t=this.#t.flatMap((r,o)=>{let s=e[o];return s?.kind==="paused"?[]:[{name:r,identity:s?.identity}]});return kg(t,t.length-this.context.quorum.votes)}#F(e){return e.map(t=>this.context.batchers[t].instance.name)}};var Ag={idlePollers:16,frequentPollers:1024,confirmations:512,rounds:4096,requestsInCall:128,probedRecords:64,sampledPermits:48,busyFreeShare:.25};function Og({protectedTtlMs:n},e){return{...{validity:!0,drift:!0,releaseOnAll:!0,reasserts:!0},overlapMs:eg,protectedTtlMs:n,limits:Ag,...e}}var KT=16,QT={areAny:()=>!1,giveUp:()=>{}};function Lg(n,e,{host:t,profile:r,without:o,heldLocks:s=QT,reporter:i,onSilence:a,...c}){let d=Bm(e,t),u=Pn(n.length,e.tolerate,e.quorum);jT(n),d.waitForDisk&&$T(n);let m=Og(d,o),f=n.length===1,p=tg(d,{...m,isAlone:f}),[h,y]=[new ys(t),new Fa],g=new Va(d.world),_=new ys(t,yt=>d.world.defer(yt)),{spareAfterMs:z}=d,_e=d.waitForDisk?C(d,d.maxTtlMs):void 0,ft={...d,layout:r.layout,restartPolicy:p,diskTimeoutMs:_e},Be=Ql(ft,"PUBLISH"),Ce=Ql(ft,"SPUBLISH"),pt=new $s(d.world,d.processLabel,{hasSingleServer:f}),ht=new ka(pt.clientId),It=n.map((yt,Qs)=>new qa(yt,{...r,scripts:{...r.scripts,...xy(m.scripts)},tags:ht,limits:m.limits,slots:m.slots,restartPolicy:p,setup:String(d.protectedTtlMs),suggestsFailoverClient:r.api==="main"&&e.failoverClient===void 0,...c,heads:yt.isCluster===!0?Ce:Be,prefix:d.prefix,world:d.world,host:t,sharedTimer:g,timeoutMs:C(d,d.ttlMs),spareAfterMs:z,instanceIndex:Qs,endOfTick:h,endOfTurn:_,merger:y})),go=()=>ie(u,It.filter(({health:yt})=>yt.isStalled).length),Ks={settings:d,quorum:u,batchers:It,hasCluster:n.some(({isCluster:yt})=>yt===!0),allInstances:[...It.keys()],instanceSelector:new Wa(It,{quorum:u,endOfTurn:_,hasSpares:z>0}),endOfTick:h,endOfTurn:_,sharedTimer:g,cancellations:new hs,renewalCancellations:new hs,throttle:new gs(d.world,m.limits.rounds,go),inspections:new gs(d.world,KT,go),values:pt,tokenHints:new Ta(d.world,f),reporter:i??new Ha(d.telemetry,d.world),profile:r,safeguards:m,restartPolicy:p,onSilence:a};return{...Ks,overlapCheck:f?void 0:new ks(Ks,s)}}function lt({batchers:n}){for(let e of n)e.flush()}function X({batchers:n,quorum:e}){return ie(e,n.filter(({instance:t})=>t.isClosed?.()===!0).length)}function Sn({batchers:n,quorum:e}){let t=0;for(let r=0;r<n.length;r++)n[r].health.isReconnecting&&t++;return ie(e,t)}function er({batchers:n}){let e=0;for(let t=0;t<n.length;t++)e+=n[t].reconnectCount;return e}function Ka({batchers:n},e){return n.map(({instance:t},r)=>e[r]?.kind==="down"?e[r]:t.isClosed?.()===!0?{instance:t.name,kind:"down",cause:new Error("the Redis client is closed")}:{instance:t.name,kind:"unanswered"})}function $T(n){for(let{name:e,evaluateOnDisk:t}of n)if(t===void 0)throw new TypeError(`${e} does not support waitForDisk, which requires an Engine or a non-cluster ioredis, node-redis or Bun client`)}function jT(n){let e=new Set;for(let{name:t}of n){if(typeof t!="string"||t==="")throw new TypeError("an instance needs a name");if(e.has(t))throw new RangeError(`the server ${t} is listed twice: pass one client for each Redis server`);e.add(t)}}var Je=[],YT={kind:"spare"},nu=[{kind:"decide"}],Ig={kind:"asked"},Ng={kind:"raising"},ru={kind:"confirmed"},XT={kind:"surplus"};function qg(n,e=[]){let t=new Array(n.instances).fill(Ig);for(let r of e)t[r]=YT;return{rule:n,phase:"voting",token:0,instanceStates:t,hasExceededBudget:!1}}function Qa(n,e){switch(e.kind){case"vote":return zT(n,e.instance,e.vote,e.elapsedMs);case"raise-vote":return ZT(n,e.instance,e.vote,e.elapsedMs);case"time-out":return ex(n,e.afterMs,e.elapsedMs);case"ask-spares":return ws(n)?ou(n):[n,Je];case"cancel":return ws(n)?Ya(n,!1):[n,Je];case"release":return[n.phase==="won"?Vg(n,"released"):n,Je]}}function $a(n){return n==="lost"||n==="released"}function Fg(n){return Xa(n.instanceStates,({kind:e})=>e==="against"||e==="spare")}function ja(n){return Xa(n.instanceStates,({kind:e})=>e!=="spare")}function Rs(n){return bs(n,"spare")>0}function rr(n){return n.kind==="against"&&n.vote.kind==="held"}function zT(n,e,t,r){let o=n.instanceStates[e];if(!rx(o))return[n,$a(n.phase)&&t.kind==="granted"?Pg(n,e):Je];if(t.kind!=="granted")return tr(nr(n,e,{kind:"against",vote:t}),r);switch(n.phase){case"voting":return tr(nr(n,e,t),r);case"raising":case"won":return JT(n,e,t.token,r);case"lost":case"released":return[nr(n,e,{kind:"against",vote:t}),Pg(n,e)]}}function JT(n,e,t,r){if(t===n.token)return tr(nr(n,e,ru),r);if(t>n.token)return tr(nr(n,e,XT),r);let[o,s]=tr(nr(n,e,Ng),r);return o.phase==="lost"?[o,s]:[o,[...s,{kind:"raise",instance:e,token:n.token}]]}function ZT(n,e,t,r){if(n.instanceStates[e]?.kind!=="raising")return[n,Je];let o=t.kind==="granted"?ru:{kind:"against",vote:t};return tr(nr(n,e,o),r)}function ex(n,e,t){let r={kind:"against",vote:{kind:"timed-out",afterMs:e}},o=n.instanceStates.map(s=>s.kind==="asked"?r:s.kind==="raising"?{kind:"against",vote:r.vote,hasAnswered:!0}:s);return tr(iu(n,o),t)}function tr(n,e){return ws(n)?e>=n.rule.budgetMs?Ya(n,!0):n.phase==="voting"?tx(n):Dg(n):[n,Je]}function tx(n){let{rule:e}=n,[t,r,o,s]=[0,0,0,0];for(let i of n.instanceStates)i.kind==="granted"?(t++,i.token>s&&(s=i.token)):i.kind==="asked"?r++:i.kind==="spare"&&o++;return k(e,t+r+o)?k(e,t)?nx(n,s):r===0?ou(n):[n,Je]:Ya(n,!1)}function nx(n,e){let t=n.instanceStates.slice(),r=[];for(let c=0;c<t.length;c++){let d=t[c];d.kind==="granted"&&(t[c]=d.token===e?ru:Ng,d.token<e&&r.push({kind:"raise",instance:c,token:e}))}let{rule:o,hasExceededBudget:s}=n,[i,a]=Dg({rule:o,phase:"raising",token:e,instanceStates:t,hasExceededBudget:s});return[i,r.length===0?a:[...a,...r]]}function Dg(n){let{rule:e}=n,t=bs(n,"confirmed");if(k(e,t))return[Vg(n,"won"),nu];let r=t+bs(n,"raising")+bs(n,"asked");return k(e,r)?[n,Je]:k(e,r+bs(n,"spare"))?ou(n):Ya(n,!1)}function ou(n){let e=Xa(n.instanceStates,({kind:r})=>r==="spare");if(e.length===0)return[n,Je];let t=n.instanceStates.map(r=>r.kind==="spare"?Ig:r);return[iu(n,t),e.map(r=>({kind:"ask",instance:r}))]}function Ya(n,e){let{rule:t,token:r,instanceStates:o}=n,{releaseOnLoss:s}=t,a=Xa(n.instanceStates,c=>s==="all"&&c.kind!=="spare"||s==="granted"&&su(c)).map(c=>({kind:"release",instance:c}));return[{rule:t,phase:"lost",token:r,instanceStates:o,hasExceededBudget:e},[{kind:"decide"},...a]]}function Pg(n,e){return n.rule.releaseOnLoss==="all"?[{kind:"release",instance:e}]:Je}function rx(n){return n.kind==="against"?n.vote.kind==="timed-out"&&n.hasAnswered!==!0:n.kind==="asked"}function ws(n){return n.phase==="voting"||n.phase==="raising"}function su(n){return n.kind!=="spare"&&n.kind!=="asked"&&n.kind!=="against"}function bs(n,e){let t=0;for(let r of n.instanceStates)r.kind===e&&t++;return t}function Xa(n,e){let t=[];for(let r=0;r<n.length;r++)e(n[r])&&t.push(r);return t}function nr(n,e,t){let r=n.instanceStates.slice();return r[e]=t,iu(n,r)}function iu({rule:n,phase:e,token:t,hasExceededBudget:r},o){return{rule:n,phase:e,token:t,instanceStates:o,hasExceededBudget:r}}function Vg({rule:n,token:e,instanceStates:t,hasExceededBudget:r},o){return{rule:n,phase:o,token:e,instanceStates:t,hasExceededBudget:r}}function or({safeguards:n,settings:e},t){return n.drift?Sr(t,e.clockRateBound):0}var _n=class{phase="voting";token=0;instances=[];#e=0;accepts(e,t){return this.instances.length===0?!0:this.phase!=="released"&&t===this.#e&&!this.instances.includes(e)}add(e,t,r){this.#e=t,this.instances.push(e),r&&(this.phase="won",this.token=t)}replayInto(e){let t={kind:"granted",token:this.#e},r=e;for(let o of this.instances)[r]=Qa(r,{kind:"vote",instance:o,vote:t,elapsedMs:0});return this.phase==="released"?Qa(r,{kind:"release"})[0]:r}},za=class n{budgetMs;tookMs=0;#e;#t;#n;#r=new _n;constructor(e,t){let{request:r,minValidityMs:o}=t,{ttlMs:s,isAcquisition:i}=r,{validity:a,protectedTtlMs:c}=e.safeguards;this.#e=e,this.#t=t,this.#n={since:q(e.settings.world),ttlMs:s,driftMs:or(e,s)};let d=s-this.#n.driftMs-Math.max(o,1),u=i&&s>c?Math.min(d,c/2):d;this.budgetMs=a?u:Number.POSITIVE_INFINITY}get claim(){return this.#t.request.claim}get lease(){return this.#n}get elapsedMs(){return U(this.#n.since,q(this.#e.settings.world))}get phase(){return this.#r.phase}get token(){return this.#r.token}get roundIfStarted(){return this.#r instanceof _n?void 0:this.#r}get isUnanimous(){return this.#r instanceof _n&&this.#r.instances.length===this.#t.instancesToAsk.length}get round(){return this.#r instanceof _n?this.#r.replayInto(this.#o()):this.#r}startReducer(){this.#r=this.round}countVote(e,t){let r=this.#r;if(r instanceof _n&&t.kind==="granted"&&r.accepts(e,t.token)){let o=r.phase==="voting"&&k(this.#e.quorum,r.instances.length+1);if(o&&(this.tookMs=this.elapsedMs),!o||this.tookMs<this.budgetMs)return r.add(e,t.token,o),o?nu:Je}return this.step({kind:"vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}countTokenRaiseVote(e,t){return this.step({kind:"raise-vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}step(e){let[t,r]=Qa(this.round,e);return this.#r=t,r[0]?.kind==="decide"&&(this.tookMs=this.elapsedMs),r}onLockReleased(){this.#r instanceof _n&&this.#r.phase==="won"?this.#r.phase="released":this.step({kind:"release"})}acceptHandOver(e,t){let{round:r}=this,{instanceStates:o}=r,s=[...e].filter(([,{value:f,token:p,slot:h}])=>f===this.claim.value&&h===t?.slot&&p>0),i=s.filter(([,{token:f}])=>f===s[0]?.[1].token);if(!o.every(f=>f.kind==="spare"||rr(f)))return;let a={...this.#t.request,claim:{...this.claim,...t}},c=new n(this.#e,{...this.#t,request:a,instancesToAsk:ja(r)}),{lease:d}=c,u=Math.min(...i.map(([,f])=>f.waitedMs)),m=Vm(this.#n.since,u,d.since,this.#e.settings.clockRateBound);c.#n={...d,since:m};for(let[f,{token:p}]of i)c.countVote(f,{kind:"granted",token:p});if(c.phase==="won"){for(let[f,p]of o.entries())p.kind==="against"&&!i.some(([h])=>h===f)&&c.countVote(f,p.vote);return c}}#o(){let{safeguards:e,quorum:t}=this.#e,{instances:r,votes:o}=t,s=e.releaseOnAll?"all":"granted",i=this.#t.request.isAcquisition?s:"nothing";return qg({instances:r,votes:o,budgetMs:this.budgetMs,releaseOnLoss:i},this.#s())}#s(){let e=[];for(let t=0;t<this.#e.quorum.instances;t++)this.#t.instancesToAsk.includes(t)||e.push(t);return e}};var Hg=`
local tagged, record = read_record(3)
if not record.is_checked then
return tagged('unchecked')
end

local function join(first, last, value, ttl_ms, token)
local refused, _, own = objection(record, first, last, value, 0)
if refused then
return refused
end
for i = first, last, 3 do
store(KEYS[i], value .. '|' .. token, ttl_ms, own[i])
counters.raise(record, KEYS[i + 1], token)
end
counters.raise_high(record, tonumber(token))
return token
end

backups.restore(record)
local answers, refused, key = {}, refusal(record), 3
for arg = 6, #ARGV, 4 do
local count, value, ttl_ms, token = unpack(ARGV, arg, arg + 3)
local last = key + 3 * count - 1
answers[#answers + 1] = refused or join(key, last, value, ttl_ms, token)
key = last + 1
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var Wg=[b,ee,v,S,E,l,M,l,l,D,Q,l,te,ce,l,l,Ue,l,w,l,b,b,ne,l,b,re,l,l,l,de,le,w,l,l,w,oe,l,ue,me,we,l,kt,l,pe,l,$,rn,Hg].join(`
`);var vs={name:"join",source:Wg,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone"],args:["count","value","ttl_ms","token"]};function Bg({resources:n,value:e},t,r){let o=T(vs.args,{count:n.length,value:e,ttl_ms:t,token:r});return{script:vs,keys:P(vs.keys,n,e),args:o,parse:Ze}}var Gg=`
local tagged, record = read_record(3)
if not record.is_checked then
return tagged('unchecked')
end

local refused = refusal(record)
local now = now_ms()



local function waiting_writer_ms(lock, value, is_copy)
redis.call('ZREMRANGEBYSCORE', lock, '-inf', now)
local ends_ms = not is_copy and redis.call('ZSCORE', lock, read_locks.WAITING_WRITER)
if ends_ms and not redis.call('ZSCORE', lock, value) then
return ends_ms - now
end
end

local function share(first, last, value, ttl_ms, given_token, is_copy)
local token, last_tokens, held_ms, by, writer = math.max(given_token, record.high), {}, nil, nil, nil
for i = first, last, 3 do
local lock, counter, tombstone = KEYS[i], KEYS[i + 1], KEYS[i + 2]
local last_token = redis.pcall('GET', counter)
if type(last_token) == 'table' then
return 'broken ' .. last_token.err
elseif redis.call('EXISTS', tombstone) == 1 then
return 'released'
end
last_tokens[i] = counters.value(record, last_token)
token = math.max(token, last_tokens[i])
local kind, blocked_ms = redis.call('TYPE', lock).ok, nil
if kind == 'string' then
blocked_ms, writer = redis.call('PTTL', lock), writer or redis.call('GET', lock)
elseif kind == 'zset' then
blocked_ms = waiting_writer_ms(lock, value, is_copy)
by = blocked_ms and 'waiting-writer' or by
elseif kind ~= 'none' then
return 'broken the lock is a ' .. kind
end
if blocked_ms then
held_ms = (blocked_ms < 0 or held_ms == -1) and -1 or math.max(held_ms or 0, blocked_ms)
end
end
if held_ms then
return format_held(held_ms, token, by, writer)
end
token = is_copy and given_token or token + 1
local shown = string.format('%.0f', token)
for i = first, last, 3 do
local lock, counter = KEYS[i], KEYS[i + 1]
local deadline = math.max(now + ttl_ms, tonumber(redis.call('ZSCORE', lock, value)) or 0)
redis.call('ZADD', lock, string.format('%.0f', deadline), value)
if redis.call('PTTL', lock) < ttl_ms then
redis.call('PEXPIRE', lock, ttl_ms)
end
backups.note_reader(lock, value, deadline, now)
if token > last_tokens[i] then
redis.call('SET', counter, shown, 'PX', record.idle_ms)
end
end
counters.raise_high(record, token)
return 'granted ' .. shown
end

backups.restore(record)
local answers, key = {}, 3
for arg = 6, #ARGV, 5 do
local count, value, ttl_ms, token, action = unpack(ARGV, arg, arg + 4)
local last = key + 3 * count - 1
answers[#answers + 1] = refused or share(key, last, value, tonumber(ttl_ms), tonumber(token), action == 'copy')
key = last + 1
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var Ug=[tn,ee,v,S,E,l,M,l,l,D,Q,l,te,ce,l,l,Ue,l,b,b,ne,l,b,re,l,l,l,de,le,w,l,l,w,oe,l,ue,me,we,l,kt,l,$,Gg].join(`
`);var Ss={name:"share",source:Ug,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone"],args:["count","value","ttl_ms","token","action"]};function Kg(n,e,t){return{...cu(n,e,t,"acquire"),claim:n,ttlMs:e,isAcquisition:!0}}function cu({resources:n,value:e},t,r,o){let s=T(Ss.args,{count:n.length,value:e,ttl_ms:t,token:r,action:o});return{script:Ss,keys:P(Ss.keys,n,e),args:s,parse:Ze}}var Qg=`











if #KEYS == 3 and ARGV[1] == '' and ARGV[2] == 'prefixed' and ARGV[3] == 'PUBLISH' and redis.call('EXISTS', KEYS[3]) == 0 then
`;var $g=`local tag, heard = ARGV[5], free(KEYS[2], ARGV[4])
if heard then
return heard == 0 and tag + 1 or tag .. ' released 1 subscribers=' .. heard
end
end

`;var jg=`
local tagged, is_plain = read_head()
local publish = ARGV[3]
local requests, locks, queues = #ARGV - 3, {}, {}
for i = 1, requests do
locks[i], queues[i] = KEYS[2 * i], KEYS[2 * i + 1]
end
local holders, has_queues = redis.call('MGET', unpack(locks)), redis.call('EXISTS', unpack(queues)) > 0

local answers, freed, backup_fields, is_usual = {}, {}, {}, true

for i = 1, requests do
local holder, value = holders[i], ARGV[3 + i]
if holder and string.sub(holder, 1, #value + 1) == value .. '|' then
freed[#freed + 1], backup_fields[#freed + 1] = locks[i], 'held:' .. locks[i]
answers[i] = 'released 1'
else
answers[i], is_usual = 'again', false
end
end
if freed[1] then
redis.call('DEL', unpack(freed))
redis.call('HDEL', KEYS[1], unpack(backup_fields))
end

for i = 1, requests do
local is_free, value = answers[i] ~= 'again', ARGV[3 + i]
if is_free and has_queues then
`;var Yg=`local token = tonumber(string.sub(holders[i], #value + 2))
is_free = not hand_over(locks[i], queues[i], token, { publish = publish, is_plain = is_plain })
end
local heard = is_free and tell(publish, channel_of(locks[i], queues[i], is_plain), value) or 0
if heard > 0 then
answers[i], is_usual = 'released 1 subscribers=' .. heard, false
end
end
return tagged(is_usual and requests or table.concat(answers, '\\n'))
`;var Xg=[Qg,ca,$g,v,S,E,l,Qr,l,jr,jg,Ur,M,l,Kr,$r,l,da,Yg].join(`
`);var _s={name:"unlock",source:Xg,head:"head",callArgs:["publish"],keys:["lock","queue"],args:["value"]},lx={kind:"released",count:1,subscribers:0,missing:void 0};function zg(n,e){return{script:_s,keys:P(_s.keys,n.resources),args:T(_s.args,n),parse:ux,cachedUnbatchedCall:void 0,retryForMs:e,fallback:t=>t.kind==="again"?Y(n,"waiters",e):Vl(t,n)}}function ux(n){return n===Eo?lx:n[0]==="again"?{kind:"again"}:ct(n)}var eo=class{claim;#e;#t;#n;constructor(e,t){this.claim=t.claim,this.#e=e,this.#t=t.lease,this.#n=t.phase!=="won"}get lease(){return this.#t}get remainingMs(){if(this.#n)return 0;let e=_r(this.#t,q(this.#e));return this.#n=e<1,this.#n?0:e}get expiresAtMs(){let{since:e,ttlMs:t,driftMs:r}=this.#t;return e.wallMs+t-r}get keyTtlMs(){return Math.floor(this.#t.ttlMs-U(this.#t.since,q(this.#e)))}extend(e){if(this.remainingMs===0||e.phase!=="won"||e.claim!==this.claim)return!1;let t=q(this.#e);return _r(e.lease,t)>_r(this.#t,t)&&(this.#t=e.lease),!0}expire(){this.#n=!0}};var Ja=class{deadline;token;#e;#t;constructor({settings:e,quorum:t},r,o){this.#t=o,this.deadline=new eo(e.world,r),this.token=r.token,this.#e=t.instances===1}extension(e,t){let{claim:r}=this.deadline,o=this.#n({ttlMs:e,token:this.token,action:"extend"});if(!t)return{...o,claim:r,ttlMs:e,isAcquisition:!1};let s=Jg(o),i=(a,c)=>a.kind!=="extended"?s(a):{...ss(r,{action:"extend",amount:e},c),parse:zr,fallback:s};return{...vn(r,e),fallback:i}}confirmation(e,t="assert"){let{claim:r,keyTtlMs:o,remainingMs:s}=this.deadline;if(s===0)return;let i=this.#n({ttlMs:o,token:this.token,action:t});return{...i,fallback:(c,d)=>c.kind!=="down"||!Rn(c.cause)?i.fallback?.(c,d):(e?.(),{...vn(r,1),fallback:Jg(i)})}}copy(){let{claim:e,keyTtlMs:t,remainingMs:r}=this.deadline;if(r!==0)return e.mode==="shared"?cu(e,t,this.token,"copy"):Bg(e,t,this.token)}release(e){let{claim:t,lease:r}=this.deadline;return this.deadline.expire(),e?zg(t,r.ttlMs):Y(t,"waiters",r.ttlMs)}#n(e){let t=r=>{if(r.kind==="down"||r.graceEnd===void 0||!this.#t()||r.kind!=="contested"||this.deadline.remainingMs===0)return;let{graceEnd:o,why:s}=r,i=s==="failback"||s==="replaced"||s==="reconnected";return o!==e.insistsOn&&(!this.#e||i)?this.#n({...e,insistsOn:o}):void 0};return{...cy(this.deadline.claim,e),fallback:t}}};function Jg(n){return({kind:e})=>e==="lost"?n:void 0}var Zg=`
local tagged, record = read_record(2)

local function raise(first, last, value, token)
if not record.high then
return 'lost'
end
for i = first, last, 2 do
local is_held, broken = holds(KEYS[i], value, record.is_plain)
if not is_held then
return broken or 'lost'
end
end
for i = first, last, 2 do
if not read_locks.exists(KEYS[i], record.is_plain) then
redis.call('SET', KEYS[i], value .. '|' .. token, 'KEEPTTL')
backups.refresh(KEYS[i], now_ms())
end
counters.raise(record, KEYS[i + 1], token)
end
counters.raise_high(record, tonumber(token))
return token
end

backups.restore(record)
local answers, key = {}, 3
for arg = 6, #ARGV, 3 do
local count, value, token = unpack(ARGV, arg, arg + 2)
local last = key + 2 * count - 1
answers[#answers + 1] = raise(key, last, value, token)
key = last + 1
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var ek=[Ur,ee,v,S,E,l,M,l,l,D,Q,l,te,ce,l,b,b,ne,l,b,re,l,l,l,de,le,w,l,l,w,oe,l,ue,me,we,l,l,l,pe,l,$,Yr,Zg].join(`
`);var Es={name:"raise",source:ek,head:"record",waitsForDisk:!0,keys:["lock","counter"],args:["count","value","token"]};function tk({resources:n,value:e},t){let r=T(Es.args,{count:n.length,value:e,token:t});return{script:Es,keys:P(Es.keys,n),args:r,parse:Ze}}var Za=class{wasAcquireResent=!1;undoRequest;extraReleases=[];#e;#t;#n;#r=[];#o=[];#s;constructor(e,t,r,o){this.undoRequest=o,this.#e=e,this.#t=t,this.#n=r}get isAnsweredByQuorum(){return!ie(this.#e.quorum,this.#r.filter(e=>e!==void 0).length)}onWake(e){return this.#s=e,()=>{this.#s=void 0}}send(e,t,r){this.#r[e]=this.#e.settings.world.monotonicMs(),this.#e.batchers[e]?.send(t,o=>{this.#r[e]=void 0;let s=this.#i(e);this.#a(o,s)&&this.releaseUnusedGrant(e),this.#s!==void 0&&this.isAnsweredByQuorum&&this.#s(),r?.(o,e)})}#i(e){let t=this.#o[e];return t===void 0?!1:(this.#e.sharedTimer.delete(t),this.#o[e]=void 0,!0)}#a(e,t){if(!t&&!this.wasAcquireResent)return!1;let r=Yt(e);return r===void 0?t:this.wasAcquireResent&&r>0}releaseUnusedGrant(e){this.extraReleases.push(e),this.send(e,this.undoRequest??Y(this.#t,"nobody",this.#n))}releaseLateGrant(e){if(this.#o[e]!==void 0)return;let t=this.#r[e];if(t===void 0){this.releaseUnusedGrant(e);return}let r={dueAtMs:t+C(this.#e.settings,this.#n),onDue:()=>{this.#o[e]=void 0,this.releaseUnusedGrant(e)}};this.#o[e]=r,this.#e.sharedTimer.add(r)}};var nk=3,ec=class{dueAtMs=0;timerLink;#e;#t;#n;#r=0;#o=nk;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get hasResent(){return this.#r>=nk}get expectsAnswer(){return this.#u().some(({isResponsive:e})=>e)}schedule(e,t){let{settings:r,sharedTimer:o}=this.#e,s=C(r,this.#n.request.ttlMs);this.dueAtMs=e+(t?Math.min(r.spareAfterMs,s):s),o.add(this)}stop(){this.#e.sharedTimer.delete(this)}cancel(){this.#t.cancel()}onDue(){this.#t.ballot.startReducer(),Rs(this.#t.round)?this.#t.step({kind:"ask-spares"}):this.#a()?this.#c():this.#s()}skipUnresponsive(){let e=()=>ws(this.#t.round)&&!this.expectsAnswer;e()&&Rs(this.#t.round)&&this.#t.step({kind:"ask-spares"}),e()&&this.#i()&&this.#s()}#s(){this.#t.step({kind:"time-out",afterMs:Math.round(this.#t.ballot.elapsedMs),elapsedMs:0})}#i(){let{round:e,ballot:t}=this.#t,r=o=>o.kind==="against"?e.phase==="voting"&&(o.vote.kind==="held"||o.vote.kind==="lost"):o.kind!=="spare"&&!rk(o);return t.elapsedMs>=(this.#n.patienceMs??0)&&k(this.#e.quorum,e.instanceStates.filter(r).length)}#a(){let{quorum:e,sharedTimer:t}=this.#e,{round:r,ballot:o}=this.#t;if(this.#d()<Zn||t.isClosing)return!1;let s=r.instanceStates.filter(su).length;if(s>0&&r.instanceStates.some(rr)||this.#i())return!1;let a=this.#u().filter(c=>c.mayAnswer(o.lease.since.monotonicMs));return k(e,s+a.length)}#c(){let{settings:e,sharedTimer:t}=this.#e,r=C(e,this.#n.request.ttlMs);this.dueAtMs=e.world.monotonicMs()+Math.min(r,this.#d()),t.add(this);let{claim:o,lease:s}=this.#t.ballot;this.#n.request.isAcquisition&&this.#e.onSilence?.(o.resources,s.since.monotonicMs),!(Sn(this.#e)||this.#l())&&(++this.#r<this.#o||(this.#o*=2,this.#t.resend()))}#d(){let{request:e,maxReplyWaitMs:t}=this.#n,{ballot:r}=this.#t,o=!e.isAcquisition&&this.#l()?Number.POSITIVE_INFINITY:t;return Math.min(o,r.budgetMs)-r.elapsedMs}#l(){let{monotonicMs:e}=this.#t.ballot.lease.since;return this.#u().some(t=>t.isBusyAheadOf(e))}#u(){let{instanceStates:e}=this.#t.round;return this.#e.batchers.filter((t,r)=>rk(e[r])).map(({health:t})=>t)}};function rk({kind:n}){return n==="asked"||n==="raising"}var tc=class{timerLink;dueAtMs;#e;#t;#n=new Set;constructor(e,t,r){this.#e=e,this.#t=t,this.dueAtMs=r}undo(e,{instanceStates:t},r){let o=t[e];!r&&rr(o)||(!r&&o.kind==="asked"&&t.some(rr)?(this.#n.add(e),this.#e.add(this)):this.#t.pendingReleases.releaseUnusedGrant(e))}onVote(e,{kind:t}){this.#n.delete(e)&&(this.#n.size===0&&this.#e.delete(this),t!=="held"&&t!=="granted"&&this.#t.pendingReleases.releaseUnusedGrant(e))}onDue(){this.#e.delete(this);for(let e of this.#n)this.#t.pendingReleases.releaseUnusedGrant(e);this.#n.clear()}cancel(){this.#t.cancel()}};var Ts=class extends Error{message="another client with this prefix lists other servers, and may not use this one"};function du({quorum:n},e){return e.kind==="held"&&n.mayBeSilent>0&&am(e.holder??"")}var nc=class{dueAtMs=0;timerLink;#e;#t;#n=[];#r=new Set;#o=new Set;#s=[];#i=[];#a;#c;#d=!1;#l;#u;constructor(e,t,r){this.#e=e,this.#t=t,this.#l=t.request.isAcquisition,this.#c=t.request.isAcquisition,this.#a=r?.onFinished(()=>this.#m())}ask(e){if(this.#a===void 0||this.#e.overlapCheck?.conflict===void 0){this.#t.send(e);return}this.#r.add(e),this.#y()}onReply(e,t){let{settings:r,batchers:o,instanceSelector:s}=this.#e;this.#o.add(t),this.#t.request.isAcquisition&&du(this.#e,e)&&(this.#u=e,s.addShared(t),mg(r.prefix,`locks the same names on ${o[t].instance.name} alone`)),e.kind==="granted"&&this.#s.push(t),this.#n.push([e,t]),this.#h()}onDue(){if(this.#a===void 0)this.#l=!1;else if(k(this.#e.quorum,this.#s.length)&&this.#e.overlapCheck?.isUnanswered){this.#y();return}this.#e.overlapCheck?.stopWaiting(),this.#m()}open(){this.#l=!1,this.#c=!1,this.#r.clear(),this.#m()}#p(){let{overlapCheck:e,quorum:t}=this.#e;e===void 0||!this.#c||this.#a!==void 0||!e.isAdmitted&&!k(t,this.#s.length)||this.#s.some(r=>e.needsRecheck(r))&&(this.#c=!1,this.#d=!0,e.recheck()&&(this.#a=e.onFinished(()=>this.#m())))}#m(){let e=this.#e.overlapCheck?.conflict;this.#a?.(),this.#a=void 0,this.#e.sharedTimer.delete(this);for(let t of this.#r)e===void 0?this.#t.send(t):this.#n.push([{kind:"down",cause:e},t]);this.#r.clear(),this.#h()}#h(){if(this.#p(),this.#n.some(([{kind:t}])=>t!=="down")&&(this.#a!==void 0||this.#f())){this.#y();return}this.#a===void 0&&this.#e.sharedTimer.delete(this);for(let[t,r]of this.#n.splice(0)){let o=this.#g(t,r);t.kind==="granted"&&(o!==void 0?this.#t.releaseGrant(r):this.#e.overlapCheck?.isGap(r)&&this.#i.push(r)),this.#t.count(o??t,r)}}#f(){let{instanceSelector:e,batchers:t,overlapCheck:r}=this.#e;if(!this.#l||r?.conflict!==void 0)return!1;let o=e.shared.filter(s=>!this.#o.has(s)&&t[s].health.isPreferred);for(let s of o)this.#t.include(s);return o.length>0}#g(e,t){let r=this.#e.overlapCheck;return r?.conflict!==void 0?{kind:"down",cause:r.conflict}:e.kind!=="granted"&&e.kind!=="extended"?void 0:this.#u!==void 0?this.#u:[t,...this.#i].some(s=>r?.isUnproven(s)||this.#d&&r?.isGap(s))?{kind:"down",cause:new Ts}:void 0}#y(){let{settings:e,sharedTimer:t}=this.#e;if(this.timerLink!==void 0)return;let r=C(e,this.#t.request.ttlMs),o=Math.min(Math.max(e.spareAfterMs,Ad),r);this.dueAtMs=e.world.monotonicMs()+(this.#a===void 0?o:r),t.add(this)}};var Ne=class n{claim;ballot;lastAnswerMs=0;#e;#t;#n;#r;#o;#s;#i;#a;#c;#d;constructor(e,t,r=new za(e,t)){this.#e=e,this.#t=t,this.claim=r.claim,this.ballot=r,this.#n=new ec(e,this,t)}static async runConfirmation(e,t){let r=new n(e,{request:t,minValidityMs:0,instancesToAsk:e.allInstances,cancellation:void 0,maxReplyWaitMs:j(e.settings)});return await r.run(),r}run(){return new Promise(e=>this.start(e))}start(e){let{cancellation:t,instancesToAsk:r,request:o}=this.#t;this.#a=e,o.isAcquisition&&this.#e.throttle.enter(),this.#r=this.#l();for(let s=0;s<r.length;s++)this.#p(r[s]);this.#d=t?.onCancel(()=>this.#b()),this.#n.schedule(this.lease.since.monotonicMs,r.length<this.#e.quorum.instances)}#l(){let{overlapCheck:e,instanceSelector:t}=this.#e;if(e===void 0)return;let{ttlMs:r,isAcquisition:o}=this.#t.request;return e.beforeRound(r,this.lease.since.monotonicMs)&&o?this.#u(e):e.conflict===void 0&&t.shared.length===0&&e.trustsAllVotes(this.lease.since.monotonicMs)?void 0:this.#u(void 0)}#u(e){let t={request:this.#t.request,send:r=>this.#m(r),include:r=>{this.askedInstances.includes(r)||this.step({kind:"ask-spares"})},count:(r,o)=>this.#f(r,o),releaseGrant:r=>this.pendingReleases.releaseLateGrant(r)};return new nc(this.#e,t,e)}#p(e){this.#r===void 0?this.#m(e):this.#r.ask(e)}#m(e){this.#e.batchers[e]?.send(this.#t.request,this.#h,this)}#h=(e,t)=>{du(this.#e,e)&&(this.#r??=this.#u(void 0)),this.#r===void 0?this.#f(e,t):this.#r.onReply(e,t)};#f(e,t){let r=this.#e.batchers[t],o=Wt(e);this.#t.onReply?.(e,t),e.kind==="held"&&(this.#i??=new Map).set(t,e),this.#i!==void 0&&!vr(o)&&(this.lastAnswerMs=this.ballot.elapsedMs),this.#t.request.isAcquisition?r.health.onVote(o):r.noteGracePeriod(e),this.#g(t,o,!1)}#g(e,t,r){let{ballot:o}=this;(t.kind==="granted"||t.kind==="held")&&this.#e.tokenHints.recordToken(t.token),this.#y(o.phase,r?o.countTokenRaiseVote(e,t):o.countVote(e,t)),o.roundIfStarted!==void 0&&this.#n.skipUnresponsive(),this.#c!==void 0&&!this.expectsAnswer&&this.#c(),this.#o?.onVote(e,t)}step(e){this.#y(this.ballot.phase,this.ballot.step(e))}#y(e,t){let{sharedTimer:r,settings:o}=this.#e;for(let s=0;s<t.length;s++){let i=t[s];i.kind==="decide"?(this.#n.stop(),this.#d?.(),this.#t.request.isAcquisition&&this.#e.throttle.leave(),this.#a?.()):i.kind==="ask"?(this.#p(i.instance),this.#n.schedule(o.world.monotonicMs(),!1)):i.kind==="raise"?this.#k(i.instance,i.token):$a(e)?this.pendingReleases.releaseLateGrant(i.instance):(this.#o??=new tc(r,this,this.#n.dueAtMs),this.#o.undo(i.instance,this.round,this.#n.hasResent))}t[0]?.kind==="decide"&&this.#r?.open(),!(e!=="voting"||this.ballot.phase!=="raising")&&this.#n.schedule(o.world.monotonicMs(),Rs(this.round))}#k(e,t){this.#e.batchers[e]?.send(tk(this.claim,t),r=>this.#g(e,Wt(r),!0))}resend(){this.pendingReleases.wasAcquireResent=!0,this.round.instanceStates.forEach(({kind:e},t)=>{e==="raising"?this.#k(t,this.round.token):e==="asked"&&this.#p(t)})}onPossibleGrant(e,t){this.#t.onPossibleGrant?.(e),!(!this.#t.request.isAcquisition||!$a(this.ballot.phase))&&vr(t)&&this.pendingReleases.releaseLateGrant(e)}cancel(){this.#t.request.isAcquisition&&this.#b()}#b(){this.#t.request.isAcquisition&&!this.#t.hasSuccessor?.()&&(this.pendingReleases.undoRequest??=Y(this.claim,"waiters",this.#t.request.ttlMs)),this.step({kind:"cancel"}),this.#o?.onDue()}acceptHandOver(...e){let r=this.#s===void 0&&this.#e.overlapCheck?.allowsHandOver!==!1?this.ballot.acceptHandOver(...e):void 0;return r&&new n(this.#e,{...this.#t,instancesToAsk:this.askedInstances},r)}reportRound({resources:e,purpose:t="lock"},r){this.#e.reporter.rounds.report(()=>({kind:"round",resources:e,purpose:t,value:this.claim.value,attempt:r,outcome:this.isWon?"won":this.round.hasExceededBudget?"too-late":"refused",token:this.isWon?this.token:0,tookMs:this.tookMs,verdicts:this.verdicts}))}createHolder(e){return new Ja(this.#e,this.ballot,e)}listInstancesWithoutLock(){return Fg(this.round)}onLockReleased(){this.#t.undo!==void 0&&(this.pendingReleases.undoRequest=void 0),this.ballot.onLockReleased(),this.#t.onReleased?.()}decline(){let e=Y(this.claim,"waiters",this.#t.request.ttlMs);for(let t of this.askedInstances)this.pendingReleases.send(t,e),this.#e.batchers[t]?.flush();this.onLockReleased()}get lease(){return this.ballot.lease}get round(){return this.ballot.round}get tookMs(){return this.ballot.tookMs}get isWon(){return this.ballot.phase==="won"}get token(){return this.ballot.token}get askedInstances(){let{roundIfStarted:e}=this.ballot;return e===void 0?this.#t.instancesToAsk:ja(e)}get mayGrantLate(){return!this.ballot.isUnanimous}get pendingReleases(){return this.#s??=new Za(this.#e,this.claim,this.#t.request.ttlMs,this.#t.undo),this.#s}get hasRefusal(){return this.ballot.roundIfStarted?.instanceStates.some(({kind:e})=>e==="against")??!1}get rival(){return lm([...this.#i?.values()??[]],this.ballot.elapsedMs-this.tookMs)}get rivalValues(){return[...this.#i?.values()??[]].map(({holder:e="",by:t})=>t===void 0?e:"")}get expectsAnswer(){return this.#n.expectsAnswer}onWake(e){return this.#c=e,()=>{this.#c=void 0}}get verdicts(){let{round:e}=this;return this.#e.batchers.map(({instance:t},r)=>Kn(t,Km(e,r)))}};function sr(n,e){let t=e?.describeHolder(),o=t!==void 0||n.unavailableReason!=="queued"?n.waitedMs:Number.POSITIVE_INFINITY;return{holder:t,outage:ok(n,e)??fx(n,o)}}async function rc(n,e){if(ok(n,e)!==void 0)return sr(n,e);let{context:t,cancellation:r}=n,o=e?.describeHolder()??n.describeHolder(),s=n.keys[0],i=t.settings.world.monotonicMs(),{answers:a,failures:c}=await Bt(t,{request:ni(s),select:qd,cancellation:r,awaitsSlowReplies:!1});if(r.throwIfCancelled(),!k(t.quorum,a.length)){let m=t.batchers.map((f,p)=>{let{health:h}=f,y=h.isBusyAheadOf(i)||!h.isStalledFor(f.restartRecordKeyFor(s.lock));return c[p]?.kind==="timed-out"&&y?void 0:c[p]});return{holder:o,outage:sk(n,Rt(t,m))}}let[d]=Nd(a,t.quorum),u=o??(d&&vo(d.value,d.remainingMs));return u===void 0?sr(n,e):{holder:u,outage:void 0}}function ok(n,e){return e?.describeOutage?.()??n.describeOutage()}function fx(n,e){let{context:t,options:r,unavailableReason:o,verdicts:s}=n;if(o==="too-late")return;let i=t.batchers.map(({health:a},c)=>r.waitMs===0&&s[c]?.kind!=="unanswered"?s[c]:a.describeFailure(e)??s[c]);return sk(n,Rt(t,i))}function sk({context:n},e){return k(n.quorum,e.filter(Vn).length)?void 0:e}var Xt={yieldsToOthers:()=>!1,setHolder:()=>{},leave:()=>{}},to=class{#e=new Map;#t=0;#n=new Map;#r=new Map;get size(){return new Set([...this.#e.keys(),...this.#n.keys()]).size}tryTakeTurn(e){if(!(this.#e.size>0&&!this.#c(e))){if(this.#n.size>0)for(let t of e)this.#a(t);return this.#o(e,void 0)}}waitForTurn(e,t){let r=this.tryTakeTurn(e);return r!==void 0?Promise.resolve(r):new Promise(o=>{let s={resources:e,grantTurn:o,overtakenCount:0};for(let i of e){this.#r.delete(i);let a=this.#n.get(i);a===void 0?this.#n.set(i,new Set([s])):a.add(s)}t.then(()=>{this.#d(s),o(void 0)})})}findOpenGroup(e){let t=this.#r.get(e[0]),r=o=>this.#r.get(o)===t;return t?.resources.length===e.length&&e.every(r)?t:void 0}openGroup(e){for(let t of e.resources)this.#r.set(t,e)}closeGroup(e){for(let t of e.resources)this.#r.get(t)===e&&this.#r.delete(t)}#o(e,t){let r=new lu(this,e,t);for(let o=0;o<e.length;o++)this.#e.set(e[o],r);return r}verifyHolders(e){for(let t of e)this.#e.get(t)?.holder?.verify?.()}findBlocker(e){return e.map(t=>this.#e.get(t)?.holder).find(t=>t?.describeHolder()??t?.describeOutage?.())}endTurn(e,t){for(let r=0;r<e.length;r++)this.#e.delete(e[r]);if(this.#s(),this.#n.size!==0)for(let r of e)this.#i(r,t<1?void 0:t-1)}#s(){++this.#t<512+4*this.#e.size||(this.#t=0,this.#e=new Map(this.#e))}#i(e,t){if(!this.#e.has(e)){for(let r of this.#n.get(e)??[])if(this.#c(r.resources)){this.#a(e,r),this.#d(r),r.grantTurn(this.#o(r.resources,t));return}}}#a(e,t){let[r]=this.#n.get(e)??[];r===void 0||r===t||++r.overtakenCount<3||(this.#d(r),r.grantTurn(Xt))}#c(e){for(let t=0;t<e.length;t++)if(this.#e.has(e[t]))return!1;return!0}countWaiting(e){if(this.#n.size===0)return 0;let t=0;for(let r of e)t=Math.max(t,this.#n.get(r)?.size??0);return t}#d(e){for(let t of e.resources){let r=this.#n.get(t);r?.delete(e),r?.size===0&&this.#n.delete(t)}}},lu=class{holder;#e;#t;#n;#r=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}yieldsToOthers(){return!this.#r&&this.#o()<=0}setHolder(e){this.holder=e}leave(){this.#r||(this.#r=!0,this.holder=void 0,this.#e.endTurn(this.#t,this.#o()))}#o(){return this.#n??this.#e.countWaiting(this.#t)}};var oc=class{wakeFlag=new Mr;lastReleasedValue="";#e;#t;#n;#r;#o;#s=0;constructor(e,t){this.#e=e,this.#t=t}get queueEntry(){return this.#r?.isConfirmedByQuorum===!0&&(this.#n??=this.#t.queue?.createEntry(this.wakeFlag.set)),this.#n}get isSubscribedToReleases(){return(this.#o??this.#r)?.isConfirmedByQuorum===!0}forgetWakeUps(){this.wakeFlag.clear(),this.#s=0}wakeOnDuplicateRelease(){this.lastReleasedValue="",this.#s>0&&this.wakeFlag.set()}reuseSubscription(){let{releaseFeed:e}=this.#e,{queue:t,channels:r}=this.#t;!e.isActive||(this.#r??this.#o)!==void 0||(t!==void 0?e.isOpen(t.inbox)&&this.#i(t):r.every(o=>e.isOpen(o))&&this.#a())}async subscribeToReleases(e){let{queue:t,ttlMs:r}=this.#t,o=e.some(a=>a.kind==="held"&&(a.by!==void 0||a.ignoresQueue)),s=[t!==void 0&&this.#r===void 0&&this.#i(t),(t===void 0||o)&&this.#o===void 0&&this.#a()].filter(a=>a!==!1);if(s.length===0)return!1;let i=[...e.keys()].filter(a=>e[a]?.kind==="held");return await Promise.all(s.map(a=>a.ready(r,i))),s.some(({isConfirmedByQuorum:a})=>a)}close(e){this.#n?.leave(e),this.#r?.close(),this.#o?.close()}#i({inbox:e,onOrphanedGrant:t}){let o={onMessage:(s,i)=>this.#n===void 0?t(s,i):this.#n.onMessage(s,i),onMissedMessages:this.wakeFlag.set};return this.#r=this.#e.releaseFeed.subscribe([e],o,t),this.#r}#a(){let e=t=>{t===this.lastReleasedValue?this.#s++:this.wakeFlag.set(),this.lastReleasedValue=t};return this.#o=this.#e.releaseFeed.subscribe(this.#t.channels,{onMessage:e,onMissedMessages:this.wakeFlag.set}),this.#o}};var px=100,hx=100,qe=class{channels;caller;context;waiter;localQueueNames;keepsTurnWhileHeld=!0;retryDelayMs;isOutOfTime=!1;#e;#t=!1;constructor(e,{queue:t,otherChannels:r=[],localQueueNames:o,turn:s}={}){let{services:i,keys:a,options:c}=e;this.caller=e,this.context=e.context,this.channels=[...a.map(({channel:d})=>d),...r],this.localQueueNames=o??a.map(({resource:d})=>d),this.waiter=new oc(i,{ttlMs:c.ttlMs,channels:this.channels,queue:t}),this.setTurn(s??(c.waitMs===0?Xt:void 0))}get turn(){return this.#e??Xt}awaitTurn(){return this.#e!==void 0?!0:(this.setTurn(this.caller.services.localQueue.tryTakeTurn(this.localQueueNames)),this.#e===void 0?this.#r():this.#o())}createRound(e,t){let r={hasSuccessor:()=>this.#n(),...t},{queueEntry:o}=this.waiter;if(this.waiter.forgetWakeUps(),o!==void 0)return o.createRound(this.claimOf(e),r);let s=this.buildRequest(e),{instancesToAsk:i=this.context.instanceSelector.selectFor(this.caller.keys[0].lock)}=s;return new Ne(this.context,{...r,...s,instancesToAsk:i})}onRefused(e){let t=e.flatMap(r=>r.kind==="held"&&r.by==="readers"?[r.pttlMs]:[]);t.length===0||this.caller.options.waitMs===0||(this.#t=!0,this.#i(Math.min(Math.max(...t),Z)+hx))}async awaitRetry(){let{caller:e}=this;return e.mustRepeatSplitVote?(await e.sleep(e.backoffMs()),!0):(this.#e!==void 0&&e.remainingWaitMs()>0&&await this.#s(),e.remainingWaitMs()>0?!0:this.isOutOfTime||X(this.context)?!1:(this.isOutOfTime=!0,this.waiter.queueEntry?.withdraw(e,this.waiter.wakeFlag)??!1))}takeHandedOverLock(){let e=this.waiter.queueEntry?.takeHandedOverLock();return e!==void 0&&this.caller.recordRound(e),e}findBlocker(){let{caller:e,context:t}=this;return e.options.waitMs>0&&this.needsHolderQuery&&!X(t)?rc(e,this.findLocalBlocker()):this.inferBlocker()}inferBlocker(){return sr(this.caller,this.findLocalBlocker())}onFinished(e){this.waiter.close(e!==void 0),this.cleanUp(e!==void 0),(e===void 0||!this.keepsTurnWhileHeld)&&this.turn.leave()}get needsHolderQuery(){return this.context.batchers.some(({isSharded:e})=>e)}findLocalBlocker(){return this.#e===void 0?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}get maxRetryDelayMs(){return Z}claimOf(e){return{resources:this.caller.keys,value:e}}buildRequest(e){return{request:ti(this.claimOf(e),this.caller.options.ttlMs,this.context.tokenHints.highest)}}cleanUp(e){this.#t&&!e&&this.#i(0)}setTurn(e){this.#e=e,e?.setHolder(this.caller)}async waitInProcess(e,t,r=Number.POSITIVE_INFINITY){let{caller:o}=this,s=o.waitedMs+r,i=()=>Math.min(o.remainingWaitMs(),s-o.waitedMs),a=()=>!e()&&i()>0&&!o.cancellation.isCancelled,c=Math.min(px,o.remainingWaitMs()/2);for(;a();c=Z){let d=Math.min(c,i());await O(this.context.settings.world,d,o.cancellation,t),a()&&o.services.localQueue.verifyHolders(this.localQueueNames)}}#n(){return this.turn===Xt||this.context.cancellations.isClosed?!1:this.caller.services.localQueue.countWaiting(this.localQueueNames)>0&&!this.turn.yieldsToOthers()}async#r(){let e=()=>{},t=this.caller.services.localQueue.waitForTurn(this.localQueueNames,new Promise(r=>e=r)).then(r=>this.setTurn(r));return await this.waitInProcess(()=>this.#e!==void 0,nt(t)),e(),await t,this.caller.cancellation.throwIfCancelled(),this.#e!==void 0&&this.#o()}#o(){let{caller:e}=this;this.waiter.reuseSubscription();let t=e.services.releaseFeed.remainingYieldMs(this.channels);return t<=0||e.sleep(Math.min(t,e.remainingWaitMs())).then(()=>!0)}async#s(){let{caller:e,waiter:t,retryDelayMs:r,maxRetryDelayMs:o}=this;if(r===void 0&&Sn(this.context))return e.awaitReconnect(()=>sr(e,void 0));let{verdicts:s,unavailableReason:i}=e,a=e.splitVotes.count>0,c=!a&&(i==="behind"||s.some(({kind:u})=>u==="held"));if(c&&await t.subscribeToReleases(s))return;e.isRefusedWithoutHolder(t.lastReleasedValue)&&t.wakeOnDuplicateRelease();let d=s.flatMap(u=>u.kind==="held"&&u.pttlMs>=0?[u.pttlMs]:[]);await e.awaitRetry({waker:!a||t.queueEntry!==void 0?t.wakeFlag:void 0,expiriesMs:c&&t.isSubscribedToReleases?d:void 0,maxMs:o,retryDelayMs:r})}#i(e){let t=Ty(this.caller.keys,e,this.context.values.nextName());for(let r of this.context.batchers)r.send(t,()=>{})}};var yx=3,sc=class extends qe{keepsTurnWhileHeld=!1;#e;constructor(e,t){super(e,{localQueueNames:[]}),this.#e=t,e.splitVotes.allowRechecks(yx)}buildRequest(e){let{ttlMs:t}=this.caller.options,{slot:r}=this.#e,{tombstoneMs:o}=this.context.settings,s={resources:this.caller.keys,value:e,...r!==void 0&&{slot:r}},i={ttlMs:t,tombstoneMs:o,sender:this.#e};return{request:Ry(s,i),undo:vy(s,i),instancesToAsk:this.context.allInstances}}onRefused(e){let{quorum:t,settings:r}=this.context;if(!(e.filter(({kind:o})=>o==="lost").length<en(t))&&!(e.some(({kind:o})=>o==="granted")&&this.caller.splitVotes.spendRecheck()))throw new I({resources:this.#e.resources,reason:"lost",atMs:r.world.nowMs(),verdicts:e,detail:"can't be adopted: it has been adopted before, has expired, or is on other servers"})}};var ik=`
local tagged = read_head()

local function leave(queue, alive, waiter)
redis.call('ZREM', queue, waiter)
redis.call('ZREM', alive, waiter)
end

local function purge(queue, alive)
for _, waiter in ipairs(redis.call('ZRANGEBYSCORE', alive, '-inf', now_ms())) do
leave(queue, alive, waiter)
end
end

local function next_ticket(queue, waiter)
local mine = redis.call('ZSCORE', queue, waiter)
local last = redis.call('ZREVRANGE', queue, 0, 0, 'WITHSCORES')[2]
return tonumber(mine) or (tonumber(last) or 0) + 1
end


local function stay(first, last, waiter, given_ticket, life_ms)
local ahead, ticket = 0, given_ticket or 0
for i = first, last, 2 do
purge(KEYS[i], KEYS[i + 1])
ticket = given_ticket or math.max(ticket, next_ticket(KEYS[i], waiter))
end
for i = first, last, 2 do
local queue, alive = KEYS[i], KEYS[i + 1]
redis.call('ZADD', queue, string.format('%.0f', ticket), waiter)
redis.call('ZADD', alive, string.format('%.0f', now_ms() + life_ms), waiter)
for key = i, i + 1 do
if redis.call('PTTL', KEYS[key]) < life_ms then
redis.call('PEXPIRE', KEYS[key], life_ms)
end
end
ahead = math.max(ahead, redis.call('ZRANK', queue, waiter))
end
return string.format('place ahead=%d ticket=%.0f', ahead, ticket)
end

local publish, answers, key = ARGV[3], {}, 2
for arg = 4, #ARGV, 5 do
local count, waiter, ticket, life_ms, action = unpack(ARGV, arg, arg + 4)
local last = key + 2 * count - 1
if action == 'stay' then
answers[#answers + 1] = stay(key, last, waiter, tonumber(ticket), tonumber(life_ms))
else
for i = key, last, 2 do
leave(KEYS[i], KEYS[i + 1], waiter)
if action == 'give-up' and redis.call('EXISTS', KEYS[i]) == 1 then
redis.pcall(publish, KEYS[i], waiter)
end
end
answers[#answers + 1] = 'left'
end
key = last + 1
end
return tagged(table.concat(answers, '\\n'))
`;var ak=[fa,v,S,E,l,M,ik].join(`
`);var xs={name:"queue",source:ak,head:"head",callArgs:["publish"],keys:["by_ticket","by_deadline"],args:["count","waiter","ticket","life_ms","action"]};function ck(n,e,{waiter:t,ticket:r,lifeMs:o}){return{script:xs,keys:n.flatMap(s=>T(xs.keys,{by_ticket:s.queueKey,by_deadline:s.livenessKey})),args:T(xs.args,{count:n.length,waiter:t,ticket:r>0?r:"new",life_ms:o,action:e}),parse:s=>s[0]==="left"?{kind:"left"}:kx(s)}}function kx(n){let[e,t]=[B(n,"ahead"),B(n,"ticket")];return n[0]==="place"&&e>=0&&t>=0?{kind:"place",aheadCount:e,ticket:t}:void 0}var bx=2e3,uu=500,wx=2,Rx=1e3;function vx(n,{resource:e}){return{queueKey:fe(`${n}line:`,e).lock,livenessKey:fe(`${n}alive:`,e).lock}}var ic=class extends qe{#e;#t;#n=0;#r;#o=0;#s=Number.POSITIVE_INFINITY;#i=Number.POSITIVE_INFINITY;constructor(e){let t=e.keys.map(r=>vx(e.context.settings.prefix,r));super(e,{otherChannels:t.map(({queueKey:r})=>r),turn:Xt}),this.#e=t,this.#t=e.context.values.nextName()}async awaitTurn(){let{caller:e,waiter:t}=this;e.options.waitMs>0&&t.reuseSubscription(),t.forgetWakeUps();let r=await this.#a();if(e.cancellation.throwIfCancelled(),r)return!0;await this.#d(),e.unavailableReason="behind";let o=e.splitVotes.hasRechecksLeft&&e.options.waitMs===0;return e.splitVotes.record(o,this.#o,!1),!1}get needsHolderQuery(){return this.caller.unavailableReason==="behind"||super.needsHolderQuery}get maxRetryDelayMs(){return this.caller.splitVotes.hasRechecksLeft?Math.min(this.#o,uu):uu}async#a(){let e=this.context.settings.world.monotonicMs();if(this.#r!==void 0&&e-this.#r<uu)return!0;let t=await this.#u(),r=Math.max(...t.map(a=>a.ticket),this.#n),o=t.every(a=>a.ticket===r);this.#n=r,this.#o=this.context.settings.world.monotonicMs()-e,o?this.caller.splitVotes.spendRecheck():(this.caller.splitVotes.allowRechecks(wx),t=await this.#u());let{quorum:s}=this.context,i=!k(s,t.length)||k(s,t.filter(({aheadCount:a})=>a===0).length);return this.#r=i?e:void 0,this.#c(Math.min(...t.map(({aheadCount:a})=>a)),e),i}#c(e,t){e>=this.#s||(this.#s=e,this.#i=t+Rx)}async#d(){let{caller:e}=this;if(!e.options.waitsOutGrace||this.context.settings.world.monotonicMs()<this.#i)return;this.#i=Number.POSITIVE_INFINITY;let{outage:t}=await rc(e,void 0);t!==void 0&&e.recordOutage(t)}cleanUp(e){super.cleanUp(e);let t=this.#l(e?"leave":"give-up");for(let r of this.context.batchers)r.send(t,()=>{})}#l(e){return ck(this.#e,e,{waiter:this.#t,ticket:this.#n,lifeMs:bx})}async#u(){let{caller:e,context:t}=this,r=e.unansweredSinceMs??t.settings.world.monotonicMs(),{answers:o,failures:s}=await Bt(t,{request:this.#l("stay"),ttlMs:e.options.ttlMs,maxReplyWaitMs:e.remainingReplyWaitMs(r),cancellation:e.cancellation,select:i=>i.kind==="place"?i:void 0,isEnough:i=>Sx(i,t.quorum)});if(e.unansweredSinceMs=k(t.quorum,o.length)?void 0:r,e.unansweredSinceMs===void 0||e.timeUntilDeadlineMs(r)>0)return o;throw e.cancellation.throwIfCancelled(),e.attempts++,e.createError({holder:void 0,outage:Rt(t,s)})}};function Sx(n,e){let t=n.filter(({aheadCount:r})=>r===0).length;return k(e,t)||k(e,n.length-t)}var dk=`











`;var lk=`
local tagged, record = read_record(1)
if not record.is_checked then
return tagged('unchecked')
end




local QUEUE_TTL_MS = 3000

local function enqueue(queue, ticket, waiter, ttl_ms, value)
redis.call('ZADD', queue, ticket, string.format('%s %s 00%.0f %s', waiter, ttl_ms, now_ms(), value))
redis.call('PEXPIRE', queue, QUEUE_TTL_MS)
end


local function leave(queue, ticket, waiter)
local count = 0
for _, entry in ipairs(redis.call('ZRANGEBYSCORE', queue, ticket, ticket)) do
if string.match(entry, '^%S+') == waiter then
count = count + redis.call('ZREM', queue, entry)
end
end
return count
end


local function is_unheard(channel)
return redis.pcall('PUBSUB', 'NUMSUB', channel)[2] == 0 and (redis.pcall('PUBSUB', 'SHARDNUMSUB', channel)[2] or 0) == 0
end


local function reserve(first, count, reservation)
for i = 1, count do
local lock = KEYS[first + 3 * (i - 1)]
if redis.call('EXISTS', lock) == 1 and not token_of(redis.call('MGET', lock)[1], reservation) then
return KEYS[first + 3 * count - 1 + i]
end
redis.call('SET', lock, reservation .. '|0', 'PX', QUEUE_TTL_MS)
end
end

local refused = refusal(record)

local function wait(first, count, value, ttl_ms, least_token, ticket, waiter, replaced, action)
local last, left = first + 3 * count - 1, 0
for i = 1, count do
left = left + leave(KEYS[last + i], ticket, waiter)
end
if action == 'leave' then
return 'released ' .. left
end
local answer = refused or grant(record, first, last, value, ttl_ms, least_token, replaced)
if not string.find(answer, '^held') then
return answer
elseif is_gathering(waiter) then
enqueue(reserve(first, count, replaced), ticket, waiter, ttl_ms, replaced)
return answer
end
local lock, queue = KEYS[first], KEYS[last + 1]
enqueue(queue, ticket, waiter, ttl_ms, value)

local holder = redis.call('MGET', lock)[1]
if holder and not string.find(holder, '@', 1, true) then
answer = answer .. ' hands_over=no'
end
return is_unheard(inbox_of(lock, queue, waiter, record.is_plain)) and answer .. ' subscribed=no' or answer
end

backups.restore(record)
local answers, key = {}, 3
for arg = 6, #ARGV, 8 do
local count, value, ttl_ms, least_token, ticket, waiter, replaced, action = unpack(ARGV, arg, arg + 7)
answers[#answers + 1] = wait(key, tonumber(count), value, ttl_ms, tonumber(least_token), ticket, waiter, replaced, action)
key = key + 4 * count
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var uk=[dk,ee,v,S,E,l,M,l,l,D,Q,l,te,ce,l,l,Ue,l,l,w,l,b,b,ne,l,b,re,l,l,l,de,le,w,l,l,w,oe,l,ue,me,we,l,kt,l,pe,l,$,rn,wr,l,Kr,Qr,$r,lk].join(`
`);var no={name:"wait",source:uk,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone"],lastKeys:["queue"],args:["count","value","ttl_ms","least_token","ticket","waiter","replaced","action"]};function ro(n,e){return{ticket:n,client:`*${e}`,previousValue:e}}function oo(n,e,t,r){return{...mk(n,r,{action:"acquire",ttlMs:e,hint:t}),parse:Ze,claim:n,ttlMs:e,isAcquisition:!0}}function ir(n,e){return{...mk(n,e,{action:"leave",ttlMs:0,hint:0}),parse:ct}}function mk({resources:n,value:e},{ticket:t,client:r,previousValue:o},{action:s,ttlMs:i,hint:a}){let c={count:n.length,value:e,ttl_ms:i,least_token:a+1,ticket:t,waiter:r,replaced:o,action:s},d=[...P(no.keys,n,e),...P(no.lastKeys,n)];return{script:no,keys:d,args:T(no.args,c)}}function ar(n){let[e="",t,r,o]=n.split(" "),s={value:e,token:Number(t),waitedMs:Number(r),slot:o?Number(o):void 0};return Number.isSafeInteger(s.token)&&s.waitedMs>=0?s:void 0}var fk=1e3,ac=class extends qe{#e;constructor(e){super(e);let{world:t}=e.context.settings;this.#e={kind:"waiting",ticket:t.nowMicros(),durationMs:fk,endsAtMs:t.monotonicMs()+fk}}buildRequest(e){let{keys:t,options:r}=this.caller,o=this.context.settings.world.monotonicMs();o>=this.#e.endsAtMs&&this.#t(e,o);let s=this.#e;if(s.kind==="waiting")return super.buildRequest(e);let i=ro(s.ticket,s.reservation.value);return{request:oo({resources:t,value:e},r.ttlMs,this.context.tokenHints.highest,i)}}cleanUp(e){super.cleanUp(e),(!e||this.context.batchers.length>1)&&this.#n()}#t(e,t){this.#n();let r=this.#e,o=2*r.durationMs;this.#e={kind:"gathering",ticket:r.kind==="gathering"?this.context.settings.world.nowMicros():r.ticket,reservation:{resources:this.caller.keys,value:Ys(e)},durationMs:o,endsAtMs:t+o}}#n(){if(this.#e.kind==="waiting")return;let{reservation:e,ticket:t}=this.#e,r=ir(e,ro(t,e.value)),o=Y(e,"waiters",this.caller.options.ttlMs);for(let s of this.context.batchers)for(let i of[r,o])s.send(i,()=>{})}};var so=class extends qe{keepsTurnWhileHeld=!1;member;isFollower=!1;#e;constructor(e,t,r){super(e,r),this.#e=t}awaitTurn(){let{group:e}=this.#e;if(e===void 0)return!0;this.member??=this.joinGroup(e);let t=this.member,r=()=>(this.caller.cancellation.throwIfCancelled(),this.isFollower=!(t.isAdmitted&&t.isLeader),this.isFollower||this.waiter.reuseSubscription(),t.isAdmitted);return this.setTurn(t),t.isAdmitted?r():this.waitInProcess(()=>t.isAdmitted,t).then(r)}async awaitRetry(){return this.isFollower?this.caller.remainingWaitMs()<=0?!1:(this.caller.describeOutage()!==void 0&&(this.caller.unavailableReason="queued"),this.member?.isAdmitted&&this.member.stepBack(),this.member?.group.admitWaiting(),!0):super.awaitRetry()}findLocalBlocker(){return this.isFollower?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}onFinished(e){super.onFinished(e),this.#e.leave()&&this.onLastCallerFinished?.(e!==void 0)}};var Tx=20,xx=5;function mu({channel:n},e){return`${n}:to:${e}`}function cc({services:n,context:e,options:t,keys:r}){let[o,s]=[r[0],e.values.clientId],i=mu(o,s);return{inbox:i,onOrphanedGrant:(a,c)=>n.onOrphanedGrant(o,a,c),createEntry:a=>{let c=e.settings.world.nowMicros();return new Ms(n,{keys:o,client:s,inbox:i,ticket:c,ttlMs:t.ttlMs,wake:a})}}}var Ms=class{services;context;params;grants=new Map;lastRound;#e=[];#t="-";#n=!1;#r=[];#o;constructor(e,t){this.services=e,this.context=e.context,this.params=t}createRound(e,t){let{instanceSelector:r,tokenHints:o}=this.context,{keys:s,ttlMs:i,inbox:a}=this.params,c=[...new Set([...r.selectForQueue(s.lock),...this.#a(),...this.grants.keys()])];this.#s(),this.#t=this.lastRound?.claim.value??"-",this.#i();let d=oo(e,i,o.highest,this.#c()),u=this.services.releaseFeed.followRequest(a),m=()=>this.services.unreleasedLocks.delete(e.value);return this.#e=c,this.lastRound=new Ne(this.context,{...t,request:d,instancesToAsk:c,onReply:u,onReleased:m}),this.lastRound}onMessage(e,t){let{keys:r,wake:o}=this.params,s=ar(e);this.#n||=e==="try",e==="later"?this.#o??=this.context.settings.world.setTimer(o,xx):s===void 0?o():s.value===this.lastRound?.claim.value?this.addGrant(t,s):(s.value!==this.#t||!this.#e.includes(t))&&this.services.onOrphanedGrant(r,e,t)}takeHandedOverLock(){let e=this.grants.size>0?this.lastRound?.acceptHandOver(this.grants):void 0;if(e!==void 0)return this.lastRound=e,this.#i(),e}async withdraw(e,t){let[r,o,s]=[this.lastRound,this.#a(),this.#r];if(r===void 0||o.length===0||this.#n)return this.#n;let i=ir(r.claim,this.#c());t.clear();for(let a of o)this.context.batchers[a]?.send(i,c=>{Yt(c)===1&&s.push(a),t.set()});return await e.sleep(Math.min(2*r.tookMs,C(this.context.settings,this.params.ttlMs)),t),this.#n}leave(e){let t=this.lastRound;if(t===void 0){this.#i();return}e&&this.services.unreleasedLocks.add(t.claim.resources[0].lock,t.claim.value);let r=new Set([...this.#a(),...e?[]:this.grants.keys()]);this.#s();for(let o of r)this.context.batchers[o]?.send(ir(t.claim,this.#c()),()=>{}),e||cr(this.context.batchers[o],t.claim,this.params.ttlMs);this.#i()}#s(){let e=this.lastRound;if(e===void 0||this.#t==="-"||e.isWon&&!e.mayGrantLate)return;let{verdicts:t,askedInstances:r,claim:o}=e,s=Y({...o,value:this.#t},"nobody",this.params.ttlMs);for(let i of r)["held","granted"].includes(t[i]?.kind??"")||this.context.batchers[i]?.send(s,()=>{})}addGrant(e,t){let{quorum:r,settings:o,tokenHints:s}=this.context,{wake:i}=this.params;s.recordToken(t.token),this.grants.set(e,t),this.#n=!0,k(r,this.grants.size)?i():this.#o??=o.world.setTimer(i,Tx)}#i(){this.grants.clear(),this.#n=!1,this.#r=[],this.#o?.cancel(),this.#o=void 0}#a(){let e=this.lastRound;if(e===void 0||e.isWon&&!e.mayGrantLate)return[];let{verdicts:t,askedInstances:r}=e;return r.filter(o=>["held","unanswered"].includes(t[o]?.kind??"")&&!this.#r.includes(o))}#c(){return{ticket:this.params.ticket,client:this.params.client,previousValue:this.#t}}};function cr(n,e,t){n?.send(Y(e,"waiters",t),()=>{})}var Mx=3,fu=1e3,dc=class{#e;#t;#n=0;#r;constructor(e){this.#e=e,this.#t=e.context.settings.world.nowMicros()}recordRefusal(e){e.some(({kind:t})=>t==="held")&&this.#n++}queueIfStarving(e){let{keys:t,context:r}=this.#e;if(this.#n<Mx||t.length>1)return;this.leaveQueue();let o={resources:t,value:Ys(e)};this.#r={claim:o,instances:r.instanceSelector.selectForQueue(t[0].lock)};let s=ro(this.#t,o.value);this.#o(i=>oo(i,fu,r.tokenHints.highest,s),{onPossibleGrant:i=>cr(r.batchers[i],o,fu)}),lt(r)}leaveQueue(){this.#o(e=>ir(e,ro(this.#t,e.value)))}release(e){this.#o(t=>Y(t,e,fu))}#o(e,t){if(this.#r===void 0)return;let r=e(this.#r.claim);for(let o of this.#r.instances)this.#e.context.batchers[o]?.send(r,()=>{},t)}};var lc=class extends so{#e;#t;constructor(e,t){let r=t.enter(e,e.resources);super(e,r),this.#e=r.state,this.#t=new dc(e)}joinGroup(e){return e.join(t=>this.#e.trySpend()||t)}buildRequest(e){let{keys:t,options:r}=this.caller;return this.#t.release("nobody"),{request:Kg({resources:t,value:e,mode:"shared"},r.ttlMs,this.context.tokenHints.highest)}}afterRequest(e){this.waiter.isSubscribedToReleases&&this.#t.queueIfStarving(e)}onRefused(e){this.#t.recordRefusal(e),this.#e.recordRefusal()}cleanUp(e){e&&this.#e.recordGrant(),this.#t.leaveQueue(),this.#t.release("waiters")}};var uc=class{#e=Number.POSITIVE_INFINITY;trySpend(){return this.#e===0?!1:(this.#e--,!0)}recordRefusal(){this.#e=0}recordGrant(){this.#e+=16}};var mc=class{#e=new Map;findGrant(e){return this.#e.get(e)?.grant}holdBack(e,t){this.#e.set(e,t),e.group.admitWaiting(),e.group.leader?.wake();let{budgetMs:r,tookMs:o,elapsedMs:s}=t.grant.ballot;return o+(r-o)*.25-s}claim(e){let t=this.findGrant(e);return t!==void 0&&t.ballot.elapsedMs>=t.ballot.budgetMs&&this.release(e),this.#e.delete(e)?t:void 0}release(e){this.findGrant(e)?.decline(),this.#e.delete(e)}takeFromYounger(e,t){let r=e;for(let s of this.#e.keys())s.rank>r.rank&&(r=s);let o=this.#e.get(r);if(!(r===e||o===void 0))return Cx(t,o.terms)?this.#e.set(e,o):o.grant.decline(),this.#e.delete(r),r.stepBack(),o.grant.claim.slot}};function Cx(n,e){return n.ttlMs===e.ttlMs&&n.minValidityMs===e.minValidityMs&&n.label===e.label}var Ax=64,Ox=[...new Array(cn).keys()],Lx=256,fc=class{count;areShort=!1;nextFreeInMs=Z;hasFoundFree=!0;heldBack=new mc;#e;#t;#n;#r;#o;#s;#i;#a=[];#c=new Map;#d;#l;#u=!1;constructor({services:e,resources:t,options:r},o){this.count=r.permits,this.#e=e,this.#r=t[0],this.#t=o,this.#n=`${this.count} ${this.#r}`,this.#o=r.ttlMs,this.#s=r.waitMs>0,this.#i=Ox.slice(0,this.count),this.#d=this.#i.slice()}get hasFree(){return this.#d.length>0}get isScanning(){return this.#l!==void 0}keysOf(e){return this.#a[e]??=Ht(this.#e.context.settings.prefix,this.#r,e),this.#a[e]}takeFree(){return this.#y(this.#d)}takeHint(){let e=this.#t.get(this.#n);if(!(e===void 0||this.#g()>=e.expiresAtMs))return e.free.length===0&&this.#t.delete(this.#n),this.#y(e.free)??"used-up"}guess(){return this.#k(this.count)}release(e,t,r){cr(this.#e.context.batchers[r],{resources:[this.keysOf(t)],value:e},this.#o)}abandon(e){this.#c.size<Ax&&this.#c.set(Nn(e),e)}get isWorthSampling(){let{sampledPermits:e}=this.#e.context.safeguards.limits;return this.count>=2*e&&!this.#u&&!this.isScanning}async sample(){let{context:e}=this.#e,t=this.#i.slice(0,e.safeguards.limits.sampledPermits),r=t.length===this.count?t:[...new Set(t.map(()=>this.guess()))],o=this.#g();this.#u=!0;let s=await Un(e,{request:ds(r.map(c=>this.keysOf(c))),ttlMs:this.#o,select:c=>c.kind==="down"?void 0:c.permits,isEnough:({length:c})=>k(e.quorum,c)});this.#u=!1;let i=c=>s.filter(d=>d[c]?.kind==="free").length,a=r.filter((c,d)=>k(e.quorum,i(d)));return this.#f(a,r.length,o),this.#y(a)}scan(){this.#s&&(this.#d=[]);let e=this.#g();return this.#l??=this.#h().then(t=>{let{votes:r}=this.#e.context.quorum,o=this.#i.map(s=>t.map(i=>i[s]).sort((i,a)=>i-a)[r-1]??Z);this.#l=void 0,this.#d=this.#i.filter(s=>o[s]===0),this.hasFoundFree=this.hasFree,this.#f(this.#d,this.count,e),this.nextFreeInMs=Math.min(Z,...o.filter(s=>s>0))}),this.#l}scanForAbandoned(){if(this.#c.size===0)return;let{cleanUps:e}=this.#e,t=this.#h().then(()=>e.delete(t));e.add(t)}sweepAbandoned(){let{context:e}=this.#e;for(let t of this.#p().values()){let r=Y({resources:this.#m(),value:t},"sweep",0);for(let o of e.batchers)o.send(r,()=>{})}}#p(){let e=new Map(this.#c);return e.size>0&&lt(this.#e.context),e}#m(){return this.#i.map(e=>this.keysOf(e))}async#h(){let{context:e}=this.#e,{clientId:t}=e.values,r=this.#p(),o=await Un(e,{request:ds(this.#m(),this.#s?t:void 0),ttlMs:this.#o,select:(s,i)=>{if(s.kind!=="down")return s.permits.map((a,c)=>{if(a.kind==="free")return 0;let d=r.get(a.ownName??"");return d!==void 0&&this.release(d,c,i),a.remainingMs??Z})},isEnough:({length:s})=>k(e.quorum,s)});if(k(e.quorum,o.length))for(let s of r.keys())this.#c.delete(s);return o}#f(e,t,r){let{safeguards:o,settings:s}=this.#e.context,i=e.length>0&&e.length<=t*o.limits.busyFreeShare;this.#t.delete(this.#n),i&&(this.#t.size>=Lx&&this.#t.clear(),this.#t.set(this.#n,{free:e,expiresAtMs:r+C(s,this.#o)}))}#g(){return this.#e.context.settings.world.monotonicMs()}#y(e){return e.length>0?e.splice(this.#k(e.length),1)[0]:void 0}#k(e){return Math.floor(this.#e.context.settings.world.random()*e)}};var Px=/^[\w:./-]+$/;function pk(n,e=process.platform==="win32"){return Px.test(n)?n:e?`"${n}"`:Ix(n)}function Ix(n){return`'${n.replaceAll("'","'\\''")}'`}var Nx="lock:";function io(n,e){let t=s=>s.kind==="quarantined"&&s.why==="emptied",r=s=>s.kind==="granted"||s.kind==="held"||s.kind==="quarantined"&&s.why!==void 0&&!t(s);return e.restartPolicy.quarantinesNewServers&&n.some(t)&&!n.some(r)&&!e.batchers.some(({hasSeenDataLoss:s})=>s)?[`If this Redis is new, end the wait with \`${qx(e)}\`, plus your login if it needs one`,"Never run that on a Redis that has restarted, been emptied or replaced another, or two clients can hold the same lock"]:[]}function qx({batchers:n,settings:e,profile:t}){let r=n.map(({instance:i})=>i.locate?.());return[...Map.groupBy(r,i=>(i?.keyPrefix??"")+e.prefix)].map(([i,a])=>{let c=a.flatMap(u=>["--url",Fx(u,t.layout.database)]);return`npx tidelock resume-locks --new-server ${(i===Nx?c:[...c,"--prefix",i]).map(u=>pk(u)).join(" ")}`}).join(" && ")}function Fx(n,e){let t=e??n?.database??"DATABASE",[,r,o]=/^\[?([^/\]]+)\]?:(\d+)$/.exec(n?.address??"")??[];if(n?.address!==void 0&&r===void 0&&t===0)return`unix://${n.address}`;let s=r===void 0?"HOST:PORT":`${r.includes(":")?`[${r}]`:r}:${o}`;return`${n?.isTls?"rediss":"redis"}://${s}${t===0?"":`/${t}`}`}var Dx=3e4,Vx="The grace period is this long because a client has set maxTtlMs",Hx="The connection was reset before the first reply. Check whether Redis requires a password or TLS",hk="That is this process. If these calls are nested, both need reentrant: true and the same Redlock object. Keep it in globalThis if your module is loaded more than once",Wx="Its hash slot is moving to another node, and grants new locks again when that is finished";function Fe(n,e){let r=n.flatMap(o=>o.kind==="quarantined"?[o.leftMs]:o.kind==="down"||o.kind==="timed-out"?[Number.POSITIVE_INFINITY]:[]).sort((o,s)=>s-o)[e.mayBeSilent]??0;return Number.isFinite(r)?r:0}var pc=20,Bx=["granted","held","quarantined","unrecovered"];function hc(n,e){let t=n.some(({kind:o})=>Bx.includes(o)),r=n.map(o=>o.kind==="unrecovered"||o.kind==="amnesiac"&&t?{...o,kind:"quarantined",leftMs:pc}:o);return Fe(r,e)}function ao(n,e){let t=n.filter(r=>r.kind==="down"&&ny(r.cause));return ie(e,t.length)||So(n)!==void 0}function pu(n,e){if(n.some(t=>t.kind==="quarantined"&&t.isTakingOver))return`Locks are paused for ${Math.ceil(e/1e3)} s more, for a move to this Redis. If you ran tidelock pause-locks, you can run tidelock resume-locks once nobody holds a lock from the old one`}function hu({quorum:n,restartPolicy:e},t=!0){let r=n.mayBeSilent===0?"use a majority of three independent servers":"let each server's grace period end before you restart the next";if(!t)return`To avoid this pause, ${r}`;let s=e.quarantinesNewServers&&!e.hasShortcuts?", but only without quarantineNewServers":"";return`To avoid this pause, ${r}. Or, if a SQL fence guards all your writes or two holders would only waste work, restart: 'nothing' turns the grace period off${s}`}function yu({batchers:n}){return n.flatMap(({stuckConnection:e})=>e.describe()??[]).slice(0,1)}function co(n,e,t=!0){let r=So(n);if(r!==void 0)return[r.advice];let o=Fe(n,e.quorum),s=n.flatMap(u=>u.kind==="down"?[u.cause]:[]),i=yu(e);if(i.length>0&&o===0)return i;if(s.some(Rn))return[Wx];let a=n.some((u,m)=>!e.batchers[m]?.instance.hasRunScript&&Gx(u));if(o===0)return a?[Hx]:[];let c=pu(n,o);return c!==void 0?[c]:[`Redis may have lost locks that are still held, so it grants new ones again in ${Math.ceil(o/1e3)} s`,...o>Dx?[Vx]:[],...io(n,e),hu(e,t)]}function Gx(n){return n.kind==="down"&&Dl(n.cause)?!0:n.connectionError!==void 0&&Dl(n.connectionError)}function yk({services:n,context:e,options:t},r){let o=r.keysOf(0),s=`+${r.count}.${e.values.clientId}`,i=`${o.queue}:to:${s}`,a=e.settings.world.nowMicros();return{inbox:i,onOrphanedGrant:(c,d)=>n.onOrphanedGrant(r.keysOf(ar(c)?.slot??0),c,d),createEntry:c=>new Cs(n,{keys:o,client:s,inbox:i,ticket:a,ttlMs:t.ttlMs,wake:c},r)}}var Cs=class extends Ms{#e;constructor(e,t,r){super(e,t),this.#e=r}get offeredSlot(){let e=[...this.grants.values()].map(({slot:r})=>r),t=r=>e.filter(o=>o===r).length;return e.toSorted((r,o)=>t(o)-t(r))[0]}createRound(e,t){return this.#t(e.slot),super.createRound(e,t)}onMessage(e,t){let r=ar(e);r===void 0?super.onMessage(e,t):r.value===this.lastRound?.claim.value?this.addGrant(t,r):this.services.onOrphanedGrant(this.#e.keysOf(r.slot??0),e,t)}takeHandedOverLock(){let e=this.offeredSlot;if(e===void 0||this.context.settings.waitForDisk)return;let t=this.lastRound?.acceptHandOver(this.grants,{resources:[this.#e.keysOf(e)],slot:e});return this.lastRound=t??this.lastRound,t}leave(){this.#t(this.lastRound?.claim.slot),super.leave(this.lastRound?.isWon===!0)}#t(e){for(let[r,{value:o,slot:s=0}]of this.grants)s!==e&&this.#e.release(o,s,r);let t=this.lastRound;t?.isWon===!1&&t.askedInstances.some(r=>!this.grants.has(r))&&this.#e.abandon(t.claim.value)}};var gk=3,Ux=128,Kx=8,Qx=3,yc=class extends so{#e;#t;#n;#r=0;#o=!1;#s=!1;constructor(e,t){let{resources:r,options:o}=e,s=[`${o.permits} permits of ${r[0]}`],i=t.enter(e,s),a=i.state,c=o.waitMs>0?yk(e,a):void 0;super(e,i,{queue:c,localQueueNames:s}),this.#e=a}get#i(){return this.member&&this.#e.heldBack.findGrant(this.member)}awaitTurn(){let e=o=>o&&this.#i===void 0,t=super.awaitTurn(),r=t===!0?this.#c():t;return typeof r=="boolean"?e(r):r.then(e)}onRefused(e){this.#n=e}async awaitRetry(){let e=this.#n;if(this.#n=void 0,this.#i!==void 0)return!0;if(this.isOutOfTime)return!1;let{hasWonTieBreak:t,count:r}=this.caller.splitVotes;if(e!==void 0&&t&&r<=Qx)return!0;let o=e!==void 0&&(await this.#l(e)||await this.#h(e));return this.caller.cancellation.throwIfCancelled(),o||super.awaitRetry()}takeHandedOverLock(){return(this.member&&this.#e.heldBack.claim(this.member))??super.takeHandedOverLock()}async accept(e){let{caller:t,member:r}=this,{heldBack:o}=this.#e;if(r===void 0||r.isLeader)return e;let s=o.holdBack(r,{grant:e,terms:t.options});if(await this.waitInProcess(()=>r.isLeader||this.#i!==e,r,s),t.cancellation.throwIfCancelled(),this.#i===e&&o.claim(r)===e)return e;if(t.forgetRound(),t.remainingWaitMs()<=0)throw t.createError(await this.findBlocker())}onLastCallerFinished(e){e?this.#e.scanForAbandoned():this.#e.sweepAbandoned()}get maxRetryDelayMs(){return this.#e.nextFreeInMs}joinGroup(e){let t=this.#e,r=e.join(o=>(this.#t=void 0,t.areShort&&!o?!1:this.#g()||this.#y()||o&&!t.isScanning));return r.onWake(this.waiter.wakeFlag.set),r}claimOf(e){this.#t??=(this.member===void 0?this.#e.takeFree():void 0)??this.#e.guess();let t=this.#a?.offeredSlot??this.#t;return{resources:[this.#e.keysOf(t)],value:e,slot:t}}cleanUp(e){if(this.member===void 0)return;this.#e.heldBack.release(this.member);let{isLeader:t,group:r}=this.member,o=t&&this.caller.cancellation.isCancelled;!e&&!o||(t&&(this.#e.areShort=!1),!this.#o&&!this.#e.hasFree&&r.waitingCount>0&&this.#b())}get#a(){let{queueEntry:e}=this.waiter;return e instanceof Cs?e:void 0}#c(){if(this.caller.attempts>0||this.isFollower||this.#a!==void 0)return!0;let e=this.#e.takeHint();return e==="used-up"?this.#d():(this.#k(e),!0)}async#d(){let e=this.context.settings.world.monotonicMs(),t,r=this.#e.sample().then(o=>t={slot:o});return this.#s=!0,await this.#f(r,C(this.context.settings,this.caller.options.ttlMs)),t===void 0?this.caller.unansweredSinceMs=e:this.#k(t.slot),!0}async#l(e){let t=this.#e,r=e.some(({kind:s})=>s==="held");return this.member?.isLeader===!1?(t.areShort||=!r,this.#b(),!1):(t.areShort=!0,Fe(e,this.context.quorum)>0||!await(r?this.#u():this.#m(e))?(this.#r=0,this.#o=!0,!1):(t.areShort=!r,this.member?.group.admitWaiting(),!0))}async#u(){let e=this.member===void 0||this.member.group.waitingCount===0,t=this.caller.attempts===1&&!this.#o&&!this.#s;if(e&&t&&this.#e.isWorthSampling){let r=this.#e.sample();if(await this.#f(r),this.#g()||this.#k(await r))return!0}if(this.#r++<gk){let r=this.#w();if(this.#g())return!0;let o=new Promise(s=>this.waiter.wakeFlag.onWake(s));if(await this.#f(Promise.race([r,o])),this.#g())return!0;if(this.#a?.offeredSlot!==void 0)return!1;await this.#f(r)}return this.#g()?!0:this.#r<=Ux&&(this.#y()||this.#p())}async#p(){if(this.caller.options.waitMs>0)return!1;for(let e=0;e<Kx&&this.#e.hasFoundFree;e++)if(await this.#f(this.#w()),this.#y())return!0;return!1}async#m(e){let t=e.some(({kind:o})=>o==="timed-out"),r=()=>t?this.caller.timeUntilDeadlineMs():Number.POSITIVE_INFINITY;return this.#r++>=gk||r()===0?!1:(await this.#f(this.#w(),r()),r()>0&&this.#y())}async#h(e){let t=k(this.context.quorum,e.filter(({kind:r})=>r==="held").length);return this.isFollower||!t||this.caller.remainingWaitMs()<=0?!1:this.waiter.subscribeToReleases(e)}#f(e,t=Number.POSITIVE_INFINITY){return this.caller.sleep(t,nt(e))}#g(){return this.#k(this.member&&this.#e.heldBack.takeFromYounger(this.member,this.caller.options))}#y(){return this.#k(this.#e.takeFree())}#k(e){return this.#t=e??this.#t,e!==void 0}#b(){this.#e.areShort||this.#w()}#w(){return this.#e.scan().then(()=>this.member?.group.admitWaiting())}};var gc=class{resources;#e;#t=new Set;#n=Promise.withResolvers();#r;#o=0;waitingCount=0;constructor(e,t){this.#e=e,this.resources=t;let r=e.tryTakeTurn(t);r!==void 0?this.#s(r):e.waitForTurn(t,this.#n.promise).then(o=>{o!==void 0&&this.#t.size>0?this.#s(o):o?.leave()}),e.openGroup(this)}get leader(){return this.#t.values().next().value}join(e){let t=new gu(this,this.#o++,e);return this.#t.add(t),this.waitingCount++===0&&this.#i(t,this.#t.size===1),t}admitWaiting(){let{leader:e}=this;for(let t of this.#t)if(this.waitingCount===0||!(t.isAdmitted||this.#i(t,t===e)))return}remove(e){if(!this.#t.delete(e))return;e.isAdmitted||this.waitingCount--;let{leader:t}=this;if(t!==void 0){t.isAdmitted&&t.rank>e.rank&&t.wake(),this.admitWaiting();return}this.#e.closeGroup(this),this.#n.resolve(),this.#r?.leave()}describeHolder(){return this.leader?.holder?.describeHolder()}describeOutage(){return this.leader?.holder?.describeOutage?.()}#s(e){this.#r=e,e.setHolder(this),this.admitWaiting()}#i(e,t){return this.#r===void 0||!e.tryAdmit(t)?!1:(this.waitingCount--,e.admit(),!0)}},gu=class{group;rank;tryAdmit;isAdmitted=!1;holder;#e=new Set;constructor(e,t,r){this.group=e,this.rank=t,this.tryAdmit=r}get isLeader(){return this.group.leader===this}admit(){this.isAdmitted=!0,this.wake()}wake(){for(let e of this.#e)e()}stepBack(){this.isAdmitted=!1,this.group.waitingCount++}onWake(e){return this.#e.add(e),()=>this.#e.delete(e)}yieldsToOthers(){return!1}setHolder(e){this.holder=e}leave(){this.group.remove(this)}};var As=class{#e=new Map;#t;constructor(e){this.#t=e}enter(e,t){let r=e.options.waitMs>0?this.#n(e,t):this.#r(e,t);return r.callerCount++,r}#n(e,t){let{localQueue:r}=e.services,o=r.findOpenGroup(t),s=o&&this.#e.get(o);if(s!==void 0)return s;let i=new gc(r,t);return this.#o(i,e,i)}#r(e,t){let r=JSON.stringify(t);return this.#e.get(r)??this.#o(r,e,void 0)}#o(e,t,r){let o={state:this.#t(t),group:r,callerCount:0,leave:()=>--o.callerCount===0&&this.#e.delete(e)};return this.#e.set(e,o),o}};function zt({settings:n,cancellations:e,hasCluster:t},r,o){let s=Tr(r);e.throwIfClosed(s);let i=Er(n,o),{permits:a}=i;if(a>0&&s.length>1)throw new RangeError(`a semaphore (permits) needs exactly one resource, got ${s.length}`);let c=s[0]??"",d=a>0?[Ht(n.prefix,c,0)]:s.length===1?[fe(n.prefix,c)]:s.map(u=>fe(n.prefix,u));return t&&$x(d),i.signal?.throwIfAborted(),{resources:s,keys:d,options:i,asyncContext:n.host.captureContext()}}function bk({options:n,keys:e}){return!n.shared&&n.permits===0&&!n.fair&&e.length===1}var kc=class{permitHints=new Map;#e=new As(e=>new fc(e,this.permitHints));#t=new As(()=>new uc);create(e,{keys:t,options:r,retryPolicy:o,transferTicket:s},i){return s!==void 0?new sc(e,s):o!==void 0?o.createKind(e,i):e.purpose==="gate"?kk(e,{localQueueNames:[`the gate of ${e.resources[0]}`]}):r.permits>0?new yc(e,this.#e):r.shared?new lc(e,this.#t):r.fair?new ic(e):t.length>1&&r.waitMs>0?new ac(e):kk(e,{turn:i})}};function kk(n,e){let t=n.options.waitMs>0&&!n.context.settings.waitForDisk;return new qe(n,{...e,queue:t?cc(n):void 0})}function $x(n){let[e,...t]=n;if(e===void 0)return;let r=t.find(({lock:o})=>be(o)!==be(e.lock));if(r!==void 0)throw new RangeError(`${e.resource} and ${r.resource} are in different hash slots of the cluster: give them the same {hash tag}`)}var jx=Symbol.for("opentelemetry.js.api.1"),Yx=Symbol.for("OpenTelemetry Context Key SPAN");function wk(n){let e=globalThis[jx]?.context;return e===void 0?n():e.with(e.active().deleteValue(Yx),n)}var Rk={emptied:{code:"TIDELOCK_NEW_SERVER",cause:"has no lock data, and may have lost a lock that is still held",fix:n=>`On a throwaway server, skip this with ${n==="command"?"--no-quarantine-new-servers":"quarantineNewServers: false"}`},evicted:{code:"TIDELOCK_EVICTION",cause:"may have evicted its lock data",fix:()=>"To avoid this, change its maxmemory-policy from allkeys-* to volatile-*, or keep locks on another server"},reconnected:{code:"TIDELOCK_RECONNECT",cause:"can't be identified, and may have restarted when a client lost its connection",fix:n=>n==="command"?"This is needed on such a server":"If it never loses a write, skip this with restart: 'disk'"}};function Os(n){return n.some(e=>e.kind==="amnesiac"||e.kind==="unrecovered"||Ek(e))}function vk(n,e){let{batchers:t,quorum:r,restartPolicy:o,settings:s,profile:i}=e,a=n.map(Ek).find(Boolean);if(!a||a===Rk.emptied&&!o.quarantinesNewServers)return;let c=t.map(({instance:y})=>y.name).join(" or "),{code:d,cause:u,fix:m}=a,f=Math.max(1,Math.round(Fe(n,r)/1e3)),p=[...io(n,e),m(i.api)],h=`because Redis at ${c} ${u}. ${p.join(". ")}.`;s.host.warnOnce(d,`Locks wait about ${f} s, ${h}`,void 0,h)}function Sk(n,e,t){let r=Tk(t.settings.world.nowMs()+e),o=e>0?`until about ${r}`:`at ${r}, until Redis is back`,s=[ku(n),...e>0?[]:co(n,t)];t.settings.host.warnOnce("TIDELOCK_PAUSE",`Lock calls are paused ${o}: ${s.join(". ")}.`)}function _k(n,{settings:e,batchers:t}){let r=t.map(({instance:o})=>o.name).join(", ");e.host.warnOnce("TIDELOCK_PAUSE",`Lock calls have resumed at ${Tk(n)} on ${r}.`)}function ku(n){let e=n.flatMap(r=>{let o=`Redis at ${r.instance}`,s=_o(r);return s!==void 0?`${o} is unavailable (${s.message})`:r.kind==="unanswered"||Vn(r)?[]:`${o} ${r.kind==="timed-out"?"doesn't answer":Fn(r)}`});return e.length>0?e.join("; "):n.some(({kind:r})=>r==="granted")?"Redis answers too late for the lock's TTL":"the Redis client is reconnecting"}function Ek(n){return n.kind==="quarantined"&&n.why!==void 0?Rk[n.why]:void 0}function Tk(n){return new Date(Math.round(n/1e3)*1e3).toISOString().replace(".000","")}var ut={default:{waitsOut:"grace",maxMs:3e4},try:{waitsOut:"precaution",maxMs:3e4},job:{waitsOut:"grace and outage",maxMs:6e4},election:{waitsOut:"grace",maxMs:6e4},"drop-in":{waitsOut:"grace",maxMs:6e4}};function bu(n,e,t){return n.maxMs+(Os(e)?t.restartPolicy.graceMs:0)}var Pt=class{#e;#t;#n;#r;constructor(e,t,r=o=>o){this.#e=e,this.#t=t,this.#n=r}get leftMs(){return(this.#r??Number.NEGATIVE_INFINITY)-this.#e.settings.world.monotonicMs()}covers(e){let{waitsOut:t}=this.#t,r=hc(e,this.#e.quorum);return r===0?t==="grace and outage"&&this.leftMs>0:t==="precaution"&&!Os(e)?!1:(this.begin(e),t==="grace and outage"?this.leftMs>0:r<=this.leftMs)}begin(e=[]){let t=this.#n(bu(this.#t,e,this.#e));this.#r??=this.#e.settings.world.monotonicMs()+t}reset(){this.#r=void 0}};var xk=1e4,Xx=1e3,zx=1e4,bc=class{#e;#t;#n=new AbortController;#r;#o;constructor(e,t,r,o){let{signal:s,onError:i=Mk,...a}=o,c={...a,waitMs:xk,signal:this.#n.signal};if(zt(e.context,t,c),e.shutdown.isDraining)throw e.shutdown.createRefusal([t]);this.#e=e,this.#t=t;let d=()=>{this.resign()};s?.aborted===!0&&this.#n.abort(),s?.addEventListener("abort",d,{once:!0});let u=()=>this.#s("close()");e.shutdown.elections.add(u),this.#r=wk(()=>this.#i(r,c,i)).finally(()=>{s?.removeEventListener("abort",d),e.shutdown.elections.delete(u)})}get isLeader(){return this.#o?.isHeld===!0&&!this.#o.signal.aborted}leader(){return Jr(this.#e,this.#t)}async resign(){let e=this.#o;this.#s("resign()"),!(e!==void 0&&Le.enclosing().includes(e.held))&&await O(this.#e.context.settings.world,zx,void 0,nt(this.#r))}async[Symbol.asyncDispose](){await this.resign()}#s(e){this.#n.abort(),this.#o?.held.askHolderToStop(`is about to be released: ${e} was called`)}async#i(e,t,r){let{cancellations:o,settings:s}=this.#e.context,i=o.forSignal(this.#n.signal);for(;!i.isCancelled;){let a,d={purpose:"election",isStandby:!0,pauseBudget:new Pt(this.#e.context,ut.election)},u=await this.#e.campaign(this.#t,t,f=>a=this.#a(f,e),d).then(()=>{},f=>i.isCancelled||Jx(f)?void 0:{error:f}),m=await a??u;if(this.#o=void 0,m!==void 0){try{r(m.error)}catch(f){Mk(f)}X(this.#e.context)?await O(Zm(s.world),xk,i):await O(s.world,Xx,i)}}}async#a(e,t){let{signal:r}=e;if(!this.#n.signal.aborted){this.#o=e;try{await dt(t)(e),r.aborted||await new Promise(o=>r.addEventListener("abort",o,{once:!0}));return}catch(o){return r.aborted&&Zx(o)?void 0:{error:o}}}}};function Jx(n){return n instanceof I||Hn(n)}function Zx(n){return n instanceof I||n?.name==="AbortError"}function Mk(n){No("TIDELOCK_ELECTION",`leader election: ${n instanceof Error?n.message:String(n)}`)}var eM=["running","failed","succeeded"];function wu({run:n,attempt:e,retries:t},{token:r,value:o}){return[n,e,t,r,o].join(":")}function Ck(n){let[e,...t]=/^(\d+):(\d+):(\d+):(\d+):(.+)$/s.exec(n[0]??"")??[],r=eM.find(h=>h===n[1]),o=n.slice(2).map(Number);if(e===void 0||r===void 0||o.filter(Number.isSafeInteger).length!==4)return;let[s=0,i=0,a=0,c=0]=t.map(Number),[d=0,u=0,m=0,f=0]=o;return{...{id:e,run:s,attempt:i,retries:a,token:c,value:t[4]},outcome:r,startedAtMs:d,endedAtMs:u,retryFromMs:m,retryUntilMs:f}}function wc(n){let e=(t,r,o)=>+(o.outcome===t)-+(r.outcome===t);return n.filter(t=>t!==void 0).sort((t,r)=>r.run-t.run||e("succeeded",t,r)||r.attempt-t.attempt||e("failed",t,r)||r.token-t.token)[0]}function Ru(n,e){let{attempt:t,value:r,startedAtMs:o,endedAtMs:s}=n;return{outcome:e&&n.outcome==="running"?"abandoned":n.outcome,attempt:t,label:Ro(r),startedAtMs:o,endedAtMs:s||void 0}}var Ak=`



















`;var Ok=`

local FIRST_PAGE_SIZE, PAGE_SIZE = 2, 16
local RECHECK_MS = 60000

local tagged = take_tag()
local action, now = ARGV[1], now_ms()

local function text(ms)
return string.format('%.0f', ms)
end

local function list_unused(count)
local names = redis.call('ZRANGEBYSCORE', KEYS[1], 0, text(now), 'LIMIT', 0, count)
return tagged(table.concat({ 'unused', unpack(names) }, ' '))
end


local function is_unused(name)
return (tonumber(redis.call('ZSCORE', KEYS[1], name)) or math.huge) <= now
end

if action == 'index' then
redis.call('ZADD', KEYS[1], text(now + ARGV[3]), ARGV[2])
return list_unused(FIRST_PAGE_SIZE)
elseif action == 'prune' then
for name in string.gmatch(ARGV[2], '[^ ]+') do
if is_unused(name) then
redis.call('ZREM', KEYS[1], name)
end
end
for name in string.gmatch(ARGV[3], '[^ ]+') do
if is_unused(name) then
redis.call('ZADD', KEYS[1], text(now + RECHECK_MS), name)
end
end
return list_unused(PAGE_SIZE)
end

local due_key, run_key = KEYS[1], KEYS[2] or KEYS[1]
local last = redis.call('HMGET', run_key, 'id', 'outcome', 'started', 'ended', 'from', 'until', 'of', 'period')
local id, outcome, period = last[1], last[2], last[8]

if action == 'end' then
if id == ARGV[2] and outcome == 'running' then
redis.call('HSET', run_key, 'outcome', ARGV[3], 'ended', text(now), 'from', text(now + ARGV[4]))
end
return tagged(id == ARGV[2] and 'stored' or 'changed')
end

local due_ms = tonumber(redis.call('GET', due_key)) or 0

if action == 'claim' then
if id == ARGV[3] then
return tagged('stored')
elseif ARGV[2] ~= table.concat({ text(due_ms), id or '', outcome or '' }, ' ') then
return tagged('changed')
end
if tonumber(ARGV[5]) > due_ms then
due_ms, period = tonumber(ARGV[5]), ARGV[4]

redis.call('SET', due_key, text(due_ms))
end
redis.call('HSET', run_key, 'id', ARGV[3], 'outcome', 'running', 'started', text(now), 'ended', 0, 'from', 0,
'until', ARGV[6], 'of', text(due_ms), 'period', period or ARGV[4])
return tagged('stored')
elseif action == 'forget' then


if now <= math.max(due_ms + (period or 0), tonumber(last[6] or 0)) or redis.call('EXISTS', KEYS[3]) == 1 then
return tagged('kept')
end
redis.call('DEL', due_key, run_key)
return tagged('forgotten')
end

local period_ms, next_ms = tonumber(ARGV[2]), 0
if period_ms > 0 then
local tolerance_ms = period_ms / 4


local ttl_ms = redis.call('PTTL', due_key)
local stored_period_ms = ttl_ms >= 0 and math.max(0, now + ttl_ms - due_ms) or period or period_ms
if due_ms == 0 or now - ARGV[3] >= due_ms - math.min(tolerance_ms, stored_period_ms / 4) then
next_ms = math.floor(math.max(due_ms, now - tolerance_ms) + period_ms)
elseif due_ms > now + period_ms + 2 * tolerance_ms then

due_ms = math.floor(now + period_ms - tolerance_ms)
redis.call('SET', due_key, text(due_ms))
redis.call('HSET', run_key, 'period', ARGV[2])
end
end
local reply = table.concat({ 'read', text(now), text(due_ms), text(next_ms), last[7] or 0 }, ' ')
return tagged(id and reply .. ' ' .. table.concat(last, ' ', 1, 6) or reply)
`;var Lk=[Ak,S,l,M,Ok].join(`
`);var lo={name:"schedule",source:Lk,head:"none",waitsForDisk:!0,isUnbatched:!0,keys:["due","run","lock"],args:["action"],argsByAction:{read:["period_ms","waited_ms"],claim:["seen","id","period_ms","due_ms","until_ms"],end:["id","outcome","pause_ms"],index:["name","keep_ms"],forget:[],prune:["forgotten","kept"]}},rM={...lo,waitsForDisk:!1},oM={read:sM,claim:gt("stored","changed"),end:gt("stored","changed"),index:Pk,forget:gt("forgotten","kept"),prune:Pk};function En(n,e,t){let r=oM,o=[e,...T(lo.argsByAction[e],t)];return{script:e==="forget"||e==="prune"?rM:lo,keys:lo.keys.flatMap(s=>n[s]??[]),args:o,parse:r[e]}}function Pk([n,...e]){return n==="unused"?{kind:n,names:e}:void 0}function sM([n,...e]){let t=e.slice(0,4).map(Number);if(n!=="read"||t.filter(Number.isSafeInteger).length!==4)return;let[r=0,o=0,s=0,i]=t;return{kind:n,nowMs:r,dueAtMs:o,nextDueAtMs:s,isCurrent:i===o,attempt:e.slice(4)}}var uo=class{#e;#t;#n;constructor(e,t){this.#e=e,this.#t=t,this.#n=vu(e.settings.prefix,t)}read(e=0,t=0,r=!1){return dn(this.#e,{resource:this.#t,action:"read the schedule of",request:En(this.#n,"read",{period_ms:e,waited_ms:Math.floor(t)}),select:iM,isEnough:o=>r&&o.some(({nextDueAtMs:s})=>s===0)})}async claim(e,t){let r=await dn(this.#e,{resource:this.#t,action:"advance the schedule of",request:o=>{let s=e.find(d=>d.instance===o);if(s===void 0)return;let i=[s.dueAtMs,s.last?.id,s.last?.outcome].join(" "),[a,c]=t.timesOn(s);return En(this.#n,"claim",{seen:i,id:t.id,period_ms:t.periodMs,due_ms:a,until_ms:c})},select:({kind:o})=>o==="stored"});return k(this.#e.quorum,r.filter(Boolean).length)}async end(e,t,r){let o=this.#e,s=d=>Bt(o,{request:En(d,"end",{id:e,outcome:t,pause_ms:r}),select:()=>!0}),{answers:i,failures:a}=await s(this.#n);if(k(o.quorum,i.length))return!0;if(!a.some(d=>d?.kind==="down"&&Rn(d.cause)))return!1;let c=await s({run:this.#n.run});return k(o.quorum,c.answers.length)}};function vu(n,e){return{due:fe(`${n}due:`,e).lock,run:fe(`${n}run:`,e).lock}}function iM({attempt:n,nowMs:e,dueAtMs:t,nextDueAtMs:r,isCurrent:o},s){let i=Ck(n);if(!(i===void 0&&n.length>0))return{instance:s,nowMs:e,dueAtMs:t,nextDueAtMs:r,last:i,isCurrent:o}}async function Ik(n,e){n.context.cancellations.throwIfClosed(Tr(e));let t=new uo(n.context,e),r=async()=>wc((await t.read()).map(({last:i})=>i)),o=await r();if(o?.outcome!=="running"||(await Jr(n,e))?.token===o.token)return o&&Ru(o,!1);let s=await r();return s&&Ru(s,s.id===o.id)}var aM=1e4,cM=.1;function Rc(n,e){return Math.min(aM*2**(n-1),Math.ceil(e*cM))}function Su({attempt:n,retries:e},t){return n<=Math.min(e,t.retries)}function qk(n,e){let{periodMs:t,retries:r,when:o,token:s,ownRun:i}=e,a=wc(n.map(p=>p.last));if(o==="now"&&r===0&&a!==void 0&&dM(n,a,e))return Nk(n,a,a.attempt);let c=o==="due"&&n.every(({nextDueAtMs:p})=>p>0);if(i===void 0&&(c||o==="now"))return{kind:"start",attempt:{run:Math.max(s,(a?.run??0)+1),attempt:1,retries:r},timesOn:({nextDueAtMs:p,nowMs:h})=>[p,h+t]};if(a===void 0||a.run!==(i??a.run))return{kind:"skip",hasSucceeded:!1};let d=_u(n,a),u=a.outcome==="succeeded",m=e.isRunningHere(a.run)?Rc(1,t):a.retryFromMs-d.nowMs,f=d.nowMs+Math.max(0,m)>=a.retryUntilMs;return u||f||!Su(a,e)||Fk(n,d,t)?{kind:"skip",hasSucceeded:u}:m>0?{kind:"pause",ms:m}:Nk(n,a,a.attempt+1)}function dM(n,e,t){let r=_u(n,e);return e.outcome!=="succeeded"&&e.attempt<=e.retries&&r.nowMs<e.retryUntilMs&&!t.isRunningHere(e.run)&&!Fk(n,r,t.periodMs)}function _u(n,e){return n.find(t=>t.last===e)}function Nk(n,e,t){let r=_u(n,e);return{kind:"start",attempt:{run:e.run,attempt:t,retries:e.retries},timesOn:o=>{let s=o.nowMs-r.nowMs;return[o.last?.run===e.run||r.dueAtMs===0?0:r.dueAtMs+s,e.retryUntilMs+s]}}}function Fk(n,e,t){let r=({dueAtMs:o,nowMs:s})=>o===0?Number.NEGATIVE_INFINITY:o-s;return n.some(o=>!o.isCurrent&&(o===e||r(o)>r(e)+t/4))}var lM=2.5,uM=1e3,mM=6e4;async function Dk(n,e,t){let{context:r}=n;await Bt(r,{request:En(Vk(r.settings.prefix),"index",{name:JSON.stringify(e).replaceAll(" ","\\u0020"),keep_ms:Math.ceil(lM*t)}),select:({names:o},s)=>(o.length>0&&fM(n,s,o),!0)})}async function fM(n,e,t){let{settings:r,batchers:o,cancellations:s}=n.context,{world:i,prefix:a}=r,c=n.jobCleanupStartsMs.get(e)??Number.NEGATIVE_INFINITY;if(i.monotonicMs()<c+mM)return;n.jobCleanupStartsMs.set(e,i.monotonicMs());let d=new Set,u=t;for(;u.length>0&&d.size<uM&&!s.isClosed;){for(let m of u)d.add(m);u=(await pM(o[e],a,u)).filter(m=>!d.has(m)),u.length>0&&await new Promise(m=>i.defer(m))}n.jobCleanupStartsMs.delete(e)}async function pM(n,e,t){let r=c=>new Promise(d=>n.send(c,d)),o=await Promise.all(t.map(c=>{let d=H(()=>String(JSON.parse(c)))??c,u={...vu(e,d),lock:fe(e,d).lock};return r(En(u,"forget",{}))})),s=c=>t.filter((d,u)=>o[u].kind===c).join(" "),i={forgotten:s("forgotten"),kept:s("kept")},a=await r(En(Vk(e),"prune",i));return a.kind==="unused"?a.names:[]}function Vk(n){return{run:`${n}run:index`}}var hM=3,yM=10,gM=1e3,vc=class{state={kind:"waiting"};#e;#t;#n;constructor(e,t){this.#e=e,this.#t=t,this.#n=new uo(e.locks.context,e.name)}async take(e){let{periodMs:t}=this.#e,r;this.state={kind:"claiming"};for(let o=0;o<hM;o++){let s=await this.#r(),i=qk(s,{...this.#e,token:e.token,ownRun:this.#t,isRunningHere:d=>this.#e.runningJobs.has(this.#i(d))});if(i.kind!=="start")return this.state=i,{ran:!1};Hk(e);let a=wu(i.attempt,e),c=this.#n.claim(s,{id:a,periodMs:t,timesOn:i.timesOn});if(r??=Dk(this.#e.locks,this.#e.name,t),await c)return this.#o(e,i.attempt,r)}return this.state={kind:"pause",ms:Rc(1,t)},{ran:!1}}#r(){let{locks:e,periodMs:t,retries:r,when:o,calledAtMs:s}=this.#e;if(o!=="due")return this.#n.read();let i=e.context.settings.world.monotonicMs()-s;return this.#n.read(t,i,r===0)}async#o(e,t,r){let{locks:o,name:s,periodMs:i,retries:a,callback:c,runningJobs:d}=this.#e,{held:u}=e,m=this.#i(t.run),f=kM(o.context.settings.host,s,i),p=u.upkeep.watch();this.state={kind:"attempted",attempt:t},d.add(m);try{Hk(e);let h=await c(e);return u.state==="transferred"||u.checkHeld()&&!p.wasAborted?this.state={kind:"succeeded",value:h}:a>0&&e.signal.throwIfAborted(),{ran:!0,value:h}}finally{d.delete(m),f(),await Promise.all([this.#s(e,t),r])}}async#s(e,t){let{locks:r,name:o,periodMs:s}=this.#e,{settings:i,renewalCancellations:a}=r.context,c=this.state.kind==="succeeded"?"succeeded":"failed",[d,u]=[wu(t,e),Rc(t.attempt,s)];for(let m=1;!await this.#n.end(d,c,u);m++){if(c==="failed"||t.attempt>t.retries)return;if(m===yM||!e.held.checkHeld()||X(r.context)){let f=`The job ${o} has succeeded, but Redis is unavailable and didn't record that, so it may be retried.`;return i.host.warn("TIDELOCK_JOB",f)}await O(i.world,gM,a.forSignal(void 0))}}#i(e){return`${e} ${this.#e.name}`}};function Hk(n){n.ensureValid(),n.held.upkeep.watch().wasAborted&&n.signal.throwIfAborted()}function kM(n,e,t){let r,o=s=>{let i=()=>s>Bn?o(s-Bn):n.warn("TIDELOCK_SLOW_JOB",`The job ${e} has been running for two periods of ${t} ms, and all processes skip it while this run holds the lock. Find out why it hangs, and set maxHoldMs to limit a run.`);r=n.setWatchdog(i,Math.min(s,Bn))};return o(2*t),()=>r.cancel()}var Sc=class{#e;#t;#n;#r;#o;#s;constructor(e,t){this.#e=e,this.#t=t;let r=L("waitMs",t.waitMs);this.#n=r??(e.retries>0?e.periodMs:0),this.#r=e.calledAtMs;let o=s=>r??Math.max(s,e.periodMs);this.#o=new Pt(e.locks.context,ut.job,o),r!==void 0&&this.#o.begin()}async run(){let{locks:e,name:t,retries:r}=this.#e,{signal:o}=this.#t;if(r===0)return this.#i(o);let s=new AbortController,i=()=>s.abort(o?.aborted?o.reason:e.shutdown.createRefusal([t]));o?.throwIfAborted(),o?.addEventListener("abort",i),e.shutdown.standbyJobs.add(i);try{return await this.#i(s.signal)}finally{In(o,[t],()=>gr(s.signal)),o?.removeEventListener("abort",i),e.shutdown.standbyJobs.delete(i)}}async#i(e){let{locks:t,name:r,retries:o}=this.#e,{settings:s,cancellations:i}=t.context;for(let a=1;;a++){let c=new vc(this.#e,this.#s?.run),d=o>0?Math.min(Math.ceil(this.#c),Re):0,u={...this.#t,waitMs:d,...e&&{signal:e}},m=dt(y=>c.take(y)),f,p={purpose:"job",isStandby:o>0,pauseBudget:this.#o},h=await t.campaign(r,u,m,p).then(y=>y.ran?y:this.#d(c.state),y=>(f=J.from(y),this.#l(y,c.state,a)));if(typeof h!="number")return h;if(await O(s.world,h,i.forSignal(e)),In(e,[r],()=>f),e?.aborted)throw this.#s===void 0?e.reason:this.#s.error}}get#a(){return this.#e.locks.context.settings.world.monotonicMs()}get#c(){return Math.max(0,this.#r+this.#n-this.#a)}#d(e){if(e.kind==="pause"&&this.#e.retries>0&&(this.#s!==void 0&&(this.#r=this.#a+e.ms),this.#s!==void 0||e.ms<this.#c))return e.ms;if(this.#s===void 0||e.kind==="skip"&&e.hasSucceeded)return{ran:!1};throw this.#s.error}#l(e,t,r){let o=e instanceof I;switch(t.kind){case"succeeded":if(o&&e.reason==="expired")return{ran:!0,value:t.value};throw e;case"attempted":return this.#u(e,t.attempt);case"skip":case"pause":if(o)return this.#d(t);throw e;default:if(Hn(e)&&t.kind==="waiting")return this.#d(t);if(t.kind==="claiming"&&this.#e.retries===0)throw e;return this.#p(e,r)}}#u(e,t){let{locks:r,name:o}=this.#e;if(!Su(t,this.#e))throw e;this.#s={run:t.run,error:e},this.#r=this.#a;let s=x(e)?e.message:H(()=>String(e));return r.context.settings.host.warn("TIDELOCK_JOB",`Attempt ${t.attempt} of the job ${o} failed, and may be retried: ${s}`),0}#p(e,t){let{context:r}=this.#e.locks,{settings:o,quorum:s}=r,i=e instanceof J?e.verdicts:[],a=e instanceof J?!e.isClosing&&!X(r)&&!ao(i,s):e instanceof I&&e!==this.#t.signal?.reason,c=Math.max(this.#c,this.#o.covers(i)?this.#o.leftMs:0);if(!a||c===0)throw this.#s===void 0?e:this.#s.error;return Math.min(un(o.retry,t,o.world),c)}};var bM=100;async function Wk(n,e,{periodMs:t,retries:r=0,when:o="due",...s},i){let{settings:a}=n.context,c=F("periodMs",L("periodMs",t),et,Re);if(F("retries",r,0,bM),Ft("when",o,["due","now","unfinished"]),o==="unfinished"&&r===0)throw new RangeError("when: 'unfinished' only retries a run, so set retries too");Er(a,s);let d=a.world.monotonicMs(),u=n.getRunningJobs(),m={locks:n,name:e,callback:i,periodMs:c,retries:r,when:o,calledAtMs:d,runningJobs:u};return new Sc(m,s).run()}var wM=Symbol.for("tidelock.world");function _c(n){let e=n.map(a=>Object(a)[wM]);if(e[0]!==void 0)return e[0];let t=new Set,r=!1;for(let a of n){let c=vM(a);c===void 0?r=!0:t.add(c)}if(t.size===0)return;let[o,...s]=new Set([...t].map(a=>a.trueTime));if(o!==void 0&&s.length===0&&!r)return o;let i=new N;return new Eu([...t],i,r)}function Bk(n){if(n===void 0||n?.world!==void 0)return n?.world;throw new TypeError(`clock must be the result of manualClock() from 'tidelock', got ${Nt(n)}`)}function Gk(n,{world:e},t){let r=t>1;return{...n,evaluate(...o){let s=e.countActivity(),i=()=>{e.countActivity()===s&&Hd(n.name)},a=n.evaluate(...o),c=a;return c?.then===void 0?i():c.then(()=>{i(),r&&RM(n,e).catch(()=>{}),r=!1},()=>{}),a}}}async function RM(n,e){if(e.listRunIds===void 0||n.info===void 0)return;let t=e.listRunIds(),r=/^run_id:(\w+)/m.exec(await n.info())?.[1];r!==void 0&&![...t,...e.listRunIds()].includes(r)&&Hd(n.name)}var Eu=class{isManual;#e;#t;#n;#r;constructor(e,t,r){this.isManual=!r,this.#t=t,this.#n=r,this.#r=t.monotonicMs(),this.#e=e.map(o=>({world:o,wallMs:o.nowMs(),monotonicMs:o.monotonicMs()}))}nowMs(){let e=this.#e[0]?.wallMs??0,t=Math.max(...this.#e.map(({world:r,wallMs:o})=>r.nowMs()-o));return Math.floor(e+t+this.#o())}nowMicros(){return this.nowMs()*1e3}monotonicMs(){let e=this.#e.map(({world:t,monotonicMs:r})=>t.monotonicMs()-r);return Math.max(...e)+this.#o()}#o(){return this.#n?this.#t.monotonicMs()-this.#r:0}random(){return this.#t.random()}randomName(e){return this.#t.randomName(e)}setTimer(e,t,r){let o=[],s=()=>{for(let a of o)a.cancel()},i=()=>{s(),e()};for(let{world:a}of this.#e)o.push(a.setTimer(i,t,r));return this.#n&&o.push(this.#t.setTimer(i,t,r)),{cancel:s}}defer(e){this.#t.defer(e)}};function vM(n){let{core:e}=Object(Pi(n)),t=e?.world;return t!==void 0&&"advance"in t?t:void 0}var SM=`local function read(section, name)
  return string.match(tostring(redis.pcall('INFO', section)), '\\n' .. name .. ':(%w+)') or ''
end
local role = read('replication', 'role')
local origin = ARGV[2] and redis.call('GET', KEYS[1])
if origin == false and ARGV[2] ~= '' and role == 'master' then
  origin = redis.call('SET', KEYS[1], ARGV[2]) and ARGV[2]
end
return table.concat({ ARGV[1], read('server', 'run_id'), role, origin or '' }, ' ')`,_M={...st("origin",SM),startsWithEval:!0},EM=new AbortController().signal,TM=1e4,xM=32,Ls=class{#e;#t;#n;#r=new Map;#o=new Set;#s="";#i=Number.NEGATIVE_INFINITY;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}expire(){this.#i=Number.NEGATIVE_INFINITY}learn(e,t){let r=this.#n.monotonicMs();r-this.#i>=TM&&(this.#i=r,this.#o.clear(),this.#a(this.#t,t)),!(!this.#e.isCluster||this.#o.size>=xM||this.#o.has(e))&&(this.#o.add(e),this.#a(e,t))}async checkSuccessor(e){if(this.#r.size===0)throw new Error("no lock call has identified the old server on this connection, so nothing proves a failover");if(e.isCluster!==this.#e.isCluster)throw new Error("only one of the two clients is a cluster client");let t=await this.#c(e,this.#t,this.#s==="");if(t.origin===""||t.origin!==this.#s)throw new Error("its client uses another database or key prefix, or a server without the data of the old one");let r=async o=>{let{runId:s,role:i}=o===this.#t?t:await this.#c(e,o,!1);if(i!=="master"||s==="")throw new Error("its client doesn't lead to a master");if(this.#r.has(s))throw new Error("its client leads to the same server")};await Promise.any(this.#r.values().map(r)).catch(({errors:o})=>{throw o[0]})}#a(e,t){let r=o=>{e===this.#t&&(this.#s=o.origin),o.runId!==""&&this.#r.set(o.runId,e),t(o)};this.#c(this.#e,e,!0).then(r,()=>e===this.#t&&this.expire())}async#c(e,t,r){let o=this.#n.randomName(16),s=t===this.#t?[o,r?o:""]:[o],i=await e.evaluate(_M,[t],s,EM),[a,c="",d="",u=""]=String(i).split(" ");if(a!==o)throw new ae;return{runId:c,role:d,origin:u}}};var MM=500,Uk=2e3,CM=3e3,Kk=12e3,AM=5;function Qk(n,e){let t=new Tu(n,e),r=()=>t.route.instance;return{...Fl(n,r),evaluate:(o,s,i,a)=>t.send(s[0],()=>r().evaluate(o,s,i,a)),...n.evaluateOnDisk&&{evaluateOnDisk:(...o)=>t.send(o[1][0],()=>r().evaluateOnDisk?.(...o))},...n.info&&{info:async()=>await t.send(void 0,()=>r().info?.())??""},...n.syncedRun&&{syncedRun:()=>t.send(void 0,()=>r().syncedRun?.())},leaveReplica:o=>{t.servers.expire(),r().leaveReplica?.(o)},watchSilence:o=>t.watchSilence(o),onReconnect:o=>{t.reconnectListeners.push(o)},lastDisconnectAtMs:o=>t.lastDisconnectAtMs(o),isClosed:()=>n.isClosed?.()===!0,onClosed:o=>n.onClosed?.(o),withdrawRequests:(o,s)=>n.withdrawRequests?.(o,s),close:()=>(t.close(),n.close?.())}}var Tu=class{route;servers;reconnectListeners=[];#e;#t;#n;#r=new Set;#o=new gn(CM);#s=new Set;#i=()=>0;#a=!1;#c=!1;#d;#l;#u;#p=()=>this.route.closing?this.#b({instance:this.#e}):this.#m();#m=()=>{this.servers=new Ls(this.route.instance,this.#t.originKey,this.#n),this.#a=!1;for(let e of this.#r)e.abort();for(let e of this.reconnectListeners)e()};constructor(e,t){this.#e=e,this.#t=t,this.#n=t.world??new N,this.route={instance:e},this.servers=new Ls(e,t.originKey,this.#n),e.onReconnect?.(this.#p)}send(e,t){let{servers:r}=this;return e!==void 0&&r.learn(e,o=>r===this.servers&&this.#h(o)),new Promise((o,s)=>{let i=Promise.resolve(t()),a=()=>this.#s.delete(s);this.#s.add(s),i.then(o,s),i.then(a,a)})}watchSilence(e){this.#i=e,this.#c||(this.#d??=this.#n.setTimer(()=>this.#g(),MM))}lastDisconnectAtMs(e){this.#l=e;let t=[this.route.instance.lastDisconnectAtMs?.(e),this.#u].filter(r=>r!==void 0);return t.length===0?void 0:Math.max(...t)}close(){this.#c=!0,this.#d?.cancel();for(let e of this.#r)e.abort();this.#w({instance:this.#e})}#h({runId:e,role:t}){e===""&&this.#R("scripts may not call INFO, or it shows no run ID. Allow +info"),this.#a=t==="slave",this.#a&&this.#y()}get#f(){return this.#a||this.#i()>=Uk}#g(){if(this.#d=void 0,this.#e.isClosed?.()===!0){for(let t of this.#r)t.abort();this.#w({instance:this.#e});return}this.route.instance.isClosed?.()===!0&&this.#b({instance:this.#e});let e=this.#i();e>=Uk&&this.#y(),(e>0||this.route.closing!==void 0||this.#r.size>0)&&this.watchSilence(this.#i)}async#y(){if(this.#c||this.#r.size>=AM||!this.#o.tryStart(this.#n.monotonicMs()))return;let[e,{servers:t}]=[new AbortController,this],r=()=>e.abort(new Error(`its client didn't reply within ${Kk/1e3} s`)),o=this.#n.setTimer(r,Kk),s=()=>t===this.servers&&!this.#c&&this.#f;this.#r.add(e),this.watchSilence(this.#i);let i=this.#t.open(e.signal);try{await Promise.race([an(e.signal),i.then(c=>t.checkSuccessor(c))]);let a=await i;s()&&!e.signal.aborted&&this.#k({instance:a,closing:e})}catch(a){s()&&this.#R(ke(a).message)}o.cancel(),this.route.closing!==e&&e.abort(),await i.catch(()=>{}),this.#r.delete(e)}#k(e){this.#r.delete(e.closing),e.instance.onReconnect?.(this.#m),this.#b(e),this.#t.warn(`The client for ${this.#e.name} is on a former master, so the locks have moved to one from failoverClient. Your own commands fail or hang until it reconnects.`)}#b(e){this.#w(e),this.#u=this.#l?.monotonicMs(),this.#m()}#w(e){let{instance:t,closing:r}=this.route;if(e.instance!==t){this.route=e;for(let o of this.#s)o(new Error("the locks have moved to another client"));this.#s.clear(),t.dropSubscriptions?.(),r!==void 0&&t.close?.(),r?.abort()}}#R(e){this.#t.warn(`failoverClient can't replace the client for ${this.#e.name}: ${e}.`)}};function $k(n,e){return He(n)===He(e)||A(n)===A(e)}async function jk(n,e){let t=n,{promise:r,resolve:o}=Promise.withResolvers();t.on?.("error",o),t.isOpen===!1&&!At(t)&&!Ct(t)&&!it(t)?t.on?.("connect",o):o(void 0);let s=e.aborted?Promise.resolve():OM(t),i=async()=>{await Promise.race([r,s]).catch(()=>{}),await xu(t).catch(()=>{}),await s,await xu(t)};e.aborted?await xu(t):Ut(e,i),await s}async function OM(n){if(n.isOpen===!1||n.status==="wait")return n.connect();if(!(n.status===void 0||n.status==="ready"))return new Promise((e,t)=>{n.on?.("ready",e),n.on?.("error",t)})}async function xu(n){if(!("ioredis"in n||n.status==="end"))return(n.destroy??n.disconnect??n.close)?.call(n)}function Yk(n,{failoverClient:e,prefix:t=Cd}){let r=rs(n);if(e===void 0)return r;if(typeof e!="function")throw new TypeError("failoverClient must be a function that returns a new client, such as () => new Redis(url)");let o=async(s,i)=>{let a=await e(s);if(Object(a)!==a)throw new TypeError("the function must return a client");if(n.some(c=>$k(c,a)))throw new TypeError("the function must return a new client, not yours");return await Promise.race([jk(a,i),an(i)]),fs(rs([a])[0])};return r.map((s,i)=>Qk(fs(s),{open:a=>o(i,a),originKey:_m(t),warn:a=>ge("TIDELOCK_FORMER_MASTER",a)}))}import{AsyncLocalStorage as FC}from"node:async_hooks";var Ec=class{reason;verdicts;lostAt;detail;#e;#t;constructor(e,{reason:t,verdicts:r,lostAt:o,detail:s}){this.reason=t,this.verdicts=r,this.lostAt=o,this.detail=s,this.#e=e}get loss(){let{reason:e,verdicts:t,lostAt:r,detail:o}=this;return this.#t??=new I({resources:this.#e,reason:e,verdicts:t,atMs:r.wallMs,detail:o}),this.#t}};function mo(n,e){let t=new AbortController,{signal:r}=t,o=i=>({configurable:!0,get:()=>(e(),Reflect.get(Object.getPrototypeOf(r),i,r))}),s=()=>{if(r.aborted)throw r.reason};return Object.defineProperties(r,{aborted:o("aborted"),reason:o("reason"),throwIfAborted:{configurable:!0,writable:!0,value:s}}),n!==void 0&&t.abort(n.loss),t}var Mu=class{#e=new Set;#t=0;nextSequenceNumber(){return++this.#t}add(e,t,r){let o={sequenceNumber:e,lockValue:t,settled:Promise.withResolvers()};this.#e.add(o);let s=()=>{this.#e.delete(o),o.settled.resolve()};r.then(s,s)}listStartedAfter(e,t){let r=[...this.#e].filter(s=>s.sequenceNumber>e),o=s=>t.includes(s)&&t.filter(i=>i===s).length>=[...this.#e].filter(({lockValue:i})=>i===s).length;return r.filter(({lockValue:s})=>!o(s)).map(({settled:s})=>s.promise)}},dr=new Mu;function Xk(n,e,t){n.context.reporter.grants.report(()=>{let r=n.checkDeadline();return{kind:"grant",...xc(n),attempts:e,waitedMs:t,validityMs:r}})}function zk(n,{at:e,hadEnded:t,run:r}){let{reporter:o}=n.context;if(!o.releases.hasListeners)return o.releases.count++,r();let s=({wasHeld:d})=>({was_held:d,token:n.holder.token}),{resources:i,purpose:a}=n.params,c=U(n.grant.lease.since,e);return o.span({operation:"release",resources:i,purpose:a,describe:s},r).then(d=>(o.releases.report(()=>({kind:"release",...xc(n),hadEnded:t,heldMs:c,...d})),d))}function Tc(n,e,t){let{reporter:r,settings:o}=n.context;r.extensions.report(()=>({kind:"extension",...xc(n),outcome:t,validityMs:n.checkDeadline(),tookMs:U(e.lease.since,q(o.world)),verdicts:e.verdicts}))}function Cu(n,{reason:e,lostAt:t,verdicts:r}){if(e==="released")return;let o=U(n.grant.lease.since,t);n.context.reporter.losses.report(()=>({kind:"loss",...xc(n),reason:e,heldMs:o,verdicts:r}))}function Jk({context:n,params:e}){n.settings.host.warnOnce("TIDELOCK_LOCK_LOST","A lock was lost, and another client acquired it before it was released, so their work may have overlapped with yours. To handle that, check the wasHeld that release() returns, or call using(), which throws LockLost. locks.counters.losses counts further losses.",`The first such lock was ${e.resources.join(", ")}.`)}function xc({params:{resources:n,purpose:e},grant:t,holder:r}){return{resources:n,purpose:e,value:t.claim.value,token:r.token}}var Zk=[0,0,0,400,800,1600,Number.POSITIVE_INFINITY];async function lr(n,e){n.ensureValid();let t=Ld(n.context.settings,L("ttlMs",e.ttlMs)??n.holder.deadline.lease.ttlMs);return Au(n,t,e)}async function Au(n,e,t={}){n.ensureValid();let{settings:r,renewalCancellations:o,reporter:s}=n.context,i=Pd(r,e,L("minValidityMs",t.minValidityMs));if(!n.mayExtend)return eb(n);let a=U(n.grant.lease.since,q(r.world)),c=Math.min(e,Math.floor(n.params.maxHoldMs-a)),d=o.forSignal(t.signal===void 0?void 0:Id(t.signal));d.throwIfCancelled();let u=n.upkeep.ensureCopier();for(let m=1;;m++){let f=LM(n,c,{minValidityMs:i,cancellation:d,patienceMs:Zk[m-1]}),p=()=>({outcome:f.isWon?"extended":"refused",token:n.token});if(await s.span({operation:"extend",resources:n.resources,purpose:n.params.purpose,describe:p},()=>f.run()),n.holder.deadline.extend(f.ballot))return PM(n,f);n.ensureValid(),d.throwIfCancelled();let h=IM(n,f),y=f.verdicts.some(({kind:g})=>g==="lost");if(n.state!=="held"||!y||m===Zk.length)throw h;u.copyTo(f.listInstancesWithoutLock())}}function LM(n,e,t){let{context:r,holder:o}=n;return new Ne(r,{...t,request:o.extension(e,r.hasCluster),maxReplyWaitMs:Math.min(j(r.settings),o.deadline.remainingMs),instancesToAsk:r.allInstances,onPossibleGrant:s=>n.onPossibleGrant(s)})}function PM(n,e){let{upkeep:t}=n;return n.latestRound=e,t.ensureNotifier().restartTimer(),t.ensureCopier().copyTo(e.listInstancesWithoutLock()),t.ensureConfirmer().schedulePoll(),Tc(n,e,"extended"),eb(n)}function eb(n){return n.doubt===void 0?Math.max(0,Math.min(n.checkDeadline(),Math.floor(n.trustedMs))):0}function IM(n,e){let{context:t,resources:r}=n,{verdicts:o}=e;if(o.filter(({kind:i})=>i==="lost").length>=en(t.quorum))return n.markLost(o),Tc(n,e,"lost"),n.lossRecord?.loss;let s=e.round.hasExceededBudget?"too-late":"refused";return Tc(n,e,s),Ae(t.quorum,{resources:r,reason:s,verdicts:o,action:"extend"})}import{createHash as NM}from"node:crypto";var nb="tidelock1",qM=8,tb=3e6;function rb(n){let e=Buffer.from(JSON.stringify(n)).toString("base64url");return`${nb}.${e}.${sb(e)}`}function ob(n,e){if(typeof n=="string"&&n.length>tb)throw new TypeError(`a ticket has at most ${tb} characters, got ${n.length}`);let[t,r="",o,...s]=typeof n=="string"?n.split("."):[];if(t!==nb)throw new TypeError("adopt() needs the string that lock.transfer() returned");let i=o===sb(r)&&s.length===0?FM(r):void 0;if(i===void 0)throw new TypeError("the ticket is damaged: pass it on exactly as lock.transfer() returned it");if(i.prefix!==e)throw new TypeError(`the ticket is for locks with the prefix ${i.prefix}, but these have the prefix ${e}`);return i}function FM(n){try{let e=JSON.parse(Buffer.from(n,"base64url").toString()),{resources:t,value:r,token:o,ttlMs:s,slot:i=0}=e;return Array.isArray(t)&&typeof r=="string"&&[o,s,i].every(Number.isSafeInteger)?e:void 0}catch{return}}function sb(n){return NM("sha1").update(n).digest("hex").slice(0,qM)}var Tn=class{resources;value;token;#e;#t;#n;#r=!1;constructor(e,t){this.#e=e,this.#t=t,this.resources=e.resources,this.value=e.value,this.token=e.token}get held(){return this.#e}get isNested(){return this.#t!==void 0}get nestedTurn(){return this.#t?.turn}get isGivenUp(){return this.#r||this.#e.state==="transferred"}get slot(){return this.#e.grant.claim.slot}get slots(){return this.slot===void 0?[]:[this.slot]}get signal(){return this.#e.upkeep.watchSignal()}get aborted(){return this.signal.aborted}get error(){return this.signal.reason}get remainingMs(){return this.#n===void 0?this.#e.checkTrust():0}get isHeld(){return this.remainingMs>0}get verdicts(){return this.#e.latestRound.verdicts}ensureValid(){if(this.#n!==void 0)throw this.#i();let e=this.#e;if(e.checkTrust()===0)throw e.lossRecord?.loss??e.doubt}async extend(e={}){let t=Qd(e);return(this.#n!==void 0||this.#e.doubt!==void 0)&&this.ensureValid(),lr(this.#e,t)}release(){return this.#t===void 0&&(this.#e.warnsOfTakeover=!0),this.#o()}#o(){if(this.#r=!0,this.#t===void 0){let e=this.#e;return e.state==="abandoned"?this.#s():e.release()}return this.#t.leave(),this.#n??={wasHeld:this.#e.checkHeld(),verdicts:[]},Promise.resolve(this.#n)}async transfer(e={}){if(this.isNested)throw new RangeError("a reentrant lock can only be transferred by the call that acquired it");let t=Qd(e),{resources:r,value:o,token:s,slot:i,held:a}=this;if(a.grant.claim.mode==="shared")throw new RangeError("a shared lock can't be transferred");if(a.doubt!==void 0)throw a.doubt;await lr(a,t),a.ensureValid(),a.markTransferred();let{prefix:c}=a.context.settings;return rb({prefix:c,resources:r,value:o,token:s,ttlMs:a.grant.lease.ttlMs,slot:i})}async[Symbol.asyncDispose](){if(this.isGivenUp)return void await this.release();let e=this.#e,t=e.state==="abandoned"&&!this.isNested&&e.doubt===void 0,r=t||ha(e),o;try{t||pa(this)}finally{o=await this.#o()}let s=ya(e,o,r);if(s!==void 0)throw s}[Po](){return{...ci(this.#e),handle:this}}#s(){let e=this.#e,t=Le.enclosing().map(({value:o})=>o),r=dr.listStartedAfter(e.sequenceNumber,t);return r.length===0?e.release():(Promise.all(r).then(()=>e.release()),Promise.resolve({wasHeld:!1,verdicts:[]}))}#i(){let e=this.#e.context.settings.world.nowMs();return new I({resources:this.resources,reason:"released",atMs:e})}};var fo=class extends Tn{permits;#e;#t;constructor(e){super(e[0].held),this.permits=e}get slots(){return this.permits.flatMap(({slots:e})=>e)}get signal(){let e=this.permits.map(({signal:s})=>s),t=()=>e.find(({aborted:s})=>s);if(this.#e!==void 0)return this.#e;let r=mo(void 0,t);for(let s of e)s.addEventListener("abort",()=>r.abort(s.reason));let o=t();return o!==void 0&&r.abort(o.reason),this.#e=r.signal}get remainingMs(){return Math.min(...this.permits.map(({remainingMs:e})=>e))}ensureValid(){for(let e of this.permits)e.ensureValid()}async extend(e={}){return await Promise.all(this.permits.map(t=>t.extend(e))),this.remainingMs}release(){let e=this.permits.map(t=>t.release());return this.#t??=Promise.all(e).then(t=>t.find(({wasHeld:r})=>!r)??t[0])}async transfer(){throw new RangeError("a lock with several permits (count) can't be transferred")}async[Symbol.asyncDispose](){await Mc(this.permits.map(e=>e[Symbol.asyncDispose]()))}};async function Mc(n){let[e]=await Promise.allSettled([Promise.all(n),...n]);if(e.status==="rejected")throw e.reason;return e.value}var DM=.5,VM=6500,HM=.25,WM=5;function po(n){let{world:e}=n.context.settings,t,r,o=!1,s=c=>{!o&&n.checkHeld()&&n.mayExtend&&(r=e.setTimer(()=>{i()},c))},i=async()=>{t??=new AbortController;try{await lr(n,{signal:t.signal})}catch(c){if(c instanceof I)return}s(ib(n.checkDeadline()))},a=e.monotonicMs()+ib(n.checkDeadline());return n.upkeep.callBefore(a,()=>s(a-e.monotonicMs())),()=>{o=!0,r?.cancel(),t?.abort()}}function ib(n){let e=Math.max(n*DM,WM),t=n-VM;return t>=n*HM?Math.min(e,t):e}async function ab(n,{isTry:e,caller:t},r){let{resources:o,purpose:s}=t,i,a=c=>({outcome:c===void 0?"refused":"granted",token:c?.token??0,attempts:t.attempts});return await n.span({operation:"acquire",resources:o,purpose:s,describe:a},()=>(i=r(),s==="probe"?i.catch(()=>{}):e?i.catch(zs):i)),i}function Cc(n,e){let t=r=>r>0?Math.max(1,Math.ceil(r-e)):r;return n.map(r=>r.kind==="quarantined"?{...r,leftMs:t(r.leftMs)}:r.kind==="held"?{...r,pttlMs:t(r.pttlMs)}:r)}var cb=4,BM=100,Ac=2*Z,Ou=1e3,GM=6e4,Oc=class{#e;#t=new Set;#n;#r={lengthMs:0,drainedAtMs:Number.NEGATIVE_INFINITY};#o=0;#s=Number.NEGATIVE_INFINITY;#i;constructor(e){this.#e=e}get pausedMs(){let e=this.#n,t=e?.announced?Math.min(this.#f(),e.untilMs)-e.sinceMs:0;return Math.round(this.#o+t)}findBacklogMs(e){return e<this.#r.drainedAtMs?this.#r.lengthMs:0}findExtraWaitMs({options:e},t){let r=e.skipGracePeriod?void 0:this.#n,o=Math.min((r?.waitedOutAtMs??t)-t,this.#p);return Math.max(o,this.findBacklogMs(t))}findPausedShards(){let[e,t]=[this.#n,this.#f()];if(!(!this.#m||!e?.announced||t>e.untilMs+Ac))return Cc(e.announced.verdicts,t-e.announced.atMs)}async wait(e,t){for(;e.remainingWaitMs()>0&&!e.cancellation.isCancelled;){let r=Math.min(t(),e.remainingWaitMs(),Z);if(r<=0)return;await O(this.#e.settings.world,r,e.cancellation,this)}}untilTurnToPoll(e){return this.wait(e,()=>{let[t,r]=[this.#n,this.#f()];return t===void 0||this.#m?0:r-this.#s<BM?t.untilMs-r:(this.#s=r,0)})}wakeAll(){for(let e of[...this.#t])e()}onWake(e){return this.#t.add(e),()=>{this.#t.delete(e)}}recordOutage(e,t,r=this.#f()){let[o,s]=[this.#f(),Fe(t,this.#e.quorum)];this.#c(r,s>0);let i=this.#n??={sinceMs:r,earlierMs:0,firstSeenAtMs:o,untilMs:o,waitedOutAtMs:r,carriedMs:this.findBacklogMs(r),resources:e.resources,records:new Set};i.records.add(this.#h(e)),this.#i?.cancel(),this.#i=void 0,s>0?this.#a(i,t,s):(i.untilMs=Math.max(i.untilMs,o),!i.announced&&o-i.firstSeenAtMs>=Ou&&this.#d(i,t,0))}recordSilence(e,t,r){let o=e.batchers.map(s=>s.health.isStalledFor(s.restartRecordKeyFor(t[0].lock))?{kind:"timed-out",afterMs:Math.round(this.#f()-r)}:void 0);ie(e.quorum,o.filter(Boolean).length)&&this.recordOutage({resources:t.map(({resource:s})=>s),keys:t},Rt(e,o),r)}recordAnswer(e){let t=this.#n;if(t===void 0||this.#i!==void 0)return;let{world:r,host:o}=this.#e.settings,[s,i]=[this.#f(),r.nowMs()],a=t.announced?.isGrace===!0;e.options.skipGracePeriod&&a&&s<t.untilMs||!(!this.#m||s>=t.untilMs+(a?0:GM)||t.records.has(this.#h(e)))||(this.#l(t,s),this.#m?this.#i=o.setWatchdog(()=>this.#u(t,s,i),Ac):this.#u(t,s,i))}#a(e,t,r){let[o,s]=[this.#e,this.#f()],{graceMs:i,overlapMs:a}=o.restartPolicy,c=s+r;if(e.announced?.isGrace||(e.announced&&this.#l(e,s),this.#d(e,t,r)),vk(t,o),e.untilMs=this.#m?Math.max(e.untilMs,c):c,r>bu(ut.default,t,o))return;let d=t.some(m=>m.kind==="quarantined"&&m.why==="promoted"),u=c-i-(d?a:0);e.earlierMs=Math.max(e.earlierMs,e.sinceMs-u),e.waitedOutAtMs=c}#c(e,t){let r=this.#n;r===void 0||e<=r.untilMs+Ac||(this.#l(r,e),r.announced?.isGrace&&t?this.#u(r,r.untilMs,void 0):(r.carriedMs=this.findBacklogMs(e),r.earlierMs=r.sinceMs-r.untilMs,r.sinceMs+=e-r.untilMs))}#d(e,t,r){let{reporter:o}=this.#e,{resources:s,announced:i}=e;e.announced={verdicts:t,atMs:this.#f(),isGrace:r>0},i===void 0&&o.pauses.report(()=>({kind:"pause",resources:s,remainingMs:r||void 0,verdicts:t})),!(o.grants.count===0&&!e.isLogged&&r>0&&Os(t))&&(e.isLogged=!0,Sk(t,r,this.#e))}#l(e,t){let r=Math.min(t,e.untilMs),o=e.earlierMs+r-e.sinceMs,s=Math.min(e.carriedMs+o,this.#p),i=Math.max(r,this.#r.drainedAtMs),a=cb*s,c=Math.min(i+cb*o,r+a);this.#r={lengthMs:s,drainedAtMs:c}}#u(e,t,r){let{resources:o,sinceMs:s,untilMs:i}=e;if(this.#n=this.#i=void 0,!e.announced)return;let a=Math.min(t,i+Ac)-s;this.#o+=a,this.#e.reporter.resumptions.report(()=>({kind:"resume",resources:o,pausedMs:a})),e.isLogged&&r!==void 0&&_k(r,this.#e)}get#p(){return ut.default.maxMs+this.#e.restartPolicy.graceMs}get#m(){return this.#e.batchers.some(({isSharded:e})=>e)}#h({keys:e}){let{batchers:t}=this.#e;return(t.find(({isSharded:r})=>r)??t[0]).restartRecordKeyFor(e[0].lock)}#f(){return this.#e.settings.world.monotonicMs()}};var UM=8,Lc=class{count=0;#e;#t;#n;#r=0;#o=0;#s=!1;#i=!0;constructor(e,t){this.#e=e,this.#t=t}get hasRechecksLeft(){return this.#r>0}allowRechecks(e){this.#r=e}spendRecheck(){return this.hasRechecksLeft?(this.#r--,!0):!1}needsMoreAnswers({rivalValues:{length:e},expectsAnswer:t}){let{quorum:r,settings:o}=this.#e;return e>0&&!ie(r,e)&&t&&o.world.isManual!==!0}get retriesAtOnce(){return this.count===1&&!this.#i}get hasWonTieBreak(){return this.count>0&&this.#s}recordRound(e,t){let r=t.find(({kind:s})=>s==="granted"||s==="held");this.#i=Lu(t,"granted")>0;let o=r?.kind==="granted"||!this.#i;this.record(this.#a(e,t),e.lastAnswerMs,o)}record(e,t,r){this.count=e?this.count+1:0,this.#o=t,this.#s=r}extraDelayMs(){if(this.count===0||this.#o===0)return 0;let e=this.#e.settings.world.random(),t=this.#s?(this.count-1)*e:1.5+this.count*e;return Math.min(t*this.#o,Z)}#a(e,t){let{quorum:r}=this.#e,[o,s]=[Lu(t,"granted"),e.rivalValues];if(s.length===0)return o>0&&(Lu(t,"lost")>0||k(r,o)&&!e.round.hasExceededBudget);let i=!Dn({reason:"refused",verdicts:t,quorum:r.votes});return o===0&&(ie(r,s.length)||i)?!1:!Pu(r,s)&&!this.#c(e)}#c({rivalValues:e,lastAnswerMs:t}){let{settings:r}=this.#e,o=r.world.monotonicMs(),s=e.map(a=>{let{firstAtMs:c=o,count:d=0}=this.#n?.get(a)??{};return[a,{firstAtMs:c,count:d+1}]});this.#n=new Map(s);let i=r.spareAfterMs+C(r,this.#t)+2*t;return s.some(([,{firstAtMs:a,count:c}])=>o-a>i||c>=UM)}};function Pu(n,e){return e.some(t=>k(n,e.filter(r=>r===t).length))}function Lu(n,e){return n.filter(t=>t.kind===e).length}var db=12,KM=10,QM=12e3,Ps=class{services;context;resources;keys;options;cancellation;splitVotes;purpose;attempts=0;unavailableReason="queued";unansweredSinceMs;#e;#t;#n;#r=!1;#o=!1;#s;#i;#a=0;#c=!1;constructor(e,t,r){this.services=e,this.context=e.context,this.resources=t.resources,this.keys=t.keys,this.options=t.options,this.cancellation=this.context.cancellations.forSignal(t.options.signal,t.resources),this.splitVotes=new Lc(this.context,t.options.ttlMs),this.purpose=t.purpose??"lock",this.#e=t,this.#t=r??this.#f(),this.#n=this.#t}get waitedMs(){return this.#f()-this.#t}get verdicts(){return this.unavailableReason==="behind"||this.unavailableReason==="queued"?[]:this.#s?.verdicts??[]}isRefusedWithoutHolder(e){let t=this.unavailableReason==="refused"?this.#s?.rivalValues??[]:[],r=t.filter(o=>o!==""&&o!==e);return t.length>0&&!Pu(this.context.quorum,r)}get mustRepeatSplitVote(){let{count:e}=this.splitVotes;return this.options.waitMs===0&&e>0&&e<=db}remainingWaitMs(){if(X(this.context)||this.#c)return 0;let{waitMs:e,waitsOutGrace:t}=this.options,r=t?this.services.pause.findExtraWaitMs(this,this.#n):0,o=this.#n+e+r-this.#f();return this.#r?Math.max(o,this.#e.pauseBudget?.leftMs??0):o}remainingReplyWaitMs(e){let t=e===void 0?0:this.#f()-e,r=this.options.awaitsSlowReplies?void 0:this.remainingWaitMs()+t;return j(this.context.settings,r)-t}timeUntilDeadlineMs(e=this.#i){let t=Math.max(this.remainingReplyWaitMs(e),this.remainingWaitMs());return t<Zn?0:t}async sleep(e,t){await O(this.context.settings.world,e,this.cancellation,t),this.cancellation.throwIfCancelled()}backoffMs(){let{world:e}=this.context.settings;if(this.splitVotes.retriesAtOnce)return 0;let t=this.splitVotes.count||this.attempts;return(e.isManual===!0&&this.mustRepeatSplitVote?0:un(this.options.retry,t,e))+this.splitVotes.extraDelayMs()}async awaitRetry({waker:e,expiriesMs:t,maxMs:r=Z,retryDelayMs:o}){let{settings:s,quorum:i}=this.context,a=Fe(this.verdicts,i),c=t??(a>0?[a]:void 0),d=c===void 0?(this.splitVotes.count===0?o:void 0)??this.backoffMs():Math.min(...c,r)+s.world.random()*KM;await this.sleep(Math.min(d,this.remainingWaitMs()),e),a>0&&await this.services.pause.untilTurnToPoll(this),this.cancellation.throwIfCancelled()}async awaitReconnect(e){await this.services.pause.wait(this,()=>{if(!Sn(this.context))return 0;this.services.pause.recordOutage(this,e().outage??[]);for(let t of this.context.batchers)t.probeWhileReconnecting();return Z}),this.cancellation.throwIfCancelled()}recordRound(e){this.#s=e,this.#i=this.unansweredSinceMs??e.lease.since.monotonicMs,this.#a=this.#f(),this.unansweredSinceMs=void 0,this.#r=!1,e.reportRound(this,++this.attempts),e.isWon?this.services.pause.recordAnswer(this):this.#d(e,this.#i)}#d(e,t){let[{verdicts:r},{quorum:o}]=[e,this.context],s=r.some(({kind:c})=>c==="held"),i=e.round.hasExceededBudget&&!s,a=!i&&k(o,r.filter(Vn).length);this.#c=ao(r,o),this.unavailableReason=i?"too-late":"refused",this.splitVotes.recordRound(e,r),a&&s?this.services.pause.recordAnswer(this):!a&&!this.#c&&!this.cancellation.isCancelled&&(this.#r=this.#e.pauseBudget?.covers(r)??!1,this.recordOutage(r,t)),this.purpose==="election"&&(this.#o&&(this.#n=e.lease.since.monotonicMs),this.#o=this.#r||a&&s,a&&this.#e.pauseBudget?.reset())}recordOutage(e,t){e.some(r=>r.kind==="down"&&zn(r.cause))?this.waitedMs>QM&&this.remainingWaitMs()>0&&this.context.settings.host.warnOnce("TIDELOCK_PAUSE",`A lock call is still waiting: ${this.#p(void 0).message}`):this.services.pause.recordOutage(this,e,t)}forgetRound(){this.#s=void 0,this.#i=void 0,this.unavailableReason="queued"}describeHolder(){return this.#s?.rival}describeOutage(){let{verdicts:e,unavailableReason:t}=this;if(!(t!=="refused"||this.#s?.isWon))return Dn({reason:t,verdicts:e,quorum:this.context.quorum.votes})?void 0:this.#l()}createError(e){let t=this.#u(e);return this.#e.isTry&&Dn(t)?Xs:this.#p(e,t)}explainAbort(e){In(this.options.signal,this.resources,()=>this.#p(e()))}#l(){return Cc(this.#s?.verdicts??[],this.#f()-this.#a)}#u(e){let{context:t}=this,r=X(t),o=e?.outage,s=o??this.#l();return{reason:r||o!==void 0?"refused":this.unavailableReason,verdicts:r?Ka(t,s):s,quorum:t.quorum.votes,isSplit:this.splitVotes.count>db&&this.options.waitMs===0}}#p(e,t=this.#u(e)){let{context:r,resources:o,attempts:s}=this,i=e?.holder??this.describeHolder(),a=Dn(t)?{advice:this.#h(i)?[hk]:[],pausedMs:this.#m()}:{advice:co(t.verdicts,r,this.purpose!=="election"),missing:this.services.recovery.listMissingInstances(this.keys[0].lock)};return new J({...t,resources:o,attempts:s,holder:i,...a})}#m(){let[e,{waitMs:t}]=[this.services.pause.findBacklogMs(this.#n),this.options];return t>0&&e>=Math.max(t/2,Ou)&&this.context.profile.api!=="drop-in"?e:void 0}leaveNothingBehind(){let e=this.attempts===1&&!this.verdicts.some(({kind:t})=>t==="granted");this.options.waitMs===0&&e&&!this.cancellation.isCancelled||(this.#s?.isWon===!1&&this.#s.cancel(),lt(this.context))}reportRefusal(e){if(this.purpose==="probe"||this.#e.isStandby&&Hn(e)||this.#e.reportsRefusal?.()===!1)return;let t=e===Xs?this.unavailableReason:"aborted";this.context.reporter.refusals.report(()=>({kind:"refusal",resources:this.resources,purpose:this.purpose,reason:e instanceof J&&!e.isClosing?e.reason:t,attempts:this.attempts,waitedMs:this.waitedMs,verdicts:e instanceof J?e.verdicts:this.#s?.verdicts??[]}))}#h(e){return!this.options.reentrant||this.unavailableReason==="queued"||e===void 0?!1:cm(e,this.context.settings.processLabel)}#f(){return this.context.settings.world.monotonicMs()}};var $M=3;async function lb(n,e,t){let r,o=t;try{for(;r===void 0;){let s=o===void 0?e.awaitTurn():!0,a=(typeof s=="boolean"?s:await s)?await jM(n,e,o):void 0;if(o=void 0,a===void 0){let c=await e.awaitRetry();if(a=e.takeHandedOverLock(),a===void 0&&!c)throw n.createError(await e.findBlocker())}r=a!==void 0&&e.accept!==void 0?await e.accept(a):a}return r}catch(s){throw n.explainAbort(()=>e.inferBlocker()),n.reportRefusal(s),s}finally{e.onFinished(r),r===void 0&&n.leaveNothingBehind()}}async function jM(n,e,t){let{context:r,services:o,options:s,cancellation:i}=n;for(let a=0;;a++){let c=a===0&&t!==void 0?t:await YM(n,e);if(!c.isWon&&n.splitVotes.needsMoreAnswers(c)&&await O(r.settings.world,C(r.settings,s.ttlMs),i,c),!c.isWon&&i.isCancelled&&c.tookMs<n.waitedMs/2&&n.explainAbort(()=>e.inferBlocker()),n.recordRound(c),c.isWon)return c;i.throwIfCancelled();let d=c.verdicts.some(f=>_o(f)instanceof Ts),m=(c.round.hasExceededBudget||d)&&n.attempts===1&&s.waitMs===0?await XM(n,c):await o.recovery.recover(c.verdicts,c.claim.resources[0].lock);if(i.throwIfCancelled(),!(m&&a<$M)){e.onRefused?.(c.verdicts);return}}}async function YM(n,e){let{context:t,cancellation:r,resources:o,purpose:s}=n,{minValidityMs:i,label:a}=n.options;r.throwIfCancelled();let c=n.remainingReplyWaitMs(n.unansweredSinceMs),d=t.values.next(a),u=e.createRound(d,{minValidityMs:i,cancellation:r,maxReplyWaitMs:c}),m=()=>({outcome:u.ballot.phase,attempt:n.attempts+1,token:u.token}),f=t.reporter.span({operation:"round",resources:o,purpose:s,describe:m},()=>u.run());return e.afterRequest?.(d),await f,u}async function XM(n,{pendingReleases:e}){let t=Math.min(j(n.context.settings,0),n.options.ttlMs);return await n.sleep(e.isAnsweredByQuorum?0:t,e),e.isAnsweredByQuorum}var ub={held:["lost","abandoned","transferred","released"],lost:["released"],abandoned:["released"],transferred:[],released:[]};function mb({safeguards:n,restartPolicy:e},t){return t>n.protectedTtlMs&&e.mode!=="nothing"}function Iu(n){let{protectedTtlMs:e}=n.safeguards;return e-or(n,e)}var Pc=class{#e;#t;constructor(e){this.#e=e}findRunningSeries(e){let t=this.#t;return t&&Is(this.#e,t.lastSentAt,e)?t:void 0}add(e,t){this.#t!==void 0&&Is(this.#e,this.#t.lastSentAt,t)?this.#t.lastSentAt=Jt(this.#t.lastSentAt,e):this.#t={firstAnsweredAt:t,lastSentAt:e}}covers(e){return this.#t!==void 0&&Is(this.#e,e,this.#t.firstAnsweredAt)}vouchFor(e){return this.covers(e)?Jt(e,this.#t?.lastSentAt):e}},Ic=class{#e;#t;#n=[];#r;constructor(e){this.#e=e}storedAt(e){return this.#t===this.#e.lease?this.#n[e]:void 0}addRound(e){if(e!==this.#r){this.#r=e;for(let[t,{kind:r}]of e.verdicts.entries())r==="granted"&&this.add(t,e.lease,e.lease.since)}}add(e,t,r){t===this.#e.lease&&(t!==this.#t&&([this.#t,this.#n]=[t,[]]),this.#n[e]=Jt(r,this.#n[e]))}remove(e,t){Jt(t,this.#n[e])===t&&(this.#n[e]=void 0)}};function Is(n,e,t){return U(e,t)<Iu(n)}function Jt(n,e){return e!==void 0&&e.monotonicMs>n.monotonicMs?e:n}var zM=8,Nc=class{#e;#t;#n;#r;#o;#s;#i;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get isLong(){return this.#e.isLong}storedAt(e){return this.#n.copies.storedAt(e)}restartDeadlineTimer(){let e=this.#n.ensureNotifier();e.isResting=this.#i?.kind==="resting",e.restartTimer()}schedulePoll(e=0){if(this.#o!==void 0||!this.#f())return;let{context:t,holder:r}=this.#e,{intervalMs:o,idleIntervalMs:s}=this.#t;if(this.#i===void 0&&this.isLong&&U(r.deadline.lease.since,q(t.settings.world))>=o){this.#y();return}let c=this.#i?.kind==="polling"&&!this.#n.isWatched?s:o;this.#o=t.settings.world.setTimer(()=>this.#g(),Math.max(0,c-e))}startPolling(e){let t=this.#i?.kind==="resting";this.#k(),this.#i={kind:"polling",watch:e},this.#t.addPoller(e),t&&this.restartDeadlineTimer(),this.#e.params.asyncContext.runInAsyncScope(()=>this.#b())}confirm(){this.#f()&&this.#c(this.#e.context.allInstances)}confirmOn(e,t){if(!this.#f())return!1;let{allInstances:r}=this.#e.context,o=this.#i?.kind==="resting"&&r.length>1,s=i=>i===e&&t();return this.#c(o?[e]:r,o,s)}verify(){let{safeguards:e,allInstances:t}=this.#e.context;e.reasserts&&this.#c(t.filter(r=>!this.#l(r)))}lastConfirmedAt(e){let{allInstances:t,quorum:r}=this.#e.context,o=t.map(s=>this.#a(s)).filter(s=>s!==void 0).sort((s,i)=>i.monotonicMs-s.monotonicMs);return Jt(Jt(e,this.#s),o[r.votes-1])}stop(){let e=this.#i;this.#o?.cancel(),this.#k(),e?.kind==="polling"&&this.#t.removePoller(e.watch),this.#i=void 0}#a(e){let t=this.storedAt(e);return t&&(this.#i?.watch.servers[e]?.cleanPolls.vouchFor(t)??t)}#c(e,t=!1,r){let{context:o,holder:s,latestRound:i}=this.#e,{batchers:a,settings:c}=o;this.isLong&&this.#n.copies.addRound(i);let d={lease:s.deadline.lease,sentAt:q(c.world),verdicts:a.map(({instance:m})=>({instance:m.name,kind:"unanswered"})),isPartial:t,missing:[]},u=this.#r??=a.map(()=>0);for(let m of e){let f=this.#d(m,d.sentAt)?"extend":"assert",p=f==="assert"?"clean":"unknown",h=s.confirmation(()=>p="migrating",f);if(h===void 0)return!1;u[m]++;let y=g=>{u[m]=0;let _=g.kind!=="down"&&g.graceEnd!==void 0;this.#u(d,m,g,_?"grace":p),r?.(m)};a[m].send(h,y,this.#e)}return!0}#d(e,t){if(!this.isLong||this.#r?.[e]!==0||U(this.#e.holder.deadline.lease.since,t)<this.#t.intervalMs/2)return!1;let r=this.#a(e);return r===void 0||!Is(this.#e.context,r,t)}#l(e){if((this.#r?.[e]??0)<zM)return!1;let t=this.#e.context.batchers[e],r=t.restartRecordKeyFor(this.#e.grant.claim.resources[0]?.lock??"");return t.health.isStalledFor(r)}#u(e,t,r,o){let{lease:s,sentAt:i,verdicts:a,missing:c}=e,[{copies:d},u]=[this.#n,this.#e.context.batchers[t]],m=Wt(r);a[t]={instance:u.instance.name,...m},u.noteGracePeriod(r),m.kind==="granted"&&(o==="grace"||o==="unknown")&&d.add(t,s,i),m.kind==="lost"&&d.remove(t,i),m.kind==="lost"&&o!=="grace"&&c.push(t),this.#p(t,r,o,i),e.isPartial?m.kind==="lost"&&this.#c([...new Set([t,...this.#h()])]):this.#m(e)}#p(e,t,r,o){if(this.#i===void 0)return;let[{watch:s,kind:i},a]=[this.#i,this.#t];t.kind==="down"?a.onFailure(s,e):t.graceEnd!==void 0&&a.onGracePeriod(s,e,t.graceEnd),t.kind==="extended"?a.onConfirmed(s,e,r,o):(t.kind!=="down"||zn(t.cause))&&a.onMissing(s,e),t.kind!=="extended"&&i==="resting"&&this.#i!==void 0&&a.reviewLater(s,this)}#m({lease:e,sentAt:t,verdicts:r,missing:o}){let{context:s,holder:i}=this.#e,{quorum:a}=s,c=r.filter(({kind:p})=>p==="granted").length,d=r.filter(({kind:p},h)=>p==="lost"&&!this.storedAt(h)).length,u=i.deadline.lease!==e||Jt(t,this.#s)!==t,m=k(a,c);if(m&&(this.#s=Jt(t,this.#s)),u||(k(a,d)&&this.#e.markLost(r),o.length===0||!this.isLong||ie(a,d)))return;let f=this.#h().every(p=>r[p]?.kind!=="unanswered");(m||f&&c>0)&&this.#e.trustedMs>=1&&this.#n.ensureCopier().copyTo(o.splice(0))}#h(){let{allInstances:e,batchers:t}=this.#e.context;return e.filter(r=>t[r].health.isResponsive)}#f(){let{safeguards:e,restartPolicy:t}=this.#e.context;return this.#e.checkHeld()&&e.reasserts&&(this.#n.isWatched||t.mode!=="nothing")}#g(){this.#o=void 0,this.#t.checkClocks(),this.#e.checkHeld()&&(this.#i?.kind==="polling"?this.#b():this.#y())}#y(){let{grant:e,holder:t,latestRound:r}=this.#e,o=this.#i?.watch??this.#t.watchOf(e.claim);if(this.#n.isWatched||this.#t.needsPoller(o)){this.startPolling(o);return}this.#i??={kind:"resting",watch:o,link:o.resting.add(this)},this.isLong&&this.#n.copies.addRound(r),this.#t.reviewLater(o,this),this.restartDeadlineTimer(),o.graceFoundAtMs>=t.deadline.lease.since.monotonicMs&&this.confirm()}#k(){this.#i?.kind==="resting"&&(this.#i.watch.resting.remove(this.#i.link),this.#t.cancelReview(this.#i.watch,this))}#b(){this.schedulePoll(),this.#f()&&this.verify()}};var JM=5,ZM=1e3,qc=class{#e;#t;#n=[];constructor(e,t){this.#e=e,this.#t=t}copyTo(e,t=JM){let r=e.length>0?this.#e.holder.copy():void 0;if(r===void 0)return;let{batchers:o,settings:s}=this.#e.context,[{lease:i},a]=[this.#e.holder.deadline,q(s.world)],c=(d,u)=>{let m=Wt(d);o[u]?.health.onVote(m),m.kind==="granted"&&this.#t.add(u,i,a),m.kind==="held"&&this.#e.checkHeld()&&this.#r(u,t)};for(let d of e)o[d]?.send(r,c,this.#e)}stop(){for(let e of this.#n)e?.cancel()}#r(e,t){this.#n[e]??=this.#e.context.settings.world.setTimer(()=>{this.#n[e]=void 0,this.copyTo([e],Math.min(2*t,ZM))},t)}};var fb=1e3,eC=6e4,Fc=class{announcesLoss=!1;wasAborted=!1;isResting=!1;#e;#t;#n;#r;constructor(e){this.#e=e}get hasListeners(){return this.#n!==void 0}get isTiming(){return this.#r!==void 0}ensureSignal(){return this.#s().signal}addListener(e){return this.#n??=new Set,this.#n.add(e),()=>this.#n?.delete(e)}restartTimer(){let{world:e}=this.#e.context.settings,t=this.#e.checkDeadline();if(t===0)return;let r=this.announcesLoss||this.hasListeners,o=this.isResting?t:eC,s=r?fb:o;this.#r?.cancel();let i=this.announcesLoss?this.#e.trustedMs:0,a=Math.min(t,i>=1?Math.min(i,s):s),c=e.monotonicMs()+a;this.#r=e.setTimer(()=>this.#o(e.monotonicMs()-c),a)}#o(e){this.announcesLoss&&e<fb&&this.#e.checkTrust(),this.restartTimer()}abort(e){this.wasAborted=!0,this.#s().abort(e)}notify(e){if(this.#r?.cancel(),this.#t?.abort(e.loss),this.#n!==void 0)for(let t of this.#n)t()}#s(){return this.announcesLoss=!0,this.#t??=mo(this.#e.lossRecord,()=>this.#e.checkTrust()),this.#t}};var Nu=10,tC=100,nC=50,Dc=class{dueAtMs;timerLink;#e;#t;#n;#r;#o;#s;#i;#a;constructor(e,t){let{since:r,ttlMs:o,driftMs:s}=e.grant.lease;this.#e=e,this.#t=t,this.#a=r.monotonicMs,this.dueAtMs=r.monotonicMs+Math.min(e.grant.tookMs+this.#c,o-s),e.context.sharedTimer.add(this)}get announcesLoss(){return this.#n?.announcesLoss===!0}get hasCopiedToSpares(){return this.#r!==void 0}get hasAskedAll(){return this.#r!==void 0||this.#o!==void 0}get isWatched(){return this.#n?.hasListeners===!0&&this.#e.context.restartPolicy.mode!=="nothing"||this.announcesLoss}get copies(){return this.#s??=new Ic(this.#e.holder.deadline)}ensureNotifier(){return this.#n??=new Fc(this.#e)}ensureConfirmer(){return this.#o??=new Nc(this.#e,this.#t,this)}ensureCopier(){if(this.#r!==void 0)return this.#r;let{context:e,grant:t}=this.#e;return this.#r=new qc(this.#e,this.copies),e.batchers.length>1&&this.#r.copyTo(t.listInstancesWithoutLock()),this.#r}watchSignal(){return this.watch().ensureSignal()}watch(){let e=this.ensureNotifier();return this.#e.checkHeld()&&!e.announcesLoss&&(e.announcesLoss=!0,e.restartTimer(),this.hasAskedAll&&this.ensureConfirmer().schedulePoll()),e}callBefore(e,t){this.timerLink!==void 0&&this.#i===void 0&&this.dueAtMs<e?this.#i=t:t()}onDue(){this.#e.params.asyncContext.runInAsyncScope(()=>{this.#i?.(),this.ensureCopier(),this.#n?.isTiming!==!0&&this.ensureNotifier().restartTimer(),this.ensureConfirmer().schedulePoll(this.#c-Nu)})}get#c(){let{context:e,grant:t}=this.#e;return e.batchers.length>1?Nu:Math.max(Nu,Math.min(tC,t.lease.ttlMs/10))}verify(){let e=this.#e.context.settings.world.monotonicMs();!this.#e.checkHeld()||e-this.#a<nC||(this.#a=e,this.ensureCopier(),this.ensureConfirmer().verify())}lastConfirmedAt(e){return this.#o?.lastConfirmedAt(e)??e}describeHolder(){let{claim:e,remainingMs:t}=this.#e.holder.deadline;return vo(e.value,t)}stop(){this.#r?.stop(),this.#o?.stop(),this.#e.context.sharedTimer.delete(this)}notify(e){this.#n?.notify(e)}};var Vc=class{#e;#t;#n;#r=[];#o=0;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}mayFindSuccessor(e){let t=this.#o;return this.#r.length>0&&!this.#a(t)&&this.#a(t+e)}add(e,t){if(e===void 0||!this.#s(t))return;let{batchers:r,hasCluster:o}=this.#e,{token:s,deadline:i}=this.#t.holder,{since:a}=(o?this.#t.grant:i).lease,c=i.claim.mode==="shared"?0:e.counter,d=Math.max(e.holderToken,c)>s;if(!(r.length===1?e.server!=="paused"||d:e.server==="open"&&r[t].graceSeenAtMs<a.monotonicMs))return;let m=this.#r;m.push({instance:r[t].instance.name,kind:"lost"}),this.#i(m.length)&&this.#t.onFoundLost([...m]),d&&this.#i(++this.#o)&&this.#t.onFoundTaken([...m])}#s(e){let{batchers:t,settings:r}=this.#e,{lease:o,claim:s}=this.#t.holder.deadline,i=t[e];return i.instance.showsResends?.()===!0&&er(this.#e)===this.#n.reconnectCount&&!this.#t.grant.pendingReleases.extraReleases.includes(e)&&i.hasChecked(s.resources[0].lock)&&_r(o,q(r.world))>0}#i(e){return this.#a(e)&&!this.#a(e-1)}#a(e){return e>0&&k(this.#e.quorum,e+this.#n.spareCount)}};function Hc(n,e){return new Promise(t=>new qu(n,e,t).send())}var qu=class{dueAtMs;timerLink;#e;#t;#n;#r=[];#o;#s;#i;#a=!1;#c;#d;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r,this.#o=e.quorum.votes,this.#s=t.askedInstances.length-e.quorum.mayBeSilent,this.#i=t.askedInstances.length,this.#c=er(e),this.dueAtMs=t.nowMs+C(e.settings,t.ttlMs)}send(){let{request:e,askedInstances:t,pendingReleases:r}=this.#t,o=(s,i)=>this.#u(s,i);for(let s=0;s<t.length;s++)r!==void 0?r.send(t[s],e,o):this.#e.batchers[t[s]]?.send(e,o);this.#e.sharedTimer.add(this)}onDue(){let{settings:e,sharedTimer:t}=this.#e,{nowMs:r,ttlMs:o}=this.#t,s=e.world.monotonicMs(),i=r+Math.min(this.#l(),o);Math.max(this.dueAtMs,s)>=i||t.isClosing?this.#g():(this.dueAtMs=Math.min(i,s+j(e,0)),t.add(this))}#l(){let{settings:e,profile:t}=this.#e,{isLockValid:r,nowMs:o}=this.#t,s=this.#s<=0,i=this.#f().filter(a=>a.mayAnswer());return!r||i.length<(s?this.#o:this.#s)?0:i.some(a=>a.isBusyAheadOf(o))?Number.POSITIVE_INFINITY:j(e,t.failsFast||s?0:void 0)}#u(e,t){let r=Yt(e),o=r===this.#t.resourceCount;o||this.#p(e.kind==="released"?e.missing:void 0,t),!this.#a&&(this.#r[t]=e,this.#i--,o&&this.#o--,r!==void 0&&this.#s--,(this.#o===0||!this.#m())&&this.#g())}#p(e,t){let{lock:r,isLockValid:o,askedInstances:s}=this.#t;r===void 0||!o||(this.#d??=new Vc(this.#e,r,{reconnectCount:this.#c,spareCount:this.#e.batchers.length-s.length}),this.#d.add(e,t))}#m(){if(this.#d?.mayFindSuccessor(this.#h())===!0)return!0;if(this.#s>0)return this.#i>=this.#s;if(this.#i<this.#o)return!1;let{batchers:e,quorum:t}=this.#e;return this.#h()>=this.#o||!k(t,e.filter(({health:r})=>r.isResponsive).length)}#h(){return this.#f().filter(e=>!e.wasUnresponsiveAt(this.#t.nowMs)).length}#f(){return this.#t.askedInstances.filter(t=>this.#r[t]===void 0).map(t=>this.#e.batchers[t].health)}#g(){let{batchers:e,sharedTimer:t}=this.#e,{askedInstances:r,resourceCount:o,lock:s}=this.#t;this.#a=!0,t.delete(this);let i=[],a=0;for(let c=0;c<e.length;c++){let d=e[c].instance.name,u=this.#r[c];u?.kind==="released"&&(a=Math.max(a,u.subscribers)),u===void 0?i.push({instance:d,kind:r.includes(c)?"unanswered":"not-asked"}):u.kind==="down"?i.push({instance:d,kind:"down",cause:u.cause}):i.push({instance:d,kind:Yt(u)===o?"released":"gone"})}s?.reportReleasePublished(a),this.#n({wasHeld:this.#o===0,verdicts:i})}};var rC="was lost, and another client acquired it before it was released. Your work had finished, but may have overlapped with theirs";function oC({safeguards:n,profile:e}){let t=e.api==="command"?"--max-ttl":"maxTtlMs";return`may be lost: Redis hasn't confirmed it for ${n.protectedTtlMs} ms. To outlast a longer outage or a blocked event loop, set ${t}`}var Wc=class{context;grant;params;resources;value;token;holder;upkeep;sequenceNumber=dr.nextSequenceNumber();latestRound;ownerLink;warnsOfTakeover=!1;wasFoundLost=!1;#e;#t="held";#n;#r;#o;constructor(e,t,r){this.context=e,this.grant=t,this.params=r,this.latestRound=t,this.holder=t.createHolder(()=>this.checkTrust()>0),this.resources=r.resources,this.value=t.claim.value,this.token=this.holder.token,this.upkeep=new Dc(this,r.owner.watcher),r.turn.setHolder(this.upkeep),r.asyncContext.onGrant?.(this)}get state(){return this.#t}get lossRecord(){return this.#r}get takeover(){return this.#e?.loss}get isReleased(){return this.#t==="released"||this.#t==="transferred"}get remainingMs(){return this.holder.deadline.remainingMs}get mayExtend(){let{since:e,ttlMs:t}=this.holder.deadline.lease;return U(this.grant.lease.since,e)+t+et<this.params.maxHoldMs}get announcesLoss(){return this.upkeep.announcesLoss||this.context.reporter.losses.hasListeners}checkDeadline(){let e=this.remainingMs;return e===0&&this.#t==="held"&&this.expire(),e}checkHeld(){return this.checkDeadline()>0}ensureValid(){if(!this.checkHeld())throw this.#r?.loss}get isLong(){return mb(this.context,this.holder.deadline.lease.ttlMs)}get trustedMs(){if(!this.isLong)return Number.POSITIVE_INFINITY;let e=this.upkeep.lastConfirmedAt(this.holder.deadline.lease.since);return Iu(this.context)-U(e,q(this.context.settings.world))}get doubt(){return this.#n}checkTrust(){let e=this.checkDeadline();if(e===0||this.#n!==void 0)return 0;let{trustedMs:t}=this;if(t>=1)return Math.min(e,Math.floor(t));let{loss:r}=this.#i("expired",oC(this.context));return this.#n=r,this.params.asyncContext.runInAsyncScope(()=>this.upkeep.ensureNotifier().abort(r)),0}askHolderToStop(e){let{loss:t}=this.#i("released",e);this.params.asyncContext.runInAsyncScope(()=>this.upkeep.ensureNotifier().abort(t))}expire(){let{ttlMs:e}=this.holder.deadline.lease,t=this.mayExtend?`has expired (its TTL was ${e} ms)`:"has reached its maxHoldMs";this.#s("lost",this.#i("expired",t))}markLost(e=[],t){this.#s("lost",this.#i("lost",t,e))}abandon(e){this.#s("abandoned",this.#i("expired",e))}markTransferred(){this.#s("transferred",this.#i("released","was transferred")),this.reportReleasePublished(0)}release(){if(!this.isReleased){let e=this.#i("released"),t=this.#t!=="held";this.#s("released",e,()=>{let r=()=>this.#a(e.lostAt,t);this.#o=zk(this,{at:e.lostAt,hadEnded:t,run:r}),this.grant.onLockReleased()})}return this.#o??Promise.resolve({wasHeld:!1,verdicts:[]})}reportReleasePublished(e){this.params.owner.onReleasePublished(this,e)}onFoundLost(e){this.wasFoundLost=!0;let t=this.#i("lost",void 0,e);this.params.asyncContext.runInAsyncScope(()=>Cu(this,t))}onFoundTaken(e){this.#e=this.#i("lost",rC,e),this.warnsOfTakeover&&Jk(this)}leaveLocalQueue(){this.params.turn.leave()}onPossibleGrant(e){this.#t==="released"&&this.grant.pendingReleases.releaseLateGrant(e)}#s(e,t,r){if(!ub[this.#t].includes(e))return;let o=this.#t==="held";this.#t=e,this.#r??=t,this.holder.deadline.expire(),r?.(),o&&(this.upkeep.stop(),this.params.asyncContext.runInAsyncScope(()=>{this.upkeep.notify(t),this.params.owner.onEnd(this,t.reason),Cu(this,t)}))}#i(e,t,r=[]){let o=q(this.context.settings.world);return new Ec(this.resources,{reason:e,verdicts:r,lostAt:o,detail:t})}#a({monotonicMs:e},t){let{context:r,grant:o,holder:s}=this,{hasAskedAll:i,hasCopiedToSpares:a}=this.upkeep;return Hc(r,{request:s.release(this.params.wasUncontended&&!a),resourceCount:o.claim.resources.length,ttlMs:s.deadline.lease.ttlMs,askedInstances:i?r.allInstances:o.askedInstances,nowMs:e,isLockValid:!t,pendingReleases:i||o.mayGrantLate?o.pendingReleases:void 0,lock:this})}};var Bc=class{#e;#t;#n=new Set;#r=new Set;#o=0;constructor(e,t){this.#e=e,this.#t=t}get hasBacklog(){return this.#n.size>0}add(e){for(let t of e)this.#n.add(t);this.#s()}abandon(){this.#n.clear()}resumeIfStuck(){this.#r.size===0||this.#e.monotonicMs()-this.#o<this.#t.timeoutMs||(this.#r.clear(),this.#s())}#s(){let{instance:e,maxInFlight:t}=this.#t;for(let r of this.#n){if(this.#r.size>=t)return;this.#n.delete(r),this.#o=this.#e.monotonicMs(),r.confirmOn(e,()=>this.#i(r))&&this.#r.add(r)}}#i(e){this.#r.delete(e),this.#r.size<=this.#t.maxInFlight/2&&this.#s()}};var sC=2e3,iC=4,aC=1.5,pb=.5,cC=1e3,Gc=class{intervalMs;#e;#t;#n=new Map;#r=[];#o=0;#s=Number.POSITIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t,this.intervalMs=Math.min(sC,e.restartPolicy.graceMs/iC)}get idleIntervalMs(){return this.#o>this.#e.safeguards.limits.frequentPollers&&this.#n.size>1?2*this.intervalMs:this.intervalMs}watchOf({resources:e}){let t=e[0]?.lock??"",r=this.#e.batchers.map(s=>s.restartRecordKeyFor(t)).join(" "),o=this.#n.get(r)??{key:r,lockKey:t,pollerCount:0,isReplacingPoller:!1,resting:new Se,graceFoundAtMs:Number.NEGATIVE_INFINITY,servers:this.#e.batchers.map(()=>({cleanPolls:new Pc(this.#e),graceEnd:void 0,reviewedSeries:void 0,unvouched:void 0,reviewedAtMs:Number.NEGATIVE_INFINITY,substitutedAtMs:Number.NEGATIVE_INFINITY}))};return this.#n.set(r,o),o}needsPoller(e){return e.pollerCount===0||this.#o<this.#e.safeguards.limits.idlePollers}addPoller(e){e.pollerCount++,this.#o++}removePoller(e){if(e.pollerCount--,this.#o--,!e.isReplacingPoller){for(e.isReplacingPoller=!0;e.resting.last!==void 0&&this.needsPoller(e);)e.resting.last.startPolling(e);e.isReplacingPoller=!1,e.pollerCount===0&&this.#n.delete(e.key)}}checkClocks(){let{wallMs:e,monotonicMs:t}=q(this.#e.settings.world),r=e-t,o=r-this.#s>cC;if((o||r<this.#s)&&(this.#s=r),!!o)for(let{resting:s}of[...this.#n.values()])for(let i of s.toArray())i.restartDeadlineTimer()}reviewLater(e,t){if(t.isLong)for(let[r,o]of e.servers.entries())hb(o,t.storedAt(r))||(o.unvouched??=new Set).add(t)}cancelReview(e,t){for(let{unvouched:r}of e.servers)r?.delete(t)}onConfirmed(e,t,r,o){let s=e.servers[t],i=q(this.#e.settings.world);if(r==="clean"&&s.cleanPolls.add(o,i),i.monotonicMs-s.reviewedAtMs<pb*this.intervalMs)return;s.reviewedAtMs=i.monotonicMs;let a=this.#a(t);if(a.resumeIfStuck(),a.hasBacklog)return;r==="grace"&&e.resting.size>0&&this.#t.recoverAfter(e.lockKey,0);let c=r==="grace"||r==="migrating";a.add(this.#i(e,t,c?void 0:s.cleanPolls.findRunningSeries(i))),s.reviewedAtMs=this.#e.settings.world.monotonicMs()}#i(e,t,r){let o=e.servers[t],i=(r!==void 0&&r===o.reviewedSeries?o.unvouched:e.resting.toArray())??[],a=q(this.#e.settings.world),c=aC*this.intervalMs,d=[];o.reviewedSeries=r,o.unvouched=void 0;for(let u of i){let m=u.storedAt(t);r!==void 0&&hb(o,m)||!u.isLong||(r!==void 0&&(o.unvouched??=new Set).add(u),(m===void 0||U(o.cleanPolls.vouchFor(m),a)>=c)&&d.push(u))}return d}onMissing(e,t){let[r,o]=[e.servers[t],e.resting.last],s=this.#e.settings.world.monotonicMs(),i=s-Math.max(r.reviewedAtMs,r.substitutedAtMs);o?.isLong!==!0||i<pb*this.intervalMs||(r.substitutedAtMs=s,this.#a(t).add([o]))}onFailure(e,t){e.servers[t].graceEnd=void 0}onGracePeriod(e,t,r){let o=e.servers[t];r!==o.graceEnd&&(o.graceEnd=r,e.graceFoundAtMs=this.#e.settings.world.monotonicMs(),this.#a(t).add(e.resting.toArray()))}onReconnect(e,t){this.#r[e]?.abandon(),this.#r[e]=void 0,this.#a(e).add(t)}#a(e){let{settings:t,safeguards:r}=this.#e;return this.#r[e]??=new Bc(t.world,{instance:e,maxInFlight:r.limits.confirmations,timeoutMs:this.intervalMs})}};function hb({cleanPolls:n},e){return e!==void 0&&n.covers(e)}var Uc=class{watcher;#e;#t;#n;#r=Number.NEGATIVE_INFINITY;constructor(e,t,r){this.watcher=new Gc(e.context,e.recovery),this.#e=e,this.#t=t,this.#n=r}createLock(e,t,r){let{resources:o,options:s,asyncContext:i,purpose:a="lock"}=e,{turn:c,channels:d,attempts:u,waitedMs:m,wasUncontended:f}=r,{context:p}=this.#e,{maxHoldMs:h}=s,y={resources:o,purpose:a,channels:d,turn:c,maxHoldMs:h,wasUncontended:f,asyncContext:i,owner:this},g=new Wc(p,t,y);return this.#t.addLock(g),Xk(g,u,m),this.#o(t),this.#r>=t.lease.since.monotonicMs&&g.upkeep.ensureConfirmer().confirm(),s.renew&&g.upkeep.ensureNotifier().addListener(po(g)),p.cancellations.isClosed?g.release().then(()=>Promise.reject(p.cancellations.createClosedError(o))):new Tn(g)}onEnd(e,t){let{turn:r}=e.params;this.#n.onLockEnded(e),this.#t.removeLock(e),this.#o(e.grant),(t!=="released"||!r.yieldsToOthers())&&r.leave()}onReleasePublished({params:e,grant:t},r){this.#e.releaseFeed.recordLocalRelease(e.channels,t.claim.resources,r),e.turn.leave()}onReconnect(e){this.#r=this.#e.context.settings.world.monotonicMs();let r=this.#t.listLocks().filter(({params:o})=>o.owner===this).map(({upkeep:o})=>o.ensureConfirmer());this.watcher.onReconnect(e,r)}#o(e){e.hasRefusal&&this.#e.recovery.recover(e.verdicts,e.claim.resources[0]?.lock??"")}};var dC=1e4,lC=.9,uC=8;async function yb(n,e,t){let r=0,o={...n,isAdmitted:!0,options:{...n.options,count:1,maxHoldMs:Number.POSITIVE_INFINITY},calledAtMs:n.calledAtMs??e.settings.world.monotonicMs(),reportsRefusal:()=>r++===0},s=i=>t({...o,options:{...o.options,signal:i}});for(let i=1;;i++){let a=n.options.waitMs>0?await t(mC(o,e.settings)):void 0;try{return await fC(n,{gate:a,acquirePermit:s,cancellations:e.cancellations})}catch(c){if(!(c instanceof I)||n.options.signal?.aborted||i===uC)throw c}finally{a?.held.release(),lt(e)}}}function mC({options:n,asyncContext:e,...t},{prefix:r}){return{...t,purpose:"gate",keys:[wm(r,t.resources[0])],options:{...n,ttlMs:Math.min(n.ttlMs,dC),minValidityMs:0,renew:!0},asyncContext:{runInAsyncScope:o=>e.runInAsyncScope(o)}}}async function fC({options:n,resources:e},{gate:t,acquirePermit:r,cancellations:o}){let s=new AbortController,{signal:i}=s,a=[],c=[o.onClose(()=>{for(let m of[t,...a])m?.held.release()}),o.listen(n.signal,()=>n.signal?.aborted&&s.abort(n.signal.reason))],d=({held:m})=>c.push(m.upkeep.ensureNotifier().addListener(()=>o.isClosed||s.abort(m.lossRecord?.loss))),u=async()=>{let m=await r(i);a.push(m),d(m),n.renew||c.push(po(m.held))};try{n.signal?.throwIfAborted(),t!==void 0&&d(t);let f=(await Promise.allSettled(Array.from({length:n.count},u))).flatMap(g=>g.status==="rejected"?[g.reason]:[]);if(f.length>0)throw f.find(g=>g?.reason!=="queued")??f[0];let{minValidityMs:p,ttlMs:h}=n,y=a.filter(({held:g})=>g.remainingMs<Math.max(p,lC*h));await Mc(y.map(g=>g.extend({minValidityMs:p,signal:i}))),o.throwIfClosed(e);for(let g of a)g.ensureValid()}catch(m){for(let{held:f}of a)f.release();throw In(n.signal,e,()=>gr(i)),m}finally{for(let m of c)m()}for(let{held:m}of a)m.params.maxHoldMs=n.maxHoldMs+U(m.grant.lease.since,q(m.context.settings.world));return new fo(a)}async function gb(n,e,t){let r=Promise.withResolvers(),o=n.permits.map(i=>t(i,()=>r.promise));for(let i of o)i.catch(r.reject);let s=i=>i===n.permits.length?e(n):dt(()=>s(i+1))(n.permits[i]);return s(1).then(r.resolve,r.reject),(await Mc(o))[0]}var Kc=class{context;registry;#e;#t;#n;#r;#o=new kc;constructor(e,t,r,o){this.#e=o,this.context=e.context,this.registry=new Uc(e,t,r),this.#t=e,this.#n=t,this.#r=r}async using(e,t,r){return await this.runWithLock(await this.acquire(e,t),t,dt(r))}acquire(e,t){return new Promise(r=>this.#s(zt(this.context,e,t),r))}acquireValidated(e){return new Promise(t=>this.#s(e,t))}resetLocalQueue(){this.#t.localQueue=new to,this.#o.permitHints.clear()}#s(e,t){let{throttle:r,cancellations:o,settings:s}=this.context;if(e.isAdmitted||this.#r.assertAdmitted(e.resources),e.asyncContext.deferCall?.(this,e,t))return;if(e.options.count>1){t(yb(e,this.context,h=>this.acquireValidated(h)));return}if(this.#d(),!r.isFull||e.transferTicket!==void 0){this.#i(e,t);return}let{waitMs:i,awaitsSlowReplies:a,waitsOutGrace:c,signal:d}=e.options,u=o.forSignal(d,e.resources),m=!a&&!c,f=m?{calledAtMs:s.world.monotonicMs(),...e}:e,p=()=>{u.throwIfCancelled(),this.#i(f,t)};this.#n.addAcquisition(),r.whenEntered(u,m?i:void 0).then(p).catch(h=>{let y=new Ps(this.#t,f,f.calledAtMs);y.explainAbort(()=>sr(y,void 0)),t(Promise.reject(h))}).then(()=>{r.leave(),this.#n.removeAcquisition()})}#i(e,t){let r=this.#a(e),{rounds:o,grants:s}=this.context.reporter;if(r===void 0||o.hasListeners||s.hasListeners){let a=()=>this.#l(e,r&&{turn:r});t(this.#e.reenter(e,a)??a());return}let i=this.#c(e);this.#n.addAcquisition(),i.start(()=>{if(i.isWon){i.reportRound(e,1),this.#t.pause.recordAnswer(e);let a=[e.keys[0].channel],c={turn:r,channels:a,attempts:1,waitedMs:i.tookMs,wasUncontended:!0};t(this.registry.createLock(e,i,c)),this.#n.removeAcquisition()}else t(Promise.resolve().then(()=>this.#l(e,{turn:r,lost:i}))),Promise.resolve().then(()=>this.#n.removeAcquisition())})}#a(e){let{releaseFeed:t,localQueue:r}=this.#t,{clientId:o}=this.context.values;if(!bk(e)||e.options.reentrant||e.transferTicket)return;if(e.options.waitMs===0)return Xt;let s=e.keys[0];return t.isActive&&(t.isOpen(mu(s,o))||t.remainingYieldMs([s.channel])>0)?void 0:r.tryTakeTurn(e.resources)}#c({keys:e,options:t,calledAtMs:r}){let{ttlMs:o,minValidityMs:s,signal:i,label:a,waitMs:c,awaitsSlowReplies:d}=t,{tokenHints:u,cancellations:m,instanceSelector:f,settings:p}=this.context,h=r===void 0?c:r+c-p.world.monotonicMs(),y={resources:e,value:this.context.values.next(a)};return new Ne(this.context,{request:ti(y,o,u.next()),minValidityMs:s,cancellation:i===void 0?void 0:m.forSignal(i),instancesToAsk:f.selectFor(e[0].lock),maxReplyWaitMs:j(p,d?void 0:h)})}async runWithLock(e,t,r){if(e instanceof fo)return gb(e,r,(p,h)=>this.runWithLock(p,t,h));let{renew:o}=this.context.settings,{held:s}=e;t.reentrant===!0&&!e.isNested&&this.#e.add(e,t);let i=this.#n.addCallback(s),c=(t.renew??o)&&!e.isNested?void 0:po(s),d;try{d={result:await ky(e,()=>i.value.result=r(e))}}catch(p){d={error:p}}c?.();let u=ha(s),m;try{s.state!=="abandoned"&&(m=await(e.isNested?e:s).release())}finally{this.#n.removeCallback(i)}let f=ya(s,m,u);if("error"in d)throw f!==void 0&&Gl(d.error,f),d.error;if(f!==void 0)throw f;return d.result}#d(){let{settings:e,values:t}=this.context;this.#n.lockCount===0&&this.#n.acquisitionCount===0&&e.world instanceof N&&t.renewIdAfterPause()}#l(e,t){let{isTry:r=!1,calledAtMs:o=t?.lost?.lease.since.monotonicMs}=e,s=new Ps(this.#t,e,o),i=async()=>{this.#n.addAcquisition();try{let c=this.#o.create(s,e,t?.turn),d=await lb(s,c,t?.lost),[{attempts:u,waitedMs:m},{turn:f,channels:p}]=[s,c],h=t!==void 0&&u===1;return this.registry.createLock(e,d,{turn:f,channels:p,attempts:u,waitedMs:m,wasUncontended:h})}finally{this.#n.removeAcquisition()}},{reporter:a}=this.context;return a.hasSpans?ab(a,{isTry:r,caller:s},i):i()}};var pC="Another reentrant call inside the same callback is using it. Let that call finish, or release its lock, before you make this one",Qc=class{#e=new WeakMap;add(e,{permits:t=0,shared:r=!1}){this.#e.set(e.held,{outer:e,coverage:{resources:e.resources,permits:t,isShared:r}})}reenter(e,t){let{reentrant:r,permits:o,shared:s}=e.options,i={resources:e.resources,permits:o,isShared:s},a=r?this.#n(i):void 0;return a&&this.#t(a,i,e).then(c=>c??t())}async#t(e,t,r){let{held:o}=e.outer,{settings:s,cancellations:i}=o.context,{ttlMs:a,minValidityMs:c,signal:d,waitMs:u}=r.options,[m,f]=[e.turns??=hC(o),new Mr],p=()=>m.leave(t);m.request(t,f.set);try{if(!m.isTaken(t)){let h=i.forSignal(d,t.resources);if(await O(s.world,u,h,f),h.throwIfCancelled(),this.#n(t)!==e)return void p();if(!m.isTaken(t))throw yC(o,t)}return o.checkDeadline()<a-or(o.context,a)&&await lr(o,{ttlMs:a,minValidityMs:c,...d!==void 0&&{signal:d}}),new Tn(o,{turn:t,leave:p})}catch(h){throw p(),h}}#n(e){for(let t of Le.enclosing()){let r=this.#e.get(t);if(r?.coverage.permits!==e.permits||r.outer.isGivenUp)continue;let{coverage:o}=r,s=e.resources.filter(i=>o.resources.includes(i));if(s.length!==0){if(s.length<e.resources.length)throw new RangeError(gC(s,e));if(o.isShared&&!e.isShared)throw new RangeError(`cannot upgrade the read lock on ${s.join(", ")} to a write lock, because the call would wait for itself: acquire the write lock in the outer call`);if(t.ensureValid(),t.doubt!==void 0)throw t.doubt;return r}}}};function hC(n){let e=new ga;return n.upkeep.ensureNotifier().addListener(()=>e.wakeAll()),e}function yC({context:n},{resources:e}){let t={resources:e,verdicts:[],attempts:0};return Ae(n.quorum,{...t,reason:"queued",advice:[pC]})}function gC(n,e){let t=e.resources.filter(r=>!n.includes(r));return`the outer call holds ${n.join(", ")} but not ${t.join(", ")}, so this call would wait for itself: lock all of them in the outer call`}var $c=class{acquisitionCount=0;#e=new Se;#t=new Se;#n=new Set;#r=[];get lockCount(){return this.#e.size}get callbackCount(){return this.#t.size}listLocks(){return this.#e.toArray()}addAcquisition(){this.acquisitionCount++}removeAcquisition(){this.acquisitionCount--,this.#o()}addLock(e){e.ownerLink=this.#e.add(e)}removeLock(e){e.ownerLink!==void 0&&this.#e.remove(e.ownerLink),this.#o()}addCallback(e){return this.#t.add({held:e,sequenceNumber:dr.nextSequenceNumber(),result:void 0})}abandonCallbacks(){for(let{held:e,sequenceNumber:t,result:r}of this.#t.toArray())r!==void 0&&dr.add(t,e.value,r)}removeCallback(e){this.#n.delete(e.value),this.#t.remove(e),this.#o()}markAsClosing(e){let t=this.#t.toArray().filter(({held:r})=>e.includes(r));for(let r of t)this.#n.add(r);return t.length>0}areAllCallbacksClosing(){return this.#n.size===this.#t.size}hasLockWithoutCallback(){if(this.#e.size>this.#t.size)return!0;let e=new Set(this.#t.toArray().map(({held:t})=>t));return this.listLocks().some(t=>!e.has(t))}until(e){let{promise:t,resolve:r}=Promise.withResolvers();return this.#r.push({isMet:e,resolve:r}),this.#o(),t}#o(){for(let{isMet:e,resolve:t}of this.#r)e()&&t()}};var kb=1e4,Fu=5,jc=class{elections=new Set;standbyJobs=new Set;#e;#t;#n;#r={kind:"open"};#o={};#s=kb;#i;#a=[];constructor(e,t){this.#e=e,this.#t=[e],this.#n=t}get admitsCalls(){return this.#r.kind==="open"||this.#r.kind==="draining"}include(e){this.#t.push(e)}get isDraining(){return this.#o.drainMs!==void 0}assertAdmitted(e){if(this.isDraining&&Le.enclosing().length===0)throw this.createRefusal(e)}createRefusal(e){let{quorum:t}=this.#e.context;return Ae(t,{resources:e,verdicts:[],attempts:0,isClosing:!0})}onLockEnded(e){this.#r.kind!=="open"&&this.#a.push(e)}async close(e){if(this.#r.kind==="open"){this.#o=e,this.#s=e.timeoutMs??kb;let t=r=>{};this.#i=new Promise(r=>t=r),t(this.#d(e))}else this.#c(e);if(!this.#n.markAsClosing(Le.enclosing()))return this.#i;await Promise.race([this.#i,this.#n.until(()=>this.#f())])}#c({drainMs:e,timeoutMs:t=Number.POSITIVE_INFINITY}){let r=this.#r;if(r.kind==="draining"){this.#s=Math.min(this.#s,t),e!==void 0&&r.limit.shortenTo(e);return}let o=(e??0)+t;r.kind!=="stopping"||o>=this.#s||(e!==void 0&&(this.#o={...this.#o,drainMs:e}),r.limit.shortenTo(o))}async#d({drainMs:e}){e!==void 0&&await this.#l(e);let t=this.#u();this.#h&&await t,await this.#p(),this.#r={kind:"closed"}}#l(e){let t=this.#k(e,()=>this.#n.acquisitionCount===0&&!this.#h);this.#r={kind:"draining",limit:t};for(let r of[...this.elections,...this.standbyJobs])r();return t.whenFinished}#u(){let e=this.#k(this.#s,()=>!this.#h);this.#r={kind:"stopping",limit:e};for(let t of[...this.standbyJobs])t();for(let{context:t,recovery:r}of this.#t)t.cancellations.close(this.isDraining?o=>this.createRefusal(o):void 0),t.sharedTimer.cancelAll(),r.close();if(this.#h)for(let t of this.#n.listLocks())t.askHolderToStop("is about to be released: close() was called");return e.whenFinished}async#p(){this.#r={kind:"releasing"};for(let{context:t}of this.#t)t.renewalCancellations.close();this.#n.abandonCallbacks(),this.#g();let e=[...this.#n.listLocks(),...this.#a];await Promise.all(e.filter(t=>t.isReleased).map(t=>t.release())),await Promise.all(this.#t.map(t=>this.#y(t)))}get#m(){return this.isDraining||this.#o.waitForLocks===!0}get#h(){return this.#n.callbackCount>0||this.#m&&this.#n.lockCount>0}#f(){return this.#n.areAllCallbacksClosing()&&!(this.#m&&this.#n.hasLockWithoutCallback())}#g(){let e=this.#n.listLocks().filter(o=>o.checkHeld());if(e.length===0)return;let t=[...new Set(e.flatMap(({resources:o})=>o))],r=t.length>Fu?` and ${t.length-Fu} more`:"";this.#e.context.settings.host.warn("TIDELOCK_SHUTDOWN",`close() has left the lock on ${t.slice(0,Fu).join(", ")}${r} to expire, because it is still in use. If its work is still running, exit now, or another process may start the same work beside it.`);for(let o of e)o.checkHeld()&&o.abandon("was left to expire by close()")}async#y({context:e,cleanUps:t,recovery:r,releaseFeed:o}){let{sharedTimer:s,endOfTick:i,endOfTurn:a,batchers:c,settings:d}=e,u=t.size>0?C(d,d.ttlMs):0;await O(d.world,u,void 0,nt(Promise.all(t))),o.close(),e.overlapCheck?.close(),s.fireAll(),await Promise.all([i.whenDrained(),a.whenDrained()]),r.stopRequests(),await Promise.all(c.map(m=>m.close())),s.stopIfIdle()}#k(e,t){let{world:r}=this.#e.context.settings,{promise:o,resolve:s}=Promise.withResolvers(),i=a=>{O(r,a,void 0,nt(o)).then(s)};return this.#n.until(t).then(s),i(e),{whenFinished:o,shortenTo:i}}};var bb=`
local tagged = read_head()
local flags, step, least_high, given = ARGV[3], ARGV[4], tonumber(ARGV[5]), ARGV[6]
local server = string.find(flags, 'run-id', 1, true) and info('server') or ''
local is_quorum = string.find(flags, 'quorum')
local run_now = info_field(server, 'run_id') or ''

local function write(...)
redis.call('HDEL', KEYS[1], 'mark', 'until')
redis.call('HSET', KEYS[1], ...)
return 'admitted'
end

local stored_high, stored_until, mark, begun, since, grace, ended, floor =
unpack(redis.call('HMGET', KEYS[1], 'high', 'until', 'mark', 'begun', 'since', 'grace', 'ended', 'floor'))
local high, until_ms, since_ms, grace_ms = tonumber(stored_high), tonumber(stored_until), tonumber(since), tonumber(grace) or 0
local is_marked = mark
and string.find(' ' .. given .. ' ', ' ' .. mark .. ' ', 1, true)
and string.sub(mark, 1, #run_now + 1) == run_now .. '|'
local is_outside = not high or (is_quorum and mark and not begun and not until_ms)
if step == 'bootstrap' and is_outside and is_marked then
local first = math.max(high or 0, least_high > 0 and least_high or now_ms())

local new_floor = string.format('%.0f', math.max(tonumber(floor) or 0, first))
return tagged(write('high', string.format('%.0f', first), 'floor', new_floor, 'run', run_now, 'begun', given))
elseif step == 'quarantine' and is_outside then

local ends_ms = math.max(now_ms(), since_ms or 0) + given
return tagged(write('high', stored_high or 0, 'run', run_now, 'until', string.format('%.0f', ends_ms)))
elseif step == 'recover' and until_ms and until_ms == tonumber(given) and now_ms() >= until_ms then
local shown = string.format('%.0f', math.max(high or 0, least_high, now_ms()))
if is_quorum and not begun then
local ends_ms, is_ended_by_operator = (since_ms or 0) + grace_ms, ended and ended == since
if ends_ms > now_ms() and not is_ended_by_operator then
redis.call('HSET', KEYS[1], 'until', string.format('%.0f', ends_ms))
return tagged('unchanged')
end
redis.call('HSET', KEYS[1], 'begun', 'later')
end
return tagged(write('high', shown, 'floor', shown))
end
return tagged('unchanged')
`;var wb=[ee,v,S,E,l,M,l,D,bb].join(`
`);var Yc={name:"admit",source:wb,head:"head",callArgs:["flags"],isUnbatched:!0,keys:[],args:["step","least_high","given"]};function Rb(n,e){let{step:t}=e,r=T(Yc.args,{step:t,least_high:t==="quarantine"?0:e.initialCounter,given:t==="bootstrap"?e.markers.join(" "):t==="recover"?e.untilMs:e.durationMs});return{script:Yc,firstKey:n,keys:[],args:r,parse:gt("admitted","unchanged")}}var vb=`














`;var Sb=`
local tagged = read_head()
local flags, read_name = ARGV[3], ARGV[4]
local run_now = string.find(flags, 'run-id', 1, true) and info_field(info('server'), 'run_id') or ''
local stored_high, run, stored_until, mark, begun = unpack(redis.call('HMGET', KEYS[1], 'high', 'run', 'until', 'mark', 'begun'))
local high, until_ms = tonumber(stored_high), tonumber(stored_until)
local is_unproven = string.find(flags, 'quorum') and not begun and not until_ms
if not high or (is_unproven and mark) then
if not mark or string.sub(mark, 1, #run_now + 1) ~= run_now .. '|' then
mark = run_now .. '|' .. table.concat(redis.call('TIME'), '.') .. '|' .. read_name
redis.call('HSET', KEYS[1], 'mark', mark)
end
return tagged(string.format('amnesiac now_ms=%.0f mark=%s', now_ms(), mark))
elseif is_unproven or (run_now ~= '' and run and run ~= '' and run ~= run_now) then

return tagged(string.format('quarantined left_ms=0 high=%.0f', high))
elseif not until_ms then
return tagged(string.format('voting high=%.0f', high) .. (begun and ' marks=' .. string.gsub(begun, ' ', ',') or ''))
elseif until_ms > now_ms() then
return tagged(string.format('quarantined left_ms=%.0f high=%.0f', until_ms - now_ms(), high))
end
return tagged(string.format('unrecovered until_ms=%.0f high=%.0f', until_ms, high))
`;var _b=[vb,v,S,E,l,M,l,D,Sb].join(`
`);var Xc={name:"inspect",source:_b,head:"head",callArgs:["flags"],isUnbatched:!0,keys:[],args:["read_name"]};function Du(n,e){let t=T(Xc.args,{read_name:e});return{script:Xc,firstKey:n,keys:[],args:t,parse:RC}}function RC(n){let[e]=n,t=B(n,"high"),[r,o]=[B(n,"until_ms"),B(n,"now_ms")];return e==="voting"&&Number.isFinite(t)?{kind:e,high:t,bootstrapMarkers:W(n,"marks")?.split(",")??[]}:e==="amnesiac"&&Number.isFinite(o)?{kind:e,nowMs:o,marker:W(n,"mark")??""}:e==="quarantined"?{kind:e,remainingMs:B(n,"left_ms"),high:t}:e==="unrecovered"&&Number.isFinite(r+t)?{kind:e,untilMs:r,high:t}:void 0}var vC=[xo,Ss,no,Zr,vs,Es,ls,xs,os,is,ua,as,_s,Rr,cs,lo,ba,Xc,Yc,va,Ua,Ra],SC=Object.fromEntries(vC.map(({name:n,source:e})=>[n,st(n,e)]));function zc(){return SC}function Eb(n){return{api:"main",layout:{naming:"prefixed"},failsFast:!0,scripts:zc(),...n}}function Vu(n){return n+99*Math.max(0,n-17e11)}function Tb(n,e){if(n.every(ur))return _C(n,e.earlier);let t=n.some(({kind:r})=>r!=="amnesiac"&&r!=="silent");return n.flatMap((r,o)=>{if(r.kind==="amnesiac")return t?[EC(n,o,r.marker)??{instance:o,step:"quarantine",durationMs:e.quarantineMs}]:[];if(r.kind!=="unrecovered"||e.graceEndedAtMs(o)!==r.untilMs)return[];let s=TC(n,e),{untilMs:i}=r;return s===void 0?[]:[{instance:o,step:"recover",initialCounter:Math.max(s,Vu(i)),untilMs:i}]})}function ur(n){return n.kind==="amnesiac"}function _C(n,e){if(!Hu(n,e))return[];let t=n.map(({marker:o})=>o),r=Vu(Math.max(...n.map(({nowMs:o})=>o)));return t.map((o,s)=>({instance:s,step:"bootstrap",initialCounter:r,markers:t}))}function Hu(n,e){return n.every(({marker:t},r)=>{let o=e[r];return o!==void 0&&ur(o)&&o.marker===t})}function EC(n,e,t){for(let r of n)if(r.kind==="voting"&&r.bootstrapMarkers.includes(t))return{instance:e,step:"bootstrap",initialCounter:r.high,markers:r.bootstrapMarkers}}function TC(n,e){let t=o=>n.filter(s=>s.kind===o).length;return t("voting")>=en(e.quorum)||k(e.quorum,t("voting")+t("unrecovered"))?Math.max(...n.map(o=>"high"in o?o.high:0)):void 0}function Wu(n){return n===void 0?{kind:"silent"}:n.kind==="down"?{kind:"silent",error:n.cause.message}:n}var xb=250,Mb=9,Jc=class{#e;#t=new Map;#n=new Set;#r=!1;constructor(e){this.#e=e}recover(e,t){let{settings:r,restartPolicy:o}=this.#e;if(o.mode==="nothing"||!e.some(xC))return Cb;let s=this.#s(t);return s.runningRecovery!==void 0?s.runningRecovery:r.world.monotonicMs()<s.nextReadAtMs?Cb:(s.runningRecovery=this.#i(s,e,t).finally(()=>{s.runningRecovery=void 0}),s.runningRecovery)}listMissingInstances(e){let{batchers:t,settings:r}=this.#e,{lastStates:o}=this.#s(e),s=`no answer within ${j(r,0)} ms`,i=o.some(ur)&&o.every(c=>ur(c)||c.kind==="silent"),a=o.flatMap((c,d)=>{if(c.kind!=="silent")return[];let{instance:u}=t[d];return[`${u.name}: ${u.connectionError?.()?.message??c.error??s}`]});return i?a:[]}rejoinAfter(e,t){this.#e.batchers.length>1&&this.recoverAfter(e,t)}recoverAfter(e,t){let{settings:r,cancellations:o}=this.#e;if(o.isClosed)return;let s=this.#s(e),i=async()=>{s.graceEndTimer=void 0;let a=await this.#a(s,e);this.#o(e,a),await this.recover(a,e)};s.graceEndTimer??=r.world.setTimer(()=>{i()},t+xb*r.world.random())}onReconnect(e){let{batchers:t,restartPolicy:r,settings:o}=this.#e,s=t[e];if(t.length===1||r.mode==="nothing"||s.isSharded||!t.some(({isUsed:a})=>a))return;let i=s.restartRecordKeyFor("");s.send(Du(i,o.world.randomName(Mb)),a=>{let c=Wu(a);ur(c)&&this.recover([c],i)})}close(){for(let{graceEndTimer:e}of this.#t.values())e?.cancel()}stopRequests(){this.#r=!0;for(let e of this.#n)e()}#o(e,t){let r=t.flatMap(o=>o.kind==="quarantined"&&o.remainingMs>0?[o.remainingMs]:[]);r.length>0&&this.recoverAfter(e,Math.min(...r))}#s(e){let t=this.#e.batchers.map(o=>o.restartRecordKeyFor(e)).join(" "),r=this.#t.get(t);return r===void 0&&(r={lastStates:[],runningRecovery:void 0,nextReadAtMs:0,graceEndTimer:void 0},this.#t.set(t,r)),r}async#i(e,t,r){let{quorum:o,restartPolicy:s,settings:i}=this.#e,a=e.lastStates,c=await this.#a(e,r);c.every(ur)&&!Hu(c,a)&&(a=c,c=await this.#a(e,r));let d=Tb(c,{quorum:o,earlier:a,quarantineMs:s.graceMs,graceEndedAtMs:p=>{let h=t[p];return h?.kind==="unrecovered"?h.untilMs:void 0}});await Promise.all(d.map(p=>this.#c(p.instance,r,h=>Rb(h,p)))),d.some(({step:p})=>p==="quarantine")&&this.rejoinAfter(r,s.graceMs);let m=c.some(({kind:p},h)=>p==="voting"&&a[h]?.kind==="amnesiac")||d.some(({step:p})=>p!=="quarantine"),f=xb*(.5+i.world.random());return e.nextReadAtMs=m?0:i.world.monotonicMs()+f,m}async#a(e,t){let{batchers:r,settings:o}=this.#e,s=o.world.randomName(Mb),i=new Array(r.length).fill({kind:"silent"}),a=()=>{},c=r.map(async(u,m)=>{let f=Wu(await this.#c(m,t,p=>Du(p,`${s}.${m}`)));i[m]=f,f.kind==="voting"&&a()}),d;return await new Promise(u=>{let m=C(o,o.maxTtlMs);a=()=>{d??=o.world.setTimer(()=>u(void 0),m,{keepsAlive:!0})},Promise.all(c).then(u)}),a=()=>{},d?.cancel(),e.lastStates=i.map((u,m)=>{let f=e.lastStates[m];return u.kind==="silent"&&f!==void 0&&f.kind!=="silent"?f:u}),[...i]}#c(e,t,r){let{batchers:o,settings:s}=this.#e;if(this.#r)return Promise.resolve(void 0);let i=o[e],a=r(i.restartRecordKeyFor(t));return new Promise(c=>{let u=i.instance.connectionError?.()!==void 0?C(s,s.maxTtlMs):j(s,0),m=p=>{f.cancel(),this.#n.delete(m),c(p)},f=s.world.setTimer(()=>m(),u,{keepsAlive:!0});this.#n.add(m),i.send(a,m)})}};function xC({kind:n}){return n==="amnesiac"||n==="unrecovered"}var Cb=Promise.resolve(!1);var Bu=900,MC="{tidelock:health}:",CC=5e3;async function Ab(n,e,t){let{settings:r,batchers:o,quorum:s}=n,i=d=>({isReady:d===void 0,cause:d&&[ku(d),...yu(n)].join(". "),remainingMs:d&&Fe(d,s)||void 0}),a=new AbortController,c=r.world.setTimer(()=>a.abort(),Bu,{keepsAlive:!0});try{let u={ttlMs:Math.min(CC,r.maxTtlMs),minValidityMs:0,waitMs:0,renew:!1,signal:a.signal};(await t(MC+n.values.nextName(),u)).release()}catch(d){let u={kind:"timed-out",afterMs:Bu},m=()=>o.map(({health:f})=>f.describeFailure(Bu)??u);return a.signal.aborted?i(Rt(n,m())):!(d instanceof J)||d.verdicts.length===0?{isReady:!1,cause:d.message,remainingMs:void 0}:i(d.verdicts)}finally{c.cancel()}return i(e.findPausedShards())}var AC=100,OC=5e3,Zc=class{#e;#t;#n;#r=new Set;#o=new Map;#s=new Set;#i;totalListenersAdded=0;#a=!1;constructor(e,t,r){this.#i=r,this.#t=e,this.#n=t,this.#e=e.batchers.map(o=>this.#d(o,0))}whenReady(e){let t=this.#e,r=new Promise(o=>{for(let s of t)s.then(()=>this.isOpen&&o())});return Promise.race([Promise.all(t),Promise.all([r,...e.map(o=>t[o])])])}get isOpen(){return k(this.#t.quorum,this.#o.size)}isConfirmedBy(e){return this.#o.has(e)}get hasListeners(){return this.#r.size>0}add(e){this.totalListenersAdded++,this.#r.add(e)}remove(e){this.#r.delete(e)}#c(e,t){this.#r.size===0&&this.#i?.(e,t,this.#n);for(let r of this.#r)r.onMessage(e,t,this.#n)}close(){this.#a=!0;for(let e of this.#s)e.cancel();for(let e of this.#o.values())e();this.#o.clear()}async#d(e,t){let[r,o]=[!1,!1],s=this.#t.batchers.indexOf(e),i=()=>{o||(o=!0,r&&this.#o.delete(s)&&this.#l(e,0))},a=await e.subscribe(this.#n,c=>this.#c(c,s),i);if(this.#a)return a?.();if(a===void 0||o)return this.#l(e,t+1);if(r=!0,this.#o.set(s,a),t>0)for(let c of this.#r)c.onMissedMessages()}#l(e,t){if(this.#a||e.instance.subscribe===void 0)return;let{world:r}=this.#t.settings,o=Math.min(AC*2**Math.min(t,10),OC),s=r.setTimer(()=>{this.#s.delete(s),this.#d(e,Math.max(t,1))},o*(.5+r.random()/2));this.#s.add(s)}};var Ob=5e3,LC=3,PC=256,IC=6e4,NC=500,ed=class{#e;#t=new Map;#n=new Map;#r=new Map;#o=new Map;constructor(e){this.#e=e}get isActive(){return this.#t.size>0||this.#r.size>0}isOpen(e){return this.#t.get(e)?.isOpen??!1}isOpenOn(e,t){return this.#t.get(e)?.isConfirmedBy(t)??!1}remainingYieldMs([e=""]){let t=this.#r.get(e);return t===void 0?0:t+LC-this.#e.settings.world.monotonicMs()}subscribe(e,t,r){let{settings:o}=this.#e,s=e.map(a=>this.#i(a,r));for(let a of s)a.add(t);let i=()=>e.every(a=>this.isOpen(a));return{get isConfirmedByQuorum(){return i()},ready:async(a,c=[])=>{if(i())return;let d=Math.min(C(o,a),j(o,0));await O(o.world,d,void 0,nt(Promise.all(s.map(u=>u.whenReady(c)))))},close:()=>{for(let a of s)a.remove(t);for(let a of e)this.#a(a)}}}followRequest(e){let t=this.#e.allInstances.map(r=>this.isOpenOn(e,r));return(r,o)=>{r.kind==="held"&&r.isUnsubscribed&&t[o]&&this.isOpenOn(e,o)&&this.#s(o)}}recordLocalRelease(e,t,r){if(r===0&&this.#r.size===0)return;let[o=""]=e;this.#r.delete(o),!(r<=t.filter(({channel:s})=>this.#t.has(s)).length)&&(this.#r.size>=PC&&this.#r.clear(),this.#r.set(o,this.#e.settings.world.monotonicMs()))}close(){for(let e of[...this.#t.keys()])this.#c(e)}#s(e){let{batchers:t,settings:r}=this.#e,o=r.world.monotonicMs(),{atMs:s=Number.NEGATIVE_INFINITY,pauseMs:i=0}=this.#o.get(e)??{};if(o<s+i)return;let c=o>s+i+Ob?NC:Math.min(2*i,IC);this.#o.set(e,{atMs:o,pauseMs:c}),t[e]?.instance.dropSubscriptions?.()}#i(e,t){let r=this.#t.get(e)??new Zc(this.#e,e,t);return this.#t.set(e,r),r}#a(e){let t=this.#t.get(e);if(t===void 0||t.hasListeners||this.#n.has(e))return;let{totalListenersAdded:r}=t,o=this.#e.settings.world.setTimer(()=>{this.#n.delete(e),t.totalListenersAdded===r?this.#c(e):this.#a(e)},Ob);this.#n.set(e,o)}#c(e){this.#n.get(e)?.cancel(),this.#n.delete(e),this.#t.get(e)?.close(),this.#t.delete(e)}};var qC=1024,td=class{#e;#t=new Map;#n=0;constructor(e=qC){this.#e=e}add(e,t){if(this.#t.set(js(t),e),this.#t.size<=this.#e)return;let[r=0]=this.#t.keys();this.#t.delete(r),this.#n=Math.max(this.#n,r)}delete(e){this.#t.delete(js(e))}mayContain(e,t){let r=js(t);return r<=this.#n||this.#t.get(r)===e}};var xn=class n{context;work;shutdown;getRunningJobs;jobCleanupStartsMs=new Map;#e;#t;#n;#r;#o;#s=()=>{let{cancellations:e}=this.context;e.hasWaitingCalls&&X(this.context)&&e.interrupt()};constructor(e,t={},r={},o={},s){this.work=s?.work??new $c,this.#n=s===void 0?new Qc:s.#n;let i=()=>Object.create(t,{restart:{value:"nothing"},quarantineNewServers:{value:!1}});this.#r=()=>new n(e,i(),r,o,this);let[a,c]=[Ke(t.world),Eb(o)],d=t.restart==="nothing"?void 0:{api:c.api,seemsProduction:Ym},u=Lg(e,t,{host:a,profile:c,checklist:d,without:r,heldLocks:{areAny:()=>this.work.lockCount>0,giveUp:m=>this.#a(m)},reporter:s?.context.reporter,onSilence:(m,f)=>this.pause.recordSilence(this.context,m,f),onReconnect:m=>this.#i(m),onGracePeriod:(m,f)=>this.#e.recovery.rejoinAfter(m,f),isInUse:()=>this.#c(),onReachable:()=>this.#e.pause.wakeAll()});this.context=u,this.getRunningJobs=li(a,()=>new Set);for(let m of e)m.onClosed?.(this.#s);this.#e={context:u,recovery:new Jc(u),releaseFeed:new ed(u),localQueue:new to,pause:s?.pause??new Oc(u),onOrphanedGrant:(m,f,p)=>this.#d(m,f,p),unreleasedLocks:new td,cleanUps:new Set},this.shutdown=s?.shutdown??new jc(this.#e,this.work),s?.shutdown.include(this.#e),this.#t=new Kc(this.#e,this.work,this.shutdown,this.#n)}select({skipGracePeriod:e}){let t=this.context.restartPolicy.mode!=="nothing";return e!==!0||!t||!this.shutdown.admitsCalls?this:this.#o??=this.#r()}checkHealth(){return Ab(this.context,this.pause,(e,t)=>this.acquireValidated({...zt(this.context,e,t),purpose:"probe"}))}get quorum(){return this.context.quorum}get pause(){return this.#e.pause}get instances(){return this.context.batchers.map(({instance:e})=>e.name)}get counters(){return this.context.reporter.counters({held:this.work.lockCount,waiting:this.work.acquisitionCount,pausedMs:this.#e.pause.pausedMs})}findHeld(e){return this.work.listLocks().find(t=>t.value===e)}acquire(e,t={}){return this.#t.acquire(e,t)}acquireValidated(e){return this.#t.acquireValidated(e)}async tryAcquire(e,t={}){return this.acquireUnlessHeld(e,t,!0).catch(zs)}acquireUnlessHeld(e,t,r=!1){let{world:o,waitsOutGrace:s,waitMs:i}=this.context.settings,a=zt(this.context,e,{...t,waitMs:0}),c=o.isManual?void 0:new Pt(this.context,ut.try,d=>s?d:i);return this.acquireValidated({...a,isTry:r,pauseBudget:c})}using(e,t,r){return this.#t.using(e,t,r)}async tryUsing(e,t,r){let o=await this.tryAcquire(e,t);return o===void 0?{ran:!1}:{ran:!0,value:await this.#t.runWithLock(o,t,dt(r))}}async campaign(e,t,r,o){let s={...zt(this.context,e,t),isTry:!0,...o};return this.#t.runWithLock(await this.acquireValidated(s),t,r)}async adopt(e,t={}){let{settings:r}=this.context,o=ob(e,r.prefix),s=t.ttlMs??Math.min(o.ttlMs,r.maxTtlMs),i=zt(this.context,o.resources,{...t,ttlMs:s}),{prefix:a,resources:c,slot:d}=o,u=d===void 0?i.keys:[Ht(a,c[0],d)];return this.acquireValidated({...i,keys:u,transferTicket:o})}async usingAdopted(e,t,r){return this.#t.runWithLock(await this.adopt(e,{...t,renew:!1}),{renew:!1},dt(r))}close(e={}){return this.shutdown.close(e)}#i(e){this.#t.registry.onReconnect(e),this.#e.pause.wakeAll(),this.#e.recovery.onReconnect(e),this.context.overlapCheck?.onReconnect()}#a(e){let t=this.instances.map(o=>({instance:o,kind:"down",cause:e})),r="was given up, because this client has been refused for a conflicting setup";for(let o of this.work.listLocks())o.markLost(t,r)}#c(){let{cancellations:e,sharedTimer:t}=this.context;return this.work.lockCount>0||e.hasWaitingCalls||t.hasOperations}#d(e,t,r){let o=ar(t)?.value;o===void 0||this.#e.unreleasedLocks.mayContain(e.lock,o)||cr(this.context.batchers[r],{resources:[e],value:o},this.context.settings.ttlMs)}};var DC=256,Ns=class{#e;#t;#n=new FC;#r=new Map;#o={rounds:0,grants:0,refusals:0,extensions:0,losses:0,releases:0,held:0,waiting:0,pausedMs:0};#s;constructor(e,t){this.#e=e,this.#t=t}get quorum(){return Pn(this.#e.length,this.#t.tolerate,this.#t.quorum)}get instances(){return this.#e.map(({name:e})=>e)}get counters(){let e={...this.#o};for(let{counters:t}of this.#r.keys())Lb(e,t);return e}run(e){let t=this.#n.getStore();if(t!==void 0)return e(t);this.#i();let r=new xn(this.#e,this.#t);this.#s!==void 0&&r.close(this.#s);let o=this.#n.run(r,e,r);return this.#r.set(r,"running"),o instanceof Promise?o.finally(()=>this.#r.has(r)&&this.#r.set(r,"finished")):o}async close(e){this.#s??=e,this.#i(),await Promise.all([...this.#r.keys()].map(t=>t.close(e)))}#i(){for(let[e,t]of this.#r){let{counters:r}=e;(t==="running"||r.held>0)&&this.#r.size<DC||(this.#r.delete(e),Lb(this.#o,{...r,held:0,waiting:0}))}}};function Lb(n,e){for(let t of Object.keys(n))n[t]+=e[t]}var Gu=["ttlMs","label","maxHoldMs","signal"],VC=["waitMs","renew","skipGracePeriod",...Gu],Uu=class{#e;constructor(e,t={}){if(!Array.isArray(e))throw new TypeError("Redlock takes an array of clients: new Redlock([client])");if(new Set(e.map(Pi)).size<e.length)throw new RangeError("the same client is listed twice: pass one client for each Redis server");let r=cf(t).world??Bk(t.clock)??_c(e),o=Yk(e,t).map((i,a)=>t.clock===void 0||i===e[a]?i:Gk(i,t.clock,e.length)),s=bt()?Ns:xn;this.#e=new s(o,r===void 0?t:{...t,world:r})}#t(e){return this.#e instanceof Ns?this.#e.run(e):e(this.#e)}get quorum(){return this.#e.quorum}get counters(){return this.#e.counters}get instances(){return this.#e.instances}acquire(e,...t){try{let r=Do(Or.acquire,t);return this.#t(o=>o.select(r).acquire(e,r))}catch(r){return Promise.reject(r)}}async tryAcquire(e,...t){let r=Do(Or.tryAcquire,t);return this.#t(o=>o.select(r).tryAcquire(e,r))}async using(e,...t){let r=qs("using",t.pop()),o=Do(Or.using,t);return await this.#t(s=>s.select(o).using(e,o,r))}async tryUsing(e,...t){let r=qs("tryUsing",t.pop()),o=Do(Or.tryUsing,t);return this.#t(s=>s.select(o).tryUsing(e,o,r))}async runOnce(e,t,r){if(typeof t!="object"||t===null)throw new TypeError("runOnce needs { periodMs } as its second argument");return mn(t,["periodMs","waitMs","retries","when",...Gu],"runOnce"),this.#t(o=>Wk(o,Fs(e),t,qs("runOnce",r)))}async lastRun(e){return this.#t(t=>Ik(t,Fs(e)))}elect(e,t,r={}){return mn(r,["onError",...Gu],"elect"),this.#t(o=>new bc(o,Fs(e),qs("elect",t),r))}async adopt(e,...t){let[r={},o]=t,[s,i]=typeof r=="function"?[{},r]:[r,o];return mn(s,VC,"adopt"),i===void 0?this.#t(a=>a.select(s).adopt(e,s)):(Kd(Or.adopt,s),this.#t(a=>a.select(s).usingAdopted(e,s,qs("adopt",i))))}async checkHealth(){return this.#t(e=>e.checkHealth())}async inspect(e,t={}){return this.#t(r=>yy(r,Fs(e),mn(t,["slot"],"inspect")))}async forceRelease(e,t){if(t?.token===void 0)throw new TypeError("forceRelease needs { token }, the fencing token of the holder to remove: inspect() reports it");return this.#t(r=>Hl(r,Fs(e),mn(t,["token","slot"],"forceRelease")))}async close(e){await this.#e.close(df(e))}[Fo](e){return this.#t(t=>e(ef(t)))}async[Symbol.asyncDispose](){await this.close()}};function HC(n,e={}){return new aa(n,e)}function qs(n,e){if(typeof e!="function")throw new TypeError(`${n} needs a callback, got ${typeof e}`);return e}function Fs(n){if(typeof n!="string")throw new TypeError(`a lock name must be a string, got ${typeof n}`);return n}import{EventEmitter as hA}from"node:events";var ju={};Kb(ju,{ExecutionError:()=>We,LockError:()=>nd,ResourceLockedError:()=>ho,UnconfirmedReleaseError:()=>mr,createAlreadyExpiredError:()=>Vs,createNoQuorumError:()=>fr,describeGrace:()=>$u,statsOf:()=>Hs,toLockError:()=>Qu});var Ib=Symbol.for("nodejs.util.inspect.custom"),Pb="[Redis client]",WC={value(){return this instanceof Map?Array.from(this.values(),n=>[Pb,n]):Array.from(this,()=>Pb)}};function Ku(n){return Object.defineProperty(n,Ib,WC)}function Ds(n,e,{enumerable:t}){let r=Reflect.get(n,e);Object.defineProperty(n,e,{enumerable:t,get:()=>r,set:o=>{r=o}})}var BC={value(){return{...this}}};function Nb(n){for(let e of["votesFor","votesAgainst"])Ku(n[e]),Ds(n,e,{enumerable:!0});return Object.defineProperty(n,Ib,BC)}var ho=class n extends Error{static{Ge(n,"ResourceLockedError")}constructor(e){super(e),this.name="ResourceLockedError"}},We=class n extends Error{static{Ge(n,"ExecutionError")}attempts;constructor(e,t,r){super(e,r),this.name="ExecutionError",this.attempts=t,Ds(this,"attempts",{enumerable:!0})}},nd=class n extends Error{static{Ge(n,"LockError")}attempts;constructor(e="Failed to lock the resource.",t=0,r){super(e,r),this.name="LockError",this.attempts=t}},mr=class extends Error{constructor(e){super(`Redis hasn't confirmed the release of ${e.join(", ")}. tidelock keeps trying until the lock expires`),this.name="UnconfirmedReleaseError"}},GC="The operation was unable to achieve a quorum during its retry window.",qb=new WeakMap;function fr(n,e,t=""){let r=new We(GC+t,n.map(o=>Promise.resolve(o)),e===void 0?void 0:{cause:e});return t!==""&&qb.set(r,t),r}function Qu(n,e){return new nd(e+(qb.get(n)??""),n.attempts.length,{cause:n})}function $u(n,e){let t=Fe(n,e.quorum);if(t===0)return"";let r=pu(n,t);if(r!==void 0)return` ${r}.`;let o=Math.ceil(t/1e3),s=[...io(n,e),hu(e)];return` Redis may have lost locks that are still held, and grants no locks during a grace period, for ${o} s more. ${s.join(". ")}.`}function Vs(n){return new We("Cannot extend an already-expired lock.",[],n===void 0?void 0:{cause:n})}function Hs({clients:n,votes:e},t,r){let o=new Set,s=new Map;for(let i=0;i<t.length;i++){let a=t[i],c=n[i],d=UC(a,r);d!==void 0?s.set(c,d):(a.kind==="granted"||a.kind==="released")&&o.add(c)}return Nb({membershipSize:n.length,quorumSize:e,votesFor:o,votesAgainst:s})}function UC(n,e){switch(n.kind){case"granted":case"released":case"not-asked":return;case"unanswered":return"connectionError"in n?n.connectionError:void 0;case"held":case"lost":case"gone":return new ho(`The operation was applied to: 0 of the ${e} requested resources.`);case"down":return n.cause;default:return n.connectionError??new Error(`Redis at ${n.instance}: ${Fn(n)}`)}}var Yu=Symbol("viewLock"),rd=class{expiration;#e;#t;#n;constructor(e,t){this.expiration=Math.floor(e.holder.deadline.expiresAtMs),this.#e=e,this.#t=t}get heldLock(){return this.#e}get attempts(){return this.#n??=this.#t()}},mt=Symbol("grant"),De=class{redlock;resources;value;settings;token;constructor(e,t,r,o,s,i,a){if(this.redlock=e,this.resources=t,this.value=r,this.settings=i,typeof o=="number")return new Mn(e,t,r,o,s);if(a===void 0){this.token=pr(r).token,this.attempts=o,this.expiration=s;return}this.token=a.heldLock.token,this[mt]=a,Object.defineProperty(this,"attempts",KC),Object.defineProperty(this,"expiration",QC)}release(){return this.redlock.release(this)}extend(e){return this.redlock.extend(this,e)}unlock(e){return this.redlock.unlock(this,e)}[Po](){return this.redlock?.[Yu]?.(Ws(this)?od(this.redlock,this):this)}},KC={enumerable:!0,configurable:!0,get(){return this[mt].attempts}},QC={enumerable:!0,configurable:!0,get(){let n=this[mt],e=n.heldLock.checkDeadline(),t=n.heldLock.context.settings.world.nowMs();return e>0?Math.min(n.expiration,Math.ceil(t+e)+1):(n.expiration=Math.min(n.expiration,t-1),n.expiration)},set(n){this[mt].expiration=n}};function pr(n){let[,e,t]=/^(.[^@]*@.*)\|(\d+)$/.exec(n)??[];return e===void 0?{value:n,token:void 0}:{value:e,token:Number(t)}}var Mn=class{redlock;resource;value;attempts;attemptsRemaining;lock;constructor(e,t,r,o,s=0,i){this.attempts=s,this.redlock=e,this.resource=t,this.value=r??"",this.lock=i??new De(e,[t].flat(),this.value,[],o)}get expiration(){return this.lock.expiration}set expiration(e){this.lock.expiration=e}get token(){return this.lock.token}unlock(e){return this.redlock.unlock(this,e)}extend(e,t){return Xu(this.redlock,this,e,t)}};Object.setPrototypeOf(Mn.prototype,De.prototype);function Ws(n){return"resource"in n&&!("resources"in n)}function od(n,{lock:e,resource:t,value:r,expiration:o}){let s=[t].flat();return e instanceof De&&e.value===r&&JSON.stringify(e.resources)===JSON.stringify(s)?e:new De(n,s,r,[],o)}function Xu(n,e,t,r){let o=`resource "${e.resource}"`,s=sd(n.extend(od(n,e),Number(L("ttl",t))),a=>a===0?`Cannot extend lock on ${o} because the lock has already expired.`:`Exceeded ${a-1} attempts to lock the ${o}.`),i=a=>Object.assign(e,{lock:a,expiration:a.expiration});return Bs(s.then(i),r)}function sd(n,e){return n.catch(t=>{throw t instanceof We?Qu(t,e(t.attempts.length)):t})}function Bs(n,e){return typeof e=="function"&&n.then(t=>e(null,t),t=>e(t)),n}var jC=100,id=class extends qe{keepsTurnWhileHeld=!1;#e;#t;#n=!1;constructor(e,t,r){let o=e.keys.length===1,s=o&&e.options.waitMs>0,i=o?void 0:[JSON.stringify(e.keys.map(({channel:a})=>a))];super(e,{queue:s?cc(e):void 0,localQueueNames:i,turn:r}),this.#t=s,this.retryDelayMs=t.meanDelayMs,this.#e=t}get maxRetryDelayMs(){return Math.min(Math.max(this.#e.delayMs(),this.#n?jC:0),Z)}findBlocker(){let e=this.findLocalBlocker();return{holder:e?.describeHolder(),outage:e?.describeOutage?.()}}onRefused(e){this.#n=this.#t&&!e.some(t=>t.kind==="held"&&t.ignoresQueue),this.#e.onRefusal(e)}};var ad=["restart","quarantineNewServers","maxTtlMs","tolerate","waitForDisk"],YC=Object.freeze({driftFactor:.01,retryCount:10,retryDelay:200,retryJitter:100,automaticExtensionThreshold:500}),XC=15;function Fb(n){let{tidelockPrefix:e,db:t}=n??{};e!==void 0&&Oo("tidelockPrefix",e);let r={...e!==void 0&&{tidelockPrefix:e},...t!==void 0&&{db:zC(t)}};return{...yo({...YC,...r},n)}}function zC(n){return n==="client"?n:Number(n)===0?0:F("db",n,0,XC)}var JC=new Map([...ad,"tidelockPrefix"].filter(n=>n!==n.toLowerCase()).map(n=>[n.toLowerCase(),n]));function ZC(n,e){for(let s of Object.keys(e)){let i=JC.get(s.toLowerCase())??s;if(!(i in e))throw new TypeError(`Redlock has no setting '${s}': did you mean '${i}'?`)}let t=e.db??n.db;if(t!==n.db&&Number(t)!==(n.db??0))throw new TypeError("A call can't change the setting db. Pass it to the constructor");if((e.tidelockPrefix??n.tidelockPrefix)!==n.tidelockPrefix)throw new TypeError("A call can't change the setting tidelockPrefix. Pass it to the constructor");let{clockRateBound:r=null,maxHoldMs:o=null}=e;if(r!==null)throw new TypeError("Redlock has no setting clockRateBound. Set driftFactor to twice its value");if(o!==null)throw new TypeError("Redlock has no setting maxHoldMs. Only tidelock/redlock has it")}function yo(n,e){if(!e||e===n)return n;ZC(n,e);let t=(s,i)=>typeof s=="number"?s:i,r=s=>t(L(s,e[s]),n[s]),{label:o=n.label}=e;return{driftFactor:t(e.driftFactor,n.driftFactor),retryCount:t(e.retryCount,n.retryCount),retryDelay:r("retryDelay"),retryJitter:r("retryJitter"),automaticExtensionThreshold:r("automaticExtensionThreshold"),...n.db!==void 0&&{db:n.db},...n.tidelockPrefix!==void 0&&{tidelockPrefix:n.tidelockPrefix},...(e.allowShardingProxy??n.allowShardingProxy)===!0&&{allowShardingProxy:!0},...Gs(n),...Gs(e),...typeof o=="string"&&{label:o}}}function Gs(n){let e={};for(let t of ad){let r=t==="maxTtlMs"?L(t,n[t]):n[t];r!==void 0&&(e[t]=typeof r=="object"&&r!==null?{...r}:r)}return e}function Db(n,e){if(n.driftFactor!==e.driftFactor||n.db!==e.db||n.tidelockPrefix!==e.tidelockPrefix)return!1;for(let t=0;t<ad.length;t++){let r=ad[t];if(r==="tolerate"?n.tolerate?.dataLoss!==e.tolerate?.dataLoss:n[r]!==e[r])return!1}return!0}function Cn({retryCount:n}){return n===-1?Number.POSITIVE_INFINITY:Math.max(Math.ceil(n),0)||0}var eA=10,cd=class extends Se{},dd=class{#e;#t;#n;#r;#o;#s;#i;#a=[];#c;#d=!1;#l=0;#u=0;#p=0;#m=0;#h=0;#f;constructor(e,t,r,o){this.#e=e,this.#t=t,this.#n=t.locks.context,this.#r=this.#n.settings.world,this.#o=r,this.#s=o,this.#i=o.length===1?[String(o[0])]:[...new Set(o.map(String))].sort()}async acquire(e,t){if(ld(e,this.#o),this.#i.length===0)return this.#P("",e,t);if(this.#t.isCrossSlot(this.#i))throw fr([],new RangeError("the resources are in different hash slots: give them the same {hash tag}"));let r=Cn(this.#o);this.#m=this.#r.monotonicMs();let o=r*this.meanDelayMs;for(let s=o;;)try{this.#t.isWorthProbingFirst&&await this.#g();let{held:i}=await this.#t.acquire(this.#i,e,s,this,this.#o.label);i.leaveLocalQueue();let a=String(this.#s[0]);return this.#o.allowShardingProxy!==!0&&this.#t.shardCheck.isNeeded(a)&&await this.#t.shardCheck.verify(a,i),(!i.params.wasUncontended||s<o)&&!this.#d&&this.#x(Math.min(this.#v(),r)),i.grant.hasRefusal&&this.#N(i),this.#S(i,t)}catch(i){if(!(i instanceof J)||ao(i.verdicts,this.#n.quorum))throw i;let a=await this.#y(i,s,o);if(a===void 0)throw await this.#w(i,e);s=a}}async#g(){let e=await this.#t.awaitReplies(this.#i);if(e===void 0){this.#f?.reset(),this.#m=this.#r.monotonicMs();return}this.onRefusal(e);let t=co(e,this.#n);throw Ae(this.#n.quorum,{resources:this.#i,verdicts:e,advice:t})}async#y(e,t,r){if(X(this.#n))return;if(this.#R(e.verdicts))return await this.#_(e.verdicts),this.#m=this.#r.monotonicMs(),r;let o=Cn(this.#o);if(e.isContention){let s=Math.max(this.#m,this.#t.stalledAtMs)+r-this.#r.monotonicMs();return s>Zn&&this.#l<=o?s:t===0?void 0:0}if(this.#k(e.verdicts)&&this.#p++<eA&&(this.#f?.reset(),await this.#t.awaitReplies(this.#i)===void 0))return this.#m=this.#r.monotonicMs(),r;if(!(this.#l>o||++this.#u>o))return t===0&&await this.#b(),0}#k(e){let t=(...o)=>e.filter(({kind:s})=>o.includes(s)).length,r=t("timed-out","unanswered");return r>0&&k(this.#t,r+t("granted","released"))}async#b(){X(this.#n)||await O(this.#r,this.delayMs(),this.#n.cancellations.forSignal(void 0))}async#w(e,t){this.#x(Cn(this.#o)+1),e.isContention&&this.#t.clients.length>1&&await this.#t.awaitPendingReleases(this.#i,t);let r=$u(e.verdicts,this.#n);return fr(this.#a,e,r)}#R(e){let{batchers:t}=this.#n;return this.#f??=new Pt(this.#n,ut["drop-in"],r=>{let o=Math.max(...t.map(({instance:s})=>s.maxQueueMs?.()??r));return Math.min(o&&o*(Cn(this.#o)+1),r)}),this.#f.covers(e)}async#_(e){let{context:t,pause:r}=this.#t.locks,o=t.cancellations.forSignal(void 0),s=hc(e,t.quorum);s<=pc&&this.#h++;let i=un({baseMs:pc},this.#h||1,this.#r);await O(this.#r,Math.min(s,Z)+i,o);let a=()=>X(this.#n)?0:this.#f?.leftMs??0;await r.untilTurnToPoll({cancellation:o,remainingWaitMs:a})}get meanDelayMs(){let{retryDelay:e,retryJitter:t}=this.#o,r=t>e?(e+t)**2/(4*t):e;return Math.max(1,r||0)}delayMs(){let{retryDelay:e,retryJitter:t}=this.#o;return Math.max(1,e+(2*this.#r.random()-1)*t||0)}createKind(e,t){return new id(e,this,t)}onRefusal(e){if(this.#d=this.#R(e),this.#d){this.#m=this.#r.monotonicMs();return}this.#k(e)||this.#l++,this.#c=this.#A(e),this.#x(Math.min(this.#v(),Cn(this.#o)))}#v(){let e=Math.floor((this.#r.monotonicMs()-this.#m)/this.meanDelayMs);return this.#c===void 0?e:e+1}#x(e){if(this.#o.retryCount===-1||this.#a.length>=e)return;let t=this.#c??this.#O();for(;this.#a.length<e;)this.#a.push(t)}#O(){let e=this.#t.locks.instances.map(t=>({instance:t,kind:"lost"}));return Hs(this.#t,e,this.#i.length)}async extend(e,t){ld(t,this.#o);let r=this.#T(e);for(let o=Cn(this.#o);;){if(e.expiration<this.#r.nowMs())throw Vs(r?.lossRecord?.loss);try{let s=this.#C(e,r,t);lt(this.#n);let i=await s;return e.expiration=0,i}catch(s){if(!(s instanceof J||s instanceof I))throw s;if(this.#I(s.verdicts),this.#k(s.verdicts)||o--,s instanceof I||o<0||X(this.#n))throw fr(this.#a,s);await this.#b()}}}async release(e,t){let r=this.#r.nowMs(),o=this.#T(e),s=o!==void 0&&!o.isReleased,i=s?o.holder.deadline.expiresAtMs:e.expiration,[a,c]=[s&&o.trustedMs>=1,er(this.#n)];e.expiration=0;let d=s?o.release():this.#M(e);lt(this.#n);let u=t.add(d),m;try{m=await d}finally{t.remove(u)}let{wasHeld:f,verdicts:p}=m;if(f)return{attempts:[Promise.resolve(this.#A(p))],start:r};let h=r<i&&(!s||o.lossRecord?.reason==="released"),y=er(this.#n)!==c||this.#n.batchers.every(({instance:_e})=>_e.showsResends?.()),g=s&&a&&y?o.wasFoundLost:this.#L(p);if(h&&!g)return this.#E(e,{start:r,expiration:i},p);this.#I(p);let _=s&&o.lossRecord?.reason!=="released"?o.lossRecord?.loss:o?.takeover,z=i===0?"released":h?"lost":"expired";throw fr(this.#a,_??new I({resources:this.#i,reason:z,atMs:r}))}#L(e){let{instances:t}=this.#n.quorum;return!k(Pn(t),t-e.filter(({kind:r})=>r==="gone").length)}async#E(e,{start:t,expiration:r},o){let{settings:s,quorum:i}=this.#n,a=Math.max(t+j(s),r),c=Cn(this.#o);for(let d=o;;{verdicts:d}=await this.#M(e)){let u=d.map(f=>f.kind==="gone"?{...f,kind:"released"}:f);if(k(i,u.filter(({kind:f})=>f==="released").length))return{attempts:[...this.#a,this.#A(u)].map(p=>Promise.resolve(p)),start:t};if(this.#I(u),this.#r.nowMs()>=a||X(this.#n)||!this.#k(u)&&c--<=0)throw fr(this.#a,new mr(this.#i));await this.#b()}}async#M({value:e}){return this.#i.length===0?{wasHeld:!0,verdicts:[]}:this.#t.releaseRebuilt(this.#i,e)}async#C(e,t,r){if(t!==void 0)return await Au(t,r),this.#S(t,e.settings);if(this.#i.length===0)return this.#P(e.value,r,e.settings);let{isWon:o,ballot:s,verdicts:i}=await this.#t.extendRebuilt(this.#i,pr(e.value).value,r),a=Math.floor(new eo(this.#r,s).expiresAtMs);if(o)return new De(this.#e,this.#s,e.value,[],a,e.settings);let[c,{quorum:d}]=[this.#i,this.#t.locks];throw i.filter(({kind:u})=>u==="lost").length>=en(d)?new I({resources:c,reason:"lost",atMs:this.#r.nowMs(),verdicts:i}):Ae(d,{resources:c,verdicts:i,action:"extend"})}#T(e){let t=e[mt]?.heldLock;if(t!==void 0)return t;let r=this.#t.locks.findHeld(pr(e.value).value);return JSON.stringify(r?.resources)===JSON.stringify(this.#i)?r:void 0}#S(e,t){let r=()=>{let i=Hs(this.#t,e.latestRound.verdicts,this.#i.length);return[...this.#a,i].map(a=>Promise.resolve(a))},o=new rd(e,r),s=`${e.value}|${e.token}`;return new De(this.#e,this.#s,s,[],0,t,o)}#P(e,t,r){let o=t-or(this.#n,t),s=Math.floor(this.#r.nowMs()+o);return new De(this.#e,this.#s,e,[],s,r)}#I(e){let t=this.#A(e);this.#o.retryCount!==-1&&this.#a.push(t)}#N(e){try{this.#A(e.latestRound.verdicts)}catch(t){throw e.release(),t}}#A(e){let t=Hs(this.#t,e,this.#i.length);if(t.votesAgainst.size===0)return t;for(let r of t.votesAgainst.values())this.#e.listenerCount("error")>0&&this.#e.emit("error",r),r instanceof ho||this.#e.emit("clientError",r);return t}};function ld(n,{maxTtlMs:e}={}){if(!Number.isSafeInteger(n))throw new Error("Duration must be an integer value in milliseconds.");if(n<et)throw new We(`Duration must be at least ${et} milliseconds, got ${n}.`,[]);if(n>(e??n))throw new RangeError(`Duration must be at most maxTtlMs, ${e}, got ${n}. Use a shorter duration, and let using() extend the lock.`)}var Vb=8,tA=32,nA="This Redis is a proxy in front of several shards, where tidelock/node-redlock and the redlock package wouldn't see each other's locks. If no process uses that package, set allowShardingProxy: true.",ud=class{#e;#t=new Set;#n="verifying-names";constructor(e){this.#e=e}isNeeded(e){return this.#n==="passed"||this.#t.has(e)?!1:!this.#e.batchers.every(({isSharded:t})=>t)}async verify(e,t){let{settings:r,quorum:o}=this.#e,{grant:s,resources:i}=t,a=this.#n==="verifying-names"&&this.#t.size===Vb;a&&(this.#n="probing");let c=Array.from({length:a?tA:0},()=>r.prefix+r.world.randomName(8)),d=vn(s.claim,Math.max(1,t.holder.deadline.keyTtlMs)),m=(await Promise.all([e,...c].map(y=>Ne.runConfirmation(this.#e,{...d,firstKey:y})))).find(({isWon:y})=>!y)?.verdicts;a?this.#n=m===void 0?"passed":"verifying-names":m===void 0&&this.#t.size<Vb&&this.#t.add(e);let f=s.verdicts;if(!t.checkHeld())throw await t.release(),Ae(o,{resources:i,reason:"too-late",verdicts:f});if(m===void 0)return;let p=m.some(({kind:y},g)=>y==="lost"&&f[g]?.kind==="granted"),{wasHeld:h}=await t.release();throw h&&p?new We(nA,[]):Ae(o,{resources:i,verdicts:m})}};var rA="tidelock:",oA=.25,sA=250,iA=15e3,md=class{locks;clients;shardCheck;#e;#t=new Map;#n;#r;constructor(e,t,{options:r,safeguardOverrides:o}){let{driftFactor:s,db:i,tidelockPrefix:a=rA}=t,c=_c(e),d=rs(e.map(fA));this.clients=e,this.#e=mA(e,d),i===void 0&&uA(e);let u=i==="client"?void 0:i,m=e.map(f=>u??Hb(f));this.locks=new xn(dA(d,m),{prefix:a,spareAfterMs:0,clockRateBound:Math.min(Math.max(s/2,0),oA),...Gs(t),...c!==void 0&&{world:c},...r},o,{api:"drop-in",layout:{naming:"plain",database:u},failsFast:!1,keyPrefix:this.#e,scripts:lA(zc())}),this.shardCheck=new ud(this.locks.context),this.#n={...Er(this.locks.context.settings,{}),awaitsSlowReplies:!0,waitsOutGrace:!1}}get votes(){return this.locks.quorum.votes}acquire(e,t,r,o,s){let i=s===void 0?this.locks.context.settings.label:ai(s),a=e.map(d=>this.#a(d)),c=this.#n;return(c.ttlMs!==t||c.waitMs!==r||c.label!==i)&&(this.#n={...c,ttlMs:t,waitMs:r,label:i}),this.locks.acquireValidated({resources:e,keys:a,options:this.#n,retryPolicy:o,asyncContext:this.locks.context.settings.host.captureContext()})}async awaitPendingReleases(e,t){let{context:r}=this.locks,o=this.#s(e);await Un(r,{request:o,ttlMs:t,select:()=>!0,isEnough:()=>!1}),await r.endOfTurn.whenDrained()}get isWorthProbingFirst(){let{context:e}=this.locks;return Sn(e)&&e.batchers.every(({instance:t})=>t.maxQueueMs?.()===void 0)}awaitReplies(e){let t=this.locks.context.batchers.map(o=>o.restartRecordKeyFor(e[0]??"")).join(" "),r=this.#t.get(t)??this.#o(e).finally(()=>this.#t.delete(t));return this.#t.set(t,r),r}async#o(e){let{context:t,pause:r}=this.locks,{batchers:o,quorum:s,cancellations:i}=t,a=this.#s(e),[c,d]=[new Set,new Map],u=()=>k(s,c.size)||ie(s,d.size),m=(g,_)=>{g.kind==="down"?d.set(_,g.cause):c.add(_),u()&&r.wakeAll()},f=g=>o.map(({instance:_},z)=>{let _e=d.get(z);return _e!==void 0?Kn(_,{kind:"down",cause:_e}):Kn(_,c.has(z)?{kind:"unanswered"}:g)}),p={resources:e,keys:e.map(g=>this.#a(g))},h=()=>u()||X(t)?0:Number.POSITIVE_INFINITY,y=Number.NEGATIVE_INFINITY;if(await r.wait({cancellation:i.forSignal(void 0),remainingWaitMs:h},()=>{let g=t.settings.world.monotonicMs();if(g-y>=iA){y=g;for(let _ of o)_.send(a,m)}return r.recordOutage(p,f({kind:"timed-out",afterMs:Math.round(g-y)})),u()?0:sA}),!k(s,c.size))return Ka(t,f({kind:"unanswered"}))}get stalledAtMs(){let{batchers:e,quorum:t}=this.locks.context;return e.map(({health:r})=>r.timedOutAtMs??Number.NEGATIVE_INFINITY).sort((r,o)=>o-r)[t.mayBeSilent]}isCrossSlot(e){return e.length<2||!this.locks.context.hasCluster?!1:new Set(e.map(t=>this.#c().slotOf(t))).size>1}extendRebuilt(e,t,r){let o=this.#i(e,t),s=(t.includes("@")?fy:vn)(o,r);return Ne.runConfirmation(this.locks.context,s)}releaseRebuilt(e,t){let{context:r}=this.locks,{ttlMs:o,world:s}=r.settings,{value:i,token:a}=pr(t),c=this.#i(e,i),d=a===void 0?ma(c):Y(c,"waiters",o,1);return Hc(r,{request:d,resourceCount:e.length,ttlMs:o,askedInstances:r.allInstances,nowMs:s.monotonicMs(),isLockValid:!0})}viewRebuilt(e){let{context:t}=this.locks,r=[...new Set(e.resources)].sort(),{value:o}=pr(e.value);return{kind:"exclusive",resources:r,value:o,isHeld:()=>e.expiration>=t.settings.world.nowMs(),confirm:()=>Fd(t,this.#i(r,o).resources,o)}}#s(e){let t=this.locks.context.settings.world.randomName(16);return ma(this.#i(e,t))}#i(e,t){return{resources:e.map(r=>this.#a(r)),value:t}}#a(e){let{prefix:t}=this.locks.context.settings,r=this.#e+e,o=fe(t,r);if(r===""||r.includes("{")||r.includes("}")){let c=this.#c(),d=c.slotOf(e);c.slotOf(o.tokenCounter)!==d&&(o=fe(`${t}slot:`,`{${c.tagOf(d)}}${r}`))}let{tokenCounter:s,queue:i,tombstonePrefix:a}=o;return{resource:e,lock:e,tokenCounter:s,queue:i,tombstonePrefix:a,channel:i}}#c(){return this.#r??=new br(this.locks.context.settings.prefix,this.#e),this.#r}},aA={next:new WeakMap,quorums:[]};function zu(n,e,t){if(bt())return new md([...n],e,t??{});let r=aA;for(let s of n)r=r.next.get(s)??cA(r,s);for(let s of r.quorums)if(Db(s.settings,e))return s.quorum;let o=new md([...n],e,t??{});return r.quorums.push({settings:{...e,...Gs(e)},quorum:o}),o}function cA(n,e){if(Object(e)!==e)throw new TypeError(`Redlock needs Redis clients, got ${String(e)}`);let t={next:new WeakMap,quorums:[]};return n.next.set(e,t),t}function dA(n,e){return n.map((t,r)=>{if(n.every(({name:i},a)=>i!==t.name||e[a]===e[r]))return t;let{subscribe:o,...s}=t;return{...s,name:`${t.name}/${e[r]}`}})}function lA(n){let{release:e,unlock:t}=n;return{...n,release:{...e,startsWithEval:!0},unlock:{...t,startsWithEval:!0}}}function Hb({options:n}){let{db:e,database:t}=Object(n);return Number(e??t)||0}function uA(n){let e=n.map(Hb).find(t=>t!==0);if(e!==void 0)throw new TypeError(`Your Redis client uses database ${e}, so Redlock needs the setting db. Pass db: 'client' to lock there, as redlock does, or db: 0 if you are replacing @sesamecare-oss/redlock, which locks in database 0`)}function mA(n,e){let t=new Set(n.map(({options:r})=>r?.keyPrefix??""));if(t.size===1)return[...t].join("");if(e.some(({isCluster:r})=>r===!0))throw new RangeError("if a client is a Cluster, all clients must have the same keyPrefix");return""}function fA(n){return"internal_send_command"in n?se(Ye(([t,...r])=>new Promise((o,s)=>n[t==="EVAL"?"eval":"evalsha"]?.(r,(i,a)=>i?s(i):o(a))),()=>Ie(n))):n}var pA=5,fd=class{#e;#t;#n;#r;#o;#s;#i;#a=!1;constructor(e,t,r,o){let s=e.lock[mt]?.heldLock;this.#e=e,this.#t=t,this.#n=r,this.#r=o,this.#o=mo(void 0,()=>s?.checkTrust());let i=()=>this.#u(Vs(s?.lossRecord?.loss));this.#s=s?.upkeep.ensureNotifier().addListener(i),s?.isLong===!0&&s.upkeep.watchSignal().addEventListener("abort",()=>this.#l(s.doubt)),s?.checkHeld()===!1?i():this.#c()}get signal(){return this.#o.signal}stop(){this.#a=!0,this.#i?.cancel(),this.#s?.()}#c(){if(this.#a)return;let e=Math.max(this.#m()-this.#r,pA);this.#i=this.#t.setTimer(()=>{this.#d()},e,{keepsAlive:!0})}async#d(){try{this.#e.lock=await this.#e.lock.extend(this.#n),this.#e.extensions++}catch(e){this.#m()<=0&&this.#u(ke(e))}this.#c()}#l(e){e===void 0||this.#a||this.#p(new We(`Cannot rely on the lock: ${e.message}.`,[],{cause:e}))}#u(e){this.#a||(this.stop(),this.#p(e))}#p(e){this.signal.error??=e,this.#o.abort(e)}#m(){return this.#e.lock.expiration-this.#t.nowMs()}};var yA=["acquireScript","extendScript","releaseScript","lockScript","unlockScript"],gA=100,Us=Symbol("releases"),An=class extends hA{clients;settings;[Us]=new cd;constructor(e,t={},r={}){if(super(),this.on("error",()=>{}),this.clients=Ku(new Set(e)),this.clients.size===0)throw new Error("Redlock must be instantiated with at least one redis client.");let o={...t,...r},s=yA.find(i=>o[i]!==void 0);if(s!==void 0)throw new TypeError(`${s} isn't supported: fencing tokens and restart detection need tidelock's own scripts`);this.settings=Fb(t),Object.assign(this,{servers:[...this.clients]});for(let i of["clients","servers",Us])Ds(this,i,{enumerable:!1})}acquire(e,t,r){return typeof r=="function"?this.lock(e,t,r):typeof e=="string"?this.lockWithOptions(e,t,r??{}):pd(this,e,r,o=>o.acquire(L("duration",t),r))}extend(e,t,r){return Ws(e)?Xu(this,e,t,r):pd(this,e.resources,r??e.settings,o=>o.extend(e,L("duration",t)))}release(e,t){return Ws(e)?this.unlock(e,t):pd(this,e.resources,t??e.settings,r=>r.release(e,this[Us]))}async using(e,t,r,o){let s=L("duration",t);ld(s);let i=yo(this.settings,typeof r=="function"?void 0:r),a=o??r;if(typeof a!="function")throw new Error("INVARIANT: routine is not a function.");if(i.automaticExtensionThreshold>s-gA)throw new Error("A lock `duration` must be at least 100ms greater than the `automaticExtensionThreshold` setting.");let c={lock:await this.acquire(typeof e=="string"?[e]:e,t,i),extensions:0},d=c.lock[mt]?.heldLock,u=d?.context.settings.world??new N,m=new fd(c,u,s,i.automaticExtensionThreshold),f;try{f=await a(m.signal,c)}catch(h){throw m.stop(),await c.lock.release().catch(()=>{}),h}let p=d===void 0||d.doubt===void 0&&d.trustedMs>=1;m.stop();try{await c.lock.release()}catch(h){if(!p||!(Object(h).cause instanceof mr))throw h}return f}quit(e){return Bs((async()=>(this[Us].size>0&&await Promise.allSettled(this[Us].toArray()),Promise.all([...this.clients].map(r=>r.quit?.()))))(),e)}lock(e,t,r){return this.lockWithOptions(e,t,{},r)}lockWithOptions(e,t,r,o){let s=sd(pd(this,[e].flat(),r,a=>a.acquire(Number(L("ttl",t)),r)),a=>`Exceeded ${Math.max(a-1,0)} attempts to lock the resource "${e}".`),i=a=>{let{resources:c,value:d,expiration:u,attempts:m}=a,f=yo(this.settings,r).retryCount-m.length,p=new Mn(this,[...c],d,u,m.length,a);return Object.assign(p,{attemptsRemaining:f})};return Bs(s.then(i),o)}acquireWithOptions(...e){return this.lockWithOptions(...e)}unlock(e,t){let r=Ws(e)?od(this,e):e,o=sd(this.release(r),()=>`Unable to fully release the lock on resource "${r.resources}".`);return Bs(o.then(()=>{}),t)}[Yu](e){let t=e[mt]?.heldLock;return t!==void 0?ci(t):zu(this.clients,yo(this.settings,e.settings)).viewRebuilt(e)}};function pd(n,e,t,r){try{let o=yo(n.settings,t),s=zu(n.clients,o);return r(new dd(n,s,o,e))}catch(o){return Promise.reject(o)}}var{ExecutionError:kA,LockError:bA,ResourceLockedError:wA}=ju;Object.assign(An,{default:An,Redlock:An,Lock:De,Lock4:Mn,ExecutionError:kA,LockError:bA,ResourceLockedError:wA});export{An as DropIn,De as DropInLock,rl as LOCK_CHANNELS,I as LockLost,J as LockUnavailable,nl as MemoryFence,tt as OutcomeUnknown,ks as OverlapCheck,Uu as Redlock,ve as StaleToken,pv as betterSqlite3Fence,Iv as bunSqlFence,kv as drizzleFence,Rv as knexFence,Sv as kyselyFence,Mv as mysql2Fence,$v as openTelemetry,Cv as pgFence,Ov as pgliteFence,Pv as postgresJsFence,Fv as prismaFence,Pn as quorumOf,HC as redisFence,Vv as sequelizeFence,uv as transactionFence,Bv as typeormFence};
