/**
 * Finds a one-to-one mapping of labels that turns one multiset of items into another, which is hypergraph isomorphism.
 *
 * Colour refinement (the Weisfeiler-Leman test) first tells the labels apart by the items around them, so the search that follows
 * rarely backtracks. One side may have more items of a shape, such as the result of a call that failed on the other side. Those
 * stay unmatched, and don't contribute to the colours.
 */

import { createInterner } from '../runtime/interner.ts';

const MAX_REFINEMENT_ROUNDS = 8;
const MAX_BACKTRACKS = 200;

export interface Item {
  readonly shape: string;
  readonly labels: readonly string[];
}

export type Pair<Value> = readonly [source: Value, target: Value];
type Colours = ReadonlyMap<string, number>;

export interface LabelMatch {
  readonly mapping: ReadonlyMap<string, string>;
  /** Whether all items are matched, except the surplus of a shape. */
  readonly isExact: boolean;
}

/** Without an exact match, the mapping matches the items that it can, so that a report names a real difference. */
export function matchLabels(sides: Pair<readonly Item[]>): LabelMatch {
  const [sourceColours, targetColours] = colourLabels(sides);
  const [source, target] = [colourItems(sides[0], sourceColours), colourItems(sides[1], targetColours)];
  const targetsByShape = Map.groupBy(target, ({ shape }) => shape);
  const ordered = orderByConnection(source.filter(({ shape }) => targetsByShape.has(shape)));
  const exact = findExactMapping(ordered, target);
  if (exact !== undefined) return { mapping: exact, isExact: true };
  const matching = new Matching();
  for (const needsColour of [true, false])
    for (const item of ordered.filter((each) => !matching.has(each)))
      targetsByShape
        .get(item.shape)
        ?.some((other) => (!needsColour || other.colour === item.colour) && matching.tryAdd(item, other));
  return { mapping: matching.mapping, isExact: false };
}

/** Gives each label a number that an exact match must preserve. A label that only occurs in surplus shapes has none. */
export function colourLabels(sides: Pair<readonly Item[]>): Pair<Colours> {
  const [ones, others] = sides.map((items) => Map.groupBy(items, ({ shape }) => shape));
  const isBalanced = ({ shape }: Item) => ones?.get(shape)?.length === others?.get(shape)?.length;
  const balanced = sides.map((items) => items.filter(isBalanced));
  let colours: Pair<Colours> = [new Map(), new Map()];
  const countClasses = () => new Set(colours.flatMap((each) => [...each.values()])).size;
  for (let round = 0, classes = -1; round < MAX_REFINEMENT_ROUNDS && countClasses() > classes; round++) {
    classes = countClasses();
    const intern = createInterner();
    const refine = (side: 0 | 1): Colours => {
      const uses = colourItems(balanced[side]!, colours[side]).flatMap(({ colour, labels }) => {
        const number = intern(colour);
        return labels.map((label, at) => ({ label, use: `${number}.${at}` }));
      });
      const byLabel = [...Map.groupBy(uses, ({ label }) => label)];
      return new Map(byLabel.map(([label, own]) => [label, intern(`${own.map(({ use }) => use).sort()}`)]));
    };
    colours = [refine(0), refine(1)];
  }
  return colours;
}

interface ColouredItem extends Item {
  readonly colour: string;
}

function colourItems(items: readonly Item[], colours: Colours): readonly ColouredItem[] {
  return items.map((item) => ({
    ...item,
    colour: `${item.shape} ${item.labels.map((each) => colours.get(each))}`,
  }));
}

/** Starts at the rarest item and follows shared labels, so that a wrong choice fails soon after it was made. */
function orderByConnection(items: readonly ColouredItem[]): readonly ColouredItem[] {
  const classes = [...Map.groupBy(items, ({ colour }) => colour).values()].sort(
    (a, b) => a.length - b.length,
  );
  const uses = classes.flat().flatMap((item) => item.labels.map((label) => ({ item, label })));
  const unvisited = Map.groupBy(uses, ({ label }) => label);
  const ordered: ColouredItem[] = [];
  const seen = new Set<ColouredItem>();
  const add = (item: ColouredItem) => {
    if (!seen.has(item)) ordered.push(item);
    seen.add(item);
  };
  for (const first of classes.flat()) {
    let at = ordered.length;
    for (add(first); at < ordered.length; at++)
      for (const label of ordered[at]!.labels) {
        for (const { item } of unvisited.get(label) ?? []) add(item);
        unvisited.delete(label);
      }
  }
  return ordered;
}

/** A depth-first search, in which an item is only left out while its shape has a surplus. */
function findExactMapping(source: readonly ColouredItem[], target: readonly ColouredItem[]) {
  const targetsByColour = Map.groupBy(target, ({ colour }) => colour);
  const surplus = new Map<string, number>();
  const addSurplus = ({ shape }: Item, count: number) =>
    surplus.set(shape, (surplus.get(shape) ?? 0) + count);
  for (const item of source) addSurplus(item, 1);
  for (const item of target) addSurplus(item, -1);
  const matching = new Matching();
  function* listChoices(item: ColouredItem): Generator<void> {
    for (const other of targetsByColour.get(item.colour) ?? []) {
      const undo = matching.tryAdd(item, other);
      if (undo === undefined) continue;
      yield;
      undo();
    }
    if ((surplus.get(item.shape) ?? 0) <= 0) return;
    addSurplus(item, -1);
    yield;
    addSurplus(item, 1);
  }
  const stack: Generator<void>[] = [];
  for (let backtracks = 0; stack.length < source.length;) {
    stack.push(listChoices(source[stack.length]!));
    while (stack.at(-1)?.next().done) {
      stack.pop();
      if (stack.length === 0 || ++backtracks > MAX_BACKTRACKS) return undefined;
    }
  }
  return matching.mapping;
}

/** The pairs of items that have been matched so far, and the mapping that they need. */
class Matching {
  readonly mapping = new Map<string, string>();
  readonly #images = new Set<string>();
  readonly #items = new Set<Item>();

  has(item: Item): boolean {
    return this.#items.has(item);
  }

  /** Returns a function that removes the pair again, or undefined if it contradicts the earlier ones. */
  tryAdd(item: Item, other: Item): (() => void) | undefined {
    if (this.#items.has(other)) return undefined;
    const added: number[] = [];
    const undo = () => {
      for (const at of added) {
        this.mapping.delete(item.labels[at]!);
        this.#images.delete(other.labels[at]!);
      }
      this.#items.delete(item);
      this.#items.delete(other);
    };
    for (const [at, label] of item.labels.entries()) {
      const image = other.labels[at]!;
      if (this.mapping.get(label) === image) continue;
      if (this.mapping.has(label) || this.#images.has(image)) return void undo();
      this.mapping.set(label, image);
      this.#images.add(image);
      added.push(at);
    }
    this.#items.add(item).add(other);
    return undo;
  }
}
