/** Counts and describes what loading couldn't keep, so that nothing is lost silently. */
import { type ByteString, toText } from '../../../base/bytes.ts';

/** One kind of data that a file contains, but that tidelock didn't load. */
export interface DroppedData {
  /** A description for people, such as `arrays`. The wording may change between releases. */
  readonly what: string;
  /** How often it occurred. */
  readonly count: number;
  /** The first key concerned, if the data belongs to a key. */
  readonly key?: string;
}

export class DroppedTally {
  readonly #byKind = new Map<string, DroppedData>();

  add(what: string, key?: ByteString): void {
    const known = this.#byKind.get(what) ?? {
      what,
      count: 0,
      ...(key !== undefined && { key: toText(key) }),
    };
    this.#byKind.set(what, { ...known, count: known.count + 1 });
  }

  /** The `dropped` field of a report. It is omitted if nothing was dropped. */
  get reportFields(): { readonly dropped?: readonly DroppedData[] } {
    return this.#byKind.size === 0 ? {} : { dropped: [...this.#byKind.values()] };
  }
}

/** Returns one sentence for each kind of data that a load left out. */
export function describeDroppedData({
  modules = [],
  dropped = [],
}: {
  readonly modules?: readonly string[];
  readonly dropped?: readonly DroppedData[] | undefined;
}): readonly string[] {
  const ofModules = modules.map((name) => `Not loaded: the data of the module '${name}'`);
  return [...ofModules, ...dropped.map((each) => `Not loaded: ${each.what}${describeCount(each)}`)];
}

function describeCount({ count, key }: DroppedData): string {
  if (key === undefined) return count === 1 ? '' : ` (${count} times)`;
  return ` (the key ${JSON.stringify(key)}${count === 1 ? '' : ` and ${count - 1} more`})`;
}
