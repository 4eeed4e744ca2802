/** A command that writes where the flag `no-writes` holds, also in a function that is called. */
import { error, type Report } from '../finding/rule.ts';

export const WRITE_IN_READONLY = error('a write command in a script or function with the `no-writes` flag');

/** `what` says what happens: `SET writes`, `this calls SET`. */
export function reportWriteInReadonly(what: string, at: number, report: Report): void {
  report('write-in-readonly', at, `${what}, which the no-writes flag forbids; remove the flag or the write`);
}
