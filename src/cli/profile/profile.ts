/** `tidelock profile`: estimates what scripts cost on redis-server. It profiles the scripts of a command, or one script. */

import { type ByteString, fromText } from '../../base/bytes.ts';
import type { Engine } from '../../embedded/engine/engine.ts';
import { setScriptObserver } from '../../embedded/engine/script/lua-script-runner.ts';
import { mapErrorLines, originOf } from '../../embedded/scripting/include/expanded-script.ts';
import { isLibrary } from '../../embedded/scripting/shebang.ts';
import { type ScriptProfile, ScriptProfiler } from '../../script-tools/profiler/script-profiler.ts';
import { readNamedScript } from '../../script-tools/project/named-script.ts';
import { saveScripts } from '../../script-tools/project/origin/saved-scripts.ts';
import { ScriptLocator } from '../../script-tools/project/origin/script-locator.ts';
import {
  nameScript,
  withDistinctNames,
  withFunctionName,
} from '../../script-tools/project/origin/script-name.ts';
import { CallRecorder, type RecordedCall } from '../../script-tools/recorder/call-recorder.ts';
import type { DataOptions } from '../data/source.ts';
import { isScript } from '../debug/target/script-argument.ts';
import { openEngine } from '../debug/target/target.ts';
import { explainNothingRan, runAndCollectFiles, type TestServerOptions } from '../exec/test-run.ts';
import { saveGrowths } from '../fuzz/saved-growth.ts';
import { assertReplaceable, writeOutputFile } from '../terminal/output-file.ts';
import { splitKeysAndArguments } from '../terminal/script-arguments.ts';
import { buildCpuProfile } from './cpu-profile.ts';
import { formatProfile, type LocatedCost } from './report.ts';
import { measureScripts } from './script-cost.ts';

interface ProfileOptions extends DataOptions, TestServerOptions {
  readonly seconds: number;
  readonly top: number;
  readonly output?: string;
}

export async function profile(args: readonly string[], options: ProfileOptions): Promise<void> {
  const [what = ''] = args;
  const inputs = [what, ...(options.data === undefined ? [] : [options.data])];
  if (options.output !== undefined) assertReplaceable(options.output, { inputs });
  const costs =
    what === '-' || isScript(what)
      ? await profileScript(args, options)
      : await profileShellCommand(args, options);
  if (costs.length === 0) {
    console.error(explainNothingRan(options));
    return;
  }
  process.stdout.write(formatProfile(costs, options.top));
  if (options.output === undefined) return;
  writeOutputFile(options.output, buildCpuProfile(costs, process.cwd()), { inputs });
}

async function profileShellCommand(
  args: readonly string[],
  options: ProfileOptions,
): Promise<readonly LocatedCost[]> {
  const { written, code } = await runAndCollectFiles<RecordedCall | ScriptProfile[]>(args, 'profile', {
    servers: options,
  });
  process.exitCode = code;
  const profiles = written.flatMap((file) => (Array.isArray(file) ? file : []));
  const calls = written.flatMap((file) => (Array.isArray(file) ? [] : file));
  const costs = measureScripts(profiles, calls, options.seconds);
  const sources = [...new Set(costs.map(({ source }) => source))];
  saveScripts(sources, '.', console.error);
  saveGrowths(
    costs.flatMap(({ growths }) => growths),
    '.',
  );
  const locator = new ScriptLocator('.');
  const packages = locator.findPackages(sources);
  const located = costs.map((cost): LocatedCost => {
    const script = locator.locate(cost.source, packages.get(cost.source));
    const name = nameScript(script, cost.functionName);
    return { ...cost, name, originOf: (line) => script.originOf(line) };
  });
  return withDistinctNames(located);
}

async function profileScript(
  [file = '', ...args]: readonly string[],
  options: ProfileOptions,
): Promise<readonly LocatedCost[]> {
  const script = await readNamedScript(file);
  const calls: RecordedCall[] = [];
  const engine = await openEngine(options);
  const profiler = new ScriptProfiler(new CallRecorder((call) => calls.push(call)));
  try {
    setScriptObserver(engine.core, profiler.observe(engine.core));
    const [name, ...operands] = prepareRequest(engine, script.text, { file, args });
    engine.callBuffer(name, ...operands);
  } catch (error) {
    const { message } = error as Error;
    throw new Error([message, ...mapErrorLines(message, script)].join('\n'));
  } finally {
    await engine.close();
  }
  const rename = (path: string): string => (path === '-' ? '(standard input)' : path);
  return measureScripts(profiler.profiles, calls, options.seconds).map((cost) => ({
    ...cost,
    name: withFunctionName(rename(file), cost.functionName),
    originOf: (line) => {
      const origin = originOf(script, line);
      return { ...origin, file: rename(origin.file) };
    },
  }));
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
