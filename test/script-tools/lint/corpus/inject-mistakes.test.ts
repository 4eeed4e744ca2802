/**
 * Runs the mistake injector on our own scripts: every kind of mistake can be injected there, and the linter detects it.
 */
import { describe, expect, it } from 'vitest';
import { readEmbeddedScripts } from '../../../../src/script-tools/project/embedded/read-source-files.ts';
import { SourceModules } from '../../../../src/script-tools/project/embedded/source/source-file.ts';
import { SeededRandom } from '../../../../src/test-tools/lab/world/random.ts';
import { originalHost } from './host.ts';
import { KINDS, MistakeInjector, type Script } from './inject-mistakes.ts';

const LUA = [
  `local cursor = '0'
repeat
  local page = redis.call('SSCAN', KEYS[1], cursor)
  local members = page[2]
  cursor = page[1]
  if #members > 0 then redis.call('SREM', KEYS[1], unpack(members)) end
until cursor == '0'
return redis.call('ZRANGEBYSCORE', KEYS[2], '-inf', ARGV[1], 'LIMIT', 0, 10)`,
  `local count = redis.call('INCR', KEYS[1])
if count == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end
if count > tonumber(ARGV[2]) then return redis.error_reply('ERR too many') end
redis.call('INCR', KEYS[2])
redis.call('EXPIRE', KEYS[2], math.ceil(ARGV[1] / 1000))`,
  `local jobId = ARGV[1]
local text = redis.call('HGET', KEYS[1], 'job')
if not text then return 0 end
local job = cjson.decode(text)
if job.parent ~= cjson.null then redis.call('SET', KEYS[2], 'job:' .. jobId, 'EX', 60) end`,
  `if redis.call('EXISTS', KEYS[1]) == 0 then return redis.call('SET', KEYS[1], 1, 'PX', 500) end
redis.call('SET', KEYS[1], (redis.call('GET', KEYS[2]) or 0) + 1, 'PX', 500)`,
];

/** Contains escapes and several literals, and no name that hints at Lua. */
const PROGRAM = `const TOUCH = 'local left = redis.call(\\'PTTL\\', KEYS[1])\\n' +\n  'return left';`;

describe('the mistake injector, which measures the linter by adding bugs to correct scripts', () => {
  const scripts = LUA.map((text): Script => ({ path: 'own.lua', text }));

  it('injects every kind of mistake, and the linter detects each in a Lua file and in a string', async () => {
    const trials = await new MistakeInjector(1).injectMistakes(scripts, KINDS, new SeededRandom(1));
    const found = trials.filter(({ found }) => found.slice(-2).every(Boolean));
    expect(found.map(({ kind }) => kind.name)).toEqual(KINDS.map(({ name }) => name));
  });

  it("injects a mistake into the string literals of the script's original source file", async () => {
    const [script] = readEmbeddedScripts(new Map([['own.ts', PROGRAM]]), new SourceModules('.'));
    const own = { path: 'own.ts', text: script?.text ?? '', host: script && originalHost(script) };
    const kinds = KINDS.filter(({ name }) => name === 'command');
    const trials = await new MistakeInjector(1).injectMistakes([own], kinds, new SeededRandom(1));
    expect(trials).toMatchObject([{ form: 'own program', found: [true, true] }]);
  });

  it('does not count an injected mistake as detected unless the rule expected for it reports a new diagnostic', async () => {
    const kinds = KINDS.filter(({ name }) => name === 'keys').map((kind) => ({
      ...kind,
      rules: ['never-equal'] as const,
    }));
    const trials = await new MistakeInjector(1).injectMistakes(scripts, kinds, new SeededRandom(1));
    expect(trials).toMatchObject([{ found: [false, false] }]);
  });
});
