/** Finds commands that keep all clients waiting. */
import { type Report, warning } from '../finding/rule.ts';
import type { Request } from '../syntax/request.ts';

export const SLOW_COMMAND = warning('the KEYS command, which blocks the server while it scans every key');

export function checkSlowCommand({ name, at }: Request, report: Report): void {
  if (name === 'keys')
    report(
      'slow-command',
      at,
      'KEYS looks at every key of the server while all clients wait: keep their names in a set, or use SCAN in the program',
      { cause: name },
    );
}
