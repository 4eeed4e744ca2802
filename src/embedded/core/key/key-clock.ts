/**
 * KeyClock: the time by which keys expire, and the clock and policy that stamp their accesses for eviction. Keyspace
 * extends it instead of containing it, because a database reads these fields from its host on every lookup.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { World } from '../../../base/world.ts';
import type { Database } from '../../keyspace/database.ts';
import type { AccessStampPolicy } from '../../keyspace/usage/key-access-stamps.ts';
import { LfuCounter, NoTouchPolicy } from '../../keyspace/usage/lfu.ts';
import type { Config } from '../parameter/config.ts';

interface KeyClockHost {
  readonly world: World;
  readonly config: Config;
}

export abstract class KeyClock {
  abstract readonly databases: readonly Database[];
  lruClockSeconds = 0;
  /** The same time without rounding. */
  lruClockMs = 0;
  /** Tracks how frequently keys are accessed. Undefined unless `maxmemory-policy` is an LFU policy. */
  lfuCounter: LfuCounter | undefined;
  /** The eviction policy's rule for updating a key's access data. Undefined for LRU. */
  evictionStampPolicy: AccessStampPolicy | undefined;
  /**
   * The rule for updating a key's LRU/LFU data when the key is accessed. It is normally `evictionStampPolicy`, but is
   * replaced while a command from a CLIENT NO-TOUCH client runs.
   */
  stampPolicy: AccessStampPolicy | undefined;
  readonly #host: KeyClockHost;
  #executionUnitNowMs = 0;
  /** True under an LRM (least recently modified) policy, where only writes renew a key. */
  #touchesOnWriteOnly = false;

  constructor(host: KeyClockHost) {
    this.#host = host;
    this.refreshLruClock();
  }

  /**
   * Returns the current time, which is frozen for each command, script or transaction. The clock is read on first use.
   */
  nowMs(): number {
    if (this.#executionUnitNowMs === 0) this.#executionUnitNowMs = this.#host.world.nowMs();
    return this.#executionUnitNowMs;
  }

  /** Clears the time cached by `nowMs`. The executor calls this before each command. */
  beginExecutionUnit(): void {
    this.#executionUnitNowMs = 0;
  }

  /** Updates the LRU clock, which timestamps key accesses. Called by the cron. */
  refreshLruClock(): void {
    this.lruClockMs = this.#host.world.nowMs();
    this.lruClockSeconds = Math.floor(this.lruClockMs / 1000);
  }

  /** Tracks key accesses as an eviction policy needs. Switching to or from LFU resets the access data of all keys. */
  applyEvictionPolicy(policy: string): void {
    const { world, config } = this.#host;
    const counts = policy.endsWith('-lfu');
    const restarts = counts !== (this.lfuCounter !== undefined);
    if (restarts) this.lfuCounter = counts ? new LfuCounter(this, { world, config }) : undefined;
    this.#touchesOnWriteOnly = policy.endsWith('-lrm');
    this.stampPolicy = this.lfuCounter;
    if (this.#touchesOnWriteOnly) this.stampPolicy = new NoTouchPolicy(this);
    this.evictionStampPolicy = this.stampPolicy;
    if (restarts) for (const db of this.databases) db.resetAccessStamps();
  }

  /** Renews a key under an LRM policy. Call this for a change that doesn't go through `keyModified`. */
  touchForLrm(db: Database, key: ByteString): void {
    if (this.#touchesOnWriteOnly) db.setAccessStamp(key, this.lruClockSeconds);
  }
}
