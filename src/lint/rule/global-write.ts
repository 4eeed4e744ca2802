/** Finds assignments to global variables, and to tables that scripts cannot change. */

import { insert } from '../finding/fix.ts';
import { error, type Report } from '../finding/rule.ts';
import { HOLE } from '../syntax/hole.ts';
import type { Settings } from '../value/frame.ts';

export const GLOBAL_WRITE = error('an assignment to a global or to a read-only table');

/** `x = 1` without `local` */
export function checkGlobalWrite(
  name: string,
  at: number,
  { declared, report }: Pick<Settings, 'declared' | 'report'>,
): void {
  if (!declared.has(name) && !name.includes(HOLE))
    report('global-write', at, `'${name}' is global, and scripts cannot set globals: declare it with local`, {
      name,
      fix: insert('Declare it with local', at, 'local '),
    });
}

/** `string.trim = …` */
export function reportTableWrite(name: string, at: number, report: Report): void {
  report('global-write', at, `scripts cannot change the table ${name}`);
}
