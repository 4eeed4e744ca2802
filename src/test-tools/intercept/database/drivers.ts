/** The database drivers whose queries `explore` schedules. ORMs and query builders run their queries on these. */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { findInstalledCopies } from '../base/installed-copies.ts';
import type { Library } from '../base/library.ts';
import { oncePerProcess } from '../base/realm.ts';
import { BETTER_SQLITE3 } from './better-sqlite3.ts';
import { MONGODB } from './mongodb.ts';
import { MYSQL2 } from './mysql2.ts';
import { PG } from './pg.ts';
import { PGLITE } from './pglite.ts';
import { POSTGRES_JS } from './postgres-js.ts';
import type { QueryRouter } from './query.ts';
import { UNSUPPORTED_DRIVERS } from './unsupported.ts';

export const DATABASE_DRIVERS: readonly Library<QueryRouter>[] = [
  // These come first, because `PG` would match pg-native too.
  ...UNSUPPORTED_DRIVERS,
  PG,
  MYSQL2,
  POSTGRES_JS,
  PGLITE,
  MONGODB,
  BETTER_SQLITE3,
];

/** The databases that run in this process. Nothing reveals their queries but a hook, whereas others show on a socket. */
const IN_PROCESS_DRIVERS = [...UNSUPPORTED_DRIVERS, PGLITE, BETTER_SQLITE3];

/**
 * Lists the in-process databases that may be in use, but lack the file that the hooks expect.
 * @param starts directories whose packages are searched, besides the working directory
 */
export function findUnhookableDrivers(starts: readonly string[]): readonly string[] {
  const directories = [process.cwd(), ...starts];
  // Node doesn't reveal which ES modules are loaded, so every installed copy counts.
  const installed = oncePerProcess(`unhookable drivers for ${directories}`, () =>
    findInstalledCopies(PGLITE.packages, directories).filter(
      (copy) => !PGLITE.modules.every(({ file }) => existsSync(join(copy, file))),
    ),
  );
  const { cache } = createRequire(import.meta.url);
  const loaded = Object.keys(cache).flatMap((path) => {
    const [copy = '', name = ''] = /^.*[\\/]node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/.exec(path) ?? [];
    const driver = IN_PROCESS_DRIVERS.find(({ packages }) => packages.includes(name.replace('\\', '/')));
    return driver?.modules.some(({ file }) => existsSync(join(copy, file))) === false ? [copy] : [];
  });
  return [...installed, ...loaded];
}
