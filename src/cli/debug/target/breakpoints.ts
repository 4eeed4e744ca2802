/**
 * Breakpoints: where the user wants scripts to stop, by file and line. They outlive a run: a script that is opened again, or
 * the next one, gets those of its files.
 */
import { existsSync } from 'node:fs';
import { bytes, fromText, toText } from '../../../base/bytes.ts';
import { isProgram } from '../../../project/embedded/read-programs.ts';
import { Expression } from '../../../script/debugger/expression.ts';
import { syntaxMistake } from '../../../script/debugger/expression-check.ts';
import type { ScriptDebugger } from '../../../script/debugger/script-debugger.ts';
import { lineOf, type Origin, type WholeScript } from '../../../script/include/whole-script.ts';
import { codeLineAt, fileNamed, filesOf } from './code-line.ts';

export interface Breakpoint extends Origin {
  /** An expression; without one, the script stops always. */
  readonly condition?: string | undefined;
}

/** The line of the whole script where a breakpoint is, or why it cannot be there. */
export type Placed = { readonly line: number } | Misplaced;

interface Misplaced {
  readonly mistake: string;
  /** `elsewhere`: its place is not in this script, but may be in another one. */
  readonly cause: 'condition' | 'place' | 'elsewhere';
}

/** Of a breakpoint that is in no script that is open. */
export const LATER = 'when the program calls a script there';

/** A script that is open, with its files. */
export interface Opened {
  readonly script: ScriptDebugger;
  readonly whole: WholeScript;
}

export class Breakpoints<Kind extends Breakpoint = Breakpoint> {
  all: readonly Kind[] = [];

  /** Replaces those of a script by the ones that are wanted now. Returns for each of them where it is. */
  applyTo(opened: Opened): readonly Placed[] {
    const { breakpoints } = opened.script.navigator;
    breakpoints.clear();
    return this.all.map((each) => {
      const placed = placeOf(each, opened);
      if ('line' in placed)
        breakpoints.set(
          placed.line,
          each.condition === undefined ? undefined : new Expression(fromText(each.condition)),
        );
      return placed;
    });
  }
}

/** A breakpoint moves to the next line that has code. */
export function placeOf(
  { file: name, line: wanted, condition }: Breakpoint,
  { script, whole }: Opened,
): Placed {
  const file = fileNamed(whole, name);
  if (file === undefined) {
    const cause = existsSync(name) ? 'elsewhere' : 'place';
    return { mistake: `${filesOf(whole)[0]} does not include ${name}`, cause };
  }
  const place = { file, line: wanted };
  const line = codeLineAt(script, whole, place);
  if (line === undefined)
    return isProgram(file) && lineOf(whole, place) === undefined
      ? { mistake: `line ${wanted} of ${file} is not in this script`, cause: 'elsewhere' }
      : { mistake: `${file} has no code from line ${wanted} on`, cause: 'place' };
  const mistake = condition === undefined ? undefined : script.mistakeIn(fromText(condition), line);
  return mistake === undefined ? { line } : { mistake: cannotHold(mistake), cause: 'condition' };
}

/** What can be said against a breakpoint before its script is known. */
export function earlyMistake({ file, condition }: Breakpoint): string | undefined {
  if (!existsSync(file)) return `there is no file ${file}`;
  const mistake = condition === undefined ? undefined : syntaxMistake(fromText(condition));
  return mistake === undefined ? undefined : cannotHold(mistake);
}

function cannotHold(mistake: string): string {
  return `the condition cannot hold: ${toText(bytes(mistake))}`;
}
