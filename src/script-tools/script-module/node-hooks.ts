/** Teaches Node's two module loaders to load `.lua` files. */
import { createRequire, registerHooks } from 'node:module';
import { fileURLToPath } from 'node:url';
import { LuaImporter, readImportedScript } from './lua-import.ts';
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
  const compile = createCompiler(findWatcher(process));
  // Not enumerable, or `require('./buy')` would start to find buy.lua.
  Object.defineProperty(require.extensions, '.lua', {
    configurable: true,
    writable: true,
    value: (module: { _compile(code: string, path: string): void }, path: string) =>
      module._compile(compile(path, 'commonjs'), path),
  });
  registerHooks({
    load(url, context, nextLoad) {
      if (!url.startsWith('file:') || !new URL(url).pathname.endsWith('.lua')) return nextLoad(url, context);
      const format = [...(context.conditions ?? [])].includes('require') ? 'commonjs' : 'module';
      return { format, source: compile(fileURLToPath(url), format), shortCircuit: true };
    },
  });
}
