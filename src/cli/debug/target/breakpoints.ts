/**
 * Breakpoints: where the user wants scripts to stop, by file and line. They outlive a run: a script that is opened again, or
 * the next one, gets those of its files.
 */
import { bytes, fromText, toText } from '../../../base/bytes.ts';
import { Expression } from '../../../script/debug/expression.ts';
import type { ScriptDebugger } from '../../../script/debug/script-debugger.ts';
import type { Origin, WholeScript } from '../../../script/include/include.ts';
import { codeLineAt, fileNamed, filesOf } from './code-line.ts';

export interface Breakpoint extends Origin {
  /** An expression; without one, the script stops always. */
  readonly condition?: string | undefined;
}

/** The line of the whole script where a breakpoint is, or why it cannot be there. */
export type Placed = { readonly line: number } | { readonly mistake: string };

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
  if (file === undefined) return { mistake: `${filesOf(whole)[0]} does not include ${name}` };
  const line = codeLineAt(script, whole, { file, line: wanted });
  if (line === undefined) return { mistake: `${file} has no code from line ${wanted} on` };
  const mistake = condition === undefined ? undefined : script.mistakeIn(fromText(condition), line);
  return mistake === undefined
    ? { line }
    : { mistake: `the condition cannot hold: ${toText(bytes(mistake))}` };
}
