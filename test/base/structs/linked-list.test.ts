import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type Link, LinkedList } from '../../../src/base/structs/linked-list.ts';

it('LinkedList keeps its values in insertion order, like a Map, after any additions and removals', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(5), { maxLength: 40 }), (toggled) => {
      const list = new LinkedList<number>();
      const links = new Map<number, Link<number>>();
      for (const value of toggled) {
        const link = links.get(value);
        if (link === undefined) links.set(value, list.add(value));
        else {
          list.remove(link);
          links.delete(value);
        }
        expect([list.size, list.toArray()]).toEqual([links.size, [...links.keys()]]);
      }
    }),
  );
});
