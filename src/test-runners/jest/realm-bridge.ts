/**
 * Presents servers from the main realm to a Jest sandbox. The sandbox has its own `Object`, `Array`, `Promise` and
 * `Error`, and its own copy of tidelock's classes, so `toStrictEqual` and `instanceof` would reject the originals.
 *
 * Data is copied, errors get the sandbox's prototype, and servers, engines and functions are wrapped so that their
 * results are converted too. Anything else, such as a Buffer or a snapshot, passes through.
 */
import { CommandError } from '../../base/plain/command-error.ts';
import { Engine } from '../../embedded/engine/engine.ts';
import { mainGlobal } from '../../test-tools/intercept/base/realm.ts';
import type { Servers } from '../../test-tools/testing/servers.ts';
import type * as WorkerCode from './worker.ts';

type Callable = (...args: unknown[]) => unknown;

export function bridgeServers(servers: Servers, shared: typeof WorkerCode): Servers {
  return new RealmBridge(shared).toSandbox(servers) as Servers;
}

class RealmBridge {
  /** The conversion for each prototype of the main realm. The sandbox's engine code only loads if one needs it. */
  readonly #converterByPrototype: ReadonlyMap<unknown, (value: never) => unknown>;
  readonly #wrappers = new WeakMap<object, object>();
  readonly #originals = new WeakMap<object, object>();

  constructor(shared: typeof WorkerCode) {
    const { toSandbox } = this;
    this.#converterByPrototype = new Map<unknown, (value: never) => unknown>([
      [mainGlobal.Array.prototype, (items: readonly unknown[]) => Array.from(items, toSandbox)],
      [mainGlobal.Object.prototype, (object: object) => this.#copyPlainObject(object)],
      [mainGlobal.Promise.prototype, (promise: Promise<unknown>) => this.#convertPromise(promise)],
      [shared.Servers.prototype, (servers: object) => this.#wrapInstance(servers, Object.prototype)],
      [shared.Engine.prototype, (engine: object) => this.#wrapInstance(engine, Engine.prototype)],
      [shared.CommandError.prototype, (error: Error) => Object.setPrototypeOf(error, CommandError.prototype)],
      ...(['Error', 'TypeError', 'RangeError'] as const).map(
        (name) =>
          [
            mainGlobal[name].prototype,
            (error: Error) => Object.setPrototypeOf(error, globalThis[name].prototype),
          ] as const,
      ),
    ]);
  }

  readonly toSandbox = (value: unknown): unknown => {
    if (typeof value === 'function') return this.#wrapFunction(value as Callable);
    if (typeof value !== 'object' || value === null) return value;
    return (
      this.#wrappers.get(value) ??
      this.#converterByPrototype.get(Object.getPrototypeOf(value))?.(value as never) ??
      value
    );
  };

  /** Converts an argument: unwraps an engine, and makes a listener receive converted values. */
  readonly #toMain = (value: unknown): unknown => {
    if (typeof value === 'function') return (...args: unknown[]) => value(...args.map(this.toSandbox));
    return this.#originals.get(value as object) ?? value;
  };

  /** Uses a proxy, so that a class such as ioredis's `Connector` can still be constructed. */
  #wrapFunction(original: Callable): Callable {
    return new Proxy(original, {
      apply: (_, self, args) =>
        this.#runAndConvert(() => original.apply(this.#toMain(self), args.map(this.#toMain))),
    });
  }

  #runAndConvert(action: () => unknown): unknown {
    try {
      return this.toSandbox(action());
    } catch (error) {
      throw this.toSandbox(error);
    }
  }

  #convertPromise(promise: Promise<unknown>): Promise<unknown> {
    return Promise.resolve(promise).then(this.toSandbox, (error) => Promise.reject(this.toSandbox(error)));
  }

  /** Copies a plain object. Getters, such as a listener's `port`, stay live. */
  #copyPlainObject(original: object): object {
    const copy = {};
    for (const key of Reflect.ownKeys(original)) this.#defineForwardedProperty(copy, original, key, original);
    this.#wrappers.set(original, copy);
    return copy;
  }

  /** Returns an object with the given prototype, whose members forward to those of a class instance. */
  #wrapInstance(original: object, prototype: object): object {
    const members = Object.getPrototypeOf(original);
    const wrapper = Object.create(prototype);
    for (const key of Reflect.ownKeys(members))
      if (key !== 'constructor') this.#defineForwardedProperty(wrapper, original, key, members);
    for (const key of Reflect.ownKeys(original))
      Object.defineProperty(wrapper, key, {
        ...this.#createForwardingDescriptor(original, key),
        enumerable: true,
      });
    this.#wrappers.set(original, wrapper);
    this.#originals.set(wrapper, original);
    return wrapper;
  }

  /** Defines the counterpart of a property that `owner`, the original or its prototype, defines. */
  #defineForwardedProperty(target: object, original: object, key: PropertyKey, owner: object): void {
    const { get, value, enumerable = false } = Object.getOwnPropertyDescriptor(owner, key) ?? {};
    const property = get
      ? this.#createForwardingDescriptor(original, key)
      : { value: this.toSandbox(value), writable: true };
    Object.defineProperty(target, key, { ...property, enumerable, configurable: true });
  }

  #createForwardingDescriptor(original: object, key: PropertyKey): PropertyDescriptor {
    return {
      get: () => this.#runAndConvert(() => Reflect.get(original, key)),
      set: (value) => void Reflect.set(original, key, value),
      configurable: true,
    };
  }
}
