/** Moves diagnostics from positions in a script to positions in the user's files. */
import { type Fix, mapFix } from '../../lint/diagnostic/fix.ts';
import type { LineAndColumn } from '../../lint/diagnostic/position.ts';
import type { Diagnostic, Finding } from '../../lint/lint.ts';
import { rewriteOpeningLineNumber } from '../../lint/rule/syntax.ts';
import type { FilePlace } from '../embedded/source/file-position.ts';

/** A diagnostic from `lintProject`: a problem, the file that contains it, and a quick fix if there is one. */
export interface FileDiagnostic extends Finding {
  /** The file's path as you passed it, with forward slashes. */
  readonly file: string;
  /** Set if the script doesn't compile. No other rule has checked it, so there may be more problems. */
  readonly isFatal?: boolean;
  /** A quick fix, if the rule offers one. Lines and columns start at 1, and each edit's `end` is exclusive. */
  readonly fix?: Fix<FilePlace>;
}

/** Maps a diagnostic to the user's file. `locate` converts a position in the script to a position in a file. */
export function toFileDiagnostic(
  diagnostic: Diagnostic,
  locate: (position: LineAndColumn) => FilePlace,
): FileDiagnostic {
  const { severity, rule, message, isFatal, fix } = diagnostic;
  const { file, line, column } = locate(diagnostic);
  const describeLine = (other: number): string => {
    const place = locate({ line: other, column: 1 });
    return place.file === file ? `line ${place.line}` : `${place.file}:${place.line}`;
  };
  return {
    ...{ file, line, column, severity, rule },
    message: isFatal ? rewriteOpeningLineNumber(message, describeLine) : message,
    ...(isFatal && { isFatal }),
    ...(fix && { fix: mapFix(fix, locate) }),
  };
}
