/** Tells a script from a command among the words that a user gives. */
import { statSync } from 'node:fs';
import { splitProgramWord } from '../../../script/program-word.ts';

/** The bits of a file that can be run. */
const ANYBODY_RUNS = 0o111;

/** A file is or has a script, as `src/limit.ts:TAKE`, unless it can be run. Anything else is a command. */
export function isScript(word: string): boolean {
  if (/\.lua$/i.test(word) || splitProgramWord(word)?.name !== undefined) return true;
  const found = statSync(word, { throwIfNoEntry: false });
  return found !== undefined && !found.isDirectory() && (found.mode & ANYBODY_RUNS) === 0;
}
