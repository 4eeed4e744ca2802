/**
 * Converts between HyperLogLog registers stored one per byte and the dense encoding. The dense encoding uses 6 bits per
 * register, packing four registers into three bytes with the first in the lowest bits.
 */
import { REGISTER_COUNT } from './element-hash.ts';

const REGISTERS_PER_GROUP = 4;
const REGISTER_GROUP_BYTES = 3;
const DENSE_REGISTERS_BYTES = (REGISTER_COUNT / REGISTERS_PER_GROUP) * REGISTER_GROUP_BYTES;

/** Merges a dense HyperLogLog into `registers`, keeping the maximum of each register. */
export function mergeDense(registers: Uint8Array, dense: Uint8Array): void {
  for (
    let register = 0, at = 0;
    at < DENSE_REGISTERS_BYTES;
    register += REGISTERS_PER_GROUP, at += REGISTER_GROUP_BYTES
  ) {
    const group = dense[at]! | (dense[at + 1]! << 8) | (dense[at + 2]! << 16);
    if (group === 0) continue;
    raiseRegister(registers, register, group & 63);
    raiseRegister(registers, register + 1, (group >> 6) & 63);
    raiseRegister(registers, register + 2, (group >> 12) & 63);
    raiseRegister(registers, register + 3, group >> 18);
  }
}

function raiseRegister(registers: Uint8Array, register: number, value: number): void {
  if (value > registers[register]!) registers[register] = value;
}

/** Writes registers in the dense encoding. */
export function writeDense(dense: Uint8Array, registers: Uint8Array): void {
  for (
    let register = 0, at = 0;
    at < DENSE_REGISTERS_BYTES;
    register += REGISTERS_PER_GROUP, at += REGISTER_GROUP_BYTES
  ) {
    const group =
      registers[register]! |
      (registers[register + 1]! << 6) |
      (registers[register + 2]! << 12) |
      (registers[register + 3]! << 18);
    dense[at] = group & 0xff;
    dense[at + 1] = (group >> 8) & 0xff;
    dense[at + 2] = group >> 16;
  }
}
