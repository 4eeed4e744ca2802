/**
 * Instrumentation for coverage and profiling. A probe inserts statements into the generated JS. When a VM has a probe,
 * functions skip the interpreter and are compiled before their first call.
 */

import type { Proto } from './proto.ts';

/** An instruction that a probe may insert a statement before. */
export interface ProbePoint {
  readonly proto: Proto;
  readonly pc: number;
  /**
   * Whether a basic block or a source line starts at this instruction. If it runs, so does every instruction up to the
   * next such start, unless one raises an error.
   */
  readonly startsLineOrBlock: boolean;
  /** Returns the JS expression for a register's value. */
  readonly readRegister: (register: number) => string;
  /** Makes an object available to the generated code, and returns its variable name there. */
  readonly bindValue: (value: object) => string;
}

export interface Probe {
  /** Returns a JS statement to execute before the instruction, or '' for none. */
  before(point: ProbePoint): string;
  /** Wraps the JS condition of a test instruction so that it also records its outcome. */
  wrapCondition?(condition: string, point: ProbePoint): string;
}

/** Whether `pc` is the first instruction of a line, or of the basic block that starts at `start`. */
export function startsLineOrBlock({ lines }: Proto, pc: number, start: number): boolean {
  return pc === start || lines[pc] !== lines[pc - 1];
}

export function combineProbes(one: Probe, other: Probe): Probe {
  const test = (probe: Probe, condition: string, point: ProbePoint): string =>
    probe.wrapCondition?.(condition, point) ?? condition;
  return {
    before: (point) => one.before(point) + other.before(point),
    wrapCondition: (condition, point) => test(other, test(one, condition, point), point),
  };
}
