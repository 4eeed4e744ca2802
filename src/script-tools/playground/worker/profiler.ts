/**
 * A line profiler for the browser. `tidelock profile` samples from another thread, but that needs shared memory, which
 * isn't available here. So this profiler instruments the script to read the clock at the start of each line. Browser
 * clocks are coarse, but the error averages out over many runs.
 */
import type { Outcome } from '../../../embedded/core/command/outcome.ts';
import type { Core } from '../../../embedded/core/core.ts';
import type { ScriptRunner } from '../../../embedded/core/port/script-runner.ts';
import { luaScriptRunner } from '../../../embedded/engine/script/lua-script-runner.ts';
import type { Probe, ProbePoint } from '../../../vm/code/probe.ts';

/** Creates a script runner that reports each line of its scripts and functions to `clock`. */
export function createTimedRunner(core: Core, clock: LineProfiler): ScriptRunner {
  const runner = luaScriptRunner(core, { onVmCreated: (vm) => vm.addProbe(clock) });
  const timed = (outcome: Outcome): Outcome => {
    clock.end();
    return outcome;
  };
  const { functions } = runner;
  return {
    ...runner,
    eval: (...call) => timed(runner.eval(...call)),
    functions: { ...functions, call: (...call) => timed(functions.call(...call)) },
  };
}

export class LineProfiler implements Probe {
  readonly #readTimeMs: () => number;
  readonly #msByLine = new Map<number, number>();
  #line = 0;
  #lineStartedAtMs = 0;

  constructor(now: () => number) {
    this.#readTimeMs = now;
  }

  before({ proto, pc, startsLineOrBlock, bindValue }: ProbePoint): string {
    return startsLineOrBlock ? `${bindValue(this.#enterLine)}(${proto.lines[pc]});` : '';
  }

  /** Adds the elapsed time to the previous line. Line 0 means that the script has finished. */
  readonly #enterLine = (line: number): void => {
    const nowMs = this.#readTimeMs();
    if (this.#line !== 0)
      this.#msByLine.set(this.#line, (this.#msByLine.get(this.#line) ?? 0) + nowMs - this.#lineStartedAtMs);
    this.#line = line;
    this.#lineStartedAtMs = nowMs;
  };

  end(): void {
    this.#enterLine(0);
  }

  reset(): void {
    this.#msByLine.clear();
  }

  /** Each line's share of the total time, from 0 to 1. */
  get timeShareByLine(): readonly { readonly line: number; readonly share: number }[] {
    const all = [...this.#msByLine.values()].reduce((sum, ms) => sum + ms, 0);
    return [...this.#msByLine].map(([line, ms]) => ({ line, share: all === 0 ? 0 : ms / all }));
  }
}
