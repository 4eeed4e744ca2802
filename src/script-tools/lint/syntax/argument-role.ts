/** Tells a command's keys from its other arguments, with the key specs and the syntax in the command table. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { commandTable } from '../../../embedded/commands/table.ts';
import type { Command } from '../../../embedded/core/command/command.ts';
import { keyPositions } from '../../../embedded/core/command/key-spec.ts';
import { resolveSubcommand } from '../../../embedded/core/command/request.ts';
import { type Request, textOf } from './request.ts';
import type { Expression } from './tree.ts';

/** Stands in for an argument that isn't a constant. It can't be mistaken for a number or an option. */
export const UNKNOWN_ARGUMENT = bytes('\0');

/** A request that was looked up in the command table. Positions count from the command name, which is 0. */
export interface ArgumentRoles {
  readonly command: Command;
  /** The value of each word that is a constant. */
  readonly constantValues: readonly (ByteString | undefined)[];
  readonly keyPositions: readonly number[];
}

/** Returns undefined for an unknown command, or if the source doesn't show which arguments are keys. */
export function findArgumentRoles({ name, args }: Request): ArgumentRoles | undefined {
  const constantValues = [name, ...args.map(textOf)].map((text) =>
    text === undefined ? undefined : bytes(text),
  );
  const argv: [ByteString, ...ByteString[]] = [
    bytes(name),
    ...constantValues.slice(1).map((text) => text ?? UNKNOWN_ARGUMENT),
  ];
  const container = commandTable.get(name);
  const command = container && resolveSubcommand(container, argv);
  if (command?.keys === undefined) return undefined;
  // A trailing call, such as `unpack`, may add arguments, which moves keys that are counted from the end.
  const isOpen = ['call', 'method', 'varargs'].includes(args.at(-1)?.kind ?? '');
  if (isOpen && command.keys.some(({ find }) => find.kind === 'range' && find.lastKey < 0)) return undefined;
  const positions = keyPositions(command.keys, argv) ?? [];
  return positions.length === 0 ? undefined : { command, constantValues, keyPositions: positions };
}

/** Returns a request's first key, which isn't its first argument in commands such as `MEMORY USAGE` and `XREAD`. */
export function firstKeyOf(request: Request): Expression | undefined {
  return request.args[Math.min(...(findArgumentRoles(request)?.keyPositions ?? [1])) - 1];
}
