/** Debugs a script call that another process has handed over (see forwarded-call.ts), on a copy of that engine's data. */
import { fromBuffer } from '../../base/bytes.ts';
import { Engine } from '../../embedded/engine/engine.ts';
import { loadInto } from '../../embedded/persistence/load/load.ts';
import { ReplyWriter } from '../../embedded/wire/encoder.ts';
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
 * @param data the path of an RDB file with the original engine's data
 * @param print receives the output of redis.debug and redis.log
 */
export async function openForwardedCall(
  call: ForwardedCall,
  data: string,
  print: (text: string) => void,
): Promise<DebuggedCall> {
  const { config, compat, nowMs, user, kind, name, isReadonly, db } = call;
  const engine = new Engine({
    clock: 'manual',
    startMs: nowMs,
    ...(config.databases !== undefined && { databases: config.databases }),
    ...(compat !== undefined && { compat }),
  });
  try {
    await loadInto(engine.core, data, { skipModules: true });
    Object.assign(engine.core.config, config);
    engine.core.limits.applyConfig();
    if (user !== undefined) engine.call('ACL', 'SETUSER', user.name, 'reset', ...user.rules.split(' '));
    const callContext = { mode: { readonly: isReadonly }, db, user: user?.name };
    const functionName = kind === 'function' ? { functionName: name } : undefined;
    const scriptDebugger = openDebugger(engine, { ...call, ...functionName, callContext }, print);
    scriptDebugger.move('into', 'forward');
    return { scriptDebugger, close: () => engine.close() };
  } catch (error) {
    await engine.close();
    throw error;
  }
}

/** Returns the reply and effects of a script that has finished. */
export function outcomeOf({ reply = null, effects }: ScriptDebugger): CallOutcome {
  const writer = new ReplyWriter();
  writer.write(reply, 3);
  return { reply: fromBuffer(writer.take()), effects };
}
