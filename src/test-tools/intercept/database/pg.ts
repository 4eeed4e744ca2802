/** Hooks for node-postgres, which Prisma's adapter, Drizzle, Knex, Kysely, TypeORM and Sequelize use for PostgreSQL. */
import type { Library, LoadedModule } from '../base/library.ts';
import type { Method, Patches } from '../base/patches.ts';
import {
  type Database,
  forwardToCallback,
  hasMethods,
  type QueryRouter,
  type Row,
  wrapAsInternal,
} from './query.ts';

export const PG: Library<QueryRouter> = {
  // This also matches pg-pool.
  packages: ['pg'],
  modules: [
    { file: 'lib/client.js', intercept: interceptQueries },
    { file: 'index.js', intercept: hookPool },
  ],
};

interface Client {
  readonly host: string;
  readonly port: number;
  readonly database: string;
  readonly password: unknown;
  readonly connectionParameters: object;
  readonly connection?: { readonly stream?: object };
  connect(): Promise<unknown>;
  query(sql: string): Promise<Result | Result[]>;
  on(event: 'error', listener: () => void): unknown;
  end(): Promise<void>;
}

interface Result {
  readonly rows: readonly Row[];
}

interface QueryConfig {
  readonly text?: string;
  readonly name?: string;
  readonly values?: unknown;
  readonly callback?: Method;
  readonly submit?: unknown;
}

type ClientClass = (new (options: object) => Client) & { readonly prototype?: object };

function interceptQueries({ exports }: LoadedModule, router: QueryRouter, patches: Patches): void {
  const Client = exports as unknown as ClientClass;
  const { prototype = {} } = Client;
  // Other packages whose names start with `pg` have a file of this name too.
  if (!('escapeLiteral' in prototype)) return;
  if (!hasMethods(router, 'pg', prototype, ['_connect', 'query'])) return;
  patches.wrap(
    prototype,
    '_connect',
    (connect) =>
      function (this: Client, callback: Method) {
        router.onConnect();
        const finish = router.beginBackgroundWork();
        const done = (...results: unknown[]) => {
          finish();
          return callback(...results);
        };
        return router.runInternally(connect, this, [done]);
      },
  );
  patches.wrap(
    prototype,
    'query',
    (query) =>
      function (this: Client, given: string | QueryConfig | undefined, ...rest: unknown[]) {
        const isCursor = typeof given === 'object' && given?.submit !== undefined;
        if (isCursor) router.reportUncontrolledIo('PostgreSQL through a cursor or stream');
        if (!given || isCursor) return query.call(this, given, ...rest);
        const config: QueryConfig = typeof given === 'string' ? { text: given } : given;
        const callback =
          (rest.find((each) => typeof each === 'function') as Method | undefined) ?? config.callback;
        const values = typeof rest[0] === 'function' ? undefined : rest[0];
        // The properties of a query object may be getters, so inherit from it instead of copying it.
        const plain = config.callback ? Object.create(config, { callback: { writable: true } }) : given;
        const result = router.send({
          database: toDatabase(Client, this),
          connection: this,
          socket: this.connection?.stream,
          text: config.text ?? config.name ?? '',
          values: values ?? config.values,
          run: async () => query.call(this, plain, values),
          rollBack: () => query.call(this, 'ROLLBACK'),
        });
        return callback === undefined ? result : forwardToCallback(result, callback);
      },
  );
}

function hookPool({ exports }: LoadedModule, router: QueryRouter, patches: Patches): void {
  const { prototype = {} } = exports as { readonly prototype?: object };
  if (!('_pulseQueue' in prototype)) return;
  for (const name of ['connect', '_release']) patches.wrap(prototype, name, wrapAsInternal(router));
}

function toDatabase(Client: ClientClass, client: Client): Database {
  return {
    addressOrClient: `postgres ${client.host}:${client.port}`,
    name: client.database,
    open() {
      const own = new Client({ ...client.connectionParameters, password: client.password });
      own.on('error', () => {});
      const connected = own.connect().then(() => own.query("SET lock_timeout = '2s'"));
      return {
        kind: 'postgres',
        run: async (sql) => [await connected.then(() => own.query(sql))].flat().at(-1)?.rows ?? [],
        close: () => own.end(),
      };
    },
  };
}
