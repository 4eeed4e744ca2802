/**
 * Finds the functions that may call themselves, directly or through others. A function in a table is known by its field
 * name alone, so two fields with the same name can look like recursion. One that is only passed as an argument is missed.
 */
import type { Block, Expression, Span, Variable } from '../../lint/syntax/tree.ts';
import { type Node, walk } from '../../lint/syntax/walk.ts';

/** A local variable, or the name of a field. */
type FunctionName = Variable | string;

interface Definition {
  readonly name: FunctionName;
  readonly start: number;
  /** The offset at which the body last uses each name. */
  readonly uses: ReadonlyMap<FunctionName, number>;
}

/** The range from the start of a recursive function to its last recursive call. */
export interface Recursion extends Span {
  /** The offsets of the calls from outside that start it, directly or through other functions. */
  readonly entries: readonly number[];
}

export function findRecursiveFunctions(block: Block | undefined): readonly Recursion[] {
  const definitions: Definition[] = [];
  const define = (name: FunctionName | undefined, value: Node | undefined): void => {
    if (name !== undefined && value?.kind === 'function')
      definitions.push({ name, start: value.at, uses: new Map(listUses(value.body.block)) });
  };
  walk(block, (node) => {
    if (node.kind === 'function' && 'variable' in node) define(node.variable, node);
    else if (node.kind === 'local')
      for (const [i, each] of node.variables.entries()) define(each, node.values[i]);
    else if (node.kind === 'assignment')
      for (const [i, each] of node.targets.entries()) define(nameOf(each), node.values[i]);
    else if (node.kind === 'table')
      for (const { key, value } of node.items) if (key?.kind === 'string') define(key.value, value);
  });
  const usersByName = new Map(definitions.map(({ name }) => [name, [] as FunctionName[]]));
  for (const { name, uses } of definitions) for (const used of uses.keys()) usersByName.get(used)?.push(name);
  const found = definitions.flatMap(({ name, start, uses }) => {
    const callers = new Set([name]);
    for (const caller of callers) for (const user of usersByName.get(caller) ?? []) callers.add(user);
    const offsets = [...uses].flatMap(([used, at]) => (callers.has(used) ? at : []));
    return offsets.length === 0 ? [] : { name, callers, start, end: Math.max(...offsets) };
  });
  const allUses = listUses(block);
  return found.map(({ name, callers, start, end }) => {
    const cycle = found.filter((other) => callers.has(other.name) && other.callers.has(name));
    const isInCycle = (at: number): boolean => cycle.some((each) => each.start <= at && at <= each.end);
    const entries = allUses.flatMap(([used, at]) => (callers.has(used) && !isInCycle(at) ? at : []));
    return { start, end, entries };
  });
}

/** Lists the variables that a block reads, and the fields that it calls, with their offsets. */
function listUses(block: Block | undefined): readonly (readonly [FunctionName, number])[] {
  const uses: [FunctionName, number][] = [];
  walk(block, (node) => {
    const used = node.kind === 'call' && 'callee' in node ? node.callee : node;
    if (used.kind !== 'name' && used.kind !== 'method' && (used.kind !== 'index' || used === node)) return;
    const name = nameOf(used);
    if (name !== undefined) uses.push([name, used.at]);
  });
  return uses;
}

/** Returns undefined for a global and its fields, such as `redis.call`, because a script can't define those. */
function nameOf(e: Expression): FunctionName | undefined {
  if (e.kind === 'name') return e.variable;
  if (e.kind === 'method') return e.name;
  if (e.kind !== 'index' || e.key.kind !== 'string') return undefined;
  return e.object.kind === 'name' && e.object.variable === undefined ? undefined : e.key.value;
}
