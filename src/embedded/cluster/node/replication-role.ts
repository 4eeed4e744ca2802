/**
 * Keeps an engine's replication in line with its node's role in the cluster. A replica reconnects when its master has
 * restarted or becomes reachable again.
 */
import type { Core } from '../../core/core.ts';
import type { ReplicaLink } from '../../core/port/replication.ts';
import { type Member, MIN_SYNCED_OFFSET, type NodeAddress } from '../state/member.ts';
import type { Bus } from './bus.ts';

export class ReplicationRole {
  readonly #core: Core;
  readonly #bus: Bus;
  readonly #address: NodeAddress;
  #master: Core | undefined;
  #link: ReplicaLink<Core> | undefined;
  #lagMs = 0;
  #lastContactAtMs: number;

  constructor(core: Core, bus: Bus, address: NodeAddress) {
    this.#core = core;
    this.#bus = bus;
    this.#address = address;
    this.#lastContactAtMs = core.world.nowMs();
  }

  /** The node's replication offset. It is 0 for a replica that has no data yet. */
  get offset(): number {
    const offset = this.#core.replication.get()?.offset ?? 0;
    if (this.#core.replication.get()?.isReplica !== true) return offset;
    return this.#link === undefined ? 0 : Math.max(MIN_SYNCED_OFFSET, offset);
  }

  /** The time since a disconnected replica last heard from its master, or 0 while it is connected. */
  get dataAgeMs(): number {
    return this.#link?.isUp === false ? this.#core.world.nowMs() - this.#lastContactAtMs : 0;
  }

  /** Applies the writes received from the master. Until they are applied, a test can still simulate their loss. */
  catchUp(): void {
    this.#core.replication.get()?.applyReceivedWrites();
  }

  /** Delays replication from the master by `ms`. */
  setLag(ms: number): void {
    this.#link?.setLag(ms);
    this.#lagMs = ms;
  }

  /** Updates the replication link. Called periodically, and whenever the node's master may have changed. */
  replicateFrom(master: Member | undefined): void {
    if (master === undefined) {
      this.promote();
      return;
    }
    const core = this.#bus.coreAt(master.address, this.#address);
    if (core === undefined) this.#link?.cut();
    else if (core !== this.#master) this.#connect(core, master.address);
    else this.#link?.heal();
    if (this.#link?.isUp === true) this.#lastContactAtMs = this.#core.world.nowMs();
  }

  /** Promotes the engine to master, dropping the writes of the last `loseLastMs` milliseconds. */
  promote(loseLastMs = 0): void {
    this.#core.replication.get()?.promote({ loseLastMs });
    this.#master = undefined;
    this.#link = undefined;
  }

  #connect(core: Core, { ip, port }: NodeAddress): void {
    this.#master = core;
    this.#link = this.#core.replication.get()?.replicateFrom(core, { address: { host: ip, port } });
    if (this.#lagMs > 0) this.#link?.setLag(this.#lagMs);
  }
}
