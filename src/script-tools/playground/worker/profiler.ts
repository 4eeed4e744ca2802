/** Estimates the cost of the editor's script and its growth, as `tidelock profile` does. */
import { SYNCHRONOUS_PEER } from '../../../embedded/core/client/session.ts';
import type { Engine } from '../../../embedded/engine/engine.ts';
import { setScriptObserver } from '../../../embedded/engine/script/lua-script-runner.ts';
import { type Growth, GrowthMeter, rankGrowths } from '../../fuzzer/growth.ts';
import {
  BUSY_THRESHOLD_MS,
  degreeOf,
  describeDegree,
  estimateLines,
  estimateMsAt,
  REFERENCE_SIZE,
} from '../../fuzzer/growth-curve.ts';
import { describeGap, type Gap, isSearchGap } from '../../fuzzer/growth-gap.ts';
import { describeInputs } from '../../fuzzer/replay/growth-input.ts';
import { findSlowness } from '../../fuzzer/slow-at-scale.ts';
import { ScriptProfiler } from '../../profiler/script-profiler.ts';
import { formatEstimate } from '../../profiler/work.ts';
import { CallRecorder, type RecordedCall } from '../../recorder/call-recorder.ts';
import type { GrowthPlot, Input, ProfileResult } from '../protocol.ts';
import { buildRequests } from './request.ts';

const PLOTTED_SIZES = [100, 1000, 10_000, 100_000, 1_000_000];

/** Runs the input on a copy of `data`. Returns undefined if the script doesn't start. */
export function profileInput(data: Engine, input: Input): ProfileResult | undefined {
  const engine = data.fork();
  const { core } = engine;
  const calls: RecordedCall[] = [];
  const profiler = new ScriptProfiler(new CallRecorder((call) => calls.push(call)));
  setScriptObserver(core, profiler.observe(core));
  const session = core.clients.open(SYNCHRONOUS_PEER);
  session.scriptRunOptions = { maySuspend: false };
  // Replies are ignored, because a failing script is profiled too.
  for (const argv of buildRequests(input)) core.executor.execute(session, core.commands.find(argv[0]!), argv);
  void engine.close();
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
  const unknown = isUnknown && `Its growth is unknown. ${describeGap(gap, (line) => `line ${line}`)}`;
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

function plotGrowth(growth: Growth, searchGap: Gap | undefined): GrowthPlot {
  const { curve, failure } = growth;
  const degree = degreeOf(curve);
  const data = describeInputs(growth.causes);
  const doubt = searchGap === undefined ? '' : ` ${describeGap(searchGap, (line) => `line ${line}`)}`;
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
