/** REPLCONF, PSYNC and SYNC: the commands that a replica sends to its master. */
import { ErrorReply } from '../../../base/reply.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import type { CommandSpec } from '../../core/command/command.ts';
import { command } from '../../core/run/handler.ts';
import { replicationOf } from './replicaof.ts';

const FAILOVER_TO_MASTER = new ErrorReply("ERR PSYNC FAILOVER can't be sent to a master.");

const baseSpec = {
  group: 'server',
  complexity: 'O(1)',
  acl: 'admin slow dangerous',
  flags: 'admin noscript no_async_loading no_multi',
} as const satisfies Partial<CommandSpec>;

export const replconf = command(
  {
    ...baseSpec,
    name: 'replconf',
    summary: 'Used by a replica to configure its link to the master.',
    since: '3.0.0',
    arity: -1,
    flags: 'admin noscript loading stale allow_busy',
    syntax: '',
    isInternal: true,
  },
  (ctx, argv) => replicationOf(ctx).replicas.handleReplconf(ctx.session, argv.slice(1)),
);

export const psync = command(
  {
    ...baseSpec,
    name: 'psync',
    complexity: '',
    summary: 'Used by a replica to start replication, with a partial resync if possible.',
    since: '2.8.0',
    arity: -3,
    syntax: 'replicationid offset',
  },
  (ctx, argv) => {
    const { isReplica, replicas } = replicationOf(ctx);
    const isFailover = isKeyword(argv[3], 'FAILOVER');
    if (isFailover && !isReplica) throw FAILOVER_TO_MASTER;
    const from = { id: argv[1], offset: integerArg(argv[2]) - 1 };
    return replicas.handleSyncRequest(ctx.session, { from, isFailover });
  },
);

export const sync = command(
  {
    ...baseSpec,
    name: 'sync',
    complexity: '',
    summary: 'Used by a replica to start replication with a full sync.',
    since: '1.0.0',
    arity: 1,
    syntax: '',
  },
  (ctx) => replicationOf(ctx).replicas.handleSyncRequest(ctx.session, {}),
);
