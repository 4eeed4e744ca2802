/** Computes the diff between a key's current value and its value before the script ran. */
import type { Change, Key, ValueRow } from '../protocol.ts';
import type { KeySnapshot, SnapshotRow } from './key-reader.ts';
import { compareLists } from './list-difference.ts';

/** The maximum number of fields, members or elements shown for a key. */
const MAX_SHOWN_ROWS = 40;
const MAX_SHOWN_LENGTH = 400;
/** A long value that has changed is shown from this many characters before its first difference. */
const CONTEXT_LENGTH = 40;

/**
 * Returns a key with its changes marked, or undefined if the key exists neither before nor now. Values are compared in
 * full, and only shortened afterwards.
 */
export function compareKey(
  name: string,
  before: KeySnapshot | undefined,
  now: KeySnapshot | undefined,
): Omit<Key, 'db'> | undefined {
  const shown = now ?? before;
  if (shown === undefined) return undefined;
  const { type, size, ttlMs, unreadRowCount = Math.max(0, size - shown.rows.length) } = shown;
  const rows = compareRows(before, now);
  const changeCount = countChanges(rows);
  const change = classifyChange(before, now, changeCount);
  const kept = pickChangedFirst(rows, MAX_SHOWN_ROWS);
  // Indexes only help where elements are left out.
  const hidesNames = type === 'list' && (before ?? shown).type === type && kept.length === rows.length;
  return {
    name,
    type,
    size,
    ...(ttlMs !== undefined && { ttlMs }),
    ...(change !== undefined && { change }),
    rows: kept.map((row) => shortenRow(hidesNames ? { ...row, name: '' } : row)),
    hiddenRowCount: rows.length + unreadRowCount - kept.length,
    hiddenChangeCount: changeCount - countChanges(kept),
  };
}

function classifyChange(
  before: KeySnapshot | undefined,
  now: KeySnapshot | undefined,
  changedRowCount: number,
): Change | undefined {
  if (before === undefined) return 'new';
  if (now === undefined) return 'gone';
  const isSame =
    changedRowCount === 0 &&
    (['type', 'size', 'ttlMs', 'payload'] as const).every((field) => before[field] === now[field]) &&
    (now.type !== 'list' || now.rows.every(({ text }, i) => text === before.rows[i]?.text));
  return isSame ? undefined : 'changed';
}

const countChanges = (rows: readonly ValueRow[]): number =>
  rows.filter(({ change }) => change !== undefined).length;
const markRemoved = (part: SnapshotRow): ValueRow => ({ ...part, change: 'gone' });
const markAdded = (part: SnapshotRow): ValueRow => ({ ...part, change: 'new' });

function compareRows(before: KeySnapshot | undefined, now: KeySnapshot | undefined): readonly ValueRow[] {
  if (before !== undefined && now !== undefined && before.type !== now.type)
    return [...compareRows(before, undefined), ...compareRows(undefined, now)];
  const [old, current] = [before?.rows ?? [], now?.rows ?? []];
  if ((now ?? before)?.type !== 'list') return compareNamedRows(old, current);
  return compareLists(
    old.map(({ text }) => text),
    current.map(({ text }) => text),
  );
}

function shortenRow({ name, text, previousText, ...others }: ValueRow): ValueRow {
  const isLong = Math.max(text.length, previousText?.length ?? 0) > MAX_SHOWN_LENGTH;
  let firstDifference = 0;
  while (isLong && firstDifference < text.length && text[firstDifference] === previousText?.[firstDifference])
    firstDifference++;
  const start = Math.max(0, firstDifference - CONTEXT_LENGTH);
  return {
    name: excerpt(name, 0),
    text: excerpt(text, start),
    ...(previousText !== undefined && { previousText: excerpt(previousText, start) }),
    ...others,
  };
}

function excerpt(text: string, start: number): string {
  const end = start + MAX_SHOWN_LENGTH;
  return `${start > 0 ? '…' : ''}${text.slice(start, end)}${end < text.length ? '…' : ''}`;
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
