/** ProcessMonitor observes the code of a simulated process while it runs, and can break out of an infinite loop. */
import type { Timer, World } from '../../base/world.ts';

export interface ProcessMonitor {
  /** Called when the process reads a clock or calls `nextTick`. May throw to break out of a busy loop. */
  onClockReadOrTick(): void;
  /** Called when the process generates random bytes (given as hex) or a UUID, which may become a lock's value. */
  onRandomValue(text: string): void;
  /**
   * Runs the lab's own work, such as compiling a file, while process code is running, without attributing that work to
   * the process.
   */
  runUnmonitored<Result>(act: () => Result): Result;
}

/** A monitor that does nothing. */
export const NO_MONITOR: ProcessMonitor = {
  onClockReadOrTick: () => {},
  onRandomValue: () => {},
  runUnmonitored: (act) => act(),
};

/** A World that notifies a monitor whenever one of its clocks is read. */
export class MonitoredWorld implements World {
  readonly #world: World;
  readonly #monitor: ProcessMonitor;

  constructor(world: World, monitor: ProcessMonitor) {
    this.#world = world;
    this.#monitor = monitor;
  }

  nowMs(): number {
    this.#monitor.onClockReadOrTick();
    return this.#world.nowMs();
  }

  nowMicros(): number {
    this.#monitor.onClockReadOrTick();
    return this.#world.nowMicros();
  }

  monotonicMs(): number {
    this.#monitor.onClockReadOrTick();
    return this.#world.monotonicMs();
  }

  random(): number {
    return this.#world.random();
  }

  randomName(bytes: number): string {
    return this.#world.randomName(bytes);
  }

  setTimer(callback: () => void, delayMs: number): Timer {
    return this.#world.setTimer(callback, delayMs);
  }

  defer(callback: () => void): void {
    this.#world.defer(callback);
  }
}
