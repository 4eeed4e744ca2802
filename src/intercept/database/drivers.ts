/** The database drivers whose queries `explore` schedules. ORMs and query builders run their queries on these. */
import type { Library } from '../base/library.ts';
import { BETTER_SQLITE3 } from './better-sqlite3.ts';
import { MONGODB } from './mongodb.ts';
import { MYSQL2 } from './mysql2.ts';
import { PG } from './pg.ts';
import { PGLITE } from './pglite.ts';
import { POSTGRES_JS } from './postgres-js.ts';
import type { QueryRouter } from './query.ts';

export const DATABASE_DRIVERS: readonly Library<QueryRouter>[] = [
  PG,
  MYSQL2,
  POSTGRES_JS,
  PGLITE,
  MONGODB,
  BETTER_SQLITE3,
];
