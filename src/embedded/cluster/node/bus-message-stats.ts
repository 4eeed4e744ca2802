/** Counts the messages of each type that a node has sent and received, for CLUSTER INFO. */
import type { MessageType } from '../state/message.ts';

type Direction = 'sent' | 'received';

export class BusMessageStats {
  readonly #counts = { sent: new Map<MessageType, number>(), received: new Map<MessageType, number>() };

  recordMessage(direction: Direction, type: MessageType): void {
    const counts = this.#counts[direction];
    counts.set(type, (counts.get(type) ?? 0) + 1);
  }

  /** Returns the CLUSTER INFO fields: one per message type, then the total. */
  infoFields(direction: Direction): Readonly<Record<string, number>> {
    const counts = [...this.#counts[direction]];
    return {
      ...Object.fromEntries(
        counts.map(([type, count]) => [`cluster_stats_messages_${type}_${direction}`, count]),
      ),
      [`cluster_stats_messages_${direction}`]: counts.reduce((sum, [, count]) => sum + count, 0),
    };
  }
}
