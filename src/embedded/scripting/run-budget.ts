/**
 * Meters a running script. The VM counts its work in units of fuel and calls `onFuelExhausted` when the fuel runs out. Only then
 * are the clock, the script's limits and the heap checked, so short scripts pay for none of that. A refill of fuel is
 * called a ration.
 */
import { heapRoomBytes, heapUsedBytes } from '../../base/memory/heap.ts';
import type { ScriptLimits, ScriptRunOptions } from '../../base/script-call.ts';
import { RunAbort } from '../../vm/index.ts';

/** The reason for terminating a script, with the error message to reply with. */
export class StopRequest {
  readonly message: string;
  constructor(message: string) {
    this.message = message;
  }
}

/**
 * Passed to `RunAbort` to abandon a run in the fast plain mode, and restart it in resumable mode (see run/lua-runner.ts).
 */
export const SWITCH_TO_RESUMABLE = Symbol('switch');

/** How much fuel is granted at a time. Tests override these values to force a mode switch at any point in a run. */
export interface BudgetOptions {
  /** The amount of fuel that a run gets before the clock is first checked. It lasts a fraction of a millisecond. */
  readonly initialFuel?: number;
  /** The amount of fuel that a run gets at each refill, and therefore between two clock checks. */
  readonly refillFuel?: number;
  /** How long a run may take before it switches to resumable mode. */
  readonly maxFastModeMs?: number;
  readonly heap?: HeapGauge;
}

/** Reports heap usage. See base/memory/heap.ts. */
export interface HeapGauge {
  freeBytes(): number;
  usedBytes(): number;
}

/** Enough fuel for at most a few milliseconds of work. */
const REFILL_FUEL = 100_000;
/** The fuel that a run starts with. The clock isn't read until the script has used this up. */
const INITIAL_FUEL = 20_000;
const MAX_FAST_MODE_MS = 40;
const SLICE_MS = 5;
/**
 * The maximum number of fuel refills (rations) in a plain-mode run, and in one time slice of resumable mode. These
 * limits take over from the time limits if the clock doesn't advance, as with a manual clock.
 */
const MAX_FAST_MODE_REFILLS = 100;
const MAX_REFILLS_PER_SLICE = 20;
/** If less heap than this is free, fuel is granted in smaller amounts, so that the heap is checked more often. */
const LOW_HEAP_BYTES = 256 * 1024 * 1024;
const LOW_HEAP_REFILL_FUEL = REFILL_FUEL / 10;
/** Lua's own out-of-memory message. Unlike in Lua, the script can't catch it. */
const NO_MEMORY_MESSAGE = 'not enough memory';

const V8_HEAP: HeapGauge = { freeBytes: heapRoomBytes, usedBytes: heapUsedBytes };

/** The VM's fuel counter and refill callback. */
interface FuelCounter {
  fuel: number;
  onFuelExhausted: (() => number) | undefined;
}

export class RunBudget {
  readonly #fuelCounter: FuelCounter;
  readonly #onFuelExhausted = (): number => this.#refill();
  readonly #clock: () => number;
  readonly #onRefill: () => void;
  readonly #initialFuel: number;
  readonly #refillFuel: number;
  readonly #maxFastModeMs: number;
  readonly #heap: HeapGauge;
  #limits: ScriptLimits | undefined;
  /**
   * How the script is being run:
   * - `unbroken`: to completion, without pausing.
   * - `fast`: in plain mode, but it restarts in resumable mode if it runs long.
   * - `sliced`: in resumable mode, pausing after each time slice.
   */
  #mode: 'unbroken' | 'fast' | 'sliced' = 'unbroken';
  /** Total fuel granted in this run, which `maxSteps` limits. */
  #fuelGranted = 0;
  /**
   * `#refillCount` counts the fuel refills since the run began (in plain mode) or since the current time slice began (in
   * resumable mode). `#startedAtMs` is the time at which timing started: the first refill in plain mode, or the start of
   * the slice in resumable mode.
   */
  #refillCount = 0;
  #startedAtMs = 0;
  #deadlineAtMs = Number.POSITIVE_INFINITY;
  /** Heap usage at the start of the run or current slice, and the heap's growth during earlier slices. */
  #heapStartBytes = 0;
  #heapGrowthBytes = 0;

  /** @param onRefill called whenever a running script is given more fuel */
  constructor(
    fuelCounter: FuelCounter,
    clock: () => number,
    onRefill: () => void,
    options: BudgetOptions = {},
  ) {
    this.#fuelCounter = fuelCounter;
    this.#clock = clock;
    this.#onRefill = onRefill;
    this.#initialFuel = options.initialFuel ?? INITIAL_FUEL;
    this.#refillFuel = options.refillFuel ?? REFILL_FUEL;
    this.#maxFastModeMs = options.maxFastModeMs ?? MAX_FAST_MODE_MS;
    this.#heap = options.heap ?? V8_HEAP;
  }

  /** Starts a run. This is kept to a few assignments, because every script call goes through it. */
  begin({ maySuspend, limits }: ScriptRunOptions): void {
    this.#mode = maySuspend ? 'fast' : 'unbroken';
    // Set the refill callback on every run, because loading a function library replaces it with another one.
    this.#fuelCounter.onFuelExhausted = this.#onFuelExhausted;
    this.#refillCount = 0;
    this.#limits = limits;
    if (limits !== undefined) this.#applyLimits(limits);
    else this.#fuelCounter.fuel = this.#initialFuel;
  }

  #applyLimits({ timeoutMs, maxMemoryBytes }: ScriptLimits): void {
    this.#fuelGranted = 0;
    this.#deadlineAtMs = timeoutMs === undefined ? Number.POSITIVE_INFINITY : this.#clock() + timeoutMs;
    this.#heapGrowthBytes = 0;
    if (maxMemoryBytes !== undefined) this.#heapStartBytes = this.#heap.usedBytes();
    this.#fuelCounter.fuel = this.#grantFuel(
      maxMemoryBytes === undefined ? this.#initialFuel : LOW_HEAP_REFILL_FUEL,
    );
  }

  /** Approximate start time of the run: the first clock check, or now if there hasn't been one. */
  get runStartedAtMs(): number {
    return this.#refillCount === 0 ? this.#clock() : this.#startedAtMs;
  }

  /**
   * Switches to resumable mode, where the script pauses after each time slice if its caller allows that. The count for
   * `maxSteps` restarts at 0.
   */
  enterSlicedMode(): void {
    if (this.#mode === 'fast') this.#mode = 'sliced';
    this.#fuelGranted = 0;
    this.#heapGrowthBytes = 0;
  }

  beginSlice(): void {
    this.#startedAtMs = this.#clock();
    this.#refillCount = 0;
    if (this.#limits?.maxMemoryBytes !== undefined) this.#heapStartBytes = this.#heap.usedBytes();
    this.#fuelCounter.fuel = this.#grantFuel(this.#refillFuel);
  }

  /** Ends a slice. Heap growth between slices isn't charged to the script. */
  endSlice(): void {
    if (this.#limits?.maxMemoryBytes !== undefined)
      this.#heapGrowthBytes += this.#heap.usedBytes() - this.#heapStartBytes;
  }

  /**
   * Called when the VM's fuel runs out. Returns the amount of new fuel, or 0 to end the time slice. Throws to terminate
   * the run, or to restart it in resumable mode.
   */
  #refill(): number {
    this.#onRefill();
    const room = this.#heap.freeBytes();
    if (room <= 0) stopForMemory();
    if (this.#limits !== undefined) this.#checkLimits(this.#limits);
    if (this.#mode !== 'unbroken' && this.#isSliceOver()) return 0;
    const isWatched = room < LOW_HEAP_BYTES || this.#limits?.maxMemoryBytes !== undefined;
    return this.#grantFuel(isWatched ? Math.min(LOW_HEAP_REFILL_FUEL, this.#refillFuel) : this.#refillFuel);
  }

  /**
   * Whether the current time slice is over.
   * @throws RunAbort to restart in resumable mode, if a run in plain mode has taken too long
   */
  #isSliceOver(): boolean {
    const nowMs = this.#clock();
    if (this.#refillCount++ === 0 && this.#mode === 'fast') this.#startedAtMs = nowMs;
    const forMs = nowMs - this.#startedAtMs;
    if (this.#mode === 'sliced') return forMs >= SLICE_MS || this.#refillCount > MAX_REFILLS_PER_SLICE;
    if (forMs >= this.#maxFastModeMs || this.#refillCount > MAX_FAST_MODE_REFILLS)
      throw new RunAbort(SWITCH_TO_RESUMABLE);
    return false;
  }

  /** Terminates the run if it has exceeded one of the caller's limits. */
  #checkLimits({ maxSteps, timeoutMs, maxMemoryBytes }: ScriptLimits): void {
    if (maxSteps !== undefined && this.#fuelGranted >= maxSteps)
      stopScript(`Script stopped after ${maxSteps} steps...`);
    if (timeoutMs !== undefined && this.#clock() >= this.#deadlineAtMs)
      stopScript(`Script stopped after ${timeoutMs} ms...`);
    if (maxMemoryBytes === undefined) return;
    const grownBytes = this.#heapGrowthBytes + this.#heap.usedBytes() - this.#heapStartBytes;
    if (grownBytes > maxMemoryBytes) stopScript(`Script stopped at ${maxMemoryBytes} bytes of memory...`);
  }

  #grantFuel(units: number): number {
    const maxSteps = this.#limits?.maxSteps;
    const given = maxSteps === undefined ? units : Math.min(units, Math.max(1, maxSteps - this.#fuelGranted));
    this.#fuelGranted += given;
    return given;
  }
}

/** Stops the running script with `not enough memory`. */
export function stopForMemory(): never {
  stopScript(NO_MEMORY_MESSAGE);
}

function stopScript(message: string): never {
  throw new RunAbort(new StopRequest(message));
}
