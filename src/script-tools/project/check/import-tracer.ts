/**
 * Records the files that the evaluator really reads while it searches a source file for scripts, as a build system records a
 * compiler's reads (a "verifying trace" in Build Systems à la Carte). So no way of writing an import can hide a file.
 */
import { dirname, relative } from 'node:path';
import { importsScript } from '../embedded/read-source-files.ts';
import { createScriptFinder } from '../embedded/script-candidate.ts';
import { isFirstChoice, type SourceModules } from '../embedded/source/source-file.ts';
import { findTypedLuaImports } from '../file/lua-imports.ts';
import type { Trace } from './source-cache.ts';
import type { SourceIndex } from './source-index.ts';

const isEqual = <Item>(a: readonly Item[], b: readonly Item[]): boolean =>
  a.length === b.length && a.every((each, i) => each === b[i]);

export class ImportTracer {
  readonly #index: SourceIndex;
  readonly #modules: SourceModules;
  #trace: Trace = { scriptSpecifiers: [], versions: new Map(), imports: new Map() };

  constructor(index: SourceIndex) {
    this.#index = index;
    this.#modules = index.createModules((directory, specifier) => this.#record(directory, specifier));
  }

  isValid({ scriptSpecifiers, versions, imports }: Trace, currentSpecifiers: readonly string[]): boolean {
    const index = this.#index;
    return (
      isEqual(scriptSpecifiers, currentSpecifiers) &&
      versions.keys().every((name) => isEqual(versions.get(name)!, index.cache.getVersion(name))) &&
      imports
        .values()
        .every(([directory, specifier, name]) => index.resolveImport(directory, specifier) === name)
    );
  }

  /** Evaluates a file, and stores its trace in the cache. */
  trace(name: string, scriptSpecifiers: readonly string[]): Trace {
    const [index, modules] = [this.#index, this.#modules];
    const versions = new Map([[name, index.cache.getVersion(name)]]);
    this.#trace = { scriptSpecifiers, versions, imports: new Map() };
    const text = index.read(name);
    if (text === undefined) return this.#trace;
    // A shared finder would remember values, and so not follow their imports again.
    if (scriptSpecifiers.length === 0 || importsScript({ path: name }, scriptSpecifiers, modules))
      createScriptFinder(modules)(modules.get(name) ?? modules.add(name, text));
    const path = index.toPath(name);
    for (const luaFile of findTypedLuaImports(path, text))
      this.#record(dirname(name), `./${relative(dirname(path), luaFile)}`);
    index.cache.setTrace(name, this.#trace);
    return this.#trace;
  }

  #record(directory: string, specifier: string): void {
    const { versions, imports } = this.#trace;
    const name = this.#index.resolveImport(directory, specifier);
    if (name !== undefined) versions.set(name, this.#index.cache.getVersion(name));
    if (name === undefined || !isFirstChoice(directory, specifier, name))
      imports.set(`${directory}\0${specifier}`, [directory, specifier, name]);
  }
}
