/** The command flags that apply to a request (getCommandFlags in Redis). */
import type { QueuedCommand } from '../client/session.ts';
import { FLAGS } from '../command/command.ts';
import type { Server } from './server.ts';

const DECLARABLE_FLAGS = FLAGS.write | FLAGS.may_replicate | FLAGS.denyoom | FLAGS.stale;

/**
 * Returns the command's FLAGS mask, adjusted for a script or function that declares flags. The server thus refuses such a
 * script as it refuses a write command, and aborts its transaction before any part has run.
 */
export function requestFlagsOf(
  { scripts }: Pick<Server, 'scripts'>,
  { command, argv }: QueuedCommand,
): number {
  const isScript = (command.mask & FLAGS.skip_monitor) !== 0;
  const declared = isScript ? scripts.get()?.findDeclaredFlags(command, argv) : undefined;
  if (declared === undefined) return command.mask;
  const mask = (command.mask & ~DECLARABLE_FLAGS) | (declared.has('allow-stale') ? FLAGS.stale : 0);
  if (declared.has('no-writes')) return mask;
  return mask | FLAGS.write | (declared.has('allow-oom') ? 0 : FLAGS.denyoom);
}
