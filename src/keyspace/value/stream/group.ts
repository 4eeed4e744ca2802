/**
 * Consumer groups: a group's read position, its consumers, and its pending entries list (PEL) of delivered but
 * unacknowledged entries. Each pending entry (a Nack) is in two lists, the group's and its consumer's. Only this file
 * modifies them.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { StreamId, Uint64 } from '../../../structs/stream-id.ts';
import { NameList } from './name-list.ts';
import { Consumer, Nack, PendingList } from './pending-list.ts';

export class ConsumerGroup {
  readonly name: ByteString;
  /** The ID of the last entry delivered to any consumer. */
  lastId: StreamId;
  /** The number of entries that the group has read since the stream was created, or undefined if that is unknown. */
  entriesRead: Uint64 | undefined;
  readonly pending = new PendingList();
  readonly consumers = new NameList<Consumer>();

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
    for (const nack of consumer.pending) this.pending.remove(nack);
    return consumer;
  }

  /**
   * Records the first delivery of an entry to a consumer. If the entry is already pending (possible after XGROUP
   * SETID), it moves to this consumer, and its delivery time and count are reset.
   */
  deliver(id: StreamId, consumer: Consumer, nowMs: number): Nack {
    consumer.activeAtMs = nowMs;
    const held = this.pending.get(id);
    if (held === undefined) return this.enlist(id, consumer, nowMs);
    this.assign(held, consumer);
    held.deliveredAtMs = nowMs;
    held.deliveryCount = 1;
    return held;
  }

  /** Adds an entry to the pending lists. It must not already be pending. */
  enlist(id: StreamId, consumer: Consumer, deliveredAtMs: number, deliveryCount: Uint64 = 1): Nack {
    const nack = new Nack(id, consumer, deliveredAtMs, deliveryCount);
    this.pending.add(nack);
    consumer.pending.add(nack);
    return nack;
  }

  /** Transfers a pending entry to another consumer. */
  assign(nack: Nack, consumer: Consumer): void {
    if (nack.consumer === consumer) return;
    nack.consumer.pending.remove(nack);
    consumer.pending.add(nack);
    nack.consumer = consumer;
  }

  /** Removes an entry from the pending lists. Returns false if it wasn't pending. */
  acknowledge(id: StreamId): boolean {
    const nack = this.pending.remove(id);
    nack?.consumer.pending.remove(nack);
    return nack !== undefined;
  }

  /** A deep copy. */
  clone(): ConsumerGroup {
    const copy = new ConsumerGroup(this.name, this.lastId, this.entriesRead);
    for (const consumer of this.consumers) {
      const twin = copy.addConsumer(consumer.name, consumer.seenAtMs);
      twin.activeAtMs = consumer.activeAtMs;
      for (const nack of consumer.pending) {
        const same = new Nack(nack, twin, nack.deliveredAtMs, nack.deliveryCount);
        twin.pending.add(same);
        copy.pending.add(same);
      }
    }
    return copy;
  }
}
