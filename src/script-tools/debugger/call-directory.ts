/**
 * The directory through which an application's processes pass script calls to `tidelock debug` and receive the results.
 *
 * The debugger runs each call in its own process, on a copy of the data, so that it can step backwards and use an event
 * loop for its UI. Engines run scripts synchronously, so the calling thread can't use its event loop while it waits: it
 * sleeps and polls for a file. Files work on every platform, in worker threads and across any number of intermediate
 * processes, whereas a socket would need another thread to wait on it.
 */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { retryWhileBusy } from '../../base/busy-file.ts';
import { hideElapsedTime, sleepSync } from '../../base/event-loop.ts';
import { RealWorld } from '../../base/world.ts';

/** Name of the file that contains the debugger's process ID. It exists while the debugger accepts calls. */
export const PID_FILE = 'debugger.pid';

/**
 * The files that belong to one script call: its arguments (`request`), a snapshot of the data, and the result. `words` is
 * written last, so the debugger can start once that file exists.
 */
export const callFilePaths = (path: string): { request: string; data: string; outcome: string } => ({
  request: `${path}.call`,
  data: `${path}.rdb`,
  outcome: `${path}.outcome`,
});

/** Path of the marker file that tells applications not to send this script's calls to the debugger. */
export const skipMarkerPath = (directory: string, script: string): string => `${directory}/${script}.pass`;

/** Longest sleep between polls for the result. The first polls are quicker. */
const MAX_POLL_SLEEP_MS = 20;
/** Number of polls between checks that the debugger is still running. */
const POLLS_PER_LIVENESS_CHECK = 50;

export class CallDirectory {
  readonly #path: string;
  readonly #world = new RealWorld();
  /** A random prefix that keeps file names unique, because other threads and processes write to the same directory. */
  readonly #fileNamePrefix = this.#world.randomName(8);
  #callCount = 0;

  constructor(path: string) {
    this.#path = path;
  }

  /** Whether the debugger wants to intercept a script, identified by its SHA1 or function name. */
  shouldIntercept(script: string): boolean {
    return !existsSync(skipMarkerPath(this.#path, script)) && existsSync(`${this.#path}/${PID_FILE}`);
  }

  /**
   * Sends a call to the debugger and blocks until it has a result. Returns undefined if the call should run locally
   * instead.
   */
  sendCallAndWait<Outcome>(args: object, data: Uint8Array): Outcome | undefined {
    const path = `${this.#path}/${this.#fileNamePrefix}-${++this.#callCount}`;
    const files = callFilePaths(path);
    const sinceMs = this.#world.monotonicMs();
    try {
      writeFileSync(files.data, data);
      writeFileSync(`${path}.new`, JSON.stringify(args));
      retryWhileBusy(() => renameSync(`${path}.new`, files.request));
    } catch (error) {
      if (this.#hasDebugger)
        process.emitWarning(`tidelock couldn't send a script call to the debugger: ${error}`);
      return undefined;
    }
    const outcome = this.#waitForOutcomeFile(files.outcome);
    hideElapsedTime(this.#world.monotonicMs() - sinceMs);
    return outcome === undefined ? undefined : ((JSON.parse(outcome) as Outcome | null) ?? undefined);
  }

  #waitForOutcomeFile(file: string): string | undefined {
    for (let looks = 1; looks % POLLS_PER_LIVENESS_CHECK !== 0 || this.#hasDebugger; looks++) {
      if (existsSync(file)) {
        const outcome = readFileSync(file, 'utf8');
        retryWhileBusy(() => rmSync(file, { force: true }));
        return outcome;
      }
      sleepSync(Math.min(looks, MAX_POLL_SLEEP_MS));
    }
    return undefined;
  }

  /**
   * Whether the debugger is running. The pid file alone doesn't prove that, because a killed debugger can't remove it.
   */
  get #hasDebugger(): boolean {
    try {
      return process.kill(Number(readFileSync(`${this.#path}/${PID_FILE}`, 'utf8')), 0);
    } catch {
      return false;
    }
  }
}
