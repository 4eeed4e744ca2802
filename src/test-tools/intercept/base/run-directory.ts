/**
 * A temporary directory through which the processes of one test run exchange small facts, synchronously. It exists
 * under `--redirect`, the Vitest plugin and `withTidelock`, and is only created when something is written to it.
 *
 * Tests may mock `fs`, or run without a writable temporary directory, and must not fail for that. So a file that can't
 * be written or read counts as missing, and callers must treat a missing file as the safe case.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tryOrUndefined } from '../../../base/error.ts';
import { oncePerProcess } from './realm.ts';

const run = oncePerProcess<{ directory?: string }>('run directory', () => ({}));

export function findRunDirectory(): string | undefined {
  return run.directory;
}

export function setRunDirectory(directory: string): void {
  run.directory = directory;
}

export function readRunFile(name: string): string | undefined {
  return tryInDirectory((directory) => readFileSync(join(directory, name), 'utf8'));
}

export function appendToRunFile(name: string, text: string): void {
  tryInDirectory((directory) => {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    writeFileSync(join(directory, name), text, { flag: 'a' });
  });
}

/** Removes a file, or without a name the whole directory. */
export function removeRunFile(name = ''): void {
  tryInDirectory((directory) => rmSync(join(directory, name), { recursive: true, force: true }));
}

function tryInDirectory<Result>(use: (directory: string) => Result): Result | undefined {
  const { directory } = run;
  return directory === undefined ? undefined : tryOrUndefined(() => use(directory));
}
