/** Tells a client library's own command methods from an application's fakes, spies and wrappers. */

const stockMethods = new WeakSet<object>();

/**
 * The libraries generate their command methods from one function, so those all have the same source. A comparison with
 * the prototype's method would miss a spy on the prototype.
 * @param sample another method that the library has generated
 */
export function isStockMethod(method: unknown, sample: unknown): boolean {
  if (stockMethods.has(method as object)) return true;
  if (typeof method !== 'function' || typeof sample !== 'function') return false;
  const isStock = Function.prototype.toString.call(method) === Function.prototype.toString.call(sample);
  if (isStock) stockMethods.add(method);
  return isStock;
}

/**
 * Whether a method is that of the library's class, and not one from a subclass, a Proxy or the client itself. A patch of the
 * library's prototype, as tracing libraries make, goes unnoticed.
 * @param marker a method that the library's class defines, and none of its base classes
 */
export function hasLibraryMethod(client: object, name: string, marker = name): boolean {
  let library: object | undefined;
  for (let each = Object.getPrototypeOf(client); each !== null; each = Object.getPrototypeOf(each))
    if (Object.hasOwn(each, marker)) library = each;
  return library !== undefined && Reflect.get(client, name) === Reflect.get(library, name);
}
