/**
 * Context: the first argument of every command handler. It provides the session, the database and the server, and the
 * handler reports its changes through it. Each engine reuses one Context, and sets its fields before each command.
 *
 * A command, script or transaction that executes atomically is called a unit (an execution unit in Redis).
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { World } from '../../../base/world.ts';
import type { ServerBehaviour } from '../../compat/compat.ts';
import type { Database } from '../../keyspace/database.ts';
import { typeOf, type Value } from '../../keyspace/value/value.ts';
import type { Session } from '../client/session.ts';
import type { Keyspace } from '../key/keyspace.ts';
import type { Config } from '../parameter/config.ts';
import type { EventClass } from '../parameter/keyspace-event.ts';
import type { Server } from './server.ts';

export class Context {
  /** The whole server, for commands that operate on the server itself rather than on keys. */
  readonly server: Server;
  readonly keyspace: Keyspace;
  readonly config: Config;
  readonly compat: ServerBehaviour;
  readonly world: World;
  session: Session;
  /** The client whose request is running. Same as `session`, except inside a script, which has its own session. */
  client: Session;
  db: Database;
  /** The protocol version of the reply: the session's, or the one that a script chose with redis.setresp. */
  resp: 2 | 3 = 2;
  /**
   * The number of changes made by the current command, script or transaction (`server.dirty` in Redis). A command that
   * doesn't increase this number isn't propagated to replicas or the AOF.
   */
  dirty = 0;
  /** True while a script is running. Blocking commands then return immediately. */
  inScript = false;
  /** The start time of the running script on the monotonic clock. Only set once the script turns out to be slow. */
  scriptStartedAtMs: number | undefined;
  /** True while EXEC is running the queued commands. Blocking commands then return immediately. */
  inTransaction = false;
  /** The cached result of TIME, for versions that freeze it during a script or transaction. */
  frozenTimeMicros: number | undefined;
  /** Set when the handler calls `propagateAs`, so that the original request isn't propagated as well. */
  isPropagationReplaced = false;

  constructor(server: Server, session: Session) {
    this.server = server;
    this.keyspace = server.keyspace;
    this.config = server.config;
    this.compat = server.compat;
    this.world = server.world;
    this.session = session;
    this.client = session;
    this.db = session.db;
  }

  /** Whether the current command may block, or switch the client to a listening mode such as MONITOR. */
  get mayBlock(): boolean {
    return this.session.mayBlock && !this.inTransaction;
  }

  /**
   * Returns the Unix time in milliseconds. The time doesn't advance while a command, script or transaction is running.
   */
  nowMs(): number {
    return this.keyspace.nowMs();
  }

  /**
   * Call this after modifying a key. It aborts transactions that WATCH the key, counts the changes and publishes the
   * keyspace notification.
   */
  recordWrite(eventClass: EventClass, event: string, key: ByteString, changes = 1): void {
    this.keyspace.keyModified(this.db, key);
    this.dirty += changes;
    this.notify(eventClass, event, key);
  }

  /** Like `recordWrite`, for a change to some fields of a hash. It also publishes the names of the fields. */
  recordFieldWrite(event: string, key: ByteString, fields: readonly ByteString[]): void {
    this.recordWrite('h', event, key, fields.length);
    if (this.keyspace.eventMask !== 0) this.keyspace.notifyFields(this.db, { event, key, fields });
  }

  /**
   * Publishes the events for a key that was deleted to make room for another value. Unlike SET, commands such as RENAME
   * publish them after their own event.
   */
  notifyOverwritten(
    key: ByteString,
    { old, value }: { old: Value | undefined; value: Value },
    db = this.db,
  ): void {
    if (old !== undefined) this.keyspace.keyOverwritten(db, key, typeOf(old) !== typeOf(value));
  }

  /** Publishes a keyspace notification, without marking the key as modified. */
  notify(eventClass: EventClass, event: string, key: ByteString, db: Database = this.db): void {
    if (this.keyspace.eventMask !== 0) this.keyspace.notify(eventClass, event, key, db);
  }

  /** Marks a key as modified, like `recordWrite`, but without counting a change or publishing a notification. */
  markModified(key: ByteString, db: Database = this.db): void {
    this.keyspace.keyModified(db, key);
  }

  /**
   * Propagates a deterministic command instead of the original request, such as `PEXPIREAT` for `EXPIRE`. It can be
   * called several times. With no arguments, it suppresses propagation of the request.
   */
  propagateAs(...argv: readonly string[]): void {
    this.propagateArgv(argv);
  }

  /** Like `propagateAs`, for a command that may have too many arguments to pass on the stack. */
  propagateArgv(argv: readonly string[]): void {
    this.isPropagationReplaced = true;
    if (argv.length > 0) this.server.effects.record(this.db.index, argv as readonly ByteString[]);
  }

  /**
   * Call this when a command adds an element that isn't among its arguments, as LMOVE does, so that `maxmemory`
   * accounting knows the element's size.
   */
  recordAddedElement(key: ByteString, element: ByteString): void {
    if (this.server.limits.eviction !== undefined) this.server.memory.lastWriteArgv = [key, key, element];
  }

  /** Like `propagateAs`, but propagates only to replicas, not to the AOF. */
  propagateToReplicasAs(...argv: readonly string[]): void {
    this.isPropagationReplaced = true;
    this.server.effects.recordForReplicas(this.db.index, argv as readonly ByteString[]);
  }

  /** Deletes a key whose collection the command has emptied, and publishes the `del` event. */
  deleteEmptiedKey(key: ByteString): void {
    this.db.delete(key);
    this.notify('g', 'del', key);
  }
}
