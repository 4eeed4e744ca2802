/**
 * Guesses which request was responsible when a batch of normally fast requests was slow. There is no way to know, so we
 * pick the request with the largest value.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import type { Database } from '../../keyspace/database.ts';
import { estimateFreedBytes } from '../../keyspace/value/value.ts';
import { type Command, FLAGS } from '../command/command.ts';
import type { CommandTable } from '../command/command-table.ts';
import { resolveSubcommand } from '../command/request.ts';
import { withoutSecrets } from './redaction.ts';
import type { Stats } from './stats.ts';

/** A request for the slow log. */
export interface SlowRequest {
  readonly argv: readonly ByteString[];
  readonly durationMs: number;
}

/** Returns the request that was most likely slow, or undefined if all of them are exempt from the slow log. */
export function guessSlowestRequest(
  { commands, stats }: { readonly commands: CommandTable; readonly stats: Stats },
  db: Database,
  { requests, ms }: { readonly requests: readonly (readonly ByteString[])[]; readonly ms: number },
): SlowRequest | undefined {
  const calls = requests.flatMap((argv) => {
    const found = commands.find(argv[0]!);
    const command = found && resolveSubcommand(found, argv);
    return command === undefined || (command.mask & FLAGS.skip_slowlog) !== 0
      ? []
      : { command, argv, bytes: requestAndValueSize(db, argv), usualMs: averageCallMs(stats, command) };
  });
  const [first, ...others] = calls.sort((a, b) => b.bytes - a.bytes);
  if (first === undefined) return undefined;
  const argv = withoutSecrets(first.command, first.argv);
  return {
    argv: others.length === 0 ? argv : [...argv, bytes(`... (or one of ${others.length} requests with it)`)],
    durationMs: ms - others.reduce((sum, other) => sum + other.usualMs, 0),
  };
}

/** Returns the size of a request's arguments plus the value of its first key. */
function requestAndValueSize(db: Database, argv: readonly ByteString[]): number {
  const value = argv[1] === undefined ? undefined : db.peek(argv[1]);
  return argv.reduce((sum, { length }) => sum + length, value === undefined ? 0 : estimateFreedBytes(value));
}

function averageCallMs(stats: Stats, command: Command): number {
  return stats.totalMicrosOf(command) / 1000 / Math.max(1, stats.callCountsByCommandId[command.id]!);
}
