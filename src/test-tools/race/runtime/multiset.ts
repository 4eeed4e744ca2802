/** Returns the items that `others` lacks. Duplicates count, and two items are equal if `identify` returns the same. */
export function subtract<Item>(
  items: readonly Item[],
  others: readonly Item[],
  identify: (item: Item) => string = String,
): readonly Item[] {
  const counts = new Map<string, number>();
  for (const name of others.map((each) => identify(each))) counts.set(name, (counts.get(name) ?? 0) + 1);
  return items.filter((item) => {
    const name = identify(item);
    const count = counts.get(name) ?? 0;
    counts.set(name, count - 1);
    return count <= 0;
  });
}
