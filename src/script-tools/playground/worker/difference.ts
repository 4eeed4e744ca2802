/** Computes the diff between a key's current value and its value before the script ran. */
import type { Key, ValueRow } from '../protocol.ts';
import type { KeySnapshot, SnapshotRow } from './key-reader.ts';

/** The maximum number of fields, members or elements shown for a key. */
const MAX_SHOWN_ROWS = 40;

/** Returns a key with its changes marked, or undefined if the key exists neither before nor now. */
export function compareKey(
  name: string,
  before: KeySnapshot | undefined,
  now: KeySnapshot | undefined,
): Key | undefined {
  const shown = now ?? before;
  if (shown === undefined) return undefined;
  const isOther = before !== undefined && now !== undefined && before.type !== now.type;
  const parts = isOther
    ? [...before.rows.map(markRemoved), ...now.rows.map(markAdded)]
    : compareRows(before?.rows ?? [], now?.rows ?? [], shown.type === 'list');
  const change =
    before === undefined
      ? 'new'
      : now === undefined
        ? 'gone'
        : parts.some((each) => each.change !== undefined) ||
            before.ttlMs !== now.ttlMs ||
            before.size !== now.size
          ? 'changed'
          : undefined;
  const kept = pickChangedFirst(parts, MAX_SHOWN_ROWS);
  const { type, size, ttlMs } = shown;
  return {
    name,
    type,
    size,
    ...(ttlMs !== undefined && { ttlMs }),
    ...(change !== undefined && { change }),
    rows: kept,
    hiddenRowCount: Math.max(type === 'string' ? 0 : size, parts.length) - kept.length,
  };
}

const markRemoved = (part: SnapshotRow): ValueRow => ({ ...part, change: 'gone' });
const markAdded = (part: SnapshotRow): ValueRow => ({ ...part, change: 'new' });

function compareRows(
  before: readonly SnapshotRow[],
  now: readonly SnapshotRow[],
  isList: boolean,
): readonly ValueRow[] {
  return isList ? compareElements(before, now) : compareNamedRows(before, now);
}

/**
 * Diffs two lists. Their common prefix and suffix are unchanged, and everything in between is shown as removed and
 * added.
 */
function compareElements(before: readonly SnapshotRow[], now: readonly SnapshotRow[]): readonly ValueRow[] {
  const max = Math.min(before.length, now.length);
  let start = 0;
  while (start < max && before[start]?.text === now[start]?.text) start++;
  let end = 0;
  while (end < max - start && before.at(-1 - end)?.text === now.at(-1 - end)?.text) end++;
  return [
    ...now.slice(0, start),
    ...before.slice(start, before.length - end).map(markRemoved),
    ...now.slice(start, now.length - end).map(markAdded),
    ...now.slice(now.length - end),
  ];
}

function compareNamedRows(before: readonly SnapshotRow[], now: readonly SnapshotRow[]): readonly ValueRow[] {
  const left = new Map(before.map((part) => [part.name, part]));
  const parts = now.map((part): ValueRow => {
    const old = left.get(part.name);
    left.delete(part.name);
    if (old === undefined) return markAdded(part);
    return old.text === part.text ? part : { ...part, previousText: old.text, change: 'changed' };
  });
  return [...parts, ...[...left.values()].map(markRemoved)];
}

/** Picks up to `max` items, preferring changed ones, and keeps their original order. */
export function pickChangedFirst<Item extends { readonly change?: unknown }>(
  items: readonly Item[],
  max: number,
): readonly Item[] {
  if (items.length <= max) return items;
  const changed = items.filter((each) => each.change !== undefined).slice(0, max);
  const kept = new Set(changed);
  for (const each of items) {
    if (kept.size === max) break;
    kept.add(each);
  }
  return items.filter((each) => kept.has(each));
}
