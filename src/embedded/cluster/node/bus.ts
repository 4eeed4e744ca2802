/**
 * The cluster bus: delivers messages in order between nodes in one process. Talking to nodes over sockets would only
 * require another implementation of `NodeLinks`.
 */

import { realQueueMicrotask } from '../../../base/event-loop.ts';
import { NetworkPartitions } from '../../../base/partition.ts';
import type { Core } from '../../core/core.ts';
import type { NodeAddress } from '../state/member.ts';
import type { Message } from '../state/message.ts';
import type { SlotMigration } from '../state/slot-migration.ts';

/** How a node reaches the others. */
export interface NodeLinks {
  /** Sends a message; it is lost when the other node cannot be reached. */
  send(to: NodeAddress, message: Message): void;
  isConnected(to: NodeAddress): boolean;
  /**
   * Registers a new announced address. The old one keeps working, because others use it until they learn of the change.
   */
  announceAddress(address: NodeAddress): void;
}

export interface BusNode {
  readonly address: NodeAddress;
  /** The node's engine, which replicas in the same process replicate from directly. */
  readonly core: Core;
  receive(message: Message): void;
  /** The slot migrations that the node has taken part in. */
  readonly migrations: { addToHistory(migration: SlotMigration): void };
  /** Promotes this replica to master, dropping the writes of the last `loseLastMs`. */
  promoteToMaster(loseLastMs: number): void;
  /** Makes the node the master of these slots, and announces that. */
  takeSlots(slots: readonly number[]): void;
}

/** Delivering more messages than this in one go indicates an endless loop in the gossip logic. */
const MAX_MESSAGES_PER_DELIVERY = 1_000_000;

export class Bus {
  readonly #receiversByAddress = new Map<string, BusNode>();
  /** Maps each announced address to the node's original address. */
  readonly #originalByAnnouncedAddress = new Map<string, string>();
  readonly #cutLinks = new NetworkPartitions();
  #queue: { readonly from: string; readonly to: string; readonly message: Message }[] = [];
  #isDelivering = false;
  #isDeliveryScheduled = false;

  /** Connects a node to the bus, and returns its links to the other nodes. */
  attach(receiver: BusNode): NodeLinks {
    const from = this.#originalAddressKey(receiver.address);
    this.#receiversByAddress.set(from, receiver);
    return {
      send: (to, message) => {
        this.#queue.push({ from, to: this.#originalAddressKey(to), message });
        this.#scheduleDelivery();
      },
      isConnected: (to) => this.#canReach(from, this.#originalAddressKey(to)),
      announceAddress: (address) => {
        if (this.#originalAddressKey(address) !== from)
          this.#originalByAnnouncedAddress.set(addressKey(address), from);
      },
    };
  }

  detach(receiver: BusNode): void {
    const key = this.#originalAddressKey(receiver.address);
    if (this.#receiversByAddress.get(key) === receiver) this.#receiversByAddress.delete(key);
  }

  cutLink(a: NodeAddress, b: NodeAddress): void {
    this.#cutLinks.cut(this.#originalAddressKey(a), this.#originalAddressKey(b));
  }

  heal(): void {
    this.#cutLinks.heal();
  }

  /** Returns the engine of the node at `to`, if it is reachable from `from`. */
  coreAt(to: NodeAddress, from: NodeAddress): Core | undefined {
    return this.receiverAt(to, from)?.core;
  }

  /** Returns the node at `to`, if it is reachable from `from`. */
  receiverAt(to: NodeAddress, from: NodeAddress): BusNode | undefined {
    const key = this.#originalAddressKey(to);
    return this.#canReach(this.#originalAddressKey(from), key)
      ? this.#receiversByAddress.get(key)
      : undefined;
  }

  /** Delivers all queued messages, including those sent during delivery. */
  deliverQueued(): void {
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    try {
      for (let count = 0; this.#queue.length > 0;) {
        const queue = this.#queue;
        this.#queue = [];
        count += queue.length;
        if (count > MAX_MESSAGES_PER_DELIVERY)
          throw new Error('the cluster nodes are sending messages in an endless loop');
        for (const { from, to, message } of queue)
          if (this.#canReach(from, to)) this.#receiversByAddress.get(to)?.receive(message);
      }
    } finally {
      this.#isDelivering = false;
    }
  }

  #originalAddressKey(address: NodeAddress): string {
    const key = addressKey(address);
    return this.#originalByAnnouncedAddress.get(key) ?? key;
  }

  #canReach(from: string, to: string): boolean {
    return (
      this.#receiversByAddress.has(from) &&
      this.#receiversByAddress.has(to) &&
      !this.#cutLinks.isCut(from, to)
    );
  }

  /** Delivers asynchronously, because the sender may still be running the command that caused the message. */
  #scheduleDelivery(): void {
    if (this.#isDeliveryScheduled || this.#isDelivering) return;
    this.#isDeliveryScheduled = true;
    realQueueMicrotask(() => {
      this.#isDeliveryScheduled = false;
      this.deliverQueued();
    });
  }
}

function addressKey({ ip, port }: NodeAddress): string {
  return `${ip}:${port}`;
}
