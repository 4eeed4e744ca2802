/** Tests Upstash's script flag `allow-key-locking`: where it is accepted, and what it forbids. */
import { Redis } from '@upstash/redis';
import { expect, it, onTestFinished } from 'vitest';
import { bytes } from '../../../src/base/bytes.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { lintScript } from '../../../src/lint.ts';
import { openDebugger } from '../../../src/script-tools/debugger/open-debugger.ts';

const flagged = (body: string): string => `#!lua flags=allow-key-locking\n${body}`;
const COUNT = flagged("return redis.call('INCR', KEYS[1])");
const LIBRARY = `#!lua name=lib
redis.register_function{function_name='get', flags={'no-writes', 'allow-key-locking'},
  callback=function(keys, args) return redis.call('GET', args[1]) end}`;
const DYNAMIC =
  "ERR Dynamic keys are not allowed in Lua scripts when 'allow-key-locking' flag is set. Key was: other";

async function overHttp(engine: Engine): Promise<Redis> {
  onTestFinished(() => engine.close());
  return new Redis({ url: (await engine.listen({ http: true })).url, token: 'any' });
}

it("Upstash's script flag allow-key-locking is accepted over HTTP, but rejected for other clients as in redis-server", async () => {
  const engine = new Engine();
  const redis = await overHttp(engine);
  const refusal = 'ERR Unexpected flag in script shebang: allow-key-locking';
  expect(() => engine.call('SCRIPT', 'LOAD', COUNT)).toThrow(refusal);
  expect(() => engine.call('FUNCTION', 'LOAD', LIBRARY)).toThrow('unknown flag given');
  expect(await redis.eval(COUNT, ['n'], [])).toBe(1);
  expect(() => engine.eval(COUNT, ['n'])).toThrow(refusal);
});

it("allow-key-locking confines a script or function to its KEYS with like: 'upstash'", () => {
  const engine = new Engine({ like: 'upstash' });
  expect(engine.eval(COUNT, ['n'])).toBe(1);
  expect(() => engine.eval(flagged("return redis.call('MGET', KEYS[1], 'other')"), ['n'])).toThrow(DYNAMIC);
  expect(() => engine.eval(flagged("return redis.call('FLUSHDB')"))).toThrow('FLUSHDB is not allowed');
  expect(engine.eval("return redis.call('GET', 'n')")).toBe('1');
  engine.call('FUNCTION', 'LOAD', LIBRARY);
  expect(engine.call('FCALL', 'get', 1, 'n', 'n')).toBe('1');
  expect(() => engine.call('FCALL', 'get', 1, 'n', 'other')).toThrow(DYNAMIC);
});

it('scripts and functions with the allow-key-locking flag keep it after a snapshot restore and DEBUG RELOAD', async () => {
  const engine = new Engine();
  const redis = await overHttp(engine);
  await redis.functions.load({ code: LIBRARY });
  const sha = await redis.scriptLoad(COUNT);
  engine.restore(engine.snapshot());
  engine.call('DEBUG', 'RELOAD');
  expect(await redis.evalsha(sha, ['n'], [])).toBe(1);
  await expect(redis.functions.call('get', [], ['other'])).rejects.toThrow(DYNAMIC);
});

it('allow-key-locking is enforced in the debugger', () => {
  const script = { source: bytes(flagged("return redis.call('GET', 'other')")), keys: [], args: [] };
  const debugged = openDebugger(new Engine({ clock: 'manual' }), script, () => {});
  Array.from(debugged.runForwardInSlices(Number.POSITIVE_INFINITY));
  expect(debugged.reply).toMatchObject({ text: expect.stringContaining(DYNAMIC) });
});

it('allow-key-locking passes lint only if Upstash is the only target', () => {
  const errors = (source: string, target?: string) =>
    lintScript(source, target === undefined ? {} : { target }).filter(({ severity }) => severity === 'error');
  expect([errors(COUNT, 'upstash'), errors(LIBRARY, 'upstash')]).toEqual([[], []]);
  for (const target of [undefined, 'cluster', 'upstash,cluster'])
    expect(errors(COUNT, target), target).toMatchObject([
      { message: expect.stringContaining('allow-key-locking') },
    ]);
});
