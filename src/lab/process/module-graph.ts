/**
 * ModuleGraph: the modules of one simulated process. Files are compiled here with the globals of the process, so that
 * unmodified code uses the simulated clock by the usual names. ES modules and TypeScript are first translated
 * (es-module/). The globals of the real process are not changed.
 */
import { readFileSync } from 'node:fs';
import { builtinModules, isBuiltin } from 'node:module';
import { dirname, isAbsolute, resolve, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { evaluateHere } from '../../base/evaluate.ts';
import type { World } from '../../base/world.ts';
import { surroundingsOf } from './builtin.ts';
import { packageFolderOf, resolveModule, type Way } from './es-module/resolve.ts';
import { IMPORT_META, kindOf, namespaceOf, translate } from './es-module/translate.ts';
import { type Network, NO_NETWORK } from './network.ts';
import { NO_MONITOR, type ProcessMonitor } from './process-monitor.ts';

/** The most modules of one process. */
const MAX_MODULES = 5_000;

/** Compiled files, which have no state and can be shared by processes. */
export type CompiledFiles = Map<string, CompiledFile>;

interface CompiledFile {
  readonly outer: Outer;
  readonly isEsModule: boolean;
}

/** Resolved names by the folder of the importing file; shared by processes that share compiled files. */
const RESOLVED = new WeakMap<CompiledFiles, Map<string, string>>();

/** Gets the globals of a process, and returns the function of the module. */
type Outer = (...globals: unknown[]) => (...module: unknown[]) => unknown;

interface Module {
  exports: unknown;
  readonly filename: string;
  readonly id: string;
  /** The promise of a module with top-level await. */
  evaluation?: unknown;
}

/** The parameters of a module's function, for CommonJS and for ES modules. */
const COMMON_JS = 'exports, require, module, __filename, __dirname';
const ES_MODULE = `exports, require, module, ${IMPORT_META}`;

/** The process tried to load a module that it may not have. */
export class ForbiddenModule extends Error {
  override readonly name = 'ForbiddenModule';
  readonly module: string;
  constructor(module: string, from: string) {
    super(`${from} requires ${module}, which the lab does not simulate`);
    this.module = module;
  }
}

export interface GraphOptions {
  /** Compiled files of other processes. Default none. */
  readonly compiled?: CompiledFiles;
  /** Default: a network without servers. */
  readonly network?: Network;
  /** Default none. */
  readonly monitor?: ProcessMonitor;
  /** The environment variables of the process. Default none. */
  readonly env?: NodeJS.ProcessEnv;
  /**
   * Modules that the process has already, by their file, or by the name of one of Node's own; undefined for all that it loads
   * itself. Default none.
   */
  readonly given?: (name: string) => unknown;
  /** Finds the file for a name. Default: as Node does. */
  readonly resolve?: typeof resolveModule;
  /** Translates a file to CommonJS. Default: with esbuild. */
  readonly translate?: typeof translate;
  /** Whether a translated file uses top-level await, so that it must be loaded with `evaluate`. Default none. */
  readonly isAsync?: (file: string) => boolean;
  /** The name of a file in stack traces. Default: its path. */
  readonly scriptName?: (file: string) => string;
}

/** The modules of one process. */
export class ModuleGraph {
  readonly #builtins: Readonly<Record<string, unknown>>;
  readonly #names: readonly string[];
  readonly #values: readonly unknown[];
  readonly #modules = new Map<string, Module>();
  readonly #compiled: CompiledFiles;
  readonly #resolved: Map<string, string>;
  readonly #monitor: ProcessMonitor;
  readonly #given: (name: string) => unknown;
  readonly #options: GraphOptions;

  constructor(world: World, options: GraphOptions = {}) {
    const { compiled = new Map(), network = NO_NETWORK, monitor = NO_MONITOR, env = {} } = options;
    this.#compiled = compiled;
    this.#options = options;
    this.#monitor = monitor;
    this.#given = options.given ?? (() => undefined);
    this.#resolved = RESOLVED.get(compiled) ?? new Map();
    RESOLVED.set(compiled, this.#resolved);
    const isOwnFile = (path: string) => this.#isOwnFile(path);
    const { builtins, globals } = surroundingsOf(world, { network, monitor, isOwnFile, env });
    const requireFrom = (from: string | URL) => (name: string) => this.require(name, pathOf(from));
    this.#builtins = Object.assign(builtins, {
      module: { createRequire: requireFrom, builtinModules, isBuiltin },
    });
    const hidden: Record<string, unknown> = { ...globals };
    const own = Object.create(globalThis, Object.getOwnPropertyDescriptors(hidden)) as object;
    const all = { ...hidden, global: own, globalThis: own };
    Object.assign(own, { global: own, globalThis: own });
    this.#names = Object.keys(all);
    this.#values = Object.values(all);
  }

  /**
   * Loads a module as `require` does; for an ES module, returns its namespace.
   *
   * @param from an absolute file name; packages are searched from there
   */
  require(name: string, from: string): unknown {
    const builtin = this.#builtin(name);
    return builtin === undefined ? this.#moduleOf(name, from, 'require').exports : builtin;
  }

  /** Loads a file, waits for its top-level await, and returns its exports. */
  async evaluate(file: string): Promise<{ readonly exports: unknown }> {
    const module = this.#moduleOf(file, file, 'require');
    await module.evaluation;
    return module;
  }

  /** What an ES module gets for an import: another ES module as it is, CommonJS as Node presents it. */
  #import(name: string, from: string): unknown {
    const builtin = this.#builtin(name);
    if (builtin !== undefined) return namespaceOf(builtin);
    const { exports, filename } = this.#moduleOf(name, from, 'import');
    return this.#compiled.get(filename)?.isEsModule === true ? exports : namespaceOf(exports);
  }

  #builtin(name: string): unknown {
    const builtin = name.replace(/^node:/, '');
    const given = isBuiltin(name) ? this.#given(builtin) : undefined;
    if (given !== undefined) return given;
    return Object.hasOwn(this.#builtins, builtin) ? this.#builtins[builtin] : undefined;
  }

  /** Whether a file belongs to a package with a loaded module. */
  #isOwnFile(path: string): boolean {
    const file = resolve(path);
    const homes = new Set([...this.#modules.keys()].map(packageFolderOf));
    return [...homes].some((home) => file === home || file.startsWith(`${home}${sep}`));
  }

  #moduleOf(name: string, from: string, way: Way): Module {
    const file = this.#resolve(name, from, way);
    return this.#modules.get(file) ?? this.#load(file);
  }

  #resolve(name: string, from: string, way: Way): string {
    const label = `${way}\0${dirname(from)}\0${name}`;
    let file = this.#resolved.get(label);
    if (file === undefined) {
      file = (this.#options.resolve ?? resolveModule)(name, from, way);
      if (!isAbsolute(file)) throw new ForbiddenModule(name, from);
      this.#resolved.set(label, file);
    }
    return file;
  }

  #load(file: string): Module {
    if (this.#modules.size >= MAX_MODULES) throw new Error(`a graph holds at most ${MAX_MODULES} modules`);
    const given = this.#given(file);
    const module: Module = { exports: given ?? {}, filename: file, id: file };
    this.#modules.set(file, module);
    if (given !== undefined) return module;
    if (file.endsWith('.json')) module.exports = JSON.parse(readFileSync(file, 'utf8'));
    else this.#run(file, module);
    return module;
  }

  #run(file: string, module: Module): void {
    const { outer, isEsModule } = this.#compile(file);
    const inner = outer(...this.#values);
    if (isEsModule) {
      const importFrom = (name: string) => this.#import(name, file);
      module.evaluation = inner(module.exports, importFrom, module, importMetaOf(file));
      return;
    }
    const require = (name: string) => this.require(name, file);
    inner.call(module.exports, module.exports, require, module, file, dirname(file));
  }

  /** Two nested functions, because a file may declare variables with the names of globals. */
  #compile(file: string): CompiledFile {
    let compiled = this.#compiled.get(file);
    if (compiled === undefined) {
      const { isEsModule, loader } = kindOf(file);
      const text = readFileSync(file, 'utf8').replace(/^#!.*/, '');
      const { translate: toCommonJs = translate, isAsync, scriptName } = this.#options;
      const body = loader === undefined ? text : this.#monitor.aside(() => toCommonJs(text, loader, file));
      const keyword = isAsync?.(file) ? 'async function' : 'function';
      const given = isEsModule ? ES_MODULE : COMMON_JS;
      const mode = isEsModule ? "'use strict';" : '';
      const source = `(function (${this.#names.join(', ')}) { return ${keyword} (${given}) { ${mode}${body}\n}; })`;
      compiled = { outer: evaluateHere(source, scriptName?.(file) ?? file) as Outer, isEsModule };
      this.#compiled.set(file, compiled);
    }
    return compiled;
  }
}

function importMetaOf(file: string): object {
  const resolve = (name: string) => pathToFileURL(resolveModule(name, file, 'import')).href;
  return { url: pathToFileURL(file).href, filename: file, dirname: dirname(file), resolve };
}

function pathOf(from: string | URL): string {
  return String(from).startsWith('file:') ? fileURLToPath(from) : String(from);
}
