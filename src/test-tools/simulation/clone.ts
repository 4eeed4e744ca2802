/** Copies one of Node's own objects and replaces some members. Unlike a spread, this keeps getters. */

/** Returns a copy of `original` in which the members of `own` override the originals. */
export function cloneWithOverrides<Original extends object>(
  original: Original,
  own: Readonly<Record<string, unknown>>,
): Original {
  const copy = Object.create(Object.getPrototypeOf(original)) as Original;
  for (const name of Reflect.ownKeys(original)) {
    const descriptor = Object.getOwnPropertyDescriptor(original, name);
    if (descriptor !== undefined && !Object.hasOwn(own, name))
      Object.defineProperty(copy, name, { ...bindGetter(descriptor, original), configurable: true });
  }
  for (const [name, value] of Object.entries(own))
    Object.defineProperty(copy, name, { value, writable: true, enumerable: true, configurable: true });
  return copy;
}

/** Binds a getter to the original object, because the copy lacks the original's private state. */
function bindGetter(descriptor: PropertyDescriptor, original: object): PropertyDescriptor {
  const { get } = descriptor;
  return get === undefined ? descriptor : { ...descriptor, get: () => get.call(original) };
}
