/** Converts breakpoints to the form that editors display: the line to mark, or why the breakpoint isn't active. */
import { type ExpandedScript, originOf } from '../../../embedded/scripting/include/expanded-script.ts';
import {
  type Breakpoint,
  type BreakpointResolution,
  checkPendingBreakpoint,
  PENDING_MESSAGE,
} from '../target/breakpoints.ts';
import { findSourceFile } from '../target/code-line.ts';

export interface EditorBreakpoint extends Breakpoint {
  readonly id: number;
}

/** Describes a breakpoint in a script that the debugged command hasn't called yet. */
export function describePendingBreakpoint(wanted: EditorBreakpoint): object {
  return {
    id: wanted.id,
    line: wanted.line,
    verified: false,
    message: checkPendingBreakpoint(wanted) ?? PENDING_MESSAGE,
  };
}

/**
 * Describes a breakpoint in the open script. If the next line with code is inside an interpolated `${…}` fragment, the
 * breakpoint is still shown on the line where the user set it.
 */
export function describeResolvedBreakpoint(
  { id, file, line }: EditorBreakpoint,
  placed: BreakpointResolution,
  script: ExpandedScript,
): object {
  if ('problem' in placed) return { id, verified: false, message: placed.problem };
  const origin = originOf(script, placed.line);
  const isBelow = origin.file === findSourceFile(script, file) && origin.line >= line;
  return { id, verified: true, line: isBelow ? origin.line : line };
}
