/**
 * Records how this process's scripts use keys and commands, and writes the results to the directory that `tidelock
 * portable` provides. They are written soon after each new kind of use is seen.
 */
import { realSetImmediate } from '../../base/event-loop.ts';
import { UsageRecorder } from '../portable/usage-recorder.ts';
import { memoizeByDirectory, type ResultDirectory } from './result-directory.ts';

/** Returns the recorder that all engines in this process share, which writes to the given directory. */
export const getSharedRecorder = memoizeByDirectory(createWritingRecorder);

function createWritingRecorder(directory: ResultDirectory): UsageRecorder {
  let isPlanned = false;
  const write = (): void => {
    isPlanned = false;
    for (const [index, script] of recorder.takeUpdatedScripts()) directory.write(index, script);
  };
  const recorder = new UsageRecorder(() => {
    if (!isPlanned) realSetImmediate(write);
    isPlanned = true;
  });
  process.once('exit', write);
  return recorder;
}
