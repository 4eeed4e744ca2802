/**
 * Notices the use of databases that `explore` can't schedule, and that use no socket of Node's through which it would
 * notice them otherwise.
 */
import { findPrototype, type Library, type LoadedModule } from '../base/library.ts';
import type { Patches } from '../base/patches.ts';
import { hasMethods, type QueryRouter } from './query.ts';

/** A package, the file that exports its class, that class (empty if it is the export itself), and its methods. */
type UnsupportedDriverSpec = readonly [
  name: string,
  file: string,
  className: string,
  methods: readonly string[],
];

const UNSUPPORTED_DRIVER_SPECS: readonly UnsupportedDriverSpec[] = [
  ['sqlite3', 'lib/sqlite3.js', 'Database', ['prepare', 'run', 'get', 'all', 'each', 'exec']],
  ['libsql', 'index.js', '', ['prepare', 'exec']],
  ['pg-native', 'index.js', '', ['query', 'execute']],
  ['classic-level', 'index.js', 'ClassicLevel', ['get', 'put', 'del', 'batch']],
];

export const UNSUPPORTED_DRIVERS: readonly Library<QueryRouter>[] = [
  ...UNSUPPORTED_DRIVER_SPECS.map(watchDriver),
  {
    packages: ['sql.js'],
    modules: ['dist/sql-wasm.js', 'dist/sql-asm.js'].map((file) => ({ file, intercept: watchSqlJs })),
  },
];

function watchDriver([name, file, className, methods]: UnsupportedDriverSpec): Library<QueryRouter> {
  const intercept = ({ exports }: LoadedModule, router: QueryRouter, patches: Patches) => {
    const prototype = className === '' ? exports.prototype : findPrototype(exports, className);
    if (hasMethods(router, name, prototype, methods))
      watchMethodCalls(
        prototype,
        methods,
        () => router.reportUncontrolledIo(`a database of ${name}`),
        patches,
      );
  };
  return { packages: [name], modules: [{ file, intercept }] };
}

interface SqlJsDatabase {
  prepare(sql: string): object;
  close(): void;
}

/** sql.js exports a function that starts it once, and always returns the same promise for its classes. */
function watchSqlJs({ exports }: LoadedModule, router: QueryRouter, patches: Patches): void {
  const note = () => router.reportUncontrolledIo('a database of sql.js');
  const finish = router.beginBackgroundWork();
  const watchClasses = async () => {
    const { Database } = await (exports.default as () => Promise<{ Database: new () => SqlJsDatabase }>)();
    // The class of statements isn't exported.
    const unused = new Database();
    const statements: object = Object.getPrototypeOf(unused.prepare('SELECT 1'));
    unused.close();
    if (!hasMethods(router, 'sql.js', statements, ['step'])) return;
    watchMethodCalls(statements, ['step'], note, patches);
    watchMethodCalls(Database.prototype, ['run', 'exec'], note, patches);
  };
  void watchClasses()
    .catch(() => router.reportUnhookedDriver('sql.js'))
    .finally(finish);
}

/** Watches `node:sqlite`, and returns whether it is in use. Loading it would print a warning. */
export function watchNodeSqlite(router: QueryRouter, patches: Patches): boolean {
  const { moduleLoadList } = process as { readonly moduleLoadList?: readonly string[] };
  if (!moduleLoadList?.includes('NativeModule sqlite')) return false;
  const sqlite = Object(process.getBuiltinModule('node:sqlite'));
  const note = () => router.reportUncontrolledIo('a database of node:sqlite');
  watchMethodCalls(
    findPrototype(sqlite, 'StatementSync') ?? {},
    ['run', 'get', 'all', 'iterate'],
    note,
    patches,
  );
  watchMethodCalls(findPrototype(sqlite, 'DatabaseSync') ?? {}, ['exec'], note, patches);
  return true;
}

function watchMethodCalls(
  prototype: object,
  methods: readonly string[],
  note: () => void,
  patches: Patches,
): void {
  for (const name of methods)
    patches.wrap(
      prototype,
      name,
      (method) =>
        function (this: unknown, ...args: unknown[]) {
          note();
          return method.apply(this, args);
        },
    );
}
