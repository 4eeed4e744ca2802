/**
 * ScriptCommandRunner: checks and runs the commands that a script sends with `redis.call` and `redis.pcall`. It is the
 * ScriptHost (embedded/scripting/host.ts) through which scripts see the engine. A script runs in its own session, so SELECT
 * in a script doesn't change the caller's database.
 */
import { type ByteString, toText } from '../../../base/bytes.ts';
import { OUT_OF_MEMORY } from '../../../base/error-reply.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import type { ServerBehaviour } from '../../compat/compat.ts';
import { findDenial } from '../acl/access.ts';
import { checkAcl } from '../client/acl-check.ts';
import type { RoutingMode } from '../client/routing-mode.ts';
import { GUARD_FLAGS, Session, SILENT_PEER } from '../client/session.ts';
import { type Argv, type Command, FLAGS, fitsArity } from '../command/command.ts';
import { Block } from '../command/outcome.ts';
import { mayWrite, resolveSubcommand } from '../command/request.ts';
import { LOG_LEVELS } from '../parameter/log.ts';
import type { ScriptMode } from '../port/function-runner.ts';
import type { Context } from './context.ts';
import {
  aclErrorInScript,
  checkKeyLocking,
  scriptCallErrorsFor,
  unknownCommandInScriptError,
} from './script-call-errors.ts';
import type { Server } from './server.ts';

const WRITE_IN_READ_ONLY_SCRIPT = new ErrorReply(
  'ERR Write commands are not allowed from read-only scripts.',
);

const STALE_REPLICA = new ErrorReply('ERR Can not execute the command on a stale replica');

/** Commands without any of these flags may be called by any script. */
const SCRIPT_RESTRICTED_FLAGS = FLAGS.noscript | FLAGS.write | FLAGS.may_replicate;

/** Where effects are propagated, indexed by the argument of redis.set_repl. */
const PROPAGATION_TARGETS = ['none', 'aof', 'replicas', 'all'] as const;

export class ScriptCommandRunner {
  readonly compat: ServerBehaviour;
  /** The context in which the script's commands run. */
  readonly ctx: Context;
  readonly #server: Server;
  readonly #callErrors: ReturnType<typeof scriptCallErrorsFor>;
  readonly #scriptSession: Session;
  #callerSession: Session | undefined;
  #mode: ScriptMode = { readonly: false };
  /** Whether the script's user has ACL restrictions, so that each command must be checked. */
  #hasAclRestrictions = false;
  /** The calling client's cluster routing state, in cluster mode. */
  #routingMode: RoutingMode | undefined;
  /** Whether this is a replica with stale data, where only commands with the `stale` flag may run. */
  #isStaleReplica = false;
  /** Whether the keys that the script reads must be recorded for CLIENT TRACKING. */
  #tracksReadKeys = false;
  /**
   * Whether every command needs checking, not just those with CHECKED flags: true with ACL restrictions, cluster
   * routing, a stale replica, client tracking or locked keys.
   */
  #checksEveryCommand = false;
  /** Whether the script has called a write command. */
  hasWritten = false;
  /** The error for the last command that was rejected before it ran. */
  lastRejection: ErrorReply | undefined = undefined;

  constructor(server: Server, ctx: Context) {
    this.compat = server.compat;
    this.#callErrors = scriptCallErrorsFor(server.compat);
    this.#server = server;
    this.ctx = ctx;
    const { keyspace, identity } = server;
    this.#scriptSession = new Session(0, SILENT_PEER, keyspace.databases[0]!, identity.startedAtMs, true);
    this.#scriptSession.mayBlock = false;
  }

  /** Called before a script runs. Switches the context to the script's session. */
  enterScript(mode: ScriptMode): void {
    const { ctx } = this;
    this.#callerSession = ctx.session;
    this.#mode = mode;
    this.hasWritten = false;
    ctx.scriptStartedAtMs = undefined;
    if (!ctx.inTransaction) ctx.frozenTimeMicros = undefined;
    this.#scriptSession.db = ctx.db;
    this.#scriptSession.user = ctx.session.user;
    this.#hasAclRestrictions = (ctx.session.guardFlags & GUARD_FLAGS.acl) !== 0;
    this.#routingMode = ctx.session.routing;
    this.#isStaleReplica =
      this.#server.executor.mayRejectRequests &&
      this.#server.replication.ifCreated?.checkCommandAllowed(0) !== undefined;
    this.#tracksReadKeys = ctx.session.tracking !== undefined && this.compat.tracksReadsOfScripts;
    this.#checksEveryCommand =
      this.#hasAclRestrictions ||
      this.#routingMode !== undefined ||
      this.#isStaleReplica ||
      this.#tracksReadKeys ||
      mode.lockedKeys !== undefined;
    ctx.session = this.#scriptSession;
    ctx.inScript = true;
  }

  /** Called after a script has run. The script's commands were already propagated, so EVAL itself isn't. */
  leaveScript(): void {
    const { ctx } = this;
    if (this.#callerSession === undefined) return;
    ctx.session = this.#callerSession;
    ctx.db = this.#callerSession.db;
    ctx.resp = this.#callerSession.resp;
    ctx.inScript = false;
    this.#server.effects.propagationTarget = 'all';
    this.#callerSession = undefined;
    ctx.propagateAs();
  }

  findCommand(name: ByteString): Command | undefined {
    return this.#server.commands.find(name);
  }

  /** Runs one command for the script. @param known the result of `findCommand`, if the caller already has it */
  call(argv: readonly ByteString[], resp: 2 | 3, known?: Command): Reply {
    const server = this.#server;
    const found = known ?? server.commands.find(argv[0]!);
    const command = found?.subcommandNamed === undefined ? found : resolveSubcommand(found, argv);
    if (command === undefined) return this.#rejectCall(unknownCommandInScriptError(this.compat, found, argv));
    if (!fitsArity(command.arity, argv.length) || command.handler === undefined)
      return this.#rejectCall(this.#callErrors.wrongArgCount, command);
    const refusal = this.#checksEveryCommand
      ? this.#checkAccessAndState(command, argv)
      : (command.mask & SCRIPT_RESTRICTED_FLAGS) === 0
        ? undefined
        : this.#checkCommand(command, argv);
    if (refusal !== undefined) return this.#rejectCall(refusal, command);
    const { ctx } = this;
    ctx.resp = resp;
    ctx.db = this.#scriptSession.db;
    const outcome = server.executor.invoke(command, argv as Argv);
    return (command.mask & FLAGS.blocking) !== 0 && outcome instanceof Block
      ? outcome.nonBlockingReply
      : (outcome as Reply);
  }

  /**
   * Implements redis.acl_check_cmd: whether the user may run this command. Returns undefined for an unknown command.
   */
  checkAcl(argv: readonly ByteString[]): boolean | 'miscounted' | undefined {
    const found = this.#server.commands.find(argv[0]!);
    const command = found?.subcommandNamed === undefined ? found : resolveSubcommand(found, argv);
    if (command === undefined) return undefined;
    if (this.#server.compat.checksArityInScripts && !fitsArity(command.arity, argv.length))
      return 'miscounted';
    const { user } = this.#scriptSession;
    return (
      !this.#hasAclRestrictions ||
      user === undefined ||
      findDenial(user, command, { argv, db: this.#scriptSession.db }) === undefined
    );
  }

  /**
   * Implements redis.set_repl. `flags` is a bit mask in which 1 selects the AOF and 2 selects the replicas. With 0,
   * later writes aren't propagated.
   */
  setReplication(flags: number): void {
    this.#server.effects.propagationTarget = PROPAGATION_TARGETS[flags] ?? 'all';
  }

  /** Implements redis.log. */
  log(level: number, message: ByteString): void {
    const { log } = this.#server;
    const name = LOG_LEVELS[level] ?? 'warning';
    if (log.hasListener(name)) log.write(name, toText(message));
  }

  /** A uniform number in [0, 1). */
  random(): number {
    return this.#server.world.random();
  }

  /** The clock that measures how long a script runs. */
  monotonicMs(): number {
    return this.#server.world.monotonicMs();
  }

  /** Called when a script turns out to be slow. Freezes the time used for key expiry, unless it is already frozen. */
  freezeTime(): void {
    const { observer, keyspace, world } = this.#server;
    observer.startTimingScript(this.ctx, world.monotonicMs());
    keyspace.nowMs();
  }

  #checkAccessAndState(command: Command, argv: readonly ByteString[]): ErrorReply | undefined {
    const server = this.#server;
    if (this.#isStaleReplica && (command.mask & FLAGS.stale) === 0) return STALE_REPLICA;
    if (this.#isForbidden(command)) return this.#callErrors.notAllowed;
    const { lockedKeys } = this.#mode;
    const unlocked = lockedKeys && checkKeyLocking(lockedKeys, command, argv);
    if (unlocked !== undefined) return unlocked;
    if (this.#hasAclRestrictions) {
      const { db } = this.#scriptSession;
      const reason = checkAcl(server, this.#callerSession as Session, command, { argv, context: 'lua', db });
      if (reason !== undefined)
        return aclErrorInScript(this.compat, this.#scriptSession.userName, {
          reason,
          fullName: command.fullName,
        });
    }
    if (this.#tracksReadKeys && (command.mask & FLAGS.readonly) !== 0)
      server.tracking.recordReadKeys(this.#callerSession as Session, { command, argv });
    const { hasWritten } = this;
    const refusal =
      (command.mask & SCRIPT_RESTRICTED_FLAGS) === 0 ? undefined : this.#checkCommand(command, argv);
    if (refusal !== undefined || this.#routingMode === undefined) return refusal;
    const staysInSlot = this.#mode.staysInSlot === true;
    const ofCluster = server.cluster?.checkScriptRequest(this.#routingMode, {
      command,
      argv,
      staysInSlot,
      hasWritten,
    });
    // A write that the cluster refuses hasn't happened.
    if (ofCluster !== undefined) this.hasWritten = hasWritten;
    return ofCluster;
  }

  /**
   * Whether scripts are forbidden to call a command. DEBUG SET-DISABLE-DENY-SCRIPTS lifts this, except for nested
   * scripts and (P)SYNC, which would crash redis-server.
   */
  #isForbidden({ mask, group, name }: Command): boolean {
    if ((mask & FLAGS.noscript) === 0) return false;
    return (
      !this.#server.allowsNoscriptCommands || group === 'scripting' || name === 'psync' || name === 'sync'
    );
  }

  /**
   * Returns an error if the script may not call this command now. Writes can't be rolled back, so once a script has
   * written, the server's state no longer stops it: memory, disk errors, replicas or its role
   * (scriptVerifyWriteCommandAllow in Redis). The script's own memory limit stops it before the JS heap overflows.
   */
  #checkCommand(command: Command, argv: readonly ByteString[]): ErrorReply | undefined {
    if (this.#isForbidden(command)) return this.#callErrors.notAllowed;
    if (this.#mode.readonly && mayWrite(command)) return WRITE_IN_READ_ONLY_SCRIPT;
    if (this.#server.executor.mayRejectRequests && !this.hasWritten) {
      const refusal =
        this.#server.persistence.ifCreated?.checkCommand(command.name, command.mask) ??
        this.#server.replication.ifCreated?.checkCommandAllowed(command.mask);
      if (refusal !== undefined) return refusal;
    }
    const mayGrow = (command.mask & FLAGS.denyoom) === 0 || this.#server.memory.tryReserveForRequest(argv);
    if (!mayGrow && !this.hasWritten && this.#mode.allowsOom !== true) return OUT_OF_MEMORY;
    if ((command.mask & FLAGS.write) !== 0) this.hasWritten = true;
    return undefined;
  }

  #rejectCall(error: ErrorReply, command?: Command): ErrorReply {
    const { stats } = this.#server;
    this.lastRejection = error;
    stats.countError(error.code);
    if (command !== undefined)
      stats.rejectedCallsById[command.id] = (stats.rejectedCallsById[command.id] ?? 0) + 1;
    return error;
  }
}
