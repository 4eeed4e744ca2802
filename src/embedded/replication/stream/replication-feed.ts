/**
 * Produces an engine's replication stream. A master writes its effects into it, and a replica relays its master's
 * stream byte for byte. In-process replicas get the parsed commands, and remote replicas get the bytes.
 */
import type { World } from '../../../base/world.ts';
import type { EffectGroup } from '../../core/command/effect.ts';
import { ANY_DATABASE, CommandStream } from '../../wire/command-stream.ts';
import type { ReplicationHistory } from './replication-history.ts';

/** One command or transaction in the replication stream. */
export interface StreamUnit {
  readonly group: EffectGroup;
  readonly bytes: Buffer;
  /**
   * When the master wrote the unit. It uses the monotonic clock, so that changing the wall clock doesn't affect
   * simulated lag.
   */
  readonly atMs: number;
}

/** A replica in this process. */
export interface LocalReplica {
  enqueue(unit: StreamUnit): void;
}

/** Output is buffered until the end of the event loop turn, or until it reaches this size. */
const FLUSH_THRESHOLD_BYTES = 64 * 1024;

export class ReplicationFeed {
  readonly #history: ReplicationHistory;
  readonly #world: World;
  readonly #commandStream = new CommandStream('replicas');
  readonly #localReplicas = new Set<LocalReplica>();
  /** Sends bytes to the remote replicas. Undefined if there are none. */
  #sendToRemoteReplicas: ((bytes: Buffer) => void) | undefined;
  #isFlushScheduled = false;

  constructor(history: ReplicationHistory, world: World, selectsInTransaction = false) {
    this.#commandStream.selectsBeforeMulti = !selectsInTransaction;
    this.#history = history;
    this.#world = world;
  }

  get offset(): number {
    return this.#history.offset + this.#commandStream.writer.length;
  }

  /** The database that is currently selected in the stream, or 0 if none is. */
  get database(): number {
    return Math.max(0, this.#commandStream.database);
  }

  /** Whether any replica is reading the stream. */
  get hasReplicas(): boolean {
    return this.#localReplicas.size > 0 || this.#sendToRemoteReplicas !== undefined;
  }

  addLocalReplica(follower: LocalReplica): void {
    this.#localReplicas.add(follower);
  }

  removeLocalReplica(follower: LocalReplica): void {
    this.#localReplicas.delete(follower);
  }

  /** Sets the function that receives all further bytes for remote replicas. */
  setRemoteSender(send: ((bytes: Buffer) => void) | undefined): void {
    this.flush();
    this.#sendToRemoteReplicas = send;
  }

  /** Marks the point where a freshly synced replica starts reading. The next command is preceded by a SELECT. */
  markReplicaStart(): void {
    this.flush();
    this.#commandStream.forceNextSelect();
  }

  /** Writes the effects of one command, script or transaction. */
  write(group: EffectGroup, atMs: number): void {
    const count = this.#commandStream.countCommands(group);
    if (count === 0) return;
    const { writer } = this.#commandStream;
    const start = writer.length;
    this.#commandStream.addCommands(group, count);
    if (this.#localReplicas.size > 0) {
      const sent = count === group.length ? group : group.filter(({ only }) => only !== 'aof');
      this.#notifyLocalReplicas({ group: sent, bytes: Buffer.from(writer.view(start)), atMs });
    }
    this.#scheduleFlush();
  }

  /** Writes a command that changes no data, such as PING. */
  writeControlCommand(argv: EffectGroup[number]['argv'], atMs: number): void {
    this.write([{ db: ANY_DATABASE, argv }], atMs);
  }

  /** Relays a unit from this engine's master. */
  relay(unit: StreamUnit): void {
    this.#commandStream.writer.writeRaw(unit.bytes);
    this.#notifyLocalReplicas(unit);
    this.#scheduleFlush();
  }

  flush(): void {
    const { writer } = this.#commandStream;
    if (writer.length === 0) return;
    const bytes = writer.view();
    this.#history.append(bytes);
    this.#sendToRemoteReplicas?.(Buffer.from(bytes));
    writer.clear();
  }

  #notifyLocalReplicas(unit: StreamUnit): void {
    for (const follower of this.#localReplicas) follower.enqueue(unit);
  }

  #scheduleFlush(): void {
    if (this.#commandStream.writer.length > FLUSH_THRESHOLD_BYTES) this.flush();
    if (this.#sendToRemoteReplicas === undefined || this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    this.#world.defer(() => {
      this.#isFlushScheduled = false;
      this.flush();
    });
  }
}
