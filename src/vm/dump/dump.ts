/**
 * Implements `string.dump`: serialises a function as Lua 5.1 does (ldump.c) on a 64-bit little-endian machine. fengari
 * emits Lua 5.3 instructions, so this directory recompiles the source to 5.1 bytecode. That bytecode is never executed.
 */

import { type ChargeFuel, Lexer } from '../code/lexer.ts';
import type { Constant, Proto } from '../code/proto.ts';
import type { FunctionCode } from './function-code.ts';
import { compileFunctions } from './statement-reader.ts';

/**
 * `\27Lua`, version 5.1, official format, little-endian, then the sizes of int, size_t, Instruction and lua_Number (a
 * double).
 */
const BYTECODE_HEADER = '\x1bLua\x51\0\x01\x04\x08\x04\x08\0';

const [NIL, BOOLEAN, NUMBER, STRING] = ['\0', '\x01', '\x03', '\x04'] as const;

/** Returns the Lua 5.1 bytecode of a function and its nested functions, by recompiling its chunk's source. */
export function dumpFunction({ chunk, indexInChunk }: Proto, chargeFuel: ChargeFuel): string {
  const parts = [BYTECODE_HEADER];
  writeFunction(
    compileFunctions(new Lexer(chunk.text, chargeFuel))[indexInChunk]!,
    dumpString(chunk.name),
    parts,
  );
  return parts.join('');
}

function writeFunction(code: FunctionCode, source: string, to: string[]): void {
  const { instructions, lines, constants, children, locals, upvalues } = code;
  to.push(source, dumpIntegers([code.lineDefined, code.lastLineDefined]));
  to.push(String.fromCharCode(upvalues.length, code.parameterCount, code.varargFlags, code.registerCount));
  to.push(dumpCountedIntegers(instructions));
  to.push(dumpIntegers([constants.length]), constants.map(dumpConstant).join(''));
  to.push(dumpIntegers([children.length]));
  for (const child of children) writeFunction(child, dumpString(undefined), to);
  to.push(dumpCountedIntegers(lines));
  const lives = locals.map(({ name, start, end }) => dumpString(name) + dumpIntegers([start, end]));
  to.push(dumpIntegers([locals.length]), lives.join(''));
  to.push(dumpIntegers([upvalues.length]), upvalues.map(({ name }) => dumpString(name)).join(''));
}

function dumpIntegers(values: readonly number[]): string {
  const words = Int32Array.from(values);
  return Buffer.from(words.buffer).latin1Slice();
}

function dumpCountedIntegers(values: readonly number[]): string {
  return dumpIntegers([values.length, ...values]);
}

/** Serialises a string: an 8-byte length, the bytes, and a terminating NUL. */
function dumpString(value: string | undefined): string {
  return value === undefined ? dumpIntegers([0, 0]) : `${dumpIntegers([value.length + 1, 0])}${value}\0`;
}

function dumpConstant(value: Constant): string {
  if (value === undefined) return NIL;
  if (typeof value === 'boolean') return BOOLEAN + (value ? '\x01' : '\0');
  if (typeof value === 'string') return STRING + dumpString(value);
  return NUMBER + Buffer.from(Float64Array.of(value).buffer).latin1Slice();
}
