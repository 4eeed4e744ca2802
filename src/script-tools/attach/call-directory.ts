/** Writes this process's script calls and profiles to the directory that `tidelock fuzz` or `tidelock profile` names. */
import { realSetTimeout } from '../../base/event-loop.ts';
import { ScriptProfiler } from '../profiler/script-profiler.ts';
import { CallRecorder } from '../recorder/call-recorder.ts';
import { memoizeByDirectory, type ResultDirectory } from './result-directory.ts';

/** Profiles are written at exit, and also this long after a call, because test runners kill their workers. */
const WRITE_DELAY_MS = 20;

function createRecorder(directory: ResultDirectory): CallRecorder {
  let count = 0;
  return new CallRecorder((call) => directory.write(count++, call));
}

/** Returns the recorder that all engines in this process share. It writes a file for each `RecordedCall`. */
export const callRecorderFor = memoizeByDirectory(createRecorder);

/** Returns the profiler that all engines in this process share. It writes recorded calls, and an array of profiles. */
export const profilerFor = memoizeByDirectory((directory) => {
  let isPlanned = false;
  const write = (): void => {
    isPlanned = false;
    directory.write('profile', profiler.profiles);
  };
  const profiler = new ScriptProfiler(createRecorder(directory), () => {
    if (isPlanned) return;
    isPlanned = true;
    realSetTimeout(write, WRITE_DELAY_MS).unref();
  });
  process.once('exit', write);
  return profiler;
});
