/** Hooks for postgres.js 3 and 4. A query is a promise that passes itself to its `handler` when it is first awaited. */
import type { Library, LoadedModule } from '../base/library.ts';
import type { Patches } from '../base/patches.ts';
import { type Database, hasMethods, type QueryRouter, type Row } from './query.ts';

export const POSTGRES_JS: Library<QueryRouter> = {
  packages: ['postgres'],
  modules: [
    { file: 'cjs/src/index.js', intercept: interceptQueries },
    { file: 'src/index.js', isEsModule: true, intercept: interceptQueries },
  ],
};

interface Options {
  readonly host: readonly string[];
  readonly port: readonly number[];
  readonly path?: string | false;
  readonly database: string;
  readonly max: number;
}

/** Sends a query to the pool, or to the connection of a transaction. It has `options` since version 4. */
type Handler = ((query: Query) => void) & { readonly options?: Options };

interface Query extends Promise<readonly Row[]> {
  readonly strings: readonly string[];
  readonly args: readonly unknown[];
  readonly executed: boolean;
  readonly cursorFn?: unknown;
  readonly forEachFn?: unknown;
  readonly streaming?: boolean;
  handler: Handler;
  resolve(result: unknown): void;
  reject(error: unknown): void;
  simple(): Query;
}

type Postgres = (options: object) => { unsafe(sql: string): Query; end(): Promise<void> };
type QueryClass = new (
  strings: readonly string[],
  args: readonly unknown[],
  handler: Handler,
  ...rest: unknown[]
) => Query;

function interceptQueries({ exports }: LoadedModule, router: QueryRouter, patches: Patches): void {
  const postgres = (exports.default ?? exports) as unknown as Postgres;
  if (typeof postgres !== 'function' || postgres.name !== 'Postgres') return;
  // The class isn't exported. This pool never connects, because its query isn't awaited.
  const unused = postgres({ host: 'tidelock.invalid' });
  const Query = unused.unsafe('').constructor as QueryClass;
  void unused.end();
  if (!hasMethods(router, 'postgres', Query.prototype, ['handle'])) return;
  const isVersion3 = !('watch' in Query.prototype);
  const runOn = (handler: Handler, sql: string) =>
    (isVersion3 ? new Query([sql], [], handler, () => {}, {}) : new Query([sql], [], handler, {})).simple();
  const describeDatabase = (handler: Handler): Database | undefined => {
    const { options } = handler;
    if (options !== undefined) return databaseFromOptions(postgres, options);
    const open = () => ({ kind: 'postgres' as const, run: async (sql: string) => runOn(handler, sql) });
    return isPool(handler) ? { addressOrClient: handler, name: 'PostgreSQL', open } : undefined;
  };
  patches.wrap(
    Query.prototype,
    'handle',
    (handle) =>
      function (this: Query) {
        const { handler } = this;
        // In version 4, the queries of a connection's handshake have no options.
        if (this.executed || !(isVersion3 || handler.options)) return handle.call(this);
        const hold = (query: Query) => {
          query.handler = handler;
          interceptQuery(router, query, {
            database: describeDatabase(handler),
            rollBack: () => runOn(handler, 'rollback'),
          });
        };
        this.handler = Object.assign(hold, handler);
        return handle.call(this);
      },
  );
}

/** Whether a handler sends queries to the pool. In version 3, only that one checks whether the pool is `ending`. */
function isPool(handler: Handler): boolean {
  return handler.options === undefined ? /\bending\b/.test(String(handler)) : handler.name === 'handler';
}

function interceptQuery(
  router: QueryRouter,
  query: Query,
  target: { database: Database | undefined; rollBack(): unknown },
): void {
  const { handler, resolve, reject } = query;
  if (query.cursorFn || query.forEachFn || query.streaming) {
    router.reportUncontrolledIo('PostgreSQL through a cursor or stream');
    handler(query);
    return;
  }
  const run = () =>
    new Promise((resolve, reject) => {
      Object.assign(query, { resolve, reject });
      handler(query);
    });
  const isOnPool = isPool(handler);
  router
    .send({
      ...target,
      connection: isOnPool ? undefined : handler,
      soleConnection: handler.options?.max === 1 ? handler.options : undefined,
      isInTransaction: !isOnPool,
      text: query.strings.reduce((text, part, at) => `${text}$${at}${part}`),
      // A fragment is a promise, whose contents the report can't show.
      values: query.args.map((value) => (value instanceof Promise ? '…' : value)),
      run,
    })
    .then(
      (result) => resolve.call(query, result),
      (error: unknown) => reject.call(query, error),
    );
}

function databaseFromOptions(postgres: Postgres, options: Options): Database {
  return {
    addressOrClient: `postgres ${options.host[0]}:${options.port[0]}`,
    name: options.database,
    endpoints: options.path ? [options.path] : options.port,
    open() {
      const own = postgres({ ...options, max: 1, onnotice: () => {} });
      return { kind: 'postgres', run: async (sql) => own.unsafe(sql).simple(), close: () => own.end() };
    },
  };
}
