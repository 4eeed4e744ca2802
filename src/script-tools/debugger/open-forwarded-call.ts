/** Debugs a script call that another process has handed over (see forwarded-call.ts), on a copy of that engine's data. */
import { fromBuffer } from '../../base/bytes.ts';
import type { Engine } from '../../embedded/engine/engine.ts';
import { loadInto } from '../../embedded/persistence/load/load.ts';
import { ReplyWriter } from '../../embedded/wire/encoder.ts';
import { applySettings, createCallEngine } from './apply-context.ts';
import type { CallOutcome, ForwardedCall } from './forwarded-call.ts';
import { openDebugger } from './open-debugger.ts';
import type { ScriptDebugger } from './script-debugger.ts';

export interface DebuggedCall {
  /** The debugger, paused before the script's first line. */
  readonly scriptDebugger: ScriptDebugger;
  close(): Promise<void>;
}

/**
 * Loads the copied data into a new engine, and opens the debugger on the call.
 * @param data an RDB file with the original engine's data, or its path
 * @param print receives the output of redis.debug and redis.log
 */
export async function openForwardedCall(
  call: ForwardedCall,
  data: string | Uint8Array,
  print: (text: string) => void,
): Promise<DebuggedCall> {
  const engine = await loadCallData(call, data);
  try {
    const functionName = call.kind === 'function' ? { functionName: call.name } : undefined;
    const scriptDebugger = openDebugger(engine, { ...call, ...functionName }, print);
    scriptDebugger.move('into', 'forward');
    return { scriptDebugger, close: () => engine.close() };
  } catch (error) {
    await engine.close();
    throw error;
  }
}

/** Creates an engine with the data, settings and time that a call started with. */
export async function loadCallData(
  { context, compat, nowMs }: ForwardedCall,
  data: string | Uint8Array,
): Promise<Engine> {
  const engine = createCallEngine(nowMs, compat, context);
  try {
    await loadInto(engine.core, data, { skipModules: true });
    applySettings(engine.core, context);
    return engine;
  } catch (error) {
    await engine.close();
    throw error;
  }
}

/**
 * Returns a script's reply and effects, or undefined if its engine must run it. That is so if the script hasn't finished,
 * or if the user hasn't altered it and the copy only approximates the server, as for a replica or a cluster node.
 */
export function outcomeOf({ reply, effects, context, isAltered }: ScriptDebugger): CallOutcome | undefined {
  if (reply === undefined || (context.restrictions !== undefined && !isAltered)) return undefined;
  const writer = new ReplyWriter();
  writer.write(reply, 3);
  return { reply: fromBuffer(writer.take()), effects };
}
