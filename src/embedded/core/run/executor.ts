/**
 * Executor: runs one unit (a command, script or transaction) at a time, to completion. It then propagates the effects,
 * and serves the sessions blocked on keys that were written. All of this is synchronous, except for slow scripts (see
 * busy-script.ts).
 *
 * Every step depends on private state about the running unit, which no other file may change.
 */

import type { ByteString } from '../../../base/bytes.ts';
import { OUT_OF_MEMORY, wrongArity } from '../../../base/error-reply.ts';
import { allocationMeter } from '../../../base/memory/allocation-meter.ts';
import { processMemoryBudget } from '../../../base/memory/free-memory.ts';
import { ErrorReply, type Reply, ReplySequence } from '../../../base/reply.ts';
import { unknownCommandError, unknownSubcommandError } from '../../compat/unsupported.ts';
import type { Database } from '../../keyspace/database.ts';
import { NoTouchPolicy } from '../../keyspace/usage/lfu.ts';
import { BusyScriptRunner, type UnfinishedRequest } from '../busy/busy-script.ts';
import { GUARD_FLAGS, type QueuedCommand, Session, SILENT_PEER, type Waiter } from '../client/session.ts';
import { type Argv, type Command, FLAGS, fitsArity } from '../command/command.ts';
import { Block, type Outcome, UnfinishedCommand } from '../command/outcome.ts';
import { resolveSubcommand } from '../command/request.ts';
import type { Eviction } from '../memory/eviction.ts';
import type { Call } from '../observe/command-observer.ts';
import { scheduleWaiterRetry, serveWaiter } from './blocking.ts';
import { Context } from './context.ts';
import type { Handler } from './handler.ts';
import { InternalError, recoverFromHandlerError, reportInternalError } from './internal-error.ts';
import { hasMemoryForExec, queueRequest } from './queued-request.ts';
import { checkRequest } from './request-check.ts';
import type { CommandRunner, RejectionSource, Server } from './server.ts';

/** A rejected request. `command` is missing if the command is unknown. */
interface RejectedRequest {
  readonly command?: Command | undefined;
  readonly argv: readonly ByteString[];
}

/**
 * Flags that identify commands that can return a Block or an UnfinishedCommand: blocking commands, EVAL, FCALL, EXEC,
 * WAIT and MIGRATE.
 */
const MAY_REPLY_LATER_FLAGS = FLAGS.blocking | FLAGS.noscript | FLAGS.movablekeys;

/** The parts of the engine that Executor depends on. */
export interface ExecutorHost extends Server {
  readonly cron: { readonly isAsleep: boolean; isPaused: boolean; wake(): void };
}

export class Executor implements CommandRunner {
  readonly ctx: Context;
  /** Runs slow scripts in time slices. */
  readonly busyScripts: BusyScriptRunner;
  /** Called after postponed requests have been retried. */
  onResume = (): void => {};
  /** A separate context for the few commands that are allowed while a slow script is running. */
  readonly #busyContext: Context;
  /** Sessions with a postponed request, in order of arrival. */
  #postponedSessions: Session[] = [];
  readonly #engine: ExecutorHost;
  readonly #activeRejectionSources = new Set<RejectionSource>();
  #mayRejectRequests = false;
  #isRunning = false;

  constructor(engine: ExecutorHost) {
    this.#engine = engine;
    const idle = new Session(0, SILENT_PEER, engine.keyspace.databases[0]!, 0, true);
    this.ctx = new Context(engine, idle);
    this.#busyContext = new Context(engine, idle);
    this.busyScripts = new BusyScriptRunner(engine);
    if (engine.compat.pushesAfterReply)
      engine.pubsub.deliverMessage = (session, message) => this.sendPush(session, message);
  }

  get mayRejectRequests(): boolean {
    return this.#mayRejectRequests;
  }

  /** Called by a part of the engine when it starts or stops rejecting commands (see request-check.ts). */
  setRejectionSource(part: RejectionSource, isOn: boolean): void {
    if (isOn) this.#activeRejectionSources.add(part);
    else this.#activeRejectionSources.delete(part);
    this.#mayRejectRequests = this.#activeRejectionSources.size > 0;
  }

  /**
   * Runs one request. `found` is the command named by argv[0], or undefined if there is none. Returns undefined if the
   * session has to wait, in which case the reply is sent to its peer later.
   */
  execute(session: Session, found: Command | undefined, argv: readonly ByteString[]): Reply | undefined {
    const engine = this.#engine;
    if (engine.cron.isAsleep) engine.cron.wake();
    if (found === undefined) return this.#reject(session, { argv }, unknownCommandError(engine.compat, argv));
    const command = found.subcommandNamed === undefined ? found : resolveSubcommand(found, argv);
    if (command === undefined)
      return this.#reject(session, { argv }, unknownSubcommandError(engine.compat, found.name, argv[1]!));
    if (!fitsArity(command.arity, argv.length))
      return this.#reject(session, { command, argv }, wrongArity(command.fullName));
    if (
      session.guardFlags !== 0 ||
      this.#mayRejectRequests ||
      engine.clients.pause !== undefined ||
      this.busyScripts.isActive
    ) {
      const { eviction } = engine.limits;
      if (eviction?.isOverLimit()) this.#evict(eviction);
      const decision = checkRequest(engine, session, command, argv);
      if (decision === 'queue') {
        if (!engine.memory.tryReserveForRequest(argv))
          return this.#reject(session, { command, argv }, OUT_OF_MEMORY);
        this.#recordActivity(session, command);
        return queueRequest(engine, session, command, argv);
      }
      if (decision === undefined && command.name === 'exec' && !hasMemoryForExec(engine, session))
        return this.#reject(session, { command, argv }, OUT_OF_MEMORY);
      if (decision === 'postpone') return this.#postpone(session, command, argv as Argv);
      if (decision !== undefined) return this.#reject(session, { command, argv }, decision);
      if (this.busyScripts.isActive) return this.#runWhileBusy(session, command, argv as Argv);
      if ((session.guardFlags & (GUARD_FLAGS.pushes | GUARD_FLAGS.noTouch)) !== 0)
        return this.#runSlowPath(session, command, argv as Argv);
    }
    return this.#runIfMemoryAllows(session, command, argv as Argv);
  }

  /**
   * Retries postponed requests in order of arrival; some may be postponed again. Also wakes the cron, since expiry and
   * eviction were paused too.
   */
  resumePostponed(): void {
    if (this.#engine.cron.isAsleep) this.#engine.cron.wake();
    const postponed = this.#postponedSessions;
    this.#postponedSessions = [];
    for (const session of postponed) {
      const held = session.postponedCommand;
      if (held === undefined) continue;
      session.postponedCommand = undefined;
      const reply = this.execute(session, this.#engine.commands.find(held.argv[0]), held.argv);
      if (reply !== undefined) session.peer.answer(reply);
    }
    this.onResume();
  }

  /**
   * Runs internal work, such as active expiry, and then propagates its effects and serves blocked clients, as after a
   * command. Does nothing if a command is running.
   */
  runInternalWork(work: () => void): void {
    if (this.#isRunning) return;
    this.#engine.keyspace.beginExecutionUnit();
    work();
    this.#afterExecutionUnit();
  }

  /** The client whose request is running, if any. */
  get client(): Session | undefined {
    return this.#isRunning ? this.ctx.client : undefined;
  }

  /** Sends an out-of-band message. If the client's own request is running, the message is sent after the reply. */
  sendPush(session: Session, message: Reply): void {
    if (this.#isRunning && session === this.ctx.client) session.pendingPushes.push(message);
    else session.peer.push(message);
  }

  /**
   * Calls a command's handler, for a request, a command queued in a transaction, or a script's redis.call. The caller
   * must have checked that the command is allowed, and set the context's session and database.
   */
  invoke(command: Command, argv: Argv): Outcome {
    const { observer, stats } = this.#engine;
    if (!stats.canSkipTiming(command, argv.length) && observer.shouldTime(command, argv))
      return this.#callObserved(command, argv);
    const outcome = this.#callHandler(command, argv);
    if (observer.fastCallTimer.isOpen && !this.ctx.inScript) observer.fastCallTimer.add(argv);
    return outcome;
  }

  /** Calls a command, timing it and reporting it to the observer. */
  #callObserved(command: Command, argv: Argv): Outcome {
    const { ctx } = this;
    const { observer } = this.#engine;
    const call = { command, argv };
    const sinceMs = observer.onCallStart(ctx, call);
    const outcome = this.#callHandler(command, argv);
    if (outcome instanceof UnfinishedCommand)
      return outcome.andThen((late) => {
        observer.onCallEnd(ctx, call);
        return late;
      });
    // A blocked command is timed later, when it is served.
    if (!(outcome instanceof Block) || !ctx.mayBlock) observer.recordDuration(ctx, call, sinceMs);
    observer.onCallEnd(ctx, call);
    return outcome;
  }

  #callHandler(command: Command, argv: Argv): Outcome {
    const { ctx } = this;
    const { stats } = this.#engine;
    const before = ctx.dirty;
    const db = ctx.db;
    ctx.isPropagationReplaced = false;
    let outcome: Outcome;
    try {
      outcome = (command.handler as Handler)(ctx, argv);
    } catch (thrown) {
      outcome = this.#toErrorReply(thrown, { command, argv });
    }
    stats.countCall(command);
    ctx.client.commandCount++;
    if (typeof outcome === 'object') {
      if ((command.mask & MAY_REPLY_LATER_FLAGS) !== 0 && outcome instanceof UnfinishedCommand)
        return this.#attachCompletionHandlers(outcome, { command, argv });
      if (outcome instanceof ErrorReply) this.#countFailure(command, outcome);
    }
    if (ctx.dirty !== before && !ctx.isPropagationReplaced) this.#engine.effects.record(db.index, argv);
    return outcome;
  }

  #attachCompletionHandlers(unfinished: UnfinishedCommand, call: Call): UnfinishedCommand {
    return unfinished
      .catchErrors((thrown) => this.#toErrorReply(thrown, call))
      .andThen((late) => {
        if (late instanceof ErrorReply) this.#countFailure(call.command, late);
        this.#engine.observer.recordSlowCall(this.ctx, call, unfinished.script.startedAtMs);
        return late;
      });
  }

  /**
   * Converts an exception from a handler to an error reply. Handlers throw an ErrorReply to reject a request. Anything
   * else is a bug, which must not stop the server.
   */
  #toErrorReply(thrown: unknown, call: Call): ErrorReply {
    return thrown instanceof ErrorReply ? thrown : recoverFromHandlerError(this.ctx, call, thrown);
  }

  /**
   * Replays a command from the AOF. Request checks are skipped, and its effects are discarded because the AOF already
   * contains them.
   * @throws any unexpected exception from the command, because loading must fail rather than skip a write
   */
  replay(session: Session, command: Command, argv: Argv): Outcome {
    this.#switchToSession(session);
    if (this.#engine.limits.eviction !== undefined) this.#engine.memory.lastWriteArgv = argv;
    try {
      const outcome = this.#callHandler(command, argv);
      if (outcome instanceof ErrorReply && outcome instanceof InternalError) throw outcome.cause;
      return outcome;
    } finally {
      this.#isRunning = false;
      this.#engine.effects.discard();
    }
  }

  /** Suspends the current command so that `work` can run other commands, then restores its context. */
  runNested<Result>(work: () => Result): Result {
    const { ctx } = this;
    const { session, client, db, resp, dirty } = ctx;
    this.#isRunning = false;
    try {
      return work();
    } finally {
      this.#isRunning = true;
      Object.assign(ctx, { session, client, db, resp, dirty });
    }
  }

  /** Whether a command is running. Stays true between the time slices of a slow script. */
  get isRunning(): boolean {
    return this.#isRunning;
  }

  /**
   * Applies commands from the master as one unit. Request checks are skipped, and keys don't expire unless the master
   * deletes them. Errors are passed to `onError`.
   */
  applyFromMaster(
    session: Session,
    unit: readonly QueuedCommand[],
    onError: (error: ErrorReply, argv: Argv) => void,
  ): void {
    const { keyspace, limits, memory, stats } = this.#engine;
    this.#switchToSession(session);
    keyspace.isApplyingFromMaster = true;
    try {
      for (const { command, argv } of unit) {
        if (limits.eviction !== undefined) memory.lastWriteArgv = argv;
        const outcome = this.invoke(command, argv);
        if (outcome instanceof ErrorReply) onError(outcome, argv);
      }
    } finally {
      this.#isRunning = false;
      keyspace.isApplyingFromMaster = false;
    }
    stats.unsavedChanges += this.ctx.dirty;
    this.#afterExecutionUnit();
  }

  /** Unblocks a session and sends it this reply. */
  unblock(session: Session, reply: Reply): void {
    const waiter = session.waiter;
    if (waiter === undefined) return;
    this.#engine.waiting.remove(waiter);
    session.waiter = undefined;
    if (reply instanceof ErrorReply) this.#countFailure(waiter.command, reply);
    this.#sendDelayedReply(session, reply);
  }

  /** Sends a delayed reply, followed by any push messages that were waiting for it. */
  #sendDelayedReply(session: Session, reply: Reply): void {
    session.peer.answer(reply);
    for (const message of session.pendingPushes.splice(0)) session.peer.push(message);
  }

  /** Runs a request that may cause push messages to its own client, and appends those messages after the reply. */
  #runWithPushMessages(session: Session, command: Command, argv: Argv): Reply | undefined {
    const { tracking } = this.#engine;
    const run = () => this.#runIfMemoryAllows(session, command, argv);
    const reply =
      session.tracking === undefined ? run() : tracking.runAndTrackReads(session, { command, argv }, run);
    tracking.resetCachingOverride(session, command);
    const messages = session.pendingPushes.splice(0);
    if (messages.length === 0) return reply;
    if (reply !== undefined) return new ReplySequence([reply, ...messages]);
    for (const message of messages) session.peer.push(message);
    return undefined;
  }

  #runIfMemoryAllows(session: Session, command: Command, argv: Argv): Reply | undefined {
    if ((command.mask & FLAGS.denyoom) !== 0 && !this.#engine.memory.tryReserveForRequest(argv))
      return this.#reject(session, { command, argv }, OUT_OF_MEMORY);
    return this.#runExecutionUnit(session, command, argv);
  }

  /**
   * Slow path for clients that can receive push messages caused by their own requests, or that have set CLIENT
   * NO-TOUCH.
   */
  #runSlowPath(session: Session, command: Command, argv: Argv): Reply | undefined {
    const { keyspace } = this.#engine;
    if ((session.guardFlags & GUARD_FLAGS.noTouch) !== 0) keyspace.stampPolicy = new NoTouchPolicy(keyspace);
    try {
      return (session.guardFlags & GUARD_FLAGS.pushes) === 0
        ? this.#runIfMemoryAllows(session, command, argv)
        : this.#runWithPushMessages(session, command, argv);
    } finally {
      keyspace.stampPolicy = keyspace.evictionStampPolicy;
    }
  }

  /** Evicts keys, unless data is loading or a slow script is running, which must not see keys disappear. */
  #evict(eviction: Eviction): void {
    if (!this.#engine.keyspace.isLoading) this.runInternalWork(() => eviction.run());
  }

  #runExecutionUnit(session: Session, command: Command, argv: Argv): Reply | undefined {
    const { ctx } = this;
    const engine = this.#engine;
    this.#switchToSession(session);
    this.#recordActivity(session, command);
    let outcome: Outcome;
    try {
      outcome = this.invoke(command, argv);
    } finally {
      this.#isRunning = false;
    }
    if ((command.mask & MAY_REPLY_LATER_FLAGS) !== 0 && outcome instanceof UnfinishedCommand)
      return this.#runInSlices(session, { command: outcome, argv });
    if ((command.mask & MAY_REPLY_LATER_FLAGS) !== 0 && outcome instanceof Block) {
      const reply = this.#block(session, { command, argv, block: outcome });
      this.#afterExecutionUnit();
      return reply;
    }
    if (ctx.dirty !== 0) {
      engine.stats.unsavedChanges += ctx.dirty;
      if (processMemoryBudget.isLowOnMemory) engine.memory.reportFreedElements(ctx.dirty);
    }
    this.#afterExecutionUnit();
    return outcome as Reply;
  }

  /** Continues a command in time slices, and sends the reply to the session's peer when it finishes. */
  #runInSlices(session: Session, request: UnfinishedRequest): undefined {
    this.#isRunning = true;
    session.hasSuspendedScript = true;
    this.busyScripts.start(session, request, (outcome) => {
      this.#isRunning = false;
      session.hasSuspendedScript = false;
      this.#engine.stats.unsavedChanges += this.ctx.dirty;
      this.#afterExecutionUnit();
      if (!session.isClosing) this.#sendDelayedReply(session, outcome as Reply);
      this.resumePostponed();
    });
  }

  #postpone(session: Session, command: Command, argv: Argv): undefined {
    session.postponedCommand = { command, argv };
    this.#postponedSessions.push(session);
  }

  /** Runs an allow_busy command during a slow script. Such commands touch no keys, and use a separate context. */
  #runWhileBusy(session: Session, command: Command, argv: Argv): Reply {
    const ctx = this.#busyContext;
    const { stats, observer } = this.#engine;
    ctx.session = session;
    ctx.db = session.db;
    ctx.resp = session.resp;
    session.lastCommand = command.fullName;
    try {
      return (command.handler as Handler)(ctx, argv) as Reply;
    } catch (thrown) {
      const error =
        thrown instanceof ErrorReply
          ? thrown
          : reportInternalError(this.#engine, `'${command.fullName}'`, thrown);
      this.#countFailure(command, error);
      return error;
    } finally {
      stats.countCall(command);
      observer.onCallEnd(ctx, { command, argv });
    }
  }

  #switchToSession(session: Session): void {
    const { ctx } = this;
    if (this.#isRunning) throw new Error('cannot call the engine while it is running another command');
    this.#isRunning = true;
    this.#engine.keyspace.beginExecutionUnit();
    allocationMeter.beginRequest(session.isMaster || this.#engine.keyspace.isLoading);
    ctx.session = session;
    ctx.client = session;
    ctx.db = session.db;
    ctx.resp = session.resp;
    ctx.dirty = 0;
  }

  #afterExecutionUnit(): void {
    const { effects, waiting } = this.#engine;
    if (effects.pendingCount !== 0) effects.flush();
    if (waiting.hasReadyKeys) this.#serveReadyKeys();
  }

  /**
   * Serves the clients blocked on keys that have become ready. It loops until no key is ready, because serving a BLMOVE
   * writes to its destination, which may unblock other clients.
   */
  #serveReadyKeys(): void {
    const { waiting } = this.#engine;
    while (waiting.hasReadyKeys) for (const { db, key } of waiting.takeReadyKeys()) this.#serveKey(db, key);
  }

  /** Serves the sessions blocked on a key in order of arrival, until the key is empty. */
  #serveKey(db: Database, key: ByteString): void {
    const wasThere = this.#engine.compat.reexecutesBlockedCommands
      ? db.peekWithoutDeleting(key) !== undefined
      : db.has(key);
    for (const waiter of this.#engine.waiting.waitingFor(db, key)) {
      if (wasThere && !db.has(key)) return;
      this.#tryServeWaiter(waiter, key);
    }
  }

  #tryServeWaiter(waiter: Waiter, key: ByteString): void {
    const { session } = waiter;
    if (session.waiter !== waiter) return;
    const { ctx } = this;
    const { observer, world } = this.#engine;
    this.#switchToSession(session);
    const sinceMs = observer.shouldTime(waiter.command, waiter.argv) ? world.monotonicMs() : undefined;
    ctx.db = waiter.db;
    let reply: Reply | undefined;
    try {
      reply = serveWaiter(ctx, waiter, key);
    } catch (thrown) {
      reply = this.#toErrorReply(thrown, waiter);
    } finally {
      this.#isRunning = false;
    }
    this.#engine.stats.unsavedChanges += ctx.dirty;
    if (reply !== undefined) {
      if (sinceMs !== undefined) observer.recordDuration(ctx, waiter, sinceMs);
      this.unblock(session, reply);
    } else scheduleWaiterRetry(this.#engine, waiter);
    if (this.#engine.effects.pendingCount !== 0) this.#engine.effects.flush();
  }

  #block(session: Session, request: Pick<Waiter, 'command' | 'argv' | 'block'>): Reply | undefined {
    const { block } = request;
    if (!session.mayBlock) return block.nonBlockingReply;
    const { waiting, world } = this.#engine;
    const waiter: Waiter = { ...request, session, db: session.db, timeoutTimer: undefined };
    session.waiter = waiter;
    waiting.add(waiter);
    if (block.timeoutMs > 0)
      waiter.timeoutTimer = world.setTimer(() => this.#timeOut(waiter), block.timeoutMs);
    if (block.retryInMs !== undefined) scheduleWaiterRetry(this.#engine, waiter);
    return undefined;
  }

  #timeOut(waiter: Waiter): void {
    const { session, block } = waiter;
    this.busyScripts.runWhenIdle(() => {
      if (session.waiter === waiter) this.unblock(session, block.timeoutReply);
    });
  }

  /** Records client activity for CLIENT LIST and the idle `timeout`. Rejected requests count as activity too. */
  #recordActivity(session: Session, command: Command | undefined): void {
    session.lastCommand = command?.fullName ?? 'NULL';
    const { keyspace } = this.#engine;
    session.lastActiveAtMs = keyspace.lruClockSeconds * 1000;
    session.idleSinceMs = keyspace.lruClockMs;
  }

  #reject(session: Session, { command, argv }: RejectedRequest, error: ErrorReply): ErrorReply {
    const { stats } = this.#engine;
    this.#recordActivity(session, command);
    if (command !== undefined)
      stats.rejectedCallsById[command.id] = (stats.rejectedCallsById[command.id] ?? 0) + 1;
    if (session.transaction !== undefined) session.transaction.hasQueueError = true;
    const reply =
      command?.name === 'exec' ? this.#abortTransaction(session, { command, argv }, error) : error;
    stats.countError(reply.code);
    return reply;
  }

  /**
   * Aborts the transaction when EXEC itself is rejected. Unlike other rejected commands, this EXEC is shown to
   * monitors.
   */
  #abortTransaction(session: Session, { command, argv }: Call, error: ErrorReply): ErrorReply {
    const { observer, watches } = this.#engine;
    session.transaction = undefined;
    session.refreshGuardFlags();
    watches.unwatch(session);
    observer.monitors.broadcastCommand({ session, inScript: false }, command, argv);
    return new ErrorReply(`EXECABORT Transaction discarded because of: ${error.text.replace(/^ERR /, '')}`);
  }

  #countFailure(command: Command, error: ErrorReply): void {
    const { stats } = this.#engine;
    if (!error.isCounted) stats.countError(error.code);
    stats.failedCallsById[command.id] = (stats.failedCallsById[command.id] ?? 0) + 1;
  }
}
