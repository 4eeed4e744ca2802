/** Creates a ScriptDebugger for a script or a library function, using an engine's data. */
import type { ByteString } from '../../base/bytes.ts';
import { ErrorReply } from '../../base/reply.ts';
import { keysWrittenBy } from '../../embedded/core/command/written-key.ts';
import type { Core } from '../../embedded/core/core.ts';
import { Engine } from '../../embedded/engine/engine.ts';
import { createFunctionProgram, createScriptProgram } from '../../embedded/scripting/debugger/program.ts';
import { parseShebang } from '../../embedded/scripting/shebang.ts';
import type { CallContext } from './call-context.ts';
import { EngineDebugDataset } from './engine-debug-dataset.ts';
import { ScriptDebugger } from './script-debugger.ts';

export interface DebuggedScript {
  readonly source: ByteString;
  readonly keys: readonly ByteString[];
  readonly args: readonly ByteString[];
  /** The function to call, if the source is a library. */
  readonly functionName?: ByteString;
  /** By default, the script runs for an unrestricted RESP2 client in database 0. */
  readonly context?: CallContext | undefined;
}

/**
 * Opens the debugger. The engine must have a manual clock, and is never modified.
 * @param print receives the output of redis.debug and redis.log
 * @throws ErrorReply if the source doesn't compile
 */
export function openDebugger(
  engine: Engine,
  { source, keys, args, functionName, context = {} }: DebuggedScript,
  print: (text: string) => void,
): ScriptDebugger {
  const commandArgs = { argv: [...keys, ...args], firstKeyIndex: 0, firstArgIndex: keys.length };
  const flags = declaredFlags(source, functionName);
  const { random } = context;
  const called = { source, args: commandArgs, ...(random !== undefined && { random }) };
  const program =
    functionName === undefined ? createScriptProgram(called) : createFunctionProgram(called, functionName);
  const mode = {
    readonly: flags.includes('no-writes') || context.isReadonly === true,
    allowsOom: flags.includes('allow-oom'),
    ...(flags.includes('allow-key-locking') && { lockedKeys: keys }),
  };
  const data = new EngineDebugDataset(engine, { ...context, mode }, print);
  return new ScriptDebugger(program, data, (argv, key) => isWriteCommand(engine.core, argv, key), print);
}

/** Returns the flags that a script or function declares, by loading its source into a throwaway engine. */
function declaredFlags(source: ByteString, functionName: ByteString | undefined): readonly string[] {
  const { core } = new Engine();
  try {
    if (functionName !== undefined) return loadLibrary(core, source, functionName);
    core.scripts.get()?.load(source);
    return [...parseShebang(source, { product: 'redis', acceptsKeyLocking: true }).flags];
  } finally {
    core.close();
  }
}

function loadLibrary({ scripts }: Core, source: ByteString, functionName: ByteString): readonly string[] {
  const name = scripts.get()?.functions.load(source, { replace: true });
  const library = [...(scripts.get()?.functions.libraries() ?? [])].find((each) => each.name === name);
  const found = library?.functions.find((each) => each.name.toLowerCase() === functionName.toLowerCase());
  if (found === undefined) {
    const names = library?.functions.map((each) => each.name).join(', ');
    if (functionName === '')
      throw new ErrorReply(`ERR name the function to call; the library defines ${names}`);
    throw new ErrorReply(`ERR the library has no function ${functionName}; it defines ${names}`);
  }
  return [...found.flags];
}

/**
 * Whether a command writes to `key`, or to anything if no key is given. A command without keys, such as FLUSHALL, may
 * write to all of them.
 */
function isWriteCommand({ commands }: Core, argv: readonly ByteString[], key?: ByteString): boolean {
  const keys = keysWrittenBy(commands, argv);
  return keys === 'any' || (key === undefined ? keys.length > 0 : keys.includes(key));
}
