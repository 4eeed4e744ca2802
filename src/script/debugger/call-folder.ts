/**
 * CallFolder: where the processes of a program hand the calls of their scripts to `tidelock debug`, and wait for the outcome.
 *
 * The debugger runs a call in its own process, on a copy of the data: there it can go back, and has an event loop for its user.
 * A program that calls a script waits for the reply without an event loop, because engines run scripts synchronously, so its
 * thread sleeps and looks for a file now and then. Files work for this in every system, in worker threads, and through any
 * number of processes between; a socket would need another thread to wait at it.
 */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { rest, skipTime } from '../../base/event-loop.ts';
import { RealWorld } from '../../base/world.ts';

/** In the folder: the id of the debugger's process, as long as it takes calls. */
export const DEBUGGER = 'debugger.pid';

/** The files of a call by its name. A call is complete when its words are there, which are written last. */
export const callFiles = (path: string): { words: string; data: string; outcome: string } => ({
  words: `${path}.call`,
  data: `${path}.rdb`,
  outcome: `${path}.outcome`,
});

/** A file that says that the debugger does not want the calls of a script. */
export const passFile = (folder: string, script: string): string => `${folder}/${script}.pass`;

/** The first looks for the outcome follow quickly, later ones after this time, ms. */
const LONGEST_REST_MS = 20;
/** After so many looks, it makes sure that the debugger is still there. */
const LOOKS = 50;

export class CallFolder {
  readonly #path: string;
  readonly #world = new RealWorld();
  /** Other threads and processes write to the same folder. */
  readonly #prefix = this.#world.randomName(8);
  #count = 0;

  constructor(path: string) {
    this.#path = path;
  }

  /** Whether the debugger wants the calls of a script, which is known by its digest or the name of a function. */
  wants(script: string): boolean {
    return !existsSync(passFile(this.#path, script)) && existsSync(`${this.#path}/${DEBUGGER}`);
  }

  /** Hands a call over, and waits for its outcome. Undefined: it is to run here. */
  exchange<Outcome>(words: object, data: Uint8Array): Outcome | undefined {
    const path = `${this.#path}/${this.#prefix}-${++this.#count}`;
    const files = callFiles(path);
    const sinceMs = this.#world.monotonicMs();
    try {
      writeFileSync(files.data, data);
      writeFileSync(`${path}.new`, JSON.stringify(words));
      renameSync(`${path}.new`, files.words);
    } catch (error) {
      if (this.#hasDebugger) process.emitWarning(`tidelock debug gets no call of a script: ${error}`);
      return undefined;
    }
    const outcome = this.#waitFor(files.outcome);
    skipTime(this.#world.monotonicMs() - sinceMs);
    return outcome === undefined ? undefined : ((JSON.parse(outcome) as Outcome | null) ?? undefined);
  }

  #waitFor(file: string): string | undefined {
    for (let looks = 1; looks % LOOKS !== 0 || this.#hasDebugger; looks++) {
      if (existsSync(file)) {
        const outcome = readFileSync(file, 'utf8');
        rmSync(file, { force: true });
        return outcome;
      }
      rest(Math.min(looks, LONGEST_REST_MS));
    }
    return undefined;
  }

  /** It removes its id when it wants no more calls, unless it is killed. */
  get #hasDebugger(): boolean {
    try {
      return process.kill(Number(readFileSync(`${this.#path}/${DEBUGGER}`, 'utf8')), 0);
    } catch {
      return false;
    }
  }
}
