/** CLIENT INFO, LIST and KILL. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply, OK, type Reply, Verbatim } from '../../../base/reply.ts';
import { clientTypeOf, formatClientLine, parseClientType } from '../../core/client/client-line.ts';
import type { Session } from '../../core/client/session.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg, type CommandSpec } from '../../core/command/command.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import type { Server } from '../../core/run/server.ts';
import { FILTER_SYNTAX, ID_NOT_POSITIVE, readFilters } from './client-filter.ts';

const INVALID_ID = new ErrorReply('ERR Invalid client ID');
const NO_SUCH_CLIENT = new ErrorReply('ERR No such client');

const baseSpec = { group: 'connection', complexity: 'O(n) where n is the number of connections' } as const;
const adminSpec = {
  ...baseSpec,
  flags: 'admin noscript loading stale',
  acl: 'admin slow dangerous connection',
} as const satisfies Partial<CommandSpec>;

export const clientInfo = command(
  {
    ...baseSpec,
    name: 'info',
    summary: 'Returns the CLIENT LIST entry for this connection.',
    since: '6.2.0',
    complexity: 'O(1)',
    arity: 2,
    flags: 'noscript loading stale',
    acl: 'slow connection',
    tips: ['nondeterministic_output'],
    syntax: '',
  },
  ({ server, session }) => new Verbatim(formatClientLine(server, session)),
);

export const clientList = command(
  {
    ...adminSpec,
    name: 'list',
    summary: 'Lists the client connections, one per line.',
    since: '2.4.0',
    arity: -2,
    tips: ['nondeterministic_output'],
    syntax: `[TYPE normal_master_replica_pubsub(NORMAL|MASTER|REPLICA|PUBSUB) +5.0.0] [ID id(client-id ...) +6.2.0] [USER username valkey+8.1.0] [ADDR addr valkey+8.1.0] [LADDR laddr valkey+8.1.0] [SKIPME skipme(YES|NO) valkey+8.1.0] [MAXAGE maxage<integer> valkey+8.1.0] ${FILTER_SYNTAX}`,
    history: [
      '2.8.12 The field `id`.',
      '6.0.0 The field `user`.',
      '7.0.0 The fields `resp`, `multi-mem`, `rbs` and `rbp`.',
      '7.0.3 The field `ssub`.',
    ],
  },
  ({ server, session: own }, argv) => {
    const wanted = parseListFilter(server, argv, own);
    let text = '';
    for (const session of server.clients.all) if (wanted(session)) text += formatClientLine(server, session);
    return new Verbatim(bytes(text));
  },
);

function parseListFilter(server: Server, argv: Argv, own: Session): (session: Session) => boolean {
  if (argv.length === 2) return () => true;
  const { filtersClientList, rejectsInvalidClientIds } = server.compat;
  const isPlain = isKeyword(argv[2], 'ID') && argv.slice(3).every((argument) => /^-?\d+$/.test(argument));
  if (!filtersClientList || (isPlain && !rejectsInvalidClientIds))
    return parseLegacyFilter(argv, rejectsInvalidClientIds ? SYNTAX_ERROR : INVALID_ID);
  const { conditions, skipsCaller = false } = readFilters(server, argv, INVALID_ID);
  return (session) =>
    !(skipsCaller && session === own) && conditions.every((condition) => condition(session));
}

/** Parses the older form of CLIENT LIST, which accepts either one TYPE or a list of IDs. */
function parseLegacyFilter(argv: Argv, invalidId: ErrorReply): (session: Session) => boolean {
  if (isKeyword(argv[2], 'TYPE') && argv.length === 4) {
    const type = parseClientType(arg(argv, 3));
    return (session) => clientTypeOf(session) === type;
  }
  if (!isKeyword(argv[2], 'ID') || argv.length === 3) throw SYNTAX_ERROR;
  const ids = new Set(argv.slice(3).map((text) => integerArg(text, invalidId)));
  return (session) => ids.has(session.id);
}

export const clientKill = command(
  {
    ...adminSpec,
    name: 'kill',
    summary: 'Closes connections.',
    since: '2.4.0',
    arity: -3,
    syntax: `filter(ip:port -2.8.12|new-format([ID client-id +2.8.12]|[TYPE normal_master_slave_pubsub(NORMAL|MASTER +3.2.0|SLAVE|REPLICA +5.0.0|PUBSUB) +2.8.12]|[USER username]|[ADDR ip:port]|[LADDR ip:port +6.2.0]|[SKIPME yes/no]|[MAXAGE maxage<integer> +7.4.0 valkey+8.0.0]|${FILTER_SYNTAX.replaceAll('] [', ']|[')}) ...)`,
  },
  (ctx, argv): Reply => {
    if (argv.length === 3) return killClientByAddress(ctx, argv[2]);
    const { conditions, skipsCaller = true } = readFilters(ctx.server, argv, ID_NOT_POSITIVE);
    let killed = 0;
    for (const session of ctx.server.clients.all) {
      if (skipsCaller && session === ctx.session) continue;
      if (!conditions.every((condition) => condition(session))) continue;
      closeSession(ctx, session);
      killed++;
    }
    return killed;
  },
);

function killClientByAddress(ctx: Context, addr: ByteString): Reply {
  for (const session of ctx.server.clients.all) {
    if (session.peer.describe().addr !== addr) continue;
    closeSession(ctx, session);
    return OK;
  }
  return NO_SUCH_CLIENT;
}

/** Closes a connection. The caller's own connection is only closed after its reply has been sent. */
function closeSession(ctx: Context, session: Session): void {
  if (session === ctx.session) session.peer.close({ flush: true });
  else {
    if (!session.isMaster) ctx.server.clients.close(session);
    session.peer.close({ flush: false });
  }
}
