/**
 * Generates JS for the value lists of calls, returns and table constructors. A list is "open" if its last expression
 * expands to any number of values (LUA_MULTRET): either the varargs, in `va`, or all results of the previous call, in
 * `m`.
 */
import { argA, OP, opOf } from '../code/proto.ts';
import type { CodeWriter } from './code-writer.ts';

/** The arguments of an instruction, as JS. */
export interface ArgumentsCode {
  /** All arguments, with the varargs or the previous call's results spread at the end. */
  readonly withSpread: string;
  /**
   * The arguments to use if the previous call returned a single value, so that `m` is not an array. Undefined if no
   * runtime check is needed.
   */
  readonly withSingleValue: string | undefined;
}

export function multiValueStart(writer: CodeWriter): number {
  return argA(writer.proto.code[writer.pc - 1]!);
}

export function endsWithVarargs(writer: CodeWriter): boolean {
  return opOf(writer.proto.code[writer.pc - 1]!) === OP.VARARG;
}

export function registerExpressions(writer: CodeWriter, from: number, to: number): string[] {
  const texts: string[] = [];
  for (let register = from; register < to; register++) texts.push(writer.readRegister(register));
  return texts;
}

export function argumentsOf(writer: CodeWriter, start: number, packedCount: number): ArgumentsCode {
  if (packedCount > 0)
    return {
      withSpread: registerExpressions(writer, start, start + packedCount - 1).join(','),
      withSingleValue: undefined,
    };
  const fixed = registerExpressions(writer, start, multiValueStart(writer));
  if (endsWithVarargs(writer))
    return { withSpread: [...fixed, '...va'].join(','), withSingleValue: undefined };
  const withSingleValue = [...fixed, 'm'].join(',');
  return writer.isResultSingleValue
    ? { withSpread: withSingleValue, withSingleValue: undefined }
    : { withSpread: [...fixed, '...m'].join(','), withSingleValue };
}

/**
 * Returns the arguments as JS that is valid inside an array literal, whether the previous call's result `m` is an array
 * or a single value.
 */
export function toSpreadableArguments({ withSpread, withSingleValue }: ArgumentsCode): string {
  return withSingleValue === undefined
    ? withSpread
    : withSpread.replace(/\.\.\.m$/, '...(Array.isArray(m)?m:[m])');
}

/** The JS for calling a value that is known to be a function. */
export function directCall(callee: string, { withSpread, withSingleValue }: ArgumentsCode): string {
  return withSingleValue === undefined
    ? `${callee}(${withSpread})`
    : `(Array.isArray(m)?${callee}(${withSpread}):${callee}(${withSingleValue}))`;
}
