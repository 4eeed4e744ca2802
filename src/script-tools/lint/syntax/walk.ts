/** A generic walk over a syntax tree, for code that only cares about some kinds of node. */
import type { Block, Expression, Statement, TableItem } from './tree.ts';

export type Node = Statement | Expression | Clause;

/** An `if` or `elseif` condition and its block. */
interface Clause {
  readonly kind?: undefined;
  readonly condition: Expression;
  readonly block: Block;
}

/** Anything that can be the parent of a node. */
export type AncestorNode =
  Node | (Block & { readonly kind?: undefined }) | (TableItem & { readonly kind?: undefined });

/** Calls `visit` for each node in source order, parents before their children. */
export function walk(
  part: unknown,
  visit: (node: Node, parent?: AncestorNode) => void,
  parent?: AncestorNode,
): void {
  if (Array.isArray(part)) for (const each of part) walk(each, visit, parent);
  else if (typeof part === 'object' && part !== null) {
    visit(part as Node, parent);
    for (const name in part) {
      const inner = (part as Record<string, unknown>)[name];
      if (typeof inner === 'object' && name !== 'variable' && name !== 'variables')
        walk(inner, visit, part as AncestorNode);
    }
  }
}
