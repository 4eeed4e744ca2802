/**
 * Measures how often each `while`, `repeat` and numeric `for` loop repeats in a row. A total wouldn't do: it also grows
 * when an enclosing loop or a caller starts the loop more often.
 */
import type { Probe, ProbePoint } from '../../../vm/code/probe.ts';
import { argSBx, OP, opOf, type Proto } from '../../../vm/code/proto.ts';

/** A loop that has run. */
export interface LoopRun {
  /** Identifies the loop in all runs of its script. */
  readonly id: string;
  readonly isNumeric: boolean;
  readonly firstLine: number;
  readonly lastLine: number;
  /** The largest number of repeats between one start of the loop and its end. */
  readonly maxRepeats: number;
}

interface LoopCounter extends Omit<LoopRun, 'maxRepeats'> {
  readonly firstPc: number;
  readonly lastPc: number;
  repeats: number;
}

interface FunctionLoops {
  /** Each loop under the instruction that runs once for each iteration. */
  readonly countersByPc: ReadonlyMap<number, LoopCounter>;
  /** The start of the function's last basic block, or -1 if it has returned. Generated code sets it. */
  lastPc: number;
}

export class LoopProbe implements Probe {
  readonly #functions = new WeakMap<Proto, FunctionLoops>();
  readonly #maxRepeats = new Map<LoopCounter, number>();

  before({ proto, pc, startsLineOrBlock, bindValue }: ProbePoint): string {
    const loops = this.#functions.get(proto) ?? { countersByPc: findLoops(proto), lastPc: -1 };
    this.#functions.set(proto, loops);
    if (loops.countersByPc.size === 0) return '';
    const counter = loops.countersByPc.get(pc);
    const count = counter === undefined ? '' : `${bindValue(() => this.#count(counter, loops.lastPc))}();`;
    const op = opOf(proto.code[pc]!);
    const returns = op === OP.RETURN || op === OP.TAILCALL;
    return returns || startsLineOrBlock ? `${count}${bindValue(loops)}.lastPc=${returns ? -1 : pc};` : count;
  }

  /** Returns the loops that have run since the last call. */
  takeRuns(): readonly LoopRun[] {
    const runs = [...this.#maxRepeats].map(([loop, maxRepeats]) => ({ ...loop, maxRepeats }));
    this.#maxRepeats.clear();
    return runs;
  }

  #count(counter: LoopCounter, previousPc: number): void {
    const isRepeat = previousPc >= counter.firstPc && previousPc <= counter.lastPc;
    counter.repeats = isRepeat ? counter.repeats + 1 : 0;
    if (counter.repeats > (this.#maxRepeats.get(counter) ?? -1))
      this.#maxRepeats.set(counter, counter.repeats);
  }
}

/** Finds loops by their backward jumps. Of several jumps to one instruction, the last one ends the loop. */
function findLoops({ chunk, code, lines, indexInChunk }: Proto): ReadonlyMap<number, LoopCounter> {
  const counters = new Map<number, LoopCounter>();
  if (!chunk.name.startsWith('@user_')) return counters;
  code.forEach((instruction, lastPc) => {
    const isNumeric = opOf(instruction) === OP.FORLOOP;
    const firstPc = lastPc + 1 + argSBx(instruction);
    if ((!isNumeric && opOf(instruction) !== OP.JMP) || firstPc > lastPc) return;
    const ownLines = Array.from(lines.slice(firstPc, lastPc + 1));
    const firstLine = ownLines.reduce((a, b) => Math.min(a, b));
    const lastLine = ownLines.reduce((a, b) => Math.max(a, b));
    counters.set(isNumeric ? lastPc : firstPc, {
      id: `${indexInChunk} ${lastPc}`,
      isNumeric,
      firstLine,
      lastLine,
      firstPc,
      lastPc,
      repeats: 0,
    });
  });
  return counters;
}
