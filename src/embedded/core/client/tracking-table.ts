/**
 * TrackingTable: the server side of client-side caching (tracking.c in Redis). It records which clients have read which
 * keys, and sends them an invalidation when a key changes. The key is then forgotten until a client reads it again.
 */
import { type ByteString, bytes, compareBytes } from '../../../base/bytes.ts';
import { realQueueMicrotask } from '../../../base/event-loop.ts';
import { Push, type Reply } from '../../../base/reply.ts';
import type { Differences } from '../../compat/difference.ts';
import { type Command, FLAGS } from '../command/command.ts';
import { keyPositions } from '../command/key-spec.ts';
import type { Config } from '../parameter/config.ts';
import type { TrackingOptions } from './client-tracking.ts';
import type { Session } from './session.ts';

const INVALIDATE_PUSH_TYPE = bytes('invalidate');
const REDIRECT_BROKEN_PUSH_TYPE = bytes('tracking-redir-broken');
const MESSAGE_PUSH_TYPE = bytes('message');
/** The channel on which RESP2 clients receive invalidations that are redirected to them. */
const INVALIDATE_CHANNEL = bytes('__redis__:invalidate');

/** The clients that track a key prefix in BCAST mode, and the matching keys that changed since the last broadcast. */
interface PrefixBroadcast {
  readonly sessions: Set<Session>;
  /** Maps each changed key to the client that last modified it. */
  lastWriterByKey: Map<ByteString, Session | undefined>;
}

interface Request {
  readonly command: Command;
  readonly argv: readonly ByteString[];
}

/** The parts of the engine that TrackingTable depends on. */
export interface TrackingHost {
  readonly config: Pick<Config, 'tracking-table-max-keys'>;
  readonly compat: Pick<Differences, 'tracksReadsOfScripts' | 'tellsOfFlushFirst'>;
  readonly clients: { readonly sessions: ReadonlyMap<number, Session> };
  readonly keyspace: { readonly hits: { readonly found: number; readonly missed: number } };
  readonly executor: {
    readonly client: Session | undefined;
    sendPush(session: Session, message: Reply): void;
  };
}

export class TrackingTable {
  readonly #host: TrackingHost;
  /**
   * The IDs of the clients that have read each key. A single ID, the usual case, is stored without a Set to save
   * memory.
   */
  readonly #readerIdsByKey = new Map<ByteString, number | Set<number>>();
  readonly #broadcastsByPrefix = new Map<ByteString, PrefixBroadcast>();
  readonly #trackingSessions = new Set<Session>();
  #isBroadcastScheduled = false;
  /** Set once any client has enabled tracking. From then on, key changes must be reported to `onKeyChanged`. */
  wasEverEnabled = false;

  constructor(host: TrackingHost) {
    this.#host = host;
  }

  get hasClients(): boolean {
    return this.#trackingSessions.size > 0;
  }

  /** The tracking statistics for INFO. `items` counts (key, client) pairs. */
  get counts(): {
    readonly clients: number;
    readonly keys: number;
    readonly items: number;
    readonly prefixes: number;
  } {
    let items = 0;
    for (const readers of this.#readerIdsByKey.values())
      items += typeof readers === 'number' ? 1 : readers.size;
    return {
      clients: this.#trackingSessions.size,
      keys: this.#readerIdsByKey.size,
      items,
      prefixes: this.#broadcastsByPrefix.size,
    };
  }

  /** Enables tracking for a client, or changes its options. New prefixes are added to its existing ones. */
  start(session: Session, options: TrackingOptions): void {
    const known = session.tracking?.prefixes ?? [];
    const prefixes = [...known, ...options.prefixes.filter((prefix) => !known.includes(prefix))].sort(
      compareBytes,
    );
    session.tracking = { ...options, prefixes, hasCachingOverride: false, isRedirectBroken: false };
    session.refreshGuardFlags();
    this.#trackingSessions.add(session);
    this.wasEverEnabled = true;
    for (const prefix of prefixes) {
      const broadcast = this.#broadcastsByPrefix.get(prefix);
      if (broadcast !== undefined) broadcast.sessions.add(session);
      else this.#broadcastsByPrefix.set(prefix, { sessions: new Set([session]), lastWriterByKey: new Map() });
    }
  }

  /** Disables tracking for a client. Its entries in `#readerIdsByKey` are removed lazily, when those keys change. */
  stop(session: Session): void {
    for (const prefix of session.tracking?.prefixes ?? []) {
      const broadcast = this.#broadcastsByPrefix.get(prefix);
      broadcast?.sessions.delete(session);
      if (broadcast?.sessions.size === 0) this.#broadcastsByPrefix.delete(prefix);
    }
    session.tracking = undefined;
    session.refreshGuardFlags();
    this.#trackingSessions.delete(session);
  }

  /** Runs a tracking client's request, and records the keys that the request read. */
  runAndTrackReads<Result>(session: Session, request: Request, run: () => Result): Result {
    const readsBefore = this.#keyLookupCount;
    const result = run();
    const { mask } = request.command;
    // As in Redis 7.0, a script that looked up any key counts as having read all of its KEYS.
    const isScript = (mask & FLAGS.skip_monitor) !== 0;
    const hasRead = isScript
      ? this.#keyLookupCount > readsBefore && !this.#host.compat.tracksReadsOfScripts
      : (mask & FLAGS.readonly) !== 0;
    if (hasRead) this.recordReadKeys(session, request);
    return result;
  }

  /**
   * Resets CLIENT CACHING, which only applies to the next request or transaction. CLIENT subcommands don't reset it.
   */
  resetCachingOverride({ tracking, transaction }: Session, { fullName }: Command): void {
    if (tracking !== undefined && transaction === undefined && !fullName.startsWith('client'))
      tracking.hasCachingOverride = false;
  }

  /** Invalidates a key that `client` modified. `client` is undefined if the key expired or was evicted. */
  onKeyChanged(key: ByteString, client: Session | undefined): void {
    if (this.#broadcastsByPrefix.size > 0) this.#queueForBroadcast(key, client);
    this.#invalidate(key);
  }

  /** Invalidates all keys, after a database was flushed. `isNested` is true inside a transaction or script. */
  invalidateAll(isNested = false): void {
    this.#readerIdsByKey.clear();
    const isFirst = this.#host.compat.tellsOfFlushFirst && !isNested;
    for (const session of this.#trackingSessions) this.#sendInvalidation(session, null, isFirst);
  }

  get #keyLookupCount(): number {
    const { found, missed } = this.#host.keyspace.hits;
    return found + missed;
  }

  /** Records the keys read by a request, which comes from the client itself or from a script that it runs. */
  recordReadKeys(session: Session, { command, argv }: Request): void {
    const { tracking } = session;
    if (tracking === undefined || tracking.mode === 'broadcast' || (command.mask & FLAGS.pubsub) !== 0)
      return;
    if (tracking.mode !== 'default' && tracking.hasCachingOverride !== (tracking.mode === 'optin')) return;
    for (const position of keyPositions(command.keys ?? [], argv) ?? [])
      this.#addReader(argv[position]!, session.id);
    this.enforceMaxKeys();
  }

  /**
   * Enforces `tracking-table-max-keys` by invalidating the excess keys. This runs in a microtask, because otherwise the
   * invalidations would look like the current client's own writes, and NOLOOP would suppress them.
   */
  enforceMaxKeys(): void {
    const isOver = (): boolean => {
      const max = this.#host.config['tracking-table-max-keys'];
      return max !== 0 && this.#readerIdsByKey.size > max;
    };
    if (!isOver()) return;
    realQueueMicrotask(() => {
      for (const key of this.#readerIdsByKey.keys()) if (isOver()) this.#invalidate(key);
    });
  }

  #addReader(key: ByteString, id: number): void {
    const readers = this.#readerIdsByKey.get(key);
    if (readers === undefined) this.#readerIdsByKey.set(key, id);
    else if (typeof readers !== 'number') readers.add(id);
    else if (readers !== id) this.#readerIdsByKey.set(key, new Set([readers, id]));
  }

  #invalidate(key: ByteString): void {
    const readers = this.#readerIdsByKey.get(key);
    if (readers === undefined) return;
    this.#readerIdsByKey.delete(key);
    for (const id of typeof readers === 'number' ? [readers] : readers) {
      const session = this.#host.clients.sessions.get(id);
      const tracking = session?.tracking;
      if (session === undefined || tracking === undefined || tracking.mode === 'broadcast') continue;
      if (!tracking.noLoop || session !== this.#host.executor.client) this.#sendInvalidation(session, [key]);
    }
  }

  #queueForBroadcast(key: ByteString, client: Session | undefined): void {
    for (const [prefix, { lastWriterByKey }] of this.#broadcastsByPrefix)
      if (key.startsWith(prefix)) lastWriterByKey.set(key, client);
    if (this.#isBroadcastScheduled) return;
    this.#isBroadcastScheduled = true;
    realQueueMicrotask(() => this.#broadcast());
  }

  /** Sends one invalidation per prefix for all changes since the last broadcast, such as those from one pipeline. */
  #broadcast(): void {
    this.#isBroadcastScheduled = false;
    for (const [, broadcast] of [...this.#broadcastsByPrefix].sort(([a], [b]) => compareBytes(a, b))) {
      const changed = [...broadcast.lastWriterByKey].sort(([a], [b]) => compareBytes(a, b));
      broadcast.lastWriterByKey = new Map();
      for (const session of broadcast.sessions) {
        const others = session.tracking?.noLoop
          ? changed.filter(([, client]) => client !== session)
          : changed;
        if (others.length > 0)
          this.#sendInvalidation(
            session,
            others.map(([key]) => key),
          );
      }
    }
  }

  /**
   * Sends an invalidation to a client or its REDIRECT target. `keys` is null to invalidate everything. With `isFirst`,
   * the message is sent before the reply to the client's current request.
   */
  #sendInvalidation(session: Session, keys: readonly ByteString[] | null, isFirst = false): void {
    const { tracking } = session;
    if (tracking === undefined) return;
    const { executor } = this.#host;
    const { sessions } = this.#host.clients;
    const isRedirected = tracking.redirectClientId !== 0;
    const target = isRedirected ? sessions.get(tracking.redirectClientId) : session;
    if (target === undefined) {
      tracking.isRedirectBroken = true;
      if (session.resp === 3)
        executor.sendPush(session, new Push([REDIRECT_BROKEN_PUSH_TYPE, tracking.redirectClientId]));
      return;
    }
    const message = invalidationMessage(target, keys, isRedirected);
    if (message === undefined) return;
    if (target === session && !isFirst) executor.sendPush(target, message);
    else target.peer.push(message);
  }
}

/** RESP2 has no push type, so invalidations can only be sent as pub/sub messages to a subscribed REDIRECT target. */
function invalidationMessage(target: Session, keys: Reply, isRedirected: boolean): Push | undefined {
  if (target.resp === 3) return new Push([INVALIDATE_PUSH_TYPE, keys]);
  return isRedirected && target.isSubscribed
    ? new Push([MESSAGE_PUSH_TYPE, INVALIDATE_CHANNEL, keys])
    : undefined;
}
