/**
 * Decides whether a script is sent as its source (EVAL) or as its SHA1 (EVALSHA), and handles NOSCRIPT. Typed scripts,
 * fences and locks all send their scripts through this file.
 *
 * A call that is repeated after NOSCRIPT runs later than the commands that were sent after it, and never if one of them
 * was QUIT. So the first call on each connection sends the source. The next calls needn't wait for its reply, because a
 * server runs the commands of one connection in order.
 */
import { isError } from '../../base/error.ts';
import { type Connection, forgetAllSent, forgetSent, markSent } from './connection.ts';
import type { Script } from './script.ts';

export type Operand = string | Buffer;
export type ScriptCommand = 'EVAL' | 'EVALSHA' | 'FCALL';

export interface Operands {
  readonly keys: readonly Operand[];
  readonly args: readonly Operand[];
  /** Whether the strings in the reply should be Buffers. */
  readonly wantsBuffers?: boolean;
}

/** Sends and routes commands through one client. */
export interface Transport {
  /**
   * Passes a command to the client before it returns, routed by its first key.
   * @param target the source, the SHA1 or the function's name
   */
  send(command: ScriptCommand, target: string, operands: Operands): Promise<unknown>;
  /** Returns the connection on which these keys would be sent now, or undefined if commands have no order, as in HTTP. */
  connectionFor(keys: readonly Operand[]): Connection | undefined;
  /** Replaces `call.sendThrough(transport)` for a client that picks its connection later, or that resends commands. */
  sendCall?(call: ScriptCall): Promise<unknown>;
  /** Calls `use` with one of the client's connections, and the single client that owns it. Pools have this method. */
  borrow?(use: (transport: Transport, client: object) => Promise<unknown>): Promise<unknown>;
  /**
   * Whether the application supplies the method for this command, as a fake, a spy or a wrapper does. That method must
   * receive the call, and may be the only one that works, so the source isn't sent ahead.
   */
  isWrapped?(command: ScriptCommand, wantsBuffers?: boolean): boolean;
  /** Whether the client may resend a command without `ScriptCall.mayHaveRun` showing it. */
  readonly hidesResends?: boolean;
  /** Returns the client option that may change the types in a reply. It is a promise while the client has yet to reveal that. */
  findDecodingOption?(): DecodingOption | undefined | Promise<DecodingOption | undefined>;
}

/** Typed scripts undo such an option by asking for Buffers. */
export interface DecodingOption {
  /** Converts a value that is still a string in a reply of Buffers to what it would be without the option. */
  restoreString(text: string, wantsBuffers: boolean): unknown;
}

/** Matches the error of a server that only lets this user run scripts that someone else has loaded. */
const EVAL_FORBIDDEN_PATTERN = /^(?:NOPERM .* run the|ERR unknown command) ['`]eval['`]/i;
/** The clients whose EVAL has been refused. Each further attempt would cost a call its place, and add to the ACL LOG. */
const transportsWithoutEval = new WeakSet<Transport>();

/** One call of a script, including its retries. */
export class ScriptCall implements Operands {
  readonly script: Script;
  readonly keys: readonly Operand[];
  args: readonly Operand[];
  readonly wantsBuffers: boolean;
  /** Set by the transport if the client has resent the call after losing a reply. The first attempt may have run. */
  mayHaveRun = false;
  /** Returns the arguments with which `run` retries the call, if they must differ from those of the first attempt. */
  createRetryArgs?: () => readonly Operand[];
  #transport: Transport | undefined;
  #connection: Connection | undefined;
  #hasSentSource = false;
  #retryCommand: ScriptCommand | undefined;

  constructor(script: Script, keys: readonly Operand[], args: readonly Operand[], wantsBuffers = false) {
    this.script = script;
    this.keys = keys;
    this.args = args;
    this.wantsBuffers = wantsBuffers;
  }

  /** Sends the call, and retries it once if the server needs the script in its other form. */
  run(transport: Transport): Promise<unknown> {
    this.#transport = transport;
    return this.#attempt(transport).then(undefined, (error: unknown) => {
      if (!this.#prepareRetry(error)) throw error;
      if (this.#retryCommand === 'EVALSHA') transportsWithoutEval.add(transport);
      else transportsWithoutEval.delete(transport);
      this.args = this.createRetryArgs?.() ?? this.args;
      return this.run(transport);
    });
  }

  /** Like `run`, for a server in this process. No other command can come between its two attempts. */
  runSync<Reply>(send: (command: ScriptCommand, target: string) => Reply): Reply {
    try {
      return send('EVALSHA', this.script.sha1);
    } catch (error) {
      if (!this.#prepareRetry(error)) throw error;
      return send('EVAL', this.script.source);
    }
  }

  /** Makes one attempt, on the transport's current connection. */
  sendThrough(transport: Transport): Promise<unknown> {
    const startsWithSha1 = !this.script.startsWithEval && transport.isWrapped?.('EVALSHA', this.wantsBuffers);
    return this.chooseCommand(startsWithSha1 ? undefined : transport.connectionFor(this.keys)) === 'EVAL'
      ? transport.send('EVAL', this.script.source, this)
      : transport.send('EVALSHA', this.script.sha1, this);
  }

  /** Returns the command that must now be written to a connection. Call it again if the client resends the call. */
  chooseCommand(connection: Connection | undefined): ScriptCommand {
    this.#forgetSource();
    const isFirst = connection !== undefined && markSent(connection, this.script.sha1);
    const needsSource = isFirst && !(this.#transport && transportsWithoutEval.has(this.#transport));
    const command = this.#retryCommand ?? (needsSource ? 'EVAL' : 'EVALSHA');
    this.#connection = connection;
    this.#hasSentSource = command === 'EVAL';
    return command;
  }

  #attempt(transport: Transport): Promise<unknown> {
    try {
      return Promise.resolve(transport.sendCall?.(this) ?? this.sendThrough(transport));
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** Returns true if the server has refused the call without running it, and may accept the other command. */
  #prepareRetry(error: unknown): boolean {
    this.#forgetSource();
    if (this.#retryCommand !== undefined || !isError(error)) return false;
    if (this.#hasSentSource) {
      if (EVAL_FORBIDDEN_PATTERN.test(error.message)) this.#retryCommand = 'EVALSHA';
    } else if (error.message.startsWith('NOSCRIPT')) {
      this.#retryCommand = 'EVAL';
      // The server has probably lost the other scripts too.
      if (this.#connection !== undefined) forgetAllSent(this.#connection);
    }
    return this.#retryCommand !== undefined;
  }

  /** A failed or redirected EVAL may not have cached the script, so the next call must send the source again. */
  #forgetSource(): void {
    if (this.#hasSentSource && this.#connection !== undefined) forgetSent(this.#connection, this.script.sha1);
  }
}

/** Returns the `evaluate` method of an `Instance`. */
export function createEvaluate(transport: Transport) {
  return (script: Script, keys: readonly string[], args: readonly string[]): Promise<unknown> =>
    new ScriptCall(script, keys, args).run(transport);
}
