/** A probe that counts the work of one script call at a time, for each line. */

import { firstUserPcOf, isFencedBody } from '../../embedded/scripting/fence-guard.ts';
import type { Probe, ProbePoint } from '../../vm/code/probe.ts';
import { argB, argC, OP, opOf } from '../../vm/code/proto.ts';
import type { LuaValue, LuaVm } from '../../vm/index.ts';
import { chargeOperand, countLibraryWork, forEachValue } from './library-work.ts';
import { createWork, type LineWork, type Work } from './work.ts';

interface CountedLine {
  readonly line: number;
  readonly functionLine: number;
  /** The work of the line's Lua code. Generated code holds on to this object. */
  readonly work: Work;
  readonly workByCommand: Map<string, Work>;
}

/** The unit that an instruction counts besides `instructions`. */
const EXTRA_UNIT_BY_OPCODE = new Map<number, keyof Work>([
  [OP.GETTABUP, 'lookups'],
  [OP.GETTABLE, 'lookups'],
  [OP.SETTABLE, 'lookups'],
  [OP.SELF, 'lookups'],
  [OP.CALL, 'calls'],
  [OP.TAILCALL, 'calls'],
  [OP.TFORCALL, 'calls'],
  [OP.NEWTABLE, 'allocations'],
  [OP.CLOSURE, 'allocations'],
  [OP.CONCAT, 'allocations'],
]);

export class WorkCounter implements Probe {
  /** All scripts share these entries, because only one runs at a time. */
  readonly #lines = new Map<string, CountedLine>();
  /** The line of the last call or return. Generated code sets it. */
  readonly #state = { current: this.#lineAt(1, 0) };

  instrument(vm: LuaVm): void {
    vm.addProbe(this);
    countLibraryWork(vm, () => this.#state.current.work);
  }

  before({ proto, pc, readRegister, bindValue }: ProbePoint): string {
    if (pc < firstUserPcOf(proto)) return '';
    const instruction = proto.code[pc]!;
    const op = opOf(instruction);
    const extraUnit = EXTRA_UNIT_BY_OPCODE.get(op);
    // Code from `loadstring` is charged to the last line of the script that made a call.
    const line = proto.chunk.name.startsWith('@user_') && this.#lineOf(proto, pc);
    const work = line ? bindValue(line.work) : `${bindValue(this.#state)}.current.work`;
    let code = `${work}.instructions++;${extraUnit === undefined ? '' : `${work}.${extraUnit}++;`}`;
    if (line && (extraUnit === 'calls' || op === OP.RETURN))
      code += `${bindValue(this.#state)}.current=${bindValue(line)};`;
    if (op === OP.CONCAT)
      for (let register = argB(instruction); register <= argC(instruction); register++)
        code += `${bindValue(chargeOperand)}(${work},${readRegister(register)});`;
    return code;
  }

  /** Returns the counts for a command that the current line calls. */
  workOfCommand(name: string): Work {
    const { workByCommand } = this.#state.current;
    let work = workByCommand.get(name);
    if (work === undefined) workByCommand.set(name, (work = createWork()));
    return work;
  }

  /** Forgets the work of Lua code, but not that of commands. */
  resetLuaWork(): void {
    const zero = createWork();
    for (const { work } of this.#lines.values()) if (work.instructions > 0) Object.assign(work, zero);
  }

  beginCall(): void {
    this.#state.current = this.#lineAt(1, 0);
    this.resetLuaWork();
    for (const { workByCommand } of this.#lines.values()) if (workByCommand.size > 0) workByCommand.clear();
  }

  /**
   * Returns the work of the call. The last line is charged for the request, such as EVAL, and for the reply. The result
   * is empty if a fence has rejected the call.
   */
  endCall(command: string, argumentCount: number, returned: LuaValue): readonly LineWork[] {
    if (!this.#hasCounted()) return [];
    const { work } = this.#state.current;
    work.instructions++;
    const request = this.workOfCommand(command);
    request.commands++;
    request.transferredValues += argumentCount;
    forEachValue([returned], (value) => {
      work.transferredValues++;
      if (typeof value === 'string') work.bytes += value.length;
    });
    const lines: LineWork[] = [];
    for (const { line, functionLine, work, workByCommand } of this.#lines.values()) {
      if (work.instructions === 0) continue;
      lines.push({ line, functionLine, command: '', work: { ...work } });
      for (const [name, work] of workByCommand)
        lines.push({ line, functionLine, command: name.toUpperCase(), work });
    }
    return lines;
  }

  #hasCounted(): boolean {
    for (const { work } of this.#lines.values()) if (work.instructions > 0) return true;
    return false;
  }

  #lineOf(proto: ProbePoint['proto'], pc: number): CountedLine {
    const { lines, lineDefined } = proto;
    if (!isFencedBody(proto)) return this.#lineAt(lines[pc]!, lineDefined);
    // The implicit return is on the fence's own line.
    return this.#lineAt(lines[Math.min(pc, lines.length - 2)] ?? 1, 0);
  }

  #lineAt(line: number, functionLine: number): CountedLine {
    const id = `${functionLine} ${line}`;
    let counted = this.#lines.get(id);
    if (counted === undefined)
      this.#lines.set(id, (counted = { line, functionLine, work: createWork(), workByCommand: new Map() }));
    return counted;
  }
}
