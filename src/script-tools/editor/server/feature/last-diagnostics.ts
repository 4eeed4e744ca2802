/**
 * Keeps diagnostics from flickering while the user types. A half-typed script often doesn't compile, and then the lint
 * rules can't run. So this module remembers the diagnostics from the last version that compiled, and keeps showing
 * those on unchanged lines.
 */
import type { Diagnostic } from 'vscode-languageserver/node';

/** A version of a file and its diagnostics. */
interface CheckedVersion {
  readonly lines: readonly string[];
  readonly diagnostics: readonly Diagnostic[];
}

export class LastDiagnostics {
  readonly #lastVersionByPath = new Map<string, CheckedVersion>();

  /** Returns the diagnostics to show for a Lua file, given its current lines and diagnostics. */
  update(path: string, now: CheckedVersion, compiles: boolean): readonly Diagnostic[] {
    const last = this.#lastVersionByPath.get(path);
    if (compiles) {
      this.#lastVersionByPath.set(path, now);
      return now.diagnostics;
    }
    return last === undefined ? now.diagnostics : [...now.diagnostics, ...shiftDiagnostics(last, now.lines)];
  }

  forget(path: string): void {
    this.#lastVersionByPath.delete(path);
  }
}

/** Returns the old diagnostics that are before or after the edited lines, moved to their new line numbers. */
function shiftDiagnostics(
  { lines, diagnostics }: CheckedVersion,
  now: readonly string[],
): readonly Diagnostic[] {
  const shorter = Math.min(lines.length, now.length);
  let before = 0;
  while (before < shorter && lines[before] === now[before]) before++;
  let after = 0;
  while (after < shorter - before && lines.at(-1 - after) === now.at(-1 - after)) after++;
  const more = now.length - lines.length;
  return diagnostics.flatMap((each) => {
    const { start, end } = each.range;
    if (start.line < before) return [each];
    if (start.line < lines.length - after) return [];
    const range = { start: { ...start, line: start.line + more }, end: { ...end, line: end.line + more } };
    return [{ ...each, range }];
  });
}
