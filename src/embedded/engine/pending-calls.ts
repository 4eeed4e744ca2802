/** Runs asynchronous calls such as `evalAsync`. Each gets its own session, so that a long script can run in slices. */
import type { ByteString } from '../../base/bytes.ts';
import { ErrorReply, type Reply } from '../../base/reply.ts';
import type { ScriptLimits } from '../../base/script-call.ts';
import { Session, SYNCHRONOUS_PEER } from '../core/client/session.ts';
import type { Core } from '../core/core.ts';
import type { Database } from '../keyspace/database.ts';

const STOPPED_MESSAGE = 'Script stopped by its caller...';

/** A call's limits, abort signal and database. */
export interface CallOptions {
  readonly limits: ScriptLimits;
  readonly signal?: AbortSignal | undefined;
  /** By default, database 0. */
  readonly db?: Database;
}

export class PendingCalls {
  readonly #core: Core;
  readonly #pending = new Set<PendingCall>();

  constructor(core: Core) {
    this.#core = core;
  }

  /** Runs one request in RESP3 on a new session. If the signal aborts, the promise rejects with the signal's reason. */
  async run(argv: readonly ByteString[], { limits, signal, db }: CallOptions): Promise<Reply> {
    signal?.throwIfAborted();
    const call = new PendingCall(this.#core, limits, db);
    const abort = (): void => call.abort();
    signal?.addEventListener('abort', abort, { once: true });
    this.#pending.add(call);
    try {
      return await call.start(argv);
    } catch (error) {
      throw call.isAborted ? signal?.reason : error;
    } finally {
      this.#pending.delete(call);
      signal?.removeEventListener('abort', abort);
    }
  }

  /** Rejects all calls that have no reply yet. */
  close(reason: string): void {
    for (const call of this.#pending) call.fail(new Error(reason));
  }
}

class PendingCall {
  isAborted = false;
  readonly #core: Core;
  readonly #session: Session;
  readonly #replyPromise: Promise<Reply>;
  #argv: readonly ByteString[] = [];
  #resolve: (reply: Reply) => void = () => {};
  fail: (error: Error) => void = () => {};

  constructor(core: Core, limits: ScriptLimits, db = core.keyspace.databases[0]!) {
    this.#core = core;
    this.#replyPromise = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.fail = reject;
    });
    const peer = { ...SYNCHRONOUS_PEER, answer: (reply: Reply) => this.#settle(reply) };
    this.#session = new Session(0, peer, db, core.identity.startedAtMs, true);
    this.#session.resp = 3;
    this.#session.scriptRunOptions = { maySuspend: true, limits };
  }

  start(argv: readonly ByteString[]): Promise<Reply> {
    this.#argv = argv;
    const { commands, executor } = this.#core;
    const reply = executor.execute(this.#session, commands.find(argv[0]!), argv);
    if (reply !== undefined) this.#settle(reply);
    return this.#replyPromise;
  }

  #settle(reply: Reply): void {
    const problem = this.#core.logSync.beforeReplies?.();
    const loss = this.#core.replyLoss?.intercept(this.#session, this.#argv, reply);
    if (loss !== undefined) this.fail(loss);
    else if (this.isAborted && reply instanceof ErrorReply) this.fail(new Error(STOPPED_MESSAGE));
    else this.#resolve(problem ?? reply);
  }

  /** Aborts the call. If it hasn't started yet, it is dequeued; otherwise its script is stopped. */
  abort(): void {
    this.isAborted = true;
    if (this.#session.hasSuspendedScript)
      this.#core.executor.busyScripts.stopScriptOf(this.#session, STOPPED_MESSAGE);
    else {
      this.#session.postponedCommand = undefined;
      this.fail(new Error(STOPPED_MESSAGE));
    }
  }
}
