/**
 * The modules that a test has replaced in one simulated process. A path is compared by the file that it resolves to,
 * so every relative import of that file gets the mock. A package or path alias must match as written.
 */
import { dirname, isAbsolute, resolve } from 'node:path';
import type { LoadMethod } from './es-module/resolve.ts';
import { toModuleNamespace } from './es-module/translate.ts';

/** Resolves a specifier to a file, and throws if there is none. */
type Resolve = (name: string, from: string, loadMethod: LoadMethod) => string;

export class ModuleMocks {
  readonly #resolve: Resolve;
  readonly #exportsById = new Map<string, unknown>();

  constructor(resolveFile: Resolve) {
    this.#resolve = resolveFile;
  }

  add(name: string, from: string, exports: unknown): void {
    this.#exportsById.set(this.#identify(name, from), exports);
  }

  /** Returns the result of loading a mocked module. For an `import`, a `default` property is the default export. */
  find(name: string, from: string, loadMethod: LoadMethod): { readonly exports: unknown } | undefined {
    if (this.#exportsById.size === 0) return undefined;
    const id = this.#identify(name, from);
    if (!this.#exportsById.has(id)) return undefined;
    const exports = this.#exportsById.get(id);
    if (loadMethod === 'require') return { exports };
    const hasDefault = Object.hasOwn(Object(exports), 'default');
    return {
      exports: hasDefault ? { __esModule: true, ...(exports as object) } : toModuleNamespace(exports),
    };
  }

  #identify(name: string, from: string): string {
    if (!name.startsWith('.') && !isAbsolute(name)) return name.replace(/^node:/, '');
    try {
      return this.#resolve(name, from, 'require');
    } catch {
      return resolve(dirname(from), name).replace(/\.[cm]?[jt]s$/, '');
    }
  }
}
