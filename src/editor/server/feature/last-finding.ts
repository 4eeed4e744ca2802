/**
 * A script that does not compile cannot be checked, and while somebody types, it often does not. What was found before stays where its
 * lines are the same, so that findings do not come and go with each keystroke.
 */
import type { Diagnostic } from 'vscode-languageserver/node';

/** A text that could be checked. */
interface Checked {
  readonly lines: readonly string[];
  readonly diagnostics: readonly Diagnostic[];
}

export class LastFindings {
  readonly #checked = new Map<string, Checked>();

  /** What to show of a Lua file that has these lines and findings now. */
  with(path: string, now: Checked, compiles: boolean): readonly Diagnostic[] {
    const last = this.#checked.get(path);
    if (compiles) {
      this.#checked.set(path, now);
      return now.diagnostics;
    }
    return last === undefined ? now.diagnostics : [...now.diagnostics, ...moved(last, now.lines)];
  }

  forget(path: string): void {
    this.#checked.delete(path);
  }
}

/** The findings in lines before and after those that have changed. */
function moved({ lines, diagnostics }: Checked, now: readonly string[]): readonly Diagnostic[] {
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
