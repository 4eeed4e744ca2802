/** Teaches Node's two module loaders to load `.lua` files. */
import nodeModule, { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { LuaImporter, readImportedScript } from './lua-import.ts';

type LoadHook = (
  url: string,
  context: { readonly conditions?: Iterable<string> },
  nextLoad: (url: string, context: object) => unknown,
) => unknown;

/** The parts of `node:module` that depend on Node's version. */
interface NodeModuleHooksApi {
  register?(url: URL): void;
  registerHooks?(hooks: { readonly load: LoadHook }): void;
}

/**
 * For each major version of Node, the first minor and patch in which `registerHooks` can be combined with the
 * asynchronous hooks of other tools. Before that, it breaks their CommonJS imports.
 */
const MIN_SYNC_HOOKS_VERSION_BY_MAJOR: Readonly<Record<number, readonly [minor: number, patch: number]>> = {
  22: [22, 3],
  24: [11, 1],
  25: [1, 0],
};

function hasReliableSynchronousHooks(): boolean {
  const [major = 0, minor = 0, patch = 0] = process.versions.node.split('.').map(Number);
  const since = MIN_SYNC_HOOKS_VERSION_BY_MAJOR[major];
  return since === undefined ? major > 25 : (minor - since[0] || patch - since[1]) >= 0;
}

function createCompiler(): (path: string, kind: 'module' | 'commonjs') => string {
  let importer: LuaImporter | undefined;
  // An application must not write declaration files into its own deployment.
  return (path, kind) =>
    (importer ??= new LuaImporter(process.cwd(), { declarations: false })).load(
      path,
      readImportedScript(path),
      kind,
    );
}

/** Creates a `load` hook, which works both as a synchronous and as an asynchronous one. */
export function createLoadHook(compile = createCompiler()): LoadHook {
  return (url, context, nextLoad) => {
    if (!url.startsWith('file:') || !new URL(url).pathname.endsWith('.lua')) return nextLoad(url, context);
    const format = [...(context.conditions ?? [])].includes('require') ? 'commonjs' : 'module';
    return { format, source: compile(fileURLToPath(url), format), shortCircuit: true };
  };
}

/** @throws Error if this version of Node has no module hooks */
export function registerLuaHooks(): void {
  const require = createRequire(import.meta.url);
  const compile = createCompiler();
  // Not enumerable, or `require('./buy')` would start to find buy.lua.
  Object.defineProperty(require.extensions, '.lua', {
    configurable: true,
    writable: true,
    value: (module: { _compile(code: string, path: string): void }, path: string) =>
      module._compile(compile(path, 'commonjs'), path),
  });
  const hooks: NodeModuleHooksApi = nodeModule;
  if (hooks.registerHooks !== undefined && hasReliableSynchronousHooks())
    hooks.registerHooks({ load: createLoadHook(compile) });
  else if (hooks.register !== undefined)
    hooks.register(
      pathToFileURL(join(dirname(require.resolve('tidelock/package.json')), 'dist/lua-loader-hooks.js')),
    );
  else throw new Error(`tidelock/lua-loader requires Node 20.6 or later, but this is ${process.version}`);
}
