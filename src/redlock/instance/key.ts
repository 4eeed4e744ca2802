/**
 * Key names. Each resource has a lock, a fencing counter, a queue of waiters, and tombstones for released values. Each
 * instance has one *record*, the hash in which check.lua tracks restarts. All keys of a resource share a hash tag, and
 * so a slot. A cluster has one record per slot, because a script may only use one slot.
 */
import { hashTagOf, SLOT_COUNT } from '../../base/cluster/hash-slot.ts';
import { slotOf } from '../../client/hash-slot.ts';

/** The keys of one resource. */
export interface ResourceKeys {
  readonly resource: string;
  readonly lock: string;
  readonly counter: string;
  readonly queue: string;
  /** The prefix of the tombstone keys. The lock value, without its label, is appended. */
  readonly tombstone: string;
}

/**
 * Returns the keys of a resource. If its name has no hash tag, the whole name becomes the tag: `lock:{orders}`. If it
 * has one, it is kept, and an extra colon prevents collisions with other names: `lock::{user:1}:orders`.
 */
export function keysOf(prefix: string, resource: string): ResourceKeys {
  const hasBraces = resource.includes('{') || resource.includes('}');
  const name = hasBraces ? nameWithBraces(resource) : `{${resource}}`;
  return {
    resource,
    lock: `${prefix}${name}`,
    counter: `${prefix}token:${name}`,
    queue: `${prefix}wait:${name}`,
    tombstone: `${prefix}gone:${name}:`,
  };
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

/** Returns the key of an instance's record. On a cluster, `tag` selects the slot. */
export function recordKey(prefix: string, tag?: string): string {
  return tag === undefined ? `${prefix}record` : `${prefix}record:{${tag}}`;
}

/** Returns the witness key, which reveals whether the data has been reloaded or copied (see part/witness.lua). */
export function witnessKey(record: string): string {
  return `${record}:memory`;
}

/**
 * The record keys of a cluster, one per slot. Each uses as its hash tag the smallest number that hashes to that slot.
 */
export class SlotRecords {
  readonly #prefix: string;
  /** Each slot's tag plus one, or 0 if no tag has been found for it yet. */
  readonly #tags = new Int32Array(SLOT_COUNT);
  #nextTag = 0;

  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  /** Returns the record in the same hash slot as `key`. */
  beside(key: string): string {
    return this.#of(slotOf(key));
  }

  *all(): Iterable<string> {
    for (let slot = 0; slot < SLOT_COUNT; slot++) yield this.#of(slot);
  }

  /**
   * Returns a slot's record key, after searching for a number that hashes to the slot. The search always ends, because
   * the numbers below 110,000 cover every slot.
   */
  #of(slot: number): string {
    while (this.#tags[slot] === 0) this.#tags[slotOf(String(this.#nextTag++))] ||= this.#nextTag;
    return recordKey(this.#prefix, String((this.#tags[slot] ?? 0) - 1));
  }
}

/**
 * A resource that begins with `}` can't be wrapped in braces, because `{}` isn't a hash tag. It gets the fixed tag
 * `{-}` instead.
 */
function nameWithBraces(resource: string): string {
  if (hashTagOf(resource) !== undefined) return `:${resource}`;
  return resource.startsWith('}') ? `;{-}${resource}` : `{${resource}}`;
}
