/** The options of restarts and failovers, and the data that survives them. Engines and the nodes of a group share this. */
import { checkOptions, optionNames } from '../../base/option-name.ts';
import type { Core } from '../core/core.ts';
import { coreOfSnapshot, type Snapshot } from './snapshot.ts';

/** Options for restarting an {@link Engine}, or a node of a {@link Cluster} or a {@link ReplicaSet}. */
export interface RestartOptions {
  /**
   * The data after the restart: `'kept'`, as with an AOF; `'lost'`, as without persistence; or a snapshot from
   * `engine.snapshot()`, as with an RDB file that lacks the latest writes.
   * @defaultValue `'kept'`
   */
  readonly memory?: 'kept' | 'lost' | Snapshot;
}

/** Options for {@link Engine.failover}. */
export interface EngineFailoverOptions {
  /**
   * Loses the writes of the last this many milliseconds, as if they hadn't been replicated yet. It requires the engine
   * option `replica: true`.
   * @defaultValue `0`
   */
  readonly loseLastMs?: number;
  /**
   * How long the old master keeps serving the clients that are connected to it, in milliseconds. Their writes are lost.
   * @defaultValue `0`
   */
  readonly overlapMs?: number;
}

export const RESTART_OPTION_NAMES = optionNames<RestartOptions>({ memory: true });
export const FAILOVER_OPTION_NAMES = optionNames<EngineFailoverOptions>({
  loseLastMs: true,
  overlapMs: true,
});

/** Returns the Core whose data survives the restart of `old`, if any. @throws TypeError if `memory` is invalid */
export function findSurvivingData({ memory = 'kept' }: RestartOptions, old: Core): Core | undefined {
  if (memory === 'kept') return old;
  if (memory === 'lost') return undefined;
  if (memory?.kind === 'snapshot') return coreOfSnapshot(memory);
  throw new TypeError(`memory must be 'kept', 'lost' or a snapshot, got ${JSON.stringify(memory)}`);
}

/** Copies the data that survived a crash into the new server. The script cache never survives. */
export function recoverData(core: Core, surviving: Core | undefined): void {
  if (surviving !== undefined) core.copyFrom(surviving);
  core.scripts.ifCreated?.flush();
}

/** Fills in the defaults. @throws TypeError for an unknown option, RangeError for an invalid duration */
export function readFailoverOptions(options: EngineFailoverOptions): Required<EngineFailoverOptions> {
  checkOptions(options, FAILOVER_OPTION_NAMES, { ownerName: 'failover' });
  const { loseLastMs = 0, overlapMs = 0 } = options;
  return {
    loseLastMs: checkDuration('loseLastMs', loseLastMs),
    overlapMs: checkDuration('overlapMs', overlapMs),
  };
}

/** @throws RangeError unless `ms` is a non-negative number */
export function checkDuration(name: string, ms: number): number {
  if (typeof ms === 'number' && ms >= 0) return ms;
  throw new RangeError(`${name} must be a non-negative number of milliseconds, got ${String(ms)}`);
}
