/**
 * Creates an engine's script runner, with the coverage, profiling, debugging or portability hooks that options and
 * environment variables ask for.
 */
import type { Core } from '../../core/core.ts';
import type { ScriptRunner } from '../../core/port/script-runner.ts';
import { getSharedRecorder } from '../../portable/record/usage-directory.ts';
import type { ScriptCounter } from '../../scripting/coverage/script-counter.ts';
import { createCoverageVmOptions } from '../option/coverage-option.ts';
import type { EngineOptions } from '../option/engine-option.ts';
import { callRecorderFor, profilerFor } from './call-directory.ts';
import { forwardCallsTo } from './forwarded-call.ts';
import { runnerOptionsForTarget } from './like-option.ts';
import { luaScriptRunner } from './lua-script-runner.ts';
import { createRecordingRunner } from './recording-runner.ts';

/** The environment variable that names the directory for profiles. */
export const PROFILE_DIRECTORY_ENV = 'TIDELOCK_PROFILE';

/** The environment variable that names the directory through which script calls are handed to a debugger. */
export const DEBUG_DIRECTORY_ENV = 'TIDELOCK_DEBUG';

/** The environment variable that names the directory for recordings of non-portable script behaviour. */
export const PORTABILITY_DIRECTORY_ENV = 'TIDELOCK_PORTABLE';

/** The environment variable that names the directory for the calls that `tidelock fuzz` replays. */
export const FUZZ_DIRECTORY_ENV = 'TIDELOCK_FUZZ';

/**
 * Creates the script runner for an engine.
 * @param counter the engine's own coverage counter, if it has one
 */
export function scriptRunner(
  core: Core,
  counter: ScriptCounter | undefined,
  { like }: Pick<EngineOptions, 'like'>,
): ScriptRunner {
  const directory = process.env[PROFILE_DIRECTORY_ENV] ?? '';
  const calls = process.env[DEBUG_DIRECTORY_ENV] ?? '';
  const counted = createCoverageVmOptions(counter);
  const options = like === undefined ? counted : runnerOptionsForTarget(like, core, counted);
  if (calls !== '') return luaScriptRunner(core, { ...options, interceptCall: forwardCallsTo(calls, core) });
  const fuzzed = process.env[FUZZ_DIRECTORY_ENV] ?? '';
  if (fuzzed !== '') return callRecorderFor(fuzzed).scriptRunner(core, options);
  const uses = process.env[PORTABILITY_DIRECTORY_ENV] ?? '';
  if (uses !== '') return createRecordingRunner(core, getSharedRecorder(uses), options);
  return directory === ''
    ? luaScriptRunner(core, options)
    : profilerFor(directory).scriptRunner(core, options);
}
