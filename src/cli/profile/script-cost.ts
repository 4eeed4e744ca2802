/** Joins the profiles of all processes with the growth that replays of the recorded calls show. */

import {
  type Growth,
  GrowthMeter,
  type GrowthTrial,
  rankConcern,
  rankGrowths,
} from '../../script-tools/fuzzer/growth.ts';
import type { Gap } from '../../script-tools/fuzzer/growth-gap.ts';
import { scriptIdOf } from '../../script-tools/fuzzer/replay/scratch-engine.ts';
import type { LineEstimate, ScriptProfile } from '../../script-tools/profiler/script-profiler.ts';
import type { RecordedCall } from '../../script-tools/recorder/call-recorder.ts';
import { rankCallsPerScript } from '../fuzz/corpus.ts';

export interface ScriptCost extends Omit<ScriptProfile, 'lines'> {
  /** The estimates for all calls together. A line may occur several times. */
  readonly lines: readonly LineEstimate[];
  /** The growth with each input, the most expensive first. */
  readonly growths: readonly Growth[];
  /** Gaps in the measurement. The script is only flat if there are none. */
  readonly gaps: readonly Gap[];
}

/** @param seconds the time after which no further growth is measured */
export function measureScripts(
  profiles: readonly ScriptProfile[],
  calls: readonly RecordedCall[],
  seconds: number,
): readonly ScriptCost[] {
  const meter = new GrowthMeter();
  const endMs = performance.now() + seconds * 1000;
  const trials = meter.planTrials(rankCallsPerScript(calls, 1).flat());
  const growths = runTrials(meter, trials, () => performance.now() < endMs);
  meter.close();
  const growthsByScript = Map.groupBy(rankGrowths(growths), ({ call }) => scriptIdOf(call));
  return [...Map.groupBy(profiles, scriptIdOf)].map(([id, ofProcesses]) => {
    const total = sumProfiles(ofProcesses);
    return { ...total, growths: growthsByScript.get(id) ?? [], gaps: meter.listGaps(total, total.lines) };
  });
}

/** Adds up the profiles that several processes have written for one script. */
function sumProfiles(profiles: readonly ScriptProfile[]): Omit<ScriptCost, 'growths' | 'gaps'> {
  return {
    ...profiles.at(-1)!,
    callCount: profiles.reduce((sum, { callCount }) => sum + callCount, 0),
    maxMs: Math.max(...profiles.map(({ maxMs }) => maxMs)),
    lines: profiles.flatMap(({ lines }) => Object.values(lines)),
  };
}

/** Scripts that are known to grow wait until the others have a verdict, because their replays take longest. */
function runTrials(
  meter: GrowthMeter,
  trials: readonly GrowthTrial[],
  hasTime: () => boolean,
): readonly Growth[] {
  const growths: Growth[] = [];
  const growingScripts = new Set<string>();
  const postponed: GrowthTrial[] = [];
  const run = (trial: GrowthTrial): void => {
    const growth = hasTime() ? meter.measure(trial) : undefined;
    if (growth === undefined) return;
    growths.push(growth);
    if (rankConcern(growth) > 0) growingScripts.add(scriptIdOf(trial.call));
  };
  for (const trial of trials)
    if (growingScripts.has(scriptIdOf(trial.call))) postponed.push(trial);
    else run(trial);
  for (const trial of postponed) run(trial);
  return growths;
}
