/** Chooses the recorded calls to replay. Several test processes may have recorded the same path through a script. */
import { ManualWorld } from '../../base/world.ts';
import { sha1Hex } from '../../embedded/scripting/redis-library.ts';
import { scriptIdOf } from '../../script-tools/fuzzer/replay/scratch-engine.ts';
import type { RecordedCall } from '../../script-tools/recorder/call-recorder.ts';

const MAX_CALLS_PER_SCRIPT = 60;

const failureOf = ({ errorLine, errorKind }: RecordedCall): string => `${errorLine} ${errorKind}`;

/** Returns the calls of each script, those that reach the most new code first (a greedy set cover). */
export function rankCallsPerScript(
  calls: readonly RecordedCall[],
  seed: number,
): readonly (readonly RecordedCall[])[] {
  const scripts = new Map<string, Map<string, RecordedCall>>();
  for (const call of shuffle(calls, seed)) {
    const script = scriptIdOf(call);
    const paths = scripts.get(script) ?? new Map<string, RecordedCall>();
    const hasData = call.data.some(({ name }) => call.keys.includes(name));
    scripts.set(script, paths.set(`${call.path} ${hasData} ${failureOf(call)} ${call.isInexact}`, call));
  }
  return [...scripts.values()].map((paths) => {
    const all = [...paths.values()];
    const failures = new Map(all.filter(({ errorLine }) => errorLine).map((call) => [failureOf(call), call]));
    return [...new Set([...orderByCoverage(all), ...failures.values()])];
  });
}

/** Returns each call together with the calls that led to it, oldest first. Calls of other scripts are left out. */
export function listSequences(
  calls: readonly RecordedCall[],
  seed: number,
): readonly (readonly RecordedCall[])[] {
  const sources = new Map(
    [...new Set(calls.map(({ source }) => source))].map((source) => [sha1Hex(source), source]),
  );
  return shuffle(calls, seed).map((call) => [
    ...(call.earlierCalls ?? []).flatMap((earlier) => {
      const source = sources.get(earlier.sourceSha1);
      return source === undefined ? [] : [{ ...earlier, source, path: [] }];
    }),
    call,
  ]);
}

function shuffle(calls: readonly RecordedCall[], seed: number): readonly RecordedCall[] {
  const world = new ManualWorld({ seed });
  // The order of the files is arbitrary, so sort before shuffling.
  return calls
    .map((call) => [`${call.path} ${call.data.length} ${call.keys}`, call] as const)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, call]) => [world.random(), call] as const)
    .sort(([a], [b]) => a - b)
    .map(([, call]) => call);
}

function orderByCoverage(calls: RecordedCall[]): readonly RecordedCall[] {
  const covered = new Set<number>();
  const chosen: RecordedCall[] = [];
  while (calls.length > 0 && chosen.length < MAX_CALLS_PER_SCRIPT) {
    const gains = calls.map(({ path }) => path.filter((block) => !covered.has(block)).length);
    const [best] = calls.splice(gains.indexOf(Math.max(...gains)), 1) as [RecordedCall];
    for (const block of best.path) covered.add(block);
    chosen.push(best);
  }
  return chosen;
}
