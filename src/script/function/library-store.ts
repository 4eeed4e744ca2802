/**
 * An immutable index of libraries and their functions. Every change creates a new store, so a change that fails halfway
 * has no effect.
 */
import type { ByteString } from '../../base/bytes.ts';
import { ErrorReply } from '../../base/reply.ts';
import type { FunctionLibrary, LibraryFunction } from './library.ts';

export class LibraryStore {
  /** Libraries by name, in load order. */
  readonly libraries: ReadonlyMap<ByteString, FunctionLibrary>;
  /** Functions by lower-case name. */
  readonly #functions: ReadonlyMap<string, LibraryFunction>;

  private constructor(libraries: ReadonlyMap<ByteString, FunctionLibrary>) {
    this.libraries = libraries;
    this.#functions = indexOf(libraries.values());
  }

  static readonly EMPTY = new LibraryStore(new Map());

  /** Finds a function by name, ignoring case. */
  find(name: string): LibraryFunction | undefined {
    return this.#functions.get(name) ?? this.#functions.get(name.toLowerCase());
  }

  get functionCount(): number {
    return this.#functions.size;
  }

  /**
   * Returns a store with these libraries added. They replace any libraries with the same names.
   * @throws ErrorReply if one of their functions has the same name as a function in another library
   */
  with(added: Iterable<FunctionLibrary>): LibraryStore {
    const libraries = new Map(this.libraries);
    const newcomers = [...added];
    for (const { name } of newcomers) libraries.delete(name);
    const taken = indexOf(libraries.values());
    for (const { functions } of newcomers)
      for (const { name } of functions)
        if (taken.has(name.toLowerCase())) throw new ErrorReply(`ERR Function ${name} already exists`);
    for (const library of newcomers) libraries.set(library.name, library);
    return new LibraryStore(libraries);
  }

  without(name: ByteString): LibraryStore {
    const libraries = new Map(this.libraries);
    libraries.delete(name);
    return new LibraryStore(libraries);
  }
}

/** Indexes functions by lower-case name. If two names in one library differ only in case, the first wins. */
function indexOf(libraries: Iterable<FunctionLibrary>): Map<string, LibraryFunction> {
  const index = new Map<string, LibraryFunction>();
  for (const { functions } of libraries)
    for (const fn of functions) {
      const name = fn.name.toLowerCase();
      if (!index.has(name)) index.set(name, fn);
    }
  return index;
}
