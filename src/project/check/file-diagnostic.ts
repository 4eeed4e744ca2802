/** Moves diagnostics from positions in a script to positions in the user's files. */
import { type Fix, mapFix } from '../../lint/finding/fix.ts';
import type { Place } from '../../lint/finding/place.ts';
import type { Diagnostic, Finding } from '../../lint/lint.ts';
import { translateOpeningLine } from '../../lint/rule/syntax.ts';
import type { FilePlace } from '../embedded/text.ts';

/** A problem in a file of the project. */
export interface FileDiagnostic extends Finding {
  /** The path as it was given, with forward slashes. */
  readonly file: string;
  /** The script does not compile, so no other rule has run on it. */
  readonly isFatal?: boolean;
  /** A change that removes the problem. Lines and columns count from 1, and `end` is exclusive. */
  readonly fix?: Fix<FilePlace>;
}

/** `locate` translates a position in the script. */
export function placeInFile(diagnostic: Diagnostic, locate: (place: Place) => FilePlace): FileDiagnostic {
  const { severity, rule, message, isFatal, fix } = diagnostic;
  const { file, line, column } = locate(diagnostic);
  const describeLine = (other: number): string => {
    const place = locate({ line: other, column: 1 });
    return place.file === file ? `line ${place.line}` : `${place.file}:${place.line}`;
  };
  return {
    ...{ file, line, column, severity, rule },
    message: isFatal ? translateOpeningLine(message, describeLine) : message,
    ...(isFatal && { isFatal }),
    ...(fix && { fix: mapFix(fix, locate) }),
  };
}
