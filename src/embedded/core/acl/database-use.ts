/** Finds the databases that a request uses, since Valkey 9 can restrict a user to specific databases. */
import type { ByteString } from '../../../base/bytes.ts';
import type { Command } from '../command/command.ts';

/**
 * A database (or all of them), and the position of the argument that names it. Position 0 means the selected database.
 */
export interface DatabaseUse {
  readonly database: number | 'all';
  readonly argIndex: number;
}

/** Commands that take database numbers as arguments. `alone` means that they don't also use the selected database. */
const DATABASE_ARGS_BY_COMMAND: Readonly<
  Record<string, { readonly positions: (argv: readonly ByteString[]) => readonly number[]; alone?: boolean }>
> = {
  select: { positions: () => [1], alone: true },
  swapdb: { positions: () => [1, 2], alone: true },
  move: { positions: () => [2] },
  copy: {
    positions: (argv) => {
      const at = argv.findIndex((arg, i) => i > 2 && arg.toLowerCase() === 'db');
      return at < 0 ? [] : [at + 1];
    },
  },
};

export function databasesUsed(
  { name, acl, keys }: Command,
  argv: readonly ByteString[],
  current: number,
): readonly DatabaseUse[] {
  if (name === 'flushall') return [{ database: 'all', argIndex: 0 }];
  const named = DATABASE_ARGS_BY_COMMAND[name];
  const usesCurrent = named?.alone !== true && (keys !== undefined || acl.split(' ').includes('keyspace'));
  const uses: DatabaseUse[] = [];
  for (const argIndex of named?.positions(argv) ?? []) {
    const arg = argv[argIndex] ?? '';
    // Skip non-numeric arguments, which the command itself rejects.
    if (/^\d+$/.test(arg)) uses.push({ database: Number(arg), argIndex });
  }
  if (usesCurrent) uses.push({ database: current, argIndex: 0 });
  return uses;
}
