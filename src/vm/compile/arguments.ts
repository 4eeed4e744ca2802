/**
 * Generates JS for the value lists of calls, returns and table constructors. A list is "open" if its last expression
 * expands to any number of values (LUA_MULTRET): either the varargs, in `va`, or all results of the previous call, in
 * `m`.
 */
import { argA, OP, opOf } from '../code/proto.ts';
import type { Writer } from './writer.ts';

/** The arguments of an instruction, as JS. */
export interface Arguments {
  /** All arguments, with the varargs or the previous call's results spread at the end. */
  readonly all: string;
  /**
   * The arguments to use if the previous call returned a single value, so that `m` is not an array. Undefined if no
   * runtime check is needed.
   */
  readonly bare: string | undefined;
}

export function openStart(writer: Writer): number {
  return argA(writer.proto.code[writer.pc - 1] as number);
}

export function isOpenVararg(writer: Writer): boolean {
  return opOf(writer.proto.code[writer.pc - 1] as number) === OP.VARARG;
}

export function registersAsText(writer: Writer, from: number, to: number): string[] {
  const texts: string[] = [];
  for (let register = from; register < to; register++) texts.push(writer.read(register));
  return texts;
}

export function argumentsOf(writer: Writer, start: number, packedCount: number): Arguments {
  if (packedCount > 0)
    return { all: registersAsText(writer, start, start + packedCount - 1).join(','), bare: undefined };
  const fixed = registersAsText(writer, start, openStart(writer));
  if (isOpenVararg(writer)) return { all: [...fixed, '...va'].join(','), bare: undefined };
  const bare = [...fixed, 'm'].join(',');
  return writer.isOpenBare ? { all: bare, bare: undefined } : { all: [...fixed, '...m'].join(','), bare };
}

/**
 * Returns the arguments as JS that is valid inside an array literal, whether the previous call's result `m` is an array
 * or a single value.
 */
export function spreadable({ all, bare }: Arguments): string {
  return bare === undefined ? all : all.replace(/\.\.\.m$/, '...(Array.isArray(m)?m:[m])');
}

/** The JS for calling a value that is known to be a function. */
export function directCall(callee: string, { all, bare }: Arguments): string {
  return bare === undefined ? `${callee}(${all})` : `(Array.isArray(m)?${callee}(${all}):${callee}(${bare}))`;
}
