/**
 * The timers of a simulated process: the global timer functions, `timers/promises` and `AbortSignal.timeout`, all on
 * the process's simulated clock.
 */
import { promisify } from 'node:util';
import type { Timer, World } from '../../base/world.ts';

type Callback = (...args: unknown[]) => void;
/** A World's timer. Only some Worlds support `ref` and `unref`. */
export type WorldTimer = Timer & { ref?(): void; unref?(): void; isInterval?: boolean };

/** The longest delay that Node's timers support. Node treats a longer delay as 1 ms, and prints a warning. */
const MAX_DELAY_MS = 2 ** 31 - 1;
const MIN_DELAY_MS = 1;

/** The equivalent of Node's `Timeout`, which `setTimeout` and `setInterval` return. */
class VirtualTimeout {
  readonly #world: World;
  readonly #fire: () => void;
  readonly #delayMs: number;
  readonly #repeats: boolean;
  readonly #assignId: (timer: VirtualTimeout) => number;
  #timer: WorldTimer | undefined;
  #isReferenced = true;
  #isCleared = false;

  constructor(world: World, fire: () => void, { delayMs, repeats, assignId }: TimeoutOptions) {
    this.#assignId = assignId;
    this.#world = world;
    this.#fire = fire;
    this.#delayMs = delayMs;
    this.#repeats = repeats;
    this.#start();
  }

  #start(): void {
    this.#timer = this.#world.setTimer(() => {
      this.#timer = undefined;
      if (this.#repeats) this.#start();
      this.#fire();
    }, this.#delayMs);
    if (this.#repeats) this.#timer.isInterval = true;
    if (!this.#isReferenced) this.#timer.unref?.();
  }

  close(): this {
    this.#isCleared = true;
    this.#timer?.cancel();
    this.#timer = undefined;
    return this;
  }

  /** As in Node, this restarts a timer that has fired, but not one that was cleared. */
  refresh(): this {
    if (this.#isCleared) return this;
    this.#timer?.cancel();
    this.#start();
    return this;
  }

  ref(): this {
    this.#isReferenced = true;
    this.#timer?.ref?.();
    return this;
  }

  unref(): this {
    this.#isReferenced = false;
    this.#timer?.unref?.();
    return this;
  }

  hasRef(): boolean {
    return this.#isReferenced;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  [Symbol.toPrimitive](): number {
    return this.#assignId(this);
  }
}

interface TimeoutOptions {
  readonly delayMs: number;
  readonly repeats: boolean;
  /** Assigns the timer a numeric ID, which `clearTimeout` also accepts. */
  readonly assignId: (timer: VirtualTimeout) => number;
}

/** An immediate that can be cleared. */
class VirtualImmediate {
  isCleared = false;
  ref(): this {
    return this;
  }
  unref(): this {
    return this;
  }
  hasRef(): boolean {
    return true;
  }
  [Symbol.dispose](): void {
    this.isCleared = true;
  }
}

/** Node's timer functions by name. */
export interface VirtualTimers {
  readonly globals: Readonly<Record<string, unknown>>;
  /** The functions of `timers/promises`. */
  readonly promises: Readonly<Record<string, unknown>>;
  readonly AbortSignal: typeof AbortSignal;
}

/** Creates the timers of one process. */
export function createVirtualTimers(world: World, warn: Warn = () => {}): VirtualTimers {
  const numbered = new Map<number, VirtualTimeout>();
  const numbers = new Map<VirtualTimeout, number>();
  const assignId = (timer: VirtualTimeout) => {
    const number = numbers.getOrInsert(timer, numbers.size + 1);
    numbered.set(number, timer);
    return number;
  };
  const start =
    (repeats: boolean) =>
    (callback: Callback, delayMs: number, ...args: unknown[]) => {
      const options = { delayMs: clampDelay(Number(delayMs) || 0, warn), repeats, assignId };
      return new VirtualTimeout(world, () => callback(...args), options);
    };
  const stop = (given: unknown) => {
    const isNumber = typeof given === 'number' || typeof given === 'string';
    const timer = isNumber ? numbered.get(Number(given)) : given;
    if (timer instanceof VirtualTimeout) timer.close();
    if (timer instanceof VirtualImmediate) timer.isCleared = true;
  };
  const immediate = (callback: Callback, ...args: unknown[]) => {
    const pending = new VirtualImmediate();
    world.defer(() => {
      if (!pending.isCleared) callback(...args);
    });
    return pending;
  };
  const wait = (delayMs: number, value?: unknown, options?: WaitOptions) =>
    waitFor(world, { delayMs: clampDelay(Number(delayMs) || 0, warn), value, ...options });
  const repeat = async function* (delayMs: number, value?: unknown, options?: WaitOptions) {
    while (true) yield await wait(delayMs, value, options);
  };
  const soon = (value?: unknown) => new Promise((resolve) => world.defer(() => resolve(value)));
  const once = Object.assign(start(false), { [promisify.custom]: wait });
  return {
    globals: {
      setTimeout: once,
      setInterval: start(true),
      setImmediate: Object.assign(immediate, { [promisify.custom]: soon }),
      clearTimeout: stop,
      clearInterval: stop,
      clearImmediate: stop,
    },
    promises: {
      setTimeout: wait,
      setInterval: repeat,
      setImmediate: soon,
      scheduler: {
        wait: (delayMs: number, options?: WaitOptions) => wait(delayMs, undefined, options),
        yield: soon,
      },
    },
    AbortSignal: createVirtualAbortSignal(world),
  };
}

/** Emits a process warning. */
export type Warn = (text: string, name: string) => void;

function clampDelay(delayMs: number, warn: Warn): number {
  if (delayMs <= MAX_DELAY_MS) return delayMs;
  warn(
    `${delayMs} does not fit into a 32-bit signed integer.\nTimeout duration was set to 1.`,
    'TimeoutOverflowWarning',
  );
  return MIN_DELAY_MS;
}

interface WaitOptions {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

interface WaitParams extends WaitOptions {
  readonly delayMs: number;
  readonly value: unknown;
}

/** Creates the same AbortError as Node, since many libraries check its name or code. */
function createAbortError(signal: AbortSignal | undefined): Error {
  const error = new Error('The operation was aborted', { cause: signal?.reason });
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' });
}

function waitFor(world: World, { delayMs, value, signal, ref = true }: WaitParams): Promise<unknown> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(createAbortError(signal));
    const giveUp = () => {
      timer.cancel();
      reject(createAbortError(signal));
    };
    const timer: WorldTimer = world.setTimer(() => {
      signal?.removeEventListener('abort', giveUp);
      resolve(value);
    }, delayMs);
    if (!ref) timer.unref?.();
    signal?.addEventListener('abort', giveUp, { once: true });
    return undefined;
  });
}

/** Returns a proxy of the real `AbortSignal` class whose `timeout` method uses the simulated process's clock. */
export function createVirtualAbortSignal(world: Pick<World, 'setTimer'>): typeof AbortSignal {
  const timeout = (delayMs: number): AbortSignal => {
    const controller = new AbortController();
    const reason = new DOMException('The operation was aborted due to timeout', 'TimeoutError');
    const timer: WorldTimer = world.setTimer(() => controller.abort(reason), delayMs);
    timer.unref?.();
    return controller.signal;
  };
  return new Proxy(AbortSignal, {
    get: (target, name) => (name === 'timeout' ? timeout : Reflect.get(target, name, target)),
  });
}
