/**
 * Collects coverage counts. Scripts are identified by their source, because the same script may run in many engines.
 */

import type { Probe, ProbePoint } from '../../../vm/code/probe.ts';
import type { Proto } from '../../../vm/code/proto.ts';
import {
  coverageOf,
  createFunctionCounters,
  type FunctionCounters,
  type ScriptCoverage,
} from './script-coverage.ts';

/** The counts for one script. */
interface ScriptCounts {
  readonly main: Proto;
  /** One tally per function, indexed by `Proto.place`. */
  readonly functionCounters: (FunctionCounters | undefined)[];
  /** Called by the generated code whenever one of the script's functions is entered. */
  readonly began: () => void;
  /** Whether the script has run since the last `take('all')`. */
  hasRunSinceTake: boolean;
  /** Whether the script may have covered new code since the last `takeCoverage`. */
  mayHaveNewCoverage: boolean;
  /** Number of distinct blocks and branch outcomes that were covered at the last `takeCoverage`. */
  lastCoveredCount: number;
}

export class ScriptCounter implements Probe {
  readonly #countsBySource = new Map<string, ScriptCounts>();
  readonly #onRun: () => void;

  /** @param onRun called whenever a script runs */
  constructor(onRun: () => void = () => undefined) {
    this.#onRun = onRun;
  }

  before({ proto, pc, startsLineOrBlock, bindValue }: ProbePoint): string {
    if (!startsLineOrBlock || !isUserCode(proto)) return '';
    const counted = this.#countsOf(proto);
    const count = `${bindValue(getFunctionCounters(counted, proto).blockCounts)}[${pc}]++;`;
    return pc === 0 ? `${bindValue(counted)}.began();${count}` : count;
  }

  wrapCondition(condition: string, { proto, pc, bindValue }: ProbePoint): string {
    if (!isUserCode(proto)) return condition;
    const outcomes = bindValue(getFunctionCounters(this.#countsOf(proto), proto).branchCounts);
    return `(${condition})?++${outcomes}[${2 * pc + 1}]:(++${outcomes}[${2 * pc}],false)`;
  }

  #countsOf(proto: Proto): ScriptCounts {
    const { text } = proto.chunk;
    let counted = this.#countsBySource.get(text);
    if (counted === undefined) {
      const created: ScriptCounts = {
        // The first function seen for a script is its main function, because that is always compiled first.
        main: proto,
        functionCounters: [],
        hasRunSinceTake: false,
        mayHaveNewCoverage: false,
        lastCoveredCount: 0,
        began: () => {
          created.hasRunSinceTake = true;
          created.mayHaveNewCoverage = true;
          this.#onRun();
        },
      };
      this.#countsBySource.set(text, (counted = created));
    }
    return counted;
  }

  /** Coverage of the scripts that have run so far, in compilation order. */
  get scripts(): readonly ScriptCoverage[] {
    return [...this.#countsBySource.values()]
      .filter(({ functionCounters }) => hasRun(functionCounters[0]))
      .map(buildCoverage);
  }

  /**
   * Returns the coverage of the scripts that have run since the last call, each with its index.
   * @param which `new` returns only the scripts that have covered new code
   */
  takeCoverage(which: 'all' | 'new'): readonly (readonly [index: number, script: ScriptCoverage])[] {
    return [...this.#countsBySource.values()].flatMap((counted, index) => {
      if (!(which === 'all' ? counted.hasRunSinceTake : counted.mayHaveNewCoverage)) return [];
      const reached = counted.functionCounters.reduce(
        (sum, tally) => sum + countCoveredBlocksAndBranches(tally),
        0,
      );
      // A long-running script may not have finished yet, so keep checking it on later calls until a check finds no
      // newly covered code.
      counted.mayHaveNewCoverage = reached !== counted.lastCoveredCount;
      if (which === 'new' && !counted.mayHaveNewCoverage) return [];
      counted.lastCoveredCount = reached;
      counted.hasRunSinceTake = which === 'new';
      return [[index, buildCoverage(counted)] as const];
    });
  }
}

/**
 * Whether a function belongs to a user's script or library, as opposed to built-in Lua code or a `loadstring` chunk.
 */
function isUserCode({ chunk }: Proto): boolean {
  return chunk.name === '@user_script' || chunk.name === '@user_function';
}

function getFunctionCounters({ functionCounters }: ScriptCounts, proto: Proto): FunctionCounters {
  return (functionCounters[proto.indexInChunk] ??= createFunctionCounters(proto));
}

function hasRun(tally: FunctionCounters | undefined): boolean {
  return tally?.blockCounts[0] !== undefined && tally.blockCounts[0] > 0;
}

/** Number of distinct blocks and branch outcomes that a function has covered. */
function countCoveredBlocksAndBranches(tally: FunctionCounters | undefined): number {
  return tally === undefined ? 0 : countNonZero(tally.blockCounts) + countNonZero(tally.branchCounts);
}

/**
 * Counts the non-zero entries. It uses a loop because it is called after every script run, and `reduce` is much slower.
 */
function countNonZero(hits: Float64Array): number {
  let count = 0;
  for (let i = 0; i < hits.length; i++) if (hits[i]! > 0) count++;
  return count;
}

function buildCoverage({ main, functionCounters }: ScriptCounts): ScriptCoverage {
  return coverageOf(main, ({ indexInChunk }) => functionCounters[indexInChunk]);
}
