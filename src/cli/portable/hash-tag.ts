/**
 * Chooses hash tags for the keys of all recorded calls at once. Keys that calls connect, even indirectly, need one tag,
 * which must be a run of whole segments that all of them contain. A name alone doesn't tell a user's ID from a prefix
 * that all users share, so the ID is inferred from what varies between calls, and the report states that assumption.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { areInSeveralSlots } from '../../embedded/portable/triggered-rules.ts';
import type { RecordedScript } from '../../script-tools/portable/usage-recorder.ts';

export interface TaggedKey {
  readonly name: ByteString;
  /** Whether some related calls weren't recorded, so that the name wasn't checked against them. */
  readonly isPartlyChecked: boolean;
}

type Script = Pick<RecordedScript, 'source' | 'keyGroups' | 'hasMoreKeys'>;

interface Call {
  readonly script: Script;
  readonly keys: readonly ByteString[];
}

type Segments = readonly string[];

/** The keys that must share a slot, such as those of one user or one queue. */
interface Entity {
  readonly calls: readonly Call[];
  /** The last run of segments that all its keys share. */
  readonly tag: Segments;
  /** The other segments that they share. */
  readonly prefix: Segments;
  readonly partsByKey: ReadonlyMap<ByteString, { readonly before: Segments; readonly after: Segments }>;
}

/** Only the first of these that the keys contain separates segments. The later ones also occur inside IDs and addresses. */
const SEPARATORS = [':', '|', '/', '_', '.', '-'];

/** Returns the new name of each key that has a safe one. Scripts that share keys get names for all their keys, or for none. */
export function planHashTags(scripts: readonly Script[]): ReadonlyMap<ByteString, TaggedKey> {
  const calls = scripts.flatMap((script) => script.keyGroups.map((keys) => ({ script, keys })));
  const failing = findComponents(calls, ({ keys }) => keys).filter((each) =>
    areInSeveralSlots(each.flatMap(({ keys }) => keys)),
  );
  return new Map(
    findComponents(failing, (each) => each.map(({ script }) => script.source)).flatMap(renameKeys),
  );
}

function renameKeys(
  callsByEntity: readonly (readonly Call[])[],
): readonly (readonly [ByteString, TaggedKey])[] {
  const calls = callsByEntity.flat();
  const isInKeys = (text: string): boolean =>
    calls.some(({ keys }) => keys.some((key) => key.includes(text)));
  const separator = SEPARATORS.find(isInKeys);
  if (separator === undefined || isInKeys('{') || isInKeys('}')) return [];
  const entities = callsByEntity.map((each) => findTag(each, separator));
  if (entities.some((each) => each.tag.length === 0 || mayCutDate(each))) return [];
  if (!followOneRule(entities) || !keepEntitiesApart(entities)) return [];
  const isPartlyChecked = calls.some(({ script }) => script.hasMoreKeys);
  return entities.flatMap(({ tag, partsByKey }) =>
    [...partsByKey].map(([key, { before, after }]) => {
      const name = bytes([...before, `{${tag.join(separator)}}`, ...after].join(separator));
      return [key, { name, isPartlyChecked }] as const;
    }),
  );
}

function findTag(calls: readonly Call[], separator: string): Entity {
  const keys = [...new Set(calls.flatMap((call) => call.keys))];
  const names = keys.map((key) => key.split(separator));
  const isShared = (run: Segments): boolean => names.every((name) => indexOfRun(name, run) >= 0);
  const runs: string[][] = [[]];
  for (const segment of names.reduce((a, b) => (b.length < a.length ? b : a))) {
    const run = runs[runs.length - 1]!;
    if (isShared([...run, segment])) run.push(segment);
    else runs.push(isShared([segment]) ? [segment] : []);
  }
  const shared = runs.filter((run) => run.join('') !== '');
  const tag = shared.at(-1) ?? [];
  const parts = names.map((name, i) => {
    const at = indexOfRun(name, tag);
    return [keys[i]!, { before: name.slice(0, at), after: name.slice(at + tag.length) }] as const;
  });
  return { calls, tag, prefix: shared.slice(0, -1).flat(), partsByKey: new Map(parts) };
}

const indexOfRun = (name: Segments, run: Segments): number =>
  name.findIndex((_, at) => run.every((segment, i) => name[at + i] === segment));

/** `{hits:ann:10}:59` only shares its tag with the next minute's key until the hour ends. */
function mayCutDate({ tag, partsByKey }: Entity): boolean {
  return (
    /\d$/.test(tag.join()) && [...partsByKey.values()].every(({ after }) => /^\d\d?(?!\d)/.test(after.join()))
  );
}

/** Whether the braces are in the same place in every call of a script, so that one change to the code adds them all. */
function followOneRule(entities: readonly Entity[]): boolean {
  const placeByScript = new Map<string, string>();
  return entities.every(({ calls, partsByKey }) =>
    calls.every(({ script: { source }, keys }) => {
      const parts = partsByKey.get(keys[0]!);
      const place = `${parts?.before.length} ${parts?.after.length}`;
      return placeByScript.getOrInsert(source, place) === place;
    }),
  );
}

function keepEntitiesApart(entities: readonly Entity[]): boolean {
  const countDistinct = (describe: (entity: Entity) => unknown): number =>
    new Set(entities.map((each) => JSON.stringify(describe(each)))).size;
  if (entities.length === 1) return isTagWholeKey(entities[0]!);
  // If two shared parts vary, either may be the ID.
  if (countDistinct(({ prefix }) => prefix) > 1) return false;
  // In `limit:ann:tokens:1208`, a number that varies may be a time window that all users share.
  if (entities.some(({ prefix, tag }) => prefix.length > 1 && /^[\d,TZ.-]+$/.test(tag.join()))) return false;
  // Tests often vary the first segment, which is constant in production.
  if (countDistinct(({ tag }) => (tag.length > 1 ? tag.slice(1) : tag)) === 1) return false;
  // Only the time windows of one entity may share a tag.
  const shapeOf = ({ partsByKey }: Entity) =>
    [
      ...new Set(
        [...partsByKey.values()].map(({ before, after }) => `${before} ${after.join().replace(/\d+/g, '0')}`),
      ),
    ].sort();
  return countDistinct(({ tag }) => tag) === countDistinct((each) => [each.tag, shapeOf(each)]);
}

/** `{user:1}` is in the same slot as `user:1`, so that tag only moves the keys that are derived from it. */
function isTagWholeKey({ calls, tag, partsByKey }: Entity): boolean {
  const isWhole = [...partsByKey.values()].some(({ before, after }) => before.length + after.length === 0);
  return isWhole && tag.length > 1 && calls.every(({ keys }) => keys.length === partsByKey.size);
}

/** Returns the connected components of the graph in which items that share a label are adjacent. */
function findComponents<Item>(
  items: readonly Item[],
  labelsOf: (item: Item) => readonly string[],
): readonly (readonly Item[])[] {
  const itemsByLabel = new Map<string, Set<Item>>();
  for (const item of items)
    for (const label of labelsOf(item))
      itemsByLabel.set(label, (itemsByLabel.get(label) ?? new Set<Item>()).add(item));
  const unvisited = new Set(items);
  return items.flatMap((start) => {
    if (!unvisited.delete(start)) return [];
    const component = [start];
    // Iterating an array also visits the elements that are added during the loop.
    for (const item of component)
      for (const label of labelsOf(item)) {
        for (const other of itemsByLabel.get(label) ?? []) if (unvisited.delete(other)) component.push(other);
        itemsByLabel.delete(label);
      }
    return [component];
  });
}
