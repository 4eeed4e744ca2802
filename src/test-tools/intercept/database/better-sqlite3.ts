/** Hooks for better-sqlite3. Its calls are synchronous, so they can be observed but not delayed. */
import type { Library, LoadedModule } from '../base/library.ts';
import type { Patches } from '../base/patches.ts';
import { type Database, hasMethods, type QueryRouter, type Row } from './query.ts';

export const BETTER_SQLITE3: Library<QueryRouter> = {
  packages: ['better-sqlite3'],
  modules: [{ file: 'lib/index.js', intercept: observeStatements }],
};

const STATEMENT_METHODS = ['run', 'get', 'all', 'iterate'];

interface Sqlite {
  readonly open: boolean;
  readonly name: string;
  prepare(sql: string): Statement;
  close(): void;
}

interface Statement {
  readonly database: Sqlite;
  readonly source: string;
  readonly reader: boolean;
  all(): Row[];
  run(): unknown;
}

function observeStatements({ exports }: LoadedModule, router: QueryRouter, patches: Patches): void {
  const Sqlite = exports as unknown as (new (file: string) => Sqlite) & { readonly prototype: object };
  const statements = findStatementPrototype(Sqlite);
  if (!hasMethods(router, 'better-sqlite3', statements, STATEMENT_METHODS)) return;
  if (!hasMethods(router, 'better-sqlite3', Sqlite.prototype, ['exec'])) return;
  for (const name of STATEMENT_METHODS)
    patches.wrap(
      statements,
      name,
      (method) =>
        function (this: Statement, ...values: unknown[]) {
          const statement = {
            database: toDatabase(this.database),
            text: this.source,
            values: values.flat(),
          };
          return router.runSynchronously(statement, () => method.apply(this, values));
        },
    );
  patches.wrap(
    Sqlite.prototype,
    'exec',
    (exec) =>
      function (this: Sqlite, text: string) {
        router.runSynchronously({ database: toDatabase(this), text }, () => void exec.call(this, text));
        return this;
      },
  );
}

/** The class of statements isn't exported. Returns undefined if a database can't be opened in the usual way. */
function findStatementPrototype(Sqlite: new (file: string) => Sqlite): object | undefined {
  try {
    const unused = new Sqlite(':memory:');
    const prototype: object = Object.getPrototypeOf(unused.prepare('SELECT 1'));
    unused.close();
    return prototype;
  } catch {
    return undefined;
  }
}

function toDatabase(addressOrClient: Sqlite): Database {
  const run = (sql: string): readonly Row[] => {
    const statement = addressOrClient.prepare(sql);
    if (statement.reader) return statement.all();
    statement.run();
    return [];
  };
  return {
    addressOrClient,
    name: addressOrClient.name,
    isClosed: () => !addressOrClient.open,
    open: () => ({ kind: 'sqlite', isEmbedded: true, run }),
  };
}
