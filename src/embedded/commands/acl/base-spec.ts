/** Metadata shared by the ACL subcommands. */
import type { CommandSpec } from '../../core/command/command.ts';

/** Metadata for the subcommands that manage users. */
export const adminSpec = {
  group: 'server',
  since: '6.0.0',
  complexity: 'O(n) where n is the number of users or rules.',
  flags: 'admin noscript loading stale',
  acl: 'admin slow dangerous',
} as const satisfies Partial<CommandSpec>;

/** Metadata for the subcommands that every user may call. */
export const unrestrictedSpec = {
  ...adminSpec,
  flags: 'noscript loading stale',
  acl: 'slow',
} as const satisfies Partial<CommandSpec>;
