/** Serves a client blocked by a command such as BLPOP, once one of its keys is ready. */
import type { ByteString } from '../../../base/bytes.ts';
import type { Reply } from '../../../base/reply.ts';
import { type TypeName, typeOf } from '../../keyspace/value/value.ts';
import type { Waiter } from '../client/session.ts';
import type { Argv, Group } from '../command/command.ts';
import { Block } from '../command/outcome.ts';
import type { Context } from './context.ts';
import type { Handler } from './handler.ts';
import { checkPermissions } from './request-check.ts';
import type { Server } from './server.ts';

/** The value type that the blocking commands of each group wait for. */
const AWAITED_TYPE_BY_GROUP: Partial<Record<Group, TypeName>> = {
  list: 'list',
  'sorted-set': 'zset',
  stream: 'stream',
};

/** Retries a blocked command whose key is ready. Returns its reply, or undefined to keep waiting. @throws ErrorReply */
export function serveWaiter(ctx: Context, waiter: Waiter, key: ByteString): Reply | undefined {
  const { session, command, argv, block } = waiter;
  const value = ctx.db.peekWithoutDeleting(key);
  // Only XREADGROUP is woken when a key is deleted.
  const isWoken =
    command.name === 'xreadgroup' ||
    (value !== undefined && typeOf(value) === AWAITED_TYPE_BY_GROUP[command.group]);
  // The user may have lost the permission while it was blocked. Redis only checks that since 7.2.
  const refusal = isWoken ? checkPermissions(ctx.server, session, { command, argv }) : undefined;
  if (refusal !== undefined) throw refusal;
  if (!ctx.compat.reexecutesBlockedCommands) return block.tryServe(key);
  return isWoken ? reexecute(ctx, waiter) : undefined;
}

/**
 * Re-executes the request, like Redis 7.2 and later. It therefore uses the first of its keys that has data, which may
 * not be the key that became ready.
 */
function reexecute(ctx: Context, { command, argv, block }: Waiter): Reply | undefined {
  const before = ctx.dirty;
  const request = block.reexecutionArgv ?? argv;
  ctx.isPropagationReplaced = false;
  const outcome = (command.handler as Handler)(ctx, request as Argv);
  if (ctx.dirty !== before && !ctx.isPropagationReplaced) ctx.server.effects.record(ctx.db.index, request);
  return outcome instanceof Block ? undefined : (outcome as Reply);
}

/** Schedules another attempt for a blocked command that time alone can unblock, such as XREADGROUP CLAIM. */
export function scheduleWaiterRetry(server: Server, waiter: Waiter): void {
  const { db, block } = waiter;
  if (block.retryInMs === undefined) return;
  const { waiting, world, clients, executor } = server;
  const markReady = (): void => {
    for (const key of block.keys) waiting.markReady(db, key);
  };
  const retry = (): void => {
    if (waiter.session.waiter !== waiter) return;
    if (clients.pause === undefined) executor.runInternalWork(markReady);
    else scheduleWaiterRetry(server, waiter);
  };
  waiter.retryTimer?.cancel();
  waiter.retryTimer = world.setTimer(() => executor.busyScripts.runWhenIdle(retry), block.retryInMs());
}
