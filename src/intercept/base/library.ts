/** Describes a package that tidelock hooks into. Only the file that describes a package knows its internals. */
import type { Method, Patches } from './patches.ts';
import type { AddressRouter, CommandRouter } from './router.ts';

/** The exports of a module. */
export type Exports = Record<string, unknown>;

/** A loaded file of a library. */
export interface LoadedModule {
  readonly exports: Exports;
  /** Returns the exports of another loaded file in the same directory. */
  sibling(name: string): Exports | undefined;
}

export interface LibraryModule<Router> {
  /** The file's path inside the package. */
  readonly file: string;
  /** Whether the file is an ES module, which `require.cache` doesn't list. */
  readonly isEsModule?: boolean;
  /** Patches the file as it loads, so that its clients connect to the router's servers. */
  redirect?(exported: { default: object }, router: AddressRouter): void;
  /** Patches the loaded file, so that its commands or queries wait for the router. */
  hold?(module: LoadedModule, router: Router, patches: Patches): void;
}

export interface Library<Router> {
  /** The package's names. A directory whose name merely starts with one, such as the alias `ioredis4`, matches too. */
  readonly packages: readonly string[];
  readonly modules: readonly LibraryModule<Router>[];
}

export interface RedisLibrary extends Library<CommandRouter> {
  /** Whether this stack frame is the library's code for opening a socket or resolving a host name. */
  connectsIn(file: string, functionName: string): boolean;
}

/** Returns the prototype of an exported class, or undefined if this version of the library doesn't export it. */
export function findPrototype(exported: Exports | undefined, name: string): object | undefined {
  return (exported?.[name] as { readonly prototype?: object } | undefined)?.prototype;
}

/** Returns a wrapper for a client's `connect` method that tells the router about the call. */
export function notingConnect(router: CommandRouter): (connect: Method) => Method {
  return (connect) =>
    function (this: object, ...args: unknown[]) {
      router.noteConnect(this);
      return connect.apply(this, args);
    };
}
