/**
 * The transaction commands: MULTI, EXEC, DISCARD, WATCH and UNWATCH. Commands that follow MULTI are queued in
 * embedded/core/run/executor.ts.
 */
import { EXEC_ABORT, wrongArity } from '../../base/error-reply.ts';
import { ErrorReply, NO_REPLY, NULL_ARRAY, OK, type Reply } from '../../base/reply.ts';
import { checkAcl } from '../core/client/acl-check.ts';
import { GUARD_FLAGS, type QueuedCommand, type Session } from '../core/client/session.ts';
import type { Command, CommandSpec } from '../core/command/command.ts';
import { keyRange } from '../core/command/key-spec.ts';
import { Block, type Outcome, UnfinishedCommand } from '../core/command/outcome.ts';
import { ReplyHeapGuard } from '../core/memory/reply-heap-guard.ts';
import type { Context } from '../core/run/context.ts';
import { command } from '../core/run/handler.ts';

const NESTED_MULTI = new ErrorReply('ERR MULTI calls can not be nested');
const EXEC_WITHOUT_MULTI = new ErrorReply('ERR EXEC without MULTI');
const DISCARD_WITHOUT_MULTI = new ErrorReply('ERR DISCARD without MULTI');
const WATCH_INSIDE_MULTI = new ErrorReply('ERR WATCH inside MULTI is not allowed');
const aclChangedError = (reason: string): ErrorReply =>
  new ErrorReply(
    `NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. This command is no longer allowed for the following reason: ${reason}`,
  );
const ACL_CHANGED_ERRORS = {
  command: aclChangedError('no permission to execute the command or subcommand'),
  key: aclChangedError('no permission to touch the specified keys'),
  channel: aclChangedError('no permission to access one of the channels used as arguments'),
  auth: aclChangedError('no permission'),
  database: aclChangedError('no permission'),
};

const baseSpec = {
  group: 'transactions',
  flags: 'noscript loading stale fast allow_busy',
  acl: 'fast transaction',
} as const satisfies Partial<CommandSpec>;

const multi = command(
  {
    ...baseSpec,
    name: 'multi',
    summary: 'Starts a transaction. The commands that follow are queued until EXEC.',
    since: '1.2.0',
    complexity: 'O(1)',
    arity: 1,
    syntax: '',
  },
  ({ session }) => {
    if (session.transaction !== undefined) throw NESTED_MULTI;
    session.transaction = { queue: [], hasQueueError: false, queuedBytes: 0 };
    session.refreshGuardFlags();
    return OK;
  },
);

const exec: Command = command(
  {
    ...baseSpec,
    name: 'exec',
    summary: 'Runs the queued commands atomically.',
    since: '1.2.0',
    complexity: 'The total cost of the queued commands',
    arity: 1,
    flags: 'noscript loading stale skip_slowlog',
    acl: 'slow transaction',
    syntax: '',
  },
  (ctx, argv) => {
    const { session } = ctx;
    const transaction = session.transaction;
    if (transaction === undefined) throw EXEC_WITHOUT_MULTI;
    const refusal = session.routing && ctx.server.cluster?.checkRequest(session, exec, argv);
    if (refusal !== undefined) {
      endTransaction(ctx);
      return refusal;
    }
    const overtaken = session.isWatchedKeyModified || hasExpiredWatchedKey(session);
    endTransaction(ctx);
    if (transaction.hasQueueError) return EXEC_ABORT;
    if (overtaken) return NULL_ARRAY;
    ctx.inTransaction = true;
    ctx.frozenTimeMicros = undefined;
    return runQueue(ctx, transaction.queue, []);
  },
);

const discard = command(
  {
    ...baseSpec,
    name: 'discard',
    summary: 'Discards the queued commands and ends the transaction.',
    since: '2.0.0',
    complexity: 'O(n) where n is the number of queued commands',
    arity: 1,
    syntax: '',
  },
  (ctx) => {
    if (ctx.session.transaction === undefined) throw DISCARD_WITHOUT_MULTI;
    endTransaction(ctx);
    return OK;
  },
);

const watch = command(
  {
    ...baseSpec,
    name: 'watch',
    summary: 'Makes the next EXEC fail if one of these keys changes first.',
    since: '2.2.0',
    complexity: 'O(1) for each key',
    arity: -2,
    keys: [keyRange(1, -1, 1, 'RO')],
    syntax: 'key ...',
  },
  (ctx, argv) => {
    if (ctx.session.transaction !== undefined) throw WATCH_INSIDE_MULTI;
    for (const key of argv.slice(1)) {
      ctx.db.has(key);
      ctx.server.watches.watch(ctx.session, ctx.db, key);
    }
    return OK;
  },
);

const unwatch = command(
  {
    ...baseSpec,
    name: 'unwatch',
    summary: 'Stops watching all keys.',
    since: '2.2.0',
    complexity: 'O(1)',
    arity: 1,
    syntax: '',
  },
  (ctx) => {
    ctx.server.watches.unwatch(ctx.session);
    return OK;
  },
);

export const transactionCommands: readonly Command[] = [multi, exec, discard, watch, unwatch];

function endTransaction(ctx: Context): void {
  ctx.session.transaction = undefined;
  ctx.session.refreshGuardFlags();
  ctx.server.watches.unwatch(ctx.session);
}

/** Whether a watched key has expired. Looking it up deletes it, which counts as a modification. */
function hasExpiredWatchedKey(session: Session): boolean {
  for (const [db, keys] of session.watchedKeysByDb) for (const key of keys) db.has(key);
  return session.isWatchedKeyModified;
}

/**
 * Runs the rest of the queue, appending to `replies`. Returns an UnfinishedCommand if a queued script is suspended
 * because it runs for a long time.
 */
function runQueue(ctx: Context, queue: readonly QueuedCommand[], replies: Reply[]): Outcome {
  const room = new ReplyHeapGuard();
  while (replies.length < queue.length) {
    // A SCRIPT DEBUG session closes the connection when it ends, so the replies to commands queued after a debugged
    // script are not sent.
    const isSent = !ctx.session.closesAfterReply;
    const outcome = runQueuedCommand(ctx, queue[replies.length]!);
    if (outcome instanceof UnfinishedCommand)
      return outcome.andThen((late) => {
        replies.push(isSent ? (late as Reply) : NO_REPLY);
        return runQueue(ctx, queue, replies);
      });
    const reply = outcome instanceof Block ? outcome.nonBlockingReply : outcome;
    replies.push(isSent ? room.checkReply(reply) : NO_REPLY);
  }
  ctx.inTransaction = false;
  ctx.propagateAs();
  return replies;
}

function runQueuedCommand(ctx: Context, { command: queued, argv }: QueuedCommand): Outcome {
  const { session, server } = ctx;
  if (server.limits.eviction !== undefined) server.memory.lastWriteArgv = argv;
  ctx.resp = session.resp;
  ctx.db = session.db;
  if ((session.guardFlags & GUARD_FLAGS.acl) !== 0) {
    const reason = checkAcl(server, session, queued, { argv, context: 'multi' });
    if (reason !== undefined) return ACL_CHANGED_ERRORS[reason];
  }
  if (queued.handler === undefined) return wrongArity(queued.fullName);
  const run = () => server.executor.invoke(queued, argv);
  return session.tracking === undefined
    ? run()
    : server.tracking.runAndTrackReads(session, { command: queued, argv }, run);
}
