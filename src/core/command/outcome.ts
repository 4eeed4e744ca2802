/**
 * Outcome: what the handler of a command returns. Most return a reply. One that must wait for a key returns a Block, and one
 * in which a script takes long, or which waits for another server, an UnfinishedCommand.
 */
import type { ByteString } from '../../base/bytes.ts';
import type { Reply } from '../../base/reply.ts';

export type Outcome = Reply | Block | UnfinishedCommand;

/** A command that waits: for which keys, for how long, and how it will be answered. */
export class Block {
  /** The keys that it waits for. */
  readonly keys: readonly ByteString[];
  /** 0 waits for ever. */
  readonly timeoutMs: number;
  readonly #timeoutReply: Reply | (() => Reply);
  /** The immediate reply where waiting is not possible: in a transaction, a script or a synchronous call. */
  readonly deniedReply: Reply;
  /**
   * Called when one of the keys got a value, or is gone: returns the reply, or undefined to go on waiting. It runs as a
   * command of the waiting session: it may write, publish events and record effects.
   */
  readonly serve: (key: ByteString) => Reply | undefined;
  /** The request that newer servers repeat, if it is not the one that came: XREAD replaces `$` by an id. */
  repeated: readonly ByteString[] | undefined = undefined;

  constructor(
    keys: readonly ByteString[],
    timeoutMs: number,
    timeoutReply: Reply | (() => Reply),
    serve: (key: ByteString) => Reply | undefined,
    deniedReply?: Reply,
  ) {
    this.keys = keys;
    this.timeoutMs = timeoutMs;
    this.#timeoutReply = timeoutReply;
    this.serve = serve;
    // A null is a reply, too.
    this.deniedReply = deniedReply === undefined ? this.timeoutReply : deniedReply;
  }

  /** The reply after the timeout. */
  get timeoutReply(): Reply {
    return typeof this.#timeoutReply === 'function' ? this.#timeoutReply() : this.#timeoutReply;
  }
}

/** The script or function that takes long. */
export interface RunningScript {
  readonly kind: 'script' | 'function';
  /** Its SHA1, or the function's name. */
  readonly name: ByteString;
  /** On the world's monotonic clock. */
  readonly startedMs: number;
  /** It has called a command that writes. */
  hasWritten(): boolean;
  /** Ends it with this error at its next step. */
  stop(message: string): void;
}

/**
 * A command that goes on slice by slice (busy/busy-script.ts). Its reply comes with the last one.
 */
export class UnfinishedCommand {
  readonly script: RunningScript;
  /** Runs one slice; undefined while the command is not over. */
  readonly step: () => Outcome | undefined;

  /**
   * Calls back when `step` has something to do, for a command that waits for another server. Without it, the next slice
   * follows in the next turn of the event loop. Nobody else is answered meanwhile, not even BUSY.
   */
  readonly whenReady: ((resume: () => void) => void) | undefined;

  constructor(
    script: RunningScript,
    step: () => Outcome | undefined,
    whenReady?: (resume: () => void) => void,
  ) {
    this.script = script;
    this.step = step;
    this.whenReady = whenReady;
  }

  /** The same command, which finishes with the reply of `recover` if a slice throws. */
  catching(recover: (thrown: unknown) => Reply): UnfinishedCommand {
    const step = (): Outcome | undefined => {
      try {
        const outcome = this.step();
        return outcome instanceof UnfinishedCommand ? outcome.catching(recover) : outcome;
      } catch (thrown) {
        return recover(thrown);
      }
    };
    return new UnfinishedCommand(this.script, step, this.whenReady);
  }

  /** The same command with something to do at its end, which may be unfinished in its turn: EXEC goes on like this. */
  after(next: (outcome: Outcome) => Outcome): UnfinishedCommand {
    const step = (): Outcome | undefined => {
      const outcome = this.step();
      if (outcome instanceof UnfinishedCommand) return outcome.after(next);
      return outcome === undefined ? undefined : next(outcome);
    };
    return new UnfinishedCommand(this.script, step, this.whenReady);
  }
}
