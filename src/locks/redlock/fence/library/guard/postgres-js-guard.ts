/**
 * Refuses new statements of postgres.js or Bun's client once a reply has shown that their transaction has ended. These drivers
 * pipeline, so unlike an end guard, this makes no statement wait for another. It only holds back a reply that may mean the end.
 */
import type { IsOpen, LimitCallback, Work } from '../../transaction/option.ts';
import { createEndedError } from './statement-gate.ts';

export interface Sql {
  unsafe(sql: string): { transform?(isEnabled: false): unknown };
}

/** The methods that return a query, or pass a savepoint's `sql` to a callback. */
const SENDING_METHODS: readonly PropertyKey[] = ['unsafe', 'file', 'batch', 'savepoint', 'begin'];

export function sendUnchanged(sql: Sql, text: string): unknown {
  const query = sql.unsafe(text);
  return query.transform?.(false) ?? query;
}

/**
 * A needless check can fail, for example during a `COPY`, and the driver then fails the transaction. The reply to `COPY` is a
 * stream, and the reply to several statements has no tag.
 */
function mayHaveEnded(reply: unknown): boolean {
  const { command } = Object(reply);
  return Array.isArray(reply) && (typeof command !== 'string' || /^(COMMIT|ROLLBACK|PREPARE)/.test(command));
}

export function runWatched(sql: Sql, work: Work<Sql>): Promise<unknown> {
  let isOpen: IsOpen | undefined;
  let hasEnded = false;
  // A failed check through the outer `sql` would fail the whole transaction, so each savepoint asks through its own.
  const watch = (query: { resolve?(reply: unknown): void }, own: Sql) => {
    const resolve = query?.resolve?.bind(query);
    const ask = isOpen?.bind(undefined, (text) => sendUnchanged(own, text));
    if (resolve !== undefined && ask !== undefined)
      query.resolve = async (reply) => {
        if (mayHaveEnded(reply) && !(await ask().catch(() => true))) hasEnded = true;
        resolve(reply);
      };
    return query;
  };
  const wrap = (own: Sql, target = Object(own)): Sql =>
    new Proxy(target, {
      get: (_, key) => (SENDING_METHODS.includes(key) ? target[key] && wrap(own, target[key]) : target[key]),
      apply(_, self, args: unknown[]) {
        if (hasEnded) throw createEndedError();
        const wrapped = args.map((arg) =>
          typeof arg === 'function' ? (inner: Sql) => arg(wrap(inner)) : arg,
        );
        return watch(Reflect.apply(target, self, wrapped), own);
      },
    });
  const limit: LimitCallback = (callback, check) => {
    isOpen = check;
    return callback();
  };
  return work(wrap(sql), () => sql, limit);
}
