/** Runs scripts and functions on an embedded engine. */
import { stringsToBuffers, toRawCommand } from '../transport/raw.ts';
import type { Script } from '../transport/script.ts';
import { type Operands, ScriptCall, type ScriptCommand, type Transport } from '../transport/sender.ts';
import type { EmbeddedEngine } from './embedded-engine.ts';

export function evaluateInEngine(
  engine: EmbeddedEngine,
  script: Script,
  keys: readonly string[],
  args: readonly string[],
): unknown {
  return runInEngine(engine, new ScriptCall(script, keys, args));
}

export function engineTransport(engine: EmbeddedEngine): Transport {
  return {
    send: async (...command) => whenResponsive(engine, () => callEngine(engine, ...command)),
    sendCall: async (call) => whenResponsive(engine, () => runInEngine(engine, call)),
    connectionFor: () => engine,
  };
}

function runInEngine(engine: EmbeddedEngine, call: ScriptCall): unknown {
  return call.runSync((command, target) => callEngine(engine, command, target, call));
}

function callEngine(
  engine: EmbeddedEngine & { callBuffer?: EmbeddedEngine['call'] },
  command: ScriptCommand,
  target: string,
  operands: Operands,
): unknown {
  const { keys, args, wantsBuffers } = operands;
  if (wantsBuffers) return stringsToBuffers(engine.callBuffer?.(...toRawCommand(command, target, operands)));
  if (command === 'FCALL') return engine.call?.(...toRawCommand(command, target, operands));
  return command === 'EVAL' ? engine.eval(target, keys, args) : engine.evalsha(target, keys, args);
}

/** Makes a synchronous call on an engine, but first waits while the engine is stalled or paused. */
export function whenResponsive<Result>(
  engine: Pick<EmbeddedEngine, 'whenResponsive'>,
  call: () => Result,
): Result | Promise<Result> {
  return engine.whenResponsive?.()?.then(call) ?? call();
}

/** Uses EVAL, because a retry after NOSCRIPT would let later requests overtake this one. */
export function evalRequest<Arg>(
  { source }: Script,
  keys: readonly Arg[],
  args: readonly Arg[],
): (string | Arg)[] {
  return ['EVAL', source, String(keys.length), ...keys, ...args];
}
