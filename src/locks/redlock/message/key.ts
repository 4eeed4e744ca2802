/**
 * Key names. Each resource has a lock, a fencing counter, a queue of waiters, and tombstones for released values. Each
 * instance has one *record*, the hash in which check.lua tracks restarts. All keys of a resource share a hash tag, and
 * so a slot. A cluster has one record per slot, because a script may only use one slot.
 */
import { hashTagOf, SLOT_COUNT } from '../../../base/cluster/hash-slot.ts';
import { slotOf } from '../../../client/transport/key-slot.ts';

/** Where a quorum stores its locks. This is all that differs between `Redlock` and tidelock/node-redlock in Redis. */
export interface KeyLayout {
  /** `plain` if a lock's key is the caller's own name, which may also name the caller's data or channel. */
  readonly naming: 'prefixed' | 'plain';
  /** The database that the scripts select. By default, they use the connection's. */
  readonly database?: number | undefined;
}

/** The keys of one resource. */
export interface ResourceKeys {
  readonly resource: string;
  readonly lock: string;
  readonly tokenCounter: string;
  readonly queue: string;
  /** The prefix of the tombstone keys. The lock value, without its label, is appended. */
  readonly tombstonePrefix: string;
  /** The channel on which a release is published (see part/tell.lua). */
  readonly channel: string;
}

/**
 * Returns the keys of a resource. If its name has no hash tag, the whole name becomes the tag: `lock:{orders}`. If it
 * has one, it is kept, and an extra colon prevents collisions with other names: `lock::{user:1}:orders`.
 */
export function keysOf(prefix: string, resource: string, queuePrefix = prefix): ResourceKeys {
  const hasBraces = resource.includes('{') || resource.includes('}');
  const name = hasBraces ? withHashTag(resource) : `{${resource}}`;
  const lock = `${prefix}${name}`;
  return {
    resource,
    lock,
    tokenCounter: `${prefix}token:${name}`,
    queue: `${queuePrefix}wait:${name}`,
    tombstonePrefix: `${prefix}gone:${name}:`,
    channel: lock,
  };
}

/** Returns the keys of one permit of a semaphore. All permits are in one hash slot, and share the queue of the first. */
export function permitKeysOf(prefix: string, resource: string, slot: number): ResourceKeys {
  return keysOf(`${prefix}permit:${slot}:`, resource, `${prefix}permit:0:`);
}

/** Returns the keys of the mutex that a caller holds while it gathers several permits. They are in the permits' hash slot. */
export function gateKeysOf(prefix: string, resource: string): ResourceKeys {
  return keysOf(`${prefix}gate:`, resource);
}

export function allPermitKeysOf(prefix: string, resource: string, permits: number): readonly ResourceKeys[] {
  return Array.from({ length: permits }, (_, slot) => permitKeysOf(prefix, resource, slot));
}

/**
 * Returns the key of the largest token that a holder has confirmed in the current grace period (see extend.lua). It
 * acts as a tombstone for all older holders.
 */
export function confirmedTokenKey({ tombstonePrefix }: ResourceKeys): string {
  return `${tombstonePrefix}older`;
}

/** Extracts the resource name, and a semaphore's permit, from a lock key. Returns undefined for any other key. */
export function parseLockKey(prefix: string, key: string): { name: string; slot?: number } | undefined {
  const [, slot, rest = ''] = /^(?:permit:(\d+):)?(.*)$/s.exec(key.slice(prefix.length)) ?? [];
  const start = slot === undefined ? prefix : `${prefix}permit:${slot}:`;
  const name = [rest.slice(1, -1), rest.slice(1), rest.slice(';{-}'.length)].find(
    (candidate) => candidate !== '' && keysOf(start, candidate).lock === key,
  );
  return name === undefined ? undefined : { name, ...(slot !== undefined && { slot: Number(slot) }) };
}

/**
 * Returns the key of an instance's record, the hash in which check.lua tracks restarts. On a cluster, `tag` is the hash
 * tag that selects the record's slot.
 */
export function restartRecordKey(prefix: string, tag?: string): string {
  return tag === undefined ? `${prefix}record` : `${prefix}record:{${tag}}`;
}

/** Returns the key in which a cluster's clients date its nodes' evictions (see evictions.lua). */
export function evictionsKey(prefix: string): string {
  return `${prefix}evictions`;
}

/** Returns the key by which the option `failoverClient` recognises a copy of this data (see client/failover/known-servers.ts). */
export function originKey(prefix: string): string {
  return `${prefix}origin`;
}

/**
 * Returns the witness key, which reveals whether the data has been reloaded or copied (see part/witness.lua). Clients
 * that trust the data have their own, so that they don't hide a restart from the others.
 */
export function witnessKey(record: string, trustsData: boolean): string {
  return `${record}:${trustsData ? 'tokens' : 'memory'}`;
}

/**
 * The keys of a cluster's restart-tracking records, one per hash slot. The hash tag of each key is the smallest number
 * that hashes to its slot.
 */
export class SlotRecordKeys {
  readonly #lockPrefix: string;
  readonly #clientKeyPrefix: string;
  /**
   * For each hash slot, the number that is used as its hash tag. The array stores that number plus one, so that 0 can
   * mean that no number has been found for the slot yet.
   */
  readonly #hashTagsBySlot = new Int32Array(SLOT_COUNT);
  #nextTag = 0;

  /** @param keyPrefix the prefix that the client adds to every key */
  constructor(prefix: string, keyPrefix = '') {
    this.#lockPrefix = prefix;
    this.#clientKeyPrefix = keyPrefix;
  }

  slotOf(key: string): number {
    return slotOf(this.#clientKeyPrefix + key);
  }

  /** Returns the key of the restart-tracking record that is in the same hash slot as `key`. */
  recordKeyInSlotOf(key: string): string {
    return this.#recordKeyOfSlot(this.slotOf(key));
  }

  *allRecordKeys(slots: Iterable<number> = this.#hashTagsBySlot.keys()): Iterable<string> {
    for (const slot of slots) yield this.#recordKeyOfSlot(slot);
  }

  #recordKeyOfSlot(slot: number): string {
    return restartRecordKey(this.#lockPrefix, this.tagOf(slot));
  }

  /**
   * Returns a hash tag for a slot. It is a number, found by trying 0, 1, 2 and so on until one hashes to the slot. The
   * search always ends, because the numbers below 110,000 cover every slot.
   */
  tagOf(slot: number): string {
    while (this.#hashTagsBySlot[slot] === 0)
      this.#hashTagsBySlot[slotOf(String(this.#nextTag++))] ||= this.#nextTag;
    return String((this.#hashTagsBySlot[slot] ?? 0) - 1);
  }
}

/**
 * Returns the part of a key that names the resource, making sure that it contains a hash tag. A resource that begins
 * with `}` can't be wrapped in braces, because `{}` isn't a hash tag, so it gets the constant tag `{-}` instead.
 */
function withHashTag(resource: string): string {
  if (hashTagOf(resource) !== undefined) return `:${resource}`;
  return resource.startsWith('}') ? `;{-}${resource}` : `{${resource}}`;
}
