/** Opens an empty PGlite database. `initdb` takes most of the time for that, so its result is cached. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { PGlite } from '@electric-sql/pglite';

const MODULES = new URL('../../node_modules/', import.meta.url);
const { version } = JSON.parse(readFileSync(new URL('@electric-sql/pglite/package.json', MODULES), 'utf8'));
const CACHE_FILE = new URL(`.cache/tidelock-pglite/${version}.tar`, MODULES);

export async function openPglite(): Promise<PGlite> {
  if (existsSync(CACHE_FILE)) return PGlite.create({ loadDataDir: new Blob([readFileSync(CACHE_FILE)]) });
  const db = await PGlite.create();
  const dump = await db.dumpDataDir('none');
  // Other workers must not see a partial file.
  const unfinished = new URL(String(process.pid), CACHE_FILE);
  mkdirSync(new URL('.', CACHE_FILE), { recursive: true });
  writeFileSync(unfinished, Buffer.from(await dump.arrayBuffer()));
  renameSync(unfinished, CACHE_FILE);
  return db;
}
