/** Hooks for mysql2, for MySQL and MariaDB. Every query of a connection, a pool or an ORM passes through `addCommand`. */
import type { EventEmitter } from 'node:events';
import type { Library, LoadedModule } from '../base/library.ts';
import type { Method, Patches } from '../base/patches.ts';
import { type Database, type QueryRouter, type Row, wrapAsInternal } from './query.ts';

export const MYSQL2: Library<QueryRouter> = {
  packages: ['mysql2'],
  // The classes moved to lib/base in version 3.11.
  modules: ['lib/base', 'lib'].flatMap((directory) => [
    { file: `${directory}/connection.js`, intercept: interceptQueries },
    { file: `${directory}/pool.js`, intercept: hookPool },
  ]),
};

interface Connection extends EventEmitter {
  readonly config: {
    readonly host: string;
    readonly port: number;
    readonly socketPath?: string;
    readonly database?: string;
  };
  query(options: object, callback: (error: unknown, rows: unknown) => void): unknown;
  readonly stream?: object;
  destroy(): void;
}

interface Command extends EventEmitter {
  readonly sql?: string;
  readonly statement?: { readonly query: string };
  readonly parameters?: unknown;
  onResult?: Method;
}

type ConnectionClass = new (options: { readonly config: object }) => Connection;

function findPrototypeWithMethod(exports: object, method: string): object | undefined {
  const { prototype } = exports as { readonly prototype?: object };
  return prototype !== undefined && Object.hasOwn(prototype, method) ? prototype : undefined;
}

function hookPool({ exports }: LoadedModule, router: QueryRouter, patches: Patches): void {
  const prototype = findPrototypeWithMethod(exports, 'releaseConnection');
  if (prototype === undefined) return;
  for (const name of ['getConnection', 'releaseConnection'])
    patches.wrap(prototype, name, wrapAsInternal(router));
}

function interceptQueries({ exports }: LoadedModule, router: QueryRouter, patches: Patches): void {
  const prototype = findPrototypeWithMethod(exports, 'addCommand');
  if (prototype === undefined) return;
  patches.wrap(
    prototype,
    'addCommand',
    (addCommand) =>
      function (this: Connection, command: Command) {
        const { name } = command.constructor;
        const enqueue = () => addCommand.call(this, command);
        if (name === 'ClientHandshake' || name === 'Prepare') {
          command.once('end', router.beginBackgroundWork());
          if (name === 'ClientHandshake') router.onConnect();
          return router.runInternally(enqueue, this, []);
        }
        if (name !== 'Query' && name !== 'Execute') return enqueue();
        if (command.onResult === undefined) {
          router.reportUncontrolledIo('MySQL through a stream or without a callback');
          return enqueue();
        }
        const database = toDatabase(exports as unknown as ConnectionClass, this);
        interceptCommand(router, command, { database, connection: this, enqueue });
        return command;
      },
  );
}

interface CommandTarget {
  readonly database: Database;
  readonly connection: Connection;
  enqueue(): unknown;
}

function interceptCommand(
  router: QueryRouter,
  command: Command,
  { database, connection, enqueue }: CommandTarget,
): void {
  const { onResult, emit } = command as Command & { onResult: Method };
  let [hasStarted, hasFailedToPrepare] = [false, false];
  // A pool takes its connection back on `end`, which therefore has to wait for the reply's turn too.
  command.emit = (event, ...args) => {
    if (event === 'end' && hasStarted) return true;
    hasFailedToPrepare ||= event === 'end';
    return emit.call(command, event, ...args);
  };
  const run = () =>
    new Promise((resolve, reject) => {
      if (hasFailedToPrepare) return resolve([]);
      hasStarted = true;
      command.onResult = (error, ...results) => (error ? reject(error) : resolve(results));
      enqueue();
    });
  const finish = (...results: unknown[]) => {
    if (hasFailedToPrepare) return;
    emit.call(command, 'end');
    onResult(...results);
  };
  router
    .send({
      database,
      connection,
      socket: connection.stream,
      text: command.sql ?? command.statement?.query ?? '',
      values: command.parameters,
      run,
      rollBack: () => runStatement(connection, 'ROLLBACK'),
      summarize: (results) => (results as unknown[])[0],
    })
    .then((results) => finish(null, ...(results as unknown[])), finish);
}

function runStatement(connection: Connection, sql: string): Promise<readonly Row[]> {
  return new Promise((resolve, reject) => {
    const options = { sql, rowsAsArray: false, nestTables: false, typeCast: true, dateStrings: true };
    connection.query(options, (error, rows) => (error ? reject(error) : resolve(rows as Row[])));
  });
}

function toDatabase(Connection: ConnectionClass, { config }: Connection): Database {
  return {
    addressOrClient: `mysql ${config.socketPath ?? `${config.host}:${config.port}`}`,
    name: config.database ?? '',
    endpoints: [config.socketPath ?? config.port],
    open() {
      const own = new Connection({ config: Object.create(config, { typeCast: { value: true } }) });
      own.on('error', () => {});
      return { kind: 'mysql', run: (sql) => runStatement(own, sql), close: () => own.destroy() };
    },
  };
}
