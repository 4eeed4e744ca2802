/**
 * RunBudget: how far a running script may go before the clock, its limits and the heap are looked at, and what happens
 * then. The VM counts its work in units of fuel and calls `onFuel` when they are used up; nothing is looked at before.
 */
import { heapRoomBytes, heapUsedBytes } from '../base/memory/heap.ts';
import type { RunTerms, ScriptLimits } from '../base/script-call.ts';
import { Unwind } from '../vm/index.ts';

/** Why a script was stopped: the message of its error. */
export class Stop {
  readonly message: string;
  constructor(message: string) {
    this.message = message;
  }
}

/** Thrown as the reason of an Unwind: the run is to start again in the resumable form. */
export const SWITCH = Symbol('switch');

/** How much fuel is given at a time. Tests choose it, to switch a run wherever they want. */
export interface BudgetOptions {
  /** Fuel before the first look at the clock: a fraction of a ms. */
  readonly first?: number;
  /** Fuel between two looks after that. */
  readonly ration?: number;
  /** How long a run may take before it switches to the resumable form, ms. */
  readonly fastMs?: number;
  readonly heap?: HeapGauge;
}

/** What is known of the heap; see base/memory/heap.ts. */
export interface HeapGauge {
  roomBytes(): number;
  usedBytes(): number;
}

/** Fuel for some ms of work, or less. */
const RATION = 100_000;
/** The first ration: a script that needs more is timed from then on. */
const FIRST_RATION = 20_000;
const FAST_MS = 40;
const SLICE_MS = 5;
/** Where the clock does not move (one moved by hand), rations are counted instead: of a fast run, and of a slice. */
const MAX_FAST_RATIONS = 100;
const MAX_SLICE_RATIONS = 20;
/** With less than this left of the heap, it is looked at more often: rations are short. */
const SCARCE_BYTES = 256 * 1024 * 1024;
const SHORT_RATION = RATION / 10;
/** Lua's own message, but here the script cannot catch it. */
const NO_MEMORY = 'not enough memory';

const V8_HEAP: HeapGauge = { roomBytes: heapRoomBytes, usedBytes: heapUsedBytes };

/** What the VM shows of its fuel. */
interface Tank {
  fuel: number;
  onFuel: (() => number) | undefined;
}

export class RunBudget {
  readonly #tank: Tank;
  readonly #onFuel = (): number => this.#next();
  readonly #clock: () => number;
  readonly #onRefill: () => void;
  readonly #first: number;
  readonly #ration: number;
  readonly #fastMs: number;
  readonly #heap: HeapGauge;
  #limits: ScriptLimits | undefined;
  /** `unbroken`: runs to its end without a pause. `fast`: plain form, may switch. `sliced`: resumable form, pauses. */
  #mode: 'unbroken' | 'fast' | 'sliced' = 'unbroken';
  /** Fuel given in this run: its steps. */
  #given = 0;
  /** How many rations were used up in the fast run or the slice, and when the first of them was, or the slice began. */
  #rations = 0;
  #sinceMs = 0;
  #deadlineMs = Number.POSITIVE_INFINITY;
  /** What the heap held when the run, or its slice, began, and how much it had grown in the slices before. */
  #heapStart = 0;
  #heapGrowth = 0;

  /** `onRefill` is called whenever fuel is given in the middle of a run. */
  constructor(tank: Tank, clock: () => number, onRefill: () => void, options: BudgetOptions = {}) {
    this.#tank = tank;
    this.#clock = clock;
    this.#onRefill = onRefill;
    this.#first = options.first ?? FIRST_RATION;
    this.#ration = options.ration ?? RATION;
    this.#fastMs = options.fastMs ?? FAST_MS;
    this.#heap = options.heap ?? V8_HEAP;
  }

  /** Begins a run. Only a few assignments, because every script passes here. */
  begin({ maySuspend, limits }: RunTerms): void {
    this.#mode = maySuspend ? 'fast' : 'unbroken';
    // Loading a library sets a hook of its own.
    this.#tank.onFuel = this.#onFuel;
    this.#rations = 0;
    this.#limits = limits;
    if (limits !== undefined) this.#beginLimited(limits);
    else this.#tank.fuel = this.#first;
  }

  #beginLimited({ timeoutMs, maxMemoryBytes }: ScriptLimits): void {
    this.#given = 0;
    this.#deadlineMs = timeoutMs === undefined ? Number.POSITIVE_INFINITY : this.#clock() + timeoutMs;
    this.#heapGrowth = 0;
    if (maxMemoryBytes !== undefined) this.#heapStart = this.#heap.usedBytes();
    this.#tank.fuel = this.#give(maxMemoryBytes === undefined ? this.#first : SHORT_RATION);
  }

  /** When the run began, on the clock, as far as it is known: the first look, or now if there was none yet. */
  get startedMs(): number {
    return this.#rations === 0 ? this.#clock() : this.#sinceMs;
  }

  /** Begins the resumable form, which pauses unless the run is unbroken. Its steps are counted from 0 again. */
  beginSlices(): void {
    if (this.#mode === 'fast') this.#mode = 'sliced';
    this.#given = 0;
    this.#heapGrowth = 0;
  }

  beginSlice(): void {
    this.#sinceMs = this.#clock();
    this.#rations = 0;
    if (this.#limits?.maxMemoryBytes !== undefined) this.#heapStart = this.#heap.usedBytes();
    this.#tank.fuel = this.#give(this.#ration);
  }

  /** Ends a slice: by how much others let the heap grow before the next one is not counted. */
  endSlice(): void {
    if (this.#limits?.maxMemoryBytes !== undefined)
      this.#heapGrowth += this.#heap.usedBytes() - this.#heapStart;
  }

  /** The fuel is used up: stops the run, switches it, ends the slice (0), or gives the next ration. */
  #next(): number {
    this.#onRefill();
    const room = this.#heap.roomBytes();
    if (room <= 0) stopForMemory();
    if (this.#limits !== undefined) this.#checkLimits(this.#limits);
    if (this.#mode !== 'unbroken' && this.#isSliceOver()) return 0;
    const isWatched = room < SCARCE_BYTES || this.#limits?.maxMemoryBytes !== undefined;
    return this.#give(isWatched ? Math.min(SHORT_RATION, this.#ration) : this.#ration);
  }

  /** Whether the slice has taken its time. @throws Unwind to switch a fast run that has taken its time */
  #isSliceOver(): boolean {
    const nowMs = this.#clock();
    if (this.#rations++ === 0 && this.#mode === 'fast') this.#sinceMs = nowMs;
    const forMs = nowMs - this.#sinceMs;
    if (this.#mode === 'sliced') return forMs >= SLICE_MS || this.#rations > MAX_SLICE_RATIONS;
    if (forMs >= this.#fastMs || this.#rations > MAX_FAST_RATIONS) throw new Unwind(SWITCH);
    return false;
  }

  /** Stops the run where its caller's limits say so. */
  #checkLimits({ maxSteps, timeoutMs, maxMemoryBytes }: ScriptLimits): void {
    if (maxSteps !== undefined && this.#given >= maxSteps) stop(`Script stopped after ${maxSteps} steps...`);
    if (timeoutMs !== undefined && this.#clock() >= this.#deadlineMs)
      stop(`Script stopped after ${timeoutMs} ms...`);
    if (maxMemoryBytes === undefined) return;
    const grownBytes = this.#heapGrowth + this.#heap.usedBytes() - this.#heapStart;
    if (grownBytes > maxMemoryBytes) stop(`Script stopped at ${maxMemoryBytes} bytes of memory...`);
  }

  #give(units: number): number {
    const maxSteps = this.#limits?.maxSteps;
    const given = maxSteps === undefined ? units : Math.min(units, Math.max(1, maxSteps - this.#given));
    this.#given += given;
    return given;
  }
}

/** Stops the running script with `not enough memory`. */
export function stopForMemory(): never {
  stop(NO_MEMORY);
}

function stop(message: string): never {
  throw new Unwind(new Stop(message));
}
