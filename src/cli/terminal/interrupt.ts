/** Lets Ctrl-C stop a search early instead of killing the process, so that the results so far can be shown. */
import { exitCodeOf } from './signal.ts';

/** Runs the work. After Ctrl-C, it says that the results are incomplete, and sets the exit code to 130. */
export async function untilInterrupted<Result>(
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const stop = new AbortController();
  const interrupt = () => stop.abort();
  process.once('SIGINT', interrupt);
  try {
    return await work(stop.signal);
  } finally {
    process.removeListener('SIGINT', interrupt);
    if (stop.signal.aborted) {
      console.error('Interrupted: the results only cover the runs before Ctrl-C.');
      process.exitCode ||= exitCodeOf('SIGINT');
    }
  }
}
