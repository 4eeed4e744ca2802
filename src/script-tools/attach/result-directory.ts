/**
 * The directory where a process writes its results for `tidelock coverage` or `tidelock profile`, much like Node's
 * NODE_V8_COVERAGE.
 */
import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { retryWhileBusy } from '../../base/busy-file.ts';
import { RealWorld } from '../../base/world.ts';

/** Returns a getter that gives all engines in this process the same counter or profiler for a result directory. */
export function memoizeByDirectory<Tool>(make: (directory: ResultDirectory) => Tool): (path: string) => Tool {
  let present: { readonly path: string; readonly tool: Tool } | undefined;
  return (path) => {
    if (present?.path !== path) present = { path, tool: make(new ResultDirectory(path)) };
    return present.tool;
  };
}

export class ResultDirectory {
  readonly #path: string;
  /** Makes file names unique, because other processes write to the same directory. */
  readonly #fileNamePrefix = new RealWorld().randomName(8);

  constructor(path: string) {
    this.#path = path;
    mkdirSync(path, { recursive: true });
  }

  /** Creates or replaces a JSON file atomically. */
  write(name: string | number, content: object): void {
    const path = `${this.#path}/${this.#fileNamePrefix}-${name}`;
    try {
      writeFileSync(`${path}.tmp`, JSON.stringify(content));
      retryWhileBusy(() => renameSync(`${path}.tmp`, `${path}.json`));
    } catch (error) {
      // A failed write must not crash the user's application. If the directory is gone, the tidelock command has
      // already exited, so don't warn.
      if (existsSync(this.#path))
        process.emitWarning(`tidelock couldn't write the script coverage or profile: ${error}`);
    }
  }
}
