/**
 * SHUTDOWN: closes the engine, its servers and all connections. If save points are configured, it saves the data first.
 */
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply, NO_REPLY, OK, type Reply } from '../../../base/reply.ts';
import type { Session } from '../../core/client/session.ts';
import type { Argv } from '../../core/command/command.ts';
import { Block } from '../../core/command/outcome.ts';
import { command } from '../../core/run/handler.ts';
import type { Server } from '../../core/run/server.ts';

const NO_SHUTDOWN_IN_PROGRESS = new ErrorReply('ERR No shutdown in progress.');
/** Redis's error when the data can't be saved, or when SAFE prevents the shutdown. */
const NOT_SAVED = new ErrorReply('ERR Errors trying to SHUTDOWN. Check logs.');

const FAILOVER_NEEDS_CLUSTER = new ErrorReply('ERR SHUTDOWN FAILOVER is only supported in cluster mode.');

const OPTIONS = ['NOSAVE', 'SAVE', 'NOW', 'FORCE', 'ABORT', 'SAFE', 'FAILOVER'] as const;
/** Options that only Valkey 9 supports. */
const VALKEY_9_OPTIONS: ReadonlySet<string> = new Set(['SAFE', 'FAILOVER']);
type Option = (typeof OPTIONS)[number];

/** @throws ErrorReply for unknown or conflicting options */
function readOptions({ compat }: Server, argv: Argv): ReadonlySet<Option> {
  const options = new Set<Option>();
  for (const arg of argv.slice(1)) {
    const option = OPTIONS.find((each) => each === arg.toUpperCase());
    if (option === undefined || (VALKEY_9_OPTIONS.has(option) && !compat.hasSafeShutdown)) throw SYNTAX_ERROR;
    options.add(option);
  }
  if (options.has('SAVE') && options.has('NOSAVE')) throw SYNTAX_ERROR;
  if (options.has('ABORT') && options.size > 1) throw SYNTAX_ERROR;
  return options;
}

export const shutdown = command(
  {
    group: 'server',
    name: 'shutdown',
    summary: 'Shuts down the server and closes all connections, without replying.',
    since: '1.0.0',
    complexity: 'O(n) where n is the number of connections',
    arity: -1,
    flags: 'admin noscript loading stale no_multi allow_busy',
    acl: 'admin slow dangerous',
    syntax:
      '[nosave_save(NOSAVE|SAVE)] [NOW +7.0.0] [FORCE +7.0.0] [SAFE valkey+9.0.0] [FAILOVER valkey+9.0.0] [ABORT +7.0.0]',
  },
  ({ server, session }, argv) => {
    const options = readOptions(server, argv);
    const { cluster } = server;
    const replicas = server.replication.ifCreated?.replicas;
    if (options.has('ABORT')) {
      if (replicas?.abortShutdown() !== true) throw NO_SHUTDOWN_IN_PROGRESS;
      return OK;
    }
    if (options.has('FAILOVER') && cluster === undefined) throw FAILOVER_NEEDS_CLUSTER;
    // SAFE refuses to stop a master that serves slots, even if one of its replicas could take over.
    if (options.has('SAFE') && !options.has('FORCE') && cluster?.isMasterWithSlots) throw NOT_SAVED;
    const { busyScripts } = server.executor;
    if (busyScripts.isActive && !options.has('NOSAVE')) throw busyScripts.busyReply;
    server.log.write('warning', 'User requested shutdown...');
    const caughtUp = session.mayBlock
      ? replicas?.drainBeforeShutdown({ isNow: options.has('NOW') })
      : undefined;
    return caughtUp === undefined
      ? saveAndShutDown(server, options)
      : shutDownAfter(caughtUp, { server, session, options });
  },
);

interface ShutdownRequest {
  readonly server: Server;
  readonly session: Session;
  readonly options: ReadonlySet<Option>;
}

/**
 * Shuts down once the replicas have caught up. The client only gets a reply on failure, since a shutdown closes its
 * connection.
 */
function shutDownAfter(caughtUp: Promise<boolean>, { server, session, options }: ShutdownRequest): Block {
  const block = new Block([], 0, NO_REPLY, () => undefined);
  const replyTo = (isReady: boolean): Reply => {
    try {
      return isReady ? saveAndShutDown(server, options) : NOT_SAVED;
    } catch (error) {
      return error as ErrorReply;
    }
  };
  void caughtUp.then((isReady) => {
    if (server.isClosed) return; // Another client's SHUTDOWN has already closed the server.
    const reply = replyTo(isReady);
    if (session.waiter?.block === block) server.executor.unblock(session, reply);
  });
  return block;
}

/** Saves the data if required, then shuts down. @throws ErrorReply if saving fails */
function saveAndShutDown(server: Server, options: ReadonlySet<Option>): Reply {
  const wanted = options.has('SAVE') ? 'save' : options.has('NOSAVE') ? 'nosave' : undefined;
  if (server.persistence.get()?.saveAtShutdown(wanted) === false) {
    const isForced = options.has('FORCE');
    server.log.write(
      'warning',
      `Error trying to save the DB${isForced ? '. Exit anyway.' : ", can't exit."}`,
    );
    if (!isForced) throw NOT_SAVED;
  }
  if (options.has('FAILOVER')) server.cluster?.failOverToReplica();
  server.onShutDown();
  return NO_REPLY;
}
