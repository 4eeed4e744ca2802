/**
 * One sentinel's view of a master and its replicas, and its failover logic. When the master fails, the sentinel checks
 * that the others agree, is elected leader by a majority, and promotes the best replica. The rules follow sentinel.c in
 * Redis, but sentinels call each other directly instead of using sockets.
 */
import type { World } from '../../../base/world.ts';
import { type Endpoint, formatAddress, type Network } from '../network.ts';
import { selectBestReplica } from './best-replica.ts';
import type { MasterConfig, WatchedServer } from './watched-server.ts';

export interface MonitorSettings {
  /** The name by which clients ask for the master. */
  readonly name: string;
  /** The number of sentinels that must agree that the master is down. */
  readonly quorum: number;
  readonly downAfterMs: number;
  /** After a failed failover attempt, the sentinel waits twice this long before it tries again. */
  readonly failoverTimeoutMs: number;
  /**
   * The `parallel-syncs` setting. SENTINEL MASTER reports it, but it has no effect, because in-process replicas sync
   * instantly.
   */
  readonly parallelSyncs?: number;
}

/** The state that all sentinels of a group share. */
export interface SharedMonitorState {
  /** The initial settings. SENTINEL SET changes only one sentinel's copy. */
  readonly settings: MonitorSettings;
  readonly network: Network;
  readonly servers: readonly WatchedServer[];
  /** All sentinels of the group, including this one. */
  readonly sentinels: readonly Peer[];
  /** The replaced masters that no sentinel turns into a replica yet, because their `overlapMs` hasn't passed. */
  readonly overlappingMasters?: ReadonlySet<WatchedServer>;
}

/** A sentinel as the others see it. */
export interface Peer extends Endpoint {
  readonly monitor: Monitor;
}

export class Monitor {
  readonly id: string;
  /** The highest epoch (election number) that this sentinel has seen. */
  epoch = 0;
  config: MasterConfig;
  /** Whether a quorum of sentinels agrees that the master is down (ODOWN). */
  isObjectivelyDown = false;
  vote = { epoch: 0, leader: '' };
  readonly sharedState: SharedMonitorState;
  settings: MonitorSettings;
  /** False after SENTINEL REMOVE. The sentinel then monitors no master and doesn't vote. */
  isWatching = true;
  readonly #ownEndpoint: Endpoint;
  readonly #world: World;
  readonly #publish: (channel: string, message: string) => void;
  readonly #lastSeenAtMs = new Map<Endpoint, number>();
  readonly #downEndpoints = new Set<Endpoint>();
  #nextFailoverAtMs = 0;

  constructor(
    id: string,
    ownEndpoint: Endpoint,
    options: {
      readonly world: World;
      readonly parts: SharedMonitorState;
      readonly config: MasterConfig;
      readonly publish: (channel: string, message: string) => void;
    },
  ) {
    this.id = id;
    this.#ownEndpoint = ownEndpoint;
    this.#world = options.world;
    this.sharedState = options.parts;
    this.settings = options.parts.settings;
    this.config = options.config;
    this.#publish = options.publish;
  }

  get master(): WatchedServer {
    return this.config.master;
  }

  get replicas(): readonly WatchedServer[] {
    return this.sharedState.servers.filter((server) => server !== this.master);
  }

  /** The other sentinels. */
  get peers(): readonly Peer[] {
    return this.sharedState.sentinels.filter(({ monitor }) => monitor !== this);
  }

  /** Whether an endpoint has been unreachable for at least `downAfterMs` (SDOWN). */
  isDown(endpoint: Endpoint): boolean {
    return this.#downEndpoints.has(endpoint);
  }

  /** Returns when an endpoint was last reachable, in milliseconds since the epoch. */
  lastSeenAtMs(endpoint: Endpoint): number {
    return this.#lastSeenAtMs.get(endpoint) ?? 0;
  }

  nowMs(): number {
    return this.#world.nowMs();
  }

  /** Runs one round of health checks, elections and reconfiguration. Call it several times per `downAfterMs`. */
  tick(): void {
    if (!this.isWatching) return;
    const nowMs = this.nowMs();
    this.#checkReachability(nowMs);
    this.#exchangeConfig();
    this.#checkObjectivelyDown();
    if (this.isObjectivelyDown && nowMs >= this.#nextFailoverAtMs) this.#tryFailover(nowMs);
    this.#reconfigureStaleServers();
  }

  /** Implements SENTINEL SET. `args` is the option and its value, for the `+set` event. */
  updateSettings(settings: Partial<MonitorSettings>, args: string): void {
    this.settings = { ...this.settings, ...settings };
    this.#publish('+set', `${this.#formatEndpoint(this.master)} ${args}`);
  }

  /** Implements SENTINEL MONITOR: starts monitoring the group under this name. */
  watch(name: string, quorum: number): void {
    this.settings = { ...this.sharedState.settings, name, quorum };
    this.isWatching = true;
    this.#publish('+monitor', `${this.#formatEndpoint(this.master)} quorum ${quorum}`);
  }

  /** Implements SENTINEL REMOVE: stops monitoring the master. */
  unwatch(): void {
    this.#publish('-monitor', this.#formatEndpoint(this.master));
    this.#resetState();
    this.isWatching = false;
  }

  /**
   * Implements SENTINEL RESET: forgets which servers are down, and clears the delay before the next failover attempt.
   */
  reset(): void {
    this.#resetState();
    this.#publish('+reset-master', this.#formatEndpoint(this.master));
  }

  #resetState(): void {
    this.#lastSeenAtMs.clear();
    this.#downEndpoints.clear();
    this.isObjectivelyDown = false;
    this.#nextFailoverAtMs = 0;
  }

  /** Forces a failover without asking the other sentinels. Returns false if no replica is eligible. */
  failOver(loseLastMs = 0): boolean {
    const best = selectBestReplica(this.#reachableReplicas());
    if (best === undefined) return false;
    this.#beginEpoch();
    this.#switchMaster(best, loseLastMs);
    return true;
  }

  /**
   * Handles another sentinel's request for a vote. The first candidate to ask in an epoch gets it. Returns the ID that
   * this sentinel voted for in that epoch.
   */
  voteFor(candidate: string, epoch: number): string {
    if (!this.isWatching) return '';
    this.epoch = Math.max(this.epoch, epoch);
    if (epoch > this.vote.epoch) {
      this.vote = { epoch, leader: candidate };
      this.#nextFailoverAtMs = this.nowMs() + 2 * this.settings.failoverTimeoutMs;
      this.#publish('+vote-for-leader', `${candidate} ${epoch}`);
    }
    return this.vote.epoch === epoch ? this.vote.leader : '';
  }

  /** The number of reachable sentinels, including this one, and the number of votes needed to elect a leader. */
  get electionCounts(): { readonly reachable: number; readonly majority: number } {
    const { settings } = this;
    const { sentinels } = this.sharedState;
    const reachable = 1 + this.#reachablePeers().length;
    return { reachable, majority: Math.max(Math.floor(sentinels.length / 2) + 1, settings.quorum) };
  }

  #checkReachability(nowMs: number): void {
    const { settings } = this;
    const { servers, network } = this.sharedState;
    for (const endpoint of [...servers, ...this.peers]) {
      const isLost = endpoint === this.master && this.#manuallyPromotedMaster !== undefined;
      if (!this.#lastSeenAtMs.has(endpoint) || (!isLost && network.canReach(this.#ownEndpoint, endpoint)))
        this.#lastSeenAtMs.set(endpoint, nowMs);
      const isDown = nowMs - this.lastSeenAtMs(endpoint) >= settings.downAfterMs;
      if (isDown === this.#downEndpoints.has(endpoint)) continue;
      if (isDown) this.#downEndpoints.add(endpoint);
      else this.#downEndpoints.delete(endpoint);
      this.#publish(isDown ? '+sdown' : '-sdown', this.#formatEndpoint(endpoint));
    }
  }

  /**
   * Detects a manual switch of roles with FAILOVER or REPLICAOF, and returns the new master. That is the former replica
   * from which the old master now replicates, directly or through others. Returns undefined if there was no such switch.
   */
  get #manuallyPromotedMaster(): WatchedServer | undefined {
    if (this.master.role === 'master') return undefined;
    const { servers } = this.sharedState;
    let above: WatchedServer | undefined = this.master;
    // The bound ends a cycle of replicas.
    for (let hops = 0; above?.role === 'replica' && hops < servers.length; hops++) {
      const next: Endpoint | undefined = above.master;
      above = servers.find((server) => server === next);
    }
    return this.#reachableReplicas().find((server) => server === above && server.role === 'master');
  }

  /**
   * Exchanges configurations through the servers, like Sentinel's hello messages, so that sentinels learn of failovers
   * they took no part in.
   */
  #exchangeConfig(): void {
    for (const server of this.#reachableServers()) {
      const { hello } = server;
      if (hello !== undefined && hello.epoch > this.config.epoch) this.#adoptConfig(hello);
      if (hello === undefined || hello.epoch < this.config.epoch) server.hello = this.config;
    }
  }

  #checkObjectivelyDown(): void {
    const { settings } = this;
    const agreeing = this.#reachablePeers().filter(
      ({ monitor }) => monitor.master === this.master && monitor.isDown(this.master),
    );
    const isDown = this.isDown(this.master) && agreeing.length + 1 >= settings.quorum;
    if (isDown === this.isObjectivelyDown) return;
    this.isObjectivelyDown = isDown;
    const count = isDown ? ` #quorum ${agreeing.length + 1}/${settings.quorum}` : '';
    this.#publish(isDown ? '+odown' : '-odown', `${this.#formatEndpoint(this.master)}${count}`);
  }

  #tryFailover(nowMs: number): void {
    this.#nextFailoverAtMs = nowMs + 2 * this.settings.failoverTimeoutMs;
    this.#beginEpoch();
    const { epoch } = this;
    const master = this.#formatEndpoint(this.master);
    this.#publish('+try-failover', master);
    this.vote = { epoch, leader: this.id };
    this.#publish('+vote-for-leader', `${this.id} ${epoch}`);
    const votes = this.#reachablePeers().filter(({ monitor }) => monitor.voteFor(this.id, epoch) === this.id);
    if (votes.length + 1 < this.electionCounts.majority) {
      this.#publish('-failover-abort-not-elected', master);
      return;
    }
    this.#publish('+elected-leader', master);
    const best = this.#manuallyPromotedMaster ?? selectBestReplica(this.#reachableReplicas());
    if (best === undefined) this.#publish('-failover-abort-no-good-slave', master);
    else this.#switchMaster(best);
  }

  #beginEpoch(): void {
    this.epoch++;
    this.#publish('+new-epoch', String(this.epoch));
  }

  /** Promotes a replica and points the other servers at it. Clients are notified only after that. */
  #switchMaster(next: WatchedServer, loseLastMs = 0): void {
    this.#publish('+selected-slave', this.#formatEndpoint(next));
    next.lead(loseLastMs);
    this.#publish('+promoted-slave', this.#formatEndpoint(next));
    for (const server of this.#configurableServers()) if (server !== next) server.follow(next);
    this.#publish('+failover-end', this.#formatEndpoint(this.master));
    this.#adoptConfig({ master: next, epoch: this.epoch });
    this.#exchangeConfig();
  }

  #adoptConfig(config: MasterConfig): void {
    const old = this.master;
    this.epoch = Math.max(this.epoch, config.epoch);
    this.config = config;
    this.isObjectivelyDown = false;
    const { name } = this.settings;
    const { master } = config;
    if (master !== old)
      this.#publish('+switch-master', `${name} ${old.host} ${old.port} ${master.host} ${master.port}`);
    for (const replica of this.replicas) this.#publish('+slave', this.#formatEndpoint(replica));
  }

  /** Reconfigures servers that missed a failover, and so still act as master or replicate the old master. */
  #reconfigureStaleServers(): void {
    const { master } = this;
    if (this.isDown(master) || master.role !== 'master' || master.hello !== this.config) return;
    for (const replica of this.#configurableServers()) {
      if (replica === master || (replica.role === 'replica' && replica.master === master)) continue;
      const isAstray = replica.role === 'master';
      replica.follow(master);
      this.#publish(isAstray ? '+convert-to-slave' : '+fix-slave-config', this.#formatEndpoint(replica));
    }
  }

  #reachableServers(): readonly WatchedServer[] {
    return this.sharedState.servers.filter((server) =>
      this.sharedState.network.canReach(this.#ownEndpoint, server),
    );
  }

  #configurableServers(): readonly WatchedServer[] {
    return this.#reachableServers().filter((server) => !this.sharedState.overlappingMasters?.has(server));
  }

  #reachableReplicas(): readonly WatchedServer[] {
    return this.#reachableServers().filter((server) => server !== this.master);
  }

  #reachablePeers(): readonly Peer[] {
    return this.peers.filter((peer) => this.sharedState.network.canReach(this.#ownEndpoint, peer));
  }

  /**
   * Formats an endpoint for Sentinel events: its type, name and address. For a replica or a sentinel, the master's name
   * and address follow.
   */
  #formatEndpoint(endpoint: Endpoint): string {
    const { name } = this.settings;
    const { master } = this;
    const place = `${endpoint.host} ${endpoint.port}`;
    if (endpoint === master) return `master ${name} ${place}`;
    const peer = this.peers.find((each) => each === endpoint);
    const own = peer === undefined ? `slave ${formatAddress(endpoint)}` : `sentinel ${peer.monitor.id}`;
    return `${own} ${place} @ ${name} ${master.host} ${master.port}`;
  }
}
