/**
 * The checks made before a client's command runs (processCommand in Redis): authentication, MULTI, subscriptions,
 * CLIENT PAUSE and busy scripts. Most requests skip them, because none of these applies and the session's `guard` is 0.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { NO_AUTH } from '../../../base/error-reply.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { rewordForProduct } from '../../compat/valkey-messages.ts';
import { formatDenialMessage } from '../acl/access.ts';
import type { DeniedAttempt } from '../acl/denial-log.ts';
import { checkAcl } from '../client/acl-check.ts';
import { GUARD_FLAGS, type QueuedCommand, type Session } from '../client/session.ts';
import { type Argv, type Command, FLAGS } from '../command/command.ts';
import { requestFlagsOf } from './request-flags.ts';
import type { Server } from './server.ts';

/** The result of checking a request: reject it with an error, queue it in MULTI, postpone it, or run it (undefined). */
export type RequestDecision = ErrorReply | 'queue' | 'postpone' | undefined;

const LOADING = new ErrorReply('LOADING Redis is loading the dataset in memory');
const MONITOR_KEYSPACE_ACCESS_ERROR = new ErrorReply("ERR Replica can't interact with the keyspace");
const NOT_IN_TRANSACTION = new ErrorReply('ERR Command not allowed inside a transaction');

/** Commands that are not queued inside MULTI. */
const COMMANDS_NOT_QUEUED_IN_MULTI: ReadonlySet<string> = new Set([
  'exec',
  'discard',
  'multi',
  'watch',
  'quit',
  'reset',
]);
/** Commands that a RESP2 subscriber may still send. */
const ALLOWED_WHILE_SUBSCRIBED: ReadonlySet<string> = new Set([
  'ping',
  'subscribe',
  'ssubscribe',
  'psubscribe',
  'unsubscribe',
  'sunsubscribe',
  'punsubscribe',
  'quit',
  'reset',
]);

const WRITE_FLAGS = FLAGS.write | FLAGS.may_replicate;

/** Flags of the commands that a MONITOR client may not send, because Redis treats a monitor as a kind of replica. */
const KEYSPACE_ACCESS_FLAGS = FLAGS.readonly | WRITE_FLAGS;

/**
 * Checks a request, in the same order as Redis. Only needed if `session.guard` isn't 0, the engine is paused or busy,
 * or the executor's `mayRejectRequests` is set.
 */
export function checkRequest(
  server: Server,
  session: Session,
  command: Command,
  argv: readonly ByteString[],
): RequestDecision {
  const { busyScripts } = server.executor;
  if (session.mayBlock && (server.stall.isActive || (busyScripts.isActive && !busyScripts.isBusy)))
    return 'postpone';
  if ((session.guardFlags & GUARD_FLAGS.auth) !== 0 && (command.mask & FLAGS.no_auth) === 0) return NO_AUTH;
  const inTransaction = (session.guardFlags & GUARD_FLAGS.multi) !== 0;
  if (inTransaction && (command.mask & FLAGS.no_multi) !== 0) return notInTransactionError(server, command);
  if ((session.guardFlags & GUARD_FLAGS.acl) !== 0) {
    // ACL LOG shows the denied command as the client's last one.
    session.lastCommand = command.fullName;
    const refusal = checkPermissions(server, session, { command, argv });
    if (refusal !== undefined) return refusal;
  }
  // EXEC's handler does its own cluster check (see embedded/commands/transaction.ts), because it must fail with a cluster error
  // instead of EXECABORT.
  if ((session.guardFlags & GUARD_FLAGS.cluster) !== 0 && command.name !== 'exec') {
    const refusal = server.cluster?.checkRequest(session, command, argv);
    if (refusal !== undefined) return refusal;
  }
  if (server.executor.mayRejectRequests) {
    server.replication.ifCreated?.beforeRequest(command, session);
    const refusal = checkServerState(server, { command, argv: argv as Argv }, session);
    if (refusal !== undefined) return refusal;
  }
  if ((session.guardFlags & GUARD_FLAGS.subscribed) !== 0 && !ALLOWED_WHILE_SUBSCRIBED.has(command.name))
    return notWhileSubscribedError(command.fullName);
  if (session.isMonitor && (command.mask & KEYSPACE_ACCESS_FLAGS) !== 0) return MONITOR_KEYSPACE_ACCESS_ERROR;
  if (busyScripts.isActive) {
    if ((command.mask & FLAGS.allow_busy) === 0) return busyScripts.busyReply;
  } else if (
    server.clients.pause !== undefined &&
    session.mayBlock &&
    isPaused(server, session, { command, argv: argv as Argv })
  )
    return 'postpone';
  if (!inTransaction || COMMANDS_NOT_QUEUED_IN_MULTI.has(command.name)) return undefined;
  return session.transaction?.checkBeforeQueueing?.(command, argv) ?? 'queue';
}

/** Returns NOPERM, and logs the denial, if the session's user may not run a request. */
export function checkPermissions(
  server: Server,
  session: Session,
  { command, argv }: { readonly command: Command; readonly argv: readonly ByteString[] },
): ErrorReply | undefined {
  const context = session.transaction === undefined ? 'toplevel' : 'multi';
  const db = session.transaction?.selectedDb ?? session.db;
  const reason = checkAcl(server, session, command, { argv, context, db });
  return reason === undefined ? undefined : noPermissionError(server, session, { reason, command });
}

/**
 * The flags that allow a command on a stale replica or during loading. A transaction has them only if all of its
 * commands do.
 */
const STALE_AND_LOADING_FLAGS = FLAGS.stale | FLAGS.loading;

/**
 * Returns an error if the server's state forbids a command: saving has failed, the engine is a replica, or data is
 * loading.
 */
function checkServerState(server: Server, request: QueuedCommand, session: Session): ErrorReply | undefined {
  const { name } = request.command;
  const persistence = server.persistence.ifCreated;
  let mask = requestFlagsOf(server, request);
  const refusal = persistence?.checkCommand(name, mask);
  if (refusal !== undefined) return refusal;
  for (const queued of (name === 'exec' ? session.transaction?.queue : undefined) ?? []) {
    const ofQueued = persistence?.checkCommand(queued.command.name, queued.mask);
    if (ofQueued !== undefined) return ofQueued;
    mask = (mask | (queued.mask & FLAGS.write)) & (queued.mask | ~STALE_AND_LOADING_FLAGS);
  }
  const ofRole = server.replication.ifCreated?.checkCommandAllowed(mask, session);
  if (ofRole === undefined)
    return server.keyspace.isLoading && (mask & FLAGS.loading) === 0 ? loadingError(server) : undefined;
  // Routing doesn't know a script's flags, so it has let a READONLY client's writing script through to a replica.
  const isWritingScript = name !== 'exec' && (mask & ~request.command.mask & FLAGS.write) !== 0;
  const slot = isWritingScript ? session.routing?.slot : undefined;
  return (slot === undefined ? undefined : server.cluster?.movedErrorFor(slot)) ?? ofRole;
}

export function loadingError({ compat }: Pick<Server, 'compat'>): ErrorReply {
  return rewordForProduct(compat, LOADING);
}

function notInTransactionError({ compat }: Server, { fullName }: Command): ErrorReply {
  return compat.namesCommandInTransaction
    ? new ErrorReply(`ERR Command '${fullName}' not allowed inside a transaction`)
    : NOT_IN_TRANSACTION;
}

function noPermissionError(
  { compat }: Server,
  { userName }: Session,
  { reason, command }: { readonly reason: DeniedAttempt['reason']; readonly command: Command },
): ErrorReply {
  const { fullName } = command;
  if (compat.namesDeniedUser)
    return new ErrorReply(`NOPERM ${formatDenialMessage(userName, { reason, fullName })}`);
  if (reason !== 'command')
    return new ErrorReply(
      `NOPERM this user has no permissions to access one of the ${reason}s used as arguments`,
    );
  return new ErrorReply(`NOPERM this user has no permissions to run the '${fullName}' command`);
}

function notWhileSubscribedError(fullName: string): ErrorReply {
  return new ErrorReply(
    `ERR Can't execute '${fullName}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`,
  );
}

/** CLIENT PAUSE WRITE only postpones commands that may write, and EXEC if any queued command may write. */
function isPaused(server: Server, session: Session, request: QueuedCommand): boolean {
  if (server.clients.pause?.mode === 'all' || (requestFlagsOf(server, request) & WRITE_FLAGS) !== 0)
    return true;
  if (request.command.name !== 'exec') return false;
  return session.transaction?.queue.some(({ mask }) => (mask & WRITE_FLAGS) !== 0) ?? false;
}
