/**
 * The plugins that let bundlers import `.lua` files. Each adapter takes a few lines, so they are written out instead of
 * adding unplugin to the dependencies of everybody who installs tidelock.
 */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, posix } from 'node:path';
import { asksForOtherType, LuaImporter, readImportedScript } from './lua-import.ts';
import { checkImportOptions, type LuaImportOptions } from './lua-options.ts';

/** A plugin for Vite, Rollup or Rolldown. Its hooks are left out of the type, so that it fits all their versions. */
export interface RollupPlugin {
  readonly name: string;
}

/** A plugin for esbuild, tsup or Bun. */
export interface EsbuildPlugin {
  readonly name: string;
  setup(build: unknown): void;
}

type DefineCacheKeyGenerator = (generate: (module: { readonly id: string }) => false | undefined) => void;

interface VitestContext {
  readonly vitest: { readonly config: { readonly changed?: unknown; readonly related?: unknown } };
  /** This is its name since Vitest 5. */
  readonly defineCacheKeyGenerator?: DefineCacheKeyGenerator;
  readonly experimental_defineCacheKeyGenerator?: DefineCacheKeyGenerator;
}

/** Returns the Lua file that a module ID refers to, without a query, or undefined for any other module. */
function scriptPathOf(id: string): string | undefined {
  const path = id.replace(/\?.*/s, '');
  return path.endsWith('.lua') && !path.startsWith('\0') && existsSync(path) ? path : undefined;
}

const toModuleResult = (code: string) => ({ code, map: { mappings: '' }, moduleType: 'js' });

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
  /** The files that each script includes. Vitest may ask for them too, but they may not compile by themselves. */
  const includes = new Map<string, ReadonlySet<string>>();
  const plugin = {
    name: 'tidelock:lua',
    enforce: 'post',
    configResolved(config: { readonly root: string }): void {
      root = config.root;
    },
    // Vitest's cache on disk only notices changes of the imported file itself, so it would miss an edited include.
    configureVitest(context: VitestContext): void {
      const define = context.defineCacheKeyGenerator ?? context.experimental_defineCacheKeyGenerator;
      define?.(({ id }) => (scriptPathOf(id) === undefined ? undefined : false));
    },
    transform(this: { addWatchFile(path: string): void }, code: string, id: string) {
      const path = scriptPathOf(id);
      // If the text differs, `?raw` or another plugin has already turned the file into JavaScript. Only some
      // bundlers remove a byte-order mark, which `trim` counts as whitespace.
      if (path === undefined || code.trim() !== readFileSync(path, 'utf8').trim()) return null;
      if ([...includes.values()].some((paths) => paths.has(path)))
        return toModuleResult(
          `throw new Error(${JSON.stringify(`${path} is included by another script, so it cannot be imported`)});`,
        );
      const script = readImportedScript(path, (file) => this.addWatchFile(file));
      includes.set(path, script.includedFiles);
      return toModuleResult((importer ??= new LuaImporter(root, options)).load(path, script, 'module'));
    },
  };
  return plugin;
}

/**
 * `vitest --changed` and `vitest related` only follow imports, so this plugin adds one that never runs for each included
 * file. It must come after Vite's import analysis: Vite keeps a module's code when only one of its imports has changed.
 */
export function createIncludeTrackingPlugin(): RollupPlugin {
  let isWanted = false;
  const handler = (code: string, id: string) => {
    const path = isWanted ? scriptPathOf(id) : undefined;
    const included = path === undefined ? [] : [...readImportedScript(path).includedFiles];
    const imports = included.map((file) => `\n() => import(${JSON.stringify(posix.join('/@fs', file))});`);
    return imports.length === 0 ? null : toModuleResult(code + imports.join(''));
  };
  const plugin = {
    name: 'tidelock:lua-includes',
    configureVitest({ vitest: { config } }: VitestContext): void {
      isWanted = Boolean(config.changed || config.related);
    },
    // Vite 2 takes every hook for a function, and invokes its `call`.
    transform: { order: 'post', handler, call: () => null },
  };
  return plugin;
}

export interface EsbuildBuild {
  /** Undefined or empty in Bun. */
  readonly esbuild?: { readonly version?: string };
  /** Bun's runtime has the same plugin interface, but lacks this. */
  readonly initialOptions?: { readonly absWorkingDir?: string };
  onLoad(
    options: { readonly filter: RegExp; readonly namespace: string },
    load: (file: {
      readonly path: string;
      readonly suffix: string;
      readonly with?: Readonly<Record<string, string>>;
    }) => object | undefined,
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
  checkImportOptions(options);
  const setup = (build: EsbuildBuild): void => {
    const { initialOptions } = build;
    const importer = new LuaImporter(initialOptions?.absWorkingDir ?? process.cwd(), options);
    build.onLoad({ filter: /\.lua$/, namespace: 'file' }, ({ path, suffix, with: attributes }) => {
      if (suffix || asksForOtherType(attributes)) return undefined;
      const watchFiles = [path];
      try {
        const contents = importer.load(
          path,
          readImportedScript(path, (file) => watchFiles.push(file)),
          'module',
        );
        return { contents, loader: 'js', resolveDir: dirname(path), watchFiles };
      } catch (error) {
        // Bun ignores `errors`.
        if (build.esbuild?.version === undefined) throw error;
        // Returned instead of thrown, so that esbuild keeps watching the included files.
        return { errors: [{ text: (error as Error).message }], watchFiles };
      }
    });
  };
  return { name: 'tidelock:lua', setup };
}
