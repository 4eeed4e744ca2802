/**
 * Lua code that the user enters in the debugger. It sees the variables of the current function, then those of its
 * callers. `evaluate` accepts only expressions; `execute` also accepts statements.
 */

import { EVAL_CHUNK } from '../../embedded/scripting/debugger/program.ts';
import { LuaError, type LuaFunction, type LuaValue, type LuaVm, listOf } from '../../vm/index.ts';
import type { ActiveCall, Variable } from '../../vm/trace/active-call.ts';

interface EvaluationMode {
  readonly mayBeStatement: boolean;
}

export class Expression {
  readonly text: string;
  readonly #identifiers: readonly string[];
  /** Cached per VM and set of visible variables, because breakpoint conditions are evaluated often. */
  readonly #compiled = new WeakMap<LuaVm, Map<string, LuaFunction>>();

  constructor(text: string) {
    this.text = text;
    this.#identifiers = [...new Set(text.match(/[A-Za-z_]\w*/g) ?? [])];
  }

  /**
   * Returns the expression's value.
   * @throws LuaError
   */
  evaluate(vm: LuaVm, call: ActiveCall | undefined): LuaValue {
    return this.#run(vm, this.#findReferencedVariables(call), { mayBeStatement: false })[0];
  }

  /**
   * Like `evaluate`, but assignments change the script's variables.
   * @throws LuaError
   */
  execute(vm: LuaVm, call: ActiveCall | undefined): LuaValue {
    const variables = this.#findReferencedVariables(call);
    const [result, ...values] = this.#run(vm, variables, { mayBeStatement: true });
    for (const [i, variable] of variables.entries()) variable.value = values[i];
    return result;
  }

  #findReferencedVariables(call: ActiveCall | undefined): readonly Variable[] {
    return this.#identifiers.flatMap((name) => findVariable(call, name) ?? []);
  }

  #run(vm: LuaVm, variables: readonly Variable[], mode: EvaluationMode): readonly LuaValue[] {
    const names = variables.map(({ name }) => name).join(',');
    let compiled = this.#compiled.get(vm);
    if (compiled === undefined) this.#compiled.set(vm, (compiled = new Map()));
    let body = compiled.get(names);
    if (body === undefined) compiled.set(names, (body = this.#compile(vm, names, mode)));
    return listOf(
      vm.callWithArray(
        body,
        variables.map(({ value }) => value),
      ),
    );
  }

  /** Compiles a function that takes the variables' values, and returns the result followed by their new values. */
  #compile(vm: LuaVm, names: string, { mayBeStatement }: EvaluationMode): LuaFunction {
    const around = (body: string): string =>
      names === ''
        ? `return (function() ${body}\nend)()`
        : `local ${names}=... return (function() ${body}\nend)(),${names}`;
    try {
      return vm.compile(around(`return ${this.text}`), EVAL_CHUNK);
    } catch (thrown) {
      if (!mayBeStatement || !(thrown instanceof LuaError)) throw thrown;
      return vm.compile(around(this.text), EVAL_CHUNK);
    }
  }
}

/** Looks up a variable in the current function, then in its callers from the innermost outwards. */
export function findVariable(call: ActiveCall | undefined, name: string): Variable | undefined {
  for (let each = call; each !== undefined; each = each.caller) {
    const found =
      each.locals.findLast((local) => local.name === name) ?? each.upvalues.find((up) => up.name === name);
    if (found !== undefined) return found;
  }
  return undefined;
}
