/** Follower: an engine as the replica of a master, wherever that is: it takes over the data, and then each write. */

import type { Peer, Session } from '../../core/client/session.ts';
import type { EffectGroup } from '../../core/command/effect.ts';
import type { Core } from '../../core/core.ts';
import type { StreamPlace } from '../../core/port/replication.ts';
import type { StreamUnit } from '../stream/feed.ts';
import type { Continuation, ReplicationStream } from '../stream/replication-stream.ts';
import { Applier } from './applier.ts';

export class Follower {
  readonly core: Core;
  readonly #stream: ReplicationStream;
  readonly #applier: Applier;
  /** Replicas of this one must ask again where they can go on. */
  readonly #disconnectReplicas: () => void;

  constructor(core: Core, stream: ReplicationStream, disconnectReplicas: () => void) {
    this.core = core;
    this.#stream = stream;
    this.#applier = new Applier(core);
    this.#disconnectReplicas = disconnectReplicas;
  }

  get offset(): number {
    return this.#stream.offset;
  }

  /** Where it could go on; undefined where it has no history. */
  get continuation(): Continuation | undefined {
    return this.#stream.end;
  }

  /** The database that the stream has selected. */
  get database(): number {
    return this.#applier.database;
  }

  /** The client that its master is. */
  get session(): Session {
    return this.#applier.session;
  }

  /** Its master sends its writes from now on, by this connection. */
  connected(peer: Peer): void {
    this.#applier.connected(peer);
  }

  /** Its data were loaded, and belong to a stream up to there: it can go on with it. */
  resume(place: StreamPlace): void {
    this.#stream.adopt(place);
    this.#applier.database = place.db;
  }

  /** Applies a unit and passes it on. @throws Error where there is no room for the data */
  receive(unit: StreamUnit): void {
    this.#applier.apply(unit.group);
    this.#stream.feed.relay(unit);
  }

  /** Its data were replaced by those of a master. */
  adopt(point: Continuation): void {
    this.#stream.adopt(point);
    this.core.persistence.get()?.dataReplaced();
    this.#disconnectReplicas();
  }

  /** Its master has another id than before, and the same data. */
  rename(id: string): void {
    this.#stream.branch(id);
    this.#disconnectReplicas();
  }

  /**
   * Somebody waits for such a change without asking for it: subscribers, blocked clients, monitors, clients that cache keys,
   * or replicas of this one, to which it passes everything on.
   */
  isObserved(group: EffectGroup): boolean {
    const { waiting, pubsub, keyspace, observer, tracking } = this.core;
    const { eventMask } = keyspace;
    if (waiting.size > 0 || this.#stream.feed.isRead) return true;
    if (observer.monitors.size > 0 || tracking.hasClients) return true;
    if (!pubsub.hasSubscribers) return false;
    return eventMask !== 0 || group.some(({ argv }) => /^s?publish$/i.test(argv[0] as string));
  }
}
