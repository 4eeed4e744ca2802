/** Goes through a syntax tree where only some of its nodes matter. */
import type { Block, Expression, Statement, TableItem } from './tree.ts';

export type Node = Statement | Expression | Clause;

/** A condition of an `if`, with what happens if it holds. */
interface Clause {
  readonly kind?: undefined;
  readonly condition: Expression;
  readonly block: Block;
}

/** What a node can stand in. */
export type Around =
  | Node
  | (Block & { readonly kind?: undefined })
  | (TableItem & { readonly kind?: undefined });

/** Calls `see` for each node, outer ones first, in the order of the text. */
export function walk(part: unknown, see: (node: Node, around?: Around) => void, around?: Around): void {
  if (Array.isArray(part)) for (const each of part) walk(each, see, around);
  else if (typeof part === 'object' && part !== null) {
    see(part as Node, around);
    for (const name in part) {
      const inner = (part as Record<string, unknown>)[name];
      if (typeof inner === 'object' && name !== 'variable' && name !== 'variables')
        walk(inner, see, part as Around);
    }
  }
}
