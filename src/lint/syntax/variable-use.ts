/** Where the local variables of a script are used, and what stands around each part of it. */

import type { Block, Call, Expression, Name, Variable } from './tree.ts';
import { type Around, walk } from './walk.ts';

export class Uses {
  /** All parts in the order of the text, outer ones first. */
  readonly nodes: readonly Around[];
  readonly #around = new Map<unknown, Around>();
  readonly #names = new Map<Variable, Name[]>();

  constructor(block: Block) {
    const nodes: Around[] = [];
    walk(block, (node, around) => {
      nodes.push(node);
      if (around !== undefined) this.#around.set(node, around);
      if (node.kind !== 'name' || node.variable === undefined) return;
      const known = this.#names.get(node.variable);
      if (known === undefined) this.#names.set(node.variable, [node]);
      else known.push(node);
    });
    this.nodes = nodes;
  }

  /** Each place that names a variable, also where it gets another value. */
  of(variable: Variable): readonly Name[] {
    return this.#names.get(variable) ?? [];
  }

  /** All that a variable gets, as far as it stands alone: with `local`, and later. */
  valuesOf(variable: Variable): readonly Expression[] {
    const later = this.of(variable).map((name) => {
      const around = this.around(name);
      return around?.kind === 'assignment' ? around.values[around.targets.indexOf(name)] : undefined;
    });
    return [variable.initial, ...later].filter((value) => value !== undefined);
  }

  get variables(): Iterable<Variable> {
    return this.#names.keys();
  }

  /** What stands around a part; brackets do not count. */
  around(part: unknown): Around | undefined {
    const around = this.#around.get(part);
    return around?.kind === 'group' ? this.around(around) : around;
  }

  /** All that stands around a part, the nearest first. */
  *allAround(part: unknown): Iterable<Around> {
    for (let at = this.#around.get(part); at !== undefined; at = this.#around.get(at)) yield at;
  }

  /** The function that a part stands in; undefined for the script itself. */
  functionAround(part: unknown): Around | undefined {
    return [...this.allAround(part)].find(({ kind }) => kind === 'function');
  }

  /** The calls of the function that a part stands in, if it has a local name; not those in itself. */
  callsAround(part: unknown): readonly { readonly call: Call; readonly parameters: readonly Variable[] }[] {
    const around = this.functionAround(part);
    if (around?.kind !== 'function') return [];
    const variable = 'variable' in around ? around.variable : this.variableFor(around);
    return (variable === undefined ? [] : this.of(variable)).flatMap((name) => {
      const call = this.around(name);
      const isCalled =
        call?.kind === 'call' &&
        'callee' in call &&
        call.callee === name &&
        this.functionAround(call) !== around;
      return isCalled ? [{ call, parameters: around.body.parameters }] : [];
    });
  }

  /** The local variable that a value is given to, if it never gets another one. */
  variableFor(value: Expression): Variable | undefined {
    const variable = this.variableWith(value);
    return variable?.assignments.length === 0 ? variable : undefined;
  }

  /** The local variable that begins with a value. */
  variableWith(value: Expression): Variable | undefined {
    const around = this.around(value);
    return around?.kind === 'local' ? around.variables[around.values.indexOf(value)] : undefined;
  }

  /** `id` in `{ id = value }`, and in `redis.call('HSET', key, 'id', value)` */
  fieldFor(value: Expression): string | undefined {
    const around = this.around(value);
    if (around?.kind === 'call' && 'args' in around) {
      const before = around.args[around.args.indexOf(value) - 1];
      return before?.kind === 'string' ? before.value : undefined;
    }
    return around !== undefined && 'key' in around && around.key?.kind === 'string'
      ? around.key.value
      : undefined;
  }
}

/** The name of a function of the sandbox that is called, such as `cjson.encode`; undefined for others. */
export function calledName(e: unknown): string | undefined {
  const call = e as Expression | undefined;
  if (call?.kind !== 'call' || !('callee' in call)) return undefined;
  const { callee } = call;
  if (callee.kind === 'name') return globalName(callee) ?? (callee.variable && calledAs(callee.variable));
  return memberName(callee);
}

/** `cjson.null` */
export function memberName(e: Expression | undefined): string | undefined {
  if (e?.kind !== 'index' || e.key.kind !== 'string') return undefined;
  const library = globalName(e.object);
  return library === undefined ? undefined : `${library}.${e.key.value}`;
}

/** The global variable that a name stands for, also after `local json = cjson`. */
function globalName(e: Expression | undefined): string | undefined {
  if (e?.kind !== 'name') return undefined;
  if (e.variable === undefined) return e.name;
  return e.variable.kind === 'local' && e.variable.assignments.length === 0
    ? globalName(e.variable.initial)
    : undefined;
}

/** `local call = redis.call` */
function calledAs({ initial, assignments }: Variable): string | undefined {
  return assignments.length === 0 ? memberName(initial) : undefined;
}

/** Whether a function is called that the script itself has. */
export function isCallOfOwn(part: Around): part is Call {
  if (part.kind !== 'call' || !('callee' in part) || part.callee.kind !== 'name') return false;
  const { variable } = part.callee;
  return variable?.kind === 'function' || variable?.initial?.kind === 'function';
}
