/**
 * Keeps a MySQL session from writing once its transaction has ended. A deadlock or a statement such as `TRUNCATE` ends it without
 * the library noticing, and the callback's later statements would then commit by themselves.
 *
 * Making the session read-only leaves the open transaction alone, and has the server refuse writes after a commit. That doesn't
 * take effect after a deadlock, so autocommit is off too, and the final rollback undoes those writes.
 *
 * An adapter may only seal a connection that it holds until it has lifted the seal or closed the connection. Otherwise the next
 * user's writes would be lost.
 */
import { resolveHost } from '../../../wiring/host.ts';

type Send = (sql: string) => unknown;

export class SessionSeal {
  readonly #host = resolveHost();
  /** MariaDB before 11.1 only knows the second name, and MySQL only the first. */
  #variable: 'transaction_read_only' | 'tx_read_only' | undefined;

  /** The fence calls this inside the transaction. */
  readonly apply = async (send: Send): Promise<void> => {
    if (this.#variable !== undefined) return void (await send(formatSeal(this.#variable)));
    try {
      await send(formatSeal('transaction_read_only'));
      this.#variable = 'transaction_read_only';
    } catch {
      await send(formatSeal('tx_read_only'));
      this.#variable = 'tx_read_only';
    }
  };

  /**
   * Only call this after sending `COMMIT`, or after a confirmed rollback, because turning autocommit on commits. The fence can't enter through a
   * session with other settings than these.
   *
   * @returns false if the connection must be closed
   */
  async lift(send: Send): Promise<boolean> {
    const statements =
      this.#variable === undefined
        ? ['SET SESSION TRANSACTION READ WRITE', 'SET autocommit = 1']
        : [`SET SESSION autocommit = 1, SESSION ${this.#variable} = 0`];
    try {
      for (const sql of statements) await this.#host.runCheck(async () => send(sql));
      return true;
    } catch {
      return false;
    }
  }
}

function formatSeal(variable: string): string {
  return `SET SESSION autocommit = 0, SESSION ${variable} = 1`;
}
