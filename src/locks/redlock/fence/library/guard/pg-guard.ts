/** Puts an end guard in front of a pg client's `query`, which takes promises, callbacks and cursors. */
import { isPlainObject } from '../../../../../base/input/value-kind.ts';
import type { Work } from '../../transaction/option.ts';
import { EndGuard, hasHarmlessTag } from './end-guard.ts';
import { replaceMethod } from './replace-method.ts';

interface PgGuard {
  wrap<Tx>(work: Work<Tx>): Work<Tx>;
  isIntact(): boolean;
  /** Restores the client. Call it before the connection returns to its pool. */
  remove(): void;
}

interface PgClient {
  query(...args: unknown[]): unknown;
  getTransactionStatus?(): string | null;
  readonly readyForQuery?: boolean;
  readonly connection?: unknown;
}

export function guardPgClient(connection: object): PgGuard {
  const client = connection as PgClient;
  const guard = new EndGuard();
  const send = client.query.bind(client);
  // A cursor that is closed before pg has submitted it blocks the connection forever, so it must not wait for a check.
  const isIdleInTransaction = () => client.readyForQuery === true && client.getTransactionStatus?.() === 'T';
  const query = (...args: unknown[]): unknown => {
    if (!guard.isActive) return send(...args);
    const [config, callback] = [Object(args[0]), args.at(-1)];
    const isCursor = typeof config.submit === 'function';
    const hasCallback = !isCursor && typeof callback === 'function';
    const sent = isCursor ? args : (hasCallback ? args.slice(0, -1) : args).map(copyArgument);
    const reply = guard.send(() => send(...sent), hasHarmlessTag, isCursor ? isIdleInTransaction : undefined);
    if (hasCallback) return void reply.then((result) => callback(null, result), callback as () => void);
    if (!isCursor) return reply;
    reply.catch((error: unknown) => config.handleError(error, client.connection));
    return config;
  };
  return {
    wrap: (work) => guard.wrap(work, (isOpen) => isOpen(send)),
    isIntact: () => guard.isIntact,
    remove: replaceMethod(client, 'query', query),
  };
}

/** The caller may reuse its array or config object while the statement waits. */
function copyArgument(argument: unknown): unknown {
  if (Array.isArray(argument)) return [...argument];
  return isPlainObject(argument) ? { ...argument, values: copyArgument(argument.values) } : argument;
}
