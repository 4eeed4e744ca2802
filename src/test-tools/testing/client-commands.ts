/**
 * Command overrides for test clients. A server without a password accepts any credentials, because the application
 * under test may be configured with some. A Sentinel client is told about a master without replicas.
 */
import { bytes } from '../../base/bytes.ts';
import { ErrorReply, MapReply, OK, type Reply } from '../../base/reply.ts';
import { type Argv, arg } from '../../embedded/core/command/command.ts';
import type { CommandsByName } from '../../embedded/core/command/command-table.ts';
import type { Core } from '../../embedded/core/core.ts';
import type { Context } from '../../embedded/core/run/context.ts';
import { command, handlerOf } from '../../embedded/core/run/handler.ts';
import { ANY_PASSWORD, recordGuess } from './failure-note.ts';

/** The address that is reported to cluster and Sentinel clients. */
export type NodeAddress = {
  readonly host: string;
  readonly port: number;
};

/** Returns the command table for a client of a standalone server. */
export function createStandaloneCommands(core: Core): CommandsByName {
  return {
    get(name) {
      const row = core.commands.get(name);
      if (row === undefined || !(name === 'auth' || name === 'hello')) return row;
      const handler = (ctx: Context, argv: Argv): Reply => {
        if (core.config.requirepass !== '') return handlerOf(row)?.(ctx, argv) as Reply;
        const kept = name === 'auth' ? undefined : withoutCredentials(argv);
        if (kept !== argv) recordGuess(core, ANY_PASSWORD);
        return kept === undefined ? OK : (handlerOf(row)?.(ctx, kept) as Reply);
      };
      return { ...row, handler };
    },
  };
}

/** Removes `AUTH username password` from a HELLO command. */
function withoutCredentials(argv: Argv): Argv {
  const at = argv.findIndex((arg, index) => index > 1 && arg.toUpperCase() === 'AUTH');
  return at < 0 ? argv : ([...argv.slice(0, at), ...argv.slice(at + 3)] as unknown as Argv);
}

const sentinelRow = command(
  {
    name: 'sentinel',
    summary: 'Tells a client about a master.',
    since: '2.8.4',
    group: 'server',
    complexity: 'O(1)',
    arity: -2,
    flags: 'loading stale',
    acl: 'slow',
    syntax: 'subcommand',
  },
  () => OK,
);

/** Returns the command table for a Sentinel client. The same server acts as both the sentinel and the master. */
export function createSentinelCommands(core: Core, master: NodeAddress): CommandsByName {
  const commands = createStandaloneCommands(core);
  return {
    get(name) {
      if (name !== 'sentinel') return commands.get(name);
      return { ...sentinelRow, handler: (_ctx, argv) => replyToSentinelCommand(master, argv) };
    },
  };
}

function replyToSentinelCommand({ host, port }: NodeAddress, argv: Argv): Reply {
  const fields = { name: argv[2] ?? '', ip: host, port: String(port), flags: 'master' };
  const master = new MapReply(Object.entries(fields).flat().map(bytes));
  const subcommand = arg(argv, 1).toLowerCase();
  switch (subcommand) {
    case 'master':
      return master;
    case 'masters':
      return [master];
    case 'get-master-addr-by-name':
      return [bytes(host), bytes(String(port))];
    case 'replicas':
    case 'slaves':
    case 'sentinels':
      return [];
    default:
      return new ErrorReply(`ERR unknown subcommand '${arg(argv, 1)}'. Try SENTINEL HELP.`);
  }
}
