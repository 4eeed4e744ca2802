/**
 * Estimates whether a function is too long for V8 to optimise. In such functions, table accesses call the runtime
 * instead of being inlined, which cuts their code size to a third.
 */
import { OP, opOf, type Proto } from '../code/proto.ts';

/** V8's max_optimized_bytecode_size. */
const MAX_OPTIMIZED_BYTECODE_BYTES = 60 * 1024;

/** Measured size of V8's bytecode for the instructions that are inlined. All others are smaller. */
const BYTECODE_BYTES_BY_OPCODE = new Map<number, number>([
  [OP.GETTABUP, 70],
  [OP.GETTABLE, 100],
  [OP.SETTABUP, 130],
  [OP.SETTABLE, 130],
  [OP.SELF, 230],
  [OP.CALL, 100],
  [OP.TAILCALL, 100],
  [OP.TFORCALL, 540],
]);
const DEFAULT_BYTECODE_BYTES = 30;

/** Whether a function is too long to inline its table accesses. */
export function isTooLongToInline({ code }: Proto): boolean {
  let bytes = 0;
  for (const word of code) bytes += BYTECODE_BYTES_BY_OPCODE.get(opOf(word)) ?? DEFAULT_BYTECODE_BYTES;
  return bytes > MAX_OPTIMIZED_BYTECODE_BYTES;
}
