/** The scripts to which bench/script-cost.ts fits its weights. Each stresses one or two kinds of work. */

export const COST_SETUP = `
for i = 1, 10000 do
  local id = tostring(1000000 + i)
  redis.call('RPUSH', 'list', id)
  redis.call('SADD', 'set', 'm' .. id)
  redis.call('SADD', 'other', 'm' .. (1000000 + 2 * i))
  redis.call('ZADD', 'zset', 1700000000000 + (i * 7919) % 10007, id)
  redis.call('HSET', 'hash', id, 'value' .. id)
  redis.call('HSET', 'item:' .. id, 'name', 'item', 'at', 1700000000000 + i, 'data', '{"size":3}')
end`;

const IDS = "local ids = redis.call('LRANGE', 'list', 0, -1)";
const RECORD = "{ id = 'a81f', name = 'An item', size = 1234, tags = { 'new', 'red' }, done = false }";

export const COST_SCRIPTS: Readonly<Record<string, string>> = {
  arithmetic: 'local n = 0 for i = 1, 3e5 do n = n + i * 2 - 1 end',
  'nested loop': `${IDS} local n = 0 for i = 1, 30 do for j = 1, #ids do if ids[i] == ids[j] then n = n + 1 end end end`,
  'lookup table': `${IDS} local seen = {} for round = 1, 10 do for i = 1, #ids do seen[ids[i]] = round end end`,
  'function calls': 'local function f(a) return a + 1 end local n = 0 for i = 1, 1e5 do n = f(n) end',
  ipairs: `${IDS} local n = 0 for i = 1, 10 do for _, id in ipairs(ids) do n = n + #id end end`,
  tonumber: `${IDS} local n = 0 for i = 1, 5 do for j = 1, #ids do n = n + tonumber(ids[j]) end end`,
  'append to a table': 'local t = {} for i = 1, 5e4 do table.insert(t, i) end',
  'small tables': 'local t = {} for i = 1, 2e4 do t[i] = { id = i, done = false } end',
  'short strings': `${IDS} for i = 1, #ids do local a, b = 'item:' .. ids[i], ids[i] .. ':lock' end`,
  'numbers in strings': "for i = 1, 2e4 do local key = 'item:' .. i end",
  'growing string': "local s = '' for i = 1, 1500 do s = s .. 'abcdefgh' end",
  'table.concat': `${IDS} for i = 1, 5 do table.concat(ids, ',') end`,
  'table.remove at the front':
    'local t = {} for i = 1, 1500 do t[i] = i end while #t > 0 do table.remove(t, 1) end',
  'table.insert at the front': 'local t = {} for i = 1, 1500 do table.insert(t, 1, i) end',
  'sort strings': "table.sort(redis.call('SMEMBERS', 'set'))",
  'sort with a comparator':
    'local t = {} for i = 1, 5000 do t[i] = (i * 7919) % 10007 end table.sort(t, function(a, b) return a > b end)',
  patterns: `${IDS} for i = 1, #ids do string.match('queue:jobs:' .. ids[i], ':(%d+)$') end`,
  'cjson.encode': `local r = ${RECORD} for i = 1, 5000 do cjson.encode(r) end`,
  'cjson.decode': `local s = cjson.encode(${RECORD}) for i = 1, 5000 do cjson.decode(s) end`,
  cmsgpack: `local r = ${RECORD} for i = 1, 3000 do cmsgpack.unpack(cmsgpack.pack(r)) end`,
  EXISTS: `${IDS} for i = 1, #ids do redis.call('EXISTS', 'lock:' .. ids[i]) end`,
  HGET: `${IDS} for i = 1, #ids do redis.call('HGET', 'item:' .. ids[i], 'at') end`,
  HGETALL: `${IDS} for i = 1, #ids do redis.call('HGETALL', 'item:' .. ids[i]) end`,
  SET: `${IDS} for i = 1, #ids do redis.call('SET', 'seen:' .. ids[i], 'yes', 'PX', 60000) end`,
  DEL: `${IDS} for i = 1, #ids do redis.call('DEL', 'item:' .. ids[i]) end`,
  RPOPLPUSH: "for i = 1, 1e4 do redis.call('RPOPLPUSH', 'list', 'moved') end",
  XADD: "for i = 1, 5000 do redis.call('XADD', 'stream', '*', 'event', 'done', 'id', 'a81f') end",
  ZADD: `${IDS} for i = 1, #ids do redis.call('ZADD', 'zset', ids[i], 'new' .. ids[i]) end`,
  ZREM: `${IDS} for i = 1, #ids do redis.call('ZREM', 'zset', ids[i]) end`,
  'SADD of many': `${IDS} for i = 1, #ids, 1000 do redis.call('SADD', 'set', unpack(ids, i, i + 999)) end`,
  LRANGE: "for i = 1, 5 do redis.call('LRANGE', 'list', 0, -1) end",
  'a long reply': "return redis.call('HGETALL', 'hash')",
  'ZRANGE with scores': "redis.call('ZRANGE', 'zset', 0, -1, 'WITHSCORES')",
  'ZRANGE with an offset':
    "for i = 1, 20 do redis.call('ZRANGEBYSCORE', 'zset', 0, '+inf', 'LIMIT', 9000, 1) end",
  ZREMRANGEBYSCORE: "redis.call('ZREMRANGEBYSCORE', 'zset', 0, '+inf')",
  'DEL of collections': "redis.call('DEL', 'set', 'hash', 'zset', 'list')",
  LREM: "for i = 1, 30 do redis.call('LREM', 'list', 0, 'none') end",
  LPOS: `${IDS} for i = 1, 30 do redis.call('LPOS', 'list', ids[300 * i]) end`,
  LINDEX: "for i = 0, 9999, 4 do redis.call('LINDEX', 'list', i) end",
  SINTER: "redis.call('SINTER', 'set', 'other')",
  SUNIONSTORE: "redis.call('SUNIONSTORE', 'both', 'set', 'other')",
};

/** Reading the keyspace is dominated by cache misses, which a small one doesn't have. */
export const KEYSPACE_SETUP = "for i = 1, 2e5 do redis.call('SET', 'session:' .. i, i) end";

export const KEYSPACE_SCRIPTS: Readonly<Record<string, string>> = {
  KEYS: "redis.call('KEYS', 'none:*')",
  SCAN: "local at = '0' repeat at = redis.call('SCAN', at, 'MATCH', 'none:*', 'COUNT', 100)[1] until at == '0'",
};
