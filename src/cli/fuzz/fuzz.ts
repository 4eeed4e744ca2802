/** `tidelock fuzz`: records the script calls of a command, replays them with changes, and reports the bugs. */

import { existsSync } from 'node:fs';
import { Presets, SingleBar } from 'cli-progress';
import { type ByteString, toText } from '../../base/bytes.ts';
import { TOOL_VARIABLES } from '../../base/debug/script-tool.ts';
import { Fuzzer, type SequenceTrial, type Trial } from '../../script-tools/fuzzer/fuzzer.ts';
import { type Growth, type GrowthTrial, rankGrowths } from '../../script-tools/fuzzer/growth.ts';
import { estimateMsAt, REFERENCE_SIZE } from '../../script-tools/fuzzer/growth-curve.ts';
import { isFailure } from '../../script-tools/fuzzer/locate.ts';
import { describeInputs } from '../../script-tools/fuzzer/replay/growth-input.ts';
import { scriptIdOf } from '../../script-tools/fuzzer/replay/scratch-engine.ts';
import { isUnbatched } from '../../script-tools/fuzzer/slow-at-scale.ts';
import { Linters } from '../../script-tools/project/check/config-file.ts';
import { saveScripts } from '../../script-tools/project/origin/saved-scripts.ts';
import { type LocatedScript, ScriptLocator } from '../../script-tools/project/origin/script-locator.ts';
import { nameScript, nameScriptByFile } from '../../script-tools/project/origin/script-name.ts';
import type { RecordedCall } from '../../script-tools/recorder/call-recorder.ts';
import { exec } from '../exec/exec.ts';
import type { ExecOptions } from '../exec/plan.ts';
import { assertCanObserve, collectFiles, MAX_TEST_FAILURE_CODE } from '../exec/test-run.ts';
import { findUnrunScripts } from '../portable/portable.ts';
import type { RanSource } from '../portable/unrun-functions.ts';
import { writeOutputFile } from '../terminal/output-file.ts';
import { collectDiagnostics, collectFindings } from './collect-findings.ts';
import { listSequences, rankCallsPerScript } from './corpus.ts';
import { describeSkipped, formatJsonReport, formatTextReport, type Report } from './report.ts';
import { saveFindings } from './saved-finding.ts';
import { saveGrowths } from './saved-growth.ts';

interface FuzzOptions extends ExecOptions {
  readonly all?: boolean;
  readonly strict?: boolean;
  readonly ignore?: readonly string[];
  readonly packages?: boolean;
  readonly seconds: number;
  readonly seed: number;
  readonly format: 'text' | 'json';
  readonly output?: string;
  readonly root: string;
}

const EXIT_NOTHING_FUZZED = 2;

export async function fuzz(command: readonly string[], options: FuzzOptions): Promise<void> {
  const { root, format, output, all = false, strict = false } = options;
  if (command.length === 0 || command[0]?.endsWith('.lua') === true)
    throw new Error('pass a command that runs your scripts, as in tidelock fuzz -- npm test');
  if (!existsSync(root)) throw new Error(`the --root directory ${root} does not exist`);
  if (output !== undefined) writeOutputFile(output, '');
  const linters = new Linters({}, root);
  const calls = await recordCalls(command, options);
  const mayHaveMissedServer = !process.exitCode && !options.redirect;
  const report = checkCalls(calls, linters, options);
  const text = format === 'json' ? formatJsonReport(report) : formatTextReport(report, all || strict);
  if (output === undefined) process.stdout.write(text);
  else writeOutputFile(output, text);
  const problems = [...report.findings, ...report.diagnostics];
  const hasErrors = problems.some(({ severity }) => severity === 'error');
  if (hasErrors || report.findings.some((each) => isFailure(each, strict))) process.exitCode = 1;
  if (report.replays > 0 || hasErrors) return;
  console.error(
    calls.length > 0
      ? 'No call could be fuzzed: nothing was replayed with a change.'
      : `No script ran on tidelock. ${mayHaveMissedServer ? 'Connect your tests to REDIS_URL, or use --redirect or --port.' : "Check the command's output above."}`,
  );
  if (Number(process.exitCode ?? 0) <= MAX_TEST_FAILURE_CODE) process.exitCode = EXIT_NOTHING_FUZZED;
}

/** Lints the scripts of the recorded calls, and fuzzes the calls. */
function checkCalls(calls: readonly RecordedCall[], linters: Linters, options: FuzzOptions): Report {
  const { root, seed, ignore = [] } = options;
  const sources = [...new Set(calls.map(({ source }) => source))];
  saveScripts(sources, root, console.error);
  const locator = new ScriptLocator(root);
  const packages = locator.findPackages(sources);
  const wantedSources = sources.filter((source) => options.packages === true || !packages.has(source));
  const located = new Map(
    wantedSources.map((source) => [source, locator.locate(source, packages.get(source))]),
  );
  const linted = calls.filter(({ source }) => located.has(source));
  // The linter reports a script that doesn't compile.
  const wanted = linted.filter(({ errorLine }) => errorLine !== 0);
  // A call whose data is inexact still shows growth, but a change to it could cause errors that production can't have.
  const isExact = ({ isInexact, errorLine }: RecordedCall): boolean => !isInexact || errorLine !== undefined;
  const scripts = rankCallsPerScript(wanted.filter(isExact), seed);
  const fuzzer = new Fuzzer({ seed });
  const unreplayable = scripts.flat().filter((call) => !fuzzer.addSeed(call));
  const trials = planTrials(fuzzer, wanted, options);
  const { replays, unrecorded } = runTrials(fuzzer, trials, options.seconds);
  const locate = (source: ByteString) => located.get(source) as LocatedScript;
  const context = { root, project: locator.project, linters, ignore, locate };
  const saved = collectFindings(fuzzer, context);
  fuzzer.close();
  saveFindings(saved);
  saveGrowths(fuzzer.growths, root);
  const skipped = describeSkipped({
    packageScriptCount: sources.length - wantedSources.length,
    unreplayableCallCount: unreplayable.length,
    unreplayableErrors: unreplayable
      .flatMap(({ source, errorLine }) => (errorLine === undefined ? [] : locate(source).originOf(errorLine)))
      .map(({ file, line }) => `${file}:${line}`),
    unrunScripts: findUnrunScripts(
      locator.project,
      sources.map((source) => toRanSource(source, calls)),
    ).map(({ name }) => name),
    unlocatedScriptCount: [...located.values()].filter(({ files }) => files.length === 0).length,
    unrecordedKeyReplayCount: unrecorded,
    unmeasuredScriptCount: fuzzer.countUnmeasuredScripts(),
    untriedReplayCount: trials.length - replays - unrecorded,
  });
  return {
    findings: saved.map(({ finding }) => finding),
    diagnostics: collectDiagnostics(linted, context),
    seed,
    scripts: scripts.length,
    calls: scripts.flat().length - unreplayable.length,
    replays,
    skipped,
    unbatched: listUnbatchedScripts(fuzzer.growths, locate),
  };
}

function toRanSource(source: ByteString, calls: readonly RecordedCall[]): RanSource {
  const calledFunctions = calls.flatMap((call) =>
    call.functionName !== undefined && call.source === source ? call.functionName : [],
  );
  return { source: toText(source), calledFunctions };
}

/** Returns the scripts that handle all due or matching members in one call, the slowest first. */
function listUnbatchedScripts(
  growths: readonly Growth[],
  locate: (source: ByteString) => LocatedScript,
): Report['unbatched'] {
  const unbatched = rankGrowths(growths.filter(isUnbatched));
  const scripts = unbatched.map(({ call }) => scriptIdOf(call));
  return unbatched
    .filter((_, i) => scripts.indexOf(scripts[i]!) === i)
    .map(({ call, causes, curve }) => ({
      script: nameScriptByFile(locate(call.source), call.functionName),
      name: nameScript(locate(call.source), call.functionName),
      data: describeInputs(causes),
      estimatedMs: Number(estimateMsAt(curve, REFERENCE_SIZE).toPrecision(2)),
    }));
}

/** Runs the command, and returns the calls that this process's servers and the command's own engines have recorded. */
async function recordCalls(
  command: readonly string[],
  options: FuzzOptions,
): Promise<readonly RecordedCall[]> {
  assertCanObserve('fuzz');
  // Keep the command's output out of the JSON.
  const ownsOutput = options.format === 'json' && options.output === undefined;
  return collectFiles<RecordedCall>((directory) => {
    process.env[TOOL_VARIABLES.fuzz] = directory;
    return exec(command, options, {
      failsIfInterrupted: true,
      ...(ownsOutput && { onOutput: (_, chunk) => process.stderr.write(chunk) }),
    });
  }).finally(() => delete process.env[TOOL_VARIABLES.fuzz]);
}

type AnyTrial = Trial | SequenceTrial | GrowthTrial;

/** Growth comes last, so that it never takes time from the search for errors. */
function planTrials(
  fuzzer: Fuzzer,
  calls: readonly RecordedCall[],
  { seed, ignore }: FuzzOptions,
): readonly AnyTrial[] {
  return [
    ...fuzzer.planTrials(),
    ...fuzzer.planSequenceTrials(
      listSequences(calls, seed).filter((sequence) => !sequence.at(-1)?.isInexact),
    ),
    ...(ignore?.includes('slow-at-scale')
      ? []
      : fuzzer.planGrowthTrials(calls.filter(({ isInexact }) => isInexact))),
  ];
}

/** Runs trials until the time is up, and returns how many ran or were skipped. Only a terminal shows the progress bar. */
function runTrials(fuzzer: Fuzzer, trials: readonly AnyTrial[], seconds: number) {
  const format = 'Fuzzing {bar} {percentage}% | {value}/{total} replays';
  const bar = new SingleBar(
    { format, stream: process.stderr, clearOnComplete: true },
    Presets.shades_classic,
  );
  const endMs = performance.now() + seconds * 1000;
  let count = 0;
  let unrecorded = 0;
  bar.start(trials.length, 0);
  for (const trial of trials) {
    if (performance.now() >= endMs) break;
    if ('calls' in trial) fuzzer.runSequenceTrial(trial);
    else if ('inputs' in trial) fuzzer.runGrowthTrial(trial);
    else if (!fuzzer.runTrial(trial)) unrecorded++;
    bar.update(++count);
  }
  bar.stop();
  return { replays: count - unrecorded, unrecorded };
}
