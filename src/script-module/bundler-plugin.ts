/**
 * The plugins that let bundlers import `.lua` files. Each adapter takes a few lines, so they are written out instead of
 * adding unplugin to the dependencies of everybody who installs tidelock.
 */
import { existsSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { LuaImporter, readImported } from './lua-import.ts';
import { checkImportOptions, type LuaImportOptions } from './lua-options.ts';

/** A plugin for Vite, Rollup or Rolldown. Its hooks are left out of the type, so that it fits all their versions. */
export interface RollupPlugin {
  readonly name: string;
}

/** A plugin for esbuild or tsup. */
export interface EsbuildPlugin {
  readonly name: string;
  setup(build: unknown): void;
}

const moduleOf = (code: string) => ({ code, map: { mappings: '' }, moduleType: 'js' });
const withoutMark = (text: string): string => text.replace(/^\uFEFF/, '');

/**
 * Returns the Vite, Rollup or Rolldown plugin that turns an imported `.lua` file into typed functions. In Vitest, use
 * the plugin of `tidelock/vitest` instead, which includes this one.
 *
 * @throws TypeError if an option is unknown.
 * @example
 * ```ts
 * // vite.config.ts or rollup.config.js
 * import { lua } from 'tidelock/bundler';
 *
 * export default { plugins: [lua()] };
 * ```
 */
export function lua(options: LuaImportOptions = {}): RollupPlugin {
  checkImportOptions(options);
  let root = process.cwd();
  let importer: LuaImporter | undefined;
  let isServing = false;
  /** The files that each script includes. They may not compile by themselves. */
  const includes = new Map<string, ReadonlySet<string>>();
  const plugin = {
    name: 'tidelock:lua',
    enforce: 'post',
    configResolved(config: { readonly root: string; readonly command: string }): void {
      root = config.root;
      isServing = config.command === 'serve';
    },
    transform(this: { addWatchFile(path: string): void }, code: string, id: string) {
      if (!id.endsWith('.lua') || id.startsWith('\0') || !existsSync(id)) return null;
      // Another plugin has already turned the file into JavaScript, usually a string.
      if (withoutMark(code) !== withoutMark(readFileSync(id, 'utf8'))) return null;
      if ([...includes.values()].some((paths) => paths.has(id)))
        return moduleOf(
          `throw new Error(${JSON.stringify(`${id} is included by another script, so it cannot be imported`)});`,
        );
      const script = readImported(id, (path) => this.addWatchFile(path));
      const module = (importer ??= new LuaImporter(root, options)).load(id, script, 'module');
      if (!isServing) return moduleOf(module);
      // `vitest --changed` and `vitest related` only follow imports. These are never run.
      includes.set(id, script.included);
      return moduleOf(
        module + [...script.included].map((path) => `() => import(${JSON.stringify(path)});\n`).join(''),
      );
    },
  };
  return plugin;
}

interface EsbuildBuild {
  readonly initialOptions: { readonly absWorkingDir?: string };
  onLoad(
    options: { readonly filter: RegExp; readonly namespace: string },
    load: (file: { readonly path: string; readonly suffix: string }) => object | undefined,
  ): void;
}

/**
 * Returns the esbuild plugin that turns an imported `.lua` file into typed functions.
 *
 * @example
 * ```ts
 * import { build } from 'esbuild';
 * import { luaForEsbuild } from 'tidelock/bundler';
 *
 * await build({ entryPoints: ['src/main.ts'], bundle: true, platform: 'node', plugins: [luaForEsbuild()] });
 * ```
 */
export function luaForEsbuild(options: LuaImportOptions = {}): EsbuildPlugin {
  const setup = ({ initialOptions, onLoad }: EsbuildBuild): void => {
    const importer = new LuaImporter(initialOptions.absWorkingDir ?? process.cwd(), options);
    onLoad({ filter: /\.lua$/, namespace: 'file' }, ({ path, suffix }) => {
      if (suffix) return undefined;
      const watchFiles = [path];
      try {
        const contents = importer.load(
          path,
          readImported(path, (file) => watchFiles.push(file)),
          'module',
        );
        return { contents, loader: 'js', resolveDir: dirname(path), watchFiles };
      } catch (error) {
        // Returned instead of thrown, so that esbuild keeps watching the included files.
        return { errors: [{ text: (error as Error).message }], watchFiles };
      }
    });
  };
  return { name: 'tidelock:lua', setup };
}
