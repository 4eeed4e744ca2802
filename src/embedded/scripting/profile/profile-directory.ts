/**
 * Writes this process's script profile to the directory that `tidelock profile` specifies. It is written at exit, and
 * also shortly after each run, because test runners kill their workers.
 */
import { realSetTimeout } from '../../../base/event-loop.ts';
import { memoizeByDirectory, type ResultDirectory } from '../coverage/result-directory.ts';
import { ScriptProfiler } from './script-profiler.ts';

/** Delay between a run and writing the profile. */
const WRITE_DELAY_MS = 20;

/** Returns the profiler that all engines in this process share. It writes to the given directory. */
export const getSharedProfiler = memoizeByDirectory(createFileBackedProfiler);

function createFileBackedProfiler(directory: ResultDirectory): ScriptProfiler {
  let isPlanned = false;
  const write = (): void => {
    isPlanned = false;
    directory.write('profile', profiler.profile);
  };
  const profiler = new ScriptProfiler(() => {
    if (isPlanned) return;
    isPlanned = true;
    realSetTimeout(write, WRITE_DELAY_MS).unref();
  });
  process.once('exit', write);
  return profiler;
}
