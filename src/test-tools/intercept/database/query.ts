/** The interface between the hooks in database drivers and the router that schedules their queries. */
import type { Method } from '../base/patches.ts';

export type Row = Readonly<Record<string, unknown>>;

/** A connection on which the router can run its own statements. */
export interface SqlSession {
  readonly kind: 'postgres' | 'mysql' | 'sqlite';
  /** Whether the database runs inside this process, where a query can't wait for a row lock. */
  readonly isEmbedded?: boolean;
  /** Returns the rows, synchronously if the driver does. For PostgreSQL, `sql` may contain several statements. */
  run(sql: string): readonly Row[] | Promise<readonly Row[]>;
  close?(): unknown;
}

/** The part of the MongoDB driver's `Db` that the router uses. */
export interface MongoDatabase {
  listCollections(filter: object, options: object): { toArray(): Promise<{ readonly name: string }[]> };
  collection(name: string): {
    find(filter: object, options: object): { toArray(): Promise<Row[]> };
    deleteMany(filter: object): Promise<unknown>;
    insertMany(documents: readonly Row[], options: object): Promise<unknown>;
  };
}

export interface Database {
  /** Identifies the database, together with `name`: the server's address, or the object through which it is used. */
  readonly addressOrClient: string | object;
  readonly name: string;
  /** The server's ports or socket paths, on which the driver also has traffic outside its queries. */
  readonly endpoints?: readonly (number | string | undefined)[];
  isClosed?(): boolean;
  open(): SqlSession | { readonly kind: 'mongodb'; readonly database: MongoDatabase };
}

export interface Statement {
  readonly database: Database | undefined;
  readonly text: string;
  readonly values?: unknown;
}

export interface Query extends Statement {
  /** Whether the query changes data. It is undefined for SQL, which the router examines itself. */
  readonly isWrite?: boolean;
  /** The connection, or undefined if the driver has yet to pick one from its pool. */
  readonly connection: object | undefined;
  /** Set if the client can only ever have one connection. It is the same object for all of that client's queries. */
  readonly soleConnection?: object | undefined;
  /** The connection's socket, if the driver reveals it. */
  readonly socket?: object | undefined;
  /** Set if the driver knows that the query is part of a transaction. */
  readonly isInTransaction?: boolean;
  /** The body of a transaction, which `run` receives in wrapped form. */
  readonly transactionBody?: Method;
  run(callback?: Method): Promise<unknown>;
  /** Rolls back the connection's open transaction. */
  rollBack?(): unknown;
  /** Extracts the part of a result that a report should show. */
  summarize?(result: unknown): unknown;
}

export interface QueryRouter {
  /** Runs a query when its turn comes. */
  send(query: Query): Promise<unknown>;
  /** Runs a statement that can't wait for its turn. */
  runSynchronously(statement: Statement, run: () => unknown): unknown;
  /**
   * Calls a method that belongs to the driver's housekeeping, such as taking a connection from a pool. It gets real
   * timers, and a callback in `args` continues as the code that made the call.
   */
  runInternally(method: Method, self: unknown, args: readonly unknown[]): unknown;
  /** Runs synchronous code with the real `Date.now`. */
  runWithRealDate(work: () => unknown): unknown;
  /** Reports work that can't be blocked by a caller, such as a handshake. Call the result when it has finished. */
  beginBackgroundWork(): () => void;
  /** Reports that the running code opens a connection. */
  onConnect(): void;
  /** Reports a use of the driver that can't be scheduled. */
  reportUncontrolledIo(description: string): void;
  /** Reports a driver that is loaded, but has a version that the hooks don't fit. */
  reportUnhookedDriver(driver: string): void;
}

/** Checks that a driver has the methods that its hooks need. If it doesn't, the router is told. */
export function hasMethods(
  router: QueryRouter,
  driver: string,
  owner: unknown,
  names: readonly string[],
): owner is object {
  const hasAll = names.every((name) => typeof Reflect.get(Object(owner), name) === 'function');
  if (!hasAll) router.reportUnhookedDriver(driver);
  return hasAll;
}

/** Returns a wrapper that runs a method with `runInternally`. */
export function wrapAsInternal(router: QueryRouter): (method: Method) => Method {
  return (method) =>
    function (this: unknown, ...args: unknown[]) {
      return router.runInternally(method, this, args);
    };
}

/** Passes the outcome of a promise to a Node-style callback. */
export function forwardToCallback(promise: Promise<unknown>, callback: Method): void {
  promise.then(
    (result) => callback(null, result),
    (error: unknown) => callback(error),
  );
}
