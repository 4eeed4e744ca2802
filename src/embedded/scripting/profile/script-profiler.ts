/** Measures which lines and commands scripts spend their time in. */
import type { ByteString } from '../../../base/bytes.ts';
import { hrtime } from '../../../base/event-loop.ts';
import type { Probe, ProbePoint } from '../../../vm/code/probe.ts';
import { OP, opOf, type Proto } from '../../../vm/code/proto.ts';
import { type ScriptHost, withCallOverride } from '../host.ts';
import { Sampler } from './sampler.ts';

/** A line of a script, or a command that it calls. */
export interface ScriptPosition {
  readonly line: number;
  /** The line where the enclosing function starts, or 0 for the main chunk. */
  readonly functionLine: number;
  /** The upper-case command name, or undefined for time spent in the line's own Lua code. */
  readonly command?: string;
}

export interface SampledPosition extends ScriptPosition {
  readonly samples: number;
}

/** The samples collected in one process. */
export interface ScriptProfile {
  /** The number of script and function calls, and their total duration. */
  readonly runs: number;
  readonly ms: number;
  readonly scripts: readonly { readonly source: string; readonly places: readonly SampledPosition[] }[];
}

interface PositionWithSource extends ScriptPosition {
  readonly text: string;
}

const hrtimeToMs = ([seconds, nanoseconds]: readonly [number, number]): number =>
  seconds * 1e3 + nanoseconds / 1e6;

export class ScriptProfiler implements Probe {
  readonly #sampler = new Sampler();
  /** The script positions, indexed by their numeric ID. ID 0 means that no script is running. */
  readonly #positions: (PositionWithSource | undefined)[] = [undefined];
  readonly #positionIds = new Map<string, Map<string, number>>();
  readonly #commandPositionIds = new Map<string, number>();
  readonly #onRun: () => void;
  #runCount = 0;
  #totalMs = 0;

  /** @param onRun called after each run */
  constructor(onRun: () => void = () => undefined) {
    this.#onRun = onRun;
  }

  before({ proto, pc, startsLineOrBlock, bindValue }: ProbePoint): string {
    const isBack = pc > 0 && opOf(proto.code[pc - 1]!) === OP.CALL;
    return startsLineOrBlock || isBack
      ? `${bindValue(this.#sampler.sharedCells)}[0]=${this.#positionIdOf(proto, pc)};`
      : '';
  }

  #positionIdOf({ chunk: { text }, lineDefined: functionLine, lines }: Proto, pc: number): number {
    const line = lines[pc]!;
    const key = `${functionLine}:${line}`;
    let numbers = this.#positionIds.get(text);
    if (numbers === undefined) this.#positionIds.set(text, (numbers = new Map()));
    let number = numbers.get(key);
    if (number === undefined)
      numbers.set(key, (number = this.#positions.push({ text, line, functionLine }) - 1));
    return number;
  }

  /** Wraps a host so that time spent in commands is attributed to them. */
  wrapHost(host: ScriptHost): ScriptHost {
    const { sharedCells } = this.#sampler;
    return withCallOverride(host, (argv, resp, known) => {
      const line = sharedCells[0]!;
      sharedCells[0] = this.#commandPositionIdOf(line, argv[0]!);
      try {
        return host.call(argv, resp, known);
      } finally {
        sharedCells[0] = line;
      }
    });
  }

  #commandPositionIdOf(line: number, name: ByteString): number {
    const key = `${line}:${name}`;
    let number = this.#commandPositionIds.get(key);
    if (number === undefined) {
      const place = this.#positions[line];
      number = place === undefined ? 0 : this.#positions.push({ ...place, command: name.toUpperCase() }) - 1;
      this.#commandPositionIds.set(key, number);
    }
    return number;
  }

  /** Runs and times a script, or one slice of it. */
  runTimed<Result>(run: () => Result): Result {
    this.#sampler.start();
    const start = hrtime();
    try {
      return run();
    } finally {
      this.#sampler.sharedCells[0] = 0;
      this.#totalMs += hrtimeToMs(hrtime(start));
      this.#onRun();
    }
  }

  /** Counts a call of a script or a function. */
  recordRun(): void {
    this.#runCount++;
  }

  /** Discards all measurements. */
  reset(): void {
    this.#sampler.sampleCountsByPosition.fill(0);
    this.#runCount = 0;
    this.#totalMs = 0;
  }

  get profile(): ScriptProfile {
    const scripts = new Map<string, SampledPosition[]>();
    this.#positions.forEach((place, number) => {
      const samples = this.#sampler.sampleCountsByPosition[number] ?? 0;
      if (place === undefined || samples === 0) return;
      const { text, ...others } = place;
      const places = scripts.get(text) ?? [];
      scripts.set(text, places);
      places.push({ ...others, samples });
    });
    return {
      runs: this.#runCount,
      ms: this.#totalMs,
      scripts: [...scripts].map(([text, places]) => ({
        source: Buffer.from(text, 'latin1').toString(),
        places,
      })),
    };
  }
}
