/**
 * BusyScriptRunner: runs a command whose script takes long, in slices, between which the event loop does other work. The
 * command keeps its turn: commands of other clients wait until `busy-reply-threshold` has passed and are answered BUSY
 * from then on, but for the few that the server lets through (flag allow_busy), such as SCRIPT KILL.
 */
import type { ByteString } from '../../base/bytes.ts';
import { BUSY_FUNCTION, BUSY_SCRIPT } from '../../base/error-reply.ts';
import { ErrorReply, OK, type Reply } from '../../base/reply.ts';
import type { World } from '../../base/world.ts';
import type { Behaviour } from '../../compat/compat.ts';
import { inWordsOf } from '../../compat/words.ts';
import type { Session } from '../client/session.ts';
import { type Outcome, type RunningScript, UnfinishedCommand } from '../command/outcome.ts';
import type { Config } from '../parameter/config.ts';

const NOT_BUSY = new ErrorReply('NOTBUSY No scripts in execution right now.');
const UNKILLABLE = new ErrorReply(
  'UNKILLABLE Sorry the script already executed write commands against the dataset. You can either wait the script termination or kill the server in a hard way using the SHUTDOWN NOSAVE command.',
);
/** The error that a killed script ends in; FUNCTION KILL says the same. */
const KILLED = 'Script killed by user with SCRIPT KILL...';

/** A request whose command is not over yet. */
export interface UnfinishedRequest {
  readonly command: UnfinishedCommand;
  readonly argv: readonly ByteString[];
}

/** What a command in slices needs of the engine that it keeps busy. */
export interface BusyEngine {
  readonly world: World;
  readonly config: Pick<Config, 'busy-reply-threshold'>;
  readonly compat: Behaviour;
  readonly observer: { readonly shortCalls: { take(nowMs: number): void } };
  readonly executor: { resumePostponed(): void };
}

export class BusyScriptRunner {
  readonly #engine: BusyEngine;
  #session: Session | undefined;
  #argv: readonly ByteString[] = [];
  #command: UnfinishedCommand | undefined;
  #end: (outcome: Outcome) => void = () => {};
  #waiting: (() => void)[] = [];
  #isBusy = false;

  constructor(engine: BusyEngine) {
    this.#engine = engine;
  }

  /** A command runs in slices. */
  get isActive(): boolean {
    return this.#command !== undefined;
  }

  /** It has run for longer than others have to wait: they are answered BUSY. */
  get isBusy(): boolean {
    return this.#isBusy;
  }

  /** The script that takes long. */
  get script(): RunningScript | undefined {
    return this.#command?.script;
  }

  /** The request that it belongs to. */
  get argv(): readonly ByteString[] {
    return this.#argv;
  }

  /** The answer to commands of others. */
  get busyReply(): ErrorReply {
    const busy = this.#command?.script.kind === 'function' ? BUSY_FUNCTION : BUSY_SCRIPT;
    return inWordsOf(this.#engine.compat, busy);
  }

  /** Runs a command slice by slice; `end` is called with its outcome. */
  start(session: Session, { command, argv }: UnfinishedRequest, end: (outcome: Outcome) => void): void {
    this.#session = session;
    this.#argv = argv;
    this.#command = command;
    this.#end = end;
    this.#isBusy = false;
    const { observer, world } = this.#engine;
    observer.shortCalls.take(world.monotonicMs());
    this.#continue(command);
  }

  /** SCRIPT KILL and FUNCTION KILL. @throws ErrorReply where no script runs, or it must not be killed */
  kill(kind: RunningScript['kind']): Reply {
    const { script } = this;
    if (script === undefined) throw NOT_BUSY;
    if (script.hasWritten()) throw UNKILLABLE;
    if (script.kind !== kind) throw this.busyReply;
    script.stop(KILLED);
    return OK;
  }

  /** Ends the script of this session, whatever it has done. */
  stopFor(session: Session, message: string): void {
    if (this.#session === session) this.script?.stop(message);
  }

  /** Does some work of the engine's own between commands: at once, or when the command in slices is over. */
  whenFree(work: () => void): void {
    if (this.isActive) this.#waiting.push(work);
    else work();
  }

  /** Drops the command and the waiting work: the engine closes. */
  drop(): void {
    this.#command = undefined;
    this.#waiting = [];
  }

  #slice(): void {
    if (this.#command === undefined) return;
    const outcome = this.#command.step();
    if (outcome !== undefined && !(outcome instanceof UnfinishedCommand)) {
      this.#finish(outcome);
      return;
    }
    this.#command = outcome ?? this.#command;
    this.#continue(this.#command);
    if (this.#command.whenReady === undefined) this.#checkBusy(this.#command.script);
  }

  #continue({ whenReady }: UnfinishedCommand): void {
    const next = (): void => this.#engine.world.defer(() => this.#slice());
    if (whenReady === undefined) next();
    else whenReady(next);
  }

  /** Past the threshold, the requests that have been waiting are answered. */
  #checkBusy({ startedMs }: RunningScript): void {
    const thresholdMs = this.#engine.config['busy-reply-threshold'];
    if (this.#isBusy || thresholdMs === 0) return;
    if (this.#engine.world.monotonicMs() - startedMs < thresholdMs) return;
    this.#isBusy = true;
    this.#engine.executor.resumePostponed();
  }

  #finish(outcome: Outcome): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    this.#session = undefined;
    this.#command = undefined;
    this.#isBusy = false;
    this.#end(outcome);
    for (const work of waiting) this.whenFree(work);
  }
}
