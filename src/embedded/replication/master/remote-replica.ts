/**
 * The master's view of a replica that is connected over a socket. The replica first gets a snapshot, unless it can
 * resync partially, and then the replication stream.
 */

import type { Session } from '../../core/client/session.ts';
import type { Core } from '../../core/core.ts';
import { OutputLimitMonitor } from '../../core/parameter/output-limit.ts';
import type { ServerAddress } from '../../core/port/replication.ts';
import { GrowingBuffer } from '../../wire/growing-buffer.ts';
import type { ReplicaInfo } from '../state/info.ts';

export class RemoteReplica {
  readonly session: Session;
  /** `handshake` until PSYNC arrives, then the state that INFO reports. */
  state: 'handshake' | ReplicaInfo['state'] = 'handshake';
  offset = 0;
  fsyncedOffset = -1;
  acknowledgedAtMs = 0;
  announcedPort = 0;
  announcedHost = '';
  /**
   * Whether the replica accepts a snapshot that ends with an EOF marker instead of starting with its length (`capa
   * eof`).
   */
  supportsEofMark = false;
  /** Whether the replica accepts a new replication ID in a partial resync (`capa psync2`). */
  supportsPsync2 = false;
  /** Whether the replica used the old SYNC command, and so never sends acknowledgements. */
  usesLegacySync = false;
  /** Whether the client only wants a snapshot, as `redis-cli --rdb` does. */
  wantsSnapshotOnly = false;
  /** The replica's Valkey version. Undefined for Redis, which doesn't report its version. */
  valkeyVersion: number | undefined;
  /** Set if the client wants a snapshot without keys, containing only the functions or nothing at all. */
  keylessSnapshotContents: 'functions' | 'nothing' | undefined;
  readonly #core: Core;
  /** The writes since the snapshot began, which are sent after it. */
  #bufferedWrites = new GrowingBuffer();
  readonly #bufferLimitMonitor = new OutputLimitMonitor();
  /** The snapshot chunk that the replica hasn't accepted yet. */
  #unsentChunk: { readonly sinceMs: number; readonly resolve: () => void } | undefined;
  /** The buffered snapshot, for a replica that needs its length in advance. */
  #snapshot: Buffer[] = [];
  #eofMark = '';
  /**
   * Whether to wait for the replica's ACK before sending it the stream. A replica only looks for the snapshot's EOF
   * marker at the end of each read, so nothing may be sent after the marker until it has been seen.
   */
  #awaitsSnapshotAck = false;

  constructor(core: Core, session: Session) {
    this.session = session;
    this.#core = core;
  }

  get address(): ServerAddress {
    const [, host = '', port = '0'] = /^\[?(.*?)\]?:(\d+)$/.exec(this.session.peer.describe().addr) ?? [];
    return { host: this.announcedHost || host, port: this.announcedPort || Number(port) };
  }

  /** The seconds since the replica's last acknowledgement. It is 0 until the replica is online. */
  get lagSeconds(): number {
    if (this.state !== 'online') return 0;
    return Math.floor((this.#core.world.nowMs() - this.acknowledgedAtMs) / 1000);
  }

  /** The seconds for which the replica has neither acknowledged writes nor accepted more of its snapshot. */
  get stalledSeconds(): number {
    if (this.#unsentChunk === undefined) return this.usesLegacySync ? 0 : this.lagSeconds;
    return Math.floor((this.#core.world.nowMs() - this.#unsentChunk.sinceMs) / 1000);
  }

  send(bytes: Buffer | string, sent?: () => void): void {
    this.#core.stats.replicaBytes += bytes.length;
    this.session.peer.send?.(typeof bytes === 'string' ? Buffer.from(bytes) : bytes, sent);
  }

  /** Sends part of the replication stream, or buffers it while the snapshot is being sent. */
  sendOrBuffer(bytes: Buffer): void {
    if (this.state === 'online') this.send(bytes);
    if (this.state !== 'send_bulk') return;
    const { limits, log, world } = this.#core;
    const length = this.#bufferedWrites.length + bytes.length;
    if (this.#bufferLimitMonitor.remainingGraceMs(length, limits.replicaOutputLimit, world) !== 0) {
      this.#bufferedWrites.append(bytes, 0, bytes.length);
      return;
    }
    const { host, port } = this.address;
    log.write(
      'warning',
      `Disconnecting replica ${host}:${port}: the writes during its full sync exceed client-output-buffer-limit`,
    );
    this.session.peer.close({ flush: false });
  }

  /** Accepts a partial resync, and sends the missing part of the backlog. */
  acceptPartialResync(id: string, missing: Buffer): void {
    this.send(this.supportsPsync2 ? `+CONTINUE ${id}\r\n` : '+CONTINUE\r\n');
    this.send(missing);
    this.#goOnline();
  }

  /** Starts a full sync with a snapshot at this replication ID and offset. */
  beginSnapshot({ id, offset }: { readonly id: string; readonly offset: number }, mark: string): void {
    this.state = 'send_bulk';
    if (!this.usesLegacySync) this.send(`+FULLRESYNC ${id} ${offset}\r\n`);
    this.#eofMark = this.supportsEofMark ? mark : '';
    if (this.#eofMark !== '') this.send(`$EOF:${mark}\r\n`);
  }

  /** Sends or buffers the next chunk of the snapshot. Resolves when the caller may continue. */
  async sendSnapshotChunk(chunk: Buffer): Promise<void> {
    if (this.#eofMark === '') {
      this.#snapshot.push(chunk);
      return;
    }
    await new Promise<void>((resolve) => {
      this.#unsentChunk = { sinceMs: this.#core.world.nowMs(), resolve };
      this.send(chunk, resolve);
    });
    this.#unsentChunk = undefined;
  }

  /** Lets the snapshot continue without this replica. */
  onDisconnect(): void {
    this.#unsentChunk?.resolve();
  }

  endSnapshot(): void {
    if (this.#eofMark === '') {
      const length = this.#snapshot.reduce((sum, chunk) => sum + chunk.length, 0);
      this.send(`$${length}\r\n`);
      for (const chunk of this.#snapshot) this.send(chunk);
      this.#snapshot = [];
    } else this.send(this.#eofMark);
    if (this.wantsSnapshotOnly) this.session.peer.close({ flush: true });
    else if (this.#eofMark === '') this.#goOnline();
    else this.#awaitsSnapshotAck = true;
  }

  /** Handles REPLCONF ACK. */
  acknowledge(offset: number, diskOffset: number): void {
    this.offset = Math.max(this.offset, offset);
    this.fsyncedOffset = Math.max(this.fsyncedOffset, diskOffset);
    this.acknowledgedAtMs = this.#core.world.nowMs();
    if (this.#awaitsSnapshotAck) this.#goOnline();
  }

  #goOnline(): void {
    this.state = 'online';
    this.#awaitsSnapshotAck = false;
    this.acknowledgedAtMs = this.#core.world.nowMs();
    const { bytes, length } = this.#bufferedWrites;
    this.#bufferedWrites = new GrowingBuffer();
    if (length > 0) this.send(bytes.subarray(0, length));
  }
}
