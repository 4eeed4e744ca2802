/** VMs in one process share no state that a program can observe. */
import { describe, expect, it } from 'vitest';
import { ManualWorld } from '../../src/base/world.ts';
import { LuaError, type LuaVm } from '../../src/vm/index.ts';
import { sampleCases } from '../support/effort.ts';
import { SEED } from '../support/seed.ts';
import { makeVm } from './library.ts';
import { chunkName, isAtLimits, type Program, readPrograms } from './program.ts';
import { printedByVm } from './program-world.ts';

/** The number of programs that run concurrently. */
const CONCURRENCY = 12;
/** The fuel of the longest slice. Most programs finish within a few hundred. */
const MAX_FUEL = 200;

/** A program that runs on its own VM, one slice at a time. */
class SlicedProgram {
  readonly program: Program;
  readonly #vm: LuaVm;
  readonly #output: string[];
  readonly #run: ReturnType<LuaVm['beginSlicedRun']> | undefined;

  constructor(program: Program) {
    this.program = program;
    const { vm, output } = makeVm();
    this.#vm = vm;
    this.#output = output;
    vm.onFuelExhausted = () => 0;
    this.#run = this.#guarded(() => vm.beginSlicedRun(vm.compile(program.source, chunkName(program))));
  }

  get printed(): string {
    return this.#output.join('');
  }

  /** Returns true when the program has finished. */
  step(fuel: number): boolean {
    this.#vm.fuel = fuel;
    return this.#run === undefined || this.#guarded(() => this.#run?.runSlice() ?? 'goes on') !== 'goes on';
  }

  #guarded<Result>(action: () => Result): Result | undefined {
    try {
      return action();
    } catch (error) {
      if (!(error instanceof LuaError)) throw error;
      this.#output.push(`error: ${error.message}\n`);
      return undefined;
    }
  }
}

describe('programs interleaved on separate VMs', () => {
  it(`print the same output as when they run alone (SEED=${SEED})`, () => {
    const world = new ManualWorld({ seed: Number(SEED) });
    const draw = (below: number): number => Math.floor(world.random() * below);
    const waiting = [
      ...sampleCases(
        readPrograms('vm').filter((each) => !isAtLimits(each)),
        80,
      ),
    ];
    const turns: SlicedProgram[] = [];
    while (waiting.length + turns.length > 0) {
      while (turns.length < CONCURRENCY && waiting.length > 0)
        turns.push(new SlicedProgram(waiting.splice(draw(waiting.length), 1)[0]!));
      const at = draw(turns.length);
      const turn = turns[at]!;
      if (!turn.step(draw(MAX_FUEL))) continue;
      turns.splice(at, 1);
      expect(turn.printed, turn.program.name).toBe(turn.program.expected);
      // Run one program from start to finish while the others are suspended.
      expect(printedByVm(turn.program), turn.program.name).toBe(turn.program.expected);
    }
  });
});
