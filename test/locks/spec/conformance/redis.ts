/**
 * Runs scripts on a real redis-server, on a virtual clock. A prelude answers TIME and PTTL from that clock, and moves
 * every expiry a century ahead, so that results are exact and no key expires by itself.
 */
import type { Redis } from 'ioredis';
import type { Script } from '../../../../src/client/transport/script.ts';
import { TAG } from '../../../support/redlock/reply-tag.ts';
import {
  type Entry,
  type Host,
  readReply,
  type ScriptOutcome,
  withHostPrelude,
} from '../../model/machine/server.ts';
import type { Call } from './session.ts';

const OFFSET_MS = 3_000_000_000_000;

const CLOCK_PRELUDE = `
local server, now = redis, cjson.decode(ARGV[#ARGV]).nowMs
local function on_clock(call)
  return function(name, ...)
    local args = { ... }
    if name == 'TIME' then return { string.format('%.0f', math.floor(now / 1000)), string.format('%.0f', now % 1000 * 1000) } end
    if name == 'PTTL' then
      local at = call('PEXPIRETIME', ...)
      return at < 0 and at or at - ${OFFSET_MS} - now
    end
    -- A short TTL must not reach the server even briefly: PEXPIRE deletes the key if that much real time passes during
    -- the command. An invalid one is passed on, for the server to refuse.
    local is_set = name == 'SET' and args[#args - 1] == 'PX'
    if not ((is_set or name == 'PEXPIRE') and string.match(args[#args], '^[1-9]%d*$')) then return call(name, ...) end
    args[#args] = string.format('%.0f', now + args[#args] + ${OFFSET_MS})
    if is_set then args[#args - 1] = 'PXAT' end
    return call(is_set and name or 'PEXPIREAT', unpack(args))
  end
end
local redis = {
  call = on_clock(server.call), pcall = on_clock(server.pcall), sha1hex = server.sha1hex,
  REPL_ALL = server.REPL_ALL, REPL_AOF = server.REPL_AOF, REPL_NONE = server.REPL_NONE,
}`;

const LOAD = `
redis.call('FLUSHDB')
for _, entry in ipairs(cjson.decode(ARGV[1])) do
  redis.call(entry.type == 'hash' and 'HSET' or entry.type == 'zset' and 'ZADD' or 'SET', entry.key, unpack(entry.words))
  if entry.type == 'raw' then redis.call('SETRANGE', entry.key, 0, entry.words[1]) end
  if entry.expiresAtMs >= 0 then redis.call('PEXPIREAT', entry.key, string.format('%.0f', entry.expiresAtMs + ${OFFSET_MS})) end
end`;

const DUMP = `
local entries = {}
for i, key in ipairs(redis.call('KEYS', '*')) do
  local kind = redis.call('TYPE', key).ok
  local words = kind == 'hash' and redis.call('HGETALL', key)
    or kind == 'zset' and redis.call('ZRANGE', key, 0, -1, 'WITHSCORES')
    or { redis.call('GET', key) }
  local is_raw = words[1] == '1' and kind == 'string' and redis.call('OBJECT', 'ENCODING', key) == 'raw'
  entries[i] = { key, is_raw and 'raw' or kind, words, redis.call('PEXPIRETIME', key) }
end
return entries`;

type DumpedEntry = readonly [key: string, type: Entry['type'], words: readonly string[], expiresAtMs: number];

export function evaluateOnRedis(redis: Redis) {
  const digests = new Map<string, string>();
  const digestOf = async (source: string) => {
    if (!digests.has(source)) digests.set(source, String(await redis.script('LOAD', source)));
    return digests.get(source) as string;
  };
  return async (
    { source }: Script,
    entries: readonly Entry[],
    { keys, args }: Call,
    host: Host,
  ): Promise<ScriptOutcome> => {
    const [load, dump] = [await digestOf(LOAD), await digestOf(DUMP)];
    const script = await digestOf(CLOCK_PRELUDE + withHostPrelude(source));
    const [, result, dumped] = await Promise.all([
      redis.evalsha(load, 0, JSON.stringify(entries)),
      redis.evalsha(script, keys.length, ...keys, ...args, TAG, JSON.stringify(host)),
      redis.evalsha(dump, 0),
    ]);
    const [reply, published] = result as [string | number, ScriptOutcome['published']];
    const after = (dumped as readonly DumpedEntry[]).map(toEntry).sort((a, b) => (a.key < b.key ? -1 : 1));
    return { ...readReply(reply), published, entries: after };
  };
}

function toEntry([key, type, words, atMs]: DumpedEntry): Entry {
  const pairs = words.flatMap((word, index) => (index % 2 === 0 ? [[word, words[index + 1] ?? '']] : []));
  const ordered =
    type === 'hash' ? pairs.sort().flat() : type === 'zset' ? pairs.flatMap((pair) => pair.reverse()) : words;
  return { key, type, words: ordered, expiresAtMs: atMs < 0 ? atMs : atMs - OFFSET_MS };
}
