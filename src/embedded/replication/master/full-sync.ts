/** Runs full syncs: sends one snapshot to all replicas that are waiting for one, and repeats while more are waiting. */
import type { Core } from '../../core/core.ts';
import { writeRdbWithoutKeys } from '../../persistence/snapshot/rdb-encoder.ts';
import { dialectForReplica } from '../../persistence/value/rdb-version.ts';
import type { ReplicationStream } from '../stream/replication-stream.ts';
import type { RemoteReplica } from './remote-replica.ts';

/** The engine whose data is sent. */
export interface SyncSource {
  readonly core: Core;
  readonly stream: ReplicationStream;
  applyReceivedWrites(): void;
}

export class FullSync {
  readonly #source: SyncSource;
  readonly #getWaitingReplicas: () => readonly RemoteReplica[];
  #isRunning = false;

  constructor(source: SyncSource, getWaitingReplicas: () => readonly RemoteReplica[]) {
    this.#source = source;
    this.#getWaitingReplicas = getWaitingReplicas;
  }

  async run(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      while (this.#getWaitingReplicas().length > 0 && !this.#source.core.isClosed) {
        for (const replica of this.#getWaitingReplicas())
          if (replica.keylessSnapshotContents !== undefined)
            await this.#sendWithoutKeys(replica, replica.keylessSnapshotContents);
        const [next] = this.#getWaitingReplicas();
        if (next !== undefined && !(await this.#sendSnapshot(next.valkeyVersion))) return;
      }
    } finally {
      this.#isRunning = false;
    }
  }

  async #sendWithoutKeys(replica: RemoteReplica, contents: 'functions' | 'nothing'): Promise<void> {
    const { core, stream } = this.#source;
    replica.beginSnapshot(stream.history, core.world.randomName(20));
    const dialect = dialectForReplica(core, replica.valkeyVersion);
    await replica.sendSnapshotChunk(writeRdbWithoutKeys(core, { contents, dialect }));
    replica.endSnapshot();
  }

  /** Sends one snapshot to all waiting replicas that need this RDB version. Returns false if none can be sent now. */
  async #sendSnapshot(valkeyVersion: number | undefined): Promise<boolean> {
    const { core, stream } = this.#source;
    let replicas: readonly RemoteReplica[] = [];
    let hasBegun = false;
    const onBegin = (): void => {
      hasBegun = true;
      // The snapshot will contain the writes that an in-process master has queued here, so the offset must include them.
      this.#source.applyReceivedWrites();
      stream.feed.markReplicaStart();
      replicas = this.#getWaitingReplicas().filter((replica) => replica.valkeyVersion === valkeyVersion);
      const mark = core.world.randomName(20);
      for (const replica of replicas) replica.beginSnapshot(stream.history, mark);
    };
    try {
      const onChunk = async (chunk: Buffer): Promise<void> =>
        void (await Promise.all(replicas.map((replica) => replica.sendSnapshotChunk(chunk))));
      await core.persistence.get()?.streamSnapshot({ onBegin, onChunk, valkeyVersion });
      for (const replica of replicas) replica.endSnapshot();
    } catch (error) {
      core.log.write('warning', `Synchronization with replicas has failed: ${(error as Error).message}`);
      for (const { session } of hasBegun ? replicas : this.#getWaitingReplicas())
        session.peer.close({ flush: false });
    }
    return hasBegun;
  }
}
