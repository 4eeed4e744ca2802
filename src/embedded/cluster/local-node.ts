/**
 * Makes an engine in this process a cluster node. It feeds the engine's state to the gossip logic (src/embedded/cluster/gossip),
 * and carries out that logic's decisions.
 */
import type { ByteString } from '../../base/bytes.ts';
import { hashSlotOf } from '../../base/cluster/hash-slot.ts';
import { subcommandSyntaxError } from '../../base/error-reply.ts';
import { ErrorReply, OK } from '../../base/reply.ts';
import type { RoutingMode } from '../core/client/routing-mode.ts';
import type { Session } from '../core/client/session.ts';
import type { Command } from '../core/command/command.ts';
import type { Outcome } from '../core/command/outcome.ts';
import type { Core } from '../core/core.ts';
import type { ClusterMembership, ScriptRequest } from '../core/port/cluster-membership.ts';
import type { Database } from '../keyspace/database.ts';
import { bumpConfigEpoch } from './gossip/claim.ts';
import { promoteToMaster } from './gossip/election.ts';
import { handleMessage, MANUAL_FAILOVER_TIMEOUT_MS } from './gossip/receive.ts';
import { tick } from './gossip/tick.ts';
import type { Bus, BusNode, NodeLinks } from './node/bus.ts';
import { BusMessageStats } from './node/bus-message-stats.ts';
import { redirectClientsOfLostSlots } from './node/redirect-clients.ts';
import { ReplicationRole } from './node/replication-role.ts';
import { announcedAddress, readClusterSettings } from './node/settings.ts';
import { SlotKeyIndex } from './node/slot-key-index.ts';
import { SlotMigrations } from './node/slot-migrations.ts';
import { type Request, redirectionError, routeRequests } from './route/redirection.ts';
import { checkCommandInCluster } from './route/rejected-command.ts';
import { checkScriptCall } from './route/script-call.ts';
import type { ClusterState } from './state/cluster-state.ts';
import { ClusterStep, type NodeData } from './state/cluster-step.ts';
import { isMaster, type NodeAddress } from './state/member.ts';
import type { Message } from './state/message.ts';
import { CLUSTER_HANDLERS } from './subcommand/table.ts';

/**
 * Limits the number of arguments of some CLUSTER subcommands, because their arity in the command table only gives a
 * minimum.
 */
const MAX_ARGUMENTS_BY_SUBCOMMAND: ReadonlyMap<string, number> = new Map([
  ['failover', 1],
  ['meet', 3],
  ['reset', 1],
]);

const TRANSACTION_ENDING_COMMANDS: ReadonlySet<string> = new Set(['exec', 'discard', 'reset']);

export class LocalNode implements ClusterMembership, BusNode {
  readonly core: Core;
  readonly state: ClusterState;
  readonly role: ReplicationRole;
  readonly migrations: SlotMigrations;
  readonly #bus: Bus;
  readonly #links: NodeLinks;
  readonly #messageStats = new BusMessageStats();
  readonly #data: NodeData;
  readonly slotKeys: SlotKeyIndex;
  /** Called after each CLUSTER subcommand, before its reply is sent. */
  afterSubcommand = (): void => {};
  #handledStateVersion = 0;
  #isPausingWrites = false;
  /** The port that CONFIG SET has moved the node to, or 0. */
  #changedPort = 0;

  constructor(core: Core, state: ClusterState, bus: Bus) {
    this.core = core;
    this.state = state;
    this.#bus = bus;
    this.#links = bus.attach(this);
    this.slotKeys = new SlotKeyIndex(core.keyspace.databases[0]!, core.world);
    this.migrations = new SlotMigrations(this, bus);
    const role = new ReplicationRole(core, bus, state.myself.address);
    this.role = role;
    this.#data = {
      get replicationOffset() {
        return role.offset;
      },
      get dataAgeMs() {
        return role.dataAgeMs;
      },
      isKnownReachable: (address) => this.#links.isConnected(address),
      newestKeys: (slot, count) => this.slotKeys.newestKeys(slot, count),
      countKeys: (slot) => this.slotKeys.count(slot),
      slotsInUse: () => this.slotKeys.slotsInUse(),
      catchUp: () => role.catchUp(),
    };
    state.settings = readClusterSettings(core.config);
    core.config['cluster-enabled'] = true;
    core.cluster = this;
    this.#updateAnnouncedAddress();
  }

  onConfigured(name: string): void {
    if (name === 'port') this.#changedPort = this.core.config.port;
    this.runStep((step) => {
      this.#updateAnnouncedAddress();
      step.needsBroadcast = true;
    });
  }

  #updateAnnouncedAddress(): void {
    const { myself, listeningAddress } = this.state;
    const port = this.#changedPort || listeningAddress.port;
    myself.address = announcedAddress(this.core.config, { ...listeningAddress, port });
    this.#links.announceAddress(myself.address);
  }

  get address(): NodeAddress {
    return this.state.myself.address;
  }

  get #isAloneWithoutSlots(): boolean {
    return this.state.isSingleNodeCluster && this.state.myself.slots.size === 0;
  }

  /** Whether this node believes that it is the master of a slot. */
  owns(slot: number): boolean {
    return this.state.slotOwners.ownerOf(slot) === this.state.myself;
  }

  hasKeysOf(slot: number): boolean {
    return this.state.slotOwners.ownerOf(slot) === this.state.myMaster;
  }

  checkRequest(session: Session, command: Command, argv: readonly ByteString[]): ErrorReply | undefined {
    const mode = session.routing;
    if (mode === undefined || this.#isAloneWithoutSlots) return undefined;
    const isExec = command.name === 'exec';
    const isQueued = session.transaction !== undefined && !TRANSACTION_ENDING_COMMANDS.has(command.name);
    beginRequest(mode, !isQueued && command.name !== 'multi');
    const queue = session.transaction?.queue ?? [];
    if (!isExec && !mayHaveKeys(command))
      return checkCommandInCluster(command.fullName, argv, this.core.compat);
    const route = routeRequests(this.state, this.#database(), mode, isExec ? queue : [{ command, argv }]);
    if (route instanceof ErrorReply) return route;
    mode.slot = route.slot;
    return checkCommandInCluster(command.fullName, argv, this.core.compat);
  }

  checkScriptRequest(mode: RoutingMode, request: ScriptRequest): ErrorReply | undefined {
    if (this.#isAloneWithoutSlots) return undefined;
    return checkScriptCall(this.state, this.#database(), mode, request, this.core.compat);
  }

  movedErrorFor(slot: number): ErrorReply | undefined {
    const owner = this.state.slotOwners.ownerOf(slot);
    return owner === undefined || owner === this.state.myself
      ? undefined
      : redirectionError(this.state, `MOVED ${slot}`, owner);
  }

  keyAdded(key: ByteString): void {
    this.slotKeys.onKeyAdded(key);
  }

  dataReplaced(): void {
    this.slotKeys.onDataReplaced();
  }

  runClusterCommand(session: Session, name: string, argv: readonly ByteString[]): Outcome {
    const handler = CLUSTER_HANDLERS.get(name);
    if (handler === undefined) return setRoutingMode(session.routing, name);
    const args = argv.slice(2);
    if (args.length > (MAX_ARGUMENTS_BY_SUBCOMMAND.get(name) ?? Number.POSITIVE_INFINITY))
      return subcommandSyntaxError('cluster', argv[1]!);
    const { core, migrations, slotKeys } = this;
    const isConnected = (address: NodeAddress): boolean => this.#links.isConnected(address);
    const outcome = this.runStep((step) =>
      handler({ step, core, args, slotKeys, migrations, messageStats: this.#messageStats, isConnected }),
    );
    this.afterSubcommand();
    return outcome;
  }

  forwardPublish(channel: ByteString, message: ByteString, { isShard }: { readonly isShard: boolean }): void {
    const body = { type: isShard ? 'publishshard' : 'publish', channel, message } as const;
    this.runStep((step) => {
      const mine = this.state.myMaster;
      for (const member of step.otherMembers())
        if (!isShard || member === mine || member.master === mine) step.send(member.address, body);
    });
  }

  receive(message: Message): void {
    this.#messageStats.recordMessage('received', message.type);
    this.runStep((step) => handleMessage(step, message));
    // If the master has restarted, reconnect to it immediately.
    if (message.header.sender === this.state.myself.master?.id) this.updateRole();
  }

  tick(): void {
    const { config, replication } = this.core;
    this.state.myself.noFailover =
      config['cluster-replica-no-failover'] || replication.ifCreated?.lastApplyError !== undefined;
    this.runStep(tick);
    this.updateRole();
  }

  /** Connects replication to the node's current master, if that is reachable. */
  updateRole(): void {
    this.role.replicateFrom(this.state.myself.master);
  }

  /** Makes this replica the master at once, without votes, as CLUSTER FAILOVER TAKEOVER does. */
  promoteToMaster(loseLastMs: number): void {
    this.role.promote(loseLastMs);
    this.runStep((step) => {
      bumpConfigEpoch(step);
      promoteToMaster(step);
    });
  }

  get isMasterWithSlots(): boolean {
    return isMaster(this.state.myself) && this.state.myself.slots.size > 0;
  }

  failOverToReplica(): void {
    const replicas = this.state
      .replicasOf(this.state.myself)
      .flatMap(({ address }) => this.#bus.receiverAt(address, this.address) ?? []);
    for (const { core } of replicas) core.replication.get()?.applyReceivedWrites();
    const offsetOf = ({ core }: BusNode): number => core.replication.get()?.offset ?? 0;
    replicas.sort((a, b) => offsetOf(b) - offsetOf(a))[0]?.promoteToMaster(0);
  }

  keysOf(slot: number): readonly ByteString[] {
    return this.slotKeys.newestKeys(slot, Number.POSITIVE_INFINITY);
  }

  takeSlots(slots: readonly number[]): void {
    this.runStep((step) => {
      for (const slot of slots) this.state.assignSlot(slot, this.state.myself);
      bumpConfigEpoch(step);
      step.needsBroadcast = true;
    });
  }

  /** Disconnects from the cluster bus, as if the process had exited. */
  leave(): void {
    this.#bus.detach(this);
  }

  /** Runs one step of the cluster logic, then sends its messages and applies its changes. */
  runStep<Result>(work: (step: ClusterStep) => Result): Result {
    const step = new ClusterStep(this.state, this.#data, this.core.world);
    const result = work(step);
    if (step.needsBroadcast) step.broadcast({ type: 'pong', gossip: step.buildGossip() });
    for (const { to, message } of step.outbox) {
      this.#messageStats.recordMessage('sent', message.type);
      this.#links.send(to, message);
    }
    for (const { channel, message, isShard } of step.receivedPublishes)
      if (isShard) this.core.pubsub.publishShard(channel, message);
      else this.core.pubsub.publish(channel, message);
    if (this.state.version !== this.#handledStateVersion || step.lostSlots.length > 0)
      this.#afterTopologyChange(step.lostSlots);
    this.#updateFailoverPause();
    return result;
  }

  #database(): Database {
    return this.core.keyspace.databases[0]!;
  }

  /**
   * Called after slots or roles have changed. Deletes the keys in the slots that this node has lost, and redirects the
   * clients that must now use another node.
   */
  #afterTopologyChange(lostSlots: readonly number[]): void {
    this.#handledStateVersion = this.state.version;
    const { executor } = this.core;
    executor.busyScripts.runWhenIdle(() => {
      this.updateRole();
      if (lostSlots.length > 0) executor.runInternalWork(() => this.#deleteKeys(new Set(lostSlots)));
      redirectClientsOfLostSlots(this.core, this.state);
    });
  }

  /** During a manual failover, pauses client writes on the master until the replica has caught up. */
  #updateFailoverPause(): void {
    const mustPause = this.state.manualFailover?.replica !== undefined;
    if (mustPause === this.#isPausingWrites) return;
    this.#isPausingWrites = mustPause;
    if (mustPause)
      this.core.clients.startPause('failover', { timeoutMs: MANUAL_FAILOVER_TIMEOUT_MS, mode: 'write' });
    else this.core.clients.endPause('failover');
  }

  #deleteKeys(slots: ReadonlySet<number>): void {
    const db = this.#database();
    for (const key of db.keys((each) => slots.has(hashSlotOf(each)))) {
      db.delete(key);
      this.core.effects.record(db.index, ['DEL' as ByteString, key]);
      this.core.keyspace.keyModified(db, key);
    }
  }
}

/**
 * Resets the per-request routing state, including the ASKING flag, which lasts for one request. `isWhole` is false for
 * MULTI and queued commands, because a whole transaction counts as one request.
 */
function beginRequest(mode: RoutingMode, isWhole: boolean): void {
  if (mode.isAskingConsumed) mode.isAsking = false;
  mode.isAskingConsumed = isWhole;
  mode.slot = -1;
}

function mayHaveKeys({ keys }: Request['command']): boolean {
  return keys !== undefined && keys.length > 0;
}

/**
 * Handles ASKING, READONLY and READWRITE. Direct `engine.call` callers have no routing mode, because they are never
 * redirected.
 */
function setRoutingMode(mode: RoutingMode | undefined, name: string): Outcome {
  if (mode === undefined) return OK;
  if (name === 'asking') {
    mode.isAsking = true;
    mode.isAskingConsumed = false;
  } else mode.isReadonly = name === 'readonly';
  return OK;
}
