/**
 * `tidelock bundle --watch`. It polls the few files involved, because `fs.watch` misses changes in containers and on
 * network drives, and loses a file that an editor saves by renaming.
 */
import { statSync } from 'node:fs';
import { describeSystemError } from '../../base/system-error.ts';

const FILE_POLL_INTERVAL_MS = 200;
/** Searching for new files costs more than checking the known ones, so it is done on every fifth poll. */
const POLLS_PER_FILE_SEARCH = 5;

interface WatchOptions {
  /** Returns the input files. */
  listInputs(): Promise<readonly string[]>;
  /** Writes the output, and calls `onFile` with each file that it depends on. */
  build(files: readonly string[], onFile: (path: string) => void): Promise<void>;
  /** The name of the output, for messages. */
  readonly output: string;
}

function readFileStamp(path: string): string {
  const { mtimeMs, ctimeMs, size } = statSync(path, { throwIfNoEntry: false }) ?? {};
  return `${mtimeMs} ${ctimeMs} ${size}`;
}

/**
 * Builds now and after every change, until the process is stopped. A failed build is reported, and watching goes on.
 * @throws Error if the paths are wrong from the start
 */
export async function watch({ listInputs, build, output }: WatchOptions): Promise<never> {
  let files = await listInputs();
  let built: readonly string[] | undefined;
  /** The state of each file from just before it was read, so that a change during a build isn't missed. */
  const states = new Map<string, string>();
  for (let polls = 1; ; polls++) {
    if (
      built?.join('\n') !== files.join('\n') ||
      [...states].some(([path, state]) => readFileStamp(path) !== state)
    ) {
      built = files;
      states.clear();
      await build(files, (path) => void (states.has(path) || states.set(path, readFileStamp(path)))).then(
        () => console.error(`Updated ${output}. Watching for changes…`),
        (error: unknown) =>
          console.error(`${describeSystemError(error)}\nDid not update ${output}. Watching for changes…`),
      );
    }
    await new Promise((resolve) => setTimeout(resolve, FILE_POLL_INTERVAL_MS));
    // Without any script, the build reports that it found none.
    if (polls % POLLS_PER_FILE_SEARCH === 0) files = await listInputs().catch(() => []);
  }
}
