/** Describes a package that tidelock hooks into. Only the file that describes a package knows its internals. */
import type { Method, Patches } from './patches.ts';
import type { CommandRouter, FindRouter } from './router.ts';

/** The exports of a module. */
export type Exports = Record<string, unknown>;

/** A loaded file of a library. */
export interface LoadedModule {
  readonly exports: Exports;
  /** Returns the exports of another loaded file in the same directory. */
  getSiblingExports(name: string): Exports | undefined;
}

export interface LibraryModule<Router> {
  /** The file's path inside the package. */
  readonly file: string;
  /** Whether the file is an ES module, which `require.cache` doesn't list. */
  readonly isEsModule?: boolean;
  /** Patches the file as it loads, so that its clients connect to the router's servers. */
  redirect?(exported: { default: object }, findRouter: FindRouter): void;
  /** Patches the loaded file, so that its commands or queries wait for the router. */
  intercept?(module: LoadedModule, router: Router, patches: Patches): void;
}

export interface Library<Router> {
  /** The package's names. A directory whose name merely starts with one, such as the alias `ioredis4`, matches too. */
  readonly packages: readonly string[];
  readonly modules: readonly LibraryModule<Router>[];
}

export interface RedisLibrary extends Library<CommandRouter> {
  /** Whether this stack frame is the library's code for opening a socket or resolving a host name. */
  isConnectFrame(file: string, functionName: string): boolean;
}

/** Returns the prototype of an exported class, or undefined if this version of the library doesn't export it. */
export function findPrototype(exported: Exports | undefined, name: string): object | undefined {
  return (exported?.[name] as { readonly prototype?: object } | undefined)?.prototype;
}

/**
 * Returns `owner` after checking that it has the private members that a hook relies on.
 * @param library the library and the versions that are known to have them, such as `ioredis 4 to 6`
 * @throws Error if one is missing, because a hook that is skipped would silently change what a test checks
 */
export function expectMembers<Owner extends object>(
  library: string,
  owner: Owner | undefined,
  names: readonly string[],
): Owner {
  const missing = names.filter((name) => !owner || !(name in owner));
  if (owner !== undefined && missing.length === 0) return owner;
  throw new Error(
    `tidelock can't hook into the installed version of this library, because it has no ${missing.join(' or ')}. ` +
      `It supports ${library}. Install one of those versions, or upgrade tidelock.`,
  );
}

/** Returns a wrapper for a client's `connect` method that tells the router about the call. */
export function wrapConnect(router: CommandRouter): (connect: Method) => Method {
  return (connect) =>
    function (this: object, ...args: unknown[]) {
      router.onConnect(this);
      return connect.apply(this, args);
    };
}
