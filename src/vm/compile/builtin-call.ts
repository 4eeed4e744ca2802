/**
 * Generates JS for calls to builtins that scripts can't replace and that always return one value. Neither the callee
 * nor the result needs a check, so V8 can inline the call. Simple math functions are inlined here.
 */
import { argA, argB } from '../code/proto.ts';
import type { LuaFunction } from '../value/value.ts';
import { argumentsOf, directCall } from './arguments.ts';
import type { CodeWriter } from './code-writer.ts';
import { constantStringBefore } from './flow/register-flow.ts';
import { numberGuardCode } from './operation.ts';

/** For each `LuaFunction.operation`, builds the equivalent JS expression from numeric operands. */
const INLINE_MATH_OPERATIONS = new Map<string | undefined, (...numbers: string[]) => string>([
  ['abs', (x) => `Math.abs(${x})`],
  ['ceil', (x) => `Math.ceil(${x})`],
  ['floor', (x) => `Math.floor(${x})`],
  ['sqrt', (x) => `Math.sqrt(${x})`],
  ['max', (a, b) => `(${b}>${a}?${b}:${a})`],
  ['min', (a, b) => `(${b}<${a}?${b}:${a})`],
]);

/**
 * Returns the callee of a call instruction if it is a known builtin that always returns one value. In generator form,
 * builtins that may call back into Lua don't qualify.
 */
export function builtinOf(writer: CodeWriter, instruction: number): LuaFunction | undefined {
  const callee = writer.facts.get(argA(instruction));
  if (typeof callee !== 'function' || callee.resultType === undefined) return undefined;
  return writer.context.mode === 'plain' || callee.generator === null ? callee : undefined;
}

/** Emits `into = builtin(…)`. */
export function writeBuiltinCall(
  writer: CodeWriter,
  instruction: number,
  into: string,
  builtin: LuaFunction,
): void {
  const inPlace = inlineMathOperation(writer, instruction, builtin);
  if (inPlace?.guard === '') {
    writer.emit(`${into}=${inPlace.text};`);
    return;
  }
  const site = writer.site();
  const call = directCall(
    writer.constantCode(specializeBuiltin(writer, instruction, builtin)),
    argumentsOf(writer, argA(instruction) + 1, argB(instruction)),
  );
  if (inPlace === undefined) writer.emit(`S.at=${site};${into}=${call};`);
  else writer.emit(`${into}=${inPlace.guard}?${inPlace.text}:(S.at=${site},${call});`);
}

/** Returns the builtin specialised for a constant first argument (`LuaFunction.specialize`), or the builtin itself. */
function specializeBuiltin(writer: CodeWriter, instruction: number, builtin: LuaFunction): LuaFunction {
  if (builtin.specialize === undefined || argB(instruction) === 1) return builtin;
  const text = constantStringBefore(writer.proto, writer.pc, writer.blockStart, argA(instruction) + 1);
  return (text === undefined ? undefined : builtin.specialize(text)) ?? builtin;
}

/** The inline JS for a math builtin, and the guard that checks that its arguments are numbers. */
function inlineMathOperation(
  writer: CodeWriter,
  instruction: number,
  { inlineMathOperation: operation }: LuaFunction,
): { readonly guard: string; readonly text: string } | undefined {
  const operate = INLINE_MATH_OPERATIONS.get(operation);
  if (operate === undefined || argB(instruction) !== operate.length + 1) return undefined;
  const registers = Array.from({ length: operate.length }, (_, i) => argA(instruction) + 1 + i);
  const numbers = registers.map((register) => writer.readRegister(register));
  return { guard: numberGuardCode(writer, registers, numbers), text: operate(...numbers) };
}
