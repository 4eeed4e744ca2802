/**
 * Describes the libraries' objects without importing their types. The user names the library by choosing its fence, because a
 * pool resembles a connection, and an ORM resembles its transaction. A check of an object's shape may only refuse it.
 */
export type { Work } from '../transaction/option.ts';

/** Any function. */
export type Method = (...args: never[]) => unknown;

/** An object with these methods. */
export type WithMethods<Name extends string> = { readonly [Each in Name]: Method };

/** The argument at this position, in the last overload of a function. */
export type ArgumentOf<Callee, At extends number> = Callee extends (...args: infer Args) => unknown
  ? NonNullable<Args[At]>
  : never;

/** The result of the last overload of a function. */
export type ResultOf<Callee> = Callee extends (...args: never[]) => infer Result ? Result : never;

/** The `tx` that a function passes to the callback at this position. */
export type TxOf<Callee, At extends number = 0> = ArgumentOf<ArgumentOf<Callee, At>, 0>;

export function hasMethods<Shape>(value: unknown, names: readonly (keyof Shape & string)[]): value is Shape {
  return names.every((name) => typeof Object(value)[name] === 'function');
}

/** Returns the user's object with the type that its adapter relies on. @throws TypeError if it lacks one of the methods */
export function checkShape<Shape>(
  value: unknown,
  names: readonly (keyof Shape & string)[],
  message: string,
): Shape {
  if (!hasMethods<Shape>(value, names)) throw new TypeError(message);
  return value;
}
