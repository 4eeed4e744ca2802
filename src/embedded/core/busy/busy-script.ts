/**
 * BusyScriptRunner: runs a slow script in time slices, and lets the event loop run between them. The script stays
 * atomic: other clients' commands wait until `busy-reply-threshold` has passed, and then get a BUSY error. The
 * exceptions are commands with the allow_busy flag, such as SCRIPT KILL.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { BUSY_FUNCTION, BUSY_SCRIPT } from '../../../base/error-reply.ts';
import { ErrorReply, OK, type Reply } from '../../../base/reply.ts';
import type { World } from '../../../base/world.ts';
import type { ServerBehaviour } from '../../compat/compat.ts';
import { rewordForProduct } from '../../compat/valkey-messages.ts';
import type { Session } from '../client/session.ts';
import { type Outcome, type RunningScript, UnfinishedCommand } from '../command/outcome.ts';
import type { Config } from '../parameter/config.ts';

const NOT_BUSY = new ErrorReply('NOTBUSY No scripts in execution right now.');
const UNKILLABLE = new ErrorReply(
  'UNKILLABLE Sorry the script already executed write commands against the dataset. You can either wait the script termination or kill the server in a hard way using the SHUTDOWN NOSAVE command.',
);
/** The error raised in a killed script. FUNCTION KILL uses the same message. */
const KILLED_MESSAGE = 'Script killed by user with SCRIPT KILL...';

/** A request whose command hasn't finished yet. */
export interface UnfinishedRequest {
  readonly command: UnfinishedCommand;
  readonly argv: readonly ByteString[];
}

/** The parts of the engine that BusyScriptRunner depends on. */
export interface BusyScriptHost {
  readonly world: World;
  readonly config: Pick<Config, 'busy-reply-threshold'>;
  readonly compat: ServerBehaviour;
  readonly observer: { readonly fastCallTimer: { claimBatchTime(nowMs: number): void } };
  readonly stall: { run(work: () => void): void };
  readonly executor: { resumePostponed(): void };
}

export class BusyScriptRunner {
  readonly #engine: BusyScriptHost;
  #session: Session | undefined;
  #argv: readonly ByteString[] = [];
  #unfinishedCommand: UnfinishedCommand | undefined;
  #onFinish: (outcome: Outcome) => void = () => {};
  #onIdleCallbacks: (() => void)[] = [];
  #isBusy = false;

  constructor(engine: BusyScriptHost) {
    this.#engine = engine;
  }

  /** Whether a command is currently running in time slices. */
  get isActive(): boolean {
    return this.#unfinishedCommand !== undefined;
  }

  /** Whether the script has exceeded `busy-reply-threshold`, so that other clients get a BUSY error. */
  get isBusy(): boolean {
    return this.#isBusy;
  }

  /** The slow script that is running, if any. */
  get script(): RunningScript | undefined {
    return this.#unfinishedCommand?.script;
  }

  /** The request that started the running script. */
  get argv(): readonly ByteString[] {
    return this.#argv;
  }

  /** The BUSY error that other clients receive. */
  get busyReply(): ErrorReply {
    const busy = this.#unfinishedCommand?.script.kind === 'function' ? BUSY_FUNCTION : BUSY_SCRIPT;
    return rewordForProduct(this.#engine.compat, busy);
  }

  /** Runs a command in time slices, and calls `end` with its outcome. */
  start(session: Session, { command, argv }: UnfinishedRequest, end: (outcome: Outcome) => void): void {
    this.#session = session;
    this.#argv = argv;
    this.#unfinishedCommand = command;
    this.#onFinish = end;
    this.#isBusy = false;
    const { observer, world } = this.#engine;
    observer.fastCallTimer.claimBatchTime(world.monotonicMs());
    this.#scheduleNextSlice(command);
  }

  /** Implements SCRIPT KILL and FUNCTION KILL. @throws ErrorReply if no script is running, or it can't be killed */
  kill(kind: RunningScript['kind']): Reply {
    const { script } = this;
    if (script === undefined) throw NOT_BUSY;
    if (script.hasWritten()) throw UNKILLABLE;
    if (script.kind !== kind) throw this.busyReply;
    script.stop(KILLED_MESSAGE);
    return OK;
  }

  /** Stops this session's running script, even if the script has already written data. */
  stopScriptOf(session: Session, message: string): void {
    if (this.#session === session) this.script?.stop(message);
  }

  /** Runs internal work between commands: immediately, or after the slow script has finished. */
  runWhenIdle(work: () => void): void {
    if (this.isActive) this.#onIdleCallbacks.push(work);
    else work();
  }

  /** Abandons the running command and any queued work. Called when the engine closes. */
  abandon(): void {
    this.#unfinishedCommand = undefined;
    this.#onIdleCallbacks = [];
  }

  #runSlice(): void {
    if (this.#unfinishedCommand === undefined) return;
    const outcome = this.#unfinishedCommand.runSlice();
    if (outcome !== undefined && !(outcome instanceof UnfinishedCommand)) {
      this.#finish(outcome);
      return;
    }
    this.#unfinishedCommand = outcome ?? this.#unfinishedCommand;
    this.#scheduleNextSlice(this.#unfinishedCommand);
    if (this.#unfinishedCommand.whenReady === undefined)
      this.#markBusyIfOverdue(this.#unfinishedCommand.script);
  }

  #scheduleNextSlice({ whenReady }: UnfinishedCommand): void {
    const { world, stall } = this.#engine;
    const next = (): void => world.defer(() => stall.run(() => this.#runSlice()));
    if (whenReady === undefined) next();
    else whenReady(next);
  }

  /** Once the script exceeds `busy-reply-threshold`, resumes the postponed requests so that they get a BUSY error. */
  #markBusyIfOverdue({ startedAtMs }: RunningScript): void {
    const thresholdMs = this.#engine.config['busy-reply-threshold'];
    if (this.#isBusy || thresholdMs === 0) return;
    if (this.#engine.world.monotonicMs() - startedAtMs < thresholdMs) return;
    this.#isBusy = true;
    this.#engine.executor.resumePostponed();
  }

  #finish(outcome: Outcome): void {
    const waiting = this.#onIdleCallbacks;
    this.#onIdleCallbacks = [];
    this.#session = undefined;
    this.#unfinishedCommand = undefined;
    this.#isBusy = false;
    this.#onFinish(outcome);
    for (const work of waiting) this.runWhenIdle(work);
  }
}
