/** DBSIZE, FLUSHALL, FLUSHDB, SWAPDB. */
import { DB_OUT_OF_RANGE, SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply, OK, type Reply } from '../../../base/reply.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import type { Argv, CommandSpec } from '../../core/command/command.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import type { Database } from '../../keyspace/database.ts';

const baseSpec = { group: 'server', since: '1.0.0' } as const satisfies Partial<CommandSpec>;

export const dbsize = command(
  {
    ...baseSpec,
    name: 'dbsize',
    summary: 'Counts the keys in the selected database.',
    complexity: 'O(1)',
    arity: 1,
    flags: 'readonly fast',
    acl: 'keyspace read fast',
    tips: ['request_policy:all_shards', 'response_policy:agg_sum'],
    syntax: '',
    reply: 'integer',
  },
  ({ db }) => db.size,
);

const flushSpec = {
  ...baseSpec,
  complexity: 'O(n) where n is the number of keys',
  cost: 'keyspace',
  arity: -1,
  flags: 'write',
  acl: 'keyspace write slow dangerous',
  tips: ['request_policy:all_shards', 'response_policy:all_succeeded'],
  syntax: '[async(ASYNC +4.0.0|SYNC +6.2.0)]',
} as const satisfies Partial<CommandSpec>;

export const flushall = command(
  { ...flushSpec, name: 'flushall', summary: 'Deletes all keys in all databases.', reply: 'OK' },
  (ctx, argv) => {
    const reply = flush(ctx, argv, ctx.keyspace.databases);
    // The rest of the AOF is still to come, so an empty snapshot would replace a better one.
    if (ctx.keyspace.isLoading) return reply;
    const { persistence, stats, config } = ctx.server;
    persistence.ifCreated?.onFlushAll();
    // If save points are configured, FLUSHALL in Redis saves the empty dataset, so the deletions don't count as unsaved
    // changes.
    const isSaved = stats.unsavedChanges === 0 || config.dir === '';
    if (config.save !== '' && isSaved) stats.unsavedChanges = -ctx.dirty;
    return reply;
  },
);

export const flushdb = command(
  { ...flushSpec, name: 'flushdb', summary: 'Deletes all keys in the selected database.', reply: 'OK' },
  (ctx, argv) => flush(ctx, argv, [ctx.db]),
);

/** SYNC and ASYNC behave the same here: dropping the tables is O(1), and the garbage collector does the rest. */
function flush(ctx: Context, argv: Argv, databases: readonly Database[]): Reply {
  if (argv.length > 2 || (argv.length === 2 && !isKeyword(argv[1], 'SYNC') && !isKeyword(argv[1], 'ASYNC')))
    throw SYNTAX_ERROR;
  for (const db of databases) {
    ctx.server.watches.touchAll(db, undefined);
    ctx.dirty += db.size;
    db.clear();
  }
  ctx.server.tracking.invalidateAll(ctx.inScript || ctx.inTransaction);
  // Propagate the command even if there were no keys to delete.
  ctx.propagateAs(...argv);
  return OK;
}

const INVALID_FIRST_DB = new ErrorReply('ERR invalid first DB index');
const INVALID_SECOND_DB = new ErrorReply('ERR invalid second DB index');

export const swapdb = command(
  {
    ...baseSpec,
    name: 'swapdb',
    summary: 'Exchanges the contents of two databases.',
    since: '4.0.0',
    complexity:
      'O(n) where n is the number of clients that are watching or blocked on keys in those databases',
    arity: 3,
    flags: 'write fast',
    acl: 'keyspace write fast dangerous',
    syntax: 'index1 index2',
    reply: 'OK',
  },
  (ctx, argv) => {
    const { server } = ctx;
    const first = server.keyspace.databases[integerArg(argv[1], INVALID_FIRST_DB)];
    const second = server.keyspace.databases[integerArg(argv[2], INVALID_SECOND_DB)];
    if (first === undefined || second === undefined) throw DB_OUT_OF_RANGE;
    ctx.dirty++;
    if (first === second) return OK;
    server.watches.touchAll(first, second);
    server.watches.touchAll(second, first);
    first.swapWith(second);
    server.fieldExpiry.swap(first, second);
    server.waiting.markAllReady(first);
    server.waiting.markAllReady(second);
    return OK;
  },
);
