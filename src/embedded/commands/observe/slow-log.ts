/** The SLOWLOG command. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { subcommandSyntaxError } from '../../../base/error-reply.ts';
import { ErrorReply, OK, type Reply } from '../../../base/reply.ts';
import { boundedArg } from '../../core/command/argument.ts';
import type { CommandSpec } from '../../core/command/command.ts';
import type { CommandLog, LogEntry } from '../../core/observe/command-log.ts';
import { command, containerCommand } from '../../core/run/handler.ts';
import { helpCommand } from '../../core/run/help.ts';

const BAD_COUNT = new ErrorReply('ERR count should be greater than or equal to -1');
const DEFAULT_COUNT = 10;
const INT64_MAX = 2 ** 63;

const baseSpec = {
  group: 'server',
  since: '2.2.12',
  complexity: 'O(n) where n is the number of entries',
  flags: 'admin loading stale',
  acl: 'admin slow dangerous',
} as const satisfies Partial<CommandSpec>;

const get = command(
  {
    ...baseSpec,
    name: 'get',
    summary: 'Returns the newest entries of the slow log; -1 means all.',
    arity: -2,
    tips: ['request_policy:all_nodes', 'nondeterministic_output'],
    syntax: '[count]',
    history: ['4.0.0 Entries include the address and name of the client.'],
  },
  ({ server }, argv) => {
    if (argv.length > 3) throw subcommandSyntaxError('slowlog', argv[1]);
    return newestEntries(
      server.observer.logs.slow,
      argv[2] === undefined ? DEFAULT_COUNT : countArg(argv[2]),
    );
  },
);

/**
 * Parses the number of entries to return; -1 means all.
 * @throws ErrorReply if the argument is not an integer of at least -1
 */
export function countArg(text: ByteString): number {
  return boundedArg(text, -1, INT64_MAX, BAD_COUNT);
}

export function newestEntries(log: CommandLog, count: number): Reply {
  return log.newestEntries(count === -1 ? Number.MAX_SAFE_INTEGER : count).map(entryReply);
}

function entryReply({ id, atMs, microsOrBytes, argv, addr, clientName }: LogEntry): Reply {
  return [id, Math.floor(atMs / 1000), microsOrBytes, argv, bytes(addr) as ByteString, clientName];
}

const len = command(
  {
    ...baseSpec,
    name: 'len',
    summary: 'Returns how many entries the slow log has.',
    complexity: 'O(1)',
    arity: 2,
    tips: ['request_policy:all_nodes', 'response_policy:agg_sum', 'nondeterministic_output'],
    syntax: '',
  },
  ({ server }) => server.observer.logs.slow.length,
);

const reset = command(
  {
    ...baseSpec,
    name: 'reset',
    summary: 'Empties the slow log.',
    arity: 2,
    tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
    syntax: '',
  },
  ({ server }) => {
    server.observer.logs.slow.clear();
    return OK;
  },
);

const help = helpCommand('SLOWLOG', { group: 'server', acl: 'slow', since: '6.2.0' }, [
  'GET [<count>]',
  '    Show the newest entries: 10 by default, -1 for all. Each has an ID, a timestamp, the',
  '    duration in microseconds, the arguments, and the address and name of the client.',
  'LEN',
  '    Count the entries.',
  'RESET',
  '    Empty the log.',
]);

export const slowlog = containerCommand({
  ...baseSpec,
  name: 'slowlog',
  summary: 'Shows the log of slow commands.',
  complexity: 'Depends on the subcommand',
  arity: -2,
  flags: '',
  acl: 'slow',
  syntax: '',
  subcommands: [get, len, reset, help],
});
