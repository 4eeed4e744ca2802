/** Adds tidelock's setup files to the configuration of a test runner. */
import { readdirSync } from 'node:fs';
import { threadId } from 'node:worker_threads';
import { oncePerProcess } from '../test-tools/intercept/base/realm.ts';
import {
  appendToRunFile,
  findRunDirectory,
  readRunFile,
  setRunDirectory,
} from '../test-tools/intercept/base/run-directory.ts';

/** Puts a file at the start of an option that takes one file or several. */
export function prependFile(file: string, others: string | readonly string[] = []): string[] {
  return [file, ...[others].flat().filter((each) => each !== file)];
}

/** Whether a configuration of Vitest 2 or earlier has several projects. */
export function hasVitestWorkspace({
  root = '.',
  workspace,
}: {
  readonly root?: string;
  readonly workspace?: unknown;
} = {}): boolean {
  return (
    workspace !== undefined || readdirSync(root).some((name) => /^vitest\.(workspace|projects)\./.test(name))
  );
}

/** Says that tidelock has overridden one of the user's settings. Of all the workers in a run, only the first prints it. */
export function announceOverride(action: string): void {
  oncePerProcess(action, () => {
    const { TIDELOCK_RUN } = process.env;
    if (TIDELOCK_RUN && findRunDirectory() === undefined) setRunDirectory(TIDELOCK_RUN);
    const [file, claim] = [action.replace(/\W+/g, '-'), `${process.pid} ${threadId}\n`];
    appendToRunFile(file, claim);
    if ((readRunFile(file) ?? claim).startsWith(claim))
      process.stderr.write(
        `tidelock ${action}, so that tests can't reach your real Redis. If they should, pass { redirect: false }.\n`,
      );
  });
}
