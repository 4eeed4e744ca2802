/** Seeded random choices. */
import { ManualWorld } from '../../../../src/base/world.ts';

export class Dice {
  readonly #world: ManualWorld;

  constructor(seed: number) {
    // Spreads out consecutive seeds.
    this.#world = new ManualWorld({ seed: Math.imul(seed, 0x9e3779b1) });
  }

  /** Returns an integer from 0 to `count - 1`. */
  below(count: number): number {
    return Math.floor(this.#world.random() * count);
  }

  chance(probability: number): boolean {
    return this.#world.random() < probability;
  }

  pick<const Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)] as Item;
  }

  /** Picks an entry with a probability that is proportional to its weight. */
  pickWeighted<Item>(table: WeightedTable<Item>): readonly [name: string, item: Item] {
    const entries = Object.entries(table);
    let left = this.below(entries.reduce((sum, [, [weight]]) => sum + weight, 0));
    const [name, [, item]] = entries.find(([, [weight]]) => (left -= weight) < 0) as (typeof entries)[number];
    return [name, item];
  }
}

export type WeightedTable<Item> = Readonly<Record<string, readonly [weight: number, item: Item]>>;
