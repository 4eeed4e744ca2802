/** Opens an empty PGlite database. `initdb` takes most of the time for that, so its result is cached. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { type Extension, PGlite } from '@electric-sql/pglite';

const MODULES = new URL('../../node_modules/', import.meta.url);
const { version } = JSON.parse(readFileSync(new URL('@electric-sql/pglite/package.json', MODULES), 'utf8'));
const CACHE_FILE = new URL(`.cache/tidelock-pglite/${version}.tar`, MODULES);

/**
 * Turns off PostgreSQL's alarm, with which an idle session flushes its statistics after ten seconds. If the alarm fires
 * during `explore`, it sets another timer, and the search takes that for a caller's sleep and may have to start again.
 */
const withoutAlarm: Extension = {
  name: 'without alarm',
  setup: async (_, options) => ({
    emscriptenOpts: {
      ...options,
      instantiateWasm(imports: { readonly env: Record<string, unknown> }, onInstance: unknown) {
        imports.env._setitimer_js = () => 0;
        return options.instantiateWasm(imports, onInstance);
      },
    },
  }),
};

export async function openPglite(): Promise<PGlite> {
  const extensions = { withoutAlarm };
  if (existsSync(CACHE_FILE))
    return PGlite.create({ extensions, loadDataDir: new Blob([readFileSync(CACHE_FILE)]) });
  const db = await PGlite.create({ extensions });
  const dump = await db.dumpDataDir('none');
  // Other workers must not see a partial file.
  const unfinished = new URL(String(process.pid), CACHE_FILE);
  mkdirSync(new URL('.', CACHE_FILE), { recursive: true });
  writeFileSync(unfinished, Buffer.from(await dump.arrayBuffer()));
  renameSync(unfinished, CACHE_FILE);
  return db;
}
