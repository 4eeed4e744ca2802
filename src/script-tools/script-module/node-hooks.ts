/** Teaches Node's two module loaders to load `.lua` files. */
import { createRequire, registerHooks } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { asksForOtherType, LuaImporter, readImportedScript } from './lua-import.ts';
import { findWatcher, type WatchFile } from './watcher.ts';

export function createCompiler(watch?: WatchFile): (path: string, kind: 'module' | 'commonjs') => string {
  let importer: LuaImporter | undefined;
  return (path, kind) => {
    watch?.(path);
    // An application must not write declaration files into its own deployment.
    importer ??= new LuaImporter(process.cwd(), { declarations: false });
    return importer.load(path, readImportedScript(path, watch), kind);
  };
}

export function registerLuaHooks(): void {
  const require = createRequire(import.meta.url);
  const compileScript = createCompiler(findWatcher(process));
  // Node's coverage and c8 would credit the lines of the Lua file with the run of this JavaScript. They only report `file:` URLs.
  const compile: typeof compileScript = (path, kind) =>
    `${compileScript(path, kind)}//# sourceURL=tidelock:${pathToFileURL(path).pathname}\n`;
  // Not enumerable, or `require('./buy')` would start to find buy.lua.
  Object.defineProperty(require.extensions, '.lua', {
    configurable: true,
    writable: true,
    value: (module: { _compile(code: string, path: string): void }, path: string) =>
      module._compile(compile(path, 'commonjs'), path),
  });
  registerHooks({
    load(url, context, nextLoad) {
      const isScript = url.startsWith('file:') && new URL(url).pathname.endsWith('.lua');
      if (!isScript || asksForOtherType(context.importAttributes)) return nextLoad(url, context);
      const format = [...(context.conditions ?? [])].includes('require') ? 'commonjs' : 'module';
      return { format, source: compile(fileURLToPath(url), format), shortCircuit: true };
    },
  });
}
