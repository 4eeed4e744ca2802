/**
 * Finds the keys that a request may write. This code is kept out of request.ts so that an engine doesn't have to load
 * it to run its first command.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { FLAGS } from './command.ts';
import type { CommandTable } from './command-table.ts';
import { keyPositions } from './key-spec.ts';
import { resolveSubcommand } from './request.ts';

/**
 * Returns all keys of a write command, including those it only reads. Returns `any` for a keyless write such as
 * FLUSHALL.
 */
export function keysWrittenBy(
  commands: CommandTable,
  argv: readonly ByteString[],
): readonly ByteString[] | 'any' {
  const found = commands.find(argv[0]!);
  const command = found && resolveSubcommand(found, argv);
  if (command === undefined || (command.mask & FLAGS.write) === 0) return [];
  const positions = keyPositions(command.keys ?? [], argv) ?? [];
  return positions.length === 0 ? 'any' : positions.map((position) => argv[position]!);
}
