/**
 * ClientMemory: enforces `maxmemory-clients` by disconnecting the clients that use the most memory (for partial input,
 * queued commands and unread replies). An instance only exists while that limit is set.
 */
import type { World } from '../../../base/world.ts';
import type { Config } from '../parameter/config.ts';
import type { Log } from '../parameter/log.ts';
import { type ClientLineContext, clientTypeOf, formatClientLine } from './client-line.ts';
import { estimateClientBytes } from './client-size.ts';
import type { Session } from './session.ts';

/** The parts of the engine that ClientMemory depends on. */
export interface ClientMemoryHost extends ClientLineContext {
  readonly world: Pick<World, 'defer'>;
  readonly config: Config;
  readonly clients: { readonly sessions: ReadonlyMap<number, Session> };
  readonly log: Log;
  readonly stats: { evictedClients: number };
}

/** The minimum effective limit. With less, no client could stay connected long enough to raise the limit again. */
const MIN_LIMIT_BYTES = 128 * 1024;

export class ClientMemory {
  readonly #host: ClientMemoryHost;
  /**
   * Memory used by each client, in bytes. The Map's order breaks ties in eviction: within a size class (see
   * `sizeClassOf`), the client that entered the class first is evicted first.
   */
  readonly #bytesBySession = new Map<Session, number>();
  #totalBytes = 0;

  constructor(host: ClientMemoryHost) {
    this.#host = host;
    for (const session of host.clients.sessions.values()) this.#updateUsage(session);
    // Defer eviction until the client that set the limit has received its reply.
    host.world.defer(() => this.#evictIfOverLimit());
  }

  /** Call this after a client's buffers have changed. */
  updateAndEvict(session: Session): void {
    this.#updateUsage(session);
    if (this.#totalBytes >= this.#limitBytes()) this.#evictIfOverLimit();
  }

  /** Stops accounting for a client, for example after it disconnects. */
  forget(session: Session): void {
    this.#totalBytes -= this.#bytesBySession.get(session) ?? 0;
    this.#bytesBySession.delete(session);
  }

  #updateUsage(session: Session): void {
    const type = clientTypeOf(session);
    if (type === 'replica' || type === 'master') {
      this.forget(session);
      return;
    }
    const bytes = estimateClientBytes(this.#host, session);
    const before = this.#bytesBySession.get(session) ?? 0;
    this.#totalBytes += bytes - before;
    if (sizeClassOf(before) !== sizeClassOf(bytes)) this.#bytesBySession.delete(session);
    this.#bytesBySession.set(session, bytes);
  }

  /** Returns the limit in bytes. A percentage is relative to `maxmemory`. */
  #limitBytes(): number {
    const { 'maxmemory-clients': limit, maxmemory } = this.#host.config;
    const percent = /^(\d+)%$/.exec(String(limit))?.[1];
    if (percent !== undefined && maxmemory === 0) return Number.POSITIVE_INFINITY;
    const bytes = percent === undefined ? Number(limit) : (maxmemory * Number(percent)) / 100;
    return Math.max(MIN_LIMIT_BYTES, bytes);
  }

  #evictIfOverLimit(): void {
    const limitBytes = this.#limitBytes();
    if (this.#totalBytes < limitBytes) return;
    // Measure every client again before evicting, because idle clients may have released their query buffers.
    for (const session of [...this.#bytesBySession.keys()]) this.#updateUsage(session);
    const largestFirst = [...this.#bytesBySession].sort((a, b) => sizeClassOf(b[1]) - sizeClassOf(a[1]));
    const { log, stats } = this.#host;
    for (const [session] of largestFirst) {
      if (this.#totalBytes < limitBytes) return;
      if (session.noEvict) continue;
      log.write('notice', `Evicting client: ${formatClientLine(this.#host, session).trimEnd()}`);
      stats.evictedClients++;
      session.peer.close({ flush: false });
      this.forget(session);
    }
  }
}

/** All clients that use less than 32 KiB share this size class. */
const MIN_SIZE_CLASS = 14;

/** Groups clients into power-of-two size classes. Eviction treats all clients in a class as equally large. */
function sizeClassOf(bytes: number): number {
  return Math.max(MIN_SIZE_CLASS, Math.floor(Math.log2(bytes)));
}
