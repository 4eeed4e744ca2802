/**
 * An engine's replication IDs, offset and backlog. Two engines with the same ID have the same data at the same offset.
 * A promoted replica takes a new ID, but remembers the old one and the offset at which they diverge, so that the other
 * replicas can resync partially (PSYNC2).
 */
import { NO_REPLICATION_ID } from '../../core/port/replication-info.ts';
import { Backlog } from './backlog.ts';

export class ReplicationHistory {
  /** The previous replication ID (`master_replid2`), which is valid before `secondOffset`. */
  secondId = NO_REPLICATION_ID;
  /** The first offset for which `secondId` is invalid, or -1 if there is no second ID. */
  secondOffset = -1;
  /** The replication offset: the number of bytes written to the replication stream so far. */
  offset = 0;
  backlog: Backlog | undefined;
  readonly #createFirstId: () => string;
  readonly #createId: () => string;
  #id: string | undefined;

  /** `createFirstId` returns the engine's initial replication ID, and `createId` a random one. Both are 40 hex digits. */
  constructor(createFirstId: () => string, createId: () => string) {
    this.#createFirstId = createFirstId;
    this.#createId = createId;
  }

  get id(): string {
    return (this.#id ??= this.#createFirstId());
  }

  /** Creates the backlog, with a new replication ID, because earlier writes weren't recorded. */
  createBacklog(limit: number): void {
    if (this.backlog !== undefined) return;
    this.startNewHistory();
    this.backlog = new Backlog(limit);
  }

  freeBacklog(): void {
    this.backlog = undefined;
  }

  append(bytes: Uint8Array): void {
    this.offset += bytes.length;
    this.backlog?.append(bytes);
  }

  /** Returns the bytes after `offset`, if the ID is known and the backlog still contains them. */
  backlogSince(id: string, offset: number): Buffer | undefined {
    const isKnown = id === this.id || (id === this.secondId && offset < this.secondOffset);
    const missing = this.offset - offset;
    if (!isKnown || this.backlog === undefined || missing < 0 || missing > this.backlog.length)
      return undefined;
    return this.backlog.copyLastBytes(missing);
  }

  /** Switches to a new replication ID, and keeps the old one as `secondId`. */
  shiftReplicationId(id = this.#createId()): void {
    this.secondId = this.id;
    this.secondOffset = this.offset + 1;
    this.#id = id;
  }

  /** Starts an unrelated history after the data was replaced, so that all replicas need a full sync. */
  startNewHistory(): void {
    this.adoptPosition(this.#createId(), this.offset);
  }

  /** Takes on another server's replication ID and offset, and clears the backlog. */
  adoptPosition(id: string, offset: number): void {
    this.#id = id;
    this.offset = offset;
    this.clearSecondId();
    if (this.backlog !== undefined) this.backlog = new Backlog(this.backlog.limitBytes);
  }

  clearSecondId(): void {
    this.secondId = NO_REPLICATION_ID;
    this.secondOffset = -1;
  }
}
