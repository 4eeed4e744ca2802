/**
 * CallRecord: the commands that a script has called, with their replies. When the script runs again from its beginning, it
 * gets the same replies from here, and no command runs twice. The last commands of the record may be dropped: then the data
 * are made anew as they were before the script, and the rest of the record is run on them, before another command runs.
 */
import type { ByteString } from '../../base/bytes.ts';
import { ErrorReply, type Reply } from '../../base/reply.ts';
import type { HostCommand, ScriptHost } from '../host.ts';

export interface RecordedCall {
  readonly argv: readonly ByteString[];
  /** The protocol version whose types the script wanted. */
  readonly resp: 2 | 3;
  readonly reply: Reply;
  /** What it has changed, as commands that repeat it; empty where that is not known. */
  readonly effects: readonly Write[];
  /** It was refused before it ran. */
  readonly isRefused: boolean;
  /** How many lines had begun when it was called (debuggee.ts), and the last of them. */
  readonly step: number;
  readonly line: number;
}

/** Whom the record tells of calls, new ones and repeated ones. */
export interface CallListener {
  called(argv: readonly ByteString[]): void;
  replied(call: RecordedCall): void;
}

/** The data that the script works on. */
export interface DebugData {
  /** Runs the commands of the script. */
  readonly host: ScriptHost;
  /** Makes `host` one whose data are as before the script; undefined where there is no going back. */
  readonly reset?: () => void;
  /** The writes so far, as commands that repeat them. */
  readonly effects?: readonly Write[];
}

export interface Write {
  readonly db: number;
  readonly argv: readonly ByteString[];
}

const NO_COMMANDS = new ErrorReply('ERR an expression runs no commands here');

export class CallRecord implements ScriptHost {
  readonly #data: DebugData;
  readonly #listener: CallListener;
  readonly compat: ScriptHost['compat'];
  #calls: RecordedCall[] = [];
  /** How many calls this run of the script has made. */
  #made = 0;
  /** How many calls of the record the data contain. */
  #applied = 0;
  /** How many lines the script has logged in this run, and in all. */
  #logged = 0;
  #allLogged = 0;
  /** Where the script is. */
  place = { step: 0, line: 0 };
  /** While it is set, no command runs. */
  isClosed = false;

  constructor(data: DebugData, listener: CallListener) {
    this.#data = data;
    this.#listener = listener;
    this.compat = data.host.compat;
  }

  /** The calls up to the current line, from a certain one on. */
  callsFrom(first: number): readonly RecordedCall[] {
    return this.#calls.slice(first, this.#made);
  }

  /** The script begins again. */
  rewind(): void {
    this.#made = 0;
    this.#logged = 0;
  }

  /** How many calls there are up to the current line. */
  get count(): number {
    return this.#made;
  }

  /** Runs a command that changes nothing, on the data of the current line. */
  look(argv: readonly ByteString[]): Reply {
    this.#catchUp(this.#made);
    return this.#data.host.call(argv, 2);
  }

  /** The writes up to the current line, as commands that repeat them. */
  get effects(): readonly Write[] {
    this.#catchUp(this.#made);
    return this.#data.effects ?? [];
  }

  /** Drops the calls that have not been made in this run. */
  forgetLater(): void {
    this.#calls.length = this.#made;
  }

  call(argv: readonly ByteString[], resp: 2 | 3, known?: HostCommand): Reply {
    if (this.isClosed) return NO_COMMANDS;
    this.#listener.called(argv);
    const call = this.#calls[this.#made] ?? this.#run(argv, resp, known);
    this.#made++;
    this.#listener.replied(call);
    return call.reply;
  }

  #run(argv: readonly ByteString[], resp: 2 | 3, known?: HostCommand): RecordedCall {
    this.#catchUp(this.#calls.length);
    const { host } = this.#data;
    const earlier = this.#data.effects?.length ?? 0;
    const reply = host.call(argv, resp, known);
    const effects = this.#data.effects?.slice(earlier) ?? [];
    const isRefused = reply instanceof ErrorReply && reply === host.refusal;
    const call = { argv, resp, reply, effects, isRefused, ...this.place };
    this.#calls.push(call);
    this.#applied++;
    return call;
  }

  /** Makes the data those after the first `count` calls of the record. */
  #catchUp(count: number): void {
    if (this.#applied > count) {
      this.#data.reset?.();
      this.#applied = 0;
    }
    while (this.#applied < count) {
      const { argv, resp } = this.#calls[this.#applied++] as RecordedCall;
      this.#data.host.call(argv, resp);
    }
  }

  commandNamed(name: ByteString): HostCommand | undefined {
    return this.#data.host.commandNamed(name);
  }

  mayCall(argv: readonly ByteString[]): ReturnType<ScriptHost['mayCall']> {
    return this.#data.host.mayCall(argv);
  }

  setReplication(flags: number): void {
    this.#data.host.setReplication(flags);
  }

  log(level: number, message: ByteString): void {
    if (++this.#logged <= this.#allLogged) return;
    this.#allLogged = this.#logged;
    this.#data.host.log(level, message);
  }

  random(): number {
    return this.#data.host.random();
  }

  monotonicMs(): number {
    return this.#data.host.monotonicMs();
  }

  holdTime(): void {
    this.#data.host.holdTime();
  }
}
