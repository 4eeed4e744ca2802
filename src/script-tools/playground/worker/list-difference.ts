/** Compares two versions of a list, with Myers's algorithm where that is affordable. */
import { diffArrays } from 'diff';
import type { ValueRow } from '../protocol.ts';

/** Myers's algorithm takes up to the list's length times the number of edits. */
const [MAX_EDITS, MAX_COMPARISONS] = [1000, 50_000_000];

/** Returns the elements of both versions in order. Each row is named by its index in the version that contains it. */
export function compareLists(before: readonly string[], now: readonly string[]): readonly ValueRow[] {
  const [keptBefore, keptNow] = matchInOrder(before, now) ?? [
    matchByCount(before, now),
    matchByCount(now, before),
  ];
  const rows: ValueRow[] = [];
  let old = 0;
  const addRemoved = (): void => {
    for (; old < before.length && !keptBefore.has(old); old++)
      rows.push({ name: `${old}`, text: before[old]!, change: 'gone' });
  };
  addRemoved();
  for (const [index, text] of now.entries()) {
    const isKept = keptNow.has(index);
    rows.push({ name: `${index}`, text, ...(!isKept && { change: 'new' }) });
    if (!isKept) continue;
    old++;
    addRemoved();
  }
  return rows;
}

/** Returns the indexes of a longest common subsequence in each list, or undefined if that would take too long. */
function matchInOrder(
  before: readonly string[],
  now: readonly string[],
): readonly [Set<number>, Set<number>] | undefined {
  // An element that only one list contains can't match. In a queue of unique jobs, that leaves nothing to search.
  const [left, right] = [findShared(before, now), findShared(now, before)];
  const changes = diffArrays(
    left.map((index) => before[index]),
    right.map((index) => now[index]),
    { maxEditLength: Math.min(MAX_EDITS, MAX_COMPARISONS / (left.length + 1)) },
  );
  if (changes === undefined) return undefined;
  const kept = [new Set<number>(), new Set<number>()] as const;
  let [i, j] = [0, 0];
  for (const { added, removed, count } of changes) {
    for (let k = 0; k < count && !added && !removed; k++) {
      kept[0].add(left[i + k]!);
      kept[1].add(right[j + k]!);
    }
    if (!added) i += count;
    if (!removed) j += count;
  }
  return kept;
}

function findShared(list: readonly string[], other: readonly string[]): readonly number[] {
  const present = new Set(other);
  return [...list.keys()].filter((index) => present.has(list[index]!));
}

/** Matches elements whatever their order, so that only surplus copies are marked. */
function matchByCount(list: readonly string[], other: readonly string[]): Set<number> {
  const counts = new Map<string, number>();
  for (const text of other) counts.set(text, (counts.get(text) ?? 0) + 1);
  const kept = new Set<number>();
  for (const [index, text] of list.entries()) {
    const count = counts.get(text) ?? 0;
    if (count > 0) kept.add(index);
    counts.set(text, count - 1);
  }
  return kept;
}
