/**
 * Resolves and translates the user's files as their tsconfig.json says, for both the lab and the race explorer. The
 * tsconfig.json nearest to a file comes first, and the project's own fills the gaps, as a monorepo needs.
 *
 * Results are cached, because every simulated process loads the same files again.
 */
import { readFileSync } from 'node:fs';
import { isBuiltin, SourceMap } from 'node:module';
import { dirname, isAbsolute, resolve } from 'node:path';
import { createPathsMatcher, type TsConfigJson, type TsConfigResult } from 'get-tsconfig';
import { isError, tryOrUndefined } from '../../base/error.ts';
import { decodeSource } from '../../base/file/decode.ts';
import { detectFileKind } from './es-module/module-format.ts';
import { isDeclaredDependency, type LoadMethod, resolveModule } from './es-module/resolve.ts';
import { type Translation, translate } from './es-module/translate.ts';
import type { Frame } from './stack-frame.ts';
import { Tsconfigs } from './tsconfigs.ts';

const DECLARATION_FILE_PATTERN = /\.d\.[cm]?ts$/;

/** A file as CommonJS. It only has a source map if it had to be translated. */
export interface ModuleSource extends Omit<Translation, 'map'> {
  readonly map?: string;
  readonly isEsModule: boolean;
}

export class Project {
  /** An imaginary file in the project's directory, from which a test loads modules. */
  readonly testFile: string;
  readonly #tsconfigs = new Tsconfigs();
  readonly #aliases = new Map<string, string | undefined>();
  readonly #resolutions = new Map<string, string>();
  readonly #sources = new Map<string, ModuleSource>();
  /** The errors of `readAhead`, for `read` to throw. */
  readonly #readFailures = new Map<string, unknown>();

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
      this.#resolutions.getOrInsertComputed(key, () =>
        this.#explainFailure(from, () => resolveModule(name, from, loadMethod)),
      )
    );
  }

  /** Returns the file that `paths` or `baseUrl` maps a specifier to, if there is one. */
  resolveAlias(name: string, from: string): string | undefined {
    if (isPath(name) || isBuiltin(name) || isInstalledFile(from)) return undefined;
    return this.#aliases.getOrInsertComputed(`${from}\0${name}`, () => {
      const find = (target: string) => tryOrUndefined(() => resolveModule(target, from, 'require'));
      // A file such as redis.ts must not hide that package from the lab, or from the file itself.
      if (from === this.testFile && find(name) !== undefined) return undefined;
      // Only `paths` replaces a dependency on purpose. With `baseUrl`, a file merely has the same name.
      const isDependency = isDeclaredDependency(name, from) && find(name) !== undefined;
      return this.#findTsconfigs(from)
        .filter((tsconfig) => !isDependency || hasPathsEntry(tsconfig, name))
        .flatMap((tsconfig) => tryOrUndefined(() => createPathsMatcher(tsconfig)?.(name)) ?? [])
        .map(find)
        .find((file) => file !== undefined && file !== from && !DECLARATION_FILE_PATTERN.test(file));
    });
  }

  /** @throws Error if the file needs esbuild, and that isn't installed or rejects the file */
  read(file: string): ModuleSource {
    if (this.#readFailures.has(file)) throw this.#readFailures.get(file);
    return this.#sources.getOrInsertComputed(file, () => {
      const { isEsModule, loader } = detectFileKind(file);
      const code = decodeSource(readFileSync(file)).replace(/^#!.*/, '');
      if (loader === undefined) return { code, isEsModule, hasTopLevelAwait: false, metadataImports: [] };
      const compilerOptions = this.compilerOptionsOf(file);
      return {
        ...this.#explainFailure(file, () => translate(code, { file, loader, compilerOptions })),
        isEsModule,
      };
    });
  }

  /** Whether `read` would run esbuild, which can take long. */
  needsTranslation(file: string): boolean {
    const isKnown = this.#sources.has(file) || this.#readFailures.has(file);
    return !isKnown && detectFileKind(file).loader !== undefined;
  }

  /** Like `read`, but keeps an error until the file is really needed. */
  readAhead(file: string): ModuleSource | undefined {
    try {
      return this.read(file);
    } catch (error) {
      this.#readFailures.set(file, error);
      return undefined;
    }
  }

  compilerOptionsOf(file: string): TsConfigJson.CompilerOptions {
    const layers = this.#findTsconfigs(file).map(({ config }) => config.compilerOptions);
    return Object.assign({}, ...layers.reverse());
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

  #findTsconfigs(file: string): readonly TsConfigResult[] {
    return [file, this.testFile].flatMap((each) => this.#tsconfigs.find(each));
  }

  /** Adds to an error that the file's tsconfig.json is unreadable, because that is the likely cause. */
  #explainFailure<Result>(file: string, action: () => Result): Result {
    try {
      return action();
    } catch (error) {
      const failure = isInstalledFile(file) ? undefined : this.#tsconfigs.findFailure(file);
      if (failure !== undefined && isError(error))
        error.message += `\nPath aliases and decorators don't work until you fix your tsconfig.json: ${failure}`;
      throw error;
    }
  }
}

function hasPathsEntry({ config }: TsConfigResult, name: string): boolean {
  return Object.keys(config.compilerOptions?.paths ?? {}).some((pattern) => {
    const [prefix = '', suffix] = pattern.split('*');
    return suffix === undefined ? name === prefix : name.startsWith(prefix) && name.endsWith(suffix);
  });
}

/** Whether a specifier is a path, as opposed to a package or a path alias. */
export function isPath(name: string): boolean {
  return name.startsWith('.') || isAbsolute(name);
}

export function isInstalledFile(file: string): boolean {
  return /[\\/]node_modules[\\/]/.test(file);
}
