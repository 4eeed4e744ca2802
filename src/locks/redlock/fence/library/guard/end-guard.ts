/**
 * Refuses a callback's statements once one of them has ended its transaction, as a helper with its own `BEGIN` and `COMMIT` does.
 * They would commit by themselves, without the fence's row locks. Statements run one at a time, and unless a reply rules out the
 * end, the database is asked before the next one: `ROLLBACK TO` and `ROLLBACK AND CHAIN`, for example, have the same reply.
 */
import type { IsOpen, Work } from '../../transaction/option.ts';
import { createEndedError } from './statement-gate.ts';

/** PostgreSQL's tags for the common commands that can't end a transaction, unless they fail. */
const HARMLESS_COMMANDS = ['SELECT', 'INSERT', 'UPDATE', 'DELETE', 'MERGE', 'SET', 'SAVEPOINT', 'RELEASE'];

export function hasHarmlessTag(reply: unknown): boolean {
  return HARMLESS_COMMANDS.includes(Object(reply).command);
}

export class EndGuard {
  /** Only set while the callback's statements run. Those of the fence and the library pass unchecked. */
  #isOpen: (() => Promise<boolean>) | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  #pendingCount = 0;
  #state: 'open' | 'unclear' | 'ended' = 'open';

  get isActive(): boolean {
    return this.#isOpen !== undefined;
  }

  /** Whether the database has shown that the transaction is still open. */
  get isIntact(): boolean {
    return this.#state === 'open';
  }

  /** Guards the callback that `work` runs. @param ask finds out whether the transaction is open, bypassing the guard */
  wrap<Tx>(work: Work<Tx>, ask: (isOpen: IsOpen) => Promise<boolean>): Work<Tx> {
    return (tx, stop, limit) =>
      work(
        tx,
        async () => {
          const own = await stop?.();
          await this.#queue;
          this.#isOpen = undefined;
          return own;
        },
        (callback, isOpen) => {
          this.#isOpen = () => ask(isOpen);
          return limit ? limit(callback, isOpen) : callback();
        },
      );
  }

  /**
   * Sends at once unless it has to wait, because drivers read their arguments when they are called.
   * @param canSkipCheck whether the driver can rule out that this statement commits by itself
   */
  async send<T>(
    send: () => T | PromiseLike<T>,
    isHarmless: (reply: T) => boolean,
    canSkipCheck?: () => boolean,
  ): Promise<T> {
    const isOpen = this.#isOpen;
    if (isOpen === undefined) return send();
    const run = async () => {
      try {
        // The question fails in an aborted transaction, where no statement can write.
        if (this.#state === 'unclear' && !canSkipCheck?.())
          await isOpen().then(
            (answer) => (this.#state = answer ? 'open' : 'ended'),
            () => {},
          );
        const before = this.#state;
        if (before === 'ended') throw createEndedError();
        this.#state = 'unclear';
        const reply = await send();
        if (isHarmless(reply)) this.#state = before;
        return reply;
      } finally {
        this.#pendingCount--;
      }
    };
    const result = this.#pendingCount++ === 0 ? run() : this.#queue.then(run);
    this.#queue = Promise.allSettled([result]);
    return result;
  }
}
