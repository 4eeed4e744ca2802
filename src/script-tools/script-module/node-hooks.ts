/** Teaches Node's two module loaders to load `.lua` files. */
import nodeModule, { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { MessageChannel, receiveMessageOnPort } from 'node:worker_threads';
import { LuaImporter, readImportedScript } from './lua-import.ts';
import { findWatcher, type WatchFile } from './watcher.ts';

type LoadHook = (
  url: string,
  context: { readonly conditions?: Iterable<string> },
  nextLoad: (url: string, context: object) => unknown,
) => unknown;

/** The parts of `node:module` that depend on Node's version. */
interface NodeModuleHooksApi {
  register?(url: URL, options?: object): void;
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

export function createCompiler(watch?: WatchFile): (path: string, kind: 'module' | 'commonjs') => string {
  let importer: LuaImporter | undefined;
  return (path, kind) => {
    watch?.(path);
    // An application must not write declaration files into its own deployment.
    importer ??= new LuaImporter(process.cwd(), { declarations: false });
    return importer.load(path, readImportedScript(path, watch), kind);
  };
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
  const watch = findWatcher(process);
  const compile = createCompiler(watch);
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
      watch && connectHookThread(watch),
    );
  else throw new Error(`tidelock/lua-loader requires Node 20.6 or later, but this is ${process.version}`);
}

/** Only the main thread can reach the watcher. Returns the options of `register` that give the hooks' thread a port to it. */
function connectHookThread(watch: WatchFile): object {
  const { port1, port2 } = new MessageChannel();
  port1.on('message', watch).unref();
  // An invalid script stops the process before its messages are delivered.
  process.once('exit', () => {
    for (let next = receiveMessageOnPort(port1); next; next = receiveMessageOnPort(port1))
      watch(next.message);
  });
  return { data: port2, transferList: [port2] };
}
