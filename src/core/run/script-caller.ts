/**
 * ScriptCaller: runs the commands that a script calls, after checking that the script may. It implements ScriptHost
 * (src/script/host.ts), and so is all that scripts see of the engine. While a script runs, the context has a session of
 * the script's own instead of the caller's: SELECT in a script does not change the caller's database.
 */
import { type ByteString, toText } from '../../base/bytes.ts';
import { OUT_OF_MEMORY } from '../../base/error-reply.ts';
import { ErrorReply, type Reply } from '../../base/reply.ts';
import type { Behaviour } from '../../compat/compat.ts';
import type { Database } from '../../keyspace/database.ts';
import { denialOf } from '../acl/access.ts';
import { denialTo } from '../client/denial.ts';
import type { RoutingMode } from '../client/routing-mode.ts';
import { GUARD, Session, SILENT_PEER } from '../client/session.ts';
import { type Argv, type Command, FLAGS, fitsArity } from '../command/command.ts';
import { Block } from '../command/outcome.ts';
import { mayWrite, resolveSubcommand } from '../command/request.ts';
import { LOG_LEVELS } from '../parameter/log.ts';
import type { ScriptMode } from '../port/function-runner.ts';
import type { Context } from './context.ts';
import { deniedInScript, keyLockingRefusal, refusalsOf, unknownInScript } from './script-refusal.ts';
import type { Server } from './server.ts';

const READ_ONLY = new ErrorReply('ERR Write commands are not allowed from read-only scripts.');

const STALE = new ErrorReply('ERR Can not execute the command on a stale replica');

/** Commands without any of these flags may be called by any script. */
const CHECKED = FLAGS.noscript | FLAGS.write | FLAGS.may_replicate;

/** Indexed by the argument of redis.set_repl. */
const REACHES = ['none', 'aof', 'replicas', 'all'] as const;

export class ScriptCaller {
  readonly compat: Behaviour;
  /** Where the commands run. */
  readonly ctx: Context;
  readonly #server: Server;
  readonly #refusals: ReturnType<typeof refusalsOf>;
  readonly #session: Session;
  #caller: Session | undefined;
  #mode: ScriptMode = { readonly: false };
  /** The user of the script has limited rights, so its commands must be checked. */
  #isRestricted = false;
  /** How the requests of the script's client are routed, if the engine is a node of a cluster. */
  #routing: RoutingMode | undefined;
  /** The data are old ones of a replica: only commands that need none may run. */
  #isStale = false;
  /** The client is told when keys change that the script has read. */
  #isTracked = false;
  /** One of these: commands without special flags must be checked, too. */
  #isGuarded = false;
  /** The script has called a command that writes. */
  hasWritten = false;
  /** The error of the last command that was refused before it ran. */
  refusal: ErrorReply | undefined = undefined;

  constructor(server: Server, ctx: Context) {
    this.compat = server.compat;
    this.#refusals = refusalsOf(server.compat);
    this.#server = server;
    this.ctx = ctx;
    const { keyspace, identity } = server;
    this.#session = new Session(
      0,
      SILENT_PEER,
      keyspace.databases[0] as Database,
      identity.startedAtMs,
      true,
    );
    this.#session.mayBlock = false;
  }

  /** Begins a run. */
  enter(mode: ScriptMode): void {
    const { ctx } = this;
    this.#caller = ctx.session;
    this.#mode = mode;
    this.hasWritten = false;
    ctx.scriptSinceMs = undefined;
    if (!ctx.inTransaction) ctx.heldMicros = undefined;
    this.#session.db = ctx.db;
    this.#session.user = ctx.session.user;
    this.#isRestricted = (ctx.session.guard & GUARD.acl) !== 0;
    this.#routing = ctx.session.routing;
    this.#isStale =
      this.#server.executor.mayRefuse && this.#server.replication.used?.refusalOf(0) !== undefined;
    this.#isTracked = ctx.session.tracking !== undefined && this.compat.tracksReadsOfScripts;
    this.#isGuarded =
      this.#isRestricted ||
      this.#routing !== undefined ||
      this.#isStale ||
      this.#isTracked ||
      mode.lockedKeys !== undefined;
    ctx.session = this.#session;
    ctx.inScript = true;
  }

  /** Ends a run. The effects of its commands have been recorded; EVAL itself has none. */
  leave(): void {
    const { ctx } = this;
    if (this.#caller === undefined) return;
    ctx.session = this.#caller;
    ctx.db = this.#caller.db;
    ctx.resp = this.#caller.resp;
    ctx.inScript = false;
    this.#server.effects.reach = 'all';
    this.#caller = undefined;
    ctx.effect();
  }

  commandNamed(name: ByteString): Command | undefined {
    return this.#server.commands.find(name);
  }

  /** Runs one command of the script. @param known what `commandNamed` returned for it, if it was called */
  call(argv: readonly ByteString[], resp: 2 | 3, known?: Command): Reply {
    const server = this.#server;
    const found = known ?? server.commands.find(argv[0] as ByteString);
    const command = found?.subcommandNamed === undefined ? found : resolveSubcommand(found, argv);
    if (command === undefined) return this.#refuse(unknownInScript(this.compat, found, argv));
    if (!fitsArity(command.arity, argv.length) || command.handler === undefined)
      return this.#refuse(this.#refusals.wrongCount, command);
    const refusal = this.#isGuarded
      ? this.#guardedRefusalOf(command, argv)
      : (command.mask & CHECKED) === 0
        ? undefined
        : this.#refusalOf(command, argv);
    if (refusal !== undefined) return this.#refuse(refusal, command);
    const { ctx } = this;
    ctx.resp = resp;
    ctx.db = this.#session.db;
    const outcome = server.executor.invoke(command, argv as Argv);
    return (command.mask & FLAGS.blocking) !== 0 && outcome instanceof Block
      ? outcome.deniedReply
      : (outcome as Reply);
  }

  /** Whether the user may call a command with these arguments; undefined when there is no such command. */
  mayCall(argv: readonly ByteString[]): boolean | 'miscounted' | undefined {
    const found = this.#server.commands.find(argv[0] as ByteString);
    const command = found?.subcommandNamed === undefined ? found : resolveSubcommand(found, argv);
    if (command === undefined) return undefined;
    if (this.#server.compat.checksCountInScripts && !fitsArity(command.arity, argv.length))
      return 'miscounted';
    const { user } = this.#session;
    return (
      !this.#isRestricted ||
      user === undefined ||
      denialOf(user, command, { argv, db: this.#session.db }) === undefined
    );
  }

  /** redis.set_repl: 1 is the AOF, 2 the replicas. With 0, the writes that follow leave no effect. */
  setReplication(flags: number): void {
    this.#server.effects.reach = REACHES[flags] ?? 'all';
  }

  /** redis.log */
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

  /** Called when a run takes long: fixes the time by which keys expire for the rest of it, if it is not fixed already. */
  holdTime(): void {
    const { observer, keyspace, world } = this.#server;
    observer.scriptIsLong(this.ctx, world.monotonicMs());
    keyspace.nowMs();
  }

  #guardedRefusalOf(command: Command, argv: readonly ByteString[]): ErrorReply | undefined {
    const server = this.#server;
    if (this.#isStale && (command.mask & FLAGS.stale) === 0) return STALE;
    if (this.#isClosed(command)) return this.#refusals.notAllowed;
    const { lockedKeys } = this.#mode;
    const unlocked = lockedKeys && keyLockingRefusal(lockedKeys, command, argv);
    if (unlocked !== undefined) return unlocked;
    if (this.#isRestricted) {
      const reason = denialTo(server, this.#session, command, { argv, context: 'lua' });
      if (reason !== undefined)
        return deniedInScript(this.compat, this.#session.userName, { reason, fullName: command.fullName });
    }
    if (this.#isTracked && (command.mask & FLAGS.readonly) !== 0)
      server.tracking.remember(this.#caller as Session, { command, argv });
    const refusal = (command.mask & CHECKED) === 0 ? undefined : this.#refusalOf(command, argv);
    if (refusal !== undefined || this.#routing === undefined) return refusal;
    const staysInSlot = this.#mode.staysInSlot === true;
    return server.cluster?.refusalInScript(this.#routing, { command, argv, staysInSlot });
  }

  /** DEBUG SET-DISABLE-DENY-SCRIPTS opens all but what would end redis-server: scripts within scripts, and replicas. */
  #isClosed({ mask, group, name }: Command): boolean {
    if ((mask & FLAGS.noscript) === 0) return false;
    return !this.#server.opensScripts || group === 'scripting' || name === 'psync' || name === 'sync';
  }

  /** As in the server, a script that has written may go on writing; its budget stops it before the heap is full. */
  #refusalOf(command: Command, argv: readonly ByteString[]): ErrorReply | undefined {
    if (this.#isClosed(command)) return this.#refusals.notAllowed;
    if (this.#mode.readonly && mayWrite(command)) return READ_ONLY;
    if (this.#server.executor.mayRefuse) {
      const refusal =
        this.#server.persistence.used?.refusalOf(command) ??
        this.#server.replication.used?.refusalOf(command.mask);
      if (refusal !== undefined) return refusal;
    }
    const mayGrow = (command.mask & FLAGS.denyoom) === 0 || this.#server.memory.admits(argv);
    if (!mayGrow && !this.hasWritten && this.#mode.allowsOom !== true) return OUT_OF_MEMORY;
    if ((command.mask & FLAGS.write) !== 0) this.hasWritten = true;
    return undefined;
  }

  #refuse(error: ErrorReply, command?: Command): ErrorReply {
    const { stats } = this.#server;
    this.refusal = error;
    stats.countError(error.code);
    if (command !== undefined) stats.rejected[command.id] = (stats.rejected[command.id] ?? 0) + 1;
    return error;
  }
}
