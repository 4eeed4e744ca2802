/** Finds local variables and functions that a script does not use. */

import { type Report, styleRule } from '../diagnostic/rule.ts';
import type { Chunk } from '../syntax/tree.ts';

export const UNUSED_LOCAL = styleRule('a local variable or function that is never used');

export function checkUnusedLocal(chunk: Chunk, report: Report): void {
  if (isFragment(chunk)) return;
  for (const variables of chunk.variablesByLocalStatement) {
    // In `local a, b = f()`, an unused `a` is needed to get at `b`.
    const lastUsed = variables.findLastIndex(({ readCount }) => readCount > 0);
    for (const { kind, name, at } of variables.slice(lastUsed + 1)) {
      if (name.startsWith('_')) continue;
      const what = kind === 'function' ? 'function' : 'variable';
      report('unused-local', at, `the ${what} '${name}' is never used; remove it, or start its name with _`, {
        name,
      });
    }
  }
}

/** Whether a file only declares local variables and functions. Such a file is meant to be included in other scripts. */
function isFragment({ block: { statements } }: Chunk): boolean {
  return statements.every(({ kind }) => kind === 'function' || kind === 'local');
}
