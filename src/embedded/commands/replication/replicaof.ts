/** REPLICAOF, SLAVEOF and FAILOVER: the commands that change a server's replication role. */
import { bytes } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply, OK, Status } from '../../../base/reply.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg, type CommandSpec } from '../../core/command/command.ts';
import type { FailoverOptions, Replication, ServerAddress } from '../../core/port/replication.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';

const BAD_PORT = new ErrorReply('ERR Invalid master port');
const ALREADY_CONNECTED = new Status(bytes('OK Already connected to specified master'));
const BAD_TIMEOUT = new ErrorReply('ERR FAILOVER timeout must be greater than 0');

const baseSpec = {
  group: 'server',
  complexity: 'O(1)',
  arity: 3,
  flags: 'admin noscript stale no_async_loading',
  acl: 'admin slow dangerous',
  syntax: 'args(host-port(host port)|no-one(NO ONE))',
} as const satisfies Partial<CommandSpec>;

export function replicationOf({ server }: Context): Replication {
  const replication = server.replication.get();
  if (replication === undefined) throw new Error('this engine has no replication');
  return replication;
}

function handleReplicaOf(ctx: Context, argv: Argv<3>): Status {
  const replication = replicationOf(ctx);
  if (isKeyword(argv[1], 'NO') && isKeyword(argv[2], 'ONE')) {
    const { lastApplyError } = replication;
    if (lastApplyError !== undefined && !ctx.config['skip-unsupported-data'])
      throw new ErrorReply(
        `ERR This replica lacks some of its master's writes, because ${lastApplyError}. To promote it anyway, run CONFIG SET skip-unsupported-data yes first`,
      );
    replication.promote();
    return OK;
  }
  const port = integerArg(argv[2], BAD_PORT);
  if (port < 0 || port > 65535) throw BAD_PORT;
  return replication.replicaOf({ host: argv[1], port }) ? OK : ALREADY_CONNECTED;
}

export const replicaof = command(
  {
    ...baseSpec,
    name: 'replicaof',
    summary: 'Makes this server a replica of another server, or promotes it to master.',
    since: '5.0.0',
  },
  handleReplicaOf,
);

export const slaveof = command(
  {
    ...baseSpec,
    name: 'slaveof',
    summary: 'The old name of REPLICAOF.',
    since: '1.0.0',
    deprecated: ['5.0.0', '`REPLICAOF`'],
  },
  handleReplicaOf,
);

export const failover = command(
  {
    ...baseSpec,
    name: 'failover',
    summary: 'Swaps roles with a replica without losing any writes.',
    since: '6.2.0',
    arity: -1,
    flags: 'admin noscript stale',
    syntax: '[TO target(host port [FORCE])] [ABORT] [TIMEOUT milliseconds]',
  },
  (ctx, argv) => {
    const { replicas } = replicationOf(ctx);
    if (argv.length === 2 && isKeyword(argv[1], 'ABORT')) replicas.abortFailover();
    else replicas.failOver(parseFailoverOptions(argv));
    return OK;
  },
);

function parseFailoverOptions(argv: Argv): FailoverOptions {
  let target: ServerAddress | undefined;
  let timeoutMs = 0;
  let isForced = false;
  for (let i = 1; i < argv.length; i++) {
    if (isKeyword(argv[i], 'TIMEOUT') && i + 1 < argv.length && timeoutMs === 0) {
      timeoutMs = integerArg(arg(argv, ++i));
      if (timeoutMs <= 0) throw BAD_TIMEOUT;
    } else if (isKeyword(argv[i], 'TO') && i + 2 < argv.length && target === undefined) {
      target = { host: arg(argv, i + 1), port: integerArg(arg(argv, i + 2)) };
      i += 2;
    } else if (isKeyword(argv[i], 'FORCE') && !isForced) isForced = true;
    else throw SYNTAX_ERROR;
  }
  return { target, timeoutMs, isForced };
}
