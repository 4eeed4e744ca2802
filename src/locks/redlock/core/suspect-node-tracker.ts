/**
 * Remembers which nodes of a cluster may have lost hash slots without a trace. A slot's record is created with its first
 * lock, so a node can lose both together, and the slot then looks unused. Only what a client has seen of the node's
 * other slots, or of its connection, can tell the difference. check.lua applies that knowledge.
 *
 * A *term* names a node, its process, and its period as a master. Every check lists the known terms, because the client
 * may resend it to a node's successor before it learns that the connection was lost.
 */
import type { World } from '../../../base/world.ts';

/** The most terms to remember. Forgetting one costs at most a needless grace period. */
const MAX_TRACKED_NODE_TERMS = 256;
const TRUSTED_TERM_MARKER = -1;

export class SuspectNodeTracker {
  /** Whether the client has reconnected since it first checked a node. Any node that it hasn't seen may then be new. */
  hasLostANode = false;
  readonly #world: World;
  /** For each term, when this client first saw it in a grace period; undefined if it never has. */
  readonly #graceSeenAtMsByTerm = new Map<string, number | undefined>();
  /** The cluster's latest epoch before the first reconnect. A node that is promoted later has a larger one. */
  #epochBeforeReconnect = 0;

  constructor(world: World) {
    this.#world = world;
  }

  onReconnect(): void {
    this.hasLostANode ||= this.#graceSeenAtMsByTerm.size > 0;
  }

  /** Records the result of a check. */
  recordCheck(term: string, isInGrace: boolean, epoch: number): void {
    if (!this.hasLostANode) this.#epochBeforeReconnect = Math.max(this.#epochBeforeReconnect, epoch);
    const sinceMs =
      this.#graceSeenAtMsByTerm.get(term) ?? (isInGrace ? this.#world.monotonicMs() : undefined);
    this.#graceSeenAtMsByTerm.delete(term);
    this.#graceSeenAtMsByTerm.set(term, sinceMs);
    const [oldest = ''] = this.#graceSeenAtMsByTerm.keys();
    if (this.#graceSeenAtMsByTerm.size > MAX_TRACKED_NODE_TERMS) this.#graceSeenAtMsByTerm.delete(oldest);
  }

  /** Returns the argument for check.lua. */
  toScriptArgument(): string {
    const nowMs = this.#world.monotonicMs();
    const words = [...this.#graceSeenAtMsByTerm].map(
      ([term, sinceMs]) =>
        `${term}=${sinceMs === undefined ? TRUSTED_TERM_MARKER : Math.floor(nowMs - sinceMs)}`,
    );
    return words.length === 0 ? '' : `${words.join(' ')} *=${this.#epochBeforeReconnect}`;
  }
}
