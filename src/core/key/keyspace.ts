/**
 * Keyspace: the databases of an engine, with the clock by which their keys expire, and what a change of a key leads to:
 * transactions that fail, clients that are served or told, keyspace events. Commands report their changes through their
 * Context.
 */
import type { ByteString } from '../../base/bytes.ts';
import type { World } from '../../base/world.ts';
import { Database } from '../../keyspace/database.ts';
import type { DatabaseHost, ExpiredKeys } from '../../keyspace/database-host.ts';
import type { UseRule } from '../../keyspace/usage/key-use.ts';
import { UseCount } from '../../keyspace/usage/lfu.ts';
import { KeyTable } from '../../structs/key-table.ts';
import { StringPool } from '../../structs/string-pool.ts';
import type { Session } from '../client/session.ts';
import { deletionCommand, type EffectStream } from '../command/effect.ts';
import type { Config } from '../parameter/config.ts';
import { EVENT_CLASS, type EventClass, eventMessages } from '../parameter/keyspace-event.ts';

/** Whom changes of keys concern. */
export interface Concerned {
  readonly world: World;
  readonly config: Config;
  readonly effects: EffectStream;
  readonly stats: { expiredKeys: number; readonly hits: { found: number; missed: number } };
  readonly pubsub: { publish(channel: ByteString, message: ByteString): void };
  readonly watches: { touch(db: Database, key: ByteString): void };
  readonly tracking: {
    readonly isActive: boolean;
    keyChanged(key: ByteString, client: Session | undefined): void;
  };
  readonly waiting: {
    readonly size: number;
    markReady(db: Database, key: ByteString): void;
    markAllReady(db: Database): void;
  };
  readonly fieldExpiry: { clear(db: Database): void };
  readonly expiry: { addOfReplica(db: Database, key: ByteString, atMs: number): void };
  readonly limits: { readonly eviction: { keyModified(db: Database, key: ByteString): void } | undefined };
  readonly cluster: { keyAdded(key: ByteString): void } | undefined;
  readonly replication: { readonly used: { readonly isReplica: boolean } | undefined };
  readonly clients: { readonly pause: object | undefined };
  readonly executor: { readonly isRunning: boolean; readonly client: Session | undefined };
}

export class Keyspace implements DatabaseHost<Database> {
  /** The limits up to which values are stored in little memory are among them. */
  readonly config: Config;
  readonly databases: readonly Database[];
  /** Field names of small hashes: many hashes have the same ones, and each is kept once. */
  readonly fieldNames = new StringPool();
  readonly hits: { found: number; missed: number };
  /** Bits of EVENT_CLASS; 0 while neither K nor E is configured. */
  eventMask = 0;
  idleClock = 0;
  /** Counts how often keys are used; undefined unless `maxmemory-policy` is an LFU one. */
  useCount: UseCount | undefined;
  /** The same, except while a command runs whose client does not want it to count. */
  useRule: UseRule | undefined;
  /** A file is being loaded: most commands are refused. */
  isLoading = false;
  /** Writes of the master are being applied. */
  isApplying = false;
  readonly #concerned: Concerned;
  // Each write passes here: a part in a field of its own is one load less.
  readonly #waiting: Concerned['waiting'];
  readonly #watches: Concerned['watches'];
  readonly #tracking: Concerned['tracking'];
  readonly #limits: Concerned['limits'];
  #unitNowMs = 0;

  constructor(concerned: Concerned) {
    this.#concerned = concerned;
    this.#waiting = concerned.waiting;
    this.#watches = concerned.watches;
    this.#tracking = concerned.tracking;
    this.#limits = concerned.limits;
    this.hits = concerned.stats.hits;
    const { config, world } = concerned;
    this.config = config;
    this.refreshIdleClock();
    const seed = (): number => Math.floor(world.random() * 2 ** 32) | 0;
    this.databases = Array.from(
      { length: config.databases },
      (_, index) => new Database(index, this, new KeyTable(seed())),
    );
  }

  /** The time of the running command, script or transaction: the clock is read once, when first asked for. */
  nowMs(): number {
    if (this.#unitNowMs === 0) this.#unitNowMs = this.#concerned.world.nowMs();
    return this.#unitNowMs;
  }

  /** Forgets that time; called by the executor before each command. */
  beginUnit(): void {
    this.#unitNowMs = 0;
  }

  /** Sets the clock by which uses of keys are marked; called by the cron. */
  refreshIdleClock(): void {
    this.idleClock = Math.floor(this.#concerned.world.nowMs() / 1000);
  }

  /** Begins or ends to count uses, as an LFU policy needs it. Then all keys are as new. */
  countUses(isOn: boolean): void {
    if (isOn === (this.useCount !== undefined)) return;
    const { world, config } = this.#concerned;
    this.useCount = isOn ? new UseCount(this, { world, config }) : undefined;
    this.useRule = this.useCount;
    for (const db of this.databases) db.restartUse();
  }

  /**
   * A replica hides expired keys until its master deletes them, and a master while clients are paused, as a failover
   * needs data that stay the same. What a file or the master writes never expires.
   */
  get expiredKeys(): ExpiredKeys {
    if (this.isLoading || this.isApplying) return 'kept';
    if (this.#concerned.clients.pause !== undefined) return 'hidden';
    if (this.#concerned.replication.used?.isReplica !== true) return 'removed';
    return this.config['replica-read-only'] ? 'hidden' : 'replaceable';
  }

  get isAwaited(): boolean {
    return this.#waiting.size > 0;
  }

  /** `isByClient`: a command has changed the key. It has not expired, nor been evicted. */
  keyModified(db: Database, key: ByteString, isByClient = true): void {
    const { eviction } = this.#limits;
    if (eviction !== undefined) eviction.keyModified(db, key);
    this.#watches.touch(db, key);
    if (this.#tracking.isActive)
      this.#tracking.keyChanged(key, isByClient ? this.#concerned.executor.client : undefined);
  }

  keyMissed(db: Database, key: ByteString): void {
    this.hits.missed++;
    this.notify('m', 'keymiss', key, db);
  }

  keyExpired(db: Database, key: ByteString): void {
    const { config, effects, executor, stats } = this.#concerned;
    stats.expiredKeys++;
    effects.record(db.index, [deletionCommand(config['lazyfree-lazy-expire']), key]);
    if (!executor.isRunning) effects.flush();
    this.keyModified(db, key, false);
    this.notify('x', 'expired', key, db);
  }

  /** No master will remove a key that has its time from a client of a replica. */
  keyTimed(db: Database, key: ByteString, atMs: number): void {
    if (!this.config['replica-read-only'] && this.expiredKeys === 'replaceable')
      this.#concerned.expiry.addOfReplica(db, key, atMs);
  }

  keyReady(db: Database, key: ByteString): void {
    if (this.#waiting.size > 0) this.#waiting.markReady(db, key);
    if (this.eventMask !== 0) this.notify('n', 'new', key, db);
    const { cluster } = this.#concerned;
    if (cluster !== undefined) cluster.keyAdded(key);
  }

  streamLost(db: Database, key: ByteString): void {
    const { waiting } = this.#concerned;
    if (waiting.size > 0) waiting.markReady(db, key);
  }

  allLost(db: Database): void {
    const { fieldExpiry, waiting } = this.#concerned;
    fieldExpiry.clear(db);
    if (waiting.size > 0) waiting.markAllReady(db);
  }

  /** Publishes a keyspace event, if `notify-keyspace-events` asks for its class. */
  notify(eventClass: EventClass, event: string, key: ByteString, db: Database): void {
    if (this.eventMask === 0 || (this.eventMask & EVENT_CLASS[eventClass]) === 0) return;
    for (const [channel, message] of eventMessages(this.eventMask, db.index, event, key))
      this.#concerned.pubsub.publish(channel, message);
  }
}
