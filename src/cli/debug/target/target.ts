/** Opens the debugger's target: a script or a library function, with its data. */
import type { ByteString } from '../../../base/bytes.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { Engine } from '../../../embedded/engine/engine.ts';
import { type ExpandedScript, mapErrorLines } from '../../../embedded/scripting/include/expanded-script.ts';
import { openDebugger } from '../../../script-tools/debugger/open-debugger.ts';
import type { ScriptDebugger } from '../../../script-tools/debugger/script-debugger.ts';
import { type DataOptions, seedEngine } from '../../data/source.ts';

export interface DebugTarget extends DataOptions {
  readonly expanded: ExpandedScript;
  /** The function to call, if the script is a library. */
  readonly functionName: ByteString | undefined;
  readonly keys: readonly ByteString[];
  readonly args: readonly ByteString[];
}

/** A script that is paused before its first line. */
export interface StartedScript {
  readonly script: ScriptDebugger;
  close(): Promise<void>;
}

/**
 * @param print receives the script's output from redis.debug and redis.log
 * @throws Error with a message for the user, if the script or its data can't be loaded
 */
export async function openTarget(target: DebugTarget, print: (text: string) => void): Promise<StartedScript> {
  const { expanded, keys, args, functionName } = target;
  const source = expanded.text;
  const engine = await openEngine(target);
  try {
    const called = { source, keys, args, ...(functionName !== undefined && { functionName }) };
    const script = openDebugger(engine, called, print);
    script.move('into', 'forward');
    return { script, close: () => engine.close() };
  } catch (thrown) {
    await engine.close();
    if (!(thrown instanceof ErrorReply)) throw thrown;
    throw new Error([thrown.text, ...mapErrorLines(thrown.text, expanded)].join('\n'));
  }
}

/** Creates an engine with the given data. Its clock is frozen, so that the script always gets the same replies. */
export async function openEngine(options: DataOptions): Promise<Engine> {
  const { compat } = options;
  const engine = new Engine({
    clock: 'manual',
    startMs: Date.now(),
    ...(compat !== undefined && { compat }),
  });
  await seedEngine(engine, options);
  return engine;
}
