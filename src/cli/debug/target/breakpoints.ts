/**
 * The user's breakpoints, by source file and line. They persist between runs, and are applied again to each script that
 * is opened or reloaded.
 */
import { existsSync } from 'node:fs';
import { bytes, fromText, toText } from '../../../base/bytes.ts';
import {
  type ExpandedScript,
  type LineOrigin,
  lineOf,
} from '../../../embedded/scripting/include/expanded-script.ts';
import { Expression } from '../../../script-tools/debugger/expression.ts';
import { findSyntaxError } from '../../../script-tools/debugger/expression-check.ts';
import type { ScriptDebugger } from '../../../script-tools/debugger/script-debugger.ts';
import { isSourceFile } from '../../../script-tools/project/embedded/source/script-selector.ts';
import { codeLineAt, filesOf, findSourceFile } from './code-line.ts';

export interface Breakpoint extends LineOrigin {
  /**
   * A Lua expression that must be true for the breakpoint to pause. Without a condition, the breakpoint always pauses.
   */
  readonly condition?: string | undefined;
}

/** A breakpoint's line in the assembled script, or the reason why it can't be set. */
export type BreakpointResolution = { readonly line: number } | UnresolvedBreakpoint;

interface UnresolvedBreakpoint {
  readonly problem: string;
  /** `elsewhere` means that the location isn't in this script, but may be in another one. */
  readonly cause: 'condition' | 'place' | 'elsewhere';
}

/** The status of a breakpoint that isn't in the open script. */
export const PENDING_MESSAGE = 'pending until your program calls that script';

/** A script that is open in the debugger, with its source files. */
export interface ScriptWithSource {
  readonly script: ScriptDebugger;
  readonly expanded: ExpandedScript;
}

export class Breakpoints<Kind extends Breakpoint = Breakpoint> {
  all: readonly Kind[] = [];

  /** Replaces a script's breakpoints with the current ones, and returns where each was placed. */
  applyTo(opened: ScriptWithSource): readonly BreakpointResolution[] {
    const { breakpoints } = opened.script.navigator;
    breakpoints.clear();
    return this.all.map((each) => {
      const placed = locateBreakpoint(each, opened);
      if ('line' in placed)
        breakpoints.set(
          placed.line,
          each.condition === undefined ? undefined : new Expression(fromText(each.condition)),
        );
      return placed;
    });
  }
}

/**
 * Finds a breakpoint's line in the script. A breakpoint on a line without code moves to the next line that has some.
 */
export function locateBreakpoint(
  { file: name, line: wanted, condition }: Breakpoint,
  { script, expanded }: ScriptWithSource,
): BreakpointResolution {
  const file = findSourceFile(expanded, name);
  if (file === undefined) {
    const cause = existsSync(name) ? 'elsewhere' : 'place';
    return { problem: `${filesOf(expanded)[0]} does not include ${name}`, cause };
  }
  const place = { file, line: wanted };
  const line = codeLineAt(script, expanded, place);
  if (line === undefined)
    return isSourceFile(file) && lineOf(expanded, place) === undefined
      ? { problem: `line ${wanted} of ${file} is not in this script`, cause: 'elsewhere' }
      : { problem: `${file} has no code at or after line ${wanted}`, cause: 'place' };
  const problem = condition === undefined ? undefined : script.validateExpression(fromText(condition), line);
  return problem === undefined ? { line } : { problem: invalidConditionMessage(problem), cause: 'condition' };
}

/**
 * Checks a breakpoint whose script isn't known yet. Returns an error message for a missing file or a syntax error in
 * the condition.
 */
export function checkPendingBreakpoint({ file, condition }: Breakpoint): string | undefined {
  if (!existsSync(file)) return `${file} does not exist`;
  const problem = condition === undefined ? undefined : findSyntaxError(fromText(condition));
  return problem === undefined ? undefined : invalidConditionMessage(problem);
}

function invalidConditionMessage(problem: string): string {
  return `invalid condition: ${toText(bytes(problem))}`;
}
