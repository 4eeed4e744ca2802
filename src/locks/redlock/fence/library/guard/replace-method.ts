/** Replaces a method of one object that the fence holds for a transaction, and returns a function that restores it once. */
export function replaceMethod(
  target: object,
  name: string,
  method: (...args: never[]) => unknown,
): () => void {
  const own = Object.getOwnPropertyDescriptor(target, name);
  Reflect.set(target, name, method);
  return () => {
    if (Reflect.get(target, name) !== method) return;
    if (own === undefined) Reflect.deleteProperty(target, name);
    else Object.defineProperty(target, name, own);
  };
}
