/** Tests that fuzzer-generated Lua scripts return the same reply in the debugger, even after stepping back. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type ByteString, bytes } from '../../../src/base/bytes.ts';
import { ErrorReply, type Reply } from '../../../src/base/reply.ts';
import { SYNCHRONOUS_PEER } from '../../../src/embedded/core/client/session.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { openDebugger } from '../../../src/script-tools/debugger/open-debugger.ts';
import { quickRuns } from '../../support/quick-sample.ts';
import { luaProgram } from '../../vm/fuzz/lua/program.ts';

const KEYS = ['str', 'num', 'list', 'hash', 'set', 'zset', 'stream', 'new'].map((key) => bytes(key));
const ARGS = ['arg', '12', ''].map((arg) => bytes(arg));
const PROGRAMS = 40;

const original = new Engine({ clock: 'manual' });
original.call('SET', 'str', 'value');
original.call('SET', 'num', 10);
original.call('RPUSH', 'list', 'a', 2, 'c');
original.call('HSET', 'hash', 'f1', 'v1', 'n', 5);
original.call('SADD', 'set', 3, 1, 2);
original.call('ZADD', 'zset', 1, 'a', 2.5, 'b', 3, 'c');
original.call('XADD', 'stream', '1-1', 'f', 'v');

function evaluate(source: ByteString): Reply | undefined {
  const { core } = original.fork();
  const session = core.clients.open(SYNCHRONOUS_PEER);
  session.scriptRunOptions = { maySuspend: false };
  const argv = [bytes('EVAL'), source, bytes(`${KEYS.length}`), ...KEYS, ...ARGS];
  return core.executor.execute(session, core.commands.find(bytes('EVAL')), argv);
}

/** In the debugger, redis.breakpoint returns true. */
const mayDiffer = (source: string): boolean => source.includes('breakpoint');

it('random scripts return the same reply in the debugger as without it', async () => {
  await fc.assert(
    fc.property(luaProgram, fc.nat(), ({ source, isCorrupted }, randomNumber) => {
      fc.pre(!isCorrupted && !mayDiffer(source));
      const expected = evaluate(bytes(source));
      // Some of the programs do not compile.
      fc.pre(!(expected instanceof ErrorReply && expected.text.startsWith('ERR Error compiling')));
      const script = openDebugger(original, { source: bytes(source), keys: KEYS, args: ARGS }, () => {});
      script.move('on', 'forward');
      expect(script.reply).toEqual(expected);
      script.goTo(1 + (randomNumber % script.step));
      script.move('on', 'forward');
      expect(script.reply).toEqual(expected);
    }),
    { numRuns: quickRuns(PROGRAMS), endOnFailure: true },
  );
});
