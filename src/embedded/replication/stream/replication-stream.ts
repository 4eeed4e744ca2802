/**
 * An engine's replication stream, together with its IDs and backlog. A master writes its effects into it, and a replica
 * relays its master's stream.
 */
import type { Core } from '../../core/core.ts';
import { ReplicationFeed } from './replication-feed.ts';
import { ReplicationHistory } from './replication-history.ts';

/** A position in a replication stream: a replication ID and an offset. */
export interface ResyncPosition {
  readonly id: string;
  readonly offset: number;
}

export class ReplicationStream {
  readonly history: ReplicationHistory;
  readonly feed: ReplicationFeed;
  readonly #core: Core;
  /** Unsubscribes from the engine's effects. Undefined while the stream is off. */
  #unsubscribeEffects: (() => void) | undefined;

  constructor(core: Core) {
    this.#core = core;
    this.history = new ReplicationHistory(
      () => core.identity.initialReplicationId,
      () => core.world.randomName(20),
    );
    this.feed = new ReplicationFeed(this.history, core.world, core.compat.selectsInTransaction);
  }

  get offset(): number {
    return this.feed.offset;
  }

  get isWriting(): boolean {
    return this.#unsubscribeEffects !== undefined;
  }

  /** The stream's current position, or undefined if there is no backlog. */
  get currentPosition(): ResyncPosition | undefined {
    this.feed.flush();
    return this.history.backlog === undefined ? undefined : this.history;
  }

  /** Returns the backlog after `position`, or undefined if the replica needs a full sync. */
  backlogSince(position: ResyncPosition | undefined): Buffer | undefined {
    this.feed.flush();
    return position === undefined ? undefined : this.history.backlogSince(position.id, position.offset);
  }

  /** Creates the backlog unless it exists. */
  ensureBacklog(): void {
    this.history.createBacklog(this.#core.config['repl-backlog-size']);
  }

  /** Starts writing this engine's effects to the stream. Only a master does this. */
  startWriting(): void {
    if (this.isWriting) return;
    const core = this.#core;
    this.#unsubscribeEffects = core.effects.listen((group) => {
      this.feed.write(group, core.world.monotonicMs());
      core.executor.ctx.session.replicationOffset = this.offset;
    });
  }

  stopWriting(): void {
    this.feed.flush();
    this.#unsubscribeEffects?.();
    this.#unsubscribeEffects = undefined;
  }

  /** Switches to the given replication ID or a new random one, and keeps the old one as the second ID. */
  shiftReplicationId(id?: string): void {
    this.feed.markReplicaStart();
    this.history.shiftReplicationId(id);
  }

  /** Takes on a master's replication ID and offset. */
  adoptPosition({ id, offset }: ResyncPosition): void {
    this.feed.flush();
    this.ensureBacklog();
    this.history.adoptPosition(id, offset);
  }

  /**
   * Starts a new replication history that is unrelated to the old one, so that all replicas need a full sync. Call this
   * after the dataset has been replaced.
   */
  startNewHistory(): void {
    this.feed.markReplicaStart();
    this.history.startNewHistory();
  }
}
