/**
 * Writes this process's script coverage to the directory that `tidelock coverage` specifies.
 *
 * Newly covered code is written immediately, because test runners kill their workers. Updated hit counts follow shortly
 * after. Writing only at process exit isn't enough, because Jest doesn't pass the exit event to tests.
 */
import { realSetImmediate, realSetTimeout } from '../../base/event-loop.ts';
import { ScriptCounter } from '../../embedded/scripting/coverage/script-counter.ts';
import { memoizeByDirectory, type ResultDirectory } from './result-directory.ts';

/** Delay before writing updated hit counts when a run covered no new code. */
const WRITE_DELAY_MS = 100;

/** Returns the counter that all engines in this process share. It writes to the given directory. */
export const getSharedCounter = memoizeByDirectory(createFileBackedCounter);

function createFileBackedCounter(directory: ResultDirectory): ScriptCounter {
  const write = (which: 'all' | 'new'): void => {
    for (const [index, script] of counter.takeCoverage(which)) directory.write(index, script);
  };
  const planned = { new: false, all: false };
  const counter = new ScriptCounter(() => {
    if (!planned.new) realSetImmediate(() => writePlanned('new'));
    if (!planned.all) realSetTimeout(() => writePlanned('all'), WRITE_DELAY_MS).unref();
    planned.new = true;
    planned.all = true;
  });
  const writePlanned = (which: 'all' | 'new'): void => {
    planned[which] = false;
    write(which);
  };
  process.once('exit', () => write('all'));
  return counter;
}
