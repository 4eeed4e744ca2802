/**
 * Warms up the Lua runtime before the user's first script arrives. V8 compiles each function on its first call, and a
 * script needs many of them. A first script of 100 lines takes about 20 ms without this, and a third of that with it.
 */

import { isRunningUnderTool } from '../../base/debug/script-tool.ts';
import { tryOrUndefined } from '../../base/error.ts';
import { Engine } from '../../embedded/engine/engine.ts';

/** The delay before each warm-up script, so that waiting clients are served first. */
const WARM_UP_PAUSE_MS = 50;

/** These scripts use common Lua constructs and libraries. Their results don't matter. */
const WARM_UP_SCRIPTS = [
  // ioredis sends INFO before its first command.
  "redis.call('INFO') return redis.call('GET', KEYS[1])",
  `local key, limit, words = KEYS[1], tonumber(ARGV[1]), {'a', 'b', n = 2}
local function later(time, ms)
  if not ms or ms == 0 then return time end
  return time + ms
end
local found = redis.call('HMGET', key, 'tokens', 'time')
local tokens, time = tonumber(found[1]) or limit, tonumber(found[2])
if tokens == nil or (time ~= nil and time > 10) then
  tokens = math.max(0, math.min(limit, tokens or 0))
elseif tokens < 1 then
  return {err = 'none'}
else
  tokens = later(tokens, -1) * 2 / 2 % 100
end
for i = 1, #words do words[i] = words[i] .. ':' .. i end
for name, word in pairs(words) do
  if type(word) == 'string' and string.sub(word, 1, 1) ~= 'x' then words[name] = word end
end
while tokens > limit do tokens = tokens - 1 end
redis.call('HSET', key, 'tokens', tostring(tokens), 'time', 1)
redis.call('PEXPIRE', key, math.ceil(limit / 2) * 1000)
return {tokens, limit - tokens, #words}`,
  "return {cmsgpack.unpack(cmsgpack.pack({a = 1, b = {'c'}})), cjson.decode(cjson.encode({a = 1, b = {'c'}}))}",
];

/** Runs the scripts in a separate engine, so that they leave nothing behind in the user's. */
export function warmUp(): void {
  // `tidelock coverage` and similar commands must see only the user's scripts.
  if (isRunningUnderTool()) return;
  const engine = new Engine();
  const scripts = WARM_UP_SCRIPTS.values();
  const runNext = (): void => {
    const { value: script } = scripts.next();
    if (script === undefined) {
      void engine.close();
      return;
    }
    // If clients have already filled the heap, the script fails with OOM, which must not stop the server.
    tryOrUndefined(() => engine.eval(script, ['key'], ['100']));
    setTimeout(runNext, WARM_UP_PAUSE_MS).unref();
  };
  setTimeout(runNext, WARM_UP_PAUSE_MS).unref();
}
