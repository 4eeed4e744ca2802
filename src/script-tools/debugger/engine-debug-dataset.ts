/**
 * The data that a debugged script works on: a copy of an engine, so that the original is never modified. Each new copy
 * starts with the same time and random numbers, so the same commands get the same replies.
 */
import type { ByteString } from '../../base/bytes.ts';
import type { Reply } from '../../base/reply.ts';
import { RealWorld } from '../../base/world.ts';
import { type Session, SYNCHRONOUS_PEER } from '../../embedded/core/client/session.ts';
import type { Effect } from '../../embedded/core/command/effect.ts';
import type { Core } from '../../embedded/core/core.ts';
import type { ScriptMode } from '../../embedded/core/port/function-runner.ts';
import { ScriptCommandRunner } from '../../embedded/core/run/script-command-runner.ts';
import type { Engine } from '../../embedded/engine/engine.ts';
import type { DebugDataset } from '../../embedded/scripting/debugger/replay.ts';
import type { HostCommand, ScriptHost } from '../../embedded/scripting/host.ts';
import { openCallerSession } from './apply-context.ts';
import type { CallContext } from './call-context.ts';
import { checkRestrictions } from './restriction.ts';

/** The caller, and the restrictions that result from its command and the script's flags. */
export interface ScriptCallContext extends CallContext {
  readonly mode: ScriptMode;
}

export class EngineDebugDataset implements DebugDataset {
  readonly #original: Engine;
  readonly context: ScriptCallContext;
  readonly #print: (text: string) => void;
  #copiedEngine: Engine;
  #reader: NonAtomicScriptHost | undefined;
  host: NonAtomicScriptHost;
  effects: readonly Effect[] = [];

  /**
   * @param original must have a manual clock
   * @param print receives the output of redis.log
   */
  constructor(original: Engine, context: ScriptCallContext, print: (text: string) => void) {
    this.#original = original;
    this.context = context;
    this.#print = print;
    this.#copiedEngine = original.fork();
    this.host = this.#newHost();
  }

  readonly reset = (): void => {
    void this.#copiedEngine.close();
    this.#copiedEngine = this.#original.fork();
    this.host = this.#newHost();
  };

  get db(): number {
    return this.host.scriptSession.db.index;
  }

  /** Runs a read-only command in any database, whatever the script has selected or its user may read. */
  read(db: number, argv: readonly ByteString[]): Reply {
    const { core } = this.#copiedEngine;
    this.#reader ??= new NonAtomicScriptHost(core, { mode: { readonly: true } }, this.#print);
    this.#reader.scriptSession.db = core.keyspace.databases[db]!;
    return this.#reader.call(argv, 2);
  }

  /** The indexes of the databases that contain keys. */
  get usedDatabases(): readonly number[] {
    return this.#copiedEngine.core.keyspace.databases
      .filter(({ size }) => size > 0)
      .map(({ index }) => index);
  }

  #newHost(): NonAtomicScriptHost {
    this.#reader = undefined;
    const effects: Effect[] = [];
    this.effects = effects;
    this.#copiedEngine.on('effect', (group) => void effects.push(...group));
    return new NonAtomicScriptHost(this.#copiedEngine.core, this.context, this.#print);
  }
}

/**
 * Runs a debugged script's commands. Each runs separately rather than as part of one atomic script call, because the
 * debugger may pause between them.
 */
class NonAtomicScriptHost implements ScriptHost {
  readonly #core: Core;
  readonly #caller: ScriptCommandRunner;
  readonly #callerSession: Session;
  readonly scriptSession: Session;
  readonly #restrictions: CallContext['restrictions'];
  readonly #clock = new RealWorld();
  readonly #print: (text: string) => void;

  constructor(core: Core, context: ScriptCallContext, print: (text: string) => void) {
    this.#core = core;
    this.#print = print;
    // A read-only script gets its own error for a write.
    const { restrictions, mode } = context;
    this.#restrictions =
      mode.readonly && restrictions ? { ...restrictions, writeError: undefined } : restrictions;
    const { ctx } = core.executor;
    this.#caller = new ScriptCommandRunner(core, ctx);
    this.#callerSession = openCallerSession(core, SYNCHRONOUS_PEER, context);
    ctx.session = this.#callerSession;
    ctx.db = this.#callerSession.db;
    this.#caller.enterScript(context.mode);
    this.scriptSession = ctx.session;
  }

  get compat(): ScriptHost['compat'] {
    return this.#caller.compat;
  }

  get lastRejection(): ScriptHost['lastRejection'] {
    return this.#caller.lastRejection;
  }

  call(argv: readonly ByteString[], resp: 2 | 3): Reply {
    const refusal =
      this.#restrictions && checkRestrictions(this.#restrictions, this.#caller.findCommand(argv[0]!), argv);
    if (refusal !== undefined) return (this.#caller.lastRejection = refusal);
    let reply: Reply = null;
    const { executor } = this.#core;
    // Two hosts may take turns on one engine.
    executor.ctx.session = this.scriptSession;
    executor.ctx.client = this.#callerSession;
    executor.runInternalWork(() => {
      reply = this.#caller.call(argv, resp);
    });
    return reply;
  }

  findCommand(name: ByteString): HostCommand | undefined {
    return this.#caller.findCommand(name);
  }

  checkAcl(argv: readonly ByteString[]): ReturnType<ScriptHost['checkAcl']> {
    return this.#caller.checkAcl(argv);
  }

  /** Ignores redis.set_repl: there are no replicas here, and the debugger needs all effects. */
  setReplication(): void {}

  log(_level: number, message: ByteString): void {
    this.#print(`redis.log: ${message}`);
  }

  random(): number {
    return this.#caller.random();
  }

  /** Uses real time although the data's clock is frozen, so that expressions typed into the debugger can time out. */
  monotonicMs(): number {
    return this.#clock.monotonicMs();
  }

  freezeTime(): void {}
}
