/** Reads the backup copies of locks, which the record holds. */
import type { Entry } from '../model/machine/server.ts';

/** The reader that stands in for those that a client of 0.17 hasn't listed. */
export const EVICTED_READERS = 'evicted';

/** Returns each live backup as the key that it would restore after an eviction. */
export function backupsIn(entries: readonly Entry[], nowMs: number): readonly Entry[] {
  const fields = entries.flatMap(({ type, words }) =>
    type === 'hash'
      ? words.flatMap((name, at) =>
          at % 2 === 0 && name.startsWith('held:') ? { name, value: words[at + 1]! } : [],
        )
      : [],
  );
  return fields.flatMap(({ name, value }): readonly Entry[] => {
    const [endsAtMs = '', content = ''] = value.split(' ');
    const [key, expiresAtMs] = [name.slice('held:'.length), Number(endsAtMs)];
    if (key.startsWith(' ') || expiresAtMs <= nowMs) return [];
    if (content !== 'readers') return [{ key, type: 'string', words: [content], expiresAtMs }];
    const lists = fields
      .filter((each) => each.name.replace(/^held: \d+ /, '') === key)
      .map((each) => each.value);
    if (!endsAtMs.startsWith('0')) lists.push(` ${endsAtMs} ${EVICTED_READERS}`);
    const readers = lists
      .flatMap((list) => [...list.matchAll(/ (\d+) (\S+)/g)].map(([, ms = '', reader = '']) => [ms, reader]))
      .filter(([ms]) => Number(ms) > nowMs);
    const lastMs = Math.max(...readers.map(([ms]) => Number(ms)));
    return readers.length > 0 ? [{ key, type: 'zset', words: readers.flat(), expiresAtMs: lastMs }] : [];
  });
}

/** Adds the locks that are missing, but that the next script would restore if they were evicted. */
export function withEvictedLocks(entries: readonly Entry[], nowMs: number): readonly Entry[] {
  const evicted = backupsIn(entries, nowMs).filter(({ key }) => entries.every((entry) => entry.key !== key));
  return evicted.length === 0 ? entries : [...entries, ...evicted];
}
