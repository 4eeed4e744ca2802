/**
 * Moves the locks of one client to a duplicate when its connection no longer leads to the master: after READONLY, a sentinel's
 * announcement, or silence. They return when the client reconnects by itself.
 *
 * Reconnecting the application's client instead would silently drop the state of its connection, such as a WATCH, and a stale
 * transaction would then commit.
 *
 * To the locks, each move is a reconnect of a client that rejects its unanswered requests. Those may still reach a server.
 */
import { tryOrUndefined } from '../../base/error.ts';
import { RealWorld, type Timer, type World } from '../../base/world.ts';
import type { ConnectionWatch, Emitter } from '../connection-watch.ts';
import { type Duplicate, type Duplicator, isWorthMoving, type Reason } from '../duplicate.ts';
import type { Instance } from '../instance.ts';
import { ReconnectLimit } from '../reconnect-limit.ts';
import { addSharedListener } from '../transport/shared-listener.ts';
import { UnansweredRequests } from './silence.ts';

const TICK_MS = 750;
/** Attempts may overlap, so that one that is lost in an outage doesn't delay the next. */
const MIN_ATTEMPT_INTERVAL_MS = 2_900;
/** Outlasts a client's usual timeout for one unreachable sentinel or node. */
const ATTEMPT_TIMEOUT_MS = 12_000;
/** The events after which the application's client has another connection or database, or none. */
const RETURN_EVENTS = ['close', 'reconnecting', 'end', 'select'];

/** One Redlock's view of the client. */
export interface Follower {
  /** The instance of the application's client. */
  readonly own: Instance;
  readonly duplicator: Duplicator;
  /** Resolves to whether a duplicate uses the same keys as this view. */
  mayMove(key: string): Promise<boolean>;
}

interface Move extends Duplicate {
  readonly instance: Instance;
  readonly reason: Reason;
  readonly closing: AbortController;
  /** Stored here, because a watch only holds its listeners weakly. */
  readonly onEnd: () => void;
}

/** All Redlock objects on a client share one, so they open one duplicate between them. */
export class MasterConnection {
  /** The duplicate, while the locks use it in place of the client. */
  current: Move | undefined;
  readonly requests: UnansweredRequests;
  readonly #watch: ConnectionWatch;
  readonly #world: World;
  readonly #attempts = new Map<AbortController, Reason>();
  readonly #replicaLimit = new ReconnectLimit(MIN_ATTEMPT_INTERVAL_MS);
  readonly #silenceLimit = new ReconnectLimit(MIN_ATTEMPT_INTERVAL_MS);
  readonly #watchedOriginals = new WeakSet<Emitter>();
  #userCount = 0;
  #timer: Timer | undefined;
  /** The last follower that has reported a problem. */
  #follower: Follower | undefined;
  /** Stored in fields, because a watch only holds its listeners weakly. */
  readonly #onReconnect = () => this.requests.forget();
  readonly #onClosed = () => this.#return();
  readonly #onDuplicateReconnect = () => this.#watch.reconnectListeners.callAll();

  /** @param world real by default, because a test that advances the clock of its locks gives the network no time to answer */
  constructor(watch: ConnectionWatch, isCluster: boolean, world: World = new RealWorld()) {
    this.#watch = watch;
    this.#world = world;
    this.requests = new UnansweredRequests(isCluster);
    watch.reconnectListeners.add(this.#onReconnect);
    watch.endListeners.add(this.#onClosed);
  }

  addUser(): void {
    this.#userCount++;
  }

  /** After any other move, the next Redlock would find the client's connection silent, or on a replaced master that still grants locks. */
  removeUser(): void {
    if (--this.#userCount > 0) return;
    if (this.current?.reason === 'replica') this.#return();
    for (const [attempt, reason] of this.#attempts) if (reason !== 'announcement') attempt.abort();
    this.requests.forget();
  }

  onReadOnly(follower: Follower, key: string, nowMs: number): void {
    if (this.#replicaLimit.tryStart(nowMs)) void this.#attempt(follower, 'replica', key);
  }

  /** Each sentinel announces a failover once, so this needs no limit. */
  onAnnouncement(follower: Follower, key: string): void {
    void this.#attempt(follower, 'announcement', key);
  }

  /** Starts watching for silence. No timer runs while replies arrive in time. */
  onLateReply(follower: Follower): void {
    this.#follower = follower;
    this.#timer ??= this.#world.setTimer(() => this.#tick(), TICK_MS);
  }

  /** Makes the locks discard the replies that are on their way, and check their server again. */
  reportMove(): void {
    this.requests.abandon();
    // A check would make a lazy wrapper open another client.
    if (this.#isClientClosed) return;
    this.#watch.noteDisconnect();
    this.#watch.reconnectListeners.callAll();
  }

  /** The timer also runs during a move, because some clients have no event for being closed. */
  #tick(): void {
    const follower = this.#follower as Follower;
    this.#timer = undefined;
    if (this.#isClientClosed) {
      this.#return();
      return;
    }
    const key = this.requests.tick();
    if (key !== undefined && this.#userCount > 0 && this.#silenceLimit.tryStart(this.#world.monotonicMs()))
      void this.#attempt(follower, 'silence', key);
    if (this.current !== undefined || this.#attempts.size > 0 || !this.requests.isEmpty)
      this.onLateReply(follower);
  }

  get #isClientClosed(): boolean {
    return tryOrUndefined(() => this.#follower?.own.isClosed?.()) === true;
  }

  async #attempt(follower: Follower, reason: Reason, key: string): Promise<void> {
    const closing = new AbortController();
    const { signal } = closing;
    const giveUp = () => this.#attempts.delete(closing) && closing.abort();
    const timer = this.#world.setTimer(giveUp, ATTEMPT_TIMEOUT_MS);
    // A slow or blocked server answers the old connection before it has answered the new one several times.
    const isNeeded = () => !signal.aborted && (reason !== 'silence' || this.requests.isSilent(key));
    this.#attempts.set(closing, reason);
    this.onLateReply(follower);
    try {
      if (!(await follower.mayMove(key)) || !isNeeded()) return;
      const duplicate = await follower.duplicator.open({ reason, signal, database: this.current?.database });
      if (duplicate === undefined || !isNeeded()) return;
      this.#watchOriginal(duplicate);
      const onEnd = () => this.current?.closing === closing && this.#return();
      const move = { ...duplicate, instance: duplicate.adapt(), reason, closing, onEnd };
      const { own } = follower;
      const knownIds = [...(own.lastSeenRestartRecords?.values() ?? [])].map(({ id }) => id);
      const current = this.current?.instance ?? own;
      if (!(await isWorthMoving(move, { reason, key, current, knownIds })) || !isNeeded()) return;
      this.#attempts.delete(closing);
      this.#switchTo(move);
    } catch {
      // The requests fail with their own errors, and cause the next attempt.
    } finally {
      timer.cancel();
      giveUp();
    }
  }

  #watchOriginal({ original }: Duplicate): void {
    if (original === undefined || this.#watchedOriginals.has(original)) return;
    this.#watchedOriginals.add(original);
    for (const event of RETURN_EVENTS)
      addSharedListener(original, event, () => {
        if ((this.current?.original ?? original) === original) this.#return();
      });
  }

  #return(): void {
    this.#abortAttempts();
    if (this.current === undefined) return;
    this.#replicaLimit.reset();
    this.#switchTo(undefined);
  }

  #switchTo(next: Move | undefined): void {
    const previous = this.current;
    this.current = next;
    this.#abortAttempts();
    next?.watch.reconnectListeners.add(this.#onDuplicateReconnect);
    // The client's READONLY then causes the next attempt. After other moves, it may be on a replaced master that still grants locks.
    if (next?.reason === 'replica') next.watch.endListeners.add(next.onEnd);
    this.reportMove();
    previous?.instance.dropSubscriptions?.();
    previous?.closing.abort();
  }

  #abortAttempts(): void {
    for (const attempt of this.#attempts.keys()) attempt.abort();
    this.#attempts.clear();
  }
}
