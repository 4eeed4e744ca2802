/**
 * The data that a debugged script works on: a copy of an engine, so that the original is never modified. Each new copy
 * starts with the same time and random numbers, so the same commands get the same replies.
 */
import type { ByteString } from '../../base/bytes.ts';
import type { Reply } from '../../base/reply.ts';
import { RealWorld } from '../../base/world.ts';
import { SYNCHRONOUS_PEER } from '../../embedded/core/client/session.ts';
import type { Effect } from '../../embedded/core/command/effect.ts';
import type { Core } from '../../embedded/core/core.ts';
import type { ScriptMode } from '../../embedded/core/port/function-runner.ts';
import { ScriptCommandRunner } from '../../embedded/core/run/script-command-runner.ts';
import type { Engine } from '../../embedded/engine/engine.ts';
import type { DebugDataset } from '../../embedded/scripting/debugger/replay.ts';
import type { HostCommand, ScriptHost } from '../../embedded/scripting/host.ts';

/** The user, database and mode with which the script was called. */
export interface ScriptCallContext {
  readonly mode: ScriptMode;
  /** The database index. Default 0. */
  readonly db?: number | undefined;
  /** The name of an ACL user. By default, the script runs unrestricted. */
  readonly user?: ByteString | undefined;
}

export class EngineDebugDataset implements DebugDataset {
  readonly #original: Engine;
  readonly #context: ScriptCallContext;
  readonly #print: (text: string) => void;
  #copiedEngine: Engine;
  host: ScriptHost;
  effects: readonly Effect[] = [];

  /**
   * @param original must have a manual clock
   * @param print receives the output of redis.log
   */
  constructor(original: Engine, context: ScriptCallContext, print: (text: string) => void) {
    this.#original = original;
    this.#context = context;
    this.#print = print;
    this.#copiedEngine = original.fork();
    this.host = this.#newHost();
  }

  readonly reset = (): void => {
    void this.#copiedEngine.close();
    this.#copiedEngine = this.#original.fork();
    this.host = this.#newHost();
  };

  #newHost(): ScriptHost {
    const effects: Effect[] = [];
    this.effects = effects;
    this.#copiedEngine.on('effect', (group) => void effects.push(...group));
    return new NonAtomicScriptHost(this.#copiedEngine.core, this.#context, this.#print);
  }
}

/**
 * Runs a debugged script's commands. Each runs separately rather than as part of one atomic script call, because the
 * debugger may pause between them.
 */
class NonAtomicScriptHost implements ScriptHost {
  readonly #core: Core;
  readonly #caller: ScriptCommandRunner;
  readonly #clock = new RealWorld();
  readonly #print: (text: string) => void;

  constructor(core: Core, { mode, db = 0, user }: ScriptCallContext, print: (text: string) => void) {
    this.#core = core;
    this.#print = print;
    const { ctx } = core.executor;
    this.#caller = new ScriptCommandRunner(core, ctx);
    const session = core.clients.open(SYNCHRONOUS_PEER);
    session.db = core.keyspace.databases[db] ?? session.db;
    session.user = user === undefined ? undefined : core.users.find(user);
    session.refreshGuardFlags();
    ctx.session = session;
    ctx.client = session;
    ctx.db = session.db;
    this.#caller.enterScript(mode);
  }

  get compat(): ScriptHost['compat'] {
    return this.#caller.compat;
  }

  get lastRejection(): ScriptHost['lastRejection'] {
    return this.#caller.lastRejection;
  }

  call(argv: readonly ByteString[], resp: 2 | 3): Reply {
    let reply: Reply = null;
    this.#core.executor.runInternalWork(() => {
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
