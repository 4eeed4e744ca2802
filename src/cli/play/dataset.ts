/** Exports an engine's data in a form that the playground's worker can restore. */
import { fromBuffer } from '../../base/bytes.ts';
import type { Engine } from '../../embedded/engine/engine.ts';
import type { Dataset } from '../../script-tools/playground/protocol.ts';
import { dumpKey } from '../../script-tools/recorder/call-recorder.ts';

export function datasetOf(engine: Engine): Dataset {
  const { core } = engine;
  const nowMs = core.keyspace.nowMs();
  const keys = core.keyspace.databases.flatMap((db) =>
    db
      .keys(() => true)
      .flatMap((name) => dumpKey(core, db, name) ?? [])
      .map(({ name, payload, expiresAtMs }) => ({
        name,
        payload,
        ttlMs: (expiresAtMs ?? nowMs) - nowMs,
        ...(expiresAtMs === nowMs && { isInLastMs: true }),
        ...(db.index > 0 && { db: db.index }),
      })),
  );
  return { keys, functions: fromBuffer(engine.callBuffer('FUNCTION', 'DUMP') as Buffer) };
}
