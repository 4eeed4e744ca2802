/** `tidelock fuzz`: records the script calls of a command, replays them with changes, and reports the bugs. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Presets, SingleBar } from 'cli-progress';
import { retryWhileBusy } from '../../base/busy-file.ts';
import { toText } from '../../base/bytes.ts';
import type { RecordedCall } from '../../embedded/engine/script/call-recorder.ts';
import { FUZZ_DIRECTORY_ENV } from '../../embedded/engine/script/instrumented-runner.ts';
import type { LineOrigin } from '../../embedded/scripting/include/expanded-script.ts';
import { type FailingCase, Fuzzer, isWarning, type Trial } from '../../script-tools/fuzzer/fuzzer.ts';
import { isIgnored, toFinding } from '../../script-tools/fuzzer/locate.ts';
import { Linters } from '../../script-tools/project/check/config-file.ts';
import { DEFAULT_EXCLUDED_GLOBS, JAVASCRIPT_FILES } from '../../script-tools/project/file/find-files.ts';
import { readSourceOrEmpty } from '../../script-tools/project/file/read-text.ts';
import { readProject } from '../../script-tools/project/project.ts';
import { exec } from '../exec/exec.ts';
import type { ExecOptions } from '../exec/plan.ts';
import type { ScriptLocation } from '../portable/finding.ts';
import { findUnrunScripts, locateScripts, previewScript, writeReport } from '../portable/portable.ts';
import { rankCallsPerScript } from './corpus.ts';
import { describeSkipped, formatReport } from './report.ts';
import { type SavedFinding, saveFindings } from './saved-finding.ts';

interface FuzzOptions extends ExecOptions {
  readonly strict?: boolean;
  readonly ignore?: readonly string[];
  readonly packages?: boolean;
  readonly seconds: number;
  readonly seed: number;
  readonly format: 'text' | 'json';
  readonly output?: string;
  readonly root: string;
}

type CallLocator = (call: RecordedCall) => readonly ScriptLocation[];

const EXIT_NOTHING_FUZZED = 2;

const sourceWithoutShebang = ({ source }: RecordedCall): string => toText(source).replace(/^#!.*/, '');

export async function fuzz(command: readonly string[], options: FuzzOptions): Promise<void> {
  const { root, format, output, seed } = options;
  if (command.length === 0 || command[0]?.endsWith('.lua') === true)
    throw new Error('pass a command that runs your scripts, as in tidelock fuzz -- npm test');
  if (!existsSync(root)) throw new Error(`the --root directory ${root} does not exist`);
  if (output !== undefined) writeReport(output, '');
  const settings = new Linters({}, root);
  const all = rankCallsPerScript(await recordCalls(command, options), seed);
  const project = readProject({
    root,
    include: ['**/*.lua', JAVASCRIPT_FILES],
    exclude: DEFAULT_EXCLUDED_GLOBS,
  });
  const places = locateScripts(
    all.flatMap((calls) => calls.slice(0, 1).map((call) => ({ source: sourceWithoutShebang(call) }))),
    project,
    root,
  );
  const placesFor: CallLocator = (call) => places.get(sourceWithoutShebang(call)) ?? [];
  const isWanted = (call: RecordedCall): boolean =>
    options.packages === true || placesFor(call)[0]?.kind !== 'package';
  const scripts = all.filter((calls) => calls.every(isWanted));
  const fuzzer = new Fuzzer({ seed });
  const failedCallCount = scripts.flat().filter((call) => !fuzzer.addSeed(call)).length;
  const trials = fuzzer.planTrials();
  const { replays, unrecorded } = runTrials(fuzzer, trials, options.seconds);
  const saved = collectFindings(fuzzer, placesFor, { ...options, settings });
  fuzzer.close();
  saveFindings(saved);
  const unrunScripts = findUnrunScripts(project, places).map(({ name }) => name);
  const skipped = describeSkipped({
    packageScriptCount: all.length - scripts.length,
    failedCallCount,
    unrunScripts,
    unrecordedKeyReplayCount: unrecorded,
    untriedReplayCount: trials.length - replays - unrecorded,
  });
  const findings = saved.map(({ finding }) => finding);
  const text = formatReport(format, {
    findings,
    seed,
    scripts: scripts.length,
    calls: fuzzer.seeds.length,
    replays,
    skipped,
  });
  if (output === undefined) process.stdout.write(text);
  else writeReport(output, text);
  if (findings.some(({ severity }) => options.strict === true || severity === 'error')) process.exitCode = 1;
  if (replays > 0 || findings.some(({ severity }) => severity === 'error')) return;
  console.error(
    all.length > 0
      ? 'No call could be fuzzed: nothing was replayed with a change.'
      : 'No script ran on tidelock. Connect your tests to REDIS_URL, or pass the port that they use with --port.',
  );
  // Keep the codes that say that the command couldn't be started.
  if (process.exitCode !== 126 && process.exitCode !== 127) process.exitCode = EXIT_NOTHING_FUZZED;
}

/** Runs the command, and returns the calls that this process's servers and the command's own engines have recorded. */
async function recordCalls(
  command: readonly string[],
  options: FuzzOptions,
): Promise<readonly RecordedCall[]> {
  const directory = mkdtempSync(join(tmpdir(), 'tidelock-'));
  process.env[FUZZ_DIRECTORY_ENV] = directory;
  try {
    // Keep the command's output out of the JSON.
    const ownsOutput = options.format === 'json' && options.output === undefined;
    await exec(command, options, ownsOutput ? { onOutput: (_, chunk) => process.stderr.write(chunk) } : {});
    return readdirSync(directory)
      .filter((name) => name.endsWith('.json'))
      .map((name) => JSON.parse(readFileSync(join(directory, name), 'utf8')) as RecordedCall);
  } finally {
    delete process.env[FUZZ_DIRECTORY_ENV];
    retryWhileBusy(() => rmSync(directory, { recursive: true, force: true }));
  }
}

/** Runs trials until the time is up, and returns how many ran or were skipped. Only a terminal shows the progress bar. */
function runTrials(fuzzer: Fuzzer, trials: readonly Trial[], seconds: number) {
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
    if (!fuzzer.runTrial(trial)) unrecorded++;
    bar.update(++count);
  }
  bar.stop();
  return { replays: count - unrecorded, unrecorded };
}

/** Shrinks one case for each line and rule, because several scripts may include the same line. Errors come first. */
function collectFindings(
  fuzzer: Fuzzer,
  placesFor: CallLocator,
  { ignore = [], root, settings }: FuzzOptions & { readonly settings: Linters },
): readonly SavedFinding[] {
  const groups = new Map<string, { readonly found: FailingCase; readonly origin: LineOrigin }>();
  for (const found of fuzzer.failingCases.toSorted((a, b) => Number(isWarning(a)) - Number(isWarning(b)))) {
    const { rule, line } = found.fault;
    const places = placesFor(found.seed.call);
    const origin = findLineOrigin(places, line, 0) ?? {
      file: previewScript(sourceWithoutShebang(found.seed.call)),
      line,
    };
    const isSilenced =
      ignore.includes(rule) ||
      settings.isRuleOff(resolve(root, origin.file), rule) ||
      isIgnored(sourceWithoutShebang(found.seed.call), rule, line) ||
      (places.some(({ kind, name }) => kind === 'file' && name === origin.file) &&
        isIgnored(readSourceOrEmpty(resolve(root, origin.file)), rule, origin.line));
    const id = `${origin.file}:${origin.line} ${rule}`;
    if (!isSilenced && !groups.has(id)) groups.set(id, { found, origin });
  }
  const saved = [...groups.values()].map(({ found, origin }): SavedFinding => {
    const shrunk = fuzzer.shrink(found);
    const places = placesFor(found.seed.call);
    const origins = found.seed.call.source
      .split('\n')
      .map(
        (_, i) =>
          findLineOrigin(places, i + 1, MAX_ORIGIN_SEARCH_LINES) ?? { file: origin.file, line: i + 1 },
      );
    return { finding: toFinding(shrunk, origin), call: shrunk.changedCall, origins };
  });
  return saved.sort(
    ({ finding: a }, { finding: b }) =>
      a.severity.localeCompare(b.severity) || a.file.localeCompare(b.file, 'en') || a.line - b.line,
  );
}

/** A comment has no place of its own, so the debugger counts back from a line of code at most this far below it. */
const MAX_ORIGIN_SEARCH_LINES = 200;

/** Returns the file and line of a script's line. */
function findLineOrigin(
  places: readonly ScriptLocation[],
  scriptLine: number,
  maxDistance: number,
): LineOrigin | undefined {
  for (let distance = 0; distance <= maxDistance; distance++)
    for (const { name, toFileLine } of places) {
      const line = toFileLine(scriptLine + distance);
      if (line !== undefined) return { file: name, line: Math.max(1, line - distance) };
    }
  return undefined;
}
