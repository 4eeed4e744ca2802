/**
 * Follows the transactions on database connections. A rollback discards the writes that were recorded during the
 * transaction, and the transaction of a caller that crashes is rolled back.
 */
import type { Actor } from '../runtime/actor.ts';

interface Statement {
  readonly sql: string | undefined;
  /** Set if the statement is known to be part of a transaction, whose start may not have been seen. */
  readonly isInTransaction?: boolean;
  /** The object in `steps` that runs the statement, if any. */
  readonly owner?: object;
  rollBack?(): unknown;
}

export class TransactionTracker {
  /** For each connection with an open transaction, its caller and the number of writes that it had made before. */
  readonly #openByConnection = new WeakMap<
    object,
    { readonly actor: Actor; readonly writesBefore: number }
  >();

  /** Call this before a statement runs. */
  track(actor: Actor, connection: object, { sql = '', isInTransaction, owner, rollBack }: Statement): void {
    const open = this.#openByConnection.get(connection);
    if (/^(commit|end|rollback(?! to))\b/i.test(sql)) {
      if (/^rollback/i.test(sql)) open?.actor.rollBackWrites(open.writesBefore, owner);
      this.#openByConnection.delete(connection);
    } else if (/^(begin|start transaction)\b/i.test(sql) || (isInTransaction && open?.actor !== actor)) {
      const own = { actor, writesBefore: actor.writes.length };
      this.#openByConnection.set(connection, own);
      actor.crashCallbacks.push(() => {
        if (this.#openByConnection.get(connection) !== own) return undefined;
        this.#openByConnection.delete(connection);
        actor.rollBackWrites(own.writesBefore, owner);
        return rollBack?.();
      });
    }
  }
}
