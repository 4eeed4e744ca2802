/** Shortens the statements of a database fence for a report, because their digests would bury the application's own queries. */
import { hash } from 'node:crypto';
import type { RaceRuntime } from '../runtime/race-runtime.ts';

export const FENCE_CHECK = 'check the fence';

/** Returns undefined unless the run is for a report, and the statement is a fence's (locks/redlock/fence/transaction/dialect.ts). */
export function labelFenceSql({ isTracing, locks }: RaceRuntime, sql = ''): string | undefined {
  if (!isTracing) return undefined;
  if (sql.startsWith('SELECT 1 AS found ')) return FENCE_CHECK;
  const names = locks.names.filter((name) => sql.includes(`'${hash('sha256', name)}'`)).join(', ');
  if (names === '' || !/\bentry\b/.test(sql)) return undefined;
  if (sql.startsWith('INSERT')) return `enter ${names}`;
  return `${sql.startsWith('BEGIN') ? 'BEGIN, and ' : ''}${FENCE_CHECK} of ${names}`;
}

/** Replaces the marks that such a statement returns by their number. A batch has one result for each of its statements. */
export function describeFenceResult(result: unknown): string {
  const { rows = result } = Object(Array.isArray(result) && result.at(-1)?.rows ? result.at(-1) : result);
  return Array.isArray(rows) ? `${rows.length} ${rows.length === 1 ? 'row' : 'rows'}` : 'done';
}
