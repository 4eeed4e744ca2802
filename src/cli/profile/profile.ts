/**
 * `tidelock profile`: shows where scripts spend their time. It profiles either the scripts of a command, or one script
 * run in a loop.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { type ByteString, fromText } from '../../base/bytes.ts';
import { OriginalDataRestorer } from '../../embedded/engine/debug/original-data-restorer.ts';
import type { Engine } from '../../embedded/engine/engine.ts';
import { PROFILE_DIRECTORY_ENV } from '../../embedded/engine/script/instrumented-runner.ts';
import { createProfilingRunner } from '../../embedded/engine/script/profiling-runner.ts';
import { mapErrorLines, originOf } from '../../embedded/scripting/include/expanded-script.ts';
import { type ScriptProfile, ScriptProfiler } from '../../embedded/scripting/profile/script-profiler.ts';
import { isLibrary } from '../../embedded/scripting/shebang.ts';
import { DEFAULT_EXCLUDED_GLOBS, JAVASCRIPT_FILES } from '../../script-tools/project/file/find-files.ts';
import { readNamedScript, readProject } from '../../script-tools/project/project.ts';
import type { DataOptions } from '../data/source.ts';
import { isScript } from '../debug/target/script-argument.ts';
import { openEngine } from '../debug/target/target.ts';
import { NOTHING_RAN_MESSAGE, runAndCollectFiles, type TestServerOptions } from '../exec/test-run.ts';
import { splitKeysAndArguments } from '../terminal/script-arguments.ts';
import { collectHotLines, type FileLine, type LineLocator } from './hot-line.ts';
import { buildCpuProfile, formatProfileTables } from './report.ts';

interface ProfileOptions extends DataOptions, TestServerOptions {
  readonly seconds: number;
  readonly top: number;
  readonly output?: string;
}

/** With fewer samples than this, the report warns that its percentages are imprecise. */
const MIN_RELIABLE_SAMPLES = 200;

export async function profile(args: readonly string[], options: ProfileOptions): Promise<void> {
  const [what = ''] = args;
  const { profiles, locateLine } =
    what === '-' || isScript(what)
      ? await profileScript(args, options)
      : await profileShellCommand(args, options);
  const lines = collectHotLines(profiles, locateLine);
  const runs = profiles.reduce((sum, each) => sum + each.runs, 0);
  const ms = profiles.reduce((sum, each) => sum + each.ms, 0);
  if (runs === 0) {
    console.error(NOTHING_RAN_MESSAGE);
    return;
  }
  const samples = lines.reduce((sum, line) => [...line.samples.values()].reduce((a, b) => a + b, sum), 0);
  const head = `${runs} ${runs === 1 ? 'run' : 'runs'} in ${formatDuration(ms)}, ${formatDuration(ms / runs)} each; ${samples} samples`;
  process.stdout.write(
    `${head}${samples < MIN_RELIABLE_SAMPLES ? ', too few for accurate percentages' : ''}\n\n`,
  );
  if (samples > 0) process.stdout.write(formatProfileTables(lines, options.top));
  if (options.output === undefined) return;
  mkdirSync(dirname(options.output), { recursive: true });
  writeFileSync(options.output, buildCpuProfile(lines, { root: process.cwd(), ms }));
}

function formatDuration(ms: number): string {
  return ms < 1 ? `${(1000 * ms).toFixed(1)} µs` : `${ms.toFixed(ms < 10 ? 1 : 0)} ms`;
}

interface ProfileResult {
  readonly profiles: readonly ScriptProfile[];
  readonly locateLine: LineLocator;
}

async function profileShellCommand(
  args: readonly string[],
  servers: TestServerOptions,
): Promise<ProfileResult> {
  const { written: profiles, code } = await runAndCollectFiles<ScriptProfile>(args, PROFILE_DIRECTORY_ENV, {
    servers,
  });
  process.exitCode = code;
  const texts = new Set(profiles.flatMap(({ scripts }) => scripts.map(({ source }) => source)));
  const places = new Map<string, FileLine>();
  const project = readProject({
    root: process.cwd(),
    include: ['**/*.lua', JAVASCRIPT_FILES],
    exclude: DEFAULT_EXCLUDED_GLOBS,
  });
  for (const text of texts)
    for (const { path, lineMap } of project.findSourceFiles(text))
      for (const [line, own] of lineMap) places.set(`${line}:${text}`, { path, line: own });
  return { profiles, locateLine: (text, line) => places.get(`${line}:${text}`) };
}

async function profileScript(
  [file = '', ...args]: readonly string[],
  options: ProfileOptions,
): Promise<ProfileResult> {
  const whole = await readNamedScript(file);
  const profiler = new ScriptProfiler();
  const engine = await openEngine(options, ({ core }) => {
    core.scripts.factory = () => createProfilingRunner(core, profiler);
  });
  try {
    const request = prepareRequest(engine, whole.text, { file, args });
    profiler.reset();
    runRepeatedly(engine, request, { profiler, seconds: options.seconds });
    const locateLine = (_text: string, line: number): FileLine => {
      const { file: path, line: own } = originOf(whole, line);
      return { path: path === '-' ? '(standard input)' : path, line: own };
    };
    return { profiles: [profiler.profile], locateLine };
  } catch (error) {
    const { message } = error as Error;
    throw new Error([message, ...mapErrorLines(message, whole)].join('\n'));
  } finally {
    await engine.close();
  }
}

type Request = readonly [name: string, ...args: Buffer[]];

const bufferOf = (arg: ByteString): Buffer => Buffer.from(arg, 'latin1');

/** Builds the EVAL or FCALL request to profile. A library is loaded into the engine first. */
function prepareRequest(
  engine: Engine,
  source: ByteString,
  { file, args: argv }: { readonly file: string; readonly args: readonly string[] },
): Request {
  const form = (others: readonly string[]): Buffer[] => {
    const { keys, args } = splitKeysAndArguments(others);
    return [Buffer.from(`${keys.length}`), ...[...keys, ...args].map(bufferOf)];
  };
  if (!isLibrary(source)) return ['EVAL', bufferOf(source), ...form(argv)];
  const [name, ...others] = argv;
  if (name === undefined)
    throw new Error(
      `${file} is a function library: add the name of the function, as in tidelock profile ${file} my_function key1 , arg1`,
    );
  engine.call('FUNCTION', 'LOAD', 'REPLACE', bufferOf(source));
  return ['FCALL', bufferOf(fromText(name)), ...form(others)];
}

/** The fraction of the time that is spent warming up V8's JIT compiler. Its samples are discarded. */
const WARM_UP_FRACTION = 0.2;

/** Runs a script in a loop, restoring the original data after each run. */
function runRepeatedly(
  engine: Engine,
  [name, ...args]: Request,
  { profiler, seconds }: { readonly profiler: ScriptProfiler; readonly seconds: number },
): void {
  const data = new OriginalDataRestorer(engine);
  const start = performance.now();
  let isWarm = false;
  for (let ms = 0; ms < 1000 * seconds; ms = performance.now() - start) {
    if (!isWarm && ms > 1000 * seconds * WARM_UP_FRACTION) {
      isWarm = true;
      profiler.reset();
    }
    engine.callBuffer(name, ...args);
    data.restore();
  }
}
