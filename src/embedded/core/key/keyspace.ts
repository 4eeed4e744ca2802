/**
 * Keyspace: an engine's databases, and the side effects of changing a key: aborting transactions that WATCH it, waking
 * blocked clients, invalidating tracking clients and publishing keyspace notifications. Commands report their changes
 * through their Context.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { KeyTable } from '../../../base/structs/key-table.ts';
import { StringPool } from '../../../base/structs/string-pool.ts';
import type { World } from '../../../base/world.ts';
import { Database } from '../../keyspace/database.ts';
import type { DatabaseHost, ExpiredKeyPolicy } from '../../keyspace/database-host.ts';
import type { Session } from '../client/session.ts';
import { deletionCommand, type EffectStream } from '../command/effect.ts';
import type { Config } from '../parameter/config.ts';
import {
  buildFieldEventMessages,
  buildKeyEventMessages,
  EVENT_CLASS,
  type EventClass,
  FIELD_CHANNEL_MASK,
  type FieldEvent,
} from '../parameter/keyspace-event.ts';
import { KeyClock } from './key-clock.ts';

/** The parts of the engine that react to key changes. */
export interface KeyspaceHost {
  readonly world: World;
  readonly config: Config;
  readonly effects: EffectStream;
  readonly stats: { expiredKeys: number; readonly hits: { found: number; missed: number } };
  readonly pubsub: { publish(channel: ByteString, message: ByteString): void };
  readonly watches: { touch(db: Database, key: ByteString): void };
  readonly tracking: {
    readonly wasEverEnabled: boolean;
    onKeyChanged(key: ByteString, client: Session | undefined): void;
  };
  readonly waiting: {
    readonly size: number;
    markReady(db: Database, key: ByteString): void;
    markAllReady(db: Database): void;
  };
  readonly fieldExpiry: { clear(db: Database): void; keyModified(db: Database, key: ByteString): void };
  readonly expiry: { trackReplicaKey(db: Database, key: ByteString, atMs: number): void };
  readonly limits: { readonly eviction: { keyModified(db: Database, key: ByteString): void } | undefined };
  readonly cluster: { keyAdded(key: ByteString): void } | undefined;
  readonly replication: { readonly ifCreated: { readonly isReplica: boolean } | undefined };
  readonly clients: { readonly pause: object | undefined };
  readonly executor: { readonly isRunning: boolean; readonly client: Session | undefined };
}

export class Keyspace extends KeyClock implements DatabaseHost<Database> {
  /** The configuration, which includes the size limits for compact encodings such as listpack. */
  readonly config: Config;
  readonly databases: readonly Database[];
  /** Interns the field names of small hashes, since many hashes have the same fields. */
  readonly fieldNames = new StringPool();
  readonly hits: { found: number; missed: number };
  /** The enabled keyspace notifications, as EVENT_CLASS bits. 0 if no channel, such as K or E, is configured. */
  eventMask = 0;
  /** True while an RDB or AOF file is being loaded. Most commands are rejected during that time. */
  isLoading = false;
  /** True while a replica is applying commands from its master. */
  isApplyingFromMaster = false;
  readonly #host: KeyspaceHost;
  // These fields are copied from `#host` to save a property load on every write.
  readonly #blockedClients: KeyspaceHost['waiting'];
  readonly #watches: KeyspaceHost['watches'];
  readonly #tracking: KeyspaceHost['tracking'];
  readonly #memoryLimits: KeyspaceHost['limits'];
  readonly #fieldExpiry: KeyspaceHost['fieldExpiry'];

  constructor(host: KeyspaceHost) {
    super(host);
    this.#host = host;
    this.#blockedClients = host.waiting;
    this.#watches = host.watches;
    this.#tracking = host.tracking;
    this.#memoryLimits = host.limits;
    this.#fieldExpiry = host.fieldExpiry;
    this.hits = host.stats.hits;
    const { config, world } = host;
    this.config = config;
    const seed = (): number => Math.floor(world.random() * 2 ** 32) | 0;
    this.databases = Array.from(
      { length: config.databases },
      (_, index) => new Database(index, this, new KeyTable(seed())),
    );
  }

  /**
   * How expired keys are treated right now. A replica hides them until its master deletes them. A master hides them
   * while clients are paused, because a failover needs the data to stay unchanged. Keys never expire while a file is
   * being loaded or the master's commands are being applied.
   */
  get expiredKeyPolicy(): ExpiredKeyPolicy {
    if (this.isLoading || this.isApplyingFromMaster) return 'kept';
    if (this.#host.clients.pause !== undefined) return 'hidden';
    if (this.#host.replication.ifCreated?.isReplica !== true) return 'removed';
    return this.config['replica-read-only'] ? 'hidden' : 'replaceable';
  }

  /** Whether the running command comes from the AOF or from a master, and so has already been accepted once. */
  get isReplaying(): boolean {
    return this.isLoading || this.isApplyingFromMaster;
  }

  get hasBlockedClients(): boolean {
    return this.#blockedClients.size > 0;
  }

  /** Reports a modified key (signalModifiedKey in Redis). `isByClient` is false if the key expired or was evicted. */
  keyModified(db: Database, key: ByteString, isByClient = true): void {
    const { eviction } = this.#memoryLimits;
    if (eviction !== undefined) eviction.keyModified(db, key);
    this.#fieldExpiry.keyModified(db, key);
    this.touchForLrm(db, key);
    this.#watches.touch(db, key);
    if (this.#tracking.wasEverEnabled)
      this.#tracking.onKeyChanged(key, isByClient ? this.#host.executor.client : undefined);
  }

  keyMissed(db: Database, key: ByteString): void {
    this.hits.missed++;
    this.notify('m', 'keymiss', key, db);
  }

  keyExpired(db: Database, key: ByteString): void {
    const { config, effects, executor, stats } = this.#host;
    stats.expiredKeys++;
    effects.recordExpiry(db.index, [deletionCommand(config['lazyfree-lazy-expire']), key]);
    if (!executor.isRunning) effects.flush();
    this.keyModified(db, key, false);
    this.notify('x', 'expired', key, db);
  }

  /**
   * Called when a key gets a TTL. A writable replica must expire such a key itself, because its master doesn't know
   * about it.
   */
  keyGotTtl(db: Database, key: ByteString, atMs: number): void {
    if (!this.config['replica-read-only'] && this.expiredKeyPolicy === 'replaceable')
      this.#host.expiry.trackReplicaKey(db, key, atMs);
  }

  keyReady(db: Database, key: ByteString): void {
    if (this.#blockedClients.size > 0) this.#blockedClients.markReady(db, key);
    if (this.eventMask !== 0) this.notify('n', 'new', key, db);
    const { cluster } = this.#host;
    if (cluster !== undefined) cluster.keyAdded(key);
  }

  keyOverwritten(db: Database, key: ByteString, changesType: boolean): void {
    this.notify('o', 'overwritten', key, db);
    if (changesType) this.notify('c', 'type_changed', key, db);
  }

  streamRemoved(db: Database, key: ByteString): void {
    const { waiting } = this.#host;
    if (waiting.size > 0) waiting.markReady(db, key);
  }

  databaseFlushed(db: Database): void {
    const { waiting } = this.#host;
    this.#fieldExpiry.clear(db);
    if (waiting.size > 0) waiting.markAllReady(db);
  }

  /** Publishes a keyspace notification if its class is enabled in `notify-keyspace-events`. */
  notify(eventClass: EventClass, event: string, key: ByteString, db: Database): void {
    if (this.eventMask === 0 || (this.eventMask & EVENT_CLASS[eventClass]) === 0) return;
    for (const [channel, message] of buildKeyEventMessages(this.eventMask, db.index, event, key))
      this.#host.pubsub.publish(channel, message);
  }

  /** Publishes which fields a hash event concerns, if that is enabled. Call this right after the event itself. */
  notifyFields(db: Database, event: FieldEvent): void {
    const mask = this.eventMask;
    if (mask === 0 || (mask & EVENT_CLASS.h) === 0 || (mask & FIELD_CHANNEL_MASK) === 0) return;
    for (const [channel, message] of buildFieldEventMessages(mask, db.index, event))
      this.#host.pubsub.publish(channel, message);
  }
}
