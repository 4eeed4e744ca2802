/**
 * The module loader of one simulated process. Each file is wrapped in a function that shadows globals such as `Date`
 * and `setTimeout`, so unmodified code uses the simulation and the real globals stay untouched. ES modules and
 * TypeScript are first translated to CommonJS (see es-module/).
 */
import { isBuiltin } from 'node:module';
import { dirname, isAbsolute, resolve, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { tryOrUndefined } from '../../base/error.ts';
import { evaluateInThisRealm } from '../../base/evaluate.ts';
import type { World } from '../../base/world.ts';
import { findLoggerReplacement } from './builtin/log-output.ts';
import { NotSimulated } from './builtin/not-simulated.ts';
import { pickPureMembers } from './builtin/stub-modules.ts';
import { createProcessEnvironment } from './builtin.ts';
import {
  compilesToRequire,
  getsPlainExports,
  isCommonJsProjectFile,
  toModuleNamespace,
} from './es-module/module-format.ts';
import { parseFile, readJsonFile } from './es-module/parse-file.ts';
import { type LoadMethod, packageDirectoryOf } from './es-module/resolve.ts';
import { IMPORT_META_VARIABLE, listImports } from './es-module/translate.ts';
import { ModuleMocks } from './module-mocks.ts';
import { type Network, NO_NETWORK } from './network.ts';
import { NO_MONITOR, type ProcessMonitor } from './process-monitor.ts';
import { Project } from './project.ts';
import { LOADED_COPY_SUFFIX } from './stack-frame.ts';

/** The maximum number of modules that one process may load. */
const MAX_MODULES = 5_000;

/** Compiled files, which have no state and can be shared by processes. */
export type CompiledFiles = Map<string, CompiledFile>;

type CompiledFile = {
  readonly outer: ModuleWrapper;
  readonly isEsModule: boolean;
  /** Whether the file is TypeScript that its project compiles to CommonJS, whatever syntax it is written in. */
  readonly targetsCommonJs: boolean;
  readonly isCompiledToRequire: boolean;
  readonly metadataImports?: readonly string[] | undefined;
};

/** A compiled file's outer wrapper. It takes a process's globals and returns the module function. */
type ModuleWrapper = (...globals: unknown[]) => (...module: unknown[]) => unknown;

interface Module {
  exports: unknown;
  readonly filename: string;
  readonly id: string;
  /** For a module with top-level await, a promise that settles when it has finished evaluating. */
  evaluationPromise?: unknown;
}

/** The parameters of a module's function, for CommonJS and for ES modules. */
const COMMON_JS_PARAMETERS = 'exports, require, module, __filename, __dirname';
const ES_MODULE_PARAMETERS = `exports, require, module, ${IMPORT_META_VARIABLE}`;

export interface GraphOptions {
  /** A cache of compiled files to share with other processes. */
  readonly compiledFiles?: CompiledFiles;
  /** The simulated network that the process connects to. Defaults to a network without servers. */
  readonly network?: Network;
  /** Observes the process while it runs. */
  readonly monitor?: ProcessMonitor;
  /** The environment variables of the process. Defaults to none. */
  readonly env?: NodeJS.ProcessEnv;
  /** The name that `os.hostname()` returns. Defaults to `lab`. */
  readonly hostname?: string;
  /**
   * Supplies ready-made exports for a file path or built-in module name. Returns undefined to load the module normally.
   * By default, only the parts of loggers that can't run in a simulation are replaced.
   */
  readonly provideExports?: (name: string) => unknown;
  /** Resolves and translates files. Defaults to the project in the working directory. */
  readonly project?: Project;
  /**
   * Called instead of running esbuild in the middle of the process's code. It must throw, and can call `translate` later, which
   * translates the file and those that it imports.
   */
  readonly postponeTranslation?: (translate: () => void) => never;
  /** Set this if you load each module that has top-level await with `evaluate`, before it is imported. */
  readonly allowsTopLevelAwait?: boolean;
  /**
   * Loads the modules that only decorator metadata refers to, as a dependency injection container needs. Otherwise, a
   * service doesn't pull in the application behind its constructor's types: a type whose module isn't loaded is `Object`.
   */
  readonly loadsMetadataImports?: boolean;
  /**
   * Leaves the process the real console, standard streams and XMLHttpRequest. Otherwise, its log output is discarded
   * and the network classes throw. Processes that share compiled files must agree on this.
   */
  readonly sharesHostIo?: boolean;
}

/** The modules of one process. */
export class ModuleGraph {
  readonly #builtins: Readonly<Record<string, unknown>>;
  readonly #globalNames: readonly string[];
  readonly #globalValues: readonly unknown[];
  readonly #modules = new Map<string, Module>();
  readonly #compiledFiles: CompiledFiles;
  readonly #project: Project;
  readonly #monitor: ProcessMonitor;
  readonly #provideExports: (name: string) => unknown;
  readonly #postponeTranslation: GraphOptions['postponeTranslation'];
  readonly #allowsTopLevelAwait: boolean;
  readonly #loadsMetadataImports: boolean;
  readonly #mocks: ModuleMocks;

  constructor(world: World, options: GraphOptions = {}) {
    const { compiledFiles = new Map(), network = NO_NETWORK, monitor = NO_MONITOR, env = {} } = options;
    this.#compiledFiles = compiledFiles;
    this.#allowsTopLevelAwait = options.allowsTopLevelAwait ?? false;
    this.#loadsMetadataImports = options.loadsMetadataImports ?? false;
    this.#monitor = monitor;
    this.#postponeTranslation = options.postponeTranslation;
    this.#provideExports = options.provideExports ?? findLoggerReplacement;
    this.#project = options.project ?? new Project(process.cwd());
    this.#mocks = new ModuleMocks(this.#project);
    const isLoadedPackageFile = (path: string) => this.#isLoadedPackageFile(path);
    const { builtins, globals } = createProcessEnvironment(world, {
      network,
      monitor,
      isLoadedPackageFile,
      env,
      hostname: options.hostname,
      sharesHostIo: options.sharesHostIo ?? false,
    });
    const requireFrom = (from: string | URL) => this.#createRequire(pathOf(from));
    this.#builtins = Object.assign(builtins, {
      module: { ...pickPureMembers('module'), createRequire: requireFrom },
    });
    const hidden: Record<string, unknown> = { ...globals };
    const own = Object.create(globalThis, Object.getOwnPropertyDescriptors(hidden)) as object;
    const all = { ...hidden, global: own, globalThis: own };
    Object.assign(own, { global: own, globalThis: own });
    this.#globalNames = Object.keys(all);
    this.#globalValues = Object.values(all);
  }

  /**
   * Loads a module as `require` does; for an ES module, returns its namespace.
   *
   * @param from an absolute file name; packages are searched from there
   */
  require(name: string, from: string): unknown {
    const mock = this.#mocks.find(name, from, 'require');
    if (mock !== undefined) return mock.exports;
    const builtin = this.#loadBuiltin(name);
    return builtin === undefined ? this.#resolveAndLoad(name, from, 'require').exports : builtin;
  }

  /** Replaces a module for all later imports. `name` is resolved as `require` in the file `from` would resolve it. */
  mock(name: string, from: string, exports: unknown): void {
    this.#mocks.add(name, from, exports);
  }

  /** Loads a file, waits for its top-level await, and returns its exports. */
  async evaluate(file: string): Promise<{ readonly exports: unknown }> {
    const module = this.#resolveAndLoad(file, file, 'require');
    await module.evaluationPromise;
    return module;
  }

  /**
   * Loads a module for an `import`. ES modules are returned as they are, and CommonJS is wrapped as Node would wrap it.
   * TypeScript that targets CommonJS gets it unwrapped, because its `require` calls arrive here too.
   */
  #import(name: string, from: string): unknown {
    const mock = this.#mocks.find(name, from, 'import');
    if (mock !== undefined) return mock.exports;
    const builtin = this.#loadBuiltin(name);
    if (builtin !== undefined) return toModuleNamespace(builtin);
    const { exports, filename } = this.#resolveAndLoad(name, from, 'import');
    if (this.#compiledFiles.get(filename)?.isEsModule === true) return exports;
    const { targetsCommonJs = false, isCompiledToRequire = false } = this.#compiledFiles.get(from) ?? {};
    const isRequired = targetsCommonJs && getsPlainExports(exports, isCompiledToRequire);
    return isRequired ? exports : toModuleNamespace(exports);
  }

  #createRequire(from: string, load = (name: string) => this.require(name, from)): unknown {
    return Object.assign(load, { resolve: (name: string) => this.#project.resolve(name, from, 'require') });
  }

  #loadBuiltin(name: string): unknown {
    const builtin = name.replace(/^node:/, '');
    const given = isBuiltin(name) ? this.#provideExports(builtin) : undefined;
    if (given !== undefined) return given;
    return Object.hasOwn(this.#builtins, builtin) ? this.#builtins[builtin] : undefined;
  }

  /** Whether a file belongs to a package from which the process has loaded a module. */
  #isLoadedPackageFile(path: string): boolean {
    const file = resolve(path);
    const homes = new Set([...this.#modules.keys()].map(packageDirectoryOf));
    return [...homes].some((home) => file === home || file.startsWith(`${home}${sep}`));
  }

  #resolveAndLoad(name: string, from: string, loadMethod: LoadMethod): Module {
    const file = this.#project.resolve(name, from, loadMethod);
    // Packages probe for optional modules, so these errors only count as a gap in the simulation if nothing catches them.
    if (!isAbsolute(file) || file.endsWith('.node'))
      throw new NotSimulated(`${from} requires ${name}, which the lab does not simulate`);
    return this.#modules.get(file) ?? this.#load(file);
  }

  #load(file: string): Module {
    if (this.#modules.size >= MAX_MODULES)
      throw new Error(`A simulated process can't load more than ${MAX_MODULES} modules`);
    const given = this.#provideExports(file);
    const module: Module = { exports: given ?? {}, filename: file, id: file };
    this.#modules.set(file, module);
    if (given !== undefined) return module;
    if (file.endsWith('.json')) module.exports = readJsonFile(file);
    else this.#runModule(file, module);
    return module;
  }

  #isLoaded(name: string, from: string): boolean {
    if (this.#mocks.find(name, from, 'import') !== undefined) return true;
    return this.#modules.has(tryOrUndefined(() => this.#project.resolve(name, from, 'import')) ?? '');
  }

  #runModule(file: string, module: Module): void {
    const { outer, isEsModule, targetsCommonJs, metadataImports } = this.#compile(file);
    const isSkipped = (name: string) =>
      !this.#loadsMetadataImports && metadataImports?.includes(name) && !this.#isLoaded(name, file);
    const inner = outer(...this.#globalValues, ...(targetsCommonJs ? [file, dirname(file)] : []));
    if (isEsModule) {
      const importFrom = (name: string) => (isSkipped(name) ? {} : this.#import(name, file));
      module.evaluationPromise = inner(
        module.exports,
        this.#createRequire(file, importFrom),
        module,
        createImportMeta(file, this.#project),
      );
      return;
    }
    const require = this.#createRequire(file, (name) => (isSkipped(name) ? {} : this.require(name, file)));
    inner.call(module.exports, module.exports, require, module, file, dirname(file));
  }

  #translateWithImports(entry: string): void {
    const files = new Set([entry]);
    for (const file of files) {
      const source = this.#project.readAhead(file);
      for (const name of listImports(source?.code ?? '')) {
        if (source?.metadataImports.includes(name) || this.#mocks.find(name, file, 'import')) continue;
        const imported = tryOrUndefined(() => this.#project.resolve(name, file, 'import')) ?? '';
        const isWanted = isAbsolute(imported) && files.size < MAX_MODULES;
        if (isWanted && tryOrUndefined(() => this.#project.needsTranslation(imported))) files.add(imported);
      }
    }
  }

  /**
   * Wraps a file in two nested functions, so that it can declare its own variables with the same names as the globals.
   */
  #compile(file: string): CompiledFile {
    let compiled = this.#compiledFiles.get(file);
    if (compiled === undefined) {
      if (this.#project.needsTranslation(file))
        this.#postponeTranslation?.(() => this.#translateWithImports(file));
      const { code, isEsModule, hasTopLevelAwait, metadataImports } = this.#monitor.runUnmonitored(() =>
        this.#project.read(file),
      );
      if (hasTopLevelAwait && !this.#allowsTopLevelAwait)
        throw new NotSimulated(`${file} uses top-level await, which the lab's require can't wait for`);
      const keyword = hasTopLevelAwait ? 'async function' : 'function';
      const given = isEsModule ? ES_MODULE_PARAMETERS : COMMON_JS_PARAMETERS;
      const mode = isEsModule ? "'use strict';" : '';
      const targetsCommonJs = isCommonJsProjectFile(file);
      const outerNames = [...this.#globalNames, ...(targetsCommonJs ? ['__filename', '__dirname'] : [])];
      const source = `(function (${outerNames.join(', ')}) { return ${keyword} (${given}) { ${mode}${code}\n}; })`;
      compiled = {
        outer: parseFile(file, () => evaluateInThisRealm(source, file + LOADED_COPY_SUFFIX)) as ModuleWrapper,
        isEsModule,
        targetsCommonJs,
        isCompiledToRequire:
          targetsCommonJs &&
          compilesToRequire(this.#monitor.runUnmonitored(() => this.#project.compilerOptionsOf(file)).module),
        metadataImports,
      };
      this.#compiledFiles.set(file, compiled);
    }
    return compiled;
  }
}

function createImportMeta(file: string, project: Project): object {
  const resolve = (name: string) => pathToFileURL(project.resolve(name, file, 'import')).href;
  return { url: pathToFileURL(file).href, filename: file, dirname: dirname(file), resolve };
}

function pathOf(from: string | URL): string {
  return String(from).startsWith('file:') ? fileURLToPath(from) : String(from);
}
