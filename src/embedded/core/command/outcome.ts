/**
 * Outcome: the return value of a command handler, usually a reply. A command that must wait for a key returns a Block.
 * A command that runs a slow script or waits for another server returns an UnfinishedCommand.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { Reply } from '../../../base/reply.ts';

export type Outcome = Reply | Block | UnfinishedCommand;

/** Describes a blocked command: the keys it waits for, its timeout, and how to produce its reply. */
export class Block {
  readonly keys: readonly ByteString[];
  /** The timeout, or 0 to wait indefinitely. */
  readonly timeoutMs: number;
  readonly #timeoutReply: Reply | (() => Reply);
  /** The reply to give immediately if blocking isn't allowed: in a transaction, a script or a synchronous call. */
  readonly nonBlockingReply: Reply;
  /**
   * Called when one of the keys receives a value or is deleted. Returns the reply, or undefined to keep waiting. It
   * runs as a command of the blocked session, so it may write, publish keyspace events and record effects.
   */
  readonly tryServe: (key: ByteString) => Reply | undefined;
  /**
   * Redis 7.2 and later re-execute a blocked command when a key becomes ready. This is the request to run then, if it
   * differs from the original: for example, XREAD replaces `$` with an ID.
   */
  reexecutionArgv: readonly ByteString[] | undefined = undefined;
  /** For a command that time alone can unblock: returns how long to wait before trying its keys again. */
  retryInMs: (() => number) | undefined = undefined;

  constructor(
    keys: readonly ByteString[],
    timeoutMs: number,
    timeoutReply: Reply | (() => Reply),
    tryServe: (key: ByteString) => Reply | undefined,
    deniedReply?: Reply,
  ) {
    this.keys = keys;
    this.timeoutMs = timeoutMs;
    this.#timeoutReply = timeoutReply;
    this.tryServe = tryServe;
    // Don't use `??` here, because null is a valid reply.
    this.nonBlockingReply = deniedReply === undefined ? this.timeoutReply : deniedReply;
  }

  /** The reply to send when the timeout expires. */
  get timeoutReply(): Reply {
    return typeof this.#timeoutReply === 'function' ? this.#timeoutReply() : this.#timeoutReply;
  }
}

/** A slow script or function that is still running. */
export interface RunningScript {
  readonly kind: 'script' | 'function';
  /** The script's SHA1, or the function's name. */
  readonly name: ByteString;
  /** The start time, on the World's monotonic clock. */
  readonly startedAtMs: number;
  /** Whether the script has called a write command. */
  hasWritten(): boolean;
  /** Stops the script at its next step, with this error message. */
  stop(message: string): void;
}

/** A command that runs in time slices (see busy/busy-script.ts). The last slice returns its reply. */
export class UnfinishedCommand {
  readonly script: RunningScript;
  /** Runs one slice. Returns undefined if the command hasn't finished. */
  readonly runSlice: () => Outcome | undefined;

  /**
   * For a command that waits for another server: calls `resume` once `runSlice` can make progress. Until then, other
   * clients get no replies, not even BUSY. If undefined, the next slice runs in the next turn of the event loop.
   */
  readonly whenReady: ((resume: () => void) => void) | undefined;

  constructor(
    script: RunningScript,
    runSlice: () => Outcome | undefined,
    whenReady?: (resume: () => void) => void,
  ) {
    this.script = script;
    this.runSlice = runSlice;
    this.whenReady = whenReady;
  }

  /** Wraps this command so that, if a slice throws, it finishes with the reply returned by `recover`. */
  catchErrors(recover: (thrown: unknown) => Reply): UnfinishedCommand {
    const runSlice = (): Outcome | undefined => {
      try {
        const outcome = this.runSlice();
        return outcome instanceof UnfinishedCommand ? outcome.catchErrors(recover) : outcome;
      } catch (thrown) {
        return recover(thrown);
      }
    };
    return new UnfinishedCommand(this.script, runSlice, this.whenReady);
  }

  /**
   * Chains `next` to run when this command finishes, like Promise.then. `next` may return another unfinished command,
   * which is how EXEC continues after a slow script.
   */
  andThen(next: (outcome: Outcome) => Outcome): UnfinishedCommand {
    const runSlice = (): Outcome | undefined => {
      const outcome = this.runSlice();
      if (outcome instanceof UnfinishedCommand) return outcome.andThen(next);
      return outcome === undefined ? undefined : next(outcome);
    };
    return new UnfinishedCommand(this.script, runSlice, this.whenReady);
  }
}
