/**
 * Overhead: the memory besides the data that counts towards `maxmemory`. Measuring every client is too slow for each
 * request, so the cron does it. In between, the total only falls, so that no key is evicted for a buffer that is gone.
 */
import type { Session } from '../client/session.ts';
import { estimateCountedBytes, estimateFixedBytes, type MemoryConsumers } from './used-memory.ts';

/** Clients that use more than this are measured again before each eviction. */
const LARGE_CLIENT_BYTES = 64 * 1024;

export class Overhead {
  bytes = 0;
  readonly #consumers: MemoryConsumers;
  readonly #bytesBySession = new Map<Session, number>();
  readonly #largeClients = new Set<Session>();

  constructor(consumers: MemoryConsumers) {
    this.#consumers = consumers;
    this.measure();
  }

  measure(): void {
    this.#bytesBySession.clear();
    this.#largeClients.clear();
    this.bytes = estimateFixedBytes(this.#consumers);
    for (const session of this.#consumers.clients.sessions.values())
      this.#record(session, estimateCountedBytes(this.#consumers, session));
  }

  /** Subtracts the memory that large clients have released since they were measured. */
  subtractReleased(): void {
    for (const session of this.#largeClients) {
      const before = this.#bytesBySession.get(session) ?? 0;
      this.#record(session, Math.min(before, estimateCountedBytes(this.#consumers, session)));
    }
  }

  /** Subtracts the memory of a client that has disconnected. */
  forget(session: Session): void {
    this.#record(session, 0);
    this.#bytesBySession.delete(session);
  }

  #record(session: Session, bytes: number): void {
    this.bytes += bytes - (this.#bytesBySession.get(session) ?? 0);
    this.#bytesBySession.set(session, bytes);
    if (bytes > LARGE_CLIENT_BYTES) this.#largeClients.add(session);
    else this.#largeClients.delete(session);
  }
}
