/**
 * Records the commands that a script calls, with their replies. When the script is replayed, it gets the recorded
 * replies, so no command runs twice.
 *
 * If the user steps back and changes something, the later commands are dropped from the record. Before the next command
 * runs, the data is then reset to its state before the script, and the remaining recorded commands are applied again.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import type { HostCommand, ScriptHost } from '../host.ts';

export interface RecordedCall {
  readonly argv: readonly ByteString[];
  /** The RESP version that the script had selected. */
  readonly resp: 2 | 3;
  readonly reply: Reply;
  /** The database that the script had selected. Undefined if it isn't known. */
  readonly db: number | undefined;
  /** The command's writes, as replayable commands. Empty if they aren't known. */
  readonly effects: readonly RecordedWrite[];
  /** Whether the command was rejected before it ran. */
  readonly isRejected: boolean;
  /** The step number (see debuggee.ts) and line of the call. */
  readonly step: number;
  readonly line: number;
}

/** Notified of every call, whether new or replayed. */
export interface CallListener {
  onCall(argv: readonly ByteString[]): void;
  onReply(call: RecordedCall): void;
}

/** The data that the script works on. */
export interface DebugDataset {
  /** Runs the commands of the script. */
  readonly host: ScriptHost;
  /** Restores the host's data to its state before the script. Undefined if stepping back isn't supported. */
  readonly reset?: () => void;
  /** The writes so far, as replayable commands. */
  readonly effects?: readonly RecordedWrite[];
  /** The database that the script has selected. */
  readonly db?: number;
}

export interface RecordedWrite {
  readonly db: number;
  readonly argv: readonly ByteString[];
}

const COMMANDS_NOT_ALLOWED = new ErrorReply('ERR an inspected expression is not allowed to call commands');

export class CallRecorder implements ScriptHost {
  readonly #dataset: DebugDataset;
  readonly #listener: CallListener;
  readonly compat: ScriptHost['compat'];
  #calls: RecordedCall[] = [];
  /** Number of calls made by the current run of the script. */
  #callCount = 0;
  /** Number of recorded calls that have been applied to the data. */
  #appliedCallCount = 0;
  /** Whether a command that isn't in the record has selected another database. */
  #hasLeftDatabase = false;
  /** Number of `redis.log` calls in the current run, and the most in any run, so that a replay doesn't log twice. */
  #logCallCount = 0;
  #maxLogCallCount = 0;
  /** The script's current position. */
  position = { step: 0, line: 0 };
  /** While true, all commands are rejected. */
  rejectsCommands = false;

  constructor(dataset: DebugDataset, listener: CallListener) {
    this.#dataset = dataset;
    this.#listener = listener;
    this.compat = dataset.host.compat;
  }

  /** The calls up to the current line, starting at index `first`. */
  callsFrom(first: number): readonly RecordedCall[] {
    return this.#calls.slice(first, this.#callCount);
  }

  /** Prepares for replaying the script from the start. */
  rewind(): void {
    this.#callCount = 0;
    this.#logCallCount = 0;
    if (this.#hasLeftDatabase) this.#resetData();
  }

  /** The number of calls up to the current line. */
  get count(): number {
    return this.#callCount;
  }

  /** Runs a read-only command against the data as of the current line. */
  runReadOnlyCommand(argv: readonly ByteString[]): Reply {
    this.updateData();
    const { db } = this.#dataset;
    const reply = this.#dataset.host.call(argv, 2);
    this.#hasLeftDatabase ||= this.#dataset.db !== db;
    return reply;
  }

  /** Brings the data to its state at the current line. */
  updateData(): void {
    this.#restoreDataAfterCalls(this.#callCount);
  }

  /** The writes up to the current line, as replayable commands. */
  get effects(): readonly RecordedWrite[] {
    this.updateData();
    return this.#dataset.effects ?? [];
  }

  /** Discards the recorded calls that the current run hasn't reached. */
  discardLaterCalls(): void {
    this.#calls.length = this.#callCount;
  }

  call(argv: readonly ByteString[], resp: 2 | 3, known?: HostCommand): Reply {
    if (this.rejectsCommands) return COMMANDS_NOT_ALLOWED;
    this.#listener.onCall(argv);
    const call = this.#calls[this.#callCount] ?? this.#run(argv, resp, known);
    this.#callCount++;
    this.#listener.onReply(call);
    return call.reply;
  }

  #run(argv: readonly ByteString[], resp: 2 | 3, known?: HostCommand): RecordedCall {
    this.#restoreDataAfterCalls(this.#calls.length);
    const { host, db } = this.#dataset;
    const earlier = this.#dataset.effects?.length ?? 0;
    const reply = host.call(argv, resp, known);
    const effects = this.#dataset.effects?.slice(earlier) ?? [];
    const isRejected = reply instanceof ErrorReply && reply === host.lastRejection;
    const call = { argv, resp, reply, db, effects, isRejected, ...this.position };
    this.#calls.push(call);
    this.#appliedCallCount++;
    return call;
  }

  /** Brings the data to its state after the first `count` recorded calls. */
  #restoreDataAfterCalls(count: number): void {
    if (this.#appliedCallCount > count) this.#resetData();
    while (this.#appliedCallCount < count) {
      const { argv, resp } = this.#calls[this.#appliedCallCount++]!;
      this.#dataset.host.call(argv, resp);
    }
  }

  #resetData(): void {
    this.#dataset.reset?.();
    this.#appliedCallCount = 0;
    this.#hasLeftDatabase = false;
  }

  findCommand(name: ByteString): HostCommand | undefined {
    return this.#dataset.host.findCommand(name);
  }

  checkAcl(argv: readonly ByteString[]): ReturnType<ScriptHost['checkAcl']> {
    return this.#dataset.host.checkAcl(argv);
  }

  setReplication(flags: number): void {
    this.#dataset.host.setReplication(flags);
  }

  log(level: number, message: ByteString): void {
    if (++this.#logCallCount <= this.#maxLogCallCount) return;
    this.#maxLogCallCount = this.#logCallCount;
    this.#dataset.host.log(level, message);
  }

  random(): number {
    return this.#dataset.host.random();
  }

  monotonicMs(): number {
    return this.#dataset.host.monotonicMs();
  }

  freezeTime(): void {
    this.#dataset.host.freezeTime();
  }
}
