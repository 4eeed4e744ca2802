/**
 * Tracks the clients blocked by commands such as BLPOP, and the keys that are ready to serve them (blocked.c in Redis).
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { Database } from '../../keyspace/database.ts';
import type { Waiter } from '../client/session.ts';

interface ReadyKey {
  readonly db: Database;
  readonly key: ByteString;
}

const NO_WAITERS: readonly Waiter[] = [];

/** Tracks the sessions that are blocked on each key, in order of arrival, and the keys that are ready to serve them. */
export class BlockedClients {
  readonly #waitersByDbAndKey = new Map<Database, Map<ByteString, Set<Waiter>>>();
  /** In the order in which they became ready. A key's queue of waiters identifies it across databases. */
  readonly #readyKeysByQueue = new Map<ReadonlySet<Waiter>, ReadyKey>();
  /** All blocked sessions, including those that aren't waiting for a key, such as in WAIT. */
  readonly #allWaiters = new Set<Waiter>();

  /** The number of blocked sessions. */
  get size(): number {
    return this.#allWaiters.size;
  }

  get all(): ReadonlySet<Waiter> {
    return this.#allWaiters;
  }

  get hasReadyKeys(): boolean {
    return this.#readyKeysByQueue.size > 0;
  }

  add(waiter: Waiter): void {
    this.#allWaiters.add(waiter);
    let byKey = this.#waitersByDbAndKey.get(waiter.db);
    if (byKey === undefined) this.#waitersByDbAndKey.set(waiter.db, (byKey = new Map()));
    for (const key of new Set(waiter.block.keys)) {
      const queue = byKey.get(key);
      if (queue === undefined) byKey.set(key, new Set([waiter]));
      else queue.add(waiter);
    }
  }

  remove(waiter: Waiter): void {
    waiter.timeoutTimer?.cancel();
    waiter.retryTimer?.cancel();
    this.#allWaiters.delete(waiter);
    const byKey = this.#waitersByDbAndKey.get(waiter.db);
    if (byKey === undefined) return;
    for (const key of new Set(waiter.block.keys)) {
      const queue = byKey.get(key);
      queue?.delete(waiter);
      if (queue?.size === 0) byKey.delete(key);
    }
    if (byKey.size === 0) this.#waitersByDbAndKey.delete(waiter.db);
  }

  /**
   * Marks a key as possibly able to serve a blocked session (signalKeyAsReady in Redis). Cheap if no session is waiting
   * for it.
   */
  markReady(db: Database, key: ByteString): void {
    if (this.size === 0) return;
    const queue = this.#waitersByDbAndKey.get(db)?.get(key);
    if (queue !== undefined) this.#readyKeysByQueue.set(queue, { db, key });
  }

  /** Marks every awaited key in a database as ready, because SWAPDB and FLUSHDB can change any of them. */
  markAllReady(db: Database): void {
    for (const key of this.#waitersByDbAndKey.get(db)?.keys() ?? []) this.markReady(db, key);
  }

  /** Counts the keys that sessions are blocked on, optionally only for the command with the given name. */
  blockingKeyCount(name?: string): number {
    let count = 0;
    for (const byKey of this.#waitersByDbAndKey.values())
      for (const waiters of byKey.values())
        if (name === undefined || [...waiters].some(({ command }) => command.name === name)) count++;
    return count;
  }

  takeReadyKeys(): readonly ReadyKey[] {
    const ready = [...this.#readyKeysByQueue.values()];
    this.#readyKeysByQueue.clear();
    return ready;
  }

  /**
   * Returns the sessions blocked on a key, in order of arrival. This is a live view: sessions leave it as they are
   * served.
   */
  waitingFor(db: Database, key: ByteString): Iterable<Waiter> {
    return this.#waitersByDbAndKey.get(db)?.get(key) ?? NO_WAITERS;
  }
}
