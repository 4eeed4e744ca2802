/** Puts an end guard in front of a pg client's `query`, which takes promises, callbacks and cursors. */
import type { Work } from '../../transaction/option.ts';
import { EndGuard, hasHarmlessTag } from './end-guard.ts';
import { replaceMethod } from './replace-method.ts';

interface PgGuard {
  wrap<Tx>(work: Work<Tx>): Work<Tx>;
  isIntact(): boolean;
  /** Restores the client. Call it before the connection returns to its pool. */
  remove(): void;
}

export function guardPgClient(connection: object): PgGuard {
  const client = connection as { query(...args: unknown[]): unknown; readonly connection?: unknown };
  const guard = new EndGuard();
  const send = client.query.bind(client);
  const query = (...args: unknown[]): unknown => {
    if (!guard.isActive) return send(...args);
    const [config, callback] = [Object(args[0]), args.at(-1)];
    const isCursor = typeof config.submit === 'function';
    const hasCallback = !isCursor && typeof callback === 'function';
    const reply = guard.send(() => send(...(hasCallback ? args.slice(0, -1) : args)), hasHarmlessTag);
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
