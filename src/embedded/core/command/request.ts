/** Resolves the subcommand that a request names, and checks whether a command can write. */
import type { ByteString } from '../../../base/bytes.ts';
import { type Command, FLAGS } from './command.ts';

/**
 * Returns the subcommand named by the request, or `command` itself if it has none. Undefined for an unknown subcommand.
 */
export function resolveSubcommand(command: Command, argv: readonly ByteString[]): Command | undefined {
  if (command.subcommandNamed === undefined || argv.length < 2) return command;
  return command.subcommandNamed.get(argv[1]!.toLowerCase());
}

/** Whether a command writes, or is otherwise propagated to replicas, like PUBLISH. */
export function mayWrite(command: Command): boolean {
  return (command.mask & (FLAGS.write | FLAGS.may_replicate)) !== 0;
}
