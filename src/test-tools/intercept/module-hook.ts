/**
 * Finds the files of client libraries and applies their patches: as they load, for `tidelock/register`, or once they
 * are loaded, for `explore`. A copy of a library that is missed here is still caught by socket-hook.ts.
 *
 * Only inner files are patched. The packages' entry points stay untouched, so tests can mock them as usual.
 */
import { existsSync } from 'node:fs';
import Module from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { findInstalledCopies } from './base/installed-copies.ts';
import { findJest, type JestModules } from './base/jest-modules.ts';
import type { Exports, Library, LibraryModule } from './base/library.ts';
import type { Patches } from './base/patches.ts';
import { oncePerProcess } from './base/realm.ts';
import type { AddressRouter, FindRouter } from './base/router.ts';
import { jestLoadersByExports } from './base/test-realm.ts';
import { CLIENT_LIBRARIES } from './redis/libraries.ts';

/** A CommonJS module; `_compile` runs its code, also when an ES module imports it. */
interface NodeModule {
  readonly exports: Exports;
  readonly loaded: boolean;
  _compile(code: string, file: string, ...others: readonly unknown[]): unknown;
}

const PATCHED_MARKER_KEY = Symbol.for('tidelock.patched');

function findModule<Router>(
  libraries: readonly Library<Router>[],
  file: string,
): LibraryModule<Router> | undefined {
  const path = file.replaceAll('\\', '/');
  for (const { packages, modules } of libraries)
    for (const module of modules) {
      if (!path.endsWith(module.file) || path.at(-module.file.length - 1) !== '/') continue;
      const directory = path.slice(0, -module.file.length - 1);
      const name = /(?<![^/])(?:@[^/]+\/)?[^/]+$/.exec(directory)?.[0] ?? '';
      if (packages.some((each) => name.startsWith(each) || name.endsWith(`/${each}`))) return module;
    }
  return undefined;
}

/**
 * Redirects a file's clients once. A module that is still loading, as in a circular import, is skipped now and patched
 * when it has finished.
 */
function redirectOnce(file: string, exported: () => Exports, findRouter: FindRouter): void {
  const redirect = findModule(CLIENT_LIBRARIES, file)?.redirect;
  if (redirect === undefined || exported().default === undefined || PATCHED_MARKER_KEY in exported()) return;
  Object.defineProperty(exported(), PATCHED_MARKER_KEY, { value: true });
  redirect(exported() as { default: object }, findRouter);
}

/** Returns a file of a client library that Node has already loaded, if there is one. */
export function findLoadedLibrary(): string | undefined {
  const { cache } = Module.createRequire(import.meta.url);
  return Object.keys(cache).find(
    (file) => cache[file]?.loaded && findModule(CLIENT_LIBRARIES, file)?.redirect,
  );
}

/** Patches the client libraries that Node loads from now on. */
export function redirectLibraries(findRouter: FindRouter): void {
  const prototype = Module.prototype as unknown as NodeModule;
  const compile = prototype._compile;
  prototype._compile = function (code, file, ...others) {
    const result = compile.call(this, code, file, ...others);
    redirectOnce(file, () => this.exports, findRouter);
    return result;
  };
}

/** Patches the client libraries under Jest, which has its own module loader. */
export function redirectLibrariesInJest(router: AddressRouter, jest: JestModules): void {
  const ownFile = Module.createRequire(import.meta.url).resolve('tidelock/package.json');
  const files = oncePerProcess(`files to redirect for ${ownFile}`, () =>
    findInstalledFiles(CLIENT_LIBRARIES, [dirname(ownFile)], ({ redirect }) => redirect !== undefined),
  );
  for (const file of files) {
    const load = (): Exports => {
      const exported = jest.requireActual(file) as Exports;
      redirectOnce(
        file,
        () => exported,
        () => router,
      );
      jestLoadersByExports().set(exported, load);
      return exported;
    };
    jest.mock(file, load);
  }
}

/** Lists the wanted files in every copy of the libraries that the working directory or `starts` can reach. */
function findInstalledFiles<Router>(
  libraries: readonly Library<Router>[],
  starts: readonly string[],
  isWanted: (module: LibraryModule<Router>) => boolean,
): readonly string[] {
  const wanted = libraries.filter(({ modules }) => modules.some(isWanted));
  const names = wanted.flatMap(({ packages }) => packages);
  const files = wanted.flatMap(({ modules }) => modules.filter(isWanted).map(({ file }) => file));
  return findInstalledCopies(names, [process.cwd(), ...starts])
    .flatMap((directory) => files.map((file) => join(directory, file)))
    .filter((file) => findModule(wanted, file) !== undefined && existsSync(file));
}

/** Imports a file with Node's own `import()`. The build turns an `import()` in this file into `require`. */
function importNatively(file: string): Promise<Exports> {
  const importer = new Module(file) as unknown as NodeModule & {
    readonly exports: (url: string) => Promise<Exports>;
  };
  importer._compile('module.exports = (url) => import(url)', join(dirname(file), 'tidelock-import.cjs'));
  return importer.exports(pathToFileURL(file).href);
}

/** Makes the commands or queries of loaded libraries wait for a router, until `patches` is undone. */
export class LibraryHooks<Router> {
  readonly #libraries: readonly Library<Router>[];
  readonly #router: Router;
  readonly #patches: Patches;
  readonly #seenFiles = new Set<string>();

  constructor(libraries: readonly Library<Router>[], router: Router, patches: Patches) {
    this.#libraries = libraries;
    this.#router = router;
    this.#patches = patches;
  }

  /**
   * Hooks the libraries that are ES modules. Node doesn't reveal which of those are loaded, so this imports every copy
   * that is installed.
   * @param starts directories whose packages are searched, besides the working directory
   */
  async hookEsModules(starts: readonly string[]): Promise<void> {
    // Jest loads its own copies, from their CommonJS builds.
    if (findJest() !== undefined) return;
    const files = oncePerProcess(`ES modules for ${process.cwd()} ${starts}`, () =>
      findInstalledFiles(this.#libraries, starts, ({ isEsModule }) => isEsModule === true),
    );
    for (const file of files) {
      // A copy that can't be loaded can't be in use either.
      const exports = await oncePerProcess(`ES module ${file}`, () =>
        importNatively(file).catch(() => undefined),
      );
      this.#seenFiles.add(file);
      if (exports !== undefined)
        findModule(this.#libraries, file)?.intercept?.(
          { exports, getSiblingExports: () => undefined },
          this.#router,
          this.#patches,
        );
    }
  }

  /**
   * Hooks the CommonJS files that have been loaded since the last call, and returns whether there were any. Under Jest,
   * `require.cache` shows the test's own modules.
   */
  hookLoadedModules(): boolean {
    const { cache } = Module.createRequire(import.meta.url);
    let hasHooked = false;
    for (const file of Object.keys(cache)) {
      if (this.#seenFiles.has(file)) continue;
      const intercept = findModule(this.#libraries, file)?.intercept;
      if (intercept !== undefined && cache[file]?.loaded === false) continue;
      this.#seenFiles.add(file);
      if (intercept === undefined) continue;
      const getSiblingExports = (name: string) => cache[join(dirname(file), name)]?.exports;
      intercept({ exports: cache[file]?.exports, getSiblingExports }, this.#router, this.#patches);
      hasHooked = true;
    }
    return hasHooked;
  }
}
