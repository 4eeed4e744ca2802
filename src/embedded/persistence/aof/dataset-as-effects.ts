/**
 * Generates the commands that recreate the whole dataset, as one group for the AOF. This is needed after the data was
 * replaced without running commands, for example by loading a snapshot.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { Effect } from '../../core/command/effect.ts';
import type { Core } from '../../core/core.ts';
import type { Serializer } from '../../core/port/serializer.ts';
import { writeLibraries } from '../../rdb/file/function-payload.ts';

export function datasetAsEffects(core: Core): readonly Effect[] {
  const effects: Effect[] = [];
  const add = (db: number, ...argv: readonly string[]): void => {
    effects.push({ db, argv: argv as readonly ByteString[] });
  };
  const libraries = [...(core.scripts.ifCreated?.functions.libraries() ?? [])].map(({ source }) => source);
  add(0, 'FLUSHALL');
  add(0, 'FUNCTION', 'RESTORE', writeLibraries(libraries), 'FLUSH');
  for (const db of core.keyspace.databases)
    for (const [key, value] of db.entries()) {
      const payload = (core.serializer as Serializer).dump(value);
      add(db.index, 'RESTORE', key, String(db.expiryOf(key) ?? 0), payload, 'ABSTTL');
    }
  return effects;
}
