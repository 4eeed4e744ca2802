/**
 * The clock for locks on engines with manual clocks. The keys expire by those clocks, so the locks must too.
 *
 * Engines that share a `manualClock` give the locks its true time. Other manual clocks should be advanced together; the most advanced one is used. If some instances run in real time,
 * elapsed real time is added, so that a lock expires early rather than late. Random numbers are always real, because
 * two engines with the same seed would give two holders the same value.
 */

import type { ClockWorld, ManualClock } from '../../../base/clock/manual-clock.ts';
import { describeValue } from '../../../base/input/option-value.ts';
import { RealWorld, type Timer, type TimerOptions, type World } from '../../../base/world.ts';
import { unwrapConnection } from '../../../client/engine/embedded-engine.ts';
import type { InternalInstance } from '../../../client/internal-instance.ts';
import { warnOfUnsyncedClock } from './environment.ts';

interface EngineClockBaseline {
  readonly world: World;
  readonly wallMs: number;
  readonly monotonicMs: number;
}

/** A client can bring its own clock and random numbers under this symbol. */
const WORLD_KEY = Symbol.for('tidelock.world');

/** Returns the World for locks on these clients, or undefined if all of them run in real time. */
export function worldOfClients(clients: readonly unknown[]): World | undefined {
  const explored = clients.map((client) => (Object(client) as { readonly [WORLD_KEY]?: World })[WORLD_KEY]);
  if (explored[0] !== undefined) return explored[0];
  const manual = new Set<World>();
  let hasRealTimeInstance = false;
  for (const client of clients) {
    const world = manualWorldOf(client);
    if (world === undefined) hasRealTimeInstance = true;
    else manual.add(world);
  }
  if (manual.size === 0) return undefined;
  const [trueTime, ...others] = new Set([...manual].map((world) => (world as Partial<ClockWorld>).trueTime));
  if (trueTime !== undefined && others.length === 0 && !hasRealTimeInstance) return trueTime;
  const realWorld = new RealWorld();
  return new EngineSyncedClock([...manual], realWorld, hasRealTimeInstance);
}

/** Returns the World of the option `clock`. @throws TypeError unless it is a clock from `manualClock` */
export function worldOfClock(clock: ManualClock | undefined): World | undefined {
  if (clock === undefined || clock?.world !== undefined) return clock?.world;
  throw new TypeError(
    `clock must be the result of manualClock() from 'tidelock', got ${describeValue(clock)}`,
  );
}

/**
 * Wraps an instance to warn if its server doesn't run on `clock`. The clock counts the requests to all servers that do,
 * so a reply that arrives without a change in that count has come from another. In a quorum, the other servers change
 * the count too, so the server is also asked for its run ID, once.
 */
export function withClockCheck(
  instance: InternalInstance,
  { world }: ManualClock,
  serverCount: number,
): InternalInstance {
  let needsRunId = serverCount > 1;
  return {
    ...instance,
    evaluate(...request) {
      const countBefore = world.countActivity();
      const check = (): void => {
        if (world.countActivity() === countBefore) warnOfUnsyncedClock(instance.name);
      };
      const reply = instance.evaluate(...request);
      const pending = reply as Partial<PromiseLike<unknown>> | null | undefined;
      if (pending?.then === undefined) check();
      else
        pending.then(
          () => {
            check();
            if (needsRunId) checkRunId(instance, world).catch(() => {});
            needsRunId = false;
          },
          () => {},
        );
      return reply;
    },
  };
}

async function checkRunId(instance: InternalInstance, world: ClockWorld): Promise<void> {
  if (world.listRunIds === undefined || instance.info === undefined) return;
  // The server may restart before or after it replies.
  const before = world.listRunIds();
  const runId = /^run_id:(\w+)/m.exec(await instance.info())?.[1];
  if (runId !== undefined && ![...before, ...world.listRunIds()].includes(runId))
    warnOfUnsyncedClock(instance.name);
}

class EngineSyncedClock implements World {
  readonly isManual: boolean;
  readonly #engineBaselines: readonly EngineClockBaseline[];
  readonly #realWorld: World;
  readonly #hasRealTimeInstance: boolean;
  readonly #realStartMs: number;

  constructor(worlds: readonly World[], realWorld: World, hasRealTimeInstance: boolean) {
    this.isManual = !hasRealTimeInstance;
    this.#realWorld = realWorld;
    this.#hasRealTimeInstance = hasRealTimeInstance;
    this.#realStartMs = realWorld.monotonicMs();
    this.#engineBaselines = worlds.map((world) => ({
      world,
      wallMs: world.nowMs(),
      monotonicMs: world.monotonicMs(),
    }));
  }

  nowMs(): number {
    const startMs = this.#engineBaselines[0]?.wallMs ?? 0;
    const movedMs = Math.max(...this.#engineBaselines.map(({ world, wallMs }) => world.nowMs() - wallMs));
    return Math.floor(startMs + movedMs + this.#elapsedRealMs());
  }

  nowMicros(): number {
    return this.nowMs() * 1_000;
  }

  monotonicMs(): number {
    const movedMs = this.#engineBaselines.map(({ world, monotonicMs }) => world.monotonicMs() - monotonicMs);
    return Math.max(...movedMs) + this.#elapsedRealMs();
  }

  #elapsedRealMs(): number {
    return this.#hasRealTimeInstance ? this.#realWorld.monotonicMs() - this.#realStartMs : 0;
  }

  random(): number {
    return this.#realWorld.random();
  }

  randomName(bytes: number): string {
    return this.#realWorld.randomName(bytes);
  }

  /** Sets a timer on each of the clocks. The callback runs once, as soon as any of them has advanced by `delayMs`. */
  setTimer(callback: () => void, delayMs: number, options?: TimerOptions): Timer {
    const timers: Timer[] = [];
    const cancel = () => {
      for (const timer of timers) timer.cancel();
    };
    const fire = () => {
      cancel();
      callback();
    };
    for (const { world } of this.#engineBaselines) timers.push(world.setTimer(fire, delayMs, options));
    if (this.#hasRealTimeInstance) timers.push(this.#realWorld.setTimer(fire, delayMs, options));
    return { cancel };
  }

  defer(callback: () => void): void {
    this.#realWorld.defer(callback);
  }
}

/**
 * Returns an engine's World if its clock is manual. It is recognised by its methods, because the engine may come from
 * another copy of the package.
 */
function manualWorldOf(client: unknown): World | undefined {
  const { core } = Object(unwrapConnection(client)) as { readonly core?: { readonly world?: World } };
  const world = core?.world;
  return world !== undefined && 'advance' in world ? world : undefined;
}
