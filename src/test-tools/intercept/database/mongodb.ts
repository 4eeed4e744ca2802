/** Hooks for the MongoDB driver, which Mongoose uses. Every command passes through `executeOperation`. */
import { findPrototype, type Library, type LoadedModule } from '../base/library.ts';
import type { Method, Patches } from '../base/patches.ts';
import {
  type Database,
  forwardToCallback,
  hasMethods,
  type MongoDatabase,
  type QueryRouter,
} from './query.ts';

export const MONGODB: Library<QueryRouter> = {
  packages: ['mongodb'],
  modules: [
    { file: 'lib/operations/execute_operation.js', intercept: interceptOperations },
    { file: 'lib/mongo_client.js', intercept: interceptHeartbeats },
  ],
};

interface Client {
  readonly topology?: unknown;
  readonly options?: { readonly hosts?: readonly { readonly port?: number }[] };
  readonly s?: { readonly hasBeenClosed?: boolean };
  db(name: string): MongoDatabase;
}

interface Operation extends Readonly<Record<string, unknown>> {
  readonly commandName?: string;
  readonly ns?: { readonly db: string; readonly collection?: string };
  readonly session?: { inTransaction(): boolean; abortTransaction(): Promise<unknown> };
}

/** The properties in which the various operations keep their arguments. */
const ARGUMENT_PROPERTIES = [
  'filter',
  'query',
  'update',
  'replacement',
  'statements',
  'documents',
  'operations',
  'pipeline',
  'command',
];
const READ_COMMAND_PATTERN = /^(find|getMore|killCursors|count|distinct|aggregate|list\w+|runCommand)$/i;
const SYSTEM_DATABASES = ['admin', 'config', 'local'];

function interceptOperations({ exports }: LoadedModule, router: QueryRouter, patches: Patches): void {
  if (!hasMethods(router, 'mongodb', exports, ['executeOperation'])) return;
  patches.wrap(
    exports,
    'executeOperation',
    (execute) => (client: Client, operation: Operation, last?: unknown) => {
      const { ns, session } = operation;
      const name = operation.commandName ?? operation.constructor.name.replace(/Operation$/, '');
      const isInTransaction = session?.inTransaction() === true;
      // Up to version 5, the last argument may be a callback.
      const callback = typeof last === 'function' ? (last as Method) : undefined;
      const result = router.send({
        database:
          ns === undefined || SYSTEM_DATABASES.includes(ns.db) ? undefined : toDatabase(client, ns.db),
        connection: isInTransaction ? session : undefined,
        isInTransaction,
        text: [ns?.collection, name].filter((part) => part !== undefined && part !== '$cmd').join('.'),
        values: ARGUMENT_PROPERTIES.flatMap((key) => operation[key] ?? []),
        isWrite: !READ_COMMAND_PATTERN.test(name),
        run: async () => execute(client, operation, callback === undefined ? last : undefined),
        rollBack: () => session?.inTransaction() && session.abortTransaction(),
        summarize: extractCursorDocuments,
      });
      return callback === undefined ? result : forwardToCallback(result, callback);
    },
  );
}

/**
 * Mongoose dates each heartbeat with the global `Date`, and compares that with a real one that it has saved. With a virtual date,
 * it would take the connection for dead after two heartbeats, and buffer all queries.
 */
function interceptHeartbeats({ exports }: LoadedModule, router: QueryRouter, patches: Patches): void {
  patches.intercept(findPrototype(exports, 'MongoClient') ?? {}, 'emit', (emit, client, args) =>
    args[0] === 'serverHeartbeatSucceeded'
      ? router.runWithRealDate(() => emit.apply(client, args))
      : emit.apply(client, args),
  );
}

/** Returns the documents of a cursor's reply, which the driver parses lazily. */
function extractCursorDocuments(result: unknown): unknown {
  const reply = (result as { toObject?(): unknown } | null)?.toObject?.() ?? result;
  const { cursor } = Object(reply) as {
    readonly cursor?: { readonly firstBatch?: unknown; readonly nextBatch?: unknown };
  };
  return cursor?.firstBatch ?? cursor?.nextBatch ?? reply;
}

function toDatabase(client: Client, name: string): Database {
  return {
    addressOrClient: client,
    name,
    endpoints: client.options?.hosts?.map(({ port }) => port) ?? [],
    isClosed: () => !client.topology && client.s?.hasBeenClosed === true,
    open: () => ({ kind: 'mongodb', database: client.db(name) }),
  };
}
