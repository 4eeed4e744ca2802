/** The matching of labels agrees with brute force, and doesn't give up on many labels that look alike. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type Item, matchLabels } from '../../../../src/test-tools/race/check/label-matching.ts';
import { subtract } from '../../../../src/test-tools/race/runtime/multiset.ts';

const LABELS = ['p', 'q', 'r', 's'];
const LABEL = fc.constantFrom(...LABELS);
const ITEMS = fc.array(
  fc.oneof(
    fc.record({ shape: fc.constantFrom('row', 'result'), labels: fc.tuple(LABEL) }),
    fc.record({ shape: fc.constant('reference'), labels: fc.tuple(LABEL, LABEL) }),
  ),
  { maxLength: 7 },
);

const show = ({ shape, labels }: Item) => `${shape} ${labels}`;
const rename = (items: readonly Item[], map: (label: string) => string | undefined) =>
  items.map(({ shape, labels }) => ({ shape, labels: labels.map((each) => map(each) ?? '?') }));

/** Whether, for each shape, one side has all items of the other. */
function agree(ones: readonly Item[], others: readonly Item[]): boolean {
  const extra = Map.groupBy(subtract(ones, others, show), ({ shape }) => shape);
  return subtract(others, ones, show).every(({ shape }) => !extra.has(shape));
}

function permute(labels: readonly string[]): readonly string[][] {
  if (labels.length === 0) return [[]];
  return labels.flatMap((first) =>
    permute(labels.filter((each) => each !== first)).map((rest) => [first, ...rest]),
  );
}

it('finds a renaming exactly if one of all permutations is one', async () => {
  const permutations = permute(LABELS);
  await fc.assert(
    fc.property(
      ITEMS,
      ITEMS,
      fc.constantFrom(...permutations),
      fc.boolean(),
      (source, other, order, isCopy) => {
        const apply = (images: readonly string[]) => rename(source, (each) => images[LABELS.indexOf(each)]);
        const target = isCopy ? [...apply(order).slice(1).reverse(), ...other.slice(0, 1)] : other;
        const { mapping, isExact } = matchLabels([source, target]);
        expect(isExact).toBe(permutations.some((images) => agree(apply(images), target)));
        expect(new Set(mapping.values()).size).toBe(mapping.size);
        if (isExact)
          expect(
            agree(
              rename(source, (each) => mapping.get(each)),
              target,
            ),
          ).toBe(true);
      },
    ),
    { numRuns: 1_000 },
  );
});

it('matches hundreds of equal rows that only differ in their number of children, and notices one moved child', () => {
  const build = (counts: readonly number[]) =>
    counts.flatMap((count, at): Item[] => [
      { shape: 'parent', labels: [`p${at}`] },
      ...Array.from({ length: count }, (_, child) => ({
        shape: 'child',
        labels: [`c${at}.${child}`, `p${at}`],
      })),
    ]);
  const counts = Array.from({ length: 100 }, (_, at) => at % 4);
  expect(matchLabels([build(counts), build(counts.toReversed())]).isExact).toBe(true);
  expect(matchLabels([build(counts), build(counts.with(1, 0).with(3, 4))]).isExact).toBe(false);
});
