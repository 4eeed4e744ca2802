/**
 * Feed: writes the replication stream of an engine. A master writes its effects into it; a replica passes on what its
 * master wrote, byte for byte. Replicas in the same process get the commands themselves, others the bytes.
 */
import type { World } from '../../base/world.ts';
import type { EffectGroup } from '../../core/command/effect.ts';
import { ANY_DATABASE, CommandStream } from '../../wire/command-stream.ts';
import type { History } from './history.ts';

/** One unit of the stream. */
export interface StreamUnit {
  readonly group: EffectGroup;
  readonly bytes: Buffer;
  /** When the master wrote it, by its monotonic clock, so that a lag does not depend on a wall clock that is set. */
  readonly atMs: number;
}

/** A replica in this process. */
export interface LocalFollower {
  take(unit: StreamUnit): void;
}

/** Bytes are kept together until the end of the turn of the event loop, or until there are this many. */
const FLUSH_BYTES = 64 * 1024;

export class Feed {
  readonly #history: History;
  readonly #world: World;
  readonly #commands = new CommandStream('replicas');
  readonly #followers = new Set<LocalFollower>();
  /** Gets the bytes for replicas outside of the process; undefined without any. */
  #send: ((bytes: Buffer) => void) | undefined;
  #isScheduled = false;

  constructor(history: History, world: World) {
    this.#history = history;
    this.#world = world;
  }

  get offset(): number {
    return this.#history.offset + this.#commands.writer.length;
  }

  /** The database that a reader has selected now; 0 where it has selected none. */
  get database(): number {
    return Math.max(0, this.#commands.database);
  }

  /** Whether any replica reads it. */
  get isRead(): boolean {
    return this.#followers.size > 0 || this.#send !== undefined;
  }

  add(follower: LocalFollower): void {
    this.#followers.add(follower);
  }

  remove(follower: LocalFollower): void {
    this.#followers.delete(follower);
  }

  /** `send` gets all bytes from now on, beginning with a SELECT. */
  sendTo(send: ((bytes: Buffer) => void) | undefined): void {
    this.flush();
    this.#send = send;
  }

  /** A replica with all data begins to read here, and has selected no database yet. */
  beginReading(): void {
    this.flush();
    this.#commands.forgetDatabase();
  }

  /** Writes what a unit of this engine has changed. */
  write(group: EffectGroup, atMs: number): void {
    const count = this.#commands.count(group);
    if (count === 0) return;
    const { writer } = this.#commands;
    const start = writer.length;
    this.#commands.add(group, count);
    if (this.#followers.size > 0) {
      const sent = count === group.length ? group : group.filter(({ only }) => only !== 'aof');
      this.#tell({ group: sent, bytes: Buffer.from(writer.view(start)), atMs });
    }
    this.#schedule();
  }

  /** Writes a command that changes no data, such as PING. */
  writeNote(argv: EffectGroup[number]['argv'], atMs: number): void {
    this.write([{ db: ANY_DATABASE, argv }], atMs);
  }

  /** Passes on what the master has written. */
  relay(unit: StreamUnit): void {
    this.#commands.writer.raw(unit.bytes);
    this.#tell(unit);
    this.#schedule();
  }

  flush(): void {
    const { writer } = this.#commands;
    if (writer.length === 0) return;
    const bytes = writer.view();
    this.#history.append(bytes);
    this.#send?.(Buffer.from(bytes));
    writer.clear();
  }

  #tell(unit: StreamUnit): void {
    for (const follower of this.#followers) follower.take(unit);
  }

  #schedule(): void {
    if (this.#commands.writer.length > FLUSH_BYTES) this.flush();
    if (this.#send === undefined || this.#isScheduled) return;
    this.#isScheduled = true;
    this.#world.defer(() => {
      this.#isScheduled = false;
      this.flush();
    });
  }
}
