/**
 * Reloads the application's modules for every run of a caller, so that each has its own clients, caches and counters.
 * CommonJS packages, Node's built-in modules and the test's mocks are shared.
 */
import { existsSync, realpathSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { tryOrUndefined } from '../../../base/error.ts';
import type { World } from '../../../base/world.ts';
import { detectFileKind } from '../../simulation/es-module/module-format.ts';
import { listImports } from '../../simulation/es-module/translate.ts';
import { type CompiledFiles, ModuleGraph } from '../../simulation/module-graph.ts';
import { type Network, NO_NETWORK } from '../../simulation/network.ts';
import { isInstalledFile, Project } from '../../simulation/project.ts';
import type { Frame } from '../../simulation/stack-frame.ts';
import { findMock } from './module-mocks.ts';

export class ModuleLoader {
  /** Called when a shared package has been imported for the first time, before the application can use it. */
  onPackageLoaded = (): void => {};
  readonly #entryFile: string;
  readonly #env: NodeJS.ProcessEnv;
  readonly #project: Project;
  readonly #compiledFiles: CompiledFiles = new Map();
  readonly #scannedFiles = new Set<string>();
  readonly #loadedPackageFiles = new Set<string>();
  readonly #mocks = new Map<string, unknown>();
  /** The modules with top-level await, dependencies first. */
  readonly #asyncModules: string[] = [];

  /** @throws Error if the file doesn't exist */
  constructor(file: string | URL, env: NodeJS.ProcessEnv) {
    const path = /^file:/.test(String(file)) ? fileURLToPath(file) : resolve(String(file));
    if (!existsSync(path))
      throw new Error(
        `load: there is no file ${path}. A path is relative to the working directory. For one relative to the test, use new URL('./file.ts', import.meta.url)`,
      );
    this.#entryFile = createRequire(path).resolve(realpathSync(path));
    this.#env = env;
    this.#project = new Project(dirname(path));
  }

  /** Looks for mocks and top-level await among the imports. Must be called before `load`. */
  async prepare(): Promise<void> {
    await this.#scanImports(this.#entryFile);
  }

  /**
   * Loads a fresh copy of the module. The exports are wrapped in an object, because `await` would treat a module that
   * exports `then` as a promise.
   */
  async load(world: World, network: Network = NO_NETWORK): Promise<{ readonly exports: unknown }> {
    const graph = new ModuleGraph(world, {
      network,
      compiledFiles: this.#compiledFiles,
      env: this.#env,
      provideExports: (name) => this.#findSharedModule(name),
      project: this.#project,
      allowsTopLevelAwait: true,
      loadsMetadataImports: true,
      sharesHostIo: true,
    });
    for (const file of this.#asyncModules) await graph.evaluate(file);
    return graph.evaluate(this.#entryFile);
  }

  mapToSource(frame: Frame): Frame | undefined {
    return this.#project.mapToSource(frame);
  }

  #findSharedModule(name: string): unknown {
    const file = isBuiltin(name) ? `node:${name}` : name;
    if (this.#mocks.has(file)) return this.#mocks.get(file);
    if (!isSharedModule(file)) return undefined;
    const exports: unknown = createRequire(this.#entryFile)(file);
    if (!this.#loadedPackageFiles.has(file)) this.onPackageLoaded();
    this.#loadedPackageFiles.add(file);
    return exports;
  }

  async #scanImports(file: string): Promise<void> {
    if (this.#scannedFiles.has(file)) return;
    this.#scannedFiles.add(file);
    const mock = await findMock(file);
    if (mock !== undefined) this.#mocks.set(file, mock.exports);
    if (mock !== undefined || isBuiltin(file) || isSharedModule(file) || /\.(json|node)$/.test(file)) return;
    // Ignore errors in this scan, because the import may never run. If it does, `load` reports the error.
    const source = tryOrUndefined(() => this.#project.read(file));
    if (source === undefined) return;
    for (const name of listImports(source.code)) {
      const loadMethod = source.isEsModule ? 'import' : 'require';
      const dependency = isBuiltin(name)
        ? name.replace(/^(node:)?/, 'node:')
        : tryOrUndefined(() => this.#project.resolve(name, file, loadMethod));
      if (dependency !== undefined) await this.#scanImports(dependency);
    }
    if (source.hasTopLevelAwait) this.#asyncModules.push(file);
  }
}

function isSharedModule(file: string): boolean {
  return isBuiltin(file) ? file !== 'node:module' : isInstalledFile(file) && !detectFileKind(file).isEsModule;
}
