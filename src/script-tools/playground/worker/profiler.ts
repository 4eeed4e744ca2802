/** Estimates the cost of the editor's script and its growth, as `tidelock profile` does. */
import { ErrorReply } from '../../../base/reply.ts';
import type { Engine } from '../../../embedded/engine/engine.ts';
import { combineObservers } from '../../../embedded/engine/script/observer.ts';
import { type Growth, GrowthMeter, rankGrowths } from '../../fuzzer/growth.ts';
import {
  BUSY_THRESHOLD_MS,
  degreeOf,
  describeDegree,
  estimateLines,
  estimateMsAt,
  REFERENCE_SIZE,
} from '../../fuzzer/growth-curve.ts';
import { type Gap, isSearchGap } from '../../fuzzer/growth-gap.ts';
import { describeInputs } from '../../fuzzer/replay/growth-input.ts';
import { findSlowness } from '../../fuzzer/slow-at-scale.ts';
import { ScriptProfiler } from '../../profiler/script-profiler.ts';
import { formatEstimate } from '../../profiler/work.ts';
import { CallRecorder, type RecordedCall } from '../../recorder/call-recorder.ts';
import type { GrowthPlot, Input, ProfileResult } from '../protocol.ts';
import { runObserved } from './request.ts';

const PLOTTED_SIZES = [100, 1000, 10_000, 100_000, 1_000_000];

/** Runs the input on a copy of `data`. Returns undefined if the script doesn't start. */
export function profileInput(data: Engine, input: Input): ProfileResult | undefined {
  const calls: RecordedCall[] = [];
  const profiler = new ScriptProfiler(new CallRecorder((call) => calls.push(call)));
  const reply = runObserved(data, input, (core) =>
    combineObservers(profiler.observe(core), {
      onCall: ({ random }) => void (random.state = input.context?.random ?? random.state),
    }),
  );
  const [profile] = profiler.profiles;
  if (profile === undefined) return undefined;
  const msByLine = new Map<number, number>();
  for (const { line, ms } of Object.values(profile.lines)) msByLine.set(line, ms + (msByLine.get(line) ?? 0));
  const meter = new GrowthMeter();
  const [growth] = rankGrowths(meter.planTrials(calls).flatMap((trial) => meter.measure(trial) ?? []));
  const gaps = meter.listGaps(profile, Object.values(profile.lines));
  const [gap] = gaps;
  meter.close();
  const isUnknown = gap !== undefined && (growth === undefined || degreeOf(growth.curve) === 0);
  const unknown = isUnknown && `Its growth is unknown. ${explainGap(gap, reply instanceof ErrorReply)}`;
  return {
    summary: `This call takes about ${formatEstimate(profile.maxMs)}.`,
    lines: [...msByLine].map(([line, ms]) => ({
      line,
      share: ms / profile.maxMs,
      label: formatEstimate(ms),
    })),
    growth: unknown
      ? { summary: unknown, points: [], limitMs: BUSY_THRESHOLD_MS, fix: undefined }
      : growth && plotGrowth(growth, gaps.find(isSearchGap)),
  };
}

/** The advice of `describeGap` is about tests and command-line options, which the page doesn't have. */
function explainGap(gap: Gap, hasFailed: boolean): string {
  switch (gap.kind) {
    case 'not-replayed':
      return hasFailed
        ? 'The call fails, so fix that error first.'
        : `The profiler's copy of the call, which only has the keys of one database, doesn't reach line ${gap.line}.`;
    case 'no-time':
    case 'too-many-inputs':
      return 'Try a call with fewer keys.';
    case 'no-model':
      return `tidelock doesn't know what ${gap.command} costs, at line ${gap.line}.`;
    case 'not-enlarged':
      if (!gap.isInvented) return `It fails or doesn't end when tidelock enlarges ${gap.data}.`;
      return `Add a few members to ${gap.data} under Setup.`;
    case 'missing-key':
      return `${gap.data} doesn't exist. Create it under Setup.`;
    case 'other-path':
      return `It no longer runs ${gap.command} at line ${gap.line} when tidelock enlarges ${gap.data}.`;
    case 'empty-range':
      return `Under Setup, add a member in the range of ${gap.command} at line ${gap.line}.`;
    case 'short-search':
    case 'unreached-search':
      return `${gap.search} at line ${gap.line} is in a loop that grows, and may be quadratic on other data.`;
    case 'short-loop':
      return `Larger data didn't make the loop at line ${gap.line} run longer. Check what limits it.`;
  }
}

function plotGrowth(growth: Growth, searchGap: Gap | undefined): GrowthPlot {
  const { curve, failure } = growth;
  const degree = degreeOf(curve);
  const data = describeInputs(growth.causes);
  const doubt = searchGap === undefined ? '' : ` ${explainGap(searchGap, false)}`;
  const trend =
    degree === 0
      ? `Its work doesn't grow with ${data}.`
      : `Its work is ${describeDegree(degree)} in ${data}, mostly on line ${estimateLines(curve, REFERENCE_SIZE)[0]?.line}.${doubt}`;
  return {
    summary:
      failure === undefined
        ? trend
        : `${trend} It fails at a size of ${failure.size.toLocaleString('en')}, and maybe earlier. Line ${failure.line}: ${failure.message}`,
    points: PLOTTED_SIZES.filter((size) => failure === undefined || size <= Math.max(...curve.sizes)).map(
      (size) => {
        const ms = estimateMsAt(curve, size);
        return { size, ms, label: formatEstimate(ms) };
      },
    ),
    limitMs: BUSY_THRESHOLD_MS,
    fix: growth.isSelfLimiting ? undefined : findSlowness(growth)?.scale?.fix,
  };
}
