/**
 * Recognises errors where `instanceof` would fail. A process may contain several copies of this package (one in a
 * bundle, or two versions) and of the built-in classes (Jest runs each test file in its own realm), and `instanceof`
 * only matches errors created by the same copy.
 */

/** Whether the value is an Error or a DOMException from any realm. */
export function isError(value: unknown): value is Error {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  if (value instanceof Error) return true;
  const tag = Object.prototype.toString.call(value);
  return tag === '[object Error]' || tag === '[object DOMException]';
}

/**
 * Whether the value is a RangeError from any realm. V8 throws one on stack overflow, and when a string or array is too
 * large.
 */
export function isRangeError(value: unknown): value is RangeError {
  return value instanceof RangeError || (isError(value) && value.name === 'RangeError');
}

/** Converts any thrown value to an Error. */
export function toError(thrown: unknown): Error {
  return isError(thrown) ? thrown : new Error(String(thrown));
}

/** Returns undefined if `work` throws. Use it only where the cause can't matter. */
export function tryOrUndefined<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}

type ErrorClass = abstract new (...args: never[]) => Error;

/**
 * Makes `instanceof` match errors created by other copies of this class. Call it from the class's static block.
 * Subclasses keep the default `instanceof` behaviour.
 */
export function enableCrossCopyInstanceof(errorClass: ErrorClass, name: string): void {
  const mark = Symbol.for(`tidelock.${name}`);
  Object.defineProperty(errorClass.prototype, mark, { value: true });
  Object.defineProperty(errorClass, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      if (this !== errorClass) return Function.prototype[Symbol.hasInstance].call(this, value);
      return typeof value === 'object' && value !== null && mark in value;
    },
  });
}

/** Returns a WeakMap that all copies of this package share, for facts about errors that belong to the application. */
export function getCrossCopyMap<Value>(name: string): WeakMap<object, Value> {
  const maps = globalThis as Record<symbol, WeakMap<object, Value> | undefined>;
  return (maps[Symbol.for(`tidelock.${name}`)] ??= new WeakMap());
}
