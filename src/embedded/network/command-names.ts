/**
 * Caches one NameTable per command table. All connections share it, because it learns which command names are in use.
 */
import type { Command } from '../core/command/command.ts';
import type { CommandsByName } from '../core/command/command-table.ts';
import { NameTable } from '../wire/name-table.ts';

const nameTableCache: WeakMap<CommandsByName, NameTable<Command>> = new WeakMap();

/** Returns the NameTable for these commands, which must not change afterwards. */
export function getNameTable(commands: CommandsByName): NameTable<Command> {
  const known = nameTableCache.get(commands);
  if (known !== undefined) return known;
  const names = new NameTable<Command>(commands);
  nameTableCache.set(commands, names);
  return names;
}
