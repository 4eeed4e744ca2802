/**
 * TrackingTable: which clients have read which keys, so that they are told when a key changes and can drop it from their
 * cache. A key is forgotten when it has changed: whoever wants to know more reads it again.
 */
import { type ByteString, bytes, compareBytes } from '../../base/bytes.ts';
import { microtask } from '../../base/event-loop.ts';
import { Push, type Reply } from '../../base/reply.ts';
import type { Differences } from '../../compat/difference.ts';
import { type Command, FLAGS } from '../command/command.ts';
import { keyPositions } from '../command/key-spec.ts';
import type { Config } from '../parameter/config.ts';
import type { TrackingOptions } from './client-tracking.ts';
import type { Session } from './session.ts';

const INVALIDATE = bytes('invalidate');
const REDIRECT_BROKEN = bytes('tracking-redir-broken');
const MESSAGE = bytes('message');
/** Where clients that speak RESP2 get the messages of others. */
const CHANNEL = bytes('__redis__:invalidate');

/** The clients that are told of every key with a prefix, and the keys that have changed since they were told. */
interface Broadcast {
  readonly sessions: Set<Session>;
  /** Each with the client that changed it last. */
  changed: Map<ByteString, Session | undefined>;
}

interface Request {
  readonly command: Command;
  readonly argv: readonly ByteString[];
}

/** The clients that may track, and how they are told. */
export interface TrackingEngine {
  readonly config: Pick<Config, 'tracking-table-max-keys'>;
  readonly compat: Pick<Differences, 'tracksReadsOfScripts' | 'tellsOfFlushFirst'>;
  readonly clients: { readonly sessions: ReadonlyMap<number, Session> };
  readonly keyspace: { readonly hits: { readonly found: number; readonly missed: number } };
  readonly executor: {
    readonly client: Session | undefined;
    tell(session: Session, message: Reply): void;
  };
}

export class TrackingTable {
  readonly #engine: TrackingEngine;
  /** The ids of the clients that have read a key: a number where it is one, which is usual and takes less memory. */
  readonly #readers = new Map<ByteString, number | Set<number>>();
  readonly #broadcasts = new Map<ByteString, Broadcast>();
  readonly #clients = new Set<Session>();
  #willBroadcast = false;
  /** Changes of keys must be reported here: a client tracks, or has done so. */
  isActive = false;

  constructor(engine: TrackingEngine) {
    this.#engine = engine;
  }

  get hasClients(): boolean {
    return this.#clients.size > 0;
  }

  /** The figures of INFO: clients, keys, readers of keys, and prefixes. */
  get counts(): {
    readonly clients: number;
    readonly keys: number;
    readonly items: number;
    readonly prefixes: number;
  } {
    let items = 0;
    for (const readers of this.#readers.values()) items += typeof readers === 'number' ? 1 : readers.size;
    return {
      clients: this.#clients.size,
      keys: this.#readers.size,
      items,
      prefixes: this.#broadcasts.size,
    };
  }

  /** Begins to track for a client, or changes how. Prefixes are added to those that it has. */
  start(session: Session, options: TrackingOptions): void {
    const known = session.tracking?.prefixes ?? [];
    const prefixes = [...known, ...options.prefixes.filter((prefix) => !known.includes(prefix))].sort(
      compareBytes,
    );
    session.tracking = { ...options, prefixes, isExcepted: false, isRedirectBroken: false };
    session.refreshGuard();
    this.#clients.add(session);
    this.isActive = true;
    for (const prefix of prefixes) {
      const broadcast = this.#broadcasts.get(prefix);
      if (broadcast !== undefined) broadcast.sessions.add(session);
      else this.#broadcasts.set(prefix, { sessions: new Set([session]), changed: new Map() });
    }
  }

  /** The keys that the client has read are forgotten when they change. */
  stop(session: Session): void {
    for (const prefix of session.tracking?.prefixes ?? []) {
      const broadcast = this.#broadcasts.get(prefix);
      broadcast?.sessions.delete(session);
      if (broadcast?.sessions.size === 0) this.#broadcasts.delete(prefix);
    }
    session.tracking = undefined;
    session.refreshGuard();
    this.#clients.delete(session);
  }

  /** Runs a request of a client that tracks, and remembers the keys that it has read. */
  watch<Result>(session: Session, request: Request, run: () => Result): Result {
    const readsBefore = this.#reads;
    const result = run();
    const { mask } = request.command;
    // A script is taken for its KEYS, as in the server, if it has looked any key up.
    const isScript = (mask & FLAGS.skip_monitor) !== 0;
    const hasRead = isScript
      ? this.#reads > readsBefore && !this.#engine.compat.tracksReadsOfScripts
      : (mask & FLAGS.readonly) !== 0;
    if (hasRead) this.remember(session, request);
    return result;
  }

  /** CLIENT CACHING holds for the next request or transaction, but not for further ones of CLIENT. */
  endException({ tracking, transaction }: Session, { fullName }: Command): void {
    if (tracking !== undefined && transaction === undefined && !fullName.startsWith('client'))
      tracking.isExcepted = false;
  }

  /** A key has changed by a command of `client`; or, without a client, it has expired or been evicted. */
  keyChanged(key: ByteString, client: Session | undefined): void {
    if (this.#broadcasts.size > 0) this.#noteForBroadcast(key, client);
    this.#invalidate(key);
  }

  /** All keys of a database are gone. */
  allChanged(): void {
    this.#readers.clear();
    const isFirst = this.#engine.compat.tellsOfFlushFirst;
    for (const session of this.#clients) this.#send(session, null, isFirst);
  }

  get #reads(): number {
    const { found, missed } = this.#engine.keyspace.hits;
    return found + missed;
  }

  /** Remembers the keys that a request reads, which is one of the client or of its script. */
  remember(session: Session, { command, argv }: Request): void {
    const { tracking } = session;
    if (tracking === undefined || tracking.mode === 'broadcast' || (command.mask & FLAGS.pubsub) !== 0)
      return;
    if (tracking.mode !== 'default' && tracking.isExcepted !== (tracking.mode === 'optin')) return;
    for (const position of keyPositions(command.keys ?? [], argv) ?? [])
      this.#addReader(argv[position] as ByteString, session.id);
    this.limit();
  }

  /**
   * Forgets keys beyond `tracking-table-max-keys`, soon: whoever has read them is told, and this is no change of the client
   * whose request runs.
   */
  limit(): void {
    const isOver = (): boolean => {
      const most = this.#engine.config['tracking-table-max-keys'];
      return most !== 0 && this.#readers.size > most;
    };
    if (!isOver()) return;
    microtask(() => {
      for (const key of this.#readers.keys()) if (isOver()) this.#invalidate(key);
    });
  }

  #addReader(key: ByteString, id: number): void {
    const readers = this.#readers.get(key);
    if (readers === undefined) this.#readers.set(key, id);
    else if (typeof readers !== 'number') readers.add(id);
    else if (readers !== id) this.#readers.set(key, new Set([readers, id]));
  }

  #invalidate(key: ByteString): void {
    const readers = this.#readers.get(key);
    if (readers === undefined) return;
    this.#readers.delete(key);
    for (const id of typeof readers === 'number' ? [readers] : readers) {
      const session = this.#engine.clients.sessions.get(id);
      const tracking = session?.tracking;
      if (session === undefined || tracking === undefined || tracking.mode === 'broadcast') continue;
      if (!tracking.noLoop || session !== this.#engine.executor.client) this.#send(session, [key]);
    }
  }

  #noteForBroadcast(key: ByteString, client: Session | undefined): void {
    for (const [prefix, { changed }] of this.#broadcasts)
      if (key.startsWith(prefix)) changed.set(key, client);
    if (this.#willBroadcast) return;
    this.#willBroadcast = true;
    microtask(() => this.#broadcast());
  }

  /** Tells of all changes since the last time at once: of those that came in one packet, or in one turn. */
  #broadcast(): void {
    this.#willBroadcast = false;
    for (const [, broadcast] of [...this.#broadcasts].sort(([a], [b]) => compareBytes(a, b))) {
      const changed = [...broadcast.changed].sort(([a], [b]) => compareBytes(a, b));
      broadcast.changed = new Map();
      for (const session of broadcast.sessions) {
        const others = session.tracking?.noLoop
          ? changed.filter(([, client]) => client !== session)
          : changed;
        if (others.length > 0)
          this.#send(
            session,
            others.map(([key]) => key),
          );
      }
    }
  }

  /** Sends keys, or null for all, to a client or where it wants them; with `isFirst` before the reply that it waits for. */
  #send(session: Session, keys: readonly ByteString[] | null, isFirst = false): void {
    const { tracking } = session;
    if (tracking === undefined) return;
    const { executor } = this.#engine;
    const { sessions } = this.#engine.clients;
    const isRedirected = tracking.redirectTo !== 0;
    const target = isRedirected ? sessions.get(tracking.redirectTo) : session;
    if (target === undefined) {
      tracking.isRedirectBroken = true;
      if (session.resp === 3) executor.tell(session, new Push([REDIRECT_BROKEN, tracking.redirectTo]));
      return;
    }
    const message = messageFor(target, keys, isRedirected);
    if (message === undefined) return;
    if (target === session && !isFirst) executor.tell(target, message);
    else target.peer.push(message);
  }
}

/** In RESP2 there are only published messages; a client cannot get them between its replies. */
function messageFor(target: Session, keys: Reply, isRedirected: boolean): Push | undefined {
  if (target.resp === 3) return new Push([INVALIDATE, keys]);
  return isRedirected && target.isSubscribed ? new Push([MESSAGE, CHANNEL, keys]) : undefined;
}
