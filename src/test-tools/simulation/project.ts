/**
 * Resolves and translates the user's files as their tsconfig.json says, for both the lab and the race explorer. The
 * tsconfig.json nearest to a file comes first, and the project's own fills the gaps, as a monorepo needs.
 *
 * Results are cached, because every simulated process loads the same files again.
 */
import { readFileSync } from 'node:fs';
import { isBuiltin, SourceMap } from 'node:module';
import { dirname, isAbsolute, resolve } from 'node:path';
import { createPathsMatcher, getTsconfig, type TsConfigResult } from 'get-tsconfig';
import { tryOrUndefined } from '../../base/error.ts';
import { detectFileKind } from './es-module/module-format.ts';
import { type LoadMethod, resolveModule } from './es-module/resolve.ts';
import { type Translation, translate } from './es-module/translate.ts';
import type { Frame } from './stack-frame.ts';

/** A file as CommonJS. It only has a source map if it had to be translated. */
export interface ModuleSource extends Omit<Translation, 'map'> {
  readonly map?: string;
  readonly isEsModule: boolean;
}

export class Project {
  /** An imaginary file in the project's directory, from which a test loads modules. */
  readonly testFile: string;
  readonly #tsconfigs = new Map<string, TsConfigResult | undefined>();
  readonly #aliases = new Map<string, string | undefined>();
  readonly #resolutions = new Map<string, string>();
  readonly #sources = new Map<string, ModuleSource>();

  constructor(directory: string) {
    this.testFile = resolve(directory, 'process.js');
  }

  /**
   * Resolves a specifier to a file path, or to the name of a built-in module.
   * @throws Node's own error if the module isn't found
   */
  resolve(name: string, from: string, loadMethod: LoadMethod): string {
    const key = `${loadMethod}\0${dirname(from)}\0${name}`;
    return (
      this.resolveAlias(name, from) ??
      cached(this.#resolutions, key, () => resolveModule(name, from, loadMethod))
    );
  }

  /** Returns the file that `paths` or `baseUrl` maps a specifier to, if there is one. */
  resolveAlias(name: string, from: string): string | undefined {
    if (isPath(name) || isBuiltin(name) || isInstalledFile(from)) return undefined;
    return cached(this.#aliases, `${from}\0${name}`, () => {
      const find = (target: string) => tryOrUndefined(() => resolveModule(target, from, 'require'));
      // With `baseUrl`, a file such as redis.ts must not hide that package from the lab, or from the file itself.
      if (from === this.testFile && find(name) !== undefined) return undefined;
      return [from, this.testFile]
        .flatMap((file) => this.#findTsconfig(file) ?? [])
        .flatMap((tsconfig) => tryOrUndefined(() => createPathsMatcher(tsconfig)?.(name)) ?? [])
        .map(find)
        .find((file) => file !== undefined && file !== from);
    });
  }

  /** @throws Error if the file needs esbuild, and that isn't installed or rejects the file */
  read(file: string): ModuleSource {
    return cached(this.#sources, file, () => {
      const { isEsModule, loader } = detectFileKind(file);
      const code = readFileSync(file, 'utf8').replace(/^#!.*/, '');
      if (loader === undefined) return { code, isEsModule, hasTopLevelAwait: false };
      const compilerOptions = {
        ...this.#findTsconfig(this.testFile)?.config.compilerOptions,
        ...this.#findTsconfig(file)?.config.compilerOptions,
      };
      return { ...translate(code, { file, loader, compilerOptions }), isEsModule };
    });
  }

  /** Maps a position in translated code to its source. Returns undefined for any other code. */
  mapToSource({ file, line, column, isLoadedCopy }: Frame): Frame | undefined {
    const map = isLoadedCopy ? this.#sources.get(file)?.map : undefined;
    if (map === undefined) return undefined;
    const entry = new SourceMap(JSON.parse(map)).findEntry(line - 1, column - 1);
    return 'originalLine' in entry
      ? { file, line: entry.originalLine + 1, column: entry.originalColumn + 1 }
      : undefined;
  }

  #findTsconfig(file: string): TsConfigResult | undefined {
    const directory = dirname(file);
    // Most modules load without their tsconfig.json, so a broken one is no reason to stop.
    return cached(
      this.#tsconfigs,
      directory,
      () => tryOrUndefined(() => getTsconfig(directory)) ?? undefined,
    );
  }
}

/** Whether a specifier is a path, as opposed to a package or a path alias. */
export function isPath(name: string): boolean {
  return name.startsWith('.') || isAbsolute(name);
}

export function isInstalledFile(file: string): boolean {
  return /[\\/]node_modules[\\/]/.test(file);
}

function cached<Value>(cache: Map<string, Value>, key: string, compute: () => Value): Value {
  if (!cache.has(key)) cache.set(key, compute());
  return cache.get(key) as Value;
}
