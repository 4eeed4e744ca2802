/** Finds the functions that a function library registers, and their flags. */

import type { LoadedFunction } from '../sandbox/load-library.ts';
import type { Block, Expression, FunctionBody, Statement, Variable } from '../syntax/tree.ts';
import type { Callbacks, RegisteredFunction } from '../value/frame.ts';

/** A `redis.register_function` call, with its arguments. */
export interface Registration {
  readonly statement: Statement;
  readonly name: Expression | undefined;
  readonly callback: Expression | undefined;
  readonly flags?: Expression | undefined;
}

/** Returns the `redis.register_function` calls at the top level of a library. */
export function findRegistrations({ statements }: Block): readonly Registration[] {
  return statements.flatMap((statement) =>
    statement.kind === 'call' && statement.call.kind === 'call' && isRegisterFunction(statement.call.callee)
      ? [{ statement, ...readRegistrationArguments(statement.call.args) }]
      : [],
  );
}

/** Indexes the functions that a load has registered. A wrapper's code is only read-only if all that share it are. */
export function toCallbacks(functions: readonly LoadedFunction[]): Callbacks {
  const found = new Map<number, RegisteredFunction>();
  for (const { proto, isReadonly } of functions)
    if (proto !== undefined && found.get(proto.indexInChunk)?.isReadonly !== false)
      found.set(proto.indexInChunk, { isReadonly });
  return found;
}

/** Reads the registrations from the syntax, for a library that can't be loaded, such as one that is being edited. */
export function findCallbacks(block: Block): Callbacks {
  const found = new Map<FunctionBody | Variable, RegisteredFunction>();
  for (const { callback, flags } of findRegistrations(block)) {
    const key =
      callback?.kind === 'function'
        ? callback.body
        : callback?.kind === 'name'
          ? callback.variable
          : undefined;
    if (key !== undefined) found.set(key, { isReadonly: hasNoWritesFlag(flags) });
  }
  return found;
}

function isRegisterFunction(e: Expression): boolean {
  return e.kind === 'index' && e.key.kind === 'string' && e.key.value === 'register_function';
}

/** Reads the arguments of `register_function`: either a name and a function, or one table of named arguments. */
function readRegistrationArguments([first, second]: readonly Expression[]): Omit<Registration, 'statement'> {
  if (first?.kind !== 'table') return { name: first, callback: second };
  const named = (name: string): Expression | undefined =>
    first.items.find(({ key }) => key?.kind === 'string' && key.value.toLowerCase() === name)?.value;
  return { name: named('function_name'), callback: named('callback'), flags: named('flags') };
}

function hasNoWritesFlag(flags: Expression | undefined): boolean {
  return (
    flags?.kind === 'table' &&
    flags.items.some(({ value }) => value.kind === 'string' && value.value.toLowerCase() === 'no-writes')
  );
}
