/** Clients: manages the lifecycle of an engine's sessions, and the pauses that postpone their requests. */
import type { Timer, World } from '../../../base/world.ts';
import type { Database } from '../../keyspace/database.ts';
import type { User } from '../acl/user.ts';
import type { Config } from '../parameter/config.ts';
import { newRoutingMode } from './routing-mode.ts';
import { type Peer, Session } from './session.ts';

/** The reasons for a pause: CLIENT PAUSE, a failover or a shutdown. Each starts and ends independently. */
type PausePurpose = 'command' | 'failover' | 'shutdown';

/** When a pause ends, and whether it applies to all commands or only to writes. */
interface PauseRequest {
  readonly expiresAtMs: number;
  readonly mode: 'all' | 'write';
}

export interface Pause extends PauseRequest {
  readonly expiryTimer: Timer;
}

/** The parts of the engine that Clients depends on. */
export interface ClientsHost {
  readonly world: World;
  readonly config: Pick<Config, 'timeout' | 'maxclients'>;
  readonly keyspace: { readonly databases: readonly Database[] };
  readonly users: { readonly default: User };
  readonly stats: { connectionsReceived: number };
  /** Undefined unless cluster mode is enabled. */
  readonly cluster: object | undefined;
  readonly replication: {
    readonly ifCreated: { readonly masterSession: Session | undefined; onPauseEnd(): void } | undefined;
  };
  readonly executor: { resumePostponed(): void };
  /** Removes a disconnecting client from the other parts of the engine. */
  forgetSession(session: Session): void;
}

export class Clients {
  /** Open sessions, by client ID. */
  readonly sessions = new Map<number, Session>();
  /** Open HTTP connections. They have no lasting session, but count towards `maxclients`. */
  httpConnectionCount = 0;
  /** The pause in effect, which is the strictest of all active pauses. */
  pause: Pause | undefined;
  readonly #pauses = new Map<PausePurpose, PauseRequest>();
  readonly #host: ClientsHost;
  #nextId = 1;

  constructor(host: ClientsHost) {
    this.#host = host;
  }

  /** The clients shown by CLIENT LIST, CLIENT KILL and INFO. On a replica, this includes the link to the master. */
  get all(): readonly Session[] {
    const master = this.#host.replication.ifCreated?.masterSession;
    const clients = [...this.sessions.values()];
    return master === undefined ? clients : [...clients, master].sort((a, b) => a.id - b.id);
  }

  /** Whether `maxclients` leaves no room for another connection. */
  get isFull(): boolean {
    return this.sessions.size + this.httpConnectionCount >= this.#host.config.maxclients;
  }

  newId(): number {
    return this.#nextId++;
  }

  open(peer: Peer): Session {
    const { world, keyspace, users, cluster, stats } = this.#host;
    const db = keyspace.databases[0]!;
    const session = new Session(this.newId(), peer, db, world.nowMs(), users.default.allowsPasswordlessLogin);
    session.user = users.default;
    if (cluster !== undefined) session.routing = newRoutingMode();
    session.refreshGuardFlags();
    this.sessions.set(session.id, session);
    stats.connectionsReceived++;
    return session;
  }

  close(session: Session): void {
    session.isClosing = true;
    this.sessions.delete(session.id);
    session.postponedCommand = undefined;
    this.#host.forgetSession(session);
    session.interactiveCommand?.onDisconnect();
  }

  /** Closes every session and its connection. */
  closeAll(): void {
    this.pause?.expiryTimer.cancel();
    for (const session of [...this.sessions.values()]) {
      this.close(session);
      session.peer.close({ flush: false });
    }
  }

  /** Starts a pause. If one with the same purpose is already active, the later end time and the stricter mode win. */
  startPause(
    purpose: PausePurpose,
    { timeoutMs, mode }: { readonly timeoutMs: number; readonly mode: Pause['mode'] },
  ): void {
    this.#dropExpiredPauses();
    const before = this.#pauses.get(purpose);
    this.#pauses.set(purpose, {
      expiresAtMs: Math.max(this.#host.world.nowMs() + timeoutMs, before?.expiresAtMs ?? 0),
      mode: before?.mode === 'all' ? 'all' : mode,
    });
    this.#recomputePause();
  }

  endPause(purpose: PausePurpose): void {
    this.#pauses.delete(purpose);
    this.#recomputePause();
  }

  #dropExpiredPauses(): void {
    const nowMs = this.#host.world.nowMs();
    for (const [purpose, { expiresAtMs }] of this.#pauses)
      if (expiresAtMs <= nowMs) this.#pauses.delete(purpose);
  }

  /**
   * Recomputes the pause in effect from all active pauses. The strictest mode applies until the last pause with that
   * mode ends. If the pause has ended, or has weakened from ALL to WRITE, postponed requests are retried. Under a WRITE
   * pause, the writes among them are then postponed again.
   */
  #recomputePause(): void {
    const { pause: before } = this;
    const { world, executor, replication } = this.#host;
    before?.expiryTimer.cancel();
    this.#dropExpiredPauses();
    const demands = [...this.#pauses.values()];
    const mode = demands.some((each) => each.mode === 'all') ? 'all' : 'write';
    const expiresAtMs = Math.max(
      ...demands.filter((each) => each.mode === mode).map((each) => each.expiresAtMs),
    );
    const timer = () => world.setTimer(() => this.#recomputePause(), expiresAtMs - world.nowMs());
    this.pause = demands.length === 0 ? undefined : { mode, expiresAtMs, expiryTimer: timer() };
    if (before !== undefined && this.pause?.mode !== before.mode && mode === 'write')
      world.defer(() => executor.resumePostponed());
    if (before !== undefined && this.pause === undefined) replication.ifCreated?.onPauseEnd();
  }

  /** Disconnects clients that have been idle for longer than the `timeout` setting. */
  closeIdle(): void {
    const { config, world } = this.#host;
    if (config.timeout === 0) return;
    const silentSinceMs = world.nowMs() - config.timeout * 1000;
    for (const session of [...this.sessions.values()])
      if (session.idleSinceMs < silentSinceMs && mayTimeOut(session)) session.peer.close({ flush: false });
  }

  /** Returns when the next client will reach the idle timeout, or undefined if none will. */
  nextIdleTimeoutAtMs(): number | undefined {
    const { config } = this.#host;
    if (config.timeout === 0) return undefined;
    let firstMs: number | undefined;
    for (const session of this.sessions.values())
      if (mayTimeOut(session) && (firstMs === undefined || session.idleSinceMs < firstMs))
        firstMs = session.idleSinceMs;
    return firstMs === undefined ? undefined : firstMs + config.timeout * 1000;
  }
}

/** Blocked clients, subscribers, monitors and replicas are exempt from the idle timeout. */
function mayTimeOut(session: Session): boolean {
  const isIdle = !session.isWaiting && !session.isSubscribed;
  return isIdle && !session.isMonitor && !session.isReplica;
}
