/** Temporary replacements of object properties, all undone when an exploration ends. */

// biome-ignore lint/suspicious/noExplicitAny: a wrapper declares the arguments of the function that it replaces.
export type Method = (this: any, ...args: any[]) => unknown;

export class Patches {
  readonly #undo: (() => void)[] = [];

  define(owner: object, name: PropertyKey, descriptor: PropertyDescriptor): void {
    const before = Object.getOwnPropertyDescriptor(owner, name);
    // A proxy such as Prisma's client returns property descriptors without the real value, so read the value directly.
    if (before !== undefined && 'value' in before) before.value = Reflect.get(owner, name);
    Object.defineProperty(owner, name, {
      configurable: true,
      enumerable: before?.enumerable ?? false,
      ...descriptor,
    });
    this.#undo.push(() => {
      if (before === undefined) Reflect.deleteProperty(owner, name);
      else Object.defineProperty(owner, name, before);
    });
  }

  assign(owner: object, values: Readonly<Record<string, unknown>>): void {
    for (const [name, value] of Object.entries(values)) this.define(owner, name, { value, writable: true });
  }

  /** Replaces a method, if `owner` has it. */
  wrap(owner: object, name: string, wrapper: (original: Method) => Method): void {
    const original: unknown = Reflect.get(owner, name);
    if (typeof original === 'function') this.assign(owner, { [name]: wrapper(original as Method) });
  }

  /** Replaces a method with a proxy, which keeps the properties of a mock. `Self` is the type of `this` in its calls. */
  intercept<Self>(
    owner: object,
    name: string,
    apply: (original: Method, self: Self, args: unknown[]) => unknown,
  ): void {
    this.wrap(owner, name, (original) => new Proxy(original, { apply }));
  }

  onUndo(undo: () => void): void {
    this.#undo.push(undo);
  }

  undo(): void {
    for (const undo of this.#undo.splice(0).reverse()) undo();
  }
}
