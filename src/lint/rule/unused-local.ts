/** Finds local variables and functions that a script does not use. */

import { type Report, warning } from '../finding/rule.ts';
import type { Chunk } from '../syntax/tree.ts';

export const UNUSED_LOCAL = warning('a local variable or function that is never used');

export function checkUnusedLocal(chunk: Chunk, report: Report): void {
  if (isFragment(chunk)) return;
  for (const variables of chunk.locals) {
    // `local a, b = f()` needs an `a` for the sake of `b`.
    const lastUsed = variables.findLastIndex(({ reads }) => reads > 0);
    for (const { kind, name, at } of variables.slice(lastUsed + 1)) {
      if (name.startsWith('_')) continue;
      const what = kind === 'function' ? 'function' : 'variable';
      report('unused-local', at, `the ${what} '${name}' is never used; remove it, or start its name with _`, {
        name,
      });
    }
  }
}

/** A file with nothing but local functions is made to be included in others. */
function isFragment({ block: { statements } }: Chunk): boolean {
  return statements.every(({ kind }) => kind === 'function' || kind === 'local');
}
