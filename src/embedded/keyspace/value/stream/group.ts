/**
 * Consumer groups: a group's read position, its consumers, and its pending entries list (PEL) of delivered but
 * unacknowledged entries. Each pending entry (a Nack) is in two lists, the group's and its consumer's. An entry
 * that was released with XNACK has no consumer, and is in `unassignedEntries` instead. Only this file modifies these lists.
 */
import type { ByteString } from '../../../../base/bytes.ts';
import type { StreamId, Uint64 } from '../../../../base/structs/stream-id.ts';
import { Consumer, Nack, PendingList } from './pending-list.ts';
import { SortedNameList } from './sorted-name-list.ts';

export class ConsumerGroup {
  readonly name: ByteString;
  /** The ID of the last entry delivered to any consumer. */
  lastId: StreamId;
  /** The number of entries that the group has read since the stream was created, or undefined if that is unknown. */
  entriesRead: Uint64 | undefined;
  readonly pending = new PendingList();
  readonly consumers = new SortedNameList<Consumer>();
  /** The pending entries without a consumer, in the order of their release. */
  readonly unassignedEntries = new Set<Nack>();
  /**
   * The other pending entries, longest idle first. Only XREADGROUP CLAIM needs this index, so it is built on first use.
   * It is dropped if XCLAIM backdates a delivery.
   */
  #entriesByIdleTime: Set<Nack> | undefined;
  #latestDeliveryAtMs = 0;
  #deliverySequence = 0;

  constructor(name: ByteString, lastId: StreamId, entriesRead: Uint64 | undefined) {
    this.name = name;
    this.lastId = lastId;
    this.entriesRead = entriesRead;
  }

  /** Creates a consumer. The name must not be in use. */
  addConsumer(name: ByteString, nowMs: number): Consumer {
    const consumer = new Consumer(name, nowMs);
    this.consumers.add(consumer);
    return consumer;
  }

  /** Removes a consumer and its pending entries. Returns the consumer, or undefined if it doesn't exist. */
  removeConsumer(name: ByteString): Consumer | undefined {
    const consumer = this.consumers.remove(name);
    if (consumer === undefined) return undefined;
    for (const nack of consumer.pending) {
      this.pending.remove(nack);
      this.#entriesByIdleTime?.delete(nack);
    }
    return consumer;
  }

  /**
   * Records the first delivery of an entry to a consumer. If the entry is already pending (possible after XGROUP
   * SETID), it moves to this consumer, and its delivery time and count are reset.
   */
  deliver(id: StreamId, consumer: Consumer, nowMs: number): Nack {
    consumer.activeAtMs = nowMs;
    const existing = this.pending.get(id);
    if (existing === undefined) return this.addPending(id, consumer, nowMs);
    this.assign(existing, consumer, nowMs);
    existing.deliveryCount = 1;
    return existing;
  }

  /** Adds an entry to the pending lists. It must not already be pending. */
  addPending(id: StreamId, consumer: Consumer, deliveredAtMs: number, deliveryCount: Uint64 = 1): Nack {
    // V8 allocates each timestamp on the heap. Entries that were added or delivered together share theirs, so that they
    // take no more memory after they have been loaded from a snapshot or an AOF.
    const last = consumer.pending.last();
    const ms = last?.ms === id.ms ? last.ms : id.ms;
    const atMs = last?.deliveredAtMs === deliveredAtMs ? last.deliveredAtMs : deliveredAtMs;
    const nack = new Nack({ ms, seq: id.seq }, consumer, atMs, deliveryCount);
    this.pending.add(nack);
    consumer.pending.add(nack);
    this.#setDeliveryTime(nack, atMs);
    return nack;
  }

  /** Sets the consumer and the delivery time of a pending entry. */
  assign(nack: Nack, consumer: Consumer, deliveredAtMs: number): void {
    if (nack.consumer !== consumer) {
      this.#detachFromConsumer(nack);
      consumer.pending.add(nack);
      nack.consumer = consumer;
    }
    this.#entriesByIdleTime?.delete(nack);
    this.#setDeliveryTime(nack, deliveredAtMs);
  }

  /** Makes an entry pending without a consumer (XNACK). If it wasn't pending, its delivery count is 0. */
  unassignEntry(id: StreamId): Nack {
    let nack = this.pending.get(id);
    if (nack === undefined) this.pending.add((nack = new Nack(id, undefined, 0, 0)));
    this.#detachFromConsumer(nack);
    nack.consumer = undefined;
    nack.deliveredAtMs = 0;
    this.unassignedEntries.add(nack);
    return nack;
  }

  /** Removes an entry from the pending lists. Returns false if it wasn't pending. */
  acknowledge(id: StreamId): boolean {
    const nack = this.pending.remove(id);
    if (nack !== undefined) this.#detachFromConsumer(nack);
    return nack !== undefined;
  }

  /** Yields the pending entries in the order in which XREADGROUP claims them. Don't change them while iterating. */
  *inClaimOrder(): IterableIterator<Nack> {
    yield* this.unassignedEntries;
    this.#entriesByIdleTime ??= new Set(this.#sortedByIdleTime());
    yield* this.#entriesByIdleTime;
  }

  /** A deep copy. */
  clone(): ConsumerGroup {
    const copy = new ConsumerGroup(this.name, this.lastId, this.entriesRead);
    for (const consumer of this.consumers) {
      const consumerCopy = copy.addConsumer(consumer.name, consumer.seenAtMs);
      consumerCopy.activeAtMs = consumer.activeAtMs;
      for (const nack of consumer.pending)
        copy.addPending(nack, consumerCopy, nack.deliveredAtMs, nack.deliveryCount).deliverySequence =
          nack.deliverySequence;
    }
    for (const nack of this.unassignedEntries) copy.unassignEntry(nack).deliveryCount = nack.deliveryCount;
    copy.#deliverySequence = this.#deliverySequence;
    return copy;
  }

  #sortedByIdleTime(): readonly Nack[] {
    const owned = [...this.pending].filter(({ consumer }) => consumer !== undefined);
    owned.sort((a, b) => a.deliveredAtMs - b.deliveredAtMs || a.deliverySequence - b.deliverySequence);
    this.#latestDeliveryAtMs = owned.at(-1)?.deliveredAtMs ?? 0;
    return owned;
  }

  #setDeliveryTime(nack: Nack, deliveredAtMs: number): void {
    nack.deliveredAtMs = deliveredAtMs;
    nack.deliverySequence = ++this.#deliverySequence;
    if (this.#entriesByIdleTime === undefined) return;
    if (deliveredAtMs < this.#latestDeliveryAtMs) this.#entriesByIdleTime = undefined;
    else this.#entriesByIdleTime.add(nack);
    this.#latestDeliveryAtMs = deliveredAtMs;
  }

  /** Removes an entry from every list except the group's PEL. */
  #detachFromConsumer(nack: Nack): void {
    if (nack.consumer === undefined) this.unassignedEntries.delete(nack);
    else nack.consumer.pending.remove(nack);
    this.#entriesByIdleTime?.delete(nack);
  }
}
