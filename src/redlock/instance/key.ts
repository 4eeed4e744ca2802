/**
 * Names of keys. Each resource has a lock, a counter, a queue of waiters and, after a release, a tombstone for each value. Each instance
 * has one record. All keys of a resource share a hash tag and so a slot. On a cluster there is one record for each
 * slot, because a script may only use one slot.
 */
import { hashTagOf, SLOT_COUNT } from '../../base/cluster/hash-slot.ts';
import { slotOf } from '../../client/hash-slot.ts';

/** The keys of one resource. */
export interface ResourceKeys {
  readonly resource: string;
  readonly lock: string;
  readonly counter: string;
  readonly queue: string;
  /** The key of a tombstone is this followed by the value without its label. */
  readonly tombstone: string;
}

/**
 * A resource without a hash tag is itself used as the tag: `lock:{orders}`. A resource with a hash tag keeps it,
 * after an additional colon, so that no other resource has the same key: `lock::{user:1}:orders`.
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

/** The name, and for a semaphore the permit, of the lock with this key; undefined for any other key. */
export function parseLockKey(prefix: string, key: string): { name: string; slot?: number } | undefined {
  const [, slot, rest = ''] = /^(?:permit:(\d+):)?(.*)$/s.exec(key.slice(prefix.length)) ?? [];
  const start = slot === undefined ? prefix : `${prefix}permit:${slot}:`;
  const name = [rest.slice(1, -1), rest.slice(1), rest.slice(';{-}'.length)].find(
    (candidate) => candidate !== '' && keysOf(start, candidate).lock === key,
  );
  return name === undefined ? undefined : { name, ...(slot !== undefined && { slot: Number(slot) }) };
}

/** The record of an instance; on a cluster, `tag` selects the slot. */
export function recordKey(prefix: string, tag?: string): string {
  return tag === undefined ? `${prefix}record` : `${prefix}record:{${tag}}`;
}

/** The key that shows whether the data of a record has been loaded or copied (part/witness.lua). */
export function witnessKey(record: string): string {
  return `${record}:memory`;
}

/** The records of a cluster's slots. The tag of each is the smallest number that hashes to its slot. */
export class SlotRecords {
  readonly #prefix: string;
  /** Tags plus one; 0 for a slot that no number so far hashes to. */
  readonly #tags = new Int32Array(SLOT_COUNT);
  #nextTag = 0;

  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  /** The record that may be used in the same call as `key`. */
  beside(key: string): string {
    return this.#of(slotOf(key));
  }

  *all(): Iterable<string> {
    for (let slot = 0; slot < SLOT_COUNT; slot++) yield this.#of(slot);
  }

  /** The numbers below 110,000 reach every slot. */
  #of(slot: number): string {
    while (this.#tags[slot] === 0) this.#tags[slotOf(String(this.#nextTag++))] ||= this.#nextTag;
    return recordKey(this.#prefix, String((this.#tags[slot] ?? 0) - 1));
  }
}

/**
 * Braces with nothing between them are not a tag, so a resource that begins with the closing brace gets a tag in
 * front.
 */
function nameWithBraces(resource: string): string {
  if (hashTagOf(resource) !== undefined) return `:${resource}`;
  return resource.startsWith('}') ? `;{-}${resource}` : `{${resource}}`;
}
