/** Valkey's COMMANDLOG: the slow log, plus the logs of large requests and large replies. */

import type { ByteString } from '../../../base/bytes.ts';
import { ErrorReply, OK } from '../../../base/reply.ts';
import { isKeyword } from '../../core/command/argument.ts';
import type { CommandSpec } from '../../core/command/command.ts';
import type { CommandLog, CommandLogName } from '../../core/observe/command-log.ts';
import { command, containerCommand } from '../../core/run/handler.ts';
import { helpCommand } from '../../core/run/help.ts';
import type { Server } from '../../core/run/server.ts';
import { countArg, newestEntries } from './slow-log.ts';

const LOG_NAMES: readonly CommandLogName[] = ['slow', 'large-request', 'large-reply'];
const BAD_TYPE = new ErrorReply(`ERR type should be one of the following: ${LOG_NAMES.join(', ')}`);

const baseSpec = {
  group: 'server',
  since: '',
  valkeySince: '8.1.0',
  complexity: 'O(n) where n is the number of entries',
  flags: 'admin loading stale',
  acl: 'admin slow dangerous',
} as const satisfies Partial<CommandSpec>;
const TYPE_SYNTAX = 'type(SLOW|LARGE-REQUEST|LARGE-REPLY)';

function requireLog({ observer }: Server, arg: ByteString): CommandLog {
  const name = LOG_NAMES.find((each) => isKeyword(arg, each.toUpperCase()));
  if (name === undefined) throw BAD_TYPE;
  return observer.logs[name];
}

const get = command(
  {
    ...baseSpec,
    name: 'get',
    summary: 'Returns the newest entries of a log; -1 means all.',
    arity: 4,
    tips: ['request_policy:all_nodes', 'nondeterministic_output'],
    syntax: `count ${TYPE_SYNTAX}`,
  },
  ({ server }, argv) => {
    const count = countArg(argv[2]);
    return newestEntries(requireLog(server, argv[3]), count);
  },
);

const len = command(
  {
    ...baseSpec,
    name: 'len',
    summary: 'Returns how many entries a log has.',
    complexity: 'O(1)',
    arity: 3,
    tips: ['request_policy:all_nodes', 'response_policy:agg_sum', 'nondeterministic_output'],
    syntax: TYPE_SYNTAX,
  },
  ({ server }, argv) => requireLog(server, argv[2]).length,
);

const reset = command(
  {
    ...baseSpec,
    name: 'reset',
    summary: 'Empties a log.',
    arity: 3,
    tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
    syntax: TYPE_SYNTAX,
  },
  ({ server }, argv) => {
    requireLog(server, argv[2]).clear();
    return OK;
  },
);

const help = helpCommand('COMMANDLOG', { group: 'server', acl: 'slow', since: '', valkeySince: '8.1.0' }, [
  'GET <count> <type>',
  '    Show the newest entries of a log, -1 for all. Each has an ID, a timestamp, the duration in',
  '    microseconds or the size in bytes, the arguments, and the address and name of the client.',
  'LEN <type>',
  '    Count the entries of a log.',
  'RESET <type>',
  '    Empty a log.',
  '    The types are slow, large-request and large-reply.',
]);

export const commandlog = containerCommand({
  ...baseSpec,
  name: 'commandlog',
  summary: 'Shows the slowest commands, and the largest requests and replies.',
  complexity: 'Depends on the subcommand',
  arity: -2,
  flags: '',
  acl: 'slow',
  syntax: '',
  subcommands: [get, len, reset, help],
});
