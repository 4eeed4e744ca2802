/**
 * Bus: carries messages between nodes of one process, in the order in which they were sent. A node that speaks with
 * others over sockets needs another implementation of `NodeLinks`, and nothing else.
 */

import { microtask } from '../../base/event-loop.ts';
import { CutLinks } from '../../base/partition.ts';
import type { Core } from '../../core/core.ts';
import type { NodeAddress } from '../state/member.ts';
import type { Message } from '../state/message.ts';
import type { SlotMigration } from '../state/slot-migration.ts';

/** How a node reaches the others. */
export interface NodeLinks {
  /** Sends a message; it is lost when the other node cannot be reached. */
  send(to: NodeAddress, message: Message): void;
  isConnected(to: NodeAddress): boolean;
  /** The node announces another address; until all others know that, they use the old one. */
  readdress(address: NodeAddress): void;
}

export interface Receiver {
  readonly address: NodeAddress;
  /** Its engine, for replicas in the same process. */
  readonly core: Core;
  receive(message: Message): void;
  /** The moves of slots that it has taken part in. */
  readonly migrations: { note(migration: SlotMigration): void };
  /** Makes this replica the master, without the last writes. */
  takeOver(loseLastMs: number): void;
  /** Makes it the master of these slots, and tells the others. */
  takeSlots(slots: readonly number[]): void;
}

/** More messages than this without an end are a mistake in the rules. */
const MAX_MESSAGES = 1_000_000;

export class Bus {
  readonly #receivers = new Map<string, Receiver>();
  /** The first address of nodes that announce another one, by that. */
  readonly #homes = new Map<string, string>();
  readonly #cuts = new CutLinks();
  #queue: { readonly from: string; readonly to: string; readonly message: Message }[] = [];
  #isDelivering = false;
  #isScheduled = false;

  /** Connects a node; returns what it sends with. */
  attach(receiver: Receiver): NodeLinks {
    const from = this.#keyOf(receiver.address);
    this.#receivers.set(from, receiver);
    return {
      send: (to, message) => {
        this.#queue.push({ from, to: this.#keyOf(to), message });
        this.#schedule();
      },
      isConnected: (to) => this.#connects(from, this.#keyOf(to)),
      readdress: (address) => {
        if (this.#keyOf(address) !== from) this.#homes.set(keyOf(address), from);
      },
    };
  }

  detach(receiver: Receiver): void {
    const key = this.#keyOf(receiver.address);
    if (this.#receivers.get(key) === receiver) this.#receivers.delete(key);
  }

  cut(a: NodeAddress, b: NodeAddress): void {
    this.#cuts.cut(this.#keyOf(a), this.#keyOf(b));
  }

  heal(): void {
    this.#cuts.heal();
  }

  /** The engine of the node at an address, if it can be reached from another one. */
  coreAt(to: NodeAddress, from: NodeAddress): Core | undefined {
    return this.receiverAt(to, from)?.core;
  }

  /** The same for the node itself. */
  receiverAt(to: NodeAddress, from: NodeAddress): Receiver | undefined {
    const key = this.#keyOf(to);
    return this.#connects(this.#keyOf(from), key) ? this.#receivers.get(key) : undefined;
  }

  /** Delivers all messages that wait, and those that are sent meanwhile. */
  deliver(): void {
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    try {
      for (let count = 0; this.#queue.length > 0; ) {
        const queue = this.#queue;
        this.#queue = [];
        count += queue.length;
        if (count > MAX_MESSAGES)
          throw new Error('the cluster nodes are sending messages in an endless loop');
        for (const { from, to, message } of queue)
          if (this.#connects(from, to)) this.#receivers.get(to)?.receive(message);
      }
    } finally {
      this.#isDelivering = false;
    }
  }

  #keyOf(address: NodeAddress): string {
    const key = keyOf(address);
    return this.#homes.get(key) ?? key;
  }

  #connects(from: string, to: string): boolean {
    return this.#receivers.has(from) && this.#receivers.has(to) && !this.#cuts.isCut(from, to);
  }

  /** Later, because the node may be running the command that made it send. */
  #schedule(): void {
    if (this.#isScheduled || this.#isDelivering) return;
    this.#isScheduled = true;
    microtask(() => {
      this.#isScheduled = false;
      this.deliver();
    });
  }
}

function keyOf({ ip, port }: NodeAddress): string {
  return `${ip}:${port}`;
}
