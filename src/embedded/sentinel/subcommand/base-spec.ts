/** Definitions that the SENTINEL subcommands share. */
import { ErrorReply } from '../../../base/reply.ts';
import type { CommandSpec } from '../../core/command/command.ts';

export const NO_SUCH_MASTER = new ErrorReply('ERR No such master with that name');

/** The command table fields that are the same for every subcommand. */
export const baseSpec = {
  group: 'server',
  since: '2.8.4',
  complexity: 'O(1)',
  flags: 'admin',
  acl: 'admin slow dangerous',
} as const satisfies Partial<CommandSpec>;
