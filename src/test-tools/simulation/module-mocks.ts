/**
 * The modules that a test has replaced in one simulated process. A path or path alias is compared by the file that it
 * resolves to, so every import of that file gets the mock. A package or path alias also matches as written.
 */
import { realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { tryOrUndefined } from '../../base/error.ts';
import { toModuleNamespace } from './es-module/module-format.ts';
import type { LoadMethod } from './es-module/resolve.ts';
import { isPath, type Project } from './project.ts';

export class ModuleMocks {
  readonly #project: Project;
  readonly #exportsById = new Map<string, unknown>();

  constructor(project: Project) {
    this.#project = project;
  }

  add(name: string, from: string, exports: unknown): void {
    for (const id of this.#listIds(name, from)) this.#exportsById.set(id, exports);
  }

  /** Returns the result of loading a mocked module. For an `import`, a `default` property is the default export. */
  find(name: string, from: string, loadMethod: LoadMethod): { readonly exports: unknown } | undefined {
    if (this.#exportsById.size === 0) return undefined;
    const id = this.#listIds(name, from).find((each) => this.#exportsById.has(each));
    if (id === undefined) return undefined;
    const exports = this.#exportsById.get(id);
    if (loadMethod === 'require') return { exports };
    const hasDefault = Object.hasOwn(Object(exports), 'default');
    return {
      exports: hasDefault ? { __esModule: true, ...(exports as object) } : toModuleNamespace(exports),
    };
  }

  #listIds(name: string, from: string): readonly string[] {
    if (isPath(name)) return [this.#resolvePath(name, from)];
    const file = this.#project.resolveAlias(name, from);
    return file === undefined ? [name.replace(/^node:/, '')] : [name, file];
  }

  #resolvePath(name: string, from: string): string {
    try {
      return this.#project.resolve(name, from, 'require');
    } catch {
      return followSymlinks(resolve(dirname(from), name)).replace(/\.[cm]?[jt]s$/, '');
    }
  }
}

/** Resolves the symlinks in the part of a path that exists, as Node does for the files that it loads. */
function followSymlinks(path: string): string {
  const parent = dirname(path);
  if (parent === path) return path;
  return join(tryOrUndefined(() => realpathSync(parent)) ?? followSymlinks(parent), basename(path));
}
