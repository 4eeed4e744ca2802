/** Hooks for PGlite, the PostgreSQL that runs in the same process on a single connection. */
import { findPrototype, type Library, type LoadedModule } from '../base/library.ts';
import type { Method, Patches } from '../base/patches.ts';
import { type Database, hasMethods, type QueryRouter, type Row } from './query.ts';

export const PGLITE: Library<QueryRouter> = {
  packages: ['@electric-sql/pglite'],
  modules: [
    { file: 'dist/index.cjs', intercept: interceptQueries },
    { file: 'dist/index.js', isEsModule: true, intercept: interceptQueries },
  ],
};

interface PGlite {
  readonly closed: boolean;
  exec(sql: string): Promise<readonly { readonly rows: readonly Row[] }[]>;
}

function interceptQueries({ exports }: LoadedModule, router: QueryRouter, patches: Patches): void {
  const prototype = findPrototype(exports, 'PGlite');
  // Packages such as pglite-socket have a file of this name too.
  if (prototype === undefined && !('protocol' in exports)) return;
  if (!hasMethods(router, '@electric-sql/pglite', prototype, ['query', 'exec', 'transaction'])) return;
  const hold = (method: Method, owner?: PGlite) =>
    function (this: PGlite, sql: string | readonly string[], ...rest: unknown[]) {
      return router.send({
        database: toDatabase(owner ?? this),
        connection: this,
        soleConnection: owner ?? this,
        text: [sql].flat().reduce((text, part, at) => `${text}$${at}${part}`),
        values: typeof sql === 'string' ? rest[0] : rest,
        run: async () => method.call(this, sql, ...rest),
        rollBack: () => this.exec('ROLLBACK'),
      });
    };
  for (const name of ['query', 'exec']) patches.wrap(prototype, name, hold);
  patches.wrap(
    prototype,
    'transaction',
    (transaction) =>
      function (this: PGlite, body: Method) {
        const transactionBody = (own: Record<string, Method>) => {
          for (const name of ['query', 'exec', 'sql']) own[name] &&= hold(own[name], this);
          return body(own);
        };
        const run = async (wrapped?: Method) => transaction.call(this, wrapped);
        const database = toDatabase(this);
        return router.send({
          database,
          connection: undefined,
          soleConnection: this,
          text: 'transaction',
          isWrite: false,
          isInTransaction: true,
          transactionBody,
          run,
        });
      },
  );
}

function toDatabase(addressOrClient: PGlite): Database {
  const run = async (sql: string) => (await addressOrClient.exec(sql)).at(-1)?.rows ?? [];
  return {
    addressOrClient,
    name: 'PGlite',
    isClosed: () => addressOrClient.closed,
    open: () => ({ kind: 'postgres', isEmbedded: true, run }),
  };
}
