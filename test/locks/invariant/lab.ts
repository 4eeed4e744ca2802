/** Runs tidelock's locks in the lab, and checks the invariants of each server and each client at every step. */
import type { World } from '../../../src/base/world.ts';
import type { Engine } from '../../../src/embedded/engine/engine.ts';
import { loadScripts, type Scripts } from '../../../src/locks/redlock/script/scripts.ts';
import type { Lock } from '../../../src/redlock.ts';
import type { LockLibrary, PortAdapter } from '../../../src/test-tools/lab/adapter/adapter.ts';
import { checkHistory } from '../../../src/test-tools/lab/check/check-run.ts';
import { EnginePool } from '../../../src/test-tools/lab/instance/engine-pool.ts';
import type { Plan } from '../../../src/test-tools/lab/run/plan.ts';
import { run } from '../../../src/test-tools/lab/run/run.ts';
import { readEntry } from '../model/machine/server.ts';
import { ClientMonitor } from './client.ts';
import { findServerViolation, type ServerStep } from './server.ts';

export class InvariantLab {
  readonly #pool: CheckingPool;
  #broken: string[] = [];

  constructor(scripts = loadScripts()) {
    this.#pool = new CheckingPool(scripts, (step) => {
      const text = findServerViolation(step);
      if (text !== undefined) this.#broken.push(`${step.script}.lua ${text}`);
    });
  }

  /**
   * Returns the history, a sentence for each broken invariant, all violated guarantees, and as `bugs` those that no
   * assumption excuses. The adapter must have the lab's default options.
   */
  async run(seed: number, plan: Plan, adapter: PortAdapter) {
    this.#broken = [];
    const start: PortAdapter['start'] = ({ world, instances, terms }) => {
      const { ttlMs, clockRateBound } = terms;
      const monitor = new ClientMonitor(instances, {
        world,
        options: { clockRateBound, maxTtlMs: 2 * ttlMs },
        overlapMs: 1.5 * ttlMs,
        report: (text) => this.#broken.push(`a client ${text}`),
      });
      return monitored(adapter.start({ world, instances: monitor.instances, terms }), monitor);
    };
    const history = await run({ seed, plan, adapter: { ...adapter, start }, pool: this.#pool });
    const { violations } = checkHistory(history);
    const bugs = violations.filter(({ verdict }) => verdict === 'inside');
    return { history, broken: this.#broken, violations, bugs };
  }
}

/** The lab reads a lock's remaining time whenever it is granted, extended or used. */
function monitored(library: LockLibrary, monitor: ClientMonitor): LockLibrary {
  const remainingMs = (lock: unknown) => {
    const leftMs = library.remainingMs(lock);
    const [value = '', token = 0] = [library.holder?.(lock), library.token?.(lock)];
    const { held, slot } = lock as Partial<Lock>;
    const isShared = held?.grant.claim.mode === 'shared';
    // The drop-in's expiration is a whole millisecond.
    if (leftMs > 1)
      monitor.checkLock({
        value,
        token,
        isShared,
        slot,
        remainingMs: leftMs - 1,
        isWholeTtl: held === undefined,
      });
    return leftMs;
  };
  return { ...library, remainingMs };
}

/** A pool whose engines report their keys before and after each lock script. */
class CheckingPool extends EnginePool {
  /** The names of the scripts, by SHA1 and by source. */
  readonly #names: ReadonlyMap<string, string>;
  readonly #report: (step: ServerStep) => void;
  readonly #watched = new WeakSet<Engine>();

  constructor(scripts: Scripts, report: (step: ServerStep) => void) {
    super();
    this.#names = new Map(
      Object.entries(scripts).flatMap(([name, { sha1, source }]) => [
        [sha1, name],
        [source, name],
      ]),
    );
    this.#report = report;
  }

  override take(world: World, before?: Engine): Engine {
    return this.#watch(super.take(world, before));
  }

  override follow(master: Engine, world: World): Engine {
    return this.#watch(super.follow(master, world));
  }

  #watch(engine: Engine): Engine {
    if (this.#watched.has(engine)) return engine;
    this.#watched.add(engine);
    for (const method of ['eval', 'evalsha'] as const) {
      const evaluate = engine[method].bind(engine);
      const checked = (id: string, keys: readonly string[], args: readonly string[]) => {
        const read = () =>
          keys.filter((key) => engine.call('EXISTS', key) === 1).map((key) => readEntry(engine, key));
        const before = read();
        const script = this.#names.get(id) ?? '';
        const reply = evaluate(id, keys, args);
        const [seconds, micros] = engine.call('TIME') as [string, string];
        const nowMs = 1_000 * Number(seconds) + Math.floor(Number(micros) / 1_000);
        this.#report({ script, keys, args: args.slice(0, -1), before, after: read(), nowMs });
        return reply;
      };
      Object.assign(engine, { [method]: checked });
    }
    return engine;
  }
}
