/** Refuses a synchronous callback's new statements on better-sqlite3 once its transaction has ended. Nothing else runs meanwhile. */
import type { Work } from '../../transaction/option.ts';
import { replaceMethod } from './replace-method.ts';
import { createEndedError } from './statement-gate.ts';

export type SqliteConnection = Record<'prepare' | 'exec' | 'pragma', (...args: never[]) => unknown> & {
  readonly inTransaction: boolean;
};

export function guardSqlite<Tx>(db: SqliteConnection, work: Work<Tx>): Work<Tx> {
  const guard = (name: 'prepare' | 'exec') => {
    const send = db[name].bind(db);
    return replaceMethod(db, name, (...args) => {
      if (db.inTransaction === false) throw createEndedError();
      return send(...args);
    });
  };
  return (tx) =>
    work(tx, undefined, (callback) => {
      const restorers = [guard('prepare'), guard('exec')];
      try {
        return callback();
      } finally {
        for (const restore of restorers) restore();
      }
    });
}
